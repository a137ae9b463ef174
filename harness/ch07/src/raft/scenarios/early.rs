//! Raft scenarios for the first stages of the exercise. Their logs are short, and only the last one has restarts.
//!
//! Times are in milliseconds: `clients_at(700).submit(3)` sends three commands to the node that leads at 700 ms.

use harness::exercise::Draw;
use harness::processes::{Act, Aimed, Entry, Schedule, Who};
use harness::simulation::at;

use super::schedules::replication::{Network, slow_stray_logs, stray_logs_on};
use super::schedules::{PERMANENT_MS, between, clients_at, cluster_of, n, shuffled, three_or_five};
use crate::raft::contract::{APPLY_MS, ELECTION_MS};
use crate::raft::world::Consensus;

/// Only the faults of a run. It ends soon after the last of them.
fn without_commands(mut schedule: Schedule<Consensus>) -> Schedule<Consensus> {
    schedule.entries.retain(|entry| !matches!(entry, Entry::Aimed(Aimed { act: Act::Ask { .. }, .. })));
    schedule.setup.end_ms = schedule.setup.heal_ms + 500;
    schedule
}

/// One leader is cut off and the next one is paused, while messages are lost, duplicated and reordered.
///
/// It looks for votes that are counted twice or in the wrong term, and for two votes in one term.
pub fn stray_votes(draw: &mut Draw) -> Schedule<Consensus> {
    without_commands(stray_logs_on(draw, Network::Bad))
}

/// A leader is cut off, and each election gets all the time that the contract allows.
///
/// It looks for the same mistakes as [`stray_votes`], in nodes with long election timeouts.
pub fn slow_stray_votes(draw: &mut Draw) -> Schedule<Consensus> {
    without_commands(slow_stray_logs(draw))
}

/// Each of three nodes in turn is down from the start. It looks for code in which only one fixed node can lead.
pub fn one_never_starts(draw: &mut Draw) -> Schedule<Consensus> {
    let node = draw.case(&[n(1), n(2), n(3)]);
    let down = at(0).crash(node);
    cluster_of(3).run_until(ELECTION_MS + 500, vec![down])
}

/// One of three nodes is down from the start, so the other two need each other's votes. In the first runs, no message
/// arrives at first, which shows whether the timeouts of a node vary.
///
/// It looks for a timeout that is drawn only once. Two nodes that draw the same one then split the vote forever. It
/// also looks for timeouts that are so long that a split vote misses the deadline.
pub fn tie(draw: &mut Draw) -> Schedule<Consensus> {
    let mut entries = vec![at(0).crash(draw.case(&[n(1), n(2), n(3)]))];
    let loss_ms = if draw.index < 3 { 2 * ELECTION_MS } else { 0 };
    entries.extend((loss_ms > 0).then(|| at(0).lose_messages_for(100, loss_ms)));
    let mut schedule = cluster_of(3).run_until(loss_ms + ELECTION_MS, entries);
    // With the slowest messages, timeouts that differ a little collide for longest.
    schedule.setup.latency_us.0 = schedule.setup.latency_us.1;
    schedule
}

/// The leader crashes, and for a while no message arrives. So every node loses an election, and has to try again.
///
/// It looks for a candidate that waits forever if it is not elected.
pub fn lost_elections(draw: &mut Draw) -> Schedule<Consensus> {
    let from_ms = between(draw, 700, 900);
    let until_ms = between(draw, 1_400, 1_800);
    let entries =
        vec![at(from_ms).crash_for(Who::Leader, PERMANENT_MS), at(from_ms).lose_messages_for(100, until_ms - from_ms)];
    cluster_of(3).run_until(until_ms + ELECTION_MS + 700, entries)
}

/// Two leaders in a row are cut off. The third node tells one of them of a later term, and then crashes permanently. So
/// only former leaders are left, and there may be no heartbeat or vote request that would start their election timers.
///
/// It looks for a leader that steps down and never starts an election again.
pub fn only_former_leaders_remain(draw: &mut Draw) -> Schedule<Consensus> {
    // Each election gets all the time that it may take, so that no fault has to wait for a leader.
    const FIRST_LOST_MS: u64 = ELECTION_MS + 100;
    const SECOND_LOST_MS: u64 = 2 * FIRST_LOST_MS;
    let third = shuffled(draw, 3)[0];
    // By then the third node has entered a later term, in the longer case even with a long timeout.
    let second_back_ms = SECOND_LOST_MS + draw.case(&[500, 500, 500, 1_500]);
    // That is time for a heartbeat and its reply, but seldom for another election.
    let crash_ms = second_back_ms + between(draw, 50, 80);
    let first_back_ms = crash_ms + 50;
    let entries = vec![
        // This keeps it from being the first leader.
        at(0).block_outgoing_for(third, FIRST_LOST_MS),
        at(FIRST_LOST_MS).isolate_for(Who::Leader, first_back_ms - FIRST_LOST_MS),
        at(SECOND_LOST_MS).isolate_for(Who::Leader, second_back_ms - SECOND_LOST_MS),
        at(crash_ms).crash(third),
    ];
    cluster_of(3).run_until(first_back_ms + ELECTION_MS + 100, entries)
}

