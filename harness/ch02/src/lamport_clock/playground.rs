//! What a player may do, and what is checked during a play.

use harness::processes::{Allow, NO_PAUSES, Playground, Run, Schedule, as_in_check};

use super::contract::Lamport;
use super::promises;
use crate::traffic;

/// Three nodes.
pub fn playground() -> Playground<Lamport> {
    let names = ["time_goes_on_at_every_node", "a_cause_comes_before_its_effect"];
    let mut promises = as_in_check(&promises::all(), &names);
    promises.push(("a_crash_does_not_turn_time_back", promises::goes_on_after_crashes));
    promises.push(("every_event_gets_its_stamp", |seen, _| traffic::requests_are_stamped(seen)));
    Playground {
        start: || Schedule::<Lamport> { setup: Run::of(3, 0, 0), entries: Vec::new() },
        menu: traffic::menu,
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: NO_PAUSES,
        promises,
    }
}
