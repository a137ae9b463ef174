//! Scenarios with random transactions, whose coordinators may pause or die, and with random faults of shards and the
//! network.
//!
//! The term *sweep* is defined in `snapshot_isolation/mod.rs`.

use std::ops::{Range, RangeInclusive};

use harness::exercise::Draw;
use rand::RngExt;
use rand::seq::{IndexedRandom, SliceRandom};
use sim::swarm::Kind;
use sim::{Fault, Pick, Random, Swarm};

use super::builder::{HEAL_MS, START_MS, Schedule, TransactionsBuilder};
use crate::snapshot_isolation::contract::LOCK_MS;
use crate::snapshot_isolation::world::clients::{ClientRequest, Fate, KEYS, X, Y};

/// The parameters from which the transactions of a run are drawn.
pub struct Mix {
    pub transactions: u64,
    /// How many different keys the transactions use.
    pub keys: usize,
    pub read_only_percent: u32,
    /// The share of coordinators that die at some step.
    pub dying_percent: u32,
    /// The share of coordinators that pause before they commit.
    pub pausing_percent: u32,
    pub pause_ms: RangeInclusive<u64>,
    /// The share of transactions that are followed by a sweep.
    pub sweep_percent: u32,
}

/// Every coordinator does its work, and half of the transactions write.
pub const HEALTHY: Mix = Mix {
    transactions: 24,
    keys: 2,
    read_only_percent: 50,
    dying_percent: 0,
    pausing_percent: 0,
    pause_ms: 0..=0,
    sweep_percent: 0,
};

/// Coordinators die and pause.
pub const UNRELIABLE: Mix =
    Mix { dying_percent: 25, pausing_percent: 15, pause_ms: 20..=1_200, sweep_percent: 10, ..HEALTHY };

/// Pauses that are shorter than the time for which locks are protected.
const SHORT_PAUSE_MS: RangeInclusive<u64> = 50..=LOCK_MS - 100;
/// Pauses during which locks mostly expire.
const LONG_PAUSE_MS: RangeInclusive<u64> = LOCK_MS - 100..=LOCK_MS + 400;

/// Most transactions write the same key. Finds a lock that is granted in spite of another lock or a later version.
pub fn writers_of_one_key(draw: &mut Draw) -> Schedule {
    without_faults(draw, &Mix { keys: 1, read_only_percent: 20, ..HEALTHY })
}

/// Most transactions write one or both of two keys. Finds an abort that releases the wrong lock, or blocks later
/// writers.
pub fn writers_of_two_keys(draw: &mut Draw) -> Schedule {
    without_faults(draw, &Mix { keys: 2, read_only_percent: 20, ..HEALTHY })
}

/// Many coordinators pause for a short time. Finds a reader that is made to wait for a transaction that began later.
pub fn slow_coordinators(draw: &mut Draw) -> Schedule {
    without_faults(draw, &Mix { transactions: 30, pausing_percent: 40, pause_ms: SHORT_PAUSE_MS, ..HEALTHY })
}

/// Some coordinators die or pause for long. Finds a read that ignores an old lock, and so sees half a transaction.
pub fn some_die(draw: &mut Draw) -> Schedule {
    without_faults(draw, &Mix { dying_percent: 10, pausing_percent: 15, pause_ms: LONG_PAUSE_MS, ..HEALTHY })
}

/// Many coordinators die. Finds a shard that does not abort their transactions in time.
pub fn many_die(draw: &mut Draw) -> Schedule {
    without_faults(draw, &Mix { dying_percent: 30, ..HEALTHY })
}

/// Many coordinators die, or come back after others have aborted them. Finds an aborted transaction that can still
/// commit.
pub fn deaths_and_sweeps(draw: &mut Draw) -> Schedule {
    without_faults(draw, &Mix { pausing_percent: 30, pause_ms: LONG_PAUSE_MS, ..UNRELIABLE })
}

/// Shards crash, and messages are delayed. Finds a lock, commit or abort that is answered before it is durable.
pub fn crashes_and_sweeps(draw: &mut Draw) -> Schedule {
    let mix = Mix { sweep_percent: 15, pausing_percent: 20, pause_ms: SHORT_PAUSE_MS, ..HEALTHY };
    // `with_faults` draws three entries of this list, so it takes them all: twice as many crashes as delays.
    with_faults(draw, &mix, &[Kind::Crash, Kind::Crash, Kind::Delay])
}

/// Unreliable coordinators meet faults of any kind. Finds anomalies that take several faults to show.
pub fn any_faults(draw: &mut Draw) -> Schedule {
    use Kind::{Crash, Delay, Duplication, Loss, OneWay, Partition, Pause, SlowNode};
    with_faults(draw, &UNRELIABLE, &[Crash, Delay, Duplication, Loss, OneWay, Partition, Pause, SlowNode])
}

