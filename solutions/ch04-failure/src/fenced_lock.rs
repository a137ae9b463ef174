//! A lock that stops its holder.
//!
//! Contract: `harness/ch04/src/fenced_lock/contract.rs`. Lesson: `cargo xtask lesson fenced_lock`.

// learner: begin
use std::collections::BTreeMap;
// learner: end
use std::convert::Infallible;

use ch04::fenced_lock::{Answer, Client, Config, LockService, Request, Storage, Verdict, Write};
// learner: begin
use ch04::fenced_lock::Token;
// learner: end
use harness::{Context, NodeId, Process};
// learner: begin
use rand::RngExt;
// learner: end
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use ch04::fenced_lock::Token;
// learner: | #[allow(unused_imports)]
// learner: | use rand::RngExt as _;
// learner: end

/// What the nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // learner: begin
    // learner: | // Stages 2 to 4: between a client and the service. Stage 5: between a client and the storage.
    /// To the service: give me the lock. `attempt` is a random number for each time that a client wants the lock.
    /// `sent_ms` is when this message was sent, on the client's clock.
    Acquire { attempt: u32, sent_ms: u64 },
    /// To a client: the lock is yours, for one lease from when your request arrived. `attempt` and `sent_ms` are copied
    /// from the request.
    Granted { attempt: u32, sent_ms: u64, token: Token },
    /// To the service: I need the lock for longer.
    Renew { token: Token, sent_ms: u64 },
    /// To a client: you have the lock for another lease.
    Renewed { token: Token, sent_ms: u64 },
    /// To the service: I don't need the lock any more.
    Release { token: Token },
    /// To the storage: write this value.
    Write { token: Token, value: u64 },
    /// To a client: whether its value was taken.
    Wrote { value: u64, taken: bool },
    // learner: end
}

/// Grants the lock.
#[derive(Clone, Debug, Hash)]
pub struct LockServer {
    // learner: begin
    // learner: | // Stage 2: who has the lock? Stage 3: until when? Stage 6: what must be on the disk?
    ledger: Ledger,
    /// When the lease is over, on the clock of this boot.
    over_ms: u64,
    /// The attempt that each client released last. The client may have asked twice, and the second request may arrive
    /// only now.
    released: BTreeMap<NodeId, u32>,
    // learner: end
}

// learner: begin
/// What the service must not forget.
#[derive(Clone, Copy, Debug, Default, Hash, Serialize, Deserialize)]
struct Ledger {
    /// The last token that was granted.
    last: u64,
    /// The holder, and the attempt in which it acquired the lock. `None` after a release.
    holder: Option<(NodeId, u32)>,
}

impl LockServer {
    /// The monotonic clock, which measures spans of time. The wall clock jumps.
    fn now_ms(context: &Context<'_, Self>) -> u64 {
        context.elapsed_ms()
    }

    /// Stores who has the lock, before anybody hears of it.
    fn record(&self, context: &mut Context<'_, Self>) {
        context.disk().write("lock", &self.ledger);
        context.disk().sync();
    }

    fn acquire(&mut self, from: NodeId, attempt: u32, context: &mut Context<'_, Self>) -> Option<Token> {
        let now_ms = Self::now_ms(context);
        let again = self.ledger.holder == Some((from, attempt));
        if self.ledger.holder.is_some() && now_ms < self.over_ms && !again {
            return None;
        }
        if !again || now_ms >= self.over_ms {
            self.ledger = Ledger { last: self.ledger.last + 1, holder: Some((from, attempt)) };
            self.record(context);
        }
        self.over_ms = now_ms + context.config().lease_ms;
        Some(Token(self.ledger.last))
    }

    fn is_held_by(&self, from: NodeId, token: Token) -> bool {
        self.ledger.holder.is_some_and(|(holder, _)| holder == from) && token == Token(self.ledger.last)
    }
}

// learner: end
impl Process for LockServer {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | // Stage 6: after a restart, somebody may have the lock already.
        // learner: | LockServer {}
        let ledger = context.disk().read("lock").unwrap_or_default();
        // It is not known how much of the holder's lease is left. A whole lease is enough.
        let over_ms = Self::now_ms(context) + context.config().lease_ms;
        LockServer { ledger, over_ms, released: BTreeMap::new() }
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, message, &context);
        // learner: | todo!("stage 2: grant the lock, or take it back; stage 3: renew a lease")
        match message {
            Message::Acquire { attempt, .. } if self.released.get(&from) == Some(&attempt) => {}
            Message::Acquire { attempt, sent_ms } => {
                if let Some(token) = self.acquire(from, attempt, context) {
                    context.send(from, Message::Granted { attempt, sent_ms, token });
                }
            }
            Message::Renew { token, sent_ms } if self.is_held_by(from, token) => {
                self.over_ms = Self::now_ms(context) + context.config().lease_ms;
                context.send(from, Message::Renewed { token, sent_ms });
            }
            Message::Release { token } if self.is_held_by(from, token) => {
                self.released.extend(self.ledger.holder.take());
                self.record(context);
            }
            _ => {}
        }
        // learner: end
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
    // learner: begin
    // learner: | // Stage 2: what does a client know about the lock? Stage 5: which write is open?
    lock: Lock,
    /// A write that was requested and is not answered yet.
    open: Option<u64>,
    // learner: end
}

