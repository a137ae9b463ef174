//! Paxos scenarios in which messages of an old attempt arrive during a later one. They have a fixed latency (`HOP_MS` or
//! `MESSAGE_MS`), so that a fault can hit a known phase of an attempt.

use harness::NodeId;
use harness::exercise::Draw;
use harness::simulation::at;
use rand::seq::SliceRandom;
use sim::{Fault, Span, When};

use super::super::contract::{DECISION_MS, MESSAGE_MS};
use super::{
    ACCEPTANCES_SENT_MS, ATTEMPT_MS, Entries, HOP_MS, LAST_MS, PROMISES_SENT_MS, RESTART_CYCLE_MS, SILENCE_MS,
    START_MS, Schedule, fill_disks, pause_with_short_backlog, random_cluster, rotated_nodes, schedule, shortened,
    with_fixed_latency, with_max_latency, with_values,
};

/// The time at which a proposer restarts that is down only briefly.
const EARLY_RETURN_MS: u64 = 500;

/// The message that arrives late in an [`echo`].
#[derive(Clone, Copy)]
enum Late {
    /// A promise, on its way to the proposer.
    Promise,
    /// An accept, on its way from the proposer.
    Accept,
}

/// An [`echo`] arrives soon after its proposer has restarted once.
///
/// It looks for a ballot that is used twice, and for a message that is counted for the wrong ballot.
pub fn echo_after_a_restart(draw: &mut Draw) -> Schedule {
    let late = draw.case(&[Late::Promise, Late::Accept]);
    let restarts = 1;
    echo(draw, late, restarts, EARLY_RETURN_MS)
}

/// An [`echo`] arrives after up to hundreds of restarts, and in half of the runs after minutes.
///
/// It looks for ballots that wrap around, and for promises that expire.
pub fn echo_from_long_ago(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    // Each restart uses a ballot, so after 256 of them a round that is kept in a byte is the same again.
    let (late, restarts) = cases.next(&[
        (Late::Promise, 256),
        (Late::Accept, 256),
        (Late::Promise, 1),
        (Late::Accept, 1),
        (Late::Promise, 64),
    ]);
    let back_ms = cases.next(&[EARLY_RETURN_MS, SILENCE_MS]);
    echo(draw, late, restarts, back_ms)
}

/// A message arrives when others have decided and its proposer has a later ballot. The proposer is down until
/// `back_ms`, and restarts this many times.
/// Such a delayed message is called an *echo* here.
fn echo(draw: &mut Draw, late: Late, restarts: u64, back_ms: u64) -> Schedule {
    let nodes = random_cluster(draw);
    let proposer = nodes[0];
    let quorum = &nodes[..=nodes.len() / 2];
    let crash_ms = START_MS + ATTEMPT_MS;
    let last_ms = back_ms + RESTART_CYCLE_MS * restarts;
    let mut entries = vec![
        at(0).partition_for(quorum, crash_ms),
        Fault::Partition { side: vec![proposer], span: Span::new(crash_ms, last_ms) }.into(),
        at(crash_ms).crash_for(proposer, back_ms - crash_ms),
    ];
    for &node in &quorum[1..] {
        let (from, to, sent_ms) = match late {
            Late::Promise => (node, proposer, START_MS + HOP_MS),
            Late::Accept => (proposer, node, START_MS + 2 * HOP_MS),
        };
        // The message arrives 1 ms after the last request, before any answer to the new prepares.
        let by_ms = last_ms + 1 - sent_ms - HOP_MS;
        let span = Span::new(sent_ms - 2, crash_ms);
        entries.push(Fault::SlowLink { from, to, by_ms, span }.into());
    }
    entries.extend((1..restarts).map(|nth| at(back_ms + RESTART_CYCLE_MS * nth + 1).crash_for(proposer, 1)));
    let requests = (1..=restarts)
        .map(|nth| (back_ms + RESTART_CYCLE_MS * nth, proposer))
        .chain([(START_MS, proposer), (50, nodes[1])]);
    entries.extend(with_values(requests.collect(), &mut draw.random));
    shortened(with_fixed_latency(nodes.len(), last_ms + 1, entries))
}

