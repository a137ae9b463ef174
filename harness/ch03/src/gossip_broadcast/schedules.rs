//! Which schedules test each promise.

use std::collections::BTreeSet;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::variety::{FORWARD_MS, any_network, wrong_clocks};
use harness::processes::{self, Act, Aimed, Entry, Run, Who};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Random, Span, Swarm, When};

use super::contract::{Aim, Ask, Gossiping, IDLE_MS, LATE_MS, LONGEST_MS, MOST_DELIVERIES, MOST_VALUES, REPAIR_MS};
use super::extremes::{LATEST_MS, backlog, burst, crash, crash_loop, crossed, deserted, handover, listener, long_gone};
use super::extremes::{
    bereft, estranged, idle_after, interrupted, lingering, outage, overtaken, restless, rolling, steady, stranded,
    unfinished, unheard,
};

/// A schedule of this exercise.
pub type Schedule = processes::Schedule<Gossiping>;

/// In short schedules, the values and the faults are over by this time.
const BUSY_MS: u64 = 2_000;

/// The maximum number of nodes.
pub const MOST: usize = 25;

/// Steps from one value to the next that reach the edges of 32 and 64 bits, with and without a sign.
pub const EDGE_STEPS: [u64; 5] = [u64::MAX, 1 << 32, u32::MAX as u64, u64::MAX / 2, (1 << 63) + 1];

/// The aim of this schedule: the two aims take turns.
pub fn aim(draw: &Draw) -> Aim {
    if draw.index.is_multiple_of(2) { Aim::Fast } else { Aim::Frugal }
}

/// A schedule in which all nodes are asked what they have, `calm_ms` after the last value and the last fault.
pub fn schedule(draw: &Draw, nodes: usize, heal_ms: u64, calm_ms: u64, mut entries: Vec<Entry<Ask>>) -> Schedule {
    let end_ms = heal_ms + calm_ms + 1;
    entries.push(ask(end_ms, Who::Everybody, Ask::Read, 1, 20));
    Schedule { setup: Run::with(nodes, heal_ms, end_ms, aim(draw)), entries }
}

/// Makes a request `times` times, from `at_ms` on.
pub fn ask(at_ms: u64, who: Who, ask: Ask, times: u64, every_ms: u64) -> Entry<Ask> {
    Entry::Aimed(Aimed { at_ms, who, act: Act::Ask { ask, times, every_ms } })
}

/// Hands in a value at a node.
pub fn broadcast(node: usize, value: u64, at_ms: u64) -> Entry<Ask> {
    Entry::Ask { node: NodeId::new(node), ask: Ask::Broadcast(value), at_ms }
}

/// This many values, in random order.
///
/// They are the smallest numbers, because different sets of those often look alike, for example in their sum. Or some
/// are so large that a node that truncates them confuses them with others.
fn values(draw: &mut Draw, count: u64) -> Vec<u64> {
    let mut values: Vec<u64> = (0..count).collect();
    if draw.random.random_bool(0.25) {
        values.splice(2..4, [1 << 32, u64::MAX]);
    }
    values.shuffle(&mut draw.random);
    values
}

/// The values of a random run, which faults are then aimed at.
struct Load {
    /// The node that is handed most values.
    busy: NodeId,
    /// The request that hands in each value.
    next: Ask,
    /// When each series of values begins and ends.
    moments_ms: Vec<u64>,
    entries: Vec<Entry<Ask>>,
}

