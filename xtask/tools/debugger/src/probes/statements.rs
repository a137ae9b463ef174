//! The probes of functions, blocks and statements.

use proc_macro2::TokenStream;
use syn::parse::{ParseStream, Parser};
use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{Attribute, Block, Expr, FnArg, Meta, Signature, Stmt};

use super::{Function, Inserter, Within, lines, values};

impl Inserter<'_> {
    fn function(&mut self, attributes: &[Attribute], signature: &Signature, body: &Block) {
        if signature.constness.is_some() || is_for_tests(attributes) {
            return;
        }
        let name = signature.ident.span();
        let whole = name.join(body.span()).unwrap_or(name);
        let function = self.map.functions.len();
        self.map.functions.push(Function {
            name: signature.ident.to_string(),
            file: self.file,
            lines: lines(whole),
            pieces: Vec::new(),
        });
        let outer = std::mem::replace(&mut self.within, Within { function, ..Within::default() });
        self.within.flow.heading(name.start().line..=body.brace_token.span.open().start().line);
        let mut start = self.ran(whole);
        for input in &signature.inputs {
            if let FnArg::Typed(parameter) = input
                && parameter.attrs.is_empty()
            {
                start += &self.bindings(&parameter.pat);
            }
        }
        self.block(body, start);
        self.map.functions[function].pieces = std::mem::replace(&mut self.within, outer).flow.finish();
    }

    /// Visits a block that begins with the probes in `start`.
    pub(super) fn block(&mut self, block: &Block, start: String) {
        let close = block.brace_token.span.close();
        // Inner attributes have to stay in front.
        self.insert(block.stmts.first().map_or(close, Spanned::span).byte_range().start, start);
        self.branch(|this| {
            this.within.flow.opening_brace(block.brace_token.span.open().start().line);
            block.stmts.iter().for_each(|statement| this.statement(statement));
            if block.stmts.last().is_none_or(|last| this.can_be_followed(last)) {
                let end = this.ran(close);
                if !end.is_empty() {
                    this.insert(close.byte_range().start, format!(" #[allow(unreachable_code)] {end}"));
                }
            }
            this.within.flow.bracket(close.start().line);
        });
    }

    /// Whether a probe can stand after the last statement of a block.
    fn can_be_followed(&self, last: &Stmt) -> bool {
        let has_value = match last {
            Stmt::Expr(_, semicolon) => semicolon.is_none(),
            Stmt::Macro(it) => it.semi_token.is_none(),
            Stmt::Local(_) | Stmt::Item(_) => false,
        };
        // Where the last statement is not compiled, the one before it may give the block its value.
        !has_value && self.conditions_of(last).is_empty()
    }

    /// The `cfg` attributes of a statement. Its probes need them too.
    fn conditions_of(&self, statement: &Stmt) -> String {
        let code = &self.source[statement.span().byte_range()];
        if !code.starts_with(['#', '/']) {
            return String::new();
        }
        let outer_attributes = |input: ParseStream<'_>| {
            let attributes = Attribute::parse_outer(input)?;
            input.parse::<TokenStream>()?;
            Ok(attributes)
        };
        let condition = |attribute: &Attribute| {
            let list = attribute.meta.require_list().ok()?;
            let name = ["cfg", "cfg_attr"].into_iter().find(|name| list.path.is_ident(name))?;
            Some(format!("#[{name}({})] ", list.tokens))
        };
        outer_attributes.parse_str(code).unwrap_or_default().iter().filter_map(condition).collect()
    }

    fn statement(&mut self, statement: &Stmt) {
        let conditions = self.conditions_of(statement);
        if !conditions.is_empty() && self.within.flow.has_heading() {
            let entry = self.ran(statement.span());
            self.insert(statement.span().byte_range().start, entry);
        }
        match statement {
            Stmt::Item(item) => self.visit_item(item),
            // A lone `;`.
            Stmt::Expr(Expr::Verbatim(tokens), _) if tokens.is_empty() => {}
            _ if conditions.is_empty() => self.probed_statement(statement, ""),
            _ => self.branch(|this| this.probed_statement(statement, &conditions)),
        }
    }

    fn probed_statement(&mut self, statement: &Stmt, conditions: &str) {
        let span = statement.span();
        let under_conditions =
            |probes: String| if conditions.is_empty() { probes } else { format!("{conditions}{{ {probes}}}; ") };
        let outer_last_line = std::mem::replace(&mut self.within.last_line, span.end().line);
        let before = self.ran(span);
        self.insert(span.byte_range().start, under_conditions(before));
        self.within.flow.begin_statement();
        self.begin(span);
        let mut after = String::new();
        match statement {
            Stmt::Local(local) => after = self.local(local),
            Stmt::Expr(expression, None) => self.result(expression),
            Stmt::Expr(expression, Some(_)) => {
                self.expression(expression);
                after.extend(values::changed(expression).map(|place| self.show(place.span())));
            }
            Stmt::Macro(it) => self.invocation(&it.mac),
            Stmt::Item(_) => unreachable!("an item gets no probe"),
        }
        self.within.flow.bracket(span.end().line);
        if !after.is_empty() {
            self.insert(span.byte_range().end, under_conditions(after));
        }
        self.within.last_line = outer_last_line;
    }

    /// Visits a `let`, and returns the probes of what it binds.
    fn local(&mut self, local: &syn::Local) -> String {
        self.begin(local.let_token.span.join(local.semi_token.span).unwrap_or(local.let_token.span));
        let Some(init) = &local.init else { return String::new() };
        self.expression(&init.expr);
        lines(local.pat.span()).for_each(|line| self.within.flow.code(line));
        if let Some((keyword, otherwise)) = &init.diverge
            && let Expr::Block(otherwise) = &**otherwise
        {
            self.within.flow.heading(lines(keyword.span));
            self.block(&otherwise.block, String::new());
        }
        self.bindings(&local.pat)
    }
}

fn is_for_tests(attributes: &[Attribute]) -> bool {
    attributes.iter().any(|attribute| match &attribute.meta {
        Meta::List(list) => list.path.is_ident("cfg") && list.tokens.to_string() == "test",
        meta => meta.path().segments.last().is_some_and(|last| last.ident == "test"),
    })
}

/// Finds the functions among the items.
impl<'ast> Visit<'ast> for Inserter<'_> {
    fn visit_item_mod(&mut self, it: &'ast syn::ItemMod) {
        if !is_for_tests(&it.attrs) {
            visit::visit_item_mod(self, it);
        }
    }

    fn visit_item_fn(&mut self, it: &'ast syn::ItemFn) {
        self.function(&it.attrs, &it.sig, &it.block);
    }

    fn visit_impl_item_fn(&mut self, it: &'ast syn::ImplItemFn) {
        self.function(&it.attrs, &it.sig, &it.block);
    }

    fn visit_trait_item_fn(&mut self, it: &'ast syn::TraitItemFn) {
        it.default.iter().for_each(|body| self.function(&it.attrs, &it.sig, body));
    }

    // The compiler evaluates an expression outside a function, and a probe is not `const`.
    fn visit_expr(&mut self, _: &'ast Expr) {}
}
