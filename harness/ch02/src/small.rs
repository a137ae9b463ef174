//! Small clusters of Lamport or vector clocks whose runs the model checker explores, and the monitors that check them.
//!
//! A stamp comes with the name of its event, and a message has the same number at its sender and its receiver. So the
//! stamps are enough to know which event could have influenced which.
//!
//! The term *stamp* is defined in `ch02/src/lib.rs`.

use std::fmt;
use std::hash::{Hash, Hasher};

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Seen};
use harness::simulation::n;
use search::{About, At, Bounds, Recovery, SmallCluster};
use sim::EventId;

use crate::traffic::{Event, EventAnswer, Moment, QUIET_MS, STAMPED, Stamping, Traffic};

// The bounds of a search: the faults in one run, and the states that it explores.
const MAX_DISRUPTIONS: u8 = 2;
const MAX_STATES: usize = 20_000;

/// The number of nodes in the largest of these clusters.
const NODES: usize = 3;

/// The number of the message that is sent after the last fault. It only has to differ from the other numbers, which
/// count from 1.
const LAST_MESSAGE: u32 = 9;

/// The index of the node that the [`LAST_MESSAGE`] goes to.
const LAST_RECEIVER: usize = 1;

/// The title of the sentence that a stamp without a request breaks.
const ONLY_REQUESTED: &str = "Each request gets one timestamp, at once";

/// A cluster that sends these messages in order. Each is a pair of sender and receiver.
fn cluster_sending<X: Stamping<Config = ()>>(
    nodes: usize,
    messages: &[(NodeId, NodeId)],
    bounds: Bounds,
) -> SmallCluster<X> {
    let tell = |(number, (from, to)): (u32, &(NodeId, NodeId))| (At::Node(from.index()), X::tell(number, *to));
    SmallCluster::new(vec![(); nodes], (1..).zip(messages).map(tell).collect(), bounds)
}

/// Messages are lost, delayed and duplicated.
pub(crate) fn late<X: Stamping<Config = ()>>() -> SmallCluster<X> {
    cluster_sending(
        NODES,
        &[(n(1), n(2)), (n(2), n(3)), (n(3), n(2))],
        Bounds::of(About::Late, MAX_DISRUPTIONS, MAX_STATES),
    )
}

/// Nodes crash between any two effects, and messages may also be delayed and duplicated.
pub(crate) fn crashes<X: Stamping<Config = ()>>() -> SmallCluster<X> {
    /// The nodes that may crash, as a bit for each index.
    const N2_AND_N3: u8 = 0b110;
    // With `max_faults` at 2, both disruptions may be faults rather than timers. n1 only sends the first message, so it
    // has no later stamp in which a crash could show.
    let bounds =
        Bounds::of(About::Anything, MAX_DISRUPTIONS, MAX_STATES).with_max_faults(2).with_crashing_nodes(N2_AND_N3);
    cluster_sending(NODES, &[(n(1), n(2)), (n(2), n(3)), (n(3), n(2)), (n(2), n(3))], bounds)
}

/// Whatever has gone wrong, a message arrives in the end.
pub(crate) fn calm<X: Stamping<Config = ()>>() -> SmallCluster<X> {
    let recovery =
        Recovery { within_ms: QUIET_MS, request: Some((0, X::tell(LAST_MESSAGE, NodeId::new(LAST_RECEIVER)))) };
    cluster_sending(2, &[(n(1), n(2)), (n(2), n(1))], Bounds::of(About::Anything, MAX_DISRUPTIONS, MAX_STATES))
        .with_recovery(recovery)
}

/// Checks a promise about the stamps that were given.
type Rule<S> = fn(&Traffic<S>, &mut Evidence) -> Verdict;

/// A promise about stamps, checked after each new stamp.
#[derive(Clone)]
pub(crate) struct Stamps<S> {
    traffic: Traffic<S>,
    rule: Rule<S>,
}

impl<S: Clone + fmt::Display> Stamps<S> {
    pub fn judged_by(rule: Rule<S>) -> Self {
        Stamps { traffic: Traffic::new(NODES), rule }
    }
}

/// Only values with the same `rule` are ever compared.
impl<S: PartialEq> PartialEq for Stamps<S> {
    fn eq(&self, other: &Self) -> bool {
        self.traffic == other.traffic
    }
}

impl<S: Eq> Eq for Stamps<S> {}

impl<S: Hash> Hash for Stamps<S> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.traffic.hash(hasher);
    }
}

