//! **Where is all the money?** Record a consistent state of the whole system while its nodes go on working.
//!
//! - [`contract`]: what you implement ([`Snapshots`]), what you are asked ([`Request`]) and what you answer
//!   ([`Answer`]).
//! - this file: the table of checks, each with its rule, its evidence, its scenarios and its searches.
//! - `rules`: what must hold for the history of a run.
//! - `scenarios`: the runs that the table names, and the small cluster of the search.
//! - `world`: how the nodes run, the layer below them that keeps each link in order, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::node_table::{check, promise, runs, with_released_runs};
use harness::exercise::table::Check;
use harness::exercise::{Draw, Exercise};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{Clients, Nodes};
use search::exhaustive;

pub use contract::{
    Account, Answer, MAX_NODES, MAX_PAIRS, MAX_REQUESTS, MAX_RUN_MS, MAX_SNAPSHOTS, MAX_TRANSFERS, MESSAGE_MS,
    REPORT_MS, Report, Request, SnapshotId, Snapshots, Transfer, TransferId,
};
use rules::{ALL_RECORD, COMPLETE, OVERLAP, RECEIVED, RECEIVED_MEANWHILE, SENT_AFTER_CUT, SENT_MEANWHILE};
use rules::{Books, CONSERVATION, Clause, keeps};
use scenarios::shapes::{self, PerRun, Shape, ShapeInputs};
use scenarios::{Schedule, small, steady_flow};
use world::Banking;
use world::links::InOrder;

type World = Clients<Banking>;

// The promises that are named in more than one place.
const NOT_HELD_UP: &str = "no_transfer_is_held_up";
const TAKEN_ONCE: &str = "a_snapshot_is_taken_once";
const CONSISTENT: &str = "the_cut_is_consistent";
const BALANCE: &str = "the_balance_is_that_at_the_cut";
const IN_TRANSIT: &str = "transfers_in_transit_are_exact";
const NO_MIXING: &str = "snapshots_do_not_mix";
const IN_TIME: &str = "every_node_reports_in_time";
const FEW_MESSAGES: &str = "one_message_a_link_is_enough";

/// The evidence that money has moved during a snapshot.
const BUSY: &[&str] = &[COMPLETE, SENT_MEANWHILE, RECEIVED_MEANWHILE];

harness::node_exercise! {
    workload: Banking,
    node: InOrder<N>,
    view: |_| (),
    exercise: assemble,
    for<N> where N: Snapshots
}

/// The types of the requests and the settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::{Request, Transfer};
}

