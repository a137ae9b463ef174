//! Which schedules test each promise.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::variety::{any_network, wrong_clocks};
use harness::processes::{self, Entry, Run};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Span, Swarm, When};

use super::contract::*;
use super::sequences::{again_and_again, before_a_stutter, one_at_a_time, restless};

/// A schedule of this exercise.
pub type Schedule = processes::Schedule<Detection>;

/// How long a run continues after the last deadline, to see whether the result lasts.
pub const AFTERWARDS_MS: u64 = 3_000;

/// A number of nodes that is too large for all-to-all heartbeats.
pub const MANY: usize = 30;

/// The maximum number of nodes, unless the contract says otherwise.
pub const MOST: usize = 7;

/// All nodes have booted by this time.
const BOOTED_MS: u64 = 500;

/// In place of the time at which all faults are over, in a run whose faults come one at a time.
pub const NEVER: u64 = u64::MAX / 1_000_000;

fn nodes(nodes: usize, heal_ms: u64, end_ms: u64, faults: Vec<Fault>) -> Schedule {
    Schedule { setup: Run::of(nodes, heal_ms, end_ms), entries: faults.into_iter().map(Into::into).collect() }
}

/// Nodes crash, and nothing else is wrong.
fn calm(nodes: usize, end_ms: u64, crashes: Vec<Fault>) -> Schedule {
    let mut schedule = self::nodes(nodes, NEVER, end_ms, crashes);
    schedule.setup.extra.is_calm = true;
    schedule
}

/// The node with this index.
pub fn n(index: usize) -> NodeId {
    NodeId::new(index)
}

/// A crash that loses all unsynced writes.
pub fn crash(node: NodeId, at_ms: u64, back_after_ms: Option<u64>) -> Fault {
    Fault::Crash { node, when: When::At(at_ms), back_after_ms, keep: Keep::Nothing }
}

/// One pause of a node.
pub fn pause(node: NodeId, from_ms: u64, until_ms: u64) -> Fault {
    Fault::Pause { node, span: Span::new(from_ms, until_ms) }
}

/// Adds what excuses nothing: any fast network, and wall clocks that are wrong or jump around the faults.
fn varied(draw: &mut Draw, mut schedule: Schedule) -> Schedule {
    let around = |entry: &Entry<_>| match *entry {
        Entry::Fault(Fault::Crash { when: When::At(at_ms), .. }) => vec![at_ms, at_ms + 500],
        Entry::Fault(Fault::Pause { span, .. } | Fault::Partition { span, .. }) => vec![span.from_ms, span.until_ms],
        _ => vec![draw.random.random_range(0..schedule.setup.end_ms)],
    };
    let moments_ms: Vec<u64> = schedule.entries.iter().flat_map(around).collect();
    let all: Vec<NodeId> = (0..schedule.setup.nodes).map(n).collect();
    schedule.entries.extend(wrong_clocks(&all, &moments_ms, &mut draw.random).into_iter().map(Into::into));
    Schedule { setup: any_network(schedule.setup, &mut draw.random), ..schedule }
}

/// A run with nodes that boot one after another, on any fast network and with wrong clocks.
pub fn any_run(draw: &mut Draw, count: usize, heal_ms: u64, end_ms: u64, faults: Vec<Fault>) -> Schedule {
    let schedule = spread(draw, nodes(count, heal_ms, end_ms, faults));
    varied(draw, schedule)
}

/// One or two nodes crash permanently. They may be neighbours.
pub fn crashes(draw: &mut Draw) -> Schedule {
    let count = match draw.index {
        3 => MANY,
        6 => draw.random.random_range(8..MANY),
        // A long run is cheaper with few nodes, and after two crashes the survivor has no other node to ask.
        4 | 7 => 3,
        _ => draw.random.random_range(3..=MOST),
    };
    // The crash comes early, perhaps before any node has heard of this one, or late, after time to learn something
    // wrong.
    let first_ms = match draw.index {
        2 => draw.random.random_range(1..100),
        4 => draw.random.random_range(160_000..170_000),
        5 => draw.random.random_range(30_000..31_000),
        _ => draw.random.random_range(2_000..3_000),
    };
    // Only the first node has booted this early.
    let first = if draw.index == 2 { 0 } else { draw.random.random_range(0..count) };
    let mut faults = vec![crash(n(first), first_ms, None)];
    let mut last_ms = first_ms;
    if draw.index % 2 == 1 || draw.index == 6 {
        let second = (first + draw.random.random_range(1..count)) % count;
        let second = if draw.index == 1 { (first + 1) % count } else { second };
        last_ms += match draw.index {
            1 => 0,
            // The first crash has been noticed by then, and may have changed how the others decide.
            5 => draw.random.random_range(3_500..6_000),
            6 => draw.random.random_range(SETTLE_MS..20_000),
            _ => draw.random.random_range(0..2_000),
        };
        faults.push(crash(n(second), last_ms, None));
    }
    let schedule = spread(draw, calm(count, last_ms + DETECT_MS + AFTERWARDS_MS, faults));
    varied(draw, schedule)
}

