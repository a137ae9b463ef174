//! The contract of `raft`.
//!
//! All times are milliseconds of virtual time. You design the messages, the timers and what is on the disk.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

/// A term number. Terms count up from 1; a node that has never heard of a term is in term 0.
pub type Term = u64;

/// The position of an entry in the log. The first entry has index 1.
pub type Index = u64;

/// How long the nodes may be without a leader, in milliseconds.
pub const ELECTION_MS: u64 = 3_000;
/// How long it may take for all nodes to hear of a leader, in milliseconds.
pub const SETTLED_MS: u64 = 1_000;
/// How long an old leader may keep leading once it can reach all the others again, in milliseconds.
pub const STEP_DOWN_MS: u64 = 500;
/// How long the cluster has to be stable before a refusal must name the leader, in milliseconds.
pub const STABLE_MS: u64 = 500;
/// How long every node may take to apply a command, in milliseconds.
pub const APPLY_MS: u64 = 500;
/// How long every node may take to apply a command over low-bandwidth links, in milliseconds.
pub const NARROW_APPLY_MS: u64 = 1_000;
/// How many bytes a low-bandwidth link carries per second.
pub const NARROW_BYTES_PER_S: u32 = 4_000;
/// How soon a diverged log must be repaired, in milliseconds.
pub const MEND_MS: u64 = 1_000;
/// The most missing entries, and the most stale ones, in a log that must be repaired within [`MEND_MS`] ms.
pub const MAX_MISSED: u64 = 150;
/// The most commands in a log.
pub const MAX_COMMANDS: u64 = 350;
/// The longest total time for which a majority can communicate in one run, in milliseconds.
pub const MAX_BUSY_MS: u64 = 16_000;
/// The maximum number of times that one node crashes.
pub const MAX_CRASHES: u64 = 25;
/// The longest delay of a message, in milliseconds.
pub const MAX_DELAY_MS: u64 = 3_000;
/// The most messages in a short run.
pub const MAX_MESSAGES: u64 = 8_000;
/// The length of a short run, in milliseconds.
pub const SHORT_RUN_MS: u64 = 7_000;
/// How many more messages each further second allows.
pub const MESSAGES_PER_S: u64 = 1_000;

// ANCHOR: raft
/// A node that keeps a log together with other nodes: Raft ([Ongaro & Ousterhout 2014][paper], figure 2).
///
/// There are 3 or 5 nodes. A *majority* is more than half of all nodes, whether they are up or not. You design the
/// messages and the timers. Each stage's promises must also hold in all later stages.
///
/// # Stage 1: Elect a leader
///
/// Messages may be lost, delayed or duplicated. There are no commands yet, and a node that crashes stays down.
///
/// - While messages arrive and a majority is up, the nodes must have a leader within [`ELECTION_MS`] ms.
/// - That leader must remain the leader until something else fails.
/// - A node must vote at most once per term, however many vote requests (RequestVote) it gets. A leader must have the
///   votes of a majority in its term, including its own vote, so a term has at most one leader.
/// - If a leader can reach all the others again after a newer leader was elected, it must step down within
///   [`STEP_DOWN_MS`] ms.
///
/// # Stage 2: Copy a log
///
/// - A leader that is given a command must append it to its log in that same handler, and output nothing.
/// - Any other node must output [`Output::NotLeader`] in that same handler, and must never append that command itself.
///   In a stable cluster, the refusal must name the leader.
/// - Once the leader has appended a command, every node must apply it ([`Output::Applied`]) within [`APPLY_MS`] ms, as
///   long as each link loses at most one message each way.
/// - A node must apply the commands in its log in order, starting from the first entry. It must apply each one once,
///   and skip none.
/// - If two logs have an entry of the same term at the same index, they must be identical up to that index.
///
/// # Stage 3: Change leaders safely
///
/// - Each index has one command: every node that applies a command at that index, at any time, must apply the same one.
/// - The leader of a term must hold everything that was applied in earlier terms.
/// - A node must not apply an entry before it is *committed*. An entry is committed once a majority of the nodes have
///   each stored it while in the entry's own term, or once a later entry is committed in that way.
/// - While a node stays in a term, it must not remove any entry that the leader of that term holds. This applies even
///   if messages such as AppendEntries are delayed or duplicated, or come from the leader of an earlier term.
///
/// # Stage 4: Survive crashes
///
/// Nodes crash and restart, with only their disks. The first two promises are called *persistence*.
///
/// - [`term`](Raft::term), [`vote`](Raft::vote) and [`entry`](Raft::entry) must describe what is on the disk: whatever
///   they return after a handler, they must also return after a crash and the next boot. A record that a crash has
///   [torn](harness::Torn) counts as never written.
/// - Anything that other nodes rely on must be on the disk before they hear of it: a crash between any two effects of a
///   handler must not break any other promise.
/// - A crash wipes a node's state machine, so the node must then apply everything again from the beginning.
/// - [`ELECTION_MS`] ms after the last fault, every node must be applying new commands, even if all nodes have crashed.
///
/// # Stage 5: Recover quickly
///
/// - A node that can't win (its log lacks an entry that was applied) may force new terms, but it must not keep the
///   others from electing a leader within [`ELECTION_MS`] ms, even if its clock runs twice as fast as theirs.
/// - A node may come back with many stale entries and many missing ones. It must apply all the missing entries within
///   [`MEND_MS`] ms of the leader reaching it.
/// - The leader must not keep resending entries that have already arrived: it has to keep up on low-bandwidth links.
/// - [`ELECTION_MS`] ms after the last fault, of whatever kind, every node must be applying new commands.
/// - The earlier promises must hold up to the limits in the fine print.
///
/// # Fine print
///
/// 1. **The network and the clocks.** All nodes boot at time 0. A message takes 1 to 10 ms. Wall clocks
///    ([`clock_ms`](sim::Context::clock_ms)) may jump at any time and by any amount. The clocks that drive timers gain
///    or lose at most 0.1 %, unless a promise says otherwise.
/// 2. **A leader that stays.** Until something else fails, no node may enter a new term more than [`SETTLED_MS`] ms
///    after the leader was elected. The leader must not step down because a minority is down, for however long. The
///    minority's return must not trigger a new term, and nor must a large number of commands or duplicated messages.
/// 3. **Refusals.** A node must not append a command that it has refused, either at the time or later as a leader. Once
///    the cluster has been stable for [`STABLE_MS`] ms, a refusal must name the leader, even if delayed messages from
///    earlier terms arrive. No command is submitted twice.
/// 4. **Entries.** A no-op entry (one without a command) has an index in the log, but must never be applied. A node
///    must apply each command once between one crash and the next.
/// 5. **Repairs.** A node that has to catch up in [`MEND_MS`] ms has up to [`MAX_MISSED`] stale entries (or none), and
///    lacks up to [`MAX_MISSED`] entries that it should have.
/// 6. **Low bandwidth.** With up to 300 commands in the log and links that carry [`NARROW_BYTES_PER_S`] bytes a second,
///    every node must apply a new command within [`NARROW_APPLY_MS`] ms. On such links, commands come at least 150 ms
///    apart, and a node that has to catch up within [`MEND_MS`] ms has missed at most 40 of them, and has no
///    stale entries.
/// 7. **The number of messages.** The nodes may send up to [`MAX_MESSAGES`] messages in a run of [`SHORT_RUN_MS`] ms or
///    less, plus [`MESSAGES_PER_S`] for each further second.
/// 8. **What is left free.** You choose the messages, the timers and the format on the disk. These are all optional: a
///    no-op entry at the beginning of a term, asking for votes in advance (PreVote), and leaders that step down by
///    themselves when they don't hear from a majority. The times in [`Config`] are advice: a heartbeat every 50 ms, an
///    election after 150 to 300 ms.
/// 9. **Limits.** This item is for this exercise only. A command is any `u32`, in any order. A log holds at most
///    [`MAX_COMMANDS`] commands. Up to 300 commands arrive at once; when more than 20 do, each message's latency is
///    random. A run lasts at most 90 seconds, and a majority can communicate for at most [`MAX_BUSY_MS`] ms of that
///    time. A node crashes at most [`MAX_CRASHES`] times. A message is delayed by at most [`MAX_DELAY_MS`] ms.
///    Low-bandwidth links and clocks that run twice as fast occur only in clusters of 3. While a minority is down, the
///    deadlines still hold for the other nodes. While [`entry`](Raft::entry) is still a `todo!()`, the log counts as
///    empty.
///
/// [paper]: https://raft.github.io/raft.pdf
pub trait Raft: Process<Config = Config, Input = Command, Output = Output> {
    /// The node's current role.
    fn role(&self) -> Role;

