//! **There and back again.** A trip is booked leg by leg, each at its own service and without locks. If a leg can't be
//! booked, the earlier legs are cancelled.
//!
//! - [`contract`]: what you implement ([`SagaCoordinator`] and [`SagaGuard`]) and what they are told.
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small agencies that are searched.
//! - `world`: how an agency is run, the inside of a [`Service`], and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::table::{Spec, promise, runs, when};
use harness::processes::evidence::{DUPLICATED, LOST, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::{Either, Process, serve};
use search::Runs;
use sim::{Local, Pair};

use rules::{ALL, ANSWERED, BOOKED, CANCELLED, Ledger, PROMPT, Property};
use scenarios::first_steps::{self, with_crashes_of_guards, without_crashes};
use scenarios::small;
use world::Agency;

pub use contract::*;

/// The exercise, with `C` as the coordinator and `G` as every guard.
pub fn exercise<C: SagaCoordinator, G: SagaGuard + Process<Message = C::Message>>() -> Exercise {
    with(|configs| Box::new(nodes::<C, G>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What runs in each process of the remote exercise: the coordinator or a guard.
pub fn serve<C: SagaCoordinator, G: SagaGuard + Process<Message = C::Message>>() -> Box<dyn serve::Service> {
    processes::serve(nodes::<C, G>)
}

fn nodes<C, G>(configs: Vec<Either<(), GuardConfig>>) -> Local<Agency, Pair<C, G>>
where
    C: SagaCoordinator,
    G: SagaGuard + Process<Message = C::Message>,
{
    Local::new(configs, |node| if let Pair::Second(guard) = node { Some(guard.service().clone()) } else { None })
}

fn with(nodes: Nodes<Agency>) -> Exercise {
    Exercise::from_node_table("ch09", "saga", nodes, table(nodes), world::playground())
}

type Row = Spec<Clients<Agency>>;

// The checks under which scenarios of other promises count.
const ANY_CRASH: &str = "a_crash_of_any_node_breaks_no_promise";
const EVERYTHING: &str = "all_of_this_holds_whatever_fails";

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(nodes: Nodes<Agency>) -> Vec<Row> {
    let promise = promise::<Clients<Agency>>;
    let both_ways = &[BOOKED, CANCELLED, ANSWERED];
    let with_restarts = &[BOOKED, CANCELLED, ANSWERED, RESTARTED];
    // Each small agency is searched once for all promises.
    let refused = Runs::new(nodes, small::refused, || Ledger::new(ALL));
    let in_stock = Runs::new(nodes, small::in_stock, || Ledger::new(ALL));
    let searched = |row: Row, part: fn() -> Ledger| row
        .search("refused", refused.about(part)).under(EVERYTHING)
        .search("in_stock", in_stock.about(part)).under(EVERYTHING);

    let unless_refused = promise(rules::UNLESS_REFUSED, rules::nobody_waits, &[PROMPT])
        .scripted("one_refusal", runs(1), first_steps::one_refusal)
        .numbered(40)
        .random("last_seat", when(|index| index % 3 == 2), scenarios::last_seat)
        .random("no_faults", 0.., scenarios::fault_free);

    let no_waiting = promise("no_trip_waits_for_another", rules::nobody_waits, &[PROMPT])
        .random("stuck_without_crashes", runs(12), without_crashes(scenarios::stuck))
        .scripted("backlog_without_crashes", runs(16), without_crashes(scenarios::backlog))
        .numbered(60)
        .scripted("backlog", when(|index| index % 5 == 4), scenarios::backlog).under(EVERYTHING)
        .random("stuck", 0..20, scenarios::stuck).under(ANY_CRASH)
        .random("stuck_again", 20.., scenarios::stuck).under(EVERYTHING);

    let once = promise(rules::ONCE, rules::once, &[BOOKED, CANCELLED, DUPLICATED])
        .scripted("lost_replies", runs(1), first_steps::lost_replies)
        .scripted("one_refusal", runs(1), first_steps::one_refusal)
        .random("no_crashes", runs(8), without_crashes(scenarios::anything))
        .numbered(90)
        .random("duplicates", when(|index| index % 3 == 1), scenarios::duplicates);

    let order = promise(rules::ORDER, rules::order, both_ways)
        .scripted("one_refusal", runs(4), first_steps::one_refusal)
        .random("no_faults", runs(4), scenarios::fault_free)
        .numbered(30);

    let pivot = promise(rules::PIVOT, rules::pivot, both_ways)
        .scripted("lost_replies", runs(3), first_steps::lost_replies)
        .scripted("failing_service", runs(3), first_steps::failing_service)
        .scripted("one_refusal", runs(1), first_steps::one_refusal)
        .random("no_crashes", runs(8), without_crashes(scenarios::anything))
        .numbered(50);

    let answers = promise(rules::ANSWERS, rules::answers, both_ways)
        .scripted("failing_service", runs(3), first_steps::failing_service)
        .scripted("one_refusal", runs(1), first_steps::one_refusal)
        .scripted("slow_turn_back", runs(2), first_steps::slow_turn_back)
        .random("no_crashes", runs(8), without_crashes(scenarios::anything))
        .numbered(60)
        .scripted("slow_links", when(|index| index % 8 == 1), scenarios::slow_links)
        .random("jam", when(|index| index % 8 == 2), scenarios::jam).under(ANY_CRASH);

    let ends = promise(rules::ENDS, rules::ends, both_ways)
        .scripted("lost_request", runs(1), first_steps::lost_request)
        .scripted("lost_replies", runs(3), first_steps::lost_replies)
        .scripted("failing_cancellation", runs(1), first_steps::failing_cancellation)
        .scripted("late_request", runs(1), first_steps::late_request)
        .random("no_crashes", runs(20), without_crashes(scenarios::anything))
        .numbered(80);

    let disks = promise(rules::DISKS, rules::disks, with_restarts)
        .numbered(40)
        .scripted("crash_loop", when(|index| index % 5 == 4), scenarios::crash_loop)
        .random("crowd", 0.., scenarios::crowd);

    let everything = promise(EVERYTHING, rules::everything, with_restarts)
        .numbered(800);

    vec![
        unless_refused,
        no_waiting,
        searched(with_any_faults(once, ANY_CRASH), || Ledger::new(&[Property::Once])).played(),
        searched(with_any_faults(order, ANY_CRASH), || Ledger::new(&[Property::Order])).played(),
        searched(with_any_faults(pivot, EVERYTHING), || Ledger::new(&[Property::Pivot])).played(),
        searched(with_any_faults(answers, ANY_CRASH), || Ledger::new(&[Property::Truth])).played().timed(),
        searched(with_any_faults(ends, ANY_CRASH), || Ledger::new(&[Property::End])).played().timed(),
        disks,
        searched(with_any_faults(everything, EVERYTHING), || Ledger::new(ALL))
            .extremes(&scenarios::allowed(), Counts::USUAL)
            .triggered(&scenarios::allowed(), 200, Schedules::Own),

        promise("a_trip_is_booked_leg_by_leg", rules::leg_by_leg, &[PROMPT])
            .scripted("one_trip", runs(3), first_steps::one_trip)
            .random("one_long_trip", runs(4), first_steps::one_long_trip),

        promise("a_bad_network_breaks_no_promise", rules::on_a_bad_network, &[BOOKED, ANSWERED, LOST])
            .scripted("lost_replies", runs(2), first_steps::lost_replies)
            .random("duplicates", runs(4), scenarios::duplicates)
            .scripted("stale_refusal", runs(4), without_crashes(scenarios::stale_refusal))
            .random("no_crashes", runs(8), without_crashes(scenarios::anything)),

        promise("a_crash_of_a_guard_breaks_no_promise", rules::all_but_disks, &[BOOKED, RESTARTED])
            .scripted("straggler", runs(3), with_crashes_of_guards(scenarios::straggler))
            .scripted("stale_refusal", runs(6), scenarios::stale_refusal)
            .random("any_faults", runs(12), with_crashes_of_guards(scenarios::anything)),

        promise(ANY_CRASH, rules::all_but_disks, with_restarts)
            .scripted("crash_before_a_sync", runs(5), first_steps::crash_before_a_sync),
    ]
}

/// Gives the numbered runs that are left to the scenarios with all kinds of faults. The general one counts for `check`,
/// and those with the most trips or the longest faults for the last stage.
#[rustfmt::skip]
fn with_any_faults(row: Row, check: &'static str) -> Row {
    row.scripted("crash_loop", when(|index| index % 8 == 7 && index % 5 == 4), scenarios::crash_loop).under(EVERYTHING)
        .random("crowd", when(|index| index % 8 == 7), scenarios::crowd).under(EVERYTHING)
        .scripted("backlog", when(|index| index % 8 == 3 && index % 5 == 4), scenarios::backlog).under(EVERYTHING)
        .random("stuck", when(|index| index % 8 == 3), scenarios::stuck).under(EVERYTHING)
        .scripted("lockstep", when(|index| index % 16 == 9), scenarios::lockstep).under(EVERYTHING)
        .scripted("straggler", when(|index| index % 16 == 13), scenarios::straggler).under(EVERYTHING)
        .scripted("stale_refusal", when(|index| index % 16 == 14), scenarios::stale_refusal).under(EVERYTHING)
        .scripted("stale_acknowledgement", when(|index| index % 32 == 22), scenarios::stale_acknowledgement)
            .under(EVERYTHING)
        .random("any_faults", 0.., scenarios::anything).under(check)
}
