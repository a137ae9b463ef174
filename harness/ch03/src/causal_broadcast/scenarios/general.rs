//! Scenarios without faults, with random faults, and with duplicates.
//!
//! The builder shuffles its nodes, draws from each range that it is given, and loses packets from a given time up to
//! its current one.
//!
//! The terms *message* and *packet* are defined in `causal_broadcast/mod.rs`.

use harness::exercise::Draw;
use harness::simulation::{at, message};
use rand::RngExt;
use sim::swarm::Kind;
use sim::{Swarm, When};

use super::super::contract::{MAX_DELAY_MS, MAX_NODES, MAX_REQUESTS};
use super::super::rules::faults::PACKET_MS;
use super::builder::{BroadcastBuilder, Schedule, Stream};

/// No faults. A small cluster is sometimes silent for a minute. Finds slow deliveries, and heartbeats that exceed the
/// budget of packets.
pub fn fault_free(draw: &mut Draw) -> Schedule {
    let sizes = draw.case(&[3..=4, 5..=8, 2..=2, 1..=1, 17..=MAX_NODES, 2..=5, 9..=12]);
    let mut builder = BroadcastBuilder::with_nodes(draw, sizes);
    builder.wait_ms(0..=300);
    builder.broadcast_anywhere(1);
    builder.wait_ms(if builder.nodes.len() <= 4 { 60_000..=65_000 } else { 0..=3_000 });
    builder.broadcast_anywhere(9);
    builder.finish()
}

/// Any network faults during a conversation, and sometimes crashes. Finds mistakes that need a combination of faults.
pub fn bad_links_and_crashes(draw: &mut Draw) -> Schedule {
    let crash_probability = 0.4;
    any_faults(draw, crash_probability)
}

/// Any network faults during a conversation. Finds nodes that rely on a reliable, ordered network.
pub fn bad_links(draw: &mut Draw) -> Schedule {
    let crash_probability = 0.0;
    any_faults(draw, crash_probability)
}

/// `crash_probability` is the share of the runs in which nodes crash.
fn any_faults(draw: &mut Draw, crash_probability: f64) -> Schedule {
    #[derive(Clone, Copy)]
    enum CrashPoint {
        AtAnyTime,
        BeforeSend,
        BeforeDelivery,
    }
    use CrashPoint::*;

    let mut builder = BroadcastBuilder::with_nodes(draw, 2..=6);
    builder.broadcast_anywhere(12);
    builder.wait_ms(100..=500);
    for fault in Swarm::of(builder.nodes.len(), &Kind::NETWORK, builder.now_ms).draw(builder.random) {
        builder.fault(fault);
    }
    if builder.random.random_bool(0.4) {
        let percent = builder.random_in(20..=70) as u8;
        builder.fault(at(0).lose_messages_for(percent, builder.now_ms));
    }
    let crashes = if builder.random.random_bool(crash_probability) { builder.random_in(1..=3) as usize } else { 0 };
    for node in builder.nodes.clone().into_iter().take(crashes) {
        let when = match builder.one_of(&[AtAnyTime, BeforeSend, BeforeDelivery]) {
            AtAnyTime => When::At(builder.random_in(1..=builder.now_ms)),
            BeforeSend => When::BeforeSend(builder.random_in(1..=25) as u32),
            BeforeDelivery => When::BeforeOutput(builder.random_in(1..=10) as u32),
        };
        builder.fault(at(0).crash_when(node, when, None));
    }
    builder.heal_and_finish()
}

/// Packets come again: soon, or when all nodes have long been done with them. Finds old duplicates that count as new.
pub fn duplicates(draw: &mut Draw) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, 2..=4);
    builder.broadcast_anywhere(8);
    builder.wait_ms(30..=400);
    if builder.random.random_bool(0.5) {
        builder.fault(at(0).duplicate_messages_for(60, builder.now_ms));
    }
    let min_delay_ms = 50;
    repeat_early_packets(&mut builder, min_delay_ms);
    builder.heal();
    builder.wait_ms(0..=10_000);
    builder.broadcast_anywhere(3);
    builder.finish()
}

/// Duplicates one of the first packets on each link, `min_ms` or more later.
fn repeat_early_packets(builder: &mut BroadcastBuilder, min_ms: u64) {
    let nodes = builder.nodes.clone();
    // The copy must arrive within `MAX_DELAY_MS`, so this leaves a margin for the usual latency.
    let latest_ms = MAX_DELAY_MS - 3 * PACKET_MS;
    for (&from, &to) in nodes.iter().flat_map(|from| nodes.iter().map(move |to| (from, to))).filter(|(a, b)| a != b) {
        let after_ms =
            if builder.random.random_bool(0.4) { latest_ms } else { builder.random_in(min_ms..=min_ms + 3_000) };
        let nth = builder.random_in(1..=3) as u32;
        builder.fault(at(0).duplicate(message(from, to, nth), after_ms));
    }
}

/// One of two nodes gets nearly all the requests that a run may have, and the other misses them. In one run it gets the
/// early ones, and their packets come again when it has caught up. Finds fixed-size windows of sequence numbers.
pub fn max_requests(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives index 0 only to the promise that a message is delivered once.
    let has_duplicates = draw.index == 0;
    let mut builder = BroadcastBuilder::with_nodes(draw, 2..=2);
    let nodes = builder.nodes.clone();
    let origin = nodes[0];
    let receiver = nodes[1];
    builder.stream(origin, Stream { times: MAX_REQUESTS - 20, every_ms: 2 });
    if has_duplicates {
        builder.stream(receiver, Stream { times: 20, every_ms: 100 });
        // The loss below ends after at most 2,300 ms, and the repair may take 1,000 ms more.
        let min_delay_ms = 3_400;
        repeat_early_packets(&mut builder, min_delay_ms);
    }
    builder.wait_ms(2_000..=2_300);
    // In 600 ms, about 300 messages get through: more than a byte can count.
    builder.lose_packets_since(&[origin], &[receiver], if has_duplicates { 600 } else { 0 });
    builder.finish()
}
