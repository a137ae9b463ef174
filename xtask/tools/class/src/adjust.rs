//! Turns the points of the checks into final marks: first overrides and extra credit, then the late penalty.
//!
//! This is applied once, to the report, before any format sees it. Each change also becomes a note of its submission,
//! so every format that shows notes shows the reason. Students read those notes while hidden results are still secret,
//! so no note says what the checks gave.

use std::collections::BTreeMap;

use self::lateness::{Lateness, Times};
use crate::assignment::late::{self, LateRule};
use crate::assignment::zone::Zone;
use crate::model::{ClassReport, Graded, Mark, Penalty};
use crate::overrides::{FILE, Overrides, Timing};
use crate::plain;
use crate::work::{CompleteSubmission, VerdictRecord};

mod lateness;
mod members;
mod tags;

/// What an instructor should know about a late penalty: why it may be wrong, or why there is none.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Remark {
    HowLate,
    NoTime,
    NoDeadline,
    ChangeOfClocks,
    Forgiven,
}

impl Remark {
    /// For the instructor.
    fn describe(self) -> String {
        let state = format!("[[late]] in {FILE} sets the days.");
        let unknown = "it is not known whether this was late";
        match self {
            Remark::HowLate => format!("late, but it is not known by how much, so one day is counted. {state}"),
            Remark::NoTime => format!("{unknown}, so there is no penalty. {state}"),
            Remark::NoDeadline => format!("{unknown}, so there is no penalty. Give the assignment's table [late] a `due`."),
            Remark::ChangeOfClocks => "a day late is counted as 24 hours. If your clocks were changed after the deadline, \
                your calendar gives another penalty. To count its days, name your zone in the assignment's table [late]: \
                time_zone = \"America/New_York\"."
                .to_owned(),
            Remark::Forgiven => "late, but within the grace period or the free late days, so there is no penalty.".to_owned(),
        }
    }

    /// For the submission. In an autograder nobody reads what the command prints.
    fn note(self) -> Option<&'static str> {
        match self {
            Remark::HowLate | Remark::Forgiven => None,
            Remark::NoTime => Some("The time of handing in is not known, so no late penalty is included."),
            Remark::NoDeadline => Some("The deadline is not known, so no late penalty is included."),
            Remark::ChangeOfClocks => Some(
                "A day late is counted as 24 hours. If the clocks were changed after the deadline, the calendar gives \
                 another count.",
            ),
        }
    }
}

/// Changes the marks of a report, and returns what the instructor should know about that.
pub fn adjust(report: &mut ClassReport, rule: Option<&LateRule>, overrides: &Overrides) -> Vec<String> {
    let zone = rule.and_then(LateRule::zone);
    let overrides = &members::separate(report, overrides);
    let mut remarks: BTreeMap<Remark, Vec<String>> = BTreeMap::new();
    for graded in &mut report.submissions {
        override_marks(graded, overrides);
        if let Some(remark) = rule.and_then(|rule| penalise(graded, rule, zone.as_ref(), overrides)) {
            graded.notes.extend(remark.note().map(str::to_owned));
            remarks.entry(remark).or_default().push(graded.name.clone());
        }
    }
    let waiting =
        report.not_graded.iter().map(|one| &one.name).filter(|name| overrides.changes_points(name)).cloned().collect();
    let unused = overrides.timing.keys().filter(|_| rule.is_none()).cloned().collect();
    let idle: [(Vec<String>, String); 3] = [
        (waiting, "not graded, so the override does not count yet.".to_owned()),
        (unused, format!("the assignment has no table [late], so what {FILE} says about time changes nothing.")),
        (
            overrides.unmatched.iter().cloned().collect(),
            format!("named in {FILE}, but not found in this share. `merge` checks the name once it has all shares."),
        ),
    ];
    let remarks = remarks.into_iter().map(|(remark, names)| (names, remark.describe()));
    let notes =
        remarks.chain(idle).chain([tags::note_doubts(report, rule, overrides)]).filter(|(names, _)| !names.is_empty());
    notes.map(|(names, what)| format!("{}: {what}", short_list(&names))).collect()
}

