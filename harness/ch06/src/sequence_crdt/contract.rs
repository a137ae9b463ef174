//! What you implement, and the requests that your nodes get.

use std::fmt;

use harness::Process;
use serde::{Deserialize, Serialize};

// ANCHOR: contract
/// A change of the text that the node shows when it handles the request. Positions count characters, from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Edit {
    /// Insert a character.
    Insert {
        /// The position that the character gets. Any position beyond the end of the text means the end.
        position: usize,
        /// Any `char`. No character is inserted twice in a run, so that the checks can tell them apart.
        character: char,
    },
    /// Delete a character.
    Delete {
        /// The position of the character. If the text has no such position, nothing changes.
        position: usize,
    },
}

/// What a client asks of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Request {
    /// Any number that no other request of the run has. It says nothing about the order of requests.
    pub number: u32,
    /// The change to make.
    pub edit: Edit,
}

/// The answer to the request with this number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Done(pub u32);

/// One of 2 to 5 nodes that share a text, which is empty at first. Each promise also holds in the stages after its own.
///
/// # Stage 1: Edit a text
///
/// There are no faults. Nodes need not talk to each other yet.
///
/// - **An edit shows at once.** Every request is answered once, before its handler ends. The node then shows its
///   previous text with exactly this edit.
///
/// # Stage 2: Tell the others
///
/// A message takes 1 to 10 ms, so messages overtake each other. Several nodes may edit at the same time.
///
/// - **No character is lost or comes back.** A text has only characters that were inserted, each at most once. A
///   character disappears from a node's text only if some node was asked to delete it. It never returns to that text.
/// - Without faults, if nodes take turns, all texts are equal [`AGREED_MS`] ms after the last request.
///
/// # Stage 3: One order
///
/// - **Characters keep their order.** One order of all characters, deleted ones included, agrees with every text that
///   any node ever shows. So if one text has `ax` and another has `xb`, no text has `ba`.
/// - **Words are not interleaved.** Suppose that a node inserts `a`, and its next insertion puts `b` directly after
///   `a`. Then `x` stands between them in a text only if its node had *heard of* `a` when it inserted `x`. This promise
///   is only about characters that are inserted before the first deletion of the run is requested.
///
/// # Stage 4: A bad network
///
/// Faults lose, duplicate and reorder messages, and delay them by up to [`MAX_DELAY_MS`] ms. There are partitions.
/// Wall clocks may be wrong, and may jump.
///
/// - **The texts converge.** If a character appears in one text, then [`AGREED_MS`] ms later it has appeared in all
///   texts, or has disappeared from one. If it disappears from one text, then from [`AGREED_MS`] ms later on it is in
///   none. During faults, that time counts from the end of the last fault.
/// - From [`AGREED_MS`] ms after the last request and the last fault, all texts are equal.
///
/// # Stage 5: Crashes
///
/// Nodes may crash at any moment, and restart with only their disks.
///
/// - **A crash loses nothing.** All promises hold across restarts, also for what a node has learned from others. An
///   answered edit counts as shown. An edit that a crash has left unanswered may or may not take effect, at its
///   position in the text that the node showed then.
/// - **The texts converge after crashes.** A crash is a fault. Nodes may stay down forever. Then their crash is the
///   fault, and both promises of stage 4 are about the other nodes.
///
/// # Stage 6: Send little
///
/// - **An edit costs little**, however long the text is. In any period of [`AGREED_MS`] ms, a node sends each other
///   node at most [`IDLE_BYTES`] bytes, plus [`EDIT_BYTES`] bytes for each recent request. This holds in runs without
///   faults, and from 6,000 ms after the last fault if no node stays down.
/// - **Every promise holds at the limits.** A run has at most [`MAX_REQUESTS`] requests and [`MAX_CRASHES`] crashes,
///   and lasts at most [`MAX_RUN_MS`] ms.
///
/// # Fine print
///
/// 1. **Heard of.** A node has heard of each character that it has shown, and of all that the character's node had
///    heard of when it inserted it.
/// 2. **Delays.** A delay is a fault until the message arrives.
/// 3. **Bytes.** The recent requests are those to all nodes in that period and in the [`AGREED_MS`] ms before it.
///    Messages are measured in the postcard encoding: a number takes 1 to 10 bytes, depending on its value, and a
///    `char` takes 2 to 5.
/// 4. **Your design.** What nodes send each other is up to you. So is the order of characters that were inserted at the
///    same place without knowing of each other. A run fails if it has 10,000 messages in flight, or 100,000 events.
pub trait SharedText: Process<Config = (), Input = Request, Output = Done> {
    /// The text that this node *shows*. It is looked at after every handler, `boot` included.
    fn text(&self) -> String;
}
// ANCHOR_END: contract

/// The most requests that a run has.
pub const MAX_REQUESTS: u32 = 200;

/// The most crashes that a run has.
pub const MAX_CRASHES: u64 = 20;

/// The longest run, in milliseconds.
pub const MAX_RUN_MS: u64 = 20_000;

/// The longest delay of a message, in milliseconds.
pub const MAX_DELAY_MS: u64 = 2_000;

/// How long an edit may take to reach all nodes, in milliseconds. Bytes are counted over periods of the same length.
pub const AGREED_MS: u64 = 3_000;

/// What a node may send to another in [`AGREED_MS`] if there are no requests, in bytes.
pub const IDLE_BYTES: u64 = 1_000;

/// What a node may send to another for each request, in bytes.
pub const EDIT_BYTES: u64 = 64;

impl fmt::Display for Edit {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Edit::Insert { position, character } => write!(out, "insert {character:?} at {position}"),
            Edit::Delete { position } => write!(out, "delete at {position}"),
        }
    }
}

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "#{}: {}", self.number, self.edit)
    }
}

impl fmt::Display for Done {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "#{} done", self.0)
    }
}
