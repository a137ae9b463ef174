//! There and back again.
//!
//! Contract: `harness/ch09/src/saga/contract.rs`. Lesson: `cargo xtask lesson saga`.

use std::convert::Infallible;

use ch09::saga::{Answer, GuardConfig, SagaCoordinator, SagaGuard, Service, Trip};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use {
    ch09::saga::{ANSWER_MS, Leg, MESSAGE_LIFE_MS, NotBooked, Outcome},
    std::collections::BTreeMap,
};

/// What the coordinator and the guards send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 1 needs a request to book a leg, and its reply. Later stages add more.
}

/// What the coordinator waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Waiting {
    // One timer runs for each value. Stage 3: when does a trip retry? Stage 4: when does it give up?
}

/// What a guard waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Alarm {
    // Stage 6: how long can an old message still arrive?
}

/// The coordinator, which takes each trip forwards or backwards.
#[derive(Clone, Debug, Hash)]
pub struct Coordinator {
    // How far has each trip come?
}

impl SagaCoordinator for Coordinator {}

impl Process for Coordinator {
    type Message = Message;
    type Timer = Waiting;
    type Config = ();
    type Input = Trip;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: start with no trips; stage 5: go on with those on the disk")
    }

    fn on_message(&mut self, _: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (message, &context);
        todo!("stage 1: ask for the next leg, or answer the client")
    }

    fn on_timer(&mut self, timer: Waiting, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        todo!("stage 3: send the request again; stage 4: give up")
    }

    fn on_input(&mut self, trip: Trip, context: &mut Context<'_, Self>) {
        let _ = (trip, &context);
        todo!("stage 1: ask for the first leg")
    }
}

/// The guard, which protects its service from duplicated and late requests.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Guard {
    service: Service,
    // Stage 3: what has it done with each leg?
}

impl SagaGuard for Guard {
    fn service(&self) -> &Service {
        &self.service
    }
}

impl Process for Guard {
    type Message = Message;
    type Timer = Alarm;
    type Config = GuardConfig;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: start as `Guard::default()`; stage 5: read it from the disk")
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, message, &context);
        todo!("stage 1: call `self.service.book(leg, context)`, and reply")
    }

    fn on_timer(&mut self, timer: Alarm, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        todo!("stage 6: drop the note that has waited long enough")
    }

    fn on_input(&mut self, input: Infallible, _: &mut Context<'_, Self>) {
        match input {}
    }
}
