//! The rules about deliveries, as monitors: state machines that judge both recorded runs and exhaustive searches.
//!
//! `see` gets each request (`Fact::Request`), output (`Fact::Output`) and crash. `settled` checks at the end that nothing
//! is outstanding, and `explain` adds details to a violation.
//!
//! The term *hand in* is defined in `gossip_broadcast/mod.rs`.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, History, Monitor, Seen};
use render::explain::plural;
use sim::EventId;

use super::super::contract::{Answer, Request};
use super::super::world::Gossiping;
use super::super::{ONCE, REACHES_ALL};
use super::history::handed_in;
use super::titles;
use crate::a_few;

/// Each node delivers a value once between two boots, and answers each read request once.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Once {
    /// Each value, with the node that it was handed to, until that node has delivered it or crashed.
    handed_in: BTreeMap<u64, Option<NodeId>>,
    delivered: BTreeMap<NodeId, BTreeSet<u64>>,
    /// The unanswered read requests of each node, oldest first: several may wait for a paused node. Each has the values
    /// that the node had been handed and not yet delivered. It must deliver these first.
    open_reads: BTreeMap<NodeId, VecDeque<Vec<u64>>>,
}

impl Once {
    /// Checks and records a delivery, or the answer to a read.
    fn check_answer(&mut self, node: NodeId, answer: &Answer) -> Verdict {
        let delivered = self.delivered.entry(node).or_default();
        let reported = match answer {
            Answer::Delivered(value) => &BTreeSet::from([*value]),
            Answer::Values(values) => values,
        };
        let broken = |happened: &str, expected: &str| {
            let verb = if matches!(answer, Answer::Values(_)) { "responds that it has " } else { "" };
            Err(Violation::of(ONCE, format!("{node} {happened}"), expected, format!("{node} {verb}{answer}"))
                .about([node]))
        };
        if let Some(value) = reported.iter().find(|value| !self.handed_in.contains_key(value)) {
            let expected = "only values that some node was asked to broadcast";
            return broken(&format!("reported value {value}, which no node had been asked to broadcast"), expected);
        }
        let read = match answer {
            Answer::Delivered(value) if !delivered.insert(*value) => {
                return broken(
                    &format!("delivered value {value} twice without restarting in between"),
                    "each value is delivered once between restarts, however often the node receives it",
                );
            }
            Answer::Delivered(value) => {
                self.handed_in.entry(*value).and_modify(|origin| *origin = origin.filter(|origin| *origin != node));
                return Ok(());
            }
            Answer::Values(_) => self.open_reads.get_mut(&node).and_then(VecDeque::pop_front),
        };
        self.open_reads.retain(|_, reads| !reads.is_empty());
        let Some(due_before_read) = read else {
            return broken("listed its values without a read request", "one response to each read request");
        };
        if let Some(value) = due_before_read.iter().find(|value| self.handed_in[value] == Some(node)) {
            return broken(
                &format!("was asked to broadcast value {value}, but responded to a later read before delivering it"),
                "a node delivers its own value before the handler of the broadcast request ends",
            );
        }
        // A read may have more than was delivered: after a restart, a node need not deliver its old values again.
        delivered.difference(reported).next().map_or(Ok(()), |value| {
            let all = Answer::Values(delivered.clone());
            broken(
                &format!("left value {value} out of its response to a read"),
                &format!("every value that it has delivered: {all}"),
            )
        })
    }
}

impl Monitor<Gossiping> for Once {
    fn see(&mut self, node: NodeId, fact: &Fact<Gossiping>) -> Verdict {
        let delivered = self.delivered.entry(node).or_default();
        match fact {
            Fact::Output(answer) => return self.check_answer(node, answer),
            Fact::Request(Request::Broadcast(value)) => {
                self.handed_in.insert(*value, Some(node));
            }
            Fact::Request(Request::Read) => {
                let open = self.handed_in.iter().filter(|(_, origin)| **origin == Some(node));
                self.open_reads.entry(node).or_default().push_back(open.map(|(value, _)| *value).collect());
            }
            // A crash ends the duties of the node, and it may deliver each value again.
            _ => {
                delivered.clear();
                self.handed_in.values_mut().for_each(|origin| *origin = origin.filter(|origin| *origin != node));
                self.open_reads.remove(&node);
            }
        }
        Ok(())
    }

    fn settled(&self) -> Verdict {
        let silent = |node| {
            Violation::of(ONCE, format!("{node} did not respond to a read request"), "one response, at once", "none")
        };
        self.open_reads.keys().next().map_or(Ok(()), |node| Err(silent(node).about([*node])))
    }

