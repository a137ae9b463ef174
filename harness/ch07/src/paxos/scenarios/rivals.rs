//! Paxos scenarios with competing proposers: several nodes are asked, each for a different value.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Entry;
use harness::simulation::at;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::swarm::Kind;
use sim::wait::Wait;
use sim::{Fault, Pick, Span, Swarm};

use super::super::contract::{DECISION_MS, MESSAGE_MS, Value};
use super::{
    Entries, FAULTY, FAULTY_MS, START_MS, Schedule, propose, random_cluster, schedule, shortened, with_max_latency,
    with_values,
};

/// The longest time between two requests that are meant to compete.
pub const MAX_GAP_MS: u64 = 60;

/// The first of the values to ask for. 0 is a value like any other, and so is one that needs all 32 bits.
fn first_value(draw: &mut Draw) -> u32 {
    // The first runs have small values, which are easier to read in a counterexample.
    let is_large = draw.index % 4 == 3 && draw.index > 10;
    let nonzero = if is_large { 4_000_000_007 } else { 7 };
    if draw.random.random_bool(0.3) { 0 } else { nonzero }
}

/// Asks these nodes one after another, each for a different value, at most `within_ms` apart.
pub fn requests(draw: &mut Draw, nodes: &[NodeId], within_ms: u64) -> Entries {
    let mut at_ms = START_MS;
    let first = first_value(draw);
    let mut ask = |(node, value): (&NodeId, u32)| {
        let entry = propose(*node, Value(value), at_ms);
        at_ms += draw.random.random_range(0..=within_ms);
        entry
    };
    nodes.iter().zip(first..).map(&mut ask).collect()
}

/// Nodes are asked together, or one after another, during faults of these kinds.
///
/// It looks for two different decisions.
pub fn asked_together(draw: &mut Draw, kinds: &[Kind]) -> Schedule {
    let nodes = random_cluster(draw);
    let asked = &nodes[..draw.random.random_range(2..=nodes.len())];
    let mut entries = requests(draw, asked, MAX_GAP_MS);
    let faults = Swarm::of(nodes.len(), kinds, FAULTY_MS / 2).draw(&mut draw.random);
    entries.extend(faults.into_iter().map(Entry::Fault));
    shortened(schedule(nodes.len(), FAULTY_MS, entries))
}

/// A node on each side of a partition is asked, and the one in the minority again when the partition is over. Each
/// part lasts until an answer is due, so that even the slowest correct code sends messages and decides.
///
/// It looks for a proposer that prefers its own value to one that was accepted.
pub fn both_sides(draw: &mut Draw) -> Schedule {
    let nodes = random_cluster(draw);
    let (few, many) = nodes.split_at((nodes.len() - 1) / 2);
    let asked = [
        propose(many[0], Value(7), START_MS),
        propose(few[0], Value(8), START_MS),
        propose(few[0], Value(9), DECISION_MS + 1),
    ];
    schedule(nodes.len(), DECISION_MS, asked.into_iter().chain([at(0).partition_for(few, DECISION_MS)]).collect())
}

/// Nothing fails, and a second node is asked when the answer of the first is due. The two nodes change places in every
/// second run. So in one of two runs both decide, even if the code is as slow as allowed and never tries again.
///
/// It looks for a proposer that prefers its own value to one that was decided.
pub fn one_after_another(draw: &mut Draw) -> Schedule {
    let [first, second] = draw.case(&[[0, 1], [1, 0]]).map(NodeId::new);
    let entries = vec![propose(first, Value(7), START_MS), propose(second, Value(8), START_MS + DECISION_MS)];
    schedule(3, 0, entries)
}

/// The first and the last node never hear each other, and propose at the same time on a slow network. One of them may
/// have failed once before. If both can use the same ballot, they do so here.
///
/// It looks for ballots that are not unique among the nodes.
pub fn strangers(draw: &mut Draw) -> Schedule {
    let last = if draw.random.random_bool(0.7) { 4 } else { draw.random.random_range(2..4) };
    let mut pair = [0, last].map(NodeId::new);
    pair.shuffle(&mut draw.random);
    let [early, late] = pair;
    let has_failed = draw.random.random_bool(0.7);
    // The second request competes with the first attempt, or with a retry after the partition that ends at 100 ms.
    let late_ms = draw.random.random_range(if has_failed { 110..=300 } else { 10..=50 });
    let deaf = |from, to| Fault::OneWay { from: vec![from], to: vec![to], span: FAULTY };
    let mut entries = vec![propose(early, Value(7), START_MS), propose(late, Value(8), late_ms)];
    entries.extend([deaf(early, late), deaf(late, early)].map(Entry::Fault));
    if has_failed {
        entries.push(at(0).isolate_for(early, 100));
    }
    with_max_latency(shortened(schedule(last + 1, FAULTY_MS, entries)))
}

