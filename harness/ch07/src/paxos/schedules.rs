//! The schedules that test each promise.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{self, Entry, Run};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Random, Span, Swarm, When};

use super::contract::{DECISION_MS, Deciding, LONGEST_RUN_MS, MESSAGE_MS, MOST_CRASHES, MOST_REQUESTS, Propose, Value};
use super::general::{anything, ballots, close_calls, echo, far_apart, in_hops, interrupted};
use super::general::{forgotten, last_word, missed, old_acceptance, succession, trickle};
use super::stalls::{inherited, left_behind, stalled};

/// A schedule of this exercise.
pub type Schedule = processes::Schedule<Deciding>;

/// The requests and faults of a schedule.
pub type Entries = Vec<Entry<Propose>>;

/// The time by which all faults are over, in milliseconds.
const FAULTY_MS: u64 = 600;

/// The whole time in which there are faults.
const FAULTY: Span = Span { from_ms: 0, until_ms: FAULTY_MS };

/// A schedule that runs until every request must have been answered.
pub fn schedule(nodes: usize, heal_ms: u64, entries: Entries) -> Schedule {
    let asked_ms = entries.iter().map(|entry| if let Entry::Ask { at_ms, .. } = entry { *at_ms } else { 0 });
    let end_ms = asked_ms.fold(heal_ms, u64::max) + DECISION_MS;
    Schedule { setup: Run::of(nodes, heal_ms, end_ms), entries }
}

/// Shortens a schedule so that it ends soon after its faults.
fn short(schedule: Schedule) -> Schedule {
    let setup = Run { end_ms: schedule.setup.heal_ms + 1_500, ..schedule.setup };
    Schedule { setup, ..schedule }
}

/// Makes every message of a schedule take the maximum time.
pub fn slowest(mut schedule: Schedule) -> Schedule {
    schedule.setup.latency_us = (1_000 * MESSAGE_MS, 1_000 * MESSAGE_MS);
    schedule
}

/// A request for this value.
pub fn propose(node: NodeId, value: u32, at_ms: u64) -> Entry<Propose> {
    Entry::Ask { node, ask: Propose(Value(value)), at_ms }
}

/// A crash at this time that loses all unsynced writes.
pub fn crash(node: NodeId, at_ms: u64, back_after_ms: Option<u64>) -> Entry<Propose> {
    Fault::Crash { node, when: When::At(at_ms), back_after_ms, keep: Keep::Nothing }.into()
}

/// A crash between two writes, the first time from `from_ms` on that the node makes several.
pub fn halfway(node: NodeId, from_ms: u64, random: &mut Random) -> Entry<Propose> {
    let keep = random.pick(&[Keep::First(1), Keep::First(1), Keep::First(2), Keep::FirstThenTorn(1)]);
    Fault::Crash { node, when: When::Halfway(from_ms), back_after_ms: Some(5), keep }.into()
}

/// Partitions these nodes from all others.
pub fn partition(side: &[NodeId], from_ms: u64, until_ms: u64) -> Entry<Propose> {
    Fault::Partition { side: side.to_vec(), span: Span::new(from_ms, until_ms) }.into()
}

/// Three to five nodes, in random order.
pub fn some_nodes(draw: &mut Draw) -> Vec<NodeId> {
    let mut nodes: Vec<NodeId> = (0..draw.random.random_range(3..=5)).map(NodeId::new).collect();
    nodes.shuffle(&mut draw.random);
    nodes
}

/// The first of the values to ask for. 0 is a value like any other, and so is one that needs all 32 bits.
fn first_value(draw: &mut Draw) -> u32 {
    let nonzero = if draw.index % 4 == 3 && draw.index > 10 { 4_000_000_007 } else { 7 };
    if draw.random.random_bool(0.3) { 0 } else { nonzero }
}

