//! The rules of `saga`: functions that read the history of a run and return a violation if it breaks the contract. They
//! combine the safety properties in `ledger` with the time limits in `deadlines`.
//!
//! The terms *leg* and *pivot* are defined in `saga/mod.rs`.

mod causes;
mod deadlines;
mod ledger;
pub mod titles;

use explore::{Evidence, Verdict};
use harness::processes;

use super::calls::Action;
use super::contract::Service;
use super::world::Agency;
use deadlines::{disks_are_small, gives_up, trips_end};

pub use deadlines::{BOOKED_IN_TIME, nobody_waits};
pub use ledger::{ALL, Ledger, Property};

// The evidence: events that must occur in some run of a check for it to pass.
pub const BOOKED: &str = "a leg is booked";
pub const CANCELLED: &str = "a leg is cancelled";
pub const ANSWERED: &str = "a trip is answered";

type History = processes::History<Agency>;

/// A leg is booked at most once, and then cancelled at most once.
pub fn once(history: &History, evidence: &mut Evidence) -> Verdict {
    check_safety(history, evidence, &[Property::Once])
}

/// Legs are booked in order, and cancelled in reverse.
pub fn order(history: &History, evidence: &mut Evidence) -> Verdict {
    check_safety(history, evidence, &[Property::Order])
}

/// No leg is cancelled if the pivot is booked.
pub fn pivot(history: &History, evidence: &mut Evidence) -> Verdict {
    check_safety(history, evidence, &[Property::Pivot])
}

/// Answers are true, and a client does not wait long for a leg before the pivot.
pub fn answers(history: &History, evidence: &mut Evidence) -> Verdict {
    check_safety(history, evidence, &[Property::Truth]).and(gives_up(history))
}

/// Every trip ends in time.
pub fn ends(history: &History, evidence: &mut Evidence) -> Verdict {
    check_safety(history, evidence, &[]).and(trips_end(history))
}

/// Every disk is small at the end.
pub fn disks(history: &History, evidence: &mut Evidence) -> Verdict {
    check_safety(history, evidence, &[]).and(disks_are_small(history))
}

/// Counts the evidence that a run provides, and checks these safety properties after each of its events.
fn check_safety(history: &History, evidence: &mut Evidence, properties: &'static [Property]) -> Verdict {
    evidence.count_many(ANSWERED, history.answers().count() as u64);
    for Service(journal) in history.nodes().filter_map(|node| history.view(node, history.facts.len())?.as_ref()) {
        journal
            .calls()
            .iter()
            .for_each(|(action, _)| evidence.count(if *action == Action::Book { BOOKED } else { CANCELLED }));
    }
    history.keeps(Ledger::new(properties))
}

/// The rule of the first stage: a trip is booked in time, each leg once and in order, and the answer is true.
pub fn leg_by_leg(history: &History, evidence: &mut Evidence) -> Verdict {
    check_safety(history, evidence, &[Property::Once, Property::Order, Property::Truth])
        .and(nobody_waits(history, evidence))
}

/// The rule of the third stage: every trip ends, each leg is booked once and in order, and answers are true.
pub fn on_a_bad_network(history: &History, evidence: &mut Evidence) -> Verdict {
    check_safety(history, evidence, &[Property::Once, Property::Order, Property::Truth]).and(trips_end(history))
}

/// Every part of the contract holds, whatever is left on the disks.
pub fn all_but_disks(history: &History, evidence: &mut Evidence) -> Verdict {
    check_safety(history, evidence, ALL)?;
    gives_up(history).and(nobody_waits(history, evidence)).and(trips_end(history))
}

/// Every part of the contract holds.
pub fn everything(history: &History, evidence: &mut Evidence) -> Verdict {
    all_but_disks(history, evidence).and(disks_are_small(history))
}
