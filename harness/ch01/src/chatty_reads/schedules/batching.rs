//! Schedules of reads that miss the cache: reads that come together or one by one, are given up, or fail.

use harness::exercise::Draw;
use rand::RngExt;

use super::super::contract::Policy;
use super::super::plan::{Entry, Op};
use super::super::remote::ONE_WAY_MS;
use super::{HUGE, Schedule, is_late, long_wait, plan, read, reads, roomy, tangle};

/// Groups of reads of different keys, each group within one window. Some groups follow a full batch, and continue past
/// the end of that batch's window. In some, a key is already waiting when a write of it returns or fails, and is then
/// read again. Or a lone caller gave up long before. Some batches hold hundreds of keys, and some windows never end.
pub fn together(draw: &mut Draw) -> Schedule {
    if draw.index == 14 {
        return plan(Policy { max_batch: HUGE, ..roomy(draw) }, vec![reads(0, 1, 5)]);
    }
    if matches!(draw.index, 12 | 28) {
        let window_ms = if draw.index == 12 { (1 << 32) + 1 } else { u64::MAX };
        let max_batch = draw.random.random_range(2..=5u32);
        let policy = Policy { window_ms, max_batch: max_batch as usize, ..roomy(draw) };
        let count = max_batch * draw.random.random_range(1..=3);
        return plan(policy, vec![Entry::Reads { from_ms: 0, first: 1, count, every_ms: 20 }]);
    }
    if draw.index == 8 {
        return plan(Policy { max_batch: 1_299, ..roomy(draw) }, vec![reads(0, 1, 1_300)]);
    }
    // Sometimes the window is longer than a round trip and than the time to live. Then the same keys are read again.
    let again = draw.index % 3 == 1;
    let window_ms = if again { draw.random.random_range(100..=300) } else { draw.random.random_range(8..=24) };
    let max_batch = draw.random.random_range(2..=4u32);
    let roomy = roomy(draw);
    let ttl_ms = if again { 1 } else { roomy.ttl_ms };
    let policy = Policy { window_ms, max_batch: max_batch as usize, ttl_ms, ..roomy };
    let mut entries = Vec::new();
    for nth in 0..draw.random.random_range(1..=3u32) {
        let (from_ms, first) = (u64::from(nth) * 1_000, nth * 100 + 1);
        if nth > 0 && !again && draw.random.random_bool(0.4) {
            let after_ms = draw.random.random_range(1..window_ms);
            entries.push(Entry::GivenUp { at_ms: from_ms - 500, key: first + 95, after_ms });
        }
        match draw.random.random_range(0..5) {
            _ if again && nth == 0 => entries.extend(after_a_full_one(from_ms, window_ms, first, max_batch, first)),
            0 => entries.push(reads(from_ms, first, 2 * max_batch)),
            3 | 4 => {
                let written_ms = from_ms + 2 * ONE_WAY_MS;
                entries.push(Entry::Write { at_ms: from_ms, key: first });
                let unsure = Entry::Unsure { key: first, nth: 1, damaged: nth == 1 };
                entries.extend((draw.index % 2 == 1).then_some(unsure));
                entries.extend([read(written_ms - 3, first), read(written_ms + 2, first)]);
                entries.push(reads(written_ms + 3, first + 1, max_batch - 1));
            }
            1 => {
                let count = draw.random.random_range(2..=7u32);
                let every_ms = if u64::from(count) < window_ms { draw.random.random_range(0..=1) } else { 0 };
                entries.push(Entry::Reads { from_ms, first, count, every_ms });
            }
            _ => {
                let second = if again { first } else { first + 50 };
                entries.extend(after_a_full_one(from_ms, window_ms, first, max_batch, second));
            }
        }
    }
    plan(policy, entries)
}

/// A batch that fills up at once, and a second batch around the time when the first window would have ended. Another
/// key is written while the second batch is open.
fn after_a_full_one(from_ms: u64, window_ms: u64, first: u32, max_batch: u32, second: u32) -> [Entry; 3] {
    let second = Entry::Reads { from_ms: from_ms + window_ms - 3, first: second, count: 2, every_ms: 6 };
    [reads(from_ms, first, max_batch), second, Entry::Write { at_ms: from_ms + window_ms - 1, key: first + 90 }]
}

