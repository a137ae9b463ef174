//! The general random scenario: requests for ids, with random disturbances (faults, idle time, load) between them.
//!
//! A [`Mix`] lists the disturbances that a check allows. Each run uses only a random subset of them, as in swarm
//! testing, because one kind of fault can hide the effect of another.

use std::iter::repeat_n;

use harness::exercise::Draw;
use harness::simulation::at;
use rand::RngExt;
use sim::{Pick, Random};

use super::super::contract::MAX_NODES;
use super::boundaries::SMALL_BLOCK_SIZES;
use super::disturbances::Disturbance::{self, *};
use super::script::{MAX_JUMP_MS, ONE_ID, Schedule, ScheduleBuilder, ScriptExt};

/// The settings of one random scenario.
pub struct Mix {
    /// The numbers of nodes, which the runs take in turn.
    cluster_sizes: &'static [usize],
    /// The disturbance that is enabled in every run.
    always: Disturbance,
    /// The disturbances that a run may enable, as pairs of a maximum weight and a disturbance.
    optional: &'static [(usize, Disturbance)],
}

const MOSTLY_SMALL_CLUSTERS: &[usize] = &[2, 3, 1, 5, 2, 3, 1, MAX_NODES, 2, 4, 3];

/// In most of these, the index of the last node just needs another bit or decimal digit, or is the largest possible.
const LARGE_CLUSTERS: &[usize] = &[2, 3, 5, 9, 11, 17, MAX_NODES, 4, MAX_NODES, 16, MAX_NODES, 8];

/// No node or clock fails. Finds late answers, and ids that repeat within a millisecond.
pub const NO_FAULTS: Mix = Mix {
    cluster_sizes: MOSTLY_SMALL_CLUSTERS,
    always: RequestEverywhere,
    optional: &[(1, ManyRequests), (1, Idle), (1, SwitchNode)],
};

/// Many nodes hand out ids side by side. Finds ids that have too little room for the index of their node.
pub const ACROSS_NODES: Mix =
    Mix { cluster_sizes: LARGE_CLUSTERS, always: RequestEverywhere, optional: &[(1, SwitchNode), (1, ManyRequests)] };

/// Wall clocks jump and stop. Finds nodes that rely on their clock to advance.
pub const CLOCK_FAULTS: Mix = Mix {
    cluster_sizes: MOSTLY_SMALL_CLUSTERS,
    always: ClockBack,
    optional: &[(1, ClockBack), (1, ClockAhead), (1, ClockStops), (1, RequestEverywhere), (1, ManyRequests), (1, Idle)],
};

/// Nodes crash between handlers and within them. Finds nodes that hand out an id before its reservation is synced.
pub const CRASHES: Mix = Mix {
    cluster_sizes: MOSTLY_SMALL_CLUSTERS,
    always: Restart,
    optional: &[
        (1, Restart),
        (2, CrashInHandler),
        (1, RequestEverywhere),
        (1, ManyRequests),
        (1, Idle),
        (1, SwitchNode),
    ],
};

/// Crashes meet wrong clocks. Finds nodes that trust their clock at boot.
pub const ALL_FAULTS: Mix = Mix {
    cluster_sizes: MOSTLY_SMALL_CLUSTERS,
    always: RestartEarlier,
    optional: &[
        (1, Restart),
        (1, CrashInHandler),
        (1, ClockBack),
        (2, ClockAhead),
        (1, ClockStops),
        (1, RequestEverywhere),
        (1, ManyRequests),
        (1, Idle),
    ],
};

/// The nodes' clocks and numbers of restarts drift apart. Finds ids that are distinct only while nodes are in step.
pub const DIVERGENCE: Mix = Mix {
    cluster_sizes: LARGE_CLUSTERS,
    always: RequestEverywhere,
    optional: &[
        (1, RequestEverywhere),
        (2, SwitchNode),
        (1, Restart),
        (1, RestartEarlier),
        (1, ClockBack),
        (1, ClockAhead),
    ],
};

/// Peers are down, and clocks are behind. Finds nodes that wait for a peer or for their clock before they answer.
pub const REASONS_TO_WAIT: Mix = Mix {
    cluster_sizes: MOSTLY_SMALL_CLUSTERS,
    always: OthersCrash,
    optional: &[(1, Restart), (1, ClockBack), (1, ClockStops), (1, RequestEverywhere), (1, ManyRequests)],
};

impl Mix {
    /// Draws a run of some rounds. A round has a disturbance, mostly a small request, and perhaps a short pause.
    pub fn schedule(&self, draw: &mut Draw) -> Schedule {
        let nodes = draw.case(self.cluster_sizes);
        let rounds = draw.random.random_range(3..=20);
        let mut script = ScheduleBuilder::new(&mut draw.random, nodes);
        let enabled = self.enable_some(script.random);
        if enabled.contains(&ClockAhead) && script.random.random_bool(0.5) {
            skew_clocks(&mut script);
        }
        let block_size = script.random.pick(SMALL_BLOCK_SIZES);
        for round in 0..rounds {
            if round > 0 || script.random.random_bool(0.3) {
                script.random.pick(&enabled).add_to(&mut script);
            }
            let few = script.random.random_range(2..10);
            // Each pair is a weight and a value. A count of 0 makes no request, so two disturbances follow each other.
            let count = script.random.weighted(&[(2, 0), (4, 1), (2, few), (1, block_size), (1, block_size + 1)]);
            let pause_ms = script.random.weighted(&[(3, 0), (2, 1), (1, 12)]);
            script.request_ids(script.node, count);
            script.wait(pause_ms);
        }
        script.finish(ONE_ID)
    }

    /// The disturbances of one run. Each unit of weight is kept or dropped separately, so the weights vary too.
    fn enable_some(&self, random: &mut Random) -> Vec<Disturbance> {
        const KEEP_PROBABILITY: f64 = 0.6;
        let candidates = self.optional.iter().flat_map(|&(weight, disturbance)| repeat_n(disturbance, weight));
        candidates.filter(|_| random.random_bool(KEEP_PROBABILITY)).chain([self.always]).collect()
    }
}

/// All clocks differ slightly from the beginning, around the right time or a very wrong one. Some also drift.
fn skew_clocks(script: &mut ScheduleBuilder<'_>) {
    const DECADES_MS: i64 = 1_800_000_000_000;
    const ONE_PERCENT_PPM: i32 = 10_000;
    let common_offset_ms =
        script.random.weighted(&[(2, 0), (1, -MAX_JUMP_MS / 2), (1, DECADES_MS), (1, MAX_JUMP_MS / 2)]);
    for node in script.nodes() {
        let skew_ms = script.random.random_range(-2..=2);
        let ppm = script.random.weighted(&[(2, 0), (1, -ONE_PERCENT_PPM), (1, ONE_PERCENT_PPM)]);
        script.jump_clock(node, common_offset_ms + skew_ms);
        if ppm != 0 {
            script.fault(at(0).drift_clock(node, ppm));
        }
    }
}