/// Asks these nodes one after another, each for a different value, at most `within_ms` apart.
fn rivals(draw: &mut Draw, nodes: &[NodeId], within_ms: u64) -> Entries {
    let (mut at_ms, first) = (10, first_value(draw));
    let mut ask = |(node, value): (&NodeId, u32)| {
        let entry = propose(*node, value, at_ms);
        at_ms += draw.random.random_range(0..=within_ms);
        entry
    };
    nodes.iter().zip(first..).map(&mut ask).collect()
}

/// Nodes are asked together, or one after another, during faults of these kinds.
pub fn rivalry(draw: &mut Draw, kinds: &[Kind]) -> Schedule {
    match draw.index % 10 {
        4 | 8 => return strangers(draw),
        _ if draw.index == 16 => return lasting(draw, 0),
        _ if draw.index >= 20 && !draw.index.is_multiple_of(5) && !kinds.contains(&Kind::Duplication) => {
            return short(ballots(draw, 0));
        }
        odd if odd % 2 == 1 => return moving_majorities(draw, kinds),
        _ => {}
    }
    let nodes = some_nodes(draw);
    let asked = &nodes[..draw.random.random_range(2..=nodes.len())];
    let mut entries = rivals(draw, asked, 60);
    let faults = Swarm::of(nodes.len(), kinds, FAULTY_MS / 2).draw(&mut draw.random);
    entries.extend(faults.into_iter().map(Entry::Fault));
    short(schedule(nodes.len(), FAULTY_MS, entries))
}

/// Two nodes are asked. One is cut off, and messages to the other are `late_ms` late. Some are also lost, duplicated
/// and reordered. The faults outlast any wait before a first attempt, and an adaptive timeout has time to grow.
fn lasting(draw: &mut Draw, late_ms: u64) -> Schedule {
    let nodes = some_nodes(draw);
    let span = Span::new(0, DECISION_MS + 5 * late_ms / 2);
    let mut entries = rivals(draw, &nodes[..2], 60);
    let mut faults = vec![Fault::Lossy { percent: 20, span }, Fault::Duplicating { percent: 90, span }];
    faults.push(Fault::Jittery { up_to_ms: MESSAGE_MS, span });
    faults.extend(nodes[2..].iter().map(|&from| Fault::SlowLink { from, to: nodes[1], by_ms: late_ms, span }));
    entries.extend(faults.into_iter().map(Entry::Fault));
    // The first node dies, or it would find the decision for the second.
    entries.extend([partition(&nodes[..1], 0, span.until_ms), crash(nodes[0], span.until_ms - 1, None)]);
    schedule(nodes.len(), span.until_ms, entries)
}

/// The first and the last node never hear each other, and propose at the same time on a slow network. One of them may
/// have failed once before. If both can use the same ballot, they do so here.
fn strangers(draw: &mut Draw) -> Schedule {
    let last = if draw.random.random_bool(0.7) { 4 } else { draw.random.random_range(2..4) };
    let mut pair = [0, last].map(NodeId::new);
    pair.shuffle(&mut draw.random);
    let [early, late] = pair;
    let has_failed = draw.random.random_bool(0.7);
    let late_ms = draw.random.random_range(if has_failed { 110..=300 } else { 10..=50 });
    let deaf = |from, to| Fault::OneWay { from: vec![from], to: vec![to], span: FAULTY };
    let mut entries = vec![propose(early, 7, 10), propose(late, 8, late_ms)];
    entries.extend([deaf(early, late), deaf(late, early)].map(Entry::Fault));
    if has_failed {
        entries.push(Fault::Partition { side: vec![early], span: Span::new(0, 100) }.into());
    }
    slowest(short(schedule(last + 1, FAULTY_MS, entries)))
}

