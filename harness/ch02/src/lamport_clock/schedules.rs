//! Which schedules test each promise about events.

use harness::exercise::Draw;
use harness::processes::variety::FORWARD_MS;
use harness::processes::{self, Act, Aimed, Run, Who};
use harness::{NodeId, Random};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Pick, Span, WALL_START_US, When};

use super::contract::{Lamport, Request, Stamp};
use crate::traffic::{self, Ask, BUSY_MS, Crashes, Entry, MIXED, SIMPLE, crash, n, restart, run, wrong_clocks};

/// A schedule of this exercise.
pub type Schedule = processes::Schedule<Lamport>;

/// A short run of this many nodes.
pub fn nodes(nodes: usize, entries: Vec<Entry<Request>>) -> Schedule {
    Schedule { setup: run(nodes, ()), entries }
}

/// A node gets this request many times, at regular intervals from `at_ms` on.
fn steady(node: usize, at_ms: u64, ask: Ask<Request>, times: u64, every_ms: u64) -> Entry<Request> {
    Entry::Aimed(Aimed { at_ms, who: Who::Node(n(node)), act: Act::Ask { ask, times, every_ms } })
}

/// No message is lost and no node crashes. Messages may arrive twice, and in later schedules wall clocks are wrong.
fn calm(draw: &mut Draw) -> Schedule {
    let count = draw.random.random_range(2..=4);
    let mut steps = traffic::calm_steps(draw, count, 12);
    if draw.index >= SIMPLE {
        steps.extend(wrong_clocks(draw, count));
    }
    nodes(count, steps)
}

/// `base`, and numbers that differ from it in one bit or by a power of ten, in random order.
fn similar_numbers(base: u32, random: &mut Random) -> Vec<u32> {
    let digits = (1..10).map(|power| base.wrapping_sub(10_u32.pow(power)));
    let mut numbers: Vec<u32> = (0..32).map(|bit| base ^ (1 << bit)).chain(digits).chain([base]).collect();
    numbers.shuffle(random);
    numbers
}

/// The first of 1 or 5 nodes gets requests with [`similar_numbers`], all at once. They are messages to itself (kind 0),
/// messages to another node (kind 1), or local events (kind 2).
fn similar_requests(kind: u64, random: &mut Random) -> Schedule {
    let (count, base) = if kind == 0 { (1, 0) } else { (5, random.random::<u32>()) };
    let numbers = similar_numbers(base, random);
    let ask = |number| if kind == 2 { Ask::HappenAs(number) } else { Ask::TellAs(number, n(count - 1)) };
    nodes(count, numbers.into_iter().map(|number| Entry::Ask { node: n(0), ask: ask(number), at_ms: 4 }).collect())
}

/// The first node has an event before each of its messages to the second, so the receiver needs the time of every one.
/// They have [`similar_numbers`], and are 12 ms apart to arrive in order.
fn always_ahead(random: &mut Random) -> Schedule {
    // The high bits keep these numbers apart from those of the local events.
    let numbers = similar_numbers(random.random::<u32>() | 0xc000_0000, random);
    let round = |(nth, number): (u32, u32)| {
        let asks = [Ask::HappenAs(nth), Ask::TellAs(number, n(1))];
        asks.map(|ask| Entry::Ask { node: n(0), ask, at_ms: 12 * u64::from(nth) })
    };
    nodes(2, (1..).zip(numbers).flat_map(round).collect())
}

/// A node restarts this many times, every 4 ms from `at_ms` on.
fn restarts(node: usize, at_ms: u64, times: u64) -> impl Iterator<Item = Entry<Request>> {
    (0..times).map(move |nth| restart(n(node), at_ms + 4 * nth))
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
    match draw.index {
        13 => copies_far_apart(8, Vec::new()),
        21..=23 => similar_requests(draw.index - 21, &mut draw.random),
        29 => sparse(&mut draw.random),
        // The other promises have the floods, which are expensive.
        MIXED.. if !draw.index.is_multiple_of(4) => mixed(draw, Crashes::Never),
        _ => calm(draw),
    }
}

