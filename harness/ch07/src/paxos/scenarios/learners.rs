//! Paxos scenarios in which some nodes miss the announcement of the decision. They look for code that never tells
//! those nodes, although a later request obliges it to.

use harness::exercise::Draw;
use harness::simulation::at;
use sim::{Fault, When};

use super::super::contract::{DECISION_MS, MAX_REQUESTS, Value};
use super::mixed::{self, Outage};
use super::{
    FAULTY, FAULTY_MS, HOP_MS, LAST_MS, START_MS, Schedule, propose, random_cluster, rotated_nodes, schedule,
    with_fixed_latency, with_max_latency, with_values,
};

/// One node misses the decision. Another is asked after the last fault, and gets the decision in a message from before.
///
/// It looks for a node that hears the decision from another one, and assumes that all nodes know it.
pub fn late_announcement(draw: &mut Draw) -> Schedule {
    let [from, unaware, to, ..] = rotated_nodes::<5>(draw);
    // The prepare of `START_MS` (10) and the messages that follow it reach `to` just after the faults have ended.
    let slow = Fault::SlowLink { from, to, by_ms: FAULTY_MS - 10, span: FAULTY };
    let first = propose(from, Value(7), START_MS);
    let second = propose(to, Value(8), FAULTY_MS + 1);
    schedule(5, FAULTY_MS, vec![first, slow.into(), at(0).isolate_for(unaware, FAULTY_MS), second])
}

/// A variant of [`cut_off_for_minutes`].
#[derive(Clone, Copy)]
struct LongPartition {
    /// The partitions end at different moments of a long backoff.
    ends_early_by_ms: u64,
    /// The last request must reach everybody, however many requests before it could not.
    earlier_requests: u64,
    /// Whether the later requests go to the first proposer.
    asks_proposer: bool,
    /// Whether the proposer is itself cut off until near the end, so that it has retried hundreds of times when it
    /// decides.
    decides_late: bool,
}

/// A minority is cut off for nearly the whole run, and misses the decision of a proposer that stays up. Then a request
/// comes.
///
/// It looks for a node that stops announcing the decision after many attempts or requests.
pub fn cut_off_for_minutes(draw: &mut Draw) -> Schedule {
    let plain = LongPartition { ends_early_by_ms: 0, earlier_requests: 0, asks_proposer: true, decides_late: false };
    let case = draw.case(&[
        LongPartition { earlier_requests: 2, asks_proposer: false, ..plain },
        LongPartition { ends_early_by_ms: 2_000, earlier_requests: MAX_REQUESTS - 2, ..plain },
        LongPartition { ends_early_by_ms: 4_000, earlier_requests: 1, ..plain },
        LongPartition { ends_early_by_ms: 6_000, decides_late: true, ..plain },
    ]);
    let nodes = random_cluster(draw);
    let proposer = nodes[0];
    let heal_ms = LAST_MS - 1 - case.ends_early_by_ms;
    let asked = if case.asks_proposer { proposer } else { nodes[1] };
    let mut requests = vec![(START_MS, proposer), (heal_ms + 1, asked)];
    requests.extend((0..case.earlier_requests).map(|before| (heal_ms - 1 - 100 * before, asked)));
    let mut entries = with_values(requests, &mut draw.random);
    entries.push(at(0).partition_for(&nodes[nodes.len() / 2 + 1..], heal_ms));
    entries.extend(case.decides_late.then(|| at(0).isolate_for(proposer, heal_ms - 2 * DECISION_MS)));
    with_max_latency(schedule(nodes.len(), heal_ms, entries))
}

/// The requests after the last fault of [`learners_crash`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum LastRequest {
    ToLearner,
    ToProposer,
    RepeatedToProposer,
}

/// The proposer stays up, and each of the other nodes crashes at another step of accepting or learning. Then a request
/// comes.
///
/// It looks for a node that acknowledges the decision before it outputs it, and is never told again.
pub fn learners_crash(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    let (first_step, last_request) = cases.next(&[
        (0, LastRequest::ToLearner),
        (1, LastRequest::ToProposer),
        (2, LastRequest::ToProposer),
        (3, LastRequest::RepeatedToProposer),
    ]);
    let every_ms = cases.next(&[20, 200]);
    let nodes = random_cluster(draw);
    let heal_ms = 2 * DECISION_MS;
    let asked = if last_request == LastRequest::ToLearner { nodes[1] } else { nodes[0] };
    let mut requests = vec![(START_MS, nodes[0]), (heal_ms + 1, asked)];
    if last_request == LastRequest::RepeatedToProposer {
        // Steady requests must not postpone the announcement.
        requests.extend((1..=(DECISION_MS + 200) / every_ms).map(|later| (heal_ms + 1 + later * every_ms, asked)));
    }
    let mut entries = with_values(requests, &mut draw.random);
    // A typical node syncs its promise first, its acceptance second, and the decision third. Some designs need one
    // more.
    let steps = [When::BeforeOutput(1), When::BeforeSync(3), When::BeforeSync(2), When::BeforeSync(4)];
    for (&node, &when) in nodes[1..].iter().zip(steps.iter().cycle().skip(first_step)) {
        entries.push(at(0).crash_when(node, when, Some(5)));
    }
    with_max_latency(schedule(nodes.len(), heal_ms, entries))
}

/// Faults of all kinds. In one run of four, a minority is cut off from the beginning.
///
/// It looks for any combination of faults after which a node does not learn the decision.
pub fn any_faults(draw: &mut Draw) -> Schedule {
    let outage = if draw.index % 4 == 1 { Outage::MinorityCutOff } else { Outage::Any };
    mixed::any_faults(draw, outage)
}

/// A decision is announced. One node misses that, and another hears it just after it has been asked itself.
///
/// It looks for a node that gives up its attempt when it hears of the decision, and then tells nobody.
pub fn announcement_during_an_attempt(draw: &mut Draw) -> Schedule {
    const ANNOUNCED_MS: u64 = START_MS + 4 * HOP_MS;
    let [from, unaware, to] = rotated_nodes(draw);
    let entries = vec![
        propose(from, Value(7), START_MS),
        at(0).isolate_for(unaware, FAULTY_MS),
        at(ANNOUNCED_MS - 2).delay_link_for(from, to, FAULTY_MS + 3 - ANNOUNCED_MS - HOP_MS, HOP_MS),
        propose(to, Value(8), FAULTY_MS + 1),
    ];
    with_fixed_latency(3, FAULTY_MS, entries)
}