impl Load {
    /// Up to `count` values before `until_ms`, in a few series: all at once, in quick succession, or spread out.
    fn draw(random: &mut Random, nodes: usize, count: u64, until_ms: u64) -> Self {
        let busy = NodeId::new(random.random_range(0..nodes));
        let step = random.pick(&[1, u64::MAX, 1 << 32, 1 << 55, 0x9e37_79b9_7f4a_7c15]);
        let next = random.pick(&[Ask::Next, Ask::Plus(step), Ask::Plus(step)]);
        let (mut moments_ms, mut entries) = (Vec::new(), Vec::new());
        let few = count.div_ceil(30);
        let series = [vec![count], vec![few, count - 2 * few, few], vec![count / 2; 2], vec![count / 4; 4]];
        for times in random.pick(&series) {
            let widest_ms = (until_ms - 2) / times;
            let every_ms = random.pick(&[0, 0, 1, 20, 40, 250, widest_ms]).min(widest_ms);
            let latest_ms = until_ms - 1 - every_ms * (times - 1);
            let any_ms = random.random_range(1..=latest_ms);
            let at_ms = random.pick(&[1, any_ms, any_ms, latest_ms]);
            let (anybody, other) = (Who::Anybody(random.random()), NodeId::new(random.random_range(0..nodes)));
            let who = random.pick(&[Who::Node(busy), Who::Node(busy), Who::Node(other), anybody]);
            entries.push(ask(at_ms, who, next, times, every_ms));
            moments_ms.extend([at_ms, at_ms + every_ms * (times - 1)]);
        }
        Load { busy, next, moments_ms, entries }
    }

    /// A time before `until_ms` at which values are probably on their way.
    fn moment_ms(&self, random: &mut Random, until_ms: u64) -> u64 {
        (random.pick(&self.moments_ms) + random.pick(&[0, 1, 30, 60, 320, 1_000])).min(until_ms - 1)
    }
}

/// The maximum number of values in a cluster of this size.
fn most_values(nodes: usize) -> u64 {
    MOST_VALUES.min(MOST_DELIVERIES / nodes as u64)
}

/// No faults, with every number of nodes and either aim. A run with few values spreads them out: a node that a message
/// misses may soon hear from another node, but not every time. Wall clocks may jump while there is something to send.
pub fn calm(draw: &mut Draw) -> Schedule {
    let place = draw.index as usize % 64;
    match place {
        52 | 53 => return steady(draw),
        56..60 => return burst(draw),
        _ => {}
    }
    let nodes = if place < 48 { MOST - place / 2 } else { draw.random.random_range(2..=4) };
    let longest_ms = LONGEST_MS - Aim::Frugal.reach_ms() - 1;
    let busy_ms = match (nodes, place) {
        (2..=4, _) => draw.random.pick(&[BUSY_MS, longest_ms]),
        (_, 0) => longest_ms,
        // With the aim `Fast` there is the least time to make up for a message that is not sent.
        _ if place.is_multiple_of(2) => 3 * BUSY_MS,
        _ => BUSY_MS,
    };
    let (mut entries, moments_ms) = if nodes <= 4 || matches!(place, 1 | 2 | 34) {
        let count = if nodes <= 4 && place % 4 < 2 { 40 } else { most_values(nodes) };
        let load = Load::draw(&mut draw.random, nodes, count, busy_ms);
        (load.entries, load.moments_ms)
    } else {
        // Sparse values may all come just before a repair that hides the miss. Smaller clusters can afford more.
        let times = match (busy_ms, nodes) {
            (BUSY_MS, _) => 6,
            (_, ..=12) => 24,
            _ => 12,
        };
        let every_ms = draw.random.random_range(busy_ms / (times + 2)..busy_ms / times);
        let next = EDGE_STEPS.get(place / 2 % 6).map_or(Ask::Next, |step| Ask::Plus(*step));
        let values = ask(every_ms, Who::Anybody(draw.random.random()), next, times, every_ms);
        (vec![values], (1..=times).map(|nth| nth * every_ms).collect())
    };
    if draw.random.random_bool(0.6) {
        let soon_ms: Vec<u64> = moments_ms.iter().map(|at_ms| at_ms + 1).collect();
        let all: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
        entries.extend(wrong_clocks(&all, &soon_ms, &mut draw.random).into_iter().map(Entry::Fault));
    }
    let schedule = schedule(draw, nodes, busy_ms, aim(draw).reach_ms(), entries);
    Schedule { setup: any_network(schedule.setup, &mut draw.random), ..schedule }
}

/// What a random run with faults contains, besides faults of the network, pauses and wrong clocks.
#[derive(Clone, Copy)]
struct Trouble {
    /// Whether nodes crash and restart.
    restarts: bool,
    /// Whether one node goes down permanently.
    loses_one: bool,
    /// How long the run goes on after the last value and the last fault.
    calm_ms: u64,
    /// How late a delayed or duplicated message may be.
    late_ms: u64,
}

