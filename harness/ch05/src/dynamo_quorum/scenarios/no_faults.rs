//! Random runs of the Dynamo-style store in which nothing goes wrong. Every get must then return each acknowledged
//! value, or one that replaces it.

use harness::exercise::Draw;
use harness::simulation::n;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{Fault, Pick, Span};

use super::builder::{ANSWER_MS, DynamoRun, PAIR, Schedule};
use crate::dynamo_quorum::contract::PUTS;
use crate::dynamo_quorum::world::LATENCY_MS;

/// Gets follow a put so closely that it may not have reached every replica, and other requests come in between.
///
/// Finds read and write quorums that do not intersect, and concurrent values that overwrite each other.
pub fn fault_free(draw: &mut Draw) -> Schedule {
    const PHASES: usize = 4;
    let mut builder = DynamoRun::with_ending(draw, 2 * ANSWER_MS);
    for _ in 0..PHASES {
        if builder.left_ms() > 2 * ANSWER_MS {
            builder.put_and_read();
            let span = builder.any_span();
            builder.traffic(span);
        }
    }
    builder.reserved_requests = 0;
    builder.advance(ANSWER_MS);
    builder.read_all(builder.now_ms);
    builder.advance(ANSWER_MS);
    builder.finish_without_faults()
}

/// One node takes nearly all the puts that a run may have. Then a put replaces many of them, or all.
///
/// Finds a fixed limit on the number of siblings, or on the number of puts that a context can name.
pub fn crowded(draw: &mut Draw) -> Schedule {
    let mut builder = DynamoRun::new(draw);
    let writer = builder.writer();
    let reader = builder.random_node();
    let key = builder.main_key;
    // This many puts come after the get, so its context does not replace them.
    let unread = builder.random.weighted(&[(2, 0), (1, 1), (1, 4)]);
    for _ in 0..PUTS - 1 - unread {
        builder.put(writer, key, None, builder.now_ms);
    }
    builder.advance(ANSWER_MS);
    let after = builder.get(reader, key, builder.now_ms);
    builder.advance(ANSWER_MS);
    for _ in 0..unread {
        builder.put(writer, key, None, builder.now_ms);
    }
    let last = builder.random_node();
    builder.put(last, key, after, builder.now_ms + 1);
    builder.advance(ANSWER_MS);
    builder.get(reader, key, builder.now_ms);
    builder.get(writer, key, builder.now_ms);
    builder.advance(ANSWER_MS);
    builder.finish_without_faults()
}

/// Links change between the minimum and the maximum latency. A get waits for slow links. Meanwhile a put is
/// fast only between two nodes, so a second get can overtake it everywhere else.
///
/// Finds a get that shares the answers of an earlier get which is still in progress.
pub fn racing(draw: &mut Draw) -> Schedule {
    const RACES: usize = 10;
    let mut builder = DynamoRun::new(draw);
    for _ in 0..RACES {
        race(&mut builder);
    }
    finish_on_fast_links(builder)
}

/// The schedule, with time for the last answers. A message takes 1 ms, unless its link has been slowed down.
fn finish_on_fast_links(mut builder: DynamoRun<'_>) -> Schedule {
    const MIN_LATENCY_US: u64 = 1_000;
    let heal_ms = builder.advance(ANSWER_MS).from_ms;
    let mut schedule = builder.finish(heal_ms);
    schedule.setup.latency_us = (MIN_LATENCY_US, MIN_LATENCY_US);
    schedule.setup.longer_us.clear();
    schedule
}

/// Two gets at one node, and between them a put at another. A round trip on a fast link takes 2 ms.
fn race(builder: &mut DynamoRun<'_>) {
    const RACE_MS: u64 = 70;
    // With its latency of 1 ms, a message then takes the 10 ms that the contract allows without a fault.
    let slow_link = |from, to, span| Fault::SlowLink { from, to, by_ms: LATENCY_MS - 1, span };
    builder.nodes.shuffle(builder.random);
    let nodes = builder.nodes.clone();
    let key = builder.random_key();
    let at_ms = builder.advance(RACE_MS).from_ms;
    let (pair, others) = nodes.split_at(PAIR);
    let reader = others[0];
    // The put comes one or two fast round trips after the first get, and the second get as long after the put.
    let put_ms = at_ms + builder.random.pick(&[3, 5]);
    let during_first_get = Span::new(at_ms, at_ms + 2);
    let during_put = Span::new(put_ms, put_ms + 12);
    for &from in nodes.iter().filter(|node| **node != reader) {
        let answers_slowly = builder.random.random_bool(0.4);
        if answers_slowly {
            builder.fault(slow_link(from, reader, during_first_get));
        }
    }
    for &from in pair {
        others.iter().for_each(|&to| builder.fault(slow_link(from, to, during_put)));
    }
    builder.get(reader, key, at_ms);
    builder.put(pair[0], key, None, put_ms);
    let after_ms = builder.random.weighted(&[(2, 3), (1, 5)]);
    builder.get(reader, key, put_ms + after_ms);
}

/// A put is fast only between the two stand-ins, and a get follows at one of the homes. The get reaches the homes
/// before the put does. It reaches the stand-ins so late that they have had the time to hand the put over.
///
/// Finds a get that asks every node, and misses a value which moves meanwhile.
pub fn get_during_a_handoff(draw: &mut Draw) -> Schedule {
    // A round trip between the stand-ins takes 2 ms.
    const GET_AFTER_MS: u64 = 3;
    let homes = [n(1), n(2), n(3)];
    let stand_ins = [n(4), n(5)];
    let reader = draw.case(&homes);
    let mut builder = DynamoRun::with_one_key(draw, homes, stand_ins);
    let put_ms = builder.now_ms;
    let get_ms = put_ms + GET_AFTER_MS;
    let slowest_link =
        |from, to, at_ms| Fault::SlowLink { from, to, by_ms: LATENCY_MS - 1, span: Span::new(at_ms, at_ms + 1) };
    for from in stand_ins {
        for to in homes {
            builder.fault(Fault::SlowLink { from, to, by_ms: GET_AFTER_MS + 1, span: Span::new(put_ms, get_ms) });
        }
        builder.fault(slowest_link(reader, from, get_ms));
    }
    // A get may ask the stand-ins only when the homes have replied.
    for home in homes.into_iter().filter(|home| *home != reader) {
        builder.fault(slowest_link(home, reader, get_ms + 1));
    }
    builder.put(stand_ins[0], builder.main_key, None, put_ms);
    builder.get(reader, builder.main_key, get_ms);
    builder.advance(2 * LATENCY_MS);
    finish_on_fast_links(builder)
}