/// At first, the only faults are duplicated messages, wrong clocks and crashes.
pub fn calm_or_crashes(draw: &mut Draw) -> Schedule {
    match draw.index {
        SIMPLE => never_idle(),
        11 => restarts_on_the_way(5_000, 1),
        13 => {
            let newer = steady(0, 4_500, Ask::Tell(n(1)), 1, 0);
            copies_far_apart(4, restarts(0, 2_000, 50).chain(restarts(1, 4_000, 50)).chain([newer]).collect())
        }
        14 => senders_stay_down(),
        15 | 16 => similar_requests(draw.index - 15, &mut draw.random),
        17 => long_outages(&mut draw.random),
        19 => similar_requests(2, &mut draw.random),
        // The mixed run with this number has an expensive flood of local events. `crashes` has such floods.
        28 => sparse(&mut draw.random),
        MIXED.. => mixed(draw, if draw.index.is_multiple_of(4) { Crashes::Never } else { Crashes::Anywhere }),
        index if index % 3 == 2 => random_crashes(draw),
        _ => calm(draw),
    }
}

/// Three nodes have a few requests over a whole run: at random times, and around round times, where a count of
/// milliseconds may overflow or a cleanup may run. The low 32 bits of the wall clocks overflow at one of these times.
pub fn sparse(random: &mut Random) -> Schedule {
    let by_ms = (1 << 32) - (1 << 16) - (WALL_START_US / 1_000) as i64;
    let mut entries: Vec<_> = (0..3).map(|node| Fault::Offset { node: n(node), by_ms }.into()).collect();
    for round_ms in [1 << 12, 10_000, 30_000, 1 << 15, 60_000, 1 << 16, 100_000] {
        let asks = [(0, Ask::Tell(n(1))), (1, Ask::Tell(n(0))), (0, Ask::Happen)].into_iter().zip(round_ms - 1..);
        entries.extend(asks.map(|((node, ask), at_ms)| Entry::Ask { node: n(node), ask, at_ms }));
    }
    for nth in 0..12 {
        let ask = if nth % 4 == 0 { Ask::AboutNews(random.random()) } else { Ask::Tell(n(nth / 4)) };
        entries.push(Entry::Ask { node: n(nth % 3), ask, at_ms: random.random_range(1..117_000) });
    }
    Schedule { setup: Run::of(3, 119_000, 119_020), entries }
}

/// A [`sparse`] run in which one node is down for most of the time, one starts as late, and one restarts at random.
/// Early messages arrive after their receiver is back, or while their sender is still down.
fn long_outages(random: &mut Random) -> Schedule {
    let mut schedule = sparse(random);
    let back_after_ms = Some(110_000);
    let down = |node, at| Fault::Crash { node: n(node), when: When::At(at), back_after_ms, keep: Keep::Nothing }.into();
    schedule.entries.extend([down(1, 1_400), down(2, 0), restart(n(0), random.random_range(66_000..100_000))]);
    // The second node goes down with a time that its wall clock has not reached when it is back.
    let jumps = [(50, FORWARD_MS / 2), (200, -FORWARD_MS / 2)];
    schedule.entries.extend(jumps.map(|(at_ms, by_ms)| Fault::Jump { node: n(1), at_ms, by_ms }.into()));
    schedule.entries.push(steady(1, 1_200, Ask::Happen, 2, 110_300));
    for (from, to, by_ms) in [(0, 1, 112_000), (0, 2, 112_000), (1, 0, 105_000)] {
        let slow = Fault::SlowLink { from: n(from), to: n(to), by_ms, span: Span::new(0, 1_300) };
        schedule.entries.extend([steady(from, 100, Ask::Tell(n(to)), 1, 0), slow.into()]);
    }
    schedule
}

