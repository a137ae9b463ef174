//! **No answer before its question.** Nodes that deliver each message after its causes, and wait for nothing else.
//!
//! A *message* is what a node, its origin, is asked to broadcast (`Fact::Request`), and what nodes deliver
//! (`Fact::Output`). Its *causes* are the messages that its origin had delivered before it. *Packets* are what nodes send
//! each other.
//!
//! - [`contract`]: what you implement ([`CausalBroadcast`]), the request ([`Broadcast`]) and your output
//!   ([`Delivered`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: how the nodes are run, and the playground.

pub mod contract;
mod rules;
mod scenarios;
#[cfg(test)]
mod tests;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::exercise::table::Check;
use harness::play::Deadline;
use harness::processes::evidence::{CRASHED, CUT_OFF, DUPLICATED, LOST, OVERTAKEN};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use harness::processes::{Clients, Nodes};
use search::{SharedSearch, exhaustive};

use rules::deliveries::{AtOnce, Deliveries, Part};
use rules::{CAUSE_ELSEWHERE, FROM_CRASHED_ORIGIN, REACHED, REPAIRED, SECOND_MESSAGE};
use scenarios::{crashes, general, losses, ordering, ordinary, small};
use world::Broadcasting;

pub use contract::{
    Broadcast, CausalBroadcast, Delivered, MAX_DELAY_MS, MAX_NODES, MAX_REQUESTS, MAX_RUN_MS, REPAIR_MS, WAIT_MS,
};

harness::node_exercise! {
    workload: Broadcasting,
    node: N,
    view: |_| (),
    exercise: assemble,
    for<N> where N: CausalBroadcast
}

/// The types that a schedule of this exercise contains, for a test with [`sim()`].
pub mod schedule {
    pub use super::world::Ask;
}

fn assemble(nodes: Nodes<Broadcasting>) -> Exercise {
    // The file fixes the indices of the runs, because replay tokens depend on them.
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch03", "causal_broadcast", nodes, table, world::playground())
}

