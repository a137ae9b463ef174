//! The exhaustive searches of small Raft clusters, and the invariants that each of them checks.
//!
//! A search adds more and more faults until it reaches its limit. Several checks share one search. If it ends at a
//! broken invariant, the checks of the other invariants search again on their own.

use harness::processes::Nodes;
use search::{About, At, Bounds, SharedSearch, SmallCluster};

use super::directed::{DirectedRuns, Faults};
use crate::raft::contract::Command;
use crate::raft::invariants::Invariant::{
    Committed, Complete, Kept, Majority, Matching, Memory, OneCommand, OneLeader, OneVote, Order, Votes,
};
use crate::raft::invariants::{Invariant, Invariants};
use crate::raft::world::{CONFIG, Consensus};

/// The size of a search.
struct Size {
    nodes: usize,
    commands: u32,
    /// The search stops after this many states. It only limits the running time.
    max_states: usize,
}

/// A cluster of `nodes` nodes that is asked for `commands` commands, at any node.
fn small(about: About, Size { nodes, commands, max_states }: Size) -> SmallCluster<Consensus> {
    let requests = (0..commands).map(|number| (At::Any, Command(number))).collect();
    // With PreVote, nodes may refuse every candidate for a while after a boot, and then five nodes would elect nobody.
    // `silence_ms` lets that time pass at the voters when a candidate's timer fires.
    let silence_ms = if commands == 0 { CONFIG.election_most_ms } else { 0 };
    // Timeouts and faults both count as disruptions. The search without commands has five nodes, and so many more
    // states for each. `long_run_reductions` selects the search's mode for protocols that need many steps.
    let max_disruptions = if commands == 0 { 3 } else { 5 };
    let bounds =
        Bounds::of(about, max_disruptions, max_states).with_long_run_reductions(true).with_silence_ms(silence_ms);
    SmallCluster::new(vec![CONFIG; nodes], requests, bounds)
}

/// Makes the monitor of these invariants for a search of three nodes.
pub fn of_three(invariants: &'static [Invariant]) -> Invariants {
    Invariants::of(invariants, 3)
}

/// Makes the monitor of these invariants for a search of five nodes.
pub fn of_five(invariants: &'static [Invariant]) -> Invariants {
    Invariants::of(invariants, 5)
}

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
    /// The same runs for the stages in which no node restarts.
    pub directed_without_crashes: DirectedRuns,
    /// The same runs for the stage in which nodes restart, but may still repair a log slowly.
    pub directed_with_short_logs: DirectedRuns,
}

impl Searches {
    /// Prepares the searches without running them.
    pub fn of(nodes: Nodes<Consensus>) -> Self {
        Searches {
            votes: SharedSearch::new(
                nodes,
                || small(About::Late, Size { nodes: 5, commands: 0, max_states: 50_000 }),
                || of_five(&[OneVote, Votes, OneLeader]),
            ),
            logs: SharedSearch::new(
                nodes,
                || small(About::Partitions, Size { nodes: 3, commands: 2, max_states: 22_000 }),
                || of_three(&[Complete, Kept, Matching, Order, Majority, Committed, OneCommand]),
            ),
            crashes: SharedSearch::new(
                nodes,
                || small(About::Crashes, Size { nodes: 3, commands: 2, max_states: 9_000 }),
                || of_three(&[Memory, Votes, OneLeader, Majority, OneCommand, Kept]),
            ),
            directed: DirectedRuns::of(nodes, Faults::NetworkAndCrashes),
            directed_without_crashes: DirectedRuns::of(nodes, Faults::Network),
            directed_with_short_logs: DirectedRuns::of(nodes, Faults::WithShortLogs),
        }
    }
}
