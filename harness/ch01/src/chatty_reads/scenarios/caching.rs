//! Scenarios for the cache: answers that are cached until their time to live (`ttl_ms`) is over, and errors that must
//! not be cached.
//!
//! `Entry::Elsewhere` is a write by another client. `Entry::Damaged` makes the reads of one key fail, and
//! `Entry::Unsure` makes a write report an error although it is applied.

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Pick, Random};

use super::super::contract::{LIFE_HOURS, MAX_KEYS, MAX_READS, Policy};
use super::super::world::schedule::{Entry, Op};
use super::{AtMs, Delayed, HUGE, ROUND_TRIP_MS, Schedule, roomy_policy, with_policy};

/// An interval at which reads of a key don't overlap. It must exceed 92 ms: the longest window of `roomy_policy`, 12
/// ms, and a round trip of 80 ms.
const NO_OVERLAP_MS: u64 = 110;

/// The state in which a read finds its key in the store.
enum KeyState {
    StoreDown,
    Overwritten,
    Missing,
    Damaged,
}

/// Rotates the states over the keys, from one run to the next.
fn key_state(run_index: u64, key: u32) -> KeyState {
    match (run_index + u64::from(key)) % 5 {
        0 => KeyState::StoreDown,
        1 | 2 => KeyState::Overwritten,
        3 => KeyState::Missing,
        _ => KeyState::Damaged,
    }
}

/// Keys are read once, one after another. Each has a value of its own, or is missing, or can't be read. Finds a reader
/// that changes the store's answer, or retries an error.
pub fn first_reads(draw: &mut Draw) -> Schedule {
    let keys = [1, 2, 3, 4].map(|key| (key, key_state(draw.index, key)));
    let mut entries = Vec::new();
    for (key, state) in keys {
        let from_ms = u64::from(key - 1) * 300 + draw.random.random_range(10..=100);
        // The fault covers the fetch, which reaches the store after 40 ms, but not a retry, which would take 120 ms.
        let to_ms = from_ms + 100;
        entries.push(AtMs(from_ms).read_key(key));
        entries.push(match state {
            KeyState::StoreDown => Entry::Down { from_ms, to_ms },
            KeyState::Overwritten => Entry::Elsewhere { at_ms: from_ms - 5, key },
            KeyState::Missing => Entry::Missing { key },
            KeyState::Damaged => Entry::Damaged { key, from_ms, to_ms },
        });
    }
    with_policy(Policy { max_batch: 1, ..roomy_policy(draw) }, entries)
}

/// A key whose first fetches fail, as a whole or for this key. Its reads don't overlap. Finds a reader that caches
/// errors.
pub fn recovery(draw: &mut Draw) -> Schedule {
    let key = 1;
    let from_ms = 0;
    let to_ms = draw.random.random_range(100..=400);
    let fault = draw.case(&[Entry::Down { from_ms, to_ms }, Entry::Damaged { key, from_ms, to_ms }]);
    let again = Entry::Repeat { from_ms, key, count: 6, every_ms: draw.random.random_range(NO_OVERLAP_MS..=200) };
    with_policy(Policy { max_batch: 1, ..roomy_policy(draw) }, vec![fault, again])
}

/// Fetches that fail, as a whole or for one key, and would soon succeed. Some fail after their only caller gave up.
/// Finds an error that is kept for later reads.
pub fn failures(draw: &mut Draw) -> Schedule {
    let policy = roomy_policy(draw);
    let to_ms = draw.random.random_range(100..=400);
    let fault = draw.case(&[Entry::Down { from_ms: 0, to_ms }, Entry::Damaged { key: 1, from_ms: 0, to_ms }]);
    let every_ms = draw.random.random_range(20..=200);
    let mut entries = vec![fault, Entry::Repeat { from_ms: 0, key: 1, count: 8, every_ms }];
    for key in 2..=draw.random.random_range(1..=4) {
        entries.push(Entry::Repeat { from_ms: draw.random.random_range(0..=20), key, count: 3, every_ms: 211 });
    }
    if draw.random.random_bool(0.4) {
        let key = 9;
        // The caller gives up before the round trip of 80 ms is over.
        let after_ms = draw.random.random_range(1..=70);
        entries.extend([Entry::Damaged { key, from_ms: 0, to_ms: 100 }, Entry::GivenUp { at_ms: 0, key, after_ms }]);
        entries.push(AtMs(to_ms + draw.random.random_range(50..=500)).read_key(key));
    }
    with_policy(policy, entries)
}

