//! Raft scenarios in which a node has missed commands, and its log has to be repaired within `MEND_MS` of its return.
//!
//! Times are in milliseconds: `clients_at(700).submit(3)` sends three commands to the node that leads at 700 ms.

use harness::exercise::Draw;
use harness::processes::{Act, Aimed, Entry, Loss, Schedule, Who};
use harness::simulation::at;
use sim::disk::Keep;
use sim::{NodeId, Pick};

use super::mixed::vary_clocks_and_network;
use super::schedules::replication::{Network, long_conflict, narrow_links};
use super::schedules::{
    ELECTION_MS, MEND_MS, PERMANENT_MS, between, case_per_pair, clients_at, cluster_of, fault_at, n, three_or_five,
};
use crate::raft::contract::{APPLY_MS, MAX_MISSED, NARROW_BYTES_PER_S};
use crate::raft::world::Consensus;

/// A [`long_conflict`] in which every message is as slow as it may be. The commands are spaced out, because the
/// contract promises random latencies if more than 20 come at once.
///
/// It looks for a repair that needs too many round trips.
pub fn conflict_at_the_highest_latency(draw: &mut Draw) -> Schedule<Consensus> {
    let mut schedule = long_conflict(draw);
    let (_, max_latency_us) = schedule.setup.latency_us;
    schedule.setup.latency_us = (max_latency_us, max_latency_us);
    for entry in &mut schedule.entries {
        if let Entry::Aimed(Aimed { act: Act::Ask { every_ms, .. }, .. }) = entry {
            *every_ms = (*every_ms).max(1);
        }
    }
    schedule
}

/// For how long the first node of [`minority_lost`] is away.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Absence {
    Permanent,
    Short,
    Long,
}

/// A minority is lost while the others go on. One node may come back, soon or late. It looks for a leader that waits for
/// the lost nodes, or that is slow to repair the log of one that returns.
pub fn minority_lost(draw: &mut Draw) -> Schedule<Consensus> {
    const LOST_MS: u64 = 1_000;
    const MISSED_COMMANDS_MS: u64 = 2_200;
    // The contract allows 300 commands at once, and 350 in a log. Ten are left for the single commands below.
    const MAX_BURST: u64 = 300;
    const MAX_IN_ALL_BURSTS: u64 = 340;
    let nodes = three_or_five(draw);
    let absence = draw.case(&[Absence::Permanent, Absence::Short, Absence::Long]);
    let returns = absence != Absence::Permanent;
    let crashes = !returns || case_per_pair(draw, &[true, false]);
    // Spreads the returns of successive runs over two seconds.
    let returns_early_by_ms = 130 * draw.case(&Vec::from_iter(0..16_u64));
    let for_ms = match absence {
        Absence::Permanent => PERMANENT_MS,
        Absence::Short => 1_800,
        // After a round number of seconds, the node would be back just in time for a leader's rare retries.
        Absence::Long => 12_000 - returns_early_by_ms,
    };
    let stable_ms = if returns { LOST_MS + for_ms } else { MISSED_COMMANDS_MS };

    let any_node = Who::Node(NodeId::new(between(draw, 0, nodes as u64) as usize));
    let loss = if crashes { Loss::Crash(Keep::Nothing) } else { draw.random.pick(&[Loss::CutOff(0), Loss::Pause]) };
    let who = draw.random.pick(&[Who::Leader, any_node]);
    // A former leader comes back in an earlier term, so its first needless election would not show as a new term.
    let who = if absence == Absence::Long && nodes == 5 { Who::Follower } else { who };

    // The numbers of commands that the lost node misses, that only it gets, and that all nodes get before.
    let missed = draw.random.weighted(&[(1, 1), (1, 9), (2, if returns { MAX_MISSED } else { MAX_BURST })]);
    let diverges = who == Who::Leader && loss == Loss::CutOff(0);
    let stale = if diverges { draw.random.pick(&[1, 9, MAX_MISSED]) } else { 0 };
    let common = draw.random.pick(&[0, 2, (MAX_IN_ALL_BURSTS - stale - missed).min(MAX_BURST)]);

    let mut entries = vec![
        clients_at(600).submit(common),
        fault_at(LOST_MS, who, loss, for_ms),
        clients_at(LOST_MS + 20).submit(stale),
    ];
    entries.extend((nodes == 5).then(|| at(LOST_MS + 100).crash_for(Who::Follower, PERMANENT_MS)));
    // A node that was only down must catch up without the help of a new command.
    entries.extend((!crashes).then(|| clients_at(stable_ms).every_ms(700).submit(2)));
    entries.extend([
        clients_at(MISSED_COMMANDS_MS).submit(missed),
        // These come after the 1,000 ms for a repair, and leave 500 ms before the end in which to apply them.
        clients_at(stable_ms + 1_800).every_ms(40).submit_to(Who::Everybody, 2),
    ]);
    let schedule = cluster_of(nodes).run_until(stable_ms + 2_400, entries);
    vary_clocks_and_network(draw, schedule, common + stale + missed, &[LOST_MS + 60, stable_ms])
}

