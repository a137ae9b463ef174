//! The safety of transactions: they are strictly serializable, and each takes effect exactly once.
//!
//! Transactions append unique numbers to lists, so reads reveal the order of the writes, and `check::transactions` can
//! search for anomalies. The rules are monitors, which read the facts of a run one by one: requests (`Request`),
//! answers (`Output`) and the states of replicas (`Shows`). So the model checker can use them too.

use std::collections::BTreeMap;

use check::transactions::{Kind, Step, Transactions, find};
use check::{Client, OperationId};
use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, History, Monitor, Seen};
use render::explain::{plural, thousands};
use store::RequestId;

use super::{LIST_FOR_EACH_READ, SAME_ANSWER, SERIALIZABLE};
use crate::coherent_store::contract::{Answer, Operation, Outcome, Request, Task};
use crate::coherent_store::world::{KEYS, Serving, View};
use crate::coherent_store::{ATOMIC, ONCE, READS};

/// The first request and the first answer of each transaction, in the order in which they happened.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ClientHistory {
    entries: Vec<Entry>,
    /// The transactions, in the order of their requests.
    ids: Vec<RequestId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Entry {
    Asked(Vec<Operation>),
    /// The position of a transaction in `ids`, and the lists that it has read.
    Answered(usize, Vec<Vec<u32>>),
}

impl ClientHistory {
    fn see(&mut self, fact: &Fact<Serving>) {
        match fact {
            Fact::Request(Request { id, task: Task::Run(operations) }) if !self.ids.contains(id) => {
                self.entries.push(Entry::Asked(operations.clone()));
                self.ids.push(*id);
            }
            Fact::Output(Answer { id, outcome: Outcome::Done(lists) }) => {
                // Another rule judges repeated answers.
                let index = self.ids.iter().position(|name| name == id);
                let is_new = |index: &usize| {
                    !self.entries.iter().any(|entry| matches!(entry, Entry::Answered(other, _) if other == index))
                };
                if let Some(index) = index.filter(is_new) {
                    self.entries.push(Entry::Answered(index, lists.clone()));
                }
            }
            _ => {}
        }
    }

    /// The history in the checker's format. Fails if an answer does not have one list for each read.
    fn to_transactions(&self) -> Result<Transactions<&str, u32>, Violation> {
        let mut lists = Transactions::<&str, u32>::new();
        for (at, entry) in (0..).zip(&self.entries) {
            match entry {
                Entry::Asked(operations) => {
                    let step = |operation| match operation {
                        &Operation::Append { ref key, number } => Step::Append(key.as_str(), number),
                        Operation::Read { key } => Step::Read(key.as_str()),
                    };
                    lists.invoke(at, Client(at), operations.iter().map(step).collect());
                }
                Entry::Answered(index, found) => {
                    let reads = |step: &&Step<_, _>| matches!(step, Step::Read(_));
                    let reads = lists.operation(OperationId(*index)).input.iter().filter(reads).count();
                    if reads != found.len() {
                        let violation = Violation::of(
                            LIST_FOR_EACH_READ,
                            format!(
                                "transaction {:?} has {}, but its response has {}",
                                self.ids[*index],
                                plural(reads as u64, "read"),
                                plural(found.len() as u64, "list")
                            ),
                            "a list for each read, in order",
                            format!("{found:?}"),
                        );
                        return Err(violation);
                    }
                    lists.complete(at, OperationId(*index), found.clone());
                }
            }
        }
        Ok(lists)
    }

