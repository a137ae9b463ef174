//! Raft scenarios that combine several faults, or go to the contract's limits: elections on any network, late
//! copies of messages, and heavy load. Other exercises don't use them.
//!
//! Times are in milliseconds: `clients_at(700).submit(3)` sends three commands to the node that leads at 700 ms.

use harness::exercise::Draw;
use harness::processes::variety::{any_network, wrong_clocks};
use harness::processes::{Loss, Schedule, Who};
use harness::simulation::{at, message};
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::wait::Wait;
use sim::{Fault, NodeId, Pick, Span, Swarm, When};

use super::schedules::elections::{leader_returns, leader_returns_late, troublemaker};
use super::schedules::replication::everybody_asked_after_a_loss;
use super::schedules::{
    DOUBLE_SPEED_PPM, ELECTION_MS, PERMANENT_MS, between, clients_at, cluster_of, fault_at, first_leads, is_first_pair,
    n, shuffled, three_or_five,
};
use crate::raft::contract::{MAX_BUSY_MS, MAX_COMMANDS, MAX_DELAY_MS};
use crate::raft::world::Consensus;

/// Adds wrong wall clocks, which may jump at `jumps_ms`. `commands` is an upper bound for the commands that come at
/// once. Up to 20, the latencies may follow any pattern too. Beyond that, the contract promises random ones.
pub(super) fn vary_clocks_and_network(
    draw: &mut Draw,
    mut schedule: Schedule<Consensus>,
    commands: u64,
    jumps_ms: &[u64],
) -> Schedule<Consensus> {
    let nodes: Vec<NodeId> = (0..schedule.setup.nodes).map(NodeId::new).collect();
    schedule.entries.extend(wrong_clocks(&nodes, jumps_ms, &mut draw.random).into_iter().map(Into::into));
    const FEW_COMMANDS: u64 = 20;
    if commands <= FEW_COMMANDS {
        schedule.setup = any_network(schedule.setup, &mut draw.random);
    }
    schedule
}

/// A run with few commands, on any network. Wall clocks may jump while a leader is at work.
pub fn on_any_network(draw: &mut Draw, scenario: fn(&mut Draw) -> Schedule<Consensus>) -> Schedule<Consensus> {
    let schedule = scenario(draw);
    let clock_jumps_ms = [1_100, 2_200];
    let commands = 0;
    vary_clocks_and_network(draw, schedule, commands, &clock_jumps_ms)
}

/// The leader is cut off and comes back, on any network. After the first two runs it comes back late.
///
/// It looks for a deposed leader that never learns of the later term, or ignores it.
pub fn leader_returns_on_any_network(draw: &mut Draw) -> Schedule<Consensus> {
    let scenario = if is_first_pair(draw) { leader_returns } else { leader_returns_late };
    on_any_network(draw, scenario)
}

/// Two nodes ask for votes in the first term, and one follower votes for the loser. Later every node is asked.
///
/// It looks for a follower that names the candidate for which it voted as the leader.
pub fn rivals_boot_late(draw: &mut Draw) -> Schedule<Consensus> {
    let order = shuffled(draw, 5);
    // The partition lasts just beyond the longest advised election timeout, so that both sides have a candidate.
    let apart = at(0).partition_for(&[order[0], order[4]], 305);
    let mut entries =
        vec![apart, clients_at(1_500).submit_to(Who::Everybody, 1), clients_at(3_500).submit_to(Who::Everybody, 1)];
    entries.extend(first_leads(&order[1..]));
    cluster_of(5).run_until(3_600, entries)
}

/// A follower is down during the first election, so it has not voted. The request of a candidate that has lost reaches it
/// long afterwards, while clients keep asking it.
///
/// It looks for a follower that takes the candidate for which it votes as the leader.
pub fn late_vote_request(draw: &mut Draw, waits_in: &dyn Fn(&Schedule<Consensus>) -> Vec<Wait>) -> Schedule<Consensus> {
    const DELAY_MS: u64 = 1_500;
    const ROUND_TRIP_MS: u64 = 20;
    let order = shuffled(draw, 5);
    let follower = order[0];
    let mut timeouts = waits_in(&cluster_of(5).run_until(0, Vec::new()));
    timeouts.retain(|wait| wait.node != follower && wait.for_ms < ELECTION_MS);
    // The node with the longest timeout loses. When it becomes a candidate, the other three have had their election.
    let last = timeouts.into_iter().max_by_key(|wait| wait.for_ms);
    let (loser, candidate_ms) = last.map_or((order[1], ROUND_TRIP_MS), |wait| (wait.node, wait.for_ms));
    let apart_ms = candidate_ms + ROUND_TRIP_MS;
    let entries = vec![
        at(0).crash_for(follower, apart_ms),
        at(0).partition_for(&[follower, loser], apart_ms),
        at(0).delay_link_for(loser, follower, DELAY_MS, apart_ms),
        clients_at(candidate_ms + DELAY_MS).every_ms(4).submit_to(Who::Node(follower), 4),
    ];
    cluster_of(5).run_until(apart_ms + DELAY_MS + ROUND_TRIP_MS, entries)
}

