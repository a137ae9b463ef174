//! Scenarios with late copies (duplicates) of requests, and with long histories after which everything old must be
//! forgotten.
//!
//! The terms *primary* and *sweep* are defined in `snapshot_isolation/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::simulation::{at, message, n};
use rand::RngExt;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Random, Span, When};

use super::builder::{Entry, HEAL_MS, HUGE_EPOCH, START_MS, Schedule, TransactionsBuilder};
use super::mixed::{HEALTHY, Mix, UNRELIABLE, with_faults};
use crate::snapshot_isolation::contract::{LOCK_MS, PATIENCE_MS};
use crate::snapshot_isolation::world::clients::{ClientRequest, Fate, KEYS, X, Y, reader, writer};

/// The time between the reads whose only purpose is to bring late copies.
const COPY_INTERVAL_MS: u64 = 10;
/// How long a crashed shard is down.
const RESTART_MS: u64 = 10;

/// Many requests are duplicated long after they were answered, when their transactions are forgotten or shards have
/// crashed. Finds a shard that grants a lock again to a transaction that has ended.
pub fn late_copies(draw: &mut Draw) -> Schedule {
    const NETWORK_DUPLICATES: usize = 20;
    const FINAL_READS: u64 = 12;
    let keys = draw.case(&[1, 2]);
    let mix = Mix { keys, sweep_percent: 20, pausing_percent: 40, pause_ms: LOCK_MS + 100..=1_500, ..UNRELIABLE };
    let mut schedule = with_faults(draw, &mix, &[Kind::Delay, Kind::Duplication, Kind::Crash]);
    let coordinators = coordinators(&schedule);
    for _ in 0..NETWORK_DUPLICATES {
        let shard = draw.random.pick(&shards(&schedule));
        // The number of a message on its link. If the link carries fewer, the fault has no effect.
        let nth = draw.random.random_range(1..=80);
        let after_ms = draw.random.random_range(100..=1_000);
        schedule.entries.push(at(0).duplicate(message(coordinators, shard, nth), after_ms));
    }
    enable_late_copies(&mut schedule);
    append_sweep(&mut schedule);

    // The shards restart after the sweep. Then each of some more reads brings a copy.
    let reads_ms = schedule.setup.end_ms;
    for nth in 0..FINAL_READS {
        let at_ms = reads_ms + COPY_INTERVAL_MS * nth;
        schedule.entries.push(Entry::Ask { node: coordinators, ask: reader(&[X]), at_ms });
    }
    // `append_sweep` has left a second for the sweep, so it is over by now.
    let crash_ms = reads_ms - 100;
    restart_all_shards(&mut schedule, When::At(crash_ms), Keep::Nothing);
    schedule.setup.heal_ms = crash_ms + 2 * RESTART_MS;
    schedule.setup.end_ms += PATIENCE_MS;
    schedule
}

/// Some readers meet a lock, and can't ask for its owner's status until the owner is forgotten. The owner was
/// committed, but another transaction has written its primary since. So the answer may be that it was aborted.
///
/// Finds a shard that reports a forgotten transaction as alive, or lets the readers' abort remove the committed write.
pub fn status_of_the_forgotten(draw: &mut Draw) -> Schedule {
    const READERS: u64 = 4;
    let mut builder = TransactionsBuilder::with_shards(2);
    let shard_of_x = n(1);
    let shard_of_y = n(2);
    // The outage begins when both writers have committed at `x`, and keeps the readers from asking there.
    let outage = Span::new(220, 700);
    builder.request(START_MS, writer(&[X, Y]));
    builder.request(100, writer(&[X]));
    for nth in 0..READERS {
        builder.request(outage.from_ms + 10 * nth, reader(&[Y]));
    }
    builder.request(outage.until_ms + 1, ClientRequest::Sweep);
    // The read and the lock of `y` arrive. Its commit and the next messages are lost, so it stays locked for a while.
    for nth in 3..=8 {
        builder.fault(at(0).lose(message(builder.coordinators(), shard_of_y, nth)));
    }
    builder.fault(Fault::OneWay { from: vec![builder.coordinators()], to: vec![shard_of_x], span: outage });
    builder.build(draw, HEAL_MS)
}

