//! Turns the history of a run into periods: when a node was absent, when two members were connected, and when one
//! (`by`) listed another (`of`). The rules of the membership exercise query these periods.
//!
//! Two members are *linked* if one joins through the other, or if each has listed the other since its own last boot.
//! They are *connected* if a chain of links joins them.

use std::collections::BTreeSet;
use std::ops::Range;

use harness::NodeId;
use harness::processes::{self, Fact, TimedFact};
use sim::EventId;

use super::super::contract::JOIN_MS;
use super::super::world::Listing;
use crate::traffic::around;

/// A recorded run.
pub type History = processes::History<Listing>;

/// The end of a period that lasts to the end of the run.
pub const OPEN: u64 = u64::MAX;

/// A period in which a member listed a node.
pub struct Listed {
    pub from_ms: u64,
    pub until_ms: u64,
    /// The event at which the node was added.
    pub added: EventId,
    /// The event at which the node was removed. `None` if the run ended first, or the list's owner stopped.
    pub removed: Option<EventId>,
}

/// The periods of an ordered pair of nodes.
#[derive(Default)]
pub struct Pair {
    /// When the first node listed the second.
    pub listed: Vec<Listed>,
    /// From when until when the two were connected, in milliseconds.
    pub connected: Vec<Range<u64>>,
    /// Whether the first node has listed the second since its last boot.
    knows: bool,
}

/// A period from the end of a node's membership to its next boot.
pub struct Absence {
    pub node: NodeId,
    pub from_ms: u64,
    pub until_ms: u64,
    /// Whether the node was asked to leave. Otherwise it crashed.
    pub is_leave: bool,
    /// The request to leave, or the crash.
    pub event: EventId,
    /// The members that had been connected to the node for [`JOIN_MS`] when it stopped.
    pub established_peers: Vec<NodeId>,
}

/// The state of a node's membership.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    Down,
    Member,
    Leaving,
    Left,
}

/// All periods of a run.
pub struct Timeline<'a> {
    pub history: &'a History,
    pub absences: Vec<Absence>,
    /// The times of all boots, in order, in milliseconds.
    pub boots_ms: Vec<u64>,
    /// The times at which nodes crashed that had not output `Left`, in milliseconds.
    pub crashes_ms: Vec<u64>,
    /// A row for each node, with a pair for each node.
    pairs: Vec<Vec<Pair>>,
    phases: Vec<Phase>,
}

impl<'a> Timeline<'a> {
    /// Reads a history.
    pub fn of(history: &'a History) -> Self {
        let pairs = history.nodes().map(|_| history.nodes().map(|_| Pair::default()).collect()).collect();
        let phases = vec![Phase::Down; history.run.nodes];
        let mut timeline =
            Timeline { history, absences: Vec::new(), boots_ms: Vec::new(), crashes_ms: Vec::new(), pairs, phases };
        history.facts.iter().for_each(|observed| timeline.apply(observed));
        timeline
    }

    /// The periods in which `by` listed `of`, and in which the two were connected.
    pub fn pair(&self, by: NodeId, of: NodeId) -> &Pair {
        &self.pairs[by.index()][of.index()]
    }

    /// All ordered pairs of different nodes.
    pub fn pairs(&self) -> impl Iterator<Item = (NodeId, NodeId, &Pair)> {
        let all = self.history.nodes().flat_map(|by| self.history.nodes().map(move |of| (by, of)));
        all.filter(|(by, of)| by != of).map(|(by, of)| (by, of, self.pair(by, of)))
    }

    /// Describes the periods around this time in which one node listed another.
    pub fn describe(&self, by: NodeId, of: NodeId, at_ms: u64) -> String {
        let period = |listed: &Listed| (listed.from_ms, Some(listed.until_ms).filter(|until_ms| *until_ms != OPEN));
        match &self.pair(by, of).listed.iter().map(period).collect::<Vec<_>>()[..] {
            [] => format!("{by} never listed {of}"),
            periods => format!("{by} listed {of} {}", around(periods, at_ms)),
        }
    }

    /// The last event up to this time at which one node removed another.
    pub fn last_removal(&self, by: NodeId, of: NodeId, at_ms: u64) -> Option<EventId> {
        self.pair(by, of).listed.iter().rfind(|listed| listed.until_ms <= at_ms)?.removed
    }

