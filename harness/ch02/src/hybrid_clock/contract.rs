//! What you implement, and the requests that you get.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use super::world::Hybrid;
pub use crate::traffic::Event;

#[doc(hidden)]
pub use crate::compat::hybrid_clock::*;

/// The greatest time that fits into 48 bits, in milliseconds.
pub const LAST_MS: u64 = (1 << 48) - 1;

/// How far every wall clock stays below [`LAST_MS`] at least, in milliseconds.
pub const HEADROOM_MS: u64 = 60_000;

/// How many nodes a cluster has at most.
pub const MAX_NODES: usize = 5;

/// How long a run lasts at most, in milliseconds.
pub const MAX_RUN_MS: u64 = 120_000;

/// How many messages all nodes together are told to send at most.
pub const MAX_TELLS: u64 = 350;

/// How many events a node has at most.
pub const MAX_EVENTS: u64 = 1_600;

/// How often all nodes together crash at most.
pub const MAX_CRASHES: u64 = 50;

/// How many stamps a list has at most.
pub const MAX_STAMPS: usize = 300;

// ANCHOR: stamp
/// A hybrid logical time (Kulkarni et al. 2014).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Stamp {
    /// Roughly when the event happened, in milliseconds of wall clock time.
    pub wall_ms: u64,
    /// Distinguishes events with the same `wall_ms`. It has eight bits, to keep stamps short.
    pub count: u8,
}
// ANCHOR_END: stamp

// ANCHOR: config
/// The configuration that a node gets at boot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Config {
    /// A message is refused if its `wall_ms` is further than this ahead of the receiver's own clock. In milliseconds,
    /// from zero up to 48 bits.
    pub max_ahead_ms: u64,
}
// ANCHOR_END: config

// ANCHOR: clock
/// A request to a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Request {
    /// The `Event::Local` with this number happens. Answer with its stamp.
    Happen(u32),
    /// Send a message with this number to the given node. Answer with the stamp of `Event::Sent`. When the message
    /// arrives, the receiver answers with the stamp of `Event::Received`.
    Tell(u32, NodeId),
    /// Sort these stamps.
    Sort(Vec<Stamp>),
}

/// An answer of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// The event has happened, and this is its stamp.
    Stamped(Event, Stamp),
    /// From stage 4 on: the message with this number is refused.
    Refused(u32),
    /// The stamps of the request, sorted.
    Sorted(Vec<Stamp>),
}

/// A node with a hybrid clock. Its own wall clock is [`Context::clock_ms`](harness::Context::clock_ms).
///
/// # Stage 1: Stamp and sort
///
/// - Each `Happen` or `Tell` request is one event. So is the arrival of a message that you were told to send. Only
///   stage 4 lets you refuse a message.
/// - Answer each event with one [`Answer::Stamped`] before the handler ends.
/// - For a `Tell`, also send the message, once. Its receiver needs its number.
/// - Answer `Sort` with [`Answer::Sorted`] before the handler ends. Stamps are compared by `wall_ms` first, and by
///   `count` if `wall_ms` is equal.
///
/// Messages may be lost, delayed, duplicated and reordered. A message that arrives twice is two events, and each gets a
/// stamp.
///
/// # Stage 2: Never go back
///
/// - If an event could have influenced another, at the same node or through messages, it has the smaller stamp.
/// - The time stays close to the wall clocks. `wall_ms` is never below the node's own clock. It is never above the
///   greatest time that a clock has shown at this event, or at an event that happened before it.
/// - The count stays small. It is at most the number of events with the same `wall_ms` that happened before this one.
///
/// All of this holds while clocks stand still, jump ahead and jump back. A smaller stamp need not mean a cause.
///
/// # Stage 3: A full count
///
/// - If `count` would have to go beyond 255, `wall_ms` goes up by one instead, and the count begins at zero. This is an
///   exception to stage 2: no clock need have shown that time yet.
/// - This holds for the node's own events, and when a message with a full count arrives.
///
/// # Stage 4: Refuse the far future
///
/// - Refuse a message if it was sent with a `wall_ms` that is more than [`Config::max_ahead_ms`] ahead of the receiver's
///   clock. Answer each such arrival with [`Answer::Refused`], and with no stamp.
/// - A refusal changes nothing else. The next stamp is what it would have been without the message.
/// - Accept all other messages, whatever their count is and whatever stamp the receipt will get.
///
/// # Stage 5: Survive a crash
///
/// A node may crash between any two effects of a handler. It loses its state, and `boot` runs again.
///
/// - After a restart, the node's stamps are greater than all stamps that it has *answered* with before, whatever its
///   clock shows. Its first stamp after a crash may jump ahead.
/// - All promises also hold in hard runs. In those, crashes meet the other faults and requests, clocks show any time,
///   and lives are long: a node has up to [`MAX_EVENTS`] events.
///
/// # Fine print
///
/// 1. **Sending.** Send a message once, within a second of its request. If a crash prevents that, you may send it after
///    the restart, but never twice. Its receiver may be the node itself.
/// 2. **Your choice.** You decide what a message looks like and what is written to the disk. Causality travels only with
///    the messages that you are told to send. You need no other messages.
/// 3. **Numbers.** The numbers of requests are any `u32`, and all different.
/// 4. **Lists.** The stamps of a list may belong to events at any node. No two of them are equal. A list has at most
///    [`MAX_STAMPS`] stamps.
/// 5. **Clocks.** Every `wall_ms` fits into 48 bits. A clock may jump to any time, but never shows zero, and stays at
///    least [`HEADROOM_MS`] ms below the greatest time that fits.
/// 6. **Restarts.** A node's first stamp after a crash may be ahead by any amount, as long as all stamps fit into 48
///    bits. For later events, its `wall_ms` counts as a time that a clock has shown. Counts need not be small in that
///    millisecond.
/// 7. **Runs.** A cluster has 1 to [`MAX_NODES`] nodes. A run lasts at most [`MAX_RUN_MS`] ms, and a message may be
///    delayed, or a node be down, for nearly all of it. Nodes are told to send at most [`MAX_TELLS`] messages in all,
///    and each arrives at most twice. There are at most [`MAX_CRASHES`] crashes in all.
pub trait HybridClock: Process<Config = Config, Input = Request, Output = Answer> {}
// ANCHOR_END: clock

impl fmt::Display for Stamp {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} ms + {}", self.wall_ms, self.count)
    }
}

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Happen(number) => write!(out, "event {number} happens"),
            Request::Tell(number, to) => write!(out, "is asked to send message {number} to {to}"),
            Request::Sort(stamps) => write!(out, "must sort {}", told(stamps)),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Stamped(event, stamp) => write!(out, "{event}: {stamp}"),
            Answer::Refused(number) => write!(out, "message {number} is refused"),
            Answer::Sorted(stamps) => write!(out, "sorted: {}", told(stamps)),
        }
    }
}

/// Formats a list of stamps for people to read.
pub(super) fn told(stamps: &[Stamp]) -> String {
    stamps.iter().map(Stamp::to_string).collect::<Vec<_>>().join(", ")
}
