//! Which schedules put each promise to the test.

mod batching;
mod caching;
mod mixed;
mod writing;

use explore::Plan;
use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::contract::Policy;
use super::plan::{Entry, Op, Setup};

pub use {batching::*, caching::*, mixed::*, writing::*};

/// A policy, a workload and faults.
pub type Schedule = Plan<Setup, Entry>;

/// A huge count that becomes 1 in any narrower type. `usize::MAX` would stay large there.
const HUGE: usize = usize::MAX / 2 + 2;

fn plan(policy: Policy, entries: Vec<Entry>) -> Schedule {
    Plan { setup: Setup { policy }, entries }
}

/// A policy with plenty of capacity and time to live. Every third schedule has batches of one, so that a promise about
/// the cache can be kept without any batching.
fn roomy(draw: &mut Draw) -> Policy {
    let max_batch = if draw.index.is_multiple_of(3) { 1 } else { draw.random.random_range(2..=8) };
    Policy { window_ms: draw.random.random_range(4..=12), max_batch, ttl_ms: 20_000, capacity: 64 }
}

fn reads(from_ms: u64, first: u32, count: u32) -> Entry {
    Entry::Reads { from_ms, first, count, every_ms: 0 }
}

fn read(from_ms: u64, key: u32) -> Entry {
    Entry::Repeat { from_ms, key, count: 1, every_ms: 0 }
}

/// Whether this is one of the last ten of every forty schedules. Their stories are longer, so they come last.
fn is_late(draw: &Draw) -> bool {
    draw.index % 40 >= 30
}

/// Calls that take almost as long as the contract allows: a fetch that a second read joins, a write, and a
/// fetch that a write overtakes. The window is long, so a reader that checks the clock in every window has little to do.
fn long_wait(draw: &mut Draw) -> Schedule {
    let back_ms = draw.random.random_range(590_000..=599_000);
    let slow = |op, key| Entry::Slow { op, key, nth: 1, there_ms: 0, back_ms };
    let mut entries = vec![read(0, 1), slow(Op::Fetch, 1), read(back_ms, 1)];
    entries.extend([reads(0, 2, 2), slow(Op::Fetch, 2), Entry::Writes { at_ms: 20, first: 2, count: 2 }]);
    entries.extend([slow(Op::Write, 3), reads(back_ms + 500, 1, 3)]);
    plan(Policy { window_ms: 60_000, max_batch: 1, ..roomy(draw) }, entries)
}

/// Keys whose answers have expired and which another client has changed. A slow fetch of each key is overtaken by a
/// write, often of the expired value, and a newer fetch begins. The callers of either fetch may give up while both are
/// in flight. Some keys were written with the same value before. If `failing`, the older fetch and the write may fail.
pub fn two_fetches(draw: &mut Draw, failing: bool) -> Schedule {
    let (policy, random, mut entries) = (Policy { ttl_ms: 400, ..roomy(draw) }, &mut draw.random, Vec::new());
    for key in 1..=6 {
        let from_ms = u64::from(key - 1) * 2_000 + 600;
        entries.extend([read(from_ms - 600, key), Entry::Elsewhere { at_ms: from_ms - 400, key }]);
        let before = (key > 3).then_some(Entry::WriteFirst { at_ms: from_ms - 600, key });
        let nth = 1 + u32::from(before.is_some());
        entries.extend(before);
        let at_ms = from_ms + random.random_range(20..=60);
        entries.push(if key % 3 == 0 { Entry::Write { at_ms, key } } else { Entry::WriteFirst { at_ms, key } });
        for (nth, at_ms, leaves) in [(2, from_ms, key % 2 == 0), (3, from_ms + 150, random.random_bool(0.3))] {
            let after_ms = from_ms + random.random_range(200..=290) - at_ms;
            entries.push(if leaves { Entry::GivenUp { at_ms, key, after_ms } } else { read(at_ms, key) });
            entries.push(Entry::Slow { op: Op::Fetch, key, nth, there_ms: 0, back_ms: random.random_range(230..=420) });
        }
        entries.push(Entry::Repeat { from_ms: from_ms + 300, key, count: 3, every_ms: 220 });
        let to_ms = from_ms + 60;
        let faults = [Entry::Damaged { key, from_ms, to_ms }, Entry::Unsure { key, nth, damaged: false }];
        entries.extend(faults.into_iter().filter(|_| failing && random.random_bool(0.4)));
    }
    plan(policy, entries)
}

/// Keys that are read at random while up to three writes of each are in progress. Any call may be slow, and the caller
/// of a write may give up. The early readers of the last key all give up, so its writes meet fetches that no caller
/// waits for. If `failing`, fetches and writes may fail as well. Or a [`long_wait`], or [`two_fetches`].
fn tangle(draw: &mut Draw, failing: bool) -> Schedule {
    if draw.index % 40 == 39 {
        return long_wait(draw);
    }
    if draw.index % 40 >= 37 {
        return two_fetches(draw, failing);
    }
    let (policy, random, mut entries) = (roomy(draw), &mut draw.random, Vec::new());
    for key in 1..=5 {
        let from_ms = u64::from(key - 1) * random.pick(&[0, 500, 700]);
        let leaves = |ms| (key == 5 && ms < 200).then_some(Entry::GivenUp { at_ms: from_ms + ms, key, after_ms: 15 });
        let times_ms = [0].into_iter().chain((0..11).map(|nth| nth * 65 + random.random_range(60..125)));
        entries.extend(times_ms.map(|ms| leaves(ms).unwrap_or(read(from_ms + ms, key))));
        entries.push(Entry::Slow { op: Op::Fetch, key, nth: 1, there_ms: 0, back_ms: random.random_range(100..=550) });
        for nth in 1..=random.pick(&[1, 1, 2, 2, 3]) {
            let at_ms = from_ms + u64::from(nth - 1) * 30 + random.random_range(0..30);
            let given_up = Entry::WriteGivenUp { at_ms, key, after_ms: random.random_range(1..=100) };
            entries.push(if random.random_bool(0.1) { given_up } else { Entry::Write { at_ms, key } });
            let late_ms = random.random_range(30..=250);
            let (there_ms, back_ms) = random.pick(&[(late_ms, 0), (0, late_ms)]);
            let slow = |op, nth| Entry::Slow { op, key, nth, there_ms, back_ms };
            let damaged = random.random_bool(0.3);
            let failure = random.pick(&[Entry::Unsure { key, nth, damaged }, Entry::Refused { key, nth, damaged }]);
            let faults = [(slow(Op::Write, nth), true), (slow(Op::Fetch, nth + 1), true), (failure, failing)];
            entries
                .extend(faults.into_iter().filter(|(_, may)| *may && random.random_bool(0.35)).map(|(fault, _)| fault));
        }
        let to_ms = from_ms + random.pick(&[60, 60, 60, 250]);
        let (damaged, down) = (Entry::Damaged { key, from_ms, to_ms }, Entry::Down { from_ms, to_ms });
        let failure = if random.random_bool(0.6) { damaged } else { down };
        entries.extend((failing && random.random_bool(0.7)).then_some(failure));
    }
    plan(policy, entries)
}
