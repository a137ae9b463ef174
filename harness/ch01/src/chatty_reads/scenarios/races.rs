//! Scenarios in which a write races with a fetch of the same key. A write *overtakes* a fetch if the store serves the
//! fetch first, but the write returns first. The answer to that fetch is stale, and no later read may get it.
//!
//! `Entry::Unsure` makes a write report an error although it is applied. `Entry::WriteFirst` writes the value that the
//! key had at the start, and `Entry::Elsewhere` is a write by another client.

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Pick, Random};

use super::super::contract::{MAX_WRITES, Policy};
use super::super::world::schedule::{Entry, Op};
use super::{AtMs, Delayed, Schedule, roomy_policy, with_policy};

/// Whether calls to the store can fail.
#[derive(Clone, Copy, PartialEq)]
pub enum StoreHealth {
    /// Every call succeeds, although it may be slow.
    Reliable,
    /// Calls may be answered with an error.
    Failing,
}

/// The calls that are slow in a [`race`].
#[derive(Clone, Copy)]
enum Race {
    SlowFetch,
    SlowWrite,
    BothSlow,
    TwoWrites,
}

/// A fetch and the first write of a key at the same time, one of them slow, followed by reads. A second write may
/// overlap the first, and another key may be fetched meanwhile.
pub(super) fn race(draw: &mut Draw, from_ms: u64, key: u32) -> Vec<Entry> {
    // The first failing run is reported, and a counterexample with one write is easier to read. Only replay tokens
    // depend on how many runs are kept that simple.
    let two_writes_weight = if draw.index < 5 { 0 } else { 2 };
    let kinds = [(2, Race::SlowFetch), (1, Race::SlowWrite), (1, Race::BothSlow), (two_writes_weight, Race::TwoWrites)];
    let late_ms = draw.random.random_range(60..=250);
    let every_ms = draw.random.random_range(20..=60);
    let slow_fetch = |back_ms| Entry::Slow { op: Op::Fetch, key, nth: 1, there_ms: 0, back_ms };
    let slow_write = Entry::Slow { op: Op::Write, key, nth: 1, there_ms: late_ms, back_ms: 0 };
    let mut entries = match draw.random.weighted(&kinds) {
        // The answer to a fetch is late; the write begins and ends while that answer is in flight.
        Race::SlowFetch => vec![
            AtMs(from_ms).read_key(key),
            slow_fetch(late_ms),
            Entry::Write { at_ms: from_ms + draw.random.random_range(0..=60), key },
        ],
        // The write is late; a fetch begins after the write and returns before the write is applied.
        Race::SlowWrite => vec![
            Entry::Write { at_ms: from_ms, key },
            slow_write,
            AtMs(from_ms + draw.random.random_range(1..=50)).read_key(key),
        ],
        // The write is late, and the fetch returns after the write has returned.
        Race::BothSlow => vec![
            Entry::Write { at_ms: from_ms, key },
            slow_write,
            AtMs(from_ms + draw.random.random_range(1..=40)).read_key(key),
            slow_fetch(late_ms + draw.random.random_range(20..=100)),
        ],
        // Two writes overlap. A fetch may begin after the first has returned, and returns after the second has
        // returned.
        Race::TwoWrites => vec![
            Entry::Write { at_ms: from_ms, key },
            Entry::Write { at_ms: from_ms + draw.random.random_range(1..=60), key },
            Entry::Slow { op: Op::Write, key, nth: 2, there_ms: late_ms + 40, back_ms: 0 },
            slow_fetch(late_ms + draw.random.random_range(40..=100)),
        ],
    };
    entries.extend(
        draw.random.random_bool(0.5).then(|| AtMs(from_ms + draw.random.random_range(1..=60)).read_key(key + 50)),
    );
    let again_ms = from_ms + draw.random.random_range(60..=110);
    entries.push(Entry::Repeat { from_ms: again_ms, key, count: 12, every_ms });
    entries.push(AtMs(from_ms + 1_000).read_key(key));
    entries
}

