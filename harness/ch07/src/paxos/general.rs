//! The general generators. They combine the dimensions of a run, often at the contract's limits.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Entry;
use harness::processes::variety::any_network;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Random, Span, Swarm, When};

use super::contract::{DECISION_MS, LONGEST_RUN_MS, MESSAGE_MS, MOST_CRASHES, MOST_REQUESTS};
use super::schedules::{Entries, Schedule, crash, halfway, partition, propose, schedule, slowest, some_nodes};

/// The latency in a run of [`ballots`], [`close_calls`] and the like, in milliseconds.
const HOP_MS: u64 = 5;

/// A proposer, its partner, and how many ballots the proposer uses up before its turn.
type Turn = (NodeId, NodeId, u64);

/// Makes a request at each time and node. Values rise, fall or differ only in their high bits, often from an extreme.
pub fn with_values(mut asks: Vec<(u64, NodeId)>, random: &mut Random) -> Entries {
    let (first, step) = (random.pick(&[0, 7, 1 << 31, u32::MAX]), random.pick(&[1, u32::MAX, 1 << 16]));
    asks.sort_unstable();
    let value = |nth: u32| nth.wrapping_mul(step).wrapping_add(first);
    asks.into_iter().zip(0..).map(|((at_ms, node), nth)| propose(node, value(nth), at_ms)).collect()
}

/// A crash just before the node's nth sync. If the node was appending to a log, the record is torn.
fn tear(node: NodeId, nth: u32) -> Fault {
    Fault::Crash { node, when: When::BeforeSync(nth), back_after_ms: Some(1), keep: Keep::FirstThenTorn(0) }
}

/// A start that fills the disks. The first node uses up this many ballots, one in each life, and all nodes hear them.
/// Except in the longest starts, the others tear up to three records, each in another life. Returns when it is over.
fn wear(nodes: &[NodeId], ballots: u64, entries: &mut Entries, asks: &mut Vec<(u64, NodeId)>) -> u64 {
    asks.extend((0..ballots).map(|nth| (10 + 3 * nth, nodes[0])));
    entries.extend((0..ballots).map(|nth| crash(nodes[0], 11 + 3 * nth, Some(1))));
    let tears = if ballots < 10 { ballots as u32 / 3 } else { u32::from(ballots < 200) };
    for nth in 1..=tears {
        entries.extend(nodes[1..].iter().map(|&node| tear(node, 2 * nth).into()));
    }
    if ballots == 0 { 10 } else { 10 + 3 * ballots + 3 * HOP_MS }
}