    fn blamed(&self) -> Option<NodeId> {
        self.open_reads.keys().next().copied()
    }

    /// Adds the time of a wrong answer, and points at the delivery that it repeats or leaves out.
    fn explain(violation: Violation, facts: &[Seen<'_, Gossiping>]) -> Violation {
        let mut rule = Once::default();
        let wrong = facts.iter().position(|observed| rule.see(observed.node, observed.fact).is_err());
        let Some([earlier @ .., last @ Seen { fact: Fact::Output(answer), .. }]) = wrong.map(|index| &facts[..=index])
        else {
            return violation;
        };
        let own = earlier.iter().rev().filter(|observed| observed.node == last.node);
        let since_boot = own.take_while(|observed| !matches!(observed.fact, Fact::Crashed));
        let contradicted = since_boot.filter_map(|observed| match (observed.fact, answer) {
            (Fact::Output(Answer::Delivered(value)), Answer::Delivered(again)) if value == again => {
                Some((value, observed))
            }
            (Fact::Output(Answer::Delivered(value)), Answer::Values(all)) if !all.contains(value) => {
                Some((value, observed))
            }
            _ => None,
        });
        let first = contradicted.min_by_key(|(value, _)| **value).map(|(_, observed)| observed);
        let repeated = first.filter(|_| matches!(answer, Answer::Delivered(_)));
        let times = a_few(repeated.into_iter().chain([last]).map(|observed| format!("{} ms", observed.at_us / 1_000)));
        let violation = Violation { happened: format!("{}, at {times}", violation.happened), ..violation };
        first.into_iter().fold(violation, |violation, first| violation.because(first.event))
    }
}

/// After a while without faults, every node that is asked has every value. A value is exempt if the node that it was
/// handed to crashed before delivering it, and no node has it.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Everywhere {
    within_ms: u64,
    /// Each value, with the node that it was handed to, until that node has delivered it.
    handed_in: BTreeMap<u64, Option<NodeId>>,
    /// The values of each node, if it was asked since its last boot.
    has: BTreeMap<NodeId, BTreeSet<u64>>,
}

impl Everywhere {
    /// The rule, for this long a time after the last fault.
    pub fn within(within_ms: u64) -> Self {
        Everywhere { within_ms, handed_in: BTreeMap::new(), has: BTreeMap::new() }
    }

    /// The first node that lacks a value, apart from the `exempt` ones, with that value and the violation that says so.
    fn first_missing(&self, exempt: &BTreeSet<u64>) -> Option<(NodeId, u64, Violation)> {
        // A value whose origin crashed before delivering it must be at all nodes or none, so it counts once any node
        // has it.
        let all = self.handed_in.keys().chain(self.has.values().flatten());
        let all: BTreeSet<u64> = all.filter(|value| !exempt.contains(value)).copied().collect();
        self.has.iter().find_map(|(node, has)| {
            let missing: Vec<u64> = all.difference(has).copied().collect();
            let first = missing.first()?;
            let holders = self.has.iter().filter(|(_, has)| has.contains(first)).map(|(node, _)| *node);
            let noun = if missing.len() == 1 { "value" } else { "values" };
            let violation = Violation::of(
                REACHES_ALL,
                format!(
                    "{node} was still missing {noun} {} after {} ms with no new value and no fault",
                    a_few(&missing),
                    self.within_ms
                ),
                "every node has every value",
                format!(
                    "value {first} is held by {}; {node} has {}",
                    a_few(holders),
                    plural(has.len() as u64, "value")
                ),
            );
            Some((*node, *first, violation.about([*node])))
        })
    }
}

impl Monitor<Gossiping> for Everywhere {
    fn see(&mut self, node: NodeId, fact: &Fact<Gossiping>) -> Verdict {
        match fact {
            Fact::Request(Request::Broadcast(value)) => drop(self.handed_in.insert(*value, Some(node))),
            Fact::Output(Answer::Delivered(value)) => {
                self.handed_in.entry(*value).and_modify(|origin| *origin = origin.filter(|origin| *origin != node));
                self.has.entry(node).and_modify(|has| has.extend([*value]));
            }
            Fact::Output(Answer::Values(values)) => drop(self.has.insert(node, values.clone())),
            Fact::Crashed => {
                self.handed_in.retain(|_, origin| *origin != Some(node));
                self.has.remove(&node);
            }
            _ => {}
        }
        Ok(())
    }