/// A node that can reach a bare majority is asked. Then the same or another node is asked, with a different majority,
/// which often overlaps the previous one as little as possible. The change comes at any moment of an attempt, and
/// messages in flight still arrive.
fn moving_majorities(draw: &mut Draw, kinds: &[Kind]) -> Schedule {
    let mut nodes = some_nodes(draw);
    let (mut entries, mut at_ms, majority) = (Entries::new(), 10, nodes.len() / 2 + 1);
    let first = first_value(draw);
    for value in first..first + draw.random.random_range(3..=5) {
        if draw.random.random_bool(0.6) {
            // The nodes outside the previous majority come first.
            nodes[..majority].shuffle(&mut draw.random);
            nodes.rotate_left(majority);
        } else {
            nodes.shuffle(&mut draw.random);
        }
        let side = nodes[..majority].to_vec();
        let longest_ms = [20, 40, 150][draw.random.random_range(0..3)];
        let until_ms = at_ms + draw.random.random_range(5..=longest_ms);
        entries.push(propose(side[draw.random.random_range(0..majority)], value, at_ms));
        entries.push(Fault::Partition { side, span: Span::new(at_ms, until_ms) }.into());
        at_ms = until_ms;
    }
    let faults = Swarm { most: 2, ..Swarm::of(nodes.len(), kinds, at_ms) }.draw(&mut draw.random);
    entries.extend(faults.into_iter().map(Entry::Fault));
    short(schedule(nodes.len(), at_ms, entries))
}

/// A node is asked repeatedly, faster than it can decide. Messages take the maximum time, and all are lost until
/// `heal_ms`. Then the first of the other nodes is down forever. Code may treat n1 as special, so it is asked in every
/// second schedule.
fn impatience(draw: &mut Draw, heal_ms: u64) -> Schedule {
    let mut nodes = some_nodes(draw);
    nodes.sort();
    nodes.swap(0, draw.index as usize % 2);
    let every_ms = draw.random.random_range(20..=45);
    let times = (0..=(heal_ms + DECISION_MS) / every_ms).map(|nth| 10 + nth * every_ms);
    let mut entries: Entries = times.zip(7..).map(|(at_ms, value)| propose(nodes[0], value, at_ms)).collect();
    if heal_ms > 0 {
        entries.extend([partition(&nodes[..1], 0, heal_ms), crash(nodes[1], heal_ms - 1, None)]);
    }
    slowest(schedule(nodes.len(), heal_ms, entries))
}

/// The only proposer gets no answers until `heal_ms`, so backoff and ballots have time to grow. In every second
/// schedule the others hear its ballots. Then as many nodes as allowed die. With `restarts`, the node forgets its
/// request, and the next request has to overcome its ballots. It goes to a node that has crashed as often as allowed.
fn outage(draw: &mut Draw, heal_ms: u64, restarts: bool) -> Schedule {
    let nodes = some_nodes(draw);
    let (lonely, is_heard) = (nodes[0], draw.index.is_multiple_of(2));
    let deaf = Fault::OneWay { from: nodes[1..].to_vec(), to: vec![lonely], span: Span::new(0, heal_ms) };
    let mut entries =
        vec![propose(lonely, 7, 10), if is_heard { deaf.into() } else { partition(&[lonely], 0, heal_ms) }];
    entries.extend(nodes[nodes.len() / 2 + 1..].iter().map(|node| crash(*node, heal_ms - 20, None)));
    if restarts {
        let next = if is_heard { lonely } else { nodes[1] };
        entries.extend([crash(lonely, heal_ms - 20, Some(10)), propose(next, 8, heal_ms + 10)]);
        entries.extend((1..MOST_CRASHES).map(|before| crash(next, heal_ms - 20 - 2 * before, Some(1))));
    }
    schedule(nodes.len(), heal_ms, entries)
}

