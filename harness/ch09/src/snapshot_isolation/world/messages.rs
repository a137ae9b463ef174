//! The RPCs between transaction coordinators and shards, and the node that wraps a learner's shard: it turns each
//! request into a call of [`SnapshotIsolation`], and sends back the result.

use std::convert::Infallible;
use std::fmt;

use check::objects::quoted_key;
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

use crate::snapshot_isolation::contract::{Lock, SnapshotIsolation, Status, Time};

/// A request to a shard. Its fields are the arguments of the method, in their order.
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Request {
    /// See [`SnapshotIsolation::read`].
    Read(String, Time),
    /// See [`SnapshotIsolation::lock`].
    Lock(String, String, Lock),
    /// See [`SnapshotIsolation::commit`].
    Commit(String, Time, Time),
    /// See [`SnapshotIsolation::abort`].
    Abort(String, Time),
    /// See [`SnapshotIsolation::status`].
    Status(String, Time, Time),
    /// See [`SnapshotIsolation::forget`].
    Forget(Time),
}

/// A shard's answer to a request.
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// The answer to a read.
    Value(String),
    /// The answer to a read that has to wait.
    Locked(Lock),
    /// The answer to a lock or a commit.
    Whether(bool),
    /// The answer to a status request.
    Status(Status),
    /// The answer to any other request.
    Done,
}

/// A request or an answer on the network, with the number of the request.
#[derive(Clone, Serialize, Deserialize)]
pub enum Message {
    /// A request to a shard.
    Ask(u32, Request),
    /// A late copy of an earlier request to a shard.
    Again(u32, Request),
    /// An answer from a shard.
    Answer(u32, Answer),
}

/// A request to a shard, and its answer.
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Call {
    /// The number of the call since the shard last booted, so that no two calls are equal.
    pub nth: u32,
    /// The request.
    pub request: Request,
    /// The answer.
    pub answer: Answer,
}

/// A shard as a simulated node, with its last call if calls are visible.
#[derive(Clone, Hash)]
pub struct Shard<S> {
    inner: S,
    last_call: Option<Call>,
}

impl<S> Shard<S> {
    /// The shard's last call.
    pub fn call(&self) -> Option<Call> {
        self.last_call.clone()
    }
}

impl<S: SnapshotIsolation> Process for Shard<S> {
    type Message = Message;
    type Timer = ();
    /// Whether the shard's calls are visible to the rules. In a search, they would make equal states look different.
    type Config = bool;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Shard { inner: S::boot(&mut context.disk()), last_call: None }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let (Message::Ask(number, request) | Message::Again(number, request)) = message else { return };
        let shows_calls = *context.config();
        let Shard { inner: shard, last_call } = self;
        let recorded = shows_calls.then(|| (last_call.as_ref().map_or(0, |call| call.nth) + 1, request.clone()));
        let disk = &mut context.disk();
        let answer = match request {
            Request::Read(key, at) => shard.read(&key, at).map_or_else(Answer::Locked, Answer::Value),
            Request::Lock(key, value, lock) => Answer::Whether(shard.lock(&key, value, lock, disk)),
            Request::Commit(key, start, at) => Answer::Whether(shard.commit(&key, start, at, disk)),
            Request::Status(key, start, now) => Answer::Status(shard.status(&key, start, now, disk)),
            Request::Abort(key, start) => {
                shard.abort(&key, start, disk);
                Answer::Done
            }
            Request::Forget(before) => {
                shard.forget(before, disk);
                Answer::Done
            }
        };
        *last_call = recorded.map(|(nth, request)| Call { nth, request, answer: answer.clone() });
        context.send(from, Message::Answer(number, answer));
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}

    fn on_input(&mut self, nothing: Infallible, _: &mut Context<'_, Self>) {
        match nothing {}
    }

    fn show_state_parts(&self, show: &mut dyn FnMut(&dyn std::any::Any)) {
        show(&self.inner);
    }
}

/// `read x at t7`.
impl fmt::Debug for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Read(key, at) => write!(out, "read {} as of {at}", quoted_key(key)),
            Request::Lock(key, value, lock) => {
                let [key, primary] = [key, &lock.primary].map(quoted_key);
                write!(out, "lock {key} for {}, which writes {value:?}; primary: {primary}", lock.start)
            }
            Request::Commit(key, start, at) => write!(out, "commit {start} at {}, as of {at}", quoted_key(key)),
            Request::Abort(key, start) => write!(out, "abort {start} at {}", quoted_key(key)),
            Request::Status(key, start, now) => write!(out, "status of {start} at {}? It is {now}", quoted_key(key)),
            Request::Forget(before) => write!(out, "forget what was before {before}"),
        }
    }
}

/// How the label of a [`Message::Again`] begins.
pub(super) const LATE_COPY_PREFIX: &str = "late copy: ";

impl fmt::Debug for Message {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Message::Ask(_, request) => request.fmt(out),
            Message::Again(_, request) => write!(out, "{LATE_COPY_PREFIX}{request:?}"),
            Message::Answer(_, answer) => answer.fmt(out),
        }
    }
}

impl fmt::Debug for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Value(value) => write!(out, "{value:?}"),
            Answer::Locked(lock) => write!(out, "locked by {}; primary: {}", lock.start, lock.primary),
            Answer::Whether(true) => out.write_str("yes"),
            Answer::Whether(false) => out.write_str("no"),
            Answer::Status(Status::Alive) => out.write_str("alive"),
            Answer::Status(Status::Committed(at)) => write!(out, "committed as of {at}"),
            Answer::Status(Status::Aborted) => out.write_str("aborted"),
            Answer::Done => out.write_str("done"),
        }
    }
}
