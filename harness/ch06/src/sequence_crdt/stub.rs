//! Typing apart.
//!
//! Contract: `harness/ch06/src/sequence_crdt/contract.rs`. Lesson: `cargo xtask lesson sequence_crdt`.

use ch06::sequence_crdt::{Done, Edit, Request, SharedText};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // How do you say where a character goes? And how does a node find out what it has missed?
}

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // The characters, and what else?
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Done;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("start with an empty text, or restart after a crash")
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _ = context;
        match request.edit {
            Edit::Insert { .. } => todo!("insert the character, tell the others, and answer"),
            Edit::Delete { .. } => todo!("delete the character, tell the others, and answer"),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, context);
        match message {}
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        let _ = context;
        todo!("repair what the network has lost")
    }
}

impl SharedText for Node {
    fn text(&self) -> String {
        todo!("the characters that are not deleted, in order")
    }
}