    /// Applies one fact: a node shows its list, is asked to leave, outputs `Left`, or crashes.
    fn apply(&mut self, observed: &TimedFact<Listing>) {
        let node = observed.node;
        let at_ms = observed.at_ms();
        match (&observed.fact, self.phases[node.index()]) {
            (Fact::Shows(list), Phase::Down) => {
                self.boot(node, at_ms);
                self.update_listed(observed, list);
            }
            (Fact::Shows(list), Phase::Member) => self.update_listed(observed, list),
            (Fact::Request(_), _) => self.enter(observed, Phase::Leaving),
            (Fact::Output(_), Phase::Leaving) => self.enter(observed, Phase::Left),
            (Fact::Crashed, phase) => {
                self.crashes_ms.extend((phase != Phase::Left).then_some(at_ms));
                self.enter(observed, Phase::Down);
            }
            _ => {}
        }
    }

    fn boot(&mut self, node: NodeId, at_ms: u64) {
        self.phases[node.index()] = Phase::Member;
        self.boots_ms.push(at_ms);
        if let Some(absence) = self.absences.iter_mut().rfind(|absence| absence.node == node) {
            absence.until_ms = at_ms;
        }
        self.update_connected(at_ms);
    }

    /// Moves a node to a phase in which it is not a member.
    fn enter(&mut self, observed: &TimedFact<Listing>, phase: Phase) {
        let node = observed.node;
        let at_ms = observed.at_ms();
        let event = observed.event;
        if std::mem::replace(&mut self.phases[node.index()], phase) != Phase::Member {
            return;
        }
        let is_established = |period_ms: &Range<u64>| period_ms.start + JOIN_MS <= at_ms && period_ms.end == OPEN;
        let established_peers =
            self.history.nodes().filter(|by| self.pair(*by, node).connected.iter().any(is_established)).collect();
        self.absences.push(Absence {
            node,
            from_ms: at_ms,
            until_ms: OPEN,
            is_leave: phase != Phase::Down,
            event,
            established_peers,
        });
        for pair in &mut self.pairs[node.index()] {
            pair.knows = false;
            if let Some(last) = pair.listed.last_mut() {
                last.until_ms = last.until_ms.min(at_ms);
            }
        }
        self.update_connected(at_ms);
    }

    /// Begins and ends the periods of listing, after a member has shown this list.
    fn update_listed(&mut self, observed: &TimedFact<Listing>, list: &BTreeSet<NodeId>) {
        let at_ms = observed.at_ms();
        let mut may_connect = false;
        for (of, pair) in self.history.nodes().zip(&mut self.pairs[observed.node.index()]) {
            match (pair.listed.last_mut().filter(|last| last.until_ms == OPEN), list.contains(&of)) {
                (Some(last), false) => {
                    last.until_ms = at_ms;
                    last.removed = Some(observed.event);
                }
                (None, true) => {
                    pair.listed.push(Listed { from_ms: at_ms, until_ms: OPEN, added: observed.event, removed: None });
                    pair.knows = true;
                    may_connect |= pair.connected.last().is_none_or(|period_ms| period_ms.end != OPEN);
                }
                _ => {}
            }
        }
        if may_connect {
            self.update_connected(at_ms);
        }
    }

    fn are_linked(&self, a: NodeId, b: NodeId) -> bool {
        let starts = &self.history.run.extra;
        self.pair(a, b).knows && self.pair(b, a).knows || starts.contact(a) == b || starts.contact(b) == a
    }

    /// Begins and ends the periods of connection, after links have changed.
    fn update_connected(&mut self, at_ms: u64) {
        // A depth-first search labels each member with the root of its connected component.
        let mut roots = vec![None; self.phases.len()];
        let mut unvisited: Vec<NodeId> =
            self.history.nodes().filter(|node| self.phases[node.index()] == Phase::Member).collect();
        while let Some(root) = unvisited.pop() {
            let mut reached = vec![root];
            while let Some(node) = reached.pop() {
                roots[node.index()] = Some(root);
                reached.extend(unvisited.extract_if(.., |other| self.are_linked(node, *other)));
            }
        }
        for (row, root) in self.pairs.iter_mut().zip(&roots) {
            for (pair, other) in row.iter_mut().zip(&roots) {
                let open = pair.connected.last_mut().filter(|period_ms| period_ms.end == OPEN);
                match (open, root.is_some() && root == other) {
                    (Some(period_ms), false) => period_ms.end = at_ms,
                    (None, true) => pair.connected.push(at_ms..OPEN),
                    _ => {}
                }
            }
        }
    }
}
