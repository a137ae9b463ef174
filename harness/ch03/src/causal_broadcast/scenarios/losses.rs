//! Scenarios in which packets are lost. Retries must repair that within `REPAIR_MS`, and within a budget of packets.
//!
//! The builder shuffles its nodes, draws from each range that it is given, and loses packets from a given time up to
//! its current one.
//!
//! The terms *message* and *packet* are defined in `causal_broadcast/mod.rs`.

use harness::exercise::Draw;
use harness::simulation::at;
use rand::RngExt;
use sim::{Fault, Span};

use super::super::contract::{MAX_NODES, REPAIR_MS};
use super::builder::{BroadcastBuilder, DELIVERED_MS, Schedule, Stream};

/// The packets of the last request are lost, and the fault ends at once. So the deadline for the repair counts from
/// about the time of the request. Finds a first retry that comes too late.
pub fn brief_loss(draw: &mut Draw) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, 2..=5);
    let nodes = builder.nodes.clone();
    let origin = nodes[0];
    let warm_up_pause_ms = 0..=5_000;
    builder.warm_up(3, warm_up_pause_ms);
    let from_ms = builder.now_ms;
    let last = builder.random_in(1..=nodes.len() as u64 - 1) as usize;
    builder.broadcast(origin);
    // A node may hold a packet back for 15 ms and still meet `WAIT_MS`. The longer loss hits that packet too.
    builder.now_ms += builder.one_of(&[1, 16]);
    builder.lose_packets_since(&[origin], &nodes[1..=last], from_ms);
    builder.finish()
}

/// A partition outlasts every timeout and every limit on retries. Each node begins its retries at another time. Finds
/// nodes that give up.
pub fn long_partition(draw: &mut Draw) -> Schedule {
    let is_longest = draw.index.is_multiple_of(3);
    let mut builder = BroadcastBuilder::with_nodes(draw, if is_longest { 2..=3 } else { 2..=5 });
    let nodes = builder.nodes.clone();
    let (side, others) = nodes.split_at(builder.random_in(1..=nodes.len() as u64 - 1) as usize);
    builder.broadcast_anywhere(2);
    let from_ms = builder.now_ms;
    for node in &nodes {
        builder.broadcast(*node);
        builder.wait_ms(0..=700);
    }
    // The longest partition outlasts a timeout of a minute. It has few nodes, to stay within the limit on events.
    builder.wait_ms(if is_longest { 62_000..=75_000 } else { 3_000..=12_000 });
    builder.lose_packets_since(side, others, from_ms);
    if builder.random.random_bool(0.7) {
        builder.lose_packets_since(others, side, from_ms);
    }
    builder.heal_and_finish()
}

/// No packet gets through until every backoff is at its maximum. The requests are spread over a second, so that some
/// node has retried just before the fault ends. Sometimes each node has many messages, or one node has crashed. Finds
/// backoffs that grow beyond the deadline.
pub fn alone(draw: &mut Draw) -> Schedule {
    let crash_probability = 0.3;
    nothing_arrives(draw, crash_probability)
}

/// As [`alone`], without a crash. Finds backoffs that grow beyond the deadline.
pub fn unheard(draw: &mut Draw) -> Schedule {
    let crash_probability = 0.0;
    nothing_arrives(draw, crash_probability)
}

/// `crash_probability` is the share of the runs of two nodes in which one crashes.
fn nothing_arrives(draw: &mut Draw, crash_probability: f64) -> Schedule {
    // One run in four is long. Which one matters only to replay tokens.
    let is_long = draw.index % 4 == 2;
    let mut builder = BroadcastBuilder::with_nodes(draw, 2..=4);
    let nodes = builder.nodes.clone();
    for node in &nodes {
        (0..if is_long { 5 } else { 1 }).for_each(|_| builder.broadcast(*node));
        builder.now_ms += REPAIR_MS / nodes.len() as u64;
    }
    builder.wait_ms(if is_long { 15_000..=20_000 } else { 2_000..=6_000 });
    if nodes.len() == 2 && builder.random.random_bool(crash_probability) {
        builder.fault(at(2).crash(nodes[0]));
    } else {
        builder.fault(at(0).lose_messages_for(100, builder.now_ms));
    }
    builder.finish()
}

/// Two nodes broadcast once each, and all packets are lost for a minute. That uses up what the requests add to the
/// budget. Finds retries that are too frequent.
pub fn long_silence(draw: &mut Draw) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, 2..=2);
    builder.nodes.clone().into_iter().for_each(|node| builder.broadcast(node));
    builder.wait_ms(60_000..=61_000);
    builder.fault(at(0).lose_messages_for(100, builder.now_ms));
    builder.finish()
}

/// A message misses a node, and its origin may crash. Then requests keep coming for longer than the repair may take.
/// Finds retry timers that start again with each request or delivery.
pub fn busy(draw: &mut Draw) -> Schedule {
    let has_crash = draw.case(&[false, true]);
    talk_after_a_loss(draw, has_crash)
}

/// As [`busy`], without a crash. Finds retry timers that start again with each request or delivery.
pub fn steady_talk(draw: &mut Draw) -> Schedule {
    let has_crash = false;
    talk_after_a_loss(draw, has_crash)
}

fn talk_after_a_loss(draw: &mut Draw, has_crash: bool) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, 3..=3);
    let nodes = builder.nodes.clone();
    let origin = nodes[0];
    let receiver = nodes[1];
    builder.broadcast(origin);
    builder.wait_ms(DELIVERED_MS..=30);
    builder.lose_packets_since(&[origin], &[receiver], 0);
    if has_crash {
        builder.fault(at(builder.now_ms).crash(origin));
    }
    builder.heal();
    // The requests go on for 1,350 ms, which is longer than `REPAIR_MS`.
    let times = 30;
    let every_ms = 45;
    nodes.iter().for_each(|node| builder.stream(*node, Stream { times, every_ms }));
    builder.now_ms += times * every_ms;
    builder.finish()
}

/// Every node broadcasts at the same instant. When these packets have arrived, all further packets are lost. So each
/// node has messages of all origins, and hardly knows who else has them. Finds retries that cost a packet for each
/// origin.
pub fn blackout(draw: &mut Draw) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, 8..=9);
    builder.nodes.clone().into_iter().for_each(|node| builder.broadcast(node));
    let from_ms = builder.now_ms + 1;
    builder.wait_ms(5_000..=6_000);
    builder.fault(Fault::Lossy { percent: 100, span: Span::new(from_ms, builder.now_ms) });
    builder.finish()
}

/// A partition divides the largest cluster in the middle, and every node broadcasts. So each node owes messages of many
/// origins to many nodes. Finds retries that exceed the budget only in a large cluster.
pub fn halves(draw: &mut Draw) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, MAX_NODES..=MAX_NODES);
    let nodes = builder.nodes.clone();
    nodes.iter().for_each(|node| builder.broadcast(*node));
    builder.wait_ms(6_000..=6_500);
    let (side, others) = nodes.split_at(nodes.len() / 2);
    builder.lose_packets_since(side, others, 0);
    builder.lose_packets_since(others, side, 0);
    builder.finish()
}