/// Proposers take turns, each with a bare majority. One ballot succeeds, and only its proposer knows. The others are
/// accepted by too few nodes. Nodes crash in and between the turns. In the end only a bare majority is up.
/// Before the first turn, `worn` ballots are used up.
pub fn ballots(draw: &mut Draw, worn: u64) -> Schedule {
    let (mut nodes, random) = (some_nodes(draw), &mut draw.random);
    nodes.retain(|node| node.index() < 3 || draw.index.is_multiple_of(3));
    let (majority, success) = (nodes.len() / 2 + 1, random.pick(&[0, 1, 2, 2, 2, 3]));
    let (mut entries, mut asks) = (Entries::new(), Vec::new());
    let mut at_ms = wear(&nodes, worn, &mut entries, &mut asks);
    for turn in 0..=success + random.pick(&[0, 0, 1, 2]) {
        let (quorum, until_ms) = (&nodes[..majority], at_ms + 6 * HOP_MS);
        // A node that is still busy with an earlier request may not begin a new ballot.
        if asks.iter().any(|(_, node)| *node == quorum[0]) {
            entries.push(crash(quorum[0], at_ms - 2, Some(1)));
        }
        asks.push((at_ms, quorum[0]));
        // If all nodes hear the first message, the next ballot is higher than this one.
        entries.push(partition(quorum, at_ms + random.pick(&[0, 1, 1]), until_ms));
        let is_success = turn == success;
        let (reached, hops) = if is_success { (1, 3) } else { (random.random_range(1..majority), 1) };
        let span = Span::new(at_ms + hops * HOP_MS + 2, until_ms);
        if !is_success && random.random_bool(0.3) {
            let (from, by_ms) = (quorum[0], random.random_range(4..=20) * HOP_MS);
            entries.extend(quorum[reached..].iter().map(|&to| Fault::SlowLink { from, to, by_ms, span }.into()));
        } else if turn > success && random.random_bool(0.6) {
            entries.extend(quorum[1..].iter().map(|node| halfway(*node, span.from_ms, random)));
        } else {
            entries.push(partition(&quorum[..reached], span.from_ms, until_ms));
        }
        entries
            .extend(nodes.iter().filter(|_| random.random_bool(0.5)).map(|node| crash(*node, until_ms - 4, Some(1))));
        // Mostly, the next majority overlaps this one as little as possible.
        let mixed = random.pick(&[0, 0, majority, majority, nodes.len()]);
        nodes[..mixed].shuffle(random);
        nodes.reverse();
        nodes[..majority].shuffle(random);
        at_ms = until_ms;
    }
    entries.extend(nodes[majority..].iter().map(|node| crash(*node, at_ms - 1, None)));
    asks.push((at_ms + 1, nodes[0]));
    entries
        .extend(random.random_bool(0.2).then(|| Fault::Duplicating { percent: 50, span: Span::new(0, at_ms) }.into()));
    entries.extend(with_values(asks, random));
    in_hops(nodes.len(), at_ms, entries)
}

/// Three nodes take turns, each with one partner. Only the last ballot can succeed, and its proposer then dies. So one
/// fact that an acceptor must remember settles the outcome. The roles rotate, because node names often order ballots.
/// Before the first turn, `worn` ballots are used up. Then the acceptor also crashes during a silence.
pub fn close_calls(nth: usize, worn: u64, random: &mut Random) -> Schedule {
    let [a, b, c] = [[0, 1, 2], [2, 1, 0], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1]][nth % 6].map(NodeId::new);
    let (turns, silence_ms) = match nth {
        // The fact is a new ballot for an old value, a promise after a promise, or a promise after an acceptance.
        0..6 => (vec![(a, c, 0), (b, c, 0), (c, a, 0)], 0),
        6..12 => (vec![(c, c, 0), (b, c, 0), (a, c, 0)], 0),
        12..18 => (vec![(c, a, 0), (b, a, 0), (b, c, 0), (a, c, 0)], 0),
        // The fact is a very old promise, or a very high ballot that was accepted or promised.
        18 | 19 => (vec![(b, c, 0), (a, c, 0)], LONGEST_RUN_MS - 2 * DECISION_MS),
        20 => (vec![(b, c, 25), (a, c, MOST_REQUESTS - 30)], 0),
        57 => (vec![(b, c, MOST_REQUESTS - 30), (a, c, 25)], 0),
        // The fact is an acceptance after any number of promises, because any write may be the one that compacts a log.
        21..53 => (vec![(a, c, nth as u64 - 21)], 0),
        // Longer logs are expensive, so only the usual limits are tried: the acceptance is write 32, 64, 100, 128 or
        // 256, or the next one. A design may or may not count the torn record.
        53..57 => (vec![(a, c, [62, 63, 98, 99][nth % 4])], 0),
        _ => (vec![(a, c, [32, 64, 100, 126, 127, 254, 255][nth - 58])], 0),
    };
    in_turns(&turns, silence_ms, [a, b, c], worn, random)
}

/// An acceptor or a proposer has to order two ballots whose rounds differ in their number of digits or bits.
pub fn far_apart(nth: usize, random: &mut Random) -> Schedule {
    let mut nodes = [0, 1, 2].map(NodeId::new);
    nodes.shuffle(random);
    let ([a, b, c], wasted) = (nodes, [[4, 17], [17, 4], [50, 135], [135, 50]][nth]);
    in_turns(&[(b, c, wasted[0]), (a, c, wasted[1])], 0, nodes, 0, random)
}

