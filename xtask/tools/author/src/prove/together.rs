//! Mutants that are compiled together.
//!
//! A mutant differs from its exercise's solution in a line or two, and a compiler that reads them one by one reads the
//! rest of the solution fifty times. So mutants that differ within functions share one file. In it a function has all
//! its bodies, and the name by which the program was called selects one (mutant schemata: Untch, Offutt and Harrold,
//! "Mutation Analysis Using Mutant Schemata", ISSTA 1993).
//!
//! The specimens are split into two crates. One is optimised, and holds the longest-running specimens of `heavy`
//! exercises. Clippy reads the specimens too, but only for library functions that the oldest supported Rust lacks.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::ops::Range;

use build::guest::Guest;
use course::Context;
use scan::{is_word, tokens};
use system::{Failure, files};

use super::specimen::{Kind, Specimen};

/// The guests that hold all these specimens, in as few files as possible. The merged files that are listed in `unmerged`
/// are not made.
///
/// # Errors
/// If a file can't be read or written.
pub fn guests(context: &Context, specimens: &[&Specimen], unmerged: &BTreeSet<String>) -> Result<Vec<Guest>, Failure> {
    let mut origins: BTreeMap<String, Vec<&Specimen>> = BTreeMap::new();
    for specimen in specimens {
        if let Some(origin) = origin(specimen) {
            origins.entry(origin).or_default().push(specimen);
        }
    }
    let mut guests: Vec<Guest> = specimens.iter().map(|specimen| specimen.guest.clone()).collect();
    for specimen in specimens {
        let name = format!("{}_mutants", specimen.guest.name);
        let Some(mutants) = origins.get(&specimen.guest.name).filter(|_| !unmerged.contains(&name)) else { continue };
        let texts = mutants.iter().map(|mutant| mutant.text()).collect::<Result<Vec<_>, _>>()?;
        let named = mutants.iter().map(|mutant| mutant.guest.name.as_str()).zip(texts.iter().map(String::as_str));
        let (text, names) = merged(&specimen.text()?, &named.collect::<Vec<_>>());
        if names.len() < 2 {
            continue;
        }
        let file = context.scratch().join("specimens").join(&specimen.guest.exercise).join(format!("{name}.rs"));
        files::write_if_changed(&file, &text).map_err(|error| files::cannot_write(&file, &error))?;
        guests.retain(|guest| !names.contains(&guest.name));
        guests.push(Guest { name, file, names, ..specimen.guest.clone() });
    }
    Ok(guests)
}

/// The name of the guest that a mutant is an edit of.
pub fn origin(specimen: &Specimen) -> Option<String> {
    let Kind::Mutant(mutant) = &specimen.kind else { return None };
    mutant.replace.as_ref()?;
    let exercise = &specimen.guest.exercise;
    Some(mutant.of.as_ref().map_or(format!("{exercise}__solution"), |of| format!("{exercise}__variant_{of}")))
}

/// One file for the mutants that differ from `code` only in the bodies of functions, and their names. Each mutant is a name
/// and its code. A program that has none of these names among its arguments runs `code`.
pub fn merged(code: &str, mutants: &[(&str, &str)]) -> (String, Vec<String>) {
    let (frame, bodies) = split(code);
    let mut others: Vec<Vec<(usize, &str)>> = vec![Vec::new(); bodies.len()];
    let mut names = Vec::new();
    for (name, text) in mutants {
        let (its_frame, its_bodies) = split(text);
        if its_frame == frame {
            let differing =
                others.iter_mut().zip(bodies.iter().zip(its_bodies)).filter(|(_, (one, other))| *one != other);
            differing.for_each(|(others, (_, body))| others.push((names.len(), body)));
            names.push((*name).to_owned());
        }
    }
    let mut text = frame[0].to_owned();
    for ((body, others), after) in bodies.iter().zip(others).zip(&frame[1..]) {
        if others.is_empty() {
            text += body;
        } else {
            text += "{ match which_mutant() {";
            for (number, other) in others {
                let _ = write!(text, "\n{number} => {other}");
            }
            let _ = write!(text, "\n_ => {body} }} }}");
        }
        text += after;
    }
    let _ = write!(
        text,
        "\nfn which_mutant() -> usize {{\n    \
             static WHICH: ::std::sync::LazyLock<usize> = ::std::sync::LazyLock::new(|| {{\n        \
                 let is_asked_for = |name: &&str| ::std::env::args().any(|word| word == **name);\n        \
                 {names:?}.iter().position(is_asked_for).unwrap_or(usize::MAX)\n    \
             }});\n    *WHICH\n}}\n"
    );
    (text, names)
}

