//! Adding and removing apart.
//!
//! Contract: `harness/ch06/src/or_set/contract.rs`. Lesson: `cargo xtask lesson or_set`.
//!
//! Up to stage 1: a join is a union. No addition is lost, but a removed element can come back.

use std::collections::BTreeSet;

use ch06::or_set::{Answer, GuestList, ObservedRemove, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// A set that remembers what it has observed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Set {
    elements: BTreeSet<String>,
    // Stage 2: what distinguishes one addition from another?
    // Stage 5: how do you know what you have seen already?
}

impl ObservedRemove for Set {
    fn add(&mut self, _replica: NodeId, element: &str) {
        // Stage 2: give the addition a tag of its own.
        self.elements.insert(element.to_owned());
    }

    fn remove(&mut self, element: &str) {
        // Stage 2: remember which additions this covers.
        self.elements.remove(element);
    }

    fn elements(&self) -> BTreeSet<String> {
        self.elements.clone()
    }

    fn join(&mut self, other: &Self) {
        // Stage 2: merge in the other copy's removals too.
        self.elements.extend(other.elements.iter().cloned());
    }
}

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    // Stage 3: everything you know, or only what is new?
}

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Stage 3: the set from above?
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 3: when do you tell the others?
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 3: start with nothing; stage 4: restart from the disk")
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _ = context;
        match request {
            Request::Add { .. } | Request::Remove { .. } => todo!("stage 3: change the set, and answer"),
            Request::Read { .. } => todo!("stage 3: answer with the elements"),
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (message, &context);
        todo!("stage 3: learn what the other node knows")
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = context;
        match timer {}
    }
}

impl GuestList for Node {}