/// This many messages all arrive twice, some seconds or almost a whole run apart. `entries` says what else happens.
fn copies_far_apart(messages: u64, mut entries: Vec<Entry<Request>>) -> Schedule {
    let late = |nth, after_ms| Fault::Duplicate { from: n(0), to: n(1), nth, after_ms }.into();
    let twice = Fault::Duplicating { percent: 100, span: Span::new(0, 119_000) }.into();
    entries.extend([steady(0, 0, Ask::Tell(n(1)), messages, 4), twice, late(1, 110_000), late(3, 5_000)]);
    Schedule { setup: Run::of(2, 119_000, 119_020), entries }
}

/// Work keeps coming for longer than a message may wait at its sender. The first node keeps sending to the second,
/// which keeps receiving from all others and sorting. Early messages of both to other receivers must still leave.
fn never_idle() -> Schedule {
    let waiting = [(0, 0), (0, 4), (1, 1), (1, 0)].map(|(from, to)| steady(from, 60, Ask::Tell(n(to)), 1, 0));
    // Senders take turns, so the second node has no pause even if each sender collects its messages.
    let turns = (2..5).map(|from| steady(from, 18 * (from as u64 - 2), Ask::Tell(n(1)), 22, 54));
    let set_back = (0..2).map(|node| Fault::Jump { node: n(node), at_ms: 61, by_ms: -480_000 }.into());
    let entries = waiting.into_iter().chain(turns).chain(set_back).chain([steady(1, 58, Ask::AboutNews(0), 50, 22)]);
    Schedule { setup: Run::of(5, 119_000, 119_020), ..copies_far_apart(280, entries.collect()) }
}

/// Messages on all links are delayed by this much. Meanwhile, two of the three nodes restart and newer messages arrive.
/// The first node begins this many `lives`, and sends a message in each.
fn restarts_on_the_way(by_ms: u64, lives: u64) -> Schedule {
    let mut entries: Vec<_> = restarts(0, 2_404, lives).chain(restarts(2, 2_404, lives + 1)).collect();
    entries.push(steady(0, 2_406, Ask::Tell(n(1)), lives, 4));
    for (from, to) in [(0, 1), (0, 2), (1, 0), (1, 2), (2, 0), (2, 1)] {
        let slow = Fault::SlowLink { from: n(from), to: n(to), by_ms, span: Span::new(1_200, 2_400) };
        entries.extend([steady(from, 10, Ask::Tell(n(to)), 3, 1_300), slow.into()]);
    }
    Schedule { setup: Run::of(3, by_ms + 2_500, by_ms + 2_520), entries }
}

/// Nodes crash while or just after they send to the first node. When they restart, it is too late for that message.
fn senders_stay_down() -> Schedule {
    let down = |node, when| Fault::Crash { node: n(node), when, back_after_ms: Some(1_200), keep: Keep::Everything };
    let whens = [When::At(11), When::BeforeSend(1), When::BeforeOutput(1), When::AfterSync(1)];
    let sender = |(node, when)| [steady(node, 10, Ask::Tell(n(0)), 2, 1_300), down(node, when).into()];
    nodes(5, (1..).zip(whens).flat_map(sender).collect())
}

