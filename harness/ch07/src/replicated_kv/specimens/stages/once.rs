//! A store on a log.
//!
//! Contract: `harness/ch07/src/replicated_kv/contract.rs`. Lesson: `cargo xtask lesson replicated_kv`.
//!
//! Up to stage 2: a write that is in the log twice is applied once. The leader still answers reads from its memory.

use std::collections::BTreeMap;

use ch07::replicated_kv::{Answer, Context, Index, Replica, ReplicatedKv, Request};
use ch07::replicated_kv::{Operation, Outcome, RequestId};
use serde::{Deserialize, Serialize};

// You will probably need these in stage 4.
#[allow(unused_imports)]
use ch07::replicated_kv::{LEASE_MS, Standing};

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
    /// The number of the last write of each client. That is enough, because a client has only one request at a time.
    written: BTreeMap<u16, u32>,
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
            // The write is answered in `on_entry`, once it is committed.
            context.propose(Entry { id, operation });
            self.waiting.push(id);
        }
    }

    fn on_entry(&mut self, index: Index, entry: Option<Entry>, context: &mut Context<'_, Self>) {
        self.applied = index;
        if let Some(Entry { id, operation }) = entry {
            self.state.apply(id, operation);
            // A duplicate is answered too, because the first answer may have been lost.
            if self.waiting.contains(&id) {
                self.waiting.retain(|waiting| *waiting != id);
                context.output(Answer { id, outcome: Outcome::Done });
            }
        }
    }

    fn on_state(&mut self, index: Index, state: State, context: &mut Context<'_, Self>) {
        let _ = (index, state, &context);
        todo!("stage 5: replace your state with the snapshot")
    }

    fn on_standing(&mut self, context: &mut Context<'_, Self>) {
        let _ = context;
        // Stage 4: which of the waiting reads can be answered?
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

impl State {
    fn has_written(&self, id: RequestId) -> bool {
        self.written.get(&id.client).is_some_and(|last| id.number <= *last)
    }

    /// Applies a write, unless it is a duplicate or a late copy. The test has to be here, because two copies of a
    /// request may be on their way into the log at the same time.
    fn apply(&mut self, id: RequestId, operation: Operation) {
        if self.has_written(id) {
            return;
        }
        self.written.insert(id.client, id.number);
        match operation {
            Operation::Put { key, value } => drop(self.strings.insert(key, value)),
            Operation::Append { key, value } => self.strings.entry(key).or_default().push_str(&value),
            Operation::Get { .. } => {}
        }
    }
}
