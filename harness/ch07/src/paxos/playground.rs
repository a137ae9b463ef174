//! What a player may do, and which promises are then checked.

use harness::processes::{Allow, Playground, Run, Schedule};

use super::contract::{Deciding, Propose, Value};
use super::rules::{Agreement, Validity};

/// A playground with three nodes.
pub fn playground() -> Playground<Deciding> {
    Playground {
        start: || Schedule::<Deciding> { setup: Run::of(3, 0, 0), entries: Vec::new() },
        menu: |menu| vec![("propose a value", Propose(Value(menu.fresh())))],
        allows: |_, _| Allow::ALL_BUT_TIMERS,
        limits: "No timer fires early: the contract says that clocks are correct.",
        promises: vec![
            ("rivals_decide_the_same", |seen, _| seen.keeps(Agreement::default())),
            ("only_a_proposed_value_is_decided", |seen, _| seen.keeps(Validity::default())),
        ],
    }
}
