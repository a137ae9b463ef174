//! Scenarios in which nodes crash permanently. If one survivor delivers a message, all survivors must.
//!
//! The builder shuffles its nodes, draws from each range that it is given, and loses packets from a given time up to
//! its current one.
//!
//! The terms *message* and *packet* are defined in `causal_broadcast/mod.rs`.

use harness::exercise::Draw;
use harness::simulation::at;
use sim::{Fault, Span, When};

use super::super::contract::{MAX_DELAY_MS, MAX_NODES, MAX_REQUESTS, WAIT_MS};
use super::super::rules::faults::PACKET_MS;
use super::builder::{BroadcastBuilder, DELIVERED_MS, Schedule, Stream};

/// An origin crashes in its first broadcast. The schedules go through the moments between two sends, for 3 to 6 nodes.
/// For each size, it also crashes just before its own delivery. Finds broadcasts that no survivor completes.
pub fn halfway(draw: &mut Draw) -> Schedule {
    let cases: Vec<_> = (3..=6).flat_map(|nodes| (2..=nodes as u32).map(move |nth| (nodes, nth))).collect();
    let (nodes, nth) = draw.case(&cases);
    let mut builder = BroadcastBuilder::with_nodes(draw, nodes..=nodes);
    let origin = builder.nodes[0];
    builder.broadcast(origin);
    // A broadcast takes `nodes - 1` sends, so the number after them stands for the delivery.
    builder.fault(at(0).crash_when(
        origin,
        if nth as usize == nodes { When::BeforeOutput(1) } else { When::BeforeSend(nth) },
        None,
    ));
    builder.wait_ms(WAIT_MS..=WAIT_MS);
    builder.finish()
}

/// An origin reaches one node and crashes. That node may reach only one other node before it crashes too, and so on.
/// The last of them may be cut off for long. Or the packets of a crashed node arrive much later. Finds nodes that pass
/// on only what they got from the origin itself.
pub fn crashing_relays(draw: &mut Draw) -> Schedule {
    #[derive(Clone, Copy)]
    enum Ending {
        HolderCutOff,
        LatePackets,
        AnotherCrash,
        NoFurtherFault,
    }
    use Ending::*;

    // Large clusters are expensive to simulate, so they are rare and get neither of the long endings.
    let is_large = draw.index % 8 == 7;
    let sizes = if is_large { 9..=18 } else { 3..=6 };
    let mut builder = BroadcastBuilder::with_nodes(draw, sizes);
    let nodes = builder.nodes.clone();
    let warm_up_requests = 4;
    let warm_up_pause_ms = 0..=3_000;
    builder.warm_up(warm_up_requests, warm_up_pause_ms);
    let from_ms = builder.now_ms;
    // Two nodes must survive: one that has the message, and one that lacks it.
    let crashes = builder.random_in(1..=(nodes.len() as u64 - 2).min(3)) as usize;
    for hop in 0..crashes {
        let times = builder.random_in(u64::from(hop == 0)..=2);
        (0..times).for_each(|_| builder.broadcast(nodes[hop]));
        // The origin sends at once, but a relay may take up to `REPAIR_MS` to pass the message on.
        builder.wait_ms(if hop == 0 { 1..=30 } else { 20..=1_050 });
        builder.lose_packets_since(&[nodes[hop]], &nodes[hop + 2..], from_ms);
        builder.fault(at(builder.now_ms).crash(nodes[hop]));
    }
    let holder = nodes[crashes];
    match builder.one_of(&[HolderCutOff, LatePackets, AnotherCrash, NoFurtherFault]) {
        HolderCutOff if !is_large => {
            // This outlasts a timeout of a minute if the cluster is small enough for so long a run.
            builder.wait_ms(if nodes.len() == 3 { 62_000..=75_000 } else { 2_000..=12_000 });
            builder.lose_packets_since(&[holder], &nodes[crashes + 1..], from_ms);
        }
        LatePackets if !is_large => {
            let by_ms = builder.random_in(1_000..=MAX_DELAY_MS - PACKET_MS);
            let span = Span::new(from_ms, builder.now_ms);
            builder.fault(Fault::SlowLink { from: nodes[crashes - 1], to: holder, by_ms, span });
        }
        // The node that would be asked to help may be gone too.
        AnotherCrash if nodes.len() > crashes + 2 => builder.fault(at(from_ms).crash(nodes[crashes + 1])),
        _ => {}
    }
    builder.heal_and_finish()
}

