//! **Who is in charge?** Nodes that agree on a live leader in the end, through crashes, partitions and restarts.
//!
//! - [`contract`]: what you implement ([`LeaderElection`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs.
//! - `world`: how the nodes are run, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs};
use harness::processes::Nodes;
use harness::processes::evidence::{CLOCK, CUT_OFF, HELD_UP, LOST, RESTARTED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;

pub use contract::{
    ELECTION_MS, LeaderElection, MAX_CRASHES, MAX_FEW_NODES, MAX_MESSAGES_PER_NODE, MAX_MESSAGES_PER_SECOND, MAX_NODES,
    MAX_RUN_MS, UNSTABLE_CRASHES, WINDOW_MS,
};
use rules::{AGREED, LEADER_CRASHED, TWO_LEADERS};
use world::Electing;

harness::node_exercise! {
    workload: Electing,
    node: N,
    view: N::leader,
    exercise: assemble,
    for<N> where N: LeaderElection
}

/// The types of a schedule's requests and settings, for a test with [`sim()`]. This exercise has none.
pub mod schedule {}

fn assemble(nodes: Nodes<Electing>) -> Exercise {
    Exercise::from_node_table("ch04", "leader_election", nodes, table(), world::playground())
}

// The promises that are named in more than one place.
const SAME_LEADER: &str = "all_nodes_name_the_same_leader_in_time";
const REPLACED: &str = "a_crashed_leader_is_replaced";
const STAYS: &str = "the_leader_stays_while_nothing_is_wrong";
const EACH_SIDE: &str = "each_side_of_a_partition_has_a_leader";
const RECOVERY: &str = "all_nodes_agree_after_the_last_fault";
const UNSTABLE: &str = "a_node_that_keeps_restarting_does_not_lead";
const FEW_MESSAGES: &str = "few_messages_are_enough";

/// Every check, with its rule, the evidence that it needs, and its scenarios.
///
/// [`harness::exercise::table`] explains the notation.
#[rustfmt::skip]
fn table() -> Table<Electing> {
    let any_faults = Allowed { crashes: MAX_CRASHES, ..Allowed::within(MAX_RUN_MS) };
    vec![
        promise(SAME_LEADER, rules::after_each_change, &[AGREED])
            .partial_invariant(rules::after_the_last_fault)
            .needs_exact_times()
            .random("no_faults", runs(8), scenarios::no_faults),

        promise(REPLACED, rules::after_each_change, &[AGREED, LEADER_CRASHED])
            .eventually(rules::AFTER_CRASHES, rules::after_the_last_fault)
            .random("one_after_another", runs(16), scenarios::one_after_another)
            .random("crashes_at_any_time", runs(40), scenarios::crashes_at_any_time),

        promise(STAYS, rules::after_each_change, &[AGREED, LEADER_CRASHED, CLOCK])
            .random("wrong_clocks", runs(20), scenarios::wrong_clocks),

        promise(EACH_SIDE, rules::after_each_change, &[TWO_LEADERS])
            .random("partitions", runs(40), scenarios::partitions),

        promise(RECOVERY, rules::after_the_last_fault, &[AGREED, CUT_OFF, HELD_UP, LOST])
            .random("one_fault", runs(24), scenarios::one_fault)
            .random("many_faults", runs(40), scenarios::many_faults),

        check("the_nodes_agree_after_restarts", &[AGREED, RESTARTED])
            .testing(SAME_LEADER)
                .random("restarts", runs(60), scenarios::restarts)
                .scripted("succession", runs(6), scenarios::succession)
            .testing(EACH_SIDE)
                .extreme("all_changes_among_few", 12, |draw, _| scenarios::all_changes_among_few(draw))
            .testing(RECOVERY)
                .triggered(&any_faults, 14, Schedules::Own)
                .outages_until_timers(&any_faults, 12, Schedules::Own)
                .restarts(&any_faults, 4, Schedules::Own),

        promise(UNSTABLE, rules::unstable_node_does_not_lead, &[AGREED, LEADER_CRASHED, RESTARTED])
            .eventually(rules::AFTER_RESTARTS_OF_ONE_NODE, rules::unstable_node_does_not_lead)
            .random("keeps_restarting", runs(40), scenarios::keeps_restarting)
            .timed("restarts_after_heartbeats", 6, scenarios::restarts_after_heartbeats)
            .extreme("restarts_at_the_start", 24, |draw, _| scenarios::restarts_at_the_start(draw)),

        promise(FEW_MESSAGES, rules::few_messages, &[AGREED, LEADER_CRASHED])
            .random("many_nodes", runs(12), scenarios::many_nodes),

        check("every_promise_holds_at_the_limits", &[AGREED, RESTARTED])
            .testing(STAYS)
                .scripted("longest_run", runs(2), scenarios::longest_run)
            .testing(UNSTABLE)
                .scripted("most_crashes", runs(6), scenarios::most_crashes)
            .testing(REPLACED)
                .scripted("many_partitions", runs(2), scenarios::many_partitions)
                .last_survivor(scenarios::CRASHES, 3)
            .testing(EACH_SIDE)
                .random("all_changes", runs(24), scenarios::all_changes)
            .testing(RECOVERY)
                .extremes(&any_faults, Counts { any_lengths: 4, ..Counts::USUAL })
                .clock_resets(&any_faults, 4, Schedules::Own)
                .in_turn(&any_faults, 1, scenarios::largest_cluster),
    ]
}