/// The only proposer is paused in its first attempt, for nearly the whole run. So the answers that it gets are minutes
/// old. It is cut off for a few more attempts, so a timeout that has adapted to these answers has to expire.
/// With `is_learner`, another node gets the request, and one more after the last fault.
fn overslept(draw: &mut Draw, is_learner: bool) -> Schedule {
    let (nodes, heal_ms) = (some_nodes(draw), LONGEST_RUN_MS - DECISION_MS);
    let (node, span) = (nodes[0], Span::new(11, heal_ms - DECISION_MS));
    let (asked, cut_ms) = if is_learner { (nodes[1], 0) } else { (node, 1_000) };
    let mut entries =
        vec![propose(asked, 7, 10), Fault::Pause { node, span }.into(), partition(&[node], cut_ms, heal_ms)];
    entries.extend(is_learner.then(|| propose(asked, 8, heal_ms)));
    schedule(nodes.len(), heal_ms, entries)
}

/// Up to `asked` nodes get a request at once, and each is cut off until `heal_ms`. Then messages take the maximum time.
fn isolated(draw: &mut Draw, asked: usize, heal_ms: u64) -> Schedule {
    let nodes = some_nodes(draw);
    let each = |(&node, value): (&NodeId, u32)| [propose(node, value, 10), partition(&[node], 0, heal_ms)];
    slowest(schedule(nodes.len(), heal_ms, nodes.iter().take(asked).zip(7..).flat_map(each).collect()))
}

/// A minority is cut off from the beginning. In one schedule, it gets as many requests as allowed.
pub fn minorities(draw: &mut Draw) -> Schedule {
    let few = [0, 4].map(NodeId::new);
    let asks = (0..MOST_REQUESTS).map(|nth| propose(few[usize::from(nth % 50 == 49)], nth as u32, 10 + 15 * nth));
    let entries = asks.chain([partition(&few, 0, DECISION_MS)]);
    if draw.index == 18 { schedule(5, DECISION_MS, entries.collect()) } else { anything(draw, true) }
}

/// Messages are lost while nodes are asked, and then the losses stop.
pub fn losses(draw: &mut Draw) -> Schedule {
    match draw.index {
        4 => impatience(draw, 0),
        5 | 6 => impatience(draw, FAULTY_MS),
        7..10 => forgotten(draw),
        10 | 11 => trickle(draw, false),
        12 => isolated(draw, 1, 6_000),
        13 => isolated(draw, 1, 40_000),
        14 => isolated(draw, 5, 10_000),
        0..16 => outage(draw, 6_000 + 250 * draw.index, false),
        22 => outage(draw, LONGEST_RUN_MS - DECISION_MS, false),
        27 | 28 => lasting(draw, [3_000, 7_000][draw.index as usize - 27]),
        29 => overslept(draw, false),
        32.. => left_behind(draw),
        _ => anything(draw, false),
    }
}

/// Attempts fail or compete during faults of these kinds. One run has no faults and lasts until the answers are due,
/// so that even the slowest correct code decides.
pub fn proposals(draw: &mut Draw, kinds: &[Kind]) -> Schedule {
    match draw.index {
        19 => duel(draw),
        index if index.is_multiple_of(4) => orphans(draw),
        _ => rivalry(draw, kinds),
    }
}

/// Only one node is asked, and it crashes in the middle of its attempt. Then there are no requests for a while.
fn orphans(draw: &mut Draw) -> Schedule {
    let nodes = some_nodes(draw);
    let at_ms = draw.random.random_range(10..=40);
    let back_after_ms = draw.random.random_bool(0.5).then_some(500);
    schedule(nodes.len(), FAULTY_MS, vec![propose(nodes[0], 7, 10), crash(nodes[0], at_ms, back_after_ms)])
}

/// Nodes die forever, often as many as allowed, and often after they have started a ballot.
pub fn survivors(draw: &mut Draw) -> Schedule {
    match draw.index {
        0..8 => ballots(draw, 0),
        8..12 => stalled(draw, 30, 500),
        12..16 => stalled(draw, 0, [6_000, 1_000, 70_000, 130_000][draw.index as usize - 12]),
        16 | 17 => outage(draw, 15_000 * (draw.index - 15), true),
        18 => overslept(draw, false),
        19 => outage(draw, LONGEST_RUN_MS - DECISION_MS - 10, true),
        29 => stalled(draw, 0, LONGEST_RUN_MS - DECISION_MS - 100),
        34..37 => inherited(draw),
        39.. => succession(draw, !draw.index.is_multiple_of(4)),
        _ => anything(draw, false),
    }
}

