//! Schedules in which answers are cached, expire, or are evicted.

use explore::Plan;
use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::super::contract::Policy;
use super::super::plan::{Entry, Op};
use super::super::remote::ONE_WAY_MS;
use super::{HUGE, Schedule, is_late, plan, read, reads, roomy, tangle};

/// Fetches that fail, as a whole or for one key, and would soon succeed. Some fail after their only caller gave up.
pub fn failures(draw: &mut Draw) -> Schedule {
    let policy = roomy(draw);
    let to_ms = draw.random.random_range(100..=400);
    let fault = match draw.index % 2 {
        0 => Entry::Down { from_ms: 0, to_ms },
        _ => Entry::Damaged { key: 1, from_ms: 0, to_ms },
    };
    let every_ms = draw.random.random_range(20..=200);
    let mut entries = vec![fault, Entry::Repeat { from_ms: 0, key: 1, count: 8, every_ms }];
    for key in 2..=draw.random.random_range(1..=4) {
        entries.push(Entry::Repeat { from_ms: draw.random.random_range(0..=20), key, count: 3, every_ms: 211 });
    }
    if draw.random.random_bool(0.4) {
        let (key, after_ms) = (9, draw.random.random_range(1..=70));
        entries.extend([Entry::Damaged { key, from_ms: 0, to_ms: 100 }, Entry::GivenUp { at_ms: 0, key, after_ms }]);
        entries.push(read(to_ms + draw.random.random_range(50..=500), key));
    }
    plan(policy, entries)
}

/// Answers that are valid for weeks, a cache of more than a thousand answers, or a cache full of keys that end in the
/// same bits.
fn at_length(draw: &mut Draw) -> Schedule {
    if draw.index % 30 == 28 {
        let (count, apart) = (64, 1u32 << draw.random.random_range(4..=26));
        let twice = |nth| Entry::Repeat { from_ms: 0, key: nth * apart, count: 2, every_ms: 500 };
        return plan(Policy { capacity: count as usize, ..roomy(draw) }, (0..count).map(twice).collect());
    }
    if draw.index == 14 {
        let count = 1_300;
        let policy = Policy { max_batch: usize::MAX, capacity: count as usize, ..roomy(draw) };
        return plan(policy, vec![reads(0, 1, count), reads(500, 1, 250), reads(500, count - 249, 250)]);
    }
    // Just too large for 32 bits. The window is long, so a reader that checks the clock in every window has little to
    // do.
    let ttl_ms = (1 << 32) + draw.random.random_range(0..=100);
    let policy = Policy { window_ms: 60_000, max_batch: 1, ttl_ms, ..roomy(draw) };
    let times_ms = [0, 1_000, 30 * 60 * 60 * 1_000 - 2_000];
    plan(policy, times_ms.map(|at_ms| reads(at_ms, 1, 2)).into_iter().chain([Entry::Missing { key: 2 }]).collect())
}

