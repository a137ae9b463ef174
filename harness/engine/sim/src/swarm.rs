//! Generates the random faults of a run.
//!
//! This is swarm testing (Groce et al. 2012). Runs with a little of every kind of fault find fewer bugs than runs that
//! each have a lot of a few kinds. So the generator first picks the kinds of faults for a run, then how many faults,
//! then the faults themselves.
//!
//! The weights and ranges here are heuristics. Replay tokens name runs by their seeds, so changing a number, or the
//! order of the draws, changes the runs that released tokens stand for.

use rand::RngExt;
use rand::seq::{IndexedRandom, SliceRandom};

use crate::choice::{Pick, Random};
use crate::disk::Keep;
use crate::fault::{Fault, Span, When};
use crate::node_id::NodeId;

/// How many kinds of faults one run has at most.
const MAX_KINDS_PER_RUN: usize = 3;

/// The probability that a loss or a duplication hits one message, and not a share of all messages.
const SINGLE_MESSAGE_PROBABILITY: f64 = 0.7;

/// The longest delay of a fault that hits every message of a link, or of the whole network.
const MAX_LASTING_DELAY_MS: u64 = 200;

/// A fault of a single message hits one of the first so many on its link. The values are a spread from few to many.
const EARLY_MESSAGE_COUNTS: [u32; 3] = [3, 8, 30];

/// The messages that a delay hits.
#[derive(Clone, Copy)]
enum DelayScope {
    Message,
    Link,
    Network,
}

/// The moment of a crash: a [`When`] whose number is still to be drawn.
#[derive(Clone, Copy)]
enum CrashMoment {
    AnyTime,
    BeforeSend,
    BeforeSync,
    AfterSync,
    BeforeOutput,
}

/// The unsynced writes that survive a crash: a [`Keep`] whose number is still to be drawn.
#[derive(Clone, Copy)]
enum Survivors {
    Nothing,
    Everything,
    Prefix,
    PrefixThenTorn,
}

#[derive(Clone, Copy)]
enum ClockFault {
    Offset,
    Jump,
    Freeze,
}

/// Kinds of faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Single messages are lost, or a share of all messages.
    Loss,
    /// Single messages are duplicated, or a share of all messages.
    Duplication,
    /// Single messages, links or all messages are delayed, so that messages are reordered.
    Delay,
    /// The network is partitioned in two.
    Partition,
    /// Messages are lost in one direction.
    OneWay,
    /// A link is alternately down and up.
    Flapping,
    /// Links have low bandwidth.
    Narrow,
    /// Nodes crash, between handlers or in the middle of one, and restart.
    Crash,
    /// Nodes are paused.
    Pause,
    /// Nodes are slow.
    SlowNode,
    /// Clocks are off, jump and stop.
    Clock,
    /// Clocks run fast or slow.
    Drift,
}

impl Kind {
    /// All kinds except low bandwidth, which matters only if messages are large.
    pub const ANY: [Kind; 11] = [
        Kind::Loss,
        Kind::Duplication,
        Kind::Delay,
        Kind::Partition,
        Kind::OneWay,
        Kind::Flapping,
        Kind::Crash,
        Kind::Pause,
        Kind::SlowNode,
        Kind::Clock,
        Kind::Drift,
    ];

    /// The kinds of network faults.
    pub const NETWORK: [Kind; 6] =
        [Kind::Loss, Kind::Duplication, Kind::Delay, Kind::Partition, Kind::OneWay, Kind::Flapping];
}

/// The parameters from which the faults of a run are drawn.
#[derive(Clone, Debug)]
pub struct Swarm {
    /// The nodes that faults may hit.
    pub nodes: Vec<NodeId>,
    /// Which kinds of faults there may be.
    pub kinds: Vec<Kind>,
    /// Every span ends by this time, and every fault with a fixed time begins before it. A restart, or the arrival of a
    /// delayed message, may come later.
    pub until_ms: u64,
    /// The maximum number of faults.
    pub most: usize,
    /// The nodes that may crash; all nodes if empty.
    pub may_crash: Vec<NodeId>,
    /// The greatest drift of clocks, in parts per million.
    pub drift_ppm: i32,
    /// The greatest error of wall clocks, in milliseconds.
    pub clock_error_ms: i64,
}

