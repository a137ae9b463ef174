//! Adds to Moodle's export what only its grading worksheet has: email addresses, times and extensions.
//!
//! The times are stored with the results, because they belong to the files that were graded. A worksheet that is
//! downloaded later may have the time of another upload. See `col_status` and `col_timesubmitted` in Moodle's
//! `mod/assign/gradingtable.php`.

use gradebook::{Participant, Worksheet};
use system::Failure;

use self::status::Status;
use self::timing::Reader;
use crate::assignment::late::LateRule;
use crate::assignment::zone::Zone;
use crate::doubt::{About, Doubt};
use crate::model::{Origin, Platform};
use crate::plain;
use crate::store::{Entry, Header};
use crate::submissions::shown;
use crate::work::{Note, Submission};

mod dates;
mod status;
mod timing;

/// Gives each student the email address of their row, and returns the rows of each of these origins.
fn add_emails<'o, 'w>(
    worksheet: &'w Worksheet,
    origins: impl Iterator<Item = &'o mut Option<Origin>>,
) -> Vec<Vec<Participant<'w>>> {
    let mut origins: Vec<Option<&mut Origin>> =
        origins.map(|origin| origin.as_mut().filter(|it| is_moodle(it))).collect();
    // Moodle's export names one student or one group.
    let students = origins.iter().flatten().filter_map(|origin| origin.students.first());
    let entries: Vec<_> = students.map(|one| gradebook::Entry::new(&one.name, one.id.as_deref(), 0.0, 0.0)).collect();
    let mut found = worksheet.participants(&entries).into_iter();
    let add = |origin: &mut Option<&mut Origin>| {
        let Some(student) = origin.as_mut().and_then(|origin| origin.students.first_mut()) else { return Vec::new() };
        let rows = found.next().unwrap_or_default();
        if let [Participant { email: Some(email), .. }] = rows[..]
            && !email.is_empty()
        {
            student.email = Some(shown(email));
        }
        rows
    };
    origins.iter_mut().map(add).collect()
}

/// Adds email addresses to stored results, and the doubt about each draft.
pub(crate) fn add_to_stored(worksheet: &Worksheet, entries: &mut [Entry]) {
    let rows = add_emails(worksheet, entries.iter_mut().map(|entry| &mut entry.origin));
    for (entry, rows) in entries.iter_mut().zip(rows) {
        let draft = draft(&rows).filter(|_| Note::doubts(&entry.notes).iter().all(|it| it.about != About::Draft));
        entry.notes.extend(draft.map(Note::Doubt));
    }
}

/// Adds email addresses to these submissions, times if there is a late `rule`, and what the worksheet leaves in doubt.
/// `stated_zone` is the worksheet's time zone, if the instructor has named it. Returns notes for the instructor.
///
/// # Errors
/// If the rule has a deadline, and no time zone is known.
pub(crate) fn add_all(
    worksheet: &Worksheet,
    submissions: &mut [Submission],
    rule: Option<&LateRule>,
    stated_zone: Option<&Zone>,
) -> Result<Vec<String>, Failure> {
    let rows = add_emails(worksheet, submissions.iter_mut().map(|one| &mut one.origin));
    let zone = stated_zone.cloned().or_else(|| rule?.zone());
    if zone.is_none() && rule.is_some_and(|rule| rule.due.is_some()) {
        return Err(Failure::new(
            "The worksheet's times can't be compared with `due`, because their time zone is not known.\n\nIt is the one in \
             your Moodle profile. Name it in the assignment's table [late], as in time_zone = \"Europe/Berlin\", or after \
             --worksheet-zone.",
        ));
    }
    let reader = rule.zip(zone.as_ref()).map(|(rule, zone)| Reader::new(worksheet, rule, zone, stated_zone.is_some()));
    for (submission, rows) in submissions.iter_mut().zip(&rows) {
        let Some(origin) = submission.origin.as_mut().filter(|origin| is_moodle(origin)) else { continue };
        if rows.is_empty() {
            submission.notes.push(Note::Doubt(Doubt::owner("The worksheet has no row that clearly belongs to it.")));
            continue;
        }
        let doubts = reader.as_ref().map(|reader| reader.add_times(origin, rows)).unwrap_or_default();
        // Beside a deadline of ours, Moodle's flag is about a deadline that may be another one.
        if rule.is_some_and(|rule| rule.due.is_none() || origin.handed_in.is_some() && doubts.is_empty()) {
            origin.late = rows.iter().map(|row| Status::of(row.status?).is_late()).min().flatten();
        }
        submission.notes.extend(draft(rows).into_iter().chain(doubts).map(Note::Doubt));
    }
    let zone = zone.filter(|_| rule.is_some());
    Ok(Vec::from_iter(zone.map(|zone| format!("The worksheet's times are read as times in {}.", zone.name()))))
}

/// Moodle's export has a student's files whether or not they were submitted.
fn draft(rows: &[Participant<'_>]) -> Option<Doubt> {
    let state = rows.iter().find_map(|row| Status::of(row.status?).unsubmitted)?;
    let why = format!("Its status in Moodle is `{}`, so it is a draft.", plain::line(&intake::excerpt(state)));
    Some(Doubt { about: About::Draft, why })
}

/// Checks that a run without a worksheet would not forget the times that the `earlier` one has read.
///
/// # Errors
/// If it would, which would lift the late penalties.
pub(crate) fn check_no_time_is_lost(earlier: Option<&Header>, share: &[Submission]) -> Result<(), Failure> {
    let is_lost = |entry: &&Entry| {
        entry.origin.as_ref().is_some_and(|origin| is_moodle(origin) && has_time(origin))
            && share.iter().any(|one| one.name == entry.name && one.origin.as_ref().is_some_and(is_moodle))
    };
    match earlier.and_then(|header| header.submissions.iter().find(is_lost)) {
        None => Ok(()),
        Some(entry) => Err(Failure::new(format!(
            "The results have the time at which {} handed in from Moodle's worksheet, and this run would lose it.\n\n\
             Nothing was changed. Add --worksheet FILE, with the worksheet that belongs to these submissions.",
            plain::line(&entry.name)
        ))),
    }
}

fn is_moodle(origin: &Origin) -> bool {
    origin.platform == Platform::Moodle
}

fn has_time(origin: &Origin) -> bool {
    origin.handed_in.is_some() || origin.late.is_some()
}