/// Copies of aborted transactions' requests arrive a day later, after one more transaction was aborted at their key.
/// Shards that leave writes unsynced have crashed. Finds a shard whose records of aborts expire or are not durable.
pub fn a_day_later(draw: &mut Draw) -> Schedule {
    /// A little more than a day.
    const NEXT_DAY_MS: u64 = 100_000_000;
    const FINAL_READS: u64 = 30;
    let mut builder = TransactionsBuilder::random(&mut draw.random);
    let key = add_aborted_transactions(&mut builder, &mut draw.random);
    let other_key = (key + 1) % KEYS.len();
    // The margin makes sure that the dead writer is old enough for the reader to abort it.
    let expired_ms = NEXT_DAY_MS + LOCK_MS + 100;
    builder.request(NEXT_DAY_MS, writer(&[key]).dying_with_its_locks());
    builder.request(expired_ms, reader(&[key]));
    for nth in 0..FINAL_READS {
        builder.request(expired_ms + 100 + COPY_INTERVAL_MS * nth, reader(&[other_key]));
    }
    let when = When::Unsynced(draw.random.random_range(20..=50));
    for shard in (1..=builder.shards).map(n) {
        builder.fault(at(0).crash_when(shard, when, Some(RESTART_MS)));
    }
    let mut schedule = builder.build(draw, HEAL_MS);
    enable_late_copies(&mut schedule);
    schedule
}

/// A reader has a writer aborted whose primary lock has not arrived yet. The shard of the primary restarts, and then
/// gets a retry of that lock. Finds a `status` whose abort is durable only if it removes a lock.
pub fn status_before_the_lock(draw: &mut Draw) -> Schedule {
    /// With a fixed latency, the times of all messages are known: shards answer at once.
    const LATENCY_MS: u64 = 5;
    const WRITER_MS: u64 = 100;
    /// The writer has read its two keys by then. From then on it sends the lock of `x` every 50 ms.
    const LOCKS_MS: u64 = WRITER_MS + 4 * LATENCY_MS;
    /// The last of those locks that is lost.
    const LAST_LOST_MS: u64 = LOCKS_MS + LOCK_MS + 100;
    let has_a_version = draw.case(&[false, true]);
    let mut builder = TransactionsBuilder::with_shards(2);
    let shard_of_x = n(1);
    if has_a_version {
        builder.request(START_MS, writer(&[X]));
    }
    builder.request(WRITER_MS, writer(&[X, Y]));
    let outage = Span::new(LOCKS_MS - LATENCY_MS, LAST_LOST_MS + 2 * LATENCY_MS);
    builder.fault(Fault::OneWay { from: vec![builder.coordinators()], to: vec![shard_of_x], span: outage });
    // The reader meets the lock of `y`, and has the writer's status after two round trips.
    let reader_ms = LAST_LOST_MS + LATENCY_MS;
    builder.request(reader_ms, reader(&[Y]));
    builder.fault(at(reader_ms + 5 * LATENCY_MS).keeping(Keep::Nothing).crash_for(shard_of_x, RESTART_MS));
    let mut schedule = builder.build(draw, LAST_LOST_MS + 100);
    schedule.setup.latency_us = (LATENCY_MS * 1_000, LATENCY_MS * 1_000);
    schedule
}

/// Many writers begin at random times, and then all want the same lock. All but one are aborted, and a sweep makes the
/// shard forget them. No encoding of their starts fits into its spare bytes, so this finds a shard that stores old
/// aborts compactly and never deletes them.
pub fn scattered_aborts(draw: &mut Draw) -> Schedule {
    // Each gap takes six bits to store, so all of them take 192 bytes. A shard with one key has 128 to spare.
    const WRITERS: usize = 256;
    const MAX_GAP_MS: u64 = 64;
    /// The writers lock one after another, so that few requests are open at a time.
    const LOCK_INTERVAL_MS: u64 = 5;
    let mut builder = TransactionsBuilder::with_shards(1);
    let first_lock_ms = START_MS + WRITERS as u64 * MAX_GAP_MS;
    let mut at_ms = START_MS;
    let mut lock_ms = first_lock_ms;
    for _ in 0..WRITERS {
        builder.request(at_ms, writer(&[X]).locking_after_ms(lock_ms - at_ms));
        at_ms += draw.random.random_range(1..=MAX_GAP_MS);
        lock_ms += LOCK_INTERVAL_MS;
    }
    // The final read and the sweep follow this reader, and so all locks.
    builder.request(lock_ms, reader(&[X]));
    let mut schedule = builder.build_without_faults(draw);
    append_sweep(&mut schedule);
    schedule
}

/// The transactions of a [`long_history`].
#[derive(Clone, Copy)]
pub enum HistoryKind {
    /// Random transactions on up to three keys.
    Mixed,
    /// Writers that are all aborted.
    OnlyAborts,
    /// One long reader among many writers.
    LongRead,
    /// Many keys with long names.
    ManyKeys,
}

