//! The runs that the table names. Many are those of `raft`, with a service that takes snapshots all the time.
//!
//! - `early`: runs for the first stages, in which the service takes no snapshots.
//! - `tails`: stale entries after a snapshot; `disks`: crashes between two writes, and long runs.
//! - `transfers`: a follower needs a snapshot; `leases`: a node asks for votes during a lease.
//! - `small`: small clusters whose runs are all explored.
//!
//! `Habits` configures the service on top of the log: it takes a snapshot after `every` entries, with `apart` at
//! different indices on each node.
//!
//! Times are in milliseconds: `clients_at(700).submit(3)` sends three commands to the node that leads at 700 ms.

pub mod disks;
pub mod early;
pub mod leases;
pub mod ordinary;
pub mod small;
pub mod tails;
pub mod transfers;

use harness::exercise::Draw;
use harness::processes::extremes::Allowed;
use harness::processes::{self, Run, Who};
use harness::simulation::at;
use rand::RngExt;
use sim::disk::Keep;
use sim::{Fault, NodeId, Pick, Span, When};

use super::world::{Habits, OnTop};
use crate::raft::schedules::restarts::{self, SecondCrash};
use crate::raft::schedules::{self as raft, PERMANENT_MS, between, clients_at, cluster_of, n};
use crate::raft::schedules::{elections, replication};
use crate::raft::world::{Consensus, Next};

type Schedule = processes::Schedule<OnTop>;
type RaftSchedule = processes::Schedule<Consensus>;
type RaftScenario = fn(&mut Draw) -> RaftSchedule;
type Entry = processes::Entry<Next>;

/// The service's settings in long runs: few snapshots, which are large.
const RARE_SNAPSHOTS: Habits = Habits { every: 20, size_bytes: 400, command_bytes: 0, apart: false };

/// Snapshots and commands without any padding.
const SMALL_SNAPSHOTS: Habits = Habits { every: 8, size_bytes: 0, command_bytes: 0, apart: false };

/// The faults of the shared extreme scenarios.
pub fn any_faults() -> Allowed<OnTop> {
    // The contract has no limits of its own for a run and its crashes. These are the ones of `raft`.
    Allowed { delay_ms: 3_000, crashes: 25, ..Allowed::within(16_000) }
}

/// Turns a schedule of `raft` into one whose service takes snapshots in this way.
fn with_service(habits: Habits, schedule: RaftSchedule) -> Schedule {
    let Run { nodes, heal_ms, end_ms, .. } = schedule.setup;
    Schedule { setup: Run::with(nodes, heal_ms, end_ms, habits), entries: schedule.entries }
}

/// A snapshot after every few entries, so that a short run has many.
fn frequent_snapshots(draw: &mut Draw) -> Habits {
    Habits { every: between(draw, 2, 12), apart: true, ..SMALL_SNAPSHOTS }
}

/// Adds a few early commands, so that in some runs there is a snapshot before anything else happens.
fn with_early_commands(draw: &mut Draw, mut schedule: RaftSchedule) -> RaftSchedule {
    schedule.entries.push(clients_at(500).every_ms(10).submit(between(draw, 0, 9)));
    schedule
}

/// A schedule of `raft`, with many snapshots.
pub fn with_snapshots(draw: &mut Draw, generator: RaftScenario) -> Schedule {
    let schedule = generator(draw);
    let schedule = with_early_commands(draw, schedule);
    with_service(frequent_snapshots(draw), schedule)
}

/// A minority is down from the beginning: permanently in two runs of six, and otherwise on and off.
///
/// It looks for an election that needs more than a majority, and for a restarted node that deposes a healthy leader.
pub fn minority_down(draw: &mut Draw) -> Schedule {
    let stays_down = draw.index % 6 < 2;
    let generator = if stays_down { elections::minority_down } else { elections::minority_restarts };
    with_snapshots(draw, generator)
}

/// Of the two nodes that remain, one can't win an election. The reasons take turns.
fn one_cannot_win(draw: &mut Draw) -> RaftSchedule {
    let scenario = draw.case::<RaftScenario>(&[
        |draw| elections::troublemaker(draw, Who::Leader),
        elections::heir_of_an_earlier_term,
        |draw| elections::troublemaker(draw, Who::Follower),
        elections::heir_with_a_short_log,
    ]);
    scenario(draw)
}

/// [One node can't win](one_cannot_win), and there are many snapshots.
///
/// It looks for a node that can't win, but keeps the other one from being elected.
pub fn troublemaker(draw: &mut Draw) -> Schedule {
    with_snapshots(draw, one_cannot_win)
}

/// There are no faults, and more commands than a byte can count.
///
/// It looks for indices that overflow, or that go wrong after many compactions.
pub fn hundreds_of_commands(draw: &mut Draw) -> Schedule {
    with_snapshots(draw, |_| cluster_of(3).run_until(2_500, vec![clients_at(1_000).every_ms(3).submit(280)]))
}