    /// The latest term that the node has heard of.
    fn term(&self) -> Term;

    /// The candidate that the node has voted for in this term. A candidate votes for itself.
    fn vote(&self) -> Option<NodeId>;

    /// An entry of the node's log, committed or not; `None` past the end. Index 0 is never asked for.
    fn entry(&self, index: Index) -> Option<Entry>;
}
// ANCHOR_END: raft

// ANCHOR: election
/// Suggested timings that suit the network.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Config {
    /// How often a leader sends a heartbeat (an AppendEntries message, possibly empty) to every node, in milliseconds.
    pub heartbeat_ms: u64,
    /// The shortest election timeout: how long a node waits without a leader before it starts an election, in
    /// milliseconds.
    pub election_least_ms: u64,
    /// The longest election timeout, in milliseconds.
    pub election_most_ms: u64,
}

/// The role of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Role {
    /// The node follows a leader, or waits for one.
    Follower,
    /// The node is running for election.
    Candidate,
    /// The node leads.
    Leader,
}
// ANCHOR_END: election

// ANCHOR: types
/// A client's command, identified by a number. Nodes need not know what it means.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Command(pub u32);

/// A log entry.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that appended it.
    pub term: Term,
    /// The command; `None` in a no-op entry, which some leaders append at the beginning of their term.
    pub command: Option<Command>,
}

/// What a node outputs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Output {
    /// The node's state machine applies this command.
    Applied {
        /// The index of the command in the log.
        index: Index,
        /// The command that is applied.
        command: Command,
    },
    /// The node refuses a command, because it does not lead.
    NotLeader {
        /// The command that is refused.
        command: Command,
        /// The node that it believes to be the leader, if any.
        leader: Option<NodeId>,
    },
}
// ANCHOR_END: types

impl fmt::Display for Role {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Role::Follower => "follower",
            Role::Candidate => "candidate",
            Role::Leader => "leader",
        })
    }
}

impl fmt::Display for Command {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "command {}", self.0)
    }
}

/// Prints like `Display`, so that messages with entries stay readable.
impl fmt::Debug for Entry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, out)
    }
}

/// A short form, so that a log fits on a line: `c7/2` is command 7 of term 2, `-/2` a no-op entry.
impl fmt::Display for Entry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.command {
            Some(Command(number)) => write!(out, "c{number}/{}", self.term),
            None => write!(out, "-/{}", self.term),
        }
    }
}

impl fmt::Display for Output {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Output::Applied { index, command } => write!(out, "applies {command} at index {index}"),
            Output::NotLeader { command, leader: Some(leader) } => write!(out, "{command}: ask {leader}"),
            Output::NotLeader { command, leader: None } => write!(out, "{command}: no leader known"),
        }
    }
}
