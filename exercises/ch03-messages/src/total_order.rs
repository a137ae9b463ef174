//! One order for all.
//!
//! Contract: `harness/ch03/src/total_order/contract.rs`. Lesson: `cargo xtask lesson total_order`.

use ch03::total_order::{Delivered, Multicast, TotalOrder};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these from stage 2 on.
#[allow(unused_imports)]
use std::collections::{BTreeMap, BTreeSet};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 1: what does a sender tell an addressee?
    // Stage 2: what else do they tell each other before anything is delivered?
}

/// A node's state.
#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    // Stage 2: what does a node keep as a sender, and what as an addressee?
    // Stage 4: how does it recognise a duplicate?
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Multicast;
    type Output = Delivered;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, Multicast { value, to }: Multicast, context: &mut Context<'_, Self>) {
        let _ = (value, to, &context);
        todo!("stage 1: send the value to these nodes")
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, &context);
        match message {}
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl TotalOrder for Node {}
