//! Which schedules test each promise. They are random: clients that read and write, and faults meanwhile.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{self, Entry, Run};
use rand::RngExt;
use rand::seq::{IndexedRandom, SliceRandom};
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Span, Swarm, When};

use super::contract::{Operation, PROMPT_MS, Registering, Request, RequestId};
use super::general::{MOST_WAITING, anything, crowd, echoes};

type Schedule = processes::Schedule<Registering>;

/// When the faults of most schedules end.
const HEAL_MS: u64 = 700;

/// This client reads at every node in the end. The clients before it take turns.
const LAST: u32 = 9;

/// A schedule with `count` requests to random nodes before `until_ms`, and then a read at each node. The run ends when
/// all requests must have been answered.
fn schedule(draw: &mut Draw, nodes: usize, count: u32, until_ms: u64, heal_ms: u64, faults: Vec<Fault>) -> Schedule {
    let random = &mut draw.random;
    let mut times: Vec<u64> = (0..count).map(|_| random.random_range(0..until_ms)).collect();
    times.sort_unstable();
    // A write is a new write even if it repeats the current value.
    let values: &[u32] = match random.random_range(0..4) {
        0 => &[1, 2],
        1 => &[0, 1, u32::MAX],
        _ if draw.index == 1 => &[0, 1, u32::MAX],
        _ => &[],
    };
    // In some runs nodes are asked for several things at once.
    let together = [1, 1, 2, 4][random.random_range(0..4)];
    // In some runs the numbers of a client's requests differ only in their upper bits.
    let apart = [0, 8, 0, 16][draw.index as usize % 4];
    let mut entries = Vec::new();
    let mut ask = |client, turn: u32, operation, node, at_ms| {
        let ask = Request { id: RequestId { client, number: 1 + (turn << apart) }, operation };
        entries.push(Entry::Ask { node: NodeId::new(node), ask, at_ms });
    };
    let mut place = (0, 0);
    for (at_ms, count) in times.into_iter().zip(0..) {
        if count % together == 0 {
            place = (random.random_range(0..nodes), at_ms);
        }
        let value = values.choose(random).copied().unwrap_or(count);
        let operation = if random.random_bool(0.5) { Operation::Write(value) } else { Operation::Read };
        let (turn, client) = (count / (LAST - 1), count % (LAST - 1));
        ask(client as u16 + 1, turn, operation, place.0, place.1);
    }
    let mut asked_ms = until_ms;
    for (node, turn) in (0..nodes).chain([0]).zip(0..) {
        asked_ms += 50;
        ask(LAST as u16, turn, Operation::Read, node, asked_ms);
    }
    entries.extend(faults.into_iter().map(Entry::Fault));
    Schedule { setup: Run::of(nodes, heal_ms, heal_ms.max(asked_ms) + PROMPT_MS), entries }
}

/// How many nodes there are.
fn size(draw: &mut Draw) -> usize {
    draw.random.random_range(3..=5)
}

/// Repeatedly, two nodes are asked to write at once. They are often the first and the last, whose ids collide if too
/// few bits are kept. Their writes reach each other, but reach the other nodes only after the reads.
pub fn two_writers(draw: &mut Draw) -> Schedule {
    const TURN_MS: u64 = 170;
    const TURNS: u64 = 10;
    let random = &mut draw.random;
    let count = [4, 5, 5][random.random_range(0..3)];
    let mut nodes: Vec<NodeId> = (0..count).map(NodeId::new).collect();
    let mut entries = Vec::new();
    for turn in 0..TURNS {
        nodes.shuffle(random);
        if random.random_bool(0.3) {
            nodes.sort_by_key(|node| ![0, count - 1].contains(&node.index()));
        }
        let (writers, others) = nodes.split_at(2);
        let from_ms = turn * TURN_MS;
        let mut ask = |client, node, operation, after_ms| {
            let ask = Request { id: RequestId { client, number: turn as u32 + 1 }, operation };
            entries.push(Entry::Ask { node, ask, at_ms: from_ms + after_ms });
        };
        for (client, writer) in (1..).zip(writers) {
            ask(client, *writer, Operation::Write(10 * turn as u32 + u32::from(client)), random.random_range(0..3));
        }
        for client in 3..=6 {
            ask(client, others[random.random_range(0..others.len())], Operation::Read, random.random_range(25..150));
        }
        let span = Span::new(from_ms + random.random_range(8..25), from_ms + 100);
        let slow = writers.iter().flat_map(|from| others.iter().map(move |to| (*from, *to)));
        entries.extend(
            slow.map(|(from, to)| Fault::SlowLink { from, to, by_ms: random.random_range(30..70), span }.into()),
        );
    }
    let heal_ms = TURNS * TURN_MS;
    Schedule { setup: Run::of(count, heal_ms, heal_ms + PROMPT_MS), entries }
}

