//! How late a submission is, from all that is known: the instructor's decision, the times, the platform's flag.

use std::fmt;

use chrono::{DateTime, TimeDelta};

use crate::assignment::late::{IfUnclear, LateRule, Time, days_in, days_late};
use crate::assignment::zone::Zone;
use crate::doubt::{About, Doubt};
use crate::model::{Origin, Platform};
use crate::overrides::{ClassDecisions, Timing};

/// Where the deadline is not known, a tag is doubted if it is more than this after its commit.
const USUAL_DELAY_OF_A_TAG: TimeDelta = TimeDelta::hours(1);

/// No clock is changed by more.
const CHANGE_OF_CLOCKS: TimeDelta = TimeDelta::hours(2);

/// The numbers of days late that the evidence allows.
#[derive(Clone)]
pub(crate) struct Days {
    /// With every time taken as it is written, or at its earliest. If the evidence is clear, this is the only number.
    pub assumed: u32,
    pub fewest: u32,
    /// `u32::MAX` if there is no limit.
    pub most: u32,
    /// Each cause of doubt, with the two ends of what it allows.
    causes: Vec<(Unclear, [u32; 2])>,
    /// The times from which the days were counted.
    pub(super) times: Times,
}

/// Why the days are not clear.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Unclear {
    NoTime(Option<Platform>),
    NoDeadline,
    OnlyLate(Platform),
    ChangeOfClocks,
    /// The platform has extensions, but its export does not show them.
    UnknownExtension(Platform),
    /// The evidence is ambiguous or contradicts itself, as this text says.
    Evidence(String),
}

impl fmt::Display for Unclear {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unclear::NoTime(_) => out.write_str("The time of handing in is not known."),
            Unclear::NoDeadline => out.write_str("The deadline is not known."),
            Unclear::OnlyLate(platform) => write!(out, "{} says that it is late, but not by how much.", platform.name()),
            Unclear::ChangeOfClocks => out.write_str(
                "The days late depend on whether the clocks were changed after the deadline, and no time zone is named.",
            ),
            Unclear::UnknownExtension(platform) => {
                write!(out, "It is late, unless it has an extension on {}, which the export does not show.", platform.name())
            }
            Unclear::Evidence(why) => out.write_str(why),
        }
    }
}

impl Days {
    pub fn of(
        origin: Option<&Origin>,
        doubts: &[Doubt],
        rule: &LateRule,
        decided: Option<Timing>,
        class: ClassDecisions,
    ) -> Days {
        let zone = rule.zone();
        let times = Times::of(origin, rule, zone.as_ref(), decided);
        let lateness = times.lateness(zone.as_ref(), decided, origin.and_then(|origin| origin.late));
        let assumed = lateness.days();
        if matches!(decided, Some(Timing::DaysLate(_))) {
            return Days { assumed, fewest: assumed, most: assumed, causes: Vec::new(), times };
        }
        let days_at = |time: Time| Some(days_between(zone.as_ref(), rule.less_grace(time), times.due?));
        let mut causes = Vec::new();
        for Doubt { about, why } in doubts {
            let &About::Time { earliest_s, latest_s } = about else { continue };
            let days = |time_s: i64| days_at(DateTime::from_timestamp(time_s, 0)?.fixed_offset()).or(Some(assumed));
            let ends = [earliest_s.and_then(days).unwrap_or(0), latest_s.and_then(days).unwrap_or(u32::MAX)];
            causes.push((Unclear::Evidence(why.clone()), ends));
        }
        let platform = origin.map(|origin| origin.platform);
        match (lateness, platform) {
            // The doubts say what is known in place of a time.
            (Lateness::NoTime, _) if !causes.is_empty() && times.due.is_some() => {}
            (Lateness::NoTime, _) => causes.push((Unclear::NoTime(platform), [0, u32::MAX])),
            (Lateness::NoDeadline, _) => causes.push((Unclear::NoDeadline, [0, u32::MAX])),
            (Lateness::Late, Some(platform)) => {
                causes.push((Unclear::OnlyLate(platform), [u32::from(rule.grace_minutes == 0), u32::MAX]));
            }
            (Lateness::Counted(_), _) if zone.is_none() => {
                causes.extend(times.days_in_any_zone().map(|ends| (Unclear::ChangeOfClocks, ends)));
            }
            _ => {}
        }
        causes.extend(origin.into_iter().flat_map(|origin| of_classroom_50(origin, times, assumed, days_at)));
        // Only Gradescope's autograder is told each student's own deadline.
        let is_export_of_gradescope = origin.is_some_and(|it| it.platform == Platform::Gradescope && it.due.is_none());
        if is_export_of_gradescope && decided.is_none() && !class.extensions_are_listed {
            causes.push((Unclear::UnknownExtension(Platform::Gradescope), [0, assumed]));
        }
        let has_reading = (lateness != Lateness::NoTime).then_some(assumed);
        let all = || causes.iter().flat_map(|(_, ends)| *ends).chain(has_reading);
        let fewest = all().min().unwrap_or(assumed);
        let most = all().max().unwrap_or(assumed);
        Days { assumed: assumed.clamp(fewest, most), fewest, most, causes, times }
    }