/// How long a run continues with nothing new to learn. A node that forgets what it has learned does so within this
/// time.
const LATER_MS: u64 = 150_000;

/// Messages have long delays, varying or fixed for each link; one such run lasts for minutes. Or messages are fast, and
/// there are many nodes.
pub fn slow_network(draw: &mut Draw) -> Schedule {
    let (count, end_ms) = match draw.index {
        1 => (MANY, 20_000),
        2 => (3, LEARN_MS + LATER_MS),
        4 => (draw.random.random_range(MOST + 1..MANY), 12_000),
        _ => (draw.random.random_range(3..=MOST), LEARN_MS + 10_000),
    };
    let (by_ms, span) = (SLOW_MS - 10, Span::new(0, end_ms + 1));
    let mut faults = vec![Fault::Jump { node: n(0), at_ms: end_ms - 3_000, by_ms: 60_000 }];
    if draw.index == 3 {
        let links = (0..count).flat_map(|from| (0..count).map(move |to| (n(from), n(to))));
        let slow = links.filter(|(from, to)| from != to && draw.random.random_bool(0.8));
        faults.extend(slow.map(|(from, to)| Fault::SlowLink { from, to, by_ms, span }));
    } else if count <= MOST {
        faults.push(Fault::Jittery { up_to_ms: by_ms, span });
    }
    any_run(draw, count, NEVER, end_ms, faults)
}

/// A node is paused repeatedly, for longer than a crash may go unnoticed: after other faults, or for minutes.
pub fn stutter(draw: &mut Draw) -> Schedule {
    let count = [4, draw.random.random_range(4..=MOST), 3][draw.index as usize % 3];
    let node = draw.random.random_range(0..count);
    let (mut faults, from_ms) = before_a_stutter(draw, count, node);
    // Mostly the longest allowed pause, because only that shows how long the timeout must be.
    let still_ms = if draw.index == 0 { draw.random.random_range(DETECT_MS + 500..=STILL_MS) } else { STILL_MS };
    let end_ms = from_ms + if draw.index == 2 { 360_000 } else { LEARN_MS + 15_000 };
    faults.push(Fault::Stutter { node: n(node), still_ms, going_ms: 500, span: Span::new(from_ms, end_ms) });
    if draw.index == 1 { nodes(count, NEVER, end_ms, faults) } else { any_run(draw, count, NEVER, end_ms, faults) }
}

/// Boots the nodes at different times, so that their periodic work is out of phase. After a pause, a node may then see
/// a message or a timer first.
fn apart(draw: &mut Draw, mut schedule: Schedule) -> Schedule {
    schedule.setup.extra.apart_ms = draw.random.random_range(1..=60);
    schedule
}

/// Boots the nodes one after another. Nodes that boot together send at the same moments, and news makes one hop each
/// time. Then news is seldom old, and a node that estimates its age makes only small mistakes.
fn spread(draw: &mut Draw, mut schedule: Schedule) -> Schedule {
    schedule.setup.extra.apart_ms = draw.random.random_range(1..=BOOTED_MS / schedule.setup.nodes as u64);
    schedule
}

