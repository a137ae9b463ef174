//! Attempts that stall.

use harness::NodeId;
use harness::exercise::Draw;
use rand::RngExt;
use sim::{Fault, Span};

use super::contract::{DECISION_MS, LONGEST_RUN_MS, MESSAGE_MS};
use super::general::{one_way, with_values};
use super::schedules::{Entries, Schedule, crash, partition, schedule, slowest, some_nodes};

/// A proposer has its promises when it is cut off for `outage_ms`. Its accepts are lost, or the answers to them. Then
/// as many nodes as allowed die. The proposer first stalls in `lives` earlier lives. Duplicates of those messages and
/// their answers keep arriving for longer than a request may wait.
pub fn stalled(draw: &mut Draw, lives: u32, outage_ms: u64) -> Schedule {
    let nodes = some_nodes(draw);
    let (node, rival, last_ms) = (nodes[0], nodes[1], 10 + 60 * u64::from(lives));
    let cut_ms = last_ms + if draw.index % 8 < 4 { 3 } else { 2 } * MESSAGE_MS - 1;
    let heal_ms = cut_ms + outage_ms;
    let mut asks: Vec<_> = (10..=last_ms).step_by(60).map(|at_ms| (at_ms, node)).collect();
    let mut entries: Entries = asks[1..].iter().map(|(at_ms, _)| crash(node, at_ms - 5, Some(1))).collect();
    entries.push(partition(&[node], cut_ms, heal_ms));
    for nth in 1..=2 * lives {
        let again = |(from, to)| Fault::Duplicate { from, to, nth, after_ms: last_ms + 80 * u64::from(nth) }.into();
        entries.extend([(node, rival), (rival, node)].map(again));
    }
    let mut dying = rival;
    match draw.index % 4 {
        0 => asks.extend((0..100).map(|nth| (cut_ms + nth, node))),
        // The rival overtakes the stalled ballot before it dies.
        1 => asks.push((heal_ms - 30, rival)),
        // The proposer dies, and the rival has to retry.
        2 => {
            asks.push((heal_ms - 400, rival));
            entries.push(partition(&[rival], heal_ms - 401, heal_ms));
            dying = node;
        }
        _ => entries.push(Fault::Pause { node, span: Span::new(cut_ms + 2, heal_ms) }.into()),
    }
    let restarted = nodes[2..].iter().filter(|_| draw.random.random_bool(0.3));
    entries.extend(restarted.map(|other| crash(*other, heal_ms - 40, Some(1))));
    entries.extend([dying].iter().chain(nodes.get(4)).map(|dead| crash(*dead, heal_ms - 1, None)));
    entries.extend(with_values(asks, &mut draw.random));
    slowest(schedule(nodes.len(), heal_ms, entries))
}

/// A proposer is cut off at one of the four steps of its attempt, and the others decide without it. Their proposer may
/// die, and the rest may restart. No further request comes, so the first proposer has to find the decision by itself.
pub fn left_behind(draw: &mut Draw) -> Schedule {
    let nodes = some_nodes(draw);
    let cut_ms = 9 + draw.index % 4 * MESSAGE_MS;
    let heal_ms = cut_ms + DECISION_MS;
    let mut entries = with_values(vec![(10, nodes[0]), (cut_ms + MESSAGE_MS, nodes[1])], &mut draw.random);
    entries.push(partition(&nodes[..1], cut_ms, heal_ms));
    entries.extend(draw.random.random_bool(0.5).then(|| crash(nodes[1], heal_ms - 1, None)));
    entries.extend(nodes[2..].iter().filter(|_| draw.index % 8 >= 4).map(|node| crash(*node, heal_ms - 9, Some(1))));
    slowest(schedule(nodes.len(), heal_ms, entries))
}

/// For minutes, only the messages of one proposer arrive. Then it dies, and another node has to outbid it, although a
/// counter or a timestamp in the ballots may have wrapped. The roles rotate, because node names often order ballots.
pub fn inherited(draw: &mut Draw) -> Schedule {
    let [node, heir, third] = [0, 1, 2].map(|role| NodeId::new((role + draw.index as usize) % 3));
    let heal_ms = draw.random.random_range(LONGEST_RUN_MS / 2..LONGEST_RUN_MS - DECISION_MS);
    let span = Span::new(0, heal_ms);
    let mut entries = with_values(vec![(10, node), (heal_ms + 1, heir)], &mut draw.random);
    entries.extend([one_way(&[heir], &[node, third], span), one_way(&[third], &[node, heir], span)].map(Into::into));
    entries.push(crash(node, heal_ms - 1, None));
    schedule(3, heal_ms, entries)
}
