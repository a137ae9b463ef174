//! What is still to be written, read from the text of an exercise.
//!
//! Checks can't say that: one function that is a `todo!()` is enough for all of them to end there, whatever else is
//! written. The text says whether it is still the stub, and where each `todo!()` is.

use std::collections::BTreeMap;

use report::{CheckResult, CheckStatus, Note, NoteKind};

use scan::{is_word, tokens};

/// At most this many functions are named; a learner who lacks more can look at the file.
const NAMED: usize = 12;

/// Whether two sources are the same code. Comments, layout and the words in strings don't count.
pub fn same_code(left: &str, right: &str) -> bool {
    let left = tokens(left);
    let right = tokens(right);
    left.iter().map(|token| token.text).eq(right.iter().map(|token| token.text))
}

/// The functions that are a `todo!()` or have one, in their order, each with its lines.
fn functions(source: &str) -> Vec<(&str, Vec<usize>)> {
    let tokens = tokens(source);
    let mut found: BTreeMap<usize, (&str, Vec<usize>)> = BTreeMap::new();
    // The blocks that are open, each with the index of the function whose body it is.
    let mut blocks: Vec<Option<usize>> = Vec::new();
    let mut header = None;
    for (at, token) in tokens.iter().enumerate() {
        let next = tokens.get(at + 1).map_or("", |next| next.text);
        match token.text {
            "fn" if is_word(next) => header = Some(at + 1),
            "{" => blocks.push(header.take()),
            "}" => drop(blocks.pop()),
            "todo" | "unimplemented" if next == "!" => {
                if let Some(function) = blocks.iter().rev().find_map(|block| *block) {
                    let (_, lines) = found.entry(function).or_insert((tokens[function].text, Vec::new()));
                    lines.push(token.line);
                }
            }
            _ => {}
        }
    }
    found.into_values().collect()
}

/// How many `todo!()` are left.
pub fn count(source: &str) -> usize {
    functions(source).iter().map(|(_, lines)| lines.len()).sum()
}

/// A note for a learner who has begun and doesn't pass; `None` if no `todo!()` is left.
pub fn note(source: &str, checks: &[CheckResult]) -> Option<Note> {
    let functions = functions(source);
    if !functions.is_empty() {
        let name = |(name, lines): &(&str, Vec<usize>)| {
            let numbers: Vec<String> = lines.iter().map(usize::to_string).collect();
            format!("`{name}` (line{} {})", if lines.len() == 1 { "" } else { "s" }, numbers.join(", "))
        };
        let named: Vec<String> = functions.iter().take(NAMED).map(name).collect();
        let more = functions.len() - named.len();
        let more = if more > 0 { format!(" and {more} more") } else { String::new() };
        return Some(NoteKind::Unwritten.says(format!("there is still a `todo!()` in {}{more}.", named.join(", "))));
    }
    // It is in a submodule, or made by a macro: the check that ran into it knows the location.
    let met = checks.iter().find(|check| check.status == CheckStatus::NotImplemented)?;
    Some(NoteKind::Unwritten.says(format!("there is still a `todo!()` in the way: {}", met.message)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const SET: &str = r#"
impl Set {
    // todo!() in a comment is none
    fn add(&mut self, seed: [u8; 4]) { fn inner() { todo!("inner") } self.0 += "todo!()".len() }
    fn join(&mut self) {
        if self.0 > 1 { todo!("join") }
        match self.0 { 1 => unimplemented!(), _ => {} }
    }
    fn todo(&self) -> Todo { self.todo() }
}
"#;

    #[test]
    fn functions_that_are_missing_are_named_with_their_lines() {
        let told = note(SET, &[]).expect("two are missing").text;
        assert_eq!(told, "there is still a `todo!()` in `inner` (line 4), `join` (lines 6, 7).");
        assert_eq!((count(SET), count("fn f() { 1 }")), (3, 0));
        assert_eq!(note("fn f() { 1 }", &[]), None);
    }

    #[test]
    fn what_stands_in_another_file_is_named_by_the_check_that_met_it() {
        let message = "`not yet implemented: join` at src/or_set/part.rs:3:5";
        let met = CheckResult::new("p", CheckStatus::NotImplemented, message);
        assert_eq!(
            note("mod part;", &[met]).expect("one is missing").text,
            format!("there is still a `todo!()` in the way: {message}")
        );
    }

    #[test]
    fn a_flood_of_them_is_cut() {
        let told = note(&"fn f() { todo!() }\n".repeat(1000), &[]).expect("they are missing").text;
        assert!(told.ends_with("`f` (line 12) and 988 more."), "{told}");
    }

    #[test]
    fn comments_and_layout_are_no_code() {
        assert!(same_code("fn f() { todo!(\"a\") }", "// mine\nfn f() {\n    todo!(\"b\")\n}\n"));
        assert!(!same_code("fn f() { todo!() }", "fn f() { 1 }"));
    }

    #[test]
    fn unbalanced_braces_are_no_reason_to_fall_over() {
        assert_eq!(functions("} } fn f() { todo!() } }").len(), 1);
        assert!(functions("todo!() fn").is_empty());
    }
}
