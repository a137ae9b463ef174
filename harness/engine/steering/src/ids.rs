//! The names by which a test or a scenario refers to nodes and messages. Both count from 1, as the report of a failure
//! does.

use sim::NodeId;

/// The node with this number, from 1: a story calls `n(2)` "n2".
///
/// # Panics
///
/// If the number is 0.
#[track_caller]
pub fn n(number: usize) -> NodeId {
    NodeId::new(number.checked_sub(1).expect("nodes are numbered from 1: the first one is n(1)"))
}

/// Names one message of a run, as a story does: "the 3rd message from n1 to n2".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageId {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The message's number on that link, from 1.
    pub nth: u32,
}

/// The `nth` message that `from` sends to `to`, counted from 1.
pub fn message(from: NodeId, to: NodeId, nth: u32) -> MessageId {
    MessageId { from, to, nth }
}
