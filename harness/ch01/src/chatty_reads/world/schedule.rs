//! The contents of a schedule, which is the input of a run: a policy, reads, writes and faults.
//!
//! A fault identifies a call by its key and by the number of earlier calls of the same kind. That stays the same
//! whatever else the reader does.

use std::fmt;

use super::super::contract::Policy;
use crate::story;

/// The fixed settings of a schedule.
#[derive(Clone, Debug)]
pub struct Setup {
    /// The policy of the reader.
    pub policy: Policy,
}

/// A step of the workload or a fault.
#[derive(Clone, Debug, PartialEq)]
pub enum Entry {
    /// Reads of different keys.
    Reads { from_ms: u64, first: u32, count: u32, every_ms: u64 },
    /// Reads of one key.
    Repeat { from_ms: u64, key: u32, count: u32, every_ms: u64 },
    /// A read whose future is dropped.
    GivenUp { at_ms: u64, key: u32, after_ms: u64 },
    /// A write through the reader.
    Write { at_ms: u64, key: u32 },
    /// A write whose caller reads the key as soon as the write returns.
    ReadBack { at_ms: u64, key: u32 },
    /// A read whose caller reads again at once if it gets an error.
    Retried { at_ms: u64, key: u32 },
    /// Writes of different keys, all at the same moment.
    Writes { at_ms: u64, first: u32, count: u32 },
    /// A write of the value that keys have initially.
    WriteFirst { at_ms: u64, key: u32 },
    /// A write whose future is dropped.
    WriteGivenUp { at_ms: u64, key: u32, after_ms: u64 },
    /// A write by another client, applied at that moment.
    Elsewhere { at_ms: u64, key: u32 },
    /// The key does not exist until it is written.
    Missing { key: u32 },
    /// The key can't be read for a while.
    Damaged { key: u32, from_ms: u64, to_ms: u64 },
    /// Every call fails for a while.
    Down { from_ms: u64, to_ms: u64 },
    /// The `nth` fetch or write of a key is delayed: its request by `there_ms`, and its answer by `back_ms`.
    Slow { op: Op, key: u32, nth: u32, there_ms: u64, back_ms: u64 },
    /// A write is applied, but its answer is an error: either the record is damaged, or the store does not know the
    /// outcome.
    Unsure { key: u32, nth: u32, damaged: bool },
    /// A write is not applied, and its answer is an error: either the record is damaged, or the store is unavailable.
    Refused { key: u32, nth: u32, damaged: bool },
    /// The initial value of the key is an empty string.
    Blank { key: u32 },
}

/// The kind of a call to the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Op {
    Fetch,
    Write,
}

impl fmt::Display for Op {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Op::Fetch => "fetch",
            Op::Write => "write",
        })
    }
}

/// Failure reports use the alternate form, `{:#}`. The plain form must not change: replay tokens hold a digest of it.
impl fmt::Display for Entry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Entry::Reads { from_ms, first: key, count: 1, .. } | Entry::Repeat { from_ms, key, count: 1, .. } => {
                write!(out, "key {key} is read at {from_ms} ms")
            }
            Entry::Reads { from_ms, first, count, every_ms: 0 } => {
                write!(out, "keys {first} to {} are read at {from_ms} ms", first + count - 1)
            }
            Entry::Reads { from_ms, first, count, every_ms } => {
                let last = first + count - 1;
                write!(out, "keys {first} to {last} are read from {from_ms} ms on, one every {every_ms} ms")
            }
            Entry::Repeat { from_ms, key, count, every_ms: 0 } if out.alternate() => {
                write!(out, "{count} callers read key {key} together at {from_ms} ms")
            }
            Entry::Repeat { from_ms, key, count, every_ms } => {
                write!(out, "key {key} is read {count} times from {from_ms} ms on, every {every_ms} ms")
            }
            Entry::GivenUp { at_ms, key, after_ms } => {
                let later = story::later_for(out, after_ms);
                write!(out, "key {key} is read at {at_ms} ms, and this caller gives up {later}")
            }
            Entry::Write { at_ms, key } => write!(out, "key {key} is written at {at_ms} ms"),
            Entry::ReadBack { at_ms, key } => write!(out, "key {key} is written at {at_ms} ms, and then read at once"),
            Entry::Retried { at_ms, key } => write!(out, "key {key} is read at {at_ms} ms, and again if that fails"),
            Entry::Writes { at_ms, first, count } => {
                write!(out, "keys {first} to {} are written at {at_ms} ms", first + count - 1)
            }
            Entry::WriteFirst { at_ms, key } => {
                write!(out, "key {key} is written at {at_ms} ms, with its initial value")
            }
            Entry::WriteGivenUp { at_ms, key, after_ms } => {
                let later = story::later_for(out, after_ms);
                write!(out, "key {key} is written at {at_ms} ms, and this caller gives up {later}")
            }
            Entry::Elsewhere { at_ms, key } => {
                write!(out, "another client writes key {key} in the store at {at_ms} ms")
            }
            Entry::Missing { key } => write!(out, "key {key} is not in the store at first"),
            Entry::Damaged { key, from_ms, to_ms } => {
                write!(out, "the record of key {key} is damaged from {from_ms} ms to {to_ms} ms")
            }
            Entry::Down { from_ms, to_ms } => {
                write!(out, "the store is unavailable from {from_ms} ms to {to_ms} ms")
            }
            Entry::Slow { op, key, nth, there_ms, back_ms } if out.alternate() => {
                let ways = [(there_ms, "on the way to the store"), (back_ms, "on the way back")];
                let ways = ways.map(|(ms, way)| (ms > 0).then(|| format!("by {ms} ms {way}")));
                let ways = ways.into_iter().flatten().collect::<Vec<_>>().join(" and ");
                write!(out, "the {} {op} of key {key} is delayed {ways}", story::nth(nth))
            }
            Entry::Slow { op, key, nth, there_ms, back_ms } => {
                let ways = [(there_ms, "on its way to the store"), (back_ms, "on its way back")];
                let ways = ways.map(|(ms, way)| (ms > 0).then(|| format!("{ms} ms longer {way}")));
                let ways = ways.into_iter().flatten().collect::<Vec<_>>().join(" and ");
                write!(out, "{op} {nth} of key {key} is {ways}")
            }
            Entry::Unsure { key, nth, .. } if out.alternate() => {
                write!(out, "the store applies the {} write of key {key}, but replies with an error", story::nth(nth))
            }
            Entry::Unsure { key, nth, .. } => {
                write!(out, "write {nth} of key {key} is applied, but its answer is an error")
            }
            Entry::Refused { key, nth, .. } if out.alternate() => {
                write!(out, "the store refuses the {} write of key {key}, and does not apply it", story::nth(nth))
            }
            Entry::Refused { key, nth, .. } => write!(out, "write {nth} of key {key} is refused, and not applied"),
            Entry::Blank { key } => write!(out, "key {key} holds an empty value at first"),
        }
    }
}

/// Events that are counted in each run. A check passes only if the events that it names have occurred.
pub mod evidence {
    pub const ANSWERED: &str = "an answer of the store comes back to the reader";
    pub const BATCHED: &str = "one call to the store asks for several keys";
    pub const GAVE_UP: &str = "a caller gives up while its read is in progress";
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_at_one_moment_have_no_interval_in_a_story() {
        let entry = Entry::Repeat { from_ms: 5, key: 1, count: 3, every_ms: 0 };
        assert_eq!(format!("{entry:#}"), "3 callers read key 1 together at 5 ms");
        assert_eq!(entry.to_string(), "key 1 is read 3 times from 5 ms on, every 0 ms");
    }
}
