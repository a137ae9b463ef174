//! Scenarios in which writers take turns, or all want the same keys at once. A reader that pauses does so between its
//! two reads, and a writer before it commits.
//!
//! The terms *primary* and *sweep* are defined in `snapshot_isolation/mod.rs`.

use std::ops::Range;

use harness::NodeId;
use harness::exercise::Draw;
use harness::simulation::{at, message};
use rand::RngExt;
use rand::seq::IndexedRandom;
use sim::{Pick, Random};

use super::builder::{START_MS, Schedule, TransactionsBuilder};
use crate::snapshot_isolation::contract::{LOCK_MS, PATIENCE_MS};
use crate::snapshot_isolation::world::clients::{ClientRequest, Fate, SIMILAR_KEYS, X, Y, reader, writer};

/// The time between writers that take turns, which is enough for each to finish.
const TURN_MS: u64 = 300;
const MINUTE_MS: u64 = 60_000;

/// Each of four writers begins and ends while a reader pauses, so nobody meets a lock. Finds a read that returns the
/// newest version, and not the one of its snapshot.
pub fn no_lock_is_met(draw: &mut Draw) -> Schedule {
    let mut builder = TransactionsBuilder::random(&mut draw.random);
    for turn in 0..4 {
        let at_ms = START_MS + TURN_MS * turn;
        let writes = draw.random.pick::<&[usize]>(&[&[Y], &[X, Y], &[Y, X]]);
        // A writer of two keys needs five round trips of up to 20 ms, so it ends within the reader's pause.
        builder.request(at_ms, reader(&[X, Y]).pausing_ms(200));
        builder.request(at_ms + 30, writer(writes));
    }
    builder.build_without_faults(draw)
}

/// Five writers take turns, and readers meet their locks. One reader begins before each writer, and three around its
/// commit. Finds a read that ignores an earlier transaction's lock, or waits for a later one's.
pub fn one_writer_at_a_time(draw: &mut Draw) -> Schedule {
    let random = &mut draw.random;
    let mut builder = TransactionsBuilder::random(random);
    for turn in 0..5 {
        let early_reader_ms = START_MS + TURN_MS * turn;
        let writer_ms = early_reader_ms + 10;
        let [primary, secondary] = if random.random_bool(0.5) { [X, Y] } else { [Y, X] };
        let pause_ms = random.random_range(1..=80);
        builder.request(writer_ms, writer(&[primary, secondary]).pausing_ms(pause_ms));
        builder.request(early_reader_ms, reader(&[primary, secondary]).pausing_ms(random.random_range(30..=120)));
        for reads in [[primary, secondary], [secondary, primary], [secondary, primary]] {
            builder.request(writer_ms + pause_ms + random.random_range(10..=60), reader(&reads));
        }
    }
    builder.build_without_faults(draw)
}

/// How long the writers of [`one_after_another`] pause with their locks.
#[derive(Clone, Copy)]
pub enum Pauses {
    None,
    Short,
    /// Nearly until others may abort them.
    NearlyTooLong,
}

impl Pauses {
    fn range_ms(self) -> Range<u64> {
        match self {
            Pauses::None => 0..1,
            Pauses::Short => 0..300,
            // The margin is for the round trips in which a writer reads and locks, which add to its age.
            Pauses::NearlyTooLong => 300..LOCK_MS - 60,
        }
    }
}

/// Writers take turns without conflicts, and two readers accompany each. Some writers die, and some messages are lost.
/// Finds a shard that aborts a young transaction, refuses a retried request, or mishandles an expired lock.
pub fn one_after_another(draw: &mut Draw, pauses: Pauses) -> Schedule {
    const WRITERS: usize = 6;
    const UNCHANGED_VALUE_PROBABILITY: f64 = 0.2;
    const LATE_READERS_PROBABILITY: f64 = 0.7;
    /// After this time the locks of a dead writer have expired, so they are no conflict for the next one.
    const DEAD_WRITER_TURN_MS: u64 = PATIENCE_MS + 200;
    let random = &mut draw.random;
    let mut builder = TransactionsBuilder::random(random);
    let mut now_ms = START_MS;
    for turn in 1..=WRITERS {
        let is_last = turn == WRITERS;
        let pause_ms = random.random_range(pauses.range_ms());
        let mut request = if random.random_bool(0.5) { writer(&[X, Y]) } else { writer(&[Y]) };
        let dies_at_a_random_step = random.weighted(&[(1, true), (3, false)]);
        if dies_at_a_random_step {
            // After two to four requests, a writer of one or two keys is about to lock, or to commit.
            request = request.with_fate(Fate::Dies(random.random_range(2..5)));
        } else if is_last {
            request = request.dying_with_its_locks();
        } else if pause_ms > 0 {
            request = request.pausing_ms(pause_ms);
        }
        if random.random_bool(UNCHANGED_VALUE_PROBABILITY) {
            request = request.that_adds_nothing();
        }
        builder.request(now_ms, request);

        let dies = dies_at_a_random_step || is_last;
        let mut readers_ms = now_ms;
        if dies && random.random_bool(LATE_READERS_PROBABILITY) {
            // Late readers are the first to ask about a lock that expired long ago.
            readers_ms += if is_last { MINUTE_MS } else { PATIENCE_MS };
        }
        for _ in 0..2 {
            builder.request(readers_ms + random.random_range(0..pause_ms + 80), reader(&[X, Y]));
        }
        now_ms += pause_ms + if dies { DEAD_WRITER_TURN_MS } else { TURN_MS };
    }
    lose_some_messages(&mut builder, random);
    builder.build(draw, now_ms)
}

