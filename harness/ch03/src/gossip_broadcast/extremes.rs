//! Schedules that random runs rarely make: outages of the whole cluster, full batches and logs, and late answers.

use std::ops::Range;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::variety::FORWARD_MS;
use harness::processes::{Entry, Run, Who};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Pick, Span, When};

use super::contract::{Aim, Ask, IDLE_MS, LATE_MS, LONGEST_MS, MOST_VALUES, REPAIR_MS};
use super::schedules::{EDGE_STEPS, MOST, Schedule, aim, ask, broadcast, schedule};

/// In the longest schedules, the faults are over by this time.
pub const LATEST_MS: u64 = LONGEST_MS - REPAIR_MS - 1;

/// A crash, which is permanent without `back_after_ms`.
pub fn crash(node: NodeId, when: When, back_after_ms: Option<u64>, keep: Keep) -> Fault {
    Fault::Crash { node, when, back_after_ms, keep }
}

/// Both of two nodes are paused, or are down, or crash 100 times. All messages are lost until that ends, or longer.
///
/// Before that, the nodes get sets that a weak checksum confuses: they have the same size, sum, XOR, minimum and
/// maximum. The values are small, or equal as floats, or differ only in their highest bits.
pub fn outage(draw: &mut Draw, crashes: bool) -> Schedule {
    let (span, index) = (Span::new(3_000, 23_000), draw.index as usize);
    let heal_ms = span.until_ms + draw.index % 2 * 2_000;
    let value = |nth: u64| [nth, !nth, nth << 61][index % 3];
    let handed = [(0, 0, 1), (1, 7, 1), (0, 1, 2_200), (0, 6, 2_200), (1, 2, 2_200), (1, 5, 2_200)];
    let mut entries = handed.map(|(node, nth, at_ms)| broadcast(node, value(nth), at_ms)).to_vec();
    entries.push(Fault::Lossy { percent: 100, span: Span::new(2_100, heal_ms) }.into());
    let length_ms = span.until_ms - span.from_ms;
    let fault = |node| match (crashes, index / 2 % 2) {
        (false, _) => Fault::Pause { node, span },
        (true, 0) => crash(node, When::At(span.from_ms), Some(length_ms), Keep::Nothing),
        (true, _) => crash(node, When::Every(length_ms / 100, span), Some(5), Keep::Nothing),
    };
    entries.extend([0, 1].map(|node| fault(NodeId::new(node)).into()));
    schedule(draw, 2, heal_ms, REPAIR_MS, entries)
}

/// In a large cluster, a node is handed a value while all messages are lost. Then it crashes, along with the last node
/// or with all nodes. The others have long had an earlier value. In every second run, one node stays down.
pub fn stranded(draw: &mut Draw, calm_ms: u64) -> Schedule {
    let nodes = if draw.index % 4 < 2 { MOST } else { draw.random.pick(&[9, 13, 18]) };
    let (home, span) = (draw.random.pick(&[1, nodes / 2, nodes - 2]), Span::new(REPAIR_MS, REPAIR_MS + 500));
    let gone = (draw.index % 2 == 1).then(|| draw.random.pick(&[0, 2]));
    let mut entries = vec![broadcast(nodes - 3, 0, 1), broadcast(home, 1, span.from_ms + 1)];
    entries.push(Fault::Lossy { percent: 100, span }.into());
    let all_crash = draw.index % 4 == 2 || calm_ms > REPAIR_MS;
    for node in (0..nodes).filter(|node| all_crash || [Some(home), Some(nodes - 1), gone].contains(&Some(*node))) {
        let back_after_ms = (Some(node) != gone).then_some(5);
        entries.push(crash(NodeId::new(node), When::At(span.from_ms + 100), back_after_ms, Keep::Nothing).into());
    }
    schedule(draw, nodes, span.until_ms, calm_ms, entries)
}

