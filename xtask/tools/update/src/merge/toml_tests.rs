//! A merge of TOML keeps the full path and the value of every key, or else it is a conflict.

use super::*;

const MANIFEST: &str = "Cargo.toml";
const MUTANTS: &str = "mutants.toml";

/// The base, the user's file and the new version, with `;` for a line break.
fn merged(path: &str, sides: [&str; 3]) -> (String, Option<Conflict>) {
    let [base, mine, new] = sides.map(|it| it.replace(';', "\n") + "\n");
    let merged = merge(path, Texts { base: &base, mine: &mine, new: &new }).unwrap();
    (merged.text.trim_end().replace('\n', ";"), merged.conflict)
}

#[track_caller]
fn assert_merges(path: &str, sides: [&str; 3], text: &str) {
    assert_eq!(merged(path, sides), (text.to_owned(), None));
}

/// It is a conflict whichever side has made which change, and `--replace` takes the new version.
#[track_caller]
fn assert_conflicts(path: &str, [base, mine, new]: [&str; 3], key: &str) {
    assert_eq!(merged(path, [base, mine, new]), (new.to_owned(), Some(Conflict::Key(key.to_owned()))));
    assert!(matches!(merged(path, [base, new, mine]).1, Some(Conflict::Key(_))));
}

#[test]
fn a_key_goes_before_a_table_that_the_other_side_has_added() {
    let [base, key, table] = ["[d];a=1;;[z]", "[d];a=1;m=1;;[z]", "[d];a=1;n=1;;[dev];p=1;;[z]"];
    assert_merges(MANIFEST, [base, key, table], "[d];a=1;m=1;n=1;;[dev];p=1;;[z]");
    assert_merges(MANIFEST, [base, table, key], "[d];a=1;m=1;n=1;;[dev];p=1;;[z]");
    assert_merges(MANIFEST, ["[d];a=1", "[d];a=1;m.w=1", "[d];a=2;[dev];p=1"], "[d];m.w=1;a=2;[dev];p=1");
    assert_merges(MANIFEST, ["[d];a=1", "[d];a=1;p=2", "[d];a=1;[dev];p=1"], "[d];a=1;p=2;[dev];p=1");
    assert_merges(MANIFEST, ["a=1", "a=1;m=1", "a=1;[[bin]];name='n'"], "a=1;m=1;[[bin]];name='n'");
}

#[test]
fn each_place_gets_its_own_order() {
    let sides = ["[a];x=1;[b];y=1", "[a];x=1;m=1;[b];y=1;[mine]", "[a];x=1;[new];[b];y=1;n=1"];
    assert_merges(MANIFEST, sides, "[a];x=1;m=1;[new];[b];y=1;n=1;[mine]");
}

#[test]
fn a_nested_table_stays_with_its_entry() {
    let sides = ["[[c]];id='a'", "[[c]];id='a';[[c.e]];id='m'", "[[c]];id='a';[[c]];id='n'"];
    assert_merges("course.toml", sides, "[[c]];id='a';[[c.e]];id='m';[[c]];id='n'");
}

#[test]
fn keys_before_two_new_tables_conflict() {
    assert_conflicts(MANIFEST, ["[d];a=1", "[d];a=1;m=1;[mine]", "[d];a=1;n=1;[new]"], "d.m");
}

#[test]
fn a_header_that_is_renamed_removed_or_inserted_conflicts_with_a_key_below_it() {
    for path in [MANIFEST, "exercise.toml"] {
        let [base, mine] = ["[c];x=1;[d];a=1;b=1;c=1", "[c];x=1;[d];a=1;b=1;m=1;c=1"];
        for new in ["[c];x=1;[e];a=1;b=1;c=1", "[c];x=1;a=1;b=1;c=1", "[c];x=1;[d];a=1;[e];b=1;c=1"] {
            assert_conflicts(path, [base, mine, new], "d.m");
        }
    }
    assert_conflicts(MANIFEST, ["[c];x=1;[d];a=1", "[c];x=1;[d];a=1;m=1", "[c];x=1"], "d.m");
}

