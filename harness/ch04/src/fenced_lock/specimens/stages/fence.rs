//! A lock that stops its holder.
//!
//! Contract: `harness/ch04/src/fenced_lock/contract.rs`. Lesson: `cargo xtask lesson fenced_lock`.
//!
//! Up to stage 1: the storage refuses the writes of earlier holders, also after a crash. There is no lock yet.

use std::convert::Infallible;

use ch04::fenced_lock::{Answer, Client, Config, LockService, Request, Storage, Verdict, Write};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use ch04::fenced_lock::Token;
#[allow(unused_imports)]
use rand::RngExt as _;

/// What the nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stages 2 to 4: between a client and the service. Stage 5: between a client and the storage.
}

/// Grants the lock.
#[derive(Clone, Debug, Hash)]
pub struct LockServer {
    // Stage 2: who has the lock? Stage 3: until when? Stage 6: what must be on the disk?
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
        LockServer {}
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, message, &context);
        todo!("stage 2: grant the lock, or take it back; stage 3: renew a lease")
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
    // Stage 2: what does a client know about the lock? Stage 5: which write is open?
}

/// The client's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ClientTimer {
    // From stage 2 on. A timer is identified by its value: setting the same timer again moves it.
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
        LockClient {}
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, message, &context);
        todo!("stage 2: does this answer the latest request? stage 4: from when does the lease count?")
    }

    fn on_timer(&mut self, timer: ClientTimer, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        todo!("stage 2: ask again; stage 3: renew the lease; stage 4: is it over?")
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _ = context;
        match request {
            Request::Acquire => todo!("stage 2: ask the service, and retry until it answers"),
            Request::Write(_value) => todo!("stage 5: is the lock still held, by this node's clock?"),
            Request::Release => todo!("stage 2: tell the service which acquisition is over"),
        }
    }
}

impl Client for LockClient {
    fn holds_until_ms(&self) -> Option<u64> {
        // Stage 2: does this client hold the lock? Stage 4: until when, on the clock of this boot?
        None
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
        let _ = (from, message, &context);
        todo!("stage 5: take the write or refuse it, and tell the client")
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
