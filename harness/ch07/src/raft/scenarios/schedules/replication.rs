//! Schedules about commands: they spread, logs diverge, and logs are repaired.
//!
//! Times are in milliseconds: `clients_at(700).submit(3)` sends three commands to the node that leads at 700 ms.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{Loss, Who};
use harness::simulation::{at, message};
use rand::RngExt;
use sim::disk::Keep;
use sim::swarm::Kind;

use super::{
    ELECTION_MS, Entry, MEND_MS, NARROW_FROM_MS, PERMANENT_MS, Schedule, between, clients_at, cluster_of, fault_at,
    first_leads, is_first_pair, n, shuffled, swarm, three_or_five,
};
use crate::raft::contract::{MAX_MISSED, NARROW_BYTES_PER_S};

/// Whether the network adds faults of its own to those that a schedule aims at nodes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Network {
    /// It adds none.
    Good,
    /// It loses messages, or also duplicates and reorders them.
    Bad,
}

impl Network {
    /// The first two runs of a scenario have a good network, so that a simple bug gets a short counterexample.
    fn in_turn(draw: &Draw) -> Self {
        if is_first_pair(draw) { Network::Good } else { Network::Bad }
    }
}

/// A few commands, first on a good network and then on a bad one.
///
/// It looks for a leader that does not replicate, commit or resend an entry.
pub fn few_commands(draw: &mut Draw) -> Schedule {
    few_commands_on(draw, three_or_five(draw), Network::in_turn(draw))
}

/// A few commands. On a bad network, each link among the first three nodes loses a single message.
///
/// It looks for a leader that does not replicate, commit or resend an entry.
pub fn few_commands_on(draw: &mut Draw, nodes: usize, network: Network) -> Schedule {
    let mut entries = vec![clients_at(1_000).every_ms(60).submit(6)];
    if network == Network::Bad {
        for (from, to) in [(1, 2), (2, 1), (1, 3), (3, 1), (2, 3), (3, 2)] {
            // With a heartbeat every 50 ms, these are about the messages that are sent while the commands come.
            entries.push(at(0).lose(message(n(from), n(to), draw.random.random_range(14..30))));
        }
    }
    cluster_of(nodes).run_until(2_500, entries)
}

/// Every node is asked for commands while the cluster is stable.
///
/// It looks for a follower that accepts a command, or does not name the leader.
pub fn everybody_asked(draw: &mut Draw) -> Schedule {
    cluster_of(three_or_five(draw)).run_until(4_000, vec![clients_at(1_500).every_ms(40).submit_to(Who::Everybody, 2)])
}

/// Every node is asked for commands when the leader has just been lost, and again later. At first no node needs to know
/// the new leader. Later every node does.
///
/// It looks for a node that drops a command silently while it knows no leader, or keeps naming the old one.
pub fn everybody_asked_after_a_loss(draw: &mut Draw) -> Schedule {
    let loss = draw.case(&[Loss::CutOff(0), Loss::Crash(Keep::Nothing)]);
    let entries = vec![
        clients_at(1_100).every_ms(9).submit_to(Who::Everybody, 40),
        clients_at(3_500).every_ms(40).submit_to(Who::Everybody, 2),
        fault_at(1_000, Who::Leader, loss, PERMANENT_MS),
    ];
    cluster_of(three_or_five(draw)).run_until(4_000, entries)
}

/// [Logs diverge](stray_logs_on), first on a good network and then on a bad one.
///
/// It looks for a follower that keeps conflicting entries, or drops matching ones.
pub fn stray_logs(draw: &mut Draw) -> Schedule {
    stray_logs_on(draw, Network::in_turn(draw))
}

/// A leader is cut off and accepts commands, while the others continue under one leader and then another. Later,
/// messages are reordered or duplicated, or wait for a paused leader that does not know what has happened meanwhile.
///
/// It looks for mistakes in the consistency check, in truncation, and in the handling of stale messages.
pub fn stray_logs_on(draw: &mut Draw, network: Network) -> Schedule {
    let nodes = three_or_five(draw);
    let mut entries = vec![
        clients_at(700).submit(1),
        at(800).isolate_for(Who::Leader, between(draw, 1_100, 1_200)),
        clients_at(820).submit(between(draw, 2, 6)),
        clients_at(1_400).submit(between(draw, 1, 5)),
        at(1_600).pause_for(Who::Leader, between(draw, 400, 500)),
    ];
    if network == Network::Bad {
        entries.push(at(0).reorder_messages_for(between(draw, 10, 80), 2_200));
        entries.push(at(0).duplicate_messages_for(50, 2_200));
        entries.extend(swarm(draw, nodes, &[Kind::Loss, Kind::Partition], 2_200));
        // A message from one term arrives again two terms later.
        for _ in 0..6 {
            let from = draw.random.random_range(0..nodes);
            let to = (from + draw.random.random_range(1..nodes)) % nodes;
            let nth = draw.random.random_range(8..30);
            let after_ms = between(draw, 600, 1_600);
            entries.push(at(0).duplicate(message(NodeId::new(from), NodeId::new(to), nth), after_ms));
        }
    }
    cluster_of(nodes).heal_at(2_300, entries)
}

