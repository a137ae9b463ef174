//! How large a run is, and how its requests are spread. Each shape but the [`usual`] one is extreme in one way.
//!
//! A promise has up to four *rounds* of [`ROUND`] runs. The largest runs are expensive, so each has one round only.

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Pick, Random};

use super::super::contract::{MOST_NODES, MOST_PAIRS, MOST_SNAPSHOTS, MOST_TRANSFERS};

/// How many runs a round has.
pub const ROUND: u64 = 16;

/// This many first runs have small numbers and no faults, so that most stories are easy to read.
pub const PLAIN: u64 = 4;

/// The size of a run.
#[derive(Clone, Copy)]
pub struct Shape {
    pub nodes: usize,
    pub transfers: usize,
    pub snapshots: usize,
    /// The requests are spread over this time, in milliseconds.
    pub over_ms: u64,
    pub pattern: Pattern,
}

/// How the requests of a run are spread over time and over the nodes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Pattern {
    /// Random nodes are asked at random times.
    Scattered,
    /// Requests come at even intervals and nothing is delayed. A node that waits for a quiet moment finds none.
    Steady,
    /// Money flows on one link without a break, from before the snapshots until after their deadline. The other links
    /// carry no money.
    Stream,
    /// All money goes to one node. That node is asked for the snapshots near the end.
    Funnel,
    /// A funnel in which some links are so slow that their transfers arrive after even a late cut.
    Backlog,
    /// One node is asked for all snapshots at the same moment.
    Burst,
    /// A link or a node stalls for minutes. Half of the requests come at the start of the stall, half near its end.
    Stalled,
    /// Nodes are paused for minutes while they work on the first snapshot. No second request reminds them of it.
    Interrupted,
    /// All money goes to one node without a break. That node always has snapshots open, with cuts at different times.
    Rolling,
}

/// What a shape is chosen from.
pub struct Basis<'a> {
    usual: Shape,
    round: u64,
    has_several: bool,
    random: &'a mut Random,
}

impl<'a> Basis<'a> {
    /// The basis of a run with one snapshot, or with several.
    pub fn new(Draw { index, random }: &'a mut Draw, has_several: bool) -> Self {
        let usual = Shape {
            nodes: if *index < PLAIN { 2 + *index as usize / 2 } else { random.random_range(2..=5) },
            transfers: random.random_range(8..=30),
            snapshots: if has_several { random.random_range(2..=5) } else { 1 },
            over_ms: random.pick(&[30, 80, 200, 400]),
            pattern: Pattern::Scattered,
        };
        Basis { usual, round: *index / ROUND, has_several, random }
    }

    /// This many snapshots, if the run has several.
    fn many(&self, count: usize) -> usize {
        if self.has_several { count } else { 1 }
    }
}

/// A run with two nodes.
fn two(transfers: usize, snapshots: usize, over_ms: u64, pattern: Pattern) -> Shape {
    Shape { nodes: 2, transfers, snapshots, over_ms, pattern }
}

/// A few nodes, transfers and snapshots.
pub fn usual(basis: Basis<'_>) -> Shape {
    basis.usual
}

/// Nodes are paused for minutes in the middle of a snapshot.
pub fn interrupted(basis: Basis<'_>) -> Shape {
    Shape { nodes: 3, pattern: Pattern::Interrupted, ..basis.usual }
}

/// The bank has one node.
pub fn alone(basis: Basis<'_>) -> Shape {
    Shape { nodes: 1, transfers: 0, ..basis.usual }
}

/// The first requests all come at the same instant.
pub fn at_once(basis: Basis<'_>) -> Shape {
    match basis.round {
        2 => two(0, basis.many(MOST_SNAPSHOTS), 0, Pattern::Burst),
        _ => Shape { over_ms: 0, ..basis.usual },
    }
}

/// A link or a node stalls for minutes.
pub fn stalled(basis: Basis<'_>) -> Shape {
    Shape { nodes: 3, transfers: 60, over_ms: 2_000, pattern: Pattern::Stalled, ..basis.usual }
}

/// The bank has up to as many nodes as it may have.
pub fn many_nodes(basis: Basis<'_>) -> Shape {
    match basis.round {
        0 => Shape { nodes: MOST_NODES, transfers: 400, snapshots: basis.many(2), over_ms: 20, ..basis.usual },
        2 => Shape { nodes: MOST_NODES, ..two(200, basis.many(2), 10, Pattern::Backlog) },
        3 => Shape { nodes: 10, ..two(200, basis.many(55), 300, Pattern::Scattered) },
        _ => Shape { nodes: basis.random.random_range(9..=18), transfers: 150, over_ms: 30, ..basis.usual },
    }
}

/// Up to all transfers that a run may have are in transit at once.
pub fn many_in_transit(basis: Basis<'_>) -> Shape {
    match basis.round {
        0 => two(MOST_TRANSFERS, basis.many(2), 10, Pattern::Backlog),
        3 => two(MOST_TRANSFERS, basis.many(MOST_PAIRS / MOST_TRANSFERS), 10, Pattern::Backlog),
        _ => Shape { nodes: 3, ..two(150, basis.many(3), 10, Pattern::Scattered) },
    }
}

/// A run with several snapshots has as many as it may have. A run with one has no transfers.
pub fn many_snapshots(basis: Basis<'_>) -> Shape {
    match (basis.has_several, basis.round) {
        (true, 0) => Shape { nodes: 3, ..two(60, MOST_SNAPSHOTS, 30, Pattern::Burst) },
        (true, 1) => two(40, MOST_SNAPSHOTS, 20, Pattern::Scattered),
        (true, 2) => two(0, MOST_SNAPSHOTS, 900, Pattern::Steady),
        (true, 3) => two(MOST_PAIRS / MOST_SNAPSHOTS, MOST_SNAPSHOTS, 10, Pattern::Backlog),
        _ => Shape { transfers: 0, ..basis.usual },
    }
}

/// A run with several snapshots has dozens: at the same moment, or over seconds.
pub fn dozens_of_snapshots(basis: Basis<'_>) -> Shape {
    match basis.round {
        1 => Shape { nodes: 3, ..two(60, basis.many(70), 3_000, Pattern::Scattered) },
        _ => Shape { nodes: 4, transfers: 60, snapshots: basis.many(20), pattern: Pattern::Burst, ..basis.usual },
    }
}

/// Hundreds of transfers flow without a break.
pub fn never_quiet(basis: Basis<'_>) -> Shape {
    match basis.round {
        0 => two(400, basis.many(10), 1_200, Pattern::Steady),
        1 => two(MOST_TRANSFERS, basis.many(4), 2_000, Pattern::Funnel),
        2 => Shape { nodes: 3, ..two(800, basis.many(3), 800, Pattern::Stream) },
        3 => two(MOST_TRANSFERS, basis.many(MOST_PAIRS / MOST_TRANSFERS), 400, Pattern::Rolling),
        _ => basis.usual,
    }
}