/// A proposer is refused, tries again with a higher ballot, and crashes before one of its syncs. After its restart it is
/// refused once more, and a rival gets a value chosen with its help. Then the promise for the ballot from before the crash
/// arrives.
///
/// It looks for a ballot that is sent before it is on the disk, so that the proposer comes back to it after a restart.
pub fn forgotten_ballot(draw: &mut Draw) -> Schedule {
    const ASKED_MS: u64 = 40;
    /// The proposer is paused until then, so its second attempt is overdue whatever its timeout is.
    const RETRY_MS: u64 = ASKED_MS + DECISION_MS;
    const ASKED_AGAIN_MS: u64 = RETRY_MS + 2 * HOP_MS;
    const RIVAL_ASKED_MS: u64 = ASKED_AGAIN_MS + 3 * HOP_MS;
    const ARRIVAL_MS: u64 = RIVAL_ASKED_MS + ATTEMPT_MS;
    const HEAL_MS: u64 = ARRIVAL_MS + ATTEMPT_MS;
    let [proposer, witness, rival] = rotated_nodes(draw);
    // The first attempt takes one sync or two, and a design may have another at its boot.
    let sync = [2, 3, 4][draw.index as usize / 3 % 3];
    let mut entries: Entries = vec![
        at(0).isolate_for(witness, ASKED_MS),
        at(0).isolate_for(rival, RIVAL_ASKED_MS),
        at(0).cut_link_for(witness, rival, HEAL_MS),
        at(ASKED_MS + 1).pause_for(proposer, RETRY_MS - ASKED_MS - 1),
        at(0).crash_when(proposer, When::BeforeSync(sync), Some(1)),
        at(RETRY_MS).delay_link_for(witness, proposer, ARRIVAL_MS - RETRY_MS - 2 * HOP_MS, PROMISES_SENT_MS),
        // The proposer does not hear of the decision.
        at(RIVAL_ASKED_MS + ACCEPTANCES_SENT_MS).isolate_for(rival, HEAL_MS - RIVAL_ASKED_MS - ACCEPTANCES_SENT_MS),
    ];
    let mut requests = vec![(ASKED_MS, proposer), (ASKED_AGAIN_MS, proposer), (RIVAL_ASKED_MS, rival)];
    // Alone, the others use up ballots. So the rival's next one lies between the two of the restarted proposer.
    for (node, ballots) in [(witness, 5), (rival, 2)] {
        for at_ms in (0..ballots).map(|nth| START_MS + RESTART_CYCLE_MS * nth) {
            requests.push((at_ms, node));
            entries.push(at(at_ms + 1).crash_for(node, 1));
        }
    }
    entries.extend(with_values(requests, &mut draw.random));
    shortened(with_fixed_latency(3, HEAL_MS, entries))
}

/// The way in which a proposer is made to begin its second attempt at a known time.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Retry {
    AfterPause,
    AfterRestarts(u64),
}

/// An acceptance arrives in a much later attempt of its proposer, which is one acceptance short of a majority. In the
/// end a rival's value is chosen, because its ballot lies between the two. The checker can't know how long a proposer
/// waits before it retries. So the proposer is paused until its retry is overdue, or it restarts and is asked again.
///
/// It looks for a proposer that counts acceptances without comparing their ballots.
pub fn old_acceptance(draw: &mut Draw) -> Schedule {
    const ASKED_MS: u64 = 20;
    /// The slow acceptance would have arrived at this time.
    const DUE_MS: u64 = ASKED_MS + 4 * HOP_MS;
    const STOPPED_MS: u64 = DUE_MS + 1;
    const RIVALS_CUT_OFF_MS: u64 = ASKED_MS + 2 + PROMISES_SENT_MS;
    // With the most restarts, the rounds of the two attempts are 256 apart.
    let (size, retry) = draw.case(&[
        (3, Retry::AfterPause),
        (5, Retry::AfterPause),
        (3, Retry::AfterRestarts(254)),
        (5, Retry::AfterRestarts(255)),
    ]);
    let mut nodes: Vec<NodeId> = (0..size).map(NodeId::new).collect();
    nodes.shuffle(&mut draw.random);
    let (quorum, rivals) = nodes.split_at(size / 2 + 1);
    let proposer = quorum[0];
    let slow = quorum[1];
    let rival = rivals[0];
    let retry_ms = if retry == Retry::AfterPause { LAST_MS } else { 1_000 };
    let heal_ms = retry_ms + ATTEMPT_MS;

    // Only one node of the quorum hears the rival. Among three nodes, that has to be the proposer.
    let deaf_to_rival = if size == 3 { vec![slow] } else { vec![proposer, slow] };
    // The old acceptance arrives just after the second attempt has sent its accepts.
    let arrival_ms = retry_ms + 2 * HOP_MS + 2;
    let acceptance_sent = Span::new(DUE_MS - HOP_MS - 2, DUE_MS);
    let mut entries: Entries = vec![
        at(0).block_for(quorum, rivals, ASKED_MS + HOP_MS + 1),
        at(0).block_for(rivals, &deaf_to_rival, RIVALS_CUT_OFF_MS),
        Fault::SlowLink { from: slow, to: proposer, by_ms: arrival_ms - DUE_MS, span: acceptance_sent }.into(),
        // The slow node misses the accept of the second attempt.
        Fault::OneWay { from: vec![proposer], to: vec![slow], span: Span::new(retry_ms + PROMISES_SENT_MS, heal_ms) }
            .into(),
    ];
    // The rival uses up a ballot first, so that its next ballot is higher than the proposer's.
    let mut requests = vec![(2, rival), (ASKED_MS, proposer), (ASKED_MS + 2, rival), (heal_ms + 1, rival)];
    entries.extend([at(0).isolate_for(rival, START_MS), at(4).crash_for(rival, 1)]);
    entries.extend([
        Fault::Partition { side: rivals.to_vec(), span: Span::new(RIVALS_CUT_OFF_MS, heal_ms) }.into(),
        at(STOPPED_MS).crash_for(rival, retry_ms - STOPPED_MS),
    ]);
    match retry {
        Retry::AfterPause => entries.extend(pause_with_short_backlog(proposer, Span::new(STOPPED_MS, retry_ms))),
        Retry::AfterRestarts(restarts) => {
            entries.push(Fault::Partition { side: vec![proposer], span: Span::new(STOPPED_MS, retry_ms - 1) }.into());
            for at_ms in (0..=restarts).map(|before| retry_ms - RESTART_CYCLE_MS * before) {
                entries.push(at(at_ms - 2).crash_for(proposer, 1));
                requests.push((at_ms, proposer));
            }
        }
    }
    // Every node that may have accepted the second attempt dies, so the rival decides without them.
    entries.push(
        Fault::Partition { side: vec![proposer], span: Span::new(retry_ms + ACCEPTANCES_SENT_MS, heal_ms) }.into(),
    );
    entries.extend(quorum.iter().filter(|other| **other != slow).map(|other| at(heal_ms - 4).crash(*other)));
    entries.extend(with_values(requests, &mut draw.random));
    shortened(with_fixed_latency(size, heal_ms, entries))
}