/// The time between the first reads of consecutive keys in [`repeated`].
const KEY_OFFSET_MS: u64 = 5;

/// A few keys are read again and again while their answers are fresh, in a cache that is just large enough. Meanwhile
/// keys are written, another key fails, and callers give up. Finds a reader in which one of these removes an answer
/// that should have stayed in the cache.
pub fn repeated(draw: &mut Draw) -> Schedule {
    let writes_a_cached_key = draw.case(&[false, true]);
    // With a short time to live, an answer is fetched again. The new answer must be valid as long as the first.
    let has_short_ttl = draw.index % 4 == 2;
    let keys = draw.random.random_range(if writes_a_cached_key { 2..=4u32 } else { 1..=4 });
    let ttl_ms = draw.random.random_range(if has_short_ttl { 300..=500 } else { 800..=3_000 });
    let mut write = Vec::new();
    let mut capacity = keys as usize;
    if writes_a_cached_key {
        write = write_of_a_cached_key(&mut draw.random, keys);
    } else if draw.random.random_bool(0.8) {
        write = write_of_a_similar_key(&mut draw.random, keys);
        // The written value may be cached, too.
        capacity += 1;
    }
    let has_failing_key = draw.random.random_bool(0.5);
    capacity += usize::from(has_failing_key);
    let policy = Policy { ttl_ms, capacity, ..roomy_policy(draw) };
    let random = &mut draw.random;
    // With five reads, the last one comes after the write has returned, which it does by 380 ms.
    let min_reads = if writes_a_cached_key { 5 } else { 2 };
    let mut entries = Vec::new();
    for key in 1..=keys {
        let every_ms = random.random_range(NO_OVERLAP_MS..=300);
        let count = random.random_range(min_reads..=7);
        entries.push(Entry::Repeat { from_ms: u64::from(key) * KEY_OFFSET_MS, key, count, every_ms });
    }
    entries.extend(write);
    if has_failing_key {
        entries.extend(failing_read_of_another_key(random));
    }
    if random.random_bool(0.4) {
        // The caller that starts the fetch of the last key gives up.
        let at_ms = u64::from(keys) * KEY_OFFSET_MS - random.random_range(1..=4);
        entries.push(Entry::GivenUp { at_ms, key: keys, after_ms: random.random_range(10..=70) });
    }
    if random.random_bool(0.3) {
        entries.extend(reads_after_an_abandoned_write(random));
    }
    with_policy(policy, entries)
}

/// A write of one of the keys `1..=keys`. It may report an error although it is applied.
fn write_of_a_cached_key(random: &mut Random, keys: u32) -> Vec<Entry> {
    let at_ms = random.random_range(100..=300);
    let key = random.random_range(1..=keys);
    let failure = random.random_bool(0.5).then_some(Entry::Unsure { key, nth: 1, damaged: false });
    [Entry::Write { at_ms, key }].into_iter().chain(failure).collect()
}

/// A write of a key that differs from one of `1..=keys` in a single bit. It may report an error although it is applied.
fn write_of_a_similar_key(random: &mut Random, keys: u32) -> Vec<Entry> {
    let during_first_fetches = random.random_bool(0.7);
    // The keys that are read are at most 4, so they use only the lowest three bits.
    let key = random.random_range(1..=keys) | 1 << random.random_range(3..32);
    let at_ms = random.random_range(if during_first_fetches { 0..=8 } else { 100..=700 });
    let failure = random.random_bool(0.4).then_some(Entry::Unsure { key, nth: 1, damaged: false });
    [Entry::Write { at_ms, key }].into_iter().chain(failure).collect()
}

/// A read of an unrelated key, and the fault that makes it fail.
fn failing_read_of_another_key(random: &mut Random) -> [Entry; 2] {
    let key = 99;
    let is_in_first_batch = random.random_bool(0.6);
    let from_ms = if is_in_first_batch { KEY_OFFSET_MS } else { random.random_range(150..=400) };
    let to_ms = from_ms + 100;
    let is_outage = !is_in_first_batch && random.random_bool(0.5);
    let fault = if is_outage { Entry::Down { from_ms, to_ms } } else { Entry::Damaged { key, from_ms, to_ms } };
    [AtMs(from_ms).read_key(key), fault]
}

