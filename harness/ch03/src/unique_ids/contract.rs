//! What you implement, and the requests that your nodes get.

use std::fmt;

use harness::Process;
use render::explain::plural;
use serde::{Deserialize, Serialize};

/// The most nodes in a cluster.
pub const MAX_NODES: usize = 20;

/// The most ids that one request asks for.
pub const MAX_COUNT: u64 = 10_000;

/// The most requests that a node gets in a run.
pub const MAX_REQUESTS: u64 = 5_000;

/// The most ids that a node is asked for in a run.
pub const MAX_IDS: u64 = 70_000;

/// The most times that a node crashes in a run.
pub const MAX_CRASHES: u64 = 300;

/// The longest run, in milliseconds.
pub const MAX_RUN_MS: u64 = 70_000;

/// The latest time that a wall clock shows, in milliseconds. It fits into 42 bits.
pub const LATEST_CLOCK_MS: u64 = 4_000_000_000_000;

// ANCHOR: unique_ids
/// A client asks a node for new ids.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Generate {
    /// How many ids the client wants: from 1 to [`MAX_COUNT`].
    pub count: u64,
}

/// The ids that a node hands out in response to one request. Every `u64` is a valid id, including 0.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Ids(pub Vec<u64>);

/// A node that hands out ids.
///
/// # Stage 1: Count up
///
/// - For each [`Generate`], output one [`Ids`] with exactly `count` ids, in request order. Output nothing else.
/// - Respond at the instant you are asked: you can't wait for another node or for your clock.
/// - Each id must be greater than every id that the same node has handed out before, in this response or an earlier
///   one. A node therefore never repeats an id.
///
/// A request asks for 1 to [`MAX_COUNT`] ids, and many requests may come at the same instant.
///
/// # Stage 2: Unique across nodes
///
/// - Two nodes must never hand out the same id.
///
/// There are 1 to [`MAX_NODES`] nodes, and their number does not change during a run. Ids from different nodes need not
/// be in any order. Messages may be lost, duplicated, or delayed indefinitely.
///
/// # Stage 3: Survive a crash
///
/// - All promises must hold across crashes, so each id must be greater than the ids that its node handed out before a
///   crash.
///
/// A node may crash between any two effects, even while it boots. It may restart at once, after any delay, or never.
/// All other nodes may be down. A node's disk keeps what was synced. If a node crashes at the instant of a request, it
/// forgets that request.
///
/// # Stage 4: Wrong clocks, bursts and long lives
///
/// All promises must also hold in these cases, alone or combined:
///
/// - A wall clock may show any time from 0 to [`LATEST_CLOCK_MS`] ms. It may stop, and jump ahead or back by any
///   amount, even while its node is down.
/// - A node gets up to [`MAX_REQUESTS`] requests in a run, for up to [`MAX_IDS`] ids in total. All of them may come at
///   the same instant.
/// - A node crashes up to [`MAX_CRASHES`] times in a run.
///
/// # Fine print
///
/// 1. **Your choice.** You decide what the bits of an id mean, which ids are skipped, what is on the disk and how often
///    it is synced.
/// 2. **Disks.** `cargo xtask lesson processes` says what a crash does to writes that were not synced.
/// 3. **Runs.** A run lasts at most [`MAX_RUN_MS`] ms. No node is paused.
/// 4. **Messages and timers.** You may use them, within the limits of the simulator: 100,000 events in a run, 20,000 at
///    one instant, and 10,000 messages in flight.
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
