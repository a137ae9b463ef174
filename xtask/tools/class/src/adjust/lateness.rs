//! How late a submission is, from all that is known: the instructor's decision, the times, the platform's flag.

use chrono::DateTime;

use crate::assignment::late::{LateRule, Time, days_in, days_late};
use crate::assignment::zone::Zone;
use crate::model::Origin;
use crate::overrides::Timing;

/// How late a submission is, as far as anybody knows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Lateness {
    /// The instructor or the platform gives the number of days; 0 is on time.
    Stated(u32),
    /// The number of days between the deadline and the time of handing in.
    Counted(u32),
    /// The platform says that it is late, but not by how much.
    Late,
    /// The time of handing in is known, but no deadline.
    NoDeadline,
    /// The time of handing in is not known.
    NoTime,
}

/// The deadline of one submission and its time of handing in, on the same clock.
#[derive(Clone, Copy)]
pub(super) struct Times {
    pub due: Option<Time>,
    pub handed_in: Option<Time>,
    /// `handed_in`, less the grace period.
    counted: Option<Time>,
    /// Whether `due` is an extension that was given on the platform.
    pub is_extended: bool,
}

impl Times {
    /// An extension in the overrides counts first. One on the platform only ever makes the deadline later.
    pub fn of(origin: Option<&Origin>, rule: &LateRule, zone: Option<&Zone>, decided: Option<Timing>) -> Times {
        let time = |field: fn(&Origin) -> &Option<String>| DateTime::parse_from_rfc3339(field(origin?).as_ref()?).ok();
        let usual = rule.due().or_else(|| time(|origin| &origin.due));
        let (due, is_extended) = match (decided, time(|origin| &origin.extended_to)) {
            (Some(Timing::Extension(until)), _) => (Some(until), false),
            (_, extended) if extended > usual => (extended, true),
            _ => (usual, false),
        };
        let shown = |time: Time| match (zone, due) {
            (Some(zone), _) => zone.to_local(time),
            (None, Some(due)) => time.with_timezone(due.offset()),
            (None, None) => time,
        };
        let handed_in = time(|origin| &origin.handed_in).map(shown);
        Times { due: due.map(shown), handed_in, counted: handed_in.map(|time| rule.less_grace(time)), is_extended }
    }

    /// The same times, as if there were no grace period.
    pub fn without_grace(self) -> Times {
        Times { counted: self.handed_in, ..self }
    }

    /// The instructor's decision counts first, then the times, then the platform's flag.
    pub fn lateness(self, zone: Option<&Zone>, decided: Option<Timing>, flag: Option<bool>) -> Lateness {
        match (decided, self.counted, self.due, flag) {
            (Some(Timing::DaysLate(days)), ..) => Lateness::Stated(days),
            (_, Some(time), Some(due), _) => {
                Lateness::Counted(zone.map_or_else(|| days_late(time, due), |zone| days_in(zone, time, due)))
            }
            (.., Some(false)) => Lateness::Stated(0),
            // The platform's flag is about the usual deadline, not about an extension.
            (None, .., Some(true)) => Lateness::Late,
            (_, Some(_), ..) => Lateness::NoDeadline,
            (_, None, ..) => Lateness::NoTime,
        }
    }

    /// Whether the penalty would be another one in the calendar of some place. An offset does not tell the place.
    pub fn depends_on_the_zone(self, rule: &LateRule) -> bool {
        /// No clock is changed by more.
        const CHANGE: chrono::TimeDelta = chrono::TimeDelta::hours(2);
        let (Some(time), Some(due)) = (self.counted, self.due) else { return false };
        let percent = rule.percent(days_late(time, due));
        let is_close = [time - CHANGE, time + CHANGE].iter().any(|time| rule.percent(days_late(*time, due)) != percent);
        is_close && time > due && Zone::all().iter().any(|zone| rule.percent(days_in(zone, time, due)) != percent)
    }
}
