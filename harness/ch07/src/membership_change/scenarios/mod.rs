//! The runs that the table names. Many are those of `raft`, with membership changes added.
//!
//! - `additions`: a node is being added; `removals`: a node is being removed.
//! - `small`: small clusters whose runs are all explored.
//!
//! Times are in milliseconds: `clients_at(700).submit(3)` sends three commands to the node that leads at 700 ms.
//! `with_members` sets the initial members, and `change_to` makes clients ask the leader for others. A run that
//! needs n1 as its leader starts with n1 as the only member.

pub mod additions;
pub mod ordinary;
pub mod removals;
pub mod small;

use std::ops::Range;

use harness::exercise::Draw;
use harness::processes::extremes::Allowed;
use harness::processes::{self, Act, Aimed, Run, Who};
use harness::simulation::at;
use rand::RngExt;
use sim::{Fault, NodeId, Span};

use super::world::{Changing, ClientRequest};
use crate::raft::schedules::restarts::{self, SecondCrash};
use crate::raft::schedules::{
    self as raft, ELECTION_MS, PERMANENT_MS, between, case_per_pair, clients_at, cluster_of, elections, is_first_pair,
    n, replication,
};
use crate::raft::voters::Voters;
use crate::raft::world::{Consensus, Next};

type Schedule = processes::Schedule<Changing>;
type RaftSchedule = processes::Schedule<Consensus>;
type Entry = processes::Entry<ClientRequest>;

/// How many nodes there are, members or not.
const NODES: usize = 5;

/// How long a scenario waits for a change that needs an election, in milliseconds: the contract's own `CHANGE_MS`
/// (2,000), `ELECTION_MS` (3,000), and 100 more so that the deadline falls inside the run.
const CHANGE_MS: u64 = 5_100;

/// The faults of the shared extreme scenarios.
pub fn any_faults() -> Allowed<Changing> {
    // The contract has no limits of its own. These are the ones of `raft`.
    Allowed { delay_ms: 3_000, crashes: 25, ..Allowed::within(16_000) }
}

/// Turns a schedule of `raft` into one with these initial members.
fn with_members(members: Voters, schedule: RaftSchedule) -> Schedule {
    let act = |act| match act {
        Act::Ask { times, every_ms, .. } => Act::Ask { ask: ClientRequest::Command, times, every_ms },
        Act::Lose { loss, for_ms } => Act::Lose { loss, for_ms },
    };
    let entry = |entry| match entry {
        processes::Entry::Ask { node, at_ms, .. } => Entry::Ask { node, ask: ClientRequest::Command, at_ms },
        processes::Entry::Aimed(aimed) => {
            Entry::Aimed(Aimed { at_ms: aimed.at_ms, who: aimed.who, act: act(aimed.act) })
        }
        processes::Entry::Fault(fault) => Entry::Fault(fault),
    };
    let Run { heal_ms, end_ms, .. } = schedule.setup;
    let entries = schedule.entries.into_iter().map(entry).collect();
    Schedule { setup: Run::with(NODES, heal_ms, end_ms, members), entries }
}

/// Clients' requests to the leader, which are about to get their times.
struct Requests {
    request: ClientRequest,
    interval_ms: u64,
}

/// Clients send this request to the leader, by default every 50 ms.
fn request(request: ClientRequest) -> Requests {
    Requests { request, interval_ms: 50 }
}

/// Clients ask the leader for the additions and removals that lead to these members.
fn change_to(members: Voters) -> Requests {
    request(ClientRequest::Members(members))
}

impl Requests {
    fn every_ms(self, interval_ms: u64) -> Self {
        Requests { interval_ms, ..self }
    }

    /// Clients keep asking throughout this period.
    fn during(self, period_ms: Range<u64>) -> Entry {
        let times = (period_ms.end - period_ms.start).div_ceil(self.interval_ms);
        at(period_ms.start).ask_repeatedly(Who::Leader, self.request, times, self.interval_ms)
    }

    fn once_at(self, at_ms: u64) -> Entry {
        self.every_ms(1).during(at_ms..at_ms + 1)
    }
}

/// A configuration of only the second node, which replaces the sole member.
fn successor() -> Voters {
    Voters::default().plus(n(2))
}

