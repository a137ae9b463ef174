//! What is checked in all runs of a small cluster.
//!
//! A search adds more and more faults until it reaches its limit. Several checks share one search. If it ends at a
//! broken invariant, the checks of the other invariants search again on their own.

use harness::processes::Nodes;
use search::{About, At, Bounds, SharedSearch, SmallCluster};

use super::directed::DirectedRuns;
use crate::raft::contract::Command;
use crate::raft::invariants::{Invariant, Invariants};
use crate::raft::world::{CONFIG, Consensus};

/// A cluster of `nodes` nodes that is asked for `commands` commands, at any node.
fn small(nodes: usize, commands: u32, about: About, situations: usize) -> SmallCluster<Consensus> {
    let requests = (0..commands).map(|number| (At::Any, Command(number))).collect();
    // With PreVote, nodes may refuse everybody for a while after a boot. Without a rest, five would elect nobody.
    let (troubles, rest_ms) = if commands == 0 { (3, CONFIG.election_most_ms) } else { (5, 0) };
    let bounds = Bounds { long: true, rest_ms, ..Bounds::of(about, troubles, situations) };
    SmallCluster::new(vec![CONFIG; nodes], requests, bounds)
}

/// These invariants, for a cluster of the given size.
macro_rules! among {
    ($nodes:literal: $($invariant:ident),+) => { || Invariants::of(&[$(Invariant::$invariant),+], $nodes) };
}
pub(crate) use among;

/// The searches that the checks share. Each runs once in a process, when the first check needs it.
pub struct Searches {
    /// Five nodes without commands; votes are delayed or duplicated.
    pub votes: SharedSearch<Consensus, Invariants>,
    /// Three nodes with two commands; there are partitions between leaders.
    pub logs: SharedSearch<Consensus, Invariants>,
    /// Three nodes with two commands; they crash between any two effects.
    pub crashes: SharedSearch<Consensus, Invariants>,
    /// Runs whose faults wait for what the nodes do. Nodes restart in all of them.
    pub directed: DirectedRuns,
}

impl Searches {
    /// Prepares the searches without running them.
    pub fn of(nodes: Nodes<Consensus>) -> Self {
        Searches {
            votes: SharedSearch::new(nodes, || small(5, 0, About::Late, 50_000), among!(5: OneVote, Votes, OneLeader)),
            logs: SharedSearch::new(
                nodes,
                || small(3, 2, About::Partitions, 22_000),
                among!(3: Complete, Kept, Matching, Order, Majority, Committed, OneCommand),
            ),
            crashes: SharedSearch::new(
                nodes,
                || small(3, 2, About::Crashes, 9_000),
                among!(3: Memory, Votes, OneLeader, Majority, OneCommand, Kept),
            ),
            directed: DirectedRuns::of(nodes),
        }
    }
}
