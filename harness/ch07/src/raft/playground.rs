//! What a player may do.

use harness::processes::{Allow, Playground, Run, Schedule};

use super::world::{Consensus, Next};

/// A playground with three nodes. No law depends on time, so every fault is allowed.
pub fn playground() -> Playground<Consensus> {
    Playground {
        start: || Schedule::<Consensus> { setup: Run::of(3, 0, 0), entries: Vec::new() },
        menu: |_| vec![("a command", Next)],
        allows: |_, _| Allow::ALL,
        limits: "",
        promises: Vec::new(),
    }
}