/// Nothing goes wrong while `count` requests are made within `within_ms`.
pub fn calm(draw: &mut Draw, count: u32, within_ms: u64) -> Schedule {
    let nodes = size(draw);
    schedule(draw, nodes, count, within_ms, 0, Vec::new())
}

/// Faults of these kinds, or of three of them, happen while clients make requests.
pub fn trouble(draw: &mut Draw, kinds: &[Kind]) -> Schedule {
    let nodes = size(draw);
    let swarm = Swarm::of(nodes, kinds, HEAL_MS);
    // Two faults of each kind, so that they almost always have an effect.
    let kinds: Vec<Kind> = kinds.sample(&mut draw.random, 3).copied().collect();
    let faults = kinds.iter().chain(&kinds).map(|kind| swarm.one(*kind, &mut draw.random)).collect();
    schedule(draw, nodes, 24, HEAL_MS, HEAL_MS, faults)
}

/// One node is cut off, and messages are lost, duplicated and delayed, for longer than a node may wait before it begins
/// to work on a request. So even the slowest node meets these faults.
pub fn lasting(draw: &mut Draw) -> Schedule {
    let (nodes, span) = (size(draw), Span::new(0, HEAL_MS + PROMPT_MS));
    let faults = vec![
        Fault::Partition { side: vec![NodeId::new(draw.random.random_range(0..nodes))], span },
        Fault::Lossy { percent: 30, span },
        Fault::Duplicating { percent: 50, span },
        Fault::Jittery { up_to_ms: 100, span },
    ];
    schedule(draw, nodes, 12, HEAL_MS, span.until_ms + 200, faults)
}

/// Repeatedly, a node boots, reads, crashes, and reads again after another node has written. The answers to its first
/// read arrive late, and its wall clock shows the same time in both lives.
pub fn two_lives(draw: &mut Draw) -> Schedule {
    const TURN_MS: u64 = 150;
    const TURNS: u64 = 12;
    let random = &mut draw.random;
    let mut nodes = [0, 1, 2].map(NodeId::new);
    let mut entries = Vec::new();
    for turn in 0..TURNS {
        nodes.shuffle(random);
        let ([node, others @ ..], from_ms) = (nodes, turn * TURN_MS);
        let mut ask = |client, node, operation, after_ms| {
            let ask = Request { id: RequestId { client, number: turn as u32 + 1 }, operation };
            entries.push(Entry::Ask { node, ask, at_ms: from_ms + after_ms });
        };
        ask(1, node, Operation::Read, 6);
        ask(2, others[0], Operation::Write(turn as u32), 14);
        ask(3, node, Operation::Read, 60);
        let crash = |after_ms| Fault::Crash {
            node,
            when: When::At(from_ms + after_ms),
            back_after_ms: Some(2),
            keep: Keep::Nothing,
        };
        entries.extend([crash(1), crash(random.random_range(16..24))].map(Entry::Fault));
        entries.push(Fault::Freeze { node, span: Span::new(from_ms, from_ms + 60) }.into());
        let (by_ms, span) = (random.random_range(40..55), Span::new(from_ms + 5, from_ms + 45));
        entries.extend(others.map(|from| Fault::SlowLink { from, to: node, by_ms, span }.into()));
    }
    let heal_ms = TURNS * TURN_MS;
    Schedule { setup: Run::of(3, heal_ms, heal_ms + PROMPT_MS), entries }
}

