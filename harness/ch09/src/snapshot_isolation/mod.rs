//! **One moment for each reader.** A shard of a store whose transactions read the state of one moment, even while
//! others write, are slow or die.
//!
//! The store works like Percolator. A transaction is named by its start time. Its coordinator reads, locks the keys
//! that it writes, and commits the first of them (the *primary*) before the others. A *sweep* is garbage collection: it
//! tells the shards to forget old versions and finished transactions.
//!
//! - [`contract`]: what you implement ([`SnapshotIsolation`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold for all that clients are told, and what shards have to answer.
//! - `scenarios`: the transactions and the faults, and the small stores that are searched.
//! - `world`: the callers, which are the coordinators and the oracle; their messages; and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::Nodes;
use harness::processes::evidence::{DUPLICATED, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use search::{About, exhaustive};
use sim::Pair;

use rules::titles::{
    CRASHES, DEAD_STOP_NOBODY, ISOLATED, LATE_COPIES, NO_LOST_UPDATE, NO_NEEDLESS_WAIT, NO_PARTIAL_READS, NOT_REFUSED,
    READS, STAYS_ABORTED, YOUNG_SPARED,
};
use rules::{ABORTED, ALL_ANOMALIES, Isolated, LOCK_MET, READ, SWEPT};
use scenarios::late::{self, HistoryKind};
use scenarios::turns::{self, MaxAgeMs, Pauses};
use scenarios::{mixed, small, with_values_in_any_order, without_sweeps};
use world::Store;
use world::clients::ForbiddenAnswer;
use world::coordinators::Coordinators;
use world::messages::{Call, Shard};

pub use contract::{BYTES_EACH, LOCK_MS, Lock, PATIENCE_MS, SnapshotIsolation, Status, Time};

harness::node_exercise! {
    workload: Store,
    node: Pair<Coordinators, Shard<S>>,
    view: last_call,
    exercise: assemble,
    for<S> where S: SnapshotIsolation
}

/// The types of the requests in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::world::clients::{ClientRequest, Fate};
}

fn last_call<S: SnapshotIsolation>(node: &Pair<Coordinators, Shard<S>>) -> Option<Call> {
    if let Pair::Second(shard) = node { shard.call() } else { None }
}

fn assemble(nodes: Nodes<Store>) -> Exercise {
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch09", "snapshot_isolation", nodes, table, world::playground())
}

