//! Scenarios for batching. Reads that miss the cache wait in a batch, which must be sent when it has `max_batch` keys,
//! or `window_ms` after its first read.
//!
//! `Entry::Damaged` makes the reads of one key fail, and `Entry::Unsure` makes a write report an error although it is
//! applied.

use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::super::contract::{MAX_CALLS, MAX_KEYS, Policy};
use super::super::world::schedule::{Entry, Op};
use super::{AtMs, HUGE, ROUND_TRIP_MS, Schedule, roomy_policy, with_policy};

/// A window of seven weeks, which becomes 1 ms if it is truncated to 32 bits.
pub const WEEKS_MS: u64 = (1 << 32) + 1;

/// The time between two rounds of a scenario. Each round uses keys of its own.
const ROUND_MS: u64 = 1_000;

/// The reads in one round of [`together`].
#[derive(Clone, Copy)]
enum Round {
    TwoFullBatches,
    WithinOneWindow,
    /// See [`after_a_full_batch`].
    AfterAFullBatch,
    /// A key waits in the batch when a write of it returns or fails, and is then read again.
    AroundAWrite,
}

/// Rounds of reads that belong in one batch or two. Before a round, a lone caller may have given up. Finds a batch that
/// is too large or is sent too early, for example by the timer of an earlier batch.
pub fn together(draw: &mut Draw) -> Schedule {
    use Round::*;
    // In these runs the window is longer than a round trip and than the time to live, and the same keys are read again.
    let rereads = draw.case(&[false, true, false]);
    let writes_fail = draw.case(&[false, true]);
    let window_ms = draw.random.random_range(if rereads { 100..=300 } else { 8..=24 });
    let max_batch = draw.random.random_range(2..=4u32);
    let roomy = roomy_policy(draw);
    let ttl_ms = if rereads { 1 } else { roomy.ttl_ms };
    let policy = Policy { window_ms, max_batch: max_batch as usize, ttl_ms, ..roomy };
    let mut entries = Vec::new();
    for nth in 0..draw.random.random_range(1..=3u32) {
        let from_ms = u64::from(nth) * ROUND_MS;
        let first = nth * 100 + 1;
        if nth > 0 && !rereads && draw.random.random_bool(0.4) {
            let after_ms = draw.random.random_range(1..window_ms);
            let unrelated_key = first + 95;
            entries.push(Entry::GivenUp { at_ms: from_ms - ROUND_MS / 2, key: unrelated_key, after_ms });
        }
        let round =
            draw.random.weighted(&[(1, TwoFullBatches), (1, WithinOneWindow), (1, AfterAFullBatch), (2, AroundAWrite)]);
        let round = if rereads && nth == 0 { AfterAFullBatch } else { round };
        match round {
            TwoFullBatches => entries.push(AtMs(from_ms).read_keys(first..first + 2 * max_batch)),
            WithinOneWindow => {
                let count = draw.random.random_range(2..=7u32);
                let every_ms = if u64::from(count) < window_ms { draw.random.random_range(0..=1) } else { 0 };
                entries.push(Entry::Reads { from_ms, first, count, every_ms });
            }
            AfterAFullBatch => {
                let second = if rereads { first } else { first + 50 };
                entries.extend(after_a_full_batch(from_ms, window_ms, first, max_batch, second));
            }
            AroundAWrite => {
                let written_ms = from_ms + ROUND_TRIP_MS;
                entries.push(Entry::Write { at_ms: from_ms, key: first });
                entries.extend(writes_fail.then_some(Entry::Unsure { key: first, nth: 1, damaged: nth == 1 }));
                // The write returns between the first two reads. All reads begin within 6 ms, which fits into the
                // shortest window, and they fill the batch exactly if the key is counted once.
                entries.extend([AtMs(written_ms - 3).read_key(first), AtMs(written_ms + 2).read_key(first)]);
                entries.push(AtMs(written_ms + 3).read_keys(first + 1..first + max_batch));
            }
        }
    }
    with_policy(policy, entries)
}

/// A batch that fills up at once, and a second batch around the time when the first window would have ended. Another
/// key is written while the second batch is open. `first` and `second` are the lowest keys of the two batches.
fn after_a_full_batch(from_ms: u64, window_ms: u64, first: u32, max_batch: u32, second: u32) -> [Entry; 3] {
    // One read comes 3 ms before the end of that window and one 3 ms after it, so a leftover timer would split them.
    let second = Entry::Reads { from_ms: from_ms + window_ms - 3, first: second, count: 2, every_ms: 6 };
    [
        AtMs(from_ms).read_keys(first..first + max_batch),
        second,
        Entry::Write { at_ms: from_ms + window_ms - 1, key: first + 90 },
    ]
}

