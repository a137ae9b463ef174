//! Scenarios that look for off-by-one errors and overflows in an id generator.
//!
//! A typical node reserves a block of ids or a span of time on its disk, or counts ids within each millisecond. A check
//! does not know the sizes that the node has chosen. So these scenarios try the likely ones, one in each run.

use harness::exercise::Draw;
use harness::processes::WALL_START_MS;
use harness::simulation::at;
use rand::seq::SliceRandom;
use sim::Pick;

use super::super::contract::{MAX_COUNT, MAX_RUN_MS};
use super::disturbances::Disturbance;
use super::script::{MAX_JUMP_MS, MIN_DOWN_MS, ONE_ID, Schedule, ScheduleBuilder, ScriptExt};

/// Likely sizes of a block of ids, or of the counter within a millisecond, in ascending order.
const BLOCK_SIZES: &[u64] = &[
    8, 10, 16, 32, 50, 64, 100, 128, 200, 250, 256, 500, 512, 1_000, 1_024, 2_000, 2_048, 2_500, 3_000, 4_000, 4_096,
    5_000, 8_192, 10_000,
];

/// The sizes up to 1,024.
pub const SMALL_BLOCK_SIZES: &[u64] = BLOCK_SIZES.split_at(15).0;

/// How many ids fit into one millisecond of a Snowflake id, whose sequence number has 12 bits.
const SNOWFLAKE_IDS_PER_MS: u64 = 4_096;

/// Likely times for which a node reserves ids ahead.
const RESERVED_SPANS_MS: &[u64] = &[
    1, 2, 3, 5, 10, 16, 20, 50, 64, 100, 128, 200, 250, 256, 500, 1_000, 1_024, 2_000, 3_000, 4_096, 5_000, 10_000,
    30_000, 60_000,
];

/// Times that code may treat in a special way: the earliest, some that need a new digit or bit, and the latest.
const SPECIAL_TIMES_MS: &[i64] = &[0, 1, 1_000, 1 << 20, 1 << 31, 1 << 32, 1 << 41, MAX_JUMP_MS];

// The numbers of runs that try each case once.
pub const EACH_SIZE: u64 = BLOCK_SIZES.len() as u64;
pub const EACH_SMALL_SIZE: u64 = SMALL_BLOCK_SIZES.len() as u64;
pub const EACH_SPAN: u64 = RESERVED_SPANS_MS.len() as u64;
pub const EACH_SPECIAL_TIME: u64 = (SPECIAL_TIMES_MS.len() * STARTS.len()) as u64;

/// A node hands out a likely block size at one instant, and one id less, and one more. The disturbance follows each
/// time. Finds mistakes at the end of a block, such as an id that is handed out before the next block is reserved.
pub fn full_blocks(draw: &mut Draw, disturbance: Disturbance) -> Schedule {
    let size = draw.case(BLOCK_SIZES);
    let nodes = draw.case(&[2, 3]);
    // A check with more runs than there are sizes goes through the sizes again.
    let is_second_pass = (EACH_SIZE..2 * EACH_SIZE).contains(&draw.index);

    let mut script = ScheduleBuilder::new(&mut draw.random, nodes);
    let is_small = SMALL_BLOCK_SIZES.contains(&size);
    let mut totals = vec![size - 1, size, size + 1];
    // Two whole blocks of the largest sizes would exceed the contract's limit on ids.
    if is_small {
        totals.extend([size + 1, 2 * size, 2 * size + 1]);
    }
    totals.shuffle(script.random);
    for total in totals {
        // The total may be split into two requests. In the second pass through the sizes, the last id comes alone.
        let second_part = if is_second_pass { 1 } else { script.random.weighted(&[(2, 0), (1, 2), (1, total - 1)]) };
        script.request_ids(script.node, total - second_part);
        script.request_ids(script.node, second_part);
        let ids_of_each_peer = script.random.pick(&[1, if is_small { total } else { 3 }]);
        script.request_ids_from_each(&script.others(), ids_of_each_peer);
        disturbance.add_to(&mut script);
    }
    script.finish(ONE_ID)
}

/// [`full_blocks`] of the small sizes, without crashes or wrong clocks. Finds answers that stop at the end of a block.
pub fn small_blocks(draw: &mut Draw) -> Schedule {
    draw.index %= EACH_SMALL_SIZE;
    full_blocks(draw, Disturbance::Tick)
}

