//! The service ignores an attempt whose lease has run out, as if it were released. A client that never got its grant
//! goes on asking under that attempt.

use std::convert::Infallible;

use ch04::fenced_lock::{Answer, Client, Config, LockService, Request, Storage, Token, Verdict, Write};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

use rand::RngExt as _;

/// What the nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Ask { attempt: u64, sent: u64 },
    Grant { attempt: u64, token: Token, sent: u64 },
    Release { token: Token },
    Put(Write),
    Judged(Verdict),
}

/// Grants the lock.
#[derive(Clone, Debug, Hash)]
pub struct LockServer {
    holder: Option<(NodeId, u64)>,
    token: u64,
    until: u64,
    over: std::collections::BTreeSet<u64>,
}

impl Process for LockServer {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let (holder, token) = context.disk().read("lock").unwrap_or((None, 0));
        LockServer { holder, token, until: context.config().lease_ms, over: Default::default() }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        if context.elapsed_ms() >= self.until {
            if let Some((_, attempt)) = self.holder.take() {
                self.over.insert(attempt);
            }
        }
        match message {
            Message::Ask { attempt, sent } => {
                if self.over.contains(&attempt) {
                    return;
                }
                if self.holder.is_none() {
                    self.holder = Some((from, attempt));
                    self.token += 1;
                    context.disk().write("lock", &(self.holder, self.token));
                    context.disk().sync();
                }
                if self.holder == Some((from, attempt)) {
                    self.until = context.elapsed_ms() + context.config().lease_ms;
                    context.send(from, Message::Grant { attempt, token: Token(self.token), sent });
                }
            }
            Message::Release { token } if token.0 == self.token => {
                if let Some((_, attempt)) = self.holder.take() {
                    self.over.insert(attempt);
                }
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}

    fn on_input(&mut self, never: Infallible, _: &mut Context<'_, Self>) {
        match never {}
    }
}

impl LockService for LockServer {}

/// Wants the lock, now and then.
#[derive(Clone, Debug, Hash)]
pub struct LockClient {
    attempt: Option<u64>,
    held: Option<(Token, u64)>,
    write: Option<u64>,
}

/// The client's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ClientTimer {
    Tick,
}

impl Process for LockClient {
    type Message = Message;
    type Timer = ClientTimer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        // A client begins without the lock and does not want it, also after a crash.
        LockClient { attempt: None, held: None, write: None }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        self.look(context);
        if let Message::Grant { attempt, token, sent } = message {
            if self.attempt != Some(attempt) {
                context.send(from, Message::Release { token });
                return;
            }
            let c = *context.config();
            let until = sent + c.lease_ms * (1_000_000 - c.drift_ppm) / (1_000_000 + c.drift_ppm);
            if until <= context.elapsed_ms() {
                return;
            }
            let until = until.max(self.held.map_or(0, |h| h.1));
            if self.held.is_none() {
                context.output(Answer::Acquired(token));
            }
            self.held = Some((token, until));
        }
        match message {
            Message::Judged(Verdict::Taken(v)) if self.write == Some(v) => {
                self.write = None;
                context.output(Answer::Written(v));
            }
            Message::Judged(Verdict::Refused(v)) if self.write == Some(v) => {
                self.write = None;
                context.output(Answer::Failed(v));
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, _: ClientTimer, context: &mut Context<'_, Self>) {
        self.look(context);
        if let Some(attempt) = self.attempt {
            context.send(context.config().service, Message::Ask { attempt, sent: context.elapsed_ms() });
            self.put(context);
            context.set_timer(ClientTimer::Tick, 100);
        }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        self.look(context);
        match request {
            Request::Acquire => {
                self.attempt = Some(context.random().random());
                self.on_timer(ClientTimer::Tick, context);
            }
            Request::Write(value) => {
                if self.held.is_none() {
                    context.output(Answer::Failed(value));
                    return;
                }
                self.write = Some(value);
                self.put(context);
            }
            Request::Release => {
                self.attempt = None;
                if let Some((token, _)) = self.held.take() {
                    context.send(context.config().service, Message::Release { token });
                }
            }
        }
    }
}

impl Client for LockClient {
    fn holds_until_ms(&self) -> Option<u64> {
        self.held.map(|h| h.1)
    }
}

/// Keeps one value behind the fence.
#[derive(Clone, Debug, Hash)]
pub struct Vault {
    last: Option<Write>,
}

impl Process for Vault {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Write;
    type Output = Verdict;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Vault { last: context.disk().read("last") }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        if let Message::Put(write) = message {
            let verdict = self.take(write, context);
            context.send(from, Message::Judged(verdict));
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}

    fn on_input(&mut self, write: Write, context: &mut Context<'_, Self>) {
        let verdict = self.take(write, context);
        context.output(verdict);
    }
}

impl Storage for Vault {
    fn value(&self) -> Option<u64> {
        self.last.map(|w| w.value)
    }
}

impl Vault {
    fn take(&mut self, write: Write, context: &mut Context<'_, Self>) -> Verdict {
        if let Some(last) = self.last {
            if write.token < last.token || (write.token == last.token && write.holder != last.holder) {
                return Verdict::Refused(write.value);
            }
        }
        self.last = Some(write);
        context.disk().write("last", &write);
        context.disk().sync();
        Verdict::Taken(write.value)
    }
}

impl LockClient {
    fn put(&self, context: &mut Context<'_, Self>) {
        if let (Some(value), Some((token, _))) = (self.write, self.held) {
            context.send(context.config().storage, Message::Put(Write { holder: context.me(), token, value }));
        }
    }
    fn look(&mut self, context: &mut Context<'_, Self>) {
        if self.held.is_some_and(|h| h.1 <= context.elapsed_ms()) {
            self.held = None;
            self.attempt = None;
            if let Some(value) = self.write.take() {
                context.output(Answer::Failed(value));
            }
            context.output(Answer::Lost);
        }
    }
}