/// All nodes crash, some of them while they write. The moments take turns.
///
/// It looks for entries that were acknowledged, and are lost after a torn record or an interrupted repair.
pub fn all_crash(draw: &mut Draw) -> Schedule {
    let scenario = draw.case::<RaftScenario>(&[
        |draw| restarts::torn_records_then(draw, SecondCrash::Soon),
        |draw| restarts::torn_records_then(draw, SecondCrash::AfterARepair),
        restarts::crash_in_a_repair,
    ]);
    with_snapshots(draw, scenario)
}

/// Logs diverge, and in every other run a node leads for the second time.
///
/// It looks for stale entries that survive, and for a leader that counts acknowledgements from its earlier term.
pub fn second_terms(draw: &mut Draw) -> Schedule {
    let generator = draw.case::<fn(&mut Draw) -> _>(&[replication::stray_logs, replication::second_reign]);
    with_snapshots(draw, generator)
}

/// Faults of all kinds in a short run.
///
/// It looks for a cluster that does not recover when several kinds of faults come together.
pub fn mixed_faults(draw: &mut Draw) -> Schedule {
    with_snapshots(draw, raft::mixed_faults)
}

/// For a minute or more only one node is up.
///
/// It looks for a backoff or a term that does not cope with hundreds of failed elections.
pub fn alone_for_a_minute(draw: &mut Draw) -> Schedule {
    with_snapshots(draw, restarts::alone_for_a_minute)
}

/// A run of `generator`. In a token, a number beyond those of a normal check stands for a run of [`mixed_faults`].
pub fn or_mixed_faults(draw: &mut Draw, generator: fn(&mut Draw) -> Schedule) -> Schedule {
    // The number of runs in a normal check of recovery (`runs 42` in `released_runs.txt`).
    const FIRST_MIXED_RUN: u64 = 42;
    if draw.index < FIRST_MIXED_RUN { generator(draw) } else { mixed_faults(draw) }
}

/// A leader that was cut off with commands restarts, and is elected again.
///
/// It looks for a leader that commits an entry of an old term by counting replicas.
pub fn old_entries(draw: &mut Draw) -> Schedule {
    with_snapshots(draw, replication::leader_restarts_and_wins_again)
}

/// Like [`old_entries`], but a leader has several old entries when it is elected again, and all messages are
/// duplicated. In some runs no message is delayed, so the duplicate arrives after later messages have arrived.
///
/// It looks for a follower that truncates its log for a stale message.
pub fn old_entries_twice(draw: &mut Draw) -> Schedule {
    let has_delays = draw.case(&[false, true]);
    // The copy leaves `draw.random` where it was. Only tokens depend on that.
    let mut schedule = old_entries(&mut Draw { index: draw.index, random: draw.random.clone() });
    schedule
        .entries
        .extend((700..3_500).step_by(1_200).map(|from_ms| clients_at(from_ms + 20).submit(between(draw, 2, 9))));
    let span = Span::new(600, PERMANENT_MS);
    schedule.entries.push(Fault::Duplicating { percent: 100, span }.into());
    if !has_delays {
        schedule.entries.retain(|entry| !matches!(entry, Entry::Fault(Fault::Jittery { .. })));
    }
    schedule
}

/// Wall clocks jump from time to time.
fn clock_jumps(draw: &mut Draw, nodes: usize, jumps_per_node: usize, span: Span) -> Vec<Entry> {
    let jump = |index| {
        let by_ms = between(draw, 300, 100_000) as i64 * if draw.random.random_bool(0.5) { 1 } else { -1 };
        let at_ms = between(draw, span.from_ms, span.until_ms);
        at(at_ms).jump_clock(NodeId::new(index % nodes), by_ms)
    };
    (0..nodes * jumps_per_node).map(jump).collect()
}