/// Nodes are paused one after another. Either two or three have long pauses while their wall clocks jump, or more have
/// short pauses. Then the first pause may come right after the boot, and be short or long.
pub fn pauses(draw: &mut Draw) -> Schedule {
    let count = draw.random.random_range(3..=MOST);
    let mut all: Vec<usize> = (0..count).collect();
    all.shuffle(&mut draw.random);
    let mut faults = Vec::new();
    let apart_ms = draw.random.random_range(1..=60);
    let is_short = draw.index % 2 == 1;
    let paused = if is_short { count.min(4) } else { draw.random.random_range(2..=3) };
    let mut end_ms = if is_short { all[0] as u64 * apart_ms + 1 } else { 2_000 };
    // The first node is paused twice: right after its boot, and later like the others.
    let early = if is_short { &all[..1] } else { &[] };
    for (nth, node) in early.iter().chain(&all[..paused]).enumerate() {
        let from_ms = end_ms + draw.random.random_range(0..if is_short && nth == 0 { 100 } else { 1_000 });
        // The short runs use nine pause lengths, close together, because a node may handle most lengths and fail at
        // only a few.
        let longer_ms = 150 * ((draw.index / 2 * 3 + nth as u64) % 9);
        let for_ms = match nth {
            // Up to half a minute, because a node may allow for its own pauses only up to a limit.
            _ if !is_short && nth == 0 => draw.random.random_range(25_000..32_000),
            _ if !is_short => draw.random.random_range(DETECT_MS + 500..25_000),
            // Before the node has done any periodic work.
            0 if draw.index == 3 => draw.random.random_range(2_000..12_000),
            0 => draw.random.random_range(10..400),
            4 => draw.random.random_range(2_000..DETECT_MS + 1_000),
            _ => 1_000 + longer_ms + draw.random.random_range(0..150),
        };
        faults.push(pause(n(*node), from_ms, from_ms + for_ms));
        if !is_short {
            // The clock mostly jumps back, far enough that no time seems to have passed.
            let by_ms = draw.random.random_range(-30_000..=10_000) - for_ms as i64;
            faults.push(Fault::Jump { node: n(*node), at_ms: from_ms + for_ms / 2, by_ms });
        }
        end_ms = from_ms + for_ms + TRUST_MS + AFTERWARDS_MS;
    }
    let mut schedule = nodes(count, NEVER, end_ms, faults);
    schedule.setup.extra.apart_ms = apart_ms;
    schedule
}

/// Pauses of several nodes, many pauses of one node, and pauses among other faults.
pub fn pauses_among_faults(draw: &mut Draw) -> Schedule {
    match draw.index {
        0 => pauses(draw),
        1 => again_and_again(draw, Kind::Pause),
        _ => one_at_a_time(draw, &[Kind::Pause, Kind::Crash, Kind::Pause, Kind::Pause]),
    }
}

/// Nodes crash and restart: at once, or after all others have suspected them for a long time. The others may have
/// learned before to be patient with them.
pub fn restarts(draw: &mut Draw) -> Schedule {
    if draw.index == 4 {
        return many_lives(draw);
    }
    // The node is mostly up for so long that counting up to the same number again takes too long. Once it is up for ten
    // minutes, so that a count needs more than twelve bits.
    let (most, mut end_ms) = match draw.index {
        0 => (3, draw.random.random_range(640_000..660_000)),
        2 => (4, 12_000),
        5 => (MOST, draw.random.random_range(6_000..9_000)),
        _ => (MOST, 12_000),
    };
    let count = draw.random.random_range(3..=most);
    let node = n(draw.random.random_range(0..count));
    let mut faults = Vec::new();
    let is_known_to_pause = draw.index == 2;
    if is_known_to_pause {
        faults.extend([(2_000, 6_500), (7_500, 15_500)].map(|(from_ms, until_ms)| pause(node, from_ms, until_ms)));
        end_ms = 20_000;
    }
    // Then it is down repeatedly, each time for so long that all nodes suspect it, however patient they are. The last
    // time lasts for minutes.
    let lives = if is_known_to_pause { 6 } else { 2 };
    for life in 0..lives {
        let at_ms = end_ms + draw.random.random_range(0..1_000);
        let back_after_ms = match (draw.index + life) % 2 {
            _ if life == 5 => draw.random.random_range(130_000..140_000),
            _ if life > 1 => draw.random.random_range(SETTLE_MS..20_000),
            0 => draw.random.random_range(DETECT_MS + 500..20_000),
            _ => draw.random.random_range(1..800),
        };
        faults.push(crash(node, at_ms, Some(back_after_ms)));
        end_ms = at_ms + back_after_ms + TRUST_MS + AFTERWARDS_MS;
    }
    if draw.index % 2 == 1 {
        // A crash while the node records its restart, if it does.
        let keep = Keep::FirstThenTorn(0);
        faults.push(Fault::Crash { node, when: When::BeforeSync(2), back_after_ms: Some(20), keep });
    } else if !is_known_to_pause {
        let when = draw.random.pick(&[When::AfterSync(2), When::AfterSync(3), When::Unsynced(2), When::Halfway(1_000)]);
        faults.push(Fault::Crash { node, when, back_after_ms: Some(20), keep: Keep::First(1) });
    }
    // A patient node suspects late.
    let end_ms = if is_known_to_pause { end_ms + SETTLE_MS } else { end_ms };
    varied(draw, nodes(count, NEVER, end_ms, faults))
}

