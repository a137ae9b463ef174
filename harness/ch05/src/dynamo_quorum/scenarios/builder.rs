//! Builds a schedule for the Dynamo-style store as a series of *phases*: periods with their own requests and faults.
//! It leaves out whatever would exceed the limits of the contract.
//!
//! The terms *home* and *stand-in* are defined in `dynamo_quorum/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{self, Entry, Run, variety};
use harness::simulation::at;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Pick, Random, Span, When};

use crate::dynamo_quorum::contract::{Key, PROMPT_MS, PUTS, REQUESTS, RESTARTS, RUN_MS, RequestId, Value};
use crate::dynamo_quorum::world::{Ask, Layout, RESTART_MS, Storing};

/// A schedule of this exercise.
pub type Schedule = processes::Schedule<Storing>;

/// The time that is enough to see whether a request is answered, in milliseconds. The rule sets a deadline only if a
/// connection lasts longer than `PROMPT_MS`, and requests often come 1 ms into a phase.
pub const ANSWER_MS: u64 = PROMPT_MS + 2;

/// The length of the shortest phase, in milliseconds. A restart fits into it.
pub const MIN_PHASE_MS: u64 = 6;

/// The longest extra delay of a message. Together with its latency, it stays within the contract's 1,000 ms.
pub const MAX_DELAY_MS: u64 = 980;

// The sizes of groups at the start of the builder's list of nodes.
pub const WRITER_ALONE: usize = 1;
pub const PAIR: usize = 2;
pub const TRIO: usize = 3;

const HOMES_PER_KEY: usize = 3;

/// This many first runs of each scenario are simple.
const SIMPLE_RUNS: u64 = 5;

/// A schedule that is being written.
pub struct DynamoRun<'a> {
    /// Where everything random comes from.
    pub random: &'a mut Random,
    /// All nodes. Requests and faults gather at the first ones: the *writer*, and then its *partner*.
    pub nodes: Vec<NodeId>,
    /// The homes of each key.
    pub homes: Vec<[NodeId; 3]>,
    /// The key of most requests.
    pub main_key: Key,
    /// The end of the last phase, in milliseconds.
    pub now_ms: u64,
    /// The time by which all phases must be over, in milliseconds.
    pub limit_ms: u64,
    /// The longest delay that a phase may add to a message, in milliseconds.
    pub max_delay_ms: u64,
    /// Whether this is one of the first schedules. They are simple, so that a counterexample is easy to read.
    pub is_simple: bool,
    /// Whether the run has one long phase in place of several short ones.
    pub is_long: bool,
    /// How many requests are kept for the end of the run.
    pub reserved_requests: usize,
    /// If values and ids use all their bits, the first id. Otherwise they are small, and easy to read.
    first_wide_id: Option<u32>,
    /// The number of crashes of each node so far.
    restarts: Vec<usize>,
    entries: Vec<Entry<Ask>>,
    /// The requests so far, each with its time in milliseconds.
    requests: Vec<(Ask, u64)>,
}

impl<'a> DynamoRun<'a> {
    /// An empty schedule for a random cluster, whose phases may take the whole run.
    pub fn new(draw: &'a mut Draw) -> Self {
        Self::with_ending(draw, 0)
    }

    /// An empty schedule for a cluster of five nodes, whose only key has these homes.
    pub fn with_one_key(draw: &'a mut Draw, homes: [NodeId; 3], stand_ins: [NodeId; 2]) -> Self {
        let nodes = homes.into_iter().chain(stand_ins).collect();
        DynamoRun { nodes, homes: vec![homes], main_key: 0, ..Self::new(draw) }
    }

