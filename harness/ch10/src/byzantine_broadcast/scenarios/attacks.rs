//! Scenarios in which the votes for a broadcast are minutes apart, perhaps with a flood of made-up votes between them.
//! They find nodes that forget a broadcast or a vote, after some time or to make room.
//!
//! A cluster has 3f + 1 nodes, of which f (`faults`) are liars.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Entry;
use harness::processes::variety::wrong_clocks;
use harness::simulation::{at, n};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{Pick, Random};

use super::building_blocks::{
    Entries, FAULTS_END_MS, MAX_DELAY_MS, Origin, Run, STABLE_FROM_MS, START_MS, Schedule, any_cluster, correct_nodes,
    first_liar, liars, request_at,
};
use super::lies::{Lie, RIVAL, VALUE, full_support, lies_about, single_out};
use crate::byzantine_broadcast::contract::{Ask, Broadcast, Value};
use crate::byzantine_broadcast::world::Action;

// The sizes of floods, in made-up values and as many made-up broadcasts. The contract allows 1,300 in a run. It also
// allows an `Init` for 330 broadcasts, and every fourth made-up one has one. The largest flood leaves a little of both
// limits for the other lies.
const SMALL_FLOOD: u64 = 80;
pub const LARGE_FLOOD: u64 = 300;
pub const LARGEST_FLOOD: u64 = 1_290;

const FLOOD_AT_MS: u64 = 100;
const CLOCK_JUMPS_AT_MS: [u64; 2] = [150, FAULTS_END_MS];

/// An [`Exclusion`] in a cluster of any size, sometimes with a small flood. Finds nodes whose votes expire.
pub fn outsider(draw: &mut Draw) -> Schedule {
    let origin = if draw.index % 4 < 2 { Origin::Liar } else { Origin::Correct };
    let flood_size = if draw.index % 5 == 1 { SMALL_FLOOD } else { 0 };
    // Large clusters are expensive, so only three runs have one. Runs 1 and 6 both have a flood, one for each kind of
    // origin. Run 8 has none.
    let many_faults = match draw.index {
        1 | 6 => Some(4),
        8 => Some(3),
        _ => None,
    };
    let few_faults = draw.random.weighted(&[(3, 1), (1, 2)]);
    Exclusion { faults: many_faults.unwrap_or(few_faults), origin, flood_size }.schedule(&mut draw.random)
}

/// An [`Exclusion`] among four nodes, with a flood of this size. Finds tables that evict real votes when they are full.
pub fn flood(draw: &mut Draw, origin: Origin, flood_size: u64) -> Schedule {
    Exclusion { faults: 1, origin, flood_size }.schedule(&mut draw.random)
}

/// The liars support two broadcasts at all nodes but one. That victim needs the vote of every correct node, and gets
/// some early and the others late. Before the second broadcast, the liars flood it.
struct Exclusion {
    faults: usize,
    origin: Origin,
    flood_size: u64,
}

impl Exclusion {
    fn schedule(self, random: &mut Random) -> Schedule {
        const LATE_SUPPORT_PROBABILITY: f64 = 0.3;
        let origin_lies = self.origin == Origin::Liar;
        // A large flood has few runs, so with it everything else is at its worst.
        let is_worst = self.flood_size > SMALL_FLOOD;
        let run = any_cluster(random, self.faults);
        let mut nodes = correct_nodes(&run);
        nodes.shuffle(random);
        let victim = nodes[nodes.len() - 1];
        let origin = if origin_lies { first_liar(&run) } else { nodes[0] };
        let late_ms =
            if is_worst { MAX_DELAY_MS } else { random.weighted(&[(1, 2_000), (1, 70_000), (2, MAX_DELAY_MS)]) };
        let [first, second] = random.pick(&[[1, 2], [2, 1], [u32::MAX, 0]]).map(|number| Broadcast { origin, number });

        let mut entries = Vec::new();
        for (broadcast, at_ms) in [(first, START_MS), (second, 200)] {
            if !origin_lies {
                entries.push(request_at(at_ms, origin, Ask { number: broadcast.number, value: Value(VALUE) }));
            }
            let value = random.pick(&[VALUE, RIVAL]);
            let to_victim =
                if is_worst { Lie::Nothing } else { random.weighted(&[(2, Lie::Nothing), (1, Lie::Init(value))]) };
            let to_others = if origin_lies { Lie::AllKinds(VALUE) } else { Lie::EchoAndReady(VALUE) };
            entries.extend(lies_about(&run, broadcast, &single_out(&run, victim, to_victim, to_others), at_ms));
            if !is_worst && random.random_bool(LATE_SUPPORT_PROBABILITY) {
                entries.extend(full_support(&run, broadcast, &[value], FAULTS_END_MS + late_ms));
            }
        }

        let at_ms = if is_worst { FLOOD_AT_MS } else { random.pick(&[0, FLOOD_AT_MS]) };
        if self.flood_size > 0 {
            let flood = Action::Babble {
                to: vec![victim],
                about: if origin_lies { second } else { first },
                origin: if is_worst { origin } else { n(run.nodes + 1) },
                // Every liar sends this flood. Together they stay within the 200 that the contract allows if f > 1.
                times: self.flood_size / self.faults.div_ceil(2) as u64,
            };
            entries.extend(liars(&run).iter().map(|&node| Entry::Ask { node, ask: flood.clone(), at_ms }));
        }
        entries.extend(self.delays(&nodes, victim, late_ms, random));
        Schedule { setup: Run { heal_ms: STABLE_FROM_MS + late_ms, end_ms: run.end_ms + late_ms, ..run }, entries }
    }

