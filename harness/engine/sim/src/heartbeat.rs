//! Tells a thread that watches a long run whether the code under test still returns control, and whether its run gets on.
//!
//! This is the only thing that all worlds of a program share. No world reads it.
//!
//! A run advances with its virtual time, or with a step of which it has a limited number. Such a run never times out:
//! `check` shows how far it has come and why it may be slow, and gives up without a verdict only if the end is far away.
//! The time that the course spends on drawing a story does not count, neither for its check nor for the time that `grade`
//! gives an exercise.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU64};

static HAS_BEATEN: AtomicBool = AtomicBool::new(false);
static HAS_ADVANCED: AtomicBool = AtomicBool::new(false);
static IS_COMPUTING: AtomicBool = AtomicBool::new(false);
static NOW_MS: AtomicU64 = AtomicU64::new(0);
static WAKE_UPS: AtomicU64 = AtomicU64::new(0);
static TIMERS: AtomicU64 = AtomicU64::new(0);
static GOAL_MS: AtomicU64 = AtomicU64::new(0);

/// Notes that the code under test has returned control to its world.
#[inline]
pub fn beat() {
    HAS_BEATEN.store(true, Relaxed);
}

/// Notes a step of which a run has only a limited number. A run that advances never times out, because it is
/// certain to end.
#[inline]
pub fn advance() {
    beat();
    HAS_ADVANCED.store(true, Relaxed);
}

/// A [`beat`] at this virtual time. If the time differs from the last one, the run has [advanced](advance).
#[inline]
pub fn beat_at_ms(now_ms: u64) {
    if NOW_MS.load(Relaxed) == now_ms {
        return beat();
    }
    NOW_MS.store(now_ms, Relaxed);
    advance();
}

/// Notes at how many instants of the current run the tasks of async code have woken up.
pub fn set_wake_ups(count: u64) {
    WAKE_UPS.store(count, Relaxed);
}

/// Notes how many timers of nodes have fired in the current run.
#[inline]
pub fn set_timers(count: u64) {
    TIMERS.store(count, Relaxed);
}

/// Notes that the current run goes on at least until this virtual time.
pub fn lasts_until_ms(goal_ms: u64) {
    GOAL_MS.fetch_max(goal_ms, Relaxed);
}

/// Forgets what was noted about the previous run.
pub fn begin_run() {
    crate::running::end();
    [&WAKE_UPS, &TIMERS, &GOAL_MS].into_iter().for_each(|count| count.store(0, Relaxed));
}

/// Makes a call in which correct code may compute for long without returning control. It counts as beating throughout.
pub fn computing<T>(call: impl FnOnce() -> T) -> T {
    struct Computing;
    impl Drop for Computing {
        fn drop(&mut self) {
            IS_COMPUTING.store(false, Relaxed);
        }
    }
    advance();
    IS_COMPUTING.store(true, Relaxed);
    let _until_the_call_ends = Computing;
    call()
}

/// The virtual time of the last [beat](beat_at_ms) that had one.
pub fn now_ms() -> u64 {
    NOW_MS.load(Relaxed)
}

/// Whether there was a [`beat`] since the last call.
pub fn take() -> bool {
    HAS_BEATEN.swap(false, Relaxed) || IS_COMPUTING.load(Relaxed)
}

/// How far a run has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Position {
    /// Its virtual time; 0 in a world without time.
    pub now_ms: u64,
    /// See [`set_wake_ups`].
    pub wake_ups: u64,
    /// See [`set_timers`].
    pub timers: u64,
    /// See [`lasts_until_ms`]; 0 if nothing is known.
    pub goal_ms: u64,
}

/// The position of the run, if it has [advanced](advance) since the last call.
pub fn take_advance() -> Option<Position> {
    HAS_ADVANCED.swap(false, Relaxed).then(|| Position {
        now_ms: NOW_MS.load(Relaxed),
        wake_ups: WAKE_UPS.load(Relaxed),
        timers: TIMERS.load(Relaxed),
        goal_ms: GOAL_MS.load(Relaxed),
    })
}
