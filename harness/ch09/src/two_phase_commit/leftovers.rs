//! Schedules in which a restart meets what earlier transfers have left: messages in flight, or a backlog.

use harness::NodeId;
use harness::exercise::Draw;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Pick, When};

use super::contract::{coordinator, frozen};
use super::schedules::{MOST_BRANCHES, Schedule, crash, first, one_way, schedule, transfer};

/// The coordinator restarts between two transfers, and a branch may restart too. All messages about the first transfer
/// arrive again while the second waits for a vote, or for acknowledgements. The first may have been refused.
pub fn echoes(Draw { index, random }: &mut Draw) -> Schedule {
    let (all, [one, other]) = (first(2), random.pick(&[[1, 2], [2, 1]]).map(NodeId::new));
    let account = if *index & 1 == 0 { 101 } else { frozen(one)[1] };
    let mut entries = vec![transfer(0, account, 100, &all), transfer(0, 102, 1_500, &all)];
    let restarts = [coordinator(), other].into_iter().take(if *index & 4 == 0 { 1 } else { 2 });
    entries.extend(restarts.map(|node| crash(node, When::At(1_400), 10, Keep::Nothing)));
    entries.push(one_way(coordinator(), one, if *index & 2 == 0 { 1_500 } else { 1_501 }, 3_000));
    entries.push(one_way(coordinator(), other, 1_501, 1_800));
    for (from, to) in all.iter().flat_map(|&branch| [(coordinator(), branch), (branch, coordinator())]) {
        entries.extend((1..=3).map(|nth| Fault::Duplicate { from, to, nth, after_ms: 1_440 }.into()));
    }
    schedule(2, 3_000, entries)
}

/// Of 300 transfers, one branch hears only the requests to vote, and the other can send only its votes. Then each node
/// crashes in the middle of a larger write, if it makes one, and restarts once more with the whole backlog.
pub fn backlog() -> Schedule {
    let (all, at_ms, heal_ms) = (first(2), |burst: u64| 50 + 340 * burst, 2_800);
    let mut entries: Vec<_> = (0..300).map(|nth| transfer(0, 101, at_ms(nth / 50), &all)).collect();
    for burst in 0..6 {
        let until_ms = if burst < 5 { at_ms(burst + 1) } else { heal_ms };
        entries.push(one_way(coordinator(), all[0], at_ms(burst) + 1, until_ms));
        entries.push(one_way(all[1], coordinator(), at_ms(burst) + 11, until_ms));
    }
    for (node, from_ms) in [(all[0], at_ms(5)), (all[1], at_ms(5)), (coordinator(), at_ms(5) + 30)] {
        entries.push(crash(node, When::Halfway(from_ms), 1, Keep::First(1)));
        entries.push(crash(node, When::At(heal_ms - 20), 10, Keep::Nothing));
    }
    schedule(2, heal_ms, entries)
}

/// The coordinator crashes after each of four bursts, and a branch can't ask about them. Then that branch restarts.
/// A fifth burst comes just after the last fault, while the branch is still in doubt.
pub fn piled_doubts(branch: NodeId) -> Schedule {
    let asks = (0..280).map(|nth| transfer(0, 101, 50 + 505 * (nth / 66), &first(2)));
    let restarts = [51, 556, 1_061, 1_566].map(|at_ms| crash(coordinator(), When::At(at_ms), 10, Keep::Nothing));
    let faults = [one_way(branch, coordinator(), 0, 2_010), crash(branch, When::At(1_990), 10, Keep::Nothing)];
    schedule(2, 2_010, asks.chain(restarts).chain(faults).collect())
}

/// All 600 postings are open at once. The last branch hears only the requests to vote, and the coordinator restarts.
pub fn wide_backlog(draw: &mut Draw) -> Schedule {
    let mut all = first(MOST_BRANCHES);
    let faults =
        [one_way(coordinator(), all[all.len() - 1], 6, 400), crash(coordinator(), When::At(26), 10, Keep::Nothing)];
    all.shuffle(&mut draw.random);
    schedule(all.len(), 400, (0..30).map(|nth| transfer(0, 101 + nth, 5, &all)).chain(faults).collect())
}