impl<X: Stamping> Monitor<X> for Stamps<X::Stamp> {
    fn see(&mut self, node: NodeId, fact: &Fact<X>) -> Verdict {
        let before = self.traffic.given.len();
        // A search has no ids for events. The position of a stamp stands for one, and adds no states.
        let at = EventId(before as u32);
        self.traffic.record(node, fact, Moment { at_ms: 0, clock_ms: 0, on_arrival: false, at });
        if self.traffic.given.len() > before {
            (self.rule)(&self.traffic, &mut Evidence::default())?;
            self.traffic.checked += 1;
        }
        Ok(())
    }

    /// Replaces the positions of stamps by their events.
    fn explain(violation: Violation, history: &[Seen<'_, X>]) -> Violation {
        let is_a_stamp = |observed: &&Seen<'_, X>| match observed.fact {
            Fact::Output(answer) => matches!(X::event_answer(answer.clone()), Some(EventAnswer::Stamped(..))),
            _ => false,
        };
        let event = |position: &EventId| Some(history.iter().filter(is_a_stamp).nth(position.0 as usize)?.event);

        let because = violation.because.iter().filter_map(event).collect();
        Violation { because, ..violation }
    }
}

/// A request gets its stamp before anything else happens. The [`LAST_MESSAGE`] gets its stamp when it arrives.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub(crate) struct AllStamped {
    /// The request that has no stamp yet.
    open: Option<(NodeId, Event)>,
    /// Whether the last message was requested, and its receipt has no stamp yet.
    is_in_flight: bool,
}

impl<X: Stamping> Monitor<X> for AllStamped {
    fn see(&mut self, node: NodeId, fact: &Fact<X>) -> Verdict {
        match fact {
            Fact::Request(request) => {
                self.is_answered()?;
                self.open = X::requested_event(request).map(|(event, _)| (node, event));
                self.is_in_flight = self.open == Some((node, Event::Sent(LAST_MESSAGE)));
            }
            Fact::Output(answer) => {
                let Some(EventAnswer::Stamped(event, stamp)) = X::event_answer(answer.clone()) else { return Ok(()) };
                if self.open.take_if(|open| *open == (node, event)).is_some() {
                    return Ok(());
                }
                self.is_answered()?;
                if !matches!(event, Event::Received(_)) {
                    return Err(Violation::of(
                        ONLY_REQUESTED,
                        format!(
                            "{node} gave a timestamp for {}, which it had not just been asked for",
                            event.as_noun()
                        ),
                        "one timestamp for each request, at once",
                        stamp.to_string(),
                    )
                    .about([node]));
                }
                self.is_in_flight &= event != Event::Received(LAST_MESSAGE);
            }
            Fact::Crashed => self.open = self.open.filter(|(asked, _)| *asked != node),
            _ => {}
        }
        Ok(())
    }

    fn settled(&self) -> Verdict {
        self.is_answered()?;
        if self.is_in_flight {
            let receiver = NodeId::new(LAST_RECEIVER);
            let happened = format!(
                "{receiver} gave no timestamp for the receipt of message {LAST_MESSAGE}, although no fault affected it"
            );
            return Err(
                Violation::of(STAMPED, happened, "a timestamp when the message arrives", "none").about([receiver])
            );
        }
        Ok(())
    }

    fn blamed(&self) -> Option<NodeId> {
        self.open.map(|(node, _)| node).or(self.is_in_flight.then(|| NodeId::new(LAST_RECEIVER)))
    }

    /// Points at the request that got no stamp. If the stamp was missed only when another node acted, the report marks
    /// the request as the place of the violation, because that other node did nothing wrong.
    fn explain(violation: Violation, history: &[Seen<'_, X>]) -> Violation {
        let mut rule = AllStamped::default();
        let before = history.iter().take_while(|observed| rule.see(observed.node, observed.fact).is_ok());
        let Some(asked) = before.filter(|observed| matches!(observed.fact, Fact::Request(_))).last() else {
            return violation;
        };
        let is_shown_elsewhere = rule.open.is_some() && history.last().is_some_and(|last| last.node != asked.node);
        if is_shown_elsewhere { violation.at(asked.event) } else { violation.because(asked.event) }
    }
}

impl AllStamped {
    fn is_answered(&self) -> Verdict {
        self.open.map_or(Ok(()), |(node, event)| {
            let happened = format!("{node} gave no timestamp for {} before its handler ended", event.as_noun());
            Err(Violation::of(STAMPED, happened, "one timestamp for each request, at once", "none").about([node]))
        })
    }
}