// learner: begin
/// What a client knows about the lock.
#[derive(Clone, Copy, Debug, Hash)]
enum Lock {
    NotWanted,
    Wanted {
        attempt: u32,
    },
    /// The client holds the lock until a time on its own clock.
    Held {
        attempt: u32,
        token: Token,
        until_ms: u64,
    },
}

/// How long to wait for an answer before a retry.
const RETRY_MS: u64 = 100;

// learner: end
/// The client's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ClientTimer {
    // learner: begin
    // learner: | // From stage 2 on. A timer is identified by its value: setting the same timer again moves it.
    AskAgain,
    Renew,
    LeaseOver,
    WriteAgain,
    // learner: end
}

// learner: begin
/// How long after sending a message a client may rely on the lease that the message gets, on its own clock.
///
/// The service's lease begins later, when the message arrives. But its clock may be fast and the client's slow, so a
/// whole lease for the service may be shorter for the client.
fn safe_ms(config: &Config) -> u64 {
    config.lease_ms * (1_000_000 - config.drift_ppm) / (1_000_000 + config.drift_ppm)
}

impl LockClient {
    fn acquire(&mut self, attempt: u32, context: &mut Context<'_, Self>) {
        let (service, sent_ms) = (context.config().service, context.elapsed_ms());
        context.send(service, Message::Acquire { attempt, sent_ms });
        context.set_timer(ClientTimer::AskAgain, RETRY_MS);
    }

    /// Records a lease that was granted for a message sent at `sent_ms`.
    fn holds(&mut self, attempt: u32, token: Token, sent_ms: u64, context: &mut Context<'_, Self>) {
        let config = *context.config();
        let now_ms = context.elapsed_ms();
        let before_ms = self.holds_until_ms().unwrap_or(0);
        let until_ms = before_ms.max(sent_ms + safe_ms(&config));
        if until_ms <= now_ms {
            return;
        }
        if matches!(self.lock, Lock::Wanted { .. }) {
            // A grant for an old copy of the request may end before its first renewal. The next retry gets a fresh one.
            if until_ms < now_ms + config.lease_ms / 2 {
                return;
            }
            context.cancel_timer(&ClientTimer::AskAgain);
            context.set_timer(ClientTimer::Renew, config.lease_ms / 4);
            context.output(Answer::Acquired(token));
        }
        self.lock = Lock::Held { attempt, token, until_ms };
        context.set_timer(ClientTimer::LeaseOver, until_ms - now_ms);
    }

    fn token(&self) -> Option<Token> {
        match self.lock {
            Lock::Held { token, .. } => Some(token),
            _ => None,
        }
    }

    /// Gives up the lock if the lease is over. Every handler calls this first, because after a pause the timer may fire
    /// last.
    fn check_lease(&mut self, context: &mut Context<'_, Self>) {
        if self.holds_until_ms().is_some_and(|until_ms| context.elapsed_ms() >= until_ms) {
            self.let_go(context);
            context.output(Answer::Lost);
        }
    }

    fn let_go(&mut self, context: &mut Context<'_, Self>) {
        self.lock = Lock::NotWanted;
        for timer in [ClientTimer::Renew, ClientTimer::LeaseOver, ClientTimer::WriteAgain] {
            context.cancel_timer(&timer);
        }
        if let Some(value) = self.open.take() {
            context.output(Answer::Failed(value));
        }
    }

    fn write(&mut self, context: &mut Context<'_, Self>) {
        if let (Some(token), Some(value)) = (self.token(), self.open) {
            let storage = context.config().storage;
            context.send(storage, Message::Write { token, value });
            context.set_timer(ClientTimer::WriteAgain, RETRY_MS);
        }
    }

    fn outcome(&mut self, value: u64, taken: bool, context: &mut Context<'_, Self>) {
        if self.open.take_if(|open| *open == value).is_some() {
            context.cancel_timer(&ClientTimer::WriteAgain);
            context.output(if taken { Answer::Written(value) } else { Answer::Failed(value) });
        }
    }
}

