//! **There and back again.** A trip is booked leg by leg, each at its own service and without locks. If a leg can't be
//! booked, the earlier legs are cancelled.
//!
//! A trip is a saga: its *legs* are booked in order, each at a *guard*, which is the node in front of one service. Once
//! the *pivot* leg is booked, the trip can only go forward.
//!
//! - [`contract`]: what you implement ([`SagaCoordinator`] and [`SagaGuard`]) and what they are told.
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small agencies that are searched.
//! - `world`: how an agency is run, the inside of a [`Service`], and the playground.

mod calls;
pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::Process;
use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, promise, runs, with_released_runs};
use harness::processes::Nodes;
use harness::processes::evidence::{DUPLICATED, LOST, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use search::SharedSearch;
use sim::Pair;

use rules::{ALL, ANSWERED, BOOKED, BOOKED_IN_TIME, CANCELLED, Ledger, Property, titles};
use scenarios::first_steps::{self, with_crashes_of_guards, without_crashes};
use scenarios::{mixed, races, small, stuck_trips};
use world::Agency;

pub use contract::*;

harness::node_exercise! {
    workload: Agency,
    node: Pair<C, G>,
    view: |node| if let Pair::Second(guard) = node { Some(guard.service().clone()) } else { None },
    exercise: assemble,
    for<C, G> where
        C: SagaCoordinator,
        G: SagaGuard + Process<Message = C::Message>,
}

/// The types of the requests and settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::calls::{Action, Outage};
    pub use super::contract::{Leg, Trip};
    pub use super::world::Ask;
}

fn assemble(nodes: Nodes<Agency>) -> Exercise {
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch09", "saga", nodes, table, world::playground())
}

