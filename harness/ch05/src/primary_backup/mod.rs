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
use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::processes::evidence::{CUT_OFF, DUPLICATED, OVERTAKEN, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::{About, look};
use sim::Local;

use rules::{ALONE, OneStore, PAIRED, READ, REPLACED, RETRIED, TAKEN_OVER, linearizable, serves};
use scenarios::rounds::Pace::{Any, Busy, Long, Unhurried};
use scenarios::rounds::Trouble::{Behind, Crash, Echo, Late, Lost, Replaced, Slow};
use scenarios::rounds::rounds;
use scenarios::{limits, narrow, small, views};
use world::{Ready, Replicating};

pub use contract::{Answer, Input, Outcome, PrimaryBackup, View};
pub use store::{Operation, Request, RequestId};

/// The exercise, with `S` as the servers.
pub fn exercise<S: PrimaryBackup>() -> Exercise {
    with(|configs| Box::new(nodes::<S>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that runs in each process of the remote exercise, with `S` as every server.
pub fn serve<S: PrimaryBackup>() -> Box<dyn Service> {
    processes::serve(nodes::<S>)
}

fn nodes<S: PrimaryBackup>(configs: Vec<()>) -> Local<Replicating, S> {
    Local::new(configs, |server| Ready(server.ready()))
}

fn with(nodes: Nodes<Replicating>) -> Exercise {
    Exercise::from_node_table("ch05", "primary_backup", nodes, table(nodes), world::playground())
}

// The checks under which scenarios of other promises count.
const NEW_VIEW: &str = "a_new_view_serves_in_time";
const OLD_NEWS: &str = "late_views_and_old_messages_break_no_promise";
const ANY_HISTORY: &str = "every_history_is_linearizable";
const LIMITS: &str = "every_promise_holds_at_the_limits";

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(nodes: Nodes<Replicating>) -> Vec<Spec<Clients<Replicating>>> {
    let promise = promise::<Clients<Replicating>>;
    let order = |small| look(nodes, small, OneStore::default);
    let losses = |pace| move |draw: &mut _| rounds(draw, pace, &[Lost], &[Crash, Late, Behind]);
    let stale_primaries = |pace| move |draw: &mut _| rounds(draw, pace, &[Replaced], &[Crash, Lost, Late, Echo, Slow]);
    let echoes = |pace| move |draw: &mut _| rounds(draw, pace, &[Echo], &[Lost, Late, Behind]);
    let outages = |pace| move |draw: &mut _| rounds(draw, pace, &[Lost], &[Crash, Late, Echo, Behind, Replaced]);
    vec![
        promise("a_primary_without_a_backup_serves_alone", serves, &[READ, ALONE])
            .numbered(12)
            .random("one_server", when(|index| index % 3 == 0), |draw| views::alone(draw, 1, false))
            .random("three_servers", when(|index| index % 3 == 1), |draw| views::alone(draw, 3, false))
            .random("the_backup_crashes", 0.., |draw| views::alone(draw, 2, true)).under(NEW_VIEW),

        promise("a_primary_with_a_backup_serves", serves, &[READ, PAIRED])
            .numbered(30)
            .random("no_faults", 0.., views::steady),

        promise(NEW_VIEW, serves, &[TAKEN_OVER, PAIRED])
            .scripted("full_store", runs(1), views::full_store)
            .random("new_backups", runs(12), |draw| views::new_backups(draw, 0.7, 0.0))
            .random("one_primary", runs(14), |draw| views::new_backups(draw, 0.0, 0.0))
            .random("crashes", runs(8), |draw| views::new_backups(draw, 0.7, 0.7))
            .numbered(40)
            .random("old_news", 0.., |draw| rounds(draw, Unhurried, &[], &[Crash, Behind, Echo, Replaced]))
            .under(OLD_NEWS),

        promise("a_takeover_loses_nothing", linearizable, &[TAKEN_OVER, RESTARTED, CUT_OFF])
            .numbered(100)
            .random("losses", when(|index| index % 2 == 0), losses(Any))
            .random("losses_while_busy", 0.., losses(Busy))
            .search("takeover", order(small::takeover))
            .search("exchange", order(small::exchange))
            .search("reordered", order(small::reordered))
            .search("backup_again", order(|| small::backup_again(About::Partitions))),

        promise("a_replaced_primary_gives_no_wrong_answer", linearizable, &[TAKEN_OVER, REPLACED])
            .numbered(120)
            .random("idle_primary", when(|index| index % 2 == 0), views::replaced)
            .random("empty_store", runs(8), views::replaced_while_empty)
            .random("any_faults_in_long_views", when(|index| index % 3 == 1), stale_primaries(Unhurried))
            .under(ANY_HISTORY)
            .random("any_faults", 0.., stale_primaries(Any)).under(ANY_HISTORY)
            .search("replaced", order(|| small::replaced(About::Partitions))).under(ANY_HISTORY),

        promise("retries_and_late_copies_change_nothing", linearizable, &[TAKEN_OVER, RETRIED, DUPLICATED, OVERTAKEN])
            .numbered(90)
            .random("oldest_copies", when(|index| index % 90 >= 60), limits::oldest_copies).under(LIMITS)
            .random("echoes_while_busy", when(|index| index % 5 == 2), echoes(Busy))
            .random("echoes_in_a_long_round", when(|index| index % 5 == 4), echoes(Long))
            .random("echoes", 0.., echoes(Any))
            .search("retry", order(small::retry))
            .search("backup_again", order(|| small::backup_again(About::Late))),

        promise(ANY_HISTORY, linearizable, &[TAKEN_OVER, REPLACED, RESTARTED])
            .numbered(90)
            .random("busy", when(|index| index % 3 == 2), |draw| rounds(draw, Busy, &[Lost], &[Late, Echo]))
            .random("any_faults", 0.., |draw| rounds(draw, Any, &[], &[Crash, Lost, Late, Echo, Behind, Replaced, Slow]))
            .search("gap", order(small::gap))
            .search("replaced", order(|| small::replaced(About::Anything)))
            .played(),

        promise("a_request_does_not_cost_the_whole_store", serves, &[TAKEN_OVER, PAIRED])
            .numbered(28)
            .random("narrow_links", 0.., narrow::narrow)
            .random("after_losses", runs(6), narrow::after_losses),

        promise("it_serves_again_after_the_last_fault", serves, &[TAKEN_OVER, PAIRED, CUT_OFF])
            .numbered(120)
            .scripted("longest_outages", when(|index| index % 120 >= 80), limits::outage).under(LIMITS)
            .random("losses_in_a_long_round", when(|index| index % 5 == 1), outages(Long))
            .random("losses_while_busy", when(|index| index % 5 == 4), outages(Busy))
            .random("losses", 0.., outages(Any))
            .extremes(&limits::extreme_faults(), Counts::USUAL).under(LIMITS)
            .triggered(&limits::extreme_faults(), 100, Schedules::Any(|_| 0)).under(LIMITS),

        gathered(OLD_NEWS, &[TAKEN_OVER, PAIRED]),
        gathered(LIMITS, &[TAKEN_OVER, PAIRED]),
    ]
}
