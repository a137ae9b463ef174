//! The schedules that test each promise.

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Pick, Random};

use super::contract::By;
use crate::replicas::mixed::{self, Changes};
use crate::replicas::pairs::{idle_after_many_lives, last_changes, many_lives};
use crate::replicas::{Ask, schedules};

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

/// The changes of a short run. The third counts nothing, undoes the first, or is any change.
fn few(index: u64, random: &mut Random) -> [By; 4] {
    let third = [By(0), By(-5), change(random)][index as usize % 3];
    [By(5), change(random), third, By(100)]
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
        13 => last_changes(draw, few, false, Some(65_001)),
        15 => schedules::slow_trouble(draw, change),
        16..24 => last_changes(draw, few, false, None),
        _ => mixed::without_crashes(draw, &CHANGES),
    }
}

pub fn crashes(draw: &mut Draw) -> Schedule {
    match draw.index {
        12 | 13 => schedules::one_crash_after_another(draw, By(5), By(draw.index as i64 - 12)),
        14 => schedules::late_crash(draw, By(5), By(-1)),
        15 => many_lives(Ask::Change(By(1))),
        16 => last_changes(draw, few, true, Some(62_501)),
        17..35 => last_changes(draw, few, true, None),
        _ => any_faults(draw),
    }
}

pub fn idle(draw: &mut Draw) -> Schedule {
    match draw.index {
        4 => idle_after_many_lives(Ask::Change(By(1))),
        _ => mixed::then_idle(draw, &CHANGES),
    }
}
