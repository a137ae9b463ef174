//! Attempts that stall after their first phase.

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Fault, Span};

use super::contract::MESSAGE_MS;
use super::general::with_values;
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