fn assemble(nodes: Nodes<Banking>) -> Exercise {
    // The file fixes the indices of the runs, because replay tokens depend on them.
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch02", "snapshot", nodes, table, world::playground())
}

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
#[rustfmt::skip]
fn table(nodes: Nodes<Banking>) -> Vec<Check<World>> {
    let alone = shaped(shapes::alone, PerRun::One);
    let usual = shaped(shapes::usual, PerRun::One);
    let alone_with_several = shaped(shapes::alone, PerRun::Several);
    let usual_with_several = shaped(shapes::usual, PerRun::Several);
    vec![
        promise(NOT_HELD_UP, |history, evidence| keeps(&[Clause::Transfers], history, evidence), BUSY)
            .invariant()
            .scripted("alone", runs(1), alone)
            .random("usual", runs(8), usual)
            .scripted("steady_flow", runs(1), |_| steady_flow(1)),

        promise(TAKEN_ONCE, |history, evidence| keeps(&[Clause::Once], history, evidence), &[ALL_RECORD])
            .invariant()
            .scripted("alone", runs(2), alone)
            .random("usual", runs(15), usual),

        promise(CONSISTENT, |history, evidence| keeps(&[Clause::Consistent], history, evidence), &[ALL_RECORD, SENT_AFTER_CUT])
            .invariant()
            .scripted("alone", runs(2), alone)
            .random("usual", runs(15), usual)
            .scripted("steady_flow", runs(1), |_| steady_flow(1)),

        promise(BALANCE, |history, evidence| keeps(&[Clause::Balance], history, evidence), BUSY)
            .invariant()
            .scripted("alone", runs(2), alone)
            .random("usual", runs(15), usual)
            .scripted("steady_flow", runs(1), |_| steady_flow(1)),

        promise(IN_TRANSIT, |history, evidence| keeps(&[Clause::InTransit], history, evidence), BUSY)
            .invariant()
            .scripted("alone", runs(3), alone)
            .random("usual", runs(22), usual)
            .scripted("steady_flow", runs(1), |_| steady_flow(1)),

        // This check has the usual runs with several snapshots, also those of other promises.
        promise(NO_MIXING, |history, evidence| keeps(CONSERVATION, history, evidence), &[COMPLETE, OVERLAP])
            .invariant()
            .scripted("alone_with_several", runs(4), alone_with_several)
            .random("usual_with_several", runs(29), usual_with_several)
            // Twenty snapshots, one after another on links of 50 ms, would miss the deadline of 500 ms. So they must
            // overlap.
            .scripted("steady_flow", runs(1), |_| steady_flow(20))
            .search("two_snapshots", exhaustive(nodes, small::two_snapshots, || Books::new(CONSERVATION, &small::ACCOUNTS)))
            .testing(NOT_HELD_UP)
                .scripted("alone_with_several", runs(1), alone_with_several)
                .random("usual_with_several", runs(7), usual_with_several)
            .testing(TAKEN_ONCE)
                .scripted("alone_with_several", runs(2), alone_with_several)
                .random("usual_with_several", runs(14), usual_with_several)
            .testing(IN_TIME)
                .scripted("alone_with_several", runs(1), alone_with_several)
                .random("usual_with_several", runs(11), usual_with_several)
            .testing(FEW_MESSAGES)
                .scripted("alone_with_several", runs(1), alone_with_several)
                .random("usual_with_several", runs(7), usual_with_several),

        promise(IN_TIME, rules::reports_come_in_time, &[COMPLETE])
            .invariant()
            .needs_exact_times()
            .scripted("alone", runs(2), alone)
            .random("usual", runs(11), usual)
            .scripted("nothing_to_pay", runs(1), |_| scenarios::nothing_to_pay()),

        promise(FEW_MESSAGES, rules::messages_are_few, &[ALL_RECORD])
            .invariant()
            .needs_exact_times()
            .scripted("alone", runs(1), alone)
            .random("usual", runs(8), usual),

        promise("every_transfer_arrives", |history, evidence| keeps(&[Clause::Transfers], history, evidence), &[RECEIVED])
            .random("only_transfers", runs(8), scenarios::only_transfers),

        hard_runs(),
    ]
}

/// The last check. It has the runs at the limits of the contract.
#[rustfmt::skip]
fn hard_runs() -> Check<World> {
    // Each promise, the number of its runs of each shape, and the snapshots in such a run.
    let promises = [
        (NOT_HELD_UP, 2, PerRun::Either),
        (TAKEN_ONCE, 4, PerRun::Either),
        (CONSISTENT, 2, PerRun::One),
        (BALANCE, 2, PerRun::One),
        (IN_TRANSIT, 3, PerRun::One),
        (NO_MIXING, 4, PerRun::Several),
        (IN_TIME, 3, PerRun::Either),
        (FEW_MESSAGES, 2, PerRun::Either),
    ];
    let mut hard = check("every_promise_holds_in_hard_runs", &[COMPLETE]);
    for (promise, count, snapshots) in promises {
        hard = hard
            .testing(promise)
                // In `released_runs.txt`, this shape begins at index 20, a round of 16 later than the others. So it has
                // one run fewer.
                .scripted("interrupted", runs(count - 1), shaped(shapes::interrupted, snapshots))
                .scripted("at_once", runs(count), shaped(shapes::at_once, snapshots))
                .scripted("stalled", runs(count), shaped(shapes::stalled, snapshots))
                .scripted("many_nodes", runs(count), shaped(shapes::many_nodes, snapshots))
                .scripted("many_in_transit", runs(count), shaped(shapes::many_in_transit, snapshots))
                .scripted("many_snapshots", runs(count), shaped(shapes::many_snapshots, snapshots))
                .scripted("dozens_of_snapshots", runs(count), shaped(shapes::dozens_of_snapshots, snapshots))
                .scripted("never_quiet", runs(count), shaped(shapes::never_quiet, snapshots));
    }
    hard.testing(IN_TIME)
        .extremes(&world::allowed(), Counts::USUAL)
        .triggered(&world::allowed(), 24, Schedules::Own)
}

/// The generator of runs that have this shape.
fn shaped(shape: fn(ShapeInputs<'_>) -> Shape, snapshots: PerRun) -> impl Fn(&mut Draw) -> Schedule + Copy {
    move |draw| scenarios::schedule(draw, shape, snapshots)
}
