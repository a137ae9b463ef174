//! One coherent store.
//!
//! Contract: `harness/ch10/src/coherent_store/contract.rs`. Lesson: `cargo xtask lesson coherent_store`.

use ch10::coherent_store::{Answer, Cluster, CoherentStore, Context, Index, Replica, Request, Shard};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use ch10::coherent_store::{Assignment, Group, NodeId, Operation, Outcome, RequestId, Standing, Task, shard_of};

/// An entry in the log of a group.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub enum Entry {
    // Stage 1: a whole transaction, with its id. Stages 3 and 5 add what groups tell each other.
}

/// The state that results from a group's log so far.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct State {
    // Stage 1: the lists. Stage 2: the last answer to each client.
}

/// The in-memory state of a replica.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Stage 1: the state that the entries have led to.
}

impl Replica for Node {
    type Entry = Entry;
    type State = State;
    // Stage 3: what groups send each other. Messages go to `on_message`, and timers to `on_timer`.
    type Message = ();
    type Timer = ();
    type Config = Cluster;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: begin with empty lists; the log supplies the rest")
    }

    fn on_input(&mut self, Request { id, task }: Request, context: &mut Context<'_, Self>) {
        let _ = (id, task, &context);
        todo!("stage 1: propose the transaction, or name the leader")
    }

    fn on_entry(&mut self, index: Index, entry: Option<Entry>, context: &mut Context<'_, Self>) {
        let _ = (index, entry, &context);
        todo!("stage 1: run the transaction, and answer")
    }

    fn on_state(&mut self, index: Index, state: State, context: &mut Context<'_, Self>) {
        let _ = (index, state, &context);
        todo!("stage 6: replace your state with this one")
    }
}

impl CoherentStore for Node {
    fn serves(&self, shard: Shard) -> bool {
        let _ = shard;
        todo!("stage 1: whether the first assignment gives this shard to your group")
    }

    fn list(&self, key: &str) -> Vec<u32> {
        let _ = key;
        todo!("stage 1: the list under this key, or an empty one")
    }
}
