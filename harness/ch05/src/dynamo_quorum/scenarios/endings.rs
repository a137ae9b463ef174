//! The endings of runs: the store gets its time for handoffs and anti-entropy, and then gets show what it holds.
//!
//! The term *home* is defined in `dynamo_quorum/mod.rs`.
//! The terms *writer* and *partner* are defined in `scenarios/mod.rs`.

use harness::NodeId;
use sim::{Fault, Pick, Span};

use super::builder::{ANSWER_MS, DynamoRun, MIN_PHASE_MS, PAIR, Schedule};
use crate::dynamo_quorum::contract::{REPAIR_MS, RUN_MS};

/// The intervals of steady requests. If each request resets the timer for repairs, a longer timer never fires.
const STEADY_INTERVALS_MS: [usize; 2] = [90, 140];

/// Ends all faults, and reads everything as soon as the repairs are due. If there is time, one more value is put.
pub fn heal_and_read(mut builder: DynamoRun<'_>) -> Schedule {
    let heal_ms = builder.now_ms;
    wait_for_repairs(&mut builder);
    builder.read_all(builder.now_ms);
    builder.advance(ANSWER_MS);
    if builder.now_ms + 2 * ANSWER_MS <= RUN_MS {
        builder.put_and_read();
        builder.advance(ANSWER_MS);
    }
    builder.finish(heal_ms)
}

/// Lets the time for the repairs pass. Requests may keep the nodes busy, or bring values to the homes early.
pub fn wait_for_repairs(builder: &mut DynamoRun<'_>) {
    #[derive(Clone, Copy)]
    enum Load {
        Reads,
        Burst,
        SteadyPuts,
        Idle,
    }
    let span = builder.advance(REPAIR_MS);
    match builder.random.weighted(&[(2, Load::Reads), (1, Load::Burst), (2, Load::SteadyPuts), (5, Load::Idle)]) {
        Load::Reads => builder.read_all(span.from_ms),
        Load::Burst => builder.burst(span),
        Load::SteadyPuts => {
            let key = builder.random_key();
            let every_ms = builder.random.pick(&STEADY_INTERVALS_MS);
            for (index, at_ms) in (span.from_ms..span.until_ms).step_by(every_ms).enumerate() {
                builder.put(builder.nodes[index % PAIR], key, None, at_ms);
            }
        }
        Load::Idle => {}
    }
    builder.reserved_requests = 0;
}

/// Lets the time for the repairs pass, while a client reads again and again: at the writer, or at a home that is
/// likely to be behind.
pub fn poll_during_repairs(builder: &mut DynamoRun<'_>) {
    let span = builder.advance(REPAIR_MS);
    let homes = builder.homes[builder.main_key];
    let home = builder.nodes.iter().copied().rfind(|node| homes.contains(node)).expect("a key has homes");
    let candidates = [(1, builder.writer()), (2, home)];
    let reader = builder.random.weighted(&candidates);
    let every_ms = builder.random.pick(&STEADY_INTERVALS_MS);
    for at_ms in (span.from_ms..span.until_ms).step_by(every_ms) {
        builder.get(reader, builder.main_key, at_ms);
    }
    builder.reserved_requests = 0;
}

/// Asks the homes in turn, as long as there is time. Each reaches only one other node, which is unlikely to hold what
/// the home lacks.
pub fn probe_homes(builder: &mut DynamoRun<'_>) {
    let nodes = builder.nodes.clone();
    let homes = builder.homes[builder.main_key];
    // The caller has just added a shortest phase, in which nodes may restart. The first partition covers that restart,
    // so that a home can't fetch again what it has lost.
    let mut from_ms = builder.now_ms - MIN_PHASE_MS + 1;
    let turns = ((RUN_MS - builder.now_ms) / ANSWER_MS) as usize;
    for &home in nodes.iter().rev().filter(|node| homes.contains(node)).take(turns) {
        let others: Vec<NodeId> = nodes.iter().copied().filter(|node| *node != home).collect();
        let idle_stand_in = nodes[PAIR..].iter().copied().rfind(|node| !homes.contains(node));
        let any = builder.random.pick(&others);
        let partner = idle_stand_in.unwrap_or_else(|| builder.random.pick(&[any, others[others.len() - 1]]));
        let at_ms = builder.advance(ANSWER_MS).from_ms;
        let span = Span::new(from_ms, builder.now_ms);
        builder.fault(Fault::Partition { side: vec![home, partner], span });
        // The remaining nodes are cut off from each other too, so that they cannot catch up meanwhile.
        for node in others.into_iter().filter(|node| *node != partner).skip(1) {
            builder.fault(Fault::Partition { side: vec![node], span });
        }
        for key in 0..builder.homes.len() {
            builder.get(home, key, at_ms);
        }
        from_ms = span.until_ms;
    }
}
