//! The requests that clients make to the simulated coordinators, and the reports that they get back.
//!
//! The terms *primary* and *sweep* are defined in `snapshot_isolation/mod.rs`.

use std::fmt;

use render::explain::list_in_words;
use serde::{Deserialize, Serialize};

use crate::snapshot_isolation::contract::Time;

/// The usual keys, dealt out to the shards in turn. One has a name that a shard may also use for its own data.
pub const KEYS: [&str; 4] = ["x", "y", "keys", "seat 12 in row 3 of the late show on Friday"];

/// The index of the key `x` in [`KEYS`].
pub const X: usize = 0;
/// The index of the key `y`.
pub const Y: usize = 1;

/// Any string is a key. These begin like `y`, or hardly differ from it.
pub const SIMILAR_KEYS: [&str; 14] =
    ["y", "Y", "y ", "y0", "y1", "y/1", "y:1", "y.1", "y,1", "y@1", "y#1", "y-1", "y_1", "y|1"];

/// The index of a key among the usual keys. Any other key gets the index of `y`.
pub fn key_index(key: &str) -> usize {
    KEYS.iter().position(|other| *other == key).unwrap_or(Y)
}

/// The failure or pause that a schedule plans for a transaction's coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Fate {
    /// The coordinator does its work.
    Lives,
    /// The coordinator dies after it has sent this many requests.
    Dies(u8),
    /// The coordinator pauses for this many milliseconds before it commits. If it writes nothing, it pauses between its
    /// first and second read.
    Sleeps(u64),
    /// The coordinator pauses for the first number of milliseconds before it locks, and for the second before it
    /// commits.
    Thinks(u64, u64),
}

/// A client's request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ClientRequest {
    /// A transaction that reads some keys, and then appends its start to the values of other keys.
    Transaction {
        /// The keys that are read, one after another.
        reads: Vec<String>,
        /// The keys that are written; the first one is the primary.
        writes: Vec<String>,
        /// Whether the transaction appends its start to their values. Otherwise it writes what was there, which is an
        /// empty string at first.
        adds: bool,
        /// Whether its coordinator pauses or dies.
        fate: Fate,
    },
    /// Forget everything that no transaction needs any more.
    Sweep,
}

/// An output of the coordinators' node. The rules judge a run by these.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Report {
    /// This transaction begins, under this name.
    Began(Time, ClientRequest),
    /// The transaction is committed, and has read these values. The values of the keys that it writes come last.
    Committed(Time, Vec<String>),
    /// The transaction is aborted, because one of its requests was refused.
    Aborted(Time),
    /// Everything from before this time is forgotten.
    Swept(Time),
    /// A shard gave a forbidden answer: about this transaction, at (or as of) that time, and at this key.
    Odd(ForbiddenAnswer, Time, Time, String),
}

/// The answers that a shard must never give. "This transaction", "that time" and "this key" are the other fields of
/// [`Report::Odd`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ForbiddenAnswer {
    /// A reader as of that time is told to wait for this transaction, which began later.
    Later,
    /// All transactions that began before that time are forgotten, and this transaction has a lock.
    Forgotten,
    /// The decision about this transaction was reported before, and now a different status is reported.
    Revived,
    /// This transaction has ended at this key, but has the lock there.
    Back,
    /// This transaction has ended at this key, but is told that it has the lock.
    Granted,
    /// This transaction is old enough to be aborted by any status request, but is reported as alive at that time.
    Spared,
    /// This transaction is aborted by then. It is so young that only its coordinator may abort it, and the coordinator
    /// has not.
    Young,
}

/// A transaction that reads the keys at these indices.
pub fn reader(keys: &[usize]) -> ClientRequest {
    ClientRequest::transaction(keys, &[], Fate::Lives)
}

/// A transaction that writes the keys at these indices. The first one is its primary.
pub fn writer(keys: &[usize]) -> ClientRequest {
    ClientRequest::transaction(&[], keys, Fate::Lives)
}

impl ClientRequest {
    /// A transaction that reads and writes the keys at these indices.
    pub fn transaction(reads: &[usize], writes: &[usize], fate: Fate) -> ClientRequest {
        let keys = |indices: &[usize]| indices.iter().map(|index| KEYS[*index]).collect::<Vec<_>>();
        ClientRequest::about(&keys(reads), &keys(writes), fate)
    }

    /// A transaction that reads and writes keys of any name.
    pub fn about(reads: &[&str], writes: &[&str], fate: Fate) -> ClientRequest {
        let keys = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
        ClientRequest::Transaction { reads: keys(reads), writes: keys(writes), adds: true, fate }
    }