/// Leaders come and go. Some are lost when the others have their commands but do not know yet that these are committed.
/// The next leader is cut off immediately, with commands of its own. So entries of several terms follow a snapshot, and
/// leaders and followers have different snapshots.
///
/// It looks for wrong indices and terms where a snapshot ends and the log begins.
pub fn short_terms(draw: &mut Draw) -> Schedule {
    let nodes = if draw.index % 4 == 3 { 5 } else { 3 };
    let jumps_per_node = 1;
    let mut entries = clock_jumps(draw, nodes, jumps_per_node, Span::new(500, 3_000));
    for from_ms in [500, 1_500, 2_500] {
        let lost_ms = from_ms + between(draw, 8, 60);
        entries.push(clients_at(from_ms).submit(between(draw, 2, 11)));
        let is_down = draw.random.random_bool(0.7);
        entries.push(if is_down {
            at(lost_ms).crash_for(Who::Leader, between(draw, 2, 300))
        } else {
            at(lost_ms).isolate_for(Who::Leader, between(draw, 300, 900))
        });
        // An entry for the leader waits while there is none. So after a crash, this and the next two hit the next
        // leader as soon as it is elected.
        entries.push(clients_at(lost_ms + 1).submit(between(draw, 1, 5)));
        if draw.random.random_bool(0.7) {
            entries.push(at(lost_ms + 2).isolate_for(Who::Leader, between(draw, 400, 900)));
            entries.push(clients_at(lost_ms + 3).submit(between(draw, 1, 5)));
        }
        entries.push(clients_at(from_ms + between(draw, 600, 800)).every_ms(5).submit(between(draw, 1, 4)));
    }
    if draw.random.random_bool(0.5) {
        entries.push(at(0).duplicate_messages_for(100, 3_000));
        entries.push(at(0).reorder_messages_for(between(draw, 5, 40), 3_000));
    }
    entries.extend((1..=nodes).map(|node| crash_in_a_handler(draw, n(node))));
    with_service(frequent_snapshots(draw), cluster_of(nodes).heal_at(3_300, entries))
}

/// A point within a handler at which a node crashes.
#[derive(Clone, Copy)]
enum CrashPoint {
    BeforeSync,
    BeforeSend,
    BetweenWrites,
}

/// The node crashes at a random point within a handler, and keeps one or two of its unsynced writes.
fn crash_in_a_handler(draw: &mut Draw, node: NodeId) -> Entry {
    let points = [(1, CrashPoint::BeforeSync), (1, CrashPoint::BeforeSend), (2, CrashPoint::BetweenWrites)];
    let when = match draw.random.weighted(&points) {
        CrashPoint::BeforeSync => When::BeforeSync(draw.random.random_range(3..40)),
        CrashPoint::BeforeSend => When::BeforeSend(draw.random.random_range(10..200)),
        CrashPoint::BetweenWrites => When::Halfway(between(draw, 500, 3_000)),
    };
    let back_after_ms = Some(between(draw, 2, 60));
    let keep = Keep::First(draw.random.random_range(1..3));
    at(0).keeping(keep).crash_when(node, when, back_after_ms)
}

/// A schedule of `raft` in which a leader is lost. In some runs there is a snapshot after each entry, so no node has
/// any entries left then.
///
/// It looks for elections that need the last entry to be in the log.
pub fn lost_leader(draw: &mut Draw, generator: RaftScenario) -> Schedule {
    let schedule = generator(draw);
    let schedule = with_early_commands(draw, schedule);
    let compacts_everything = draw.index.is_multiple_of(3);
    let habits = if compacts_everything { Habits { every: 1, ..SMALL_SNAPSHOTS } } else { frequent_snapshots(draw) };
    with_service(habits, schedule)
}

/// Every node is asked, after a follower has restarted: in the first four runs while the cluster is stable, and then
/// when the leader has just been lost. One leader has led for so long that no node has the first entry of its term any
/// more, not even for a follower that is a little behind.
///
/// It looks for a node that tells its service the wrong leader, or the wrong index for the start of its term.
pub fn everybody_asked(draw: &mut Draw) -> Schedule {
    let is_stable = draw.index < 4;
    // Any one of the stable runs would do. Its 40 commands span several snapshots, which are at most 11 entries apart.
    let has_long_term = draw.index == 1;
    let mut schedule =
        if is_stable { replication::everybody_asked(draw) } else { replication::everybody_asked_after_a_loss(draw) };
    schedule.entries.push(early_follower_restart(draw));
    schedule.entries.push(clients_at(500).every_ms(10).submit(if has_long_term { 40 } else { between(draw, 0, 9) }));
    with_service(frequent_snapshots(draw), schedule)
}

/// A follower restarts soon after the first election.
fn early_follower_restart(draw: &mut Draw) -> Entry {
    at(between(draw, 700, 900)).crash_for(Who::Follower, 10)
}

/// A leader leads for more milliseconds than 16 bits can count.
///
/// It looks for a lease whose timestamps wrap around.
pub fn long_term(draw: &mut Draw) -> Schedule {
    // The last commands come from just before 65,536 ms until after it.
    with_service(
        frequent_snapshots(draw),
        cluster_of(3).run_until(
            66_000,
            vec![clients_at(500).every_ms(10).submit(3), clients_at(65_460).every_ms(12).submit(30)],
        ),
    )
}

/// The links of three nodes carry only the 4,000 bytes a second that the contract calls narrow.
fn narrow(span: Span) -> impl Iterator<Item = Entry> {
    (1..=3).map(move |number| Fault::Narrow { node: n(number), bytes_per_s: 4_000, span }.into())
}