/// One follower is down for most of the longest run. The other one is up only now and then, and is back first.
///
/// It looks for a leader that gives up on a silent follower.
pub fn long_absence(draw: &mut Draw) -> Schedule<Consensus> {
    // The other follower's 14 outages of five seconds end by 71,000 ms. Then there is time for an election, and for the
    // 1,000 ms after which its leader has to stay.
    let back_ms = 71_000 + ELECTION_MS + between(draw, 1_100, 2_000);
    let mut entries = vec![
        at(600).crash_for(Who::Follower, back_ms - 600),
        clients_at(700).submit(2),
        clients_at(1_100).every_ms(8_000).submit(10),
    ];
    entries.extend((0..14).map(|restart| at(1_000 + 5_000 * restart).crash_for(Who::Follower, 4_850)));
    entries.push(clients_at(back_ms + MEND_MS + 10).every_ms(40).submit_to(Who::Everybody, 2));
    cluster_of(3).run_until(back_ms + MEND_MS + 600, entries)
}

/// A follower misses commands of many terms. The leaders first crash, and later lose their terms but not their memory.
///
/// It looks for a repair that is too slow when the missed entries span many terms.
pub fn many_terms(draw: &mut Draw) -> Schedule<Consensus> {
    // The 20 rounds of 560 ms end by 12,000 ms. Then there is time for an election and one more command.
    let back_ms = 12_000 + ELECTION_MS + between(draw, 400, 500);
    let mut entries = vec![at(600).crash_for(Who::Follower, back_ms - 600), clients_at(back_ms - 300).submit(1)];
    for round in 0..20 {
        // `Mute` drops the leader's messages, here for longer than the longest advised election timeout (300 ms).
        let (loss, for_ms) = if round < 10 { (Loss::Crash(Keep::Nothing), 5) } else { (Loss::Mute, 320) };
        entries
            .extend([clients_at(700 + 560 * round).submit(2), fault_at(750 + 560 * round, Who::Leader, loss, for_ms)]);
    }
    entries.push(clients_at(back_ms + MEND_MS + 10).submit_to(Who::Everybody, 1));
    cluster_of(3).run_until(back_ms + MEND_MS + 600, entries)
}

/// A follower comes back while commands come faster than heartbeats, or after them and as late as the limits allow.
///
/// It looks for a repair that new commands hold up, or that starts too late.
pub fn busy_return(draw: &mut Draw) -> Schedule<Consensus> {
    let returns_late = draw.case(&[true, false]);
    // The late return comes just after a round number of seconds, when a leader that rarely retries has just tried.
    let back_ms = if returns_late { 14_630 } else { 1_800 };
    let ahead_ms = if returns_late { 1_500 } else { 200 };
    let entries = vec![
        at(600).crash_for(Who::Follower, back_ms - 600),
        clients_at(back_ms - ahead_ms).every_ms(between(draw, 10, 16)).submit(80),
    ];
    cluster_of(three_or_five(draw)).run_until(back_ms + MEND_MS + 100, entries)
}

/// After a long term the leader restarts, and only it can win again. Its follower still remembers the earlier term.
///
/// It looks for a follower that takes the new messages for old ones.
pub fn reelected(draw: &mut Draw) -> Schedule<Consensus> {
    let at_ms = between(draw, 10_000, 11_000);
    let mut entries = vec![
        at(600).crash_for(Who::Follower, PERMANENT_MS),
        clients_at(2_000).every_ms(10).submit(20),
        clients_at(at_ms + 5).submit(1),
    ];
    entries.extend([at(at_ms).block_outgoing_for(Who::Leader, 30), at(at_ms + 10).crash_for(Who::Leader, 20)]);
    entries.push(clients_at(at_ms + ELECTION_MS + 100).every_ms(40).submit_to(Who::Everybody, 2));
    cluster_of(3).run_until(at_ms + ELECTION_MS + 1_000, entries)
}

/// Like [`narrow_links`]. In every other run the leader is lost first, so its successor has a silent follower.
///
/// It looks for a leader that fills its links with entries that it has sent before.
pub fn narrow_succession(draw: &mut Draw) -> Schedule<Consensus> {
    let loses_leader = draw.case(&[true, false]);
    let mut schedule = narrow_links(draw);
    schedule.entries.extend(loses_leader.then(|| at(1_150).crash_for(Who::Leader, PERMANENT_MS)));
    schedule
}