/// The caller of a write gives up, often before there is an answer to cache. Later reads must use the cache again.
fn reads_after_an_abandoned_write(random: &mut Random) -> [Entry; 2] {
    let key = 1;
    let latest_ms = if random.random_bool(0.5) { ROUND_TRIP_MS } else { 300 };
    let at_ms = random.random_range(0..=latest_ms);
    let after_ms = random.random_range(1..=70);
    [
        Entry::WriteGivenUp { at_ms, key, after_ms },
        Entry::Repeat { from_ms: 1_000, key, count: 3, every_ms: NO_OVERLAP_MS },
    ]
}

/// Answers that are read just before they expire, and just after. In every second schedule the store is down by then.
/// Finds an answer that expires early or late, or is served in place of an error.
pub fn last_moment(draw: &mut Draw) -> Schedule {
    let has_outage = draw.case(&[false, true]);
    let ttl_ms = draw.random.random_range(300..=900);
    let expired_ms = ROUND_TRIP_MS + ttl_ms;
    // 3 ms on either side is safely beyond the millisecond that the rules tolerate.
    let mut entries = vec![AtMs(0).read_key(1), AtMs(expired_ms - 3).read_key(1), AtMs(expired_ms + 3).read_key(1)];
    entries.extend(has_outage.then_some(Entry::Down { from_ms: expired_ms, to_ms: expired_ms + 200 }));
    with_policy(Policy { max_batch: 1, ttl_ms, ..roomy_policy(draw) }, entries)
}

/// Keys that another client changes while they are read again and again.
fn changed_elsewhere(draw: &mut Draw) -> Schedule {
    let ttl_ms = draw.random.random_range(300..=900);
    let policy = Policy { ttl_ms, ..roomy_policy(draw) };
    let mut entries = Vec::new();
    // Keys may differ in some of their bits only.
    let key_step = if draw.random.random_bool(0.5) { 1 } else { 1 << 16 };
    for nth in 0..draw.random.random_range(1..=3u32) {
        let key = 1 + nth * key_step;
        // Two to four reads per time to live, so that 14 reads see several answers expire.
        let every_ms = (ttl_ms / draw.random.random_range(2..=4) + 3).max(NO_OVERLAP_MS);
        let from_ms = draw.random.random_range(5..=20);
        entries.push(Entry::Repeat { from_ms, key, count: 14, every_ms });
        for _ in 0..draw.random.random_range(1..=2) {
            entries.push(Entry::Elsewhere { at_ms: draw.random.random_range(100..=ttl_ms * 2), key });
        }
    }
    with_policy(policy, entries)
}

/// Perhaps makes the first write of key 1 so slow that answers expire while it is in progress. Such a write may fail.
fn slow_write(draw: &mut Draw, ttl_ms: u64) -> Vec<Entry> {
    let key = 1;
    let nth = 1;
    let late_ms = draw.random.random_range(ttl_ms..=3 * ttl_ms);
    let delay = draw.random.pick(&[Delayed::Request, Delayed::Answer]).fault(Op::Write, key, nth, late_ms);
    let refusal = Entry::Refused { key, nth, damaged: false };
    draw.random.weighted(&[(1, Vec::new()), (2, vec![delay.clone()]), (1, vec![delay, refusal])])
}

/// Like [`changed_elsewhere`], but each key has a value of its own from the beginning. Some keys are also written
/// through the reader, and some stores are down for a while. Finds an answer whose lifetime a read, a write or an error
/// extends.
pub fn expiring(draw: &mut Draw) -> Schedule {
    let explore::Schedule { setup, mut entries } = changed_elsewhere(draw);
    let keys = entries.iter().filter_map(|entry| if let Entry::Repeat { key, .. } = entry { Some(*key) } else { None });
    let distinct_values: Vec<Entry> = (1..).zip(keys).map(|(at_ms, key)| Entry::Elsewhere { at_ms, key }).collect();
    entries.extend(distinct_values);
    let ttl_ms = setup.policy.ttl_ms;
    if draw.random.random_bool(0.4) {
        let at_ms = draw.random.random_range(100..=ttl_ms);
        entries.push(Entry::Write { at_ms, key: 1 });
        entries.push(Entry::Elsewhere { at_ms: at_ms + draw.random.random_range(100..=ttl_ms), key: 1 });
    }
    if draw.random.random_bool(0.4) {
        let from_ms = draw.random.random_range(100..=2 * ttl_ms);
        entries.push(Entry::Down { from_ms, to_ms: from_ms + ttl_ms });
    }
    if entries.iter().any(|entry| matches!(entry, Entry::Write { .. })) {
        entries.extend(slow_write(draw, ttl_ms));
    }
    explore::Schedule { setup, entries }
}

