//! Random scenarios with any policy, any kind of caller and any fault, each drawn independently. They find bugs that
//! need a combination of batching, caching, eviction, writes and cancellation.
//!
//! `Entry::Elsewhere` is a write by another client, and `Entry::WriteFirst` writes a key's initial value.
//! `Entry::Unsure` and `Entry::Refused` make a write fail, with and without being applied.

use harness::exercise::Draw;
use harness::processes::extremes::any_length;
use rand::RngExt;
use sim::{Pick, Random};

use super::super::contract::{MAX_WRITES, Policy};
use super::super::world::ONE_WAY_MS;
use super::super::world::schedule::{Entry, Op};
use super::{AtMs, Delayed, ROUND_TRIP_MS, Schedule, with_policy};

/// The feature that a mixed schedule exercises most.
#[derive(Clone, Copy, PartialEq)]
pub enum Focus {
    /// Many keys, and reads that miss the cache.
    Batches,
    /// Callers that give up.
    Leavers,
    /// Few keys, and a cache with room for all of them.
    Hits,
    /// More keys than the cache may hold.
    Evictions,
    /// Writes of one or two keys.
    Writes,
}

/// Mixed schedules. If a second focus is given, every third schedule has that focus.
pub fn mixed(focuses: &'static [Focus]) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        let focus = focuses[usize::from(draw.index % 3 == 1) % focuses.len()];
        // One schedule in fifteen takes minutes for what the others do in a fraction of a second. In a normal check
        // that is index 27: `released_runs.txt` gives this scenario the indices 15 to 27, and 29.
        let scale = if draw.index % 15 == 12 { MAX_SCALE } else { USUAL_SCALE };
        random_schedule(&mut draw.random, focus, scale)
    }
}

/// The scale of a schedule whose times are not stretched.
const USUAL_SCALE: u64 = 1;

/// How many reads and writes are drawn for a run.
const OPERATIONS: usize = 40;

const ORDINARY_KEYS: [u32; 7] = [1, 2, 3, 4, 5, 6, 7];

/// Keys that collide when they are truncated, or that a reader might use as a sentinel.
const EXTREME_KEYS: [u32; 7] = [0, u32::MAX, 1 << 31, 65_536, 256, 1, 65_535];

/// A mixed schedule whose pauses and delays are `scale` times as long as usual.
fn random_schedule(random: &mut Random, focus: Focus, scale: u64) -> Schedule {
    let key_count = random.random_range(match focus {
        Focus::Batches | Focus::Leavers => 3..=7,
        Focus::Hits => 2..=3,
        Focus::Evictions => 3..=5,
        Focus::Writes => 1..=2,
    });
    let keys = &random.pick(&[ORDINARY_KEYS, EXTREME_KEYS])[..key_count];
    let policy = random_policy(random, focus, key_count, scale);
    let Workload { mut entries, writes, end_ms } = random_workload(random, focus, keys, &policy, scale);
    for &key in keys {
        // Only the first calls for a key can have faults. Only replay tokens depend on how many.
        for nth in 1..=8 {
            entries.extend(call_faults(random, key, nth, scale));
        }
    }
    if focus == Focus::Batches {
        // A key often waits in the open batch when a write of it returns.
        entries.extend(writes.iter().step_by(2).map(|&(key, at_ms)| AtMs(at_ms + ROUND_TRIP_MS - 1).read_key(key)));
    }
    for &key in keys {
        let initial_states = [(2, None), (1, Some(Entry::Missing { key })), (1, Some(Entry::Blank { key }))];
        entries.extend(random.weighted(&initial_states));
        // A last read shows what the cache holds.
        entries.push(AtMs(end_ms + policy.window_ms + 100).read_key(key));
    }
    with_policy(policy, entries)
}

/// Reads and writes, with the faults of the store that are timed to meet them.
struct Workload {
    entries: Vec<Entry>,
    /// The key and the time of each write.
    writes: Vec<(u32, u64)>,
    /// When the last operation begins.
    end_ms: u64,
}