/// A few keys, read again and again while their answers are fresh, in a cache that is just large enough. Often one of
/// these keys or another key is written meanwhile, and the write may fail. The other key differs from one of the few in
/// a single bit. The first caller for a key may have given up. Some policies have no limits. Or a [`tangle`].
pub fn repeated(draw: &mut Draw) -> Schedule {
    if is_late(draw) {
        return tangle(draw, true);
    }
    if matches!(draw.index, 8 | 14 | 28) {
        return at_length(draw);
    }
    let written = draw.index % 2 == 1;
    let keys = draw.random.random_range(if written { 2..=4u32 } else { 1..=4 });
    // Sometimes so short that an answer is fetched again. The new answer must be valid as long as the first.
    let ttl_ms = if draw.index % 4 == 2 { 300..=500 } else { 800..=3_000 };
    let ttl_ms = draw.random.random_range(ttl_ms);
    let mut write = Vec::new();
    let mut capacity = keys as usize;
    if written {
        let (at_ms, key) = (draw.random.random_range(100..=300), draw.random.random_range(1..=keys));
        write.push(Entry::Write { at_ms, key });
        write.extend(draw.random.random_bool(0.5).then_some(Entry::Unsure { key, nth: 1, damaged: false }));
    } else if draw.random.random_bool(0.8) {
        let at_ms = if draw.random.random_bool(0.7) { 0..=8 } else { 100..=700 };
        let key = draw.random.random_range(1..=keys) | 1 << draw.random.random_range(3..32);
        write.push(Entry::Write { at_ms: draw.random.random_range(at_ms), key });
        write.extend(draw.random.random_bool(0.4).then_some(Entry::Unsure { key, nth: 1, damaged: false }));
        // The written value may be cached, too.
        capacity += 1;
    }
    // Another key can't be read for a while. That must not affect these keys.
    let bad = draw.random.random_bool(0.5);
    capacity += usize::from(bad);
    let mut policy = Policy { ttl_ms, capacity, ..roomy(draw) };
    if draw.index % 10 == 5 {
        policy = Policy { max_batch: usize::MAX, ttl_ms: u64::MAX, capacity: usize::MAX, ..policy };
    } else if draw.index == 13 {
        policy = Policy { max_batch: HUGE, ttl_ms: (1 << 63) + 1, capacity: HUGE, ..policy };
    }
    let entry = |key: u32| {
        let every_ms = draw.random.random_range(110..=300);
        let least = if written { 5 } else { 2 };
        Entry::Repeat { from_ms: u64::from(key) * 5, key, count: draw.random.random_range(least..=7), every_ms }
    };
    let mut entries: Vec<Entry> = (1..=keys).map(entry).chain(write).collect();
    if bad {
        // Often the bad key is in the same batch as the others.
        let with_them = draw.random.random_bool(0.6);
        let from_ms = if with_them { 5 } else { draw.random.random_range(150..=400) };
        let (key, to_ms) = (99, from_ms + 100);
        entries.push(read(from_ms, key));
        entries.push(if !with_them && draw.random.random_bool(0.5) {
            Entry::Down { from_ms, to_ms }
        } else {
            Entry::Damaged { key, from_ms, to_ms }
        });
    }
    if draw.random.random_bool(0.4) {
        let at_ms = u64::from(keys) * 5 - draw.random.random_range(1..=4);
        entries.push(Entry::GivenUp { at_ms, key: keys, after_ms: draw.random.random_range(10..=70) });
    }
    if draw.random.random_bool(0.3) {
        // A write that no caller waits for also ends at some point. Often it begins before there is an answer to cache.
        let latest_ms = if draw.random.random_bool(0.5) { 2 * ONE_WAY_MS } else { 300 };
        let (at_ms, after_ms) = (draw.random.random_range(0..=latest_ms), draw.random.random_range(1..=70));
        entries.push(Entry::WriteGivenUp { at_ms, key: 1, after_ms });
        entries.push(Entry::Repeat { from_ms: 1_000, key: 1, count: 3, every_ms: 110 });
    }
    plan(policy, entries)
}

/// Keys that another client changes while they are read again and again.
fn changed_elsewhere(draw: &mut Draw) -> Schedule {
    let ttl_ms = draw.random.random_range(300..=900);
    let policy = Policy { ttl_ms, ..roomy(draw) };
    let mut entries = Vec::new();
    // Keys may differ in some of their bits only.
    let apart = if draw.random.random_bool(0.5) { 1 } else { 1 << 16 };
    for nth in 0..draw.random.random_range(1..=3u32) {
        let key = 1 + nth * apart;
        // The interval is longer than a round trip, so that reads of a key don't overlap.
        let every_ms = (ttl_ms / draw.random.random_range(2..=4) + 3).max(110);
        let from_ms = draw.random.random_range(5..=20);
        entries.push(Entry::Repeat { from_ms, key, count: 14, every_ms });
        for _ in 0..draw.random.random_range(1..=2) {
            entries.push(Entry::Elsewhere { at_ms: draw.random.random_range(100..=ttl_ms * 2), key });
        }
    }
    plan(policy, entries)
}

