//! A node may count its own vote without a message to itself. That vote needs the same care as any other.

use harness::NodeId;
use harness::processes::Entry;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Random, Span, When};

use super::general::{HOP_MS, in_hops, one_way, with_values};
use super::schedules::{Entries, Schedule, crash, partition, propose};

/// The time from a request to its prepare. Some designs first spend a round trip to see whom they can reach.
const LEADS_MS: [u64; 2] = [0, 2 * HOP_MS];

/// The promises for a ballot arrive when its proposer has promised a rival's ballot, or has accepted it. The proposer
/// is the only node in both majorities, and never hears the rival's decision.
pub fn outvoted(nth: usize, random: &mut Random) -> Schedule {
    let mut nodes: Vec<NodeId> = (0..[3, 5][nth / 4 % 2]).map(NodeId::new).collect();
    nodes.shuffle(random);
    let (node, (helpers, rivals)) = (nodes[0], nodes[1..].split_at(nodes.len() / 2));
    let (lead_ms, first_ms, rival_ms, heal_ms) = (LEADS_MS[nth % 2], 20, 40, 100);
    let late_ms = rival_ms + [2, 4][nth / 2 % 2] * HOP_MS;
    let (by_ms, span) = (late_ms - first_ms - 2 * HOP_MS, Span::new(first_ms, late_ms));
    let mut faults = vec![
        one_way(rivals, helpers, Span::new(0, heal_ms)),
        one_way(helpers, rivals, Span::new(0, heal_ms)),
        one_way(rivals, &[node], Span::new(0, rival_ms - lead_ms)),
        one_way(rivals, &[node], Span::new(rival_ms + 2 * HOP_MS + 2, heal_ms)),
    ];
    faults.extend(helpers.iter().map(|&from| Fault::SlowLink { from, to: node, by_ms, span }));
    let mut entries = with_values(vec![(first_ms - lead_ms, node), (rival_ms - lead_ms, rivals[0])], random);
    entries.extend(faults.into_iter().map(Entry::Fault));
    in_hops(nodes.len(), heal_ms, entries)
}

/// Three ballots are each accepted by two of five nodes, one of them the proposer. An acceptance of the first arrives
/// during the third, which has the same proposer. In the end the value of the second is chosen.
pub fn one_short(nth: usize, random: &mut Random) -> Schedule {
    let mut nodes = [0, 1, 2, 3, 4].map(NodeId::new);
    nodes.shuffle(random);
    let [node, slow, third, rival, partner] = nodes;
    let (lead_ms, heal_ms) = (LEADS_MS[nth % 2], 130);
    let (mut entries, mut asks) = (Entries::new(), vec![(heal_ms + 1, rival)]);
    for (at_ms, side) in [(20, [node, slow, third]), (60, [rival, partner, third]), (100, [node, third, slow])] {
        let until_ms = at_ms + 6 * HOP_MS;
        asks.push((at_ms - lead_ms, side[0]));
        // All nodes hear the prepare, so the next ballot is higher.
        entries.extend([partition(&side, at_ms + 1, until_ms), partition(&side[..2], at_ms + HOP_MS + 2, until_ms)]);
        entries.push(crash(side[0], until_ms - 4, (until_ms < heal_ms).then_some(1)));
    }
    let late = Fault::SlowLink { from: slow, to: node, by_ms: 78, span: Span::new(33, 40) };
    entries.extend([late.into(), crash(third, heal_ms - 4, None)]);
    entries.extend(with_values(asks, random));
    in_hops(nodes.len(), heal_ms, entries)
}

/// One of two nodes crashes just before a sync, and the other dies. If it has counted its unsynced acceptance and
/// output a decision, no trace of that is left when the third node is asked.
pub fn hasty(nth: usize) -> Schedule {
    let [third, proposer, partner] = [0, 1, 2].map(NodeId::new);
    let (node, other) = [(partner, proposer), (proposer, partner)][nth % 2];
    let when = When::BeforeSync(1 + nth as u32 / 2);
    let early = Fault::Crash { node, when, back_after_ms: Some(50), keep: Keep::Nothing };
    let faults = [partition(&[third], 0, 50), early.into(), crash(other, 49, None)];
    in_hops(3, 100, [propose(proposer, 7, 10), propose(third, 8, 101)].into_iter().chain(faults).collect())
}