impl Trouble {
    /// A run in which no node crashes.
    const NETWORK: Trouble = Trouble { restarts: false, loses_one: false, calm_ms: REPAIR_MS, late_ms: LATE_MS };

    /// A run whose sizes, times and faults are drawn independently of each other, often at their limits.
    fn draw(self, draw: &mut Draw) -> Schedule {
        let random = &mut draw.random;
        let any = random.random_range(5..MOST);
        let nodes = if draw.index % 8 == 3 { random.pick(&[any, MOST]) } else { random.pick(&[2, 2, 3, 3, 4, 6]) };
        let count = [8, most_values(nodes), 4, most_values(nodes), 40][draw.index as usize % 5];
        // New values after the last fault must not postpone the repair of older ones.
        let (later, every_ms) = if count >= 40 && random.random_bool(0.4) { (26, 200) } else { (0, 0) };
        let longest_ms = LONGEST_MS - self.calm_ms - later * every_ms - 1;
        let heal_ms = random.pick(&[BUSY_MS, BUSY_MS, 7_000, longest_ms]).min(longest_ms);
        let until_ms = random.pick(&[BUSY_MS, heal_ms]);
        let load = Load::draw(random, nodes, count - later, until_ms);

        let all: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
        let any = random.pick(&all);
        let gone = self.loses_one.then(|| random.pick(&[all[0], all[nodes - 1], load.busy, any]));
        let mut faults = self.network(random, &all, &load, heal_ms);
        if self.restarts {
            let mortal: Vec<NodeId> = all.iter().copied().filter(|node| Some(*node) != gone).collect();
            faults.extend(restarts(random, &mortal, &load, heal_ms));
        }
        let gone_ms = load.moment_ms(random, heal_ms);
        let gone_ms = random.pick(&[1, gone_ms, gone_ms, heal_ms - 1]);
        faults.extend(gone.map(|node| crash(node, When::At(gone_ms), None, Keep::Nothing)));
        if random.random_bool(0.5) {
            faults.extend(wrong_clocks(&all, &[load.moment_ms(random, heal_ms), heal_ms - 1], random));
        }

        let reads = reads(&load, &faults, heal_ms);
        let mut entries: Vec<_> = load.entries.into_iter().chain(reads).collect();
        if later > 0 {
            entries.push(ask(heal_ms + every_ms, Who::Node(random.pick(&all)), load.next, later, every_ms));
        }
        let end_ms = heal_ms + later * every_ms + self.calm_ms + 1;
        let last_ms = BTreeSet::from([heal_ms + REPAIR_MS + 1, end_ms]);
        entries.extend(last_ms.into_iter().map(|at_ms| ask(at_ms, Who::Everybody, Ask::Read, 1, 0)));
        entries.extend(faults.into_iter().map(Entry::Fault));
        let run = Run::with(nodes, heal_ms, end_ms, random.pick(&[Aim::Fast, Aim::Frugal]));
        let setup = any_network(run, random);
        let readers = if nodes <= 4 { Who::Everybody } else { Who::Node(any) };
        entries.extend(random.random_bool(0.4).then(|| ask(heal_ms + 10, readers, Ask::Read, 20, 240)));
        Schedule { setup, entries }
    }

    /// Small faults anywhere, duplicates of the first messages from and to the busy node, and one long fault.
    fn network(self, random: &mut Random, all: &[NodeId], load: &Load, heal_ms: u64) -> Vec<Fault> {
        let kinds = [&Kind::NETWORK[..], &[Kind::Pause]].concat();
        let mut faults = Swarm::of(all.len(), &kinds, heal_ms).draw(random);
        let others: Vec<NodeId> = all.iter().copied().filter(|node| *node != load.busy).collect();
        for nth in 1..=if self.late_ms > LATE_MS { 8 } else { random.pick(&[0, 8]) } {
            let (to, after_ms) = (random.pick(&others), random.random_range(1..=self.late_ms.min(heal_ms)));
            faults.extend([(load.busy, to), (to, load.busy)].map(|(from, to)| Fault::Duplicate {
                from,
                to,
                nth,
                after_ms,
            }));
        }
        for fault in &mut faults {
            if let Fault::Delay { by_ms: late_ms, .. } | Fault::Duplicate { after_ms: late_ms, .. } = fault {
                *late_ms = self.late_ms.min(*late_ms);
            }
        }
        let from_ms = load.moment_ms(random, heal_ms);
        let (span, busy) = (Span::new(random.pick(&[0, from_ms]), heal_ms), vec![load.busy]);
        match random.random_range(0..9) {
            0 | 1 => faults.push(Fault::Partition { side: busy, span }),
            2 => faults.push(Fault::Partition { side: vec![random.pick(&others)], span }),
            3 => faults.push(Fault::Partition { side: all[..all.len() / 2].to_vec(), span }),
            4 => faults.push(Fault::OneWay { from: busy, to: others, span }),
            5 => faults.push(Fault::OneWay { from: others, to: busy, span }),
            6 | 7 => faults.push(Fault::Lossy { percent: random.pick(&[30, 70, 100]), span }),
            _ => faults.push(Fault::Jittery { up_to_ms: LATE_MS, span }),
        }
        faults
    }
}