impl Swarm {
    /// Up to six faults of these kinds among the first `nodes` nodes.
    pub fn of(nodes: usize, kinds: &[Kind], until_ms: u64) -> Self {
        Swarm {
            nodes: (0..nodes).map(NodeId::new).collect(),
            kinds: kinds.to_vec(),
            until_ms,
            most: 6,
            may_crash: Vec::new(),
            drift_ppm: 1_000,
            clock_error_ms: 1_000,
        }
    }

    /// Faults for one run, at least one.
    pub fn draw(&self, random: &mut Random) -> Vec<Fault> {
        let mut kinds = self.kinds.clone();
        kinds.shuffle(random);
        kinds.truncate(random.random_range(1..=kinds.len().min(MAX_KINDS_PER_RUN)));
        let count = random.random_range(1..=self.most);
        (0..count).map(|_| self.one(*kinds.choose(random).expect("a run has some kind of fault"), random)).collect()
    }

    /// One fault of this kind.
    pub fn one(&self, kind: Kind, random: &mut Random) -> Fault {
        match kind {
            Kind::Loss if random.random_bool(SINGLE_MESSAGE_PROBABILITY) => {
                let (from, to, nth) = self.early_message(random);
                Fault::Lose { from, to, nth }
            }
            Kind::Loss => Fault::Lossy { percent: random.random_range(5..=40), span: self.span(random) },
            Kind::Duplication if random.random_bool(SINGLE_MESSAGE_PROBABILITY) => {
                let (from, to, nth) = self.early_message(random);
                Fault::Duplicate { from, to, nth, after_ms: random.random_range(0..self.until_ms / 2) }
            }
            Kind::Duplication => Fault::Duplicating { percent: random.random_range(5..=50), span: self.span(random) },
            Kind::Delay => self.delay(random),
            Kind::Partition => Fault::Partition { side: self.some_nodes(random), span: self.span(random) },
            Kind::OneWay => {
                let from = self.some_nodes(random);
                let to = self.nodes.iter().copied().filter(|node| !from.contains(node)).collect();
                Fault::OneWay { from, to, span: self.span(random) }
            }
            Kind::Flapping => {
                let (a, b) = self.two_nodes(random);
                Fault::Flapping { a, b, period_ms: random.random_range(10..=100), span: self.span(random) }
            }
            Kind::Narrow => Fault::Narrow {
                node: self.any_node(random),
                bytes_per_s: random.random_range(500..=10_000),
                span: self.span(random),
            },
            Kind::Crash => self.crash(random),
            Kind::Pause => Fault::Pause { node: self.any_node(random), span: self.span(random) },
            Kind::SlowNode => Fault::SlowNode {
                node: self.any_node(random),
                by_ms: random.random_range(1..=20),
                span: self.span(random),
            },
            Kind::Clock => self.clock(random),
            Kind::Drift => {
                let ppm = random.random_range(-self.drift_ppm..=self.drift_ppm);
                Fault::Drift { node: self.any_node(random), ppm }
            }
        }
    }

    fn delay(&self, random: &mut Random) -> Fault {
        let by_ms = random.random_range(5..=(self.until_ms / 2).max(6));
        match random.weighted(&[(6, DelayScope::Message), (2, DelayScope::Link), (2, DelayScope::Network)]) {
            DelayScope::Message => {
                let (from, to, nth) = self.early_message(random);
                Fault::Delay { from, to, nth, by_ms }
            }
            DelayScope::Link => {
                let (from, to) = self.two_nodes(random);
                Fault::SlowLink { from, to, by_ms: by_ms.min(MAX_LASTING_DELAY_MS), span: self.span(random) }
            }
            DelayScope::Network => {
                Fault::Jittery { up_to_ms: by_ms.min(MAX_LASTING_DELAY_MS), span: self.span(random) }
            }
        }
    }

