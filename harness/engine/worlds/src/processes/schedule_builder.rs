//! Builds a schedule, which is the list of requests and faults of one simulated run, in the order of time.
//!
//! The contract of an exercise limits each run: its length, the requests and crashes of a node, and the error of a wall
//! clock. A [`ScheduleBuilder`] counts how much of these [`Limits`] is used up, and reduces or drops whatever would exceed them.
//! So a random scenario can't fail correct code by going too far.

use rand::RngExt;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, NodeId, Pick, Random, Span, Swarm, WALL_START_US, When};

use super::aimed::{Act, Aimed, Who};
use super::extremes::Allowed;
use super::schedule::{Entry, Run};
use super::workload::{Schedule, Workload};

/// The reading of a correct wall clock when a run begins, in milliseconds.
pub const WALL_START_MS: i64 = (WALL_START_US / 1_000) as i64;

/// How much time [`ScheduleBuilder::finish`] needs at the end of a run: a millisecond each to the last requests, to the end of
/// all faults, and to the end of the run.
const FINISH_MS: u64 = 3;

/// The limits of every run. An exercise builds them from the constants of its contract.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// The longest run, in milliseconds.
    pub run_ms: u64,
    /// The most requests of one node.
    pub requests: u64,
    /// The greatest sum of the [loads](Limited::load) of one node's requests.
    pub load: u64,
    /// The most crashes of one node. It is the answer of [`Workload::most_crashes`].
    pub crashes: u64,
    /// The longest pause of a node, in milliseconds. Zero forbids pauses.
    pub pause_ms: u64,
    /// The latest time that a wall clock shows, in milliseconds. It is at least two runs after [`WALL_START_MS`].
    pub latest_clock_ms: u64,
}

impl Limits {
    /// The faults of the [extreme](super::extremes) scenarios: all that stay within these limits.
    pub fn allowed<X: Workload>(&self) -> Allowed<X> {
        Allowed { pause_ms: self.pause_ms, ..Allowed::within(self.run_ms) }
    }

    /// The greatest sum of a wall clock's jumps ahead, in milliseconds. The clock also advances by itself, and twice
    /// the length of a run leaves room for that even if it runs fast.
    fn ahead_ms(&self) -> i64 {
        (self.latest_clock_ms - 2 * self.run_ms) as i64 - WALL_START_MS
    }
}

/// A workload whose schedules a [`ScheduleBuilder`] builds.
pub trait Limited: Workload<Extra = ()> {
    /// The limits of every run.
    const LIMITS: Limits;

    /// How much of [`Limits::load`] a request uses up, such as the number of ids that it asks for.
    fn load(ask: &Self::Ask) -> u64;
}

/// The part of a node's limits that the schedule has used so far.
#[derive(Clone, Default)]
struct Used {
    requests: u64,
    load: u64,
    crashes: u64,
    /// The sum of all jumps of the wall clock.
    offset_ms: i64,
    /// The sum of the jumps ahead. Only these count for the limit, because shrinking may remove the jumps back.
    ahead_ms: i64,
}

/// The state of the network during the whole run.
#[derive(Clone, Copy)]
enum Network {
    Healthy,
    Down,
    DuplicatingAndReordering,
    RandomFaults,
}

/// A schedule that is being built. Whatever would go beyond a limit is made smaller, or left out.
///
/// It has a time, which begins at zero. Requests and faults happen at that time, and [`wait`](ScheduleBuilder::wait) moves it
/// on.
pub struct ScheduleBuilder<'a, X: Limited> {
    /// Where everything random about the schedule comes from.
    pub random: &'a mut Random,
    /// The node that most things happen to.
    pub node: NodeId,
    /// Whether each crash loses all unsynced writes. The report of a failure sums up such crashes in one line.
    pub loses_all: bool,
    now_ms: u64,
    used: Vec<Used>,
    entries: Vec<Entry<X::Ask>>,
}

impl<'a, X: Limited> ScheduleBuilder<'a, X> {
    /// An empty schedule for this many nodes. It is mostly about the first node or the last.
    pub fn new(random: &'a mut Random, nodes: usize) -> Self {
        let any_index = random.random_range(0..nodes);
        let node = NodeId::new(random.pick(&[0, nodes - 1, any_index]));
        ScheduleBuilder {
            random,
            node,
            loses_all: false,
            now_ms: 0,
            used: vec![Used::default(); nodes],
            entries: Vec::new(),
        }
    }

    /// All nodes.
    pub fn nodes(&self) -> Vec<NodeId> {
        (0..self.used.len()).map(NodeId::new).collect()
    }

    /// All nodes but [`node`](ScheduleBuilder::node).
    pub fn others(&self) -> Vec<NodeId> {
        self.nodes().into_iter().filter(|other| *other != self.node).collect()
    }

    /// Lets time pass.
    pub fn wait(&mut self, ms: u64) {
        self.now_ms = (self.now_ms + ms).min(X::LIMITS.run_ms - FINISH_MS);
    }

    /// How much of its [load](Limits::load) a node has left.
    pub fn load_left(&self, node: NodeId) -> u64 {
        X::LIMITS.load - self.used[node.index()].load
    }

    /// Sends a request to a node now. Returns `false` if the request is left out.
    pub fn ask(&mut self, node: NodeId, ask: X::Ask) -> bool {
        let fits = self.admit(node, &ask, 1) == 1;
        self.entries.extend(fits.then_some(Entry::Ask { node, ask, at_ms: self.now_ms }));
        fits
    }