    /// Some links to the victim are slow. It may also be paused when the late votes arrive, or wall clocks may be
    /// wrong.
    fn delays(&self, nodes: &[NodeId], victim: NodeId, late_ms: u64, random: &mut Random) -> Entries {
        let pause = vec![at(late_ms).pause_for(victim, FAULTS_END_MS)];
        let clocks = wrong_clocks(nodes, &CLOCK_JUMPS_AT_MS, random);
        let slow_senders = &nodes[..random.pick(&[self.faults, 2 * self.faults - 1])];
        let slow_link = |&from| at(0).delay_link_for(from, victim, late_ms, FAULTS_END_MS);
        slow_senders.iter().map(slow_link).chain(random.pick(&[Vec::new(), pause, clocks])).map(Entry::Fault).collect()
    }
}

/// One liar or two [resume old broadcasts](resume_broadcasts). Finds nodes that vote or deliver again after a cleanup.
pub fn late_support(draw: &mut Draw) -> Schedule {
    let faults = draw.case(&[1, 2]);
    resume_broadcasts(&mut draw.random, faults, None)
}

/// One liar [resumes old broadcasts](resume_broadcasts) after a flood. Finds nodes that have evicted them to make room.
pub fn late_support_after_flood(draw: &mut Draw) -> Schedule {
    const FAULTS: usize = 1;
    /// Its 313 `Init`s and the 12 abandoned broadcasts stay within the contract's 330.
    const FLOOD_SIZE: u64 = 1_250;
    resume_broadcasts(&mut draw.random, FAULTS, Some(FLOOD_SIZE))
}

/// A liar abandons broadcasts at every stage, from one echo to delivery, and may then send a flood. Much later all
/// liars support each of these broadcasts, with the same value, or with another and then the same.
fn resume_broadcasts(random: &mut Random, faults: usize, flood_size: Option<u64>) -> Schedule {
    use Lie::{AllKinds, EchoAndReady, Init, Nothing};
    /// The lies to the first correct node, to the next f, and to the last f.
    const STAGES: [[Lie; 3]; 6] = [
        [Init(VALUE), Nothing, Nothing],
        [Init(VALUE), Init(VALUE), Nothing],
        [AllKinds(VALUE), Init(VALUE), Nothing],
        [EchoAndReady(VALUE), Nothing, Nothing],
        [Init(VALUE), Init(VALUE), Init(VALUE)],
        [EchoAndReady(VALUE), AllKinds(VALUE), AllKinds(VALUE)],
    ];
    const RESUME_MS: u64 = FAULTS_END_MS + MAX_DELAY_MS;
    let run = Run { heal_ms: STABLE_FROM_MS, ..any_cluster(random, faults) };
    let origin = first_liar(&run);
    let nodes = correct_nodes(&run);
    let mut entries = vec![
        request_at(START_MS, nodes[0], Ask { number: 1, value: Value(VALUE) }),
        request_at(RESUME_MS - 100, nodes[0], Ask { number: 2, value: Value(VALUE) }),
    ];
    let mut number = 0;
    for [to_first, to_next, to_last] in STAGES {
        let lies = [vec![to_first], vec![to_next; faults], vec![to_last; faults]].concat();
        for later_values in [&[VALUE][..], &[RIVAL, VALUE]] {
            number += 1;
            entries.extend(lies_about(&run, Broadcast { origin, number }, &lies, START_MS));
            entries.extend(full_support(&run, Broadcast { origin, number }, later_values, RESUME_MS));
        }
    }
    if let Some(times) = flood_size {
        // Broadcast 6 was abandoned at the third stage, where only the flooded node has the liar's votes.
        let flood = Action::Babble { to: vec![nodes[0]], about: Broadcast { origin, number: 6 }, origin, times };
        entries.push(Entry::Ask { node: origin, ask: flood, at_ms: FLOOD_AT_MS });
    }
    entries.extend(wrong_clocks(&nodes, &CLOCK_JUMPS_AT_MS, random).into_iter().map(Entry::Fault));
    Schedule { setup: Run { end_ms: run.end_ms + MAX_DELAY_MS, ..run }, entries }
}

/// The liars are silent, and one node's votes reach all others very late. Finds nodes that give up on a broadcast, or
/// lower their quorums, after a timeout.
pub fn straggler(draw: &mut Draw) -> Schedule {
    let faults = draw.case(&[2, 1]);
    let random = &mut draw.random;
    let run = any_cluster(random, faults);
    let nodes = correct_nodes(&run);
    let from = random.pick(&nodes[1..]);
    let ask = Action::Ask(Ask { number: 1, value: Value(10) });
    let slow = |&to| at(0).delay_link_for(from, to, MAX_DELAY_MS, FAULTS_END_MS);
    let mut entries = vec![Entry::Ask { node: nodes[0], ask, at_ms: 10 }];
    entries.extend(nodes.iter().filter(|to| **to != from).map(slow).map(Entry::Fault));
    let setup = Run { heal_ms: STABLE_FROM_MS + MAX_DELAY_MS, end_ms: run.end_ms + MAX_DELAY_MS, ..run };
    Schedule { setup, entries }
}