/// A run in which only coordinators fail.
fn without_faults(draw: &mut Draw, mix: &Mix) -> Schedule {
    const MEAN_INTERVAL_MS: u64 = 25;
    let mut builder = TransactionsBuilder::random(&mut draw.random);
    mix.add_transactions(&mut builder, START_MS..START_MS + MEAN_INTERVAL_MS * mix.transactions, draw);
    builder.build_without_faults(draw)
}

/// A run with three of these kinds of faults, and up to two faults of each.
pub fn with_faults(draw: &mut Draw, mix: &Mix, kinds: &[Kind]) -> Schedule {
    const KINDS_PER_RUN: usize = 3;
    let mut builder = TransactionsBuilder::random(&mut draw.random);
    let generator = Swarm::of(builder.shards + 1, kinds, HEAL_MS);
    let kinds: Vec<Kind> = kinds.sample(&mut draw.random, KINDS_PER_RUN).copied().collect();
    let mut faults: Vec<Fault> =
        kinds.iter().chain(&kinds).map(|kind| generator.one(*kind, &mut draw.random)).collect();
    // The node of the coordinators never fails. Each coordinator has its own `Fate` instead.
    faults.retain(|fault| fault.victim() != Some(builder.coordinators()));
    // The margin lets faults hit the last transactions too.
    mix.add_transactions(&mut builder, START_MS..HEAL_MS - 300, draw);
    faults.into_iter().for_each(|fault| builder.fault(fault));
    builder.build(draw, HEAL_MS)
}

impl Mix {
    /// Adds random transactions that begin during this time.
    pub fn add_transactions(&self, builder: &mut TransactionsBuilder, during_ms: Range<u64>, draw: &mut Draw) {
        const BURST_INTERVAL_MS: u64 = 60;
        const SWEEP_AFTER_MS: u64 = 100;
        // The first runs use only the short key names, which make a counterexample easier to read.
        const RUNS_WITH_TWO_KEYS: u64 = 8;
        let mut keys = if draw.index < RUNS_WITH_TWO_KEYS { vec![X, Y] } else { (0..KEYS.len()).collect() };
        let random = &mut draw.random;
        keys.shuffle(random);
        keys.truncate(self.keys);
        let come_in_bursts = random.random_bool(0.5);
        for _ in 0..self.transactions {
            let mut offset_ms = random.random_range(0..during_ms.end - during_ms.start);
            if come_in_bursts {
                offset_ms -= offset_ms % BURST_INTERVAL_MS;
            }
            let at_ms = during_ms.start + offset_ms;
            keys.shuffle(random);
            builder.request(at_ms, self.random_transaction(&keys, random));
            if happens(self.sweep_percent, random) {
                builder.request(at_ms + SWEEP_AFTER_MS, ClientRequest::Sweep);
            }
        }
    }

    /// A transaction that reads the first few of these keys, and writes the rest.
    fn random_transaction(&self, keys: &[usize], random: &mut Random) -> ClientRequest {
        const REPEATED_READ_PROBABILITY: f64 = 0.3;
        const UNCHANGED_VALUE_PROBABILITY: f64 = 0.1;
        let read_count =
            if happens(self.read_only_percent, random) { keys.len() } else { random.random_range(0..keys.len()) };
        let mut reads = keys[..read_count].to_vec();
        if random.random_bool(REPEATED_READ_PROBABILITY) {
            reads.extend(reads.first().copied());
        }
        let request = ClientRequest::transaction(&reads, &keys[read_count..], self.random_fate(keys.len(), random));
        if random.random_bool(UNCHANGED_VALUE_PROBABILITY) { request.that_adds_nothing() } else { request }
    }

    fn random_fate(&self, keys: usize, random: &mut Random) -> Fate {
        #[derive(Clone, Copy)]
        enum Coordinator {
            Dying,
            Pausing,
            Healthy,
        }
        use Coordinator::{Dying, Healthy, Pausing};

        // A read, a lock and a commit for each key, and two requests to spare.
        let max_requests = 3 * keys as u8 + 2;
        let healthy_percent = 100 - self.dying_percent - self.pausing_percent;
        match random.weighted(&[
            (self.dying_percent, Dying),
            (self.pausing_percent, Pausing),
            (healthy_percent, Healthy),
        ]) {
            Dying => Fate::Dies(random.random_range(1..=max_requests)),
            Pausing => Fate::Sleeps(random.random_range(self.pause_ms.clone())),
            Healthy => Fate::Lives,
        }
    }
}

fn happens(percent: u32, random: &mut Random) -> bool {
    random.random_range(0..100) < percent
}
