//! Stage 1: writes go through the log, and the leader answers reads from its memory.

use std::collections::BTreeMap;

use ch07::replicated_kv::{Answer, Context, Index, Replica, ReplicatedKv, Request};
use ch07::replicated_kv::{Operation, Outcome, RequestId};
use serde::{Deserialize, Serialize};

/// A log entry.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct Entry {
    id: RequestId,
    operation: Operation,
}

/// The state that the log has produced so far.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct State {
    strings: BTreeMap<String, String>,
}

/// A replica's in-memory state.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    applied: Index,
    state: State,
    /// The requests that clients have asked this replica for, and that are not applied yet.
    waiting: Vec<RequestId>,
}

impl Replica for Node {
    type Entry = Entry;
    type State = State;
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        Node { applied: 0, state: State::default(), waiting: Vec::new() }
    }

    fn on_input(&mut self, Request { id, operation }: Request, context: &mut Context<'_, Self>) {
        if !context.leads() {
            let outcome = Outcome::NotLeader(context.standing().leader);
            context.output(Answer { id, outcome });
            return;
        }
        if let Operation::Get { key } = operation {
            context.output(Answer { id, outcome: Outcome::Value(self.value(&key)) });
        } else {
            context.propose(Entry { id, operation });
            self.waiting.push(id);
        }
    }

    fn on_entry(&mut self, index: Index, entry: Option<Entry>, context: &mut Context<'_, Self>) {
        self.applied = index;
        if let Some(Entry { id, operation }) = entry {
            match operation {
                Operation::Put { key, value } => drop(self.state.strings.insert(key, value)),
                Operation::Append { key, value } => self.state.strings.entry(key).or_default().push_str(&value),
                Operation::Get { .. } => {}
            }
            if self.waiting.contains(&id) {
                self.waiting.retain(|waiting| *waiting != id);
                context.output(Answer { id, outcome: Outcome::Done });
            }
        }
    }

    fn on_state(&mut self, _: Index, _: State, _: &mut Context<'_, Self>) {
        todo!("stage 5: replace your state with the snapshot")
    }
}

impl ReplicatedKv for Node {
    fn applied(&self) -> Index {
        self.applied
    }

    fn value(&self, key: &str) -> String {
        self.state.strings.get(key).cloned().unwrap_or_default()
    }
}