/// Fetches and writes of one key at the same time, some of them slow. Finds a reader that caches the stale answer, or
/// lets a later read join its fetch.
pub fn races(draw: &mut Draw) -> Schedule {
    let policy = roomy_policy(draw);
    let rounds = draw.random.random_range(1..=2u32);
    with_policy(policy, (1..=rounds).flat_map(|key| race(draw, u64::from(key - 1) * 2_000, key)).collect())
}

/// How many other keys are written during a [`long_race`].
#[derive(Clone, Copy)]
pub enum OtherKeys {
    /// From 10 to 40.
    Dozens,
    /// So many that a counter of one byte wraps around.
    Hundreds,
}

/// A write returns long before the answer to an older fetch arrives. By then the written value has been evicted or has
/// expired, and many other keys were written. Only then is the key read. Finds a reader that forgets a write while an
/// older fetch is in flight.
pub fn long_race(draw: &mut Draw, others: OtherKeys) -> Schedule {
    let ttl_ms = if draw.random.random_bool(0.5) { 20_000 } else { draw.random.random_range(20..=100) };
    let policy = Policy { ttl_ms, capacity: draw.random.random_range(1..=2), ..roomy_policy(draw) };
    let key = 1;
    let back_ms = draw.random.random_range(1_000..=1_300);
    // The write is over by 140 ms. The key is read again long before the stale answer arrives, or shortly before it.
    let again_ms = if draw.random.random_bool(0.5) { draw.random.random_range(400..=600) } else { back_ms };
    let count = match others {
        OtherKeys::Dozens => draw.random.random_range(10..=40),
        // With the write of `key`, that makes 256.
        OtherKeys::Hundreds => 255,
    };
    let entries = vec![
        AtMs(0).read_key(key),
        Entry::Slow { op: Op::Fetch, key, nth: 1, there_ms: 0, back_ms },
        Entry::Write { at_ms: draw.random.random_range(20..=60), key },
        Entry::Writes { at_ms: 150, first: 50, count },
        AtMs(200).read_keys(10..=12),
        AtMs(again_ms).read_key(key),
        AtMs(back_ms + 200).read_key(key),
    ];
    with_policy(policy, entries)
}

/// The `nth` fetch of a key, with the time of the read that starts it, and whether that caller gives up.
struct Fetch {
    nth: u32,
    at_ms: u64,
    is_abandoned: bool,
}

/// Keys whose answers have expired and which another client has changed. A slow fetch of each key is overtaken by a
/// write, often of the expired value, and a newer fetch begins. The callers of either fetch may give up while both are
/// in flight. Some keys were written with the same value before. A failing store may fail the older fetch and the
/// write. Finds a reader that confuses the two fetches.
pub fn two_fetches(draw: &mut Draw, health: StoreHealth) -> Schedule {
    let failing = health == StoreHealth::Failing;
    let policy = Policy { ttl_ms: 400, ..roomy_policy(draw) };
    let random = &mut draw.random;
    let mut entries = Vec::new();
    // Six keys go through all combinations of `key % 2` and `key % 3` below. Times count from the overtaken fetch. The
    // first answer, read 600 ms earlier, has expired by then. The write returns by 140 ms, the newer fetch begins at
    // 150 ms, callers give up by 290 ms, and neither fetch is answered before 310 ms.
    for key in 1..=6 {
        let from_ms = u64::from(key - 1) * 2_000 + 600;
        entries.extend([AtMs(from_ms - 600).read_key(key), Entry::Elsewhere { at_ms: from_ms - 400, key }]);
        let earlier_write = (key > 3).then_some(Entry::WriteFirst { at_ms: from_ms - 600, key });
        let nth = 1 + u32::from(earlier_write.is_some());
        entries.extend(earlier_write);
        let at_ms = from_ms + random.random_range(20..=60);
        entries.push(if key % 3 == 0 { Entry::Write { at_ms, key } } else { Entry::WriteFirst { at_ms, key } });
        // The first fetch of the key filled the cache. The second is overtaken, and the third follows the write.
        let overtaken = Fetch { nth: 2, at_ms: from_ms, is_abandoned: key % 2 == 0 };
        let newer = Fetch { nth: 3, at_ms: from_ms + 150, is_abandoned: random.random_bool(0.3) };
        for Fetch { nth, at_ms, is_abandoned } in [overtaken, newer] {
            let after_ms = from_ms + random.random_range(200..=290) - at_ms;
            entries.push(if is_abandoned {
                Entry::GivenUp { at_ms, key, after_ms }
            } else {
                AtMs(at_ms).read_key(key)
            });
            entries.push(Entry::Slow { op: Op::Fetch, key, nth, there_ms: 0, back_ms: random.random_range(230..=420) });
        }
        entries.push(Entry::Repeat { from_ms: from_ms + 300, key, count: 3, every_ms: 220 });
        // The damage meets only the overtaken fetch, which reaches the store within 52 ms.
        let to_ms = from_ms + 60;
        let faults = [Entry::Damaged { key, from_ms, to_ms }, Entry::Unsure { key, nth, damaged: false }];
        entries.extend(faults.into_iter().filter(|_| failing && random.random_bool(0.4)));
    }
    with_policy(policy, entries)
}

