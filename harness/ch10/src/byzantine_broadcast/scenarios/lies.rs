//! The messages that the liars send in the scenarios of Bracha's broadcast.

use harness::NodeId;
use harness::processes::Entry;
use rand::RngExt;
use sim::Random;

use super::building_blocks::{Entries, Run, first_liar, liars};
use crate::byzantine_broadcast::contract::{Broadcast, Message, Value};
use crate::byzantine_broadcast::world::{Action, correct};

/// The value that liars usually support, and a second one with which they equivocate.
pub const VALUE: u32 = 7;
pub const RIVAL: u32 = 8;

/// The messages in support of a value that each liar sends to one correct node.
#[derive(Clone, Copy, PartialEq)]
pub enum Lie {
    Nothing,
    Init(u32),
    Echo(u32),
    Ready(u32),
    InitAndEcho(u32),
    EchoAndReady(u32),
    AllKinds(u32),
}

impl Lie {
    /// These messages for one broadcast.
    pub fn messages(self, broadcast: Broadcast) -> Vec<Message> {
        let init = |value| Message::Init(broadcast, Value(value));
        let echo = |value| Message::Echo(broadcast, Value(value));
        let ready = |value| Message::Ready(broadcast, Value(value));
        match self {
            Lie::Nothing => Vec::new(),
            Lie::Init(value) => vec![init(value)],
            Lie::Echo(value) => vec![echo(value)],
            Lie::Ready(value) => vec![ready(value)],
            Lie::InitAndEcho(value) => vec![init(value), echo(value)],
            Lie::EchoAndReady(value) => vec![echo(value), ready(value)],
            Lie::AllKinds(value) => vec![init(value), echo(value), ready(value)],
        }
    }
}

/// All liars say the same about a broadcast. `lies` has one element for each correct node, in the order of the nodes.
/// If it is shorter, the remaining nodes get nothing.
pub fn lies_about(run: &Run, broadcast: Broadcast, lies: &[Lie], at_ms: u64) -> Entries {
    let mut entries = Entries::new();
    for &liar in liars(run) {
        for (to, lie) in correct(run).zip(lies).filter(|(_, lie)| **lie != Lie::Nothing) {
            entries.push(Entry::Ask { node: liar, ask: Action::Lie(to, lie.messages(broadcast)), at_ms });
        }
    }
    entries
}

/// As [`lies_about`], for the broadcast of `origin` that has the number 1.
pub fn lies_about_first(run: &Run, origin: NodeId, lies: &[Lie], at_ms: u64) -> Entries {
    lies_about(run, Broadcast { origin, number: 1 }, lies, at_ms)
}

/// One lie for the victim, and another for all other correct nodes.
pub fn single_out(run: &Run, victim: NodeId, to_victim: Lie, to_others: Lie) -> Vec<Lie> {
    correct(run).map(|node| if node == victim { to_victim } else { to_others }).collect()
}

/// All liars send all correct nodes every kind of message for each of these values, one value after the other.
pub fn full_support(run: &Run, about: Broadcast, values: &[u32], at_ms: u64) -> Entries {
    const INTERVAL_MS: usize = 50;
    let rounds = values.iter().zip((at_ms..).step_by(INTERVAL_MS));
    rounds.flat_map(|(value, at_ms)| lies_about(run, about, &vec![Lie::AllKinds(*value); run.nodes], at_ms)).collect()
}

/// Ids that no node has, but that equal this node's id modulo the size of the cluster, or if cut to 8 or 15 bits.
pub fn aliases_of(node: NodeId, run: &Run) -> [NodeId; 3] {
    [run.nodes, 1 << 8, 1 << 15].map(|offset| NodeId::new(node.index() + offset))
}

/// The liars show one node that they lie. First come votes for broadcasts whose ids are similar to `about`. Then each
/// liar sends every kind of message for `about` twice, each time with a new value.
pub fn obvious_lies(random: &mut Random, run: &Run, to: NodeId, about: Broadcast, at_ms: u64) -> Entries {
    let send = |node, messages, at_ms| Entry::Ask { node, ask: Action::Lie(to, messages), at_ms };
    let similar_origins = aliases_of(about.origin, run).map(|origin| Broadcast { origin, ..about });
    let similar_numbers = [1 << 16, 1 << 31].map(|bit| Broadcast { number: about.number ^ bit, ..about });
    let echo = |broadcast| send(first_liar(run), Lie::Echo(VALUE).messages(broadcast), at_ms);
    let mut entries: Entries = similar_origins.into_iter().chain(similar_numbers).map(echo).collect();
    for &liar in liars(run) {
        for kind in [Lie::Init, Lie::Echo, Lie::Ready].repeat(2) {
            entries.push(send(liar, kind(random.random()).messages(about), at_ms + 1));
        }
    }
    entries
}