    fn settled(&self) -> Verdict {
        self.first_missing(&BTreeSet::new()).map_or(Ok(()), |(.., violation)| Err(violation))
    }

    fn blamed(&self) -> Option<NodeId> {
        self.first_missing(&BTreeSet::new()).map(|(node, ..)| node)
    }

    /// Adds which node was handed the first value that is missing, and blames a crash if there was one.
    fn explain(violation: Violation, facts: &[Seen<'_, Gossiping>]) -> Violation {
        // Which value is missing does not depend on the time.
        let mut rule = Everywhere::within(0);
        facts
            .iter()
            .try_for_each(|observed| rule.see(observed.node, observed.fact))
            .expect("no single fact breaks this rule");
        let Some((node, value, _)) = rule.first_missing(&BTreeSet::new()) else { return violation };
        let title = titles::about_crashes(facts.iter().map(|observed| (observed.node, observed.fact)), node, value);
        let violation = Violation { promise: title.or(violation.promise), ..violation };
        let request = facts
            .iter()
            .find(|observed| matches!(observed.fact, Fact::Request(Request::Broadcast(it)) if *it == value));
        let Some(request) = request else { return violation };
        Origin { node: request.node, at_ms: request.at_us / 1_000, event: request.event }.add_to(violation, value)
    }
}

/// The request that handed in a value.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Origin {
    node: NodeId,
    at_ms: u64,
    event: EventId,
}

impl Origin {
    /// Adds this request to a violation about its value.
    fn add_to(self, violation: Violation, value: u64) -> Violation {
        let expected =
            format!("{}; {} was asked to broadcast value {value} at {} ms", violation.expected, self.node, self.at_ms);
        Violation { expected, ..violation }.because(self.event)
    }
}

/// [`Everywhere`] for a recorded run, in which a node may be down permanently. The facts don't show which node that is,
/// so [`Monitor::explain`] could not find the missing value. This rule knows the requests beforehand instead.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct EverywhereInRun {
    rule: Everywhere,
    origins: BTreeMap<u64, Origin>,
    /// The values that were handed to a node that is down permanently. No node needs to have them.
    exempt: BTreeSet<u64>,
}

impl EverywhereInRun {
    /// Judges a run by this rule, under the title that its faults call for.
    pub fn judge(within_ms: u64, history: &History<Gossiping>) -> Verdict {
        let mut end = EverywhereInRun::within(within_ms, history);
        let Err(violation) = history.settles(end.clone()) else { return Ok(()) };
        history.facts.iter().try_for_each(|observed| end.see(observed.node, &observed.fact))?;
        let (node, value, _) = end.rule.first_missing(&end.exempt).expect("only a missing value breaks this rule");
        Err(Violation { promise: Some(titles::of_missing(history, node, value)), ..violation })
    }

    /// The rule for this run, and for this long a time after the last fault.
    fn within(within_ms: u64, history: &History<Gossiping>) -> Self {
        let mut origins = BTreeMap::new();
        let mut exempt = BTreeSet::new();
        for (_, request, value) in handed_in(history) {
            origins.entry(value).or_insert(Origin { node: request.node, at_ms: request.at_ms(), event: request.event });
            if !history.up[request.node.index()] {
                exempt.insert(value);
            }
        }
        EverywhereInRun { rule: Everywhere::within(within_ms), origins, exempt }
    }
}

impl Monitor<Gossiping> for EverywhereInRun {
    fn see(&mut self, node: NodeId, fact: &Fact<Gossiping>) -> Verdict {
        self.rule.see(node, fact)
    }

    fn settled(&self) -> Verdict {
        let Some((_, value, violation)) = self.rule.first_missing(&self.exempt) else { return Ok(()) };
        Err(match self.origins.get(&value) {
            Some(origin) => origin.add_to(violation, value),
            None => violation,
        })
    }

    fn blamed(&self) -> Option<NodeId> {
        self.rule.first_missing(&self.exempt).map(|(node, ..)| node)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_reads_that_wait_for_a_paused_node_get_two_answers_and_no_third() {
        let mut rule = Once::default();
        let node = NodeId::new(0);
        let read = Fact::Request(Request::Read);
        let answer = Fact::Output(Answer::Values(BTreeSet::new()));
        assert!([&read, &read, &answer].iter().all(|fact| rule.see(node, fact).is_ok()) && rule.settled().is_err());
        assert!(rule.see(node, &answer).is_ok() && rule.settled().is_ok());
        assert!(rule.see(node, &answer).is_err());
    }
}
