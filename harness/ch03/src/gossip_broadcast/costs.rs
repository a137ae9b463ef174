//! The workloads behind `costs.toml`. They are like the measurement of the last stage, but the values go to the nodes
//! in a fixed order.
//!
//! A program may rely on [`MAX_NODES`], so only our own designs are run in larger clusters, by the test
//! `large_clusters` of the chapter's solutions.

use harness::NodeId;
use harness::costs::Meter;
use harness::processes::Nodes;
use sim::What;

use super::Gossiping;
use super::contract::{Aim, Answer, Config, MAX_NODES, Request};

const DELAY_MS: u64 = 100;
const VALUES_PER_NODE: u64 = 4;
const SUBMISSIONS_MS: u64 = 2_000;
const RUN_MS: u64 = 4_000;

/// It has no factor in common with the number of nodes, so every node gets as many values.
pub(super) const ORIGIN_STEP: usize = 7;

/// What a value costs. Gossip is random, so the figures are rounded.
pub(super) struct PerValue {
    /// The messages of all nodes together.
    pub messages: f64,
    /// The messages of the node that sends most.
    busiest_messages: f64,
    /// The median time until a value is delivered at another node.
    median_ms: f64,
    /// The longest such time.
    worst_ms: f64,
}

/// What a value costs, with each aim.
pub(super) fn measure(nodes: Nodes<Gossiping>) -> Option<Vec<(&'static str, f64)>> {
    let fast = per_value(nodes, MAX_NODES, Aim::Fast, ORIGIN_STEP)?;
    let one_origin = per_value(nodes, MAX_NODES, Aim::Fast, 0)?;
    let frugal = per_value(nodes, MAX_NODES, Aim::Frugal, ORIGIN_STEP)?;
    Some(vec![
        ("fast_messages", fast.messages),
        ("fast_ms", fast.median_ms),
        ("fast_worst_ms", fast.worst_ms),
        ("busiest_messages", one_origin.busiest_messages),
        ("frugal_messages", frugal.messages),
        ("frugal_ms", frugal.median_ms),
        ("frugal_worst_ms", frugal.worst_ms),
    ])
}

/// Runs a cluster of this size. Each value is submitted `origin_step` nodes after the one before.
pub(super) fn per_value(nodes: Nodes<Gossiping>, size: usize, aim: Aim, origin_step: usize) -> Option<PerValue> {
    let values = VALUES_PER_NODE * size as u64;
    let origin = |value: u64| NodeId::new(value as usize * origin_step % size);
    let submitted_ms = |value: u64| value * SUBMISSIONS_MS / values;
    let mut world = Meter::start(nodes, vec![Config { aim }; size], DELAY_MS).world;
    // Direct mail must fit twice over, at any size.
    world.allow_messages(2 * values * size as u64);
    for value in 1..=values {
        world.input_at_ms(submitted_ms(value), origin(value), Request::Broadcast(value), None);
    }
    let mut latencies_ms = Vec::new();
    while let Some(happening) = world.next(RUN_MS) {
        if let What::Output(Answer::Delivered(value)) = happening.what
            && (1..=values).contains(&value)
            && happening.node != origin(value)
        {
            latencies_ms.push(happening.at_ms().saturating_sub(submitted_ms(value)));
        }
    }
    latencies_ms.sort_unstable();
    let sent_by = |from| world.nodes().filter(|to| *to != from).map(|to| u64::from(world.sent(from, to))).sum();
    let mean = |messages: u64| (messages as f64 / values as f64).round();
    let in_tens = |ms: u64| (ms as f64 / 10.0).round() * 10.0;
    Some(PerValue {
        messages: mean(world.counts().sent),
        busiest_messages: mean(world.nodes().map(sent_by).max()?),
        median_ms: in_tens(*latencies_ms.get(latencies_ms.len() / 2)?),
        worst_ms: in_tens(*latencies_ms.last()?),
    })
}