/// Keys that are read at random while up to three writes of each are in progress. Any call may be slow, and the caller
/// of a write may give up. The early readers of the last key all give up, so its writes meet fetches that no caller
/// waits for. A failing store may fail both fetches and writes. Finds a reader that assumes that the store answers
/// writes in the order in which it applies them.
pub fn overlapping(draw: &mut Draw, health: StoreHealth) -> Schedule {
    const LAST_KEY: u32 = 5;
    let policy = roomy_policy(draw);
    let random = &mut draw.random;
    let mut entries = Vec::new();
    for key in 1..=LAST_KEY {
        let from_ms = u64::from(key - 1) * random.pick(&[0, 500, 700]);
        // One read in every 65 ms, until after the slowest first fetch has been answered.
        let later_reads_ms = (0..11).map(|nth| nth * 65 + random.random_range(60..125));
        for offset_ms in [0].into_iter().chain(later_reads_ms) {
            let at_ms = from_ms + offset_ms;
            let gives_up = key == LAST_KEY && offset_ms < 200;
            entries.push(if gives_up {
                Entry::GivenUp { at_ms, key, after_ms: 15 }
            } else {
                AtMs(at_ms).read_key(key)
            });
        }
        entries.push(Entry::Slow { op: Op::Fetch, key, nth: 1, there_ms: 0, back_ms: random.random_range(100..=550) });
        let write_count = random.weighted(&[(2, 1), (2, 2), (1, 3)]);
        for nth in 1..=write_count {
            entries.extend(write_with_faults(random, from_ms, key, nth, health));
        }
        // The failure meets only the first calls, which reach the store after about 40 ms, or later ones too.
        let to_ms = from_ms + random.weighted(&[(3, 60), (1, 250)]);
        let failure = if random.random_bool(0.6) {
            Entry::Damaged { key, from_ms, to_ms }
        } else {
            Entry::Down { from_ms, to_ms }
        };
        if health == StoreHealth::Failing && random.random_bool(0.7) {
            entries.push(failure);
        }
    }
    with_policy(policy, entries)
}

/// The `nth` write of a key in [`overlapping`]. It may be abandoned, be slow or fail, and the next fetch may be slow.
fn write_with_faults(random: &mut Random, from_ms: u64, key: u32, nth: u32, health: StoreHealth) -> Vec<Entry> {
    const FAULT_PROBABILITY: f64 = 0.35;
    let at_ms = from_ms + u64::from(nth - 1) * 30 + random.random_range(0..30);
    let abandoned = Entry::WriteGivenUp { at_ms, key, after_ms: random.random_range(1..=100) };
    let write = if random.random_bool(0.1) { abandoned } else { Entry::Write { at_ms, key } };
    let late_ms = random.random_range(30..=250);
    let delayed = random.pick(&[Delayed::Request, Delayed::Answer]);
    let damaged = random.random_bool(0.3);
    let failure = random.pick(&[Entry::Unsure { key, nth, damaged }, Entry::Refused { key, nth, damaged }]);
    let mut faults = vec![delayed.fault(Op::Write, key, nth, late_ms), delayed.fault(Op::Fetch, key, nth + 1, late_ms)];
    faults.extend((health == StoreHealth::Failing).then_some(failure));
    faults.retain(|_| random.random_bool(FAULT_PROBABILITY));
    [write].into_iter().chain(faults).collect()
}