/// Nodes are asked at nearly the same time, without faults. Messages take the maximum time, or two nodes are so close
/// that each hears of the other before any other node does.
pub fn duel(draw: &mut Draw) -> Schedule {
    let nodes = some_nodes(draw);
    let slowest_us = 1_000 * MESSAGE_MS;
    if draw.index.is_multiple_of(2) {
        let entries = rivals(draw, &nodes, if draw.index == 8 { 0 } else { 20 });
        let mut schedule = schedule(nodes.len(), 0, entries);
        schedule.setup.latency_us = (if draw.index.is_multiple_of(4) { slowest_us } else { 1_000 }, slowest_us);
        return schedule;
    }
    let (near, far) = nodes.split_at(2);
    let entries = rivals(draw, near, 40);
    let mut schedule = schedule(nodes.len(), 0, entries);
    schedule.setup.latency_us = (1_000, 2_000);
    let pairs = near.iter().flat_map(|near| far.iter().map(move |far| (*near, *far)));
    schedule.setup.longer_us = pairs.flat_map(|(near, far)| [(near, far, 20_000), (far, near, 20_000)]).collect();
    schedule
}

/// Some nodes hear of the decision late or never. In the first schedules, the node that is asked after the last fault
/// gets the decision in a message from before.
pub fn stragglers(draw: &mut Draw) -> Schedule {
    match draw.index {
        0..4 => {}
        10 | 11 => return duel(draw),
        20..23 => return ballots(draw, 0),
        23 | 25 => return trickle(draw, draw.index == 23),
        24 => return impatience(draw, 0),
        26 => return outage(draw, 15_000, true),
        27 => return overslept(draw, true),
        30..40 => return missed(draw, draw.index < 34),
        40.. => return succession(draw, false),
        _ => return anything(draw, draw.index % 4 == 1),
    }
    let [from, unaware, to] = [0, 1, 2].map(|nth| NodeId::new((nth + draw.index as usize) % 5));
    let slow = Fault::SlowLink { from, to, by_ms: FAULTY_MS - 10, span: FAULTY };
    let (first, second) = (propose(from, 7, 10), propose(to, 8, FAULTY_MS + 1));
    schedule(5, FAULTY_MS, vec![first, slow.into(), partition(&[unaware], 0, FAULTY_MS), second])
}

/// Messages are delayed and duplicated, some for minutes or for hundreds of ballots.
pub fn lateness(draw: &mut Draw) -> Schedule {
    match draw.index {
        // A node that starts late sends few messages during faults, so it takes several runs to reorder two.
        14..21 => lasting(draw, 0),
        21..25 => short(old_acceptance(draw.index as usize - 21, &mut draw.random)),
        25..40 => short(ballots(draw, 0)),
        40.. => short(echo(draw)),
        _ => rivalry(draw, &[Kind::Delay, Kind::Duplication, Kind::Loss]),
    }
}

/// Nodes crash and restart, mostly after a long life. Short runs with a close outcome are left to the adversary.
pub fn lives(draw: &mut Draw) -> Schedule {
    let nth = draw.index as usize;
    match nth {
        1..=4 => long_ago(draw),
        13..=15 => short(interrupted(usize::from(nth == 14), [2, 2, 3][nth - 13], &mut draw.random)),
        17..21 => short(far_apart(nth - 17, &mut draw.random)),
        21..68 => short(close_calls(nth - 3, 0, &mut draw.random)),
        // The ballots that matter no longer fit into a byte.
        68..71 => short(close_calls(6 * (nth - 68), 255, &mut draw.random)),
        71..=78 => short(last_word([15, 16, 31, 32, 63, 64, 127, 255][nth - 71], 0, draw)),
        80..94 => witnesses(draw),
        94..97 => short(interrupted(nth - 94, 1, &mut draw.random)),
        97 | 98 => short(last_word(0, LONGEST_RUN_MS - 2 * DECISION_MS, draw)),
        99.. => short(used_disks(draw, nth - 99)),
        _ => rivalry(draw, &[Kind::Crash]),
    }
}