/// All nodes but one have long had a message when its origin crashes. Finds nodes that drop a message once a majority
/// has it.
pub fn left_out(draw: &mut Draw) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, 5..=7);
    let nodes = builder.nodes.clone();
    let left_out = nodes[0];
    let origin = nodes[1];
    builder.broadcast(origin);
    // Longer than `REPAIR_MS`, so all nodes that the origin can reach have the message.
    builder.wait_ms(1_100..=1_500);
    builder.fault(at(builder.now_ms).crash(origin));
    builder.lose_packets_since(&nodes[1..], &[left_out], 0);
    builder.finish()
}

/// One of many nodes misses a message whose origin crashes, and a message of a survivor. Mostly all other nodes have
/// crashed. If they have not, the straggler is the last node. Finds retries that are used up by crashed nodes, or never
/// reach the last node.
pub fn straggler(draw: &mut Draw) -> Schedule {
    let have_others_crashed = draw.index % 4 != 3;
    let mut builder = BroadcastBuilder::with_nodes(draw, 17..=MAX_NODES);
    let mut nodes = builder.nodes.clone();
    if have_others_crashed {
        nodes[3..].iter().for_each(|node| builder.fault(at(1).crash(*node)));
    } else {
        nodes.sort_unstable_by(|one, other| other.cmp(one));
    }
    let straggler = nodes[0];
    let crashing_origin = nodes[1];
    let surviving_origin = nodes[2];
    builder.broadcast(crashing_origin);
    builder.broadcast(surviving_origin);
    // Longer than `REPAIR_MS`, so all nodes that the origins can reach have both messages.
    builder.wait_ms(1_100..=1_500);
    builder.fault(at(builder.now_ms).crash(crashing_origin));
    builder.lose_packets_since(&nodes[1..], &[straggler], 0);
    builder.finish()
}

/// A node misses hundreds of messages of two origins that answer each other. One of these crashes in the end. Finds
/// repairs that take too many rounds.
pub fn backlog(draw: &mut Draw) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, 3..=3);
    let nodes = builder.nodes.clone();
    let busy_origin = nodes[0];
    let other_origin = nodes[1];
    let listener = nodes[2];
    let other_requests = 40;
    let listener_requests = 3;
    // Together the streams have `MAX_REQUESTS` requests. They overlap, and end before the wait below does.
    builder.stream(busy_origin, Stream { times: MAX_REQUESTS - other_requests - listener_requests, every_ms: 1 });
    builder.stream(other_origin, Stream { times: other_requests, every_ms: 28 });
    builder.stream(listener, Stream { times: listener_requests, every_ms: 300 });
    builder.wait_ms(1_200..=2_500);
    builder.lose_packets_since(&[busy_origin, other_origin], &[listener], 0);
    builder.fault(at(builder.now_ms).crash(busy_origin));
    builder.finish()
}

/// A node owes hundreds of messages to a crashed node, for nearly as long as a run may last. Finds retries whose number
/// of packets grows with the backlog.
pub fn backlog_for_a_crashed_node(draw: &mut Draw) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, 2..=2);
    builder.fault(at(1).crash(builder.nodes[1]));
    builder.stream(builder.nodes[0], Stream { times: 500, every_ms: 1 });
    // `finish` adds about two seconds, and the run must stay within `MAX_RUN_MS`.
    builder.wait_ms(95_000..=97_000);
    builder.finish()
}

/// Many nodes answer each other in turn, and a listener misses it all. Each of them crashes after its turn, except for
/// the last. That node alone has to pass on the messages of all origins. Finds repairs that need a round for each
/// crashed origin.
pub fn last_witness(draw: &mut Draw) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, 19..=MAX_NODES);
    let nodes = builder.nodes.clone();
    let listener = nodes[0];
    let witness = nodes[1];
    for speaker in &nodes[2..] {
        builder.broadcast(*speaker);
        builder.wait_ms(DELIVERED_MS..=30);
        builder.fault(at(builder.now_ms).crash(*speaker));
    }
    builder.broadcast(witness);
    builder.wait_ms(DELIVERED_MS..=300);
    builder.lose_packets_since(&nodes[1..], &[listener], 0);
    builder.finish()
}
