//! What you implement, and the requests that your nodes get.

use std::fmt;

use harness::Process;
use render::explain::plural;
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use super::world::Generating;

/// How many nodes there are at most.
pub const MOST_NODES: usize = 20;

/// How many ids one request asks for at most.
pub const MOST_COUNT: u64 = 10_000;

/// How many requests a node gets in a run at most.
pub const MOST_REQUESTS: u64 = 5_000;

/// How many ids a node is asked for in a run at most.
pub const MOST_IDS: u64 = 70_000;

/// How often a node crashes in a run at most.
pub const MOST_CRASHES: u64 = 300;

/// How long a run lasts at most, in milliseconds.
pub const LONGEST_RUN_MS: u64 = 70_000;

/// The latest time that a wall clock shows, in milliseconds. It fits into 42 bits.
pub const LATEST_CLOCK_MS: u64 = 4_000_000_000_000;

// ANCHOR: unique_ids
/// A client asks a node for new ids.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Generate {
    /// How many ids the client wants: from 1 to 10,000.
    pub count: u64,
}

/// A node hands out ids: the answer to one request. Every `u64` is a valid id, also 0.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Ids(pub Vec<u64>);

/// A node that hands out ids. There are 1 to 20 nodes, and their number does not change during a run.
///
/// - **Every request is answered at once.** A node answers each [`Generate`] with one [`Ids`] of exactly `count` ids,
///   in the order of the requests, and outputs nothing else. It answers at the instant at which it is asked, so it
///   can't wait for another node or for its clock. If it crashes at that instant, it forgets the request.
/// - **No two nodes hand out the same id.**
/// - **The ids of a node go up.** Each id is greater than all ids that the same node has handed out before: earlier in
///   the same answer, in earlier answers, and before its crashes. So a node never repeats an id.
///
/// These promises hold whatever goes wrong:
///
/// - Messages are lost, duplicated, and delayed for any time. All other nodes may be down.
/// - A node crashes between any two effects, also during its boot. It restarts after any time, perhaps at once, or
///   never. Its disk keeps what was synced; see [`Disk`](sim::Disk) for the rest. No node is paused.
/// - A wall clock shows any time from 0 to 4,000,000,000,000 ms. It may stop, and jump ahead or back by any amount,
///   also while its node is down.
///
/// A run lasts at most 70,000 ms. In a run, each node crashes at most 300 times, and gets at most 5,000 requests for at
/// most 70,000 ids in total. All of these requests may come at the same instant.
///
/// Everything else is up to you: what the bits of an id mean, which ids are skipped, what is on the disk and how often
/// it is synced. Ids of different nodes need not be in any order. You may use messages and timers, within the limits of
/// the simulator: 100,000 events in a run, 20,000 at one instant, and 10,000 messages in flight.
pub trait UniqueIds: Process<Config = (), Input = Generate, Output = Ids> {}
// ANCHOR_END: unique_ids

impl fmt::Display for Generate {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "is asked for {}", plural(self.count, "id"))
    }
}

impl fmt::Display for Ids {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0[..] {
            [] => out.write_str("answers with no ids"),
            [id] => write!(out, "hands out id {id}"),
            [first, last] => write!(out, "hands out ids {first} and {last}"),
            [first, .., last] => write!(out, "hands out {}: {first}, …, {last}", plural(self.0.len() as u64, "id")),
        }
    }
}
