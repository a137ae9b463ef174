//! The schedules that test each promise.

use harness::exercise::Draw;
use harness::processes::{Act, Aimed, Who, variety};
use rand::RngExt;
use sim::disk::Keep;
use sim::{Fault, NodeId, Pick, Random, Span, When};

use super::contract::By;
use crate::replicas::mixed::{self, Changes};
use crate::replicas::pairs::{idle_after_many_lives, last_changes, old_replies};
use crate::replicas::schedules::{self, Entry, n};
use crate::replicas::{Ask, WATCH_MS};

type Schedule = schedules::Schedule<By>;

const CHANGES: Changes<By> = Changes { single: change, series };

/// A crash tears the first unsynced record.
const TORN: Keep = Keep::FirstThenTorn(0);

/// Zero, an amount that does not fit in 32 bits or in a float, or the same amount as others count. The last catches
/// code that identifies changes by their value.
fn change(random: &mut Random) -> By {
    let by = match random.random_range(0..10) {
        0 => 0,
        1 => random.pick(&[1 << 40, (1 << 53) + 1]),
        2..5 => 5,
        _ => random.random_range(1..=20),
    };
    By(if random.random_bool(0.5) { by } else { -by })
}

/// Equal changes, changes that undo each other, different changes, or changes whose sum needs 63 bits.
fn series(random: &mut Random) -> Ask<By> {
    random.pick(&[
        Ask::Change(By(1)),
        Ask::Next("must count 5 up or down, in turn", |_, earlier| By([5, -5][earlier % 2])),
        Ask::Next("must count 1, 2 or 3 down", |_, earlier| By([-1, -2, -3][earlier % 3])),
        Ask::Change(By((1 << 52) + 1)),
        Ask::Change(By(-(1 << 52) - 1)),
    ])
}

/// The changes of a short run. The third counts nothing, undoes the first, or is any change. The last may bring
/// n1's sum back to zero, or to what it was after the first.
fn few(index: u64, random: &mut Random) -> [By; 4] {
    let third = [By(0), By(-5), change(random)][index as usize % 3];
    let last = [-5 - third.0, -third.0, 100, 100, 100][index as usize % 5];
    [By(5), change(random), third, By(if last == 0 { 100 } else { last })]
}

/// Repeated requests at n1.
fn often(ask: Ask<By>, at_ms: u64, times: u64, every_ms: u64) -> Entry<By> {
    Entry::Aimed(Aimed { at_ms, who: Who::Node(n(0)), act: Act::Ask { ask, times, every_ms } })
}

/// n1 crashes and restarts at once.
fn crash(when: When, keep: Keep) -> Fault {
    Fault::Crash { node: n(0), when, back_after_ms: Some(1), keep }
}

/// A node crashes, loses its unsynced writes, and is down for this long.
fn down(node: NodeId, when: When, down_ms: u64) -> Fault {
    Fault::Crash { node, when, back_after_ms: Some(down_ms), keep: Keep::Nothing }
}

/// A node crashes in its first sync of several writes after `at_ms`, keeps the first write, and restarts at once.
fn halfway(node: NodeId, at_ms: u64) -> Fault {
    Fault::Crash { node, when: When::Halfway(at_ms), back_after_ms: Some(1), keep: Keep::First(1) }
}

/// n1 makes as many changes as it may, and their sum needs all 63 bits. n2 hears of none until the faults end.
fn backlog(sign: i64, nodes: usize, heal_ms: u64, faults: &[Fault]) -> Schedule {
    let (by, alone) =
        (By(sign * (i64::MAX / 1_100)), Fault::Partition { side: vec![n(1)], span: Span::new(0, heal_ms) });
    let mut entries = vec![schedules::change(0, by, 3), often(Ask::Change(by), 600, 1_099, 1), Entry::Fault(alone)];
    entries.extend(faults.iter().cloned().map(Entry::Fault));
    schedules::until(heal_ms, nodes, entries)
}

