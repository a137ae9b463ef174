//! A lock that stops its holder.
//!
//! Contract: `harness/ch04/src/fenced_lock/contract.rs`. Lesson: `cargo xtask lesson fenced_lock`.
//!
//! Up to stage 5: a holder writes to the storage with its token. The service keeps nothing on its disk.

use std::collections::BTreeMap;
use std::convert::Infallible;

use ch04::fenced_lock::Token;
use ch04::fenced_lock::{Answer, Client, Config, LockService, Request, Storage, Verdict, Write};
use harness::{Context, NodeId, Process};
use rand::RngExt as _;
use serde::{Deserialize, Serialize};

/// What the nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// To the service: give me the lock. `attempt` is a random number, which stays the same in retries.
    /// `sent_ms` is when this message was sent, on the client's clock. The service copies it into its answer.
    Acquire { attempt: u32, sent_ms: u64 },
    /// To a client: the lock is yours.
    Granted { attempt: u32, token: Token, sent_ms: u64 },
    /// To the service: I don't need the lock any more.
    Release { token: Token },
    /// To the service: I need the lock for longer.
    Renew { token: Token, sent_ms: u64 },
    /// To a client: you have the lock for another lease.
    Renewed { token: Token, sent_ms: u64 },
    /// To the storage: write this value.
    Write { token: Token, value: u64 },
    /// To a client: whether its value was taken.
    Wrote { value: u64, taken: bool },
}

/// Grants the lock.
#[derive(Clone, Debug, Default, Hash)]
pub struct LockServer {
    /// The last token that was granted.
    last: u64,
    /// The holder, and the attempt in which it acquired the lock. `None` after a release.
    holder: Option<(NodeId, u32)>,
    /// The attempt that each client released last. A late retry of that attempt must not get the lock again.
    released: BTreeMap<NodeId, u32>,
    /// When the lease is over, on the monotonic clock.
    over_ms: u64,
    // Stage 6: what must be on the disk?
}

impl Process for LockServer {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        // Stage 6: after a restart, somebody may have the lock already.
        LockServer::default()
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let now_ms = context.elapsed_ms();
        match message {
            Message::Acquire { attempt, sent_ms } if self.released.get(&from) != Some(&attempt) => {
                // When the lease is over, even a retry of the old holder is a new request, and gets a new token.
                if self.holder.is_none() || now_ms >= self.over_ms {
                    self.last += 1;
                    self.holder = Some((from, attempt));
                }
                // A retry of the holder gets the same token again. Other clients get no answer, and will ask again.
                if self.holder == Some((from, attempt)) {
                    self.over_ms = now_ms + context.config().lease_ms;
                    context.send(from, Message::Granted { attempt, token: Token(self.last), sent_ms });
                }
            }
            Message::Renew { token, sent_ms } if self.holder.is_some() && token == Token(self.last) => {
                self.over_ms = now_ms + context.config().lease_ms;
                context.send(from, Message::Renewed { token, sent_ms });
            }
            // Only a release with the current token frees the lock. It moves the holder's attempt into `released`.
            Message::Release { token } if token == Token(self.last) => self.released.extend(self.holder.take()),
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
#[derive(Clone, Debug, Default, Hash)]
pub struct LockClient {
    /// The current attempt, while the client wants the lock or holds it.
    attempt: Option<u32>,
    /// The token, while the client holds the lock.
    token: Option<Token>,
    /// Until when the client may rely on its lease, on its own monotonic clock.
    until_ms: u64,
    /// A write that was requested and is not answered yet.
    open: Option<u64>,
}

/// How long to wait for an answer before a retry.
const RETRY_MS: u64 = 100;

/// The client's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ClientTimer {
    /// The lock has not been granted yet.
    AskAgain,
    /// A quarter of a lease has passed.
    Renew,
    /// The client may no longer rely on its lease.
    LeaseOver,
    /// The storage has not answered yet.
    WriteAgain,
}

/// How long after sending a message a client may rely on the lease that the message gets, on its own clock.
/// That is less than a whole lease, because the service's clock may be fast and the client's slow.
fn safe_ms(config: &Config) -> u64 {
    config.lease_ms * (1_000_000 - config.drift_ppm) / (1_000_000 + config.drift_ppm)
}

impl LockClient {
    /// Asks for the lock, if the client still waits for it, and sets the timer for the next retry.
    fn acquire(&self, context: &mut Context<'_, Self>) {
        if let (Some(attempt), None) = (self.attempt, self.token) {
            context.send(context.config().service, Message::Acquire { attempt, sent_ms: context.elapsed_ms() });
            context.set_timer(ClientTimer::AskAgain, RETRY_MS);
        }
    }

    /// Records a lease. It counts from when the request was sent, because the answer may have been delayed.
    fn extend_lease(&mut self, sent_ms: u64, context: &mut Context<'_, Self>) {
        // Answers overtake each other, and an old one must not shorten the lease.
        self.until_ms = self.until_ms.max(sent_ms + safe_ms(context.config()));
        context.set_timer(ClientTimer::LeaseOver, self.until_ms.saturating_sub(context.elapsed_ms()));
    }