/// The checks of this exercise.
///
/// [`harness::exercise::table`] explains how to read the table.
#[rustfmt::skip]
fn table(nodes: Nodes<Agency>) -> Table<Agency> {
    let both_outcomes = &[BOOKED, CANCELLED, ANSWERED];
    let with_restarts = &[BOOKED, CANCELLED, ANSWERED, RESTARTED];
    let everything = || Ledger::new(ALL);
    let once = || Ledger::new(&[Property::Once]);
    let order = || Ledger::new(&[Property::Order]);
    let pivot = || Ledger::new(&[Property::Pivot]);
    let truth = || Ledger::new(&[Property::Truth]);
    let end = || Ledger::new(&[Property::End]);
    // Each small agency is searched once for all promises. `.about(monitor)` gives one promise its part of the result.
    let refused = SharedSearch::new(nodes, small::refused, everything);
    let in_stock = SharedSearch::new(nodes, small::in_stock, everything);
    vec![
        promise(titles::UNLESS_REFUSED, rules::nobody_waits, &[BOOKED_IN_TIME])
            .scripted("one_refusal", runs(1), first_steps::one_refusal)
            .random("last_seat", runs(13), mixed::last_seat)
            .random("no_faults", runs(27), mixed::fault_free),

        promise(titles::NO_WAITING, rules::nobody_waits, &[BOOKED_IN_TIME])
            .random("stuck_without_crashes", runs(12), without_crashes(stuck_trips::stuck))
            .scripted("backlog_without_crashes", runs(16), without_crashes(stuck_trips::backlog)),

        promise(titles::ONCE, rules::once, &[BOOKED, CANCELLED, DUPLICATED])
            .invariant()
            .scripted("lost_replies", runs(1), first_steps::lost_replies)
            .scripted("one_refusal", runs(1), first_steps::one_refusal)
            .random("no_crashes", runs(8), without_crashes(mixed::anything))
            .random("duplicates", runs(30), mixed::duplicates),

        promise(titles::ORDER, rules::order, both_outcomes)
            .invariant()
            .scripted("one_refusal", runs(4), first_steps::one_refusal)
            .random("no_faults", runs(4), mixed::fault_free),

        promise(titles::PIVOT, rules::pivot, both_outcomes)
            .invariant()
            .scripted("lost_replies", runs(3), first_steps::lost_replies)
            .scripted("failing_service", runs(3), first_steps::failing_service)
            .scripted("one_refusal", runs(1), first_steps::one_refusal)
            .random("no_crashes", runs(8), without_crashes(mixed::anything)),

        promise(titles::ANSWERS, rules::answers, both_outcomes)
            .invariant()
            .needs_exact_times()
            .scripted("failing_service", runs(3), first_steps::failing_service)
            .scripted("one_refusal", runs(1), first_steps::one_refusal)
            .scripted("slow_turn_back", runs(2), first_steps::slow_turn_back)
            .random("no_crashes", runs(8), without_crashes(mixed::anything))
            .scripted("slow_links", runs(8), mixed::slow_links),

        promise(titles::ENDS, rules::ends, both_outcomes)
            .invariant()
            .needs_exact_times()
            .scripted("lost_request", runs(1), first_steps::lost_request)
            .scripted("lost_replies", runs(3), first_steps::lost_replies)
            .scripted("failing_cancellation", runs(1), first_steps::failing_cancellation)
            .scripted("late_request", runs(1), first_steps::late_request)
            .random("no_crashes", runs(20), without_crashes(mixed::anything))
            .requests_before_timers(scenarios::ordinary::AFTER_A_LOSS, 12),

        promise(titles::DISKS, rules::disks, with_restarts)
            .scripted("crash_loop", runs(8), races::crash_loop)
            .random("crowd", runs(32), mixed::crowd)
            .extreme("long_run", 1, |draw, _| mixed::long_run(draw))
            .late_duplicates_in(&scenarios::allowed(), 40, mixed::one_after_another),

        promise("all_of_this_holds_whatever_fails", rules::everything, with_restarts)
            .scripted("crash_loop", runs(20), races::crash_loop)
            .random("crowd", runs(80), mixed::crowd)
            .scripted("backlog", runs(20), stuck_trips::backlog)
            .random("stuck", runs(80), stuck_trips::stuck)
            .scripted("lockstep", runs(50), races::lockstep)
            .scripted("straggler", runs(50), races::straggler)
            .scripted("stale_refusal", runs(50), races::stale_refusal)
            .scripted("stale_acknowledgement", runs(25), races::stale_acknowledgement)
            .random("any_faults", runs(425), mixed::anything)
            .search("refused", refused.about(everything))
            .search("in_stock", in_stock.about(everything))
            // These four, and `steady_stream` below, add scenarios that all exercises share. The numbers count runs.
            .extremes(&scenarios::allowed(), Counts::USUAL)
            .triggered(&scenarios::allowed(), 200, Schedules::Own)
            .outages_until_timers(&scenarios::allowed(), 12, Schedules::Own)
            .clock_resets(&scenarios::allowed(), 8, Schedules::Own)
            .restarts(&scenarios::allowed(), 6, Schedules::Own)
            .late_duplicates(&scenarios::allowed(), 16, Schedules::Own)
            .testing(titles::NO_WAITING)
                .scripted("backlog", runs(12), stuck_trips::backlog)
                .random("stuck_again", runs(32), stuck_trips::stuck)
                .steady_stream(scenarios::ordinary::REQUESTS, 3)
            .testing(titles::ONCE)
                .scripted("crash_loop", runs(1), races::crash_loop)
                .random("crowd", runs(6), mixed::crowd)
                .scripted("backlog", runs(1), stuck_trips::backlog)
                .random("stuck", runs(7), stuck_trips::stuck)
                .scripted("lockstep", runs(4), races::lockstep)
                .scripted("straggler", runs(3), races::straggler)
                .scripted("stale_refusal", runs(4), races::stale_refusal)
                .scripted("stale_acknowledgement", runs(2), races::stale_acknowledgement)
                .search("refused", refused.about(once))
                .search("in_stock", in_stock.about(once))
            .testing(titles::ORDER)
                .scripted("crash_loop", runs(0), races::crash_loop)
                .random("crowd", runs(3), mixed::crowd)
                .scripted("backlog", runs(1), stuck_trips::backlog)
                .random("stuck", runs(3), stuck_trips::stuck)
                .scripted("lockstep", runs(2), races::lockstep)
                .scripted("straggler", runs(2), races::straggler)
                .scripted("stale_refusal", runs(1), races::stale_refusal)
                .scripted("stale_acknowledgement", runs(1), races::stale_acknowledgement)
                .search("refused", refused.about(order))
                .search("in_stock", in_stock.about(order))
            .testing(titles::PIVOT)
                .scripted("crash_loop", runs(1), races::crash_loop)
                .random("crowd", runs(5), mixed::crowd)
                .scripted("backlog", runs(1), stuck_trips::backlog)
                .random("stuck", runs(5), stuck_trips::stuck)
                .scripted("lockstep", runs(3), races::lockstep)
                .scripted("straggler", runs(3), races::straggler)
                .scripted("stale_refusal", runs(3), races::stale_refusal)
                .scripted("stale_acknowledgement", runs(1), races::stale_acknowledgement)
                .random("any_faults", runs(28), mixed::anything)
                .search("refused", refused.about(pivot))
                .search("in_stock", in_stock.about(pivot))
            .testing(titles::ANSWERS)
                .scripted("crash_loop", runs(1), races::crash_loop)
                .random("crowd", runs(6), mixed::crowd)
                .scripted("backlog", runs(2), stuck_trips::backlog)
                .random("stuck", runs(6), stuck_trips::stuck)
                .scripted("straggler", runs(3), races::straggler)
                .scripted("stale_refusal", runs(3), races::stale_refusal)
                .scripted("stale_acknowledgement", runs(2), races::stale_acknowledgement)
                .search("refused", refused.about(truth))
                .search("in_stock", in_stock.about(truth))
            .testing(titles::ENDS)
                .scripted("crash_loop", runs(2), races::crash_loop)
                .random("crowd", runs(8), mixed::crowd)
                .scripted("backlog", runs(2), stuck_trips::backlog)
                .random("stuck", runs(8), stuck_trips::stuck)
                .scripted("lockstep", runs(5), races::lockstep)
                .scripted("straggler", runs(5), races::straggler)
                .scripted("stale_refusal", runs(5), races::stale_refusal)
                .scripted("stale_acknowledgement", runs(2), races::stale_acknowledgement)
                .search("refused", refused.about(end))
                .search("in_stock", in_stock.about(end)),

        promise("a_trip_is_booked_leg_by_leg", rules::leg_by_leg, &[BOOKED_IN_TIME])
            .scripted("one_trip", runs(3), first_steps::one_trip)
            .random("one_long_trip", runs(4), first_steps::one_long_trip),

        promise("a_bad_network_breaks_no_promise", rules::on_a_bad_network, &[BOOKED, ANSWERED, LOST])
            .scripted("lost_replies", runs(2), first_steps::lost_replies)
            .random("duplicates", runs(4), mixed::duplicates)
            .scripted("stale_refusal", runs(4), without_crashes(races::stale_refusal))
            .random("no_crashes", runs(8), without_crashes(mixed::anything)),

        promise("a_crash_of_a_guard_breaks_no_promise", rules::all_but_disks, &[BOOKED, RESTARTED])
            .scripted("straggler", runs(3), with_crashes_of_guards(races::straggler))
            .scripted("stale_refusal", runs(6), races::stale_refusal)
            .random("any_faults", runs(12), with_crashes_of_guards(mixed::anything)),

        promise("a_crash_of_any_node_breaks_no_promise", rules::all_but_disks, with_restarts)
            .scripted("crash_before_a_sync", runs(5), first_steps::crash_before_a_sync)
            .testing(titles::NO_WAITING)
                .random("stuck", runs(16), stuck_trips::stuck)
            .testing(titles::ONCE)
                .random("any_faults", runs(32), mixed::anything)
            .testing(titles::ORDER)
                .random("any_faults", runs(17), mixed::anything)
            .testing(titles::ANSWERS)
                .random("jam", runs(8), stuck_trips::jam)
                .random("any_faults", runs(21), mixed::anything)
            .testing(titles::ENDS)
                .random("any_faults", runs(43), mixed::anything),
    ]
}