/// Like [`stray_logs`], but each election gets all the time that the contract allows.
///
/// It looks for the same mistakes, in nodes with long election timeouts.
pub fn slow_stray_logs(draw: &mut Draw) -> Schedule {
    let cut_ms = ELECTION_MS + 500;
    let disorder_from_ms = cut_ms + ELECTION_MS;
    let disorder_ms = 600;
    let entries = vec![
        clients_at(ELECTION_MS).submit(1),
        at(cut_ms).isolate_for(Who::Leader, ELECTION_MS + disorder_ms),
        clients_at(cut_ms + 20).submit(between(draw, 2, 6)),
        clients_at(disorder_from_ms).every_ms(20).submit(10),
        at(disorder_from_ms).reorder_messages_for(80, disorder_ms),
        at(disorder_from_ms).duplicate_messages_for(50, disorder_ms),
    ];
    cluster_of(3).heal_at(disorder_from_ms + disorder_ms + 100, entries)
}

/// A node that led two terms ago, with only one follower, leads again, and receives that follower's old messages. The
/// follower has missed everything in between, and still holds stale entries.
///
/// It looks for a leader that counts acknowledgements from its earlier term.
pub fn second_reign(draw: &mut Draw) -> Schedule {
    let order = shuffled(draw, 5);
    let first_leader = order[0];
    let follower = order[1];
    let others = &order[3..];
    let mut entries = vec![
        clients_at(700).submit(1),
        at(800).partition_for(&[first_leader, follower], 700),
        clients_at(820).submit(5),
        clients_at(1_400).submit(2),
        at(1_490).isolate_for(follower, 810),
        clients_at(2_110).submit(8),
    ];
    entries.extend(first_leads(&order));
    // All others restart, which gives the first leader a head start in the next election.
    entries.extend(order[1..].iter().map(|node| at(1_700).crash_for(*node, 140)));
    // Without these two, the last commands reach no majority unless the follower's old answers are counted.
    entries.extend(others.iter().map(|node| at(2_080).crash_for(*node, 320)));
    for (from, to) in [(follower, first_leader), (first_leader, follower)] {
        for nth in (12..36).step_by(2) {
            let after_ms = between(draw, 900, 1_300);
            entries.push(at(0).duplicate(message(from, to, nth), after_ms));
        }
    }
    cluster_of(5).heal_at(2_400, entries)
}

/// Repeatedly, a leader that was cut off with one or many commands restarts, and is elected again. It is asked for
/// another command while the old ones spread.
///
/// It looks for a leader that commits an entry of an old term by counting replicas (figure 8 of the Raft paper).
pub fn leader_restarts_and_wins_again(draw: &mut Draw) -> Schedule {
    let mut entries = vec![at(600).reorder_messages_for(between(draw, 20, 40), PERMANENT_MS - 600)];
    for round in 0..3 {
        let from_ms = 700 + round * 1_200;
        entries.extend([
            at(from_ms).isolate_for(Who::Leader, 400),
            // Without this follower, no other node is elected meanwhile.
            at(from_ms + 1).crash_for(Who::Follower, 1_000),
            clients_at(from_ms + 10).submit(if draw.random.random_bool(0.3) { 100 } else { 1 }),
            at(from_ms + 390).crash_for(Who::Leader, 30),
            // At some time after the election, whenever that is.
            clients_at(from_ms + between(draw, 550, 650)).every_ms(130).submit_to(Who::Everybody, 4),
        ]);
    }
    cluster_of(3).run_until(4_500, entries)
}

/// A long log is replaced by another one.
///
/// It looks for a repair that goes back by only one entry in each round trip.
pub fn long_conflict(draw: &mut Draw) -> Schedule {
    leader_misses_most(draw, clients_at(820).submit(MAX_MISSED))
}

/// There is nothing to replace, and entries are only missing. With the 110 that all nodes have, the log grows to 260
/// commands, which is more than a byte can count.
///
/// It looks for a leader that finds the end of a short log, or fills it, too slowly.
pub fn long_gap(draw: &mut Draw) -> Schedule {
    leader_misses_most(draw, clients_at(700).submit(110))
}

/// The first leader gets these `requests`. It is cut off at 800 ms, and misses as many commands as the contract allows.
fn leader_misses_most(draw: &mut Draw, requests: Entry) -> Schedule {
    let for_ms = between(draw, 3_000, 3_100);
    let entries = vec![
        at(800).isolate_for(Who::Leader, for_ms),
        requests,
        clients_at(1_500).submit(MAX_MISSED),
        // The next leader does not know how long the others' logs are.
        at(3_200).crash_for(Who::Leader, 100),
        // Code that sends something with each command gets few chances to do so.
        clients_at(800 + for_ms).every_ms(700).submit(2),
    ];
    cluster_of(3).run_until(800 + for_ms + 2 * MEND_MS, entries)
}

/// A long log, and links that carry few bytes a second. In every other run the log is too long for them even at one
/// byte per entry.
///
/// It looks for a leader that keeps sending entries that a follower already has.
pub fn narrow_links(draw: &mut Draw) -> Schedule {
    let commands = draw.case(&[150, 300]);
    let narrow =
        |number| at(NARROW_FROM_MS).limit_bandwidth_for(n(number), NARROW_BYTES_PER_S, PERMANENT_MS - NARROW_FROM_MS);
    let entries = [clients_at(700).submit(commands), clients_at(NARROW_FROM_MS).every_ms(150).submit(8)];
    cluster_of(3).run_until(3_600, entries.into_iter().chain((1..=3).map(narrow)).collect())
}
