//! The schedules that test each promise.

use harness::exercise::Draw;
use harness::processes::{Act, Aimed, Who};
use rand::RngExt;
use sim::disk::Keep;
use sim::{Fault, Pick, Random, Span, When};

use super::contract::By;
use crate::replicas::mixed::{self, Changes};
use crate::replicas::schedules::{self, Entry, n};
use crate::replicas::{Ask, WATCH_MS};

type Schedule = schedules::Schedule<By>;

const CHANGES: Changes<By> = Changes { single: change, series };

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

/// Two nodes make a few changes, and the faults come around the last two. No later change repairs a mistake here, as it
/// often does in a busy run. The run's number picks the faults, so that every seed has their combinations. An outage
/// hides the last change until `outage_ms`, if that is given.
fn last_changes(draw: &mut Draw, with_crashes: bool, outage_ms: Option<u64>) -> Schedule {
    let (index, random) = (draw.index, &mut draw.random);
    let step_ms = if index % 8 >= 6 { 1_600 } else { 300 };
    let (crash_ms, calm_ms) = (2 * step_ms - 20, 3 * step_ms + 50);
    let last_ms = if with_crashes { random.pick(&[crash_ms + 3, calm_ms]) } else { calm_ms };
    let heal_ms = outage_ms.unwrap_or(calm_ms + 30);
    let second = [By(0), By(-5), change(random)][index as usize % 3];
    let changes = [(0, By(5), 3), (1, change(random), 4), (0, second, step_ms), (0, By(100), last_ms)];
    let mut faults = Vec::new();
    if index % 2 == 1 {
        faults.push(Fault::SlowLink { from: n(0), to: n(1), by_ms: step_ms, span: Span::new(step_ms, 2 * step_ms) });
    }
    if index % 4 >= 2 || outage_ms.is_some() {
        faults.push(Fault::Partition { side: vec![n(0)], span: Span::new(last_ms, heal_ms) });
    }
    if with_crashes {
        let crash = |node, when, keep| Fault::Crash { node: n(node), when, back_after_ms: Some(1), keep };
        faults.extend(random.pick(&[0..1, 1..2, 0..2]).map(|node| crash(node, When::At(crash_ms), Keep::Nothing)));
        if index % 3 == 2 {
            // The second crash hits a node that repairs what the first crash has torn.
            let nth = 2 + (index / 3 % 3) as u32;
            faults.push(crash(0, When::BeforeSync(nth), Keep::FirstThenTorn(0)));
            faults.push(crash(0, When::BeforeSync(nth + 1), Keep::First(1)));
        }
    }
    let changes = changes.into_iter().map(|(node, by, at_ms)| schedules::change(node, by, at_ms));
    // After a long outage, no early read may remind a node of its work.
    let reads = if outage_ms.is_some() { 1 } else { 2 };
    schedules::read_until(heal_ms, 2, changes.chain(faults.into_iter().map(Entry::Fault)).collect(), reads)
}

/// A node restarts as often as it may, and makes two changes in each life. The other node can hear of every restart.
fn many_lives() -> Schedule {
    let (when, keep) = (When::Every(6, Span::new(6, 3_000)), Keep::Nothing);
    let crashes = Entry::Fault(Fault::Crash { node: n(0), when, back_after_ms: Some(1), keep });
    let act = Act::Ask { ask: Ask::Change(By(1)), times: 1_000, every_ms: 3 };
    schedules::until(3_000, 2, vec![crashes, Entry::Aimed(Aimed { at_ms: 2, who: Who::Node(n(0)), act })])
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
    match draw.index {
        12 | 14 => schedules::long_partition(draw, change),
        13 => last_changes(draw, false, Some(65_001)),
        15 => schedules::slow_trouble(draw, change),
        16..24 => last_changes(draw, false, None),
        _ => mixed::without_crashes(draw, &CHANGES),
    }
}

pub fn crashes(draw: &mut Draw) -> Schedule {
    match draw.index {
        12 | 13 => schedules::one_crash_after_another(draw, By(5), By(draw.index as i64 - 12)),
        14 => schedules::late_crash(draw, By(5), By(-1)),
        15 => many_lives(),
        16 => last_changes(draw, true, Some(62_501)),
        17..35 => last_changes(draw, true, None),
        _ => any_faults(draw),
    }
}

pub fn idle(draw: &mut Draw) -> Schedule {
    if draw.index != 4 {
        return mixed::then_idle(draw, &CHANGES);
    }
    // Reads go on for the whole idle period, so that a few extra messages a second add up.
    let (mut schedule, act) = (many_lives(), Act::Ask { ask: Ask::Read, times: WATCH_MS / 20, every_ms: 20 });
    schedule.entries.push(Entry::Aimed(Aimed { at_ms: schedule.setup.end_ms + 1, who: Who::Node(n(0)), act }));
    schedule.setup.end_ms += WATCH_MS;
    schedule
}
