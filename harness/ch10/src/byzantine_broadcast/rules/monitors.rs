//! The properties of Byzantine reliable broadcast, as monitors that read the facts of a run one by one.
//!
//! A fact is a request to broadcast (`Request`), a delivery (`Output`), or a message that a liar has received
//! (`Heard`). The votes of correct nodes can be observed only there.

use std::collections::{BTreeMap, BTreeSet};

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Seen};
use render::explain::list_in_words;

use super::{NO_FORGED_VOTE, ONE_READY};
use crate::byzantine_broadcast::contract::{Broadcast, Deliver, Message, SOON_MS, Value};
use crate::byzantine_broadcast::world::Broadcasting;
use crate::byzantine_broadcast::{AGREEMENT, DELIVERED_ONCE, NO_FORGERY, TOTALITY, VALIDITY, VOTES_ONCE};

/// No two correct nodes deliver different values.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Agreement {
    /// The first value that each node has delivered for each broadcast.
    delivered: BTreeMap<Broadcast, BTreeMap<NodeId, Value>>,
}

impl Monitor<Broadcasting> for Agreement {
    fn see(&mut self, node: NodeId, fact: &Fact<Broadcasting>) -> Verdict {
        let Fact::Output(Deliver { broadcast, value }) = fact else { return Ok(()) };
        let delivered = self.delivered.entry(*broadcast).or_default();
        // A second delivery at the same node is left to `DeliveredOnce`.
        let value = *delivered.entry(node).or_insert(*value);
        let Some((other, first)) = delivered.iter().find(|(_, other)| **other != value) else { return Ok(()) };
        let all: Vec<String> = delivered.iter().map(|(node, value)| format!("{value} at {node}")).collect();
        Err(Violation::of(
            AGREEMENT,
            format!("{other} delivered value {first} for broadcast {broadcast}, but {node} delivered value {value}"),
            format!("the same value at every correct node, whatever {} has told each of them", broadcast.origin),
            all.join(", "),
        )
        .about([*other, broadcast.origin, node]))
    }
}

/// No two correct nodes tell a liar that they are ready for different values.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct OneReady {
    first: BTreeMap<Broadcast, (NodeId, Value)>,
}

impl Monitor<Broadcasting> for OneReady {
    fn see(&mut self, node: NodeId, fact: &Fact<Broadcasting>) -> Verdict {
        let Fact::Heard { from, message: Message::Ready(broadcast, value) } = fact else { return Ok(()) };
        let (other, first) = *self.first.entry(*broadcast).or_insert((*from, *value));
        if first == *value {
            return Ok(());
        }
        Err(Violation::of(
            ONE_READY,
            format!(
                "{other} sent a Ready with value {first} for broadcast {broadcast}, but {from} sent {node} one with \
                 value {value}"
            ),
            "correct nodes send Ready for only one value, so that liars can't get two values delivered",
            format!("{first} from {other}, {value} from {from}"),
        )
        .about([other, broadcast.origin, *from, node]))
    }
}

/// Unless an origin is a liar, nodes deliver and vote for only the value that it was asked to broadcast.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct NoForgery {
    liars: Vec<NodeId>,
    requested: BTreeMap<Broadcast, Value>,
}

impl NoForgery {
    /// The rule for a cluster with these liars.
    pub fn despite(liars: &[NodeId]) -> Self {
        NoForgery { liars: liars.to_vec(), requested: BTreeMap::new() }
    }
}

impl Monitor<Broadcasting> for NoForgery {
    fn see(&mut self, node: NodeId, fact: &Fact<Broadcasting>) -> Verdict {
        let (voter, did, broadcast, value) = match fact {
            Fact::Request(request) => {
                self.requested.insert(request.broadcast(node), request.value);
                return Ok(());
            }
            Fact::Output(Deliver { broadcast, value }) => (None, "delivered", broadcast, value),
            Fact::Heard { from, message: Message::Echo(broadcast, value) } => {
                (Some(from), "an Echo with", broadcast, value)
            }
            Fact::Heard { from, message: Message::Ready(broadcast, value) } => {
                (Some(from), "a Ready with", broadcast, value)
            }
            _ => return Ok(()),
        };
        let origin = broadcast.origin;
        let (why, expected) = match self.requested.get(broadcast) {
            _ if self.liars.contains(&origin) => return Ok(()),
            Some(wanted) if wanted == value => return Ok(()),
            Some(wanted) => (format!("was asked to broadcast {wanted}"), format!("value {wanted}")),
            None => (
                "had not been asked to make that broadcast".to_owned(),
                "no vote and no delivery before the origin is asked to broadcast".to_owned(),
            ),
        };
        let (title, did) = match voter {
            Some(voter) => (NO_FORGED_VOTE, format!("{voter} sent {node} {did}")),
            None => (NO_FORGERY, format!("{node} {did}")),
        };
        Err(Violation::of(
            title,
            format!("{did} value {value} for broadcast {broadcast}, but {origin} is not a liar and {why}"),
            expected,
            format!("value {value}"),
        )
        .about(voter.copied().into_iter().chain([node, origin])))
    }