/// The members after one random node is added or removed. At least one member remains.
fn other_members(draw: &mut Draw, members: Voters) -> Voters {
    let changes = (0..NODES).map(|node| members.toggled(NodeId::new(node)));
    let changes: Vec<Voters> = changes.filter(|members| !members.nodes().is_empty()).collect();
    changes[draw.random.random_range(0..changes.len())]
}

/// While the faults last, members are added and removed, some before earlier changes are committed. Sometimes one is
/// added while another is removed.
fn add_random_changes(draw: &mut Draw, first: Voters, schedule: RaftSchedule) -> Schedule {
    let mut members = first;
    let mut at_ms = between(draw, 500, 900);
    let mut schedule = with_members(first, schedule);
    while at_ms + 100 < schedule.setup.heal_ms.min(schedule.setup.end_ms) {
        let for_ms = between(draw, 100, 500).min(schedule.setup.heal_ms - at_ms);
        members = other_members(draw, members);
        if draw.random.random_bool(0.3) {
            members = other_members(draw, members);
        }
        // In about half of the changes, clients repeat their request faster than a round trip.
        let interval_ms = if for_ms.is_multiple_of(2) { 50 } else { 7 };
        schedule.entries.push(change_to(members).every_ms(interval_ms).during(at_ms..at_ms + for_ms));
        at_ms += for_ms;
    }
    schedule
}

/// There are no faults. Members are added and removed while commands are in flight.
///
/// It looks for overlapping changes, and for majorities that are counted among the wrong members.
pub fn busy_changes(draw: &mut Draw) -> Schedule {
    let nodes = draw.random.random_range(2..=NODES);
    let every_ms = between(draw, 5, 30);
    add_random_changes(
        draw,
        Voters::first(nodes),
        cluster_of(nodes).run_until(2_500, vec![clients_at(600).every_ms(every_ms).submit(60)]),
    )
}

/// There are no faults, and many nodes are added at once. Then most of them are removed, and others are added.
///
/// It looks for a leader that makes several changes in one step.
pub fn crowds(draw: &mut Draw) -> Schedule {
    let first = Voters::first(draw.random.random_range(1..=2));
    let mut schedule =
        with_members(first, cluster_of(NODES).run_until(2_300, vec![clients_at(600).every_ms(40).submit(40)]));
    let few = Voters::first(NODES).minus(n(2)).minus(n(3)).minus(n(draw.random.random_range(4..=NODES)));
    let others = few.plus(n(2)).plus(n(3)).minus(n(1));
    for (members, at_ms) in [(Voters::first(NODES), 500), (few, 1_100), (others, 1_700)] {
        let members = ClientRequest::Members(members);
        schedule.entries.extend([
            request(members).every_ms(1).during(at_ms..at_ms + 20),
            request(members).during(at_ms + 20..at_ms + 600),
        ]);
    }
    schedule
}

/// A change gets all the time that it may take. Then the leader is cut off with some commands, and all nodes crash.
///
/// It looks for wrong members after a partition or a restart, in nodes that are too slow for the shorter scenarios.
pub fn slow_change(draw: &mut Draw) -> Schedule {
    let entries = vec![
        clients_at(CHANGE_MS).submit(1),
        at(CHANGE_MS + 20).isolate_for(Who::Leader, between(draw, 400, 500)),
        clients_at(CHANGE_MS + 30).submit(3),
        clients_at(CHANGE_MS + 450).submit(2),
        at(CHANGE_MS + 550).crash_for(Who::Everybody, 20),
    ];
    let mut schedule = with_members(Voters::first(3), cluster_of(NODES).heal_at(CHANGE_MS + 600, entries));
    schedule.entries.push(change_to(Voters::first(4)).during(100..CHANGE_MS));
    schedule
}

/// A schedule of `raft`, with membership changes added.
fn with_changes(draw: &mut Draw, generator: fn(&mut Draw) -> RaftSchedule) -> Schedule {
    let schedule = generator(draw);
    add_random_changes(draw, Voters::first(schedule.setup.nodes), schedule)
}

/// Logs diverge during changes.
///
/// It looks for a configuration that outlives its truncated entry, and for majorities among the wrong members.
pub fn stray_logs(draw: &mut Draw) -> Schedule {
    with_changes(draw, replication::stray_logs)
}

/// Logs diverge during changes, and in every other run a node leads for the second time.
///
/// It looks for stale entries that survive, and for a leader that counts acknowledgements from its earlier term.
pub fn second_terms(draw: &mut Draw) -> Schedule {
    let generator = draw.case::<fn(&mut Draw) -> _>(&[replication::stray_logs, replication::second_reign]);
    with_changes(draw, generator)
}

