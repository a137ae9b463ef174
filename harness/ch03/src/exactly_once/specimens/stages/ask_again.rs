//! A command takes effect exactly once.
//!
//! Contract: `harness/ch03/src/exactly_once/contract.rs`. Lesson: `cargo xtask lesson exactly_once`.
//!
//! Up to stage 2: a client sends each request until it is answered. The server makes a deposit for every copy.

use std::collections::BTreeMap;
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
    /// The requests that have no answer yet, by their tags.
    open: BTreeMap<u8, Deposit>,
    // Stage 5: what must a client remember about itself, forever?
}

/// The wait before a retry: longer than a round trip, and short enough to notice soon when the server is back.
const WAIT_MS: u64 = 200;

/// The client's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ClientTimer {
    /// The request with this tag may have got lost.
    Resend(u8),
}

impl Process for Client {
    type Message = Message;
    type Timer = ClientTimer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        // Stage 5: is this the first boot of this client?
        Client { open: BTreeMap::new() }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let Message::Done { tag, receipt } = message else { return };
        // Stage 3: does this answer a request that is still open?
        if self.open.remove(&tag).is_some() {
            context.cancel_timer(&ClientTimer::Resend(tag));
            context.output(Answer { tag, receipt });
        }
    }

    fn on_timer(&mut self, timer: ClientTimer, context: &mut Context<'_, Self>) {
        let ClientTimer::Resend(tag) = timer;
        self.send(tag, context);
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        self.open.insert(request.tag, request.deposit);
        self.send(request.tag, context);
    }
}

impl CommandClient for Client {}

impl Client {
    /// Sends or retries a request, and sets the timer for the next retry.
    fn send(&self, tag: u8, context: &mut Context<'_, Self>) {
        context.send(context.config().server, Message::Command { tag, deposit: self.open[&tag] });
        context.set_timer(ClientTimer::Resend(tag), WAIT_MS);
    }
}