/// Perhaps makes the first write of key 1 so slow that answers expire while it is in progress. Such a write may fail.
fn slow_write(draw: &mut Draw, ttl_ms: u64) -> Vec<Entry> {
    let (key, nth, late_ms) = (1, 1, draw.random.random_range(ttl_ms..=3 * ttl_ms));
    let (there_ms, back_ms) = draw.random.pick(&[(late_ms, 0), (0, late_ms)]);
    let faults =
        [Entry::Slow { op: Op::Write, key, nth, there_ms, back_ms }, Entry::Refused { key, nth, damaged: false }];
    faults[..draw.random.pick(&[0, 1, 1, 2])].to_vec()
}

/// Answers that expired hours ago, read when a clock with too few bits has wrapped around to their arrival time. Hours
/// and not weeks: a correct reader may look for expired answers every second, and would look millions of times.
fn hours_later(draw: &mut Draw) -> Schedule {
    let policy = Policy { window_ms: 60_000, max_batch: 1, ttl_ms: 1_000, ..roomy(draw) };
    // 31 and 32 bits of microseconds, 16 bits of seconds.
    let later_ms = [(1 << 31) / 1_000, (1 << 32) / 1_000, (1 << 16) * 1_000];
    let again = (1..).zip(later_ms).map(|(key, ms)| read(ms + draw.random.random_range(100..=900), key));
    plan(policy, [reads(0, 1, 3)].into_iter().chain(again).collect())
}

/// Like [`changed_elsewhere`], but each key has a value of its own from the beginning. Some keys are also written
/// through the reader, and some stores are down for a while. Or [`hours_later`].
pub fn expiring(draw: &mut Draw) -> Schedule {
    if draw.index == 8 {
        return hours_later(draw);
    }
    let Plan { setup, mut entries } = changed_elsewhere(draw);
    let keys = entries.iter().filter_map(|entry| if let Entry::Repeat { key, .. } = entry { Some(*key) } else { None });
    let own: Vec<Entry> = (1..).zip(keys).map(|(at_ms, key)| Entry::Elsewhere { at_ms, key }).collect();
    entries.extend(own);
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
    Plan { setup, entries }
}

/// Like [`changed_elsewhere`], but some keys do not exist at first. Another key exists and has an empty value, or
/// a missing key is written.
pub fn missing_or_empty(draw: &mut Draw) -> Schedule {
    const EMPTY: u32 = 77;
    let Plan { setup, mut entries } = changed_elsewhere(draw);
    entries.extend([Entry::Missing { key: 1 }, Entry::Missing { key: 2 }]);
    if draw.random.random_bool(0.4) {
        entries.push(Entry::Blank { key: EMPTY });
        entries.push(Entry::Repeat { from_ms: 30, key: EMPTY, count: 3, every_ms: 120 });
    } else if draw.index >= 5 {
        entries.push(Entry::Write { at_ms: draw.random.random_range(100..=setup.policy.ttl_ms), key: 1 });
        entries.extend(slow_write(draw, setup.policy.ttl_ms));
    }
    Plan { setup, entries }
}