/// n1 makes as many changes as it may, and pauses just before a count of up to ten bits would wrap around. Even a slow
/// n3 hears of them then. n2 hears of none until the faults end, at another phase of its timers than in a [`backlog`].
fn backlog_with_a_pause(random: &mut Random) -> Schedule {
    let (ask, span) = (Ask::Change(By(random.pick(&[1, -1]))), Span::new(0, 3_401));
    let alone = Entry::Fault(Fault::Partition { side: vec![n(1)], span });
    schedules::until(span.until_ms, 3, vec![often(ask.clone(), 3, 1_020, 1), often(ask, 3_320, 80, 1), alone])
}

/// Any node restarts as often as it may, and makes a change in each life. Even a slow node is heard in a pause, just
/// before a count of lives of up to eight bits would wrap around. After the pause all wall clocks are set back.
fn restarts_with_a_pause(random: &mut Random) -> Schedule {
    let (changer, waves_ms) = (random.random_range(0..2), [6, 3_600]);
    let waves = waves_ms.map(|ms| down(n(changer), When::Every(6, Span::new(ms, ms + 1_497)), 1));
    let ahead = [n(0), n(1)].map(|node| Fault::Offset { node, by_ms: variety::FORWARD_MS });
    let back = [n(0), n(1)].map(|node| Fault::Jump { node, at_ms: waves_ms[1], by_ms: -variety::FORWARD_MS });
    let listener = halfway(n(1 - changer), 1_000);
    let faults = [waves, ahead, back].into_iter().flatten().chain([listener]).map(Entry::Fault);
    let act = Act::Ask { ask: Ask::Change(By(1)), times: 250, every_ms: 6 };
    let changes =
        waves_ms.map(|ms| Entry::Aimed(Aimed { at_ms: ms + 3, who: Who::Node(n(changer)), act: act.clone() }));
    schedules::until(5_100, 2, faults.chain(changes).collect())
}

/// Crashes tear two writes in a row, and the node restarts once more before its last change. It is heard in each life.
fn torn_twice() -> Schedule {
    let step_ms = 2_000;
    let changes = [(5, 3), (-2, 20), (30, step_ms), (100, 2 * step_ms + 5)];
    let torn = [2, 3].map(|nth| crash(When::BeforeSync(nth), TORN));
    let faults = torn.into_iter().chain([crash(When::At(2 * step_ms), Keep::Nothing)]).map(Entry::Fault);
    let changes = changes.map(|(by, at_ms)| schedules::change(0, By(by), at_ms));
    schedules::until(2 * step_ms + 10, 2, faults.chain(changes).collect())
}

/// Crashes tear about 300 of n1's writes, alone or in a row, with whole writes between them. Then n1 restarts again.
fn torn_often(random: &mut Random) -> Schedule {
    let torn = (2..=400).filter(|_| random.random_bool(0.75));
    let torn = torn.map(|nth| crash(When::BeforeSync(nth), TORN));
    let faults = torn.chain([crash(When::At(830), Keep::Nothing)]).map(Entry::Fault);
    schedules::until(840, 2, faults.chain([often(Ask::Change(By(1)), 3, 410, 2)]).collect())
}

/// Both nodes count down, and n1 can't reach n2 for more than a minute.
fn long_outage(random: &mut Random) -> Schedule {
    let span = Span::new(5, 65_990);
    let outage = random.pick(&[
        Fault::Partition { side: vec![n(0)], span },
        Fault::OneWay { from: vec![n(0)], to: vec![n(1)], span },
        down(n(1), When::At(5), 65_980),
    ]);
    let entries = vec![schedules::change(1, By(-5), 3), often(Ask::Change(By(-1)), 10, 70, 1), Entry::Fault(outage)];
    schedules::until(span.until_ms, 2, entries)
}

