//! Scenarios in which a node asks for votes during a leader's lease. A leader is *confirmed* when a majority has
//! answered it, and for the length of a lease after that no other node may be elected.
//!
//! Times are in milliseconds: `clients_at(700).submit(3)` sends three commands to the node that leads at 700 ms.
//! `Habits` configures the service on top of the log, which takes a snapshot after `every` entries.
//!
//! A lease lasts 150 ms, and the advised election timeout is 200 to 400 ms. Whether a vote falls into a lease depends
//! on the nodes' random timeouts, so each scenario repeats its faults several times.

use harness::exercise::Draw;
use harness::processes::Who;
use harness::simulation::{at, message};
use rand::RngExt;
use sim::{Fault, NodeId, Span};

use super::{Entry, Habits, SMALL_SNAPSHOTS, Schedule, clock_jumps, frequent_snapshots, narrow, with_service};
use crate::raft::schedules::{PERMANENT_MS, between, clients_at, cluster_of, n, three_or_five};

/// The fault that happens when a node that has been losing elections comes back.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum OnReturn {
    /// All other nodes restart.
    VotersRestart,
    /// The leader is cut off with a single follower.
    OneFollowerLeft,
}

/// Repeatedly, a node that has been losing elections comes back while the others have just heard from their leader.
///
/// It looks for a node that votes right after its boot, and for a leader that is confirmed by a minority.
pub fn returning_candidates(draw: &mut Draw, on_return: OnReturn) -> Schedule {
    let nodes = three_or_five(draw);
    let mut entries = vec![clients_at(500).every_ms(10).submit(3)];
    for from_ms in (700..3_500).step_by(700) {
        let who = NodeId::new(draw.random.random_range(0..nodes));
        let at_ms = between(draw, from_ms, from_ms + 100);
        let back_ms = between(draw, from_ms + 350, from_ms + 500);
        entries.push(at(at_ms).isolate_for(Who::Node(who), back_ms - at_ms));
        for node in (0..nodes).map(NodeId::new).filter(|node| *node != who) {
            // This is drawn even where it is not used, because tokens depend on the order of the draws.
            let then_ms = between(draw, back_ms, back_ms + 60);
            if on_return == OnReturn::VotersRestart {
                // They forget which leader they have heard from, or when.
                entries.push(at(then_ms).crash_for(Who::Node(node), 2));
            }
        }
        if on_return == OnReturn::OneFollowerLeft {
            entries.push(at(back_ms).isolate_with_others_for(Who::Leader, 1, 500));
        }
    }
    with_service(frequent_snapshots(draw), cluster_of(nodes).run_until(4_000, entries))
}

/// A follower misses its leader and is paused until its election timeout is over. So the time of its vote request is
/// known, and no heartbeat comes first to end a PreVote. Its leader was confirmed a moment ago. Every other time the
/// leader has crashed since, and the lease from its boot is nearly over.
///
/// It looks for a voter that waits for less than a lease.
pub fn paused_followers(draw: &mut Draw) -> Schedule {
    let mut entries = vec![clients_at(500).every_ms(10).submit(3)];
    // `released_runs.txt` gives this scenario (`sleepers`) only even runs (14, 20, 34), so parity would not vary.
    let crashes_in_even_rounds = draw.index.is_multiple_of(4);
    for (round, from_ms) in (650..3_500).step_by(900).enumerate() {
        let wakes_ms = from_ms + between(draw, 460, 510);
        entries.push(at(from_ms).isolate_for(Who::Follower, wakes_ms - from_ms));
        // Messages in flight arrive first.
        entries.push(at(from_ms + 15).pause_for(Who::Follower, wakes_ms - from_ms - 15));
        if round.is_multiple_of(2) == crashes_in_even_rounds {
            entries.push(at(wakes_ms - between(draw, 100, 120)).crash_for(Who::Leader, 2));
        }
    }
    with_service(frequent_snapshots(draw), cluster_of(3).run_until(4_000, entries))
}

/// One link after another fails. The node that can't hear its leader keeps starting elections, and the third node hears
/// both. Their wall clocks jump, too.
///
/// It looks for a node that votes while it hears a leader, or measures the lease on the wall clock.
pub fn cut_links(draw: &mut Draw) -> Schedule {
    let links = [(n(1), n(2)), (n(2), n(3)), (n(3), n(1))];
    let jumps_per_node = 15;
    let mut entries = clock_jumps(draw, 3, jumps_per_node, Span::new(700, 4_300));
    for (from_ms, (a, b)) in (700..4_300).step_by(600).zip(links.into_iter().cycle()) {
        let period_ms = 600;
        entries.push(at(from_ms).cut_link_for(a, b, period_ms));
    }
    with_service(frequent_snapshots(draw), cluster_of(3).run_until(4_300, entries))
}

/// A leader comes back when the others are about to elect a new one. Messages are slow, so a heartbeat fits between
/// whatever they ask each other first and their votes.
///
/// It looks for a node that respects the lease in a PreVote, but not in the vote itself.
pub fn short_absences(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let mut entries = vec![Fault::Jittery { up_to_ms: 70, span: Span::new(600, PERMANENT_MS) }.into()];
    entries.extend((700..5_000).step_by(400).map(|at_ms| at(at_ms).isolate_for(Who::Leader, between(draw, 160, 260))));
    with_service(frequent_snapshots(draw), cluster_of(nodes).run_until(5_200, entries))
}