/// Commands come only when even the slowest nodes have a leader.
///
/// It looks for a leader that does not replicate or commit a command.
pub fn slow_start(_: &mut Draw) -> Schedule<Consensus> {
    let at_ms = ELECTION_MS + 100;
    cluster_of(3).run_until(at_ms + 200 + APPLY_MS, vec![clients_at(at_ms).every_ms(60).submit(3)])
}

/// Two nodes are apart from the others during the first election, so one may vote for a loser. Later every node is asked.
///
/// It looks for a follower that names the candidate for which it voted as the leader.
pub fn split_vote(draw: &mut Draw) -> Schedule<Consensus> {
    let side = shuffled(draw, 5)[..2].to_vec();
    // The partition ends at about the longest advised election timeout, when both sides have had a candidate.
    let apart = at(0).partition_for(&side, between(draw, 280, 320));
    cluster_of(5).run_until(
        3_600,
        vec![apart, clients_at(1_500).submit_to(Who::Everybody, 1), clients_at(3_500).submit_to(Who::Everybody, 1)],
    )
}

/// Repeatedly, a leader that was cut off with one or many commands loses its term, and is elected again. It is asked for
/// another command while the old ones spread.
///
/// It looks for a leader that commits an entry of an old term by counting replicas (figure 8 of the Raft paper).
pub fn leader_wins_again(draw: &mut Draw) -> Schedule<Consensus> {
    // A leader that sends batches needs several for 100 commands, so old entries reach a majority before a new one.
    let first_backlog = draw.case(&[1, 1, 1, 100]);
    let mut entries = vec![at(600).reorder_messages_for(between(draw, 20, 40), PERMANENT_MS - 600)];
    for round in 0..3 {
        let from_ms = 700 + round * 1_200;
        entries.extend([
            at(from_ms).isolate_for(Who::Leader, 400),
            // Without this follower, no other node is elected meanwhile.
            at(from_ms + 1).pause_for(Who::Follower, 1_000),
            clients_at(from_ms + 10).submit(if round == 0 { first_backlog } else { 1 }),
            clients_at(from_ms + between(draw, 550, 650)).every_ms(130).submit_to(Who::Everybody, 4),
        ]);
    }
    cluster_of(3).run_until(4_500, entries)
}

/// A leader is cut off with some commands, and returns to a successor that has had none. So its stale entries are still
/// there, behind all that the heartbeats compare. Then commands come while every message is slow.
///
/// It looks for a follower that acknowledges or commits more of its log than a message has confirmed.
pub fn surviving_stale_entries(draw: &mut Draw) -> Schedule<Consensus> {
    let nodes = three_or_five(draw);
    let back_ms = between(draw, 1_800, 2_000);
    // The return may cause an election, which is over by then.
    let slow_from_ms = back_ms + 800;
    // More than the interval between heartbeats, so that an answer is always in flight.
    let delay_ms = between(draw, 55, 80);
    let mut entries = vec![
        clients_at(700).submit(1),
        at(800).isolate_with_others_for(Who::Leader, nodes / 2 - 1, back_ms - 800),
        clients_at(820).submit(between(draw, 2, 6)),
        clients_at(slow_from_ms + 200).every_ms(30).submit(2),
    ];
    entries.extend((1..=nodes).map(|node| at(slow_from_ms).delay_incoming_for(Who::Node(n(node)), delay_ms, 400)));
    cluster_of(nodes).run_until(slow_from_ms + 700, entries)
}

/// A node is away while the logs diverge, and returns when another is lost permanently. What is left is a bare majority,
/// in which only some nodes can win.
///
/// It looks for two nodes that refuse each other their votes, and for a node that never runs for election again.
pub fn bare_majority(draw: &mut Draw) -> Schedule<Consensus> {
    let mut cases = draw.cases();
    let away = cases.next(&[Who::Leader, Who::Follower]);
    let lost = cases.next(&[Who::Leader, Who::Follower]);
    let restarts = cases.next(&[false, true]);
    let nodes = cases.next(&[3, 5]);
    let back_ms = between(draw, 1_700, 2_000);
    // The last node, so that the role of the follower that is lost later does not fall on it.
    let away = if matches!(away, Who::Follower) { Who::Node(n(nodes)) } else { away };
    let mut entries = vec![
        clients_at(700).submit(1),
        at(800).isolate_for(away, back_ms - 800),
        // They reach nobody if it is the leader that is away.
        clients_at(810).submit(between(draw, 4, 8)),
        clients_at(1_500).submit(1),
        at(back_ms).crash_for(lost, PERMANENT_MS),
    ];
    entries.extend(restarts.then(|| at(830).crash_for(away, back_ms - 830)));
    entries.extend((nodes == 5).then(|| at(0).crash(n(1))));
    cluster_of(nodes).run_until(back_ms + ELECTION_MS + 100, entries)
}