/// The checks of this exercise.
///
/// [`harness::exercise::table`] explains how to read the table. A *sweep* is a round of garbage collection, in which
/// the shards are told to `forget`.
#[rustfmt::skip]
fn table(nodes: Nodes<Store>) -> Table<Store> {
    // Exhaustive searches of a small store. Each names the anomalies and the answers that are violations: a lock of a
    // transaction that has ended (`Back`) or is `Forgotten`, or a decision that changes (`Revived`).
    let isolated =
        |store| exhaustive(nodes, store, || Isolated::forbidding(ALL_ANOMALIES, &[ForbiddenAnswer::Back]));
    let decided_once = |store| exhaustive(nodes, store, || Isolated::forbidding(&[], &[ForbiddenAnswer::Revived]));
    let stays_forgotten =
        |store| exhaustive(nodes, store, || Isolated::forbidding(&[], &[ForbiddenAnswer::Forgotten]));
    vec![
        promise(READS, rules::safety, &[READ])
            .random("no_lock_is_met", runs(4), turns::no_lock_is_met)
            .random("values_in_any_order", runs(4), |draw| with_values_in_any_order(turns::no_lock_is_met(draw))),

        promise(NOT_REFUSED, rules::not_refused, &[READ])
            .invariant()
            .needs_exact_times()
            .random("rivals", runs(4), mixed::writers_of_two_keys)
            .random("locks_at_once", runs(8), |draw| without_sweeps(turns::all_at_once(draw, MaxAgeMs(200))))
            .scripted("after_many_aborts", runs(2), turns::after_many_aborts),

        promise(NO_LOST_UPDATE, rules::no_lost_update, &[READ, ABORTED])
            .invariant()
            .random("locks_at_once", runs(8), |draw| without_sweeps(turns::all_at_once(draw, MaxAgeMs(200))))
            .random("writers_of_one_key", runs(6), mixed::writers_of_one_key)
            .random("writers_of_two_keys", runs(6), mixed::writers_of_two_keys),

        promise(NO_PARTIAL_READS, rules::consistent_snapshots, &[READ])
            .invariant()
            .random("one_writer_at_a_time", runs(6), turns::one_writer_at_a_time)
            // A reader commits or aborts a locked key according to the writer's status. This rule checks those
            // statuses.
            .testing(DEAD_STOP_NOBODY)
                .random("one_writer_at_a_time", runs(2), turns::one_writer_at_a_time),

        promise(STAYS_ABORTED, rules::stays_aborted, &[READ, ABORTED])
            .invariant()
            .random("deaths", runs(12), |draw| without_sweeps(mixed::deaths_and_sweeps(draw))),

        promise(NO_NEEDLESS_WAIT, rules::no_needless_wait, &[READ, LOCK_MET])
            .invariant()
            .needs_exact_times()
            .random("one_writer_at_a_time", runs(4), turns::one_writer_at_a_time),

        promise(YOUNG_SPARED, rules::young_are_spared, &[READ, LOCK_MET])
            .invariant()
            .needs_exact_times()
            .random("nearly_too_slow", runs(20), |draw| turns::one_after_another(draw, Pauses::NearlyTooLong)),

        promise(DEAD_STOP_NOBODY, rules::nobody_waits_long, &[READ, LOCK_MET])
            .partial_invariant(rules::old_are_aborted)
            .needs_exact_times()
            .random("many_die", runs(20), mixed::many_die),

        promise(CRASHES, rules::safety, &[READ, RESTARTED])
            .random("crashes", runs(16), |draw| without_sweeps(mixed::crashes_and_sweeps(draw)))
            .search("write_and_read", isolated(|| small::write_and_read(About::Crashes)))
            .extreme("status_before_the_lock", 2, |draw, _| late::status_before_the_lock(draw)),

        promise(LATE_COPIES, rules::nothing_comes_back, &[READ, ABORTED, DUPLICATED])
            .random("copies", runs(12), |draw| without_sweeps(late::late_copies(draw)))
            .search("lock_after_abort", decided_once(small::lock_after_abort)),

        promise("what_is_old_is_forgotten", rules::disks_are_small, &[READ, SWEPT])
            .scripted("long_read", runs(1), |draw| late::long_history(draw, HistoryKind::LongRead))
            .scripted("many_keys", runs(1), |draw| late::long_history(draw, HistoryKind::ManyKeys))
            .scripted("only_aborts", runs(2), |draw| late::long_history(draw, HistoryKind::OnlyAborts))
            .random("many_transactions", runs(2), |draw| late::long_history(draw, HistoryKind::Mixed))
            .extreme("scattered_aborts", 1, |draw, _| late::scattered_aborts(draw)),

        promise(ISOLATED, rules::isolated_and_answered, &[READ, ABORTED, RESTARTED])
            .partial_invariant(rules::safety)
            .random("any_faults", runs(60), mixed::any_faults)
            .random("values_in_any_order", runs(8), |draw| with_values_in_any_order(mixed::any_faults(draw))),

        check("the_earlier_promises_hold_whoever_dies", &[READ])
            .testing(READS)
                .random("one_after_another", runs(9), |draw| turns::one_after_another(draw, Pauses::None))
            .testing(NOT_REFUSED)
                .random("one_after_another", runs(8), |draw| turns::one_after_another(draw, Pauses::Short))
            .testing(NO_PARTIAL_READS)
                .random("some_die", runs(20), mixed::some_die)
            .testing(NO_NEEDLESS_WAIT)
                .random("slow_coordinators", runs(10), mixed::slow_coordinators),

        check("every_promise_holds_in_hard_runs", &[READ, ABORTED, SWEPT, DUPLICATED, RESTARTED])
            .testing(READS)
                .scripted("similar_keys", runs(1), turns::similar_keys)
            .testing(NOT_REFUSED)
                .scripted("similar_keys", runs(2), turns::similar_keys)
                .random("all_at_once", runs(12), |draw| turns::all_at_once(draw, MaxAgeMs(300)))
            .testing(NO_LOST_UPDATE)
                .random("a_minute_apart", runs(6), |draw| turns::all_at_once(draw, MaxAgeMs(60_000)))
                .random("all_at_once", runs(18), |draw| turns::all_at_once(draw, MaxAgeMs(1_500)))
                .search("two_writers", isolated(small::two_writers))
            .testing(NO_PARTIAL_READS)
                .random("all_at_once", runs(10), |draw| turns::all_at_once(draw, MaxAgeMs(1_000)))
                .search("write_and_read", isolated(|| small::write_and_read(About::Partitions)))
            .testing(STAYS_ABORTED)
                .random("deaths_and_sweeps", runs(30), mixed::deaths_and_sweeps)
                .search("slow_writer", decided_once(small::slow_writer))
            .testing(CRASHES)
                .random("crashes_and_sweeps", runs(40), mixed::crashes_and_sweeps)
                .search("crash_in_a_sweep", isolated(small::crash_in_a_sweep))
            .testing(LATE_COPIES)
                .scripted("status_of_the_forgotten", runs(5), late::status_of_the_forgotten)
                .scripted("a_day_later", runs(5), late::a_day_later)
                .random("copies_and_sweeps", runs(30), late::late_copies)
                .search("late_lock", decided_once(small::late_lock))
                .search("lock_after_crash", decided_once(small::lock_after_crash))
                .search("lock_after_sweep", stays_forgotten(small::lock_after_sweep))
            .testing(ISOLATED)
                // Scenarios that all exercises share. The numbers count runs.
                .extremes(&scenarios::allowed(), Counts::USUAL)
                .triggered(&scenarios::allowed(), 52, Schedules::Own)
                .outages_until_timers(&scenarios::allowed(), 6, Schedules::Own)
                .restarts(&scenarios::allowed(), 3, Schedules::Own)
                .late_duplicates(&scenarios::allowed(), 8, Schedules::Own)
                .steady_stream(scenarios::ordinary::STREAM, 2)
                .second_key(scenarios::ordinary::REQUESTS, 2)
                .alternating_keys(scenarios::ordinary::REQUESTS, 2),
    ]
}
