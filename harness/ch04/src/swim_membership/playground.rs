//! What a player may do, and what is checked during a play.

use harness::processes::{Allow, Playground, Run, Schedule, as_in_check};

use super::contract::{LATE_MS, Leave, Listing};
use super::promises;

/// Four nodes that join through n1. A list may be wrong for a while, so only one promise holds under all moves.
pub fn playground() -> Playground<Listing> {
    Playground {
        start: || Schedule::<Listing> { setup: Run::of(4, 0, 0), entries: Vec::new() },
        menu: |_| vec![("leave the group", Leave)],
        allows: |_, _| {
            &[Allow::Loss, Allow::DelayUpTo { most_ms: LATE_MS }, Allow::Duplication, Allow::Crash, Allow::Pause]
        },
        limits: "No timer fires early, and no message is more than 15 seconds late. A node that has left joins again \
                 when it restarts.",
        promises: as_in_check(&promises::all(), &["nothing_is_made_up"]),
    }
}
