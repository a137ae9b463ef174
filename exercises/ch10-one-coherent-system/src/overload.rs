//! More than the machine can do.
//!
//! Contract: `harness/ch10/src/overload/contract.rs`. Lesson: `cargo xtask lesson overload`.

use std::convert::Infallible;

use ch10::overload::{Answer, Client, Config, Gate, Message, Request};
use harness::{Context, NodeId, Process};

// You will probably need these too.
#[allow(unused_imports)]
use ch10::overload::{BACKOFF_MS, DECISION_MS, Job, PATIENCE_MS, SLOTS, Value};

/// The gate: decides which calls reach the machine.
#[derive(Clone, Debug, Default, Hash)]
pub struct Doorman {
    // Stage 2: how busy is the machine, and who waits? Stage 3: who is next?
}

/// The gate's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum GateTimer {
    // Stage 2. With a field, there is one timer for each value of the field.
}

impl Process for Doorman {
    type Message = Message;
    type Timer = GateTimer;
    type Config = Config;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Doorman::default()
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, message, &context);
        todo!("stage 1: start the job of a `Call`; pass a `Finished` on to its client")
    }

    fn on_timer(&mut self, timer: GateTimer, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        todo!("stage 2: refuse the call that has waited too long")
    }

    fn on_input(&mut self, never: Infallible, _: &mut Context<'_, Self>) {
        match never {}
    }
}

impl Gate for Doorman {}

/// The client: calls the gate, and decides when to retry and when to give up.
#[derive(Clone, Debug, Default, Hash)]
pub struct Caller {
    // Stage 4: which requests are open? Stage 6: can you afford a retry?
}

/// The client's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ClientTimer {
    // Stages 4 and 5: what has to happen if no message comes?
}

impl Process for Caller {
    type Message = Message;
    type Timer = ClientTimer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Caller::default()
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _ = (request, &context);
        todo!("stage 1: call the gate")
    }

    fn on_message(&mut self, _: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (message, &context);
        todo!("stage 1: answer with the value of a `Done`")
    }

    fn on_timer(&mut self, timer: ClientTimer, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        todo!("stage 4: give up; stage 5: retry")
    }
}

impl Client for Caller {}
