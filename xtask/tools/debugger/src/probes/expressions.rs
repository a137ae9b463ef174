//! The probes within expressions.

use proc_macro2::Span;
use syn::spanned::Spanned;
use syn::{BinOp, Expr, Pat};

use super::{Inserter, ProbeKind, TRAIL, lines, values};

/// The probes for the start of the branch in which a condition holds, and of that in which it fails.
#[derive(Default)]
struct Outcomes {
    holds: String,
    fails: String,
}

impl Inserter<'_> {
    pub(super) fn expression(&mut self, expression: &Expr) {
        let span = expression.span();
        // Creating one of these runs none of its code.
        let is_deferred = matches!(expression, Expr::Closure(_) | Expr::Async(_));
        if !is_deferred {
            self.begin(span);
        }
        match expression {
            Expr::Closure(it) => self.deferred(|this| this.closure(it)),
            Expr::Async(it) => self.deferred(|this| {
                this.within.flow.heading(lines(it.async_token.span));
                this.block(&it.block, String::new());
            }),
            Expr::Block(syn::ExprBlock { block, .. }) | Expr::Unsafe(syn::ExprUnsafe { block, .. }) => {
                self.block(block, String::new());
            }
            Expr::If(it) => self.if_else(it),
            Expr::Match(it) => {
                self.expression(&it.expr);
                it.arms.iter().for_each(|arm| self.match_arm(arm));
            }
            Expr::Loop(it) => {
                self.within.flow.heading(lines(it.loop_token.span));
                self.block(&it.body, String::new());
            }
            Expr::While(it) => self.branch(|this| this.while_loop(it)),
            Expr::ForLoop(it) => self.for_loop(it),
            Expr::Macro(it) => self.invocation(&it.mac),
            Expr::Binary(it) => self.binary(it),
            Expr::Assign(it) => self.assignment(&it.left, &it.right),
            Expr::Await(it) => self.awaited(it),
            Expr::Try(it) if span.end().line < self.within.last_line => self.followed(span, |this| this.tried(it)),
            Expr::Try(it) => self.tried(it),
            Expr::Field(it) => self.link(&it.base, it.member.span()),
            Expr::MethodCall(it) => {
                self.link(&it.receiver, it.method.span());
                self.operation(it.method.span(), &it.args);
            }
            Expr::Let(it) => {
                self.expression(&it.expr);
                lines(it.pat.span()).for_each(|line| self.within.flow.code(line));
            }
            Expr::Struct(it) => self.struct_literal(it),
            _ => self.other(expression, span),
        }
        if !is_deferred {
            self.within.flow.bracket(span.end().line);
        }
    }

    /// An expression that evaluates its operands from left to right, and needs no probe of its own.
    fn other(&mut self, expression: &Expr, span: Span) {
        match expression {
            Expr::Call(it) if matches!(*it.func, Expr::Path(_)) => self.operation(span, &it.args),
            Expr::Call(it) => self.operation(span, [&*it.func].into_iter().chain(&it.args)),
            Expr::Index(it) => self.operation(it.bracket_token.span.open(), [&*it.expr, &*it.index]),
            Expr::Unary(it) => self.operation(span, [&*it.expr]),
            Expr::Repeat(it) => self.operation(span, [&*it.expr]),
            Expr::Return(syn::ExprReturn { expr, .. }) | Expr::Break(syn::ExprBreak { expr, .. }) => {
                expr.iter().for_each(|value| self.result(value));
                self.operation(span, []);
            }
            Expr::Array(syn::ExprArray { elems, .. }) | Expr::Tuple(syn::ExprTuple { elems, .. }) => {
                elems.iter().for_each(|element| self.operand(element));
            }
            Expr::Range(it) => it.start.iter().chain(&it.end).for_each(|bound| self.expression(bound)),
            Expr::Cast(syn::ExprCast { expr, .. })
            | Expr::Paren(syn::ExprParen { expr, .. })
            | Expr::RawAddr(syn::ExprRawAddr { expr, .. })
            | Expr::Reference(syn::ExprReference { expr, .. }) => self.expression(expr),
            Expr::Lit(_) | Expr::Path(_) => lines(span).for_each(|line| self.within.flow.code(line)),
            _ => {
                self.within.flow.maybe(lines(span));
                self.within.flow.may_leave();
            }
        }
    }

    /// Something that can panic or leave. It is written at the start of `at`, but runs after its operands.
    fn operation<'e>(&mut self, at: Span, operands: impl IntoIterator<Item = &'e Expr>) {
        operands.into_iter().for_each(|operand| self.operand(operand));
        self.within.flow.code(at.start().line);
        self.within.flow.may_leave();
    }

    fn operand(&mut self, operand: &Expr) {
        self.unless_left_out(operand.span(), |this| this.expression(operand));
    }

    /// Visits an element of a list. If it has an attribute, a `cfg` may leave it out.
    fn unless_left_out(&mut self, element: Span, visit: impl FnOnce(&mut Self)) {
        if self.source[element.byte_range()].starts_with(['#', '/']) { self.branch(visit) } else { visit(self) }
    }

    fn struct_literal(&mut self, it: &syn::ExprStruct) {
        for field in &it.fields {
            self.unless_left_out(field.span(), |this| {
                this.within.flow.code(field.member.span().start().line);
                this.expression(&field.expr);
            });
        }
        it.rest.iter().for_each(|rest| self.expression(rest));
        self.within.flow.code(it.path.span().start().line);
    }

    /// Visits an expression that gives a value, and adds a probe that is reached once it has done so.
    fn followed(&mut self, span: Span, visit: impl FnOnce(&mut Self)) {
        self.followed_if(span, |this| {
            visit(this);
            true
        });
    }

    /// The same, if `visit` returns that the probe is needed.
    fn followed_if(&mut self, span: Span, visit: impl FnOnce(&mut Self) -> bool) {
        // The call has to open before the probes within it, whose numbers come first.
        let opening = self.insertions.len();
        self.insert(span.byte_range().start, "");
        let probe = if visit(self) { self.ran_in_wrapper(span) } else { String::new() };
        if !probe.is_empty() {
            // Braces would drop the temporaries too soon, and a tuple would keep the value across an `await`.
            self.insertions[opening].1 = format!(" (|it| {{ {probe}it }})(");
            self.insert(span.byte_range().end, ")");
        }
    }

    /// Visits the value of a block, an arm or a `return`. No statement follows to prove that all its lines ran.
    pub(super) fn result(&mut self, value: &Expr) {
        let span = value.span();
        let has_attributes = self.source[span.byte_range()].starts_with(['#', '/']);
        self.followed_if(span, |this| {
            this.expression(value);
            is_value(value) && !has_attributes && this.within.flow.has_unproven_line()
        });
    }

    /// Visits a chain up to the name of its next link. A link that begins a line gets a probe.
    fn link(&mut self, receiver: &Expr, name: Span) {
        let span = receiver.span();
        self.followed_if(span, |this| {
            this.expression(receiver);
            is_value(receiver) && span.end().line < name.start().line && !this.within.flow.is_certain()
        });
        self.within.flow.code(name.start().line);
    }

    fn awaited(&mut self, it: &syn::ExprAwait) {
        let keyword = it.await_token.span;
        self.followed(it.base.span().join(keyword).unwrap_or(keyword), |this| {
            this.link(&it.base, keyword);
            this.within.flow.may_wait();
        });
        self.within.flow.resume();
        self.within.flow.code(keyword.start().line);
    }

    fn tried(&mut self, it: &syn::ExprTry) {
        self.expression(&it.expr);
        self.within.flow.may_leave();
    }

    fn binary(&mut self, it: &syn::ExprBinary) {
        let neutral = match &it.op {
            BinOp::And(_) => "true } &&",
            BinOp::Or(_) => "false } ||",
            operator if values::assigns(operator) => return self.assignment(&it.left, &it.right),
            operator => return self.operation(operator.span(), [&*it.left, &*it.right]),
        };
        self.expression(&it.left);
        self.branch(|this| {
            this.operand_before(&it.right, neutral);
            this.expression(&it.right);
        });
    }

    /// Puts a probe before a condition, as one more operand of `&&` or `||`. A `let` could not stand in braces.
    fn operand_before(&mut self, condition: &Expr, neutral: &str) {
        let probe = self.ran_in_wrapper(condition.span());
        if !probe.is_empty() {
            self.insert(condition.span().byte_range().start, format!(" {{ {probe}{neutral} "));
        }
    }

    /// Which side runs first depends on the operator and on the types.
    fn assignment(&mut self, left: &Expr, right: &Expr) {
        self.branch(|this| this.expression(left));
        self.expression(right);
        self.within.flow.may_leave();
        lines(left.span()).for_each(|line| self.within.flow.code(line));
    }

    fn closure(&mut self, it: &syn::ExprClosure) {
        self.within.flow.heading(it.or1_token.span.start().line..=it.or2_token.span.start().line);
        match &*it.body {
            Expr::Block(body) => self.block(&body.block, String::new()),
            body => {
                let start = self.ran_in_wrapper(body.span());
                self.in_braces(body, start, |this| this.result(body));
            }
        }
    }

    /// Visits code, and puts it in braces that begin with these probes.
    fn in_braces(&mut self, code: &Expr, start: String, visit: impl FnOnce(&mut Self)) {
        if start.is_empty() {
            return visit(self);
        }
        let bytes = code.span().byte_range();
        self.insert(bytes.start, format!(" {{ {start}"));
        visit(self);
        self.insert(bytes.end, " }");
    }

    /// Reports whether a condition holds. One with a `let` can't be wrapped in a call, so its branches report it.
    fn condition(&mut self, condition: &Expr) -> Outcomes {
        let mut patterns = Vec::new();
        patterns_of(condition, &mut patterns);
        let bytes = condition.span().byte_range();
        let mut outcomes = Outcomes::default();
        let number = self.add(ProbeKind::Condition, condition.span(), true);
        match number {
            Some(number) if patterns.is_empty() => {
                self.insert(bytes.start, format!(" {TRAIL}::test({number}, "));
                self.expression(condition);
                self.insert(bytes.end, ")");
            }
            Some(number) => {
                self.expression(condition);
                outcomes.holds = format!("{TRAIL}::test({number}, true); ");
                outcomes.fails = format!("{TRAIL}::test({number}, false); ");
            }
            None => self.expression(condition),
        }
        number.into_iter().for_each(|number| self.within.flow.confirm(number));
        outcomes.holds.extend(patterns.iter().map(|pattern| self.bindings(pattern)));
        outcomes
    }

    fn if_else(&mut self, it: &syn::ExprIf) {
        let Outcomes { holds, fails } = self.condition(&it.cond);
        self.block(&it.then_branch, holds);
        let Some((keyword, other)) = &it.else_branch else {
            if !fails.is_empty() {
                self.insert(it.then_branch.span().byte_range().end, format!(" else {{ {fails}}}"));
            }
            return;
        };
        self.within.flow.heading(lines(keyword.span));
        match &**other {
            Expr::Block(other) => self.block(&other.block, fails),
            other => self.branch(|this| {
                let start = fails + &this.ran_in_wrapper(other.span());
                this.in_braces(other, start, |this| this.expression(other));
            }),
        }
    }

    fn match_arm(&mut self, arm: &syn::Arm) {
        self.branch(|this| {
            let mut bound = String::new();
            if let Some((_, guard)) = &arm.guard {
                this.operand_before(guard, "true } &&");
                this.within.flow.maybe(lines(arm.pat.span()));
                bound = this.condition(guard).holds;
            }
            this.arm(Some(&arm.pat), bound, &arm.body);
        });
    }

    /// Visits an arm of `match` or `select!` that has been chosen. `bound` has the probes of what its guard binds.
    pub(super) fn arm(&mut self, pattern: Option<&Pat>, bound: String, body: &Expr) {
        let head = pattern.map_or(body.span(), Spanned::span);
        pattern.iter().for_each(|_| self.within.flow.heading(lines(head)));
        if let Expr::Block(body) = body {
            self.within.flow.heading(lines(body.block.brace_token.span.open()));
            let start = String::from_iter(pattern.map(|pattern| self.bindings(pattern))) + &bound;
            return self.block(&body.block, start);
        }
        let mut start = self.ran_in_wrapper(head.join(body.span()).unwrap_or(head));
        if start.is_empty() {
            return self.result(body);
        }
        start.extend(pattern.map(|pattern| self.bindings(pattern)));
        self.in_braces(body, start + &bound, |this| {
            this.result(body);
            // An assignment has no value, so its probe can follow it.
            if let Some(place) = values::changed(body)
                && !matches!(body, Expr::MethodCall(_))
            {
                let after = this.show(place.span());
                this.insert(body.span().byte_range().end, format!(";{after}"));
            }
        });
    }

    /// Makes `while a { b }` into `while { probe; true } { if a { b } else { break; } }`, where `a` has a branch in which
    /// it fails.
    fn while_loop(&mut self, it: &syn::ExprWhile) {
        self.within.flow.heading(lines(it.while_token.span));
        let probe = self.ran_in_wrapper(it.cond.span());
        if !probe.is_empty() {
            self.insert(it.while_token.span.byte_range().end, format!(" {{ {probe}true }} {{ if "));
        }
        let Outcomes { holds, fails } = self.condition(&it.cond);
        self.block(&it.body, holds);
        if !probe.is_empty() {
            self.insert(it.body.span().byte_range().end, format!(" else {{ {fails}break; }} }}"));
        }
    }

    fn for_loop(&mut self, it: &syn::ExprForLoop) {
        let heading = it.for_token.span.start().line..=it.in_token.span.start().line;
        self.expression(&it.expr);
        self.within.flow.heading(heading.clone());
        let start = self.bindings(&it.pat);
        self.block(&it.body, start);
        // Async code that resumes in the last round asks for one more element.
        self.within.flow.maybe(heading);
    }
}

/// Whether an expression is a new value and not a place, so that it can be passed through a call.
fn is_value(expression: &Expr) -> bool {
    matches!(expression, Expr::Await(_) | Expr::Call(_) | Expr::MethodCall(_) | Expr::Struct(_) | Expr::Try(_))
}

/// The patterns of `let a = b && let c = d`.
fn patterns_of<'e>(condition: &'e Expr, patterns: &mut Vec<&'e Pat>) {
    match condition {
        Expr::Let(it) => patterns.push(&it.pat),
        Expr::Binary(it) => [&it.left, &it.right].into_iter().for_each(|side| patterns_of(side, patterns)),
        _ => {}
    }
}
