//! What you implement, what you are asked, and what nodes send each other.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

/// The longest time for which a node is slow or paused, in milliseconds.
pub const PAUSE_MS: u64 = 400;

/// The deadline for a required delivery, in milliseconds.
pub const SOON_MS: u64 = 1_000;

// ANCHOR: messages
/// The name of a broadcast: its origin, and its number at that node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Broadcast {
    /// The node that broadcasts.
    pub origin: NodeId,
    /// The number that the origin's client has given it.
    pub number: u32,
}

/// What is broadcast.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Value(pub u32);

/// What nodes send each other (Bracha 1987). Liars use the same messages, so you can't choose them yourself.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// "I broadcast this."
    Init(Broadcast, Value),
    /// "The origin has told me that it broadcasts this, or more than f other nodes vouch for it."
    Echo(Broadcast, Value),
    /// "Enough nodes vouch for this for it to be delivered."
    Ready(Broadcast, Value),
}
// ANCHOR_END: messages

// ANCHOR: node
/// A client asks a node to broadcast a value. No client gives a node the same number twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Ask {
    /// The number of the broadcast.
    pub number: u32,
    /// The value to broadcast.
    pub value: Value,
}

/// A node delivers a broadcast to its clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Deliver {
    /// The broadcast that is delivered.
    pub broadcast: Broadcast,
    /// The value that is delivered.
    pub value: Value,
}

/// What a node is told about its cluster, which has `3 * faults + 1` nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Config {
    /// How many of the nodes may lie: *f*.
    pub faults: usize,
}

/// A node that broadcasts, and delivers what others broadcast (Bracha 1987; Cachin, Guerraoui and Rodrigues 2011,
/// §3.11). A *correct* node is one that runs your code. It does not crash. Each promise is about one broadcast, and
/// must also hold in all later stages.
///
/// # Stage 1: Tell everybody
///
/// Up to f of the 3f + 1 nodes are not correct. In this stage, they stay silent.
///
/// A message from a correct node arrives, once or twice, after any delay and in any order. Nodes may be slow or paused.
///
/// - **Validity.** If a correct node is asked to broadcast a value, every correct node must deliver it within
///   [`SOON_MS`] of the request, or of the end of the faults if that is later.
/// - **Once.** A correct node must deliver each broadcast at most once.
///
/// # Stage 2: Compare what you heard
///
/// The nodes that are not correct are *liars* (Byzantine nodes). They may send anything to any node, at any time, as
/// often as they like. `from` is always the real sender, but the message may name any origin, even one that does not
/// exist.
///
/// - **No forgery.** Unless the origin is a liar, a correct node must deliver only the value that the origin was asked
///   to broadcast, and not before the origin was asked. The same applies to the `Echo` and `Ready` messages that it
///   sends.
/// - **Agreement.** Two correct nodes must never deliver different values, or send `Ready` for different values,
///   whichever node is the origin.
/// - **One vote.** A correct node must send each node at most one `Init`, one `Echo` and one `Ready` for a broadcast.
///
/// # Stage 3: All or none
///
/// - **Totality.** If one correct node delivers a value, every correct node must deliver it within [`SOON_MS`] of the
///   first delivery, or of the end of the faults if that is later.
/// - **Every promise holds at the limits.** Liars may mention more than a thousand broadcasts and values. A message, a
///   duplicate or a lie may come about 15 minutes late.
/// - A node has enough memory for everything that it is told. If it forgets anything, the liars can control what it
///   forgets.
///
/// # Fine print
///
/// 1. **Stable.** The faults have ended when the network is *stable*: no node is slow or paused, every message takes at
///    most 10 ms, and all earlier messages have arrived. Lies don't count as faults. A node needs no disk and no timer
///    to deliver in time.
/// 2. **Liars.** f is 0 to 4, and any nodes may be the liars. They may tell you one thing and your neighbour another,
///    or nothing at all.
/// 3. **Requests.** Numbers and values are any `u32`, in any order. A cluster of four nodes gets up to 110 requests,
///    possibly all at once; other clusters get up to 4 requests.
/// 4. **Lies.** Liars mention up to 1,300 broadcasts and 1,300 values for a single broadcast (up to 200 of each if f >
///    1). They send `Init` for up to 330 broadcasts, and send the same message up to 300 times.
/// 5. **Time.** If something comes 15 minutes late, the run ends 3 s after that. A node is slow or paused for up to
///    [`PAUSE_MS`]. Wall clocks may be wrong and may jump.
/// 6. **Events.** A run fails after 100,000 events, so don't keep a timer running while a node has nothing to do.
pub trait ByzantineBroadcast: Process<Config = Config, Message = Message, Input = Ask, Output = Deliver> {}
// ANCHOR_END: node

impl Message {
    /// The name of the message's kind.
    pub fn kind(self) -> &'static str {
        match self {
            Message::Init(..) => "Init",
            Message::Echo(..) => "Echo",
            Message::Ready(..) => "Ready",
        }
    }

    /// The broadcast that the message is about, and the value that it supports.
    pub fn claim(self) -> (Broadcast, Value) {
        let (Self::Init(broadcast, value) | Self::Echo(broadcast, value) | Self::Ready(broadcast, value)) = self;
        (broadcast, value)
    }
}

impl fmt::Display for Broadcast {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}/{}", self.origin, self.number)
    }
}

impl fmt::Display for Value {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}", self.0)
    }
}

impl fmt::Debug for Message {
    /// As diagrams show it: `Echo n4/1 = 7`.
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (broadcast, value) = self.claim();
        write!(out, "{} {broadcast} = {value}", self.kind())
    }
}

impl fmt::Display for Ask {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "is asked to broadcast {} as number {}", self.value, self.number)
    }
}

impl fmt::Display for Deliver {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "delivers {} = {}", self.broadcast, self.value)
    }
}
