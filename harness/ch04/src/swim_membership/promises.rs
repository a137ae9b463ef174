//! The promises, and how each one is checked against the history of a run.

use explore::{Evidence, Verdict};
use harness::exercise::{Judge, Promise};
use harness::processes::{Clients, evidence};

use super::contract::*;
use super::group::NEVER;
use super::rules::{self, Grace};
use super::schedules;
use super::timeline::{History, Timeline};

const ALL_LISTED: &str = "a node of a group of 8 lists all others";
const CRASH_NOTICED: &str = "a member removes a node that has crashed";
const LEAVE_NOTICED: &str = "a member removes a node that was asked to leave";
const LISTED_AGAIN: &str = "a member lists a node again after removing it";
const LEFT: &str = "a node outputs `Left`";

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Clients<Listing>>> {
    use evidence::{CUT_OFF, DUPLICATED, HELD_UP, LOST, RESTARTED};
    let promise = |name, schedules, draw, judge: Judge<History>, needs| Promise { name, schedules, needs, draw, judge };
    vec![
        promise("a_newcomer_is_listed_by_all", 30, schedules::joins, is_listed, &[ALL_LISTED]),
        promise("a_crashed_node_is_removed", 44, schedules::crashes, is_removed, &[CRASH_NOTICED]),
        promise("leaving_is_faster_than_crashing", 50, schedules::leaves, has_left, &[LEAVE_NOTICED, LEFT]),
        promise("a_slow_member_is_not_removed", 45, schedules::slowness, stays_listed, &[CRASH_NOTICED, LOST, HELD_UP]),
        promise(
            "a_node_that_comes_back_is_listed_again",
            36,
            schedules::returns,
            is_listed,
            &[LISTED_AGAIN, RESTARTED],
        ),
        promise("old_messages_change_nothing", 18, schedules::echoes, is_unchanged, &[CRASH_NOTICED, DUPLICATED]),
        promise("in_the_end_all_lists_are_right", 60, schedules::trouble, is_right, &[LISTED_AGAIN, CUT_OFF]),
        promise("nothing_is_made_up", 30, schedules::anything, is_not_made_up, &[LEFT, LISTED_AGAIN]),
        promise("few_messages_are_enough", 18, schedules::crowds, are_few, &[ALL_LISTED, CRASH_NOTICED]),
    ]
}

/// Reads the timeline of a run, and counts its evidence.
fn timeline<'a>(seen: &'a History, evidence: &mut Evidence) -> Timeline<'a> {
    let line = Timeline::of(seen);
    for (_, _, pair) in line.pairs() {
        evidence.count_many(LISTED_AGAIN, pair.listed.windows(2).filter(|two| two[0].removed.is_some()).count() as u64);
    }
    for absence in &line.absences {
        let mut listed = seen.nodes().flat_map(|by| &line.pair(by, absence.node).listed);
        if listed
            .any(|listed| listed.removed.is_some() && (absence.from_ms..absence.until_ms).contains(&listed.until_ms))
        {
            evidence.count(if absence.is_leave { LEAVE_NOTICED } else { CRASH_NOTICED });
        }
    }
    let lists_all = |by| seen.nodes().all(|of| !line.pair(by, of).listed.is_empty());
    evidence.count_many(ALL_LISTED, u64::from(seen.run.nodes == MOST_NODES && seen.nodes().any(lists_all)));
    evidence.count_many(LEFT, seen.answers().count() as u64);
    line
}

/// Judges a run whose members stop no faster than in a steady run. Shrinking can make them stop faster: if a request to
/// leave is taken away, the node is still a member when it is switched off.
fn if_steady(seen: &History, evidence: &mut Evidence, judge: impl Fn(&Timeline<'_>) -> Verdict) -> Verdict {
    seen.is_frugal()?;
    let line = timeline(seen, evidence);
    let mut stops = line.absences.windows(MOST_STOPS + 1);
    if stops.any(|stops| stops[MOST_STOPS].from_ms <= stops[0].from_ms + CRASH_MS) { Ok(()) } else { judge(&line) }
}

/// No grace in a steady run. In other runs, the rules hold from this long after the last fault.
fn grace(seen: &History, after_ms: u64) -> Grace {
    if seen.run.heal_ms == NEVER { Grace::NONE } else { Grace::after_faults(seen, after_ms) }
}

fn is_listed(seen: &History, evidence: &mut Evidence) -> Verdict {
    if_steady(seen, evidence, |line| {
        rules::members_are_listed(line, grace(seen, JOIN_MS))?;
        // A paused node may be removed.
        if seen.run.heal_ms == NEVER { rules::nobody_is_removed_by_mistake(line) } else { Ok(()) }
    })
}

fn is_removed(seen: &History, evidence: &mut Evidence) -> Verdict {
    if_steady(seen, evidence, |line| rules::the_absent_are_removed(line, Grace::NONE))
}

fn has_left(seen: &History, evidence: &mut Evidence) -> Verdict {
    if_steady(seen, evidence, |line| {
        rules::leavers_answer(seen)?;
        rules::leavers_are_removed(line)?;
        rules::the_absent_are_removed(line, Grace::NONE)
    })
}

fn stays_listed(seen: &History, evidence: &mut Evidence) -> Verdict {
    seen.is_frugal()?;
    rules::nobody_is_removed_by_mistake(&timeline(seen, evidence))
}

fn is_unchanged(seen: &History, evidence: &mut Evidence) -> Verdict {
    if_steady(seen, evidence, |line| {
        rules::leavers_are_removed(line)?;
        rules::the_absent_are_removed(line, Grace::NONE)?;
        rules::members_are_listed(line, Grace::NONE)?;
        rules::leavers_answer(seen)?;
        rules::nobody_is_removed_by_mistake(line)
    })
}

fn is_right(seen: &History, evidence: &mut Evidence) -> Verdict {
    seen.is_frugal()?;
    let (line, grace) = (timeline(seen, evidence), grace(seen, SETTLE_MS));
    rules::members_are_listed(&line, grace)?;
    rules::the_absent_are_removed(&line, grace)?;
    rules::messages_are_few(&line, grace)
}

fn is_not_made_up(seen: &History, evidence: &mut Evidence) -> Verdict {
    timeline(seen, evidence);
    seen.keeps(rules::Stays::default())?;
    rules::only_booted_nodes_are_listed(seen)?;
    rules::leavers_are_silent(seen)
}

fn are_few(seen: &History, evidence: &mut Evidence) -> Verdict {
    rules::messages_are_few(&timeline(seen, evidence), grace(seen, SETTLE_MS))?;
    seen.is_frugal()
}