    /// The worst anomaly, if there is one, and the requests that are involved in it.
    fn find_anomaly(&self) -> Option<(Violation, Vec<RequestId>)> {
        const RESPECT_REAL_TIME: bool = true;
        let lists = match self.to_transactions() {
            Ok(lists) => lists,
            Err(violation) => return Some((violation, Vec::new())),
        };
        let found = find(&lists, RESPECT_REAL_TIME).expect("no number is appended twice");
        let anomaly = found.first()?;
        let name = |id: OperationId| format!("{:?}", self.ids[id.0]);
        let duplicate = anomaly.transactions.iter().find_map(|(id, _)| {
            let number = lists.operation(*id).output()?.iter().find_map(|list| duplicate_in(list))?;
            Some(format!("transaction {} read a list that contains {number} twice", name(*id)))
        });
        let describe = |(id, _): &(OperationId, _)| {
            let operation = lists.operation(*id);
            let mut found = operation.output().into_iter().flatten();
            let step = |step: &Step<&str, u32>| match step {
                Step::Append(key, number) => format!("append {key} {number}"),
                Step::Read(key) => found.next().map_or(format!("read {key}"), |list| format!("read {key}: {list:?}")),
            };
            let steps: Vec<String> = operation.input.iter().map(step).collect();
            format!("{}: {}", name(*id), steps.join(", "))
        };
        let steps: Vec<String> = anomaly.transactions.iter().map(describe).collect();
        // A strict anomaly is one only because of the order in real time: a transaction has missed one that was
        // answered before it began.
        let kind =
            if anomaly.kind == Kind::WriteSkew && anomaly.is_strict { "stale read".to_owned() } else { anomaly.name() };
        let expected =
            "each transaction takes effect atomically, at one instant between its first request and its first response";
        let title = match (anomaly.kind, anomaly.transactions.len()) {
            (Kind::ReadSkew, 2) if !anomaly.is_strict => ATOMIC,
            (Kind::IntermediateRead, _) | (Kind::Internal, 2) => ATOMIC,
            (Kind::ReadSkew, 1 | 2) | (Kind::Garbage | Kind::Internal, _) => READS,
            _ => SERIALIZABLE,
        };
        let violation = match duplicate {
            Some(happened) => Violation::of(ONCE, happened, expected, steps.join("; ")),
            None => Violation::of(title, format!("{kind}: {}", anomaly.sentence(name)), expected, steps.join("; ")),
        };
        Some((violation, anomaly.transactions.iter().map(|(id, _)| self.ids[id.0]).collect()))
    }
}

/// A number that is in a list more than once.
fn duplicate_in(list: &[u32]) -> Option<u32> {
    let mut sorted = list.to_vec();
    sorted.sort_unstable();
    sorted.windows(2).find(|pair| pair[0] == pair[1]).map(|pair| pair[0])
}

/// If a number was appended twice, says which request that was, and shows its first and its last attempt.
fn with_its_attempts(violation: Violation, facts: &[Seen<'_, Serving>]) -> Violation {
    let duplicate = |observed: &Seen<'_, Serving>| match observed.fact {
        Fact::Shows(View { lists, .. }) | Fact::Output(Answer { outcome: Outcome::Done(lists), .. }) => {
            lists.iter().find_map(|list| duplicate_in(list))
        }
        _ => None,
    };
    let Some(duplicate) = facts.last().and_then(duplicate).filter(|_| violation.promise == Some(ONCE)) else {
        return violation;
    };
    let appends = |operation: &Operation| matches!(operation, Operation::Append { number, .. } if *number == duplicate);
    let attempts = Vec::from_iter(facts.iter().filter_map(|observed| match observed.fact {
        Fact::Request(Request { id, task: Task::Run(operations) }) if operations.iter().any(appends) => {
            Some((id, observed))
        }
        _ => None,
    }));
    let (Some((id, first)), Some((_, last))) = (attempts.first(), attempts.last()) else { return violation };
    let times = plural(attempts.len() as u64, "time");
    let at_ms = thousands(last.at_us / 1_000);
    let actual =
        format!("only {id:?} appends {duplicate}; it was sent {times}, most recently to {} at {at_ms} ms", last.node);
    Violation { actual, ..violation }.because(first.event).because(last.event)
}

/// If the violation is an anomaly, adds the first answer to each of its transactions, or the request of one that has
/// none.
fn with_its_transactions(violation: Violation, facts: &[Seen<'_, Serving>]) -> Violation {
    let mut client_history = ClientHistory::default();
    facts.iter().for_each(|observed| client_history.see(observed.fact));
    let Some((_, ids)) = client_history.find_anomaly().filter(|(other, _)| other.happened == violation.happened) else {
        return violation;
    };
    let shown = |wanted: &RequestId| {
        let is_answer = |observed: &&Seen<'_, Serving>| match observed.fact {
            Fact::Output(Answer { id, outcome: Outcome::Done(_) }) => id == wanted,
            _ => false,
        };
        let is_request =
            |observed: &&Seen<'_, Serving>| matches!(observed.fact, Fact::Request(Request { id, .. }) if id == wanted);
        facts.iter().find(is_answer).or_else(|| facts.iter().find(is_request))
    };
    ids.iter().filter_map(shown).map(|observed| observed.event).fold(violation, Violation::because)
}

