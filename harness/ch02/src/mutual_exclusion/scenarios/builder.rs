//! The builder of all schedules of the distributed lock.
//!
//! A run consists of a few *bursts* of requests with silence between them. Lists of times to pick from are spreads from
//! short to long. Many include 11 ms, which is just more than a message takes without faults.
//!
//! The terms *stay* and *greeting* are defined in `mutual_exclusion/mod.rs`.

use std::ops::RangeInclusive;

use harness::exercise::Draw;
use harness::processes::{Entry, Run};
use harness::simulation::{at, message};
use harness::{NodeId, Random};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{Fault, Pick, Span};

use super::super::contract::{LATEST_MS, MAX_NODES, MESSAGE_MS, RIVALS_MS, Request};
use super::super::world::{Ask, Schedule, Times};

/// The most that faults may add to the time of a message, in milliseconds.
pub const MAX_EXTRA_DELAY_MS: u64 = LATEST_MS - MESSAGE_MS;

/// The longest stay, pause or silence, in milliseconds: more than an hour, and so more than any usual timeout.
pub const MAX_DURATION_MS: u64 = 3_700_000;

/// Where sizes take turns, the runs with a lower number than this are small.
const SMALL_RUNS: u64 = 12;

/// A kind of fault.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum FaultKind {
    /// Single messages are delayed.
    Delay,
    /// All messages are delayed, each by another time.
    Jitter,
    /// Some links are slow for a while.
    SlowLinks,
    /// Nodes are paused.
    Pauses,
    /// Single messages arrive again, perhaps much later.
    Duplicate,
    /// Many messages arrive again soon.
    ManyDuplicates,
}

pub const DELAY_FAULTS: [FaultKind; 4] = [FaultKind::Delay, FaultKind::Jitter, FaultKind::SlowLinks, FaultKind::Pauses];
pub const ALL_FAULTS: [FaultKind; 6] = [
    FaultKind::Delay,
    FaultKind::Jitter,
    FaultKind::SlowLinks,
    FaultKind::Pauses,
    FaultKind::Duplicate,
    FaultKind::ManyDuplicates,
];

/// The dimension in which a run is large.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Shape {
    /// Two or three nodes, one burst, and clocks that agree.
    Small,
    /// Nothing is large.
    Usual,
    /// Up to [`MAX_NODES`] nodes.
    Crowd,
    /// Hundreds of requests at each node.
    Long,
    /// Stays, pauses and silences of up to [`MAX_DURATION_MS`].
    Slow,
    /// Hundreds of requests within [`LATEST_MS`], on a fast network. Only [scenes](super::scenes) choose this shape.
    Rush,
}

impl Shape {
    /// Whether all nodes compete and send many messages.
    fn is_busy(self) -> bool {
        matches!(self, Shape::Crowd | Shape::Long | Shape::Rush)
    }
}

/// The size of one run.
#[derive(Clone, Copy)]
pub struct Size {
    pub shape: Shape,
    /// The numbers of nodes that the run may have, as pairs of a random weight and a number.
    pub node_counts: &'static [(u32, usize)],
}

const SMALL_WITH_TWO: Size = Size { shape: Shape::Small, node_counts: &[(1, 2)] };
const SMALL_WITH_THREE: Size = Size { shape: Shape::Small, node_counts: &[(1, 3)] };
const USUAL: Size = Size { shape: Shape::Usual, node_counts: &[(2, 2), (3, 3), (1, 4), (1, 5)] };
const ALONE: Size = Size { shape: Shape::Usual, node_counts: &[(1, 1)] };
const SLOW: Size = Size { shape: Shape::Slow, node_counts: &[(1, 2), (3, 3)] };
const CROWD: Size = Size { shape: Shape::Crowd, node_counts: &[(1, 7), (1, 9), (1, 12), (1, 17)] };
const FULL_CROWD: Size = Size { shape: Shape::Crowd, node_counts: &[(1, MAX_NODES)] };
const LONG_WITH_TWO: Size = Size { shape: Shape::Long, node_counts: &[(1, 2)] };
const LONG_WITH_THREE: Size = Size { shape: Shape::Long, node_counts: &[(1, 3)] };

/// The sizes that the runs of a scenario have.
#[derive(Clone, Copy)]
pub enum Sizes {
    /// Every run is [usual](Shape::Usual).
    Usual,
    /// Every run is [slow](Shape::Slow).
    Slow,
    /// Every run has many nodes, or hundreds of requests.
    Large,
    /// The first runs are [small](Shape::Small), and the others are usual.
    UpToUsual,
    /// As [`Sizes::UpToUsual`], and some runs are slow.
    AllButLarge,
    /// As [`Sizes::AllButLarge`], and some runs are large.
    All,
}

