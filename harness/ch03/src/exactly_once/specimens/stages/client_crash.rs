//! A command takes effect exactly once.
//!
//! Contract: `harness/ch03/src/exactly_once/contract.rs`. Lesson: `cargo xtask lesson exactly_once`.
//!
//! Up to stage 5: the number of a request includes the life of its client. The server never drops a receipt.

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
    Command { number: Number, deposit: Deposit },
    /// A receipt, sent to the client. The number says which request it answers.
    Done { number: Number, receipt: Receipt },
}

/// Identifies a request of a client for all time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Number {
    /// How often the client has booted.
    life: u64,
    /// The number of the request, counted from 1 in each life.
    serial: u64,
}

/// Keeps the ledger.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Server {
    ledger: Ledger,
    /// The receipt of each finished request. The key includes the client, because all clients count from one.
    receipts: BTreeMap<(NodeId, Number), Receipt>,
    // Stage 6: until when must the server remember a receipt?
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
        context.disk().read("server").unwrap_or_default()
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let Message::Command { number, deposit } = message else { return };
        // Stage 6: is it so old that nobody waits for the answer?
        // Only a new request changes the ledger. A repeat gets the stored receipt, not the present balance.
        let receipt = *self.receipts.entry((from, number)).or_insert_with(|| self.ledger.apply(deposit));
        // The ledger and the table are one value, so a crash can't come between them. Sync before the answer leaves.
        context.disk().write("server", self);
        context.disk().sync();
        context.send(from, Message::Done { number, receipt });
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
    /// The requests that have no answer yet, by their numbers. A tag is used again, but a number is not.
    open: BTreeMap<Number, Request>,
    /// The number of the latest request.
    last: Number,
}

/// The wait before a retry: longer than a round trip, and short enough to notice soon when the server is back.
const WAIT_MS: u64 = 200;

/// The client's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ClientTimer {
    /// The request with this number may have got lost.
    Resend(Number),
}

impl Process for Client {
    type Message = Message;
    type Timer = ClientTimer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let life = context.disk().read("life").unwrap_or(0) + 1;
        // Sync before the server hears of this life, so that the next boot can't use the same numbers.
        context.disk().write("life", &life);
        context.disk().sync();
        Client { open: BTreeMap::new(), last: Number { life, serial: 0 } }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let Message::Done { number, receipt } = message else { return };
        // A second answer to a request finds nothing here.
        // Neither does an answer from an earlier life, because the life is part of the number.
        if let Some(Request { tag, .. }) = self.open.remove(&number) {
            context.cancel_timer(&ClientTimer::Resend(number));
            context.output(Answer { tag, receipt });
        }
    }

    fn on_timer(&mut self, timer: ClientTimer, context: &mut Context<'_, Self>) {
        let ClientTimer::Resend(number) = timer;
        self.send(number, context);
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        self.last.serial += 1;
        self.open.insert(self.last, request);
        self.send(self.last, context);
    }
}

impl CommandClient for Client {}

impl Client {
    /// Sends or retries a request, and sets the timer for the next retry.
    fn send(&self, number: Number, context: &mut Context<'_, Self>) {
        context.send(context.config().server, Message::Command { number, deposit: self.open[&number].deposit });
        context.set_timer(ClientTimer::Resend(number), WAIT_MS);
    }
}
