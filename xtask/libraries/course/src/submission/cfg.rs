//! The code that is left when `grade` has applied `#[cfg(…)]`: it compiles no tests, on Unix, with one feature.

use super::words::{Words, attributes, item_length, length_until_closed};

/// Conditions that are nested deeper count as unknown, so that no source can overflow the stack.
const MAX_DEPTH: usize = 16;

/// The words of a source that may be compiled for this exercise.
pub(super) fn compiled<'t>(source: &'t str, exercise: &str) -> Words<'t> {
    let all = Words::of(source);
    let mut kept = Words { source, texts: Vec::new(), spans: Vec::new() };
    let mut from = 0;
    let mut at = 0;
    let mut keep = |from: usize, to: usize| {
        kept.texts.extend_from_slice(&all.texts[from..to]);
        kept.spans.extend_from_slice(&all.spans[from..to]);
    };
    while let Some(offset) = all.texts[at..].iter().position(|word| *word == "#") {
        at += offset;
        let rest = &all.texts[at..];
        let (outer, length) = attributes(rest);
        let inner = rest.strip_prefix(&["#", "!", "["]).map(|inner| &inner[..length_until_closed(inner)]);
        let off = if inner.is_some_and(|inner| turns_off(inner, exercise)) {
            length_until_closed(rest)
        } else if outer.iter().any(|outer| turns_off(outer, exercise)) {
            length + item_length(&rest[length..])
        } else {
            at += inner.map_or(length, <[_]>::len).max(1);
            continue;
        };
        keep(from, at);
        at += off;
        from = at;
    }
    keep(from, all.texts.len());
    kept
}

/// Whether an attribute with these contents is certain to remove its item.
fn turns_off(attribute: &[&str], exercise: &str) -> bool {
    match attribute {
        ["cfg", "(", condition @ .., ")"] => holds(condition, exercise, 0) == Some(false),
        ["test"] | ["tokio", "::", "test", ..] => true,
        _ => false,
    }
}

/// Whether a condition holds; `None` if that is not known.
fn holds(condition: &[&str], exercise: &str, depth: usize) -> Option<bool> {
    match condition {
        ["test" | "doc" | "doctest" | "clippy" | "miri" | "windows" | "false"] => Some(false),
        ["target_os" | "target_family", "=", "\"windows\""] => Some(false),
        ["unix" | "true"] => Some(true),
        ["feature", "=", name] => Some(name.strip_prefix('"')?.strip_suffix('"')? == exercise),
        [operator @ ("not" | "any" | "all"), "(", list @ .., ")"] if depth < MAX_DEPTH => {
            let values = Vec::from_iter(split(list).into_iter().map(|part| holds(part, exercise, depth + 1)));
            let decisive = *operator == "any";
            match (*operator, &values[..]) {
                ("not", [value]) => value.map(|value| !value),
                _ if values.contains(&Some(decisive)) => Some(decisive),
                _ if values.contains(&None) => None,
                _ => Some(!decisive),
            }
        }
        _ => None,
    }
}

/// The conditions of a list.
fn split<'w, 't>(mut list: &'w [&'t str]) -> Vec<&'w [&'t str]> {
    let mut parts = Vec::new();
    while !list.is_empty() {
        let (part, rest) = list.split_at(item_length(list).max(1));
        parts.push(part.strip_suffix(&[","]).unwrap_or(part));
        list = rest;
    }
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    fn left(source: &str) -> String {
        compiled(source, "raft").texts.concat()
    }

    #[test]
    fn tests_and_the_code_of_other_exercises_are_left_out_with_all_their_attributes() {
        assert_eq!(left("a; #[path = \"x\"] #[cfg(test)] mod t; b;"), "a;b;");
        assert_eq!(left("#[test] fn f<A, B>() { {} } b;"), "b;");
        assert_eq!(left("#[cfg(feature = \"paxos\")] use a::{b, c}; d;"), "d;");
        assert_eq!(left("S { #[cfg(all(unix, test))] a: u8, b: u8 }"), "S{b:u8}");
        assert_eq!(left("mod t { #![cfg(not(feature = \"raft\"))] fn f() {} } b;"), "modt{}b;");
    }

    #[test]
    fn what_may_be_compiled_stays() {
        for condition in ["feature = \"raft\"", "any(test, feature = \"raft\")", "not(test)", "not(debug_assertions)"] {
            assert!(left(&format!("#[cfg({condition})] fn f() {{}}")).ends_with("fnf(){}"), "{condition}");
        }
        for torn in ["#", "#[", "#![", "#[cfg(", "#[cfg(any(]))]", "#![allow(x)] # #"] {
            assert_eq!(left(torn), torn.replace(' ', ""));
        }
    }
}
