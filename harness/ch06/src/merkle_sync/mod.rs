//! **Finding the difference.** Replicas of a large table find the few keys in which they differ, and send little else.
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
use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::processes::evidence::{CUT_OFF, DUPLICATED, LOST, RESTARTED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::look;
use sim::Local;

use contract::{LATE_MS, LONGEST_MS};
use rules::{ANSWERED, LEARNT, REMOVED, REPAIRED};
use scenarios::{of, patterned, small, without_crashes};
use world::Syncing;

pub use contract::{Answer, Config, Entry, MerkleSync, Request, Table};

/// The exercise, with `N` as the replicas.
pub fn exercise<N: MerkleSync>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every replica in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that each process of the remote exercise runs, with `N` as every replica.
pub fn serve<N: MerkleSync>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: MerkleSync>(configs: Vec<Config>) -> Local<Syncing, N> {
    Local::new(configs, |_| ())
}

fn with(nodes: Nodes<Syncing>) -> Exercise {
    Exercise::from_node_table("ch06", "merkle_sync", nodes, table(nodes), world::playground())
}

// The checks under which scenarios of other promises count.
const CRASHES: &str = "the_earlier_promises_hold_through_crashes";
const LIMITS: &str = "every_promise_holds_at_the_limits";

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// The `numbered` scenarios share indices like the arms of a `match`: tokens contain those, so they never change. A
/// new scenario says how many `runs` it has. A scenario with the faults of a later stage counts `under` that stage's
/// check.
#[rustfmt::skip]
fn table(nodes: Nodes<Syncing>) -> Vec<Spec<Clients<Syncing>>> {
    let promise = promise::<Clients<Syncing>>;
    // The runs that have this place in each round of so many.
    let turn = |place: u64, round: u64| when(move |index| index % round == place);
    let allowed = Allowed { delay_ms: LATE_MS, pause_ms: 0, ..Allowed::within(LONGEST_MS) };
    vec![
        promise(rules::ALONE, rules::answers_alone, &[ANSWERED])
            .random("rewrites", runs(6), of(scenarios::rewrites))
            .numbered(8)
            .random("anything", 0.., of(scenarios::anything)).under(CRASHES)
            .played(),

        promise(rules::NEVER_BACK, rules::sound, &[LEARNT, DUPLICATED])
            .random("old_messages", runs(16), without_crashes(scenarios::old_messages))
            .numbered(16)
            .random("old_messages_and_crashes", 0.., of(scenarios::old_messages)).under(CRASHES)
            .played_by(rules::safe),

        promise("a_removed_key_stays_removed", rules::agree, &[REMOVED, CUT_OFF])
            .random("removals", runs(8), without_crashes(scenarios::removals))
            .numbered(8)
            .random("removals_and_crashes", 0.., of(scenarios::removals)).under(CRASHES),

        promise("a_crash_loses_no_write", rules::agree, &[ANSWERED, RESTARTED])
            .numbered(48)
            .random("long_log", turn(0, 6), of(|index, it| scenarios::long_log(index / 6, it)))
            .random("repeated_writes", turn(1, 6), of(scenarios::repeated_writes))
            .random("twin_writes", turn(2, 6), of(scenarios::twin_writes))
            .random("long_uptime", turn(3, 6), of(|index, it| scenarios::long_uptime(index / 6, it)))
            .random("twins_of_the_backup", turn(4, 6), of(|index, it| scenarios::twins_of_the_backup(index / 6, it)))
            .random("any_crashes", 0.., of(scenarios::any_crashes))
            .search("crashes", look(nodes, small::crashes, small::rule))
            .extremes(&allowed, Counts::USUAL).under(LIMITS)
            .triggered(&allowed, 100, Schedules::Own).under(LIMITS)
            .played_by(rules::safe_after_a_crash),

        promise(rules::AGREE, rules::agree, &[REPAIRED, CUT_OFF])
            .numbered(194)
            .scripted("recurring_faults", 188.., of(|index, it| scenarios::recurring_faults(index - 188, it)))
                .under(LIMITS)
            .scripted("at_edge", 176.., of(|index, it| scenarios::at_edge(index - 176, it)))
            .scripted("dozens_differ", [128, 144, 160], of(|index, it| scenarios::many_differences(index / 16, it)))
            .scripted("many_differences", turn(0, 16), of(|index, it| scenarios::many_differences(index / 16, it)))
                .under(LIMITS)
            .scripted("endless_writes", turn(1, 16), of(scenarios::endless_writes))
            .scripted("late_write", turn(2, 16), of(|index, it| scenarios::late_write(index / 16, it)))
            .random("survivors", when(|index| matches!(index % 16, 3 | 4)),
                of(|index, it| scenarios::survivors(index / 16 * 2 + index % 2, it))).under(CRASHES)
            .random("anything", turn(5, 16), of(scenarios::anything)).under(CRASHES)
            .scripted("long_partition", turn(6, 16), of(|index, it| scenarios::long_partition(index / 16, it)))
            .random("one_difference", 0..,
                of(|index, it| scenarios::one_difference(index / 16 * 9 + index % 16 - 7, it)))
            .random("bad_links", runs(12), without_crashes(scenarios::anything))
            .search("partitions", look(nodes, small::partitions, small::rule))
            .search("late", look(nodes, small::late, small::rule)),

        promise("a_repair_costs_what_differs", rules::cheap_repair, &[REPAIRED])
            .numbered(59)
            .random("large_tables", 0..9, of(scenarios::large_tables))
            .random("few_writes", 9..36, of(scenarios::few_writes))
            .scripted("series_of_writes", 36..51,
                of(|index, it| patterned(index, scenarios::series_of_writes(index - 36, it))))
            .scripted("near_a_full_exchange", 51.., of(|index, it| scenarios::near_a_full_exchange(index - 51, it))),

        promise("equal_replicas_say_little", rules::say_little, &[REPAIRED])
            .numbered(18)
            .random("idle", 0..8, of(scenarios::idle))
            .scripted("nothing_new", 8..12, of(|index, it| scenarios::nothing_new(index - 8, it)))
            .scripted("recurring_faults", 12.., of(|index, it| scenarios::idle_after_recurring_faults(index - 12, it)))
                .under(LIMITS),

        promise(rules::SHOWS, rules::sound, &[ANSWERED])
            .random("rewrites", runs(9), of(scenarios::rewrites)),

        gathered(CRASHES, &[REPAIRED, RESTARTED, LOST]),
        gathered(LIMITS, &[REPAIRED]),
    ]
}