/// Crashes of the `mortal` nodes: in the middle of handlers, of one node repeatedly or for long, and of all at once.
fn restarts(random: &mut Random, mortal: &[NodeId], load: &Load, heal_ms: u64) -> Vec<Fault> {
    let swarm = Swarm { nodes: mortal.to_vec(), most: 3, ..Swarm::of(0, &[Kind::Crash], BUSY_MS) };
    let mut faults = swarm.draw(random);
    let busy = if mortal.contains(&load.busy) { load.busy } else { mortal[0] };
    for whole in 0..random.pick(&[0, 4]) {
        let keep = random.pick(&[Keep::First(whole + 1), Keep::FirstThenTorn(whole)]);
        faults.push(crash(busy, When::Halfway(load.moment_ms(random, heal_ms)), Some(5), keep));
    }
    for _ in 0..random.random_range(1..=3) {
        let (any, soon_ms) = (random.pick(mortal), load.moment_ms(random, heal_ms));
        let (node, at_ms) = (random.pick(&[busy, any]), random.pick(&[soon_ms, soon_ms, heal_ms - 1]));
        let back_after_ms = Some(random.pick(&[1, 100, heal_ms]).min(heal_ms - at_ms));
        let nodes = if random.random_bool(0.3) { mortal } else { &[node] };
        faults.extend(nodes.iter().map(|node| crash(*node, When::At(at_ms), back_after_ms, Keep::Nothing)));
    }
    if mortal.len() <= 4 && random.random_bool(0.2) {
        let every_ms = random.pick(&[20, heal_ms / 90]);
        let span = Span::new(heal_ms - 89 * every_ms, heal_ms);
        faults.push(crash(random.pick(mortal), When::Every(every_ms, span), Some(5), Keep::Nothing));
    }
    faults
}

/// Asks all nodes what they have, right after values and right after restarts. Nobody is asked in a run with a pause,
/// because a paused node can't answer at once.
fn reads(load: &Load, faults: &[Fault], heal_ms: u64) -> Vec<Entry<Ask>> {
    let mut times_ms: BTreeSet<u64> = load.moments_ms.iter().copied().take(2).collect();
    for fault in faults {
        match fault {
            Fault::Pause { .. } => return Vec::new(),
            Fault::Crash { when: When::At(at_ms), back_after_ms: Some(after_ms), .. } => {
                times_ms.insert(heal_ms.min(at_ms + after_ms) + 1);
            }
            _ => {}
        }
    }
    times_ms.into_iter().map(|at_ms| ask(at_ms, Who::Everybody, Ask::Read, 1, 0)).collect()
}

