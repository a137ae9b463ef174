//! Fully random runs of Bracha's broadcast: the cluster, the requests, the lies and the faults are drawn independently.
//!
//! A cluster has 3f + 1 nodes, of which up to f (`faults`) are liars. In each run, some messages and lies come
//! `late_ms` late.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Entry;
use harness::processes::variety::wrong_clocks;
use harness::simulation::{at, message, n};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{Fault, Pick, Random, Span};

use super::building_blocks::{
    Entries, FAULTS_END_MS, Load, MAX_DELAY_MS, Run, STABLE_FROM_MS, Schedule, any_cluster, correct_nodes, first_liar,
    liars, request_at, requests, with_slow_network,
};
use super::lies::{RIVAL, VALUE, full_support};
use crate::byzantine_broadcast::contract::{Ask, Broadcast, Message, Value};
use crate::byzantine_broadcast::world::Action;

/// A value for a broadcast.
#[derive(Clone, Copy)]
struct Claim {
    broadcast: Broadcast,
    value: Value,
}

/// Any cluster, any lies and any faults, with a few requests. Finds mistakes that no other scenario aims at.
pub fn any_lies(draw: &mut Draw) -> Schedule {
    random_schedule(draw, Load::Light)
}

/// A random schedule. A heavy load is expensive and has few runs, so with it everything else is at its worst.
pub(super) fn random_schedule(draw: &mut Draw, load: Load) -> Schedule {
    const ALL_LIARS_PROBABILITY: f64 = 0.85;
    const SLOW_NETWORK_PROBABILITY: f64 = 0.4;
    const LATENESS_MS: [(u32, u64); 5] = [(2, 0), (1, 100), (1, 2_000), (1, 70_000), (1, MAX_DELAY_MS)];
    // Large clusters drop most of their requests below, except in every seventh run.
    let keeps_all_requests = draw.index.is_multiple_of(7);
    let is_worst = load == Load::Heavy;
    let faults = if is_worst { 1 } else { draw.random.weighted(&[(1, 0), (6, 1), (3, 2), (1, 3), (1, 4)]) };
    let mut run = any_cluster(&mut draw.random, faults);
    let liar_count = if is_worst || draw.random.random_bool(ALL_LIARS_PROBABILITY) { faults } else { faults / 2 };
    run.extra.truncate(liar_count);
    let mut entries = requests(draw, &run, load);
    let random = &mut draw.random;
    // A broadcast is expensive in a large cluster.
    if faults > 1 && !keeps_all_requests {
        entries.truncate(usize::from(random.random_bool(0.2)));
    }

    let nodes = correct_nodes(&run);
    let late_ms = if is_worst { MAX_DELAY_MS } else { random.weighted(&LATENESS_MS) };
    let origin = random.pick(&nodes);
    let victim = random.pick(&nodes);
    entries.extend(request_and_lies(random, &run, origin, victim, late_ms, load));

    let delays = delay_faults(random, &nodes, victim, late_ms, is_worst);
    let is_slow = random.random_bool(SLOW_NETWORK_PROBABILITY);
    run.heal_ms = if is_slow || !delays.is_empty() { STABLE_FROM_MS + late_ms } else { 0 };
    run.end_ms += late_ms;
    entries.extend(delays.into_iter().map(Entry::Fault));
    let schedule = Schedule { setup: run, entries };
    if is_slow { with_slow_network(schedule, draw) } else { schedule }
}

/// One more request at `origin`, and all lies of the run. Some of them are about that request.
fn request_and_lies(
    random: &mut Random,
    run: &Run,
    origin: NodeId,
    victim: NodeId,
    late_ms: u64,
    load: Load,
) -> Entries {
    const FLOOD_PROBABILITY: f64 = 0.06;
    const HONEST_BROADCAST_PROBABILITY: f64 = 0.4;
    // These numbers are far above the usual ones of `requests`, and the next number is still below `u32::MAX`.
    let request = Ask { number: random.random_range(1 << 31..u32::MAX - 1), value: Value(random.random()) };
    let broadcast = request.broadcast(origin);
    let at_ms = random_time_ms(random, late_ms);
    let mut entries = vec![request_at(at_ms, origin, request)];
    let Some(&liar) = liars(run).first() else { return entries };
    if load == Load::Heavy {
        entries.push(request_at(FAULTS_END_MS + late_ms, origin, Ask { number: request.number + 1, ..request }));
        for at_ms in [5, FAULTS_END_MS + late_ms] {
            entries.extend(full_support(run, Broadcast { origin: liar, number: 1 }, &[VALUE], at_ms));
        }
    } else {
        entries.extend(attacks(random, run, Claim { broadcast, value: request.value }, late_ms));
    }
    if random.random_bool(FLOOD_PROBABILITY) {
        let made_up_votes = Action::Babble { to: vec![victim], about: broadcast, origin: liar, times: 40 };
        entries.push(Entry::Ask { node: liar, ask: made_up_votes, at_ms: at_ms + random.random_range(0..20) });
    }
    // An honest broadcast of a liar must not suffer from what the liar has left unfinished.
    if run.nodes == 4 && random.random_bool(HONEST_BROADCAST_PROBABILITY) {
        entries.extend(full_support(run, Broadcast { origin: liar, number: u32::MAX - 1 }, &[RIVAL], FAULTS_END_MS));
    }
    entries
}

/// A moment of a run: mostly at its start, sometimes during its faults, and sometimes `late_ms` after them.
fn random_time_ms(random: &mut Random, late_ms: u64) -> u64 {
    let early_ms = random.random_range(5..40);
    let any_ms = random.random_range(5..FAULTS_END_MS);
    random.weighted(&[(4, early_ms), (1, any_ms), (1, FAULTS_END_MS + late_ms)])
}

