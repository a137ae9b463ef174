//! A store on a log.
//!
//! Contract: `harness/ch07/src/replicated_kv/contract.rs`. Lesson: `cargo xtask lesson replicated_kv`.

use ch07::replicated_kv::{Answer, Context, Index, Replica, ReplicatedKv, Request};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use ch07::replicated_kv::{LEASE_MS, Operation, Outcome, RequestId, Standing};

/// A log entry.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct Entry {
    // Stage 1: what does a replica need to know if it has never spoken to the client?
}

/// The state that the log has produced so far.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct State {
    // Stage 1: the strings. Stage 2: what else follows from the entries?
}

/// A replica's in-memory state.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // What has been applied, and who waits for what?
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
        todo!("stage 1: start with nothing; the log will tell you the rest")
    }

    fn on_input(&mut self, Request { id, operation }: Request, context: &mut Context<'_, Self>) {
        let _ = (id, operation, &context);
        todo!("stage 1: name the leader, answer a read, or propose a write")
    }

    fn on_entry(&mut self, index: Index, entry: Option<Entry>, context: &mut Context<'_, Self>) {
        let _ = (index, entry, &context);
        todo!("stage 1: apply the entry, and answer the client that waits for it")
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
        todo!("stage 1: return the index of the last entry that you have applied")
    }

    fn value(&self, key: &str) -> String {
        let _ = key;
        todo!("stage 1: return the string under the key")
    }
}
