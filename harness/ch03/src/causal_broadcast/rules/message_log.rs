//! Reconstructs the causal order of a run from its requests and deliveries alone, without looking at any packet.
//!
//! The terms *message* and *cause* are defined in `causal_broadcast/mod.rs`.

use std::collections::{BTreeMap, BTreeSet};

use harness::NodeId;
use harness::processes::Fact;
use render::explain::ordinal;

use crate::causal_broadcast::contract::{Broadcast, Delivered};
use crate::causal_broadcast::world::Broadcasting;

/// Identifies a message.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct MessageId {
    /// The node that was asked to broadcast the message.
    pub origin: NodeId,
    /// How many requests the origin had received before.
    pub index: usize,
}

/// A message that a node was asked to broadcast.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Message {
    value: u64,
    /// For each origin, how many of its first messages are causes of this message.
    causes: BTreeMap<NodeId, usize>,
}

/// The indices of the messages of one origin that one node has delivered.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct DeliveredIndices {
    /// The first index that is missing.
    gap: usize,
    /// The indices after the gap. Correct code has none.
    beyond: BTreeSet<usize>,
}

/// A fact of the run, matched to the message that it is about.
#[derive(Clone, Copy)]
pub enum Meaning {
    /// The node is asked to broadcast this message.
    Request(MessageId),
    /// The node delivers this message for the first time.
    Delivery(MessageId),
    /// The node delivers something that matches no message that it still lacks.
    Unrequested(Delivered),
    /// The fact is not about a message.
    Nothing,
}

/// All messages so far, and which nodes have delivered them.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct MessageLog {
    /// The messages of each origin, in the order of their requests.
    messages: BTreeMap<NodeId, Vec<Message>>,
    /// The messages that each node has delivered, by origin.
    delivered: BTreeMap<NodeId, BTreeMap<NodeId, DeliveredIndices>>,
}

impl MessageLog {
    /// Takes note of a fact, and returns what it means.
    pub fn see(&mut self, node: NodeId, fact: &Fact<Broadcasting>) -> Meaning {
        match fact {
            Fact::Request(Broadcast(value)) => {
                let id = MessageId { origin: node, index: self.of(node).len() };
                let message = Message { value: *value, causes: self.causes_now(id) };
                self.messages.entry(node).or_default().push(message);
                Meaning::Request(id)
            }
            Fact::Output(delivery) => {
                self.deliver(node, *delivery).map_or(Meaning::Unrequested(*delivery), Meaning::Delivery)
            }
            _ => Meaning::Nothing,
        }
    }

    /// Of several messages with equal values, a delivery stands for the first that the node lacks. Any other choice
    /// would be a wrong order.
    fn deliver(&mut self, node: NodeId, Delivered { origin, value }: Delivered) -> Option<MessageId> {
        let messages = self.messages.get(&origin)?;
        let indices = self.delivered.entry(node).or_default().entry(origin).or_default();
        let index = (indices.gap..messages.len())
            .find(|index| messages[*index].value == value && !indices.beyond.contains(index))?;
        indices.beyond.insert(index);
        while indices.beyond.remove(&indices.gap) {
            indices.gap += 1;
        }
        let id = MessageId { origin, index };
        if node == origin {
            // The origin may have delivered other messages since the request, at the same instant.
            let causes = self.causes_now(id);
            self.messages.get_mut(&origin)?[index].causes = causes;
        }
        Some(id)
    }

    /// The causes of a message, if its origin delivers it now.
    fn causes_now(&self, id: MessageId) -> BTreeMap<NodeId, usize> {
        let delivered = self.delivered.get(&id.origin).into_iter().flatten();
        let counts =
            delivered.map(|(origin, indices)| (*origin, indices.beyond.last().map_or(indices.gap, |last| last + 1)));
        let others = counts.filter(|(origin, _)| *origin != id.origin);
        others.chain([(id.origin, id.index)]).filter(|(_, count)| *count > 0).collect()
    }

    fn of(&self, origin: NodeId) -> &[Message] {
        self.messages.get(&origin).map_or(&[], Vec::as_slice)
    }

    /// The latest cause of a message from each origin. The earlier messages of these origins are causes too.
    pub fn latest_causes(&self, id: MessageId) -> impl Iterator<Item = MessageId> {
        self.of(id.origin)[id.index]
            .causes
            .iter()
            .map(|(origin, count)| MessageId { origin: *origin, index: count - 1 })
    }

    /// The first message that a node has not delivered, among `last` and the earlier messages of the same origin.
    pub fn lacks(&self, node: NodeId, last: MessageId) -> Option<MessageId> {
        let gap = self.delivered.get(&node).and_then(|all| all.get(&last.origin)).map_or(0, |indices| indices.gap);
        (gap <= last.index).then_some(MessageId { index: gap, ..last })
    }

    /// How often an origin was asked to broadcast a value.
    pub fn requests_for(&self, Delivered { origin, value }: Delivered) -> usize {
        self.of(origin).iter().filter(|message| message.value == value).count()
    }

    /// A message in words: "7 from n1". If the origin has equal values, the words also say which one it is.
    pub fn name(&self, MessageId { origin, index }: MessageId) -> String {
        let value = self.of(origin)[index].value;
        match self.of(origin)[..index].iter().filter(|message| message.value == value).count() {
            0 => format!("{value} from {origin}"),
            before => format!("the {} {value} from {origin}", ordinal(before as u64 + 1)),
        }
    }

    /// A message as a noun in a sentence: "n1's message 7". Like [`name`](Self::name), it tells equal values apart.
    pub fn noun(&self, MessageId { origin, index }: MessageId) -> String {
        let value = self.of(origin)[index].value;
        match self.of(origin)[..index].iter().filter(|message| message.value == value).count() {
            0 => format!("{origin}'s message {value}"),
            before => format!("{origin}'s {} message with value {value}", ordinal(before as u64 + 1)),
        }
    }
}