/// Series of values at one node, each at its own rate and just longer than a value may take. A batch that waits for a
/// gap between values, or for enough values, is too late in one of them. Read requests follow the last series.
pub fn steady(draw: &mut Draw) -> Schedule {
    let (reach_ms, who) = (aim(draw).reach_ms(), Who::Node(NodeId::new(draw.random.random_range(0..3))));
    let (sizes, apart_ms) = ([4, 8, 10, 16, 20, 32, 50, 64, 96], reach_ms * 3 / 2);
    let series = |(nth, times): (u64, u64)| ask(1 + nth * apart_ms, who, Ask::Next, times, reach_ms / (times - 1) + 1);
    let reads = ask((sizes.len() as u64 - 1) * apart_ms + reach_ms, who, Ask::Read, 60, reach_ms / 40);
    let entries = (0..).zip(sizes).map(series).chain([reads]).collect();
    schedule(draw, 3, sizes.len() as u64 * apart_ms, reach_ms, entries)
}

/// The maximum number of values at one instant, without faults: right after the boot, or later.
pub fn burst(draw: &mut Draw) -> Schedule {
    let (nodes, at_ms) = if draw.index % 4 < 2 { (3, 1) } else { (4, draw.random.random_range(1..5_000)) };
    let next = if nodes == 3 { Ask::Next } else { Ask::Plus(EDGE_STEPS[draw.index as usize % 2]) };
    let values = ask(at_ms, Who::Node(NodeId::new(draw.random.random_range(0..nodes))), next, MOST_VALUES, 0);
    schedule(draw, nodes, at_ms, aim(draw).reach_ms(), vec![values])
}

/// A node crashes while it stores the values of another node, and again when that node has long stopped sending them.
///
/// Its first writes are torn. Or its log is filled almost to a round size, and then grows by single values. Their few
/// writes let a crash fall between any two steps of a compaction.
pub fn listener(draw: &mut Draw) -> Schedule {
    let (index, first) = (draw.index as usize, draw.random.random_range(0..2));
    let (home, node, last_ms) = (Who::Node(NodeId::new(first)), NodeId::new(1 - first), 8_000 + REPAIR_MS);
    let size = [64, 100, 4, 128, 200, 256, 4][index / 2 % 7];
    let mut crashes = vec![(When::At(last_ms), Keep::Nothing)];
    for (nth, at_ms) in [(1, REPAIR_MS), (2, 8_000)] {
        let torn = [When::Unsynced(nth), When::BeforeSync(nth + 1)].map(|when| (when, Keep::FirstThenTorn(index % 2)));
        crashes.extend(if size == 4 {
            torn.to_vec()
        } else {
            vec![(When::Halfway(at_ms), Keep::First(1 + index % 2))]
        });
    }
    let mut entries = vec![ask(1, home, Ask::Next, size - 1, 0), ask(REPAIR_MS, home, Ask::Next, 2, 8_000 - REPAIR_MS)];
    entries.extend(crashes.into_iter().map(|(when, keep)| crash(node, when, Some(5), keep).into()));
    schedule(draw, 2, last_ms + 5, REPAIR_MS, entries)
}

/// No value, one, or the maximum. One node of a small cluster may go down permanently. The others restart.
/// Idle nodes with few values are often asked what they have, and the wall clocks of the idle nodes jump.
pub fn deserted(draw: &mut Draw) -> Schedule {
    let (nodes, values, dead) =
        [(2, 1, Some(0)), (3, 1, Some(2)), (3, 0, Some(0)), (8, 0, None), (2, MOST_VALUES, Some(0))]
            [draw.index as usize % 5];
    let mut entries: Vec<_> = (0..values).map(|value| broadcast(1, value, if value == 0 { 1 } else { 150 })).collect();
    for node in 0..nodes {
        let (at_ms, back_after_ms) = if Some(node) == dead { (100, None) } else { (200, Some(5)) };
        entries.push(crash(NodeId::new(node), When::At(at_ms), back_after_ms, Keep::Nothing).into());
    }
    if nodes <= 3 && values <= 1 {
        entries.push(ask(REPAIR_MS + 500, Who::Everybody, Ask::Read, 190, 50));
    }
    entries.extend((0..nodes).flat_map(|node| jumps(NodeId::new(node), REPAIR_MS + 1_000, 1_500)));
    schedule(draw, nodes, 300 + REPAIR_MS + IDLE_MS, 0, entries)
}