/// Plays these turns among three nodes, with a silence before the last turn, and then asks the second node.
/// A partner hears the ballots that a turn uses up only if there is no other turn. Then it tears its first record.
fn in_turns(turns: &[Turn], silence_ms: u64, nodes: [NodeId; 3], worn: u64, random: &mut Random) -> Schedule {
    let (mut entries, mut asks) = (Entries::new(), Vec::new());
    let mut at_ms = wear(&nodes, worn, &mut entries, &mut asks);
    for (turn, &(node, partner, wasted)) in turns.iter().enumerate() {
        let (is_last, down_ms) = (turn + 1 == turns.len(), if node < partner { 2 } else { silence_ms });
        at_ms += if is_last { silence_ms } else { 0 };
        entries.extend((is_last && silence_ms * worn > 0).then(|| crash(partner, at_ms - down_ms, Some(down_ms - 1))));
        let side = if node == partner { vec![node] } else { vec![node, partner] };
        if wasted > 0 {
            let when = When::Every(3, Span::new(at_ms + 1, at_ms + 3 * wasted));
            entries.push(Fault::Crash { node, when, back_after_ms: Some(1), keep: Keep::Nothing }.into());
            entries.push(partition(if turns.len() == 1 { &side } else { &side[..1] }, at_ms, at_ms + 3 * wasted - 1));
            entries.extend((turns.len() == 1).then(|| tear(partner, 1).into()));
        }
        asks.extend((0..=wasted).map(|nth| (at_ms + 3 * nth, node)));
        at_ms += 3 * wasted;
        let (cut_ms, until_ms) = (at_ms + if is_last { 3 } else { 1 } * HOP_MS + 2, at_ms + 6 * HOP_MS);
        entries.extend([partition(&side, at_ms, until_ms), partition(&[node], cut_ms, until_ms)]);
        entries.push(crash(node, until_ms - 4, (!is_last).then_some(1)));
        entries.extend((node != partner && silence_ms == 0).then(|| crash(partner, until_ms - 4, Some(1))));
        at_ms = until_ms;
    }
    asks.push((at_ms + 1, nodes[1]));
    entries.extend(with_values(asks, random));
    in_hops(3, at_ms, entries)
}

/// A proposer decides and dies. Its partner never learns the decision, so the outcome depends on its acceptance. It
/// hears many ballots that it can't answer, and restarts. It crashes between two writes, before and in the restart.
/// Each of these crashes keeps the first `kept` writes, because a compaction may share its sync with other writes.
pub fn interrupted(nth: usize, kept: usize, random: &mut Random) -> Schedule {
    let [node, partner, third] = [0, 1, 2].map(|role| NodeId::new((role + nth) % 3));
    // In the last schedule the third node retries for minutes, which makes the longest log.
    let (ballots, wait_ms) = [(70, 0), (260, 0), (1, LONGEST_RUN_MS - 2 * DECISION_MS)][nth];
    let restart_ms = 50 + 3 * ballots + wait_ms;
    let heal_ms = restart_ms + 10;
    let mut entries = vec![partition(&[third], 0, 40), partition(&[node], 27, 40), crash(node, 36, None)];
    entries.extend([one_way(&[partner], &[third], Span::new(40, heal_ms)).into(), crash(partner, restart_ms, Some(1))]);
    entries.extend((1..ballots).map(|nth| crash(third, 38 + 3 * nth, Some(1))));
    for when in [40, restart_ms].map(When::Halfway) {
        entries.push(Fault::Crash { node: partner, when, back_after_ms: Some(1), keep: Keep::First(kept) }.into());
    }
    let asks = (0..ballots).map(|nth| (40 + 3 * nth, third)).chain([(10, node), (heal_ms + 1, partner)]);
    entries.extend(with_values(asks.collect(), random));
    in_hops(3, heal_ms, entries)
}

