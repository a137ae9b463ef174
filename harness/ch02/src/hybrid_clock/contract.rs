//! What you implement, and the requests that you get.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

pub use crate::traffic::Event;

/// The greatest time that fits into 48 bits, in milliseconds.
pub const LAST_MS: u64 = (1 << 48) - 1;

/// Every wall clock stays at least this far below [`LAST_MS`], in milliseconds.
pub const HEADROOM_MS: u64 = 60_000;

/// The most nodes in a cluster.
pub const MAX_NODES: usize = 5;

/// The longest run, in milliseconds.
pub const MAX_RUN_MS: u64 = 120_000;

/// The most messages that all nodes together are told to send.
pub const MAX_TELLS: u64 = 350;

/// The most events at one node.
pub const MAX_EVENTS: u64 = 1_600;

/// The most crashes at all nodes together.
pub const MAX_CRASHES: u64 = 50;

/// The most timestamps in a list.
pub const MAX_STAMPS: usize = 300;

// ANCHOR: stamp
/// A hybrid logical time (Kulkarni et al. 2014).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Stamp {
    /// Roughly when the event happened, in milliseconds of wall clock time.
    pub wall_ms: u64,
    /// Distinguishes events with the same `wall_ms`. It has eight bits, to keep timestamps short.
    pub count: u8,
}
// ANCHOR_END: stamp

// ANCHOR: config
/// The configuration that a node gets at boot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Config {
    /// A message must be refused if its `wall_ms` is more than this far ahead of the receiver's own clock. In
    /// milliseconds; it may be zero, and fits into 48 bits.
    pub max_ahead_ms: u64,
}
// ANCHOR_END: config

// ANCHOR: clock
/// A request to a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Request {
    /// The `Event::Local` with this number happens. Output its timestamp.
    Happen(u32),
    /// Send a message with this number to the given node. Output the timestamp of `Event::Sent`. When the message
    /// arrives, the receiver must output the timestamp of `Event::Received`.
    Tell(u32, NodeId),
    /// Sort these timestamps.
    Sort(Vec<Stamp>),
}

/// A node's output.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// The event has happened, and this is its timestamp.
    Stamped(Event, Stamp),
    /// From stage 4 on: the message with this number is refused.
    Refused(u32),
    /// The request's timestamps, sorted.
    Sorted(Vec<Stamp>),
}

/// A node with a hybrid clock. Its own wall clock is [`Context::clock_ms`](harness::Context::clock_ms).
///
/// # Stage 1: Stamp and sort
///
/// - Each `Happen` or `Tell` request is one event. So is the arrival of a message that you were told to send. Only
///   stage 4 lets you refuse a message.
/// - For each event, output one [`Answer::Stamped`] before the handler ends.
/// - For a `Tell`, also send the message, once. The receiver needs to know the message's number.
/// - For each `Sort`, output [`Answer::Sorted`] before the handler ends. Compare timestamps by `wall_ms` first, and
///   break ties by `count`.
///
/// Messages may be lost, delayed, duplicated and reordered. A message that arrives twice is two events, and each gets a
/// timestamp.
///
/// # Stage 2: Never go back
///
/// - If an event could have influenced another, at the same node or through messages, it must have the smaller
///   timestamp.
/// - The time must stay close to the wall clocks. `wall_ms` must never be below the node's own clock. It must never be
///   above the greatest time that a clock has shown at this event, or at any event that happened before it.
/// - The count must stay small: at most the number of events with the same `wall_ms` that happened before this one.
///
/// All of this must hold even when clocks stand still, jump ahead or jump back. An event with a smaller timestamp need
/// not be a cause.
///
/// # Stage 3: A full count
///
/// - If `count` would exceed 255, increase `wall_ms` by one instead, and restart the count at zero. This is an
///   exception to stage 2: the new time may be one that no clock has shown yet.
/// - This rule applies both to the node's own events and when a message arrives with a full count.
///
/// # Stage 4: Refuse the far future
///
/// - Refuse a message if it was sent with a `wall_ms` that is more than [`Config::max_ahead_ms`] ahead of the
///   receiver's clock. Each time such a message arrives, output [`Answer::Refused`] and no timestamp.
/// - A refusal must change nothing else: the next timestamp must be what it would have been without the message.
/// - Accept all other messages, whatever their count, and whatever timestamp the receive event will get.
///
/// # Stage 5: Survive a crash
///
/// A node may crash between any two effects of a handler. It loses its state, and `boot` runs again.
///
/// - After a restart, the node's timestamps must be greater than every timestamp that it has *output* before, whatever
///   its clock shows. Its first timestamp after a crash may jump ahead.
/// - All promises must also hold in stress runs. These runs combine crashes with the other faults and requests, their
///   clocks may show any time, and they are long: a node has up to [`MAX_EVENTS`] events.
///
/// # Fine print
///
/// 1. **Sending.** Send a message once, within a second of its request. If a crash prevents that, you may send it after
///    the restart, but never twice. A node may be told to send a message to itself.
/// 2. **Your choice.** You decide what a message looks like and what is written to the disk. Causality travels only
///    with the messages that you are told to send. You don't need any other messages.
/// 3. **Numbers.** A request's number may be any `u32`, and no two requests have the same number.
/// 4. **Lists.** The timestamps in a list may belong to events at any node. No two of them are equal. A list has at
///    most [`MAX_STAMPS`] timestamps.
/// 5. **Clocks.** Every `wall_ms` fits into 48 bits. A clock may jump to any time, but never shows zero, and stays at
///    least [`HEADROOM_MS`] ms below the greatest time that fits.
/// 6. **Restarts.** A node's first timestamp after a crash may be ahead by any amount, as long as all timestamps fit
///    into 48 bits. For later events, that timestamp's `wall_ms` counts as a time that a clock has shown. Counts need
///    not be small in that millisecond.
/// 7. **Runs.** A cluster has 1 to [`MAX_NODES`] nodes. A run lasts at most [`MAX_RUN_MS`] ms, and a message may be
///    delayed, or a node may be down, for nearly all of it. Nodes are told to send at most [`MAX_TELLS`] messages in
///    all, and each arrives at most twice. There are at most [`MAX_CRASHES`] crashes in all.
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

/// Formats a list of timestamps for people to read.
pub(super) fn told(stamps: &[Stamp]) -> String {
    stamps.iter().map(Stamp::to_string).collect::<Vec<_>>().join(", ")
}
