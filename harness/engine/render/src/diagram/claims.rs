//! What the rows that stand for many events say about a run, in a form that a program can compare with its trace.

use std::ops::RangeInclusive;

use sim::{Lane, MessageId};

/// One statement of a row that summarises events.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Claim {
    /// A lane sends a message or has a timer fire, again and again.
    Repeats {
        /// The lane that does it.
        lane: Lane,
        /// The time through which it does.
        during_us: RangeInclusive<u64>,
        /// The longest time in which it does not.
        max_gap_us: u64,
    },
    /// None of these messages arrives.
    Lost(Vec<MessageId>),
    /// Each of these messages arrives.
    Arrived(Vec<MessageId>),
}
