//! **A primary and its backup.** Two servers hold a store, and a view service that is sometimes wrong says which two.
//!
//! - [`contract`]: what you implement ([`PrimaryBackup`]), hear ([`Input`]) and answer ([`Answer`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: what clients and the view service do, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::Nodes;
use harness::processes::evidence::{CUT_OFF, DUPLICATED, OVERTAKEN, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use search::{About, exhaustive};

use rules::{ALONE, LinearizableWithViews, PAIRED, READ, REPLACED, RETRIED, TAKEN_OVER, linearizable, serves};
use scenarios::faults::FaultKind::{self, Crash, Duplicate, Late, Lost, Replaced, Slow, StaleView};
use scenarios::faults::Pace::{Any, Busy, Long, Unhurried};
use scenarios::rounds::{FaultMix, rounds};
use scenarios::views::{SAME_PRIMARY, TAKEOVERS, TAKEOVERS_AND_CRASHES};
use scenarios::{limits, narrow, small, views};
use world::{Ready, Replicating};

pub use contract::{
    ANSWER_MS, Answer, CLIENTS, COPIES, FAULTS_MS, Input, NARROW_BYTES_PER_S, Outcome, PrimaryBackup, READY_MS,
    REQUESTS, RUN_MS, VIEWS, View, WRITTEN_BYTES,
};
pub use store::{Operation, Request, RequestId};

harness::node_exercise! {
    workload: Replicating,
    node: S,
    view: |server| Ready(server.ready()),
    exercise: assemble,
    for<S> where S: PrimaryBackup
}

/// The types of the requests and the settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::View;
    pub use super::world::{Action, Settings};
    pub use store::{Operation, Request, RequestId};
}

fn assemble(nodes: Nodes<Replicating>) -> Exercise {
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch05", "primary_backup", nodes, table, world::playground())
}

// The promises that are named in more than one place.
const SERVES_ALONE: &str = "a_primary_without_a_backup_serves_alone";
const SERVES_WITH_A_BACKUP: &str = "a_primary_with_a_backup_serves";
const NEW_VIEW: &str = "a_new_view_serves_in_time";
const REPLACED_PRIMARY: &str = "a_replaced_primary_gives_no_wrong_answer";
const RETRIES: &str = "retries_and_late_copies_change_nothing";
const ANY_HISTORY: &str = "every_history_is_linearizable";
const RECOVERY: &str = "it_serves_again_after_the_last_fault";