fn random_workload(random: &mut Random, focus: Focus, keys: &[u32], policy: &Policy, scale: u64) -> Workload {
    let give_up_probability = if focus == Focus::Leavers { 0.3 } else { random.weighted(&[(2, 0.0), (1, 0.15)]) };
    let write_probability = if focus == Focus::Writes { 0.35 } else { random.pick(&[0.05, 0.15, 0.3]) };
    let max_pause_ms = if matches!(focus, Focus::Batches | Focus::Leavers) { 40 } else { random.pick(&[40, 80, 120]) };
    let window_ms = policy.window_ms;
    // The times after a read at which something changes: its batch is sent, its answer arrives, or that expires. The
    // time to live is capped because it may be endless. A pause may end within 2 ms of such a time.
    let boundaries_ms = [window_ms, ROUND_TRIP_MS, window_ms + ROUND_TRIP_MS, policy.ttl_ms.min(400 * scale)];
    let mut entries = Vec::new();
    let mut writes = Vec::new();
    let mut at_ms = 0;
    for _ in 0..OPERATIONS {
        let in_window_ms = random.random_range(0..=window_ms);
        let pause_ms = random.random_range(0..=max_pause_ms * scale);
        let past_boundary_ms = random.pick(&boundaries_ms) + random.random_range(0..=4);
        let near_boundary_ms = past_boundary_ms.saturating_sub(2);
        at_ms += random.weighted(&[
            (2, 0),
            (1, 1),
            (1, in_window_ms / 2),
            (1, in_window_ms),
            (2, pause_ms),
            (1, near_boundary_ms),
        ]);
        let key = random.pick(keys);
        let after_ms = 1 + random.pick(&[in_window_ms, pause_ms, window_ms + ONE_WAY_MS, past_boundary_ms]);
        // The time of a write identifies its value, so it must be unique for the key.
        let may_write = !writes.contains(&(key, at_ms)) && writes.len() < MAX_WRITES as usize;
        entries.push(if may_write && random.random_bool(write_probability) {
            writes.push((key, at_ms));
            random.weighted(&[
                (2, Entry::Write { at_ms, key }),
                (2, Entry::ReadBack { at_ms, key }),
                (1, Entry::WriteFirst { at_ms, key }),
                (1, Entry::WriteGivenUp { at_ms, key, after_ms }),
            ])
        } else if random.random_bool(give_up_probability) {
            Entry::GivenUp { at_ms, key, after_ms }
        } else {
            random.pick(&[AtMs(at_ms).read_key(key), Entry::Retried { at_ms, key }])
        });
        entries.extend(store_fault(random, key, at_ms, window_ms, scale));
    }
    Workload { entries, writes, end_ms: at_ms }
}

/// A policy for this many keys. Each of its numbers is often at an extreme.
fn random_policy(random: &mut Random, focus: Focus, keys: usize, scale: u64) -> Policy {
    // 100 seconds is the longest that the contract lets a batch stay open. A batch of one key would never wait for it.
    let window_ms = if scale > USUAL_SCALE { 100_000 } else { random.pick(&[1, 5, 12, 30, 100]) };
    let min_batch = if scale > USUAL_SCALE { 4 } else { 1 };
    let max_batch = random.weighted(&[(1, min_batch), (2, 2), (1, 3), (1, 4), (1, usize::MAX)]);
    let ttl_ms = match focus {
        Focus::Batches | Focus::Leavers => random.weighted(&[(2, 1), (1, 30), (1, 150), (1, u64::MAX)]),
        Focus::Hits => random.pick(&[5, 60, 150, 400, u64::MAX]),
        Focus::Evictions | Focus::Writes => random.weighted(&[(1, 150), (2, 400), (1, 1_000), (1, u64::MAX)]),
    };
    let small_capacity = random.random_range(1..keys.max(2));
    let capacity = match focus {
        // The rules about hits expect every valid answer in the cache, so nothing may have to be evicted.
        Focus::Hits => random.weighted(&[(2, keys), (1, usize::MAX)]),
        Focus::Evictions => small_capacity,
        _ => random.pick(&[1, small_capacity, usize::MAX]),
    };
    Policy { window_ms, max_batch, ttl_ms: ttl_ms.saturating_mul(scale), capacity }
}