/// In the middle of a write, a node is partitioned or stops receiving messages. The others continue, and so does the
/// node when it is back.
pub fn half_done(draw: &mut Draw) -> Schedule {
    let (nodes, heal_ms) = (size(draw), if draw.random.random_bool(0.7) { 1_000 } else { 3_000 });
    let mut schedule = schedule(draw, nodes, 40, heal_ms + 300, heal_ms, Vec::new());
    // Most values of the register should be read.
    for entry in &mut schedule.entries {
        if let Entry::Ask { ask, .. } = entry
            && draw.random.random_bool(0.6)
        {
            ask.operation = Operation::Read;
        }
    }
    let writes = schedule.entries.iter().filter_map(|entry| match entry {
        Entry::Ask { node, ask: Request { operation: Operation::Write(_), .. }, at_ms } => Some((*node, *at_ms)),
        _ => None,
    });
    let early: Vec<(NodeId, u64)> = writes.take(3).collect();
    let (node, asked_ms) = early.choose(&mut draw.random).copied().unwrap_or((NodeId::new(0), 0));
    let span = Span::new(asked_ms + draw.random.random_range(8..=24), heal_ms);
    let others = (0..nodes).map(NodeId::new).filter(|other| *other != node).collect();
    schedule.entries.push(match draw.random.random_bool(0.5) {
        true => Fault::OneWay { from: others, to: vec![node], span }.into(),
        false => Fault::Partition { side: vec![node], span }.into(),
    });
    schedule
}

/// Repeatedly, a node crashes in the middle of a write. Others may see its value. They replace it, and then the node
/// restarts.
pub fn down_in_the_midst(draw: &mut Draw) -> Schedule {
    const TURN_MS: u64 = 220;
    const TURNS: u64 = 8;
    let count = size(draw);
    let random = &mut draw.random;
    let mut nodes: Vec<NodeId> = (0..count).map(NodeId::new).collect();
    let mut entries = Vec::new();
    for turn in 0..TURNS {
        nodes.shuffle(random);
        let from_ms = turn * TURN_MS;
        let mut ask = |client, node, operation, after_ms| {
            let ask = Request { id: RequestId { client, number: turn as u32 + 1 }, operation };
            entries.push(Entry::Ask { node, ask, at_ms: from_ms + after_ms });
        };
        ask(1, nodes[0], Operation::Write(10 * turn as u32 + 1), 0);
        ask(2, nodes[1], Operation::Read, 45);
        ask(3, nodes[random.random_range(1..count)], Operation::Write(10 * turn as u32 + 3), 85);
        ask(4, nodes[random.random_range(0..count)], Operation::Read, 190);
        let when = When::At(from_ms + random.random_range(8..=24));
        entries.push(Fault::Crash { node: nodes[0], when, back_after_ms: Some(120), keep: Keep::Nothing }.into());
    }
    let heal_ms = TURNS * TURN_MS;
    Schedule { setup: Run::of(count, heal_ms, heal_ms + PROMPT_MS), entries }
}

/// Repeatedly, a node is partitioned while others write, and writes as soon as it is back. Or it is busy with another
/// request meanwhile, whose answers are delayed. Its knowledge is stale by then, even if it has written before, and
/// clocks are very wrong.
pub fn back_with_news(draw: &mut Draw) -> Schedule {
    const TURN_MS: u64 = 180;
    const TURNS: u64 = 8;
    let nodes = size(draw);
    let random = &mut draw.random;
    let offset = |node| Fault::Offset { node: NodeId::new(node), by_ms: random.random_range(-3_600_000..=3_600_000) };
    let mut entries: Vec<Entry<Request>> = (0..nodes).map(offset).map(Entry::Fault).collect();
    for turn in 0..TURNS {
        let (away, from_ms) = (random.random_range(0..nodes), turn * TURN_MS);
        let mut ask = |client, node, operation, after_ms| {
            let ask = Request { id: RequestId { client, number: turn as u32 + 1 }, operation };
            entries.push(Entry::Ask { node: NodeId::new(node), ask, at_ms: from_ms + after_ms });
        };
        for client in 1..=random.random_range(1..=2) {
            let other = (away + random.random_range(1..nodes)) % nodes;
            ask(client, other, Operation::Write(10 * turn as u32 + u32::from(client)), 45 * u64::from(client) - 40);
        }
        let is_cut_off = random.random_bool(0.5);
        if !is_cut_off {
            let writes = random.random_bool(0.5);
            ask(5, away, if writes { Operation::Write(10 * turn as u32 + 5) } else { Operation::Read }, 0);
        }
        ask(3, away, Operation::Write(10 * turn as u32 + 3), if is_cut_off { 96 } else { random.random_range(45..60) });
        ask(4, random.random_range(0..nodes), Operation::Read, 138);
        let (span, to) = (Span::new(from_ms, from_ms + 95), NodeId::new(away));
        if is_cut_off {
            entries.push(Fault::Partition { side: vec![to], span }.into());
        } else {
            let others = (0..nodes).map(NodeId::new).filter(|from| *from != to);
            entries.extend(others.map(|from| Fault::SlowLink { from, to, by_ms: 70, span }.into()));
        }
    }
    let heal_ms = TURNS * TURN_MS;
    Schedule { setup: Run::of(nodes, heal_ms, heal_ms + PROMPT_MS), entries }
}