/// An acceptance after `promises` promises settles the outcome. The acceptor's crash keeps its unsynced writes, such as
/// a removal of records. Then the acceptor is idle for `rest_ms`, or down in every second schedule.
pub fn last_word(promises: u64, rest_ms: u64, draw: &mut Draw) -> Schedule {
    let (nodes, is_down) = ([0, 1, 2].map(NodeId::new), rest_ms > 0 && draw.index.is_multiple_of(2));
    let Schedule { setup, mut entries } = in_turns(&[(nodes[0], nodes[2], promises)], 0, nodes, 0, &mut draw.random);
    for entry in &mut entries {
        match entry {
            Entry::Ask { at_ms, .. } if *at_ms > setup.heal_ms => *at_ms += rest_ms,
            Entry::Fault(Fault::Crash { when: When::At(_), back_after_ms: Some(back_ms), keep, .. }) => {
                (*back_ms, *keep) = (if is_down { rest_ms } else { 1 }, Keep::Everything);
            }
            _ => {}
        }
    }
    in_hops(3, setup.heal_ms + rest_ms, entries)
}

/// One or two proposers die forever, each just after a prepare, an accept or an announcement that may reach only one
/// node. The last node has to finish their work. With `is_waiting` it was asked before them, and otherwise a node is
/// asked after the last fault. The survivors may have torn records, and may restart or be paused.
pub fn succession(draw: &mut Draw, is_waiting: bool) -> Schedule {
    let (nodes, random) = (some_nodes(draw), &mut draw.random);
    let (dead, alive) = nodes.split_at((nodes.len() - 1) / 2);
    let (heir, mut entries, mut asks) = (nodes[nodes.len() - 1], Entries::new(), Vec::new());
    let mut at_ms = wear(&nodes, random.pick(&[0, 0, 6]), &mut entries, &mut asks);
    asks.extend(is_waiting.then_some((at_ms, heir)));
    for &node in dead {
        // The proposer has just heard the ballot before its own, so it overtakes that ballot.
        let asked_ms = at_ms + MESSAGE_MS + 1;
        asks.push((asked_ms, node));
        at_ms = asked_ms + random.pick(&[0, 2, 4]) * MESSAGE_MS;
        let unaware: Vec<NodeId> = alive.iter().copied().filter(|_| random.random_bool(0.4)).collect();
        entries.extend((!unaware.is_empty()).then(|| one_way(&[node], &unaware, Span::new(at_ms, at_ms + 1)).into()));
        entries.push(crash(node, at_ms + 1, None));
    }
    let heal_ms = at_ms + random.pick(&[2, 2, 2 * MESSAGE_MS]);
    if heal_ms > at_ms + 2 {
        let (node, span) = (random.pick(alive), Span::new(at_ms, heal_ms));
        let restarts = random.random_bool(0.5);
        entries.push(if restarts { crash(node, heal_ms - 2, Some(1)) } else { Fault::Pause { node, span }.into() });
    }
    let late_ms = random.pick(&[1, 1, 2 * MESSAGE_MS, 60_000]);
    asks.extend((!is_waiting).then(|| (heal_ms + late_ms, random.pick(alive))));
    entries.extend(with_values(asks, random));
    slowest(schedule(nodes.len(), heal_ms, entries))
}

/// A schedule in which every message takes exactly [`HOP_MS`].
pub fn in_hops(nodes: usize, heal_ms: u64, entries: Entries) -> Schedule {
    let mut schedule = schedule(nodes, heal_ms, entries);
    schedule.setup.latency_us = (1_000 * HOP_MS, 1_000 * HOP_MS);
    schedule
}