/// A node is asked when it boots, and again a likely span later, or a millisecond less or more. Then it restarts with
/// an earlier clock. Finds nodes that use a time just beyond their reservation, driven by the clock or by a burst.
pub fn end_of_reserved_time(draw: &mut Draw) -> Schedule {
    /// A run is too short to wait four times for a longer span, so the clock jumps instead.
    const MAX_WAIT_MS: u64 = 10_000;
    const BEYOND_ANY_RESERVATION_MS: i64 = 1_000_000;

    let span_ms = draw.case(RESERVED_SPANS_MS);
    let nodes = 1;
    let mut script = ScheduleBuilder::new(&mut draw.random, nodes);
    let node = script.node;
    // Either burst overflows the counter of one millisecond, so that such a node borrows the next one.
    let burst = script.random.pick(&[SNOWFLAKE_IDS_PER_MS + 1, MAX_COUNT]);
    for (later_ms, count) in [(span_ms, 2), (span_ms - 1, 2), (span_ms + 1, 2), (span_ms - 1, burst)] {
        script.request_ids(node, 1);
        if span_ms <= MAX_WAIT_MS {
            script.wait(later_ms);
        } else {
            script.wait(1);
            script.jump_clock(node, later_ms as i64 - 1);
        }
        script.request_ids(node, count);
        Disturbance::RestartEarlier.add_to(&mut script);
        script.request_ids(node, 1);
        // The next round needs a clock that is ahead of everything that the node has reserved.
        script.crash_and_restart(&[node], MIN_DOWN_MS, script.behind_ms() + BEYOND_ANY_RESERVATION_MS);
    }
    script.finish(ONE_ID)
}

/// One way to begin a run of [`special_times`].
#[derive(Clone, Copy)]
struct Start {
    nodes: usize,
    /// How long before the special time the clocks begin.
    early_ms: i64,
    /// Whether the first request is for a whole block, and not for one id.
    requests_a_block: bool,
}

const STARTS: &[Start] = &[
    Start { nodes: 1, early_ms: 0, requests_a_block: false },
    Start { nodes: 2, early_ms: 1, requests_a_block: false },
    Start { nodes: 3, early_ms: 0, requests_a_block: true },
];

/// All wall clocks are frozen at a special time, and one moves around it in small jumps. The disturbance comes between
/// the requests. Finds code that takes a time of 0 for "nothing yet", or that cuts off the high bits of a time.
pub fn special_times(draw: &mut Draw, disturbance: Disturbance) -> Schedule {
    let mut cases = draw.cases();
    let special_ms = cases.next(SPECIAL_TIMES_MS);
    let start = cases.next(STARTS);

    let mut script = ScheduleBuilder::new(&mut draw.random, start.nodes);
    for node in script.nodes() {
        // A wall clock starts at `WALL_START_MS`, so this sets it to the special time, or just before it.
        script.jump_clock(node, special_ms - WALL_START_MS - start.early_ms);
        script.fault(at(0).freeze_clock_for(node, MAX_RUN_MS));
    }
    let node = script.node;
    let sizes = &BLOCK_SIZES[..BLOCK_SIZES.partition_point(|size| *size <= SNOWFLAKE_IDS_PER_MS)];
    let first_count = if start.requests_a_block { script.random.pick(sizes) } else { 1 };
    script.request_ids(node, first_count);
    // The clock visits the next two milliseconds, and returns through times that the node has already used.
    for step_ms in [0, 1, 1, -1, -1, 0] {
        disturbance.add_to(&mut script);
        script.jump_clock(node, step_ms);
        let count = script.random.weighted(&[(2, 1), (1, 3)]);
        script.request_ids_from_each(&script.nodes(), count);
    }
    script.finish(ONE_ID)
}

/// A wall clock that is far ahead jumps back by more than 31 or 32 bits can hold, with requests before and after. Finds
/// differences of times that overflow, so that the jump back looks like a jump ahead.
pub fn huge_jumps_back(draw: &mut Draw) -> Schedule {
    let nodes = 1;
    let mut script = ScheduleBuilder::new(&mut draw.random, nodes);
    let node = script.node;
    script.jump_clock(node, MAX_JUMP_MS);
    for by_ms in [1 << 31, 3 << 30, 1 << 32, 1 << 41] {
        let extra_ms = script.random.pick(&[0, 1, 2, 1_000]);
        script.request_ids(node, 2);
        script.wait(1);
        script.jump_clock(node, -by_ms - extra_ms);
    }
    script.finish(ONE_ID)
}
