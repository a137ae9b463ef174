//! Nodes crash permanently, and nothing else goes wrong.

use std::ops::RangeInclusive;

use harness::exercise::Draw;
use rand::RngExt;

use super::super::contract::SETTLE_MS;
use super::super::world::{FEW, MANY};
use super::parts::{DETECTED, MIDDLE, NOTICED, VARIOUS};
use super::recipe::Episode::*;
use super::recipe::Pace::*;
use super::recipe::Target::*;
use super::recipe::{Lengths, Part, Schedule, run};

/// The last crash of a run, and the time to notice it.
const LAST: Part = Part(1, &[Death], Any, DETECTED);

/// The next node in turn crashes, and then this much time passes.
fn crash_then_wait(until_next: Lengths) -> Part {
    Part(1, &[Death], Each, until_next)
}

/// One node of a small cluster crashes.
pub fn one(draw: &mut Draw) -> Schedule {
    run(&mut draw.random, 3..=FEW, Apart, &[LAST])
}

/// Two nodes of a small cluster crash at the same moment.
pub fn two_together(draw: &mut Draw) -> Schedule {
    run(&mut draw.random, 3..=FEW, Apart, &[crash_then_wait(&[(0, 0)]), crash_then_wait(DETECTED)])
}

/// A node crashes right after its boot, so the others may never hear of it.
pub fn at_boot(draw: &mut Draw) -> Schedule {
    run(&mut draw.random, 3..=FEW, Early, &[Part(1, &[Death], Main, DETECTED)])
}

/// A node crashes after a whole window of messages, in which lasting mistakes show too.
pub fn after_a_while(draw: &mut Draw) -> Schedule {
    let count = [3, FEW, 5][draw.index as usize % 3];
    run(&mut draw.random, count..=count, Apart, &[Part(1, &[Quiet], Any, &[(8_000, 10_000)]), LAST])
}

/// A second node of a small cluster crashes when all have noticed the first crash.
pub fn one_after_another(draw: &mut Draw) -> Schedule {
    run(&mut draw.random, 3..=FEW, Apart, &[crash_then_wait(NOTICED), LAST])
}

/// Two nodes of the largest cluster crash, one soon after the other.
pub fn two_of_30(draw: &mut Draw) -> Schedule {
    run(&mut draw.random, MANY..=MANY, Apart, &[crash_then_wait(&[(0, 2_000)]), LAST])
}

/// Two of three nodes crash after nearly three quiet minutes.
pub fn after_minutes(draw: &mut Draw) -> Schedule {
    run(
        &mut draw.random,
        3..=3,
        Apart,
        &[Part(1, &[Quiet], Any, &[(160_000, 170_000)]), crash_then_wait(NOTICED), LAST],
    )
}

/// Two nodes crash after 30 to 100 quiet seconds.
pub fn after_a_long_life(draw: &mut Draw) -> Schedule {
    run(
        &mut draw.random,
        4..=FEW,
        Apart,
        &[Part(1, &[Quiet], Any, &[(30_000, 100_000)]), crash_then_wait(NOTICED), LAST],
    )
}

/// A node of a large cluster crashes at its boot, and another one much later.
pub fn far_apart_among_many(draw: &mut Draw) -> Schedule {
    run(&mut draw.random, FEW + 1..=MANY, Early, &[Part(1, &[Death], Main, &[(SETTLE_MS, 22_000)]), LAST])
}

/// Two of three nodes crash, from a moment to half a minute apart.
pub fn any_time_apart(draw: &mut Draw) -> Schedule {
    run(&mut draw.random, 3..=3, Apart, &[crash_then_wait(VARIOUS), LAST])
}

/// Two nodes of a large cluster crash at the same moment.
pub fn together_among_many(draw: &mut Draw) -> Schedule {
    run(&mut draw.random, FEW + 1..=MANY, Apart, &[crash_then_wait(&[(0, 0)]), crash_then_wait(DETECTED)])
}

/// One of 8 to 12 nodes crashes at its boot, and another one about when that is noticed.
pub fn at_boot_among_many(draw: &mut Draw) -> Schedule {
    run(&mut draw.random, FEW + 1..=12, Early, &[Part(1, &[Death], Main, MIDDLE), crash_then_wait(NOTICED)])
}

/// Two of 8 to 12 nodes crash together. Many designs give a role to the nodes at the ends and in the middle.
pub fn special_pair(draw: &mut Draw) -> Schedule {
    let count = draw.random.random_range(FEW + 1..=12);
    let pairs = [(count - 2, count - 1), (count - 1, 0), (0, 1), (0, 2), (0, count / 2)];
    let (first, second) = pairs[draw.index as usize % pairs.len()];
    let parts = [Part(1, &[Death], Nth(first), &[(0, 0)]), Part(1, &[Death], Nth(second), &[(4_000, 4_000)])];
    run(&mut draw.random, count..=count, Apart, &parts)
}

/// One node crashes in a cluster of such a size, and the run goes on for this long.
pub fn one_of(draw: &mut Draw, nodes: RangeInclusive<usize>, lengths: Lengths) -> Schedule {
    run(&mut draw.random, nodes, Apart, &[Part(1, &[Death], Any, lengths)])
}

/// The cluster grows with each run. A node that sends to all others in small clusters sends most at the size just
/// before it stops doing so.
pub fn one_of_each_size(draw: &mut Draw) -> Schedule {
    // Seven nodes are left to the scenario `long_dead`.
    let counts = [3, 4, 5, 6, 8, 9, 10, 11, 12, 13];
    let count = counts[draw.index as usize % counts.len()];
    one_of(draw, count..=count, if count <= 8 || count == 10 { &[(18_000, 18_000)] } else { &[(8_000, 8_000)] })
}