/// A promise or an accept arrives up to minutes late, when others have decided and its proposer has a later ballot.
pub fn echo(draw: &mut Draw) -> Schedule {
    let (nodes, nth) = (some_nodes(draw), draw.index as usize);
    let (old, quorum) = (nodes[0], &nodes[..=nodes.len() / 2]);
    let (restarts, is_promise) = [(256, true), (256, false), (1, true), (1, false), (64, true)][nth % 5];
    let back_ms = if nth % 10 < 5 { 500 } else { LONGEST_RUN_MS - 2 * DECISION_MS };
    let last_ms = back_ms + 3 * restarts;
    let mut entries =
        vec![partition(quorum, 0, 40), partition(&[old], 40, last_ms), crash(old, 40, Some(back_ms - 40))];
    for &node in &quorum[1..] {
        let (from, to, sent_ms) = if is_promise { (node, old, 10 + HOP_MS) } else { (old, node, 10 + 2 * HOP_MS) };
        let (by_ms, span) = (last_ms + 1 - sent_ms - HOP_MS, Span::new(sent_ms - 2, 40));
        entries.push(Fault::SlowLink { from, to, by_ms, span }.into());
    }
    entries.extend((1..restarts).map(|nth| crash(old, back_ms + 3 * nth + 1, Some(1))));
    let asks = (1..=restarts).map(|nth| (back_ms + 3 * nth, old)).chain([(10, old), (50, nodes[1])]);
    entries.extend(with_values(asks.collect(), &mut draw.random));
    in_hops(nodes.len(), last_ms + 1, entries)
}

/// An acceptance arrives in a much later attempt of its proposer, which is one acceptance short of a majority. In the
/// end a rival's value is chosen, because its ballot lies between the two. The checker can't know how long a proposer
/// waits before it retries. So the proposer is paused until its retry is overdue, or it restarts and is asked again.
pub fn old_acceptance(nth: usize, random: &mut Random) -> Schedule {
    let mut nodes: Vec<NodeId> = (0..[3, 5][nth % 2]).map(NodeId::new).collect();
    nodes.shuffle(random);
    let (quorum, rivals) = nodes.split_at(nodes.len() / 2 + 1);
    let (node, slow, rival) = (quorum[0], quorum[1], rivals[0]);
    // With the most restarts, the rounds of the two attempts are 256 apart.
    let (retry_ms, restarts) = [(LONGEST_RUN_MS - DECISION_MS, 0), (1_000, 254 + nth as u64 % 2)][nth / 2];
    let (heal_ms, by_ms) = (retry_ms + 6 * HOP_MS, retry_ms + 2 * HOP_MS + 2 - 40);
    let faults = [
        one_way(quorum, rivals, Span::new(0, 26)),
        // Only one node of the quorum hears the rival. Among three nodes, that has to be the proposer.
        one_way(rivals, &quorum[usize::from(nodes.len() == 3)..2], Span::new(0, 29)),
        Fault::SlowLink { from: slow, to: node, by_ms, span: Span::new(33, 40) },
        one_way(&[node], &[slow], Span::new(retry_ms + HOP_MS + 2, heal_ms)),
    ];
    let mut entries: Entries = faults.into_iter().map(Into::into).collect();
    // The rival uses up a ballot first, so that its next ballot is higher than the proposer's.
    let mut asks = vec![(2, rival), (20, node), (22, rival), (heal_ms + 1, rival)];
    entries.extend([partition(&[rival], 0, 10), crash(rival, 4, Some(1))]);
    entries.extend([partition(rivals, 29, heal_ms), crash(rival, 41, Some(retry_ms - 41))]);
    if restarts == 0 {
        entries.extend(pause(node, Span::new(41, retry_ms)));
    } else {
        entries.push(partition(&[node], 41, retry_ms - 1));
        entries.extend((0..=restarts).map(|before| crash(node, retry_ms - 3 * before - 2, Some(1))));
        asks.extend((0..=restarts).map(|before| (retry_ms - 3 * before, node)));
    }
    entries.push(partition(&[node], retry_ms + 3 * HOP_MS + 2, heal_ms));
    entries.extend(quorum.iter().filter(|other| **other != slow).map(|other| crash(*other, heal_ms - 4, None)));
    entries.extend(with_values(asks, random));
    in_hops(nodes.len(), heal_ms, entries)
}

