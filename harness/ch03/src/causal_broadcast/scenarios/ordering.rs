//! Scenarios in which a message arrives before its causes. A *question* is a message, and an *answer* is one whose
//! origin has delivered the question first. The *listener* is the node that gets them in the wrong order.
//!
//! The builder shuffles its nodes, draws from each range that it is given, and loses packets from a given time up to
//! its current one.
//!
//! The terms *message* and *packet* are defined in `causal_broadcast/mod.rs`.

use harness::exercise::Draw;
use harness::simulation::{at, message};
use rand::RngExt;
use sim::{Fault, Span};

use super::super::contract::{MAX_NODES, MAX_REQUESTS};
use super::super::rules::faults::PACKET_MS;
use super::builder::{BroadcastBuilder, DELIVERED_MS, MAX_SMALL_NODES, Schedule, Stream};

/// An origin has a few messages, and its first packet to one node is slow. Finds nodes that deliver an origin's
/// messages in the order of their arrival.
pub fn overtaken(draw: &mut Draw) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, 2..=3);
    let from = builder.nodes[0];
    let to = builder.nodes[1];
    // The delay outlasts the three requests, which are at most 40 ms apart.
    builder.fault(at(0).delay(message(from, to, 1), 150));
    for _ in 0..3 {
        builder.broadcast(from);
        builder.wait_ms(DELIVERED_MS..=40);
    }
    builder.finish()
}

/// Several nodes answer each other, and their packets reach a listener late or never, each in its own way. Finds nodes
/// that deliver an answer before its question.
pub fn chain(draw: &mut Draw) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, 3..=6);
    let warm_up_pause_ms = 30..=1_500;
    builder.warm_up(4, warm_up_pause_ms);
    let speakers = builder.nodes.len().min(5) - 1;
    answer_each_other(builder, speakers)
}

/// A short [`chain`] among many nodes, in which the last node asks the question. Finds vector clocks that ignore the
/// last nodes.
pub fn crowd(draw: &mut Draw) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, 18..=MAX_NODES);
    builder.nodes.sort_unstable();
    builder.nodes[1..].reverse();
    let speakers = 2;
    answer_each_other(builder, speakers)
}

/// The first node listens, and the next `speakers` nodes speak. The link to the listener is always faulty for the
/// second node, which begins, and never for the third, which speaks last.
fn answer_each_other(mut builder: BroadcastBuilder, speakers: usize) -> Schedule {
    #[derive(Clone, Copy)]
    enum Link {
        Down,
        Slow,
        Healthy,
    }

    let nodes = builder.nodes.clone();
    let from_ms = builder.now_ms;
    let listener = builder.nodes[0];
    let first_speaker = nodes[1];
    let last_speaker = nodes[2];
    let mut speakers = nodes[1..=speakers].to_vec();
    speakers[1..].rotate_left(1);
    for speaker in speakers.iter().cycle().take(speakers.len() + builder.random_in(0..=2) as usize) {
        let times = if nodes.len() > MAX_SMALL_NODES { 1 } else { builder.random_in(1..=2) };
        (0..times).for_each(|_| builder.broadcast(*speaker));
        builder.wait_ms(PACKET_MS + 1..=30);
    }
    builder.broadcast(listener);
    builder.wait_ms(30..=300);
    for from in speakers.into_iter().filter(|speaker| *speaker != last_speaker) {
        let healthy_weight = if from == first_speaker { 0 } else { 1 };
        match builder.weighted(&[(1, Link::Down), (2, Link::Slow), (healthy_weight, Link::Healthy)]) {
            Link::Down => builder.lose_packets_since(&[from], &[listener], from_ms),
            Link::Slow => {
                let by_ms = builder.random_in(40..=200);
                let span = Span::new(from_ms, from_ms + builder.random_in(1..=50));
                builder.fault(Fault::SlowLink { from, to: listener, by_ms, span });
            }
            Link::Healthy => {}
        }
    }
    builder.finish()
}

/// A listener gets an answer, and for a long time can't get the question. It has bystanders to talk to. The two nodes
/// that know the question may crash. Finds nodes that stop waiting for a cause, or hold up unrelated messages behind
/// it.
pub fn stuck(draw: &mut Draw) -> Schedule {
    // In one run of four, the wait outlasts a timeout of a minute. Which run matters only to replay tokens.
    let is_long = draw.index % 4 == 2;
    let crash_probability = 0.5;
    lacks_the_question(draw, is_long, crash_probability)
}