/// A node misses its leader for a moment, and asks the only node that would vote for it. The answers are slow, so the
/// asking node may have heard from its leader again by then.
///
/// It looks for a node that votes for itself during a lease.
pub fn late_promises(draw: &mut Draw) -> Schedule {
    let cut = |from, to, span| Fault::OneWay { from: vec![n(from)], to: vec![n(to)], span }.into();
    let later = Span::new(800, PERMANENT_MS);
    let mut entries = vec![
        // The first node leads, because the second lacks this command, and then the last node lacks what those two
        // have.
        clients_at(600).submit(1),
        at(0).crash_for(Who::Node(n(2)), 850),
        at(800).crash_for(Who::Node(n(3)), 700),
        cut(1, 3, later),
        cut(3, 1, later),
        Fault::SlowLink { from: n(3), to: n(2), by_ms: 60, span: later }.into(),
    ];
    // A node with a short timeout is elected during the longer outages.
    for (from_ms, min_ms) in (1_700..4_900).step_by(400).zip((210..).step_by(10)) {
        entries.push(cut(1, 2, Span::new(from_ms, from_ms + between(draw, min_ms, min_ms + 30))));
    }
    with_service(frequent_snapshots(draw), cluster_of(3).run_until(5_100, entries))
}

/// Answers to a leader are delayed. Meanwhile it has asked again without success, and another node may have been
/// elected.
///
/// It looks for a lease that is counted from the arrival of an answer, and not from the sending of its request.
pub fn late_answers(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let mut entries = Vec::new();
    for from_ms in (700..3_500).step_by(700) {
        entries.push(at(from_ms).delay_incoming_for(Who::Leader, between(draw, 250, 450), 50));
        entries.push(at(from_ms + 50).isolate_for(Who::Leader, 500));
    }
    with_service(frequent_snapshots(draw), cluster_of(nodes).run_until(4_000, entries))
}

/// A node has a command that the others lack, and refuses to vote for them. So it may start an election just after one
/// of them was elected, when the voters have not heard from the new leader yet.
///
/// It looks for a leader that takes its votes for a confirmation.
pub fn close_elections(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let mut entries = vec![Fault::Jittery { up_to_ms: 40, span: Span::new(600, PERMANENT_MS) }.into()];
    for from_ms in (700..3_500).step_by(550) {
        // The command reaches only a minority: the leader alone among three nodes, and one follower too among five.
        entries.push(at(from_ms).isolate_with_others_for(Who::Leader, nodes / 4, 20));
        entries.push(clients_at(from_ms + 1).submit(1));
        entries.push(at(from_ms + 10).crash_for(Who::Leader, 5));
    }
    with_service(frequent_snapshots(draw), cluster_of(nodes).run_until(4_000, entries))
}

/// Leaders crash, and some lead again soon, while their old messages still arrive.
///
/// It looks for a leader that is confirmed by answers from before its restart.
pub fn restarted_leaders(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let mut entries: Vec<_> = (800..3_500).step_by(600).map(|at_ms| at(at_ms).crash_for(Who::Leader, 2)).collect();
    for link in 0..nodes * nodes {
        let from = NodeId::new(link % nodes);
        let to = NodeId::new(link / nodes);
        let again = |nth| at(0).duplicate(message(from, to, nth), between(draw, 250, 600));
        entries.extend((5..60).step_by(4).map(again));
    }
    with_service(frequent_snapshots(draw), cluster_of(nodes).run_until(4_000, entries))
}

/// A node is behind, and the last thing that it gets from its leader is what it lacks: a snapshot, or many entries,
/// which take a while. Then the other follower, which was unreachable and lacks nothing, asks for its vote.
///
/// It looks for a follower that renews its wait only for heartbeats.
pub fn vote_after_a_transfer(draw: &mut Draw) -> Schedule {
    let mut entries = Vec::new();
    for from_ms in (700..5_000).step_by(1_200) {
        let span = Span::new(from_ms + 120, from_ms + 600);
        entries.extend(narrow(span));
        entries.extend([
            at(from_ms).isolate_for(Who::Follower, 130),
            clients_at(from_ms + 5).submit(16),
            // Both are on the same side.
            at(from_ms + 60).isolate_with_others_for(Who::Leader, 1, 125),
            at(from_ms + between(draw, 180, 190)).isolate_for(Who::Leader, 400),
        ]);
    }
    let habits = draw.case(&[
        Habits { every: 4, size_bytes: 400, ..SMALL_SNAPSHOTS },
        Habits { every: 1_000, command_bytes: 20, ..SMALL_SNAPSHOTS },
    ]);
    with_service(habits, cluster_of(3).run_until(5_500, entries))
}

/// Two of five nodes are down, so each of many elections needs the votes of all others. Some votes are lost and some
/// are duplicated. Or one node is so far away that its votes arrive when their term is over.
///
/// It looks for votes that are counted twice, or in the wrong term.
pub fn few_voters(draw: &mut Draw) -> Schedule {
    let loses_votes = draw.case(&[true, false]);
    let down = |number| at(0).crash(n(number));
    let span = Span::new(0, PERMANENT_MS);
    let mut entries: Vec<Entry> = vec![down(1), down(2), Fault::Duplicating { percent: 80, span }.into()];
    if loses_votes {
        entries.push(Fault::Lossy { percent: 30, span }.into());
    } else {
        // A round trip then takes over 340 ms, which is longer than most election timeouts.
        let slow = |(from, to)| Fault::SlowLink { from: n(from), to: n(to), by_ms: 170, span }.into();
        entries.extend([(3, 5), (5, 3), (4, 5), (5, 4)].map(slow));
    }
    entries.extend((800..3_800).step_by(400).map(|at_ms| at(at_ms).crash_for(Who::Leader, 2)));
    with_service(frequent_snapshots(draw), cluster_of(5).run_until(4_000, entries))
}