/// Repeatedly, a write gets no further than its own node, which forgets it in a crash. Soon after, several clients ask
/// another node at once, whose messages to some nodes are delayed. All other nodes get reads.
pub fn left_behind(draw: &mut Draw) -> Schedule {
    const TURN_MS: u64 = 150;
    const TURNS: u64 = 10;
    let random = &mut draw.random;
    let mut nodes: Vec<NodeId> = (0..5).map(NodeId::new).collect();
    let mut entries = Vec::new();
    for turn in 0..TURNS {
        nodes.shuffle(random);
        let (writer, asked, others) = (nodes[0], nodes[1], &nodes[2..]);
        let from_ms = turn * TURN_MS;
        let mut ask = |client, node, operation, after_ms| {
            let ask = Request { id: RequestId { client, number: turn as u32 + 1 }, operation };
            entries.push(Entry::Ask { node, ask, at_ms: from_ms + after_ms });
        };
        ask(1, writer, Operation::Write(10 * turn as u32), 0);
        for client in 2..=5 {
            let writes = random.random_bool(0.5);
            let operation =
                if writes { Operation::Write(10 * turn as u32 + u32::from(client)) } else { Operation::Read };
            ask(client, asked, operation, 30);
        }
        for client in 6..=9 {
            ask(client, others[random.random_range(0..others.len())], Operation::Read, random.random_range(45..100));
        }
        let span = |after_ms, until_ms| Span::new(from_ms + after_ms, from_ms + until_ms);
        let back_after_ms = Some(1);
        entries.extend([
            Fault::OneWay { from: vec![writer], to: nodes[1..].to_vec(), span: span(random.random_range(1..12), 25) }
                .into(),
            Fault::Crash { node: writer, when: When::At(from_ms + 25), back_after_ms, keep: Keep::Nothing }.into(),
        ]);
        let slow_ms = random.random_range(35..60);
        entries.extend(others.iter().skip(1).map(|to| {
            Fault::SlowLink { from: asked, to: *to, by_ms: random.random_range(10..40), span: span(slow_ms, 120) }
                .into()
        }));
    }
    let heal_ms = TURNS * TURN_MS;
    Schedule { setup: Run::of(5, heal_ms, heal_ms + PROMPT_MS), entries }
}

