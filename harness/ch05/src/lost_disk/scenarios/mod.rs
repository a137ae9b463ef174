//! The scenarios of a register whose disks are lost. Each public function draws the schedule of one run.
//!
//! Random faults seldom find the mistakes of a recovery, so `recovery`, `incarnations` and `forgotten` each aim at one
//! kind, and `restarts` adds ordinary crashes to those. This file has the wide random scenarios, and those at the
//! contract's limits.

pub mod forgotten;
pub mod incarnations;
pub mod recovery;
pub mod restarts;
pub mod small;
mod steps;

use harness::exercise::Draw;
use harness::processes::Entry;
use harness::processes::extremes::Allowed;
use harness::processes::ordinary::{Load, Requests, Turn};
use harness::simulation::RandomFault;
use rand::RngExt;
use sim::Pick;

use super::contract::{MAX_LOST_DISKS, MAX_PAUSE_MS, MAX_REQUESTS, MAX_RUN_MS, Operation, PROMPT_MS, Request};
use super::world::{MAX_ROUND_TRIP_MS, MIN_ROUND_TRIP_MS, Recovering};
use incarnations::Disk;
use steps::{LONG_STEP_MS, MEDIUM_STEP_MS, REQUEST_DELAY_MS, SHORT_STEP_MS, STEPS_MS, Schedule, Steps};

/// The length of the longest fault, in long steps. It leaves seven steps for the rest of a run.
pub const MAX_FAULT_STEPS: u64 = MAX_RUN_MS / LONG_STEP_MS - 7;

/// Linearizability can be checked quickly even if this many writes are never answered.
const MAX_OPEN_WRITES: usize = 8;

/// The time after the last fault by which every deadline has passed.
pub const SETTLED_MS: u64 = 2 * LONG_STEP_MS;

/// Writes that may get only half-way, crashes and reads follow each other, each in another partition. Values repeat.
/// Finds the mistakes of a plain register, and those that need a longer history than the aimed scenarios have.
pub fn moving_partitions(draw: &mut Draw, sizes: &[usize], disks: &[Disk]) -> Schedule {
    let mut cases = draw.cases();
    let step_ms = cases.next(&STEPS_MS);
    let size = cases.next(sizes);
    let mut steps = Steps::new(draw, size, step_ms);
    for _ in 0..5 {
        let writer = steps.cluster.any_node();
        let value = steps.cluster.random.pick(&[0, 1, 2, u32::MAX]);
        let rounds = steps.cluster.random.random_range(0..=1);
        let side = steps.cluster.some_nodes();
        steps.ask(writer, Operation::Write(value)).pass_rounds(writer, rounds).partition_for_steps(&side, 1).wait();
        let victim = steps.cluster.any_node();
        if size == 5 {
            steps.partition_for_steps(&side[..1], 1);
        }
        match steps.cluster.random.pick(disks) {
            Disk::Lost => steps.lose_disk_briefly(victim).wait(),
            Disk::Kept => steps.crash_briefly(victim).crash_briefly(writer),
        };
        let [first, second] = steps.cluster.roles();
        steps.read_in_a_majority(first).read_in_a_majority(second);
    }
    steps.end()
}

/// A node gets two writes while it recovers, and their messages overtake each other. Finds equal timestamps for writes
/// of one incarnation.
pub fn concurrent_writes(draw: &mut Draw) -> Schedule {
    let mut steps = Steps::new(draw, 5, LONG_STEP_MS);
    let [writer] = steps.cluster.roles();
    steps.now().reorder_messages_for(MAX_ROUND_TRIP_MS, LONG_STEP_MS);
    steps.lose_disk_briefly(writer).write(writer).write(writer).wait().wait();
    for reader in steps.cluster.nodes.clone() {
        steps.read_in_a_majority(reader);
    }
    steps.end()
}

/// Requests, lost disks and faults of every kind overlap at random. Finds races that no step of the other scenarios
/// has.
pub fn any_faults(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    let size = cases.next(&[3, 5, 4]);
    let max_gap_ms = cases.next(&[10, 60, 600]);
    let mut steps = Steps::new(draw, size, MEDIUM_STEP_MS);
    let mut over_ms = 0;
    for _ in 0..MAX_OPEN_WRITES {
        let side = steps.cluster.some_nodes();
        let node = steps.cluster.any_node();
        let for_ms = steps.cluster.random.random_range(1..=5 * max_gap_ms);
        let weighted_faults = [
            (3, RandomFault::DiskLoss(node.into())),
            (2, RandomFault::Crash(node.into())),
            (1, RandomFault::Pause(node.into())),
            (2, RandomFault::Partition(&side)),
            (2, RandomFault::OneWayPartition(&side)),
            (1, RandomFault::IncomingDelay { to: node.into(), by_ms: for_ms }),
            (1, RandomFault::Loss { percents: &[30, 70] }),
            (1, RandomFault::Duplication { percents: &[50, 100] }),
            (2, RandomFault::Reordering { max_delays_ms: &[for_ms] }),
        ];
        over_ms = over_ms.max(steps.cluster.random_fault(steps.now_ms, for_ms, &weighted_faults));
        let writer = steps.cluster.any_node();
        steps.write(writer);
        for reader in steps.cluster.roles::<2>() {
            steps.now_ms += steps.cluster.random.random_range(0..max_gap_ms);
            steps.read(reader);
        }
    }
    steps.now_ms = steps.now_ms.max(over_ms);
    for reader in steps.cluster.roles::<3>() {
        steps.read(reader).wait();
    }
    steps.end()
}

