//! The contract of `raft_snapshot`.
//!
//! All times are milliseconds of virtual time. Messages, timers and the disk are yours to design.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};
use shared_log::{Ask, Group, Index, Told};

use crate::raft::{Role, Term};

// ANCHOR: raft_snapshot
/// A node of the log that [`replicated_kv`](crate::replicated_kv) stands on: Raft that lives without the beginning of
/// its log ([Ongaro & Ousterhout 2014][paper], §7).
///
/// On each node a service [asks](Ask) for entries and [is told](Told) what is committed. Right after a handler that told
/// it of an entry, it may hand over the *state* up to there ([`Ask::Keep`]): after each entry or every few, in long runs
/// after every 20th, and on each node at other indices. Commands and states may be empty.
///
/// There are 3 or 5 nodes, all [members](Group::members). Messages may get lost, come twice, or come up to 3,000 ms late.
///
/// # What is promised
///
/// **It is a Raft.** All that [`raft`](crate::raft::Raft) promises holds, with its bound on messages, but for what follows.
///
/// **The service is told the truth.**
/// - After each boot it is told every entry once and in order, from index 1 on, blank ones included. A state
///   ([`Told::State`]) may take the place of all entries up to its index, if it goes further than all told so far.
/// - Asked to [propose](Ask::Propose), a leader appends the entry and says in the same handler at which index
///   ([`Told::Proposed`]). Any other node says nothing, and the entry gets into no log.
/// - After each handler the last [`Standing`](shared_log::Standing) that it was told is true. `leader` is this node
///   exactly if it leads; then `since` is the index of the blank entry with which each leader begins its term. Any
///   other node names the leader when things have been calm for 500 ms; its `since` and `confirmed_ms` mean nothing.
///   Everything up to `committed` is committed, and the service was told of no more than that, a state at boot included.
/// - Nobody else is elected in a later term until [`LEASE_MS`](shared_log::LEASE_MS) (150 ms) after a leader's
///   `confirmed_ms`. So nobody votes, not even for itself, for so long after it booted, after it heard from its leader,
///   or after its own `confirmed_ms` (not the arrival of the answer). 2 ms less will do. Where a clock runs twice as
///   fast, no lease is promised.
/// - While a majority is up and nothing else fails (a narrow link is a failure), a leader's `confirmed_ms` is at most
///   100 ms old, from 100 ms after its election on.
///
/// **The log is cut.**
/// - A state takes the place of all entries up to its index, and gives way only to one that goes further. What follows
///   it stays if the log had the last entry of the state, in the same term, and goes if it had not.
/// - What was cut counts: in elections, and where logs are compared.
/// - [`state`](RaftSnapshot::state) and [`entry`](RaftSnapshot::entry) say after a crash what they said before.
/// - With commands of 20 bytes and a state of 400 bytes for every 20 entries, a disk has at most 2,000
///   bytes, names included, from 500 ms after the last command on, however long its node lives.
///
/// **Who is far behind is sent a state.**
/// - A node that lacks up to 150 entries which nobody has any more has caught up 1,000 ms after the leader reaches it.
/// - If it needs a state of 400 bytes, and links carry 4,000 bytes a second, 1,500 ms are enough, however long it was
///   away, and nobody begins a term meanwhile (a PreVote begins none). A message has the size of its `postcard` encoding,
///   and waits behind all that was sent before on its link, even to a node that was down.
///
/// # What is left free
///
/// What `raft` leaves free, how and how often a state is sent, and the order of what is told in a handler. A
/// heartbeat every 50 ms and an election after 200 to 400 ms without a leader suit the network.
///
/// [paper]: https://raft.github.io/raft.pdf
pub trait RaftSnapshot: Process<Config = Group, Input = Ask<Bytes, Bytes>, Output = Told<Bytes, Bytes>> {
    /// What the node is at the moment.
    fn role(&self) -> Role;

    /// The latest term that it has heard of.
    fn term(&self) -> Term;

    /// Whom it has voted for in this term. A candidate votes for itself.
    fn vote(&self) -> Option<NodeId>;

    /// The index and the term of the last entry in its state; zeros if it has none.
    fn state(&self) -> (Index, Term);

    /// An entry behind its state, committed or not; nothing past the end. Nobody asks for those before.
    fn entry(&self, index: Index) -> Option<Entry>;
}
// ANCHOR_END: raft_snapshot

// ANCHOR: types
/// A command of the service, or its state. A node does not look into it.
#[derive(Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Bytes(pub Vec<u8>);

/// What a log holds at an index.
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that appended it.
    pub term: Term,
    /// What the service wants; nothing in the blank entry with which a term begins.
    pub command: Option<Bytes>,
}
// ANCHOR_END: types

/// Messages are shown with `Debug`. What is played here is text, and the beginning of it is enough.
impl fmt::Debug for Bytes {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = std::str::from_utf8(&self.0).unwrap_or("bytes");
        out.write_str(if text.is_empty() { "(empty)" } else { text.split('.').next().unwrap_or_default() })
    }
}

/// As in `raft`: `c7/2` is command 7 of term 2, `-/2` a blank entry.
impl fmt::Debug for Entry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.command {
            Some(command) => write!(out, "{command:?}/{}", self.term),
            None => write!(out, "-/{}", self.term),
        }
    }
}
