//! Scenarios in which something that a node began before the loss of its disk turns up afterwards.

use harness::NodeId;
use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::steps::{LONG_STEP_MS, MEDIUM_STEP_MS, STEPS_MS, Schedule, Steps};

/// What a crash does to a node's disk.
#[derive(Clone, Copy)]
pub enum Disk {
    Lost,
    Kept,
}

/// The answers to a node's reads are so late that it has crashed, missed a write, and begun to read again. Finds rounds
/// that are named by a counter on the disk, or by the wall clock.
pub fn old_answers(draw: &mut Draw, disk: Disk) -> Schedule {
    let mut cases = draw.cases();
    let step_ms = cases.next(&STEPS_MS);
    let has_lost_one_before = cases.next(&[false, true]);
    let size = cases.next(&[3, 5]);
    let mut steps = Steps::new(draw, size, step_ms);
    let [victim, writer] = steps.cluster.roles();
    steps.freeze_clocks();
    if has_lost_one_before {
        steps.lose_disk_briefly(victim).wait();
    }
    // A recovery may use up some numbers of rounds. With several reads, one still has the number of the later read.
    steps.delay_incoming_by_steps(victim, 3).read(victim).read(victim).read(victim).read(victim).wait();
    match disk {
        Disk::Lost => steps.lose_disk_briefly(victim).wait(),
        Disk::Kept => steps.crash_briefly(victim).wait(),
    };
    steps.partition_for_steps(&[victim], 2).write(writer).wait().read(victim).wait();
    steps.end()
}

/// The first answers to a recovery arrive during the node's next recovery, after a write. Finds recoveries that can't
/// be told apart.
pub fn old_recovery(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    let step_ms = cases.next(&[MEDIUM_STEP_MS, LONG_STEP_MS]);
    let size = cases.next(&[3, 5]);
    let mut steps = Steps::new(draw, size, step_ms);
    let [victim] = steps.cluster.roles();
    let (majority, behind) = steps.cluster.majority_with(victim);
    steps.freeze_clocks();
    // The node recovers in the second step, when it asks again.
    steps.lose_disk_briefly(victim).delay_incoming_by_steps(victim, 3).wait().wait();
    steps.partition_for_steps(&behind, 1).write(majority[1]).wait();
    steps.partition_for_steps(&majority[1..], 2).lose_disk_briefly(victim).wait().read(victim).wait();
    steps.end()
}

/// A write reaches one other node. The writer loses its disk, recovers without that node, and writes again. Finds two
/// values with the same timestamp.
pub fn forgotten_write(draw: &mut Draw) -> Schedule {
    let step_ms = draw.case(&STEPS_MS);
    let mut steps = Steps::new(draw, 5, step_ms);
    let [writer, witness] = steps.cluster.roles();
    let rounds = steps.cluster.random.weighted(&[(4, 1), (1, 2)]);
    steps.freeze_clocks();
    if steps.cluster.random.random_bool(0.5) {
        steps.lose_disk_briefly(writer).wait();
    }
    // The first round trips of the write reach all nodes. The next one reaches only the witness.
    steps.write(writer).pass_rounds(writer, rounds);
    steps.partition_for_steps(&[writer, witness], 1).wait();
    // While the witness is cut off, the writer recovers in one step, and writes in the next.
    steps.partition_for_steps(&[witness], 2).lose_disk_briefly(writer).wait().write(writer).wait();
    for _ in 0..3 {
        steps.read_in_a_majority(witness).read_in_a_majority(writer);
    }
    steps.end()
}

/// Only one node hears the last round of a recovery, twice in a row. The third recovery succeeds without that node, and
/// then the two are needed together, for a request or for a third node's recovery. Finds nodes that take the current
/// incarnation for an old one forever.
pub fn interrupted_recoveries(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    let rounds = cases.next(&[0, 1]);
    let is_for_a_recovery = cases.next(&[false, true]);
    let mut steps = Steps::new(draw, 5, LONG_STEP_MS);
    let [victim, witness, third, absent] = steps.cluster.roles();
    steps.write(third).wait();
    recover_at_the_third_attempt(&mut steps, [victim, witness, absent], rounds);
    if is_for_a_recovery {
        steps
            .partition_for_steps(&[absent], 1)
            .lose_disk_briefly(third)
            .wait()
            .partition_for_steps(&[witness, absent], 1)
            .read(third)
            .wait();
    } else {
        steps.partition_for_steps(&[victim, witness, third], 2).write(witness).wait().read(victim).wait();
    }
    steps.end()
}

/// Takes `2 * rounds + 3` steps. One node is absent from the first two attempts, so that they need the witness.
pub(super) fn recover_at_the_third_attempt(steps: &mut Steps, [victim, witness, absent]: [NodeId; 3], rounds: u64) {
    for _ in 0..2 {
        steps.partition_for_steps(&[absent], rounds + 1).lose_disk_briefly(victim).pass_rounds(victim, rounds);
        steps.partition_for_steps(&[victim, witness], 1).wait();
    }
    steps.partition_for_steps(&[witness], 1).lose_disk_briefly(victim).wait();
}
