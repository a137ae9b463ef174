//! The three-way merge of a text file, line by line. It needs no git.
//!
//! As in git, two changes conflict if they overlap or touch. Files that [list things](has_lists) are the exception: an
//! instructor's exercise and a new one of the course are both appended to the same lists, and both are wanted.
//!
//! In a TOML file every key also has to keep its [`meaning`], and changes that would move one conflict too.
//!
//! A library finds the [`changes`] of each side, but they are put together here. `diffy::merge` takes two additions to a
//! list for a conflict and knows nothing of TOML. On the edits in `against_git.rs` it also gives, without a conflict, a
//! text that is neither what was meant nor git's.

use std::collections::BTreeSet;
use std::ops::Range;

use course::cargo_lock::packages;
use course::lists;

#[cfg(test)]
mod against_git;
pub(super) mod changes;
mod meaning;
mod titles;
#[cfg(test)]
mod toml_tests;

use changes::Change;
use meaning::{Keep, Meaning};

/// The file in which cargo records the versions of all crates.
pub(super) const LOCK: &str = "Cargo.lock";

/// The byte order mark, which some editors on Windows put before the first line.
const BOM: &str = "\u{feff}";

/// At how many places both orders of two changes are tried. Each place doubles the work.
const MAX_REORDERED_PLACES: usize = 8;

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
    pub conflict: Option<Conflict>,
}

/// The first conflict of a merge.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Conflict {
    /// Both sides have changed the lines that begin at this one of `mine`.
    Line(usize),
    /// The lines fit together, but the TOML key with this path would be lost, moved or changed.
    Key(String),
}

/// Whether a file lists exercises, crates or modules. These are the files that `new` changes.
pub(super) fn has_lists(path: &str, text: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    ["course.toml", "Cargo.toml", ".gitignore"].contains(&name) || lists::is_in(text) && !path.starts_with("xtask/")
}

/// The text with the changes of both sides; `None` if they are valid TOML only apart.
pub(super) fn merge(path: &str, texts: Texts<'_>) -> Option<Merged> {
    let all = [texts.base, texts.mine, texts.new];
    let [base_has_bom, mine_has_bom, new_has_bom] = all.map(|text| text.starts_with(BOM));
    let has_bom = if mine_has_bom == base_has_bom { new_has_bom } else { mine_has_bom };
    let [base, mine, new] = all.map(|text| text.strip_prefix(BOM).unwrap_or(text));
    let retitled = if path.ends_with(".md") { titles::as_in_new(Texts { base, mine, new }) } else { None };
    let [base, mine] = retitled.as_ref().map_or([base, mine], |[base, mine]| [base, mine]);
    let texts = Texts { base, mine, new };
    let lines = by_lines(texts, has_lists(path, new));
    let is_toml = (path.ends_with(".toml") || path == LOCK) && meaning::parse(new).is_some();
    let mut merged = if is_toml { as_toml(texts, &lines)? } else { lines.merged() };
    if has_bom {
        merged.text.insert_str(0, BOM);
    }
    Some(merged)
}

/// The merge in which every key means what it did. Changes of the user's that don't allow that are a conflict.
fn as_toml<'a>(texts: Texts<'_>, lines: &'a LineMerge<'a>) -> Option<Merged> {
    let plain = lines.merged();
    let Some(meaning) = Meaning::of(texts) else { return meaning::parse(&plain.text).map(|_| plain) };
    let sound_text = |mine: &[&'a Change<'a>], keep| {
        let is_sound = |text: &String| meaning::parse(text).is_some_and(|it| meaning.damaged_key(&it, keep).is_none());
        lines.texts_with(mine).find(is_sound)
    };
    let keep = if plain.conflict.is_some() { Keep::Any } else { Keep::All };
    if let Some(text) = sound_text(&Vec::from_iter(&lines.mine), keep) {
        return Some(Merged { text, ..plain });
    }
    let damaged_key = meaning.damaged_key(&meaning::parse(&plain.text)?, keep);
    let mut merged = Merged { text: texts.new.to_owned(), conflict: plain.conflict.or(damaged_key.map(Conflict::Key)) };
    // Only of a file with lists does `--replace` keep the user's other changes.
    let mut harmless = Vec::new();
    for change in lines.mine.iter().filter(|_| lines.has_lists) {
        harmless.push(change);
        match sound_text(&harmless, Keep::Any) {
            Some(text) => merged.text = text,
            None => harmless.truncate(harmless.len() - 1),
        }
    }
    Some(merged)
}

/// The merged text, if nothing conflicts.
pub(super) fn cleanly(path: &str, texts: Texts<'_>) -> Option<String> {
    let text = merge(path, texts).filter(|merged| merged.conflict.is_none())?.text;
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
    let [one, other] = [one, other].map(|text| Vec::from_iter(text.lines()));
    changes::between(&one, &other).iter().map(|change| change.range.len() + change.lines.len()).sum()
}

/// The changes that a merge takes from each side.
struct LineMerge<'a> {
    base: Vec<&'a str>,
    /// Those that the new version neither shares nor conflicts with.
    mine: Vec<Change<'a>>,
    new: Vec<Change<'a>>,
    has_lists: bool,
    /// The number of the user's line at which the first conflict begins.
    conflict_line: Option<usize>,
}

impl LineMerge<'_> {
    fn merged(&self) -> Merged {
        Merged { text: self.text(), conflict: self.conflict_line.map(Conflict::Line) }
    }

    fn text(&self) -> String {
        self.texts_with(&Vec::from_iter(&self.mine)).next().expect("changes have at least one order")
    }

    /// The texts with the new version's changes and these of the user's, for each order of those that touch.
    fn texts_with<'a>(&'a self, mine: &[&'a Change<'a>]) -> impl Iterator<Item = String> {
        // The sort is stable, so in the first text the course's entries of a list come first.
        let mut all = Vec::from_iter(self.new.iter().chain(mine.iter().copied()));
        all.sort_by_key(|change| (change.range.start, change.range.end));
        let places = (1..all.len()).filter(|at| touch(&all[at - 1].range, &all[*at].range));
        let places = Vec::from_iter(places.take(MAX_REORDERED_PLACES));
        (0..1_usize << places.len()).map(move |swapped| {
            let mut lines = Vec::from_iter(all.iter().map(|change| change.lines.clone()));
            for (_, at) in places.iter().enumerate().filter(|(bit, _)| swapped >> bit & 1 == 1) {
                lines.swap(at - 1, *at);
            }
            let changes =
                Vec::from_iter(all.iter().zip(lines).map(|(it, lines)| Change { range: it.range.clone(), lines }));
            applied(&self.base, &Vec::from_iter(&changes))
        })
    }
}

fn by_lines(texts: Texts<'_>, has_lists: bool) -> LineMerge<'_> {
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
            false => taken.push(change.clone()),
        }
    }
    LineMerge { base, mine: taken, new: theirs, has_lists, conflict_line }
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
        lines.extend(&change.lines);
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
    fn letters(path: &str, sides: [&str; 3]) -> (String, Option<Conflict>) {
        let [base, mine, new] = sides.map(|it| it.chars().flat_map(|letter| [letter, '\n']).collect::<String>());
        let merged = merge(path, Texts { base: &base, mine: &mine, new: &new }).unwrap();
        (merged.text.replace('\n', ""), merged.conflict)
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
            assert_eq!(letters("lesson.md", sides), (text.to_owned(), line.map(Conflict::Line)), "{sides:?}");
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
            assert_eq!(letters(".gitignore", sides), (text.to_owned(), line.map(Conflict::Line)), "{sides:?}");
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