/// Reads of different keys that come one by one, too few to fill a batch. Or so many reads at once that a reader that
/// limits its concurrent calls holds some of them back.
pub fn trickle(draw: &mut Draw) -> Schedule {
    let window_ms = draw.random.random_range(6..=30);
    if draw.index == 4 {
        return plan(Policy { window_ms, max_batch: 1, ..roomy(draw) }, vec![reads(0, 1, 260)]);
    }
    let policy = Policy { window_ms, max_batch: draw.random.random_range(10..=20), ..roomy(draw) };
    let mut entries = vec![read(0, 1)];
    for nth in 1..=draw.random.random_range(1..=3u32) {
        let count = draw.random.random_range(1..=9);
        let every_ms = draw.random.random_range(window_ms / 2..=window_ms + 2);
        entries.push(Entry::Reads { from_ms: u64::from(nth) * 1_000, first: nth * 100, count, every_ms });
        // A single key, read a second time before its batch is sent.
        let again_ms = draw.random.random_range(window_ms / 2..=window_ms - 2);
        let from_ms = u64::from(nth) * 1_000 + 600;
        entries.push(Entry::Repeat { from_ms, key: nth * 100 + 50, count: 2, every_ms: again_ms });
        if draw.random.random_bool(0.4) {
            // A write of the key is in progress, and no read has to wait for it.
            let (at_ms, key) = (u64::from(nth) * 1_000 + 700, nth * 100 + 60);
            entries.extend([Entry::Write { at_ms, key }, read(at_ms + draw.random.random_range(1..=40), key)]);
        }
    }
    plan(policy, entries)
}

/// Enough reads to fill batches, long before the window is over. One key may be enough.
pub fn full(draw: &mut Draw) -> Schedule {
    if draw.index == 28 {
        return plan(Policy { max_batch: 300, ..roomy(draw) }, vec![reads(0, 1, 300)]);
    }
    let max_batch = draw.random.random_range(1..=6u32);
    let window_ms = draw.random.random_range(40..=120);
    let policy = Policy { window_ms, max_batch: max_batch as usize, ..roomy(draw) };
    let mut entries = Vec::new();
    for nth in 0..draw.random.random_range(1..=3u32) {
        let count = max_batch * draw.random.random_range(1..=3) + draw.random.random_range(0..max_batch);
        let every_ms = draw.random.random_range(0..=4);
        entries.push(Entry::Reads { from_ms: u64::from(nth) * 1_000, first: nth * 100, count, every_ms });
    }
    plan(policy, entries)
}

/// Reads of the same keys, all before the first answer can arrive, and some while the key is being written. Or the only
/// caller for a key gives up, and then another caller comes. Some caches hold a single answer, so a read that joins
/// can't find its answer there. Or a crowd reads one key, or a [`tangle`].
pub fn identical(draw: &mut Draw) -> Schedule {
    if is_late(draw) {
        return tangle(draw, true);
    }
    if draw.index == 28 {
        return plan(roomy(draw), vec![Entry::Repeat { from_ms: 0, key: 1, count: 300, every_ms: 0 }]);
    }
    let capacity = if draw.random.random_bool(0.7) { 1 } else { 64 };
    let policy = Policy { capacity, ..roomy(draw) };
    let mut entries = Vec::new();
    for key in 1..=draw.random.random_range(1..=3u32) {
        let count = draw.random.random_range(2..=6u32);
        let every_ms = draw.random.random_range(0..=75 / u64::from(count));
        let from_ms = u64::from(key) * draw.random.random_range(1..=40);
        entries.push(Entry::Repeat { from_ms, key, count, every_ms });
        if draw.random.random_bool(0.3) {
            entries.push(Entry::Write { at_ms: from_ms + draw.random.random_range(1..=30), key });
        }
        if draw.random.random_bool(0.3) {
            // The caller that opened the batch does not give up.
            let (key, from_ms, after_ms) = (key + 20, from_ms + 2_000, draw.random.random_range(1..=60));
            entries.extend([read(from_ms, key + 10), Entry::GivenUp { at_ms: from_ms, key, after_ms }]);
            entries.push(read(from_ms + after_ms + draw.random.random_range(1..=15), key));
        }
    }
    plan(policy, entries)
}

