//! Ways for grading code to call the learner's async methods when the order within one virtual instant matters.
//!
//! The learner's code runs either in this process or in a worker. A call to a worker is only queued at first, and is
//! sent when all tasks of this process are idle. So its future is pending at its first poll, even if the method returns
//! at once. The functions here hide that difference, so that both places give the same verdict.

use std::future::{Future, poll_fn};
use std::pin::{Pin, pin};
use std::task::Poll;
use std::time::Duration;

use tokio::time::error::Elapsed;

use super::bridge::{self, wait_for_idle_workers};
use super::wire::Start;
use crate::virtual_time::clock;
use crate::virtual_time::reads;

/// Like [`tokio::time::timeout`]. Work that finishes at the last instant is in time, even if it runs in another
/// process.
pub async fn timeout<F: Future>(time: Duration, work: F) -> Result<F::Output, Elapsed> {
    let mut work = pin!(work);
    let with_timeout = tokio::time::timeout(time, work.as_mut());
    let elapsed = match clock::with_recorded_deadline(clock::deadline(time), with_timeout).await {
        Ok(output) => return Ok(output),
        Err(elapsed) => elapsed,
    };
    // The timer has fired, but its instant is not over. Mocks answer reads only when all tasks are idle, and such an
    // answer may still complete the work.
    if reads::are_waiting()
        && let Some(output) = run_until(reads::answered(), work.as_mut()).await
    {
        return Ok(output);
    }
    // A worker may not have run at this instant yet. Without one, nothing else can complete the work.
    let has_worker = wait_for_idle_workers().await;
    if !has_worker {
        return Err(elapsed);
    }
    // The worker has reported all its results of this instant, so one more poll decides.
    output_if_ready(work).await.ok_or(elapsed)
}

/// Polls a call of one of the learner's methods once, and then cancels it. Returns its result if it was ready.
pub async fn poll_once<F: Future>(call: F) -> Option<F::Output> {
    let mut call = pin!(call);
    let Some(bridge) = bridge::current() else { return output_if_ready(call).await };
    // The first poll only queues the call. The poll that counts is made by the worker.
    let call_id = bridge.next_call_id();
    let local_output = output_if_ready(call.as_mut()).await;
    let is_queued = bridge.set_start(call_id, Start::Once);
    if is_queued { run_until(wait_for_idle_workers(), call).await } else { local_output }
}

/// Prepares the second of two calls of the learner's methods that must run back to back, with no other task between
/// them.
///
/// ```text
/// let second = after_next(Box::pin(object.second())).await; // It does not run yet.
/// object.first().await;
/// second.await;
/// ```
///
/// Await nothing else between these lines. Within one process, that alone is enough. A worker has to know of the second
/// call in advance, or it would run its other tasks before it reports the result of the first.
pub async fn after_next<F: Future + Unpin>(mut call: F) -> F {
    if let Some(bridge) = bridge::current() {
        let call_id = bridge.next_call_id();
        // This poll queues the call for the worker.
        output_if_ready(Pin::new(&mut call)).await;
        let is_queued = bridge.set_start(call_id, Start::AfterNext);
        assert!(is_queued, "the future is a call of the learner's code");
    }
    call
}

/// Polls `work` once, without yielding to other tasks.
async fn output_if_ready<F: Future>(mut work: Pin<&mut F>) -> Option<F::Output> {
    match poll_fn(|context| Poll::Ready(work.as_mut().poll(context))).await {
        Poll::Ready(output) => Some(output),
        Poll::Pending => None,
    }
}

/// The output of `work`, or `None` if `end` completes first.
async fn run_until<F: Future>(end: impl Future, work: Pin<&mut F>) -> Option<F::Output> {
    tokio::select! {
        biased;
        output = work => Some(output),
        _ = end => None,
    }
}
