//! Fully random runs of the register: each limit of the contract is drawn independently, and faults hit requests that
//! are in progress. A run begins with an *outage*, after which a majority of the nodes can work together.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Run;
use harness::processes::variety::{any_network, wrong_clocks};
use harness::simulation::at;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::swarm::Kind;
use sim::{Fault, Pick, Random, Span, Swarm};

use super::building_blocks::{CHECKED_WRITES, Numbering, Schedule, Setup, TimedRequest, cluster_size, node_ids};
use super::faults::{partition_or_block, random_fault};
use crate::quorum_register::contract::{MAX_OUTAGE_MS, Operation, PROMPT_MS};

/// No limit on the number of writes, for rules that do not check linearizability.
pub const ANY_WRITES: usize = usize::MAX;

const SHORT_OUTAGE_MS: u64 = 700;
const MEDIUM_OUTAGE_MS: u64 = 3_000;
const LONG_OUTAGE_MS: u64 = 12_000;

/// The longest round trip of the slowest network that the contract allows.
const MAX_ROUND_TRIP_MS: u64 = 100;

/// Requests come in three windows of this length: at the beginning of the outage, at its end, and after it.
const WINDOW_MS: u64 = 500;

/// In a run with more requests than this, all of them wait at one node.
const MAX_MODERATE_REQUESTS: usize = 40;

/// The kinds of runs, by their size.
#[derive(Clone, Copy)]
enum Scale {
    Short,
    Medium,
    Long,
    Busiest,
    Longest,
}

/// The runs of a scenario take these in turn. Most are short, because those are cheap. The order is arbitrary.
const SCALES: [Scale; 16] = {
    use Scale::{Busiest, Long, Longest, Medium, Short};
    [Short, Short, Short, Medium, Short, Short, Busiest, Short, Short, Long, Long, Short, Short, Longest, Short, Short]
};

/// The size of a run. Long outages come with few requests, because each request keeps retrying.
#[derive(Clone, Copy)]
struct Size {
    requests: usize,
    outage_ms: u64,
    /// Checking linearizability takes exponential time in the number of concurrent writes, so that check limits them.
    max_writes: usize,
}

impl Size {
    fn is_long(self) -> bool {
        self.outage_ms > MEDIUM_OUTAGE_MS
    }

    fn is_crowded(self) -> bool {
        self.requests > MAX_MODERATE_REQUESTS
    }
}

/// Runs of all sizes, of which two in sixteen are at a limit of the contract. Finds requests that are dropped or
/// answered twice under a combination of faults that no other scenario has.
pub fn any_size(draw: &mut Draw, max_writes: usize) -> Schedule {
    match draw.case(&SCALES) {
        Scale::Busiest => busiest(draw, max_writes),
        Scale::Longest => longest(draw, max_writes),
        Scale::Short | Scale::Medium | Scale::Long => moderate(draw, max_writes),
    }
}

/// Runs well within the limits, most of them short. Finds wrong values that take several faults, or large numbers, to
/// show.
pub fn moderate(draw: &mut Draw, max_writes: usize) -> Schedule {
    let size = match draw.case(&SCALES) {
        Scale::Medium => Size { requests: 16, outage_ms: MEDIUM_OUTAGE_MS, max_writes },
        Scale::Long => Size { requests: 6, outage_ms: LONG_OUTAGE_MS, max_writes },
        // Short runs take the place of those at a limit.
        Scale::Short | Scale::Busiest | Scale::Longest => {
            Size { requests: draw.random.pick(&[8, 24, MAX_MODERATE_REQUESTS]), outage_ms: SHORT_OUTAGE_MS, max_writes }
        }
    };
    random_schedule(draw, size)
}

/// Requests wait in a minority for many seconds. Finds nodes that time out, and answer without a majority.
pub fn long_outage(draw: &mut Draw) -> Schedule {
    random_schedule(draw, Size { requests: 16, outage_ms: LONG_OUTAGE_MS, max_writes: CHECKED_WRITES })
}

/// As [`long_outage`], for as long as the contract allows. Finds the same mistake with a timeout of up to a minute.
pub fn longest_outage(draw: &mut Draw) -> Schedule {
    random_schedule(draw, Size { requests: 6, outage_ms: MAX_OUTAGE_MS, max_writes: CHECKED_WRITES })
}

/// The busiest run and the longest one take turns. Finds shortcuts that a node takes under load or after a long wait.
pub fn longest_or_busiest(draw: &mut Draw, max_writes: usize) -> Schedule {
    let scenario = draw.case::<fn(&mut Draw, usize) -> _>(&[busiest, longest]);
    scenario(draw, max_writes)
}

/// A few requests wait through the longest outage.
pub fn longest(draw: &mut Draw, max_writes: usize) -> Schedule {
    random_schedule(draw, Size { requests: 5, outage_ms: MAX_OUTAGE_MS, max_writes })
}

/// A crowd of requests waits through a short outage.
fn busiest(draw: &mut Draw, max_writes: usize) -> Schedule {
    // With the final read at each node, this stays within the 210 requests that may wait at once.
    random_schedule(draw, Size { requests: 200, outage_ms: SHORT_OUTAGE_MS, max_writes })
}

