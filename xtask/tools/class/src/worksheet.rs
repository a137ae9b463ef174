//! Adds to Moodle's export what only its grading worksheet has: email addresses, times and extensions.
//!
//! The times are stored with the results, because they belong to the files that were graded. A worksheet that is
//! downloaded later may have the time of another upload. See `col_status` and `col_timesubmitted` in Moodle's
//! `mod/assign/gradingtable.php`.

use chrono::{MappedLocalTime, TimeDelta};
use gradebook::{Participant, Worksheet};
use xtask::Failure;

use crate::assignment::late::{LateRule, Time, days_late};
use crate::assignment::zone::Zone;
use crate::model::{Origin, Platform};
use crate::plain;
use crate::store::{Entry, Header};
use crate::submissions::{short_list, shown};
use crate::times::{self, Order, Unclear};
use crate::work::{CompleteSubmission, Note, Submission};

mod dates;

/// The clocks of two places are never further apart.
const MAX_ZONE_DIFFERENCE: TimeDelta = TimeDelta::hours(26);

/// Moodle states a delay in two neighbouring units, such as days and hours. These are the pairs, in seconds.
const UNITS_S: [(i64, i64); 4] = [(86_400, 3_600), (3_600, 60), (60, 1), (1, 1)];

/// Gives each student the email address of their row, and returns the rows of each of these origins.
pub(crate) fn add_emails<'o, 'w>(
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

/// Adds email addresses to these submissions, and times if there is a late `rule`. `stated_zone` is the worksheet's time
/// zone, if the instructor has named it. Returns notes for the instructor.
pub(crate) fn add_all(
    worksheet: &Worksheet,
    submissions: &mut [Submission],
    rule: Option<&LateRule>,
    stated_zone: Option<&Zone>,
) -> Vec<String> {
    let rows = add_emails(worksheet, submissions.iter_mut().map(|one| &mut one.origin));
    let Some(rule) = rule else { return Vec::new() };
    let zone = stated_zone.cloned().or_else(|| rule.zone());
    let cells = rows.iter().flatten().flat_map(|row| [row.submitted, row.due]).flatten();
    let order = Order::of(cells);
    let reader = zone.as_ref().map(|zone| Reader { rule, zone, is_zone_stated: stated_zone.is_some(), order });
    let mut missing = Vec::new();
    for (submission, rows) in submissions.iter_mut().zip(&rows) {
        let Some(origin) = submission.origin.as_mut().filter(|origin| is_moodle(origin)) else { continue };
        if rows.is_empty() {
            missing.push(plain::line(&submission.name));
            continue;
        }
        let read = reader.as_ref().map(|reader| reader.add_times(origin, rows));
        // Beside a deadline of ours, Moodle's flag alone would cost a day for a time that is in doubt.
        if rule.due.is_none() || read == Some(Ok(())) {
            origin.late = rows.iter().map(|row| Some(!Status::of(row.status?).delay.is_empty())).min().flatten();
        }
        submission.notes.extend(read.and_then(Result::err).map(Note::Other));
    }
    let mut notes = vec![match &zone {
        Some(zone) => format!("The worksheet's times are read as times in {}.", zone.name()),
        None => {
            "The worksheet's times are not used, because their time zone is not known. It is the one in your Moodle \
                 profile. Name it in the assignment's table [late], as in time_zone = \"Europe/Berlin\", or after \
                 --worksheet-zone."
                .to_owned()
        }
    }];
    if !missing.is_empty() {
        notes.push(format!("The worksheet has no row that clearly belongs to {}.", short_list(missing)));
    }
    notes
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

/// How to get the times, if a class from Moodle has none although the late `rule` needs them.
pub(crate) fn how_to_get_times(rule: Option<&LateRule>, class: &[CompleteSubmission]) -> Option<&'static str> {
    let origins = || class.iter().filter_map(|one| one.origin.as_ref()).filter(|origin| is_moodle(origin));
    (rule.is_some() && origins().next().is_some() && !origins().any(has_time)).then_some(
        "These results don't say when the work was handed in. `grade` reads that from Moodle's worksheet, and `merge` \
         does not. Run your `grade` command with --resume --worksheet FILE.",
    )
}

fn is_moodle(origin: &Origin) -> bool {
    origin.platform == Platform::Moodle
}

fn has_time(origin: &Origin) -> bool {
    origin.handed_in.is_some() || origin.late.is_some()
}

/// The parts of `Submitted for grading - 2 days 3 hours late - Extension granted until: …`, in any language.
#[derive(Default)]
struct Status<'w> {
    /// The one or two numbers that say how late it is. Empty if Moodle does not call it late.
    delay: Vec<i64>,
    extension: Option<&'w str>,
}