/// The answers to a node's first values arrive late, when it has newer values whose messages are all lost. The newer
/// values are larger or smaller, and may come after a restart. Read requests may go on during the repair.
/// In half of the runs the early messages arrive twice, so a node that counts answers counts too many.
pub fn crossed(draw: &mut Draw, restarts: bool) -> Schedule {
    let [home, other] = draw.random.pick(&[[0, 1], [1, 0]]).map(NodeId::new);
    let (next, span) =
        (Ask::Plus([1, u64::MAX][draw.index as usize / 2 % 2]), Span::new(REPAIR_MS, 2 * REPAIR_MS + LATE_MS));
    let mut entries = [200, span.from_ms + 20].map(|at_ms| ask(at_ms, Who::Node(home), next, 3, 20)).to_vec();
    entries.push(Fault::SlowLink { from: other, to: home, by_ms: REPAIR_MS, span: Span::new(0, span.from_ms) }.into());
    entries.push(Fault::OneWay { from: vec![home], to: vec![other], span }.into());
    let twice = Fault::Duplicating { percent: 100, span: Span::new(0, span.from_ms) };
    entries.extend(matches!(draw.index % 4, 0 | 3).then(|| twice.into()));
    entries.extend(restarts.then(|| crash(home, When::At(span.from_ms), Some(5), Keep::Nothing).into()));
    entries.extend(draw.index.is_multiple_of(3).then(|| ask(span.until_ms, Who::Everybody, Ask::Read, 25, 200)));
    schedule(draw, 2, span.until_ms, REPAIR_MS, entries)
}

/// A node's value reaches only one helper, which has time to acknowledge it. Then both crash, and the helper mostly
/// stays down. Each pair of three nodes takes its turn.
pub fn handover(draw: &mut Draw) -> Schedule {
    let turn = draw.index as usize % 8;
    let (home, step) = (turn % 3, 1 + turn / 3 % 2);
    let [helper, third] = [step, 3 - step].map(|step| NodeId::new((home + step) % 3));
    let span = Span::new(0, REPAIR_MS + 10);
    let mut entries = vec![broadcast(home, 1, 1), Fault::Partition { side: vec![third], span }.into()];
    for (node, back_after_ms) in [(NodeId::new(home), Some(5)), (helper, (turn >= 6).then_some(5))] {
        entries.push(crash(node, When::At(REPAIR_MS), back_after_ms, Keep::Nothing).into());
    }
    schedule(draw, 3, span.until_ms, REPAIR_MS, entries)
}

/// One of four nodes is handed the maximum number of values while it is partitioned, so only it can bring them out.
/// Just before the partition ends, a range of nodes may crash: for this many milliseconds, or permanently.
pub fn backlog(draw: &mut Draw, home: usize, crashes: Option<(Range<usize>, Option<u64>)>) -> Schedule {
    let (home, span) = (NodeId::new(home), Span::new(0, draw.random.random_range(2_500..5_000)));
    let next = draw.random.pick(&[Ask::Next, Ask::Plus(u64::MAX), Ask::Plus(0x9e37_79b9_7f4a_7c15)]);
    let values = ask(1, Who::Node(home), next, MOST_VALUES, draw.random.pick(&[0, 1]));
    let mut entries = vec![values, Fault::Partition { side: vec![home], span }.into()];
    if let Some((nodes, back_after_ms)) = crashes {
        let when = When::At(span.until_ms - 10);
        entries.extend(nodes.map(|node| crash(NodeId::new(node), when, back_after_ms, Keep::Nothing).into()));
    }
    schedule(draw, 4, span.until_ms, REPAIR_MS, entries)
}

/// One of four nodes is down from the start. In the early runs, values keep coming and there is no other fault.
///
/// In the later runs, each other node is handed a value after a long time, while all messages are lost. The loss ends a
/// little later from run to run, because a slow repair misses its deadline only if a round has just passed.
pub fn long_gone(draw: &mut Draw) -> Schedule {
    let (turn, is_early) = (draw.index % 4, draw.index < 12);
    let dead = [0, 1, 0, 3][turn as usize];
    let mut entries = vec![crash(NodeId::new(dead), When::At(10), None, Keep::Nothing).into()];
    let others = (0..4).filter(|node| *node != dead);
    let span = Span::new(21_000, 23_500 + 800 * turn);
    if is_early {
        entries.extend(others.cycle().zip(0..34).map(|(node, nth)| broadcast(node, nth, 20 + 770 * nth)));
        return schedule(draw, 4, 25_500, REPAIR_MS, entries);
    }
    entries.extend(others.map(|node| broadcast(node, node as u64, span.from_ms + 20)));
    entries.push(Fault::Lossy { percent: 100, span }.into());
    schedule(draw, 4, span.until_ms, REPAIR_MS, entries)
}

