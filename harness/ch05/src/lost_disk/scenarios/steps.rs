//! Writes a schedule as a sequence of steps of equal length. The requests and faults of a step begin together.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::variety::any_network;
use harness::simulation::{At, ClusterBuilder};
use sim::Pick;

use crate::lost_disk::contract::{MAX_RUN_MS, Operation, PROMPT_MS, RECOVERY_MS, Request, RequestId};
use crate::lost_disk::world::{MAX_ROUND_TRIP_MS, MIN_ROUND_TRIP_MS, Recovering};

pub type Schedule = harness::processes::Schedule<Recovering>;

/// A step in which every correct design finishes a request or a recovery.
pub const LONG_STEP_MS: u64 = 100 + if PROMPT_MS > RECOVERY_MS { PROMPT_MS } else { RECOVERY_MS };

/// A step in which most designs retry once.
pub const MEDIUM_STEP_MS: u64 = 3 * MAX_ROUND_TRIP_MS;

/// Several such steps pass before a design retries. That finds those which drop all answers at each retry.
pub const SHORT_STEP_MS: u64 = 15;

pub const STEPS_MS: [u64; 3] = [MEDIUM_STEP_MS, SHORT_STEP_MS, LONG_STEP_MS];

/// How long a node is down after a crash.
pub const DOWN_MS: u64 = 1;

/// How long after the start of a step its requests come. A node that crashes in that step is up again by then.
pub const REQUEST_DELAY_MS: u64 = DOWN_MS + 1;

/// A schedule that is being written.
pub struct Steps<'a> {
    pub cluster: ClusterBuilder<'a, Recovering>,
    /// When the current step begins.
    pub now_ms: u64,
    pub step_ms: u64,
    requests: u32,
    writes: u32,
}

impl<'a> Steps<'a> {
    /// A cluster of this size, with its nodes in a random order.
    pub fn new(draw: &'a mut Draw, size: usize, step_ms: u64) -> Self {
        let cluster = ClusterBuilder::of_any_size(&mut draw.random, size..=size, MAX_ROUND_TRIP_MS);
        Steps { cluster, now_ms: step_ms.min(100), step_ms, requests: 0, writes: 0 }
    }

    /// The verbs for what begins with the current step.
    pub fn now(&mut self) -> At<'_, Recovering> {
        self.cluster.timeline.at_ms(self.now_ms)
    }

    /// Ends the current step.
    pub fn wait(&mut self) -> &mut Self {
        self.now_ms += self.step_ms;
        self
    }

    pub fn ask(&mut self, node: NodeId, operation: Operation) -> &mut Self {
        const CLIENTS: u32 = 3;
        let id = RequestId { client: (1 + self.requests % CLIENTS) as u16, number: 1 + self.requests / CLIENTS };
        self.requests += 1;
        self.cluster.timeline.at_ms(self.now_ms + REQUEST_DELAY_MS).ask(node, Request { id, operation });
        self
    }

    pub fn read(&mut self, node: NodeId) -> &mut Self {
        self.ask(node, Operation::Read)
    }

    /// Writes a value that no earlier call has written.
    pub fn write(&mut self, node: NodeId) -> &mut Self {
        self.writes += 1;
        self.ask(node, Operation::Write(self.writes))
    }

    pub fn lose_disk_briefly(&mut self, node: NodeId) -> &mut Self {
        self.now().lose_disk_for(node, DOWN_MS);
        self
    }

    /// The node crashes, and restarts with its disk.
    pub fn crash_briefly(&mut self, node: NodeId) -> &mut Self {
        self.now().crash_for(node, DOWN_MS);
        self
    }

    /// All wall clocks stand still for the whole run. Finds names and leases that depend on them.
    pub fn freeze_clocks(&mut self) {
        for node in &self.cluster.nodes {
            self.cluster.timeline.at_ms(0).freeze_clock_for(*node, MAX_RUN_MS);
        }
    }

    /// These nodes are partitioned from the others for this many steps.
    pub fn partition_for_steps(&mut self, side: &[NodeId], steps: u64) -> &mut Self {
        let mut side = side.to_vec();
        side.sort();
        self.cluster.timeline.at_ms(self.now_ms).partition_for(&side, steps * self.step_ms);
        self
    }

    /// What is sent to the node in the current step arrives this many steps later.
    pub fn delay_incoming_by_steps(&mut self, node: NodeId, steps: u64) -> &mut Self {
        self.cluster.timeline.at_ms(self.now_ms).delay_incoming_for(node, steps * self.step_ms, self.step_ms);
        self
    }

    /// Lets a node do this many rounds of what it begins in the current step, and goes on to the step in which it
    /// begins the next round. Each answer is delayed by a step, so this does not depend on the timers of a design.
    pub fn pass_rounds(&mut self, node: NodeId, rounds: u64) -> &mut Self {
        if rounds > 0 {
            self.cluster.timeline.at_ms(self.now_ms).delay_incoming_for(node, self.step_ms, rounds * self.step_ms);
        }
        self.now_ms += rounds * self.step_ms;
        self
    }

    /// Takes a step in which the node is asked to read, and reaches only a smallest majority.
    pub fn read_in_a_majority(&mut self, node: NodeId) -> &mut Self {
        let (_, minority) = self.cluster.majority_with(node);
        self.partition_for_steps(&minority, 1).read(node).wait()
    }

    /// Ends the faults, and goes on until every deadline has passed. Long steps get any network. The others get one
    /// that is fast enough for several rounds in a step.
    pub fn end(mut self) -> Schedule {
        const FAST_US: (u64, u64) = (500, 1_000);
        const USUAL_US: (u64, u64) = (1_000, 10_000);
        const SLOW_US: (u64, u64) = (1_000, 1_000 * MAX_ROUND_TRIP_MS / 2);
        self.now().end_faults();
        let mut schedule = self.cluster.timeline.end_at_ms(self.now_ms + 2 * LONG_STEP_MS);
        let random = self.cluster.random;
        schedule.setup.latency_us = if self.step_ms < MEDIUM_STEP_MS { FAST_US } else { USUAL_US };
        if self.step_ms >= LONG_STEP_MS {
            schedule.setup.latency_us = random.pick(&[FAST_US, USUAL_US, SLOW_US]);
            schedule.setup.extra = random.weighted(&[(3, MAX_ROUND_TRIP_MS), (1, MIN_ROUND_TRIP_MS)]);
        }
        schedule.setup = any_network(schedule.setup, random);
        schedule
    }
}
