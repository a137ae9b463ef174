//! The durability rule for the model checker, whose runs end with a quiet period and one last get.
//!
//! Their puts carry no context, so none replaces another, and every acknowledged value must stay. The value of a put is
//! its id. `Fact::Request` is a request, and `Fact::Output` an answer.

use std::collections::BTreeMap;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor};
use render::explain::thousands;

use crate::dynamo_quorum::contract::{Answer, Outcome, REPAIR_MS, Request, RequestId, Value};
use crate::dynamo_quorum::world::{Storing, format_values};
use crate::dynamo_quorum::{NO_PUT_LOST, TWO_ARE_ENOUGH};

/// The id of the get that is requested when the store is healthy again. Any id would do that no put of a search has.
pub const LAST: RequestId = RequestId(9);

/// The last get returns the values of all puts that were answered before it.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct NoPutLost {
    /// The values that the get must return, each with the node that has answered its put.
    answered: BTreeMap<Value, NodeId>,
    /// Whether the last get has been requested.
    is_asked: bool,
    /// Whether it has been answered.
    is_over: bool,
}

impl Monitor<Storing> for NoPutLost {
    fn see(&mut self, node: NodeId, fact: &Fact<Storing>) -> Verdict {
        match fact {
            Fact::Request(Request { id: LAST, .. }) => self.is_asked = true,
            Fact::Output(Answer { id, outcome: Outcome::Stored }) if !self.is_asked => {
                self.answered.insert(id.0.into(), node);
            }
            Fact::Output(Answer { id: LAST, outcome: Outcome::Found { values, .. } }) => {
                self.is_over = true;
                if let Some((value, by)) = self.answered.iter().find(|(value, _)| !values.contains(value)) {
                    let values = format_values(values);
                    let ms = thousands(REPAIR_MS);
                    return Err(Violation::of(
                        NO_PUT_LOST,
                        format!("{by} acknowledged the put of {value}, but a later get at {node} returned {values}"),
                        format!("{value} among the values: nothing replaces it, and there was no fault for {ms} ms"),
                        values,
                    ));
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn settled(&self) -> Verdict {
        if self.is_over {
            Ok(())
        } else {
            Err(Violation::of(TWO_ARE_ENOUGH, "the last get received no response", "a response", "none"))
        }
    }

    /// A last get that is still unanswered at the end of the quiet period is no failure here: it shows no lost put, and
    /// another promise is about missing answers.
    fn overdue(&self) -> Verdict {
        Ok(())
    }
}
