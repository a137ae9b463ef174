//! A store on a log.
//!
//! Contract: `harness/ch07/src/replicated_kv/contract.rs`. Lesson: `cargo xtask lesson replicated_kv`.
//!
//! Up to stage 4: a read needs no entry in the log, but waits until the leader is confirmed and has applied enough.
//! There are no snapshots yet.

use std::collections::BTreeMap;

use ch07::replicated_kv::{Answer, Context, Index, Replica, ReplicatedKv, Request};
use ch07::replicated_kv::{Operation, Outcome, RequestId, Standing};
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
    /// The number of the last write of each client. That is enough, because a client has only one request at a time.
    written: BTreeMap<u16, u32>,
}

/// A replica's in-memory state.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    applied: Index,
    state: State,
    reads: Vec<Read>,
    /// The writes that clients have asked this replica for, and that are not applied yet.
    writes: Vec<RequestId>,
}

/// A read that waits until it is certain what it must see.
#[derive(Clone, Debug, Hash)]
struct Read {
    id: RequestId,
    key: String,
    asked_ms: u64,
    /// How far the log was committed when the read arrived.
    committed: Index,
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
        Node { applied: 0, state: State::default(), reads: Vec::new(), writes: Vec::new() }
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
            // A write that has been applied is committed, so its retry needs no entry.
            _ if self.state.has_written(id) => context.output(Answer { id, outcome: Outcome::Done }),
            operation => {
                // Any other retry is proposed again, because the earlier proposal may never be committed.
                context.propose(Entry { id, operation });
                self.writes.push(id);
            }
        }
    }

    fn on_entry(&mut self, index: Index, entry: Option<Entry>, context: &mut Context<'_, Self>) {
        self.applied = index;
        if let Some(Entry { id, operation }) = entry {
            self.state.apply(id, operation);
            // A duplicate is answered too, because the first answer may have been lost.
            if self.writes.contains(&id) {
                self.writes.retain(|waiting| *waiting != id);
                context.output(Answer { id, outcome: Outcome::Done });
            }
        }
        self.answer_reads(context);
    }

    fn on_state(&mut self, index: Index, state: State, context: &mut Context<'_, Self>) {
        let _ = (index, state, &context);
        todo!("stage 5: replace your state with the snapshot")
    }

    fn on_standing(&mut self, context: &mut Context<'_, Self>) {
        if !context.leads() {
            // The clients of these requests will ask another replica.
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

impl Node {
    /// Answers a read if this replica certainly led after its arrival, and has applied everything that any client may
    /// have been told by then. That includes the first entry of this leader's term, which is at the index `since`.
    fn answer_reads(&mut self, context: &mut Context<'_, Self>) {
        let Standing { since, confirmed_ms, .. } = context.standing();
        // A confirmation from the same millisecond as the read does not count, because it may have come first.
        let is_ready =
            |read: &mut Read| confirmed_ms > Some(read.asked_ms) && self.applied >= since.max(read.committed);
        for Read { id, key, .. } in self.reads.extract_if(.., is_ready) {
            let value = self.state.strings.get(&key).cloned().unwrap_or_default();
            context.output(Answer { id, outcome: Outcome::Value(value) });
        }
    }
}