/// Single requests and answers are lost, so that coordinators retry.
fn lose_some_messages(builder: &mut TransactionsBuilder, random: &mut Random) {
    let losses = random.random_range(0..16);
    for _ in 0..losses {
        let shard = NodeId::new(random.random_range(0..builder.shards));
        let nth = random.random_range(1..=60);
        let is_answer = random.random_bool(0.5);
        let (from, to) = if is_answer { (shard, builder.coordinators()) } else { (builder.coordinators(), shard) };
        builder.fault(at(0).lose(message(from, to, nth)));
    }
}

/// How long before asking for its locks a writer of [`all_at_once`] may have begun.
pub struct MaxAgeMs(pub u64);

/// Writers of different ages all ask for their locks at about the same time, in any order. Finds a shard that assumes
/// that locks are requested in the order of the transactions' starts, or that misses a conflict with an old
/// transaction.
pub fn all_at_once(draw: &mut Draw, MaxAgeMs(max_age_ms): MaxAgeMs) -> Schedule {
    const AGE_STEP_MS: u64 = 50;
    const SWEEP_PROBABILITY: f64 = 0.7;
    let random = &mut draw.random;
    let mut builder = TransactionsBuilder::random(random);
    let locking_ms = START_MS + max_age_ms;
    // Otherwise the writers commit at once, and all values stay empty.
    let hold_their_locks = random.random_bool(0.6);
    let writers = random.random_range(2..=8);
    for _ in 0..writers {
        let age_ms = random.random_range(0..=max_age_ms / AGE_STEP_MS) * AGE_STEP_MS;
        let writes = random.pick::<&[usize]>(&[&[X], &[X, Y], &[Y, X]]);
        let request = writer(writes).locking_after_ms(age_ms);
        let request = if hold_their_locks { request.pausing_ms(age_ms) } else { request.that_adds_nothing() };
        builder.request(locking_ms - age_ms + random.random_range(0..80), request);
    }
    for _ in 0..2 {
        builder.request(random.random_range(START_MS..locking_ms + 300), reader(&[X, Y]));
    }
    if random.random_bool(SWEEP_PROBABILITY) {
        builder.request(locking_ms - random.random_range(0..150), ClientRequest::Sweep);
    }
    builder.build_without_faults(draw)
}

/// Keys with similar names are written and read one after another. Finds a shard that confuses a key with another that
/// it is a prefix of.
pub fn similar_keys(draw: &mut Draw) -> Schedule {
    const TRANSACTIONS: u64 = 40;
    const INTERVAL_MS: u64 = 100;
    let mut builder = TransactionsBuilder::random(&mut draw.random);
    for nth in 0..TRANSACTIONS {
        let pair: Vec<&str> = SIMILAR_KEYS.sample(&mut draw.random, 2).copied().collect();
        // Every third transaction writes the key that is a prefix of most others.
        let written = if nth % 3 == 2 { SIMILAR_KEYS[0] } else { pair[0] };
        let read = pair[1];
        builder.request(START_MS + INTERVAL_MS * nth, ClientRequest::about(&[read], &[written], Fate::Lives));
    }
    builder.build_without_faults(draw)
}

/// Dozens of transactions are aborted at `x`, since another one holds the lock of `y`. Then a transaction that began
/// before all of them wants to lock `x`. Finds a shard that merges its aborts into one watermark, and so refuses it.
pub fn after_many_aborts(draw: &mut Draw) -> Schedule {
    const ABORTED_WRITERS: usize = 60;
    let mut builder = TransactionsBuilder::random(&mut draw.random);
    // The holder of `y` has its lock from about 50 ms to 350 ms. The many writers ask for theirs in between, and the
    // oldest transaction when they have been aborted.
    for _ in 0..ABORTED_WRITERS {
        builder.request(START_MS, writer(&[X, Y]).locking_after_ms(100));
    }
    builder.request(START_MS - 5, writer(&[X]).locking_after_ms(350));
    builder.request(START_MS + 10, writer(&[Y]).pausing_ms(300));
    builder.build_without_faults(draw)
}