/// Callers that give up, within the window or later. Other callers may be waiting for the same key or the same batch.
/// Some batches are full, and the caller that gives up may have opened or filled the batch. Sometimes two callers give
/// up at the same instant, or a crowd does.
pub fn given_up(draw: &mut Draw) -> Schedule {
    let window_ms = draw.random.random_range(10..=40);
    let max_batch = draw.random.random_range(4..=8u32);
    let policy = Policy { window_ms, max_batch: max_batch as usize, ..roomy(draw) };
    if draw.index == 28 {
        let crowd = (0..260).map(|_| Entry::GivenUp { at_ms: 0, key: 1, after_ms: window_ms + 30 });
        return plan(policy, crowd.chain([read(1, 1), reads(500, 1, 2)]).collect());
    }
    let mut entries = Vec::new();
    for nth in 0..draw.random.random_range(1..=3u64) {
        let at_ms = nth * 1_000;
        let key = 10 * (nth as u32 + 1);
        let company = draw.random.random_range(0..3);
        if company == 0 {
            let leaves = [0, max_batch - 1, draw.random.random_range(0..max_batch)][draw.random.random_range(0..3)];
            // Often the caller gives up after the batch is full and before its window ends.
            let soon = draw.random.random_bool(0.5);
            let after_ms = if soon { u64::from(max_batch)..window_ms } else { 1..2 * ONE_WAY_MS };
            let after_ms = draw.random.random_range(after_ms);
            entries.extend((0..max_batch).map(|place| match (at_ms + u64::from(place), key + place) {
                (at_ms, key) if place == leaves => Entry::GivenUp { at_ms, key, after_ms },
                (at_ms, key) => read(at_ms, key),
            }));
            continue;
        }
        let in_window = draw.random.random_bool(0.5);
        let after_ms = if in_window { draw.random.random_range(2..window_ms) } else { window_ms + 30 };
        entries.push(Entry::GivenUp { at_ms, key, after_ms });
        if company == 1 {
            // No other caller is in that batch, and other callers come soon after.
            entries.push(read(at_ms + after_ms + draw.random.random_range(0..=2 * window_ms), key));
            entries.push(read(at_ms + 500, key));
            continue;
        }
        // Reads of the same key, of another key in the same window, and of the same key once no caller waits any more.
        entries.push(read(at_ms + draw.random.random_range(1..after_ms), key));
        entries.push(read(at_ms + draw.random.random_range(1..window_ms), key + 1));
        entries.push(read(at_ms + 500, key));
        let after_ms = after_ms - draw.random.random_range(0..=1);
        entries.push(Entry::GivenUp { at_ms: at_ms + 1, key: key + 2, after_ms });
        entries.push(read(at_ms + 400, key + 2));
    }
    plan(policy, entries)
}

/// Batches in which some keys can't be read, and some that fail as a whole. Any call may take long. Some batches
/// bring hundreds of answers or errors.
pub fn bad_key(draw: &mut Draw) -> Schedule {
    if draw.index == 28 {
        return long_wait(draw);
    }
    if draw.index == 8 {
        let count = draw.random.random_range(150..=300u32);
        let policy = Policy { max_batch: count as usize, ..roomy(draw) };
        let bad = Entry::Damaged { key: draw.random.random_range(1..=count), from_ms: 0, to_ms: 60_000 };
        let down = Entry::Down { from_ms: 500, to_ms: 600 };
        let crowd = Entry::Repeat { from_ms: 500, key: 500, count: 260, every_ms: 0 };
        return plan(policy, vec![reads(0, 1, count), bad, down, crowd, reads(500, 501, 130)]);
    }
    let policy = Policy { max_batch: draw.random.random_range(3..=8), ..roomy(draw) };
    let mut entries = Vec::new();
    for nth in 0..draw.random.random_range(1..=3u32) {
        let count = draw.random.random_range(2..=8);
        let first = nth * 100 + 1;
        entries.push(reads(u64::from(nth) * 1_000, first, count));
        for _ in 0..draw.random.random_range(1..=2) {
            let key = first + draw.random.random_range(0..count);
            entries.push(Entry::Damaged { key, from_ms: 0, to_ms: 60_000 });
            if draw.random.random_bool(0.5) {
                // This read begins before the answer can arrive.
                entries.push(read(u64::from(nth) * 1_000 + draw.random.random_range(0..=70), key));
            }
        }
        if draw.random.random_bool(0.4) {
            let back_ms = draw.random.random_range(100..=1_200);
            entries.push(Entry::Slow { op: Op::Fetch, key: first, nth: 1, there_ms: 0, back_ms });
        }
    }
    if draw.random.random_bool(0.5) {
        // The outage ends before a retry would reach the store.
        entries.push(reads(4_000, 901, draw.random.random_range(1..=8)));
        entries.push(Entry::Down { from_ms: 4_000, to_ms: 4_000 + draw.random.random_range(60..=100) });
    }
    plan(policy, entries)
}

/// Hundreds of keys in one batch. Some are read again while they wait, in flight, cached and expired, or are written.
pub fn large_batch(draw: &mut Draw) -> Schedule {
    let mut entries = vec![reads(0, 1, 260), Entry::Slow { op: Op::Fetch, key: 1, nth: 1, there_ms: 0, back_ms: 200 }];
    entries.extend([2, 200, 400, 800].map(|at_ms| reads(at_ms, 257, 4)));
    entries.push(Entry::Writes { at_ms: 60, first: 258, count: 2 });
    plan(Policy { max_batch: 300, ttl_ms: 500, capacity: 260, ..roomy(draw) }, entries)
}

/// A large batch whose callers all give up while it is in flight, except for the last one.
pub fn many_leavers(draw: &mut Draw) -> Schedule {
    let leavers = (1..130).map(|key| Entry::GivenUp { at_ms: 0, key, after_ms: 50 });
    plan(Policy { max_batch: 130, ..roomy(draw) }, leavers.chain([read(1, 130)]).collect())
}

/// So many batches fill up within one window that a counter of one byte wraps around. The last batch stays open.
pub fn many_batches(draw: &mut Draw) -> Schedule {
    plan(Policy { window_ms: 500, max_batch: 2, ..roomy(draw) }, vec![reads(0, 1, 6), reads(200, 10, 509)])
}
