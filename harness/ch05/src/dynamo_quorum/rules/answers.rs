//! The invariants of the Dynamo-style store, which hold whatever the faults are.
//!
//! Each is a monitor that sees the facts of a run in order: `Fact::Request` is a request, and `Fact::Output` an answer.
//! A put *replaces* the values of the get whose context it carries.

use std::collections::{BTreeMap, BTreeSet};

use check::siblings::Siblings;
use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor};

use crate::dynamo_quorum::contract::{Answer, Key, Operation, Outcome, Request, RequestId, Value};
use crate::dynamo_quorum::world::{Storing, format_values};
use crate::dynamo_quorum::{ANSWERS_FIT, STAYS_REPLACED};

/// The knowledge of all clients together: their open requests, and which values replace which.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct ClientKnowledge {
    /// The requests without an answer, each with the node that was asked.
    open: BTreeMap<RequestId, (NodeId, Request)>,
    /// The values that each get has returned.
    read: BTreeMap<RequestId, Vec<Value>>,
    /// The puts of each key that was asked about.
    pub keys: BTreeMap<Key, Siblings<Value>>,
}

impl ClientKnowledge {
    /// Takes note of a fact. If it is the answer to an open request, returns that request.
    pub fn record(&mut self, node: NodeId, fact: &Fact<Storing>) -> Option<Request> {
        match fact {
            Fact::Request(request) => {
                let siblings = self.keys.entry(request.key).or_default();
                if let Operation::Put { value, after } = &request.operation {
                    let read = after.as_ref().and_then(|(get, _)| self.read.get(get));
                    siblings.write(*value, read.map_or(&[], Vec::as_slice));
                }
                self.open.insert(request.id, (node, request.clone()));
                None
            }
            Fact::Output(Answer { id, outcome }) => {
                if let Outcome::Found { values, .. } = outcome {
                    self.read.entry(*id).or_insert_with(|| values.clone());
                }
                let (asked, request) = self.open.get(id)?;
                let is_of_its_kind = (request.operation == Operation::Get) == matches!(outcome, Outcome::Found { .. });
                if *asked != node || !is_of_its_kind {
                    return None;
                }
                self.open.remove(id).map(|(_, request)| request)
            }
            _ => None,
        }
    }
}

/// Every answer belongs to an open request, and a get returns only values that were put, each once.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct AnswersFit(ClientKnowledge);

impl Monitor<Storing> for AnswersFit {
    fn see(&mut self, node: NodeId, fact: &Fact<Storing>) -> Verdict {
        let request = self.0.record(node, fact);
        let Fact::Output(answer) = fact else { return Ok(()) };
        let broken = |why: String, expected| {
            let happened = format!("{node}'s response to {:?} {why}", answer.id);
            Err(Violation::of(ANSWERS_FIT, happened, expected, format!("{node} {answer}")))
        };
        let Some(Request { key, .. }) = request else {
            return broken(
                "matches no request that it had open".to_owned(),
                "one response to each request, of the right kind, from the node that was asked",
            );
        };
        let Outcome::Found { values, .. } = &answer.outcome else { return Ok(()) };
        let mut earlier = BTreeSet::new();
        for value in values {
            if !self.0.keys[&key].is_written(*value) {
                return broken(
                    format!("contains {value}, which no client has put in key {key}"),
                    "only values that were put in this key",
                );
            }
            if !earlier.insert(value) {
                return broken(format!("contains {value} twice"), "each value at most once");
            }
        }
        Ok(())
    }
}

/// No get returns a value together with one that replaces it.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct StaysReplaced(ClientKnowledge);

impl Monitor<Storing> for StaysReplaced {
    fn see(&mut self, node: NodeId, fact: &Fact<Storing>) -> Verdict {
        let Some(Request { id, key, .. }) = self.0.record(node, fact) else { return Ok(()) };
        let Fact::Output(Answer { outcome: Outcome::Found { values, .. }, .. }) = fact else { return Ok(()) };
        let Some((old, new)) = self.0.keys[&key].replaced(values) else { return Ok(()) };
        Err(Violation::of(
            STAYS_REPLACED,
            format!(
                "a get of key {key} ({id:?}) at {node} returned both {old} and {new}, although {new} replaces {old}"
            ),
            format!("a result without {old}: the put of {new} carried the context of a get that covered {old}"),
            format_values(values),
        ))
    }
}