/// As many disks are lost as the contract allows, each as early as it may be, while clients read and write. Finds
/// recoveries that get slower or more expensive each time.
pub fn most_losses(draw: &mut Draw) -> Schedule {
    let size = draw.case(&[3, 5, 4]);
    let mut steps = Steps::new(draw, size, LONG_STEP_MS);
    for _ in 0..MAX_LOST_DISKS {
        let victim = steps.cluster.any_node();
        let writer = steps.cluster.any_node();
        steps.lose_disk_briefly(victim).read(victim).write(writer).wait();
    }
    steps.end()
}

/// As many requests as the contract allows come while their node recovers, on the slowest network. Finds queues that
/// are too short, or are worked off one request at a time.
pub fn crowd(draw: &mut Draw) -> Schedule {
    let size = draw.case(&[3, 5]);
    let mut steps = Steps::new(draw, size, LONG_STEP_MS);
    let [victim, writer] = steps.cluster.roles();
    steps.write(writer).wait().lose_disk_briefly(victim);
    for _ in 1..MAX_REQUESTS {
        steps.read(victim);
    }
    steps.wait();
    let mut schedule = steps.end();
    let latency_us = 1_000 * MAX_ROUND_TRIP_MS / 2;
    schedule.setup.latency_us = (latency_us, latency_us);
    schedule.setup.longer_us.clear();
    schedule
}

/// After one recovery, nothing happens for the rest of the longest run. Finds timers that never stop.
pub fn idle(draw: &mut Draw) -> Schedule {
    let size = draw.case(&[3, 5]);
    let mut steps = Steps::new(draw, size, SHORT_STEP_MS);
    let [victim, writer] = steps.cluster.roles();
    steps.write(writer).now_ms += LONG_STEP_MS;
    steps.lose_disk_briefly(victim).read(victim).wait();
    let mut schedule = steps.end();
    schedule.setup.extra = MIN_ROUND_TRIP_MS;
    schedule.setup.end_ms = MAX_RUN_MS;
    schedule
}

/// The limits for the shared scenarios, which give a schedule other faults.
pub fn allowed_faults() -> Allowed<Recovering> {
    let fits = |schedule: &Schedule| {
        let is_write =
            |entry: &&Entry<Request>| matches!(entry, Entry::Ask { ask, .. } if ask.operation != Operation::Read);
        schedule.entries.iter().filter(is_write).count() <= MAX_OPEN_WRITES
    };
    Allowed { pause_ms: MAX_PAUSE_MS, fits, ..Allowed::within(MAX_RUN_MS) }
}

/// Everyday traffic, early in which a disk is lost. Finds requests and recoveries that starve while new requests come.
pub const REQUESTS: Requests<Recovering> = Requests {
    load: Load { nodes: &[3, 5], from_ms: 1, until_ms: 6_000, max_requests: MAX_REQUESTS as _, deadline_ms: PROMPT_MS },
    schedule: stream,
};

/// The register has no keys, so the first key stands for a write and the second for a read.
fn stream(draw: &mut Draw, size: usize, turns: &[Turn]) -> Schedule {
    let mut steps = Steps::new(draw, size, MEDIUM_STEP_MS);
    let [victim] = steps.cluster.roles();
    steps.lose_disk_briefly(victim);
    for turn in turns {
        steps.now_ms = turn.at_ms;
        steps.ask(turn.node, if turn.key == 0 { Operation::Write(turn.nth as u32) } else { Operation::Read });
    }
    steps.wait();
    steps.end()
}

/// Requests that follow one whose messages are lost. That one still has to be answered in time.
pub const AFTER_A_LOSS: Requests<Recovering> =
    Requests { load: Load { from_ms: MEDIUM_STEP_MS, ..REQUESTS.load }, schedule: write_and_reads };

/// The first request is a write. All others are reads, so that few writes are open at once.
fn write_and_reads(draw: &mut Draw, size: usize, turns: &[Turn]) -> Schedule {
    let mut steps = Steps::new(draw, size, MEDIUM_STEP_MS);
    for turn in turns {
        steps.now_ms = turn.at_ms - REQUEST_DELAY_MS;
        steps.ask(turn.node, if turn.nth == 0 { Operation::Write(1) } else { Operation::Read });
    }
    steps.end()
}