/// Any node makes three changes, and the last overtakes the second and often undoes it. Before the second change the
/// nodes may be idle until `late_ms`, and then the first message arrives again after a minute. Nodes may restart before
/// the last change, and before or after it is heard.
fn overtaken(draw: &mut Draw, late_ms: u64, with_crashes: bool) -> Schedule {
    let (index, random) = (draw.index, &mut draw.random);
    let nodes: Vec<_> = (0..if index % 4 == 1 { 3 } else { 2 }).map(n).collect();
    let step_ms = if late_ms > 0 { 100 } else { [300, 300, 1_900, 300][index as usize % 4] };
    let (changer, second_ms) = (random.random_range(0..nodes.len()), step_ms.max(late_ms));
    let (last_ms, heal_ms) = (second_ms + step_ms, second_ms + 3 * step_ms + 20);
    let second = random.pick(&[5, -5, (1 << 54) - 1, 1 - (1 << 54)]);
    let last = if index.is_multiple_of(2) && late_ms == 0 { By(-second) } else { change(random) };
    let changes = [(change(random), 3), (By(second), second_ms), (last, last_ms)];
    let (to, span) = (n((changer + 1) % nodes.len()), Span::new(second_ms, last_ms));
    let mut faults = vec![Fault::SlowLink { from: n(changer), to, by_ms: 2 * step_ms, span }];
    faults.extend((late_ms > 0).then_some(Fault::Duplicate { from: n(changer), to, nth: 1, after_ms: 60_000 }));
    faults.extend(variety::wrong_clocks(&nodes, &[last_ms - 2], random));
    for at_ms in [last_ms - 2, last_ms + step_ms - 2, heal_ms - 2].into_iter().filter(|_| with_crashes) {
        faults.push(down(random.pick(&nodes), When::At(at_ms), 1));
    }
    let changes = changes.map(|(by, at_ms)| schedules::change(changer, by, at_ms));
    schedules::until(heal_ms, nodes.len(), faults.into_iter().map(Entry::Fault).chain(changes).collect())
}

/// Any two nodes make a change each, and a slow node has time to hear of both. The replies to a second change are
/// delayed, and arrive after either node or both have restarted. Until then the changer is not heard.
fn replies_across_restarts(index: u64, random: &mut Random) -> Schedule {
    let (nodes, step_ms) = [(2, 300), (2, 1_900), (5, 300), (2, 100)][index as usize / 2 % 4];
    let changer = random.random_range(0..nodes);
    let other = (changer + random.random_range(1..nodes)) % nodes;
    let (from, to, crash_ms, heal_ms) = (n(other), n(changer), 2 * step_ms, 4 * step_ms + 20);
    let mut faults = vec![
        Fault::SlowLink { from, to, by_ms: 2 * step_ms, span: Span::new(step_ms, crash_ms) },
        Fault::OneWay { from: vec![to], to: vec![from], span: Span::new(crash_ms, heal_ms) },
    ];
    let victims = if index % 7 == 6 { vec![from, to] } else { vec![[from, to][index as usize % 2]] };
    let when = When::Every(3, Span::new(crash_ms, crash_ms + random.pick(&[1, 4])));
    faults.extend(victims.iter().map(|node| down(*node, when, 1)));
    faults.extend(variety::wrong_clocks(&victims, &[crash_ms], random));
    let changes = [(changer, change(random), 3), (other, By(1_000), 4), (changer, By(-100), step_ms)];
    let changes = changes.map(|(node, by, at_ms)| schedules::change(node, by, at_ms));
    schedules::until(heal_ms, nodes, faults.into_iter().map(Entry::Fault).chain(changes).collect())
}

/// Any node makes a last change in a partition, and restarts before it is heard. The other node may restart too. The
/// disk looks as if there were no news: the node's sum or the value is zero, or the sum is an old one or the other's.
fn unheard_at_a_restart(draw: &mut Draw) -> Schedule {
    let (index, random) = (draw.index as usize, &mut draw.random);
    let (changer, sign) = (random.random_range(0..2), random.pick(&[1, -1]));
    let (first, second, theirs) = (5 * sign, 20 * sign, random.pick(&[100, -100]));
    let (sum, last_ms) = [(0, 1_900), (-theirs, 600), (first, 600), (theirs, 600)][index % 4];
    let own = [(first, 3), (second, 300), (sum - first - second, last_ms)];
    let mut entries = Vec::from(own.map(|(by, at_ms)| schedules::change(changer, By(by), at_ms)));
    entries.push(schedules::change(1 - changer, By(theirs), 4));
    let span = Span::new(last_ms, last_ms + random.pick(&[20, 300]));
    let victims = [changer].into_iter().chain(random.random_bool(0.3).then_some(1 - changer));
    let crashes = victims.map(|node| down(n(node), When::At(span.until_ms - 15), 1));
    entries.extend(crashes.chain([Fault::Partition { side: vec![n(changer)], span }]).map(Entry::Fault));
    schedules::read_until(span.until_ms, 2, entries, 1)
}