/// As many writes of one key as the contract allows are in progress at once. Finds a reader that queues or merges them.
pub fn many_overlapping_writes(draw: &mut Draw) -> Schedule {
    many_writes(draw, ManyWrites { count: MAX_WRITES, every_ms: 2, health: StoreHealth::Reliable })
}

/// Sixteen writes overtake a fetch. Finds a version counter of four bits, which is then back at its old value.
pub fn sixteen_writes(draw: &mut Draw) -> Schedule {
    many_writes(draw, ManyWrites { count: 16, every_ms: 10, health: StoreHealth::Reliable })
}

/// Many writes of one key fail, one after the other. Finds a reader that stops sending them, or ignores their effect.
pub fn many_failing_writes(draw: &mut Draw) -> Schedule {
    many_writes(draw, ManyWrites { count: MAX_WRITES, every_ms: 100, health: StoreHealth::Failing })
}

/// The parameters of [`many_writes`].
struct ManyWrites {
    count: u32,
    every_ms: u64,
    health: StoreHealth,
}

/// A slow fetch is overtaken by this many writes of its key, which overlap or follow each other. A failing store
/// applies them all, but answers with errors. The key is read before and after the old answer arrives.
fn many_writes(draw: &mut Draw, ManyWrites { count, every_ms, health }: ManyWrites) -> Schedule {
    let failing = health == StoreHealth::Failing;
    let key = 1;
    // The last write returns at `back_ms - 100`, and the old answer arrives at about `back_ms + 80`.
    let back_ms = u64::from(count) * every_ms + 200;
    let mut entries = vec![AtMs(0).read_key(key), Entry::Slow { op: Op::Fetch, key, nth: 1, there_ms: 0, back_ms }];
    for nth in 1..=count {
        entries.push(Entry::Write { at_ms: 20 + u64::from(nth) * every_ms, key });
        entries.extend(failing.then(|| Entry::Unsure { key, nth, damaged: draw.random.random_bool(0.3) }));
    }
    entries.extend([AtMs(back_ms - 50).read_key(key), AtMs(back_ms + 200).read_key(key)]);
    with_policy(roomy_policy(draw), entries)
}

/// Slow fetches are overtaken by writes. Their keys are fetched again 254 to 257 calls later, when a counter of one
/// byte has wrapped around, and are read once more after the old answers have arrived. Finds a reader that mistakes the
/// old fetch for the new one.
pub fn many_calls(draw: &mut Draw) -> Schedule {
    let mut entries = vec![
        AtMs(0).read_keys(1..=4),
        // With these 250, key 1 is fetched again 254 calls after its first fetch. The loop below fetches another key
        // after each of the four, so keys 2, 3 and 4 come again after 255, 256 and 257 calls.
        AtMs(130).read_keys(100..=349),
        Entry::Writes { at_ms: 140, first: 1, count: 4 },
    ];
    for key in 1..=4 {
        let slow = |nth| Entry::Slow { op: Op::Fetch, key, nth, there_ms: 0, back_ms: 400 };
        entries.extend([
            slow(1),
            slow(2),
            AtMs(300).read_key(key),
            AtMs(300).read_key(10 + key),
            AtMs(500).read_key(key),
        ]);
    }
    // Written values have expired before their keys are read again.
    with_policy(Policy { max_batch: 1, ttl_ms: 50, capacity: 300, ..roomy_policy(draw) }, entries)
}