/// Reads of different keys that come one by one, too few to fill a batch. Finds a window that starts again with every
/// read.
pub fn trickle(draw: &mut Draw) -> Schedule {
    let window_ms = draw.random.random_range(6..=30);
    let policy = Policy { window_ms, max_batch: draw.random.random_range(10..=20), ..roomy_policy(draw) };
    let mut entries = vec![AtMs(0).read_key(1)];
    for nth in 1..=draw.random.random_range(1..=3u32) {
        let count = draw.random.random_range(1..=9);
        let every_ms = draw.random.random_range(window_ms / 2..=window_ms + 2);
        entries.push(Entry::Reads { from_ms: u64::from(nth) * ROUND_MS, first: nth * 100, count, every_ms });
        // A single key, read a second time before its batch is sent.
        let again_ms = draw.random.random_range(window_ms / 2..=window_ms - 2);
        let from_ms = u64::from(nth) * ROUND_MS + 600;
        entries.push(Entry::Repeat { from_ms, key: nth * 100 + 50, count: 2, every_ms: again_ms });
        if draw.random.random_bool(0.4) {
            // A write of the key is in progress, and no read has to wait for it.
            let at_ms = u64::from(nth) * ROUND_MS + 700;
            let key = nth * 100 + 60;
            entries.extend([Entry::Write { at_ms, key }, AtMs(at_ms + draw.random.random_range(1..=40)).read_key(key)]);
        }
    }
    with_policy(policy, entries)
}

/// Enough reads to fill batches, long before the window is over. One key may be enough. Finds a full batch that still
/// waits for its window.
pub fn full(draw: &mut Draw) -> Schedule {
    let max_batch = draw.random.random_range(1..=6u32);
    let window_ms = draw.random.random_range(40..=120);
    let policy = Policy { window_ms, max_batch: max_batch as usize, ..roomy_policy(draw) };
    let mut entries = Vec::new();
    for nth in 0..draw.random.random_range(1..=3u32) {
        let count = max_batch * draw.random.random_range(1..=3) + draw.random.random_range(0..max_batch);
        let every_ms = draw.random.random_range(0..=4);
        entries.push(Entry::Reads { from_ms: u64::from(nth) * ROUND_MS, first: nth * 100, count, every_ms });
    }
    with_policy(policy, entries)
}

/// Batches in which some keys can't be read, and some that fail as a whole. Any call may take long. Finds an error that
/// reaches the wrong reads, or is retried.
pub fn bad_key(draw: &mut Draw) -> Schedule {
    let policy = Policy { max_batch: draw.random.random_range(3..=8), ..roomy_policy(draw) };
    let mut entries = Vec::new();
    for nth in 0..draw.random.random_range(1..=3u32) {
        let count: u32 = draw.random.random_range(2..=8);
        let first = nth * 100 + 1;
        entries.push(AtMs(u64::from(nth) * ROUND_MS).read_keys(first..first + count));
        for _ in 0..draw.random.random_range(1..=2) {
            let key = first + draw.random.random_range(0..count);
            entries.push(Entry::Damaged { key, from_ms: 0, to_ms: 60_000 });
            if draw.random.random_bool(0.5) {
                // This read begins before the answer can arrive.
                entries.push(AtMs(u64::from(nth) * ROUND_MS + draw.random.random_range(0..=70)).read_key(key));
            }
        }
        if draw.random.random_bool(0.4) {
            let back_ms = draw.random.random_range(100..=1_200);
            entries.push(Entry::Slow { op: Op::Fetch, key: first, nth: 1, there_ms: 0, back_ms });
        }
    }
    if draw.random.random_bool(0.5) {
        // The outage ends before a retry would reach the store.
        let from_ms = 4 * ROUND_MS;
        let count: u32 = draw.random.random_range(1..=8);
        entries.push(AtMs(from_ms).read_keys(901..901 + count));
        entries.push(Entry::Down { from_ms, to_ms: from_ms + draw.random.random_range(60..=100) });
    }
    with_policy(policy, entries)
}

/// A batch is open when the call of the one before it fails. Finds a failure that sends the open batch too early.
pub fn failure_beside_a_batch(draw: &mut Draw) -> Schedule {
    let window_ms = draw.random.random_range(ROUND_TRIP_MS / 2..ROUND_TRIP_MS);
    let failure_ms = window_ms + ROUND_TRIP_MS;
    let entries = vec![
        AtMs(0).read_key(1),
        Entry::Down { from_ms: 0, to_ms: failure_ms },
        AtMs(failure_ms - window_ms / 2).read_key(2),
    ];
    with_policy(Policy { window_ms, max_batch: 2, ..roomy_policy(draw) }, entries)
}

