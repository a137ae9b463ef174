//! Rule 3: the listed faults are those that happened, as they happened, and each is drawn. A fault of several
//! links is listed once.
//!
//! This is one of the rules for a story.

use sim::calls::{Call, Cause};
use sim::fault_log::{END_SLACK_US, FaultEffect, Source};
use sim::{EventId, Fault, Kind};
use tell::short_run::ShortRun;
use tell::{fault_events, late_copies};

use super::story::{AuditResult, Story};

/// Phrases that say that there was a fault.
const PHRASES: [&str; 6] = [
    "the last fault",
    "the faults end",
    "faults were over",
    "stable since",
    "failed since",
    "no fault has happened since",
];

pub(super) fn check(story: &Story) -> AuditResult {
    let Some(last) = story.last_event() else { return Ok(()) };
    let effects = story.trace.fault_effects();
    let mut merged = story.trace.merged_faults();
    merged.retain(|fault| story.steps.contains(&fault.to_string()));
    // A fault may share its line with those that are alike on other links.
    let mut alone = effects.iter().filter(|effect| !merged.iter().any(|fault| fault.effects.contains(effect)));
    alone.try_for_each(|effect| is_listed_as_it_happened(story, effect, last))?;
    is_listed_once(story)?;
    if let Some((_, missing)) = late_copies::steps(story.trace).iter().find(|(_, step)| !story.steps.contains(step)) {
        return Err(format!("the list does not say that {missing}"));
    }
    let hit = fault_events::before(last, story.trace).into_iter().find(|event| !story.timelines_show_one_of(&[*event]));
    let is_hidden = |event: &EventId| !story.always_shows_one_of(&[*event]);
    if let Some(hidden) =
        hit.or_else(|| fault_events::beginnings_and_ends(last, story.trace).into_iter().find(is_hidden))
    {
        return Err(format!("a fault is not drawn: {}", story.describe(hidden)));
    }
    let text = story.violation.happened.to_lowercase();
    let has_none = story.trace.inspection.nodes > 0
        && effects.iter().all(|effect| effect.first_event().is_none())
        && fault_events::before(last, story.trace).is_empty();
    if let Some(phrase) = PHRASES.iter().find(|phrase| has_none && text.contains(**phrase)) {
        return Err(format!("the text says \"{phrase}\", and the run has no fault"));
    }
    ends_with_the_last_fault(story, last)
}

/// The same rule for a short run. Its steps have the crashes and the duplicates, and its list has the pauses.
pub(super) fn check_short_run(short: &ShortRun, diagram: &str, names_its_pauses: bool) -> AuditResult {
    let calls = &short.breach.calls;
    let is_a_duplicate = |call: &Call| matches!(&call.cause, Cause::Message(arrival) if arrival.is_duplicate);
    let crashes = calls.iter().filter(|call| matches!(call.cause, Cause::Crash(_))).count();
    if diagram.matches('╳').count() < crashes {
        Err("a crash is not drawn".to_owned())
    } else if calls.iter().any(is_a_duplicate) && !diagram.contains("duplicate") {
        Err("a duplicate is not called one".to_owned())
    } else if !names_its_pauses {
        Err("it needs a pause that it does not name".to_owned())
    } else {
        Ok(())
    }
}

fn is_listed_as_it_happened(story: &Story, effect: &FaultEffect, last: EventId) -> AuditResult {
    let is_listed = |text: &str| story.steps.iter().any(|step| step.contains(text));
    let planned = effect.planned.to_string();
    let happened = effect.happened.to_string();
    let Some(first) = effect.first_event().filter(|first| *first <= last) else {
        // The line in the list may belong to an equal fault that did happen.
        let has_a_twin = |other: &FaultEffect| other.planned == effect.planned && other.first_event().is_some();
        if is_listed(&planned) && !story.trace.fault_effects().iter().any(has_a_twin) {
            return Err(format!("the list says \"{planned}\", and no event before the violation shows that"));
        }
        return Ok(());
    };
    let start = format!("{} ms", story.trace.events[first.0 as usize].at_us / 1_000);
    match effect.source {
        _ if is_listed(&happened) => Ok(()),
        Source::Other => Ok(()),
        Source::Aimed(_) | Source::Trigger if is_listed(&start) => Ok(()),
        _ if is_listed(&planned) => Err(format!("the list says \"{planned}\", but {happened}")),
        _ => Err(format!("the list does not say that {happened}")),
    }
}

/// Slow links that differ only in the receiver are one fault to a reader.
fn is_listed_once(story: &Story) -> AuditResult {
    let links: Vec<_> = (story.trace.fault_effects().iter())
        .filter(|effect| effect.first_event().is_some() && story.steps.contains(&effect.happened.to_string()))
        .filter_map(|effect| match &effect.happened {
            fault @ Fault::SlowLink { from, to, by_ms, span } => Some((fault, to, (effect.source, from, by_ms, span))),
            _ => None,
        })
        .collect();
    for (fault, to, rest) in &links {
        if let Some((_, other, _)) = links.iter().find(|(_, other, other_rest)| other != to && other_rest == rest) {
            return Err(format!("the list says \"{fault}\", and the same again for {other}"));
        }
    }
    Ok(())
}

/// "All faults are over" has to stand where the last one ends.
fn ends_with_the_last_fault(story: &Story, last: EventId) -> AuditResult {
    let Some(heal) = story.trace.faults.heal_event.filter(|heal| *heal <= last) else { return Ok(()) };
    let event = &story.trace.events[heal.0 as usize];
    let says_so = matches!(&event.kind, Kind::World { text, .. } if text == "all faults are over");
    match story.trace.faults_over_us() {
        Some(over_us) if over_us.abs_diff(event.at_us) <= END_SLACK_US => Ok(()),
        _ if !says_so => Ok(()),
        Some(over_us) => Err(format!("the last fault ends at {} ms, but {}", over_us / 1_000, story.describe(heal))),
        None => Err(format!("a fault lasts beyond the run, but {}", story.describe(heal))),
    }
}