/// Nodes crash while they write, during changes. In two runs of six that tears records, and otherwise it interrupts a
/// repair.
///
/// It looks for entries and votes that others hear of before they are safe on the disk.
pub fn all_crash(draw: &mut Draw) -> Schedule {
    let tears_records = draw.index % 6 < 2;
    if tears_records {
        with_changes(draw, |draw| restarts::torn_records_then(draw, SecondCrash::Soon))
    } else {
        with_changes(draw, restarts::crash_in_a_repair)
    }
}

/// Faults of all kinds during changes.
///
/// It looks for a cluster that does not recover when several kinds of faults come together.
pub fn mixed_faults(draw: &mut Draw) -> Schedule {
    with_changes(draw, raft::mixed_faults)
}

/// Crashes during changes. In the first schedules a long log is replaced by a short one, and the members don't change.
/// Another schedule starts with a sole member.
///
/// It looks for members that are not restored from the log.
pub fn crashes(draw: &mut Draw) -> Schedule {
    let has_fixed_members = is_first_pair(draw);
    // Any one run with changes would do, but tokens depend on which one it is.
    let has_sole_member = draw.index == 4;
    let schedule = restarts::crashes(draw);
    let first = Voters::first(if has_sole_member { 1 } else { schedule.setup.nodes });
    if has_fixed_members { with_members(first, schedule) } else { add_random_changes(draw, first, schedule) }
}

/// A schedule of `raft`, with extra nodes that are not members.
pub fn without_changes(draw: &mut Draw, generator: fn(&mut Draw) -> RaftSchedule) -> Schedule {
    let schedule = generator(draw);
    with_members(Voters::first(schedule.setup.nodes), schedule)
}

/// A minority of the members is down from the beginning: permanently in the first two runs, and then on and off.
///
/// It looks for an election that needs more than a majority, and for a restarted node that deposes a healthy leader.
pub fn minority_down(draw: &mut Draw) -> Schedule {
    // A normal check has the runs 0 to 3 (see `released_runs.txt`). Higher numbers occur in deep checks.
    const FIRST_RUN_WITH_WRONG_CLOCKS: u64 = 6;
    let generator = if is_first_pair(draw) {
        elections::minority_down
    } else if draw.index < FIRST_RUN_WITH_WRONG_CLOCKS {
        elections::minority_restarts
    } else {
        // Only tokens have these run numbers.
        elections::wrong_clocks
    };
    without_changes(draw, generator)
}

/// Every member is asked for commands: at first while the cluster is stable, and then when the leader has just
/// been lost.
///
/// It looks for a follower that drops a command without an answer.
pub fn everybody_asked(draw: &mut Draw) -> Schedule {
    let generator =
        if is_first_pair(draw) { replication::everybody_asked } else { replication::everybody_asked_after_a_loss };
    without_changes(draw, generator)
}

/// Two members stay up for more milliseconds than 16 bits can count.
///
/// It looks for a timestamp that wraps around, and so starts a needless election.
pub fn long_quiet_run(_: &mut Draw) -> Schedule {
    // The extra time lets several election timeouts pass after the wrap.
    let end_ms = u64::from(u16::MAX) + 1_300;
    Schedule { setup: Run::with(2, end_ms + 1, end_ms, Voters::first(2)), entries: Vec::new() }
}