/// One node restarts for more than a minute, and keeps counting. Its lives are long enough to be heard. The other
/// node crashes in a late compaction, if it has one.
fn slow_restarts(random: &mut Random) -> Schedule {
    let node = n(random.random_range(0..2));
    let waves = [(1_100, Span::new(1_100, 33_000)), (260, Span::new(33_000, 65_000))];
    let crashes = waves.map(|(ms, span)| Entry::Fault(down(node, When::Every(ms, span), 1)));
    let act = Act::Ask { ask: Ask::Change(change(random)), times: 30, every_ms: 2_000 };
    let changes = [Entry::Aimed(Aimed { at_ms: 3, who: Who::Everybody, act }), schedules::change(0, By(100), 9)];
    let other = Entry::Fault(halfway(n(1 - node.index()), 31_000));
    schedules::until(65_010, 2, crashes.into_iter().chain(changes).chain([other]).collect())
}

/// All nodes count, and then all are down for a minute. One of them is back a few seconds before the others.
fn blackout(random: &mut Random) -> Schedule {
    let (nodes, first) = ([0, 1, 2].map(n), n(random.random_range(0..3)));
    let crashes = nodes.map(|node| down(node, When::At(300), if node == first { 60_500 } else { 65_600 }));
    let faults = crashes.into_iter().chain(variety::wrong_clocks(&nodes, &[400], random)).map(Entry::Fault);
    let changes = [(0, 1, 3), (1, -10, 4), (2, 100, 299)].map(|(node, by, ms)| schedules::change(node, By(by), ms));
    schedules::until(65_910, 3, faults.chain(changes).collect())
}

/// Five nodes share as many changes as there may be, whose sum needs all 63 bits. No message arrives until the last
/// change. Then n1, which has made more than a byte can count, is read all the time while it spreads its changes.
fn backlogs_among_reads(sign: i64) -> Schedule {
    let ask = Ask::Change(By(sign * (i64::MAX / 1_100)));
    let all = Aimed { at_ms: 3, who: Who::Everybody, act: Act::Ask { ask: ask.clone(), times: 200, every_ms: 1 } };
    let lost = Entry::Fault(Fault::Lossy { percent: 100, span: Span::new(0, 301) });
    schedules::until(301, 5, vec![Entry::Aimed(all), often(ask, 193, 100, 1), often(Ask::Read, 294, 500, 4), lost])
}

/// n2 hears of a huge sum of n1. Then a partition hides a round number of n1's changes or of n2's restarts. So a count
/// of either looks unchanged in its low bits, and the sum looks unchanged in a float.
fn round_number(of_restarts: bool, random: &mut Random) -> Schedule {
    let (sign, span) = (random.pick(&[1, -1]), Span::new(2_000, 3_030));
    let hidden = if of_restarts {
        Entry::Fault(down(n(1), When::Every(3, Span::new(2_002, 2_001 + 3 * 256)), 1))
    } else {
        often(Ask::Change(By(sign)), 2_002, 1_024, 1)
    };
    let alone = Entry::Fault(Fault::Partition { side: vec![n(1)], span });
    schedules::until(span.until_ms, 2, vec![often(Ask::Change(By(sign << 53)), 3, 76, 1), hidden, alone])
}