/// A follower is cut off and misses commands. When it comes back, all links have low bandwidth. Unless the nodes use
/// PreVote, its return causes an election, so the leader has to find where their logs agree.
///
/// It looks for a repair that sends the same entries many times.
pub fn narrow_repair(draw: &mut Draw) -> Schedule<Consensus> {
    const LOST_MS: u64 = 600;
    // The limits of the contract for low-bandwidth links.
    const MISSED_COMMANDS: u64 = 40;
    const COMMAND_INTERVAL_MS: u64 = 150;
    let back_ms = between(draw, 1_500, 1_600);
    let narrow = |number| at(back_ms).limit_bandwidth_for(n(number), NARROW_BYTES_PER_S, PERMANENT_MS - back_ms);
    let mut entries = vec![
        at(LOST_MS).isolate_for(Who::Follower, back_ms - LOST_MS),
        clients_at(LOST_MS + 100).submit(MISSED_COMMANDS),
        // The time for the repair counts from the first command that the last leader gets.
        clients_at(back_ms).every_ms(COMMAND_INTERVAL_MS).submit(4),
    ];
    entries.extend((1..=3).map(narrow));
    // In a longer run, a command that comes after the repair would be held to `APPLY_MS`, which is for normal links.
    cluster_of(3).run_until(back_ms + MEND_MS + APPLY_MS - 1, entries)
}

/// A follower with a long log is down, and misses two commands and a change of leader. When it comes back, all links have
/// low bandwidth.
///
/// It looks for a repair that goes back to the start of the log, and sends all of it again.
pub fn narrow_return() -> Schedule<Consensus> {
    // Each election gets all the time that it may take, so that no command or fault has to wait for a leader.
    const LOST_MS: u64 = ELECTION_MS + 2 * APPLY_MS;
    const SUCCESSION_MS: u64 = LOST_MS + 2 * APPLY_MS;
    const BACK_MS: u64 = SUCCESSION_MS + ELECTION_MS + 2 * APPLY_MS;
    let mut entries = vec![
        clients_at(ELECTION_MS).submit(290),
        at(LOST_MS).crash_for(Who::Follower, BACK_MS - LOST_MS),
        clients_at(LOST_MS + APPLY_MS).submit(1),
        // The next leader does not know where the logs agree.
        at(SUCCESSION_MS).crash_for(Who::Leader, 20),
        clients_at(BACK_MS - APPLY_MS).submit(1),
    ];
    entries.extend((1..=3).map(|node| at(BACK_MS).limit_bandwidth_for(n(node), NARROW_BYTES_PER_S, PERMANENT_MS)));
    cluster_of(3).run_until(BACK_MS + MEND_MS + APPLY_MS - 1, entries)
}

/// A leader's log diverges late in a long term, and a restart makes it forget what is committed. So its repair may take
/// many messages, and begin far before the first stale entry. In three runs of four, these messages are
/// duplicated and reordered.
///
/// It looks for a follower that applies stale entries before its repair is complete.
pub fn long_repair(draw: &mut Draw) -> Schedule<Consensus> {
    let network = draw.case(&[Network::Good, Network::Bad, Network::Bad, Network::Bad]);
    let missed = draw.random.pick(&[20, 80, 150]);
    const BACK_MS: u64 = 2_800;
    const REPAIR_MS: u64 = 1_200;
    let mut entries = vec![
        // The repaired log has 290 commands. The 60 that may follow the faults bring it to the contract's limit.
        clients_at(600).submit(290 - missed),
        at(1_000).isolate_for(Who::Leader, BACK_MS - 1_000),
        clients_at(1_020).submit(between(draw, 1, missed)),
        at(1_040).crash_for(Who::Leader, 20),
        clients_at(1_900).submit(missed),
        // The next leader does not know where the logs agree.
        at(2_300).crash_for(Who::Leader, 40),
    ];
    if network == Network::Bad {
        entries.push(at(BACK_MS).reorder_messages_for(between(draw, 40, 140), REPAIR_MS));
        entries.push(at(BACK_MS).duplicate_messages_for(100, REPAIR_MS));
    }
    cluster_of(3).heal_at(BACK_MS + REPAIR_MS, entries)
}

/// A leader has no majority for a long time, and clients keep asking it. It may restart before the others are back.
///
/// It looks for a cluster that does not recover from a large backlog.
pub fn stranded_leader(draw: &mut Draw) -> Schedule<Consensus> {
    let nodes = three_or_five(draw);
    let for_ms = draw.random.pick(&[12_000, 20_000]);
    let mut entries: Vec<_> =
        (0..=nodes as u64 / 2).map(|nth| at(900 + nth).crash_for(Who::Follower, for_ms)).collect();
    entries.extend([
        clients_at(700).submit(2),
        clients_at(920).submit(260),
        clients_at(1_000).every_ms(for_ms / 21).submit(20),
    ]);
    entries.extend((nodes == 5).then(|| at(for_ms + 700).crash_for(Who::Leader, 20)));
    cluster_of(nodes).heal_at(for_ms + 910, entries)
}