#[test]
fn a_changed_or_deleted_key_conflicts_with_its_move_to_another_table() {
    let [base, new] = ["[d];a=1;b=1;c=1", "[e];a=1;b=1;c=1"];
    assert_conflicts(MANIFEST, [base, "[d];a=1;b=1;c=2", new], "d.c");
    assert_conflicts(MANIFEST, [base, "[d];a=1;b=1", new], "e.c");
}

#[test]
fn a_key_stays_in_its_entry_of_an_array_of_tables() {
    let [base, mine] = ["[[m]];name='a';x=1;y=1", "[[m]];name='a';x=1;y=1;mine=1"];
    assert_conflicts(MUTANTS, [base, mine, "[[m]];name='a';x=2;[[m]];name='b';y=1"], "m.a.mine");
    assert_conflicts(MUTANTS, [base, mine, "[[m]];name='b';x=1;y=1"], "m.a.mine");
    assert_conflicts(MUTANTS, [base, mine, "[[m]];name='a';x=1;[[m.and]];y=1"], "m.a.mine");
}

#[test]
fn both_sides_may_change_one_entry_one_list_and_one_long_string() {
    for (sides, text) in [
        (
            ["[[m]];name='a';x=1;y=1;z=1", "[[m]];name='a';x=1;y=1;z=2", "[[m]];name='n';[[m]];name='a';x=2;y=1;z=1"],
            "[[m]];name='n';[[m]];name='a';x=2;y=1;z=2",
        ),
        (["[[m]];x=1;y=1;z=1", "[[m]];x=1;y=1", "[[m]];x=2;y=1;z=1"], "[[m]];x=2;y=1"),
        (["l=[;1,;2,;3,;]", "l=[;1,;2,;3,;4,;]", "l=[;2,;3,;]"], "l=[;2,;3,;4,;]"),
        (["s=''';a;b;c;'''", "s=''';M;b;c;'''", "s=''';a;b;N;'''"], "s=''';M;b;N;'''"),
        (["s=[''';a;b;c;''']", "s=[''';M;b;c;''']", "s=[''';a;b;N;''']"], "s=[''';M;b;N;''']"),
    ] {
        assert_merges(MUTANTS, sides, text);
    }
}

#[test]
fn an_entry_stays_in_its_list() {
    assert_conflicts(MUTANTS, ["l=[;1,;2,;3,;]", "l=[;1,;2,;3,;4,;]", "l=[;1,;];k=[;2,;3,;]"], "l");
}

#[test]
fn after_a_conflict_the_other_changes_stay_and_keep_their_meaning() {
    let sides = ["v=1;[d];a=1", "v=2;[d];a=1;m=1", "v=3;[d];a=1;[dev]"];
    assert_eq!(merged(MANIFEST, sides), ("v=3;[d];a=1;m=1;[dev]".to_owned(), Some(Conflict::Line(1))));
    let sides = ["[c];x=1;y=1;[d];a=1", "[c];x=2;y=1;[d];a=1;m=1", "[c];x=1;y=1;[e];a=1"];
    assert_eq!(merged(MANIFEST, sides), ("[c];x=2;y=1;[e];a=1".to_owned(), Some(Conflict::Key("d.m".to_owned()))));
    let sides = ["[d];a=1", "[mine];a=1;m=1", "[new];a=1"];
    assert_eq!(merged(MANIFEST, sides), ("[new];a=1".to_owned(), Some(Conflict::Line(1))));
}

#[test]
fn a_byte_order_mark_stays_at_the_start_and_is_no_change_of_the_first_line() {
    assert_merges(MANIFEST, ["[d];a=1", "\u{feff}[d];a=1;m=1", "n=1;[d];a=1;[e]"], "\u{feff}n=1;[d];a=1;m=1;[e]");
    assert_merges(".gitignore", ["a;b", "\u{feff}a;b;m", "n;a;b"], "\u{feff}n;a;b;m");
    assert_merges(MUTANTS, ["\u{feff}a=1;b=1", "\u{feff}a=1;b=1;m=1", "a=2;b=1"], "a=2;b=1;m=1");
}