/// The kind of the early request whose node is cut off from a majority.
#[derive(Clone, Copy, PartialEq)]
enum Victim {
    AnyRequest,
    /// The last write of the run, so that all later reads look for it.
    LastWrite,
}

fn random_schedule(draw: &mut Draw, size: Size) -> Schedule {
    const WRONG_CLOCKS_PROBABILITY: f64 = 0.5;
    const LOST_MINORITY_PROBABILITY: f64 = 0.4;
    let victim = draw.case(&[Victim::AnyRequest, Victim::LastWrite]);
    let mut builder = OutageRun::new(draw, size);
    let cut_off_ms = builder.cut_off_a_request(victim);
    if size.is_crowded() {
        for request in &mut builder.requests {
            request.node = builder.nodes[0];
        }
    }
    builder.add_faults_during_requests();
    if builder.random.random_bool(WRONG_CLOCKS_PROBABILITY) {
        let jumps_ms = [cut_off_ms + builder.round_trip_ms, size.outage_ms - 1];
        builder.faults.extend(wrong_clocks(&builder.nodes, &jumps_ms, builder.random));
    }
    // Never both: the random faults of a `Swarm` include crashes at a node's nth sync, which could come at any time if
    // the faults never end.
    if builder.random.random_bool(LOST_MINORITY_PROBABILITY) {
        builder.cut_off_a_minority_permanently(cut_off_ms);
    } else {
        builder.faults.extend(Swarm::of(builder.nodes.len(), &Kind::ANY, SHORT_OUTAGE_MS).draw(builder.random));
    }
    remove_pauses_of_crashing_nodes(&mut builder.faults);
    builder.finish()
}

/// The reads, writes and faults of a run that is being drawn. Requests get their ids last, because they may still move.
struct OutageRun<'a> {
    random: &'a mut Random,
    size: Size,
    /// All nodes in a random order. The first is the one that is cut off.
    nodes: Vec<NodeId>,
    /// The longest round trip without a fault.
    round_trip_ms: u64,
    setup: Setup,
    requests: Vec<TimedRequest>,
    faults: Vec<Fault>,
}

impl<'a> OutageRun<'a> {
    /// A random cluster on a random network, with random requests and no faults yet.
    fn new(draw: &'a mut Draw, size: Size) -> Self {
        let mut nodes = node_ids(cluster_size(draw));
        let random = &mut draw.random;
        nodes.shuffle(random);
        let round_trip_ms = random.pick(&[10, 20, MAX_ROUND_TRIP_MS]);
        let latency_us = (1_000, 1_000 * round_trip_ms / 2);
        let end_ms = size.outage_ms + WINDOW_MS + PROMPT_MS;
        let setup = any_network(Run { latency_us, ..Run::of(nodes.len(), size.outage_ms, end_ms) }, random);
        let requests = requests_during_outage(random, &nodes, size);
        OutageRun { random, size, nodes, round_trip_ms, setup, requests, faults: Vec::new() }
    }

    /// Moves an early request to the first node, which is cut off from a majority soon after, until the outage ends.
    /// Returns the time that is drawn for that partition. Some small runs leave the partition out.
    fn cut_off_a_request(&mut self, victim: Victim) -> u64 {
        const PARTITION_PROBABILITY: f64 = 0.4;
        /// After the first window of requests, and after the short faults.
        const MISSED_WRITE_MS: u64 = SHORT_OUTAGE_MS + MAX_ROUND_TRIP_MS;
        const STALE_READ_MS: u64 = MISSED_WRITE_MS + 5 * MAX_ROUND_TRIP_MS;
        let OutageRun { random, size, nodes, requests, faults, .. } = self;
        let index = random.random_range(0..=size.requests / 3);
        let requested_ms = requests[index].at_ms;
        requests[index].node = nodes[0];
        if victim == Victim::LastWrite {
            requests[index].operation = Operation::Write(random.random());
            for later in &mut requests[index + 1..] {
                later.operation = Operation::Read;
            }
        }
        let (side, others) = nodes.split_at(random.random_range(1..=nodes.len() / 2));
        let span = Span::new(requested_ms + random.random_range(0..=self.round_trip_ms), size.outage_ms);
        if victim == Victim::AnyRequest && size.is_long() {
            // The node that is cut off is asked for a value that it cannot know.
            requests.push(TimedRequest {
                node: others[0],
                operation: Operation::Write(random.random()),
                at_ms: MISSED_WRITE_MS,
            });
            requests.push(TimedRequest { node: nodes[0], operation: Operation::Read, at_ms: STALE_READ_MS });
        }
        let is_partitioned = size.is_long() || size.is_crowded() || random.random_bool(PARTITION_PROBABILITY);
        let mut partition = is_partitioned.then(|| partition_or_block(random, side, others, span));
        if victim == Victim::LastWrite && size.is_long() {
            // Only the first messages of the last write get out. The other side has time for a read before the heal.
            let blocked_ms = requested_ms + 1;
            partition = Some(at(blocked_ms).block_for(side, others, size.outage_ms - blocked_ms));
            let at_ms = size.outage_ms - 4 * MAX_ROUND_TRIP_MS;
            requests.push(TimedRequest { node: others[0], operation: Operation::Read, at_ms });
        }
        faults.extend(partition);
        span.from_ms
    }