/// The old messages that [`trickle`] in.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Stale {
    /// The first node's ballots from before its restarts, all below one that everybody has heard.
    Ballots,
    /// The first node's announcements of the decision. The last node has missed them all.
    Announcements,
}

/// Old messages of the first node keep arriving for longer than a request may wait. Either the first node is asked
/// again, or it dies and the second node is asked.
///
/// It looks for a node that puts off its work whenever such a message arrives.
pub fn trickle(draw: &mut Draw, stale: Stale) -> Schedule {
    // The old messages are spread over six seconds, so with these counts one arrives every 100 ms or so.
    const OLD_BALLOTS: u64 = 60;
    const REPEATED_REQUESTS: u64 = 100;
    const DECIDED_BY_MS: u64 = 200;
    let sender_survives = draw.case(&[true, false]);
    let is_decided = stale == Stale::Announcements;
    let nodes = random_cluster(draw);
    let sender = nodes[0];
    let mut entries = Entries::new();
    let mut requests = Vec::new();
    let filled_ms = fill_disks(&[sender], if is_decided { 0 } else { OLD_BALLOTS }, &mut entries, &mut requests);
    // The messages that are sent in this span are the ones that trickle in.
    let span = Span::new(if is_decided { DECIDED_BY_MS } else { 0 }, filled_ms.max(DECIDED_BY_MS) + 200);
    let heal_ms = span.until_ms + 2 * MESSAGE_MS;
    entries.push(Fault::Jittery { up_to_ms: DECISION_MS + 1_000, span }.into());
    if is_decided {
        entries.push(at(0).partition_for(&nodes[nodes.len() - 1..], heal_ms));
        requests.extend((0..REPEATED_REQUESTS).map(|nth| (START_MS + 3 * nth, sender)));
    }
    entries.push(at(0).crash_when(sender, When::At(heal_ms - 4), sender_survives.then_some(1)));
    let asked_last = if sender_survives { sender } else { nodes[1] };
    requests.extend([(span.until_ms + 1, sender), (heal_ms + 1, asked_last)]);
    entries.extend(with_values(requests, &mut draw.random));
    with_max_latency(schedule(nodes.len(), heal_ms, entries))
}

/// The answers to a proposer's first attempt are delayed, and a rival decides without it. They arrive just after the
/// proposer is asked again. No message is repeated, and no node needs a timer.
///
/// It looks for a proposer that counts the promises of an earlier ballot.
pub fn late_promises(draw: &mut Draw) -> Schedule {
    const DELAY_MS: u64 = 600;
    let nodes = random_cluster(draw);
    let proposer = nodes[0];
    let arrival_ms = START_MS + 2 * MESSAGE_MS + DELAY_MS;
    let span = Span::new(0, START_MS + 2 * MESSAGE_MS);
    let slow = |from: &NodeId| Fault::SlowLink { from: *from, to: proposer, by_ms: DELAY_MS, span }.into();
    let mut entries: Entries = nodes[1..].iter().map(slow).collect();
    entries.push(Fault::Partition { side: vec![proposer], span: Span::new(span.until_ms, arrival_ms - 5) }.into());
    let mut requests = vec![(START_MS, proposer), (span.until_ms + 1, nodes[1])];
    // Several requests raise the proposer's ballot above that of the rival.
    requests.extend([200, 100, 3].map(|before_ms| (arrival_ms - before_ms, proposer)));
    entries.extend(with_values(requests, &mut draw.random));
    with_max_latency(schedule(nodes.len(), arrival_ms, entries))
}