/// Messages are lost, delayed, duplicated and reordered. In every third schedule the clocks disagree as well. Later
/// schedules also have clocks that are years apart, or restarts.
pub fn troubled(draw: &mut Draw) -> Schedule {
    match draw.index {
        // The mixed runs with these two numbers have expensive floods. `chain` and `busy_link` have such floods.
        24 => return always_ahead(&mut draw.random),
        28 => return sparse(&mut draw.random),
        MIXED.. => return mixed(draw, if draw.index.is_multiple_of(3) { Crashes::Never } else { Crashes::Anywhere }),
        _ => {}
    }
    let count = draw.random.random_range(2..=5);
    let mut steps = traffic::troubled_steps(draw, count, 20);
    steps.extend((draw.index == 4).then(|| traffic::leap(draw, count)));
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
    let mut schedule = match draw.index {
        8 | 25 => short_lives(&mut draw.random),
        9 => longest_life(),
        10 => crashes_in_a_row(draw, Keep::FirstThenTorn(0)),
        11 => restarts_on_the_way(110_000, 49),
        12 => long_mixed_life(),
        13 => alone(),
        14 => chain(),
        15 => relay(),
        16 => crashes_in_a_row(draw, Keep::FirstThenTorn(1)),
        // The round numbers that don't divide 1,024 divide 1,000.
        17 => every_kind_passes(1_000),
        18 => return long_outages(&mut draw.random),
        // Without the first two lives, the node stays within the limit of events.
        19 => nodes(2, traffic::block_lives().split_off(4)),
        21 => interrupted_receipts(20, &mut draw.random),
        22 => return overtaken(5, 0, &mut draw.random),
        23 => conversation(),
        24 => every_kind_passes(100), // It replaces an expensive flood of messages, which other promises have.
        26 => return overtaken(3, 1, &mut draw.random),
        27 => interrupted_receipts(1_100, &mut draw.random),
        28 => flood_to_all(),
        30 => {
            // The sender stays ahead, so the receiver needs the time of every message.
            let rounds = vec![steady(0, 10, Ask::Happen, 260, 12), steady(0, 11, Ask::Tell(n(1)), 260, 12)];
            busy_link(rounds, restart(n(0), 4_200))
        }
        31 => {
            let loss = Fault::OneWay { from: vec![n(0)], to: vec![n(1)], span: Span::new(0, 4_200) };
            busy_link(vec![steady(0, 10, Ask::Tell(n(1)), 260, 0)], loss.into())
        }
        32 => empty_lives(),
        33 => return slow_lives(),
        34 => return overtaken(4, 20, &mut draw.random),
        35 => receipts_land_on(1_000),
        36 => receipts_land_on(1_024),
        MIXED.. => return mixed(draw, Crashes::Anywhere),
        _ => return random_crashes(draw),
    };
    // A wall clock that moves on would hide what a disk has lost. So the first events happen far in the future.
    for node in (0..schedule.setup.nodes).map(n) {
        let back = [3, 6, 14, 32, 40].map(|at_ms| Fault::Jump { node, at_ms, by_ms: -FORWARD_MS / 5 }.into());
        schedule.entries.extend(back.into_iter().chain([Fault::Offset { node, by_ms: FORWARD_MS }.into()]));
    }
    schedule
}

/// A node crashes when it leaves a write unsynced, and the first times that it syncs several writes at once. Those
/// crashes keep these parts of the writes, and then all.
fn interruptions(node: NodeId, keeps: [Keep; 3]) -> impl Iterator<Item = Entry<Request>> {
    let halfway = keeps.into_iter().chain([Keep::Everything]).map(move |keep| crash(node, When::Halfway(10), keep));
    halfway.chain([crash(node, When::Unsynced(1), Keep::Nothing)])
}

/// A node must send a message while it has local events without a pause. Then it has as many receipts in a row as the
/// contract allows, all behind its time. The oldest message arrives last. Then the node and the sender restart.
fn long_mixed_life() -> Schedule {
    let twice = Fault::Duplicating { percent: 100, span: Span::new(0, 5_200) }.into();
    let slow = Fault::SlowLink { from: n(0), to: n(1), by_ms: 4_000, span: Span::new(0, 1_100) }.into();
    let mut entries = vec![twice, slow, steady(0, 2, Ask::Tell(n(1)), 1, 0), steady(1, 4, Ask::Tell(n(0)), 1, 0)];
    entries.extend([steady(1, 5, Ask::Happen, 490, 3), steady(0, 1_500, Ask::Tell(n(1)), 348, 4)]);
    entries.extend((0..2).flat_map(|node| [restart(n(node), 5_200), traffic::burst(node, 1, 5_205)]));
    Schedule { setup: Run::of(2, 5_210, 5_220), entries }
}

