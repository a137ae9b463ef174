//! Sleeps whose deadlines are recorded, so that the grading process (the judge) can share virtual time with the process
//! that runs the learner's code (the worker).
//!
//! A worker may let its time run until something happens at the judge's end, and tokio doesn't tell when its next timer
//! is due. So all timed waits in a world go through this module, which records their deadlines. If the learner's code
//! is in the same process, nobody needs the deadlines, and none are recorded.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::future::Future;
use std::time::Duration;

use tokio::time::Instant;

/// How many waits end at which millisecond of the run.
struct Deadlines {
    origin: Instant,
    pending: BTreeMap<u64, u32>,
}

thread_local! {
    static DEADLINES: RefCell<Option<Deadlines>> = const { RefCell::new(None) };
}

fn with<T>(work: impl FnOnce(&mut Deadlines) -> T) -> Option<T> {
    DEADLINES.with_borrow_mut(|deadlines| deadlines.as_mut().map(work))
}

/// Records the deadlines of waits that begin on this thread, until it is dropped.
pub struct DeadlineRecording(());

impl DeadlineRecording {
    /// Time counts from `origin`.
    pub fn open(origin: Instant) -> Self {
        DEADLINES.set(Some(Deadlines { origin, pending: BTreeMap::new() }));
        DeadlineRecording(())
    }
}

impl Drop for DeadlineRecording {
    fn drop(&mut self) {
        DEADLINES.set(None);
    }
}

/// The earliest deadline after that millisecond.
pub fn next_after(now_ms: u64) -> Option<u64> {
    with(|deadlines| deadlines.pending.range(now_ms + 1..).next().map(|(at_ms, _)| *at_ms)).flatten()
}

/// A recorded deadline.
struct Pending(u64);

impl Pending {
    fn until(deadline: Instant) -> Option<Self> {
        with(|deadlines| {
            // As in tokio, a wait takes whole milliseconds.
            let at_us = deadline.saturating_duration_since(deadlines.origin).as_micros();
            let at_ms = u64::try_from(at_us.div_ceil(1000)).unwrap_or(u64::MAX);
            *deadlines.pending.entry(at_ms).or_default() += 1;
            Pending(at_ms)
        })
    }
}

impl Drop for Pending {
    fn drop(&mut self) {
        with(|deadlines| {
            let count = deadlines.pending.get_mut(&self.0)?;
            *count -= 1;
            if *count == 0 { deadlines.pending.remove(&self.0) } else { None }
        });
    }
}

pub(crate) async fn with_recorded_deadline<F: Future>(deadline: Option<Instant>, wait: F) -> F::Output {
    let _pending = deadline.and_then(Pending::until);
    wait.await
}

/// Like [`tokio::time::sleep`].
pub fn sleep(time: Duration) -> impl Future<Output = ()> {
    with_recorded_deadline(deadline(time), tokio::time::sleep(time))
}

/// Like [`tokio::time::sleep_until`].
pub fn sleep_until(deadline: Instant) -> impl Future<Output = ()> {
    with_recorded_deadline(Some(deadline), tokio::time::sleep_until(deadline))
}

/// Sleeps for `time`. The consequences reach the code under test no sooner than `heard` from now. So a judge of code in
/// another process need not stop at the end of the sleep.
pub fn sleep_unheard(time: Duration, heard: Duration) -> impl Future<Output = ()> {
    with_recorded_deadline(deadline(heard), tokio::time::sleep(time))
}

/// Sleeps until `deadline`. The consequences reach the code under test no sooner than `heard`, or never.
pub fn sleep_until_unheard(deadline: Instant, heard: Option<Instant>) -> impl Future<Output = ()> {
    with_recorded_deadline(heard, tokio::time::sleep_until(deadline))
}

/// The deadline after `time`; `None` if deadlines are not recorded, or if it will never be reached.
pub(crate) fn deadline(time: Duration) -> Option<Instant> {
    with(|_| Instant::now().checked_add(time)).flatten()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::pin::pin;
    use std::task::{Context, Waker};

    fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    #[test]
    fn a_wait_is_known_from_its_first_poll_until_it_is_dropped() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
        let _entered = runtime.enter();
        let _recording = DeadlineRecording::open(Instant::now());
        let mut context = Context::from_waker(Waker::noop());
        let begin = |wait: std::pin::Pin<&mut dyn Future<Output = ()>>, context: &mut Context<'_>| {
            assert!(wait.poll(context).is_pending());
        };
        assert_eq!(next_after(0), None);
        let mut long = Box::pin(sleep(ms(30)));
        assert_eq!(next_after(0), None, "nobody waits yet");
        begin(long.as_mut(), &mut context);
        let mut short = pin!(sleep(Duration::from_micros(4_001)));
        begin(short.as_mut(), &mut context);
        assert_eq!(next_after(0), Some(5), "tokio rounds up");
        assert_eq!(next_after(5), Some(30));
        drop(long);
        assert_eq!(next_after(5), None);
    }
}