/// Each change begins when the previous one is complete, right after some commands. There are no faults, or the leader
/// crashes just after it has begun a change. Sometimes the sole member is replaced, so that a node added later has
/// never heard of its leader. Or a node is added to the sole member and removed again, so that no node is left to
/// answer.
///
/// It looks for a change that is never completed.
pub fn changes(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario (`two_changes`) the runs 1 to 5, so each special case occurs once.
    let is_replaced = draw.index % 5 == 4;
    let is_undone = draw.index == 2;
    let leader_crashes = draw.case(&[false, true]);
    let first = Voters::first(if is_replaced || is_undone { 1 } else { draw.random.random_range(1..NODES) });
    let mut members = first;
    let mut at_ms = between(draw, 1_000, 1_200);
    let commands_before_changes = [at_ms, at_ms + CHANGE_MS].map(|at_ms| {
        let commands = between(draw, 1, 4);
        clients_at(at_ms + 1 - commands).every_ms(1).submit(commands)
    });
    let entries = [clients_at(700).submit(between(draw, 1, 50))].into_iter().chain(commands_before_changes).collect();
    // The end of the run is set below, when the times of the changes are known.
    let mut schedule = with_members(first, cluster_of(NODES).run_until(0, entries));
    for nth in 0..2 {
        let before = members;
        members = match nth {
            0 if is_replaced => successor(),
            1 if is_undone => first,
            _ if is_replaced => successor().plus(n(draw.random.random_range(3..=NODES))),
            _ => other_members(draw, before),
        };
        schedule.entries.push(change_to(members).during(at_ms..at_ms + CHANGE_MS));
        if leader_crashes {
            // The crash is meant to hit a change in progress. An addition is appended later than a removal, because the
            // newcomer needs the log first. The second crash comes later still, for the second step of a joint
            // consensus.
            let is_addition = members.nodes().len() > before.nodes().len();
            let after_ms =
                if is_addition { between(draw, 15, 40) } else { between(draw, 1, 9) } + nth * between(draw, 20, 70);
            schedule.entries.push(at(at_ms + after_ms).crash_for(Who::Leader, between(draw, 5, 300)));
        }
        at_ms += CHANGE_MS;
    }
    // With `heal_ms` after the end, deadlines apply to the whole run.
    let heal_ms = at_ms + 1;
    let end_ms = at_ms;
    Schedule { setup: Run { heal_ms, end_ms, ..schedule.setup }, ..schedule }
}

/// The first leader is cut off while it is asked for two removals, and the others undo one of its earlier changes. Then
/// the others are removed, so that it leads again, and are added again. Nothing from its first term may be resumed, or
/// block another change. Finally it is lost, and no node is elected without the nodes that were removed and added
/// again.
///
/// It looks for state about a pending change that a leader keeps after it has lost its term.
pub fn leads_again(draw: &mut Draw) -> Schedule {
    let first = Voters::first(1);
    let all = Voters::first(NODES);
    let back_ms = between(draw, 2_500, 2_600);
    let alone = Fault::Partition { side: vec![n(1)], span: Span::new(1_200, back_ms) };
    let mut schedule = with_members(
        first,
        cluster_of(NODES).run_until(12_800, vec![alone.into(), clients_at(600).every_ms(20).submit(5)]),
    );
    schedule.entries.push(at(7_705).crash_for(Who::Node(n(1)), PERMANENT_MS));
    schedule.entries.extend([
        change_to(Voters::first(4)).during(450..1_150),
        change_to(first.plus(n(4))).during(1_205..1_315),
        change_to(Voters::first(3)).during(1_800..2_500),
        change_to(first).during(back_ms + 100..back_ms + 1_600),
        change_to(first.plus(n(NODES))).during(4_800..6_800),
        change_to(all.minus(n(4))).during(6_850..7_650),
        change_to(Voters::first(3)).during(7_700..12_700),
    ]);
    schedule
}

/// After diverging logs or random faults, clients ask for one more change.
///
/// It looks for an interrupted change that blocks all later ones.
pub fn changes_after_faults(draw: &mut Draw) -> Schedule {
    let mut schedule = if draw.random.random_bool(0.5) { second_terms(draw) } else { mixed_faults(draw) };
    let Run { heal_ms, .. } = schedule.setup;
    // The contract's 2,000 ms for a change, with an election after the faults and one for a former member that returns.
    let for_ms = 2 * ELECTION_MS + 2_000;
    schedule.setup.end_ms = heal_ms + for_ms + 100;
    schedule.entries.push(request(ClientRequest::Another).during(heal_ms..heal_ms + for_ms));
    schedule
}

/// One of two members is removed, and more commands follow than a byte can count. So the last configuration is far back
/// in the log.
///
/// It looks for a node that searches only the end of its log for a configuration.
pub fn settled_long_ago(draw: &mut Draw) -> Schedule {
    let entries = vec![clients_at(1_500).submit(between(draw, 270, 300))];
    let mut schedule = with_members(Voters::first(2), cluster_of(NODES).run_until(1_600, entries));
    schedule.entries.push(change_to(Voters::first(1)).during(500..1_400));
    schedule
}