/// The bodies of the functions, and the text before, between and after them.
fn split(code: &str) -> (Vec<&str>, Vec<&str>) {
    let mut frame = Vec::new();
    let mut bodies = Vec::new();
    let mut at = 0;
    for body in function_bodies(code) {
        frame.push(&code[at..body.start]);
        at = body.end;
        bodies.push(&code[body]);
    }
    frame.push(&code[at..]);
    (frame, bodies)
}

/// Where the bodies are that could be chosen at run time: those of functions that are not `const`, and whose type does
/// not depend on what they do.
fn function_bodies(code: &str) -> Vec<Range<usize>> {
    let tokens = tokens(code);
    let offset = |at: usize| tokens[at].text.as_ptr() as usize - code.as_ptr() as usize;
    let is = |at: usize, text: &str| tokens.get(at).is_some_and(|token| token.text == text);
    let mut found = Vec::new();
    let mut at = 0;
    while at < tokens.len() {
        if !(is(at, "fn") && tokens.get(at + 1).is_some_and(|next| is_word(next.text))) {
            at += 1;
            continue;
        }
        let head = at;
        // `[u8; 2]` ends no function.
        let mut inside = 0_usize;
        while at < tokens.len() && !(inside == 0 && (is(at, "{") || is(at, ";"))) {
            inside = match tokens[at].text {
                "(" | "[" => inside + 1,
                ")" | "]" => inside.saturating_sub(1),
                _ => inside,
            };
            at += 1;
        }
        let gives = (head..at).rev().find(|at| is(*at, "-") && is(at + 1, ">")).unwrap_or(at);
        let is_fixed = (head > 0 && is(head - 1, "const")) || (gives..at).any(|at| is(at, "impl"));
        if !is(at, "{") {
            continue;
        }
        let begin = at;
        let mut depth = 0_usize;
        while at < tokens.len() {
            depth += usize::from(is(at, "{"));
            depth -= usize::from(is(at, "}"));
            at += 1;
            if depth == 0 {
                break;
            }
        }
        if !is_fixed {
            found.push(offset(begin)..offset(at - 1) + 1);
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    const CODE: &str = "struct S(u8);\nimpl S {\n    fn one(&self) -> u8 { 1 }\n    const fn two() -> u8 { 2 }\n}\n\
                        fn all() -> impl Iterator<Item = u8> { 0..3 }\nfn last(x: [u8; 2]) { if x[0] > 1 { drop(x) } }\n";

    #[test]
    fn what_differs_in_bodies_shares_a_file_and_what_differs_elsewhere_does_not() {
        let changed = |from: &str, to: &str| CODE.replace(from, to);
        let mutants = [
            ("body", changed("{ 1 }", "{ 7 }")),
            ("type", changed("S(u8)", "S(u16)")),
            ("constant", changed("{ 2 }", "{ 3 }")),
            ("opaque", changed("0..3", "[1].into_iter()")),
            ("both", changed("{ 1 }", "{ 8 }").replace("> 1", ">= 1")),
        ];
        let named: Vec<_> = mutants.iter().map(|(name, text)| (*name, text.as_str())).collect();
        let (text, names) = merged(CODE, &named);
        assert_eq!(names, ["body", "both"]);
        assert!(text.contains("{ match which_mutant() {\n0 => { 7 }\n1 => { 8 }\n_ => { 1 } } }"), "{text}");
        assert!(text.contains("\n1 => { if x[0] >= 1 { drop(x) } }\n_ => { if x[0] > 1 { drop(x) } } } }"), "{text}");
        assert!(text.contains("{ 2 }") && !text.contains("u16"));
    }

    #[test]
    fn broken_code_is_taken_apart_all_the_same() {
        for code in ["fn f(", "fn f() {", "fn f() { } }", "}", "fn", "trait T { fn f(); }"] {
            let (frame, bodies) = split(code);
            let whole: String = frame.iter().zip(bodies.iter().chain([&""])).flat_map(|(a, b)| [*a, *b]).collect();
            assert_eq!(whole, code);
        }
    }
}
