//! A primary and its backup.
//!
//! Contract: `harness/ch05/src/primary_backup/contract.rs`. Lesson: `cargo xtask lesson primary_backup`.

use ch05::primary_backup::{Answer, Input, PrimaryBackup};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use ch05::primary_backup::{Operation, Outcome, Request, RequestId, View};

/// What servers send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 2: what does the backup need for each request? Stage 3: what does a new backup need?
}

/// The timers that a server can set.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 3: what if the backup does not answer?
}

/// What a server remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Its view, the strings, and what does it know of each client?
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Input;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: start without a view and without data")
    }

    fn on_input(&mut self, input: Input, context: &mut Context<'_, Self>) {
        let _ = context;
        match input {
            Input::View(view) => todo!("stage 1: remember {view:?}"),
            Input::Request(request) => todo!("stage 1: if you are the primary, apply and answer {request:?}"),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, &context);
        match message {}
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = context;
        match timer {}
    }
}

impl PrimaryBackup for Node {
    fn ready(&self) -> Option<u64> {
        // Stage 2: when may the backup take over?
        None
    }
}
