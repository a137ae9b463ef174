//! Which values are shown: the names that a pattern binds, and the place that a statement changes.

use syn::visit::{self, Visit};
use syn::{BinOp, Expr, Ident, Pat};

/// After a statement that calls a method with one of these names, its receiver is shown.
const CHANGING_METHODS: [&str; 24] = [
    "append",
    "clear",
    "dedup",
    "drain",
    "extend",
    "extend_from_slice",
    "insert",
    "pop",
    "pop_back",
    "pop_first",
    "pop_front",
    "push",
    "push_back",
    "push_front",
    "push_str",
    "remove",
    "resize",
    "retain",
    "reverse",
    "sort",
    "sort_by_key",
    "sort_unstable",
    "sort_unstable_by",
    "truncate",
];

/// The names that a pattern binds, without those that begin with `_`.
pub fn names(pattern: &Pat) -> Vec<Ident> {
    struct Names(Vec<Ident>);
    impl Visit<'_> for Names {
        fn visit_pat_ident(&mut self, it: &syn::PatIdent) {
            // `None` and constants are parsed as bindings too. The letters of many scripts have no case.
            if !it.ident.to_string().starts_with(|first: char| first.is_uppercase() || first == '_') {
                // Of the alternatives of a pattern, the last stands nearest to the code that uses the name.
                self.0.retain(|name| *name != it.ident);
                self.0.push(it.ident.clone());
            }
            visit::visit_pat_ident(self, it);
        }
    }
    let mut names = Names(Vec::new());
    names.visit_pat(pattern);
    names.0
}

/// The code of a place on one line; `None` if a comment or a string keeps its lines from being joined.
pub fn on_one_line(code: &str) -> Option<String> {
    if !code.contains('\n') {
        return Some(code.to_owned());
    }
    if code.contains("//") || code.contains('"') {
        return None;
    }
    Some(Vec::from_iter(code.lines().map(str::trim)).join(" ").replace(" .", "."))
}

/// Whether this is an operator such as `+=`.
pub fn assigns(operator: &BinOp) -> bool {
    use BinOp::*;
    matches!(
        operator,
        AddAssign(_)
            | SubAssign(_)
            | MulAssign(_)
            | DivAssign(_)
            | RemAssign(_)
            | BitXorAssign(_)
            | BitAndAssign(_)
            | BitOrAssign(_)
            | ShlAssign(_)
            | ShrAssign(_)
    )
}

/// The place that an expression changes, if reading it again has no effect.
pub fn changed(expression: &Expr) -> Option<&Expr> {
    let place = match expression {
        Expr::Assign(it) => &it.left,
        Expr::Binary(it) if assigns(&it.op) => &it.left,
        Expr::MethodCall(it) if CHANGING_METHODS.iter().any(|name| it.method == name) => &it.receiver,
        _ => return None,
    };
    // A snapshot of the whole node would fight the borrow checker, and says nothing about one line.
    let is_the_node = matches!(&**place, Expr::Path(it) if it.path.is_ident("self"));
    (is_plain(place) && !is_the_node).then_some(place)
}

fn is_plain(place: &Expr) -> bool {
    match place {
        Expr::Path(_) => true,
        Expr::Field(it) => is_plain(&it.base),
        Expr::Unary(it) => is_plain(&it.expr),
        Expr::Paren(it) => is_plain(&it.expr),
        Expr::Index(it) => is_plain(&it.expr) && is_plain_index(&it.index),
        _ => false,
    }
}

fn is_plain_index(index: &Expr) -> bool {
    match index {
        Expr::Lit(_) | Expr::Path(_) => true,
        Expr::Field(it) => is_plain_index(&it.base),
        Expr::Cast(it) => is_plain_index(&it.expr),
        // As in `followers[from.index()]`.
        Expr::MethodCall(it) => it.method == "index" && it.args.is_empty() && is_plain_index(&it.receiver),
        _ => false,
    }
}
