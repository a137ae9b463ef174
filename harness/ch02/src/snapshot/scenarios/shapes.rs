//! How large a run is, and how its requests are spread. Each shape but the [`usual`] one is extreme in one way.
//!
//! The runs of a scenario belong to up to four *rounds*. The largest runs are expensive, so each has one round only.

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Pick, Random};

use super::super::contract::{MOST_NODES, MOST_PAIRS, MOST_SNAPSHOTS, MOST_TRANSFERS};

/// How many [numbers of runs](Draw::index) a round has. An extreme shape has one run in a round, the usual one several.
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
    pub latency: Latency,
    pub trouble: Trouble,
}

/// How many snapshots the runs of a scenario have.
#[derive(Clone, Copy)]
pub enum PerRun {
    /// Each run has one snapshot.
    One,
    /// Each run has two or more.
    Several,
    /// One and several take turns from round to round.
    Either,
}

/// How long messages take without faults.
#[derive(Clone, Copy)]
pub enum Latency {
    /// Each link has its own, constant latency, so that no message has to wait for another.
    PerLink,
    /// Each message has its own latency.
    PerMessage,
    /// Every message takes as long as the contract allows.
    Longest,
}

/// What makes a run hard, beside its size and its pattern.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Trouble {
    /// Nothing does.
    Nothing,
    /// There are random delays and pauses, unless the pattern has its own or needs to be undisturbed.
    Delays,
    /// All wall clocks jump during the first snapshot.
    ClockJumps,
    /// There are both delays and jumps.
    DelaysAndClockJumps,
    /// A client asks for the first snapshot again and again.
    ImpatientClient,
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
    index: u64,
    round: u64,
    has_several: bool,
    random: &'a mut Random,
}

impl<'a> Basis<'a> {
    /// The basis of a run with one snapshot, or with several.
    pub fn new(Draw { index, random }: &'a mut Draw, snapshots: PerRun) -> Self {
        let round = *index / ROUND;
        let has_several = match snapshots {
            PerRun::One => false,
            PerRun::Several => true,
            PerRun::Either => (*index + round) % 2 == 1,
        };
        let usual = Shape {
            nodes: if *index < PLAIN { 2 + *index as usize / 2 } else { random.random_range(2..=5) },
            transfers: random.random_range(8..=30),
            snapshots: if has_several { random.random_range(2..=5) } else { 1 },
            over_ms: random.pick(&[30, 80, 200, 400]),
            pattern: Pattern::Scattered,
            latency: Latency::PerLink,
            trouble: Trouble::Delays,
        };
        Basis { usual, index: *index, round, has_several, random }
    }

    /// This many snapshots, if the run has several.
    fn many(&self, count: usize) -> usize {
        if self.has_several { count } else { 1 }
    }
}

/// A run with two nodes.
fn two(transfers: usize, snapshots: usize, over_ms: u64, pattern: Pattern) -> Shape {
    Shape { nodes: 2, transfers, snapshots, over_ms, pattern, latency: Latency::PerLink, trouble: Trouble::Delays }
}

/// A few nodes, transfers and snapshots. The kinds of trouble take turns.
pub fn usual(basis: Basis<'_>) -> Shape {
    let (trouble, latency) = match basis.index % ROUND {
        _ if basis.index < PLAIN => (Trouble::Nothing, Latency::PerLink),
        0..=3 => (Trouble::ClockJumps, Latency::PerLink),
        5 => (Trouble::DelaysAndClockJumps, Latency::PerLink),
        6 => (Trouble::DelaysAndClockJumps, Latency::PerMessage),
        7 => (Trouble::ImpatientClient, Latency::Longest),
        _ => (Trouble::Delays, Latency::PerLink),
    };
    Shape { latency, trouble, ..basis.usual }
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
        0 => Shape { over_ms: 0, ..basis.usual },
        2 => Shape { latency: Latency::Longest, ..two(0, basis.many(MOST_SNAPSHOTS), 0, Pattern::Burst) },
        _ => Shape { latency: Latency::Longest, over_ms: 0, ..basis.usual },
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
    let shape = match basis.round {
        0 => two(MOST_TRANSFERS, basis.many(2), 10, Pattern::Backlog),
        3 => two(MOST_TRANSFERS, basis.many(MOST_PAIRS / MOST_TRANSFERS), 10, Pattern::Backlog),
        _ => Shape { nodes: 3, ..two(150, basis.many(3), 10, Pattern::Scattered) },
    };
    Shape { latency: Latency::Longest, ..shape }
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
    let shape = match basis.round {
        0 => two(400, basis.many(10), 1_200, Pattern::Steady),
        1 => two(MOST_TRANSFERS, basis.many(4), 2_000, Pattern::Funnel),
        2 => Shape { nodes: 3, ..two(800, basis.many(3), 800, Pattern::Stream) },
        3 => two(MOST_TRANSFERS, basis.many(MOST_PAIRS / MOST_TRANSFERS), 400, Pattern::Rolling),
        _ => basis.usual,
    };
    if basis.round < 3 { shape } else { Shape { latency: Latency::Longest, ..shape } }
}
