//! Which schedules test each promise.

use harness::exercise::Draw;
use harness::processes::variety;
use harness::{NodeId, Random, processes};
use rand::RngExt;
use rand::seq::index;
use sim::disk::Keep;
use sim::{Fault, Pick, When};

use super::contract::{Lamport, Request, Stamp};
use crate::traffic::{self, Ask, BUSY_MS, Entry, run};

type Schedule = processes::Schedule<Lamport>;

/// The schedules before this one are simple, so that a common mistake has a short story.
const SIMPLE: u64 = 10;

/// Numbers of events at which a node is likely to do something rare, like compacting a log.
const ROUND: [u64; 16] = [8, 10, 16, 20, 32, 50, 64, 100, 128, 200, 250, 256, 500, 512, 1_000, 1_024];

fn nodes(nodes: usize, entries: Vec<Entry<Request>>) -> Schedule {
    Schedule { setup: run(nodes, ()), entries }
}

/// No message is lost and no node crashes. Messages may arrive twice, and in later schedules wall clocks are wrong.
pub fn calm(draw: &mut Draw) -> Schedule {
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

/// The wall clocks of `count` nodes are wrong or jump, by up to years.
fn wrong_clocks(draw: &mut Draw, count: usize) -> impl Iterator<Item = Entry<Request>> + use<> {
    let all: Vec<NodeId> = (0..count).map(NodeId::new).collect();
    variety::wrong_clocks(&all, &[BUSY_MS / 4, BUSY_MS / 2], &mut draw.random).into_iter().map(Entry::Fault)
}

/// A node crashes, loses its unsynced writes, and restarts a millisecond later.
fn restart(node: usize, at_ms: u64) -> Entry<Request> {
    Fault::Crash { node: NodeId::new(node), when: When::At(at_ms), back_after_ms: Some(1), keep: Keep::Nothing }.into()
}

/// The only faults are duplicated messages, wrong clocks and crashes.
pub fn calm_or_crashes(draw: &mut Draw) -> Schedule {
    if draw.index % 3 == 2 { random_crashes(draw) } else { calm(draw) }
}

/// Messages are lost, delayed, duplicated and reordered. In every third schedule the clocks disagree as well. Later
/// schedules also have clocks that are years apart, or restarts.
pub fn troubled(draw: &mut Draw) -> Schedule {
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
        steps.extend((0..count).map(|node| restart(node, draw.random.random_range(1..BUSY_MS))));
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
    let steps = match draw.index {
        // A node may count its events over all its lives, for example as the length of a log.
        16 => lives(ROUND.into_iter().flat_map(|events| [events, events + 1])),
        // Or it counts from its last boot. Most round numbers divide 1,000 or 1,024.
        18 => lives([1_000]),
        21 => lives([1_001]),
        22 => lives([1_024]),
        26 => lives([1_025]),
        28 => {
            let (node, keep) = (NodeId::new(0), Keep::First(1));
            let crash = Fault::Crash { node, when: When::Halfway(2), back_after_ms: Some(1), keep };
            vec![traffic::burst(0, 1_100, 3), crash.into(), traffic::burst(0, 1, 10)]
        }
        _ => return random_crashes(draw),
    };
    nodes(2, steps)
}

/// The first node restarts each time that it has had one of these total numbers of events. Then it has one more event.
fn lives(totals: impl IntoIterator<Item = u64>) -> Vec<Entry<Request>> {
    let (mut steps, mut before, mut at_ms) = (Vec::new(), 0, 1);
    for total in totals {
        steps.extend([traffic::burst(0, total - before, at_ms), restart(0, at_ms + 1)]);
        (before, at_ms) = (total, at_ms + 4);
    }
    steps.push(traffic::burst(0, 1, at_ms));
    steps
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