/// Much is written, the shards restart, and a final sweep makes them forget it. They may crash during that sweep. Finds
/// a shard that keeps old versions or aborts forever, or drops a version that is still needed.
pub fn long_history(draw: &mut Draw, kind: HistoryKind) -> Schedule {
    let kept_of_the_sweep = draw.case(&[Keep::Nothing, Keep::First(1)]);
    let mix = Mix { transactions: 200, keys: 3, sweep_percent: 5, dying_percent: 10, ..HEALTHY };
    // These are drawn for every kind, because tokens depend on the order of the draws.
    let mut mixed = TransactionsBuilder::random(&mut draw.random);
    mix.add_transactions(&mut mixed, START_MS..2_000, draw);
    let mut builder = TransactionsBuilder::with_shards(mixed.shards);
    match kind {
        HistoryKind::Mixed => builder = mixed,
        HistoryKind::OnlyAborts => {
            add_aborted_transactions(&mut builder, &mut draw.random);
        }
        HistoryKind::LongRead => add_long_read(&mut builder),
        HistoryKind::ManyKeys => add_many_keys(&mut builder),
    }
    let mut schedule = builder.build_without_faults(draw);
    // Large timestamps need more room on a disk.
    let (epoch, _) = &mut schedule.setup.extra;
    *epoch = HUGE_EPOCH;
    enable_late_copies(&mut schedule);

    let sweep_ms = schedule.setup.end_ms;
    append_sweep(&mut schedule);
    restart_all_shards(&mut schedule, When::At(sweep_ms - 100), Keep::Nothing);
    restart_all_shards(&mut schedule, When::Halfway(sweep_ms), kept_of_the_sweep);
    // No crash happens after `heal_ms`, so that has to be after the sweep.
    schedule.setup.heal_ms = sweep_ms + PATIENCE_MS / 2;
    schedule
}

/// Many transactions want the same lock at once. One gets it, and pauses until a reader has aborted it. So the key is
/// never written. Returns that key.
fn add_aborted_transactions(builder: &mut TransactionsBuilder, random: &mut Random) -> usize {
    const READERS: usize = 20;
    let key = random.random_range(0..KEYS.len());
    // Far more aborts than fit into the spare bytes of a disk, or into a short list of recent ones.
    let writers = random.weighted(&[(2, 60), (1, 150)]);
    // The readers begin when the lock has expired, and the first of them well before its holder wakes up.
    for _ in 0..writers {
        builder.request(START_MS, writer(&[key]).pausing_ms(LOCK_MS + 300));
    }
    for nth in 0..READERS {
        builder.request(LOCK_MS + 100 + 20 * nth as u64, reader(&[(key + nth) % KEYS.len()]));
    }
    key
}

/// Each of many keys with long names is written several times.
fn add_many_keys(builder: &mut TransactionsBuilder) {
    const SEATS: u64 = 60;
    const WRITES_PER_SEAT: u64 = 4;
    const INTERVAL_MS: u64 = 20;
    for nth in 0..SEATS * WRITES_PER_SEAT {
        let seat =
            format!("seat {} of the late show on Friday, in the small hall behind the main station", nth % SEATS);
        builder.request(START_MS + INTERVAL_MS * nth, ClientRequest::about(&[], &[&seat], Fate::Lives));
    }
}

/// One transaction reads a key twice. In between, more than a hundred others write that key, and there is a sweep.
/// Finds a shard that keeps only the last hundred versions.
fn add_long_read(builder: &mut TransactionsBuilder) {
    const WRITERS: u64 = 110;
    const INTERVAL_MS: u64 = 80;
    const SWEEP_MS: u64 = WRITERS * INTERVAL_MS + 200;
    for nth in 0..WRITERS {
        builder.request(START_MS + INTERVAL_MS * nth, writer(&[X]));
    }
    builder.request(START_MS + 60, reader(&[X, X]).pausing_ms(SWEEP_MS + 200));
    builder.request(SWEEP_MS, ClientRequest::Sweep);
}

/// The last node, on which the coordinators run.
fn coordinators(schedule: &Schedule) -> NodeId {
    n(schedule.setup.nodes)
}

fn shards(schedule: &Schedule) -> Vec<NodeId> {
    (1..schedule.setup.nodes).map(n).collect()
}

/// Makes the coordinators' node send copies of earlier requests: one whenever a transaction begins, and all after a
/// sweep.
fn enable_late_copies(schedule: &mut Schedule) {
    let (_, has_late_copies) = &mut schedule.setup.extra;
    *has_late_copies = true;
}

fn restart_all_shards(schedule: &mut Schedule, when: When, keep: Keep) {
    for shard in shards(schedule) {
        schedule.entries.push(at(0).keeping(keep).crash_when(shard, when, Some(RESTART_MS)));
    }
}

/// Adds a sweep at the end of the run, and makes the run long enough for it.
fn append_sweep(schedule: &mut Schedule) {
    let sweep = Entry::Ask { node: coordinators(schedule), ask: ClientRequest::Sweep, at_ms: schedule.setup.end_ms };
    schedule.entries.push(sweep);
    schedule.setup.end_ms += PATIENCE_MS;
}
