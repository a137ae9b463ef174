//! What a world's callers do within one instant, with the same outcome wherever the learner's code runs.

use std::future::{Future, poll_fn};
use std::pin::{Pin, pin};
use std::task::Poll;
use std::time::Duration;

use tokio::time::error::Elapsed;

use super::bridge::{self, settled};
use super::clock;
use super::wire::Start;
use crate::async_run::reads;

/// Like [`tokio::time::timeout`]. Work that finishes at the last instant is in time, even if it runs in another
/// process.
pub async fn timeout<F: Future>(time: Duration, work: F) -> Result<F::Output, Elapsed> {
    let mut work = pin!(work);
    let timed = clock::with_recorded_deadline(clock::deadline(time), tokio::time::timeout(time, work.as_mut())).await;
    let Err(elapsed) = timed else { return timed };
    if reads::are_waiting()
        && let Some(done) = before(reads::answered(), work.as_mut()).await
    {
        return Ok(done);
    }
    if !settled().await {
        return Err(elapsed);
    }
    poll(work).await.ok_or(elapsed)
}

/// Polls a call of one of the learner's methods once, and drops it. Returns its result if it was ready.
pub async fn poll_once<F: Future>(call: F) -> Option<F::Output> {
    let mut call = pin!(call);
    let next = bridge::current().map(|bridge| (bridge.next_call(), bridge));
    let polled = poll(call.as_mut()).await;
    let is_remote = next.is_some_and(|(number, bridge)| bridge.start(number, Start::Once));
    if is_remote { before(settled(), call).await } else { polled }
}

/// Announces a call of one of the learner's methods that will follow the next call, with no other task running between
/// the two. The caller makes that next call at once, and awaits the returned future as soon as it has returned.
pub async fn after_next<F: Future + Unpin>(mut call: F) -> F {
    if let Some(bridge) = bridge::current() {
        let number = bridge.next_call();
        poll(Pin::new(&mut call)).await;
        assert!(bridge.start(number, Start::AfterNext), "the future is a call of the learner's code");
    }
    call
}

async fn poll<F: Future>(mut work: Pin<&mut F>) -> Option<F::Output> {
    match poll_fn(|context| Poll::Ready(work.as_mut().poll(context))).await {
        Poll::Ready(done) => Some(done),
        Poll::Pending => None,
    }
}

/// The result of `work`, unless `end` comes first.
async fn before<F: Future>(end: impl Future, work: Pin<&mut F>) -> Option<F::Output> {
    tokio::select! {
        biased;
        done = work => Some(done),
        _ = end => None,
    }
}
