//! Delays each read from a mock, such as that of the next bytes of a stream, until all tasks are idle. That takes no
//! virtual time.
//!
//! Code in the sandbox of `cargo xtask grade` can't be answered sooner, because its process reports its calls only
//! then. If code in this process were answered at once, a design that polls a read and drops it would pass `check` and
//! fail `grade`.

use std::cell::RefCell;

use tokio::sync::oneshot::{self, Sender};

type Waiters = RefCell<Vec<Sender<()>>>;

thread_local! {
    /// The reads of this thread's run that wait for their turn.
    static READS: Waiters = const { RefCell::new(Vec::new()) };
    /// The tasks that wait until there are no such reads.
    static AFTER: Waiters = const { RefCell::new(Vec::new()) };
}

/// Waits until all tasks wait.
pub(crate) async fn turn() {
    let _ = READS.with(join).await;
}

/// Whether a read waits for its turn.
pub(crate) fn are_waiting() -> bool {
    READS.with_borrow(|reads| reads.iter().any(|read| !read.is_closed()))
}

/// Waits until all reads of this instant have had their turn, also those that follow from the answers.
pub(crate) async fn answered() {
    let _ = AFTER.with(join).await;
}

/// Called when all tasks wait. Returns whether it has woken one.
pub(crate) fn idle() -> bool {
    READS.with(wake) || AFTER.with(wake)
}

fn join(waiters: &Waiters) -> oneshot::Receiver<()> {
    let (sender, receiver) = oneshot::channel();
    waiters.borrow_mut().push(sender);
    receiver
}

fn wake(waiters: &Waiters) -> bool {
    waiters.take().into_iter().filter_map(|waiter| waiter.send(()).ok()).count() > 0
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use sim::{Seed, Trace};
    use tokio::task::yield_now;

    use crate::async_run::{AsyncRun, play, poll_once, timeout};

    fn result_of<S, F: Future<Output = S>>(script: impl FnOnce(AsyncRun) -> F) -> S {
        play(Seed::new(1), 1_000, Trace::default(), script).into_seen().unwrap()
    }

    #[test]
    fn a_read_is_pending_however_often_its_caller_yields() {
        let is_answered = result_of(|run| async move {
            tokio::select! {
                biased;
                () = run.enter_read() => true,
                () = async { for _ in 0..100 { yield_now().await } } => false,
            }
        });
        assert!(!is_answered);
    }

    #[test]
    fn a_story_says_once_that_reads_are_never_waited_for() {
        let notes = |waits: bool| {
            let played = play(Seed::new(1), 1_000, Trace::default(), |run| async move {
                for at_ms in 0..20 {
                    run.until_ms(at_ms).await;
                    poll_once(run.enter_read()).await;
                    if waits {
                        run.enter_read().await;
                    }
                }
            });
            played.judge(|_, _| Ok(())).trace.len()
        };
        assert_eq!((notes(false), notes(true)), (1, 0));
    }

    async fn reads_at_5_ms(run: AsyncRun) -> u64 {
        run.until_ms(5).await;
        for _ in 0..100 {
            run.enter_read().await;
        }
        run.now_ms()
    }

    #[test]
    fn reads_take_no_time() {
        assert_eq!(result_of(reads_at_5_ms), 5);
        assert_eq!(result_of(|run| async { tokio::spawn(reads_at_5_ms(run)).await.unwrap() }), 5);
    }

    #[test]
    fn reads_at_the_last_instant_are_in_time() {
        let within = |ms| result_of(|run| timeout(Duration::from_millis(ms), reads_at_5_ms(run))).ok();
        assert_eq!((within(4), within(5)), (None, Some(5)));
    }
}
