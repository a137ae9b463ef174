//! Shards that move from group to group.
//!
//! Contract: `harness/ch08/src/shard_migration/contract.rs`. Lesson: `cargo xtask lesson shard_migration`.

use ch08::shard_migration::{Answer, Input, Shard, ShardMigration};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use ch08::shard_migration::{Assignment, Operation, Outcome, Request, RequestId, shard_of};

/// What groups send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 2: what does a new owner need? Stage 4: what must the old one know before it forgets?
}

/// The timers that a group can set.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 4: what if a message gets lost?
}

/// What a group remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Stage 1: the assignments, and for each shard its strings and the last write of each client.
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Input;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: start with nothing; stage 5: restart from the disk")
    }

    fn on_input(&mut self, input: Input, context: &mut Context<'_, Self>) {
        let _ = context;
        match input {
            Input::News(assignments) => todo!("stage 1: remember {assignments:?}"),
            Input::Request(request) => todo!("stage 1: answer {request:?}, or say NotMine"),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, message, &context);
        todo!("stage 2: take over the shard that has arrived")
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        // Nothing, unless you have set a timer.
    }
}

impl ShardMigration for Node {
    fn serves(&self, shard: Shard) -> bool {
        let _ = shard;
        todo!("stage 1: whether the first assignment gives this shard to you")
    }
}
