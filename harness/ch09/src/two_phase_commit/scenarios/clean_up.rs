//! Many transfers, and faults that get in the way of cleaning up the disks.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Entry;
use rand::RngExt;
use sim::When;
use sim::disk::Keep;

use super::values::with_extreme_amounts;
use super::{HEAL_MS, Schedule, any_branch, crash, first_branches, one_way, schedule, transfer, with_replay};
use crate::two_phase_commit::contract::MESSAGE_LIFE_MS;
use crate::two_phase_commit::world::{Ask, coordinator};

/// Draws the branch that the faults of a scenario hit. Half of the runs get extreme amounts.
pub fn at_a_branch(scenario: fn(&mut Draw, NodeId) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    with_extreme_amounts(move |draw| {
        let branch = any_branch(draw, 2);
        scenario(draw, branch)
    })
}

/// The given number of transfers over both branches, on four accounts in turn.
fn transfers(client: u16, count: u32, from_ms: u64, every_ms: u64) -> impl Iterator<Item = Entry<Ask>> {
    // Account 3 is frozen at one of the branches.
    let account = move |nth| [101, 102, 103, 3][nth as usize % 4] + 100 * u32::from(client);
    (0..count).map(move |nth| transfer(client, account(nth), from_ms + u64::from(nth) * every_ms, &first_branches(2)))
}

/// A branch does its part of some commits, and can't acknowledge them until no message about them is in flight.
/// More transfers follow.
pub fn late_acknowledgements(draw: &mut Draw, branch: NodeId) -> Schedule {
    let from_ms = 50 + draw.random.random_range(10..=12);
    let mute = one_way(branch, coordinator(), from_ms, from_ms + MESSAGE_LIFE_MS + 500);
    let transfers = transfers(0, 4, 50, 0).chain(transfers(1, 40, 100, 120));
    schedule(2, 6_000, transfers.chain([mute]).collect())
}

/// All transfers are refused. No later transfer cleans up the disk as a side effect.
pub fn all_refused(_: &mut Draw, _: NodeId) -> Schedule {
    schedule(2, 0, (1..=12).map(|nth| transfer(0, 3, 100 * nth, &first_branches(2))).collect())
}

/// All transfers come at once. A branch crashes while it remembers them, or is in doubt about all of them.
pub fn burst(draw: &mut Draw, branch: NodeId) -> Schedule {
    let restart = crash(branch, When::At(10_000 + draw.random.random_range(100..=1_900)), 100, Keep::Nothing);
    let absence = (draw.index % 2 == 1).then(|| crash(coordinator(), When::At(10_001), 2_000, Keep::Nothing));
    schedule(2, 12_000, transfers(0, 60, 10_000, 0).chain([restart]).chain(absence).collect())
}

/// A node crashes again and again in the middle of writing, each time or every few times.
pub fn torn_again_and_again(draw: &mut Draw, branch: NodeId) -> Schedule {
    // A coordinator decides as soon as it is back. A branch is not asked again until the wait for the last vote
    // is over.
    let (node, heal_ms) = if draw.index.is_multiple_of(2) { (branch, 6_000) } else { (coordinator(), 600) };
    let every = 1 + draw.index as u32 / 2 % 3;
    let torn = |nth| crash(node, When::BeforeSync(nth * every), 10, Keep::FirstThenTorn(0));
    schedule(2, heal_ms, transfers(0, 12, 50, heal_ms / 15).chain((1..=12).map(torn)).collect())
}

/// All transfers use one account. A branch hears the first ones again, and restarts after the last one.
pub fn one_account(_: &mut Draw, branch: NodeId) -> Schedule {
    let asks = (0..300).map(|nth| transfer(0, 101, 10_000 + 7 * nth, &first_branches(2)));
    let restart = crash(branch, When::At(12_200), 10, Keep::Nothing);
    with_replay(schedule(2, 12_300, asks.chain([restart]).collect()), branch)
}

/// A branch's votes are lost while transfers keep coming. It restarts after two bursts, whose accounts see only
/// an abort.
pub fn lost_votes(_: &mut Draw, branch: NodeId) -> Schedule {
    let at_ms = |nth: u64| if nth < 140 { 50 + nth / 70 * 20 } else { 100 + 7 * nth };
    let ask = |nth: u32| transfer(0, (1 << 31) + nth.min(140), at_ms(nth.into()), &first_branches(2));
    let faults = [one_way(branch, coordinator(), 0, 2_150), crash(branch, When::At(85), 1, Keep::Everything)];
    schedule(2, 2_150, (0..300).map(ask).chain(faults).collect())
}

/// A branch does not hear of the first commit. All other transfers go past it, and then every node restarts.
/// Before that, crashes interrupt the compaction of a short log and of a long log.
pub fn one_commit_stays(_: &mut Draw, _: NodeId) -> Schedule {
    let all = first_branches(3);
    let ask = |nth: u32| transfer(0, !400 + nth, 5 + 7 * u64::from(nth), &all[nth.min(1) as usize..][..2]);
    let times = || [When::Halfway(100), When::Halfway(1_700), When::At(2_900)];
    let crashes = (0..4).flat_map(|node| times().map(|when| crash(NodeId::new(node), when, 1, Keep::First(1))));
    let deaf = one_way(coordinator(), all[0], 6, HEAL_MS);
    schedule(3, HEAL_MS, (0..300).map(ask).chain([deaf]).chain(crashes).collect())
}