/// Like [`changed_elsewhere`], but some keys do not exist at first. Another key exists and has an empty value, or a
/// missing key is written. Finds a reader that caches "no such key" never or forever, or confuses it with an empty
/// value.
pub fn missing_or_empty(draw: &mut Draw) -> Schedule {
    const KEY_WITH_EMPTY_VALUE: u32 = 77;
    // The first failing run is reported, so the first few are kept simple. Only replay tokens depend on the five.
    let may_write = draw.index >= 5;
    let explore::Schedule { setup, mut entries } = changed_elsewhere(draw);
    entries.extend([Entry::Missing { key: 1 }, Entry::Missing { key: 2 }]);
    if draw.random.random_bool(0.4) {
        entries.push(Entry::Blank { key: KEY_WITH_EMPTY_VALUE });
        entries.push(Entry::Repeat { from_ms: 30, key: KEY_WITH_EMPTY_VALUE, count: 3, every_ms: 120 });
    } else if may_write {
        entries.push(Entry::Write { at_ms: draw.random.random_range(100..=setup.policy.ttl_ms), key: 1 });
        entries.extend(slow_write(draw, setup.policy.ttl_ms));
    }
    explore::Schedule { setup, entries }
}

/// Like [`repeated`], with the largest numbers in the policy. Finds an overflow in the time of expiry.
pub fn no_limits(draw: &mut Draw) -> Schedule {
    let explore::Schedule { setup, entries } = repeated(draw);
    with_policy(Policy { max_batch: usize::MAX, ttl_ms: u64::MAX, capacity: usize::MAX, ..setup.policy }, entries)
}

/// Like [`repeated`], with numbers in the policy that become 1 in any narrower type. Finds a cast that truncates them.
pub fn huge_limits(draw: &mut Draw) -> Schedule {
    let explore::Schedule { setup, entries } = repeated(draw);
    with_policy(Policy { max_batch: HUGE, ttl_ms: (1 << 63) + 1, capacity: HUGE, ..setup.policy }, entries)
}

/// A cache full of keys that end in the same bits. Finds a cache in which colliding keys evict each other.
pub fn similar_keys(draw: &mut Draw) -> Schedule {
    let count = 64;
    // The largest key, 63 << 26, still fits into 32 bits.
    let key_step = 1u32 << draw.random.random_range(4..=26);
    let twice = |nth| Entry::Repeat { from_ms: 0, key: nth * key_step, count: 2, every_ms: 500 };
    with_policy(Policy { capacity: count as usize, ..roomy_policy(draw) }, (0..count).map(twice).collect())
}

/// A cache that holds an answer for every key of the largest run. The remaining reads go to its first and last keys.
/// Finds a hidden limit on the capacity.
pub fn most_answers(draw: &mut Draw) -> Schedule {
    let count = MAX_KEYS;
    let policy = Policy { max_batch: usize::MAX, capacity: count as usize, ..roomy_policy(draw) };
    let at_each_end = (MAX_READS - count) / 2;
    with_policy(
        policy,
        vec![
            AtMs(0).read_keys(1..=count),
            AtMs(500).read_keys(1..=at_each_end),
            AtMs(500).read_keys(count - at_each_end + 1..=count),
        ],
    )
}

/// Answers that are valid for weeks. Finds a time to live that is truncated or capped.
pub fn valid_for_weeks(draw: &mut Draw) -> Schedule {
    // Just too large for 32 bits. The window is long, so a reader that checks the clock in every window has little to
    // do.
    let ttl_ms = (1 << 32) + draw.random.random_range(0..=100);
    let policy = Policy { window_ms: 60_000, max_batch: 1, ttl_ms, ..roomy_policy(draw) };
    let times_ms = [0, 1_000, LIFE_HOURS * 60 * 60 * 1_000 - 2_000];
    with_policy(
        policy,
        times_ms.map(|at_ms| AtMs(at_ms).read_keys(1..=2)).into_iter().chain([Entry::Missing { key: 2 }]).collect(),
    )
}

