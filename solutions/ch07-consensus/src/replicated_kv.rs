//! A store on a log.
//!
//! Contract: `harness/ch07/src/replicated_kv/contract.rs`. Lesson: `cargo xtask lesson replicated_kv`.

// learner: begin
use std::collections::BTreeMap;
// learner: end

use ch07::replicated_kv::{Answer, Context, Index, Replica, ReplicatedKv, Request};
// learner: begin
use ch07::replicated_kv::{Operation, Outcome, RequestId, Standing};
// learner: end
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use ch07::replicated_kv::{LEASE_MS, Operation, Outcome, RequestId, Standing};
// learner: end

/// A log entry.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct Entry {
    // learner: begin
    // learner: | // Stage 1: what does a replica need to know if it has never spoken to the client?
    id: RequestId,
    operation: Operation,
    // learner: end
}

/// The state that the log has produced so far.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct State {
    // learner: begin
    // learner: | // Stage 1: the strings. Stage 2: what else follows from the entries?
    strings: BTreeMap<String, String>,
    /// The number of the last write of each client.
    written: BTreeMap<u16, u32>,
    // learner: end
}

/// A replica's in-memory state.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // What has been applied, and who waits for what?
    applied: Index,
    /// The index of the last kept snapshot.
    kept: Index,
    state: State,
    reads: Vec<Read>,
    /// The writes that clients have asked this replica for, and that are not applied yet.
    writes: Vec<RequestId>,
    // learner: end
}

// learner: begin
/// A read that waits until it is certain what it must see.
#[derive(Clone, Debug, Hash)]
struct Read {
    id: RequestId,
    key: String,
    asked_ms: u64,
    /// How far the log was committed when the read arrived.
    committed: Index,
}

/// The number of entries that are applied from one snapshot to the next.
const KEEP_EVERY: Index = 32;
// learner: end

impl Replica for Node {
    type Entry = Entry;
    type State = State;
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | todo!("stage 1: start with nothing; the log will tell you the rest")
        Node { applied: 0, kept: 0, state: State::default(), reads: Vec::new(), writes: Vec::new() }
        // learner: end
    }

    fn on_input(&mut self, Request { id, operation }: Request, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (id, operation, &context);
        // learner: | todo!("stage 1: name the leader, answer a read, or propose a write")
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
        // learner: end
    }

    fn on_entry(&mut self, index: Index, entry: Option<Entry>, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (index, entry, &context);
        // learner: | todo!("stage 1: apply the entry, and answer the client that waits for it")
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
        // learner: end
    }

    fn on_state(&mut self, index: Index, state: State, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (index, state, &context);
        // learner: | todo!("stage 5: replace your state with the snapshot")
        (self.applied, self.kept, self.state) = (index, index, state);
        self.answer_reads(context);
        // learner: end
    }

    fn on_standing(&mut self, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | // Stage 4: which of the waiting reads can be answered?
        if !context.leads() {
            // Their clients will ask another replica.
            self.reads.clear();
            self.writes.clear();
        }
        self.answer_reads(context);
        // learner: end
    }
}

impl ReplicatedKv for Node {
    fn applied(&self) -> Index {
        // learner: begin
        // learner: | todo!("stage 1: return the index of the last entry that you have applied")
        self.applied
        // learner: end
    }

    fn value(&self, key: &str) -> String {
        // learner: begin
        // learner: | let _ = key;
        // learner: | todo!("stage 1: return the string under the key")
        self.state.strings.get(key).cloned().unwrap_or_default()
        // learner: end
    }
}

// learner: begin
impl State {
    fn has_written(&self, id: RequestId) -> bool {
        self.written.get(&id.client).is_some_and(|last| id.number <= *last)
    }

    /// Applies a request, unless it is a duplicate or a late copy.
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
    /// Answers a read if this replica certainly led at or after its arrival, and has applied everything that any client
    /// may have been told by then.
    fn answer_reads(&mut self, context: &mut Context<'_, Self>) {
        let Standing { since, confirmed_ms, .. } = context.standing();
        // Within one millisecond nobody can say which came first.
        let is_ready =
            |read: &mut Read| confirmed_ms > Some(read.asked_ms) && self.applied >= since.max(read.committed);
        for Read { id, key, .. } in self.reads.extract_if(.., is_ready) {
            let value = self.state.strings.get(&key).cloned().unwrap_or_default();
            context.output(Answer { id, outcome: Outcome::Value(value) });
        }
    }
}
// learner: end