/// Old messages of the first node keep arriving for longer than a request may wait. They are its ballots of earlier
/// lives, all below one that everybody has heard. With `is_decided`, they are its announcements, and the last node has
/// missed them all. Either the first node is asked again, or it dies and the second node is asked.
pub fn trickle(draw: &mut Draw, is_decided: bool) -> Schedule {
    let (nodes, mut entries, mut asks) = (some_nodes(draw), Entries::new(), Vec::new());
    let until_ms = wear(&nodes[..1], if is_decided { 0 } else { 60 }, &mut entries, &mut asks).max(200) + 200;
    let (span, heal_ms) = (Span::new(if is_decided { 200 } else { 0 }, until_ms), until_ms + 2 * MESSAGE_MS);
    entries.push(Fault::Jittery { up_to_ms: DECISION_MS + 1_000, span }.into());
    entries.extend(is_decided.then(|| partition(&nodes[nodes.len() - 1..], 0, heal_ms)));
    asks.extend((0..100).filter(|_| is_decided).map(|nth| (10 + 3 * nth, nodes[0])));
    entries.push(crash(nodes[0], heal_ms - 4, draw.index.is_multiple_of(2).then_some(1)));
    asks.extend([(until_ms + 1, nodes[0]), (heal_ms + 1, nodes[draw.index as usize % 2])]);
    entries.extend(with_values(asks, &mut draw.random));
    slowest(schedule(nodes.len(), heal_ms, entries))
}

/// A pause of any length. The backlog of minutes would cost much time and show nothing new, so only the messages of the
/// first and the last seconds are kept.
fn pause(node: NodeId, span: Span) -> Entries {
    const KEPT_MS: u64 = 4_000;
    let (cut_ms, back_ms) = (span.from_ms + KEPT_MS, span.until_ms.saturating_sub(KEPT_MS));
    let mut entries = vec![Fault::Pause { node, span }.into()];
    entries.extend((cut_ms < back_ms).then(|| partition(&[node], cut_ms, back_ms)));
    entries
}

/// Messages from some nodes to some others are lost.
pub fn one_way(from: &[NodeId], to: &[NodeId], span: Span) -> Fault {
    Fault::OneWay { from: from.to_vec(), to: to.to_vec(), span }
}

