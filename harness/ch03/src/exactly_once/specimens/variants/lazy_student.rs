//! The server keeps only the latest number and receipt for each tag of each client, in one value with the ledger.
//! A client's numbers go up across its boots, and one timer sends all of its open requests again.

use std::collections::BTreeMap;
use std::convert::Infallible;

use ch03::exactly_once::{Account, Answer, CommandClient, CommandServer, Config, Deposit, Ledger, Receipt, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

const RETRY_MS: u64 = 500;
/// More than a client gets requests in a run.
const NUMBERS_PER_BOOT: u64 = 10_000;
/// The largest window.
const TAGS: usize = 4;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Command { tag: u8, number: u64, deposit: Deposit },
    Done { tag: u8, number: u64, balance: u64 },
}

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Server {
    ledger: Ledger,
    /// For each client and tag: the number of the latest deposit, and the balance after it.
    latest: BTreeMap<usize, [(u64, u64); TAGS]>,
}

impl Process for Server {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.disk().read("server").unwrap_or_default()
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let Message::Command { tag, number, deposit } = message else { return };
        let slot = &mut self.latest.entry(from.index()).or_default()[usize::from(tag)];
        if number > slot.0 {
            *slot = (number, self.ledger.apply(deposit).balance);
        }
        let (number, balance) = *slot;
        context.disk().write("server", &*self);
        context.disk().sync();
        context.send(from, Message::Done { tag, number, balance });
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}

    fn on_input(&mut self, never: Infallible, _: &mut Context<'_, Self>) {
        match never {}
    }
}

impl CommandServer for Server {
    fn balance(&self, account: Account) -> u64 {
        self.ledger.balance(account)
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Client {
    number: u64,
    /// The number and the deposit of each open request, by tag.
    open: BTreeMap<u8, (u64, Deposit)>,
}

impl Process for Client {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let boots: u64 = context.disk().read("boots").unwrap_or(0);
        context.disk().write("boots", &(boots + 1));
        context.disk().sync();
        Client { number: boots * NUMBERS_PER_BOOT, open: BTreeMap::new() }
    }

    fn on_message(&mut self, _: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let Message::Done { tag, number, balance } = message else { return };
        if self.open.get(&tag).is_some_and(|open| open.0 == number) {
            self.open.remove(&tag);
            context.output(Answer { tag, receipt: Receipt { balance } });
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        let server = context.config().server;
        for (&tag, &(number, deposit)) in &self.open {
            context.send(server, Message::Command { tag, number, deposit });
        }
        if !self.open.is_empty() {
            context.set_timer((), RETRY_MS);
        }
    }

    fn on_input(&mut self, Request { tag, deposit }: Request, context: &mut Context<'_, Self>) {
        // Otherwise the timer is running, and setting it would postpone the retry of an older request.
        if self.open.is_empty() {
            context.set_timer((), RETRY_MS);
        }
        self.number += 1;
        self.open.insert(tag, (self.number, deposit));
        let server = context.config().server;
        context.send(server, Message::Command { tag, number: self.number, deposit });
    }
}

impl CommandClient for Client {}
