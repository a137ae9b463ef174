//! A command takes effect exactly once.
//!
//! Contract: `harness/ch03/src/exactly_once/contract.rs`. Lesson: `cargo xtask lesson exactly_once`.
//!
//! Up to stage 1: a client sends each request once, and the server makes a deposit for every command.

use std::convert::Infallible;

use ch03::exactly_once::{Account, Answer, CommandClient, CommandServer, Config, Request};
use ch03::exactly_once::{Deposit, Ledger, Receipt};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What clients and server send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// A command, sent to the server.
    Command { tag: u8, deposit: Deposit },
    /// A receipt, sent to the client. The tag says which request it answers.
    Done { tag: u8, receipt: Receipt },
    // Stage 3: what lets the server spot a repeat?
}

/// Keeps the ledger.
#[derive(Clone, Debug, Hash)]
pub struct Server {
    ledger: Ledger,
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

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        // Stage 4: what is on the disk?
        Server { ledger: Ledger::default() }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let Message::Command { tag, deposit } = message else { return };
        // Stage 3: is it new or known? Stage 6: or so old that nobody waits for the answer?
        let receipt = self.ledger.apply(deposit);
        context.send(from, Message::Done { tag, receipt });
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
        self.ledger.balance(account)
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

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        // Stage 5: is this the first boot of this client?
        Client {}
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let Message::Done { tag, receipt } = message else { return };
        // Stage 3: does this answer a request that is still open?
        context.output(Answer { tag, receipt });
    }

    fn on_timer(&mut self, timer: ClientTimer, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        todo!("stage 2: no answer yet")
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        // Stage 2: be ready to retry.
        context.send(context.config().server, Message::Command { tag: request.tag, deposit: request.deposit });
    }
}

impl CommandClient for Client {}
