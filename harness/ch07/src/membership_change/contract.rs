//! The contract of `membership_change`.
//!
//! All times are milliseconds of virtual time. Messages, timers and what is on the disk are yours to design.

use std::collections::BTreeSet;
use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

use crate::raft::{Command, Index, Output, Role, Term};

// ANCHOR: membership_change
/// A node of a log whose members come and go while it is in use: Raft that keeps its configuration in its own log
/// ([Ongaro 2014][thesis], chapter 4).
///
/// There are up to 5 nodes and all boot at time 0. The first [members](Config::members) are 1 to 5 of them; the others run
/// as well, with an empty log, and wait. Whoever leads is asked to [add](Request::Add) a node or to
/// [remove](Request::Remove) one, itself perhaps.
///
/// # What is promised
///
/// **It is a Raft.** What [`raft`](crate::raft::Raft) promises holds among the members, but for two things: how soon a node that
/// comes back has caught up, and how little is sent over narrow links. A *majority* is more than half of the members, by the log of
/// the node that counts; while they change, one must be up of the old members and of the new ones. *Persistence* holds for every
/// node: who is no member may be one to somebody else.
///
/// **The log says who the members are.**
/// - A configuration is an [entry](Content::Members) of the log. [`members`](MembershipChange::members) is the last one in
///   this node's log, committed or not, and what it was told at boot if there is none. So it is the same after a crash,
///   and if its entry is replaced, the one before it holds again.
/// - From one configuration to the next one node is added or removed. Or any number, by joint consensus: then both hold at
///   once in between ([`Members::before`]), and a majority of each is needed until a leader, any leader, ends that.
/// - A leader appends a configuration only when the one before it is committed. If it adds or removes a node in one step, an
///   entry of the leader's own term is committed by then as well.
/// - A node comes or goes only if that was asked for, at any time before.
///
/// **A change is made in time.**
/// - Clients ask whoever leads every 50 ms until its `members` have [`now`](Members::now) what they want. While a majority is
///   up and nothing fails but a node that is to go, all new members have that configuration, and have applied what was applied
///   before, within 2,000 ms, and 3,000 ms more for each election that it takes: even if messages take up to 20 ms and clients
///   ask for 100 commands a second.
/// - Whoever is added holds up nobody, even if it has an empty log or has not answered for 100 ms, and another member is
///   down: commands are applied by all members that are up within 500 ms.
/// - A leader that is removed leads no more 1,000 ms after its configuration is committed, and the others have a leader
///   within 3,000 ms. What is not committed when it goes may be lost.
/// - A leader that no majority answers for 1,000 ms leads no more.
/// - A node that was removed, and may not know it, may stand for election again and again. While nobody is added, that forces no
///   new term on members that have a leader, even if its clock runs twice as fast, or one of them has just booted.
///
/// # What is left free
///
/// As in `raft`, with its limit on messages. A change that can't be made yet may be made later or forgotten; one that would
/// leave no majority that answers may be refused. Who is no member need not know the log or name the leader, and may stand in vain.
///
/// [thesis]: https://web.stanford.edu/~ouster/cgi-bin/papers/OngaroPhD.pdf
pub trait MembershipChange: Process<Config = Config, Input = Request, Output = Output> {
    /// What the node is at the moment.
    fn role(&self) -> Role;

    /// The latest term that it has taken up.
    fn term(&self) -> Term;

    /// Whom it has voted for in this term. A candidate votes for itself.
    fn vote(&self) -> Option<NodeId>;

    /// An entry of its log, committed or not; nothing past the end. Nobody asks about index 0.
    fn entry(&self, index: Index) -> Option<Entry>;

    /// Whose votes and logs count for it.
    fn members(&self) -> Members;
}
// ANCHOR_END: membership_change

// ANCHOR: types
/// What a node is told at each boot.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Config {
    /// Who the members are as long as no log says anything else.
    pub members: BTreeSet<NodeId>,
    /// How often a leader lets every member hear from it, in milliseconds.
    pub heartbeat_ms: u64,
    /// The shortest time without a leader after which a node stands for election, in milliseconds.
    pub election_least_ms: u64,
    /// The longest, in milliseconds.
    pub election_most_ms: u64,
}

/// What a node is asked for. Only commands are answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Request {
    /// As in `raft`.
    Command(Command),
    /// This node is to be a member.
    Add(NodeId),
    /// This node is to be none. It is never the last one.
    Remove(NodeId),
}

/// A configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Members {
    /// A majority of these is needed,
    pub now: BTreeSet<NodeId>,
    /// and of these, too. Empty, but while two configurations hold at once.
    pub before: BTreeSet<NodeId>,
}

/// What a log holds at an index.
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that appended it.
    pub term: Term,
    /// What it says.
    pub content: Content,
}

/// What an entry says.
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Content {
    /// Nothing, as at the beginning of a term. It is never applied.
    Blank,
    /// What a client wants done.
    Command(Command),
    /// Who the members are from here on. It is not applied either.
    Members(Members),
}
// ANCHOR_END: types

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Command(command) => command.fmt(out),
            Request::Add(node) => write!(out, "add {node}"),
            Request::Remove(node) => write!(out, "remove {node}"),
        }
    }
}

/// As it stands in a log: `{n1 n2 n3}`, or `{n1 n2 n3}+{n1 n2}` for two at once.
impl fmt::Display for Members {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        crate::raft::voters::Voters::from(self).fmt(out)
    }
}

/// Messages with entries stay readable: `c7/2` is command 7 of term 2, `-/2` a blank entry, `{n1 n2 n3}/2` a configuration.
impl fmt::Debug for Entry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.content {
            Content::Blank => write!(out, "-/{}", self.term),
            Content::Command(Command(number)) => write!(out, "c{number}/{}", self.term),
            Content::Members(members) => write!(out, "{members}/{}", self.term),
        }
    }
}