/// Rounds with new keys in a small cache. First comes a key that leaves nothing to cache, and other keys fill the cache
/// exactly. Then the oldest of them is read again and a new key arrives, while writes or a fetch are in progress.
fn crowded(draw: &mut Draw) -> Schedule {
    let (count, mut entries) = (draw.random.random_range(3..=4), Vec::new());
    for round in 0..5 {
        let (at_ms, key) = (u64::from(round) * 3_000, 10 * round + 1);
        let (first, other, begin_ms) = (key + 1, key + 9, at_ms + 650);
        let all = |ms, count| Entry::Reads { from_ms: at_ms + ms, first, count, every_ms: 1 };
        let damaged = |key, from_ms| Entry::Damaged { key, from_ms, to_ms: from_ms + 100 };
        let late = Entry::Slow { op: Op::Fetch, key, nth: 1, there_ms: 0, back_ms: 350 };
        let (nth, bad) = (1, draw.random.random_bool(0.5));
        let failure =
            draw.random.pick(&[Entry::Unsure { key, nth, damaged: bad }, Entry::Refused { key, nth, damaged: bad }]);
        let write = Entry::Write { at_ms: at_ms + 120, key };
        entries.extend(match round % 3 {
            0 => vec![write, failure],
            1 => vec![write, failure, late],
            _ => vec![damaged(key, at_ms), late, Entry::Write { at_ms: at_ms + 415, key: first + 1 }],
        });
        entries.extend(match (u64::from(round) + draw.index) % 5 {
            0 => vec![Entry::Writes { at_ms: begin_ms, first, count }],
            1 => vec![Entry::Write { at_ms: begin_ms, key: first + 1 }],
            2 => vec![Entry::Write { at_ms: begin_ms, key: other }],
            3 => vec![Entry::WriteGivenUp { at_ms: begin_ms, key: other, after_ms: 1 }],
            _ => vec![read(begin_ms, other), damaged(other, begin_ms)],
        });
        entries.extend([read(at_ms, key), all(300, count), all(520, count), read(at_ms + 600, first + count)]);
        entries.extend([all(652, 1), all(653, 1), all(710, count + 1), all(900, count + 1)]);
    }
    plan(Policy { ttl_ms: 1_500, capacity: count as usize, ..roomy(draw) }, entries)
}

/// Reads more keys than the cache may hold, and then all of them at the same moment. In some schedules all keys are
/// missing, or every second key is. Some caches are large enough that exceeding the capacity by a tenth shows. Or
/// [`crowded`].
pub fn bursts(draw: &mut Draw) -> Schedule {
    if draw.index == 10 {
        return crowded(draw);
    }
    if draw.index == 28 {
        return plan(Policy { capacity: 150, ..roomy(draw) }, vec![reads(0, 1, 151), reads(400, 1, 151)]);
    }
    let capacity = draw.random.random_range(if draw.index % 7 == 3 { 20..=60u32 } else { 1..=8 });
    let policy = Policy { capacity: capacity as usize, ..roomy(draw) };
    let count = capacity + draw.random.random_range(1..=2 * capacity);
    let every_ms = [0, 1, 130][draw.random.random_range(0..3)];
    let filled_ms = u64::from(count) * every_ms + 400;
    let mut entries = vec![Entry::Reads { from_ms: 0, first: 1, count, every_ms }, reads(filled_ms, 1, count)];
    if draw.random.random_bool(0.6) {
        let apart = draw.random.random_range(1..=2);
        entries.extend((1..=count).step_by(apart).map(|key| Entry::Missing { key }));
    }
    if draw.random.random_bool(0.5) {
        entries.push(Entry::Write { at_ms: filled_ms + 200, key: draw.random.random_range(1..=count) });
        entries.push(reads(filled_ms + 600, 1, count));
    }
    plan(policy, entries)
}

/// One key is read more often than another, and also more recently. But most of its reads were long ago, which tests
/// readers that let counts decay. Then a new key is read until it has earned a place in the cache.
fn an_old_favourite(draw: &mut Draw) -> Schedule {
    let (one, other) = if draw.index == 8 { (1, 2) } else { (2, 1) };
    let policy = Policy { ttl_ms: 60_000, capacity: 2, ..roomy(draw) };
    let count = draw.random.random_range(100..=300);
    let often = |from_ms, key| Entry::Repeat { from_ms, key, count, every_ms: 2 };
    let entries =
        [reads(0, 1, 2), often(200, one), often(1_000, other), read(1_800, one), often(2_000, 9), read(3_000, one)];
    plan(policy, entries.into())
}