    /// Adds the request for the broadcast, if its origin had one.
    fn explain(violation: Violation, history: &[Seen<'_, Broadcasting>]) -> Violation {
        let broadcast = match history.last().map(|last| last.fact) {
            Some(Fact::Output(delivery)) => delivery.broadcast,
            Some(Fact::Heard { message, .. }) => message.claim().0,
            _ => return violation,
        };
        let request = history
            .iter()
            .rfind(|it| matches!(it.fact, Fact::Request(request) if request.broadcast(it.node) == broadcast));
        request.into_iter().fold(violation, |violation, request| violation.because(request.event))
    }
}

/// No node delivers a broadcast twice.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct DeliveredOnce {
    delivered: BTreeMap<(NodeId, Broadcast), Value>,
}

impl Monitor<Broadcasting> for DeliveredOnce {
    fn see(&mut self, node: NodeId, fact: &Fact<Broadcasting>) -> Verdict {
        let Fact::Output(Deliver { broadcast, value }) = fact else { return Ok(()) };
        let Some(first) = self.delivered.insert((node, *broadcast), *value) else { return Ok(()) };
        Err(Violation::of(
            DELIVERED_ONCE,
            format!("{node} delivered broadcast {broadcast} twice"),
            "at most one delivery of each broadcast",
            format!("value {first}, and then value {value}"),
        )
        .about([node, broadcast.origin]))
    }
}

/// The kind of a [`Message`], without what it claims.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum MessageKind {
    Init,
    Echo,
    Ready,
}

impl MessageKind {
    fn of(message: Message) -> Self {
        match message {
            Message::Init(..) => MessageKind::Init,
            Message::Echo(..) => MessageKind::Echo,
            Message::Ready(..) => MessageKind::Ready,
        }
    }
}

/// No correct node sends a liar two messages of a kind for one broadcast.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct OneVote {
    /// The messages so far, by sender, receiver, broadcast and kind.
    votes: BTreeMap<(NodeId, NodeId, Broadcast, MessageKind), Message>,
}

impl Monitor<Broadcasting> for OneVote {
    fn see(&mut self, node: NodeId, fact: &Fact<Broadcasting>) -> Verdict {
        let Fact::Heard { from, message } = fact else { return Ok(()) };
        let (broadcast, _) = message.claim();
        let kind = MessageKind::of(*message);
        let Some(before) = self.votes.insert((*from, node, broadcast, kind), *message) else { return Ok(()) };
        Err(Violation::of(
            VOTES_ONCE,
            format!("{from} sent {node} a second {} for broadcast {broadcast}", message.kind()),
            format!("a correct node sends each node at most one {} per broadcast", message.kind()),
            format!("{before:?}, and then {message:?}"),
        )
        .about([*from, node, broadcast.origin]))
    }
}

/// In the end all correct nodes have delivered what one of them was asked for or has delivered.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Delivery {
    correct: BTreeSet<NodeId>,
    /// The nodes that have delivered each broadcast.
    due: BTreeMap<Broadcast, BTreeSet<NodeId>>,
}

impl Delivery {
    /// The rule for a cluster whose first `correct` nodes do not lie.
    pub fn among(correct: usize) -> Self {
        Delivery { correct: (0..correct).map(NodeId::new).collect(), due: BTreeMap::new() }
    }
}

impl Monitor<Broadcasting> for Delivery {
    fn see(&mut self, node: NodeId, fact: &Fact<Broadcasting>) -> Verdict {
        match fact {
            Fact::Request(request) => drop(self.due.entry(request.broadcast(node)).or_default()),
            Fact::Output(delivered) => drop(self.due.entry(delivered.broadcast).or_default().insert(node)),
            _ => {}
        }
        Ok(())
    }

    fn settled(&self) -> Verdict {
        for (broadcast, delivered) in &self.due {
            let Some(node) = self.correct.difference(delivered).next() else { continue };
            let title = if delivered.is_empty() { VALIDITY } else { TOTALITY };
            let (why, actual) = match &Vec::from_iter(delivered)[..] {
                [] => (format!("{} was asked to broadcast", broadcast.origin), "no node has delivered it".to_owned()),
                nodes => (format!("{} has delivered", nodes[0]), format!("delivered by {}", list_in_words(nodes))),
            };
            return Err(Violation::of(
                title,
                format!("{node} never delivered broadcast {broadcast}, which {why}"),
                format!("every correct node delivers it within {SOON_MS} ms"),
                actual,
            )
            .about([*node, broadcast.origin].into_iter().chain(delivered.first().copied())));
        }
        Ok(())
    }

    /// Adds the delivery, or else the request, that has made the missing delivery due.
    fn explained(&self, violation: Violation, history: &[Seen<'_, Broadcasting>]) -> Violation {
        let mut rule = self.clone();
        history.iter().for_each(|observed| drop(rule.see(observed.node, observed.fact)));
        let Some((broadcast, delivered)) = rule.due.iter().find(|(_, nodes)| !rule.correct.is_subset(nodes)) else {
            return violation;
        };
        let cause = history.iter().find(|observed| match observed.fact {
            Fact::Request(request) => delivered.is_empty() && request.broadcast(observed.node) == *broadcast,
            Fact::Output(delivery) => delivery.broadcast == *broadcast && delivered.first() == Some(&observed.node),
            _ => false,
        });
        cause.into_iter().fold(violation, |violation, cause| violation.because(cause.event))
    }
}
