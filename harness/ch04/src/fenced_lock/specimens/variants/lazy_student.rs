//! One timer for each node. A client asks, renews, repeats its write and looks at its lease on the same fixed tick,
//! and relies on a fixed share of the lease. The service keeps only the last token on its disk, and never repeats a
//! grant: if one is lost, its lease runs out.

use std::collections::BTreeMap;
use std::convert::Infallible;

use ch04::fenced_lock::{Answer, Client, Config, LockService, Request, Storage, Token, Verdict, Write};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

const TICK_MS: u64 = 100;
/// The share of a lease that a client relies on. The worst drift allows 0.9 / 1.1, which is 81.8 %.
const SAFE_PERCENT: u64 = 75;

/// `attempt` numbers a client's requests for the lock, across crashes. `sent` is a time on that client's clock.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Ask { attempt: u64, sent: u64 },
    Grant { token: u64, attempt: u64, sent: u64 },
    Renew { token: u64, sent: u64 },
    Renewed { token: u64, sent: u64 },
    Release { token: u64, attempt: u64 },
    Put { token: u64, value: u64 },
    Done { value: u64, taken: bool },
}

#[derive(Clone, Debug, Hash)]
pub struct LockServer {
    token: u64,
    taken: bool,
    /// Each client's last finished attempt. A grant for a late retry of it would delay the handover.
    finished: BTreeMap<NodeId, u64>,
}

impl Process for LockServer {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let token = context.disk().read("token").unwrap_or(0);
        // The last token may still be in use, for a whole lease.
        context.set_timer((), context.config().lease_ms);
        LockServer { token, taken: token > 0, finished: BTreeMap::new() }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let finished = self.finished.entry(from).or_default();
        match message {
            Message::Ask { attempt, sent } if !self.taken && attempt > *finished => {
                self.taken = true;
                self.token += 1;
                context.disk().write("token", &self.token);
                context.disk().sync();
                context.send(from, Message::Grant { token: self.token, attempt, sent });
                context.set_timer((), context.config().lease_ms);
            }
            Message::Renew { token, sent } if self.taken && token == self.token => {
                context.send(from, Message::Renewed { token, sent });
                context.set_timer((), context.config().lease_ms);
            }
            Message::Release { token, attempt } if token == self.token => {
                self.taken = false;
                *finished = attempt.max(*finished);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        self.taken = false;
    }

    fn on_input(&mut self, never: Infallible, _: &mut Context<'_, Self>) {
        match never {}
    }
}

impl LockService for LockServer {}

#[derive(Clone, Debug, Hash)]
pub struct LockClient {
    attempt: u64,
    waiting: bool,
    held: Option<u64>,
    until: u64,
    write: Option<u64>,
}

impl LockClient {
    /// Ends a lease that is over, and fails a write that has no lease.
    fn expire(&mut self, context: &mut Context<'_, Self>) {
        if self.held.is_some() && context.elapsed_ms() >= self.until {
            self.held = None;
            context.output(Answer::Lost);
        }
        if let (None, Some(value)) = (self.held, self.write) {
            self.write = None;
            context.output(Answer::Failed(value));
        }
    }

    /// Sends whatever is open, and sets the timer to do so again.
    fn tick(&mut self, context: &mut Context<'_, Self>) {
        self.expire(context);
        let sent = context.elapsed_ms();
        if self.waiting {
            context.send(context.config().service, Message::Ask { attempt: self.attempt, sent });
        } else if let Some(token) = self.held {
            context.send(context.config().service, Message::Renew { token, sent });
            if let Some(value) = self.write {
                context.send(context.config().storage, Message::Put { token, value });
            }
        } else {
            return;
        }
        context.set_timer((), TICK_MS);
    }
}

impl Process for LockClient {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let attempt = context.disk().read("attempt").unwrap_or(0);
        LockClient { attempt, waiting: false, held: None, until: 0, write: None }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        self.expire(context);
        let safe_ms = context.config().lease_ms * SAFE_PERCENT / 100;
        let idle = !self.waiting && self.held.is_none();
        match message {
            Message::Grant { token, attempt, .. } if idle || attempt != self.attempt => {
                context.send(from, Message::Release { token, attempt });
            }
            // A grant for an old copy of the request would leave no time for a renewal.
            Message::Grant { token, sent, .. }
                if self.waiting && sent + safe_ms > context.elapsed_ms() + 3 * TICK_MS =>
            {
                self.waiting = false;
                self.held = Some(token);
                self.until = sent + safe_ms;
                context.output(Answer::Acquired(Token(token)));
            }
            Message::Renewed { token, sent } if self.held == Some(token) => self.until = self.until.max(sent + safe_ms),
            Message::Done { value, taken } if self.write == Some(value) => {
                self.write = None;
                context.output(if taken { Answer::Written(value) } else { Answer::Failed(value) });
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        self.tick(context);
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        self.expire(context);
        match request {
            Request::Acquire => {
                self.waiting = true;
                self.attempt += 1;
                context.disk().write("attempt", &self.attempt);
                context.disk().sync();
            }
            Request::Write(value) => self.write = Some(value),
            Request::Release => {
                if let Some(token) = self.held.take() {
                    context.send(context.config().service, Message::Release { token, attempt: self.attempt });
                }
            }
        }
        self.tick(context);
    }
}

impl Client for LockClient {
    fn holds_until_ms(&self) -> Option<u64> {
        self.held.map(|_| self.until)
    }
}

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

    fn on_message(&mut self, holder: NodeId, message: Message, context: &mut Context<'_, Self>) {
        if let Message::Put { token, value } = message {
            let taken = self.accept(Write { holder, token: Token(token), value }, context);
            context.send(holder, Message::Done { value, taken });
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}

    fn on_input(&mut self, write: Write, context: &mut Context<'_, Self>) {
        let taken = self.accept(write, context);
        context.output(if taken { Verdict::Taken(write.value) } else { Verdict::Refused(write.value) });
    }
}

impl Vault {
    /// The fence. Returns whether the write is accepted.
    fn accept(&mut self, write: Write, context: &mut Context<'_, Self>) -> bool {
        let taken = self
            .last
            .is_none_or(|last| write.token > last.token || (write.token, write.holder) == (last.token, last.holder));
        if taken {
            self.last = Some(write);
            context.disk().write("last", &write);
            context.disk().sync();
        }
        taken
    }
}

impl Storage for Vault {
    fn value(&self) -> Option<u64> {
        self.last.map(|write| write.value)
    }
}