/// Repeatedly, a node crashes in the middle of writing. Then it forms a majority with a node that has missed the last
/// writes. So it matters at once what the crashed node still has.
pub fn moving_majorities(draw: &mut Draw, turns: u64) -> Schedule {
    const TURN_MS: u64 = 120;
    let random = &mut draw.random;
    let mut nodes = [0, 1, 2].map(NodeId::new);
    nodes.shuffle(random);
    let [writer, crashing, away] = nodes;
    let keep = [Keep::First(1), Keep::FirstThenTorn(0)][random.random_range(0..2)];
    let mut entries = Vec::new();
    for turn in 0..turns {
        let from_ms = turn * TURN_MS;
        let mut ask = |client, node, operation, after_ms| {
            let ask = Request { id: RequestId { client, number: turn as u32 + 1 }, operation };
            entries.push(Entry::Ask { node, ask, at_ms: from_ms + after_ms });
        };
        ask(1, writer, Operation::Write(2 * turn as u32), 0);
        // Not always: a node that compacts at every sixteenth write would otherwise always do so at the first of the
        // two.
        if random.random_bool(0.8) {
            ask(2, writer, Operation::Write(2 * turn as u32 + 1), 40);
        }
        ask(3, [crashing, away][random.random_range(0..2)], Operation::Read, 75);
        for (node, after_ms, until_ms) in [(away, 0, 70), (writer, 70, TURN_MS)] {
            let span = Span::new(from_ms + after_ms, from_ms + until_ms);
            entries.push(Fault::Partition { side: vec![node], span }.into());
        }
    }
    let crash = |when| Entry::Fault(Fault::Crash { node: crashing, when, back_after_ms: Some(5), keep });
    // At irregular intervals, for the same reason.
    let (mut nth, most) = (0, [3, 5, 8][random.random_range(0..3)]);
    entries.extend((0..30).map(|_| {
        nth += random.random_range(1..=most);
        crash(When::BeforeSync(nth))
    }));
    // A long run also crashes in the middle of rare work, such as a compaction, and restarts from a well-used disk.
    entries.extend(
        (25..turns)
            .step_by(3)
            .map(|turn| crash(random.pick(&[When::Halfway(turn * TURN_MS), When::At(turn * TURN_MS + 68)]))),
    );
    let heal_ms = turns * TURN_MS;
    Schedule { setup: Run::of(3, heal_ms, heal_ms + PROMPT_MS), entries }
}

/// A long run in which counters outgrow a byte. One of three nodes is down, so work that is kept for it piles up.
fn long(draw: &mut Draw, until_ms: u64) -> Schedule {
    let node = NodeId::new(draw.random.random_range(0..3));
    let dies = Fault::Crash { node, when: When::At(0), back_after_ms: None, keep: Keep::Nothing };
    let mut schedule = schedule(draw, 3, 700, until_ms, 1, vec![dies]);
    for entry in &mut schedule.entries {
        if let Entry::Ask { node: asked, .. } = entry
            && *asked == node
        {
            *asked = NodeId::new((node.index() + 1) % 3);
        }
    }
    schedule
}

/// Requests wait for a majority, come after many restarts, or come for a long time.
pub fn waits(draw: &mut Draw) -> Schedule {
    match draw.index {
        0 => crowd(draw, MOST_WAITING / 2),
        22 => crowd(draw, 0),
        38 => crowd(draw, MOST_WAITING),
        39 => echoes(draw, 100, 1),
        40 => long(draw, 60_000),
        1..16 => missing(draw),
        _ => anything(draw, usize::MAX),
    }
}

