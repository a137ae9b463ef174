//! The messages between the two processes of the remote runtime.
//!
//! The terms *call*, *request* and *turn* are defined in `remote_runtime/mod.rs`.

use std::future::Future;
use std::pin::Pin;

use serde::{Deserialize, Serialize};
use sim::codec::{self, Blob};

/// A call in progress, which yields its result as bytes.
pub type Running = Pin<Box<dyn Future<Output = Vec<u8>> + Send>>;

/// Wraps a call from one side, so that the other side can run it.
pub fn running<R: Serialize>(call: impl Future<Output = R> + Send + 'static) -> Running {
    Box::pin(async move { codec::save(&call.await) })
}

/// A command from the judge to a worker.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Command {
    /// Make one more object from these bytes. It gets the next number, from zero. Answered with what its maker reports.
    Make { run_info: RunInfo, from: Blob },
    /// These things have happened now, and nothing else will before `until_ms` is over. Answered with [`TurnResult`].
    Turn { now_ms: u64, until_ms: u64, updates: Vec<Update> },
    /// How much memory is held, once these objects are dropped. Answered with a number of bytes.
    MemoryQuery { run_info: RunInfo, dropped: Vec<u32>, query: MemoryQuery },
}

/// The data with which a worker starts: the current time, and the seed of its runtime.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct RunInfo {
    pub now_ms: u64,
    pub seed: u64,
}

/// A step of a [`MemoryWatch`](super::MemoryWatch).
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) enum MemoryQuery {
    /// Begin to measure. Answered with the bytes that are allocated.
    Begin,
    /// Answered with the peak beyond what was allocated at the beginning.
    Peak,
}

/// An event at the judge, which the worker learns of in its next turn.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Update {
    /// A method of an object is called. Calls are numbered from zero.
    Call { object: u32, payload: Blob, start: Start },
    /// Nobody waits for this call any more.
    Cancelled { call: u64 },
    /// Nobody calls this object any more.
    Dropped { object: u32 },
    /// The result of this request.
    Reply { request_id: u64, payload: Blob },
}

/// How the worker starts a call. The judge can act only between turns, so it says in advance what a caller does while
/// other tasks are still ready to run.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) enum Start {
    /// In a task of its own.
    Task,
    /// It is polled once, and dropped without a result if it is pending.
    Once,
    /// In the task of the next call, as soon as that has returned.
    AfterNext,
}

/// The worker's effects in one turn. They all happen at the instant up to which its time has run.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct TurnResult {
    pub now_ms: u64,
    pub effects: Vec<Effect>,
}

/// An event at the worker, which ends its turn.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Effect {
    /// An object calls one of its dependencies. Requests are numbered from zero.
    Request { object: u32, payload: Blob },
    /// The object no longer waits for this request.
    Cancelled { request_id: u64 },
    /// The result of a call.
    Result { call: u64, payload: Blob },
}