/// A node that can reach a bare majority is asked. Then the same or another node is asked, with a different majority,
/// which often overlaps the previous one as little as possible. The change comes at any moment of an attempt, and
/// messages in flight still arrive.
///
/// It looks for a proposer that adopts the wrong one of several accepted values.
pub fn moving_majorities(draw: &mut Draw, kinds: &[Kind]) -> Schedule {
    let mut nodes = random_cluster(draw);
    let mut entries = Entries::new();
    let mut at_ms = START_MS;
    let majority = nodes.len() / 2 + 1;
    let first = first_value(draw);
    for value in first..first + draw.random.random_range(3..=5) {
        if draw.random.random_bool(0.6) {
            // The nodes outside the previous majority come first.
            nodes[..majority].shuffle(&mut draw.random);
            nodes.rotate_left(majority);
        } else {
            nodes.shuffle(&mut draw.random);
        }
        let side = nodes[..majority].to_vec();
        let max_ms = draw.random.pick(&[20, 40, 150]);
        let until_ms = at_ms + draw.random.random_range(5..=max_ms);
        entries.push(propose(draw.random.pick(&side), Value(value), at_ms));
        entries.push(Fault::Partition { side, span: Span::new(at_ms, until_ms) }.into());
        at_ms = until_ms;
    }
    let faults = Swarm { most: 2, ..Swarm::of(nodes.len(), kinds, at_ms) }.draw(&mut draw.random);
    entries.extend(faults.into_iter().map(Entry::Fault));
    shortened(schedule(nodes.len(), at_ms, entries))
}

/// Nodes are asked at nearly the same time, without faults. Messages take the maximum time, or two nodes are so close
/// that each hears of the other before any other node does.
///
/// It looks for a livelock, in which proposers keep outbidding each other.
pub fn duel(draw: &mut Draw) -> Schedule {
    let scenario = draw.case::<fn(&mut Draw) -> _>(&[duel_of_all, duel_of_neighbours]);
    scenario(draw)
}

/// All nodes are asked. Messages take the maximum time, or any time up to it.
fn duel_of_all(draw: &mut Draw) -> Schedule {
    // `duel` comes here in its even runs, and every second of those has a fixed latency. Run 8 is one of them, so there
    // only the nodes' own choices can break the tie. Tokens depend on the number.
    const SIMULTANEOUS_RUN: u64 = 8;
    let max_gap_ms = if draw.index == SIMULTANEOUS_RUN { 0 } else { 20 };
    let has_fixed_latency = draw.index.is_multiple_of(4);
    let nodes = random_cluster(draw);
    let mut schedule = schedule(nodes.len(), 0, requests(draw, &nodes, max_gap_ms));
    schedule.setup.latency_us = (1_000, 1_000 * MESSAGE_MS);
    if has_fixed_latency { with_max_latency(schedule) } else { schedule }
}

/// Two nodes are asked, which are near each other and far from the rest.
fn duel_of_neighbours(draw: &mut Draw) -> Schedule {
    // Together with the latency of up to 2 ms, this stays below `MESSAGE_MS`, so the system counts as stable.
    const DISTANCE_US: u64 = 20_000;
    let max_gap_ms = 40;
    let nodes = random_cluster(draw);
    let (near, far) = nodes.split_at(2);
    let mut schedule = schedule(nodes.len(), 0, requests(draw, near, max_gap_ms));
    schedule.setup.latency_us = (1_000, 2_000);
    let pairs = near.iter().flat_map(|near| far.iter().map(move |far| (*near, *far)));
    schedule.setup.longer_us =
        pairs.flat_map(|(near, far)| [(near, far, DISTANCE_US), (far, near, DISTANCE_US)]).collect();
    schedule
}

/// All five nodes are asked, evenly spread over the time after which one of them tries again. Messages are as slow as
/// they may be.
///
/// It looks for a fixed timer that is so short that each proposer interrupts the one before it, forever.
pub fn evenly_staggered(draw: &mut Draw, waits_in: &dyn Fn(&Schedule) -> Vec<Wait>) -> Schedule {
    const NODES: usize = 5;
    let mut cases = draw.cases();
    let goes_up = cases.next(&[true, false]);
    // If ballots come from the clock or from a counter, each rival has to hear the one before it, or has to be later.
    let lead_ms = cases.next(&[0, 1]);
    let first = NodeId::new(0);
    let alone = vec![propose(first, Value(0), START_MS), at(0).isolate_for(first, DECISION_MS)];
    let mut trial = with_max_latency(schedule(NODES, DECISION_MS, alone));
    trial.setup.end_ms = DECISION_MS;
    let retries = waits_in(&trial).into_iter().filter(|wait| (wait.node, wait.from_ms) == (first, START_MS));
    let apart_ms = retries.map(|wait| wait.for_ms).max().unwrap_or(0).min(DECISION_MS) / NODES as u64 + lead_ms;
    let request = |place: usize| {
        (START_MS + place as u64 * apart_ms, NodeId::new(if goes_up { place } else { NODES - 1 - place }))
    };
    with_max_latency(schedule(NODES, 0, with_values((0..NODES).map(request).collect(), &mut draw.random)))
}
