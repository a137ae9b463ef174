use super::*;
use crate::course::scan::{notes, tokens, without_tests};

const CASES: &str = include_str!("cases.rs.txt");

fn found(source: &str) -> BTreeMap<Table, BTreeSet<usize>> {
    lines(&without_tests(&tokens(source)))
}

#[test]
fn exactly_the_lines_that_iterate_over_a_hash_table_are_found() {
    let marked = |table: Table| {
        let marked = (1..).zip(CASES.lines()).filter(|(_, line)| line.ends_with(&format!("// {table:?}")));
        (table, marked.map(|(number, _)| number).collect())
    };
    assert_eq!(found(CASES), BTreeMap::from([Table::Map, Table::Set].map(marked)));
}

#[test]
fn a_sorted_map_under_the_name_of_a_hashed_one_is_not_found() {
    let code = "fn f(map: HashMap<u8, u8>) { map.iter(); }";
    assert_eq!(found(code).len(), 1);
    for renaming in ["use std::collections::BTreeMap as HashMap;", "type HashMap<K, V> = BTreeMap<K, V>;"] {
        assert_eq!(found(&format!("{renaming} {code}")), BTreeMap::new());
    }
}

#[test]
fn a_note_names_the_line_and_the_sorted_collection_and_claims_no_more_than_it_knows() {
    let told = notes("fn f(map: HashMap<u8, u8>, set: HashSet<u8>) {\nmap.iter();\nset.iter(); }");
    assert!(told[0].starts_with("line 2: ") && told[0].contains("Use a `BTreeMap`"), "{told:?}");
    assert!(told[1].starts_with("line 3: ") && told[1].contains("Use a `BTreeSet`"), "{told:?}");
    assert!(told.iter().all(|note| note.contains("may depend on that order")));
}

#[test]
fn a_file_that_is_cut_off_has_no_line_that_the_whole_one_lacks() {
    let code = without_tests(&tokens(CASES));
    let whole = lines(&code);
    let functions = code.iter().position(|token| token.text == "impl").expect("the cases have methods");
    for end in (functions..code.len()).step_by(23) {
        let last = code[end - 1].line;
        for (table, lines) in lines(&code[..end]) {
            assert!(lines.iter().all(|line| *line == last || whole[&table].contains(line)), "up to line {last}");
        }
    }
}

/// `grade` scans what anybody hands in, outside the jail.
#[test]
fn code_that_nests_or_doubles_without_end_is_read_to_its_end() {
    let pieces = [
        "(",
        "{ if ",
        "Vec<",
        "|a| ",
        "let a = ",
        "if ",
        "for ",
        "match ",
        "a.b(|a| ",
        "let a = (a, a);",
        ".enumerate()",
        "type A = (A, A);",
        "static ",
        "struct ",
        "impl ",
        "a::",
        ". ",
        "& ",
        "move ",
    ];
    for piece in pieces {
        let told = notes(&format!("fn f(a: HashSet<u8>) {{ a.iter(); a {}", piece.repeat(2000)));
        assert!(told.len() == 1 && told[0].starts_with("line 1: iterating"), "{piece}");
    }
}

#[test]
fn a_file_far_longer_than_any_exercise_is_not_read() {
    let code = tokens("HashSet::new().iter();");
    assert_eq!((lines(&code).len(), lines(&code.repeat(MAX_TOKENS / code.len() + 1)).len()), (1, 0));
}

#[test]
fn none_of_our_solutions_gets_a_note() {
    let entries = |folder| std::fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    let chapters = entries(std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../solutions"));
    let files: Vec<_> = chapters.flat_map(|chapter| entries(chapter.join("src"))).filter(|it| it.is_file()).collect();
    assert!(files.len() > 10);
    for file in files {
        let source = std::fs::read_to_string(&file).expect("a solution is text");
        assert_eq!(notes(&source), [""; 0], "{}", file.display());
    }
}
