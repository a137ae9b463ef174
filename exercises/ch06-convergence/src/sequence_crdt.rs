//! Typing apart.
//!
//! Contract: `harness/ch06/src/sequence_crdt/contract.rs`. Lesson: `cargo xtask lesson sequence_crdt`.

use ch06::sequence_crdt::{Done, Edit, Request, SharedText};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 2: how do you tell the others of an edit?
}

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // The characters of its text.
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Done;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: start with an empty text; stage 5: restart from the disk")
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _ = context;
        match request.edit {
            Edit::Insert { .. } => todo!("stage 1: insert the character, and answer"),
            Edit::Delete { .. } => todo!("stage 1: delete the character, and answer"),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, &context);
        match message {}
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        let _ = context;
        todo!("stage 4: send again what the network may have lost")
    }
}

impl SharedText for Node {
    fn text(&self) -> String {
        todo!("stage 1: the characters, in order")
    }
}
