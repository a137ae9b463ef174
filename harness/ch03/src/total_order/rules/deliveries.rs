//! The rules about deliveries and their order, as monitors: state machines that judge recorded runs and searches.
//!
//! `see` gets each request for a multicast (`Fact::Request`) and each delivery (`Fact::Output`). `settled` checks at the
//! end that nothing is outstanding, and `explain` marks the events that have caused a violation.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use check::order::{Before, Orders};
use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Seen};
use render::explain::list_in_words;

use crate::total_order::contract::{Delivered, names};
use crate::total_order::world::Multicasting;
use crate::total_order::{IN_TIME, NO_CYCLE, ONCE, PAIRS_AGREE, SENDERS_ORDER};

// The titles of the sentences of the contract that have no check of their own.
const ONLY_REQUESTED: &str = "A node delivers only multicasts that were asked for";
const ONLY_ADDRESSEES: &str = "Only its addressees deliver a multicast";

/// A multicast as a noun in a sentence: "n1's multicast 7".
fn noun(Delivered { sender, value }: &Delivered) -> String {
    format!("{sender}'s multicast {value}")
}

/// A node delivers only multicasts that are addressed to it, and none of them twice.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Once {
    addressees: BTreeMap<Delivered, BTreeSet<NodeId>>,
    delivered: BTreeSet<(NodeId, Delivered)>,
}

impl Monitor<Multicasting> for Once {
    fn see(&mut self, node: NodeId, fact: &Fact<Multicasting>) -> Verdict {
        if let Fact::Request(request) = fact {
            self.addressees.insert(Delivered { sender: node, value: request.value }, request.to.clone());
        }
        let Fact::Output(delivery @ Delivered { sender, value }) = fact else { return Ok(()) };
        match self.addressees.get(delivery) {
            None => Err(Violation::of(
                ONLY_REQUESTED,
                format!(
                    "{node} delivered value {value} from {sender}, but {sender} had not been asked to multicast it"
                ),
                "only multicasts that were asked for, each with its sender and its value",
                format!("value {value} from {sender}"),
            )
            .about([node, *sender])),
            Some(to) if !to.contains(&node) => Err(Violation::of(
                ONLY_ADDRESSEES,
                format!("{node} delivered {}, which was addressed only to {}", noun(delivery), names(to)),
                "only addressees deliver a multicast",
                format!("a delivery at {node}"),
            )
            .about([node, *sender].into_iter().chain(to.iter().copied()))),
            Some(_) if !self.delivered.insert((node, *delivery)) => Err(Violation::of(
                ONCE,
                format!("{node} delivered {} twice", noun(delivery)),
                "one delivery at each addressee, however often a message arrives",
                format!("two deliveries at {node}"),
            )
            .about([node, *sender])),
            Some(_) => Ok(()),
        }
    }

    /// Points at the request for the multicast, and at the node's first delivery of it.
    fn explain(violation: Violation, facts: &[Seen<'_, Multicasting>]) -> Violation {
        let [earlier @ .., Seen { node, fact: Fact::Output(delivery), .. }] = facts else { return violation };
        earlier.iter().fold(violation, |violation, observed| match observed.fact {
            Fact::Request(request) if (observed.node, request.value) == (delivery.sender, delivery.value) => {
                violation.because(observed.event)
            }
            Fact::Output(first) if observed.node == *node && first == delivery => violation.because(observed.event),
            _ => violation,
        })
    }
}

/// The orders in which the nodes deliver fit into one sequence.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct OneOrder {
    orders: Orders<NodeId, Delivered>,
    /// The promise that a cycle breaks.
    promise: &'static str,
}

impl OneOrder {
    /// The part of the rule that is about two nodes at a time.
    pub fn pairwise() -> Self {
        OneOrder { orders: Orders::pairwise(), promise: PAIRS_AGREE }
    }

    /// The whole rule.
    pub fn acyclic() -> Self {
        OneOrder { orders: Orders::acyclic(), promise: NO_CYCLE }
    }
}

impl Monitor<Multicasting> for OneOrder {
    fn see(&mut self, node: NodeId, fact: &Fact<Multicasting>) -> Verdict {
        let Fact::Output(delivery) = fact else { return Ok(()) };
        let Err(cycle) = self.orders.deliver(node, *delivery) else { return Ok(()) };
        let (happened, named) = match &cycle[..] {
            [one, other] => (
                format!(
                    "{} delivered {} before {}, but {} delivered them in the opposite order",
                    one.node,
                    noun(&one.earlier),
                    noun(&one.later),
                    other.node
                ),
                vec![one.node, one.earlier.sender, one.later.sender, other.node],
            ),
            steps => {
                let nodes: Vec<NodeId> = steps.iter().map(|step| step.node).collect();
                (format!("the orders in which {} delivered multicasts form a cycle", list_in_words(&nodes)), nodes)
            }
        };
        let in_words = |Before { node, earlier, later }: &Before<NodeId, Delivered>| {
            format!("{node}: {}, then {}", earlier.name(), later.name())
        };
        let actual = cycle.iter().map(in_words).collect::<Vec<_>>().join("; ");
        let expected = "one order of all multicasts that every node follows";
        Err(Violation::of(self.promise, happened, expected, actual).about(named))
    }

