//! What is promised, and how each promise is judged from what was seen.

use explore::{Evidence, Verdict};
use harness::exercise::{Judge, Promise};
use harness::processes::evidence::{DUPLICATED, RESTARTED};
use harness::processes::{self, Clients};

use super::contract::Service;
use super::deadlines::{PROMPT, disks_are_small, gives_up, nobody_waits, trips_end};
use super::journal::Action;
use super::rules::{ALL, Ledger, Property};
use super::schedules::{anything, crowd, fault_free, repeats, stuck, waits};
use super::workload::Agency;

const BOOKED: &str = "a leg is booked";
const CANCELLED: &str = "a leg is cancelled";
const ANSWERED: &str = "a trip is answered";

type History = processes::History<Agency>;

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Clients<Agency>>> {
    let promise = |name, schedules, draw, judge: Judge<History>, needs| Promise { name, schedules, needs, draw, judge };
    let once: Judge<History> = |seen, counts| keeps(seen, counts, &[Property::Once]);
    let order: Judge<History> = |seen, counts| keeps(seen, counts, &[Property::Order]);
    let pivot: Judge<History> = |seen, counts| keeps(seen, counts, &[Property::Pivot]);
    let answers: Judge<History> = |seen, counts| keeps(seen, counts, &[Property::Truth]).and(gives_up(seen));
    let ends: Judge<History> = |seen, counts| keeps(seen, counts, &[]).and(trips_end(seen));
    let disks: Judge<History> = |seen, counts| keeps(seen, counts, &[]).and(disks_are_small(seen));
    let both_ways = &[BOOKED, CANCELLED, ANSWERED, RESTARTED];
    vec![
        promise("a_trip_is_booked_unless_a_service_refuses", 40, fault_free, nobody_waits, &[PROMPT]),
        promise("no_trip_waits_for_another", 60, stuck, nobody_waits, &[PROMPT]),
        promise("a_leg_is_booked_once_and_cancelled_once", 90, repeats, once, &[BOOKED, CANCELLED, DUPLICATED]),
        promise("legs_are_booked_in_order_and_cancelled_in_reverse", 30, anything, order, both_ways),
        promise("after_the_pivot_a_trip_only_goes_forward", 50, anything, pivot, both_ways),
        promise("answers_are_true_and_in_time", 60, waits, answers, both_ways),
        promise("every_trip_ends_with_all_or_nothing", 80, anything, ends, both_ways),
        promise("disks_are_small_again", 40, crowd, disks, both_ways),
        promise("all_of_this_holds_whatever_fails", 800, anything, everything, both_ways),
    ]
}

/// Counts the evidence that a run provides, and judges what must never happen by these properties.
fn keeps(seen: &History, counts: &mut Evidence, properties: &'static [Property]) -> Verdict {
    counts.count_many(ANSWERED, seen.answers().count() as u64);
    for Service(journal) in seen.nodes().filter_map(|node| seen.view(node, seen.facts.len())?.as_ref()) {
        journal.0.iter().for_each(|(action, _)| counts.count(if *action == Action::Book { BOOKED } else { CANCELLED }));
    }
    seen.keeps(Ledger::new(properties))
}

/// Every part of the contract holds.
fn everything(seen: &History, counts: &mut Evidence) -> Verdict {
    keeps(seen, counts, ALL)?;
    gives_up(seen).and(nobody_waits(seen, counts)).and(trips_end(seen)).and(disks_are_small(seen))
}