/// Liars attack up to two broadcasts: their own, requested ones, or made-up ones. They may repeat it all much later.
fn attacks(random: &mut Random, run: &Run, requested: Claim, late_ms: u64) -> Entries {
    const REPEAT_PROBABILITY: f64 = 0.3;
    /// Small numbers, extremes, and numbers that equal 1 if they are cut to 8 or 16 bits.
    const NUMBERS: [(u32, u32); 6] = [(2, 1), (2, 2), (1, 0), (1, 257), (1, 65_537), (1, u32::MAX)];
    let liar = random.pick(liars(run));
    let mut entries = Vec::new();
    for _ in 0..random.weighted(&[(1, 0), (3, 1), (2, 2)]) {
        let number = random.weighted(&NUMBERS);
        let any_value = Value(random.random());
        let value = random.pick(&[Value(0), Value(u32::MAX), requested.value, any_value]);
        let claim_for = |origin| Claim { broadcast: Broadcast { origin, number }, value };
        let alias_of_the_liar = NodeId::new(256 + liar.index());
        let false_origin = random.pick(&[requested.broadcast.origin, n(run.nodes + 1), alias_of_the_liar]);
        let claim = random.weighted(&[(5, claim_for(liar)), (2, requested), (1, claim_for(false_origin))]);
        entries.extend(attack(random, run, claim, late_ms));
    }
    if random.random_bool(REPEAT_PROBABILITY) {
        for entry in entries.clone() {
            let Entry::Ask { node, ask, .. } = entry else { continue };
            entries.push(Entry::Ask { node, ask, at_ms: FAULTS_END_MS + late_ms });
        }
    }
    entries
}

/// Liars send each kind of message for a value to some nodes, so that the votes end just above or below a threshold.
/// The other nodes, or all nodes, may get messages for a value that differs in one bit.
fn attack(random: &mut Random, run: &Run, Claim { broadcast, value }: Claim, late_ms: u64) -> Entries {
    const RESHUFFLE_PROBABILITY: f64 = 0.15;
    const ABSTENTION_PROBABILITY: f64 = 0.1;
    let mut nodes = correct_nodes(run);
    let f = run.nodes / 3;
    let all = nodes.len();
    let rival = Value(value.0 ^ random.pick(&[1, 1 << 8, 1 << 16, 1 << 31]));
    // How many nodes get each kind of message, with weights.
    let init_counts = vec![(1, f), (3, f + 1), (1, 2 * f), (1, all)];
    let echo_counts = vec![(1, 0), (1, 1), (2, f), (1, f + 1), (1, all)];
    let ready_counts = vec![(1, 0), (2, 1), (1, f), (1, f + 1), (1, all)];
    let equivocates = random.random_bool(0.5);
    let pairs = Message::all(broadcast, value).into_iter().zip(Message::all(broadcast, rival));
    let mut entries = Vec::new();
    for ((message, rival_message), counts) in pairs.zip([init_counts, echo_counts, ready_counts]) {
        let is_init = matches!(message, Message::Init(..));
        if is_init || random.random_bool(RESHUFFLE_PROBABILITY) {
            nodes.shuffle(random);
        }
        let count = random.weighted(&counts);
        let (receivers, others) = nodes.split_at(count);
        let rival_receivers =
            if equivocates { random.weighted(&[(3, others), (1, &nodes[..]), (1, &[][..])]) } else { &[] };
        for (message, receivers) in [(message, receivers), (rival_message, rival_receivers)] {
            let at_ms = random_time_ms(random, late_ms);
            let senders = liars(run).iter().skip(usize::from(random.random_bool(ABSTENTION_PROBABILITY)));
            // One `Init` in a false name is enough, so besides the origin only the first liar sends one.
            for &node in senders.filter(|liar| !is_init || **liar == broadcast.origin || **liar == first_liar(run)) {
                let lie = |&to| Entry::Ask { node, ask: Action::Lie(to, vec![message]), at_ms };
                entries.extend(receivers.iter().map(lie));
            }
        }
    }
    entries
}

/// Faults that make one node hear things `late_ms` late: some of its messages, or duplicates of its first messages.
/// Wall clocks may be wrong too. In the worst case all of these happen, and the node's first broadcasts are not
/// delayed.
fn delay_faults(random: &mut Random, nodes: &[NodeId], to: NodeId, late_ms: u64, is_worst: bool) -> Vec<Fault> {
    let mut others = Vec::from_iter(nodes.iter().copied().filter(|node| *node != to));
    let mut faults = Vec::new();
    others.shuffle(random);
    if is_worst || random.random_bool(0.2) {
        let again = |from| (1..=5).map(move |nth| at(0).duplicate(message(from, to, nth), late_ms));
        faults.extend(others.iter().copied().flat_map(again));
    }
    if late_ms > 0 && (is_worst || random.random_bool(0.5)) {
        let count = if is_worst { 1 } else { random.weighted(&[(2, 1), (1, 2), (1, nodes.len())]) };
        // A heavy load is requested in the first 15 ms, so it has had time to be delivered by 140 ms.
        let from_ms = if is_worst { 140 } else { random.weighted(&[(2, 0), (1, 25)]) };
        let span = Span::new(from_ms, FAULTS_END_MS);
        faults.extend(others.iter().take(count).map(|&from| Fault::SlowLink { from, to, by_ms: late_ms, span }));
    }
    if is_worst || random.random_bool(0.2) {
        let jumps_at_ms = [20, 35, 150, FAULTS_END_MS];
        faults.extend(wrong_clocks(nodes, &jumps_at_ms, random));
    }
    faults
}
