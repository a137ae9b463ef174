//! When work was handed in to Moodle and when it was due, with the bounds that the worksheet allows.
//!
//! Its times have no seconds and no zone, and a spreadsheet may have rewritten them. The delay in the status depends on no
//! zone, but on Moodle's deadline. So if the two disagree, either the zone or that deadline is not the assignment's.

use std::collections::BTreeMap;

use chrono::{MappedLocalTime, TimeDelta, Timelike};
use gradebook::{Participant, Worksheet};

use super::dates;
use super::status::Status;
use crate::assignment::late::{LateRule, Time, days_in};
use crate::assignment::zone::Zone;
use crate::doubt::Doubt;
use crate::model::Origin;
use crate::plain;
use crate::times::{self, Order, Unclear};

/// The clocks of two places are never further apart.
const MAX_ZONE_DIFFERENCE: TimeDelta = TimeDelta::hours(26);

/// Moodle's deadlines are whole minutes, and the assignment's may be the last second of one.
const MINUTE: TimeDelta = TimeDelta::minutes(1);

/// Reads the times of rows.
pub(super) struct Reader<'r> {
    rule: &'r LateRule,
    zone: &'r Zone,
    /// If not, `zone` is the assignment's, and may not be that of the user who downloaded the worksheet.
    is_zone_stated: bool,
    order: Option<Order>,
    usual_due: UsualDue,
}

/// Once anybody has an override, the column "Due date" has the ordinary date in all other rows.
#[derive(Clone, Copy, PartialEq, Eq)]
enum UsualDue {
    None,
    Is(Time),
    /// The dates don't show which of them is no override.
    Unclear,
}

/// Why a cell has no single time, and the earliest and the latest that it may mean.
struct Unread {
    why: String,
    bounds: Option<[Time; 2]>,
}

/// The deadlines of one row.
struct Deadlines<'w> {
    due: Option<Time>,
    /// An extension, or a `due` that is not the usual one.
    own: Option<Time>,
    status: Option<Status<'w>>,
}