    /// Adds a few faults, each of which hits a node within two round trips after it got a request.
    fn add_faults_during_requests(&mut self) {
        const MIN_FAULT_SPAN_MS: u64 = 10;
        let outage_ms = self.size.outage_ms;
        let count =
            if self.size.is_long() { self.random.weighted(&[(2, 0), (1, 1)]) } else { self.random.pick(&[1, 3, 6]) };
        for _ in 0..count {
            let request = self.random.pick(&self.requests);
            let from_ms = request.at_ms + self.random.random_range(0..=2 * self.round_trip_ms);
            let within = Span::new(from_ms.min(outage_ms - MIN_FAULT_SPAN_MS), outage_ms);
            self.faults.extend(random_fault(self.random, &self.nodes, request.node, within));
        }
    }

    /// Adds a partition of a minority that lasts until the end of the run, so that only the majority has deadlines.
    fn cut_off_a_minority_permanently(&mut self, first_partition_ms: u64) {
        let outage_ms = self.size.outage_ms;
        let (majority, minority) = self.nodes.split_at(self.nodes.len() / 2 + 1);
        let from_ms = self.random.pick(&[0, first_partition_ms, outage_ms, outage_ms + self.round_trip_ms]);
        let unreachable = &majority[..self.random.random_range(1..=majority.len())];
        self.faults.push(partition_or_block(self.random, minority, unreachable, Span::new(from_ms, self.setup.end_ms)));
        self.setup.heal_ms = self.setup.end_ms;
        // This tells the rules which nodes have deadlines, and from when on.
        self.setup.extra = Some((outage_ms, majority.to_vec()));
    }

    /// Adds a read at each node after the outage, and gives the requests their ids.
    fn finish(mut self) -> Schedule {
        for node in self.nodes {
            let at_ms = self.size.outage_ms + self.random.random_range(0..WINDOW_MS);
            self.requests.push(TimedRequest { node, operation: Operation::Read, at_ms });
        }
        self.requests.sort_by_key(|request| request.at_ms);
        let clients = self.random.pick(&[1, 2, 9]);
        let small = Numbering::consecutive(clients);
        // Request numbers use all of `u32` (fine print 1). These two find nodes that keep only the low bits of one, or
        // overflow when they add to it.
        let in_upper_bits = Numbering { step: 1 << 24, ..small };
        let up_to_max = Numbering { first: u32::MAX - (self.requests.len() as u32 - 1) / clients, ..small };
        self.random.pick(&[small, in_upper_bits, up_to_max]).schedule(self.setup, self.requests, self.faults)
    }
}

/// A paused node holds requests back. If it crashed meanwhile, the history could not tell which of them were lost.
fn remove_pauses_of_crashing_nodes(faults: &mut Vec<Fault>) {
    let crashing: Vec<_> = faults.iter().filter(|it| matches!(it, Fault::Crash { .. })).map(Fault::victim).collect();
    faults.retain(|it| !matches!(it, Fault::Pause { .. } | Fault::SlowNode { .. }) || !crashing.contains(&it.victim()));
}

/// Requests in the order of their times: two thirds at the beginning of the outage, and the others just before its end.
fn requests_during_outage(random: &mut Random, nodes: &[NodeId], size: Size) -> Vec<TimedRequest> {
    const EXTREME_VALUES: [u32; 3] = [0, 1 << 31, u32::MAX];
    const FIRST_NODE_PROBABILITY: f64 = 0.3;
    // With a coarse resolution, many requests come at the same instant.
    let resolution_ms = random.weighted(&[(2, 1), (1, 100)]);
    let write_probability = random.pick(&[0.3, 0.6, 0.9]);
    let has_extreme_values = random.random_bool(0.3);
    let mut writes_left = size.max_writes;
    let mut requests = Vec::new();
    let windows_from_ms = [0, 0, size.outage_ms - WINDOW_MS];
    for window_from_ms in windows_from_ms.into_iter().cycle().take(size.requests) {
        let at_ms = window_from_ms + random.random_range(0..WINDOW_MS) / resolution_ms * resolution_ms;
        let value = if has_extreme_values { random.pick(&EXTREME_VALUES) } else { random.random() };
        let is_write = writes_left > 0 && random.random_bool(write_probability);
        writes_left -= usize::from(is_write);
        let operation = if is_write { Operation::Write(value) } else { Operation::Read };
        let node = if random.random_bool(FIRST_NODE_PROBABILITY) { nodes[0] } else { random.pick(nodes) };
        requests.push(TimedRequest { node, operation, at_ms });
    }
    requests.sort_by_key(|request| request.at_ms);
    requests
}
