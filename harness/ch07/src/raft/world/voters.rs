//! A Raft configuration: the set of nodes that count towards a majority, or two such sets during joint consensus.

use std::fmt;

use render::explain::list_in_words;
use serde::{Deserialize, Serialize};
use sim::NodeId;

use crate::raft::contract::Index;

/// The nodes whose majority decides, with one bit per node. In a joint configuration, a majority of the second set is
/// needed too.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Voters {
    /// The voters.
    pub now: u8,
    /// In a joint configuration, the voters that they replace; otherwise none.
    pub before: u8,
}

impl Voters {
    /// All nodes of a cluster of this size.
    pub fn everybody(nodes: usize) -> Self {
        Voters::first(nodes)
    }

    /// The first `count` nodes: n1, n2 and so on.
    pub(crate) fn first(count: usize) -> Self {
        Voters::of((0..count).map(NodeId::new), [])
    }

    /// The nodes of the current configuration, and those of an earlier one that still holds.
    pub fn of(now: impl IntoIterator<Item = NodeId>, before: impl IntoIterator<Item = NodeId>) -> Self {
        fn bits(nodes: impl IntoIterator<Item = NodeId>) -> u8 {
            nodes.into_iter().fold(0, |bits, node| bits | 1_u8.checked_shl(node.index() as u32).unwrap_or(0))
        }
        Voters { now: bits(now), before: bits(before) }
    }

    fn sets(self) -> impl Iterator<Item = u8> {
        [self.now, self.before].into_iter().filter(|set| *set != 0)
    }

    /// Whether two configurations hold at once.
    pub fn is_joint(self) -> bool {
        self.before != 0
    }

    /// Whether this configuration may follow `last`: they differ by one node, or one of them is the joint
    /// configuration.
    pub fn follows(self, last: Voters) -> bool {
        match (last.is_joint(), self.is_joint()) {
            (false, false) => (last.now ^ self.now).count_ones() <= 1,
            (false, true) => self.before == last.now,
            (true, false) => self.now == last.now,
            (true, true) => false,
        }
    }

    /// The nodes to add or remove to reach `wanted`, each with whether it is added. The last member is never removed.
    pub fn steps_to(self, wanted: Voters) -> Vec<(NodeId, bool)> {
        let differs = Voters { now: self.now ^ wanted.now, before: 0 };
        let steps = differs.nodes().into_iter().map(|node| (node, wanted.stays(node)));
        steps.filter(|(_, is_added)| *is_added || self.now.count_ones() > 1).collect()
    }

    /// These voters with the node added, or with it removed if it is one of them.
    pub fn toggled(self, node: NodeId) -> Self {
        Voters { now: self.now ^ 1 << node.index(), ..self }
    }

    /// These voters with or without the node, as `is_in` says.
    pub fn with(self, node: NodeId, is_in: bool) -> Self {
        if self.contains(node) == is_in { self } else { self.toggled(node) }
    }

    /// These voters and this node.
    pub(crate) fn plus(self, node: NodeId) -> Self {
        self.with(node, true)
    }

    /// These voters without this node.
    pub(crate) fn minus(self, node: NodeId) -> Self {
        self.with(node, false)
    }

    /// Whether a node is a voter.
    pub fn contains(self, node: NodeId) -> bool {
        (self.now | self.before) >> node.index() & 1 == 1
    }

    /// Whether a node is a voter, and stays one when a joint configuration ends.
    pub fn stays(self, node: NodeId) -> bool {
        Voters { before: 0, ..self }.contains(node)
    }

    /// All voters.
    pub fn nodes(self) -> Vec<NodeId> {
        (0..8).map(NodeId::new).filter(|node| self.contains(*node)).collect()
    }

    /// Whether these nodes include a majority.
    pub fn have_majority(self, nodes: &[NodeId]) -> bool {
        let bits = Voters::of(nodes.iter().copied(), []).now;
        self.now != 0 && self.sets().all(|set| 2 * (set & bits).count_ones() > set.count_ones())
    }

    /// The greatest number that a majority has reached. `numbers` has one number for each node.
    pub fn reached(self, numbers: &[Index]) -> Index {
        let of_set = |set: u8| {
            let is_in = |(node, number): (usize, &Index)| (set >> node & 1 == 1).then_some(*number);
            let mut reached: Vec<Index> = numbers.iter().enumerate().filter_map(is_in).collect();
            reached.sort_unstable_by(|one, other| other.cmp(one));
            reached.get(set.count_ones() as usize / 2).copied().unwrap_or(0)
        };
        self.sets().map(of_set).min().unwrap_or(0)
    }

    /// Describes how many nodes make a majority.
    pub fn enough(self) -> String {
        let set = |set: u8| {
            let nodes = Voters { now: set, before: 0 }.nodes();
            format!("{} of {}", nodes.len() / 2 + 1, list_in_words(&nodes))
        };
        self.sets().map(set).collect::<Vec<_>>().join(", and ")
    }
}

/// As shown in a log: `{n1 n2 n3}`, or `{n1 n2 n3}+{n1 n2}` for a joint configuration.
impl fmt::Display for Voters {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let set = |set: u8| {
            let nodes: Vec<String> = Voters { now: set, before: 0 }.nodes().iter().map(NodeId::to_string).collect();
            format!("{{{}}}", nodes.join(" "))
        };
        out.write_str(&self.sets().map(set).collect::<Vec<_>>().join("+"))
    }
}