/// All nodes count at once, so their messages cross. An early restart has put their timers out of phase.
/// At `calm_ms` one node restarts, perhaps in a partition. No later change repairs a loss.
fn crossing(draw: &mut Draw, nodes: usize, calm_ms: u64) -> Schedule {
    let (index, random) = (draw.index as usize, &mut draw.random);
    let (early, victim) = (n(index / 2 % nodes), n(index % nodes));
    let heal_ms = calm_ms + random.pick(&[5, 5, 1_300]);
    let mut faults = vec![down(early, When::At(20), 1), down(victim, When::At(calm_ms), 1)];
    faults.push(Fault::Partition { side: vec![victim], span: Span::new(calm_ms, heal_ms) });
    let (from, span) = (n((index + 1) % nodes), Span::new(0, random.pick(&[calm_ms / 2, calm_ms])));
    // The victim may first hear of a change in a reply, or from a third node.
    faults.extend((early == victim).then_some(Fault::Lose { from, to: victim, nth: 1 }));
    faults.extend((nodes > 2).then(|| Fault::OneWay { from: vec![from], to: vec![victim], span }));
    let mut entries: Vec<_> = faults.into_iter().map(Entry::Fault).collect();
    // Two changes come at one instant. The second may be invisible in a float, or in 32 bits.
    for by in [random.pick(&[5, (1 << 54) - 1]), random.pick(&[1, -1, 1 << 40])] {
        entries.extend((0..nodes).map(|node| schedules::change(node, By(by * random.pick(&[1, -1])), 25)));
    }
    schedules::until(heal_ms, nodes, entries)
}

/// One node or all nodes count in every millisecond, and then all count once. They are heard on bad links, and then
/// on good ones. Each node may crash in an early and in a late compaction, because follow-ups try only the first.
/// When all is acknowledged, one node restarts or all do. No later change repairs a loss.
fn stream(nodes: usize, who: Who, ask: Ask<By>, times: u64, with_crashes: bool, random: &mut Random) -> Schedule {
    let (all, span, calm_ms) = ((0..nodes).map(n).collect::<Vec<_>>(), Span::new(0, times + 3), times + 700);
    let mut faults = vec![
        Fault::Duplicating { percent: 50, span },
        Fault::Jittery { up_to_ms: random.pick(&[10, 100]), span },
        Fault::Flapping { a: n(0), b: n(nodes - 1), period_ms: random.pick(&[30, 110]), span },
    ];
    faults.extend(variety::wrong_clocks(&all, &[times / 2, calm_ms], random));
    if with_crashes {
        let moments_ms = [times / 10, times * 11 / 20];
        faults.extend(all.iter().flat_map(|node| moments_ms.map(|at_ms| halfway(*node, at_ms))));
        let victims = if random.random_bool(0.5) { &all[..] } else { &all[nodes - 1..] };
        faults.extend(victims.iter().map(|node| down(*node, When::At(calm_ms), 1)));
    }
    let changes = Entry::Aimed(Aimed { at_ms: 3, who, act: Act::Ask { ask, times, every_ms: 1 } });
    let last = (0..nodes).map(|node| schedules::change(node, By(7), times + 3));
    let entries = faults.into_iter().map(Entry::Fault).chain([changes]).chain(last).collect();
    schedules::until(if with_crashes { calm_ms + 5 } else { times + 110 }, nodes, entries)
}

/// A large sum is heard, and then a last change that a float or 32 bits would miss.
fn hard_to_see(by: i64, random: &mut Random) -> Schedule {
    let sign = random.pick(&[1, -1]);
    let large = often(Ask::Change(By(sign << 53)), 3, 8, 1);
    schedules::until(910, 2, vec![large, schedules::change(0, By(sign * by), 900)])
}

/// Adds an idle period to a schedule. All nodes are read `reads` times when it begins, and once more when it ends.
fn watched(mut schedule: Schedule, watch_ms: u64, reads: u64) -> Schedule {
    for (after_ms, times) in [(1, reads), (watch_ms - 1, 1)] {
        let (at_ms, act) = (schedule.setup.end_ms + after_ms, Act::Ask { ask: Ask::Read, times, every_ms: 10 });
        schedule.entries.push(Entry::Aimed(Aimed { at_ms, who: Who::Everybody, act }));
    }
    schedule.setup.end_ms += watch_ms;
    schedule
}

pub fn any_faults(draw: &mut Draw) -> Schedule {
    mixed::with_crashes(draw, &CHANGES)
}

pub fn early_reads(draw: &mut Draw) -> Schedule {
    match draw.index {
        1 => schedules::slow_trouble(draw, change),
        _ => mixed::without_crashes(draw, &CHANGES),
    }
}

