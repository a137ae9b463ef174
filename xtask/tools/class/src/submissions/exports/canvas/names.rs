//! What the names in an export of Canvas say.
//!
//! A name may have two readings. `team_1_123_456_raft.rs` is the file `raft.rs` of `team_1`, whose id is 123, or the
//! file `456_raft.rs` of `team`, whose id is 1. There is no third: Canvas takes the `_` from around a number in the
//! middle of a student's name. The other names of the export decide, or else the name is unclear.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use crate::submissions::exports::is_number;
use crate::submissions::{short_list, shown};

/// A student or a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Owner<'n> {
    pub name: &'n str,
    /// None if grading is anonymous.
    pub id: Option<&'n str>,
}

/// A reading of the name of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Upload<'n> {
    /// The whole file name.
    pub whole: &'n str,
    pub owner: Owner<'n>,
    pub late: bool,
    /// The id of the file. A later upload has a greater one. Text that was typed into the page has none, nor has a link.
    pub number: Option<u64>,
    /// What Canvas calls the file.
    pub file: &'n str,
}

/// The two readings of a name.
#[derive(Clone, Copy)]
struct AmbiguousName<'n> {
    /// The first number is the owner's id.
    short: Upload<'n>,
    /// The first number is the end of the owner's name.
    long: Upload<'n>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Reading {
    Short,
    Long,
}

/// What the names of an export say.
pub(super) struct Names<'n> {
    pub uploads: Vec<Upload<'n>>,
    /// The names of which `uploads` has only the likelier reading.
    pub unclear: BTreeSet<&'n str>,
    /// For the instructor.
    pub notes: Vec<String>,
}

pub(super) fn read<'n>(names: &[&'n str]) -> Names<'n> {
    // Either all of an export is anonymous or nothing is, and somebody may be called Anon.
    let has_name = |whole: &&&str| anonymous(whole).is_none() && named(whole, 0, false).is_some();
    let is_anonymous = names.iter().filter(has_name).count() < names.iter().filter_map(|it| anonymous(it)).count();
    // Canvas writes names in lower case. Its older versions wrote the mark so too.
    let old_mark = !names.iter().any(|whole| whole.contains("_LATE_"));
    let mut sure = Vec::new();
    let mut doubts = BTreeMap::<Owner<'_>, Vec<AmbiguousName<'_>>>::new();
    for whole in names {
        let [short, long] = [0, 1].map(|numbers| named(whole, numbers, old_mark));
        match (anonymous(whole), short, long.filter(|long| !is_date(long))) {
            (Some(upload), ..) if is_anonymous => sure.push(upload),
            (_, Some(short), Some(long)) => doubts.entry(short.owner).or_default().push(AmbiguousName { short, long }),
            (anonymous, short, long) => sure.extend(short.or(long).or(anonymous)),
        }
    }
    let (decided, unclear) = decide(&sure, &doubts);
    sure.extend(decided);
    let notes = Vec::from_iter(old_mark.then(|| about_old_marks(&sure)).flatten());
    Names { uploads: sure, unclear, notes }
}

/// Reads `[LATE_]anon_ID_…`.
fn anonymous(whole: &str) -> Option<Upload<'_>> {
    let unmarked = whole.strip_prefix("LATE_").unwrap_or(whole);
    let (_, rest) = unmarked.strip_prefix("anon_")?.split_once('_')?;
    let owner = Owner { name: &unmarked[..unmarked.len() - rest.len() - 1], id: None };
    upload(whole, owner, unmarked != whole, rest)
}

/// Reads `NAME[_LATE]_USER_…`, where the name ends in so many numbers (0 or 1).
fn named(whole: &str, numbers: usize, old_mark: bool) -> Option<Upload<'_>> {
    let is_mark = |word: &str| word == "LATE" || (old_mark && word.eq_ignore_ascii_case("late"));
    let number_after = |(at, _): (usize, &str)| {
        let (id, rest) = whole[at + 1..].split_once('_')?;
        is_number(id).then_some((&whole[..at], id, rest))
    };
    let (before, id, rest) = whole.match_indices('_').filter_map(number_after).nth(numbers)?;
    let marked = before.rsplit_once('_').filter(|(_, word)| is_mark(word)).map(|(name, _)| name);
    let name = marked.unwrap_or(before);
    let fits = numbers == 0 || numbered(name).is_some_and(|stem| !stem.ends_with("_LATE"));
    upload(whole, Owner { name, id: Some(id) }, marked.is_some(), rest).filter(|_| fits)
}

/// Reads the `rest` of a name, which follows its owner.
fn upload<'n>(whole: &'n str, owner: Owner<'n>, late: bool, rest: &'n str) -> Option<Upload<'n>> {
    let (number, file) = match rest.split_once('_') {
        None if ["text.html", "link.html"].contains(&rest) => (None, rest),
        Some((number, file)) if is_number(number) => (Some(number.parse().ok()?), file),
        _ => return None,
    };
    Some(Upload { whole, owner, late, number, file })
}

/// The `team` of `team_1`.
fn numbered(name: &str) -> Option<&str> {
    name.rsplit_once('_').filter(|(_, number)| is_number(number)).map(|(stem, _)| stem)
}