    fn crash(&self, random: &mut Random) -> Fault {
        let may_crash = if self.may_crash.is_empty() { &self.nodes } else { &self.may_crash };
        let node = *may_crash.choose(random).expect("somebody may crash");
        let moment = random.weighted(&[
            (3, CrashMoment::AnyTime),
            (2, CrashMoment::BeforeSend),
            (1, CrashMoment::BeforeSync),
            (1, CrashMoment::AfterSync),
            (1, CrashMoment::BeforeOutput),
        ]);
        // The counts are small, because a crash never happens if the node does not get that far.
        let when = match moment {
            CrashMoment::AnyTime => When::At(random.random_range(0..self.until_ms)),
            CrashMoment::BeforeSend => When::BeforeSend(random.random_range(1..=12)),
            CrashMoment::BeforeSync => When::BeforeSync(random.random_range(1..=6)),
            CrashMoment::AfterSync => When::AfterSync(random.random_range(1..=6)),
            CrashMoment::BeforeOutput => When::BeforeOutput(random.random_range(1..=4)),
        };
        let survivors = random.weighted(&[
            (3, Survivors::Nothing),
            (1, Survivors::Everything),
            (1, Survivors::Prefix),
            (1, Survivors::PrefixThenTorn),
        ]);
        let keep = match survivors {
            Survivors::Nothing => Keep::Nothing,
            Survivors::Everything => Keep::Everything,
            Survivors::Prefix => Keep::First(random.random_range(1..=2)),
            Survivors::PrefixThenTorn => Keep::FirstThenTorn(random.random_range(0..=1)),
        };
        let back_after_ms = Some(random.random_range(1..=(self.until_ms / 3).max(2)));
        Fault::Crash { node, when, back_after_ms, keep }
    }

    fn clock(&self, random: &mut Random) -> Fault {
        let node = self.any_node(random);
        let by_ms = random.random_range(-self.clock_error_ms..=self.clock_error_ms);
        match random.pick(&[ClockFault::Offset, ClockFault::Jump, ClockFault::Freeze]) {
            ClockFault::Offset => Fault::Offset { node, by_ms },
            ClockFault::Jump => Fault::Jump { node, at_ms: random.random_range(0..self.until_ms), by_ms },
            ClockFault::Freeze => Fault::Freeze { node, span: self.span(random) },
        }
    }

    fn any_node(&self, random: &mut Random) -> NodeId {
        *self.nodes.choose(random).expect("a run has nodes")
    }

    fn two_nodes(&self, random: &mut Random) -> (NodeId, NodeId) {
        let mut nodes = self.nodes.clone();
        nodes.shuffle(random);
        (nodes[0], *nodes.last().expect("a run has nodes"))
    }

    /// Some of the nodes, not all.
    fn some_nodes(&self, random: &mut Random) -> Vec<NodeId> {
        let mut nodes = self.nodes.clone();
        nodes.shuffle(random);
        nodes.truncate(random.random_range(1..=(nodes.len() / 2).max(1)));
        nodes.sort_unstable();
        nodes
    }

    /// An early message of some link: its sender, its receiver, and its number on the link.
    fn early_message(&self, random: &mut Random) -> (NodeId, NodeId, u32) {
        let (from, to) = self.two_nodes(random);
        let max_nth = random.pick(&EARLY_MESSAGE_COUNTS);
        (from, to, random.random_range(1..=max_nth))
    }

    fn span(&self, random: &mut Random) -> Span {
        let from_ms = random.random_range(0..self.until_ms.max(2) - 1);
        Span::new(from_ms, random.random_range(from_ms + 1..=self.until_ms))
    }
}