/// Perhaps something that happens at the store, when a call that begins at `at_ms` can meet it.
fn store_fault(random: &mut Random, key: u32, at_ms: u64, window_ms: u64, scale: u64) -> Option<Entry> {
    let from_ms = at_ms + ONE_WAY_MS;
    let to_ms = from_ms + 1 + window_ms + random.pick(&[0, 100 * scale]);
    let faults =
        [Entry::Damaged { key, from_ms, to_ms }, Entry::Down { from_ms, to_ms }, Entry::Elsewhere { at_ms, key }];
    random.random_bool(0.1).then(|| random.pick(&faults))
}

/// The faults of the `nth` fetch and the `nth` write of a key.
fn call_faults(random: &mut Random, key: u32, nth: u32, scale: u64) -> Vec<Entry> {
    let mut faults = Vec::new();
    for op in [Op::Fetch, Op::Write] {
        // Twice 290 ms, times `MAX_SCALE`, is just under the ten minutes that the contract allows for a round trip.
        let late_ms = random.random_range(1..=290) * scale;
        let delay = random.weighted(&[
            (1, Delayed::Request.fault(op, key, nth, late_ms)),
            (2, Delayed::Answer.fault(op, key, nth, late_ms)),
            (1, Entry::Slow { op, key, nth, there_ms: late_ms, back_ms: late_ms }),
        ]);
        faults.extend(random.random_bool(0.2).then_some(delay));
    }
    let damaged = random.random_bool(0.5);
    let failures = [Entry::Unsure { key, nth, damaged }, Entry::Refused { key, nth, damaged }];
    faults.extend(random.random_bool(0.3).then(|| random.pick(&failures)));
    faults
}

/// At the usual scale, a window has at most 100 ms, and a call is delayed by at most 580 ms. At this factor, both are
/// at the limits of the contract.
const MAX_SCALE: u64 = 1_000;

/// A mixed schedule that is slowed down by any factor. Finds a reader that assumes a limit on how long a call takes.
pub fn any_lengths(draw: &mut Draw) -> Schedule {
    let mut schedule = random_schedule(&mut draw.random, Focus::Writes, USUAL_SCALE);
    let scale = any_length(&mut draw.random, 2, MAX_SCALE);
    let policy = &mut schedule.setup.policy;
    for ms in schedule.entries.iter_mut().flat_map(times_ms).chain([&mut policy.window_ms, &mut policy.ttl_ms]) {
        *ms = ms.saturating_mul(scale);
    }
    schedule
}

/// All times and durations in an entry.
fn times_ms(entry: &mut Entry) -> Vec<&mut u64> {
    use Entry::*;
    match entry {
        Reads { from_ms, every_ms, .. } | Repeat { from_ms, every_ms, .. } => vec![from_ms, every_ms],
        GivenUp { at_ms, after_ms, .. } | WriteGivenUp { at_ms, after_ms, .. } => vec![at_ms, after_ms],
        Write { at_ms, .. }
        | Writes { at_ms, .. }
        | WriteFirst { at_ms, .. }
        | ReadBack { at_ms, .. }
        | Retried { at_ms, .. }
        | Elsewhere { at_ms, .. } => vec![at_ms],
        Damaged { from_ms, to_ms, .. } | Down { from_ms, to_ms } => vec![from_ms, to_ms],
        Slow { there_ms, back_ms, .. } => vec![there_ms, back_ms],
        Missing { .. } | Unsure { .. } | Refused { .. } | Blank { .. } => Vec::new(),
    }
}