impl Sizes {
    /// The size of the run with this number. The positions of the rare sizes in the cycle of 40 runs matter only to
    /// replay tokens: `released_runs.txt` has the large runs at 13, 16, 19, 22 and 35, and the slow ones at 14, 15, 20,
    /// 25, 30 and 31.
    fn of_run(self, index: u64) -> Size {
        match (self, index % 40) {
            (Sizes::Usual, _) => USUAL,
            (Sizes::Slow, _) => SLOW,
            (Sizes::Large, _) => match index % 5 {
                0 => FULL_CROWD,
                1 => LONG_WITH_TWO,
                2 => LONG_WITH_THREE,
                _ => CROWD,
            },
            _ if index < SMALL_RUNS / 2 => SMALL_WITH_TWO,
            _ if index < SMALL_RUNS => SMALL_WITH_THREE,
            (Sizes::All, 13) => FULL_CROWD,
            (Sizes::All, 16) => LONG_WITH_TWO,
            (Sizes::All, 19) => LONG_WITH_THREE,
            (Sizes::All, 22 | 35) => CROWD,
            (Sizes::All | Sizes::AllButLarge, 14 | 15 | 20 | 25 | 30 | 31) => SLOW,
            (_, 18) => ALONE,
            _ => USUAL,
        }
    }
}

/// With two nodes, each gets more requests than fit into a byte.
const REQUESTS_OF_A_LONG_RUN: usize = 540;

/// The one very long wait of a [slow](Shape::Slow) run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LongWait {
    SilenceBefore { burst: u32 },
    StayBeforeLastBurst,
}

/// The smallest number of nodes that a scenario needs.
pub struct MinNodes(pub usize);

/// A schedule that is being drawn.
pub struct ContentionBuilder<'a> {
    pub random: &'a mut Random,
    pub shape: Shape,
    pub nodes: Vec<NodeId>,
    pub entries: Vec<Entry<Ask>>,
    pub times: Times,
    /// When the next requests are made.
    pub now_ms: u64,
    /// When the faults so far are over.
    pub heal_ms: u64,
    /// The approximate time of each burst so far.
    pub bursts: Vec<Span>,
    /// How often each node has been asked to enter, at most.
    pub asked: Vec<usize>,
    /// How many greetings there are so far.
    greetings: u64,
}

impl<'a> ContentionBuilder<'a> {
    /// A schedule without entries, with at least `min_nodes` nodes.
    pub fn new(draw: &'a mut Draw, sizes: Sizes, MinNodes(min_nodes): MinNodes) -> Self {
        let random = &mut draw.random;
        let Size { shape, node_counts } = sizes.of_run(draw.index);
        let count = min_nodes.max(random.weighted(node_counts));
        let is_staggered = shape != Shape::Small && random.random_bool(0.4);
        let starts_ms: Vec<u64> = (0..count).filter(|_| is_staggered).map(|_| random.random_range(0..1_000)).collect();
        ContentionBuilder {
            random,
            shape,
            nodes: (0..count).map(NodeId::new).collect(),
            entries: Vec::new(),
            now_ms: starts_ms.iter().max().unwrap_or(&0) + 10,
            times: Times { starts_ms, stays_ms: Vec::new() },
            heal_ms: 0,
            bursts: Vec::new(),
            asked: vec![0; count],
            greetings: 0,
        }
    }

    /// A random number of different nodes, in random order. There are fewer if the cluster is too small.
    pub fn random_nodes(&mut self, count: RangeInclusive<usize>) -> Vec<NodeId> {
        let mut nodes = self.nodes.clone();
        nodes.shuffle(self.random);
        nodes.truncate(self.random.random_range(count));
        nodes
    }

    /// A time of up to `max_ms`, and often exactly that.
    fn duration_up_to(&mut self, max_ms: u64) -> u64 {
        let limit_ms = if matches!(self.shape, Shape::Long | Shape::Rush) {
            max_ms
        } else {
            self.random.pick(&[20, 80, 200, max_ms])
        };
        let limit_ms = limit_ms.min(max_ms);
        if self.random.random_bool(0.2) { max_ms } else { self.random.random_range(1..=limit_ms) }
    }

