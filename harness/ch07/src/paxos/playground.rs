//! What a player may do, and what is judged then.

use harness::processes::{Allow, Playground, Run, Schedule, as_in_check};

use super::contract::{Deciding, Propose, Value};
use super::promises;

/// Three nodes.
pub fn playground() -> Playground<Deciding> {
    Playground {
        start: || Schedule::<Deciding> { setup: Run::of(3, 0, 0), entries: Vec::new() },
        menu: |menu| vec![("propose a value", Propose(Value(menu.fresh())))],
        allows: |_, _| Allow::ALL_BUT_TIMERS,
        limits: "No timer runs out early: the contract says that clocks are right.",
        promises: as_in_check(&promises::all(), &["rivals_decide_the_same", "only_a_proposed_value_is_decided"]),
    }
}