/// Three times, all other nodes get ahead of the first node, each further than the one before: by restarts, events and
/// wall clocks. Their messages arrive at one instant, or close together. Then the first node restarts.
fn overtaken(count: usize, gap_ms: u64, random: &mut Random) -> Schedule {
    let (mut entries, mut at_ms, mut ahead_ms) = (Vec::new(), 10, 0);
    let mut idle = [(0, 0), (0, 0), random.pick(&[(100_000, 0), (0, 100_000)])];
    idle.shuffle(random);
    for (before_ms, after_ms) in idle {
        let mut others: Vec<usize> = (1..count).collect();
        others.rotate_left(random.random_range(0..count - 1));
        entries.extend(others.iter().map(|&node| steady(0, at_ms, Ask::Tell(n(node)), 1, 0)));
        at_ms += 1_020 + before_ms;
        for (rank, &node) in (0..).zip(&others) {
            ahead_ms += FORWARD_MS / 12;
            let jump = |at_ms, by_ms| Fault::Jump { node: n(node), at_ms, by_ms }.into();
            entries.extend([jump(at_ms, ahead_ms), jump(at_ms + 90, -ahead_ms)]);
            entries.extend(restarts(node, at_ms, rank + 1).chain([steady(node, at_ms + 2, Ask::Happen, rank + 1, 4)]));
            entries.push(steady(node, at_ms + 20 + rank * gap_ms, Ask::Tell(n(0)), 1, 0));
        }
        // What a node does just before and just after a restart decides which of its writes matter.
        let asks = [Ask::Happen, Ask::Tell(n(0)), Ask::Tell(n(1)), Ask::AboutNews(at_ms)];
        let last = steady(0, at_ms + 21 + random.pick(&[0, 1_070]), random.pick(&asks), 1, 0);
        entries.extend(random.random_bool(0.4).then_some(last));
        at_ms += 1_100 + after_ms;
        entries.extend(restarts(0, at_ms, random.pick(&[1, 1, 2])));
        entries.push(steady(random.pick(&[0, others[0]]), at_ms + 10, Ask::Tell(n(0)), 1, 0));
        at_ms += 1_030;
    }
    entries.extend((gap_ms > 1).then(|| Fault::Duplicating { percent: 100, span: Span::new(0, at_ms) }.into()));
    Schedule { setup: Run { latency_us: (1_000, 1_000), ..Run::of(count, at_ms, at_ms + 20) }, entries }
}

/// Again and again, the second node gets ahead and tells the first, which crashes if it needs several writes for that
/// receipt. A copy arrives this much later: as the first event of the next life, or after a local event.
fn interrupted_receipts(after_ms: u64, random: &mut Random) -> Schedule {
    let mut keeps = [Keep::Nothing, Keep::First(1), Keep::First(2), Keep::FirstThenTorn(0), Keep::FirstThenTorn(1)];
    keeps.shuffle(random);
    let mut entries = vec![traffic::burst(0, 20, 1), traffic::burst(1, 21, 1)];
    for ((nth, at_ms), keep) in (1..).zip((50..).step_by(2_200)).zip(keeps) {
        entries.extend(restarts(1, at_ms, 3).chain([steady(1, at_ms + 2, Ask::Happen, 3, 4)]));
        entries.extend([steady(1, at_ms + 12, Ask::Tell(n(0)), 1, 0), crash(n(0), When::Halfway(at_ms), keep)]);
        entries.push(Fault::Duplicate { from: n(1), to: n(0), nth, after_ms }.into());
        entries.push(traffic::burst(0, 1, at_ms + 1_080));
        entries.extend(random.random_bool(0.5).then(|| restart(n(0), at_ms + 1_090)));
    }
    Schedule { setup: Run::of(2, 11_050, 11_070), entries }
}

/// The only node has a few short lives. The last one ends with a chain of messages to itself.
fn alone() -> Schedule {
    let last = [steady(0, 50, Ask::Tell(n(0)), 66, 1), restart(n(0), 1_150), traffic::burst(0, 1, 1_160)];
    nodes(1, traffic::lives(0, [1, 2, 12]).into_iter().chain(last).collect())
}

