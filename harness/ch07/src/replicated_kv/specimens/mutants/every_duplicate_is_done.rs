//! Model-written. It has stages 1 to 3, and answers every duplicate with `Done`, also a repeated get.

use std::collections::{BTreeMap, BTreeSet};

use ch07::replicated_kv::{Answer, Context, Index, Operation, Outcome, Replica, ReplicatedKv, Request, RequestId};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct Entry {
    id: RequestId,
    operation: Operation,
}

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct State {
    strings: BTreeMap<String, String>,
    last: BTreeMap<u16, u32>,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    state: State,
    applied: Index,
    waiting: BTreeSet<RequestId>,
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
        Node { state: State::default(), applied: 0, waiting: BTreeSet::new() }
    }

    fn on_input(&mut self, Request { id, operation }: Request, context: &mut Context<'_, Self>) {
        if !context.leads() {
            let leader = context.standing().leader;
            context.output(Answer { id, outcome: Outcome::NotLeader(leader) });
            return;
        }
        self.waiting.insert(id);
        context.propose(Entry { id, operation });
    }

    fn on_entry(&mut self, index: Index, entry: Option<Entry>, context: &mut Context<'_, Self>) {
        self.applied = index;
        let Some(Entry { id, operation }) = entry else { return };
        let new = id.number > self.state.last.get(&id.client).copied().unwrap_or(0);
        if !new {
            if self.waiting.remove(&id) {
                context.output(Answer { id, outcome: Outcome::Done });
            }
            return;
        }
        self.state.last.insert(id.client, id.number);
        let outcome = match operation {
            Operation::Get { key } => Outcome::Value(self.value(&key)),
            Operation::Put { key, value } => {
                if new {
                    self.state.strings.insert(key, value);
                }
                Outcome::Done
            }
            Operation::Append { key, value } => {
                if new {
                    self.state.strings.entry(key).or_default().push_str(&value);
                }
                Outcome::Done
            }
        };
        if self.waiting.remove(&id) {
            context.output(Answer { id, outcome });
        }
    }

    fn on_state(&mut self, index: Index, state: State, context: &mut Context<'_, Self>) {
        let _ = (index, state, &context);
        todo!("stage 5: replace your state with the snapshot")
    }

    fn on_standing(&mut self, context: &mut Context<'_, Self>) {
        let _ = context;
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
