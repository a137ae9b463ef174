//! Tokens, grouped by their brackets.

use super::Token;

/// Brackets that are nested deeper stay plain tokens, so that no source can overflow the stack of whoever reads trees.
const MAX_BRACKETS: usize = 32;
const MAX_ANGLE_BRACKETS: usize = 12;

/// Marks of two characters, whose halves would mean something else.
const PAIRS: [&str; 8] = ["=>", "->", "..", "==", "!=", "<=", "&&", "||"];

/// A token, or an opening bracket with all that it encloses.
#[derive(Debug)]
pub(super) struct Tree<'s> {
    /// For the arguments of a generic item it is `<>`, because `<` is a comparison.
    pub text: &'s str,
    pub inner: Vec<Tree<'s>>,
}

/// The trees of these tokens. A bracket that is not closed ends with the file.
pub(super) fn trees<'s>(mut tokens: &[Token<'s>]) -> Vec<Tree<'s>> {
    siblings(&mut tokens, 0)
}

/// Takes the tokens up to the bracket that closes this level.
fn siblings<'s>(tokens: &mut &[Token<'s>], depth: usize) -> Vec<Tree<'s>> {
    let mut trees = Vec::new();
    while let [first, rest @ ..] = *tokens {
        *tokens = rest;
        let mut tree = Tree { text: first.text, inner: Vec::new() };
        let is_next = |pair: &&str| rest.first().is_some_and(|next| pair.split_at(1) == (first.text, next.text));
        if let Some(pair) = PAIRS.into_iter().find(is_next) {
            tree.text = pair;
            *tokens = &rest[1..];
        }
        match tree.text {
            ")" | "]" | "}" if depth > 0 => break,
            "(" | "[" | "{" if depth < MAX_BRACKETS => tree.inner = siblings(tokens, depth + 1),
            _ => {}
        }
        trees.push(tree);
    }
    with_generics(trees)
}

/// Groups the angle brackets that follow the name of a type, `::`, `impl` or the name in a function's header.
fn with_generics(trees: Vec<Tree<'_>>) -> Vec<Tree<'_>> {
    let mut grouped: Vec<Tree<'_>> = Vec::new();
    let mut open = Vec::new();
    for tree in trees {
        let takes_generics = match &grouped[..] {
            [.., keyword, _] if keyword.text == "fn" => true,
            [.., last] => matches!(last.text, "::" | "impl") || last.text.starts_with(char::is_uppercase),
            [] => false,
        };
        match tree.text {
            "<" if takes_generics && open.len() < MAX_ANGLE_BRACKETS => open.push(grouped.len()),
            // It was a comparison with a constant.
            ";" | "{" | "=>" | "&&" | "||" | "." => open.clear(),
            _ => {}
        }
        if let Some(at) = open.pop_if(|_| tree.text == ">") {
            grouped[at].inner = grouped.split_off(at + 1);
            grouped[at].text = "<>";
        } else {
            grouped.push(tree);
        }
    }
    grouped
}

/// What comes before the first of these marks, and the rest with that mark.
pub(super) fn until<'t, 's>(trees: &'t [Tree<'s>], marks: &[&str]) -> (&'t [Tree<'s>], &'t [Tree<'s>]) {
    trees.split_at(trees.iter().position(|tree| marks.contains(&tree.text)).unwrap_or(trees.len()))
}