    /// Points at both deliveries of each node in the cycle. The very last one is the violation itself.
    fn explain(violation: Violation, facts: &[Seen<'_, Multicasting>]) -> Violation {
        // The last delivery has closed the cycle. The shortest cycle is reported, so the pairwise rule has the same.
        let mut orders = Orders::acyclic();
        let mut cycle = Vec::new();
        for observed in facts {
            if let Fact::Output(delivery) = observed.fact {
                cycle = orders.deliver(observed.node, *delivery).err().unwrap_or_default();
            }
        }
        let is_in_cycle = |node, delivery| {
            cycle.iter().any(|step| step.node == node && [step.earlier, step.later].contains(&delivery))
        };
        let earlier = &facts[..facts.len().saturating_sub(1)];
        earlier.iter().fold(violation, |violation, observed| match observed.fact {
            Fact::Output(delivery) if is_in_cycle(observed.node, *delivery) => violation.because(observed.event),
            _ => violation,
        })
    }
}

/// Every addressee delivers every multicast in the end.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Everywhere {
    /// For each addressee and sender, the values that are not delivered yet, in the order of their requests.
    waiting: BTreeMap<(NodeId, NodeId), VecDeque<u64>>,
}

impl Everywhere {
    /// Takes note of a fact. If it is a delivery that overtakes earlier multicasts of its sender, returns the value of
    /// the first of them.
    fn record(&mut self, node: NodeId, fact: &Fact<Multicasting>) -> Option<u64> {
        if let Fact::Request(request) = fact {
            request.to.iter().for_each(|to| self.waiting.entry((*to, node)).or_default().push_back(request.value));
        }
        let Fact::Output(Delivered { sender, value }) = fact else { return None };
        let waiting = self.waiting.get_mut(&(node, *sender))?;
        let index = waiting.iter().position(|other| other == value)?;
        waiting.remove(index);
        (index > 0).then(|| waiting[0])
    }

    /// The first addressee that still waits, and the multicast that it waits for.
    fn first_missing(&self) -> Option<(NodeId, Delivered)> {
        let mut waiting = self.waiting.iter();
        waiting.find_map(|(&(node, sender), values)| Some((node, Delivered { sender, value: *values.front()? })))
    }
}

impl Monitor<Multicasting> for Everywhere {
    fn see(&mut self, node: NodeId, fact: &Fact<Multicasting>) -> Verdict {
        self.record(node, fact);
        Ok(())
    }

    fn settled(&self) -> Verdict {
        self.first_missing().map_or(Ok(()), |(node, Delivered { sender, value })| {
            Err(Violation::of(
                IN_TIME,
                format!("{node} had not delivered {sender}'s multicast {value} when time was up"),
                "every addressee delivers every multicast in the end",
                format!("no delivery at {node}"),
            )
            .about([node, sender]))
        })
    }

    fn blamed(&self) -> Option<NodeId> {
        self.first_missing().map(|(node, _)| node)
    }

    /// Points at the request for the multicast that is missing.
    fn explain(violation: Violation, facts: &[Seen<'_, Multicasting>]) -> Violation {
        let mut rule = Everywhere::default();
        for observed in facts {
            rule.record(observed.node, observed.fact);
        }
        let Some((_, Delivered { sender, value })) = rule.first_missing() else { return violation };
        let request = facts
            .iter()
            .find(|it| it.node == sender && matches!(it.fact, Fact::Request(asked) if asked.value == value));
        request.map(|request| request.event).into_iter().fold(violation, Violation::because)
    }
}

/// A node delivers the multicasts of one sender in the order of their requests.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct SendersOrder(Everywhere);

impl Monitor<Multicasting> for SendersOrder {
    fn see(&mut self, node: NodeId, fact: &Fact<Multicasting>) -> Verdict {
        let (Some(first), Fact::Output(Delivered { sender, value })) = (self.0.record(node, fact), fact) else {
            return Ok(());
        };
        Err(Violation::of(
            SENDERS_ORDER,
            format!(
                "{sender} was asked to multicast value {first} before value {value}, but {node} delivered value \
                 {value} first"
            ),
            format!("{node} is an addressee of both, so it delivers value {first} and then value {value}"),
            format!("value {value}, while value {first} was still missing"),
        )
        .about([*sender, node]))
    }

    /// Points at the requests for the multicast that is missing and for the one that has overtaken it.
    fn explain(violation: Violation, facts: &[Seen<'_, Multicasting>]) -> Violation {
        let Some(Seen { fact: Fact::Output(delivery), .. }) = facts.last() else { return violation };
        let mut waiting = Everywhere::default();
        let first = facts.iter().fold(None, |_, observed| waiting.record(observed.node, observed.fact));
        let is_named = |value| value == delivery.value || Some(value) == first;
        facts.iter().fold(violation, |violation, observed| match observed.fact {
            Fact::Request(request) if observed.node == delivery.sender && is_named(request.value) => {
                violation.because(observed.event)
            }
            _ => violation,
        })
    }
}

#[cfg(test)]
mod tests {
    use sim::EventId;

    use super::*;

    #[test]
    fn a_pair_that_disagrees_is_explained_without_an_earlier_ring() {
        // Each pair is a node's index and a value. The first three nodes form a ring, and the fourth contradicts the
        // second.
        let deliveries = [(0, 1), (0, 2), (1, 2), (1, 3), (2, 3), (2, 1), (3, 3), (3, 2)];
        let delivery = |value| Fact::Output(Delivered { sender: NodeId::new(0), value });
        let outputs = deliveries.map(|(node, value)| (NodeId::new(node), delivery(value)));
        let facts: Vec<_> = outputs
            .iter()
            .zip(0..)
            .map(|((node, fact), id)| Seen { at_us: 0, node: *node, event: EventId(id), fact })
            .collect();
        let mut rule = OneOrder::pairwise();
        let violation =
            facts.iter().find_map(|observed| rule.see(observed.node, observed.fact).err()).expect("two nodes disagree");
        assert_eq!(*OneOrder::explain(violation, &facts).because, [2, 3, 6].map(EventId));
    }
}
