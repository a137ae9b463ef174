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
use harness::exercise::table::{Spec, promise, when};
use harness::processes::evidence::{DUPLICATED, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::{self, Clients, Nodes};
use harness::{Either, Process, serve};
use search::Runs;
use sim::{Local, Pair};

use rules::{ALL, ANSWERED, BOOKED, CANCELLED, Ledger, PROMPT, Property};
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

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// The `numbered` scenarios share indices like the arms of a `match`: tokens contain those, so they never change.
#[rustfmt::skip]
fn table(nodes: Nodes<Agency>) -> Vec<Row> {
    let promise = promise::<Clients<Agency>>;
    let both_ways = &[BOOKED, CANCELLED, ANSWERED, RESTARTED];
    // Each small agency is searched once for all promises.
    let refused = Runs::new(nodes, small::refused, || Ledger::new(ALL));
    let in_stock = Runs::new(nodes, small::in_stock, || Ledger::new(ALL));
    let searched = |row: Row, part: fn() -> Ledger| row
        .search("refused", refused.about(part))
        .search("in_stock", in_stock.about(part));

    let unless_refused = promise("a_trip_is_booked_unless_a_service_refuses", rules::nobody_waits, &[PROMPT])
        .numbered(40)
        .random("last_seat", when(|index| index % 3 == 2), scenarios::last_seat)
        .random("no_faults", 0.., scenarios::fault_free);

    let no_waiting = promise("no_trip_waits_for_another", rules::nobody_waits, &[PROMPT])
        .numbered(60)
        .scripted("backlog", when(|index| index % 5 == 4), scenarios::backlog)
        .random("stuck", 0.., scenarios::stuck);

    let once = promise("a_leg_is_booked_once_and_cancelled_once", rules::once, &[BOOKED, CANCELLED, DUPLICATED])
        .numbered(90)
        .random("duplicates", when(|index| index % 3 == 1), scenarios::duplicates);

    let order = promise("legs_are_booked_in_order_and_cancelled_in_reverse", rules::order, both_ways)
        .numbered(30);

    let pivot = promise("after_the_pivot_a_trip_only_goes_forward", rules::pivot, both_ways)
        .numbered(50);

    let answers = promise("answers_are_true_and_in_time", rules::answers, both_ways)
        .numbered(60)
        .scripted("slow_links", when(|index| index % 8 == 1), scenarios::slow_links)
        .random("jam", when(|index| index % 8 == 2), scenarios::jam);

    let ends = promise("every_trip_ends_with_all_or_nothing", rules::ends, both_ways)
        .numbered(80);

    let disks = promise("disks_are_small_again", rules::disks, both_ways)
        .numbered(40)
        .scripted("crash_loop", when(|index| index % 5 == 4), scenarios::crash_loop)
        .random("crowd", 0.., scenarios::crowd);

    let everything = promise("all_of_this_holds_whatever_fails", rules::everything, both_ways)
        .numbered(800);

    vec![
        unless_refused,
        no_waiting,
        searched(with_any_faults(once), || Ledger::new(&[Property::Once])).played(),
        searched(with_any_faults(order), || Ledger::new(&[Property::Order])).played(),
        searched(with_any_faults(pivot), || Ledger::new(&[Property::Pivot])).played(),
        searched(with_any_faults(answers), || Ledger::new(&[Property::Truth])).played().timed(),
        searched(with_any_faults(ends), || Ledger::new(&[Property::End])).played().timed(),
        disks,
        searched(with_any_faults(everything), || Ledger::new(ALL)).extremes(&scenarios::allowed(), Counts::USUAL),
    ]
}

/// Gives the numbered runs that are left to the scenarios with all kinds of faults.
#[rustfmt::skip]
fn with_any_faults(row: Row) -> Row {
    row.scripted("crash_loop", when(|index| index % 8 == 7 && index % 5 == 4), scenarios::crash_loop)
        .random("crowd", when(|index| index % 8 == 7), scenarios::crowd)
        .scripted("backlog", when(|index| index % 8 == 3 && index % 5 == 4), scenarios::backlog)
        .random("stuck", when(|index| index % 8 == 3), scenarios::stuck)
        .scripted("lockstep", when(|index| index % 16 == 9), scenarios::lockstep)
        .scripted("straggler", when(|index| index % 16 == 13), scenarios::straggler)
        .scripted("stale_refusal", when(|index| index % 16 == 14), scenarios::stale_refusal)
        .scripted("stale_acknowledgement", when(|index| index % 32 == 22), scenarios::stale_acknowledgement)
        .random("any_faults", 0.., scenarios::anything)
}