    /// Asks the [node](ScheduleBuilder::node) this many times, and waits for the last of these requests.
    pub fn ask_repeatedly(&mut self, ask: X::Ask, times: u64, every_ms: u64) {
        let in_time = (X::LIMITS.run_ms - FINISH_MS - self.now_ms).checked_div(every_ms).unwrap_or(times);
        let times = self.admit(self.node, &ask, times.min(in_time));
        if times > 0 {
            let act = Act::Ask { ask, times, every_ms };
            self.entries.push(Entry::Aimed(Aimed { at_ms: self.now_ms, who: Who::Node(self.node), act }));
            self.wait((times - 1) * every_ms);
        }
    }

    /// How many of these requests stay within the limits of the node. They are counted as used.
    fn admit(&mut self, node: NodeId, ask: &X::Ask, times: u64) -> u64 {
        let load = X::load(ask);
        let affordable = self.load_left(node).checked_div(load).unwrap_or(times);
        let used = &mut self.used[node.index()];
        let times = times.min(affordable).min(X::LIMITS.requests - used.requests);
        used.load += times * load;
        used.requests += times;
        times
    }

    /// A node crashes at that point, and keeps a random part of its unsynced writes.
    pub fn crash_keeping_any(&mut self, node: NodeId, when: When, back_after_ms: Option<u64>) {
        // Each pair is a weight and a value. The weights are heuristics, on which the runs of released tokens depend.
        let kept_writes = self.random.weighted(&[(3, 1), (2, 2), (1, 3)]);
        let keep = self.random.weighted(&[
            (2, Keep::Nothing),
            (1, Keep::Everything),
            (1, Keep::First(kept_writes)),
            (2, Keep::FirstThenTorn(0)),
            (1, Keep::FirstThenTorn(kept_writes)),
        ]);
        self.crash_keeping(node, when, back_after_ms, if self.loses_all { Keep::Nothing } else { keep });
    }

    /// A node crashes at that point, and keeps this part of its unsynced writes.
    pub fn crash_keeping(&mut self, node: NodeId, when: When, back_after_ms: Option<u64>, keep: Keep) {
        if self.used[node.index()].crashes < X::LIMITS.crashes {
            self.used[node.index()].crashes += 1;
            self.fault(Fault::Crash { node, when, back_after_ms, keep });
        }
    }

    /// These nodes crash, and time passes until they are back. Meanwhile their wall clocks jump by `jump_ms`.
    pub fn crash_and_restart(&mut self, nodes: &[NodeId], down_ms: u64, jump_ms: i64) {
        // At one instant, faults come before requests. So the requests so far need an instant of their own.
        self.wait(1);
        for node in nodes {
            self.crash_keeping_any(*node, When::At(self.now_ms), Some(down_ms.max(1)));
            self.jump_clock(*node, jump_ms);
        }
        self.wait(down_ms.max(1));
    }

    /// The wall clock of a node jumps now, at most to 0 or to the latest time.
    pub fn jump_clock(&mut self, node: NodeId, by_ms: i64) {
        let used = &mut self.used[node.index()];
        let shown_ms = WALL_START_MS + self.now_ms as i64 + used.offset_ms;
        let by_ms = by_ms.clamp(-shown_ms, X::LIMITS.ahead_ms() - used.ahead_ms);
        used.offset_ms += by_ms;
        used.ahead_ms += by_ms.max(0);
        match (by_ms, self.now_ms) {
            (0, _) => {}
            (_, 0) => self.fault(Fault::Offset { node, by_ms }),
            (_, at_ms) => self.fault(Fault::Jump { node, at_ms, by_ms }),
        }
    }

    /// The sum of the jumps back of the [node](ScheduleBuilder::node)'s wall clock, in milliseconds. Jumps ahead don't reduce
    /// it.
    pub fn behind_ms(&self) -> i64 {
        let Used { ahead_ms, offset_ms, .. } = self.used[self.node.index()];
        ahead_ms - offset_ms
    }

    /// The wall clock of the node stops now, for this long.
    pub fn freeze_clock_for(&mut self, for_ms: u64) {
        self.fault(Fault::Freeze { node: self.node, span: Span::new(self.now_ms, self.now_ms + for_ms) });
    }

    /// Adds a fault that no limit applies to.
    pub fn fault(&mut self, fault: Fault) {
        self.entries.push(fault.into());
    }

    /// The time that the schedule has reached, in milliseconds.
    pub fn now_ms(&self) -> u64 {
        self.now_ms
    }

    /// Ends the schedule: every node gets the `last` request, and the network may have been bad all along.
    pub fn finish(mut self, last: X::Ask) -> Schedule<X> {
        let nodes = self.used.len();
        let heal_ms = self.now_ms + 2;
        self.now_ms += 1;
        for node in self.nodes() {
            self.ask(node, last.clone());
        }
        let networks = [Network::Healthy, Network::Down, Network::DuplicatingAndReordering, Network::RandomFaults];
        let faults = match self.random.pick(&networks) {
            _ if nodes == 1 => Vec::new(),
            Network::Healthy => Vec::new(),
            Network::Down => vec![Fault::Lossy { percent: 100, span: Span::new(0, heal_ms) }],
            Network::DuplicatingAndReordering => {
                let span = Span::new(0, heal_ms);
                vec![Fault::Duplicating { percent: 50, span }, Fault::Jittery { up_to_ms: heal_ms / 2, span }]
            }
            Network::RandomFaults => Swarm::of(nodes, &Kind::NETWORK, heal_ms).draw(self.random),
        };
        self.entries.extend(faults.into_iter().map(Entry::Fault));
        Schedule::<X> { setup: Run::of(nodes, heal_ms, heal_ms + 1), entries: self.entries }
    }
}

#[cfg(test)]
mod tests;
