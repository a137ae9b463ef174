//! A command takes effect exactly once.
//!
//! Contract: `harness/ch03/src/exactly_once/contract.rs`. Lesson: `cargo xtask lesson exactly_once`.

use std::convert::Infallible;

use ch03::exactly_once::{Account, Answer, CommandClient, CommandServer, Config, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use ch03::exactly_once::{Deposit, Ledger, Receipt};

/// What clients and server send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 1: one message for a deposit, and one for its receipt.
    // Stage 3: what lets the server spot a repeat?
}

/// Keeps the ledger.
#[derive(Clone, Debug, Hash)]
pub struct Server {
    // Stage 1: the ledger.
    // Stage 3: what must the server remember about each client? Stage 6: until when?
}

/// The server's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ServerTimer {}

impl Process for Server {
    type Message = Message;
    type Timer = ServerTimer;
    type Config = Config;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        // Stage 4: what is on the disk?
        todo!("stage 1: a server with an empty ledger")
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, message, &context);
        // Stage 3: is it new or known? Stage 6: or so old that nobody waits for the answer?
        todo!("stage 1: make the deposit, and send the receipt back")
    }

    fn on_timer(&mut self, timer: ServerTimer, _: &mut Context<'_, Self>) {
        match timer {}
    }

    fn on_input(&mut self, never: Infallible, _: &mut Context<'_, Self>) {
        match never {}
    }
}

impl CommandServer for Server {
    fn balance(&self, account: Account) -> u64 {
        let _ = account;
        todo!("stage 1: ask the ledger")
    }
}

/// Sends deposits to the server.
#[derive(Clone, Debug, Hash)]
pub struct Client {
    // Stage 2: what must a client remember about each open request?
    // Stage 5: and what about itself, forever?
}

/// The client's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ClientTimer {
    // Stage 2. A timer is identified by its value: with a field, there is one timer for each value of it.
}

impl Process for Client {
    type Message = Message;
    type Timer = ClientTimer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        // Stage 5: is this the first boot of this client?
        todo!("stage 1: a client without requests")
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, message, &context);
        // Stage 3: does this answer a request that is still open?
        todo!("stage 1: output the answer")
    }

    fn on_timer(&mut self, timer: ClientTimer, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        todo!("stage 2: no answer yet")
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _ = (request, &context);
        // Stage 2: be ready to retry.
        todo!("stage 1: send the deposit to the server")
    }
}

impl CommandClient for Client {}