/// A [`troublemaker`] comes back, and at first it hears nothing. So the leader learns of the later term from a request
/// for a vote, not from an answer. The other follower is lost, so this leader has to win again.
///
/// It looks for a leader that steps down without starting its election timer when it refuses the vote.
pub fn deaf_troublemaker(draw: &mut Draw) -> Schedule<Consensus> {
    let mut schedule = troublemaker(draw, Who::Follower);
    schedule.entries.push(at(0).block_for(&[n(1), n(2)], &[n(3)], 1_800));
    cluster_of(3).run_until(1_900 + ELECTION_MS, schedule.entries)
}

/// The largest minority, with the lowest numbers, has missed a command. It comes back when as many others are lost, so
/// the only node that can win needs every vote. In a cluster of three, the clock of n1 runs twice as fast.
///
/// It looks for elections that favour low node numbers.
pub fn first_nodes_cannot_win(draw: &mut Draw) -> Schedule<Consensus> {
    let nodes = three_or_five(draw);
    let back_ms = between(draw, 1_200, 1_400);
    let apart = at(0).partition_for(&Vec::from_iter((1..=nodes / 2).map(n)), back_ms);
    let fast = at(0).drift_clock(n(1), DOUBLE_SPEED_PPM);
    let extra_fault = if nodes == 3 { fast } else { at(back_ms - 20).crash_for(Who::Follower, PERMANENT_MS) };
    let entries =
        vec![apart, clients_at(1_000).submit(1), extra_fault, at(back_ms - 10).crash_for(Who::Leader, PERMANENT_MS)];
    cluster_of(nodes).run_until(back_ms + ELECTION_MS + 100, entries)
}

/// A leader is cut off for long enough to step down by itself. Every node is asked for a command after its return.
///
/// It looks for a former leader that does not name its successor.
pub fn asked_after_a_return(draw: &mut Draw) -> Schedule<Consensus> {
    let mut schedule = leader_returns_late(draw);
    schedule.entries.push(clients_at(schedule.setup.end_ms - 100).submit_to(Who::Everybody, 1));
    schedule
}

/// The first leader is lost permanently, and [old messages arrive again](with_late_copies).
///
/// It looks for a node that takes the sender of a stale message for the leader.
pub fn late_copies(draw: &mut Draw) -> Schedule<Consensus> {
    with_late_copies(everybody_asked_after_a_loss(draw))
}

/// The first leader restarts, late enough for nodes that are slow to elect one, and
/// [old messages arrive again](with_late_copies).
///
/// It looks for a node that forgets or changes its leader because of a message of an earlier term.
pub fn late_copies_after_a_restart(_: &mut Draw) -> Schedule<Consensus> {
    with_late_copies(cluster_of(3).run_until(4_700, vec![at(1_600).crash_for(Who::Leader, 20)]))
}

/// The first messages of every link arrive again, long after the next election, while every node is asked for commands.
fn with_late_copies(mut schedule: Schedule<Consensus>) -> Schedule<Consensus> {
    for (from, to) in links(schedule.setup.nodes) {
        schedule.entries.extend((1..=8).map(|nth| at(0).duplicate(message(from, to, nth), MAX_DELAY_MS)));
    }
    // The first messages are sent after an election timeout of 150 ms or more, so their copies arrive from 3,150 ms on.
    // Requests come faster than heartbeats, so that one falls between a copy and the heartbeat that corrects it.
    schedule
        .entries
        .push(clients_at(3_150).every_ms(19).submit_to(Who::Everybody, (schedule.setup.end_ms - 3_150) / 19));
    schedule
}

/// The sender and the receiver of every link.
fn links(nodes: usize) -> impl Iterator<Item = (NodeId, NodeId)> {
    (1..=nodes).flat_map(move |from| (1..=nodes).filter(move |to| *to != from).map(move |to| (n(from), n(to))))
}

/// How commands come.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Load {
    /// There is only one.
    Single,
    /// Dozens come one after another.
    Steady,
    /// Hundreds come at the same moment.
    Burst,
}