/// A node that has restarted must send as many messages as the contract allows, all at once. Most go to itself. Then
/// all nodes restart.
fn flood_to_all() -> Schedule {
    let flood = (0..5).map(|to| steady(0, 10, Ask::Tell(n(to)), if to == 0 { 270 } else { 20 }, 0));
    let ends = (0..5).flat_map(|node| [restart(n(node), 1_101), traffic::burst(node, 1, 1_110)]);
    nodes(5, flood.chain(ends).chain([traffic::burst(0, 1, 1), restart(n(0), 2)]).collect())
}

/// A node has as many events as the contract allows, with [`interruptions`]. Near the end, a crash tears its long log.
/// Two lives without an event follow, so the last event shows what a restart has left on the disk.
fn longest_life() -> Schedule {
    let mut entries = vec![steady(0, 4, Ask::Happen, 1_150, 2), traffic::burst(0, 48, 2_390)];
    entries.push(crash(n(0), When::BeforeSync(1_175), Keep::FirstThenTorn(0)));
    entries.extend(restarts(0, 2_402, 2).chain([traffic::burst(0, 1, 2_408)]));
    entries.extend(interruptions(n(0), [Keep::First(2), Keep::Nothing, Keep::First(3)]));
    // After an early restart, one of these syncs is the one that reserves the next block of times.
    entries.extend([traffic::burst(0, 1, 1), restart(n(0), 2)]);
    entries.extend([3, 6].map(|nth| crash(n(0), When::BeforeSync(nth), Keep::FirstThenTorn(0))));
    Schedule { setup: Run::of(2, 2_416, 2_426), entries }
}

/// Four nodes take turns: each has a long life and then tells the next, so their times add up. The last of them
/// exchanges messages with a fifth node, which has had no event. Then the four restart. An early message arrives last.
fn chain() -> Schedule {
    let tell = |from, to, at_ms| Entry::Ask { node: n(from), ask: Ask::Tell(n(to)), at_ms };
    // With their messages, the nodes have 1,001, 1,048, 1,025 and 1,034 events. If each event adds one, their last
    // times are 1,001, 2,048, 3,073 and 4,107. The first three lives end where a block of times is likely to end.
    let mut entries = vec![traffic::burst(0, 1_000, 30), tell(0, 1, 31), traffic::burst(1, 1_005, 1_100)];
    // The second node tears its long log, and again just after a restart that may have compacted the log.
    entries.extend([1_012, 1_014].map(|nth| crash(n(1), When::BeforeSync(nth), Keep::FirstThenTorn(0))));
    entries.push(steady(1, 1_101, Ask::Happen, 40, 1));
    entries.extend([tell(1, 2, 1_145), steady(2, 2_200, Ask::Happen, 1_023, 2), tell(2, 3, 4_250)]);
    entries.extend(interruptions(n(2), [Keep::First(1), Keep::Nothing, Keep::First(2)]));
    entries.extend([traffic::burst(3, 1_031, 5_300), tell(3, 4, 5_310), tell(4, 3, 5_310)]);
    entries.extend((0..4).flat_map(|node| [restart(n(node), 6_380), traffic::burst(node, 4, 6_385)]));
    let slow = Fault::SlowLink { from: n(1), to: n(4), by_ms: 7_500, span: Span::new(0, 1_050) };
    entries.extend([slow.into(), tell(1, 4, 2), tell(3, 1, 6_390), tell(1, 4, 7_450)]);
    Schedule { setup: Run::of(5, 8_600, 8_620), entries }
}

/// A node crashes before several syncs in a row, with the same damage. So it meets damage that it has not repaired.
fn crashes_in_a_row(draw: &mut Draw, keep: Keep) -> Schedule {
    let crashes = (3..draw.random.random_range(6..=10)).map(|nth| crash(n(0), When::BeforeSync(nth), keep));
    nodes(2, crashes.chain([steady(0, 4, Ask::Happen, 12, 4)]).collect())
}