/// A node crashes repeatedly, more often than a byte can count. Then it runs for some time, crashes, and is down for so
/// long that it is suspected.
fn many_lives(draw: &mut Draw) -> Schedule {
    let (from_ms, period_ms) = (3_000, draw.random.random_range(180..250));
    let until_ms = from_ms + period_ms * draw.random.random_range(256..270);
    let when = When::Every(period_ms, Span::new(from_ms, until_ms));
    let crashes = Fault::Crash { node: n(1), when, back_after_ms: Some(5), keep: Keep::Nothing };
    let (last_ms, away_ms) = (until_ms + TRUST_MS + AFTERWARDS_MS, DETECT_MS + 500);
    let last = crash(n(1), last_ms, Some(away_ms));
    nodes(3, NEVER, last_ms + away_ms + TRUST_MS + AFTERWARDS_MS, vec![crashes, last])
}

/// Random faults of all kinds at once, and one severe fault that lasts all the time. Then some nodes crash permanently.
fn storm(draw: &mut Draw) -> Schedule {
    let random = &mut draw.random;
    let (count, until_ms) = (random.random_range(3..=MOST), random.pick(&[12_000, 20_000, 30_000]));
    let (node, span) = (n(random.random_range(0..count)), Span::new(random.pick(&[0, 2_000]), until_ms));
    let others: Vec<NodeId> = (0..count).map(n).filter(|other| *other != node).collect();
    let kinds = [&Kind::NETWORK[..], &[Kind::Crash, Kind::Pause, Kind::Clock, Kind::SlowNode]].concat();
    let mut faults = Swarm::of(count, &kinds, 12_000).draw(random);
    // Taken in turn, so that every check has each of them.
    faults.push(match draw.index % 6 {
        0 => Fault::Lossy { percent: random.pick(&[80, 100]), span },
        1 => Fault::Jittery { up_to_ms: 4_000, span },
        2 => Fault::Stutter { node, still_ms: random.pick(&[700, STILL_MS]), going_ms: 200, span },
        3 => Fault::OneWay { from: vec![node], to: others, span },
        4 => Fault::OneWay { from: others, to: vec![node], span },
        _ => Fault::Crash { node, when: When::Every(700, span), back_after_ms: Some(5), keep: Keep::Nothing },
    });
    // The last delayed message has arrived by then.
    let heal_ms = until_ms + 4_001;
    let first = node.index() + random.random_range(0..2);
    for dead in first..first + random.pick(&[1, 1, count - 2, count - 1]) {
        faults.push(crash(n(dead % count), heal_ms - random.pick(&[1, 1, 3_000, until_ms]), None));
    }
    any_run(draw, count, heal_ms, heal_ms + SETTLE_MS + AFTERWARDS_MS, faults)
}

/// All nodes but one are paused for long, or repeatedly, in case they learn from that. The remaining node crashes as
/// soon as they resume.
fn just_awake(draw: &mut Draw) -> Schedule {
    let count = draw.random.random_range(3..=MOST);
    let until_ms = draw.random.random_range(30_000..34_000);
    let times = if draw.index == 10 { 5 } else { 1 };
    let mut faults = Vec::new();
    for node in 1..count {
        let from_ms = draw.random.random_range(2_000..3_000);
        let each_ms = (until_ms - from_ms) / times;
        let ends_ms = (0..times).rev().map(|later| until_ms - later * each_ms);
        faults.extend(ends_ms.map(|end_ms| pause(n(node), end_ms + 400 - each_ms, end_ms)));
    }
    let at_ms = until_ms + draw.random.random_range(100..1_000);
    faults.push(crash(n(0), at_ms, None));
    apart(draw, nodes(count, at_ms + 1, at_ms + 1 + SETTLE_MS + AFTERWARDS_MS, faults))
}