/// The checks of this exercise.
///
/// [`harness::exercise::table`] explains the notation.
#[rustfmt::skip]
fn table(nodes: Nodes<Replicating>) -> Table<Replicating> {
    const ALL_FAULTS: &[FaultKind] = &[Crash, Lost, Late, Duplicate, StaleView, Replaced, Slow];
    // The numbers of runs of the scenarios that all exercises share.
    const TRIGGERED_RUNS: u64 = 100;
    const STREAM_RUNS: u64 = 4;
    const SECOND_KEY_RUNS: u64 = 2;
    const OLD_REQUEST_RUNS: u64 = 4;
    // A search of this small cluster for a history that is not linearizable.
    let order = |small| exhaustive(nodes, small, LinearizableWithViews::default);
    let mixed = |pace, mix| move |draw: &mut _| rounds(draw, pace, mix);
    // Finds writes that are acknowledged although the backup lacks them.
    let losses = move |pace| mixed(pace, FaultMix { often: &[Lost], maybe: &[Crash, Late, StaleView] });
    // Finds a replaced primary that answers without its backup.
    let stale_primaries =
        |pace| mixed(pace, FaultMix { often: &[Replaced], maybe: &[Crash, Lost, Late, Duplicate, Slow] });
    // Finds requests that are applied twice.
    let duplicates = |pace| mixed(pace, FaultMix { often: &[Duplicate], maybe: &[Lost, Late, StaleView] });
    // Finds lost messages that are sent again too late, or never.
    let outages =
        |pace| mixed(pace, FaultMix { often: &[Lost], maybe: &[Crash, Late, Duplicate, StaleView, Replaced] });
    vec![
        promise(SERVES_ALONE, serves, &[READ, ALONE])
            .random("one_server", runs(4), views::single_server)
            .random("three_servers", runs(4), views::no_backup),

        promise(SERVES_WITH_A_BACKUP, serves, &[READ, PAIRED])
            .random("no_faults", runs(30), views::steady),

        promise(NEW_VIEW, serves, &[TAKEN_OVER, PAIRED])
            .scripted("full_store", runs(1), views::full_store)
            .random("new_backups", runs(12), |draw| views::new_backups(draw, TAKEOVERS))
            .random("one_primary", runs(14), |draw| views::new_backups(draw, SAME_PRIMARY))
            .random("crashes", runs(8), |draw| views::new_backups(draw, TAKEOVERS_AND_CRASHES))
            .testing(SERVES_ALONE)
                .random("the_backup_crashes", runs(4), views::backup_crashes),

        promise("a_takeover_loses_nothing", linearizable, &[TAKEN_OVER, RESTARTED, CUT_OFF])
            .random("losses", runs(50), losses(Any))
            .random("losses_while_busy", runs(50), losses(Busy))
            .search("takeover", order(small::takeover))
            .search("exchange", order(small::exchange))
            .search("reordered", order(small::reordered))
            .search("backup_again", order(|| small::backup_again(About::Partitions)))
            // Only one or two such runs in a hundred interrupt a copy and then use the same backup again.
            .extreme("more_losses_while_busy", 150, move |draw, _| losses(Busy)(draw)),

        promise(REPLACED_PRIMARY, linearizable, &[TAKEN_OVER, REPLACED])
            .random("idle_primary", runs(60), views::replaced)
            .random("empty_store", runs(8), views::replaced_while_empty),

        promise(RETRIES, linearizable, &[TAKEN_OVER, RETRIED, DUPLICATED, OVERTAKEN])
            .random("echoes_while_busy", runs(12), duplicates(Busy))
            .random("echoes_in_a_long_round", runs(12), duplicates(Long))
            .random("echoes", runs(36), duplicates(Any))
            .search("retry", order(small::retry))
            .search("backup_again", order(|| small::backup_again(About::Late))),

        promise(ANY_HISTORY, linearizable, &[TAKEN_OVER, REPLACED, RESTARTED])
            .invariant()
            .random("busy", runs(30), mixed(Busy, FaultMix { often: &[Lost], maybe: &[Late, Duplicate] }))
            .random("any_faults", runs(60), mixed(Any, FaultMix { often: &[], maybe: ALL_FAULTS }))
            .search("gap", order(small::gap))
            .search("replaced", order(|| small::replaced(About::Anything)))
            .testing(REPLACED_PRIMARY)
                .random("any_faults_in_long_views", runs(20), stale_primaries(Unhurried))
                .random("any_faults", runs(40), stale_primaries(Any))
                .search("replaced", order(|| small::replaced(About::Partitions))),

        promise("a_request_does_not_cost_the_whole_store", serves, &[TAKEN_OVER, PAIRED])
            .random("narrow_links", runs(28), narrow::narrow)
            .random("after_losses", runs(6), narrow::after_losses),

        promise(RECOVERY, serves, &[TAKEN_OVER, PAIRED, CUT_OFF])
            .random("losses_in_a_long_round", runs(16), outages(Long))
            .random("losses_while_busy", runs(16), outages(Busy))
            .random("losses", runs(48), outages(Any))
            .requests_before_timers(scenarios::ordinary::AFTER_A_LOSS, 12),

        check("late_views_and_old_messages_break_no_promise", &[TAKEN_OVER, PAIRED])
            .testing(NEW_VIEW)
                .random("old_news", runs(40), |draw| {
                    rounds(draw, Unhurried, FaultMix { often: &[], maybe: &[Crash, StaleView, Duplicate, Replaced] })
                }),

        check("every_promise_holds_at_the_limits", &[TAKEN_OVER, PAIRED])
            .testing(RETRIES)
                .random("oldest_copies", runs(30), limits::oldest_copies)
            .testing(RECOVERY)
                .scripted("longest_outages", runs(40), limits::outage)
                // The shared scenarios replace the faults of the runs above with extreme ones, or add faults that an
                // event triggers. The 0 is the extra time after the last fault: `serves` judges only the deadlines that
                // lie within a run.
                .extremes(&limits::extreme_faults(), Counts { any_lengths: 2, ..Counts::USUAL })
                .triggered(&limits::extreme_faults(), TRIGGERED_RUNS, Schedules::Any(|_| 0))
                .outages_until_timers(&limits::extreme_faults(), 12, Schedules::Any(|_| 0))
            .testing(NEW_VIEW)
                .steady_stream(scenarios::ordinary::REQUESTS, STREAM_RUNS)
                .second_key(scenarios::ordinary::REQUESTS, SECOND_KEY_RUNS)
                .alternating_keys(scenarios::ordinary::REQUESTS, 2)
                .old_request(scenarios::ordinary::REQUESTS, OLD_REQUEST_RUNS),
    ]
}