/// A partition, mostly in a small cluster, so long that a node with a retry limit has given up. Both sides are handed
/// values in the first second, and are asked later what they have. Wall clocks jump. After that there are no new
/// values.
fn long_cut(draw: &mut Draw) -> Schedule {
    let nodes = if draw.index == 12 { MOST } else { draw.random.random_range(2..=4) };
    let mut order: Vec<usize> = (0..nodes).collect();
    order.shuffle(&mut draw.random);
    // In a large cluster only one node is partitioned, so its value has the longest way to go.
    let (side, others) = order.split_at(if nodes == MOST { 1 } else { draw.random.random_range(1..=nodes / 2) });
    // A node that compares with backoff may miss the deadline after some partition lengths and not after others.
    // Sometimes the partition is as long as a run allows.
    let span = Span::new(100, if draw.index == 9 { 25_000 } else { 12_000 - draw.index % 5 * 1_000 });
    let mut entries = Vec::new();
    for (value, at) in values(draw, 4).into_iter().zip([side, others].into_iter().cycle()) {
        let node = at[draw.random.random_range(0..at.len())];
        entries.push(broadcast(node, value, draw.random.random_range(span.from_ms..1_000)));
    }
    entries.push(ask(draw.random.random_range(span.from_ms..span.until_ms), Who::Everybody, Ask::Read, 1, 20));
    entries.push(Fault::Partition { side: side.iter().copied().map(NodeId::new).collect(), span }.into());
    if nodes < MOST {
        let by_ms = if draw.random.random_bool(0.7) { -60_000 } else { 60_000 };
        let jump = |node| Fault::Jump { node: NodeId::new(node), at_ms: span.until_ms - 1, by_ms };
        entries.extend((0..nodes).map(|node| jump(node).into()));
    }
    schedule(draw, nodes, span.until_ms, REPAIR_MS, entries)
}

/// Nodes hear of values repeatedly, also much later, and after they have forgotten them in a crash.
pub fn repetition(draw: &mut Draw) -> Schedule {
    if draw.index == 2 {
        // The restarted node has the same values as before, and the others have heard of them.
        let mut schedule = overheard(draw);
        schedule.entries.push(ask(11_000, Who::Node(NodeId::new(0)), Ask::Read, 180, 20));
        return schedule;
    }
    let (restarts, loses_one) = (draw.random.random_bool(0.5), draw.random.random_bool(0.1));
    Trouble { restarts, loses_one, late_ms: LONGEST_MS, ..Trouble::NETWORK }.draw(draw)
}

/// Messages are lost in one way or another.
pub fn losses(draw: &mut Draw) -> Schedule {
    match draw.index {
        0 | 9 | 12 => long_cut(draw),
        16 | 17 => interrupted(draw),
        11 => restless(draw),
        26 => unheard(draw, MOST, 0),
        7 | 8 | 10 | 15 => backlog(draw, [7, 8, 10, 15].partition_point(|index| *index < draw.index), None),
        13 | 14 | 18..22 => outage(draw, false),
        22..26 => crossed(draw, false),
        27..32 => estranged(draw, draw.index - 5, LATEST_MS),
        _ => Trouble::NETWORK.draw(draw),
    }
}

/// Nodes crash, along with any other fault.
pub fn crashes(draw: &mut Draw) -> Schedule {
    match draw.index {
        1 => alone(draw, 1, REPAIR_MS),
        5 => alone(draw, 80, REPAIR_MS),
        20 | 21 => overheard(draw),
        14 | 15 => backlog(draw, draw.index as usize - 13, Some((0..4, Some(5)))),
        10 => alone(draw, MOST_VALUES - 3, REPAIR_MS),
        9 | 11 | 96 | 98 => unheard(draw, 2, if draw.index < 96 { 1 } else { 64 }),
        97 | 99..102 => overtaken(draw),
        102..108 => rolling(draw, REPAIR_MS),
        22..34 => comeback(draw, false),
        34..40 | 108..123 => estranged(draw, draw.index - if draw.index < 40 { 34 } else { 102 }, LATEST_MS),
        40 | 41 => crash_loop(draw),
        42..46 | 74..84 => listener(draw),
        46..70 => comeback(draw, true),
        70..74 => outage(draw, true),
        84..88 => crossed(draw, true),
        123..125 => bereft(draw, 4_500, true, REPAIR_MS),
        88..96 => handover(draw),
        16..20 => stranded(draw, REPAIR_MS),
        _ => Trouble { restarts: true, loses_one: draw.random.random_bool(0.2), ..Trouble::NETWORK }.draw(draw),
    }
}

