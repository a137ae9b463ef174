//! Correct.

use std::collections::BTreeMap;

use ch07::replicated_kv::{Answer, Context, Index, Replica, ReplicatedKv, Request};
use ch07::replicated_kv::{Operation, Outcome, RequestId, Standing};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct Entry {
    id: RequestId,
    operation: Operation,
}

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct State {
    strings: BTreeMap<String, String>,
    written: BTreeMap<u16, u32>,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    applied: Index,
    kept: Index,
    state: State,
    reads: Vec<Read>,
    writes: Vec<RequestId>,
}

#[derive(Clone, Debug, Hash)]
struct Read {
    id: RequestId,
    key: String,
    asked_ms: u64,
    committed: Index,
}

const KEEP_EVERY: Index = 32;

impl Replica for Node {
    type Entry = Entry;
    type State = State;
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        Node { applied: 0, kept: 0, state: State::default(), reads: Vec::new(), writes: Vec::new() }
    }

    fn on_input(&mut self, Request { id, operation }: Request, context: &mut Context<'_, Self>) {
        if !context.leads() {
            let outcome = Outcome::NotLeader(context.standing().leader);
            context.output(Answer { id, outcome });
            return;
        }
        let committed = context.standing().committed;
        match operation {
            Operation::Get { key } => self.reads.push(Read { id, key, asked_ms: context.elapsed_ms(), committed }),
            _ if self.state.has_written(id) => context.output(Answer { id, outcome: Outcome::Done }),
            operation => {
                context.propose(Entry { id, operation });
                self.writes.push(id);
            }
        }
    }

    fn on_entry(&mut self, index: Index, entry: Option<Entry>, context: &mut Context<'_, Self>) {
        self.applied = index;
        if let Some(Entry { id, operation }) = entry {
            self.state.apply(id, operation);
            if self.writes.contains(&id) {
                self.writes.retain(|waiting| *waiting != id);
                context.output(Answer { id, outcome: Outcome::Done });
            }
        }
        if index >= self.kept + KEEP_EVERY {
            self.kept = index;
            context.keep(index, self.state.clone());
        }
        self.answer_reads(context);
    }

    fn on_state(&mut self, index: Index, state: State, context: &mut Context<'_, Self>) {
        (self.applied, self.kept, self.state) = (index, index, state);
        self.answer_reads(context);
    }

    fn on_standing(&mut self, context: &mut Context<'_, Self>) {
        if !context.leads() {
            self.reads.clear();
            self.writes.clear();
        }
        self.answer_reads(context);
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

impl Node {
    fn answer_reads(&mut self, context: &mut Context<'_, Self>) {
        let Standing { since, confirmed_ms, .. } = context.standing();
        let is_ready =
            |read: &mut Read| confirmed_ms > Some(read.asked_ms) && self.applied >= since.max(read.committed);
        for Read { id, key, .. } in self.reads.extract_if(.., is_ready) {
            let value = self.state.strings.get(&key).cloned().unwrap_or_default();
            context.output(Answer { id, outcome: Outcome::Value(value) });
        }
    }
}
