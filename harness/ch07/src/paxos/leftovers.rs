//! Failed attempts leave something behind: a promise on the network, or a value on a disk.

use harness::NodeId;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Random, Span, When};

use super::general::{HOP_MS, in_hops, one_way, with_values};
use super::schedules::{Schedule, crash, partition, propose};

/// A promise arrives during a later attempt of its proposer. In between, a rival has decided and died without telling
/// anybody, so no announcement can save the proposer. It restarts, or is paused until its retry is overdue.
pub fn old_promise(nth: usize, random: &mut Random) -> Schedule {
    let mut nodes: Vec<NodeId> = (0..[3, 5][nth % 2]).map(NodeId::new).collect();
    nodes.shuffle(random);
    let (node, rival, acceptors) = (nodes[0], nodes[1], &nodes[2..]);
    let (retry_ms, restarts) = [(80, 3), (80, 1), (2_500, 0)][nth / 2 % 3];
    let heal_ms = retry_ms + 2 * HOP_MS;
    // The rival restarts before its request, because it may be busy with the proposer's.
    let mut entries = vec![partition(&[rival], 11, 30), crash(rival, 28, Some(1)), partition(&[node], 29, retry_ms)];
    entries.extend([partition(&[rival], 32 + 3 * HOP_MS, 60), crash(rival, 56, None)]);
    let by_ms = retry_ms + 1 - (10 + 2 * HOP_MS);
    entries.push(Fault::SlowLink { from: acceptors[0], to: node, by_ms, span: Span::new(11, 29) }.into());
    if let [slow, other, unaware] = *acceptors {
        // A new promise completes the majority. It comes from the only acceptor that has missed the rival.
        entries.extend([partition(&[unaware], 0, retry_ms), one_way(&[other], &[node], Span::new(0, 29)).into()]);
        entries.push(one_way(&[slow, other], &[node], Span::new(retry_ms, heal_ms)).into());
    }
    let paused = acceptors.iter().chain([&node]).filter(|_| restarts == 0);
    entries.extend(paused.map(|&node| Fault::Pause { node, span: Span::new(60, retry_ms) }.into()));
    entries.extend((0..restarts).map(|before| crash(node, retry_ms - 3 * before - 2, Some(1))));
    let asks = (0..restarts).map(|before| (retry_ms - 3 * before, node)).chain([(10, node), (30, rival)]);
    entries.extend(with_values(asks.collect(), random));
    in_hops(nodes.len(), heal_ms, entries)
}

/// A proposer crashes at one of its first syncs, perhaps when all nodes but itself accept its value. In its next life
/// it is asked for another value, and gets a promise from before the crash. From `nth` 4 on, neither life is its first.
pub fn inherited_promise(nth: usize) -> Schedule {
    let [node, slow, third] = [0, 1, 2].map(|role| NodeId::new((role + nth) % 3));
    let when = When::BeforeSync(2 + nth as u32 % 4);
    let early = Fault::Crash { node, when, back_after_ms: Some(15), keep: Keep::Nothing };
    let late = Fault::SlowLink { from: slow, to: node, by_ms: 52 - (10 + 2 * HOP_MS), span: Span::new(11, 20) };
    // The others may know the decision, and must not tell it too soon.
    let deaf = one_way(&[slow, third], &[node], Span::new(20, 56));
    let mut entries = vec![propose(node, 7, 10), early.into(), late.into(), deaf.into(), propose(node, 8, 50)];
    entries.extend((nth >= 4).then(|| crash(node, 3, Some(1))));
    in_hops(3, 56, entries)
}

/// Only one node has accepted a value. It crashes after one, two or three of the writes that replace it with a chosen
/// value. A mix of both can tie with the true acceptance, so the order of nodes, values and answers varies.
pub fn half_replaced(nth: usize) -> Schedule {
    let [node, witness, rival] = [[0, 1, 2], [1, 0, 2]][nth % 2].map(NodeId::new);
    let ([old, new], asked) = [([7, 8], node), ([8, 7], witness)][nth / 2 % 2];
    let (when, keep) = (When::Halfway(42 + 2 * HOP_MS), Keep::First(1 + nth / 4));
    let entries = vec![
        propose(node, old, 10),
        partition(&[node], 12 + HOP_MS, 40),
        crash(node, 36, Some(1)),
        crash(rival, 36, Some(1)),
        propose(rival, new, 40),
        one_way(&[node], &[witness, rival], Span::new(40, 70)).into(),
        Fault::Crash { node, when, back_after_ms: Some(10), keep }.into(),
        partition(&[rival], 42 + 3 * HOP_MS, 70),
        crash(rival, 66, None),
        crash(witness, 66, Some(1)),
        propose(asked, 9, 71),
    ];
    in_hops(3, 70, entries)
}