/// The first leader is cut off with a follower whose answers are slow. When they arrive, it leads again, two terms
/// later, and they refer to stale entries.
///
/// It looks for a leader that counts acknowledgements from an earlier term.
pub fn late_answers(_: &mut Draw) -> Schedule {
    // The answers arrive from 880 + 1,400 = 2,280 ms on, just when the last commands below are appended.
    let late = at(880).delay_link_for(n(2), n(1), 1_400, 420);
    let entries = vec![
        late,
        at(800).partition_for(&[n(1), n(2)], 500),
        clients_at(805).every_ms(10).submit(15),
        at(1_300).isolate_for(n(2), 1_100),
        // The next leader sends its last command only to the first leader, so no other remaining node can win.
        at(1_500).isolate_with_others_for(Who::Leader, 1, 20),
        clients_at(1_501).submit(1),
        at(1_520).crash_for(Who::Leader, PERMANENT_MS),
        clients_at(2_280).every_ms(10).submit(9),
    ];
    // The first leader is certainly n1, because it starts as the sole member.
    let mut schedule = with_members(Voters::first(1), cluster_of(NODES).heal_at(2_400, entries));
    schedule.entries.push(change_to(Voters::first(NODES)).during(400..790));
    schedule
}

/// Messages among the first `nodes` nodes take 11 to 20 ms.
fn slow_links(nodes: usize) -> impl Iterator<Item = processes::Entry<Next>> {
    let others = move |node| (1..=nodes).filter(move |other| *other != node).map(move |other| (node, other));
    let slow = |(from, to)| at(0).delay_link_for(n(from), n(to), 10, PERMANENT_MS);
    (1..=nodes).flat_map(others).map(slow)
}

/// The sole member is replaced by one or two other nodes, and all nodes crash. The members that they are given at boot
/// are long out of date.
///
/// It looks for a node that goes back to the initial members after a restart.
pub fn replaced_members(draw: &mut Draw) -> Schedule {
    let members = if draw.random.random_bool(0.5) { successor() } else { successor().plus(n(3)) };
    let entries = vec![
        clients_at(600).every_ms(10).submit(5),
        at(between(draw, 1_900, 2_100)).crash_for(Who::Everybody, between(draw, 5, 150)),
    ];
    let mut schedule = with_members(Voters::first(1), cluster_of(NODES).heal_at(2_250, entries));
    schedule.entries.push(change_to(members).during(700..1_800));
    schedule
}

/// A leader is cut off with a change, alone or with non-members, and is heard again after the others have made a
/// different change. In runs whose number is a multiple of four, it crashes in between, there was an earlier change,
/// and the others make theirs later. Before there is a leader, all nodes get a request.
///
/// It looks for a node that keeps a configuration after its entry was truncated.
pub fn isolated_changes(draw: &mut Draw) -> Schedule {
    let all = Voters::first(NODES);
    let last = n(NODES);
    // Two runs in a row have the same number of nodes that are no members: none, one or two.
    let non_members = case_per_pair(draw, &[0, 1, 2]);
    let first = (0..non_members).fold(all, |members, node| members.toggled(NodeId::new(node)));
    let crashes = draw.index.is_multiple_of(4);
    let isolation = at(800).isolate_with_others_for(Who::Leader, non_members, between(draw, 600, 1_200));
    // A command comes before the isolated change, so that more than the change is undone.
    let entries = vec![
        isolation,
        clients_at(700).submit(1),
        clients_at(801).every_ms(20).submit(5),
        clients_at(1_500).every_ms(100).submit(3),
    ];
    let initial = if crashes { first.minus(last) } else { first };
    let mut schedule = with_members(initial, cluster_of(NODES).heal_at(2_800, entries));
    schedule.entries.push(at(100).ask(Who::Everybody, ClientRequest::Members(initial.toggled(last))));
    if crashes {
        schedule.entries.push(change_to(first).during(450..790));
        schedule.entries.push(at(905).crash_for(Who::Leader, between(draw, 5, 40)));
    }
    // If the leader is cut off with a non-member, that node is to be added. Before it has the log, another is to be
    // removed.
    let isolated_change = if non_members > 0 { all.minus(last) } else { other_members(draw, first) };
    let majority_change = other_members(draw, first);
    // After a crash, a node must not confuse the members before the change with those before its last boot.
    let at_ms = if crashes { 2_050 } else { between(draw, 1_000, 1_200) };
    schedule.entries.extend([
        change_to(isolated_change).every_ms(7).during(801..901),
        change_to(majority_change).during(at_ms..at_ms + 1_000),
    ]);
    schedule
}
