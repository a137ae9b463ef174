//! As slow as the contract allows. A client collects requests, sends one batch at a time, and retries very rarely, so
//! its messages hardly ever overtake each other. The server waits a long time before it syncs and answers.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::mem::take;

use ch03::exactly_once::{Account, Answer, CommandClient, CommandServer, Config, Deposit, Ledger, Receipt, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// The life of a client, and the number of a batch in that life.
type Number = (u64, u64);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Batch(Number, Vec<Deposit>),
    Receipts(Number, Vec<Receipt>),
}

#[derive(Clone, Hash)]
pub struct Server {
    ledger: Ledger,
    latest: BTreeMap<NodeId, (Number, Vec<Receipt>)>,
    unsent: BTreeSet<NodeId>,
}

impl Process for Server {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let (ledger, latest) = context.disk().read("kept").unwrap_or_default();
        Server { ledger, latest, unsent: BTreeSet::new() }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let Message::Batch(number, deposits) = message else { return };
        let latest = self.latest.entry(from).or_default();
        if number < latest.0 {
            return;
        }
        if number > latest.0 {
            *latest = (number, deposits.into_iter().map(|deposit| self.ledger.apply(deposit)).collect());
        }
        if self.unsent.is_empty() {
            context.set_timer((), 125);
        }
        self.unsent.insert(from);
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        context.disk().write("kept", &(&self.ledger, &self.latest));
        context.disk().sync();
        for client in take(&mut self.unsent) {
            let (number, receipts) = self.latest[&client].clone();
            context.send(client, Message::Receipts(number, receipts));
        }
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

#[derive(Clone, Hash)]
pub struct Client {
    number: Number,
    sent: Vec<Request>,
    waiting: Vec<Request>,
}

impl Client {
    /// Retries the open batch, or sends the next one.
    fn send(&mut self, context: &mut Context<'_, Self>) {
        if self.sent.is_empty() {
            self.sent = take(&mut self.waiting);
            self.number.1 += 1;
        }
        if self.sent.is_empty() {
            return context.cancel_timer(&());
        }
        let deposits = self.sent.iter().map(|request| request.deposit).collect();
        context.send(context.config().server, Message::Batch(self.number, deposits));
        context.set_timer((), 1_700);
    }
}

impl Process for Client {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let life = context.disk().read("life").unwrap_or(0) + 1;
        context.disk().write("life", &life);
        context.disk().sync();
        Client { number: (life, 0), sent: Vec::new(), waiting: Vec::new() }
    }

    fn on_message(&mut self, _: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let Message::Receipts(number, receipts) = message else { return };
        if number != self.number {
            return;
        }
        for (request, receipt) in take(&mut self.sent).into_iter().zip(receipts) {
            context.output(Answer { tag: request.tag, receipt });
        }
        self.send(context);
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        self.send(context);
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        if self.sent.is_empty() && self.waiting.is_empty() {
            context.set_timer((), 140);
        }
        self.waiting.push(request);
    }
}

impl CommandClient for Client {}