/// Removes the score of every submission that has used up the time for an exercise, unless the instructor has given
/// points for that exercise. Returns whether all submissions have kept their scores.
pub fn mark_out_of_time_not_graded(
    report: &mut ClassReport,
    class: &[CompleteSubmission],
    overrides: &Overrides,
) -> bool {
    let before = report.not_graded.len();
    for complete in class {
        let is_open = |part: &&VerdictRecord| {
            part.verdict.out_of_time && !overrides.marks.contains_key(&(complete.name.clone(), part.exercise.clone()))
        };
        let reason = |part: &VerdictRecord| {
            format!("{}: {}", part.exercise, part.verdict.why_not_graded.as_deref().unwrap_or_default())
        };
        let reasons: Vec<String> = complete.parts.iter().filter(is_open).map(reason).collect();
        if !reasons.is_empty() {
            report.mark_not_graded(&complete.name, reasons);
        }
    }
    report.not_graded.len() == before
}

fn override_marks(graded: &mut Graded, overrides: &Overrides) {
    for mark in &mut graded.marks {
        let key = (graded.name.clone(), mark.exercise.clone());
        if let Some(decided) = overrides.marks.get(&key) {
            mark.overridden = Some(decided.clone());
            graded.notes.push(format!("{}: {}", mark.label(), decided.describe(mark.max_score)));
        }
        if let Some(extra) = overrides.extra_credit.get(&key) {
            mark.extra_credit = Some(extra.clone());
            graded.notes.push(format!("{}: {}", mark.label(), extra.describe()));
        }
    }
    if graded.marks.iter().any(Mark::is_adjusted) {
        graded.recompute_score();
    }
}

/// Takes the late penalty, and returns what the instructor should know about it.
fn penalise(graded: &mut Graded, rule: &LateRule, zone: Option<&Zone>, overrides: &Overrides) -> Option<Remark> {
    let decided = overrides.timing.get(&graded.name);
    graded.notes.extend(decided.map(|(timing, reason)| describe_timing(*timing, reason)));
    let origin = graded.origin.as_ref();
    let decided = decided.map(|(timing, _)| *timing);
    let times = Times::of(origin, rule, zone, decided);
    let [lateness, without_grace] = [times, times.without_grace()]
        .map(|times| times.lateness(zone, decided, origin.and_then(|origin| origin.late)));
    let (days, remark) = match lateness {
        Lateness::Counted(days) if zone.is_none() && times.depends_on_the_zone(rule) => {
            (days, Some(Remark::ChangeOfClocks))
        }
        Lateness::Counted(days) | Lateness::Stated(days) => (days, None),
        Lateness::Late => {
            // With a flat penalty, the number of days changes nothing, unless the grace period may make it none.
            let fewest_days = u32::from(rule.grace_minutes == 0);
            (1, (rule.percent(u32::MAX) > rule.percent(fewest_days)).then_some(Remark::HowLate))
        }
        Lateness::NoDeadline => (0, Some(Remark::NoDeadline)),
        Lateness::NoTime => (0, Some(Remark::NoTime)),
    };
    let extension = times.due.filter(|_| times.is_extended).map(late::format_time);
    graded.notes.extend(extension.map(|until| format!("The deadline was extended to {until} on the platform.")));
    let penalty = Penalty {
        days,
        percent: rule.percent(days),
        points: 0.0,
        due: times.due,
        handed_in: times.handed_in,
        grace_minutes: if lateness == without_grace { 0 } else { rule.grace_minutes },
        free_days: days.min(rule.free_days),
    };
    if penalty.percent > 0.0 {
        graded.notes.push(penalty.describe());
        graded.marks.iter_mut().for_each(|mark| mark.late = Some(penalty));
        graded.recompute_score();
    } else if penalty.grace_minutes > 0 || penalty.free_days > 0 {
        graded.notes.push(penalty.describe());
        return remark.or(Some(Remark::Forgiven));
    }
    remark
}

fn describe_timing(timing: Timing, reason: &str) -> String {
    match timing {
        Timing::Extension(until) => {
            format!("The deadline was extended to {}. Reason: {reason}", late::format_time(until))
        }
        Timing::DaysLate(0) => format!("The instructor counts this as on time. Reason: {reason}"),
        Timing::DaysLate(_) => format!("The instructor has set how late this is. Reason: {reason}"),
    }
}

/// A short list of names: `ada, bob and 3 more`.
fn short_list(names: &[String]) -> String {
    const MAX_LISTED: usize = 10;
    let named: Vec<String> = names.iter().take(MAX_LISTED).map(|name| plain::line(name)).collect();
    match names.len() - named.len() {
        0 => named.join(", "),
        more => format!("{} and {more} more", named.join(", ")),
    }
}

#[cfg(test)]
mod tests;