    /// A moment of some burst.
    pub fn time_in_a_burst_ms(&mut self) -> u64 {
        let burst = self.random.pick(&self.bursts);
        self.random.random_range(burst.from_ms - 1..=burst.until_ms)
    }

    /// Asks a node to enter this many times. Returns about how long its stays take, in milliseconds.
    pub fn enter(&mut self, node: NodeId, times: usize) -> u64 {
        self.asked[node.index()] += times;
        let gap_ms =
            if self.shape == Shape::Rush { 0 } else { self.random.weighted(&[(2, 0), (1, 1), (1, 4), (1, 11)]) };
        let handover_ms = if self.shape == Shape::Rush { 1 } else { MESSAGE_MS };
        let often = Ask::Often { times: self.asked[node.index()] as u64, gap_ms };
        let ask = if times == 1 { Ask::Once(Request::Enter) } else { often };
        self.entries.push(at(self.now_ms).ask(node, ask));
        let stays_are_long = self.shape == Shape::Slow && times == 1 && self.random.random_bool(0.3);
        let stay_ms = |_| match self.shape {
            Shape::Long => self.random.pick(&[0, 12, 15, 25]),
            // The nodes leave at once, so that hundreds of requests fit into the delay of one message.
            Shape::Rush => self.random.pick(&[0]),
            _ if stays_are_long => self.random.pick(&[600, 1_100, 5_500, 12_000]),
            _ => self.random.weighted(&[(2, 0), (1, 8), (1, 15), (1, 30), (1, 50), (1, 120)]),
        };
        let stays_ms: Vec<u64> = (0..times).map(stay_ms).collect();
        self.times.stays_ms.extend(&stays_ms);
        stays_ms.iter().map(|stay_ms| stay_ms + handover_ms).sum()
    }

    /// Asks one node to send a greeting to another.
    pub fn greet(&mut self, from: NodeId, to: NodeId, at_ms: u64) {
        // Numbers are not in sequence, and some differ only in their upper half.
        let numbers = [self.greetings, self.greetings << 32, u64::MAX - self.greetings];
        let number = if self.shape == Shape::Small { self.greetings } else { self.random.pick(&numbers) };
        self.greetings += 1;
        self.entries.push(at(at_ms).ask(from, Ask::Once(Request::Greet(number, to))));
    }

    /// Some nodes are asked at the same instant, or about one message time apart. Each is asked up to `max_count`
    /// times.
    pub fn burst(&mut self, max_count: usize) {
        let from_ms = self.now_ms;
        let all = self.nodes.len();
        let min_nodes = if self.shape.is_busy() || self.random.random_bool(0.5) { all } else { 1 };
        let gaps_ms = self.random.pick(&[&[0][..], &[11], &[0, 1, 3, 6, 9], &[0, 2, 9, 10, 11, 12, 19, 24, 40]]);
        let mut busy_ms = 0;
        for node in self.random_nodes(min_nodes..=all) {
            // Only long runs and rushes ask for over 100 requests, and they need all of them.
            let times = if max_count > 100 { max_count } else { self.random.random_range(1..=max_count) };
            busy_ms += self.enter(node, times);
            self.now_ms += self.random.pick(gaps_ms);
        }
        self.now_ms = self.now_ms.max(from_ms + busy_ms);
        self.bursts.push(Span::new(from_ms, self.now_ms));
    }

    /// One node stays inside for very long. A second node is asked early in that time, and the others near its end.
    pub fn long_stay(&mut self) {
        let from_ms = self.now_ms + 300;
        let stay_ms = self.random.weighted(&[(1, 2_500), (1, 61_000), (2, MAX_DURATION_MS)]);
        let first_stay = self.times.stays_ms.len();
        for (node, after_ms) in self.random_nodes(3..=3).into_iter().zip([0, 40, stay_ms - 50]) {
            self.now_ms = from_ms + after_ms;
            self.enter(node, 1);
        }
        self.times.stays_ms[first_stay] = stay_ms;
        self.now_ms = from_ms + stay_ms;
        self.bursts.push(Span::new(from_ms, self.now_ms));
    }

