//! The messages between the two ends.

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

/// What the judge wants of a worker.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Order {
    /// Make one more object from these bytes. It gets the next number, from zero. Answered with what its maker reports.
    Make { hello: Hello, from: Blob },
    /// These things have happened now, and nothing else will before `until_ms` is over. Answered with [`TurnResult`].
    Turn { now_ms: u64, until_ms: u64, news: Vec<News> },
    /// How much memory is held, once these objects are dropped. Answered with a number of bytes.
    Gauge { hello: Hello, dropped: Vec<u32>, gauge: Gauge },
}

/// What a worker needs to know of the run before anything else: the current time, and the seed of its runtime.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Hello {
    pub now_ms: u64,
    pub seed: u64,
}

/// See [`MemoryWatch`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) enum Gauge {
    /// Begin to measure. Answered with the bytes that are allocated.
    Begin,
    /// Answered with the peak beyond what was allocated at the beginning.
    Peak,
}

/// What happens at the judge's end.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum News {
    /// A method of an object is called. Calls are numbered from zero.
    Call { object: u32, what: Blob, start: Start },
    /// Nobody waits for this call any more.
    GivenUp { call: u64 },
    /// Nobody calls this object any more.
    Dropped { object: u32 },
    /// The result of this ask.
    Reply { ask: u64, what: Blob },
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

/// What happens at the worker's end.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Effect {
    /// An object calls one of its dependencies. Asks are numbered from zero.
    Ask { object: u32, what: Blob },
    /// The object no longer waits for this ask.
    GivenUp { ask: u64 },
    /// The result of a call.
    Result { call: u64, what: Blob },
}