/// The store looks like one machine: strict serializability.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Serializable {
    client_history: ClientHistory,
    /// Whether the run is already known to be correct.
    is_known_correct: bool,
}

impl Monitor<Serving> for Serializable {
    fn see(&mut self, _: NodeId, fact: &Fact<Serving>) -> Verdict {
        if self.is_known_correct {
            return Ok(());
        }
        self.client_history.see(fact);
        match fact {
            // An anomaly shows only in lists that were read, and those come with an answer.
            Fact::Output(Answer { outcome: Outcome::Done(_), .. }) => {
                self.client_history.find_anomaly().map_or(Ok(()), |(violation, _)| Err(violation))
            }
            _ => Ok(()),
        }
    }

    fn explain(violation: Violation, facts: &[Seen<'_, Serving>]) -> Violation {
        with_its_attempts(with_its_transactions(violation, facts), facts)
    }
}

/// Judges a whole run at once. It is checked again, fact by fact, only if something is wrong.
pub fn serializable(history: &History<Serving>) -> Verdict {
    let mut client_history = ClientHistory::default();
    history.facts.iter().for_each(|observed| client_history.see(&observed.fact));
    history.keeps(Serializable {
        is_known_correct: client_history.find_anomaly().is_none(),
        client_history: ClientHistory::default(),
    })?;
    history.check_answer_kinds()
}

/// A retry gets the same answer, and nothing is appended twice. It remembers each request, and its first answer.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Once(BTreeMap<RequestId, Option<Vec<Vec<u32>>>>);

impl Monitor<Serving> for Once {
    fn see(&mut self, node: NodeId, fact: &Fact<Serving>) -> Verdict {
        match fact {
            Fact::Request(Request { id, task: Task::Run(_) }) => {
                self.0.entry(*id).or_default();
            }
            Fact::Output(Answer { id, outcome: Outcome::Done(lists) }) => {
                // No client waits for an answer to a request from before its last one. The fine print *Answers* allows
                // anything there, so that a store has to keep only each client's last answer.
                let is_old = self.0.range(id..=&RequestId { number: u32::MAX, ..*id }).any(|(other, _)| other != id);
                let first = self.0.entry(*id).or_default().get_or_insert_with(|| lists.clone());
                if first != lists && !is_old {
                    return Err(Violation::of(
                        SAME_ANSWER,
                        format!("{node}'s response to request {id:?} differs from the first response to it"),
                        format!("{first:?} again, however often and wherever the client retries"),
                        format!("{lists:?}"),
                    )
                    .about([node]));
                }
            }
            Fact::Shows(View { lists, .. }) => {
                for (list, key) in lists.iter().zip(KEYS) {
                    if let Some(number) = duplicate_in(list) {
                        return Err(Violation::of(
                            ONCE,
                            format!(
                                "{node}'s list for key {key} contains {number} twice, among {} numbers",
                                list.len()
                            ),
                            "each transaction takes effect once, however often it is retried",
                            format!("{list:?}"),
                        )
                        .about([node]));
                    }
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn explain(violation: Violation, facts: &[Seen<'_, Serving>]) -> Violation {
        with_its_attempts(violation, facts)
    }
}

/// [`Serializable`] and [`Once`].
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct SerializableAndOnce(Serializable, Once);

impl Monitor<Serving> for SerializableAndOnce {
    fn see(&mut self, node: NodeId, fact: &Fact<Serving>) -> Verdict {
        self.0.see(node, fact)?;
        self.1.see(node, fact)
    }

    fn explain(violation: Violation, facts: &[Seen<'_, Serving>]) -> Violation {
        with_its_attempts(with_its_transactions(violation, facts), facts)
    }
}
