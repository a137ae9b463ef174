//! The heartbeat of an async run. Code that only waits for its own timers calls no mock, and is alive all the same.

use std::cell::Cell;

use sim::heartbeat;
use tokio::time::Instant;

#[derive(Clone, Copy)]
struct Pulse {
    origin: Instant,
    /// The virtual time at which all tasks last waited.
    last: Instant,
    wake_ups: u64,
}

thread_local! {
    static PULSE: Cell<Option<Pulse>> = const { Cell::new(None) };
}

/// A run begins on this thread.
pub(super) fn begin(origin: Instant) {
    PULSE.set(Some(Pulse { origin, last: origin, wake_ups: 0 }));
    heartbeat::begin_run();
}

/// Called when all tasks wait. Beats if virtual time has passed since they last did.
pub(super) fn idle() {
    let now = Instant::now();
    let Some(pulse) = PULSE.get().filter(|pulse| pulse.last != now) else { return };
    PULSE.set(Some(Pulse { last: now, wake_ups: pulse.wake_ups + 1, ..pulse }));
    heartbeat::set_wake_ups(pulse.wake_ups + 1);
    heartbeat::beat_at_ms(u64::try_from((now - pulse.origin).as_millis()).unwrap_or(u64::MAX));
}
