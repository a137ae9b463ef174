//! Scenarios that take one node to the contract's limits for crashes, requests, ids and time.
//!
//! They reach the steps that a node takes rarely, such as the compaction of a log or the overflow of a counter. A crash
//! at `When::Halfway(ms)` waits until, after that time, the node is about to sync one of several writes. `Keep` says
//! which unsynced writes survive. Each run ends with a restart and a request, for which a `- 1` leaves room.

use harness::NodeId;
use harness::exercise::Draw;
use rand::RngExt;
use sim::disk::Keep;
use sim::{Pick, When};

use super::super::contract::{Generate, MAX_CRASHES, MAX_IDS, MAX_NODES, MAX_REQUESTS, MAX_RUN_MS};
use super::disturbances::crash_in_handler;
use super::script::{MAX_JUMP_MS, ONE_ID, Schedule, ScheduleBuilder, ScriptExt};

const TWO_NODES: usize = 2;

/// The first step with several writes, apart from those at the very start of the run.
const BETWEEN_WRITES: When = When::Halfway(10);

const RESTART_AT_ONCE: Option<u64> = Some(0);

/// The interval that spreads the most requests over the longest run.
const STEADY_INTERVAL_MS: u64 = MAX_RUN_MS / MAX_REQUESTS;

/// A node's peers hand out a few ids. Then `steps` happen to the node, it restarts, and every node is asked once more.
fn long_run(draw: &mut Draw, nodes: usize, steps: impl FnOnce(&mut ScheduleBuilder<'_>, NodeId)) -> Schedule {
    let mut script = ScheduleBuilder::new(&mut draw.random, nodes);
    let node = script.node;
    script.request_ids_from_each(&script.others(), 2);
    steps(&mut script, node);
    script.restart_quickly(node);
    script.finish(ONE_ID)
}

/// A node restarts as often as it may, and hands out ids after each boot. Finds boot numbers with too few bits.
pub fn many_boots(draw: &mut Draw) -> Schedule {
    #[derive(Clone, Copy, PartialEq)]
    enum Case {
        CorrectClock,
        LargestCluster,
        /// Each incarnation hands out one id more than the one before, so some crash meets the end of any small block.
        GrowingRequests,
    }
    let case = draw.case(&[Case::CorrectClock, Case::LargestCluster, Case::GrowingRequests]);
    let nodes = if case == Case::LargestCluster { MAX_NODES } else { TWO_NODES };
    long_run(draw, nodes, |script, node| {
        // A crash loses either all unsynced writes or a random part of them.
        script.loses_all = case != Case::GrowingRequests;
        if case != Case::CorrectClock {
            script.jump_clock(node, MAX_JUMP_MS);
            script.freeze_clock_for(MAX_RUN_MS);
        }
        for incarnation in 1..MAX_CRASHES {
            script.request_ids(node, if case == Case::GrowingRequests { incarnation } else { 1 });
            script.restart_quickly(node);
        }
        script.request_ids(node, 1);
    })
}

/// A node gets as many requests as it may, over the longest run. Finds reservations that are not renewed.
pub fn steady_requests(draw: &mut Draw) -> Schedule {
    long_run(draw, TWO_NODES, |script, _| script.ask_repeatedly(ONE_ID, MAX_REQUESTS - 1, STEADY_INTERVAL_MS))
}

/// A node is asked for as many ids as it may, at once. Finds counters that overflow into the ids of the next boot.
pub fn all_ids_at_once(draw: &mut Draw) -> Schedule {
    long_run(draw, TWO_NODES, |script, node| script.request_ids(node, MAX_IDS - 1))
}

/// A node gets as many requests as it may, while its wall clock is frozen. Finds nodes that run ahead of their clock
/// and forget that in a crash.
pub fn frozen_clock(draw: &mut Draw) -> Schedule {
    long_run(draw, TWO_NODES, |script, _| {
        let every_ms = 1;
        script.freeze_clock_for(MAX_RUN_MS);
        script.ask_repeatedly(ONE_ID, MAX_REQUESTS - 1, every_ms);
    })
}

/// A node restarts again and again. The first five times that it syncs one of several writes, however late that is, it
/// crashes and keeps more of them than the time before. Finds an unsafe compaction of a log of boots.
pub fn crash_in_a_rare_boot(draw: &mut Draw) -> Schedule {
    long_run(draw, TWO_NODES, |script, node| {
        let surviving_writes = [Keep::Nothing, Keep::First(1), Keep::First(2), Keep::First(3), Keep::Everything];
        script.request_ids(node, 1);
        for keep in surviving_writes {
            script.crash_keeping(node, BETWEEN_WRITES, RESTART_AT_ONCE, keep);
        }
        for _ in 0..MAX_CRASHES - surviving_writes.len() as u64 - 1 {
            script.restart_quickly(node);
            script.request_ids(node, 1);
        }
    })
}

/// A node nears the limits of requests, ids and time together. It crashes in its first step with several writes, or at
/// its second or third sync, which may come very late. Finds an unsafe compaction or renewal of a large reservation.
pub fn crash_in_a_rare_request(draw: &mut Draw) -> Schedule {
    let (when, keep) = draw.case(&[
        (BETWEEN_WRITES, Keep::First(1)),
        (BETWEEN_WRITES, Keep::Nothing),
        (BETWEEN_WRITES, Keep::First(2)),
        (When::BeforeSync(2), Keep::Nothing),
        (When::BeforeSync(3), Keep::Nothing),
    ]);
    long_run(draw, TWO_NODES, |script, node| {
        script.crash_keeping(node, when, RESTART_AT_ONCE, keep);
        let request = Generate { count: MAX_IDS / MAX_REQUESTS };
        script.ask_repeatedly(request, MAX_REQUESTS - 1, STEADY_INTERVAL_MS);
    })
}

/// A node's counter or clock advances in large steps. It crashes in each step that has several writes, and keeps only
/// the first. Finds a number that is stored in two fields, and torn when one carries into the other.
pub fn carries(draw: &mut Draw) -> Schedule {
    #[derive(Clone, Copy)]
    struct Advance {
        steps: i64,
        ids_per_step: u64,
        clock_step_ms: i64,
    }
    const DOWN_MS: u64 = 2;
    // The first two cases ask for nearly `MAX_IDS` ids, which carries a counter past 16 bits. In the third, most steps
    // take the clock past a multiple of 2^32 ms.
    let advance = draw.case(&[
        Advance { steps: 7, ids_per_step: 9_990, clock_step_ms: 0 },
        Advance { steps: 100, ids_per_step: 690, clock_step_ms: 0 },
        Advance { steps: 10, ids_per_step: 1, clock_step_ms: 3_000_000_000 },
    ]);
    long_run(draw, TWO_NODES, |script, node| {
        for step in 1..=advance.steps {
            let ahead_ms = step * advance.clock_step_ms;
            script.request_ids(node, 1);
            script.wait(1);
            script.jump_clock(node, ahead_ms);
            script.crash_keeping(node, When::Halfway(script.now_ms()), Some(DOWN_MS), Keep::First(1));
            script.request_ids(node, advance.ids_per_step);
            script.wait(1);
            // The clock is back before the node is, so the node has only its disk to go by.
            script.jump_clock(node, -ahead_ms);
            script.wait(DOWN_MS);
        }
    })
}

/// A node restarts when it has handed out about as many ids as fit into 14, 15 or 16 bits. Finds off-by-one errors at
/// the overflow of a counter.
pub fn full_counters(draw: &mut Draw) -> Schedule {
    let ids_per_incarnation =
        draw.case::<&[u64]>(&[&[16_383, 16_384, 16_385], &[32_768, 32_769], &[65_535], &[65_536], &[65_537]]);
    long_run(draw, TWO_NODES, |script, node| {
        for ids in ids_per_incarnation {
            script.request_ids(node, *ids);
            script.restart_quickly(node);
        }
    })
}

/// A node crashes at many of its syncs, at random. Finds any rare step that is not safe against a crash.
pub fn frequent_crashes(draw: &mut Draw) -> Schedule {
    long_run(draw, TWO_NODES, |script, node| {
        let count = script.random.weighted(&[(2, 1), (1, 7), (1, 110)]);
        // Some designs sync only once for each boot, so they need many restarts to fill a log.
        let (crash_probability, restart_probability) = script.random.pick(&[(0.3, 0.2), (0.6, 0.3), (0.15, 0.85)]);
        for nth in 1..=MAX_CRASHES as u32 {
            script.request_ids(node, count);
            if script.random.random_bool(crash_probability) {
                crash_in_handler(script, nth);
            }
            if script.random.random_bool(restart_probability) {
                script.restart_quickly(node);
            }
            script.wait(1);
        }
    })
}
