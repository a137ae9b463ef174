//! Runs for the first stages. They have no restarts, and those for elections have no commands either.

use harness::exercise::Draw;
use harness::processes::{Act, Aimed, Entry, Loss, Schedule, Who};
use sim::disk::Keep;
use sim::{Fault, NodeId, Span, When};

use super::schedules::replication::{Network, slow_stray_logs, stray_logs_on};
use super::schedules::{FOR_GOOD_MS, ask, ask_leader, between, crash, lose, schedule, shuffled};
use crate::raft::contract::{APPLY_MS, ELECTION_MS};
use crate::raft::world::Consensus;

/// Only the faults of a run. It ends soon after the last of them.
fn without_commands(mut plan: Schedule<Consensus>) -> Schedule<Consensus> {
    plan.entries.retain(|entry| !matches!(entry, Entry::Aimed(Aimed { act: Act::Ask { .. }, .. })));
    plan.setup.end_ms = plan.setup.heal_ms + 500;
    plan
}

/// One leader is cut off and the next one is paused, while messages are lost, duplicated and reordered.
pub fn stray_votes(draw: &mut Draw) -> Schedule<Consensus> {
    without_commands(stray_logs_on(draw, Network::Bad))
}

/// A leader is cut off, and each election gets all the time that the contract allows.
pub fn slow_stray_votes(draw: &mut Draw) -> Schedule<Consensus> {
    without_commands(slow_stray_logs(draw))
}

/// Each of three nodes in turn is down from the start, so that none of them can be a leader by birth.
pub fn one_never_starts(draw: &mut Draw) -> Schedule<Consensus> {
    let node = NodeId::new(draw.index as usize % 3);
    let down = Fault::Crash { node, when: When::At(0), back_after_ms: None, keep: Keep::Nothing };
    schedule(3, ELECTION_MS + 500, vec![down.into()])
}

/// The leader crashes, and for a while no message arrives. So every node loses an election, and has to try again.
pub fn lost_elections(draw: &mut Draw) -> Schedule<Consensus> {
    let span = Span::new(between(draw, 700, 900), between(draw, 1_400, 1_800));
    let entries = vec![crash(span.from_ms, Who::Leader, FOR_GOOD_MS), Fault::Lossy { percent: 100, span }.into()];
    schedule(3, span.until_ms + ELECTION_MS + 700, entries)
}

/// Commands come only when even the slowest nodes have a leader.
pub fn slow_start(_: &mut Draw) -> Schedule<Consensus> {
    let at_ms = ELECTION_MS + 100;
    schedule(3, at_ms + 200 + APPLY_MS, vec![ask_leader(at_ms, 3, 60)])
}

/// Two nodes are apart from the others during the first election, so one may vote for a loser. Later every node is asked.
pub fn split_vote(draw: &mut Draw) -> Schedule<Consensus> {
    let side = shuffled(draw, 5)[..2].to_vec();
    let apart = Fault::Partition { side, span: Span::new(0, between(draw, 280, 320)) };
    schedule(5, 3_600, vec![apart.into(), ask(1_500, Who::Everybody, 1, 0), ask(3_500, Who::Everybody, 1, 0)])
}

/// Repeatedly, a leader that was cut off with one or many commands loses its term, and is elected again. It is asked for
/// another command while the old ones spread.
pub fn leader_wins_again(draw: &mut Draw) -> Schedule<Consensus> {
    let mut entries =
        vec![Fault::Jittery { up_to_ms: between(draw, 20, 40), span: Span::new(600, FOR_GOOD_MS) }.into()];
    for round in 0..3 {
        let from_ms = 700 + round * 1_200;
        entries.extend([
            lose(from_ms, Who::Leader, Loss::CutOff(0), 400),
            // Without this follower, no other node is elected meanwhile.
            lose(from_ms + 1, Who::Follower, Loss::Pause, 1_000),
            ask_leader(from_ms + 10, if draw.index % 4 == 3 && round == 0 { 100 } else { 1 }, 0),
            ask(from_ms + between(draw, 550, 650), Who::Everybody, 4, 130),
        ]);
    }
    schedule(3, 4_500, entries)
}