impl<'w> Status<'w> {
    fn of(cell: &'w str) -> Status<'w> {
        let mut status = Status::default();
        for part in cell.split(" - ").skip(1) {
            let numbers: Vec<&str> = part.split(|c: char| !c.is_numeric()).filter(|it| !it.is_empty()).collect();
            match numbers.len() {
                0 => {}
                1 | 2 => status.delay = numbers.iter().filter_map(|it| it.parse::<u16>().ok()).map(i64::from).collect(),
                _ => status.extension = Some(part.trim_end_matches([' ', '-'])),
            }
        }
        status
    }

    /// The longest delay that it may mean. The units are words of any language, so those count that come closest to `ours`.
    fn longest_delay(&self, ours: TimeDelta) -> TimeDelta {
        let Some(first) = self.delay.first() else { return TimeDelta::zero() };
        let second = self.delay.get(1).unwrap_or(&0);
        let readings =
            UNITS_S.map(|(large_s, small_s)| TimeDelta::seconds(first * large_s + (second + 1) * small_s - 1));
        readings.into_iter().min_by_key(|reading| (*reading - ours).abs()).unwrap_or_default()
    }
}

/// Reads the times of rows. Its errors are notes for the submission.
struct Reader<'r> {
    rule: &'r LateRule,
    zone: &'r Zone,
    /// If not, `zone` is the assignment's, and may not be that of the user who downloaded the worksheet.
    is_zone_stated: bool,
    order: Option<Order>,
}

/// The deadlines of one row.
struct Deadlines<'w> {
    due: Option<Time>,
    /// The extension, or else `due`.
    last: Option<Time>,
    status: Option<Status<'w>>,
}

impl Reader<'_> {
    /// Adds all times or none. A group has the latest deadline of its members, whose `rows` these are.
    fn add_times(&self, origin: &mut Origin, rows: &[Participant<'_>]) -> Result<(), String> {
        let handed_in = match rows[0].submitted {
            None => return Err("The column with the time of handing in was not found in the worksheet.".to_owned()),
            Some("" | "-" | "'-") => return Err("The worksheet has no time for this submission.".to_owned()),
            Some(cell) => self.time(cell)?,
        };
        let deadlines = rows.iter().map(|row| self.deadlines(row)).collect::<Result<Vec<_>, _>>()?;
        let Deadlines { due, last, status } = deadlines.into_iter().max_by_key(|it| it.last).expect("there is a row");
        if let (Some(usual), Some(status), false) = (self.rule.due(), status, self.is_zone_stated) {
            self.check_zone(handed_in, last.map_or(usual, |last| last.max(usual)), &status)?;
        }
        origin.handed_in = Some(times::written(handed_in));
        origin.due = due.map(times::written);
        origin.extended_to = last.filter(|last| Some(*last) > self.rule.due().or(due)).map(times::written);
        Ok(())
    }

    fn deadlines<'w>(&self, row: &Participant<'w>) -> Result<Deadlines<'w>, String> {
        let status = row.status.map(Status::of);
        let due = row.due.filter(|cell| !cell.is_empty()).map(|cell| self.time(cell)).transpose()?;
        let extension = status.as_ref().and_then(|status| status.extension).map(|text| self.time(text)).transpose()?;
        Ok(Deadlines { due, last: extension.or(due), status })
    }

    fn time(&self, cell: &str) -> Result<Time, String> {
        let unclear = |why: String| {
            format!("The worksheet's `{}` {why}, so its times are not used.", plain::line(&intake::excerpt(cell)))
        };
        let read = dates::read(cell, self.order).map_err(|why| match why {
            Unclear::NoTime => unclear("is not a time in a known language or format".to_owned()),
            Unclear::DayOrMonth => unclear(format!("is ambiguous: it {why}")),
        })?;
        let zone = self.zone.name();
        match self.zone.moments(read.time.naive_local()) {
            _ if read.has_zone => Ok(read.time),
            MappedLocalTime::Single(time) => Ok(time),
            MappedLocalTime::Ambiguous(..) => Err(unclear(format!("is ambiguous: that hour comes twice in {zone}"))),
            MappedLocalTime::None => Err(unclear(format!("does not exist in {zone}"))),
        }
    }

    /// Moodle's own delay depends on no time zone. If it would cost less than ours, and a wrong zone could be the
    /// reason, the time is ambiguous.
    fn check_zone(&self, handed_in: Time, deadline: Time, status: &Status<'_>) -> Result<(), String> {
        let by_moodle = deadline + status.longest_delay(handed_in - deadline);
        let percent = |time: Time| self.rule.percent(days_late(self.rule.less_grace(time), deadline));
        if percent(handed_in) <= percent(by_moodle) || handed_in - by_moodle > MAX_ZONE_DIFFERENCE {
            return Ok(());
        }
        let zone = self.zone.name();
        Err(format!(
            "The worksheet's time, {}, is ambiguous, so it is not used: in {zone} it is later than Moodle's status says. \
             Either Moodle has another deadline, or the worksheet another time zone. --worksheet-zone names the zone.",
            handed_in.format("%-d %B %Y at %H:%M")
        ))
    }
}