/// A node crashes up to three times, each time after the nodes had time to agree on who has what. Its wall clock jumps.
///
/// Around the last crash, its links to some nodes fail. Messages in one direction that were sent before the crash may
/// arrive long after it. Messages in the other direction are lost after it, or the other nodes are paused or down.
/// With `is_pair` no third node can help, and the combinations of these faults take turns.
fn comeback(draw: &mut Draw, is_pair: bool) -> Schedule {
    let (random, index) = (&mut draw.random, draw.index as usize);
    let mut all: Vec<NodeId> = (0..if is_pair { 2 } else { random.pick(&[2, 3, 3, 5]) }).map(NodeId::new).collect();
    all.shuffle(random);
    let (node, some) = (all[0], all[1..random.pick(&[2, 2, all.len()])].to_vec());
    let lives = if is_pair { 1 + draw.index / 2 % 2 } else { random.pick(&[1, 2, 2, 3]) };
    let life_ms = REPAIR_MS + random.random_range(0..1_000);
    let span = Span::new(lives * life_ms, (lives + 1) * life_ms + LATE_MS);
    let (mut entries, mut faults) = (Vec::new(), Vec::new());
    // A node without values of its own has nothing to send that would tell the others of its restart.
    let handed = if draw.index % 8 < 4 { &all[..] } else { &all[1..] };
    for life in 0..=lives {
        // A new value can hide that an older one is not sent again, so later ones are rare.
        for at in handed.iter().filter(|_| life == 0 || random.random_bool(0.1)) {
            entries.push(broadcast(at.index(), entries.len() as u64, life * life_ms + 200));
        }
    }
    for at_ms in (1..=lives).map(|life| life * life_ms) {
        faults.push(Fault::Jump { node, at_ms, by_ms: random.pick(&[-60_000, -60_000, FORWARD_MS]) });
        faults.push(crash(node, When::At(at_ms), Some(random.pick(&[1, 100])), Keep::Nothing));
    }
    let (boot_ms, by_ms) = (span.from_ms - life_ms, life_ms + LATE_MS / 2);
    // The late messages are those after the first second of a boot, those in it, or only those before any new value.
    let (from_ms, until_ms) =
        [(1_000, life_ms), (0, 1_000), (0, 150)][if is_pair { index / 8 % 3 } else { index / 2 % 2 }];
    let slow = Span::new(boot_ms + from_ms, boot_ms + until_ms);
    for other in some {
        let (from, to) = if draw.index.is_multiple_of(2) { (node, other) } else { (other, node) };
        faults.extend((is_pair || random.random_bool(0.8)).then_some(Fault::SlowLink { from, to, by_ms, span: slow }));
        faults.push(match random.random_range(0..8) {
            0 if !is_pair => Fault::Pause { node: other, span },
            1 if !is_pair => crash(other, When::At(span.from_ms), Some(by_ms), Keep::Nothing),
            _ => Fault::OneWay { from: vec![to], to: vec![from], span },
        });
    }
    entries.extend(faults.into_iter().map(Entry::Fault));
    let schedule = schedule(draw, all.len(), span.until_ms, REPAIR_MS, entries);
    Schedule { setup: Run { extra: draw.random.pick(&[Aim::Fast, Aim::Frugal]), ..schedule.setup }, ..schedule }
}

/// One of two nodes has run for a long time and is partitioned. It was handed a few values earlier, and is handed
/// `times` more now. Then it crashes, and is back for `calm_ms`.
///
/// With many values it also crashes at many syncs, and some of the writes before the sync survive. A node that
/// compacts its disk does so occasionally, in several writes, and a crash may come between any two. With hundreds of
/// values it crashes only there, so that its log gets long.
fn alone(draw: &mut Draw, times: u64, calm_ms: u64) -> Schedule {
    let node = NodeId::new(draw.index as usize % 2);
    let from_ms = draw.random.random_range(11_000..13_000);
    let crash_ms = from_ms + 20 * times + draw.random.random_range(0..20);
    let back_after_ms = draw.random.random_range(1..500);
    let span = Span::new(from_ms, crash_ms + back_after_ms);
    let crash = |when, back_after_ms, keep| crash(node, when, Some(back_after_ms), keep);
    let mut entries = vec![
        ask(1_000, Who::Node(node), Ask::Next, 3, 20),
        ask(from_ms, Who::Node(node), Ask::Next, times, 20),
        Fault::Partition { side: vec![node], span }.into(),
        crash(When::At(crash_ms), back_after_ms, Keep::Nothing).into(),
    ];
    for nth in 2..times {
        let whole = draw.random.random_range(0..=2);
        let (when, keep) = if times > 80 {
            (When::Halfway(from_ms + 20 * nth), Keep::First(1))
        } else {
            (When::BeforeSync(nth as u32), draw.random.pick(&[Keep::First(whole), Keep::FirstThenTorn(whole)]))
        };
        entries.extend(draw.random.random_ratio(40, times.max(80) as u32).then(|| crash(when, 5, keep).into()));
    }
    schedule(draw, 2, span.until_ms, calm_ms, entries)
}