/// The first node has this many events and restarts. Its messages bring the others close to the same time. They pass
/// that time by sending, by receiving, or by messages to themselves, and crash when they would reserve more times.
fn every_kind_passes(events: u64) -> Schedule {
    let mut entries = vec![traffic::burst(0, events - 10, 2), traffic::burst(0, 6, 6), restart(n(0), 8)];
    for node in 1..5 {
        entries.extend([traffic::burst(node, 1, 1), steady(0, 4, Ask::Tell(n(node)), 1, 0), restart(n(node), 100)]);
        // A node that seldom syncs has this crash only at the end, where it hides one event.
        entries.extend([crash(n(node), When::BeforeSync(2), Keep::Nothing), steady(node, 110, Ask::Happen, 2, 4)]);
    }
    entries.extend([steady(1, 20, Ask::Tell(n(2)), 40, 1), steady(3, 20, Ask::Tell(n(3)), 36, 0)]);
    // The last node passes the time, and then the next power of two, with several receipts from itself in a row.
    entries.extend([(20, 4), (21, 16)].map(|(at_ms, times)| steady(4, at_ms, Ask::Tell(n(4)), times, 0)));
    nodes(5, entries.into_iter().chain([traffic::burst(0, 1, 110)]).collect())
}

/// If each event adds one, receipts make four nodes jump to the times around `edge`, where a block of times is likely
/// to end. That is their last event before a restart. An earlier message has brought each into the block that ends.
fn receipts_land_on(edge: u64) -> Schedule {
    let mut entries = vec![traffic::burst(0, edge - 9, 2), traffic::burst(0, 2, 20)];
    for node in 1..5 {
        entries.push(steady(0, 4 + node as u64, Ask::Tell(n(node)), 2, 1_050));
        entries.extend([steady(node, 1, Ask::Happen, 2, 2_110), restart(n(node), 2_100)]);
    }
    Schedule { setup: Run::of(5, 2_120, 2_130), entries }
}

/// Five nodes take turns: each restarts 49 times and then tells the next, so the jumps of all restarts add up. The last
/// node tells all nodes. Then they restart, when the greatest jump is the last thing that they have seen. The
/// first node also tells the last, from about 200 lives behind.
fn relay() -> Schedule {
    let turn = |index: usize| {
        let (node, at_ms) = (n(index), 10 + 1_300 * index as u64);
        let lives = crash(node, When::Every(4, Span::new(at_ms, at_ms + 195)), Keep::Nothing);
        let events = [steady(index, at_ms + 2, Ask::Happen, 49, 4), traffic::burst(index, 1, 6_605)];
        let tell = move |to| Entry::Ask { node, ask: Ask::Tell(n(to)), at_ms: at_ms + 200 };
        let receivers = if index == 4 { 0..5 } else { index..index + 2 };
        [lives, restart(node, 6_600)].into_iter().chain(events).chain(receivers.map(tell))
    };
    let behind = steady(0, 5_407, Ask::Tell(n(4)), 1, 0);
    Schedule { setup: Run::of(5, 6_610, 6_620), entries: (0..5).flat_map(turn).chain([behind]).collect() }
}

/// Two nodes answer each other many times, and then restart. A time that grows by a factor overflows.
fn conversation() -> Schedule {
    let turns = [(0, 1, 10), (1, 0, 12)].map(|(from, to, at_ms)| steady(from, at_ms, Ask::Tell(n(to)), 66, 4));
    let ends = (0..2).flat_map(|node| [restart(n(node), 1_300), traffic::burst(node, 1, 1_310)]);
    let entries = turns.into_iter().chain(ends).chain([restart(n(0), 2), restart(n(1), 2)]).collect();
    Schedule { setup: Run { latency_us: (1_000, 1_000), ..run(2, ()) }, entries }
}