/// Some nodes crash permanently, at once or in the middle of a request. One is partitioned, perhaps for long, and the
/// others suffer further faults. In the end a majority is available.
fn missing(draw: &mut Draw) -> Schedule {
    // In some runs the network is as slow as it may be, and only one node is asked, so no other node speaks first. That
    // node still reaches a second one, and no further fault makes it forget its requests.
    let is_lonely = (10..=12).contains(&draw.index);
    let nodes = if is_lonely { 5 } else { size(draw) };
    // With long waits there are few requests, because each one keeps retrying.
    let (count, heal_ms) = match draw.index % 10 {
        0 | 6 => (200, HEAL_MS),
        1 => (2, 61_000),
        2 | 3 => (5, 12_000),
        4 => (20, 3_000),
        5 => (40, 6_000),
        _ => (20, HEAL_MS),
    };
    let until_ms = match draw.index % 10 {
        // With a fixed retry interval, retries then come at all phases when a majority is back, also right before that.
        5 => 2_500,
        // A steady stream of new requests must not keep a node from finishing the earlier ones.
        6 => heal_ms + PROMPT_MS,
        _ => HEAL_MS,
    };
    let mut schedule = schedule(draw, nodes, count, until_ms, heal_ms, Vec::new());
    if draw.index % 10 == 5 {
        // On a slow network there is less time to spare.
        schedule.setup.latency_us = (30_000, 50_000);
    } else if is_lonely {
        schedule.setup.latency_us = (50_000, 50_000);
    }
    let random = &mut draw.random;
    let mut alive: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
    alive.shuffle(random);
    let dying = if random.random_bool(0.2) { 0 } else { random.random_range(1..=(nodes - 1) / 2) };
    let dying = alive.split_off(nodes - dying);
    let cut_off = alive[0];
    let away = Span::new(random.random_range(0..HEAL_MS / 2), heal_ms);
    let mut asked_ms = Vec::new();
    for (place, entry) in (0..).zip(&mut schedule.entries) {
        let Entry::Ask { node, at_ms, .. } = entry else { continue };
        if count > 20 || is_lonely {
            // All requests go to the partitioned node.
            *node = cut_off;
        }
        if until_ms > heal_ms && place < u64::from(count) {
            *at_ms = place * until_ms / u64::from(count);
        }
        let others_work = alive[1..].contains(node) && (away.from_ms..HEAL_MS).contains(at_ms);
        asked_ms.extend(others_work.then_some(*at_ms));
    }
    let at_once = random.random_bool(0.3);
    for node in dying {
        // A node that has just heard of a request may have answered half of it, while another node has not heard of it
        // yet.
        let asked_ms = asked_ms.choose(random).copied().unwrap_or(0);
        let at_ms = if at_once { 0 } else { asked_ms + random.random_range(6..=18) };
        schedule
            .entries
            .push(Fault::Crash { node, when: When::At(at_ms), back_after_ms: None, keep: Keep::Nothing }.into());
    }
    // The partitioned node may still send but not receive, and its wall clock may be set back.
    let side = alive[..=usize::from(is_lonely)].to_vec();
    let from = (0..nodes).map(NodeId::new).filter(|node| !side.contains(node)).collect();
    schedule.entries.push(match random.random_bool(0.3) {
        true => Fault::OneWay { from, to: side, span: away }.into(),
        false => Fault::Partition { side, span: away }.into(),
    });
    let (at_ms, by_ms) = (random.random_range(away.from_ms..HEAL_MS), -random.random_range(0..60_000));
    schedule.entries.push(Fault::Jump { node: cut_off, at_ms, by_ms }.into());
    if draw.index % 5 == 3 {
        // The power fails, so no node is left that has missed nothing and could tell the others.
        let at_ms = random.random_range(HEAL_MS / 2..HEAL_MS - 100);
        schedule.entries.extend(alive.iter().map(|node| {
            let back_after_ms = Some(random.random_range(50..100));
            Fault::Crash { node: *node, when: When::At(at_ms), back_after_ms, keep: Keep::Nothing }.into()
        }));
    }
    let trouble = Swarm { nodes: alive, ..Swarm::of(nodes, &Kind::ANY, HEAL_MS) }.draw(random);
    schedule.entries.extend(trouble.into_iter().filter(|_| !is_lonely).map(Entry::Fault));
    schedule
}

/// A busy time, long partitions, many restarts, or a long time with almost nothing to do, perhaps with a node that is
/// down permanently.
pub fn costs(draw: &mut Draw) -> Schedule {
    if draw.index == 12 {
        return echoes(draw, 100, 1);
    }
    if draw.index > 8 {
        let mut schedule = anything(draw, usize::MAX);
        // A request that is resumed after a crash has no budget for a long wait.
        schedule.entries.retain(|entry| !matches!(entry, Entry::Fault(Fault::Crash { .. })));
        return schedule;
    }
    let schedule = match draw.index % 4 {
        // The largest cluster first, because all-to-all messages cost most there.
        0 => {
            let nodes = 5 - (draw.index / 4) as usize % 3;
            schedule(draw, nodes, 60, 500, 0, Vec::new())
        }
        1 => missing(draw),
        2 => calm(draw, 2, 500),
        _ if draw.index == 7 => long(draw, 5_000),
        _ => {
            let (nodes, dead) = (size(draw), NodeId::new(draw.random.random_range(0..3)));
            let dies = Fault::Crash { node: dead, when: When::At(0), back_after_ms: None, keep: Keep::Nothing };
            schedule(draw, nodes, 60, 1_000, 1_000, vec![dies])
        }
    };
    // On a fast network there is time for many messages while a request waits.
    let latency_us = if draw.index % 8 < 4 { (1_000, 5_000) } else { schedule.setup.latency_us };
    // Slightly too many background messages show only when nothing else is sent for a long time. So do slow retries
    // to a node that is down.
    let end_ms = if draw.index % 4 == 2 || draw.index == 7 { 60_000 } else { 10_000 };
    Schedule { setup: Run { end_ms: schedule.setup.end_ms.max(end_ms), latency_us, ..schedule.setup }, ..schedule }
}