// learner: end
impl Process for LockClient {
    type Message = Message;
    type Timer = ClientTimer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | // A client begins without the lock and does not want it, also after a crash.
        // learner: | LockClient {}
        let _ = context;
        LockClient { lock: Lock::NotWanted, open: None }
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, message, &context);
        // learner: | todo!("stage 2: does this answer the latest request? stage 4: from when does the lease count?")
        self.check_lease(context);
        match (message, self.lock) {
            (Message::Granted { attempt, sent_ms, token }, Lock::Wanted { attempt: wanted }) if attempt == wanted => {
                self.holds(attempt, token, sent_ms, context);
            }
            (Message::Granted { attempt, .. }, Lock::Held { attempt: held, .. }) if attempt == held => {}
            // The lock was granted to a client that no longer wants it.
            (Message::Granted { token, .. }, _) => context.send(from, Message::Release { token }),
            (Message::Renewed { token, sent_ms }, Lock::Held { attempt, token: held, .. }) if token == held => {
                self.holds(attempt, token, sent_ms, context);
            }
            (Message::Wrote { value, taken }, _) => self.outcome(value, taken, context),
            _ => {}
        }
        // learner: end
    }

    fn on_timer(&mut self, timer: ClientTimer, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (timer, &context);
        // learner: | todo!("stage 2: ask again; stage 3: renew the lease; stage 4: is it over?")
        self.check_lease(context);
        match (timer, self.lock) {
            (ClientTimer::AskAgain, Lock::Wanted { attempt }) => self.acquire(attempt, context),
            (ClientTimer::Renew, Lock::Held { token, .. }) => {
                let (service, sent_ms) = (context.config().service, context.elapsed_ms());
                context.send(service, Message::Renew { token, sent_ms });
                let lease_ms = context.config().lease_ms;
                context.set_timer(ClientTimer::Renew, lease_ms / 4);
            }
            (ClientTimer::WriteAgain, _) => self.write(context),
            _ => {}
        }
        // learner: end
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match request {
        // learner: |     Request::Acquire => todo!("stage 2: ask the service, and retry until it answers"),
        // learner: |     Request::Write(_value) => todo!("stage 5: is the lock still held, by this node's clock?"),
        // learner: |     Request::Release => todo!("stage 2: tell the service which acquisition is over"),
        // learner: | }
        self.check_lease(context);
        match request {
            Request::Acquire => {
                let attempt = context.random().random();
                self.lock = Lock::Wanted { attempt };
                self.acquire(attempt, context);
            }
            Request::Write(value) if self.token().is_some() => {
                self.open = Some(value);
                self.write(context);
            }
            Request::Write(value) => context.output(Answer::Failed(value)),
            Request::Release => {
                if let Some(token) = self.token() {
                    let service = context.config().service;
                    context.send(service, Message::Release { token });
                    self.let_go(context);
                }
            }
        }
        // learner: end
    }
}

impl Client for LockClient {
    fn holds_until_ms(&self) -> Option<u64> {
        // learner: begin
        // learner: | todo!("stage 2: does this client hold the lock? stage 4: until when, on the clock of this boot?")
        match self.lock {
            Lock::Held { until_ms, .. } => Some(until_ms),
            _ => None,
        }
        // learner: end
    }
}

/// Keeps one value behind the fence.
#[derive(Clone, Debug, Hash)]
pub struct Vault {
    // learner: begin
    // learner: | // Stage 1: what must the storage remember to recognise an earlier holder?
    kept: Option<Write>,
    // learner: end
}

// learner: begin
impl Vault {
    fn take(&mut self, write: Write, context: &mut Context<'_, Self>) -> bool {
        let behind =
            |kept: &Write| write.token < kept.token || (write.token == kept.token && write.holder != kept.holder);
        if self.kept.as_ref().is_some_and(behind) {
            return false;
        }
        self.kept = Some(write);
        context.disk().write("kept", &self.kept);
        context.disk().sync();
        true
    }
}

// learner: end
impl Process for Vault {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Write;
    type Output = Verdict;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: what was taken before the crash, if anything?")
        Vault { kept: context.disk().read("kept").flatten() }
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, message, &context);
        // learner: | todo!("stage 5: take the write or refuse it, and tell the client")
        if let Message::Write { token, value } = message {
            let taken = self.take(Write { holder: from, token, value }, context);
            context.send(from, Message::Wrote { value, taken });
        }
        // learner: end
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}

    fn on_input(&mut self, write: Write, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (write, &context);
        // learner: | todo!("stage 1: take the write or refuse it, and answer")
        let taken = self.take(write, context);
        context.output(if taken { Verdict::Taken(write.value) } else { Verdict::Refused(write.value) });
        // learner: end
    }
}

impl Storage for Vault {
    fn value(&self) -> Option<u64> {
        // learner: begin
        // learner: | todo!("stage 1: the value that was taken last")
        self.kept.map(|kept| kept.value)
        // learner: end
    }
}