/// The answers that were read most often and most recently expire in a full cache. Then as many new keys are read or
/// written, and there is room for all of them. The expired answers may be for missing keys, empty, or written values.
fn expired_favourites(draw: &mut Draw) -> Schedule {
    let (count, others) =
        (draw.random.random_range(1..=4), [2, 5, 3, 40, 140, 2, 5, 3, 20, 4][draw.index as usize % 10]);
    let policy = Policy { max_batch: 200, ttl_ms: 1_000, capacity: (count + others) as usize, ..roomy(draw) };
    let (old, first) = (draw.random.pick(&[1, 500]), 1_000);
    let new =
        [reads(1_150, first, count), Entry::Writes { at_ms: 1_150, first, count }][draw.index as usize % 2].clone();
    let mut entries = [0, 700, 800].map(|at_ms| reads(at_ms, old, count)).to_vec();
    match draw.index % 6 {
        0 | 3 => entries.extend((old..old + count).map(|key| Entry::Missing { key })),
        1 => entries.extend((old..old + count).map(|key| Entry::Blank { key })),
        2 => entries[0] = Entry::Writes { at_ms: 0, first: old, count },
        _ => {}
    }
    entries.extend([reads(500, 10, others), new, reads(1_400, 10, others)]);
    plan(policy, entries)
}

/// A few keys are read often, and many keys are read once, one after another; some of the few are missing. Or a few
/// keys are read at random, so some answers expire while others are fresh. Or one or both of two keys are read more
/// often than a byte can count, and then a third key is read; either may have come first. Or [`an_old_favourite`].
/// Or [`expired_favourites`], or [`crowded`].
pub fn working_set(draw: &mut Draw) -> Schedule {
    if is_late(draw) {
        return expired_favourites(draw);
    }
    if matches!(draw.index, 11 | 13) {
        return crowded(draw);
    }
    if matches!(draw.index, 8 | 28) {
        return an_old_favourite(draw);
    }
    if matches!(draw.index, 3 | 12 | 14) {
        let policy = Policy { ttl_ms: 60_000, capacity: 2, ..roomy(draw) };
        let (one, few, other, many, other_ms) = match draw.index {
            3 => (1, 5, 2, 256, 1_000),
            12 => (2, 330, 1, 350, 1_000),
            _ => (1, 330, 2, 350, 0),
        };
        let often = Entry::Repeat { from_ms: 2_000, key: other, count: many, every_ms: 1 };
        let some = Entry::Repeat { from_ms: 150, key: one, count: few, every_ms: 750 / u64::from(few) };
        let count = if draw.index == 3 { 1 } else { 300 };
        let third = Entry::Repeat { from_ms: 3_000, key: 3, count, every_ms: 1 };
        return plan(policy, vec![some, read(other_ms, other), often, third, read(4_000, other)]);
    }
    if draw.index % 2 == 1 {
        let capacity = draw.random.random_range(2..=4u32);
        let ttl_ms = draw.random.random_range(400..=800);
        let policy = Policy { ttl_ms, capacity: capacity as usize, ..roomy(draw) };
        let keys = capacity + draw.random.random_range(0..=2);
        let mut entries = Vec::new();
        // Each round uses new keys, after all answers of the last round have expired.
        for (from_ms, first) in [(0, 1), (7 * ttl_ms, 101), (14 * ttl_ms, 201)] {
            let mut times_ms: Vec<u64> = (0..12 * keys).map(|_| draw.random.random_range(0..=5 * ttl_ms)).collect();
            times_ms.sort_unstable();
            let key = |draw: &mut Draw| first + draw.random.random_range(0..keys);
            entries.extend(times_ms.into_iter().map(|at_ms| read(from_ms + at_ms, key(draw))));
        }
        return plan(policy, entries);
    }
    let hot = draw.random.random_range(1..=3u32);
    let spare = draw.random.random_range(if draw.index >= 6 { 3 } else { 2 }..=4u32);
    let policy = Policy { ttl_ms: 60_000, capacity: (hot + spare) as usize, ..roomy(draw) };
    let mut entries: Vec<Entry> =
        (1..=hot).filter(|_| draw.random.random_bool(0.3)).map(|key| Entry::Missing { key }).collect();
    let mut at_ms = 0;
    if draw.random.random_bool(0.4) || draw.index >= 6 {
        // The hot keys were also read long ago, and those answers have expired.
        entries.push(reads(0, 1, hot));
        at_ms = policy.ttl_ms + 500;
    }
    let thrice = |key| Entry::Repeat { from_ms: at_ms + u64::from(key) * 10, key, count: 3, every_ms: 200 };
    entries.extend((1..=hot).map(thrice));
    at_ms += 1_000;
    let mut cold = 100;
    let twice = draw.random.random_bool(0.5);
    for _ in 0..draw.random.random_range(3..=6) {
        // Fewer than `spare`, so that neither the least recently nor the least frequently used key is a hot key.
        let count = draw.random.random_range(if draw.index >= 6 { spare - 1 } else { 1 }..spare);
        entries.push(Entry::Reads { from_ms: at_ms, first: cold, count, every_ms: 130 });
        at_ms += u64::from(count) * 130 + 130;
        // To a reader that only tracks whether a key was read again, these keys look as useful as the hot keys.
        entries.extend(twice.then(|| reads(at_ms - 20, cold, count)));
        cold += count;
        entries.extend((1..=hot).map(|key| read(at_ms + u64::from(key) * 5, key)));
        at_ms += 200;
    }
    plan(policy, entries)
}