/// One node goes down permanently at `gone_ms`, when all nodes have long had each other's values.
///
/// Either there was no fault before, or the node's last values reach only some nodes: one value, or two values that
/// reach different nodes. The others may be handed values just before and after the crash, and one of them may restart.
pub fn bereft(draw: &mut Draw, gone_ms: u64, restarts: bool, calm_ms: u64) -> Schedule {
    let (turn, step_ms) = (draw.index as usize, aim(draw).reach_ms() + 50);
    let nodes = draw.random.pick(&[3, 3, 4]);
    let dead = NodeId::new([0, 0, 1, nodes - 1, 0][turn % 5]);
    let mut others: Vec<NodeId> = (0..nodes).map(NodeId::new).filter(|node| *node != dead).collect();
    others.shuffle(&mut draw.random);
    let hand = |node, at_ms| ask(at_ms, Who::Node(node), Ask::Next, 1, 0);
    let mut entries: Vec<_> = others.iter().chain([&dead]).map(|node| hand(*node, 1)).collect();
    let last_values = if gone_ms > 20_000 { 0 } else { 1 + turn / 2 % 2 };
    for (nth, deaf) in (1..).zip([&others[..1], &others[1..]]).take(last_values) {
        let span = Span::new(gone_ms - nth * step_ms, gone_ms - (nth - 1) * step_ms);
        entries.push(hand(dead, span.from_ms + 1));
        entries.push(Fault::OneWay { from: vec![dead], to: deaf.to_vec(), span }.into());
    }
    entries.push(crash(dead, When::At(gone_ms), None, Keep::Nothing).into());
    if calm_ms == REPAIR_MS || turn.is_multiple_of(2) {
        entries.extend(others.iter().flat_map(|node| [gone_ms - 1, gone_ms + 30].map(|at_ms| hand(*node, at_ms))));
    }
    let node = draw.random.pick(&others);
    entries.extend(restarts.then(|| crash(node, When::At(gone_ms + 20), Some(5), Keep::Nothing).into()));
    schedule(draw, nodes, gone_ms + 30, calm_ms, entries)
}

/// A node goes down permanently and leaves work that can never be finished.
///
/// Its first value reaches nobody and its second gets out, but it hears no request to fill the gap. Each other node has
/// a value that it never acknowledges. In a large cluster, even rare retries to all nodes are too many.
pub fn unfinished(draw: &mut Draw, nodes: usize) -> Schedule {
    let (dead, step_ms) = (NodeId::new(draw.random.random_range(0..nodes)), aim(draw).reach_ms() + 50);
    let others: Vec<NodeId> = (0..nodes).map(NodeId::new).filter(|node| *node != dead).collect();
    let mut entries: Vec<_> = others.iter().map(|node| ask(1, Who::Node(*node), Ask::Next, 1, 0)).collect();
    entries.push(ask(1, Who::Node(dead), Ask::Next, 2, step_ms));
    let faults = [
        Fault::OneWay { from: vec![dead], to: others.clone(), span: Span::new(0, step_ms) },
        Fault::OneWay { from: others, to: vec![dead], span: Span::new(0, 2 * step_ms) },
        crash(dead, When::At(2 * step_ms - 1), None, Keep::Nothing),
    ];
    entries.extend(faults.map(Entry::Fault));
    schedule(draw, nodes, 2 * step_ms, REPAIR_MS + IDLE_MS, entries)
}