/// The crashes of [`alone`] without the partition: the other node hears what is sent before a sync.
fn overheard(draw: &mut Draw) -> Schedule {
    let mut schedule = alone(draw, 80, REPAIR_MS);
    schedule.entries.retain(|entry| !matches!(entry, Entry::Fault(Fault::Partition { .. })));
    schedule
}

/// One node crashes permanently: each of eight nodes in turn, then any node among random faults, and then the first
/// node of a cluster of each size, and other likely hubs. One of the others hears nothing until the first attempt must
/// be over, so the repair is needed too. In the last runs, the node is lost after a long life.
pub fn one_is_gone(draw: &mut Draw) -> Schedule {
    let (nodes, dead, values) = match draw.index as usize {
        index @ 0..8 => (8, index, 7),
        index @ 12..14 => return backlog(draw, index - 11, Some(([0..1, 3..4][index - 12].clone(), None))),
        index @ 14..37 => (index - 11, 0, 2),
        10 | 11 | 37..41 => return long_gone(draw),
        53..59 => return bereft(draw, [25_900, 25_900, 14_000][draw.index as usize % 3], false, REPAIR_MS),
        index @ 41..53 => {
            let nodes = 3 + 2 * (index - 41);
            (nodes, [nodes - 1, 1, 2, nodes / 2][(index - 41) % 4], 2)
        }
        _ => return Trouble { loses_one: true, ..Trouble::NETWORK }.draw(draw),
    };
    let others: Vec<usize> = (1..nodes).map(|nth| (dead + nth) % nodes).collect();
    let value = |nth: usize| broadcast(others[nth], nth as u64, 20 + nth as u64);
    let mut entries: Vec<_> = (0..values).map(value).collect();
    entries.push(crash(NodeId::new(dead), When::At(10), None, Keep::Nothing).into());
    let (to, span) = (vec![NodeId::new(draw.random.pick(&others))], Span::new(0, 30 + aim(draw).reach_ms()));
    entries.push(
        Fault::OneWay { from: (0..nodes).map(NodeId::new).filter(|node| *node != to[0]).collect(), to, span }.into(),
    );
    schedule(draw, nodes, span.until_ms, REPAIR_MS, entries)
}

/// All nodes are idle for long after any faults. Values that were lost forever must cause no traffic.
pub fn all_is_said(draw: &mut Draw) -> Schedule {
    let calm_ms = REPAIR_MS + IDLE_MS;
    match draw.index {
        4 => return alone(draw, 80, calm_ms),
        7 => return unfinished(draw, 4),
        8 => return unfinished(draw, MOST),
        9 => return stranded(draw, calm_ms),
        10..15 => return deserted(draw),
        15 | 16 => return rolling(draw, calm_ms),
        3 | 6 | 17..26 | 32..35 => return lingering(draw),
        35..40 => return bereft(draw, if draw.index == 36 { 15_500 } else { 4_500 }, draw.index >= 38, calm_ms),
        26 => return idle_after(crossed(draw, true)),
        27 => return idle_after(overtaken(draw)),
        28 => return idle_after(handover(draw)),
        29..32 => return idle_after(estranged(draw, draw.index - 21, 15_500)),
        _ => {}
    }
    let (restarts, loses_one) = (draw.random.random_bool(0.5), draw.random.random_bool(0.5));
    let calm_ms = draw.random.pick(&[calm_ms, calm_ms, calm_ms + 8_000]);
    Trouble { restarts, loses_one, calm_ms, ..Trouble::NETWORK }.draw(draw)
}