/// Every node is paused for a while, or crashes and restarts. Some crash permanently before or after that, and the rest
/// may be partitioned in the end.
fn worn(draw: &mut Draw) -> Schedule {
    let count = draw.random.random_range(3..=MOST);
    let mut all: Vec<usize> = (0..count).collect();
    all.shuffle(&mut draw.random);
    let left = if draw.random.random_bool(0.5) { 2 } else { draw.random.random_range(1..count) };
    let (crash_chance, die_first) = ([0.0, 0.5, 1.0][draw.random.random_range(0..3)], draw.random.random_bool(0.5));
    let (mut faults, mut at_ms, mut over_ms) = (Vec::new(), 3_000, 0);
    for node in &all[..if die_first { left } else { count }] {
        let for_ms = match draw.random.random_range(0..3) {
            0 => draw.random.random_range(200..2_000),
            1 => draw.random.random_range(2_000..8_000),
            _ => draw.random.random_range(15_000..25_000),
        };
        faults.push(match draw.random.random_bool(crash_chance) {
            true => crash(n(*node), at_ms, Some(for_ms)),
            false => pause(n(*node), at_ms, at_ms + for_ms),
        });
        over_ms = over_ms.max(at_ms + for_ms);
        at_ms += draw.random.random_range(0..2_000);
    }
    let die_ms = if die_first { 2_500 } else { over_ms + draw.random.random_range(10..2_000) };
    faults.extend(all[left..].iter().map(|node| crash(n(*node), die_ms, None)));
    let mut heal_ms = over_ms.max(die_ms) + 1;
    if left > 1 && draw.random.random_bool(0.5) {
        let from_ms = heal_ms;
        heal_ms += draw.random.random_range(9_000..14_000);
        faults.push(Fault::Partition { side: vec![n(all[0])], span: Span::new(from_ms, heal_ms) });
    }
    apart(draw, nodes(count, heal_ms, heal_ms + SETTLE_MS + AFTERWARDS_MS, faults))
}

/// Nodes crash, and come back for a moment before they crash permanently. The others hear little or nothing of them in
/// between.
fn back_for_a_moment(draw: &mut Draw) -> Schedule {
    let count = draw.random.random_range(4..=MOST);
    let (mut faults, mut heal_ms) = (Vec::new(), 0);
    for node in 2..count {
        let at_ms = draw.random.random_range(2_000..6_000);
        let away_ms = draw.random.random_range(if node % 2 == 0 { 1..1_000 } else { DETECT_MS..12_000 });
        let last_ms = at_ms + away_ms + draw.random.random_range(20..450);
        faults.extend([crash(n(node), at_ms, Some(away_ms)), crash(n(node), last_ms, None)]);
        heal_ms = heal_ms.max(last_ms + 1);
    }
    apart(draw, nodes(count, heal_ms, heal_ms + SETTLE_MS + AFTERWARDS_MS, faults))
}

/// A node crashes, comes back for a shorter time than its first life, and crashes permanently. All nodes send at the
/// same moments, so news of both lives may circulate at once.
fn two_lives(draw: &mut Draw) -> Schedule {
    let node = n(draw.random.random_range(0..MOST));
    let at_ms = draw.random.random_range(8_000..12_000);
    let away_ms = draw.random.random_range(1..DETECT_MS);
    let last_ms = at_ms + away_ms + draw.random.random_range(300..1_000);
    let faults = vec![crash(node, at_ms, Some(away_ms)), crash(node, last_ms, None)];
    nodes(MOST, last_ms + 1, last_ms + 1 + SETTLE_MS + AFTERWARDS_MS, faults)
}

/// All nodes learn to be ever more patient with a node, and then it crashes permanently. Before that it always came
/// back, from a pause or from a crash together with two others. In the second case, the restarted nodes may first hear
/// of lives that are over. The last news of a node takes longest to spread in the largest cluster.
fn ever_longer(is_paused: bool) -> Schedule {
    let away = [(2_000, 6_500), (7_500, 14_500), (15_500, 26_500), (27_500, 41_500)];
    let crashes = |node| away.map(|(from_ms, until_ms)| crash(n(node), from_ms, Some(until_ms - from_ms)));
    let pauses = away.map(|(from_ms, until_ms)| pause(n(0), from_ms, until_ms));
    let mut faults: Vec<Fault> = if is_paused { pauses.into() } else { (0..3).flat_map(crashes).collect() };
    faults.push(crash(n(0), 46_000, None));
    nodes(MOST, 46_001, 46_001 + SETTLE_MS + AFTERWARDS_MS, faults)
}

/// Two nodes are away for minutes, and come back for a moment. They crash while that long silence is still remembered.
fn long_away(draw: &mut Draw) -> Schedule {
    let span = Span::new(2_000, 142_000);
    let last_ms = span.until_ms + draw.random.random_range(1_000..2_000);
    let away = [crash(n(1), span.from_ms, Some(140_000)), Fault::Partition { side: vec![n(2)], span }];
    let faults = [away, [1, 2].map(|node| crash(n(node), last_ms, None))].concat();
    any_run(draw, 3, last_ms + 1, last_ms + 1 + SETTLE_MS + AFTERWARDS_MS, faults)
}

