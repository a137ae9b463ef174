//! Turns the points of the checks into final marks: first overrides and extra credit, then the late penalty.
//!
//! This is applied once, to the report, before any format sees it. Each change also becomes a note of its submission,
//! so every format that shows notes shows the reason. Students read those notes while hidden results are still secret,
//! so no note says what the checks gave.

use self::lateness::Days;
use crate::assignment::late::{self, IfUnclear, LateRule};
use crate::assignment::zone::Zone;
use crate::model::{ClassReport, Graded, Mark, Penalty};
use crate::overrides::{FILE, Overrides, Timing};
use crate::plain;

pub(crate) mod lateness;
mod members;

/// Changes the marks of a report, and returns what the instructor should know about that. Where the days late are unclear,
/// it takes them at face value; `withhold` decides whether such a score may be reported.
pub fn adjust(report: &mut ClassReport, rule: Option<&LateRule>, overrides: &Overrides) -> Vec<String> {
    let zone = rule.and_then(LateRule::zone);
    let overrides = &members::separate(report, overrides);
    let mut forgiven = Vec::new();
    let mut assumed = Vec::new();
    for graded in &mut report.submissions {
        override_marks(graded, overrides);
        let Some(rule) = rule else { continue };
        let days =
            Days::of(graded.origin.as_ref(), &graded.doubts, rule, overrides.timing_of(&graded.name), overrides.class);
        let penalty = penalise(graded, &days, rule, zone.as_ref(), overrides);
        if penalty.is_forgiven() && days.cause(rule).is_none() {
            forgiven.push(graded.name.clone());
        }
        if let Some(cause) = days.cause(rule).filter(|_| rule.if_unclear != IfUnclear::Withhold) {
            let cause = cause.to_string();
            graded.notes.retain(|note| *note != cause);
            graded.notes.push(format!("{cause} The days late are assumed to be {}.", days.assumed));
            assumed.push(graded.name.clone());
        }
    }
    let waiting =
        report.not_graded.iter().map(|one| &one.name).filter(|name| overrides.changes_points(name)).cloned().collect();
    let unused = overrides.timing.keys().filter(|_| rule.is_none()).cloned().collect();
    let remarks: [(Vec<String>, String); 5] = [
        (assumed, format!("the days late are not clear, and are assumed. [[late]] in {FILE} sets them.")),
        (forgiven, "late, but within the grace period or the free late days, so there is no penalty.".to_owned()),
        (waiting, "not graded, so the override does not count yet.".to_owned()),
        (unused, format!("the assignment has no table [late], so what {FILE} says about time changes nothing.")),
        (
            overrides.unmatched.iter().cloned().collect(),
            format!("named in {FILE}, but not found in this share. `merge` checks the name once it has all shares."),
        ),
    ];
    let remarks = remarks.into_iter().filter(|(names, _)| !names.is_empty());
    remarks.map(|(names, what)| format!("{}: {what}", short_list(&names))).collect()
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

/// Takes the late penalty.
fn penalise(graded: &mut Graded, days: &Days, rule: &LateRule, zone: Option<&Zone>, overrides: &Overrides) -> Penalty {
    let decided = overrides.timing.get(&graded.name);
    graded.notes.extend(decided.map(|(timing, reason)| describe_timing(*timing, reason)));
    let origin = graded.origin.as_ref();
    let decided = decided.map(|(timing, _)| *timing);
    let Days { assumed: days, times, .. } = *days;
    let [lateness, without_grace] = [times, times.without_grace()]
        .map(|times| times.lateness(zone, decided, origin.and_then(|origin| origin.late)));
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
    } else if penalty.is_forgiven() {
        graded.notes.push(penalty.describe());
    }
    penalty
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
