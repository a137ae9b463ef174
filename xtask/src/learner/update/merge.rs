//! The three-way merge of a text file, line by line. It needs no git.
//!
//! As in git, two changes conflict if they overlap or touch. Files that [list things](has_lists) are the exception: an
//! instructor's exercise and a new one of the course are both appended to the same lists, and both are wanted.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::course::cargo_lock::packages;
use crate::course::lists;

#[cfg(test)]
mod against_git;
mod changes;

use changes::Change;

/// The file in which cargo records the versions of all crates.
pub(super) const LOCK: &str = "Cargo.lock";

/// The three texts of a merge.
#[derive(Clone, Copy)]
pub(super) struct Texts<'a> {
    /// What both sides began with.
    pub base: &'a str,
    pub mine: &'a str,
    pub new: &'a str,
}

/// The result of a merge. Where the changes conflict, it has the new version's lines.
pub(super) struct Merged {
    pub text: String,
    /// The number of the line of `mine` at which the first conflict begins.
    pub conflict_line: Option<usize>,
}

/// Whether a file lists exercises, crates or modules. These are the files that `new` changes.
pub(super) fn has_lists(path: &str, text: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    ["course.toml", "Cargo.toml", ".gitignore"].contains(&name) || lists::is_in(text) && !path.starts_with("xtask/")
}

/// The text with the changes of both sides; `None` if they are valid TOML only apart.
pub(super) fn merge(path: &str, texts: Texts<'_>) -> Option<Merged> {
    let merged = by_lines(texts, has_lists(path, texts.new));
    let is_toml = |text: &str| text.parse::<toml::Table>().is_ok();
    let is_broken = (path.ends_with(".toml") || path == LOCK) && is_toml(texts.new) && !is_toml(&merged.text);
    (!is_broken).then_some(merged)
}

/// The merged text, if nothing conflicts.
pub(super) fn cleanly(path: &str, texts: Texts<'_>) -> Option<String> {
    let text = merge(path, texts).filter(|merged| merged.conflict_line.is_none())?.text;
    // Cargo refuses a lock file that has a package twice.
    let mut seen = BTreeSet::new();
    let is_sound = path != LOCK || packages(&text).into_iter().all(|it| seen.insert((it.name, it.version)));
    is_sound.then_some(text)
}

/// The new lock file, and the packages that only `mine` has. Cargo keeps their versions, and completes the rest.
pub(super) fn lock_with_my_packages(mine: &str, new: &str) -> String {
    let names: BTreeSet<String> = packages(new).into_iter().map(|package| package.name).collect();
    let only_mine = packages(mine).into_iter().filter(|package| !names.contains(&package.name));
    let text = only_mine.fold(new.to_owned(), |text, package| format!("{text}\n{}\n", package.text));
    if text.parse::<toml::Table>().is_ok() { text } else { new.to_owned() }
}

/// How many lines have to be removed and added to make one text of the other.
pub(super) fn distance(one: &str, other: &str) -> usize {
    diff::lines(one, other).iter().filter(|line| !matches!(line, diff::Result::Both(..))).count()
}

fn by_lines(texts: Texts<'_>, has_lists: bool) -> Merged {
    let [base, mine, new] = [texts.base, texts.mine, texts.new].map(|it| it.split_inclusive('\n').collect::<Vec<_>>());
    let [ours, theirs] = [&mine, &new].map(|side| changes::between(&base, side));
    let mut taken = Vec::new();
    let mut conflict_line = None;
    let mut added = 0;
    let mut removed = 0;
    for change in &ours {
        let line = change.range.start + added - removed + 1;
        added += change.lines.len();
        removed += change.range.len();
        if is_shared(&base, change, [&ours, &theirs]) {
            continue;
        }
        match theirs.iter().any(|other| conflict(change, other, has_lists)) {
            true => conflict_line = conflict_line.or(Some(line)),
            false => taken.push(change),
        }
    }
    // The sort is stable, so in a list the course's entries come first.
    let mut all: Vec<&Change<'_>> = theirs.iter().chain(taken).collect();
    all.sort_by_key(|change| (change.range.start, change.range.end));
    Merged { text: applied(&base, &all), conflict_line }
}

/// Whether both sides have the same text around a change. Their diffs may have cut it into different pieces.
fn is_shared(base: &[&str], change: &Change<'_>, sides: [&[Change<'_>]; 2]) -> bool {
    let mut around = change.range.clone();
    loop {
        let [ours, theirs] = sides.map(|side| Vec::from_iter(side.iter().filter(|it| touch(&it.range, &around))));
        let ranges = ours.iter().chain(&theirs).map(|it| &it.range);
        let wider = ranges.fold(around.clone(), |all, it| all.start.min(it.start)..all.end.max(it.end));
        if wider == around {
            return !theirs.is_empty() && applied(base, &ours) == applied(base, &theirs);
        }
        around = wider;
    }
}