/// Commands come steadily, or in one run of three there is only one. Every link loses a message at about that time.
///
/// It looks for a leader that does not resend in time.
pub fn every_link_loses_one(draw: &mut Draw) -> Schedule<Consensus> {
    // `released_runs.txt` gives this scenario the runs 0, 7 and 9, so run 7 has the single command.
    let load = draw.case(&[Load::Steady, Load::Single, Load::Steady]);
    lossy_load(draw, load)
}

/// Hundreds of commands come at once, and every link loses a message at about that time.
///
/// It looks for indices that are sent in one byte, and for a leader that refuses commands while many are uncommitted.
pub fn hundreds_at_once(draw: &mut Draw) -> Schedule<Consensus> {
    lossy_load(draw, Load::Burst)
}

/// Every link loses one message under this load. If it is steady, two of five nodes are down, so that every loss holds
/// up a commit.
fn lossy_load(draw: &mut Draw, load: Load) -> Schedule<Consensus> {
    let nodes = three_or_five(draw);
    let (times, every_ms) = match load {
        Load::Single => (1, 0),
        Load::Steady => (70, 12),
        Load::Burst => (300, 0),
    };
    let mut entries = vec![clients_at(1_000).every_ms(every_ms).submit(times)];
    if nodes == 5 && load == Load::Steady {
        entries.extend([700, 701].map(|at_ms| at(at_ms).crash_for(Who::Follower, PERMANENT_MS)));
    }
    for (from, to) in links(nodes) {
        // With a heartbeat every 50 ms, a link has carried about 16 messages when the commands begin.
        entries.push(at(0).lose(message(from, to, between(draw, 17, 24) as u32)));
    }
    vary_clocks_and_network(draw, cluster_of(nodes).run_until(1_600 + times * every_ms, entries), times, &[1_100])
}

/// The second leader stays as long as the limits allow, and fills the log one command at a time. So each command has
/// messages of its own. Every link loses one of them.
///
/// It looks for counters of messages or entries that overflow during one term.
pub fn long_term(draw: &mut Draw) -> Schedule<Consensus> {
    let mut entries = vec![at(700).crash_for(Who::Leader, 20), clients_at(1_400).every_ms(40).submit(MAX_COMMANDS)];
    entries.extend(links(3).map(|(from, to)| at(0).lose(message(from, to, between(draw, 80, 600) as u32))));
    vary_clocks_and_network(draw, cluster_of(3).run_until(MAX_BUSY_MS, entries), 1, &[5_000, 12_000])
}

/// A number of commands at a fixed interval.
pub struct Stream {
    pub times: u64,
    pub every_ms: u64,
}

/// Commands come without a break, for longer than an election timeout. Nothing fails, but some messages arrive again.
///
/// It looks for a leader that puts off sending for as long as commands keep coming.
pub fn steady_load(draw: &mut Draw, Stream { times, every_ms }: Stream) -> Schedule<Consensus> {
    let mut entries = vec![clients_at(1_400).every_ms(every_ms).submit(times)];
    for (from, to) in links(3) {
        // No copy comes in the first 400 ms: the answer to it could make a silent leader send.
        let copies = [(1, 1_700), (2, 1_700), (between(draw, 60, 150) as u32, 100)];
        entries.extend(copies.map(|(nth, after_ms)| at(0).duplicate(message(from, to, nth), after_ms)));
    }
    cluster_of(3).run_until(1_950 + times * every_ms, entries)
}

/// The way in which the two survivors of [`lone_successor`] were kept apart.
#[derive(Clone, Copy)]
struct Separation {
    /// If the outage lasts for most of the longest run: how long before its end the successor is paused. After the longer
    /// pause it is several terms behind n3, so its first attempt fails.
    pause_ms: Option<u64>,
    /// The successor was cut off while n3 voted in a later term.
    misses_a_term: bool,
}

