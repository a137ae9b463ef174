//! The rules that judge a run of the membership protocol. Each combines several `clauses`, which check single sentences
//! of the contract against a `timeline` of who listed whom. `played` has the rules for interactive runs.
//!
//! A run is *steady* if its network is reliable, no node is paused, and at most [`MAX_STOPS`] members stop within
//! [`CRASH_MS`].
//!
//! The term *stop* is defined in `swim_membership/mod.rs`.

mod clauses;
pub mod played;
mod timeline;

use explore::{Evidence, Verdict, Violation};
use sim::Fault;

use super::OLD_MESSAGES;
use super::contract::{CRASH_MS, JOIN_MS, MAX_NODES, MAX_STOPS, SETTLE_MS};
pub use clauses::CompleteLists;
use clauses::Grace;
use timeline::{History, Timeline};

// The evidence: events that must occur in some run, or a check has tested nothing.
pub const OTHER_LISTED: &str = "a node lists another node";
pub const ALL_LISTED: &str = "a node of a group of 8 lists all others";
pub const CRASH_NOTICED: &str = "a member removes a node that has crashed";
pub const LEAVE_NOTICED: &str = "a member removes a node that was asked to leave";
pub const LISTED_AGAIN: &str = "a member lists a node again after removing it";
pub const LEFT: &str = "a node outputs `Left`";

/// Reads the timeline of a run, and counts its evidence.
fn read_timeline<'a>(history: &'a History, evidence: &mut Evidence) -> Timeline<'a> {
    let timeline = Timeline::of(history);
    for (_, _, pair) in timeline.pairs() {
        evidence.count_many(OTHER_LISTED, pair.listed.len() as u64);
        evidence.count_many(LISTED_AGAIN, pair.listed.windows(2).filter(|two| two[0].removed.is_some()).count() as u64);
    }
    for absence in &timeline.absences {
        let mut listed = history.nodes().flat_map(|by| &timeline.pair(by, absence.node).listed);
        if listed
            .any(|listed| listed.removed.is_some() && (absence.from_ms..absence.until_ms).contains(&listed.until_ms))
        {
            evidence.count(if absence.is_leave { LEAVE_NOTICED } else { CRASH_NOTICED });
        }
    }
    let lists_all = |by| history.nodes().all(|of| !timeline.pair(by, of).listed.is_empty());
    evidence.count_many(ALL_LISTED, u64::from(history.run.nodes == MAX_NODES && history.nodes().any(lists_all)));
    evidence.count_many(LEFT, history.answers().count() as u64);
    timeline
}

/// The whole run has not taken too many messages.
fn is_within_limits(history: &History) -> Verdict {
    history.check_message_limit().map_err(|violation| violation.by_fine_print("Limits"))
}

/// Applies a rule, unless members stop faster than in a steady run. That can happen while a failing schedule is
/// minimised: without its request to leave, a node is still a member when it is switched off.
fn if_steady(history: &History, evidence: &mut Evidence, rule: impl Fn(&Timeline<'_>) -> Verdict) -> Verdict {
    is_within_limits(history)?;
    let timeline = read_timeline(history, evidence);
    let is_too_fast =
        timeline.absences.windows(MAX_STOPS + 1).any(|stops| stops[MAX_STOPS].from_ms <= stops[0].from_ms + CRASH_MS);
    if is_too_fast { Ok(()) } else { rule(&timeline) }
}

/// The grace period of a run: none if it is steady, and otherwise until `after_ms` after its last fault.
fn grace(history: &History, after_ms: u64) -> Grace {
    if history.run.has_end_of_faults() { Grace::after_faults(history, after_ms) } else { Grace::NONE }
}

/// Connected members list each other, and in a steady run they keep doing so.
pub fn members_are_listed(history: &History, evidence: &mut Evidence) -> Verdict {
    if_steady(history, evidence, |timeline| {
        clauses::members_are_listed(timeline, grace(history, JOIN_MS))?;
        // Among the runs of this rule, only those with pauses have an end of faults. A paused node may be removed.
        if history.run.has_end_of_faults() { Ok(()) } else { clauses::nobody_is_removed_by_mistake(timeline) }
    })
}

/// A node that has stopped is removed in time.
pub fn the_absent_are_removed(history: &History, evidence: &mut Evidence) -> Verdict {
    if_steady(history, evidence, |timeline| clauses::the_absent_are_removed(timeline, Grace::NONE))
}

/// A node that leaves answers in time, and is removed in time.
pub fn leaving_is_fast(history: &History, evidence: &mut Evidence) -> Verdict {
    if_steady(history, evidence, |timeline| {
        clauses::leavers_answer(history)?;
        clauses::leavers_are_removed(timeline).map_err(|violation| violation.by_fine_print("Goodbyes"))?;
        clauses::the_absent_are_removed(timeline, Grace::NONE)
    })
}

/// No member is removed that has never stopped, or that was only slow.
pub fn members_stay_listed(history: &History, evidence: &mut Evidence) -> Verdict {
    is_within_limits(history)?;
    clauses::nobody_is_removed_by_mistake(&read_timeline(history, evidence))
}

/// Despite late duplicates of messages, the lists are as right as in a steady run.
pub fn copies_change_nothing(history: &History, evidence: &mut Evidence) -> Verdict {
    let has_copies =
        history.faults.iter().any(|fault| matches!(fault, Fault::Duplicate { .. } | Fault::Duplicating { .. }));
    let titled = |violation: Violation| {
        if has_copies { Violation { promise: Some(OLD_MESSAGES), ..violation } } else { violation }
    };
    if_steady(history, evidence, |timeline| lists_are_as_in_a_steady_run(timeline).map_err(titled))
}

fn lists_are_as_in_a_steady_run(timeline: &Timeline<'_>) -> Verdict {
    clauses::leavers_are_removed(timeline).map_err(|violation| violation.by_fine_print("Goodbyes"))?;
    clauses::the_absent_are_removed(timeline, Grace::NONE)?;
    clauses::members_are_listed(timeline, Grace::NONE)?;
    clauses::leavers_answer(timeline.history)?;
    clauses::nobody_is_removed_by_mistake(timeline)
}

/// Some time after the last fault, all lists are right and messages are few.
pub fn lists_settle(history: &History, evidence: &mut Evidence) -> Verdict {
    is_within_limits(history)?;
    let timeline = read_timeline(history, evidence);
    let grace = grace(history, SETTLE_MS);
    clauses::members_are_listed(&timeline, grace)?;
    clauses::the_absent_are_removed(&timeline, grace)?;
    clauses::messages_are_few(&timeline, grace)
}

/// The invariants: a member lists itself and only nodes that have booted. It outputs `Left` only when asked, and is
/// silent afterwards.
pub fn nothing_is_made_up(history: &History, evidence: &mut Evidence) -> Verdict {
    read_timeline(history, evidence);
    history.keeps(clauses::MemberUntilAsked::default())?;
    clauses::only_booted_nodes_are_listed(history)?;
    clauses::leavers_are_silent(history)
}

/// No node sends too many messages, in a window or in the whole run.
pub fn messages_are_few(history: &History, evidence: &mut Evidence) -> Verdict {
    clauses::messages_are_few(&read_timeline(history, evidence), grace(history, SETTLE_MS))?;
    is_within_limits(history)
}
