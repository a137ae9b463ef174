//! Builds the schedule of a simulated run step by step: the requests of clients, and the faults.
//!
//! ```text
//! let mut schedule = ReplicaRun::with_nodes(2);
//! schedule.at_ms(3).change(n(1), By(5));
//! schedule.fault(at(20).crash_for(n(1), BRIEF_DOWNTIME_MS));
//! schedule.heal_at_ms(100)
//! ```
//!
//! Entries stay in the order in which they are added, because replay tokens depend on that order.

use harness::processes::Who;
use harness::simulation::at;
use sim::disk::Keep;
use sim::{Fault, NodeId, When};

use super::Ask;
use super::schedules::{self, Entry, Schedule};

/// The crash tears the first unsynced record, and loses the writes after it.
pub const TORN: Keep = Keep::FirstThenTorn(0);

/// The time from a crash to an immediate restart.
pub const BRIEF_DOWNTIME_MS: u64 = 1;

/// How often a request is made, and at which interval.
#[derive(Clone, Copy)]
pub struct Repeat {
    pub times: u64,
    pub every_ms: u64,
}

impl Repeat {
    /// This many requests, one in each millisecond.
    pub const fn burst(times: u64) -> Self {
        Repeat { times, every_ms: 1 }
    }

    /// The entry of a schedule that makes these requests, beginning at `at_ms`.
    pub fn entry<C>(self, at_ms: u64, who: Who, request: Ask<C>) -> Entry<C> {
        at(at_ms).ask_repeatedly(who, request, self.times, self.every_ms)
    }
}

/// An unfinished schedule. `C` is a change of the replicated data.
pub struct ReplicaRun<C> {
    node_count: usize,
    /// The time of the next request or restart.
    pub(crate) now_ms: u64,
    entries: Vec<Entry<C>>,
}

impl<C> ReplicaRun<C> {
    /// An empty schedule for this many nodes.
    pub fn with_nodes(node_count: usize) -> Self {
        ReplicaRun { node_count, now_ms: 0, entries: Vec::new() }
    }

    /// All nodes, beginning with n1.
    pub fn nodes(&self) -> Vec<NodeId> {
        (0..self.node_count).map(NodeId::new).collect()
    }

    /// The node that is this many places after `node`. After the last node comes the first.
    pub fn node_after(&self, node: NodeId, places: usize) -> NodeId {
        NodeId::new((node.index() + places) % self.node_count)
    }

    /// Sets the time of the requests and restarts that are added next. It may be earlier than the time before.
    pub fn at_ms(&mut self, at_ms: u64) -> &mut Self {
        self.now_ms = at_ms;
        self
    }

    /// A client sends a request to a node.
    pub fn request(&mut self, node: NodeId, request: Ask<C>) {
        self.entries.push(Entry::Ask { node, ask: request, at_ms: self.now_ms });
    }

    /// A client asks a node to make a change.
    pub fn change(&mut self, node: NodeId, change: C) {
        self.request(node, Ask::Change(change));
    }

    /// A client reads the value of a node.
    pub fn read(&mut self, node: NodeId) {
        self.request(node, Ask::Read);
    }

    /// A client sends a request to a node repeatedly.
    pub fn repeat(&mut self, node: NodeId, request: Ask<C>, repeat: Repeat) {
        self.repeat_at(Who::Node(node), request, repeat);
    }

    /// Clients send a request to one node or to all nodes repeatedly.
    pub fn repeat_at(&mut self, who: Who, request: Ask<C>, repeat: Repeat) {
        self.entries.push(repeat.entry(self.now_ms, who, request));
    }

    /// Adds a fault, which has its own time.
    pub fn fault(&mut self, fault: Fault) {
        self.entries.push(Entry::Fault(fault));
    }

    /// Adds several faults.
    pub fn faults(&mut self, faults: impl IntoIterator<Item = Fault>) {
        self.entries.extend(faults.into_iter().map(Entry::Fault));
    }

    /// Adds entries from another generator.
    pub fn extend(&mut self, entries: Vec<Entry<C>>) {
        self.entries.extend(entries);
    }

    /// All nodes crash, lose their unsynced writes, and restart at once.
    pub fn restart_all(&mut self) {
        for node in self.nodes() {
            self.fault(at(self.now_ms).crash_for(node, BRIEF_DOWNTIME_MS));
        }
    }

    /// A node crashes in its next sync of several writes, keeps only the first write, and restarts at once. Such a
    /// sync is typically the compaction of a log.
    pub fn restart_during_next_compaction(&mut self, node: NodeId) {
        self.fault(at(0).keeping(Keep::First(1)).crash_when(node, When::Halfway(self.now_ms), Some(BRIEF_DOWNTIME_MS)));
    }

    /// Ends all faults at this time. Every node is read right then, and again when the nodes must have converged.
    pub fn heal_at_ms(self, heal_ms: u64) -> Schedule<C> {
        schedules::until(heal_ms, self.node_count, self.entries)
    }

    /// Ends all faults at this time. No node is read until the nodes must have converged, because a read could prompt
    /// a node to send what it would otherwise keep to itself.
    pub fn heal_without_early_read_at_ms(self, heal_ms: u64) -> Schedule<C> {
        self.heal_and_read(heal_ms, 1)
    }

    /// Ends all faults at this time. Every node is read this many times, until the nodes must have converged.
    pub fn heal_and_read(self, heal_ms: u64, reads: u64) -> Schedule<C> {
        schedules::read_until(heal_ms, self.node_count, self.entries, reads)
    }

    /// The entries alone, without any final reads.
    pub fn into_entries(self) -> Vec<Entry<C>> {
        self.entries
    }
}