// The promises that are named in more than one place.
const AT_ONCE: &str = "the_origin_delivers_at_once";
const ONCE: &str = "a_message_is_delivered_once";
const ORIGIN_ORDER: &str = "messages_of_one_origin_keep_their_order";
const CAUSES_FIRST: &str = "no_answer_comes_before_its_question";
const NO_OTHER_WAITING: &str = "a_message_waits_only_for_its_causes";
const REPAIR: &str = "what_was_lost_is_repaired";
const ALL_OR_NONE: &str = "all_survivors_deliver_or_none";
const BUDGET: &str = "packets_stay_within_the_budget";

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
///
/// A bug that breaks one promise may need the faults that another promise is about. So every promise gets every cheap
/// scenario, and more runs of those that matter most to it.
#[rustfmt::skip]
fn table(nodes: Nodes<Broadcasting>) -> Table<Broadcasting> {
    // Three promises share this search, and `about` selects the part of the monitor that each one reports.
    let late = SharedSearch::new(nodes, small::late, || Deliveries::of(Part::All));
    vec![
        promise(AT_ONCE, rules::at_once, &[REACHED])
            .random("chain", runs(1), ordering::chain)
            .scripted("blink", runs(1), losses::brief_loss)
            .scripted("fault_free", runs(1), general::fault_free)
            .random("echoes", runs(1), general::duplicates)
            .scripted("long_cut", runs(1), losses::long_partition)
            .search("two_requests", exhaustive(nodes, small::requests, AtOnce::default)),

        promise(ONCE, rules::once, &[REACHED, DUPLICATED])
            .invariant()
            .random("chain", runs(4), ordering::chain)
            .scripted("blink", runs(1), losses::brief_loss)
            .scripted("fault_free", runs(1), general::fault_free)
            .random("echoes", runs(11), general::duplicates)
            .scripted("long_cut", runs(4), losses::long_partition)
            .random("bad_links", runs(3), general::bad_links)
            .search("late", late.about(|| Deliveries::of(Part::Once))),

        promise(ORIGIN_ORDER, rules::in_order, &[SECOND_MESSAGE, OVERTAKEN])
            .invariant()
            .scripted("overtaken", runs(3), ordering::overtaken)
            .random("chain", runs(1), ordering::chain)
            .scripted("blink", runs(1), losses::brief_loss)
            .scripted("fault_free", runs(1), general::fault_free)
            .random("echoes", runs(1), general::duplicates)
            .scripted("long_cut", runs(1), losses::long_partition)
            .random("bad_links", runs(3), general::bad_links)
            .search("late", late.about(|| Deliveries::of(Part::SameOrigin))),

        promise(CAUSES_FIRST, rules::causes_first, &[CAUSE_ELSEWHERE, OVERTAKEN, CUT_OFF])
            .invariant()
            .random("chain", runs(16), ordering::chain)
            .scripted("blink", runs(1), losses::brief_loss)
            .scripted("fault_free", runs(1), general::fault_free)
            .random("echoes", runs(6), general::duplicates)
            .scripted("long_cut", runs(1), losses::long_partition)
            .random("held_back", runs(3), ordering::held_back)
            .random("bad_links", runs(4), general::bad_links)
            .search("late", late.about(|| Deliveries::of(Part::Causes))),

        promise(NO_OTHER_WAITING, rules::no_other_waiting, &[CAUSE_ELSEWHERE, CUT_OFF])
            .random("chain", runs(16), ordering::chain)
            .scripted("blink", runs(1), losses::brief_loss)
            .scripted("fault_free", runs(6), general::fault_free)
            .random("echoes", runs(1), general::duplicates)
            .scripted("long_cut", runs(5), losses::long_partition)
            .random("held_back", runs(6), ordering::held_back)
            .random("bad_links", runs(3), general::bad_links),

        promise(REPAIR, rules::repaired, &[REPAIRED, LOST])
            .eventually(Deadline::within_ms(REPAIR_MS), rules::repaired_in_a_play)
            .random("chain", runs(1), ordering::chain)
            .scripted("blink", runs(7), losses::brief_loss)
            .scripted("fault_free", runs(1), general::fault_free)
            .random("echoes", runs(1), general::duplicates)
            .scripted("long_cut", runs(7), losses::long_partition)
            .scripted("unheard", runs(7), losses::unheard)
            .scripted("steady_talk", runs(1), losses::steady_talk)
            .random("bad_links", runs(4), general::bad_links)
            .requests_before_timers(ordinary::REQUESTS, 12),

        promise(ALL_OR_NONE, rules::all_or_none, &[FROM_CRASHED_ORIGIN, CRASHED])
            .random("chain", runs(1), ordering::chain)
            .random("trouble", runs(1), general::bad_links_and_crashes)
            .scripted("blink", runs(1), losses::brief_loss)
            .scripted("fault_free", runs(1), general::fault_free)
            .random("stuck", runs(16), ordering::stuck)
            .random("heirs", runs(31), crashes::crashing_relays)
            .random("echoes", runs(1), general::duplicates)
            .scripted("long_cut", runs(1), losses::long_partition)
            .scripted("halfway", runs(16), crashes::halfway)
            .scripted("alone", runs(1), losses::alone)
            .scripted("busy", runs(1), losses::busy)
            .scripted("left_out", runs(2), crashes::left_out),

        promise(BUDGET, rules::within_budget, &[REPAIRED])
            .random("chain", runs(1), ordering::chain)
            .scripted("blink", runs(1), losses::brief_loss)
            .scripted("fault_free", runs(10), general::fault_free)
            .random("echoes", runs(1), general::duplicates)
            .scripted("long_cut", runs(1), losses::long_partition)
            .scripted("blackout", runs(1), losses::blackout)
            .scripted("unheard", runs(4), losses::unheard)
            .random("bad_links", runs(2), general::bad_links),

        through_crashes(),
        at_the_limits(),
    ]
}

/// The check that tests the promises while nodes crash. [`ALL_OR_NONE`] is about crashes, so its own check has those.
#[rustfmt::skip]
fn through_crashes() -> Check<Clients<Broadcasting>> {
    check("the_earlier_promises_hold_through_crashes", &[REACHED, CRASHED])
        .testing(AT_ONCE)
            .random("trouble", runs(1), general::bad_links_and_crashes)
            .random("stuck", runs(1), ordering::stuck)
            .random("heirs", runs(1), crashes::crashing_relays)
            .scripted("halfway", runs(1), crashes::halfway)
            .scripted("alone", runs(1), losses::alone)
            .scripted("busy", runs(1), losses::busy)
        .testing(ONCE)
            .random("trouble", runs(4), general::bad_links_and_crashes)
            .random("stuck", runs(1), ordering::stuck)
            .random("heirs", runs(4), crashes::crashing_relays)
            .scripted("halfway", runs(1), crashes::halfway)
            .scripted("alone", runs(1), losses::alone)
            .scripted("busy", runs(1), losses::busy)
        .testing(ORIGIN_ORDER)
            .random("trouble", runs(1), general::bad_links_and_crashes)
            .random("stuck", runs(1), ordering::stuck)
            .random("heirs", runs(1), crashes::crashing_relays)
            .scripted("halfway", runs(1), crashes::halfway)
            .scripted("alone", runs(1), losses::alone)
            .scripted("busy", runs(1), losses::busy)
        .testing(CAUSES_FIRST)
            .random("trouble", runs(11), general::bad_links_and_crashes)
            .random("stuck", runs(6), ordering::stuck)
            .random("heirs", runs(6), crashes::crashing_relays)
            .scripted("halfway", runs(1), crashes::halfway)
            .scripted("alone", runs(1), losses::alone)
            .scripted("busy", runs(1), losses::busy)
        .testing(NO_OTHER_WAITING)
            .random("trouble", runs(6), general::bad_links_and_crashes)
            .random("stuck", runs(11), ordering::stuck)
            .random("heirs", runs(1), crashes::crashing_relays)
            .scripted("halfway", runs(1), crashes::halfway)
            .scripted("alone", runs(1), losses::alone)
            .scripted("busy", runs(1), losses::busy)
        .testing(REPAIR)
            .random("trouble", runs(7), general::bad_links_and_crashes)
            .random("stuck", runs(7), ordering::stuck)
            .random("heirs", runs(1), crashes::crashing_relays)
            .scripted("halfway", runs(1), crashes::halfway)
            .scripted("alone", runs(13), losses::alone)
            .scripted("busy", runs(7), losses::busy)
        .testing(BUDGET)
            .random("trouble", runs(1), general::bad_links_and_crashes)
            .random("stuck", runs(1), ordering::stuck)
            .random("heirs", runs(1), crashes::crashing_relays)
            .scripted("halfway", runs(1), crashes::halfway)
            .scripted("alone", runs(9), losses::alone)
            .scripted("busy", runs(1), losses::busy)
}