    /// An empty schedule, whose phases leave `ending_ms` for the end of the run.
    pub fn with_ending(draw: &'a mut Draw, ending_ms: u64) -> Self {
        let is_simple = draw.index < SIMPLE_RUNS;
        let random = &mut draw.random;
        let mut nodes: Vec<NodeId> = (0..random.weighted(&[(1, 4), (2, 5)])).map(NodeId::new).collect();
        let keys = if is_simple { 1 } else { random.weighted(&[(2, 1), (1, 2), (2, 3)]) };
        let mut homes = Vec::new();
        for key in 0..keys {
            // If keys share their homes, one node stands in for several keys.
            let shuffled = if key == 0 || random.random_bool(0.5) { nodes.len() } else { HOMES_PER_KEY };
            nodes[..shuffled].shuffle(random);
            homes.push([nodes[0], nodes[1], nodes[2]]);
        }
        let mut builder = DynamoRun {
            main_key: random.random_range(0..keys),
            first_wide_id: random.pick(&[None, Some(0), Some(u32::MAX)]).filter(|_| !is_simple),
            is_long: !is_simple && random.random_bool(0.2),
            restarts: vec![0; nodes.len()],
            is_simple,
            random,
            nodes,
            homes,
            now_ms: 10,
            limit_ms: RUN_MS - ending_ms,
            max_delay_ms: MAX_DELAY_MS,
            // Enough for `read_all`: five gets of the main key, and two of each other key.
            reserved_requests: 5 + 2 * (keys - 1),
            entries: Vec::new(),
            requests: Vec::new(),
        };
        builder.choose_writer();
        builder
    }

    /// Chooses a new writer and a new partner. They are often stand-ins for the main key.
    pub fn choose_writer(&mut self) {
        self.nodes.shuffle(self.random);
        if self.random.random_bool(0.5) {
            self.nodes.sort_by_key(|node| self.homes[self.main_key].contains(node));
        }
    }

    /// The node that gets most requests.
    pub fn writer(&self) -> NodeId {
        self.nodes[0]
    }

    /// Any node.
    pub fn random_node(&mut self) -> NodeId {
        self.random.pick(&self.nodes)
    }

    /// Any key, often the main one.
    pub fn random_key(&mut self) -> Key {
        if self.random.random_bool(0.5) { self.main_key } else { self.random.random_range(0..self.homes.len()) }
    }

    /// How many milliseconds are left for phases.
    pub fn left_ms(&self) -> u64 {
        self.limit_ms.saturating_sub(self.now_ms)
    }

    /// Lets this many milliseconds pass, and returns their span.
    pub fn advance(&mut self, for_ms: u64) -> Span {
        self.now_ms += for_ms;
        Span::new(self.now_ms - for_ms, self.now_ms)
    }

    /// Lets the time of one phase pass: from less than a round trip to all the time that is left.
    pub fn any_span(&mut self) -> Span {
        let left_ms = self.left_ms().max(MIN_PHASE_MS);
        let short_ms = self.random.random_range(MIN_PHASE_MS..150);
        let any_ms = self.random.random_range(0..left_ms);
        // The fixed lengths are just a spread. Each is enough for an answer.
        let for_ms = self.random.weighted(&[(2, short_ms), (2, 320), (1, 450), (2, 700), (1, 1_300), (1, any_ms)]);
        let for_ms = if self.is_long { self.random.weighted(&[(1, any_ms), (2, left_ms)]) } else { for_ms };
        self.advance(for_ms.clamp(MIN_PHASE_MS, left_ms))
    }

    /// Adds a fault.
    pub fn fault(&mut self, fault: Fault) {
        self.entries.push(fault.into());
    }

    /// Adds a get if the limits allow it, and returns its id.
    pub fn get(&mut self, node: NodeId, key: Key, at_ms: u64) -> Option<RequestId> {
        self.request(node, at_ms, |id| Ask { id, key, value: None, after: None })
    }

