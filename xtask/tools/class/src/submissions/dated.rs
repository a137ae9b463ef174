//! Folders and archives with a date in their names, as platforms make one for each upload.
//!
//! `50101-7700 - Ida Brook - Feb 4, 2027 926 PM` has a *stem*, a time, and a rest, which is empty here. If the stem has an
//! id, it stands for a student, whose latest upload counts. Other uploads that may be one student's are in doubt.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Datelike, NaiveDate, NaiveDateTime};

use super::found::Found;
use super::walk::Location;
use super::{short_list, shown};
use crate::doubt::Doubt;

/// How many uploads of a student are opened. Each has the limits of a whole submission.
const MAX_UPLOADS: usize = 10;

/// A number with fewer digits may be that of the assignment, or a year.
const MIN_ID_DIGITS: usize = 5;

const SEPARATORS: [char; 3] = [' ', '_', '-'];

/// The parts of a name.
struct Dated<'n> {
    stem: &'n str,
    /// None if the date is in an unknown language.
    time: Option<NaiveDateTime>,
    rest: &'n str,
}

/// What comes before the date in a name that has one.
pub(super) fn stem(name: &str) -> Option<&str> {
    Dated::of(name).map(|dated| dated.stem)
}

impl<'n> Dated<'n> {
    fn of(name: &'n str) -> Option<Dated<'n>> {
        let stem = |at: usize| Some(name[..at].trim_end_matches(SEPARATORS)).filter(|stem| !stem.is_empty());
        let known = name.match_indices(SEPARATORS).find_map(|(at, _)| {
            let (time, rest) = time(&name[at + 1..])?;
            Some(Dated { stem: stem(at)?, time: Some(time), rest })
        });
        known.or_else(|| {
            name.match_indices(" - ").find_map(|(at, separator)| {
                let after = &name[at + separator.len()..];
                let (part, rest) = after.split_once(separator).unwrap_or((after, ""));
                let is_date =
                    numbers(part).count() > 1 && numbers(part).any(|it| it.len() == 4 && it.starts_with("20"));
                Some(Dated { stem: stem(at).filter(|_| is_date)?, time: None, rest })
            })
        })
    }
}

fn numbers(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_ascii_digit()).filter(|number| !number.is_empty())
}

/// The time with which a text begins, and what follows it. A file's name has no colons: `926 PM`, `21-26-03`.
fn time(text: &str) -> Option<(NaiveDateTime, &str)> {
    let read = |format| NaiveDate::parse_and_remainder(text, format).ok().filter(|(date, _)| date.year() >= 2000);
    let (date, after) = ["%Y-%m-%d", "%B %d, %Y", "%d %B %Y", "%d %B, %Y"].into_iter().find_map(read)?;
    let rest = after.trim_start_matches(|c: char| c.is_ascii_digit() || " _-.:".contains(c));
    let digits: String = numbers(&after[..after.len() - rest.len()]).collect();
    let clock = match digits.len() {
        3 | 4 => 100 * digits.parse::<u32>().ok()?,
        5 | 6 => digits.parse().ok()?,
        _ => return Some((date.into(), after)),
    };
    let (hour, rest) = match (clock / 10_000, rest.strip_prefix("AM"), rest.strip_prefix("PM")) {
        (hour, Some(rest), _) => (hour % 12, rest),
        (hour, _, Some(rest)) => (hour % 12 + 12, rest),
        (hour, ..) => (hour, rest),
    };
    Some(date.and_hms_opt(hour, clock / 100 % 100, clock % 100).map_or((date.into(), after), |time| (time, rest)))
}

/// Makes one submission of the uploads of a student, and doubts those that may be of one student.
pub(super) fn join_uploads(found: Vec<Found>) -> Vec<Found> {
    let (dated, mut all): (Vec<Found>, Vec<Found>) = found.into_iter().partition(|one| stem(&one.name).is_some());
    let mut by_stem = BTreeMap::<String, Vec<Found>>::new();
    dated.into_iter().for_each(|one| by_stem.entry(parts(&one).stem.to_owned()).or_default().push(one));
    // If all names begin alike, the student's name comes after the date.
    let is_common = by_stem.len() == 1;
    for (stem, mut uploads) in by_stem {
        uploads.sort_by_key(|one| std::cmp::Reverse(parts(one).time));
        let times: BTreeSet<NaiveDateTime> = uploads.iter().filter_map(|one| parts(one).time).collect();
        let rests: BTreeSet<&str> = uploads.iter().map(|one| parts(one).rest).collect();
        let has_id = !is_common && numbers(&stem).any(|number| number.len() >= MIN_ID_DIGITS);
        if has_id && (uploads.len() == 1 || times.len() == uploads.len() && rests.len() == 1) {
            all.push(latest_first(stem, uploads));
            continue;
        }
        let names = Vec::from_iter(uploads.iter().map(|one| (shown(&one.name), parts(one).rest.to_owned())));
        for (upload, (_, own)) in uploads.iter_mut().zip(&names) {
            let alike = || names.iter().filter(|(_, rest)| !is_common || rest == own).map(|(name, _)| name.clone());
            let doubt = || Doubt::owner(format!("These may be uploads of one student: {}.", short_list(alike())));
            upload.doubts.extend((alike().count() > 1).then(doubt));
        }
        all.extend(uploads);
    }
    all
}

fn parts(upload: &Found) -> Dated<'_> {
    Dated::of(&upload.name).expect("its name has a date")
}

/// One submission, whose name stays the same when the student uploads again.
fn latest_first(name: String, uploads: Vec<Found>) -> Found {
    let latest = shown(&uploads[0].full_name);
    let note = |earlier: &Found| {
        format!(
            "{} counts only for exercises that are not in {latest}, which was handed in later.",
            shown(&earlier.full_name)
        )
    };
    let notes = uploads.iter().take(MAX_UPLOADS).skip(1).map(note).collect();
    let location = Location::InTurn(uploads.into_iter().take(MAX_UPLOADS).map(|one| one.location).collect());
    Found { notes, ..Found::plain(&name, "", location) }
}