/// A short or long outage, other faults, and requests before and after the last fault, on any network. With
/// `is_cut_off`, the outage is a partition since the beginning, and a node of the minority is asked.
pub fn anything(draw: &mut Draw, is_cut_off: bool) -> Schedule {
    let (mut nodes, random) = (some_nodes(draw), &mut draw.random);
    let (count, last_ms) = (nodes.len(), LONGEST_RUN_MS - DECISION_MS);
    let heal_ms = match draw.index % 10 {
        9 => last_ms - random.random_range(2_000..=8_000),
        4 => random.random_range(20_000..=40_000),
        _ => random.pick(&[400, 400, 1_500, 7_000]) + random.random_range(0..=400),
    };
    let first_ms = random.pick(&[10, 10, 10, heal_ms - 150]);
    // An outage may begin at any step of the first attempt.
    let within_ms = first_ms + random.random_range(1..=4 * MESSAGE_MS);
    let span = Span::new(if is_cut_off { 0 } else { random.pick(&[0, within_ms]) }, heal_ms);
    let (few, many) = nodes.split_at(random.pick(&[1, count / 2, count / 2]));
    let mut entries = if is_cut_off { vec![partition(few, 0, heal_ms)] } else { outage(few, many, span, random) };
    let mut asks = vec![(first_ms, if is_cut_off { few[0] } else { random.pick(&[few[0], many[0], many[0]]) })];
    // In a long run, every further node that retries is expensive.
    for _ in 0..random.random_range(0..if heal_ms > 10_000 { 2 } else { count }) {
        let any_ms = random.random_range(first_ms..heal_ms);
        asks.push((random.pick(&[first_ms, within_ms, any_ms]), random.pick(&nodes)));
    }
    entries.extend(mishaps(&nodes, first_ms, heal_ms, random));
    nodes.shuffle(random);
    let (dead, alive) = nodes.split_at(random.pick(&[0, (count - 1) / 2]));
    entries.extend(dead.iter().map(|node| crash(*node, heal_ms - 1, None)));
    let (soon_ms, late_ms) = (heal_ms + random.random_range(1..=40), random.random_range(heal_ms + 1..=last_ms));
    let (at_ms, node) = (random.pick(&[soon_ms, soon_ms, soon_ms, late_ms]), alive[0]);
    match random.random_range(0..12) {
        0..2 => {}
        2 => asks.extend(alive.iter().map(|node| (at_ms, *node))),
        3 => asks.extend((soon_ms..).zip(alive.iter().copied().cycle()).take(MOST_REQUESTS as usize - asks.len())),
        4..7 => {
            // Only the last of many requests comes after the last fault.
            let (more, every_ms) = (random.pick(&[2, 20, MOST_REQUESTS - asks.len() as u64 - 1]), random.pick(&[0, 1]));
            asks.extend((0..more).map(|nth| (heal_ms - 2 - nth * every_ms, node)).chain([(at_ms, node)]));
        }
        _ => asks.push((at_ms, node)),
    }
    entries.extend(with_values(asks, random));
    let mut schedule = schedule(count, heal_ms, entries);
    schedule.setup.latency_us = (1_000, 1_000 * MESSAGE_MS);
    Schedule { setup: any_network(schedule.setup, random), ..schedule }
}

/// Nodes miss the decision of a proposer that stays up, and then a request comes. With `is_long`, a minority is cut off
/// for nearly the whole run. Otherwise each of the other nodes crashes at another step of accepting or learning.
pub fn missed(draw: &mut Draw, is_long: bool) -> Schedule {
    let (nodes, nth) = (some_nodes(draw), draw.index as usize);
    // The partitions end at different moments of a long backoff.
    let heal_ms = if is_long { LONGEST_RUN_MS - DECISION_MS - 1 - 2_000 * (draw.index % 4) } else { 2 * DECISION_MS };
    let asked = nodes[usize::from(nth.is_multiple_of(4))];
    let mut asks = vec![(10, nodes[0]), (heal_ms + 1, asked)];
    // The last request must reach everybody, however many requests before it could not.
    let earlier = if is_long { [2, MOST_REQUESTS - 2, 1, 0][nth % 4] } else { 0 };
    asks.extend((0..earlier).map(|before| (heal_ms - 1 - 100 * before, asked)));
    if !is_long && nth % 4 == 3 {
        // Steady requests must not postpone the announcement.
        let every_ms = [20, 200][nth / 4 % 2];
        asks.extend((1..=(DECISION_MS + 200) / every_ms).map(|later| (heal_ms + 1 + later * every_ms, asked)));
    }
    let mut entries = with_values(asks, &mut draw.random);
    if is_long {
        entries.push(partition(&nodes[nodes.len() / 2 + 1..], 0, heal_ms));
        // The proposer has called the minority in vain hundreds of times when it decides.
        entries.extend((nth % 4 == 3).then(|| partition(&nodes[..1], 0, heal_ms - 2 * DECISION_MS)));
    } else {
        let steps = [When::BeforeOutput(1), When::BeforeSync(3), When::BeforeSync(2), When::BeforeSync(4)];
        for (&node, &when) in nodes[1..].iter().zip(steps.iter().cycle().skip(nth)) {
            entries.push(Fault::Crash { node, when, back_after_ms: Some(5), keep: Keep::Nothing }.into());
        }
    }
    slowest(schedule(nodes.len(), heal_ms, entries))
}