/// The first node has many lives with up to two steps each, so every kind of step is the first, the last and the only
/// one of a life. The second node stays many lives behind. The third hears from the first and restarts, to get ahead.
fn short_lives(random: &mut Random) -> Schedule {
    let mut entries = vec![crash(n(0), When::BeforeSync(1), Keep::FirstThenTorn(0))];
    let steps = [(0, Ask::Happen), (0, Ask::AboutNews(0)), (0, Ask::Tell(n(0))), (0, Ask::Tell(n(2)))];
    let steps = [&steps[..], &[1, 1, 2].map(|from| (from, Ask::Tell(n(0))))].concat();
    for life_ms in (10..).step_by(20).take(46) {
        for nth in 0..random.pick(&[0, 1, 1, 1, 2, 2]) {
            let (node, ask) = random.pick(&steps);
            entries.push(steady(node, life_ms + 4 + 4 * nth, ask, 1, 0));
        }
        entries.push(crash(n(0), When::At(life_ms), random.pick(&[Keep::Nothing, Keep::Nothing, Keep::First(1)])));
        entries.extend(random.random_bool(0.3).then(|| restart(n(2), life_ms)));
    }
    entries.extend([10, 25].map(|nth| crash(n(0), When::BeforeOutput(nth), Keep::Everything)));
    // The duplicate of a message arrives in the next life.
    entries.extend([1, 2].map(|from| Fault::Duplicate { from: n(from), to: n(0), nth: 3, after_ms: 20 }.into()));
    Schedule { setup: Run { latency_us: (1_000, 1_000), ..run(3, ()) }, entries }
}

/// A link carries the messages of `entries`, and meets this trouble. Then its sender gets ahead and sends again: at
/// once, after a restart of the receiver, and after a message from the receiver. Counts for the link are then wrong.
fn busy_link(mut entries: Vec<Entry<Request>>, trouble: Entry<Request>) -> Schedule {
    entries.extend([trouble, restart(n(1), 5_500)]);
    entries.extend([steady(0, 4_300, Ask::Happen, 30, 0), steady(1, 5_510, Ask::Tell(n(0)), 1, 0)]);
    entries.extend([steady(0, 4_310, Ask::Tell(n(1)), 3, 1_200), traffic::burst(0, 5, 6_700)]);
    Schedule { setup: Run::of(2, 7_800, 7_820), entries }
}

/// Two nodes have as many crashes as the contract allows, in lives without a stamp. The first node tears a record in
/// each of these lives, and the second gets no request.
fn empty_lives() -> Schedule {
    let mut entries = vec![steady(0, 2, Ask::Happen, 54, 4), restart(n(0), 3), restart(n(0), 7)];
    entries.extend((3..=50).map(|nth| crash(n(0), When::BeforeSync(nth), Keep::FirstThenTorn(0))));
    entries.extend([steady(1, 2, Ask::Happen, 2, 210), crash(n(1), When::Every(4, Span::new(4, 203)), Keep::Nothing)]);
    nodes(2, entries)
}

/// Nodes have an event every few seconds for a whole run. Each crashes with other damage when it first syncs several
/// writes, perhaps in a compaction after a time. At the end, wall clocks come back from the future, and all restart.
fn slow_lives() -> Schedule {
    let keeps = [Keep::First(1), Keep::First(2), Keep::FirstThenTorn(1), Keep::Nothing];
    let life = |(index, keep)| {
        let node = n(index);
        let jump = |at_ms, by_ms| Fault::Jump { node, at_ms, by_ms }.into();
        let (events, halfway) = (steady(index, 10, Ask::Happen, 25, 4_900), crash(node, When::Halfway(20), keep));
        [events, halfway, jump(105_000, FORWARD_MS), jump(110_000, -FORWARD_MS), restart(node, 115_000)]
    };
    Schedule { setup: Run::of(4, 118_000, 118_020), entries: (0..).zip(keeps).flat_map(life).collect() }
}

/// Nodes crash at random. The wall clock is also set back, so that it can't replace the disk.
fn random_crashes(draw: &mut Draw) -> Schedule {
    let (count, mut steps) = traffic::crashing_steps(draw);
    steps.push(traffic::set_back(draw, count));
    nodes(count, steps)
}
