//! Which schedules test each promise.

use harness::exercise::Draw;
use harness::{NodeId, Random, processes};
use rand::RngExt;
use rand::seq::index;
use sim::disk::Keep;
use sim::{Fault, Pick, When};

use super::contract::{Lamport, Request, Stamp};
use crate::traffic::{self, Ask, BUSY_MS, Crashes, Entry, MIXED, SIMPLE, n, restart, run, wrong_clocks};

type Schedule = processes::Schedule<Lamport>;

fn nodes(nodes: usize, entries: Vec<Entry<Request>>) -> Schedule {
    Schedule { setup: run(nodes, ()), entries }
}

/// No message is lost and no node crashes. Messages may arrive twice, and in later schedules wall clocks are wrong.
fn calm(draw: &mut Draw) -> Schedule {
    let count = draw.random.random_range(2..=4);
    let mut steps = traffic::calm_steps(draw, count, 12);
    if draw.index >= SIMPLE {
        steps.extend(wrong_clocks(draw, count));
    }
    if draw.index == SIMPLE {
        steps.push(traffic::leap(draw, count));
    }
    nodes(count, steps)
}

/// All kinds of faults meet, wall clocks are often wrong, and a node sorts the greatest time that there is.
fn mixed(draw: &mut Draw, crashes: Crashes) -> Schedule {
    let (setup, mut entries) = traffic::mixed(draw, 5, crashes, ());
    if draw.random.random_bool(0.7) {
        entries.extend(wrong_clocks(draw, setup.nodes));
    }
    let ask = Ask::Question(Request::Sort(vec![Stamp { time: u64::MAX, node: n(1) }, Stamp { time: 0, node: n(0) }]));
    entries.push(Entry::Ask { node: n(0), ask, at_ms: draw.random.random_range(1..BUSY_MS) });
    Schedule { setup, entries }
}

/// No node crashes. In the last schedules, everything else may go wrong.
pub fn without_crashes(draw: &mut Draw) -> Schedule {
    // The other promises have the floods, which are expensive.
    if draw.index >= MIXED && !draw.index.is_multiple_of(4) { mixed(draw, Crashes::Never) } else { calm(draw) }
}

/// At first, the only faults are duplicated messages, wrong clocks and crashes.
pub fn calm_or_crashes(draw: &mut Draw) -> Schedule {
    match draw.index {
        MIXED.. => mixed(draw, if draw.index.is_multiple_of(4) { Crashes::Never } else { Crashes::Anywhere }),
        index if index % 3 == 2 => random_crashes(draw),
        _ => calm(draw),
    }
}

/// Messages are lost, delayed, duplicated and reordered. In every third schedule the clocks disagree as well. Later
/// schedules also have clocks that are years apart, or restarts.
pub fn troubled(draw: &mut Draw) -> Schedule {
    if draw.index >= MIXED {
        return mixed(draw, if draw.index.is_multiple_of(3) { Crashes::Never } else { Crashes::Anywhere });
    }
    let count = draw.random.random_range(2..=5);
    let mut steps = traffic::troubled_steps(draw, count, 20);
    if draw.index % 6 == 4 {
        steps.push(traffic::leap(draw, count));
    }
    if draw.index % 3 == 2 {
        steps.extend(out_of_step(NodeId::new(draw.random.random_range(0..count))));
    } else if draw.index >= SIMPLE && draw.index % 3 == 1 {
        steps.extend(wrong_clocks(draw, count));
    } else if draw.index >= SIMPLE {
        steps.extend((0..count).map(|node| restart(n(node), draw.random.random_range(1..BUSY_MS))));
    }
    nodes(count, steps)
}

/// Both clocks of a node are behind the others' clocks, by more than a message takes. Clocks that agree would put
/// causes before effects with no help from the messages.
fn out_of_step(node: NodeId) -> [Entry<Request>; 2] {
    let starts_late = Fault::Crash { node, when: When::At(0), back_after_ms: Some(50), keep: Keep::Nothing };
    [Fault::Offset { node, by_ms: -60_000 }.into(), starts_late.into()]
}

/// Nodes crash: at random, or just when they are likely to do something rare with their disks.
pub fn crashes(draw: &mut Draw) -> Schedule {
    match draw.index {
        12..=14 => nodes(2, traffic::round_lives(0, draw.index)),
        // The round numbers that don't divide 1,024 divide 1,000.
        17 => nodes(2, traffic::lives(0, [1_000])),
        18 => nodes(2, traffic::lives(0, [1_001])),
        19 => nodes(2, traffic::block_lives()),
        MIXED.. => mixed(draw, Crashes::Anywhere),
        _ => random_crashes(draw),
    }
}

/// Nodes crash at random. The wall clock is also set back, so that it can't replace the disk.
fn random_crashes(draw: &mut Draw) -> Schedule {
    let (count, mut steps) = traffic::crashing_steps(draw);
    steps.push(traffic::set_back(draw, count));
    nodes(count, steps)
}

/// Nodes that have had a few events sort stamps. The stamps have small and large node ids, and some ids are equal in
/// their low bits.
pub fn to_be_sorted(draw: &mut Draw) -> Schedule {
    const NODES: [usize; 7] = [0, 1, 9, 64, 65, 256, 65_535];
    // Many times are equal. Some don't fit into 32 bits or into a float, or leave no spare bits for a node id.
    let high = [0, 0, 0, 1 << 32, 2 << 32, 1 << 53, 1 << 63, u64::MAX - 2];
    let stamp =
        |time, random: &mut Random| Stamp { time, node: NodeId::new(NODES[random.random_range(0..NODES.len())]) };
    let mut steps = traffic::steps(draw, 3, 6);
    steps.extend(traffic::sorting(draw, 3, &high, stamp, Request::Sort));
    if draw.index >= SIMPLE && draw.index % 5 == 4 {
        let size = if draw.index < 2 * SIMPLE { 70 } else { 300 };
        let ask = Ask::Question(Request::Sort(many_ties(size, &mut draw.random)));
        steps.push(Entry::Ask { node: NodeId::new(0), ask, at_ms: BUSY_MS / 2 });
    }
    nodes(3, steps)
}

/// This many different stamps with many equal times, in random order. A sort may treat a long list differently: an
/// unstable one often keeps equal elements of a short list in order.
fn many_ties(size: usize, random: &mut Random) -> Vec<Stamp> {
    let count = random.pick(&[3, 12, 40]);
    let stamp = |number: usize| Stamp { time: (number / count) as u64, node: NodeId::new(number % count) };
    index::sample(random, 2 * size, size).into_iter().map(stamp).collect()
}
