//! The safety properties of deliveries, as monitors: state machines that judge recorded runs and exhaustive searches.
//! `see` gets one fact at a time, and `explain` marks the events that have caused a violation.
//!
//! The terms *message* and *cause* are defined in `causal_broadcast/mod.rs`.

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Seen};

use super::message_log::{Meaning, MessageId, MessageLog};
use crate::causal_broadcast::contract::{Broadcast, Delivered};
use crate::causal_broadcast::world::Broadcasting;
use crate::causal_broadcast::{AT_ONCE, CAUSES_FIRST, ONCE, ORIGIN_ORDER};

/// The title of the sentence that an invented message breaks.
const ONLY_REQUESTED: &str = "A node delivers only messages that were requested";

/// The property that a [`Deliveries`] monitor checks.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Part {
    /// A node delivers only messages that were requested, and each of them once.
    Once,
    /// A message comes after the earlier messages of its origin.
    SameOrigin,
    /// A message comes after all its causes.
    Causes,
    /// All other parts together.
    All,
}

/// Every delivery is allowed at its moment.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Deliveries {
    part: Part,
    log: MessageLog,
}

impl Deliveries {
    /// The rule that checks this part.
    pub fn of(part: Part) -> Self {
        Deliveries { part, log: MessageLog::default() }
    }

    fn describe_unrequested(&self, node: NodeId, delivery: Delivered) -> Violation {
        let Delivered { origin, value } = delivery;
        let requests = self.log.requests_for(delivery);
        let times = |count: usize| if count == 1 { "once".to_owned() } else { format!("{count} times") };
        let requested = times(requests);
        let delivered = times(requests + 1);
        let happened = match requests {
            0 => format!(
                "{node} delivered message {value} from {origin}, but {origin} had not been asked to broadcast it"
            ),
            _ => format!(
                "{node} delivered {origin}'s message {value} {delivered}, but it was broadcast only {requested}"
            ),
        };
        let title = if requests == 0 { ONLY_REQUESTED } else { ONCE };
        let expected = "at most one delivery at each node for each request";
        Violation::of(title, happened, expected, "a delivery without a request").about([node, origin])
    }

    /// Checks that a node which delivers this message has already delivered its causes.
    fn causes_first(&self, node: NodeId, id: MessageId) -> Verdict {
        let is_relevant = |cause: &MessageId| self.part != Part::SameOrigin || cause.origin == id.origin;
        let mut causes = self.log.latest_causes(id).filter(is_relevant);
        let Some(cause) = causes.find_map(|cause| self.log.lacks(node, cause)) else { return Ok(()) };
        let origin = id.origin;
        let message = self.log.noun(id);
        let missing = self.log.noun(cause);
        let why = if cause.origin == origin {
            "was asked to broadcast it earlier"
        } else {
            "had delivered it before broadcasting its own message"
        };
        let happened = format!("{node} delivered {message} without first delivering {missing}");
        let expected = format!("{missing} first, because {origin} {why}");
        let title = if cause.origin == origin && self.part != Part::Causes { ORIGIN_ORDER } else { CAUSES_FIRST };
        Err(Violation::of(title, happened, expected, format!("{message} first")).about([node, origin, cause.origin]))
    }
}

impl Monitor<Broadcasting> for Deliveries {
    fn see(&mut self, node: NodeId, fact: &Fact<Broadcasting>) -> Verdict {
        match self.log.see(node, fact) {
            Meaning::Unrequested(delivery) if matches!(self.part, Part::Once | Part::All) => {
                Err(self.describe_unrequested(node, delivery))
            }
            Meaning::Delivery(id) if self.part != Part::Once => self.causes_first(node, id),
            _ => Ok(()),
        }
    }

    /// Points at the delivery that was repeated. For a message that came too early, it points at its request, and at
    /// the event that made the missing message its cause. It also points at the request of each message that is named.
    fn explain(violation: Violation, facts: &[Seen<'_, Broadcasting>]) -> Violation {
        let mut log = MessageLog::default();
        let all: Vec<_> = facts.iter().map(|observed| (observed, log.see(observed.node, observed.fact))).collect();
        let Some(((last, meaning), earlier)) = all.split_last() else { return violation };
        let request_or_original =
            earlier.iter().rfind(|(observed, earlier_meaning)| match (meaning, earlier_meaning) {
                (Meaning::Delivery(id), Meaning::Request(requested)) => id == requested,
                (Meaning::Unrequested(delivery), _) => {
                    observed.node == last.node && matches!(observed.fact, Fact::Output(it) if it == delivery)
                }
                _ => false,
            });
        let (cause, other_request) = match meaning {
            Meaning::Delivery(id) => {
                let is_relevant =
                    |cause: &MessageId| violation.promise != Some(ORIGIN_ORDER) || cause.origin == id.origin;
                let missing = log.latest_causes(*id).filter(is_relevant).find_map(|cause| log.lacks(last.node, cause));
                let cause = earlier.iter().find(|(observed, earlier_meaning)| match earlier_meaning {
                    Meaning::Request(it) | Meaning::Delivery(it) => observed.node == id.origin && Some(*it) == missing,
                    _ => false,
                });
                let foreign = missing.filter(|missing| missing.origin != id.origin);
                (cause, earlier.iter().find(|(_, it)| matches!(it, Meaning::Request(it) if Some(*it) == foreign)))
            }
            Meaning::Unrequested(Delivered { origin, value }) => {
                let is_its_request = |it: &Seen<'_, Broadcasting>| {
                    it.node == *origin && matches!(it.fact, Fact::Request(Broadcast(asked)) if asked == value)
                };
                (None, earlier.iter().rfind(|(observed, _)| is_its_request(observed)))
            }
            _ => (None, None),
        };
        request_or_original
            .into_iter()
            .chain(cause)
            .chain(other_request)
            .fold(violation, |violation, (observed, _)| violation.because(observed.event))
    }
}

/// The origin delivers its message before anything else happens. This rule is only for a search, in which nothing comes
/// between a request and its handler.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct AtOnce {
    /// The delivery that the current handler still has to make.
    due: Option<Delivered>,
}

impl Monitor<Broadcasting> for AtOnce {
    fn see(&mut self, node: NodeId, fact: &Fact<Broadcasting>) -> Verdict {
        match (self.due, fact) {
            (None, Fact::Request(Broadcast(value))) => self.due = Some(Delivered { origin: node, value: *value }),
            (None, _) => {}
            // The handler may deliver other messages first. Any other fact shows that it has ended.
            (Some(due), Fact::Output(delivery)) if node == due.origin => self.due = (*delivery != due).then_some(due),
            (Some(Delivered { origin, value }), _) => {
                return Err(Violation::of(
                    AT_ONCE,
                    format!("{origin} was asked to broadcast message {value}, but did not deliver it at once"),
                    "a delivery before the request's handler ends",
                    "the handler ended without it",
                )
                .about([origin]));
            }
        }
        Ok(())
    }

    /// Marks the request whose handler has delivered nothing. The fact that shows this may be of any node.
    fn explain(violation: Violation, facts: &[Seen<'_, Broadcasting>]) -> Violation {
        let requested = facts.iter().rev().skip(1).find(|observed| matches!(observed.fact, Fact::Request(_)));
        requested.into_iter().fold(violation, |violation, requested| violation.at(requested.event))
    }
}
