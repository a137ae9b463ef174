//! How much the process has allocated, and a bound on it.
//!
//! The allocator does the counting, because that works the same on every platform. A limit of the operating system
//! would have to be set before the process starts, and exists only on some platforms.

use std::cell::Cell;
use std::sync::Once;
use std::sync::atomic::{AtomicUsize, Ordering};

use allocator::{LIMITED, PEAK};

/// The stack size of the thread that runs the checks. It is fixed so that an endless recursion ends at the same depth
/// everywhere.
pub const STACK_BYTES: usize = 8 * 1024 * 1024;

/// Ends the process with an allocation error once it holds more than this. The first limit is permanent, because the
/// limited code could call this function too.
pub fn limit_mib(mib: u64) {
    static FIRST: Once = Once::new();
    let bytes = usize::try_from(mib.saturating_mul(1024 * 1024)).unwrap_or(usize::MAX);
    // This fails only if more than the limit is already in use. The next allocation then fails.
    FIRST.call_once(|| {
        let _ = LIMITED.set_limit(bytes);
    });
}

/// The limit, in MiB.
pub fn current_limit_mib() -> u64 {
    LIMITED.limit() as u64 >> 20
}

/// Triples the limit while `draw` renders the report of a failure. A large run takes more memory to draw than to play,
/// and that is not the learner's fault.
pub fn with_room_to_draw<T>(draw: impl FnOnce() -> T) -> T {
    let limit = LIMITED.limit();
    let _ = LIMITED.set_limit(limit.saturating_mul(3));
    let drawn = draw();
    // This succeeds, because the run and all but a few lines of its drawing are freed.
    let _ = LIMITED.set_limit(limit);
    drawn
}

thread_local! {
    /// How often this thread has read the counters.
    static READINGS: Cell<u64> = const { Cell::new(0) };
}

/// Bytes allocated now, by all threads.
pub fn in_use_bytes() -> usize {
    READINGS.set(READINGS.get() + 1);
    LIMITED.allocated()
}

/// Whether `work` measures memory, and its return value. If it does, that value may depend on other threads.
pub fn is_measured_in<T>(work: impl FnOnce() -> T) -> (bool, T) {
    let before = READINGS.get();
    let result = work();
    (READINGS.get() != before, result)
}

/// Measures the peak number of allocated bytes, beyond what is allocated when it begins.
///
/// Only one watch works at a time, and only while no other thread allocates. If a second watch begins, the first can no
/// longer measure, and reports the largest possible number. So watched code can't hide anything by starting its own
/// watch.
pub struct Watch {
    number: usize,
    before: usize,
}

/// How many watches have begun.
static BEGUN: AtomicUsize = AtomicUsize::new(0);

impl Watch {
    /// Begins to measure now.
    pub fn begin() -> Self {
        let before = in_use_bytes();
        let number = BEGUN.fetch_add(1, Ordering::Relaxed) + 1;
        PEAK.reset_peak_usage();
        Watch { number, before }
    }

    /// The peak so far.
    pub fn peak_bytes(&self) -> usize {
        if BEGUN.load(Ordering::Relaxed) != self.number {
            return usize::MAX;
        }
        PEAK.peak_usage().saturating_sub(self.before)
    }
}

/// The peak number of bytes that `work` held beyond what was held before, and its return value.
pub fn peak_bytes<T>(work: impl FnOnce() -> T) -> (usize, T) {
    let watch = Watch::begin();
    let result = work();
    (watch.peak_bytes(), result)
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use std::process::Command;

    /// Runs the test that calls it in a process of its own: the account is the whole process's, and other tests
    /// allocate and free meanwhile.
    pub(crate) fn alone(work: impl FnOnce()) {
        const ALONE: &str = "FAULTLINES_TEST_ALONE";
        if std::env::var_os(ALONE).is_some() {
            return work();
        }
        let this = std::thread::current();
        let name = this.name().expect("the thread of a test has its name");
        let mut again = Command::new(std::env::current_exe().expect("a test knows its program"));
        let output = again.args([name, "--exact"]).env(ALONE, "1").output().expect("a test can be started again");
        let text = String::from_utf8_lossy(&output.stdout);
        assert!(
            output.status.success() && text.contains(" 1 passed"),
            "{text}{}",
            String::from_utf8_lossy(&output.stderr)
        );
    }

    #[test]
    fn the_peak_counts_what_was_freed_again() {
        alone(|| {
            let (peak, ()) = peak_bytes(|| drop(std::hint::black_box(vec![0u8; 3_000_000])));
            assert!((3_000_000..4_000_000).contains(&peak), "{peak}");
            let (peak, _) = peak_bytes(Watch::begin);
            assert_eq!(peak, usize::MAX, "who resets the meter is not measured to have used nothing");
        });
    }
}