    /// Gives up the lock if the lease is over. Every handler calls this first, because after a pause the timer may fire
    /// last.
    fn check_lease(&mut self, context: &mut Context<'_, Self>) {
        if self.token.is_some() && context.elapsed_ms() >= self.until_ms {
            // The open write ends with the lease. With a later token, the storage would take it for a new write.
            if let Some(value) = self.open.take() {
                context.output(Answer::Failed(value));
            }
            *self = LockClient::default();
            context.output(Answer::Lost);
        }
    }

    /// Sends the open write, if there is one, and sets the timer for the next retry.
    fn write(&self, context: &mut Context<'_, Self>) {
        if let (Some(token), Some(value)) = (self.token, self.open) {
            context.send(context.config().storage, Message::Write { token, value });
            context.set_timer(ClientTimer::WriteAgain, RETRY_MS);
        }
    }
}

impl Process for LockClient {
    type Message = Message;
    type Timer = ClientTimer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        // A client begins without the lock and does not want it, also after a crash.
        LockClient::default()
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        self.check_lease(context);
        match message {
            // This grant is for an attempt that has ended, so give the lock back.
            Message::Granted { attempt, token, .. } if self.attempt != Some(attempt) => {
                context.send(from, Message::Release { token });
            }
            Message::Granted { token, sent_ms, .. } if self.token.is_none() => {
                self.extend_lease(sent_ms, context);
                // If the lease of this grant is over already, ignore the grant and keep asking.
                if context.elapsed_ms() >= self.until_ms {
                    return;
                }
                self.token = Some(token);
                context.set_timer(ClientTimer::Renew, context.config().lease_ms / 4);
                context.output(Answer::Acquired(token));
            }
            Message::Renewed { token, sent_ms } if self.token == Some(token) => self.extend_lease(sent_ms, context),
            // An answer may come twice, or be about an earlier write.
            Message::Wrote { value, taken } if self.open == Some(value) => {
                self.open = None;
                context.output(if taken { Answer::Written(value) } else { Answer::Failed(value) });
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: ClientTimer, context: &mut Context<'_, Self>) {
        self.check_lease(context);
        match timer {
            ClientTimer::AskAgain => self.acquire(context),
            ClientTimer::Renew => {
                if let Some(token) = self.token {
                    context.send(context.config().service, Message::Renew { token, sent_ms: context.elapsed_ms() });
                    context.set_timer(ClientTimer::Renew, context.config().lease_ms / 4);
                }
            }
            // This timer only makes sure that `check_lease` runs in time.
            ClientTimer::LeaseOver => {}
            ClientTimer::WriteAgain => self.write(context),
        }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        self.check_lease(context);
        match request {
            Request::Acquire => {
                self.attempt = Some(context.random().random());
                self.acquire(context);
            }
            Request::Write(value) if self.token.is_none() => context.output(Answer::Failed(value)),
            Request::Write(value) => {
                self.open = Some(value);
                self.write(context);
            }
            Request::Release => {
                if let Some(token) = self.token {
                    context.send(context.config().service, Message::Release { token });
                }
                *self = LockClient::default();
            }
        }
    }
}

impl Client for LockClient {
    fn holds_until_ms(&self) -> Option<u64> {
        self.token.map(|_| self.until_ms)
    }
}

/// Keeps one value behind the fence.
#[derive(Clone, Debug, Hash)]
pub struct Vault {
    /// The write that was taken last. Its token is the greatest so far.
    kept: Option<Write>,
}

impl Vault {
    /// The fence: takes a write unless it is from an earlier holder, and says whether it was taken.
    fn take(&mut self, write: Write, context: &mut Context<'_, Self>) -> bool {
        // A holder may write often with one token, but no other client may use that token.
        let is_behind =
            |kept: Write| write.token < kept.token || (write.token == kept.token && write.holder != kept.holder);
        if self.kept.is_some_and(is_behind) {
            return false;
        }
        self.kept = Some(write);
        // Sync before the answer. A storage that forgot its token in a crash would take the writes of old holders.
        context.disk().write("kept", &write);
        context.disk().sync();
        true
    }
}

impl Process for Vault {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Write;
    type Output = Verdict;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Vault { kept: context.disk().read("kept") }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        if let Message::Write { token, value } = message {
            let taken = self.take(Write { holder: from, token, value }, context);
            context.send(from, Message::Wrote { value, taken });
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}

    fn on_input(&mut self, write: Write, context: &mut Context<'_, Self>) {
        let taken = self.take(write, context);
        context.output(if taken { Verdict::Taken(write.value) } else { Verdict::Refused(write.value) });
    }
}

impl Storage for Vault {
    fn value(&self) -> Option<u64> {
        self.kept.map(|kept| kept.value)
    }
}