/// All nodes are paused, so that their timers fire late. Then one node is handed the maximum number of values. Another
/// node gets the first part of them, and is then partitioned while the network loses messages.
pub fn interrupted(draw: &mut Draw) -> Schedule {
    let (from, to, first_values) = if draw.index.is_multiple_of(2) { (0, 2, 130) } else { (2, 0, 270) };
    let (pause, span) = (Span::new(100, 4_000), Span::new(4_000 + 10 * first_values, 9_000));
    let mut entries: Vec<_> = (0..3).map(|node| Fault::Pause { node: NodeId::new(node), span: pause }.into()).collect();
    entries.push(ask(pause.until_ms + 1, Who::Node(NodeId::new(from)), Ask::Next, MOST_VALUES, 10));
    let faults = [Fault::Partition { side: vec![NodeId::new(to)], span }, Fault::Lossy { percent: 30, span }];
    entries.extend(faults.map(Entry::Fault));
    schedule(draw, 3, span.until_ms, REPAIR_MS, entries)
}

/// A wall clock jumps by years four times: forward and back in turn.
fn jumps(node: NodeId, from_ms: u64, every_ms: u64) -> impl Iterator<Item = Entry<Ask>> {
    let jump = move |(nth, by_ms): (u64, i64)| Fault::Jump { node, at_ms: from_ms + nth * every_ms, by_ms }.into();
    (0..).zip([FORWARD_MS, -FORWARD_MS, FORWARD_MS, -FORWARD_MS]).map(jump)
}

/// Two nodes are handed values while all messages are lost. Their wall clocks jump during the repair.
pub fn restless(draw: &mut Draw) -> Schedule {
    let span = Span::new(0, 3_000);
    let mut entries = vec![broadcast(0, 0, 1), broadcast(1, 1, 1), Fault::Lossy { percent: 100, span }.into()];
    entries.extend((0..2).flat_map(|node| jumps(NodeId::new(node), span.until_ms + 1, 1_200)));
    schedule(draw, 2, span.until_ms + REPAIR_MS, 0, entries)
}

/// One node of a large cluster is handed many values, and then crashes again and again. Messages that are sent at each
/// boot for each value, or for each pair of nodes, add up to more than a run allows.
pub fn crash_loop(draw: &mut Draw) -> Schedule {
    let (nodes, values, crashes) = if draw.index.is_multiple_of(2) { (MOST, 20, 100) } else { (6, 150, 30) };
    let (node, every_ms) = (NodeId::new(draw.random.random_range(0..nodes)), 40);
    let span = Span::new(100, 100 + crashes * every_ms);
    let crashes = crash(node, When::Every(every_ms, span), Some(5), Keep::Nothing);
    schedule(draw, nodes, span.until_ms, REPAIR_MS, vec![ask(1, Who::Node(node), Ask::Next, values, 0), crashes.into()])
}

/// Each node is handed a value, and messages are lost for as long as a run allows. With `crashes`, the loss begins when
/// the nodes agree, and one node restarts that often. After 64 restarts, the low bits of its boot number repeat.
pub fn unheard(draw: &mut Draw, nodes: usize, crashes: u64) -> Schedule {
    let span = Span::new(if crashes == 0 { 0 } else { REPAIR_MS }, LATEST_MS);
    let node = NodeId::new(draw.index as usize / 2 % 2);
    let mut entries: Vec<_> = (0..nodes).map(|node| broadcast(node, node as u64, 1)).collect();
    entries.push(Fault::Lossy { percent: 100, span }.into());
    entries.extend((0..crashes).map(|nth| crash(node, When::At(REPAIR_MS + 10 * nth), Some(5), Keep::Nothing).into()));
    schedule(draw, nodes, span.until_ms, REPAIR_MS, entries)
}

/// One of two nodes restarts twice. Messages in one direction from early in its second life arrive in its third life,
/// while the other direction fails. The delayed messages are outdated: the nodes have since agreed on a newer value.
pub fn overtaken(draw: &mut Draw) -> Schedule {
    let [node, other] = draw.random.pick(&[[0, 1], [1, 0]]).map(NodeId::new);
    let (from, to) = if draw.index % 4 == 3 { (node, other) } else { (other, node) };
    let (slow, span) = (Span::new(REPAIR_MS, 2 * REPAIR_MS), Span::new(3 * REPAIR_MS + 100, 4 * REPAIR_MS + LATE_MS));
    let mut entries = vec![ask(slow.from_ms + 10, Who::Node(other), Ask::Next, 2, REPAIR_MS)];
    entries.push(Fault::SlowLink { from, to, by_ms: 2 * REPAIR_MS + LATE_MS / 2, span: slow }.into());
    entries.push(Fault::OneWay { from: vec![to], to: vec![from], span }.into());
    entries.extend([slow, span].map(|span| crash(node, When::At(span.from_ms), Some(5), Keep::Nothing).into()));
    schedule(draw, 2, span.until_ms, REPAIR_MS, entries)
}