/// The largest cache that has to evict, in which all keys but three are read again. A reader that looks at only some of
/// its entries evicts the wrong ones when three new keys come.
pub fn large_cache(draw: &mut Draw) -> Schedule {
    let cold = draw.random.random_range(130..=145);
    let hot = |at_ms| [reads(at_ms, 0, cold), reads(at_ms, cold + 3, 147 - cold)];
    let entries = [[reads(0, 0, 150), reads(400, 200, 3)], hot(200), hot(600)].concat();
    plan(Policy { max_batch: 150, capacity: 150, ..roomy(draw) }, entries)
}

/// The longest series of failed fetches, of whole calls or of one key. Then the store recovers.
pub fn outage<const WHOLE: bool>(draw: &mut Draw) -> Schedule {
    let (key, from_ms, to_ms) = (1, 0, 4_400);
    let fault = if WHOLE { Entry::Down { from_ms, to_ms } } else { Entry::Damaged { key, from_ms, to_ms } };
    plan(roomy(draw), vec![fault, Entry::Repeat { from_ms, key, count: 42, every_ms: 110 }])
}

/// Answers that arrive or expire late in the longest run, and are read just before or just after they expire.
pub fn old_age<const BATCH: usize>(draw: &mut Draw) -> Schedule {
    let (from_ms, ttl_ms) = (68_000_000, 10 * 60 * 60 * 1_000 + draw.random.random_range(1..1_000));
    // Eight moments in a row meet every way to round a time to 8 ms.
    let some = |after_ms, first| Entry::Reads { from_ms: from_ms + after_ms, first, count: 8, every_ms: 1 };
    let mut entries = vec![read(0, 30), some(0, 1), some(0, 11), some(ttl_ms + 77, 1), some(ttl_ms + 83, 11)];
    entries.extend((0..8).map(|nth| read(from_ms + ttl_ms + u64::from(nth + 1) * 100_001, 20 + nth)));
    plan(Policy { window_ms: 60_000, max_batch: BATCH, ttl_ms, ..roomy(draw) }, entries)
}