/// A node crashes, and the wall clocks of the others are set back by a minute. One of these nodes restarts.
fn set_back(draw: &mut Draw) -> Schedule {
    let count = draw.random.random_range(3..=MOST);
    let mut faults = vec![crash(n(0), 3_000, None), crash(n(1), 5_000, Some(draw.random.random_range(1..1_000)))];
    faults.extend((1..count).map(|node| Fault::Jump { node: n(node), at_ms: 3_500, by_ms: -60_000 }));
    nodes(count, 6_000, 6_000 + SETTLE_MS + AFTERWARDS_MS, faults)
}

/// All nodes crash, and only two of them restart. These two never hear of the others again.
fn two_are_left() -> Schedule {
    nodes(MOST, 4_000, 22_000, (0..MOST).map(|at| crash(n(at), 3_000, [0, 3].contains(&at).then_some(500))).collect())
}

/// Faults of all kinds, and then a time without faults.
pub fn trouble(draw: &mut Draw) -> Schedule {
    match draw.index {
        0 | 6 => one_at_a_time(draw, &[Kind::Partition; 3]),
        18 => one_at_a_time(draw, &[Kind::Crash, Kind::Partition, Kind::Pause]),
        14 => long_away(draw),
        16 => again_and_again(draw, Kind::Partition),
        1 | 26 => ever_longer(draw.index == 1),
        2 => two_are_left(),
        3 => set_back(draw),
        4 | 10 => just_awake(draw),
        // One node is left alone for minutes.
        8 => nodes(MOST, 3_001, 183_000, (1..MOST).map(|node| crash(n(node), 3_000, None)).collect()),
        15 | 17 => restless(draw, draw.index == 15),
        5 | 7 | 9 | 11 | 13 => worn(draw),
        12 | 25 | 27 => back_for_a_moment(draw),
        28.. => two_lives(draw),
        _ => storm(draw),
    }
}

/// A live node is suspected: its messages are lost, and later it is paused. Or each node in turn is paused, runs
/// for a moment in which hardly any node hears of it, and is paused again. Then the first thing it hears may be that it
/// is dead.
pub fn mistaken(draw: &mut Draw) -> Schedule {
    let count = draw.random.random_range(3..=MOST);
    if draw.index % 2 == 1 {
        let (mut faults, mut at_ms) = (Vec::new(), 2_000);
        for node in (0..count).map(n) {
            // The second time the others are more patient.
            for long_ms in [DETECT_MS + 500, 2 * DETECT_MS] {
                for still_ms in [long_ms, draw.random.random_range(1_000..DETECT_MS)] {
                    faults.push(pause(node, at_ms, at_ms + still_ms));
                    at_ms += still_ms + draw.random.random_range(10..150);
                }
            }
        }
        return apart(draw, nodes(count, NEVER, at_ms + TRUST_MS, faults));
    }
    let node = n(draw.random.random_range(0..count));
    let others = (0..count).map(n).filter(|other| *other != node).collect();
    let from_ms = draw.random.random_range(2_000..3_000);
    let until_ms = from_ms + draw.random.random_range(DETECT_MS + 500..8_000);
    let unheard = Fault::OneWay { from: vec![node], to: others, span: Span::new(from_ms, until_ms) };
    let faults = vec![unheard, pause(node, until_ms + 1_000, until_ms + 6_000)];
    nodes(count, NEVER, until_ms + 10_000, faults)
}

/// A fault-free network in which one node crashes. The cluster has the maximum size, a medium size, or is small and
/// grows by one in each schedule. A node that sends to all others in small clusters sends most at the size just before
/// it stops doing so.
pub fn many(draw: &mut Draw) -> Schedule {
    let (count, windows) = match draw.index as usize {
        0 => (MANY, 3),
        1 => (4, 18),
        index @ (2 | 5 | 8) => (index + 2, 2),
        index @ ..12 => (index + 2, 1),
        _ => (draw.random.random_range(14..MANY), 1),
    };
    let at_ms = draw.random.random_range(2_000..2_500);
    let node = n(draw.random.random_range(0..count));
    // Several windows, to catch traffic that grows slowly or comes only now and then.
    varied(draw, calm(count, windows * WINDOW_MS - 1, vec![crash(node, at_ms, None)]))
}
