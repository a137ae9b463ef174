//! **Where is all the money?** Record a consistent state of the whole system while its nodes go on working.
//!
//! - [`contract`]: what you implement ([`Snapshots`]), what you are asked ([`Request`]) and what you answer
//!   ([`Answer`]).
//! - this file: the table of promises, each with its rule, its evidence, its scenarios and its searches.
//! - `rules`: what must hold for the history of a run.
//! - `scenarios`: the runs that the table names, and the small cluster of the search.
//! - `world`: how the nodes run, the layer below them that keeps each link in order, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::table::{gathered, promise, runs, when};
use harness::exercise::{Draw, Exercise, Spec};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::look;
use sim::Local;

pub use contract::{Account, Answer, Report, Request, SnapshotId, Snapshots, Transfer, TransferId};
use rules::{ALL_RECORD, COMPLETE, OVERLAP, RECEIVED, RECEIVED_MEANWHILE, SENT_AFTER_CUT, SENT_MEANWHILE};
use rules::{Books, Clause, WHOLE, keeps};
use scenarios::shapes::{self, Basis, ROUND, Shape};
use scenarios::{small, steady_flow};
use world::Banking;
use world::links::InOrder;

type World = Clients<Banking>;

/// The check that has the usual runs with several snapshots, of every promise.
const SEVERAL: &str = "snapshots_do_not_mix";

// The promises that rules name, whichever check finds the breach.
const CONSISTENT: &str = "the_cut_is_consistent";
const BALANCE: &str = "the_balance_is_that_at_the_cut";
const IN_TRANSIT: &str = "transfers_in_transit_are_exact";

/// The last check. It has the runs at the limits of the contract.
const HARD: &str = "every_promise_holds_in_hard_runs";

/// The evidence that money has moved during a snapshot.
const BUSY: &[&str] = &[COMPLETE, SENT_MEANWHILE, RECEIVED_MEANWHILE];

/// The exercise, with `N` as the nodes.
pub fn exercise<N: Snapshots>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in its own process.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What each remote process serves, with `N` as every node.
pub fn serve<N: Snapshots>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: Snapshots>(configs: Vec<Account>) -> Local<Banking, InOrder<N>> {
    Local::new(configs, |_| ())
}

fn with(nodes: Nodes<Banking>) -> Exercise {
    let table = vec![
        transfers(),
        once(),
        cuts(),
        balances(),
        in_transit(),
        overlaps(nodes),
        deadline(),
        budget(),
        payments(),
        gathered(HARD, &[COMPLETE]),
    ];
    Exercise::from_node_table("ch02", "snapshot", nodes, table, world::playground())
}

/// How many snapshots the runs of a promise have.
#[derive(Clone, Copy)]
enum PerRun {
    One,
    Several,
    /// One and several take turns, so that every shape comes with both.
    Either,
}

impl PerRun {
    fn is_several(self, index: u64) -> bool {
        match self {
            PerRun::One => false,
            PerRun::Several => true,
            PerRun::Either => (index + index / ROUND) % 2 == 1,
        }
    }
}

/// Adds the scenarios that all promises about snapshots have, with `count` runs in all.
#[rustfmt::skip]
fn with_every_shape(spec: Spec<World>, count: u64, snapshots: PerRun) -> Spec<World> {
    let is_several = move |index| snapshots.is_several(index);
    let at = |place: u64| when(move |index| index % ROUND == place);
    let of = |shape: fn(Basis<'_>) -> Shape| {
        move |draw: &mut Draw| scenarios::schedule(draw, shape, is_several(draw.index))
    };
    spec.numbered(count)
        .scripted("interrupted", when(|index| index > ROUND && index % ROUND == 4), of(shapes::interrupted)).under(HARD)
        .scripted("at_once", at(9), of(shapes::at_once)).under(HARD)
        .scripted("stalled", at(10), of(shapes::stalled)).under(HARD)
        .scripted("many_nodes", at(11), of(shapes::many_nodes)).under(HARD)
        .scripted("many_in_transit", at(12), of(shapes::many_in_transit)).under(HARD)
        .scripted("many_snapshots", at(13), of(shapes::many_snapshots)).under(HARD)
        .scripted("dozens_of_snapshots", at(14), of(shapes::dozens_of_snapshots)).under(HARD)
        .scripted("never_quiet", at(15), of(shapes::never_quiet)).under(HARD)
        .scripted("alone_with_several", when(move |index| index % ROUND == 8 && is_several(index)), of(shapes::alone))
        .under(SEVERAL)
        .scripted("alone", at(8), of(shapes::alone))
        .random("usual_with_several", when(is_several), of(shapes::usual)).under(SEVERAL)
        .random("usual", 0.., of(shapes::usual))
}