/// All nodes have values. One goes down permanently: early, or just after it and the next node have restarted. The
/// others restart one after another, each when the previous one has had time to catch up.
pub fn rolling(draw: &mut Draw, calm_ms: u64) -> Schedule {
    let (nodes, gap_ms) = (3 + draw.index as usize / 2 % 2, REPAIR_MS + 100);
    let node = |nth: usize| NodeId::new((draw.index as usize + nth) % nodes);
    let down = |nth, at_ms, back_after_ms| crash(node(nth), When::At(at_ms), back_after_ms, Keep::Nothing).into();
    let times = if draw.index.is_multiple_of(6) { MOST_VALUES / nodes as u64 } else { 1 };
    let mut entries: Vec<_> = (0..nodes).map(|nth| ask(1, Who::Node(node(nth)), Ask::Next, times, 0)).collect();
    let gone_ms = gap_ms + [8, 600][draw.index as usize / 3 % 2];
    let is_early = draw.index % 3 == 2;
    entries.extend(if is_early {
        vec![down(0, 10, None)]
    } else {
        vec![down(0, gap_ms, Some(5)), down(0, gone_ms, None)]
    });
    entries.extend((1..nodes).map(|nth| down(nth, nth as u64 * gap_ms, Some(5))));
    schedule(draw, nodes, (nodes as u64 - 1) * gap_ms + 5, calm_ms, entries)
}

/// One long fault, after which the nodes are idle. What they began during the fault must end, and what they missed must
/// not be made up for ever. The kinds of faults take turns.
///
/// The largest cluster has a value from each node. In a cluster of eight, one node has all the values of a run. In a
/// small cluster the fault may be shorter, and one more value comes when the nodes have agreed. In the last runs
/// the fault is so long that only a few idle seconds remain.
pub fn lingering(draw: &mut Draw) -> Schedule {
    let (nodes, kind) = match draw.index {
        3 => (MOST, 0),
        6 => (8, 1),
        32 => (MOST, 8),
        index => (draw.random.random_range(2..=4), index % 9),
    };
    let is_handed_more = nodes <= 4 && draw.index.is_multiple_of(2) && draw.index < 32;
    let (from_ms, heal_ms) = match draw.index {
        32.. => (100, 22_000),
        _ => (500, if is_handed_more { 10_500 } else { 15_500 }),
    };
    let (span, all) = (Span::new(from_ms, heal_ms), (0..nodes).map(NodeId::new));
    let (node, length_ms) = (NodeId::new(draw.random.random_range(0..nodes)), heal_ms - span.from_ms);
    let others = all.clone().filter(|other| *other != node);
    let faults = match kind {
        0 => others.map(|node| Fault::Pause { node, span }).collect(),
        1 => all.map(|node| crash(node, When::At(span.from_ms), Some(length_ms), Keep::Nothing)).collect(),
        2 => vec![crash(node, When::Every(length_ms / 100, span), Some(5), Keep::Nothing)],
        3 => vec![Fault::Partition { side: vec![node], span }],
        4 => vec![Fault::OneWay { from: vec![node], to: others.collect(), span }],
        5 => vec![Fault::Duplicating { percent: 30, span }],
        6 => vec![Fault::Lossy { percent: 100, span }],
        7 => vec![Fault::Jittery { up_to_ms: LATE_MS, span }],
        _ => all.map(|node| Fault::Pause { node, span }).collect(),
    };
    let mut entries: Vec<_> = faults.into_iter().map(Entry::Fault).collect();
    if nodes == 8 {
        entries.push(ask(1, Who::Node(node), Ask::Plus(u64::MAX), MOST_VALUES, 1));
    } else {
        entries.extend((0..nodes).map(|at| broadcast(at, at as u64, span.from_ms - 1)));
    }
    let later_ms = if is_handed_more { REPAIR_MS } else { 0 };
    entries.extend(is_handed_more.then(|| broadcast(node.index(), u64::MAX, heal_ms + later_ms)));
    schedule(draw, nodes, heal_ms, (later_ms + REPAIR_MS + IDLE_MS).min(LONGEST_MS - heal_ms - 1), entries)
}