/// Answers that expired hours ago, read when a clock with too few bits has wrapped around to their arrival time. Hours
/// and not weeks: a correct reader may look for expired answers every second, and would look millions of times.
pub fn hours_later(draw: &mut Draw) -> Schedule {
    let policy = Policy { window_ms: 60_000, max_batch: 1, ttl_ms: 1_000, ..roomy_policy(draw) };
    // 31 and 32 bits of microseconds, 16 bits of seconds.
    let later_ms = [(1 << 31) / 1_000, (1 << 32) / 1_000, (1 << 16) * 1_000];
    let again = (1..).zip(later_ms).map(|(key, ms)| AtMs(ms + draw.random.random_range(100..=900)).read_key(key));
    with_policy(policy, [AtMs(0).read_keys(1..=3)].into_iter().chain(again).collect())
}

/// When the longest series of failed fetches ends. The contract allows 40 in a row, and they are 110 ms apart.
const RECOVERY_MS: u64 = 4_400;

/// The longest series of fetches that fail for one key. Then the store recovers. Finds a reader that stops asking for a
/// key that keeps failing.
pub fn long_damage(draw: &mut Draw) -> Schedule {
    failed_fetches(draw, Entry::Damaged { key: 1, from_ms: 0, to_ms: RECOVERY_MS })
}

/// The longest series of fetches that fail as a whole. Then the store recovers. Finds a reader that stops asking a
/// store that keeps failing.
pub fn long_outage(draw: &mut Draw) -> Schedule {
    failed_fetches(draw, Entry::Down { from_ms: 0, to_ms: RECOVERY_MS })
}

/// Forty reads that meet the fault, and two after it.
fn failed_fetches(draw: &mut Draw, fault: Entry) -> Schedule {
    with_policy(
        roomy_policy(draw),
        vec![fault, Entry::Repeat { from_ms: 0, key: 1, count: 42, every_ms: NO_OVERLAP_MS }],
    )
}

/// Runs [`old_age`] with batches that never fill up. Finds a window that grows imprecise in a long run.
pub fn old_age_in_batches(draw: &mut Draw) -> Schedule {
    let max_batch = 20;
    old_age(draw, max_batch)
}

/// Runs [`old_age`] without batching. Finds a time of expiry that grows imprecise in a long run, as an `f32` does.
pub fn old_age_unbatched(draw: &mut Draw) -> Schedule {
    let max_batch = 1;
    old_age(draw, max_batch)
}

/// Answers arrive and expire late in the longest run, and are read just before or just after they expire.
fn old_age(draw: &mut Draw, max_batch: usize) -> Schedule {
    // The first key of each group of eight.
    const FRESH_KEYS: u32 = 1;
    const EXPIRED_KEYS: u32 = 11;
    // Just above 2^26 ms, from where an `f32` rounds to 8 ms. With the ten hours below, the run stays within
    // `LIFE_HOURS`.
    let from_ms = 68_000_000;
    let ttl_ms = 10 * 60 * 60 * 1_000 + draw.random.random_range(1..1_000);
    let expiry_ms = from_ms + ROUND_TRIP_MS + ttl_ms;
    // Eight moments in a row meet every way to round a time to 8 ms.
    let eight_reads = |from_ms, first| Entry::Reads { from_ms, first, count: 8, every_ms: 1 };
    let mut entries = vec![
        AtMs(0).read_key(30),
        eight_reads(from_ms, FRESH_KEYS),
        eight_reads(from_ms, EXPIRED_KEYS),
        eight_reads(expiry_ms - 3, FRESH_KEYS),
        eight_reads(expiry_ms + 3, EXPIRED_KEYS),
    ];
    // These reads are more than a window apart, so each opens a batch of its own. The odd millisecond gives each
    // another remainder modulo 8.
    entries.extend((0..8).map(|nth| AtMs(from_ms + ttl_ms + u64::from(nth + 1) * 100_001).read_key(20 + nth)));
    with_policy(Policy { window_ms: 60_000, max_batch, ttl_ms, ..roomy_policy(draw) }, entries)
}