fn touch(one: &Range<usize>, other: &Range<usize>) -> bool {
    one.start <= other.end && other.start <= one.end
}

fn conflict(one: &Change<'_>, other: &Change<'_>, has_lists: bool) -> bool {
    let overlap = one.range.start < other.range.end && other.range.start < one.range.end;
    // Taking both would repeat that line.
    let repeat = || one.lines.iter().any(|line| line.contains(char::is_alphanumeric) && other.lines.contains(line));
    overlap || touch(&one.range, &other.range) && (!has_lists || repeat())
}

/// `changes` are in order, and don't overlap.
fn applied(base: &[&str], changes: &[&Change<'_>]) -> String {
    let mut lines: Vec<&str> = Vec::new();
    let mut at = 0;
    for change in changes {
        lines.extend(&base[at..change.range.start]);
        lines.extend(change.lines);
        at = change.range.end;
    }
    lines.extend(&base[at..]);
    // The last line of a side may lack its line break, and not be the last one here.
    let end = if lines.last().is_some_and(|last| last.ends_with('\n')) { "\n" } else { "" };
    lines.iter().map(|line| line.trim_end_matches('\n')).collect::<Vec<_>>().join("\n") + end
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each letter is a line.
    fn letters(path: &str, sides: [&str; 3]) -> (String, Option<usize>) {
        let [base, mine, new] = sides.map(|it| it.chars().flat_map(|letter| [letter, '\n']).collect::<String>());
        let merged = merge(path, Texts { base: &base, mine: &mine, new: &new }).unwrap();
        (merged.text.replace('\n', ""), merged.conflict_line)
    }

    #[test]
    fn changes_that_are_apart_or_equal_are_merged_and_others_conflict() {
        for (sides, text, line) in [
            (["abcde", "Xbcde", "abcdY"], "XbcdY", None),
            (["abcde", "acde", "abcdeY"], "acdeY", None),
            (["abcde", "aXcdeM", "aXcde"], "aXcdeM", None),
            (["abTcTde", "abTcTXTde", "NbTcTXTde"], "NbTcTXTde", None),
            (["abTcTdTe", "abTcTe", "NbTcTe"], "NbTcTe", None),
            (["abcde", "MMabXde", "abYde"], "MMabYde", Some(5)),
            (["abcde", "aXcde", "abYde"], "abYde", Some(2)),
            (["abcde", "abde", "abYde"], "abYde", Some(3)),
            (["ab", "abX", "abY"], "abY", Some(3)),
        ] {
            assert_eq!(letters("lesson.md", sides), (text.to_owned(), line), "{sides:?}");
        }
    }

    #[test]
    fn a_list_gets_the_entries_of_both_sides_and_none_twice() {
        for (sides, text, line) in [
            (["ab", "abX", "abY"], "abYX", None),
            (["abc", "abXc", "aYc"], "aYXc", None),
            (["abc", "aXbc", "aYc"], "aXYc", None),
            (["abc", "aXc", "aYc"], "aYc", Some(2)),
            (["abcd", "abXcd", "ad"], "ad", Some(3)),
            (["ab", "abXY", "abY"], "abY", Some(3)),
        ] {
            assert_eq!(letters(".gitignore", sides), (text.to_owned(), line), "{sides:?}");
        }
        assert_eq!(cleanly(".gitignore", Texts { base: "a\n", mine: "a\nX\n", new: "a\nY" }).unwrap(), "a\nY\nX\n");
    }

    #[test]
    fn a_key_that_both_have_added_is_no_merge() {
        let texts = Texts { base: "a = 1\nb = 1\n", mine: "c = 1\na = 1\nb = 1\n", new: "a = 1\nb = 1\nc = 2\n" };
        assert!(merge("Cargo.toml", texts).is_none());
    }

    #[test]
    fn a_lock_file_keeps_my_packages_and_has_none_twice() {
        let lock = |names: &str| -> String {
            let table = |name| format!("\n[[package]]\nname = \"{name}\"\nversion = \"1.0.0\"\n");
            "version = 4\n".to_owned() + &names.chars().map(table).collect::<String>()
        };
        let [base, mine, new] = ["abc", "xabc", "abcx"].map(lock);
        assert_eq!(cleanly(LOCK, Texts { base: &base, mine: &mine, new: &new }), None);
        assert_eq!(cleanly(LOCK, Texts { base: &base, mine: &lock("mabc"), new: &new }), Some(lock("mabcx")));
        assert_eq!(lock_with_my_packages(&lock("amx"), &new), lock("abcxm"));
    }
}