/// Everybody learns the decision, and as many nodes as allowed die. Then one node restarts and is asked, in one life or
/// in several. It may have forgotten the decision, while the others remember that it knew. The first requests go
/// to the other survivors, to this node, or to all.
pub fn forgotten(draw: &mut Draw) -> Schedule {
    let nodes = some_nodes(draw);
    let (alive, dead) = nodes.split_at(nodes.len() / 2 + 1);
    let (asked, lives) = [(&alive[1..], 1), (&alive[..1], 3), (&nodes[..], 12)][draw.index as usize % 3];
    let mut asks: Vec<_> = asked.iter().map(|node| (10, *node)).collect();
    let mut entries: Entries = dead.iter().map(|node| crash(*node, DECISION_MS, None)).collect();
    let back_ms = |life: u64| DECISION_MS + 8 * MESSAGE_MS * life;
    for life in 1..=lives {
        entries.push(crash(alive[0], back_ms(life) - 2, Some(1)));
        asks.push((back_ms(life) + 1, alive[0]));
    }
    entries.extend(with_values(asks, &mut draw.random));
    schedule(nodes.len(), back_ms(lives), entries)
}

/// One of the ways in which a few nodes lose contact with the others.
fn outage(few: &[NodeId], many: &[NodeId], span: Span, random: &mut Random) -> Entries {
    let down = |node: &NodeId| crash(*node, span.from_ms.max(1), Some(span.until_ms - span.from_ms - 2));
    match random.random_range(0..9) {
        0 | 1 => vec![partition(few, span.from_ms, span.until_ms)],
        2 | 3 => vec![one_way(many, few, span).into()],
        4 => vec![one_way(few, many, span).into()],
        5 => few.iter().chain(many).map(|node| partition(&[*node], span.from_ms, span.until_ms)).collect(),
        6 => random.pick(&[few, many]).iter().map(down).collect(),
        7 => few.iter().flat_map(|&node| pause(node, span)).collect(),
        _ => vec![Fault::Lossy { percent: random.pick(&[50, 80]), span }.into()],
    }
}

/// Faults besides the outage: around the first request, and just before the system becomes stable.
fn mishaps(nodes: &[NodeId], first_ms: u64, heal_ms: u64, random: &mut Random) -> Entries {
    let kinds = [Kind::Loss, Kind::Duplication, Kind::Delay, Kind::Flapping, Kind::Crash, Kind::Crash];
    let mut faults = Swarm { most: 3, ..Swarm::of(nodes.len(), &kinds, first_ms + 140) }.draw(random);
    let (node, to, nth) = (nodes[0], random.pick(&nodes[1..]), random.random_range(1..=3));
    match random.random_range(0..8) {
        0 | 1 => faults.push(Fault::Duplicating { percent: 90, span: Span::new(first_ms, first_ms + 140) }),
        2 => faults.push(Fault::Duplicate { from: to, to: node, nth, after_ms: heal_ms - first_ms }),
        3 => faults.push(Fault::Delay { from: node, to, nth, by_ms: heal_ms - first_ms }),
        4 | 5 if heal_ms > 7_000 => {
            // The other faults of the run may add up to seven crashes.
            let when = When::Every(20, Span::new(heal_ms - 20 * (MOST_CRASHES - 8), heal_ms - 20));
            faults.push(Fault::Crash { node: random.pick(nodes), when, back_after_ms: Some(1), keep: Keep::Nothing });
        }
        _ => {}
    }
    let mut entries: Entries = faults.into_iter().map(Into::into).collect();
    entries.push(halfway(random.pick(nodes), random.pick(&[first_ms, first_ms + 140]), random));
    let share = random.pick(&[0.0, 0.0, 0.4, 1.0]);
    entries.extend(nodes.iter().filter(|_| random.random_bool(share)).map(|node| crash(*node, heal_ms - 9, Some(5))));
    entries
}