    /// Adds a put if the limits allow it. It carries the context of the get `after`, and so replaces that get's values.
    /// Values are in no order, and different keys have the same values.
    pub fn put(&mut self, node: NodeId, key: Key, after: Option<RequestId>, at_ms: u64) {
        let puts = || self.requests.iter().filter(|(request, _)| request.value.is_some());
        let all = puts().count();
        let earlier = puts().filter(|(request, _)| request.key == key).count() as Value;
        let value = if self.first_wide_id.is_none() {
            // A permutation of the numbers below the prime 101. So values are unique, and a later one need not be
            // greater.
            (37 * earlier + 64) % 101
        } else if let Some(extreme) = [Value::MAX, 0].get(earlier as usize) {
            *extreme
        } else {
            // These differ only in their high bits.
            (self.random.random::<Value>() << 40) | (earlier << 32)
        };
        if all < PUTS {
            self.request(node, at_ms, |id| Ask { id, key, value: Some(value), after });
        }
    }

    fn request(&mut self, node: NodeId, at_ms: u64, with_id: impl FnOnce(RequestId) -> Ask) -> Option<RequestId> {
        if self.requests.len() + self.reserved_requests >= REQUESTS {
            return None;
        }
        let count = self.requests.len() as u32;
        // Wide ids differ only in their top six bits, which go through a permutation of the numbers below the prime 61.
        // So the 60 requests of a run get different ids, which collide if a node keeps only their low bits.
        let top_bits = (count * 37 % 61) << 26;
        let request = with_id(RequestId(self.first_wide_id.map_or(count + 1, |first| first ^ top_bits)));
        self.entries.push(Entry::Ask { node, ask: request, at_ms });
        self.requests.push((request, at_ms));
        Some(request.id)
    }

    /// A get of this key that is requested before this time: mostly the last one, and sometimes an old one.
    pub fn earlier_get(&mut self, key: Key, before_ms: u64) -> Option<RequestId> {
        let gets = self
            .requests
            .iter()
            .filter(|(request, ms)| request.key == key && request.value.is_none() && *ms < before_ms);
        let gets: Vec<RequestId> = gets.map(|(request, _)| request.id).collect();
        let last = *gets.last()?;
        Some(if self.random.random_bool(0.8) { last } else { self.random.pick(&gets) })
    }

    /// Adds gets of the main key at every node, and of each other key at two nodes.
    pub fn read_all(&mut self, at_ms: u64) {
        for key in 0..self.homes.len() {
            let mut nodes = self.nodes.clone();
            nodes.shuffle(self.random);
            for node in nodes.into_iter().take(if key == self.main_key { usize::MAX } else { 2 }) {
                self.get(node, key, at_ms);
            }
        }
    }

    /// Adds a crash if the limits allow it.
    pub fn crash_within_limit(&mut self, node: NodeId, when: When, back_after_ms: Option<u64>, keep: Keep) {
        self.restarts[node.index()] += 1;
        if self.restarts[node.index()] <= RESTARTS || back_after_ms.is_none() {
            self.fault(at(0).keeping(keep).crash_when(node, when, back_after_ms));
        }
    }

    /// These nodes restart in the last moments of the last phase, while its other faults still last.
    pub fn restart_at_end_of_phase(&mut self, nodes: &[NodeId]) {
        for node in nodes {
            let keep = self.random.weighted(&[(2, Keep::Nothing), (1, Keep::FirstThenTorn(0)), (1, Keep::First(1))]);
            self.crash_within_limit(*node, When::At(self.now_ms - RESTART_MS - 2), Some(RESTART_MS), keep);
        }
    }

    /// The schedule, which ends now and has had no faults.
    pub fn finish_without_faults(self) -> Schedule {
        self.finish(0)
    }

    /// The schedule, which ends now and has no faults from `heal_ms` on. Its network and its wall clocks are random.
    pub fn finish(mut self, heal_ms: u64) -> Schedule {
        assert!(self.now_ms <= RUN_MS, "a run lasts at most {RUN_MS} ms");
        if self.random.random_bool(0.5) {
            self.entries.extend(variety::wrong_clocks(&self.nodes, &[], self.random).into_iter().map(Entry::from));
        }
        let run = Run::with(self.nodes.len(), heal_ms, self.now_ms, Layout { homes: self.homes });
        Schedule { setup: variety::any_network(run, self.random), entries: self.entries }
    }
}