/// The outcome depends on a disk that has a past: torn records, or a log that is due for compaction.
fn used_disks(draw: &mut Draw, nth: usize) -> Schedule {
    match nth {
        0..10 => close_calls(nth + 10, 9, &mut draw.random),
        10..13 => close_calls(21, 3 * (nth as u64 - 9), &mut draw.random),
        // The promise after an acceptance is about as many writes into the log as a usual limit allows.
        13..29 => close_calls(14, [16, 32, 64, 100][nth % 4] - 2 - (nth as u64 - 13) / 4, &mut draw.random),
        29 => close_calls(14, 252, &mut draw.random),
        _ => ballots(draw, 6),
    }
}

/// A bare majority decides, and later a majority that overlaps it as little as possible is asked. In between, the nodes
/// in both majorities hear ballots that they can't answer, and crash repeatedly. One crash comes between two writes,
/// which may be during a restart. So the decision depends on what these nodes read from their disks.
fn witnesses(draw: &mut Draw) -> Schedule {
    let nodes = some_nodes(draw);
    let majority = nodes.len() / 2 + 1;
    let ((first, rest), second) = (nodes.split_at(majority), &nodes[nodes.len() - majority..]);
    let (decided_ms, value) = (150, [0, u32::MAX, 7][draw.index as usize % 3]);
    // A count of lives may wrap, and a log of lives may be compacted.
    let many = [(84, 64), (88, 255), (92, 256), (93, MOST_CRASHES - 1)].into_iter().find(|(at, _)| *at == draw.index);
    let wait_ms = many.map_or(draw.random.pick(&[100, 100, 1_000, 20_000]), |_| 7_000);
    let change_ms = decided_ms + wait_ms;
    let heal_ms = change_ms + 1_500;
    let mut entries = vec![
        propose(first[0], value, 10),
        partition(first, 0, decided_ms),
        propose(rest[0], 8, if wait_ms > 100 || draw.index % 2 == 1 { decided_ms } else { change_ms }),
        Fault::OneWay { from: first.to_vec(), to: rest.to_vec(), span: Span::new(decided_ms, change_ms) }.into(),
        partition(second, decided_ms, heal_ms),
    ];
    for &node in first.iter().filter(|node| second.contains(node)) {
        entries.push(halfway(node, decided_ms, &mut draw.random));
        let crashes = many.map_or(draw.random.random_range(1..=3), |(_, crashes)| crashes);
        entries.extend((1..=crashes).map(|nth| crash(node, change_ms - 20 * nth, Some(5))));
    }
    // Mostly, only the proposer learns the decision. A decision on the disk would hide a lost acceptance.
    entries.extend((!draw.index.is_multiple_of(5)).then(|| partition(&first[..1], 27, decided_ms)));
    short(in_hops(nodes.len(), heal_ms, entries))
}

/// Long after a decision, with nothing to do in between, all nodes crash, and one is asked for another value.
/// The run lasts until the answer is due, so that even the slowest correct code decides again.
fn long_ago(draw: &mut Draw) -> Schedule {
    let nodes = some_nodes(draw);
    let at_ms = [1_000, 3_000, 10_000, 60_000][draw.index as usize % 4] + draw.random.random_range(0..=1_000);
    let asked = [propose(nodes[0], 7, 10), propose(nodes[1], 8, at_ms + 20)];
    let entries = asked.into_iter().chain(nodes.iter().map(|node| crash(*node, at_ms, Some(10))));
    schedule(nodes.len(), at_ms + 20, entries.collect())
}
