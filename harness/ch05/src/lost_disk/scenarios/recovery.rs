//! Scenarios in which disks are lost while no request is open. They test from whom a node recovers, and how soon.

use harness::exercise::Draw;
use rand::RngExt;
use sim::disk::Keep;
use sim::{Pick, When};

use super::steps::{DOWN_MS, LONG_STEP_MS, Schedule, Steps};

/// After one or two writes, every disk is lost in turn. Then the nodes read and write. Finds nodes that carry on with
/// an empty disk, copy the value without its timestamp, or never serve again.
pub fn every_disk_in_turn(draw: &mut Draw) -> Schedule {
    let size = draw.case(&[3, 4, 5]);
    let mut steps = Steps::new(draw, size, LONG_STEP_MS);
    for _ in 0..steps.cluster.random.random_range(1..=2) {
        let writer = steps.cluster.any_node();
        steps.write(writer).wait();
    }
    for node in steps.cluster.nodes.clone() {
        steps.lose_disk_briefly(node).wait();
    }
    let [first, second, third] = steps.cluster.roles();
    steps.read(first).wait().write(second).wait().read(third).wait();
    steps.end()
}

/// What happens to a node that has lost the last write with its disk.
#[derive(Clone, Copy)]
pub enum Then {
    /// It reaches only the nodes that have missed the write, for this many steps.
    CutOff(u64),
    /// The same for one step, and all messages arrive twice.
    Duplicates,
    /// The same for one step, and then it restarts.
    RestartsEarly,
    /// It reaches all nodes.
    Recovers,
    /// It reaches all nodes, and crashes between two writes to its disk.
    CrashesHalfway,
    /// It reaches all nodes, and restarts after its recovery.
    RestartsLate,
}

/// A write reaches only a smallest majority, and one of these nodes loses its disk. In the end that node forms a
/// majority with those that have missed the write. Finds nodes that serve too early, or recover an old value.
pub fn missed_write(draw: &mut Draw, sequels: &[Then]) -> Schedule {
    let mut cases = draw.cases();
    let then = cases.next(sequels);
    let size = cases.next(&[3, 5]);
    let mut steps = Steps::new(draw, size, LONG_STEP_MS);
    let [victim] = steps.cluster.roles();
    let (majority, mut behind) = steps.cluster.majority_with(victim);
    let writer = steps.cluster.random.pick(&majority);
    if steps.cluster.random.random_bool(0.5) {
        steps.write(behind[0]).wait();
    }
    steps.partition_for_steps(&behind, 1).write(writer).wait().lose_disk_briefly(victim);
    behind.push(victim);
    match then {
        Then::CutOff(length) => steps.partition_for_steps(&behind, length).now_ms += (length - 1) * LONG_STEP_MS,
        Then::Duplicates => steps.partition_for_steps(&behind, 1).now().duplicate_messages_for(100, 4 * LONG_STEP_MS),
        Then::RestartsEarly => _ = steps.partition_for_steps(&behind, 2).wait().crash_briefly(victim),
        Then::Recovers | Then::RestartsLate => {}
        Then::CrashesHalfway => {
            let keep = steps.cluster.random.pick(&[Keep::Nothing, Keep::First(1), Keep::First(2)]);
            let when = When::Halfway(steps.now_ms + DOWN_MS + 1);
            steps.cluster.timeline.at_ms(0).keeping(keep).crash_when(victim, when, Some(DOWN_MS));
        }
    }
    steps.wait().partition_for_steps(&behind, 2);
    if matches!(then, Then::RestartsLate) {
        steps.crash_briefly(victim);
    }
    behind.rotate_right(steps.cluster.random.random_range(0..=1));
    // In the last step all nodes are connected, so that requests can finish while messages are still duplicated.
    steps.read(behind[0]).wait().read(victim).wait().wait();
    steps.end()
}

/// Several nodes of a write's majority lose their disks at once, or all nodes do. Those that still have the value are
/// cut off. Finds nodes that help each other to recover nothing.
pub fn several_disks(draw: &mut Draw) -> Schedule {
    let (size, losses) = draw.case(&[(5, 2), (3, 2), (4, 2), (5, 3), (3, 3), (5, 5)]);
    let mut steps = Steps::new(draw, size, LONG_STEP_MS);
    let [victim] = steps.cluster.roles();
    let (majority, behind) = steps.cluster.majority_with(victim);
    steps.partition_for_steps(&behind, 1).write(majority[1]).wait();
    for node in majority.iter().chain(&behind).take(losses) {
        steps.lose_disk_briefly(*node);
    }
    if losses < majority.len() {
        steps.partition_for_steps(&majority[losses..], 2);
    }
    steps.wait().read(victim).read(behind[0]).wait();
    steps.end()
}

/// A node's first attempts to recover may be lost, and one of five nodes is down. Right after its deadline the node is
/// needed for the next recovery, and then for a majority. Finds recoveries that are slow, are not retried, wait for all
/// nodes, or drop requests.
pub fn needed_again(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    let size = cases.next(&[3, 5, 4]);
    let outage_ms = cases.next(&[0, 300, 5_000]);
    let mut steps = Steps::new(draw, size, LONG_STEP_MS);
    let [first, second, third] = steps.cluster.roles();
    steps.write(third).wait();
    if let Some(&fifth) = steps.cluster.nodes.get(4) {
        steps.now().crash(fifth);
    }
    steps.lose_disk_briefly(first);
    if outage_ms > 0 {
        let percent = steps.cluster.random.pick(&[70, 100]);
        steps.now().lose_messages_for(percent, outage_ms);
        steps.now_ms += outage_ms;
    }
    steps.wait().lose_disk_briefly(second).read(second).write(second).wait();
    steps.now().crash(third);
    steps.write(first).wait().read(second).wait();
    steps.end()
}

/// A node recovers, and then all nodes restart. Only a smallest majority with that node is connected. Finds nodes that
/// recover again after each restart.
pub fn power_failure(draw: &mut Draw) -> Schedule {
    let size = draw.case(&[3, 5, 4]);
    let mut steps = Steps::new(draw, size, LONG_STEP_MS);
    let [victim, writer] = steps.cluster.roles();
    steps.write(writer).wait().lose_disk_briefly(victim).wait();
    for node in steps.cluster.nodes.clone() {
        steps.crash_briefly(node);
    }
    steps.read_in_a_majority(victim);
    steps.end()
}
