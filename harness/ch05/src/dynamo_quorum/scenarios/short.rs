//! Fixed runs of the Dynamo-style store. They make sure that siblings and hinted handoffs occur, and their
//! counterexamples are easy to read.
//!
//! The terms *home* and *stand-in* are defined in `dynamo_quorum/mod.rs`.

use harness::exercise::Draw;
use harness::simulation::n;
use sim::Fault;

use super::builder::{ANSWER_MS, DynamoRun, Schedule};
use crate::dynamo_quorum::contract::{PUTS, REPAIR_MS, REQUESTS, RUN_MS};

/// Enough time for a put and then a get.
const SHORT_PARTITION_MS: u64 = 2 * ANSWER_MS + 2;

/// No faults. Two clients read one value, and both replace it. Then a third client replaces their two values.
/// Finds puts that ignore their context, and gets that return a value twice.
pub fn siblings(draw: &mut Draw) -> Schedule {
    const WRITERS_PER_STEP: [usize; 3] = [1, 2, 1];
    let mut builder = DynamoRun::new(draw);
    let key = builder.main_key;
    let mut after = None;
    for writers in WRITERS_PER_STEP {
        for _ in 0..writers {
            let writer = builder.random_node();
            let at_ms = builder.advance(ANSWER_MS).from_ms;
            builder.put(writer, key, after, at_ms);
        }
        let reader = builder.random_node();
        let at_ms = builder.advance(ANSWER_MS).from_ms;
        after = builder.get(reader, key, at_ms);
    }
    builder.finish_without_faults()
}

/// The homes are cut off from two stand-ins, and each side takes a put. After the repairs a home is asked: first in a
/// healthy store, and then when it reaches only one stand-in.
///
/// Finds stand-ins that refuse a put, or never hand it to every home.
pub fn stand_ins(draw: &mut Draw) -> Schedule {
    partitioned_stand_ins(draw, SHORT_PARTITION_MS, DuringRepairs::Idle)
}

/// As [`stand_ins`], with a partition that takes all the time that a run has for it.
/// Finds hints that expire.
pub fn long_partition(draw: &mut Draw) -> Schedule {
    /// Covers the 10 ms before the builder's first phase, and the extra millisecond of the last partition.
    const MARGIN_MS: u64 = 20;
    partitioned_stand_ins(draw, RUN_MS - REPAIR_MS - 2 * ANSWER_MS - MARGIN_MS, DuringRepairs::Idle)
}

/// As [`stand_ins`], and they go on taking puts during the repairs.
/// Finds a timer for the handoff that each put resets.
pub fn busy_stand_ins(draw: &mut Draw) -> Schedule {
    partitioned_stand_ins(draw, SHORT_PARTITION_MS, DuringRepairs::SteadyPuts)
}

#[derive(PartialEq)]
enum DuringRepairs {
    Idle,
    SteadyPuts,
}

fn partitioned_stand_ins(draw: &mut Draw, for_ms: u64, during_repairs: DuringRepairs) -> Schedule {
    /// A timer that is longer than this never fires if each put resets it. The puts still fit the limit of a run.
    const PUT_INTERVAL_MS: usize = 140;
    let homes = [n(1), n(2), n(3)];
    let stand_ins = [n(4), n(5)];
    let home = draw.case(&homes);
    let mut builder = DynamoRun::with_one_key(draw, homes, stand_ins);
    let key = builder.main_key;

    let span = builder.advance(for_ms);
    builder.fault(Fault::Partition { side: stand_ins.to_vec(), span });
    for node in [stand_ins[0], homes[0]] {
        builder.put(node, key, None, span.from_ms + 1);
        builder.get(node, key, span.from_ms + ANSWER_MS + 1);
    }
    let repairs = builder.advance(REPAIR_MS);
    if during_repairs == DuringRepairs::SteadyPuts {
        let just_before_ms = repairs.from_ms - 100;
        let times_ms = (just_before_ms..repairs.until_ms).step_by(PUT_INTERVAL_MS);
        for (at_ms, node) in times_ms.zip(stand_ins.into_iter().cycle()) {
            builder.put(node, key, None, at_ms);
        }
    }
    let at_ms = builder.advance(ANSWER_MS).from_ms;
    builder.get(home, key, at_ms);
    let span = builder.advance(ANSWER_MS + 1);
    builder.fault(Fault::Partition { side: vec![home, stand_ins[1]], span });
    builder.get(home, key, span.from_ms + 1);
    builder.finish(span.until_ms)
}

/// One home misses a put. All further puts of a run follow at even intervals, and keep the other homes busy during the
/// repairs. Then the first home is asked, when it reaches only a stand-in.
///
/// Finds a timer for the repairs that each put resets, even if it is too short for [`busy_stand_ins`].
pub fn busy_homes(draw: &mut Draw) -> Schedule {
    // The first interval is the partition, and the others outlast the repairs.
    const PUT_INTERVAL_MS: u64 = REPAIR_MS.div_ceil(PUTS as u64 - 1);
    let homes = [n(1), n(2), n(3)];
    let stand_ins = [n(4), n(5)];
    let (writer, behind) = draw.case(&[(n(1), n(3)), (n(3), n(1))]);
    let mut builder = DynamoRun::with_one_key(draw, homes, stand_ins);
    let key = builder.main_key;

    let span = builder.advance(PUT_INTERVAL_MS);
    builder.fault(Fault::Partition { side: vec![writer, n(2)], span });
    for nth in 0..PUTS as u64 {
        builder.put(writer, key, None, span.from_ms + 1 + nth * PUT_INTERVAL_MS);
    }
    builder.advance(REPAIR_MS);
    let span = builder.advance(ANSWER_MS + 1);
    builder.fault(Fault::Partition { side: vec![behind, stand_ins[1]], span });
    builder.get(behind, key, span.from_ms + 1);
    builder.finish(span.until_ms)
}

/// A node is alone, and gets as many requests at once as a run may have: with all its puts, or with none. Timers tend
/// to have round periods, so the partition ends just after a round time.
///
/// Finds nodes that drop requests when a table is full, or retry only some at a time.
pub fn backlog(draw: &mut Draw) -> Schedule {
    const PARTITION_MS: u64 = 202;
    let puts = draw.case(&[PUTS, 0]);
    let mut builder = DynamoRun::new(draw);
    let node = builder.writer();
    let key = builder.main_key;
    let span = builder.advance(PARTITION_MS);
    builder.reserved_requests = 0;
    builder.fault(Fault::Partition { side: vec![node], span });
    for nth in 0..REQUESTS {
        if nth < puts {
            builder.put(node, key, None, span.from_ms + 1);
        } else {
            builder.get(node, key, span.from_ms + 1);
        }
    }
    builder.advance(ANSWER_MS);
    builder.finish(span.until_ms)
}
