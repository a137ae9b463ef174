//! Scenarios with five nodes, in which a node acknowledges a value and forgets it while that round is still open.
//! Michael et al. (DISC 2017) call the result an unstable quorum.
//!
//! The *coordinator* does the round, and the *victim* forgets. The *helper* takes part in the victim's recovery, and
//! later gives the round its third acknowledgement. The other two nodes never get the value.

use harness::exercise::Draw;
use harness::processes::variety::BACK_MS;
use rand::RngExt;
use sim::Pick;

use super::incarnations::recover_at_the_third_attempt;
use super::steps::{LONG_STEP_MS, MEDIUM_STEP_MS, SHORT_STEP_MS, STEPS_MS, Schedule, Steps};
use crate::lost_disk::contract::MAX_LOST_DISKS;

/// How a run differs from the plainest one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Twist {
    Plain,
    /// The victim's acknowledgement arrives after the helper's.
    LateAcknowledgement,
    /// The round is the write-back of a read.
    WriteBack,
    /// The victim has lost disks before, and its wall clock jumps back.
    EarlierLosses,
    /// The same, with as many losses as the contract allows.
    MostLosses,
    /// Only the coordinator has heard of two interrupted recoveries of the victim, whose numbers may be used again.
    InterruptedRecoveries,
    /// After the victim's recovery, the helper loses its disk too.
    HelperLosesDisk,
    /// The same, and the round reaches the helper before it has recovered.
    HelperIsRecovering,
    /// After the victim's recovery, the helper gets the messages of an earlier one.
    OldRecoveryArrives,
    /// After the victim's recovery, the helper restarts.
    HelperRestarts,
}

/// How many rounds come before the one that spreads a value, with their weights. Nearly all designs have one.
const EARLIER_ROUNDS: [(u32, u64); 2] = [(5, 1), (1, 2)];

/// The victim recovers from the three nodes that lack the value. Then the round ends, and a read misses both nodes that
/// have the value. Finds coordinators that still count the victim.
pub fn acknowledgement(draw: &mut Draw, twists: &[Twist]) -> Schedule {
    let mut cases = draw.cases();
    let twist = cases.next(twists);
    let step_ms = cases.next(&STEPS_MS);
    let has_stopped_clocks = cases.next(&[false, true]);
    let mut steps = Steps::new(draw, 5, step_ms);
    let [coordinator, victim, helper, fourth, fifth] = steps.cluster.roles();
    if has_stopped_clocks {
        steps.freeze_clocks();
    }
    begin_round(&mut steps, twist);
    let recovery_steps =
        if matches!(twist, Twist::HelperLosesDisk | Twist::HelperRestarts | Twist::OldRecoveryArrives) { 2 } else { 1 };
    if step_ms == SHORT_STEP_MS {
        // No retry comes in time, so the helper gets the first message late.
        steps.now().block_for(&[coordinator], &[fourth, fifth], step_ms);
        steps.now().delay_link_for(coordinator, helper, (1 + recovery_steps) * step_ms, step_ms);
        steps.now().block_for(&[victim], &[helper, fourth, fifth], step_ms);
    } else {
        steps.partition_for_steps(&[coordinator, victim], 1);
    }
    if twist == Twist::LateAcknowledgement {
        // The end of the previous delay on this link would also end one that begins at the same time.
        steps.cluster.timeline.at_ms(steps.now_ms + 1).delay_link_for(victim, coordinator, 3 * step_ms, step_ms);
    }
    steps.wait().partition_for_steps(&[coordinator], recovery_steps).lose_disk_briefly(victim).wait();
    match twist {
        Twist::HelperLosesDisk => _ = steps.lose_disk_briefly(helper).wait(),
        Twist::HelperRestarts => _ = steps.crash_briefly(helper).wait(),
        Twist::HelperIsRecovering => _ = steps.lose_disk_briefly(helper),
        Twist::OldRecoveryArrives => _ = steps.wait(),
        _ => {}
    }
    steps.partition_for_steps(&[coordinator, helper], 3).wait().wait().read(fourth).wait();
    // The round must end once the victim can be asked again.
    steps.partition_for_steps(&[fourth, fifth], 1).read(victim).wait();
    steps.end()
}

/// Goes on to the step in which the coordinator begins to spread a value.
fn begin_round(steps: &mut Steps, twist: Twist) {
    let [coordinator, victim, others @ ..] = steps.cluster.roles::<5>();
    if twist == Twist::InterruptedRecoveries {
        // The first round of the write stays open meanwhile, so that it does not spread what the coordinator hears.
        let attempts_ms = 5 * steps.step_ms;
        steps.write(coordinator).delay_incoming_by_steps(coordinator, 6).wait();
        steps.now().block_for(&[coordinator], &others, attempts_ms);
        return recover_at_the_third_attempt(steps, [victim, coordinator, others[0]], 1);
    }
    let rounds = steps.cluster.random.weighted(&EARLIER_ROUNDS);
    let earlier_losses = match twist {
        Twist::EarlierLosses => steps.cluster.random.random_range(1..=3),
        Twist::MostLosses => MAX_LOST_DISKS - 1,
        _ => 0,
    };
    for _ in 0..earlier_losses {
        steps.lose_disk_briefly(victim).wait();
    }
    if earlier_losses > 0 {
        steps.now().jump_clock(victim, BACK_MS);
    }
    if twist == Twist::OldRecoveryArrives {
        let step_ms = steps.step_ms;
        steps.now().delay_link_for(victim, others[0], (rounds + 3) * step_ms, step_ms);
        steps.lose_disk_briefly(victim).wait();
    }
    if twist == Twist::WriteBack {
        // The victim's own write reaches only the coordinator, until the victim loses its disk.
        let blocked_ms = (rounds + 2) * steps.step_ms;
        steps.write(victim).pass_rounds(victim, rounds).now().block_for(&[victim], &others, blocked_ms);
        steps.wait().read(coordinator);
    } else {
        steps.write(coordinator);
    }
    steps.pass_rounds(coordinator, rounds);
}

/// The helper answers the victim's recovery, loses its own disk, and recovers before the others have heard of the
/// victim's. Finds recoveries that count an answer which its sender has forgotten.
pub fn answer_to_a_recovery(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    let step_ms = cases.next(&[MEDIUM_STEP_MS, LONG_STEP_MS]);
    let rounds = cases.next(&[0, 1]);
    let mut steps = Steps::new(draw, 5, step_ms);
    let [coordinator, victim, helper, fourth, fifth] = steps.cluster.roles();
    begin_round(&mut steps, Twist::Plain);
    steps.partition_for_steps(&[coordinator, victim], 1).wait();
    steps.partition_for_steps(&[coordinator], rounds + 1).lose_disk_briefly(victim).pass_rounds(victim, rounds);
    steps.partition_for_steps(&[victim, helper], 1).wait();
    steps.now().block_for(&[coordinator], &[fourth, fifth], step_ms);
    steps.partition_for_steps(&[victim], 1).lose_disk_briefly(helper).wait();
    steps.partition_for_steps(&[coordinator, helper], 2).wait().read(victim).wait();
    steps.end()
}
