//! Agreement, validity and termination as monitors: state machines that read the facts of a run one at a time, so
//! that searches can use them too. `Fact::Request` is a request to a node, and `Fact::Output` a node's output.

use std::collections::BTreeSet;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Seen};

use super::super::contract::{DECISION_MS, Decided, Propose, Value};
use super::super::world::Deciding;
use super::super::{AGREEMENT, LEARNING, VALIDITY};

/// The title of two different decisions in a run without competing proposers.
const ONE_VALUE: &str = "Every decision names the same value";

/// All decisions are the same.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Agreement {
    decided: Option<Value>,
}

impl Monitor<Deciding> for Agreement {
    fn see(&mut self, node: NodeId, fact: &Fact<Deciding>) -> Verdict {
        let Fact::Output(Decided(value)) = fact else { return Ok(()) };
        match *self.decided.get_or_insert(*value) {
            first if first == *value => Ok(()),
            first => Err(Violation::of(
                AGREEMENT,
                format!("{node} decided {value}, although {first} had already been decided"),
                "all nodes decide the same value, and it never changes",
                format!("{first}, and then {value}"),
            )),
        }
    }

    /// Says who decided what, and when.
    fn explain(violation: Violation, history: &[Seen<'_, Deciding>]) -> Violation {
        let decisions = history.iter().filter_map(|observed| match observed.fact {
            Fact::Output(Decided(value)) => {
                Some((format!("{} decided {value} at {} ms", observed.node, observed.at_us / 1_000), observed.event))
            }
            _ => None,
        });
        let decisions: Vec<_> = decisions.collect();
        let [(first, first_event), .., (last, _)] = &decisions[..] else { return violation };
        let requests = history.iter().filter(|observed| matches!(observed.fact, Fact::Request(_))).count();
        let promise = Some(if requests > 1 { AGREEMENT } else { ONE_VALUE });
        Violation { happened: format!("{first}, but {last}"), promise, ..violation }.because(*first_event)
    }
}

/// The decided value is one that some node was asked to propose before.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Validity {
    proposed: BTreeSet<Value>,
}

impl Monitor<Deciding> for Validity {
    fn see(&mut self, node: NodeId, fact: &Fact<Deciding>) -> Verdict {
        match fact {
            Fact::Request(Propose(value)) => drop(self.proposed.insert(*value)),
            Fact::Output(Decided(value)) if !self.proposed.contains(value) => {
                let values: Vec<String> = self.proposed.iter().map(Value::to_string).collect();
                let values = if values.is_empty() { "none so far".to_owned() } else { values.join(" or ") };
                return Err(Violation::of(
                    VALIDITY,
                    format!("{node} decided {value}, which nobody had been asked to propose"),
                    format!("a value that some node had been asked to propose ({values})"),
                    value.to_string(),
                ));
            }
            _ => {}
        }
        Ok(())
    }
}

/// Every node has output a decision, before or after its last crash.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct AllDecide {
    /// The nodes that have not output a decision yet.
    silent: BTreeSet<NodeId>,
}

impl AllDecide {
    pub fn of(nodes: impl IntoIterator<Item = NodeId>) -> Self {
        AllDecide { silent: nodes.into_iter().collect() }
    }
}

impl Monitor<Deciding> for AllDecide {
    fn see(&mut self, node: NodeId, fact: &Fact<Deciding>) -> Verdict {
        if let Fact::Output(_) = fact {
            self.silent.remove(&node);
        }
        Ok(())
    }

    fn settled(&self) -> Verdict {
        self.silent.first().map_or(Ok(()), |node| {
            Err(Violation::of(
                LEARNING,
                format!("{node} had still not output a decision {DECISION_MS} ms after the last request"),
                format!("every node that is up outputs the decision within {DECISION_MS} ms"),
                "no decision",
            ))
        })
    }

    fn blamed(&self) -> Option<NodeId> {
        self.silent.first().copied()
    }
}