    /// The first cause that leaves the penalty open.
    pub fn cause(&self, rule: &LateRule) -> Option<&Unclear> {
        let is_open = |ends: &[u32; 2]| ends.iter().any(|days| rule.percent(*days) != rule.percent(self.assumed));
        self.causes.iter().find(|(_, ends)| is_open(ends)).map(|(unclear, _)| unclear)
    }

    /// That cause, unless the instructor has chosen to go by [`Days::assumed`].
    pub fn unclear(&self, rule: &LateRule) -> Option<&Unclear> {
        self.cause(rule).filter(|_| rule.if_unclear == IfUnclear::Withhold)
    }
}

/// A student sets the date of a commit. The time of a tag is harder to set, but the runner may make the tag minutes after
/// the push, and a teacher's regrade makes one days later. And `scores.csv` shows no extension, except by its flag.
fn of_classroom_50(
    origin: &Origin,
    times: Times,
    by_commit: u32,
    days_at: impl Fn(Time) -> Option<u32>,
) -> Vec<(Unclear, [u32; 2])> {
    let mut causes = Vec::new();
    let tagged = origin.tagged.as_ref().and_then(|time| DateTime::parse_from_rfc3339(time).ok());
    if let (Some(tagged), Some(committed)) = (tagged, times.handed_in) {
        let by_tag = days_at(tagged).or((tagged - committed > USUAL_DELAY_OF_A_TAG).then_some(u32::MAX));
        let [committed, tagged] = [committed, tagged].map(|time| crate::times::written(time.to_utc().fixed_offset()));
        let why = format!(
            "The commit is dated {committed}, but its tag {tagged}. The repository's Activity page has the time of the push."
        );
        causes.extend(by_tag.map(|by_tag| (Unclear::Evidence(why), [by_commit, by_tag])));
    }
    if origin.platform == Platform::Classroom50 && origin.late == Some(false) && by_commit > 0 {
        let why = "It is later than the deadline, but Classroom 50 says that it is on time.";
        causes.push((Unclear::Evidence(why.to_owned()), [0, by_commit]));
    }
    causes
}

fn days_between(zone: Option<&Zone>, time: Time, due: Time) -> u32 {
    zone.map_or_else(|| days_late(time, due), |zone| days_in(zone, time, due))
}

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

impl Lateness {
    /// The days, at face value.
    fn days(self) -> u32 {
        match self {
            Lateness::Stated(days) | Lateness::Counted(days) => days,
            Lateness::Late => 1,
            Lateness::NoDeadline | Lateness::NoTime => 0,
        }
    }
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
    fn of(origin: Option<&Origin>, rule: &LateRule, zone: Option<&Zone>, decided: Option<Timing>) -> Times {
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
            (_, Some(time), Some(due), _) => Lateness::Counted(days_between(zone, time, due)),
            (.., Some(false)) => Lateness::Stated(0),
            // The platform's flag is about the usual deadline, not about an extension.
            (None, .., Some(true)) => Lateness::Late,
            (_, Some(_), ..) => Lateness::NoDeadline,
            (_, None, ..) => Lateness::NoTime,
        }
    }

    /// The fewest and the most days in the calendar of any place, if a change of clocks could matter. An offset does not
    /// tell the place.
    fn days_in_any_zone(self) -> Option<[u32; 2]> {
        let (time, due) = self.counted.zip(self.due).filter(|(time, due)| time > due)?;
        if days_late(time - CHANGE_OF_CLOCKS, due).max(1) == days_late(time + CHANGE_OF_CLOCKS, due) {
            return None;
        }
        let all = Vec::from_iter(Zone::all().iter().map(|zone| days_in(zone, time, due)));
        Some([*all.iter().min()?, *all.iter().max()?])
    }
}