/// Whether the numbers are those of `ann_2026_11_30_hw.zip`, which is no file of Canvas.
fn is_date(long: &Upload<'_>) -> bool {
    let has_year = long.owner.name.rsplit('_').next().is_some_and(|year| year.len() == 4 && year.starts_with("20"));
    has_year && long.owner.id.is_some_and(|month| month.len() <= 2) && long.number.is_some_and(|day| day <= 31)
}

/// What the names with one reading say about the export.
struct NamingHints<'n> {
    owners: BTreeSet<Owner<'n>>,
    ids: BTreeSet<Option<&'n str>>,
    /// The `team` of every `team_1`.
    stems: BTreeSet<&'n str>,
    /// Where ids of files are to be expected. Canvas counts them up for all courses, so those of one assignment are close.
    numbers: Option<RangeInclusive<u64>>,
}

impl<'n> NamingHints<'n> {
    fn of(sure: &[Upload<'n>]) -> NamingHints<'n> {
        let numbers = || sure.iter().filter_map(|upload| upload.number);
        NamingHints {
            owners: sure.iter().map(|upload| upload.owner).collect(),
            ids: sure.iter().map(|upload| upload.owner.id).collect(),
            stems: sure.iter().filter_map(|upload| numbered(upload.owner.name)).collect(),
            numbers: numbers().min().zip(numbers().max()).map(|(least, most)| least / 2..=most.saturating_mul(2)),
        }
    }

    /// The reading of the names of one owner, if the export shows it. The strongest signs come first.
    fn reading(&self, doubts: &[AmbiguousName<'n>]) -> Option<Reading> {
        let AmbiguousName { short, long } = doubts.first()?;
        let any = |sign: &dyn Fn(&AmbiguousName<'n>) -> bool| doubts.iter().any(sign);
        let is_padded = |id: Option<&str>| id.is_some_and(|id| id.starts_with('0'));
        let is_far = |upload: &Upload<'_>| {
            self.numbers.as_ref().zip(upload.number).is_some_and(|(numbers, number)| !numbers.contains(&number))
        };
        let has_sibling = self.stems.contains(short.owner.name);
        let signs = [
            (self.owners.contains(&short.owner), Reading::Short),
            (self.owners.contains(&long.owner), Reading::Long),
            // An id has no zero in front, and belongs to one owner or one file.
            (is_padded(short.owner.id) || self.ids.contains(&short.owner.id), Reading::Long),
            (
                is_padded(long.owner.id) || is_padded(Some(short.file)) || self.ids.contains(&long.owner.id),
                Reading::Short,
            ),
            (any(&|other| other.long.owner != long.owner), Reading::Short),
            (any(&|other| other.short.file != short.file), Reading::Long),
            (is_far(long) && !is_far(short) && !has_sibling, Reading::Short),
            (is_far(short) && !is_far(long), Reading::Long),
            (has_sibling && self.numbers.is_some() && !is_far(long), Reading::Long),
        ];
        signs.into_iter().find_map(|(shows, reading)| shows.then_some(reading))
    }
}

/// One reading of each name that has two, and the names whose reading the export does not show.
fn decide<'n>(
    sure: &[Upload<'n>],
    doubts: &BTreeMap<Owner<'n>, Vec<AmbiguousName<'n>>>,
) -> (Vec<Upload<'n>>, BTreeSet<&'n str>) {
    let known = NamingHints::of(sure);
    let mut names = BTreeMap::<&str, usize>::new();
    let mut ids = BTreeMap::<Option<&str>, usize>::new();
    for owner in doubts.keys() {
        *names.entry(owner.name).or_default() += 1;
        *ids.entry(owner.id).or_default() += 1;
    }
    let mut uploads = Vec::new();
    let mut unclear = BTreeSet::new();
    for (owner, doubts) in doubts {
        let shown_by_export = known.reading(doubts);
        // Numbered teams are more likely than namesakes, and than an upload that is called `text.html`.
        let is_team = names[owner.name] > 1 || ids[&owner.id] > 1 || doubts[0].long.number.is_none();
        let reading = shown_by_export.unwrap_or(if is_team { Reading::Long } else { Reading::Short });
        let chosen = |doubt: &AmbiguousName<'n>| if reading == Reading::Long { doubt.long } else { doubt.short };
        uploads.extend(doubts.iter().map(chosen));
        if shown_by_export.is_none() {
            unclear.extend(doubts.iter().map(|doubt| doubt.short.whole));
        }
    }
    (uploads, unclear)
}

fn about_old_marks(uploads: &[Upload<'_>]) -> Option<String> {
    let is_marked = |upload: &&Upload<'_>| upload.late && upload.owner.id.is_some();
    let names: BTreeSet<String> = uploads.iter().filter(is_marked).map(|upload| shown(upload.owner.name)).collect();
    let note = format!(
        "`_late` is read as the mark of late work, as older versions of Canvas wrote it, and not as the end of a name: {}.",
        short_list(names.iter().cloned())
    );
    (!names.is_empty()).then_some(note)
}

#[cfg(test)]
mod tests;