/// A few reads, and a limit for batches that they never reach. Finds a reader that truncates the limit.
pub fn huge_limit(draw: &mut Draw) -> Schedule {
    with_policy(Policy { max_batch: HUGE, ..roomy_policy(draw) }, vec![AtMs(0).read_keys(1..=5)])
}

/// A window that never ends, and enough reads to fill every batch. Finds an overflow in the time at which the window
/// ends.
pub fn endless_window(draw: &mut Draw, window_ms: u64) -> Schedule {
    let max_batch = draw.random.random_range(2..=5u32);
    let policy = Policy { window_ms, max_batch: max_batch as usize, ..roomy_policy(draw) };
    let count = max_batch * draw.random.random_range(1..=3);
    with_policy(policy, vec![Entry::Reads { from_ms: 0, first: 1, count, every_ms: 20 }])
}

/// The most keys at once, which is one more than a batch holds. Finds a hidden limit on the size of a batch.
pub fn most_keys(draw: &mut Draw) -> Schedule {
    with_policy(
        Policy { max_batch: MAX_KEYS as usize - 1, ..roomy_policy(draw) },
        vec![AtMs(0).read_keys(1..=MAX_KEYS)],
    )
}

/// As many reads at once as a run allows. Finds a reader that limits its concurrent calls, and so holds some reads
/// back.
pub fn most_calls(draw: &mut Draw) -> Schedule {
    let window_ms = draw.random.random_range(6..=30);
    with_policy(Policy { window_ms, max_batch: 1, ..roomy_policy(draw) }, vec![AtMs(0).read_keys(1..=MAX_CALLS)])
}

/// Hundreds of reads that fill one batch exactly. Finds a reader that does not notice when a large batch is full.
pub fn full_and_large(draw: &mut Draw) -> Schedule {
    with_policy(Policy { max_batch: 300, ..roomy_policy(draw) }, vec![AtMs(0).read_keys(1..=300)])
}

/// Batches that bring hundreds of answers or errors. Finds a reader that loses some of them.
pub fn many_errors(draw: &mut Draw) -> Schedule {
    let count = draw.random.random_range(150..=300u32);
    let policy = Policy { max_batch: count as usize, ..roomy_policy(draw) };
    let bad = Entry::Damaged { key: draw.random.random_range(1..=count), from_ms: 0, to_ms: 60_000 };
    let down = Entry::Down { from_ms: 500, to_ms: 600 };
    // More reads of one key than a byte can count, and more other keys than a 128-bit mask has bits.
    let crowd = Entry::Repeat { from_ms: 500, key: 500, count: 260, every_ms: 0 };
    with_policy(policy, vec![AtMs(0).read_keys(1..=count), bad, down, crowd, AtMs(500).read_keys(501..=630)])
}

/// Hundreds of keys in one batch. Some are read again while they wait, in flight, cached and expired, or are written.
/// Finds a reader that loses track of the last keys of a large batch.
pub fn large_batch(draw: &mut Draw) -> Schedule {
    // The keys from 257 on have positions that don't fit into a byte. The batch leaves by 12 ms, is answered 280 ms
    // later, and expires 500 ms after that, so each of the four later reads meets another state.
    let mut entries =
        vec![AtMs(0).read_keys(1..=260), Entry::Slow { op: Op::Fetch, key: 1, nth: 1, there_ms: 0, back_ms: 200 }];
    entries.extend([2, 200, 400, 800].map(|at_ms| AtMs(at_ms).read_keys(257..=260)));
    entries.push(Entry::Writes { at_ms: 60, first: 258, count: 2 });
    with_policy(Policy { max_batch: 300, ttl_ms: 500, capacity: 260, ..roomy_policy(draw) }, entries)
}

/// So many batches fill up within one window that a counter of one byte wraps around. The last batch stays open. Finds
/// a timer that mistakes it for its own batch.
pub fn many_batches(draw: &mut Draw) -> Schedule {
    // 3 + 254 batches fill up, and key 518 opens the 258th. In a byte it has the number of the second batch, whose
    // window ends 200 ms earlier.
    with_policy(
        Policy { window_ms: 500, max_batch: 2, ..roomy_policy(draw) },
        vec![AtMs(0).read_keys(1..=6), AtMs(200).read_keys(10..=518)],
    )
}
