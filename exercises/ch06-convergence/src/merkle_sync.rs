//! Finding the difference.
//!
//! Contract: `harness/ch06/src/merkle_sync/contract.rs`. Lesson: `cargo xtask lesson merkle_sync`.

use std::hash::{DefaultHasher, Hash, Hasher};

use ch06::merkle_sync::{Answer, Config, Entry, MerkleSync, Request, Table};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// A hash that is the same at every replica. It is of use from stage 4 on.
pub fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// What replicas send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 2: what lets another replica catch up?
    // Stage 4: what is enough to see that two tables are equal?
    // Stage 5: what comes next if they are not?
}

/// What a replica remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Stage 1: the entries. Stage 5: what else?
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _backup: &Table = &context.config().backup;
        // Stage 2: start the timer. Stage 3: what is on the disk?
        todo!("stage 1: start from the backup")
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _ = context;
        match request {
            Request::Write { entry: Entry { .. }, .. } => todo!("stage 1: keep the newer entry, and answer"),
            Request::Read { .. } => todo!("stage 1: answer with the table"),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, &context);
        match message {}
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        let _ = context;
        todo!("stage 2: tell the others what you have")
    }
}

impl MerkleSync for Node {}