/// As [`stuck`], for a few seconds and without crashes. Finds nodes that deliver a message before its cause, or hold up
/// unrelated messages behind it.
pub fn held_back(draw: &mut Draw) -> Schedule {
    let is_long = false;
    let crash_probability = 0.0;
    lacks_the_question(draw, is_long, crash_probability)
}

/// `crash_probability` is the probability of each crash.
fn lacks_the_question(draw: &mut Draw, is_long: bool, crash_probability: f64) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, if is_long { 4..=4 } else { 4..=6 });
    let nodes = builder.nodes.clone();
    let asker = nodes[0];
    let answerer = nodes[1];
    let listener = nodes[2];
    let rest = &nodes[2..];
    let warm_up_pause_ms = 30..=600;
    builder.warm_up(3, warm_up_pause_ms);
    let from_ms = builder.now_ms;
    builder.broadcast(asker);
    builder.wait_ms(DELIVERED_MS..=60);
    builder.lose_packets_since(&[answerer], &[listener], from_ms);
    builder.broadcast(answerer);
    // The link to the listener is open only for this moment: enough for the answer, but hardly for a repair.
    builder.wait_ms(1..=16);
    let closed_ms = builder.now_ms;
    for node in [asker, answerer] {
        if builder.random.random_bool(crash_probability) {
            builder.fault(at(closed_ms).crash(node));
        }
    }
    builder.broadcast_among(rest, 4);
    builder.wait_ms(if is_long { 62_000..=65_000 } else { 0..=2_000 });
    builder.broadcast_among(rest, 2);
    builder.wait_ms(30..=100);
    // Only the packets that the answerer sent with its answer have got through to the listener.
    builder.lose_packets_since(&[asker], rest, from_ms);
    builder.lose_packets_since(&[answerer], &rest[1..], from_ms);
    builder.lose_packets_since(&[answerer], &[listener], closed_ms);
    builder.heal_and_finish()
}

/// Hundreds of answers, made at one instant, wait for one question. Finds queues that overflow, or are drained only in
/// part.
pub fn burst(draw: &mut Draw) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, 3..=3);
    let from = builder.nodes[0];
    let answerer = builder.nodes[1];
    let to = builder.nodes[2];
    builder.broadcast(from);
    // The question arrives after the answers, which are requested within 30 ms and take at most 25 ms more.
    builder.fault(at(0).delay_link_for(from, to, 70, 20));
    builder.wait_ms(DELIVERED_MS..=30);
    builder.stream(answerer, Stream { times: MAX_REQUESTS - 1, every_ms: 0 });
    builder.finish()
}

/// Two nodes answer each other for a long time. At first, their whole conversation waits at a listener for one
/// question. Then the listener hears one of them late, while it holds a message that it can never deliver. Finds queues
/// that need more passes than the node makes.
pub fn lag(draw: &mut Draw) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, 4..=4);
    let asker = builder.nodes[0];
    let speaker = builder.nodes[1];
    let answerer = builder.nodes[2];
    let listener = builder.nodes[3];
    builder.broadcast(asker);
    // The question arrives just after the conversation below, which starts within 15 ms and lasts 45 × 4 ms.
    builder.fault(at(0).delay_link_for(asker, listener, 210, 20));
    builder.wait_ms(PACKET_MS + 1..=15);
    [speaker, answerer].into_iter().for_each(|node| builder.stream(node, Stream { times: 45, every_ms: 4 }));
    builder.wait_ms(800..=1_000);

    // The asker's next message reaches nobody, and the one after it only the listener, which can never deliver it.
    for missed in [&[speaker, answerer, listener][..], &[speaker, answerer]] {
        builder.broadcast(asker);
        builder.now_ms += 20;
        builder.lose_packets_since(&[asker], missed, builder.now_ms - 20);
    }
    builder.fault(at(builder.now_ms).crash(asker));

    // The span covers both streams, which last 10,800 ms. The delay is longer than their intervals, so the listener
    // keeps getting answers whose questions are still on the way.
    let span = Span::new(builder.now_ms, builder.now_ms + 11_000);
    builder.fault(Fault::SlowLink { from: speaker, to: listener, by_ms: 110, span });
    builder.stream(speaker, Stream { times: 180, every_ms: 60 });
    builder.wait_ms(DELIVERED_MS..=60);
    builder.stream(answerer, Stream { times: 240, every_ms: 45 });
    builder.now_ms = span.until_ms;
    builder.finish()
}