impl<'r> Reader<'r> {
    pub fn new(worksheet: &Worksheet, rule: &'r LateRule, zone: &'r Zone, is_zone_stated: bool) -> Reader<'r> {
        let rows = worksheet.everybody();
        let order = Order::of(rows.iter().flat_map(|row| [row.submitted, row.due]).flatten());
        let reader = Reader { rule, zone, is_zone_stated, order, usual_due: UsualDue::None };
        Reader { usual_due: reader.usual_due(&rows), ..reader }
    }

    /// It is the assignment's deadline, or else the date that is both the earliest and the commonest.
    fn usual_due(&self, rows: &[Participant<'_>]) -> UsualDue {
        // The column is there because of somebody, and an empty cell means that Moodle has no ordinary date.
        if rows.len() == 1 || rows.iter().any(|row| row.due.is_none_or(str::is_empty)) {
            return UsualDue::None;
        }
        let mut counts = BTreeMap::<Time, usize>::new();
        rows.iter().filter_map(|row| self.time(row.due?).ok()).for_each(|due| *counts.entry(due).or_default() += 1);
        let ours = counts.keys().find(|due| self.rule.due().is_some_and(|ours| (**due - ours).abs() <= MINUTE));
        let commonest = counts.first_key_value().filter(|(_, count)| counts.values().all(|other| other <= count));
        ours.or(commonest.map(|(due, _)| due)).map_or(UsualDue::Unclear, |due| UsualDue::Is(*due))
    }

    /// Adds the times, as far as they can be read, and returns the doubts about them. A group has the latest deadline of its
    /// members, whose `rows` these are.
    pub fn add_times(&self, origin: &mut Origin, rows: &[Participant<'_>]) -> Vec<Doubt> {
        let unread = |why: &str| Err(Unread { why: why.to_owned(), bounds: None });
        let handed_in = match rows[0].submitted {
            None => unread("The worksheet's columns of times were not recognised. Download it again, in English."),
            Some("" | "-" | "'-") => unread("The worksheet has no time for this submission."),
            Some(cell) => self.time(cell),
        };
        let deadlines = match rows.iter().map(|row| self.deadlines(row)).collect::<Result<Vec<_>, _>>() {
            Ok(all) => all.into_iter().max_by_key(|it| it.own).expect("there is a row"),
            // An extension only ever makes work less late.
            Err(Unread { why, .. }) => return self.if_needed(Doubt::time(None, handed_in.ok().map(last_second), why)),
        };
        origin.due = deadlines.due.map(times::written);
        origin.extended_to =
            deadlines.own.filter(|own| Some(*own) > self.rule.due().or(deadlines.due)).map(times::written);
        let handed_in = match handed_in {
            Ok(time) => time,
            Err(Unread { why, bounds }) => {
                let [earliest, latest] = bounds.map_or([None; 2], |ends| ends.map(Some));
                // Without a deadline, the status is all that counts.
                let is_needed = self.rule.due.is_some() || origin.due.is_some();
                let slack = if self.is_zone_stated { TimeDelta::zero() } else { MAX_ZONE_DIFFERENCE };
                let doubt =
                    Doubt::time(earliest.map(|time| time - slack), latest.map(|time| last_second(time) + slack), why);
                return Vec::from_iter(is_needed.then_some(doubt));
            }
        };
        let (handed_in, doubts) = self.check(handed_in, &deadlines);
        origin.handed_in = Some(times::written(handed_in));
        doubts
    }

    fn if_needed(&self, doubt: Doubt) -> Vec<Doubt> {
        Vec::from_iter(self.rule.due.is_some().then_some(doubt))
    }

    /// Compares a time with the status and the deadlines of its row. Returns it with its seconds, if those matter and the
    /// status has them, and the doubts that remain.
    fn check(&self, mut earliest: Time, deadlines: &Deadlines<'_>) -> (Time, Vec<Doubt>) {
        let mut latest = last_second(earliest);
        let mut doubts = Vec::new();
        let Some(usual) = self.rule.due().or(deadlines.due) else { return (earliest, doubts) };
        let deadline = deadlines.own.map_or(usual, |own| own.max(usual));
        let written = earliest.format("%-d %B %Y at %H:%M");
        let status = deadlines.status.as_ref().filter(|status| status.is_late().is_some());
        let by_status =
            Vec::from_iter(status.into_iter().flat_map(Status::delays).map(|ends| ends.map(|it| deadline + it)));
        let days = |time: Time| days_in(self.zone, self.rule.less_grace(time), deadline);
        if days(earliest) != days(latest) {
            if let Some([first, last]) = by_status.iter().find(|[first, last]| *first <= latest && earliest <= *last) {
                (earliest, latest) = (earliest.max(*first), latest.min(*last));
            }
            let why = format!("The worksheet's time, {written}, has no seconds, and a day late begins in that minute.");
            doubts.extend((days(earliest) != days(latest)).then(|| Doubt::time(Some(earliest), Some(latest), why)));
        }
        let is_within =
            |slack: TimeDelta| move |[first, last]: &[Time; 2]| *first - slack <= latest && earliest <= *last + slack;
        let on_time = status.filter(|_| by_status.is_empty()).map(|_| [earliest.min(deadline), deadline]);
        let readings = Vec::from_iter(by_status.iter().copied().chain(on_time));
        if !self.is_zone_stated && !readings.iter().any(is_within(MINUTE)) {
            let possible = || readings.iter().copied().filter(is_within(MAX_ZONE_DIFFERENCE)).flatten();
            let why = format!(
                "The worksheet's time, {written} in {}, does not fit Moodle's status. Either Moodle has another deadline, or the \
                 worksheet another time zone. --worksheet-zone names the zone.",
                self.zone.name()
            );
            doubts.extend(possible().min().map(|first| Doubt::time(Some(first), possible().max(), why)));
        }
        if let (UsualDue::Unclear, Some(due)) = (self.usual_due, deadlines.due.filter(|due| *due > deadline)) {
            let why = "The worksheet does not show whether its due date in Moodle is an extension or the ordinary one.";
            doubts.push(Doubt::time(Some(earliest - (due - deadline)), Some(latest), why));
        }
        (earliest, doubts)
    }

    fn deadlines<'w>(&self, row: &Participant<'w>) -> Result<Deadlines<'w>, Unread> {
        let status = row.status.map(Status::of);
        let due = row.due.filter(|cell| !cell.is_empty()).map(|cell| self.time(cell)).transpose()?;
        let extension = status.as_ref().and_then(|status| status.extension).map(|text| self.time(text)).transpose()?;
        let is_own =
            |due: &Time| self.rule.due.is_none() || ![UsualDue::Is(*due), UsualDue::Unclear].contains(&self.usual_due);
        Ok(Deadlines { due, own: extension.or(due.filter(is_own)), status })
    }

    fn time(&self, cell: &str) -> Result<Time, Unread> {
        self.time_in(cell, self.order)
    }

    fn time_in(&self, cell: &str, order: Option<Order>) -> Result<Time, Unread> {
        let unread = |why: String, bounds| Unread {
            why: format!("The worksheet's `{}` {why}.", plain::line(&intake::excerpt(cell))),
            bounds,
        };
        let read = dates::read(cell, order).map_err(|why| match why {
            Unclear::NoTime => unread("is not a time in a known language or format".to_owned(), None),
            Unclear::DayOrMonth => {
                let [day, month] = [Order::Day, Order::Month].map(|order| self.time_in(cell, Some(order)).ok());
                unread(format!("is ambiguous: it {why}"), day.zip(month).map(|(a, b)| [a.min(b), a.max(b)]))
            }
        })?;
        let zone = self.zone.name();
        match self.zone.moments(read.time.naive_local()) {
            _ if read.has_zone => Ok(read.time),
            MappedLocalTime::Single(time) => Ok(time),
            MappedLocalTime::Ambiguous(first, second) => {
                Err(unread(format!("is ambiguous: that hour comes twice in {zone}"), Some([first, second])))
            }
            MappedLocalTime::None => Err(unread(format!("does not exist in {zone}"), None)),
        }
    }
}

/// The last moment that a time may stand for, if its seconds were left out.
fn last_second(time: Time) -> Time {
    if time.second() == 0 { time + TimeDelta::seconds(59) } else { time }
}
