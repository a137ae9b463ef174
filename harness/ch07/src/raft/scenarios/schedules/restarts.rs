//! Schedules about what a disk keeps: nodes crash, some of them while they write, and restart.
//!
//! Times are in milliseconds: `clients_at(700).submit(3)` sends three commands to the node that leads at 700 ms.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{Loss, Who};
use harness::simulation::at;
use rand::RngExt;
use sim::When;
use sim::disk::Keep;
use sim::swarm::Kind;

use super::{
    ELECTION_MS, Entry, Schedule, between, clients_at, cluster_of, fault_at, first_leads, n, shuffled, swarm,
    three_or_five,
};

/// The times at which the nodes crash in a run of [`crashes`].
enum CrashCase {
    AfterARepair,
    AtRandomAnd(When),
}

impl CrashCase {
    fn of(draw: &Draw) -> Self {
        // `Unsynced(n)` is the nth handler that leaves an unsynced write. `raft` has the runs 0 to 5, so its last run
        // gets past the first two such handlers. Tokens depend on these ranges.
        match draw.index {
            0..2 => CrashCase::AfterARepair,
            2..5 => CrashCase::AtRandomAnd(When::Unsynced(1)),
            _ => CrashCase::AtRandomAnd(When::Unsynced(3)),
        }
    }
}

/// Nodes crash and restart: in the first two runs after a repair, and then at random.
///
/// It looks for a term, a vote or an entry that is used before it is synced, or is not restored.
pub fn crashes(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    match CrashCase::of(draw) {
        CrashCase::AfterARepair => crash_after_a_repair(draw, nodes),
        CrashCase::AtRandomAnd(when) => random_crashes(draw, nodes, when),
    }
}

/// Each node crashes `when` it has data that is not synced yet. That catches any code that relies on such data.
fn each_crashes(nodes: usize, when: When) -> Vec<Entry> {
    let restart = |node| at(0).crash_when(n(node), when, Some(20));
    (1..=nodes).map(restart).collect()
}

/// A long log is replaced by a short one, and must not come back when all nodes crash.
///
/// It looks for a log that is truncated in memory, but not on the disk.
pub fn crash_after_a_repair(draw: &mut Draw, nodes: usize) -> Schedule {
    let mut entries = each_crashes(nodes, When::Unsynced(1));
    entries.extend([
        clients_at(700).submit(1),
        at(800).isolate_for(Who::Leader, 650),
        clients_at(820).submit(20),
        clients_at(1_350).submit(1),
    ]);
    entries.push(at(between(draw, 1_550, 1_650)).crash_for(Who::Everybody, 40));
    cluster_of(nodes).heal_at(1_700, entries)
}

/// The leader, a follower and all nodes crash at random times, on a bad network. Each node also crashes `when` it has
/// data that is not synced.
///
/// It looks for a node that answers before its term, vote or entries are synced.
pub fn random_crashes(draw: &mut Draw, nodes: usize, when: When) -> Schedule {
    let mut entries = each_crashes(nodes, when);
    entries.push(clients_at(700).every_ms(30).submit(12));
    for who in [Who::Leader, Who::Follower, Who::Everybody] {
        entries.push(at(between(draw, 300, 1_200)).crash_for(who, between(draw, 5, 300)));
    }
    // A node that has lost elections meanwhile tells the leader of a later term.
    entries.push(at(between(draw, 650, 750)).isolate_for(Who::Follower, between(draw, 350, 600)));
    entries.extend(swarm(draw, nodes, &[Kind::Loss, Kind::Delay, Kind::Partition, Kind::Crash], 1_400));
    cluster_of(nodes).heal_at(1_500, entries)
}

/// A node crashes in its first write, and all crash when they have applied some commands. There is time for the slowest
/// election before the first crash, and after it.
///
/// It looks for a log that is not restored or not applied again, in nodes with long election timeouts.
pub fn slow_crashes(draw: &mut Draw) -> Schedule {
    let node = n(draw.random.random_range(1..=3));
    let elected_ms = 2 * ELECTION_MS + 100;
    let entries = vec![
        at(0).crash_when(node, When::BeforeSync(1), Some(5)),
        clients_at(elected_ms).every_ms(40).submit(3),
        at(elected_ms + 600).crash_for(Who::Everybody, 40),
    ];
    cluster_of(3).heal_at(elected_ms + 700, entries)
}

/// The leader is down until another is elected. With long timeouts that takes all the allowed time. Then all nodes
/// crash, with a term and a vote that are not their first.
///
/// It looks for a later term or vote that is kept only in memory.
pub fn slow_later_term(draw: &mut Draw) -> Schedule {
    let elected_ms = 800 + ELECTION_MS;
    let entries = vec![
        clients_at(700).submit(1),
        at(800).crash_for(Who::Leader, ELECTION_MS),
        clients_at(elected_ms).every_ms(40).submit(2),
        at(elected_ms + between(draw, 40, 150)).crash_for(Who::Everybody, 40),
    ];
    cluster_of(3).heal_at(elected_ms + 200, entries)
}

