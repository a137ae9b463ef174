//! **Never the same id twice.** Nodes hand out ids without asking each other, whatever their clocks show and however
//! often they crash.
//!
//! - [`contract`]: what you implement ([`UniqueIds`]), the request ([`Generate`]) and your answer ([`Ids`]).
//! - this file: the table of checks, each with its rule, its evidence, its scenarios and its searches.
//! - `rules`: what must hold in every run.
//! - `scenarios`: the runs and the small clusters that the table names.
//! - `world`: how the nodes run in the simulated world, within which limits, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
#[cfg(test)]
mod tests;
mod world;

use harness::exercise::node_table::{Table, promise, runs, with_released_runs};
use harness::exercise::{Draw, Exercise};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{Limited, Nodes};
use search::exhaustive;

pub use contract::{
    Generate, Ids, LATEST_CLOCK_MS, MAX_COUNT, MAX_CRASHES, MAX_IDS, MAX_NODES, MAX_REQUESTS, MAX_RUN_MS, UniqueIds,
};
use rules::evidence::{AFTER_MANY_CRASHES, BURST, CLOCK_BACK, RESTART, RESTART_EARLIER, SECOND_ANSWER, TWO_NODES};
use rules::monitors::{Disjoint, Rising};
use rules::{all_promises, answered, disjoint, rising};
use scenarios::boundaries::{EACH_SIZE, EACH_SMALL_SIZE, EACH_SPAN, EACH_SPECIAL_TIME, full_blocks, special_times};
use scenarios::disturbances::Disturbance::{ClockBack, Restart, RestartEarlier, Tick};
use scenarios::{boundaries, bursts, long_runs, mixed, ordinary, small};
use world::{Generating, within_limits};

// The promises that are named in more than one place.
const AT_ONCE: &str = "every_request_is_answered_at_once";
const DISJOINT: &str = "no_two_nodes_hand_out_the_same_id";
const RISING: &str = "the_ids_of_a_node_go_up";
const CRASHES: &str = "a_crash_breaks_no_promise";

harness::node_exercise! {
    workload: Generating,
    node: N,
    view: |_| (),
    exercise: assemble,
    for<N> where N: UniqueIds
}

/// The types that a schedule of this exercise contains, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::Generate;
}

fn assemble(nodes: Nodes<Generating>) -> Exercise {
    // The file fixes the indices of the runs, because replay tokens depend on them.
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch03", "unique_ids", nodes, table, world::playground())
}

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
#[rustfmt::skip]
fn table(nodes: Nodes<Generating>) -> Table<Generating> {
    let restarts = |draw: &mut Draw| full_blocks(draw, Restart);
    let allowed_faults = Generating::LIMITS.allowed();
    vec![
        promise(AT_ONCE, answered, &[SECOND_ANSWER])
            .partial_invariant(|history, evidence| within_limits(answered, history, evidence))
            .needs_exact_times()
            .random("plain", runs(12), |draw| mixed::NO_FAULTS.schedule(draw))
            .scripted("small_blocks", runs(EACH_SMALL_SIZE), boundaries::small_blocks),

        promise(DISJOINT, disjoint, &[TWO_NODES])
            .partial_invariant(|history, evidence| within_limits(disjoint, history, evidence))
            .random("side_by_side", runs(24), |draw| mixed::ACROSS_NODES.schedule(draw)),

        promise(RISING, rising, &[SECOND_ANSWER])
            .partial_invariant(|history, evidence| within_limits(rising, history, evidence))
            .random("plain", runs(22), |draw| mixed::NO_FAULTS.schedule(draw)),

        // The other checks test all three promises together, under one kind of stress each.
        promise("a_burst_breaks_no_promise", all_promises, &[BURST])
            .random("full_blocks", runs(EACH_SIZE), |draw| full_blocks(draw, Tick))
            .scripted("most_requests", runs(1), bursts::max_requests)
            .scripted("most_ids", runs(1), bursts::max_ids)
            .scripted("most_nodes", runs(1), bursts::max_nodes)
            .testing(CRASHES)
                // Twice each of the nine sizes above 1,024. The indices in `released_runs.txt` select them.
                .scripted("large_blocks", runs(18), restarts),

        promise("a_wrong_clock_breaks_no_promise", all_promises, &[CLOCK_BACK])
            .scripted("full_blocks", runs(EACH_SIZE), |draw| full_blocks(draw, ClockBack))
            .scripted("landmarks", runs(EACH_SPECIAL_TIME), |draw| special_times(draw, Tick))
            .scripted("falls", runs(1), boundaries::huge_jumps_back)
            .random("wrong_clocks", runs(75), |draw| mixed::CLOCK_FAULTS.schedule(draw)),

        promise(CRASHES, all_promises, &[RESTART])
            .scripted("small_blocks", runs(2 * EACH_SMALL_SIZE), restarts)
            .random("crashes", runs(152), |draw| mixed::CRASHES.schedule(draw))
            .search("three_crashes", exhaustive(nodes, small::three_crashes, Rising::default))
            .restarts(&allowed_faults, 2, Schedules::Own)
            .last_survivor(ordinary::CRASHES, 2)
            .testing(DISJOINT)
                .search("five_nodes", exhaustive(nodes, small::five_nodes, Disjoint::default)),

        promise("a_crash_and_a_wrong_clock_break_no_promise", all_promises, &[RESTART_EARLIER])
            .scripted("full_blocks", runs(EACH_SIZE), |draw| full_blocks(draw, RestartEarlier))
            .scripted("horizons", runs(EACH_SPAN), boundaries::end_of_reserved_time)
            .scripted("landmarks", runs(EACH_SPECIAL_TIME), |draw| special_times(draw, Restart))
            .random("crashes_and_wrong_clocks", runs(202), |draw| mixed::ALL_FAULTS.schedule(draw))
            .testing(AT_ONCE)
                .random("reasons_to_wait", runs(22), |draw| mixed::REASONS_TO_WAIT.schedule(draw))
            .testing(DISJOINT)
                .random("nodes_drift_apart", runs(48), |draw| mixed::DIVERGENCE.schedule(draw)),

        promise("a_long_life_breaks_no_promise", all_promises, &[AFTER_MANY_CRASHES])
            .scripted("many_boots", runs(3), long_runs::many_boots)
            .scripted("steady_requests", runs(1), long_runs::steady_requests)
            .scripted("all_ids_at_once", runs(1), long_runs::all_ids_at_once)
            .scripted("clock_stands", runs(1), long_runs::frozen_clock)
            .scripted("rare_boot", runs(1), long_runs::crash_in_a_rare_boot)
            .scripted("rare_request", runs(5), long_runs::crash_in_a_rare_request)
            .scripted("carries", runs(3), long_runs::carries)
            .scripted("full_counters", runs(5), long_runs::full_counters)
            .random("unlucky", runs(17), long_runs::frequent_crashes)
            .testing(CRASHES)
                // These scenarios are shared by all exercises. The numbers count runs.
                .extremes(&allowed_faults, Counts::USUAL)
                .triggered(&allowed_faults, 8, Schedules::Own)
                .clock_resets(&allowed_faults, 8, Schedules::Own)
                .steady_stream(ordinary::REQUESTS, 2),
    ]
}
