//! The scenarios of `chatty_reads`, and their building blocks.
//!
//! A scenario generates the schedule of one run: the reader's policy, the reads and writes of its callers, and the
//! faults of the store. Its `Draw` holds the index of the run and its random numbers. Learners solve the exercise in
//! six stages, so the `before_` functions remove from a scenario what only later stages ask for.

pub mod batching;
pub mod caching;
pub mod evicting;
pub mod examples;
pub mod mixed;
pub mod races;
pub mod sharing;
pub mod writing;

use std::ops::RangeBounds;

use harness::exercise::Draw;
use rand::RngExt;

use super::contract::Policy;
use super::world::ONE_WAY_MS;
use super::world::schedule::{Entry, Op, Setup};

/// A policy, a workload and faults.
pub type Schedule = explore::Schedule<Setup, Entry>;

/// The usual time from a call to the store until its answer.
const ROUND_TRIP_MS: u64 = 2 * ONE_WAY_MS;

/// A huge count that becomes 1 in any narrower type. `usize::MAX` would stay large there.
const HUGE: usize = usize::MAX / 2 + 2;

/// A capacity that a few keys never fill.
const ROOMY: usize = 64;

fn with_policy(policy: Policy, entries: Vec<Entry>) -> Schedule {
    explore::Schedule { setup: Setup { policy }, entries }
}

/// A policy with plenty of capacity and time to live. Every third schedule has batches of one.
fn roomy_policy(draw: &mut Draw) -> Policy {
    let max_batch = if draw.index.is_multiple_of(3) { 1 } else { draw.random.random_range(2..=8) };
    Policy { window_ms: draw.random.random_range(4..=12), max_batch, ttl_ms: 20_000, capacity: ROOMY }
}

/// A time of the run, at which callers begin to read.
struct AtMs(u64);

impl AtMs {
    fn read_key(self, key: u32) -> Entry {
        Entry::Repeat { from_ms: self.0, key, count: 1, every_ms: 0 }
    }

    /// Concurrent reads of a range of keys.
    fn read_keys(self, mut keys: impl RangeBounds<u32> + Iterator<Item = u32>) -> Entry {
        let first = keys.next().expect("a scenario reads at least one key");
        Entry::Reads { from_ms: self.0, first, count: 1 + keys.count() as u32, every_ms: 0 }
    }
}

/// The half of a round trip that is slow.
#[derive(Clone, Copy, PartialEq)]
enum Delayed {
    Request,
    Answer,
}

impl Delayed {
    /// Delays this half of the `nth` fetch or write of a key.
    fn fault(self, op: Op, key: u32, nth: u32, delay_ms: u64) -> Entry {
        match self {
            Delayed::Request => Entry::Slow { op, key, nth, there_ms: delay_ms, back_ms: 0 },
            Delayed::Answer => Entry::Slow { op, key, nth, there_ms: 0, back_ms: delay_ms },
        }
    }
}

/// A scenario without what stage 6 brings: writes through the reader, and their faults.
pub fn before_writes(scenario: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    use Entry::*;
    move |draw| {
        let mut schedule = scenario(draw);
        schedule.entries.retain(|entry| match entry {
            Write { .. } | ReadBack { .. } | Writes { .. } | WriteFirst { .. } | WriteGivenUp { .. } => false,
            Unsure { .. } | Refused { .. } | Slow { op: Op::Write, .. } => false,
            Reads { .. } | Repeat { .. } | GivenUp { .. } | Retried { .. } | Slow { op: Op::Fetch, .. } => true,
            Elsewhere { .. } | Missing { .. } | Blank { .. } | Damaged { .. } | Down { .. } => true,
        });
        schedule
    }
}

/// A scenario without what the stages from 5 on bring. A batch holds one key, so a bug in batching does not show.
pub fn before_batches(scenario: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        let mut schedule = before_writes(scenario)(draw);
        schedule.setup.policy.max_batch = 1;
        schedule
    }
}

/// A scenario without what the stages from 4 on bring. No caller gives up.
pub fn before_sharing(scenario: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        let mut schedule = before_batches(scenario)(draw);
        schedule.entries.retain(|entry| !matches!(entry, Entry::GivenUp { .. }));
        schedule
    }
}

/// A scenario of few keys without what the stages from 3 on bring. The cache is never full.
pub fn before_eviction(scenario: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        let mut schedule = before_sharing(scenario)(draw);
        schedule.setup.policy.capacity = ROOMY;
        schedule
    }
}