    /// The bursts of a run, as many and as large as its shape says.
    pub fn traffic(&mut self) {
        let bursts = match self.shape {
            Shape::Usual => self.random.pick(&[1, 2, 3]),
            Shape::Slow => 3,
            Shape::Small | Shape::Crowd | Shape::Long | Shape::Rush => 1,
        };
        let max_requests = match self.shape {
            Shape::Small => self.random.weighted(&[(1, 1), (2, 2), (1, 3)]),
            Shape::Usual => self.random.pick(&[1, 3, 5]),
            // The messages of a burst grow with the square of the nodes, so a large crowd gets fewer requests.
            Shape::Crowd if self.nodes.len() > 9 => 1,
            Shape::Crowd => 2,
            Shape::Long | Shape::Rush => REQUESTS_OF_A_LONG_RUN / self.nodes.len(),
            Shape::Slow => self.random.weighted(&[(2, 1), (1, 2)]),
        };
        let long_wait = self.random.weighted(&[
            (1, LongWait::SilenceBefore { burst: 0 }),
            (1, LongWait::SilenceBefore { burst: 1 }),
            (1, LongWait::SilenceBefore { burst: 2 }),
            (3, LongWait::StayBeforeLastBurst),
        ]);
        for burst in 0..bursts {
            if self.shape == Shape::Slow && burst == bursts - 1 && long_wait == LongWait::StayBeforeLastBurst {
                self.long_stay();
            }
            self.now_ms += match self.shape {
                Shape::Slow if long_wait == (LongWait::SilenceBefore { burst }) => {
                    self.random.pick(&[61_000, MAX_DURATION_MS])
                }
                Shape::Slow => self.random.pick(&[0, 1_100, 5_500]),
                _ if burst == 0 => 0,
                _ => self.random.pick(&[0, 30, 100, 300, 450, 700]),
            };
            self.burst(max_requests);
        }
        if self.shape != Shape::Small && self.random.random_bool(0.4) {
            self.random_greetings(6);
        }
    }

    /// Greetings between any nodes during the bursts, some at the same instant.
    pub fn random_greetings(&mut self, count: usize) {
        let mut at_ms = self.time_in_a_burst_ms();
        for _ in 0..count {
            let [from, to] = self.random_nodes(2..=2)[..] else { return };
            at_ms = if self.random.random_bool(0.3) { at_ms } else { self.time_in_a_burst_ms() };
            self.greet(from, to, at_ms);
        }
    }

    /// Adds faults of these kinds. Together they add at most `extra_ms` to the time of any message.
    pub fn faults(&mut self, kinds: &[FaultKind], extra_ms: u64) {
        // One message may meet every kind of fault, so the kinds share the delay. A pause does not count towards it.
        let max_ms = extra_ms / kinds.iter().filter(|kind| **kind != FaultKind::Pauses).count().max(1) as u64;
        let whole = Span::new(self.bursts[0].from_ms - 1, self.now_ms + self.random.weighted(&[(2, 1), (1, 300)]));
        self.heal_ms = self.heal_ms.max(whole.until_ms);
        let count = if self.shape.is_busy() { 120 } else { self.random.pick(&[4, 15, 40]) };
        for kind in kinds {
            let faults = match kind {
                FaultKind::Delay | FaultKind::Duplicate => self.single_messages(*kind, max_ms, count),
                FaultKind::Jitter => vec![Fault::Jittery { up_to_ms: self.duration_up_to(max_ms), span: whole }],
                FaultKind::ManyDuplicates => {
                    vec![Fault::Duplicating { percent: self.random.pick(&[30, 60, 100]), span: whole }]
                }
                FaultKind::SlowLinks | FaultKind::Pauses => {
                    (0..3).filter_map(|_| self.pause_or_slow_link(*kind, max_ms)).collect()
                }
            };
            self.entries.extend(faults.into_iter().map(Entry::Fault));
        }
    }

    /// Up to `count` delays or duplicates of single messages, at most one for each message.
    pub fn single_messages(&mut self, kind: FaultKind, max_ms: u64, count: usize) -> Vec<Fault> {
        // A link carries about a request and a reply for each time that a node enters.
        let messages_per_link = 2 * self.asked.iter().max().map_or(1, |max_count| *max_count as u32) + 1;
        let mut hit = Vec::new();
        let mut faults = Vec::new();
        for _ in 0..count {
            let [from, to] = self.random_nodes(2..=2)[..] else { break };
            let nth = self.random.random_range(1..=messages_per_link);
            let by_ms = self.duration_up_to(max_ms);
            if !hit.contains(&(from, to, nth)) {
                hit.push((from, to, nth));
                faults.push(match kind {
                    FaultKind::Delay => at(0).delay(message(from, to, nth), by_ms),
                    _ => at(0).duplicate(message(from, to, nth), by_ms),
                });
            }
        }
        faults
    }

