//! Which schedules test each promise.

use harness::exercise::Draw;
use harness::processes::{self, Act, Aimed, Run, Who};
use harness::{NodeId, Random};
use rand::RngExt;
use rand::seq::index;
use sim::disk::Keep;
use sim::{Fault, Pick, Span, When};

use super::contract::{Lamport, Request, Stamp};
use crate::traffic::{self, Ask, BUSY_MS, Crashes, Entry, MIXED, SIMPLE, crash, n, restart, run, wrong_clocks};

type Schedule = processes::Schedule<Lamport>;

fn nodes(nodes: usize, entries: Vec<Entry<Request>>) -> Schedule {
    Schedule { setup: run(nodes, ()), entries }
}

/// The first node gets this request many times, at regular intervals from 4 ms on.
fn steady(ask: Ask<Request>, times: u64, every_ms: u64) -> Entry<Request> {
    Entry::Aimed(Aimed { at_ms: 4, who: Who::Node(n(0)), act: Act::Ask { ask, times, every_ms } })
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
        // Requests keep coming for longer than a message may wait at its sender.
        SIMPLE => nodes(2, vec![steady(Ask::Tell(n(1)), 280, 4)]),
        // The mixed run with this number has an expensive flood of local events. `crashes` has such floods.
        28 => calm(draw),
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
        9 => {
            // After an early restart, one of these syncs is the one that reserves the next block of times.
            let mut schedule = interrupted(1_198, [Keep::First(2), Keep::Nothing, Keep::First(3)]);
            schedule.entries.extend([traffic::burst(0, 1, 1), restart(n(0), 2)]);
            schedule.entries.extend([3, 6].map(|nth| crash(n(0), When::BeforeSync(nth), Keep::Nothing)));
            schedule
        }
        12 | 13 => nodes(2, traffic::round_lives(0, draw.index)),
        14 => interrupted(1_025, [Keep::First(1), Keep::Nothing, Keep::First(2)]),
        15 => relay(),
        // The round numbers that don't divide 1,024 divide 1,000.
        17 => nodes(2, traffic::lives(0, [1_000])),
        18 => nodes(2, traffic::lives(0, [1_001])),
        19 => nodes(2, traffic::block_lives()),
        MIXED.. => mixed(draw, Crashes::Anywhere),
        _ => random_crashes(draw),
    }
}

/// A node has this many events, a restart, and one more event. It also crashes when it leaves a write unsynced, and the
/// first times that it syncs several writes at once. Those crashes keep these parts of the writes, and then all.
fn interrupted(events: u64, keeps: [Keep; 3]) -> Schedule {
    let end_ms = 2 * events + 10;
    let mut entries = vec![steady(Ask::Happen, events, 2), restart(n(0), end_ms), traffic::burst(0, 1, end_ms + 2)];
    entries.extend(keeps.into_iter().chain([Keep::Everything]).map(|keep| crash(n(0), When::Halfway(10), keep)));
    entries.push(crash(n(0), When::Unsynced(1), Keep::Nothing));
    Schedule { setup: Run::of(2, end_ms + 10, end_ms + 20), entries }
}

/// Five nodes take turns: each restarts 50 times and then tells the others. So the jumps of all restarts add up.
fn relay() -> Schedule {
    let turn = |index: usize| {
        let (node, at_ms) = (n(index), 10 + 400 * index as u64);
        let restarts = crash(node, When::Every(4, Span::new(at_ms, at_ms + 200)), Keep::Nothing);
        let act = Act::Ask { ask: Ask::Happen, times: 50, every_ms: 4 };
        let events = Entry::Aimed(Aimed { at_ms: at_ms + 2, who: Who::Node(node), act });
        let tell = move |to| Entry::Ask { node, ask: Ask::Tell(n(to)), at_ms: at_ms + 200 };
        [restarts, events].into_iter().chain((0..5).map(tell))
    };
    nodes(5, (0..5).flat_map(turn).collect())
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
    // In later schedules, longer lists replace some of the pairs.
    let lists = if draw.index < SIMPLE { 0 } else { 4 };
    steps.extend(traffic::sorting(draw, 3, &high, stamp, Request::Sort).skip(lists));
    for nth in 0..lists {
        let random = &mut draw.random;
        let size = random.pick(&[5, 17, 33, 70, 130, 300]);
        let ask = Ask::Question(Request::Sort(partly_sorted(size, random)));
        steps.push(Entry::Ask { node: n(nth % 3), ask, at_ms: random.random_range(1..BUSY_MS) });
    }
    nodes(3, steps)
}

/// This many different stamps, of which few, many or all have equal times. A sort may have a shortcut for a long list,
/// or for one that looks sorted or reversed.
fn partly_sorted(size: usize, random: &mut Random) -> Vec<Stamp> {
    let ids = random.pick(&[3, 12, 80, 2 * size]);
    let (first, time_gap) = random.pick(&[(0, 1), (0, 1), (u64::MAX - 200, 1), (0, u64::MAX / 201)]);
    let id_gap = random.pick(&[1, 65_535 / ids]);
    let stamp =
        |number: usize| Stamp { time: first + (number / ids) as u64 * time_gap, node: n(number % ids * id_gap) };
    let mut stamps: Vec<Stamp> = index::sample(random, 2 * size, size).into_iter().map(stamp).collect();
    match random.random_range(0..6) {
        0 | 1 => stamps.sort_by_key(|stamp| stamp.time),
        2 => stamps.sort_by_key(|stamp| (stamp.node, stamp.time)),
        3 => {
            stamps.sort_by_key(|stamp| (stamp.time, stamp.node));
            stamps.rotate_left(random.pick(&[0, 1, size / 2, size - 1]));
        }
        _ => {}
    }
    if random.random_bool(0.5) {
        stamps.reverse();
    }
    stamps
}