    /// A transaction that writes what it has read.
    pub fn that_adds_nothing(mut self) -> ClientRequest {
        if let ClientRequest::Transaction { adds, .. } = &mut self {
            *adds = false;
        }
        self
    }

    pub(crate) fn with_fate(mut self, new_fate: Fate) -> ClientRequest {
        if let ClientRequest::Transaction { fate, .. } = &mut self {
            *fate = new_fate;
        }
        self
    }

    /// The coordinator waits for this long between reading and locking.
    pub(crate) fn locking_after_ms(self, wait_ms: u64) -> ClientRequest {
        self.with_fate(Fate::Thinks(wait_ms, 0))
    }

    /// The coordinator pauses before it commits, or after its first read if it writes nothing.
    pub(crate) fn pausing_ms(self, pause_ms: u64) -> ClientRequest {
        match self {
            ClientRequest::Transaction { fate: Fate::Thinks(wait_ms, _), .. } => {
                self.with_fate(Fate::Thinks(wait_ms, pause_ms))
            }
            _ => self.with_fate(Fate::Sleeps(pause_ms)),
        }
    }

    /// The coordinator dies after as many requests as it needs to read all its keys and to lock those that it writes.
    pub(crate) fn dying_with_its_locks(self) -> ClientRequest {
        let ClientRequest::Transaction { reads, writes, .. } = &self else { return self };
        let requests = reads.len() + 2 * writes.len();
        self.with_fate(Fate::Dies(requests as u8))
    }
}

impl fmt::Display for ClientRequest {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ClientRequest::Transaction { reads, writes, adds, fate } = self else {
            return out.write_str("tells the shards to forget what nobody needs");
        };
        let quoted = |keys: &[String]| {
            let shown = if keys.len() > 6 { 3 } else { keys.len() };
            let others = (shown < keys.len()).then(|| format!("{} others", keys.len() - shown));
            keys[..shown].iter().map(|key| format!("\"{key}\"")).chain(others).collect::<Vec<_>>()
        };
        let part = |what: &str, keys: &[String]| {
            (!keys.is_empty()).then(|| format!("{what} {}", list_in_words(&quoted(keys))))
        };
        let parts: Vec<String> =
            [part("reads", reads), part(if *adds { "writes" } else { "rewrites unchanged" }, writes)]
                .into_iter()
                .flatten()
                .collect();
        write!(out, "begins a transaction that {}", parts.join(", and "))?;
        match fate {
            Fate::Lives => Ok(()),
            Fate::Dies(1) => out.write_str("; its coordinator dies after 1 request"),
            Fate::Dies(after) => write!(out, "; its coordinator dies after {after} requests"),
            Fate::Sleeps(for_ms) => write!(out, "; its coordinator sleeps for {for_ms} ms before it commits"),
            Fate::Thinks(for_ms, then_ms) => {
                write!(
                    out,
                    "; its coordinator sleeps for {for_ms} ms before it locks, and {then_ms} ms before it commits"
                )
            }
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Report::Began(start, _) => write!(out, "{start} begins"),
            Report::Committed(start, values) => {
                let values: Vec<String> = values.iter().map(|value| format!("{value:?}")).collect();
                write!(out, "{start} is committed, and has read {}", values.join(", "))
            }
            Report::Aborted(start) => write!(out, "{start} is aborted"),
            Report::Swept(before) => write!(out, "everything before {before} is forgotten"),
            Report::Odd(forbidden, start, time, key) => {
                let age_ms = time.0.saturating_sub(start.0);
                match forbidden {
                    ForbiddenAnswer::Later => {
                        write!(out, "a reader as of {time} is told to wait for {start}, which began later")
                    }
                    ForbiddenAnswer::Forgotten => {
                        write!(out, "{start} gets the lock at \"{key}\", although it was already forgotten")
                    }
                    ForbiddenAnswer::Revived => {
                        write!(out, "{start} was already decided, and now a different status is reported for it")
                    }
                    ForbiddenAnswer::Back => {
                        write!(out, "{start} has the lock at \"{key}\", although it had already ended there")
                    }
                    ForbiddenAnswer::Granted => {
                        write!(
                            out,
                            "{start} is told that it has the lock at \"{key}\", although it had already ended there"
                        )
                    }
                    ForbiddenAnswer::Spared => write!(out, "{start} is reported as alive at an age of {age_ms} ms"),
                    ForbiddenAnswer::Young => {
                        write!(out, "{start} is aborted at an age of {age_ms} ms, and its coordinator is alive")
                    }
                }
            }
        }
    }
}