/// A leader was cut off with some commands, and its log is repaired. A crash during the repair leaves only the first
/// write.
///
/// It looks for a truncation and an append that are unsafe if only one of them reaches the disk.
pub fn crash_in_a_repair(draw: &mut Draw) -> Schedule {
    // Which sync belongs to the repair depends on the design, so the runs try several.
    let nth_sync = draw.case(&[4, 5, 6, 7, 8]);
    let keep = Keep::First(1);
    let crash_in_a_write = |node| at(0).keeping(keep).crash_when(n(node), When::BeforeSync(nth_sync), Some(20));
    let stale_commands = between(draw, 1, 3);
    let new_commands = between(draw, 1, 3);
    let divergence = [
        clients_at(700).submit(1),
        at(800).isolate_for(Who::Leader, 650),
        clients_at(820).submit(stale_commands),
        clients_at(1_350).submit(new_commands),
    ];
    cluster_of(3).heal_at(1_600, divergence.into_iter().chain((1..=3).map(crash_in_a_write)).collect())
}

/// A leader was cut off with a follower and some commands, and its log is repaired before the follower's. A crash
/// during the repair leaves only the first write, which may contradict what the follower still has. With each run the
/// crash comes one sync later.
///
/// It looks for a node that overwrites conflicting entries on its disk before it truncates the rest.
pub fn crash_in_the_first_of_two_repairs(draw: &mut Draw) -> Schedule {
    let further_syncs = draw.index;
    let order = shuffled(draw, 5);
    let first_leader = order[0];
    let follower = order[1];
    let stale_commands = between(draw, 2, 4);
    // It has synced its vote, the command that all nodes have, and the stale commands. Next come a term and the repair.
    let when = When::BeforeSync((3 + stale_commands + further_syncs) as u32);
    let crash_in_a_write = at(0).keeping(Keep::First(1)).crash_when(first_leader, when, Some(5));
    let mut entries = vec![
        clients_at(700).submit(1),
        at(800).partition_for(&[first_leader, follower], 650),
        clients_at(820).submit(stale_commands),
        clients_at(1_350).submit(between(draw, 1, 4)),
        // This overlaps the first partition by a millisecond, so that no message slips through in between.
        at(1_449).isolate_for(follower, 251),
        crash_in_a_write,
    ];
    entries.extend(first_leads(&order));
    cluster_of(5).heal_at(1_700, entries)
}

/// When all nodes crash, after each has had a torn record.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum SecondCrash {
    /// Nothing else has failed by then.
    Soon,
    /// The leader's log has diverged meanwhile, and has been repaired.
    AfterARepair,
}

/// [Records are torn](torn_records_then), and all nodes crash again: soon in the first four runs, and then after a
/// repair.
///
/// It looks for a node that appends after a torn record, and can't read those entries back.
pub fn torn_records(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the runs 0 to 4, 10 and 12, so three have a repair.
    const RUNS_WITHOUT_A_REPAIR: u64 = 4;
    let second = if draw.index < RUNS_WITHOUT_A_REPAIR { SecondCrash::Soon } else { SecondCrash::AfterARepair };
    torn_records_then(draw, second)
}

/// Each node crashes while it writes, which tears a record. Then all crash again.
///
/// It looks for a node that panics at a torn record, or loses the records that follow it.
pub fn torn_records_then(draw: &mut Draw, second: SecondCrash) -> Schedule {
    let keep = Keep::FirstThenTorn(0);
    let again_ms = match second {
        SecondCrash::Soon => between(draw, 1_400, 1_600),
        SecondCrash::AfterARepair => between(draw, 1_900, 2_000),
    };
    let mut entries = vec![clients_at(700).every_ms(40).submit(35)];
    for node in 1..=3 {
        let when = When::BeforeSync(draw.random.random_range(3..8));
        entries.push(at(0).keeping(keep).crash_when(n(node), when, Some(between(draw, 5, 40))));
    }
    if second == SecondCrash::AfterARepair {
        // By then the leader's log has had a torn record, and others after it.
        entries.push(at(again_ms - 550).isolate_for(Who::Leader, 450));
    }
    entries.push(fault_at(again_ms, Who::Everybody, Loss::Crash(keep), 50));
    cluster_of(3).heal_at(again_ms + 200, entries)
}

/// For a minute or more only one node is up. It may have started hundreds of elections by the time the others are back.
///
/// It looks for a backoff or a term that does not cope with so many elections.
pub fn alone_for_a_minute(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let alone = draw.random.random_range(0..nodes);
    let for_ms = between(draw, 60_000, 80_000);
    let away = |node| at(700).crash_for(NodeId::new(node), for_ms);
    let entries = (0..nodes).filter(|node| *node != alone).map(away);
    cluster_of(nodes).heal_at(700 + for_ms, entries.chain([clients_at(500).every_ms(50).submit(3)]).collect())
}