/// When the nodes agree, a long fault comes between a group of them and the others. The kinds of faults take turns.
///
/// In the first seven turns, all nodes but one restart as it begins, so they can only tell each other too little. In
/// the next seven, one node does. Later, the group restarts as the fault ends, or not at all, and the last messages
/// are lost, perhaps with a new value. One of the others may be down permanently.
pub fn estranged(draw: &mut Draw, turn: u64, heal_ms: u64) -> Schedule {
    let (random, round) = (&mut draw.random, turn / 7);
    let nodes = random.pick(if round == 0 { &[3, 3, 4] } else { &[2, 3, 4] });
    let mut all: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
    all.shuffle(random);
    let (group, mut others) = all.split_at([nodes - 1, 1, random.random_range(1..nodes)][round.min(2) as usize]);
    let (span, last) = (Span::new(REPAIR_MS + 100, heal_ms), Span::new(heal_ms - 200, heal_ms));
    let down = |node: &NodeId, at_ms, back_after_ms| crash(*node, When::At(at_ms), back_after_ms, Keep::Nothing);
    let (handed, times) = (random.pick(&[&all[..], others]), random.pick(&[1, 1, 1, 1, 70]));
    let mut entries: Vec<_> = handed.iter().map(|node| ask(1, Who::Node(*node), Ask::Next, times, 0)).collect();
    let mut faults = Vec::new();
    if others.len() > 1 && random.random_bool(0.4) {
        faults.push(down(&others[0], span.from_ms, None));
        others = &others[1..];
    }
    let half_ms = (last.from_ms - span.from_ms) / 2;
    let slow =
        |from, to| Fault::SlowLink { from, to, by_ms: half_ms, span: Span::new(span.from_ms, span.from_ms + half_ms) };
    faults.extend(match turn % 7 {
        0 => vec![Fault::Partition { side: group.to_vec(), span }],
        1 => vec![Fault::OneWay { from: others.to_vec(), to: group.to_vec(), span }],
        2 => vec![Fault::OneWay { from: group.to_vec(), to: others.to_vec(), span }],
        3 => others.iter().map(|node| Fault::Pause { node: *node, span }).collect(),
        4 => others.iter().map(|node| down(node, span.from_ms, Some(2 * half_ms))).collect(),
        5 => others.iter().flat_map(|from| group.iter().map(|to| slow(*from, *to))).collect(),
        _ => vec![Fault::Partition { side: vec![others[0]], span }],
    });
    let restart_ms = [span.from_ms, span.from_ms, last.from_ms].get(round as usize).copied();
    faults.extend(group.iter().filter_map(|node| Some(down(node, restart_ms?, Some(5)))));
    faults.extend((round >= 2).then_some(Fault::Lossy { percent: 100, span: last }));
    if round > 2 || (round == 2 && random.random_bool(0.5)) {
        entries.push(ask(last.from_ms + 10, Who::Node(group[0]), Ask::Next, 1, 0));
    }
    entries.extend(faults.into_iter().map(Entry::Fault));
    schedule(draw, nodes, heal_ms, REPAIR_MS, entries)
}

/// The given schedule, made longer so that the messages of its idle nodes can be counted.
pub fn idle_after(mut schedule: Schedule) -> Schedule {
    schedule.setup.end_ms = LONGEST_MS.min(schedule.setup.end_ms + IDLE_MS);
    schedule
}

/// The maximum number of nodes is handed 100 values, and nothing goes wrong. Wall clocks jump, which is no fault.
pub fn flow(draw: &mut Draw, aim: Aim) -> Schedule {
    let mut entries = vec![ask(1, Who::Anybody(draw.random.random()), Ask::Next, 100, 20)];
    entries.extend((0..MOST).flat_map(|node| jumps(NodeId::new(node), 1 + 20 * node as u64, 500)));
    Schedule { setup: Run { latency_us: (100_000, 100_000), ..Run::with(MOST, 2_000, 4_000, aim) }, entries }
}
