//! All of it or nothing.
//!
//! Contract: `harness/ch09/src/two_phase_commit/contract.rs`. Lesson: `cargo xtask lesson two_phase_commit`.

use std::collections::BTreeMap;
use std::convert::Infallible;

use ch09::two_phase_commit::{Answer, Branch, CommitCoordinator, CommitParticipant, Transfer};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use ch09::two_phase_commit::{MESSAGE_LIFE_MS, Outcome};

/// What the coordinator and the branches send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 1: a request to vote, a vote, a decision. Stage 2: a question. Stage 5: an acknowledgement.
}

/// What the coordinator waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Waiting {
    // Stage 2: one timer runs for each value. So which transfer's votes is it waiting for?
}

/// What a branch waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Alarm {
    // Stage 2: what does a branch do when it hears nothing?
}

/// The coordinator, which decides each transfer.
#[derive(Clone, Debug, Hash)]
pub struct Coordinator {
    // Stage 1: which transfers are open, and whose votes are missing?
}

impl CommitCoordinator for Coordinator {}

impl Process for Coordinator {
    type Message = Message;
    type Timer = Waiting;
    type Config = ();
    type Input = Transfer;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: start with nothing; stage 4: read what was decided before the crash")
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, message, &context);
        todo!("stage 1: collect the votes, and decide")
    }

    fn on_timer(&mut self, timer: Waiting, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        todo!("stage 2: a vote may never come")
    }

    fn on_input(&mut self, transfer: Transfer, context: &mut Context<'_, Self>) {
        let _ = (transfer, &context);
        todo!("stage 1: ask each branch for its vote")
    }
}

/// A branch, which votes, waits, and does what was decided.
#[derive(Clone, Debug, Hash)]
pub struct Participant {
    // Stage 1: the accounts. And the transfers that it has voted yes on?
}

impl CommitParticipant for Participant {
    fn balances(&self) -> BTreeMap<u32, i64> {
        todo!("stage 1: the balance of every account")
    }

    fn in_doubt(&self) -> usize {
        todo!("stage 1: how many transfers it has voted yes on without knowing the outcome")
    }
}

impl Process for Participant {
    type Message = Message;
    type Timer = Alarm;
    type Config = Branch;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: start with nothing; stage 3: read what is done, and what is in doubt")
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, message, &context);
        todo!("stage 1: vote, or do what was decided")
    }

    fn on_timer(&mut self, timer: Alarm, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        todo!("stage 2: if in doubt, ask")
    }

    fn on_input(&mut self, input: Infallible, _: &mut Context<'_, Self>) {
        match input {}
    }
}