/// The leader crashes permanently. Of the two nodes that remain, n3 lacks a command, so the other one must be the
/// successor. It looks for timeouts that have grown too long, and for a node that does not catch up with a later term.
pub fn lone_successor(draw: &mut Draw) -> Schedule<Consensus> {
    const SHORT_PAUSE_MS: u64 = 3_000;
    const LONG_PAUSE_MS: u64 = 20_000;
    let Separation { pause_ms, misses_a_term } = draw.case(&[
        Separation { pause_ms: Some(SHORT_PAUSE_MS), misses_a_term: false },
        Separation { pause_ms: Some(LONG_PAUSE_MS), misses_a_term: false },
        Separation { pause_ms: Some(LONG_PAUSE_MS), misses_a_term: true },
        Separation { pause_ms: None, misses_a_term: true },
    ]);
    let lost_ms = ELECTION_MS + 500;
    let back_ms = if pause_ms.is_some() { between(draw, 80_000, 86_000) } else { lost_ms + ELECTION_MS + 100 };
    let partition =
        if misses_a_term { at(lost_ms).isolate_for(n(2), back_ms - lost_ms) } else { at(0).isolate_for(n(3), back_ms) };
    let mut entries =
        vec![partition, clients_at(ELECTION_MS).submit(1), at(lost_ms + 10).crash_for(Who::Leader, PERMANENT_MS)];
    if let Some(pause_ms) = pause_ms {
        // Overdue timers fire when a pause ends. So every node has just begun a timeout when the outage ends.
        entries.push(at(back_ms - pause_ms).pause_for(n(1), pause_ms - 300));
        entries.push(at(back_ms - pause_ms).pause_for(n(2), pause_ms - 300));
        entries.push(at(back_ms - SHORT_PAUSE_MS).pause_for(n(3), SHORT_PAUSE_MS - 20));
    }
    if misses_a_term {
        entries.push(at(0).crash_for(Who::Node(n(3)), lost_ms));
        entries.extend([n(1), n(2)].map(|node| at(lost_ms).crash_for(Who::Node(node), 1)));
    }
    cluster_of(3).run_until(back_ms + ELECTION_MS + 100, entries)
}

/// Faults of all kinds: at leaders, at any step of a disk, and in the network. They may follow a minute in which n1 is
/// alone and keeps starting elections. It looks for bugs that need several faults. The lists of values are just spreads
/// from small to large.
pub fn turmoil(draw: &mut Draw) -> Schedule<Consensus> {
    const STEADY_COMMANDS: u64 = 30;
    let nodes = three_or_five(draw);
    // `released_runs.txt` gives this scenario the runs 5 to 14, so two of them (6 and 13) are long.
    let begins_alone = draw.case(&[false, false, false, false, false, false, true]);
    let start_ms = if begins_alone { 80_000 } else { 600 };
    let length_ms = draw.random.pick(&[1_200, 2_000, 3_500]);
    let span = Span::new(start_ms, start_ms + length_ms);

    let burst = draw.random.pick(&[0, 3, 20, 70, 260]);
    let burst_ms = time_in(span, draw);
    let mut entries =
        vec![clients_at(start_ms).every_ms(length_ms / STEADY_COMMANDS).submit_to(Who::Everybody, STEADY_COMMANDS)];
    entries.push(clients_at(draw.random.pick(&[start_ms, burst_ms])).submit(burst));

    if begins_alone {
        entries.extend((2..=nodes).map(|node| at(0).crash_for(Who::Node(n(node)), start_ms)));
    }
    entries.push(at(time_in(span, draw)).crash_for(Who::Everybody, 40));
    for _ in 0..draw.random.pick(&[1, 3, 6]) {
        let losses = [Loss::CutOff(0), Loss::CutOff(nodes / 2 - 1), Loss::Mute, Loss::Pause, Loss::Behind(400)];
        entries.push(fault_at(time_in(span, draw), Who::Leader, draw.random.pick(&losses), between(draw, 300, 900)));
    }
    for _ in 0..draw.random.pick(&[2, 8, 20]) {
        entries.push(crash_in_a_handler(draw, nodes, span).into());
    }
    let other_faults = Swarm::of(nodes, &Kind::ANY, length_ms + 600).draw(&mut draw.random);
    entries.extend(other_faults.into_iter().map(Into::into));
    vary_clocks_and_network(draw, cluster_of(nodes).heal_at(span.until_ms, entries), burst, &[burst_ms, span.until_ms])
}

fn time_in(span: Span, draw: &mut Draw) -> u64 {
    between(draw, span.from_ms, span.until_ms)
}

/// A random node crashes between two effects of a handler, and keeps a random part of its unsynced writes.
fn crash_in_a_handler(draw: &mut Draw, nodes: usize, span: Span) -> Fault {
    let node = NodeId::new(between(draw, 0, nodes as u64) as usize);
    let nth = between(draw, 1, 25) as u32;
    let points = [
        When::BeforeSync(nth),
        When::AfterSync(nth),
        When::BeforeOutput(nth),
        When::Halfway(time_in(span, draw)),
        When::BeforeSend(3 * nth),
    ];
    let when = draw.random.pick(&points);
    let kept_writes = draw.random.pick(&[0, 1, 2, 40]);
    let keep = draw.random.pick(&[Keep::Nothing, Keep::First(kept_writes), Keep::FirstThenTorn(kept_writes)]);
    at(0).keeping(keep).crash_when(node, when, Some(draw.random.pick(&[1, 20, 200])))
}
