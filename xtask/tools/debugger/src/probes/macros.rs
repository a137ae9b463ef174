//! The input of a macro need not be Rust, so only tokio's `select!` gets probes.

use proc_macro2::{TokenStream, TokenTree};
use syn::parse::ParseStream;
use syn::spanned::Spanned;
use syn::{Expr, Macro, Pat, Token};

use super::{Inserter, lines};

/// Macros that wait without the word `await`.
const WAITING: [&str; 4] = ["join", "select", "select_biased", "try_join"];

/// The names of the macros that keep no closure for later contain one of these.
const IMMEDIATE: [&str; 7] = ["assert", "format", "matches", "panic", "print", "unreachable", "write"];

/// Macros that always begin by evaluating their first operand.
const ASSERTIONS: [&str; 3] = ["assert", "assert_eq", "assert_ne"];

/// An arm of `select!`.
struct Arm {
    /// The arm `else` has none.
    pattern: Option<Pat>,
    /// Its future and its precondition.
    operands: Vec<Expr>,
    handler: Expr,
}

impl Inserter<'_> {
    pub(super) fn invocation(&mut self, it: &Macro) {
        let name = it.path.segments.last().map(|last| last.ident.to_string()).unwrap_or_default();
        let first_line = it.path.span().start().line;
        self.within.flow.code(first_line);
        if name == "select"
            && let Ok(arms) = it.parse_body_with(arms)
        {
            return self.select(first_line, &arms);
        }
        if ASSERTIONS.contains(&name.as_str())
            && let Ok(operand) = it.parse_body_with(first_operand)
        {
            self.begin(operand.span());
        }
        self.within.flow.may_leave();
        if WAITING.contains(&name.as_str()) || has_token(it.tokens.clone(), &["async", "await"]) {
            self.within.flow.may_wait();
            self.within.flow.lose_track();
        } else if has_token(it.tokens.clone(), &["|"]) && !IMMEDIATE.iter().any(|part| name.contains(part)) {
            self.within.flow.lose_track();
        }
        self.within.flow.maybe(lines(it.span()));
    }

    /// The line of an arm has run if the arm was chosen. Where only its future was made, it gets no mark.
    fn select(&mut self, first_line: usize, arms: &[Arm]) {
        for operand in arms.iter().flat_map(|arm| &arm.operands) {
            self.branch(|this| this.expression(operand));
        }
        self.within.flow.may_wait();
        for arm in arms {
            self.branch(|this| {
                this.within.flow.heading(first_line..=first_line);
                this.arm(arm.pattern.as_ref(), String::new(), &arm.handler);
            });
        }
    }
}

fn has_token(tokens: TokenStream, words: &[&str]) -> bool {
    tokens.into_iter().any(|token| match token {
        TokenTree::Group(group) => has_token(group.stream(), words),
        token => words.contains(&token.to_string().as_str()),
    })
}

fn first_operand(input: ParseStream<'_>) -> syn::Result<Expr> {
    let operand = input.parse()?;
    input.parse::<TokenStream>()?;
    Ok(operand)
}

fn arms(input: ParseStream<'_>) -> syn::Result<Vec<Arm>> {
    // `biased;`
    if input.peek(syn::Ident) && input.peek2(Token![;]) {
        input.parse::<syn::Ident>()?;
        input.parse::<Token![;]>()?;
    }
    let mut arms = Vec::new();
    while !input.is_empty() {
        arms.push(arm(input)?);
        input.parse::<Option<Token![,]>>()?;
    }
    Ok(arms)
}

/// Reads `PATTERN = FUTURE, if CONDITION => HANDLER`, or `else => HANDLER`.
fn arm(input: ParseStream<'_>) -> syn::Result<Arm> {
    let mut pattern = None;
    let mut operands = Vec::new();
    if input.parse::<Option<Token![else]>>()?.is_none() {
        pattern = Some(Pat::parse_multi_with_leading_vert(input)?);
        input.parse::<Token![=]>()?;
        operands.push(input.parse()?);
        if input.parse::<Option<Token![,]>>()?.is_some() {
            input.parse::<Token![if]>()?;
            operands.push(input.parse()?);
        }
    }
    input.parse::<Token![=>]>()?;
    // A block needs no comma, and the `()` of the next pattern would be read as a call of it.
    let handler = if input.peek(syn::token::Brace) { Expr::Block(input.parse()?) } else { input.parse()? };
    Ok(Arm { pattern, operands, handler })
}
