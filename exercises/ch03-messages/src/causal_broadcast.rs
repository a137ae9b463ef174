//! No answer before its question.
//!
//! Contract: `harness/ch03/src/causal_broadcast/contract.rs`. Lesson: `cargo xtask lesson causal_broadcast`.

use ch03::causal_broadcast::{Broadcast, CausalBroadcast, Delivered};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Packet {
    // Stage 1: how does a receiver tell a copy from a new message?
    // Stage 3: how does it know that a cause is missing?
    // Stage 4: how does a sender know that it may stop?
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 4: what has to happen if no packet comes?
}

/// A node's state.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Stage 1: what was delivered here?
    // Stage 2: what has to wait?
    // Stages 4 and 5: what may other nodes still need?
}

impl Process for Node {
    type Message = Packet;
    type Timer = Timer;
    type Config = ();
    type Input = Broadcast;
    type Output = Delivered;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: a node that has delivered nothing; it boots only once")
    }

    fn on_input(&mut self, Broadcast(value): Broadcast, context: &mut Context<'_, Self>) {
        let _ = (Delivered { origin: context.me(), value }, &context);
        todo!("stage 1: deliver it here, and send it to the others")
    }

    fn on_message(&mut self, from: NodeId, packet: Packet, context: &mut Context<'_, Self>) {
        let _ = (from, &context);
        match packet {}
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = context;
        match timer {}
    }
}

impl CausalBroadcast for Node {}