pub fn bad_network(draw: &mut Draw) -> Schedule {
    let span = Span::new(0, 2_300);
    match draw.index {
        3 => backlog(-1, 3, 2_601, &[Fault::Duplicating { percent: 50, span }, Fault::Jittery { up_to_ms: 280, span }]),
        24 => backlog_with_a_pause(&mut draw.random),
        // The first messages to n3 arrive long after the last ones.
        7 => backlog(1, 3, 3_001, &[Fault::SlowLink { from: n(0), to: n(2), by_ms: 2_380, span: Span::new(0, 600) }]),
        6 => overtaken(draw, 65_680, false),
        4 | 8..=10 => overtaken(draw, 0, false),
        11 => backlogs_among_reads(draw.random.pick(&[1, -1])),
        12 => schedules::long_partition(draw, change),
        13 => last_changes(draw, few, false, Some(66_000)),
        14 => old_replies(draw, few, false),
        15 => schedules::slow_trouble(draw, change),
        5 => round_number(false, &mut draw.random),
        25 => hard_to_see(1, &mut draw.random),
        26 => hard_to_see(1 << 40, &mut draw.random),
        16..24 => last_changes(draw, few, false, None),
        _ => mixed::without_crashes(draw, &CHANGES),
    }
}

pub fn crashes(draw: &mut Draw) -> Schedule {
    match draw.index {
        4 => round_number(true, &mut draw.random),
        5 => crossing(draw, 2, 64_600),
        6 => stream(2, Who::Node(n(0)), Ask::Change(By(draw.random.pick(&[1, -1]))), 1_098, true, &mut draw.random),
        3 => stream(5, Who::Everybody, Ask::Change(By(draw.random.pick(&[0, 1, -1]))), 12, true, &mut draw.random),
        // The log has a torn record at every compaction, and no unanswered change counts and could hide a loss.
        12 => {
            let torn = [When::BeforeSync(5), When::At(1_705)].map(|when| crash(when, TORN));
            backlog(draw.random.pick(&[1, -1]), 2, 1_710, &torn)
        }
        15 => restarts_with_a_pause(&mut draw.random),
        16 => last_changes(draw, few, true, Some(62_501)),
        17..30 => last_changes(draw, few, true, None),
        30..34 => unheard_at_a_restart(draw),
        34 => blackout(&mut draw.random),
        35 | 38 => old_replies(draw, few, true),
        36 => torn_often(&mut draw.random),
        37 => torn_twice(),
        8..=10 | 13 => overtaken(draw, 0, true),
        39..43 => crossing(draw, 2, 900),
        7 | 14 => crossing(draw, 3, 900),
        43..50 => replies_across_restarts(draw.index - 43, &mut draw.random),
        50..53 => schedules::late_crash(draw, By(5), By(-2)),
        _ => any_faults(draw),
    }
}

pub fn idle(draw: &mut Draw) -> Schedule {
    match draw.index {
        1 => watched(long_outage(&mut draw.random), WATCH_MS, 100),
        // The value is zero again, and n2 has never counted: both look as if a node had heard nothing yet.
        3 => {
            let undone = schedules::nodes(2, vec![schedules::change(0, By(5), 3), schedules::change(0, By(-5), 9)]);
            let mut schedule = watched(undone, WATCH_MS, 50);
            let (at_ms, act) = (schedule.setup.end_ms - 1_500, Act::Ask { ask: Ask::Read, times: 1_000, every_ms: 1 });
            schedule.entries.push(Entry::Aimed(Aimed { at_ms, who: Who::Everybody, act }));
            schedule
        }
        4 => watched(slow_restarts(&mut draw.random), WATCH_MS, 1),
        5 => watched(idle_after_many_lives(Ask::Change(By(1))), 62_000, 1),
        6 => watched(replies_across_restarts(draw.random.random_range(0..2), &mut draw.random), WATCH_MS, 1),
        // The idle period comes as soon as it may after the greatest burst.
        7 => watched(stream(2, Who::Node(n(0)), series(&mut draw.random), 1_098, false, &mut draw.random), WATCH_MS, 1),
        2 => watched(crossing(draw, 5, 300), WATCH_MS, 30),
        _ => mixed::then_idle(draw, &CHANGES),
    }
}