/// The check that tests the promises with the most nodes, the most requests and the longest faults.
#[rustfmt::skip]
fn at_the_limits() -> Check<Clients<Broadcasting>> {
    // A node that crashes never restarts, so a crash has no length.
    let allowed = Allowed { delay_ms: MAX_DELAY_MS, pause_ms: 0, crashes: 0, ..Allowed::within(MAX_RUN_MS) };
    check("every_promise_holds_at_the_limits", &[REACHED])
        .testing(AT_ONCE)
            .scripted("crowd", runs(1), ordering::crowd)
            .scripted("straggler", runs(1), crashes::straggler)
            .scripted("long_life", runs(1), general::max_requests)
        .testing(ONCE)
            .scripted("crowd", runs(1), ordering::crowd)
            .scripted("straggler", runs(1), crashes::straggler)
            .scripted("long_life", runs(4), general::max_requests)
            .scripted("backlog", runs(1), crashes::backlog)
        .testing(ORIGIN_ORDER)
            .scripted("crowd", runs(1), ordering::crowd)
            .scripted("straggler", runs(1), crashes::straggler)
            .scripted("long_life", runs(1), general::max_requests)
        .testing(CAUSES_FIRST)
            .scripted("crowd", runs(1), ordering::crowd)
            .scripted("straggler", runs(1), crashes::straggler)
            .scripted("long_life", runs(1), general::max_requests)
            .scripted("burst", runs(1), ordering::burst)
            .scripted("backlog", runs(1), crashes::backlog)
        .testing(NO_OTHER_WAITING)
            .scripted("crowd", runs(1), ordering::crowd)
            .scripted("straggler", runs(1), crashes::straggler)
            .scripted("long_life", runs(1), general::max_requests)
            .scripted("burst", runs(1), ordering::burst)
            .scripted("lag", runs(1), ordering::lag)
            .steady_stream(ordinary::REQUESTS, 2)
            .scripted("backlog", runs(1), crashes::backlog)
        .testing(REPAIR)
            .scripted("crowd", runs(1), ordering::crowd)
            .scripted("straggler", runs(7), crashes::straggler)
            .scripted("long_life", runs(1), general::max_requests)
            .scripted("backlog", runs(1), crashes::backlog)
            .scripted("last_witness", runs(1), crashes::last_witness)
            .extremes(&allowed, Counts::USUAL)
            // 120 runs, each of which goes on until just past the deadline for a repair.
            .triggered(&allowed, 120, Schedules::Any(|_| contract::REPAIR_MS + 100))
            .outages_until_timers(&allowed, 12, Schedules::Any(|_| contract::REPAIR_MS + 100))
            .last_survivor(ordinary::CRASHES, 2)
        .testing(ALL_OR_NONE)
            .scripted("crowd", runs(1), ordering::crowd)
            .scripted("straggler", runs(15), crashes::straggler)
            .scripted("long_life", runs(1), general::max_requests)
            .scripted("backlog", runs(1), crashes::backlog)
            .scripted("last_witness", runs(1), crashes::last_witness)
        .testing(BUDGET)
            .scripted("crowd", runs(1), ordering::crowd)
            .scripted("straggler", runs(1), crashes::straggler)
            .scripted("long_life", runs(1), general::max_requests)
            .scripted("long_debt", runs(1), crashes::backlog_for_a_crashed_node)
            .scripted("halves", runs(1), losses::halves)
            .scripted("long_silence", runs(1), losses::long_silence)
}