fn transfers() -> Spec<World> {
    let spec = promise::<World>("no_transfer_is_held_up", |seen, it| keeps(&[Clause::Transfers], seen, it), BUSY);
    with_every_shape(spec, 32, PerRun::Either).scripted("steady_flow", runs(1), |_| steady_flow(1)).played()
}

fn once() -> Spec<World> {
    let spec = promise::<World>("a_snapshot_is_taken_once", |seen, it| keeps(&[Clause::Once], seen, it), &[ALL_RECORD]);
    with_every_shape(spec, 64, PerRun::Either).played()
}

fn cuts() -> Spec<World> {
    let needs = &[ALL_RECORD, SENT_AFTER_CUT];
    let spec = promise::<World>(CONSISTENT, |seen, it| keeps(&[Clause::Consistent], seen, it), needs);
    with_every_shape(spec, 32, PerRun::One).scripted("steady_flow", runs(1), |_| steady_flow(1)).played()
}

fn balances() -> Spec<World> {
    let spec = promise::<World>(BALANCE, |seen, it| keeps(&[Clause::Balance], seen, it), BUSY);
    with_every_shape(spec, 32, PerRun::One).scripted("steady_flow", runs(1), |_| steady_flow(1)).played()
}

fn in_transit() -> Spec<World> {
    let spec = promise::<World>(IN_TRANSIT, |seen, it| keeps(&[Clause::InTransit], seen, it), BUSY);
    with_every_shape(spec, 48, PerRun::One).scripted("steady_flow", runs(1), |_| steady_flow(1)).played()
}

fn overlaps(nodes: Nodes<Banking>) -> Spec<World> {
    let spec = promise::<World>(SEVERAL, |seen, it| keeps(WHOLE, seen, it), &[COMPLETE, OVERLAP]);
    with_every_shape(spec, 64, PerRun::Several)
        .scripted("steady_flow", runs(1), |_| steady_flow(20))
        .search("two_snapshots", look(nodes, small::two_snapshots, || Books::new(WHOLE, &small::ACCOUNTS)))
        .played()
}

fn deadline() -> Spec<World> {
    let spec = promise::<World>("every_node_reports_in_time", rules::reports_come_in_time, &[COMPLETE]);
    with_every_shape(spec, 48, PerRun::Either)
        .scripted("nothing_to_pay", runs(1), |_| scenarios::nothing_to_pay())
        .extremes(&world::allowed(), Counts::USUAL)
        .under(HARD)
        .triggered(&world::allowed(), 24, Schedules::Own)
        .under(HARD)
        .played()
        .timed()
}

fn budget() -> Spec<World> {
    let spec = promise::<World>("one_message_a_link_is_enough", rules::messages_are_few, &[ALL_RECORD]);
    with_every_shape(spec, 32, PerRun::Either).played().timed()
}

fn payments() -> Spec<World> {
    let spec =
        promise::<World>("every_transfer_arrives", |seen, it| keeps(&[Clause::Transfers], seen, it), &[RECEIVED]);
    spec.random("only_transfers", runs(8), scenarios::only_transfers)
}