    /// A pause or a slow link that begins during a burst.
    fn pause_or_slow_link(&mut self, kind: FaultKind, max_ms: u64) -> Option<Fault> {
        let [from, to] = self.random_nodes(2..=2)[..] else { return None };
        let max_length_ms =
            if self.shape == Shape::Slow { self.random.pick(&[2_500, 31_000, MAX_DURATION_MS]) } else { 1_100 };
        let from_ms = self.time_in_a_burst_ms();
        let span = Span::new(from_ms, from_ms + self.duration_up_to(max_length_ms));
        self.heal_ms = self.heal_ms.max(span.until_ms + 1);
        Some(match kind {
            FaultKind::Pauses => Fault::Pause { node: from, span },
            _ => Fault::SlowLink { from, to, by_ms: self.duration_up_to(max_ms), span },
        })
    }

    /// One to `max_count` of these kinds of faults.
    pub fn random_fault_kinds(&mut self, kinds: &[FaultKind], max_count: usize) -> Vec<FaultKind> {
        let mut kinds = kinds.to_vec();
        kinds.shuffle(self.random);
        kinds.truncate(if self.shape == Shape::Small { 1 } else { self.random.random_range(1..=max_count) });
        kinds
    }

    /// One more burst, as soon as the run is stable. It shows what the faults have left behind.
    pub fn burst_after_healing(&mut self) {
        // Long runs and large crowds are expensive enough without it.
        if self.shape != Shape::Long && self.nodes.len() < 10 {
            self.now_ms = self.now_ms.max(self.heal_ms + LATEST_MS);
            self.burst(1);
        }
    }

    /// How far a wall clock is off or jumps, in milliseconds. The largest amount does not fit into 32 bits.
    fn clock_error_ms(&mut self) -> i64 {
        self.random.pick(&[30, 700, 3_700_000, 5_000_000_000]) * self.random.pick(&[-1, 1])
    }

    /// Makes the wall clock of a node jump by a random amount.
    pub fn random_clock_jump(&mut self, node: NodeId, at_ms: u64) {
        let by_ms = self.clock_error_ms();
        self.entries.push(at(at_ms).jump_clock(node, by_ms));
    }

    /// Sets some wall clocks wrong, from the start or by a jump.
    fn wrong_clocks(&mut self) {
        for node in self.random_nodes(0..=3) {
            let by_ms = self.clock_error_ms();
            let at_ms = self.time_in_a_burst_ms();
            // Nothing happens to a clock after the end of the faults, and that end must not move.
            let may_jump = (self.heal_ms == 0 || at_ms < self.heal_ms) && self.random.random_bool(0.5);
            let fault = if may_jump { at(at_ms).jump_clock(node, by_ms) } else { at(0).offset_clock(node, by_ms) };
            self.entries.push(fault);
        }
    }

    /// The schedule, with its clocks and its network. It lasts until every request must have been served.
    pub fn finish(mut self) -> Schedule {
        if self.shape != Shape::Small {
            self.wrong_clocks();
        }
        let heal_ms = if self.heal_ms == 0 { self.now_ms + 1 } else { self.heal_ms };
        // Each request may take its stay, the longest legal handover, and a margin of two messages. The last 1,100 ms
        // show whether idle nodes are silent, even with a timer of a second.
        let work_ms: u64 = self.times.stays_ms.iter().map(|stay_ms| stay_ms + RIVALS_MS + 2 * MESSAGE_MS).sum();
        let end_ms = self.now_ms.max(heal_ms + LATEST_MS) + work_ms + 1_100;
        let slowest_us = 1_000 * MESSAGE_MS;
        let latency_us =
            self.random.pick(&[(1_000, slowest_us), (100, slowest_us), (slowest_us, slowest_us), (100, 1_000)]);
        // On a fast network, some links may be as slow as the contract allows.
        let by_us = slowest_us - latency_us.1;
        let share = self.random.pick(&[0.0, 0.3, 0.6]);
        let links = self.nodes.iter().flat_map(|from| self.nodes.iter().map(move |to| (*from, *to, by_us)));
        let longer_us = links.filter(|_| by_us > 0 && self.random.random_bool(share)).collect();
        // In a rush, a request and its reply take less than a millisecond together.
        let (latency_us, longer_us) =
            if self.shape == Shape::Rush { ((100, 450), Vec::new()) } else { (latency_us, longer_us) };
        let setup = Run { latency_us, longer_us, ..Run::with(self.nodes.len(), heal_ms, end_ms, self.times) };
        Schedule { setup, entries: self.entries }
    }
}
