//! **Finding the difference.** Replicas of a large table find the few keys in which they differ, and send little else.
//!
//! A *backup* is the table with which a replica starts: a part that all have in common, plus a few entries of its own.
//! *Twins* are two different entries for one key that a careless hash, log or comparison takes for the same. The
//! *victim* is the replica that gets most faults.
//!
//! - [`contract`]: what you implement ([`MerkleSync`]), its requests and its answers.
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: the backups and the requests of a run, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{self, check, promise, runs, with_released_runs};
use harness::processes::Nodes;
use harness::processes::evidence::{CUT_OFF, DUPLICATED, LOST, RESTARTED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use search::exhaustive;

use crate::luck::{self, CLOSE_CALL};
use rules::{ANSWERED, CHEAP_REPAIR, LEARNT, REMOVED, REPAIRED, SAY_LITTLE};
use scenarios::{convergence, crashes, of, small, traffic, without_crashes};
use world::Syncing;

pub use contract::{
    AGREED_MS, Answer, Config, DIFFERENCE_BYTES, Entry, HEADER_BYTES, IDLE_BYTES, LATE_MS, MAX_KEYS, MAX_RUN_MS,
    MAX_WRITES, MerkleSync, REPAIR_BYTES, Request, Table,
};

harness::node_exercise! {
    workload: Syncing,
    node: N,
    view: |_| (),
    exercise: assemble,
    for<N> where N: MerkleSync
}

/// The types of the requests and settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::Entry;
    pub use super::world::{Ask, Backups};
}

fn assemble(nodes: Nodes<Syncing>) -> Exercise {
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch06", "merkle_sync", nodes, table, world::playground())
}

// The promises that are named in more than one place.
const STAYS_REMOVED: &str = "a_removed_key_stays_removed";
const NO_WRITE_LOST: &str = "a_crash_loses_no_write";

/// The checks of this exercise.
///
/// [`harness::exercise::table`] explains the notation.
///
/// `of` turns a function that returns the parameters of a run into a scenario.
#[rustfmt::skip]
fn table(nodes: Nodes<Syncing>) -> node_table::Table<Syncing> {
    let allowed = Allowed { delay_ms: LATE_MS, pause_ms: 0, ..Allowed::within(MAX_RUN_MS) };
    vec![
        promise(rules::ALONE, rules::answers_alone, &[ANSWERED])
            .invariant()
            .random("rewrites", runs(6), of(convergence::rewrites)),

        promise(rules::NEVER_BACK, rules::safe_and_answered, &[LEARNT, DUPLICATED])
            .partial_invariant(rules::safe)
            .random("old_messages", runs(16), without_crashes(convergence::old_messages)),

        promise(STAYS_REMOVED, rules::agree, &[REMOVED, CUT_OFF])
            .random("removals", runs(8), without_crashes(convergence::removals)),

        promise(NO_WRITE_LOST, rules::agree, &[ANSWERED, RESTARTED])
            .partial_invariant(rules::safe_after_a_crash)
            .random("long_log", runs(8), of(crashes::long_log))
            .random("repeated_writes", runs(8), of(crashes::repeated_writes))
            .random("twin_writes", runs(8), of(crashes::twin_writes))
            .random("long_uptime", runs(8), of(crashes::long_uptime))
            .random("twins_of_the_backup", runs(8), of(crashes::twins_of_the_backup))
            .random("any_crashes", runs(8), of(crashes::any_crashes))
            .search("crashes", exhaustive(nodes, small::crashes, small::rule)),

        promise(rules::AGREE, rules::agree, &[REPAIRED, CUT_OFF])
            .eventually(rules::DEADLINE, rules::agree_in_a_play)
            .scripted("at_edge", runs(12), of(convergence::at_edge))
            .scripted("dozens_differ", runs(3), of(convergence::dozens_differ))
            .scripted("endless_writes", runs(11), of(convergence::endless_writes))
            .scripted("late_write", runs(11), of(convergence::late_write))
            .scripted("long_partition", runs(11), of(convergence::long_partition))
            .random("one_difference", runs(99), of(convergence::one_difference))
            .random("bad_links", runs(12), without_crashes(convergence::anything))
            .search("partitions", exhaustive(nodes, small::partitions, small::rule))
            .repeated_if(CLOSE_CALL, "luck", luck::RUNS, |_| scenarios::race())
            .search("late", exhaustive(nodes, small::late, small::rule)),

        promise(CHEAP_REPAIR, rules::cheap_repair, &[REPAIRED])
            .random("large_tables", runs(9), of(traffic::large_tables))
            .random("few_writes", runs(27), of(traffic::few_writes))
            .scripted("series_of_writes", runs(15), of(traffic::series_of_writes))
            .scripted("near_a_full_exchange", runs(8), of(traffic::near_a_full_exchange)),

        promise(SAY_LITTLE, rules::say_little, &[REPAIRED])
            .random("idle", runs(8), of(traffic::idle))
            .scripted("nothing_new", runs(4), of(traffic::nothing_new)),

        promise(rules::SHOWS, rules::safe_and_answered, &[ANSWERED])
            .random("rewrites", runs(9), of(convergence::rewrites)),

        check("the_earlier_promises_hold_through_crashes", &[REPAIRED, RESTARTED, LOST])
            .testing(rules::ALONE)
                .random("anything", runs(8), of(convergence::anything))
            .testing(rules::NEVER_BACK)
                .random("old_messages_and_crashes", runs(16), of(convergence::old_messages))
            .testing(STAYS_REMOVED)
                .random("removals_and_crashes", runs(8), of(convergence::removals))
            .testing(rules::AGREE)
                .random("survivors", runs(22), of(convergence::survivors))
                .random("anything", runs(11), of(convergence::anything)),

        check("every_promise_holds_at_the_limits", &[REPAIRED])
            .testing(NO_WRITE_LOST)
                .extremes(&allowed, Counts::USUAL)
                .triggered(&allowed, 100, Schedules::Own)
                .outages_until_timers(&allowed, 12, Schedules::Own)
                .clock_resets(&allowed, 8, Schedules::Own)
                .restarts(&allowed, 4, Schedules::Own)
            .testing(rules::AGREE)
                .scripted("recurring_faults", runs(6), of(convergence::recurring_faults))
                .scripted("many_differences", runs(8), of(convergence::many_differences))
                .second_key(scenarios::ordinary::REQUESTS, 4)
                .alternating_keys(scenarios::ordinary::REQUESTS, 2)
                .steady_stream(scenarios::ordinary::STREAM, 2)
                .last_survivor(scenarios::ordinary::CRASHES, 2)
            .testing(SAY_LITTLE)
                .scripted("recurring_faults", runs(6), of(traffic::idle_after_recurring_faults)),
    ]
}
