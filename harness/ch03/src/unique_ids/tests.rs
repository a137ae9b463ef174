//! Tests that the monitors accept and reject the right ids, and that the scenarios stay within the contract's limits.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{Act, Aimed, Entry, Fact, Monitor, Schedule, Who};
use harness::simulation::n;
use sim::{Fault, Seed, WALL_START_US};

use super::contract::*;
use super::rules::monitors::{Disjoint, Rising};
use super::scenarios::boundaries::{self, full_blocks, special_times};
use super::scenarios::disturbances::Disturbance;
use super::scenarios::{bursts, long_runs, mixed};
use super::world::Generating;

/// Whether the monitor accepts these answers, each of which is a node and the ids that it hands out.
fn accepts(mut monitor: impl Monitor<Generating>, answers: &[(NodeId, &[u64])]) -> bool {
    answers.iter().all(|(node, ids)| monitor.see(*node, &Fact::Output(Ids(ids.to_vec()))).is_ok())
}

#[test]
fn two_nodes_are_disjoint_exactly_if_they_share_no_id() {
    // Tries all pairs of subsets of six ids, as bit masks. The ids come in descending order, and those of n1 in two
    // answers, because the rule must not rely on the other promises.
    let ids = |bits: u64| (0..6).rev().filter(|id| bits >> id & 1 == 1).collect::<Vec<u64>>();
    for (one, other) in (0..64).flat_map(|one| (0..64).map(move |other| (one, other))) {
        let answers = [(n(1), &ids(one & 0b101010)[..]), (n(1), &ids(one & 0b010101)), (n(2), &ids(other))];
        assert_eq!(accepts(Disjoint::default(), &answers), one & other == 0, "{answers:?}");
    }
}

#[test]
fn ids_must_rise_within_a_node_and_not_across_nodes() {
    assert!(accepts(Rising::default(), &[(n(1), &[0, 7]), (n(2), &[1]), (n(1), &[]), (n(1), &[u64::MAX])]));
    assert!(!accepts(Rising::default(), &[(n(1), &[3, 3])]));
    assert!(!accepts(Rising::default(), &[(n(1), &[1, 7]), (n(1), &[]), (n(1), &[5, 9])]));
}

/// How far a schedule takes one node towards each limit of the contract.
#[derive(Clone, Default)]
struct Usage {
    requests: u64,
    ids: u64,
    crashes: u64,
    latest_clock_ms: u64,
    run_ms: u64,
    cluster_size: u64,
}

impl Usage {
    fn add_requests(&mut self, request: &Generate, times: u64) {
        assert!((1..=MAX_COUNT).contains(&request.count));
        self.requests += times;
        self.ids += times * request.count;
    }
}

fn usage_by_node(schedule: &Schedule<Generating>) -> Vec<Usage> {
    let nodes = schedule.setup.nodes;
    let run_ms = schedule.setup.end_ms;
    // A clock may run fast by one percent.
    let latest_clock_ms = WALL_START_US / 1_000 + run_ms * 101 / 100;
    let mut usage = vec![Usage { latest_clock_ms, run_ms, cluster_size: nodes as u64, ..Usage::default() }; nodes];
    for entry in &schedule.entries {
        match entry {
            Entry::Ask { node, ask, .. } => usage[node.index()].add_requests(ask, 1),
            // A request that is repeated `times` times.
            Entry::Aimed(Aimed { who: Who::Node(node), act: Act::Ask { ask, times, .. }, .. }) => {
                usage[node.index()].add_requests(ask, *times);
            }
            Entry::Fault(Fault::Crash { node, .. }) => usage[node.index()].crashes += 1,
            Entry::Fault(Fault::Jump { node, by_ms, .. } | Fault::Offset { node, by_ms }) => {
                // Only jumps ahead count, because shrinking may remove the jumps back.
                usage[node.index()].latest_clock_ms += u64::try_from(*by_ms).unwrap_or(0);
            }
            _ => {}
        }
    }
    usage
}

#[test]
fn the_schedules_reach_every_limit_and_go_beyond_none() {
    let generators: &[fn(&mut Draw) -> Schedule<Generating>] = &[
        |draw| mixed::DIVERGENCE.schedule(draw),
        |draw| mixed::REASONS_TO_WAIT.schedule(draw),
        |draw| mixed::ALL_FAULTS.schedule(draw),
        |draw| full_blocks(draw, Disturbance::RestartEarlier),
        |draw| special_times(draw, Disturbance::Restart),
        boundaries::end_of_reserved_time,
        boundaries::huge_jumps_back,
        bursts::max_requests,
        bursts::max_ids,
        bursts::max_nodes,
        long_runs::many_boots,
        long_runs::steady_requests,
        long_runs::all_ids_at_once,
        long_runs::frozen_clock,
        long_runs::crash_in_a_rare_boot,
        long_runs::crash_in_a_rare_request,
        long_runs::carries,
        long_runs::full_counters,
        long_runs::frequent_crashes,
    ];
    let mut usages = Vec::new();
    for (seed, generator) in (0..).zip(generators) {
        for index in 0..240 {
            let random = Seed::new(seed).part("run", index).stream("schedule");
            usages.extend(usage_by_node(&generator(&mut Draw { index, random })));
        }
    }
    // A limit counts as reached within 0.01 %, because scenarios may stop just short of it.
    let assert_reaches = |limit: u64, quantity: fn(&Usage) -> u64| {
        let max = usages.iter().map(quantity).max().unwrap_or(0);
        assert!((limit - limit / 10_000..=limit).contains(&max), "{max} for a limit of {limit}");
    };
    assert_reaches(MAX_REQUESTS, |usage| usage.requests);
    assert_reaches(MAX_IDS, |usage| usage.ids);
    assert_reaches(MAX_CRASHES, |usage| usage.crashes);
    assert_reaches(LATEST_CLOCK_MS, |usage| usage.latest_clock_ms);
    assert_reaches(MAX_RUN_MS, |usage| usage.run_ms);
    assert_reaches(MAX_NODES as u64, |usage| usage.cluster_size);
}
