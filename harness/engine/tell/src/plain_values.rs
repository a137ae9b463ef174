//! Tells a failure without the extreme test values of its run, unless the bug needs them.
//!
//! Scenarios use numbers such as 4294967295 to find code that truncates or overflows. In the story of any other bug,
//! they look like an overflow in the learner's own code. So a failing run is made once more with plain values, and if
//! it fails in the same way, a screen shows that run. No verdict and no token depends on it.
//!
//! An exercise takes part in one of two ways:
//!
//! - Values that a schedule holds are changed by
//!   `worlds::processes::Workload::replace_odd_values`, most often with [`replace`].
//! - Code that computes a value during the run asks whether plain values [are wanted](are_wanted).

use std::cell::Cell;
use std::collections::BTreeSet;

use explore::{Failure, Finding, Violation};

/// Numbers from this one on look odd in a story.
pub const MIN_ODD: u64 = 1_000_000;

thread_local! {
    static ARE_WANTED: Cell<bool> = const { Cell::new(false) };
}

/// Whether the current run is made only to tell a failure with plain values. A generator of schedules must not ask.
pub fn are_wanted() -> bool {
    ARE_WANTED.get()
}

/// Replaces the odd numbers by those that follow the greatest plain one. Equal ones stay equal, and all keep their
/// order.
pub fn replace<'a, N: Copy + Into<u64> + TryFrom<u64> + 'a>(numbers: impl IntoIterator<Item = &'a mut N>) {
    let numbers: Vec<&mut N> = numbers.into_iter().collect();
    let mut plain: BTreeSet<u64> = numbers.iter().map(|number| (**number).into()).collect();
    let odd = Vec::from_iter(plain.split_off(&MIN_ODD));
    let first = plain.last().map_or(1, |last| last + 1);
    for number in numbers {
        if let Ok(rank) = odd.binary_search(&(*number).into()) {
            *number = N::try_from(first + rank as u64).unwrap_or(*number);
        }
    }
}

/// Moves counters that begin just below a limit such as 2¹⁶ down, so that the lowest of them is 1. Their distances stay.
pub fn count_from_one<'a>(numbers: impl IntoIterator<Item = &'a mut u32>) {
    const MIN_NEAR_A_LIMIT: u32 = 65_000;
    let numbers: Vec<&mut u32> = numbers.into_iter().collect();
    let (high, low): (Vec<_>, Vec<_>) = numbers.into_iter().partition(|number| **number >= MIN_NEAR_A_LIMIT);
    let first = low.iter().map(|number| **number + 1).max().unwrap_or(1);
    let lowest = high.iter().map(|number| **number).min().unwrap_or(first);
    high.into_iter().for_each(|number| *number -= lowest - first);
}

/// Calls `replay` with plain values if `are_wanted` is set, and with the original ones otherwise.
pub fn with<T>(are_wanted: bool, replay: impl FnOnce() -> T) -> T {
    struct Restore(bool);

    impl Drop for Restore {
        fn drop(&mut self) {
            ARE_WANTED.set(self.0);
        }
    }

    let _restore = Restore(ARE_WANTED.replace(are_wanted));
    replay()
}

/// Whether `plain` is the same failure as `original`, with other values.
pub fn can_stand_for(plain: &Finding, original: &Finding) -> bool {
    match (plain, original) {
        (Finding::Broken(one, plain), Finding::Broken(other, original)) => {
            is_same_breach(one, other) && differs_only_in_values(plain, original)
        }
        (Finding::Panicked(one, plain), Finding::Panicked(other, original)) => {
            one == other && differs_only_in_values(plain, original)
        }
        _ => false,
    }
}

fn is_same_breach(one: &Violation, other: &Violation) -> bool {
    (one.promise, one.focus, &one.because) == (other.promise, other.focus, &other.because)
}

/// Whether two runs differ, but have the same kinds of events, on the same lanes and at the same times.
fn differs_only_in_values(one: &Failure, other: &Failure) -> bool {
    let shape = |event: &sim::trace::Event| (event.at_us, event.lane, std::mem::discriminant(&event.kind));
    one.trace.events.iter().map(shape).eq(other.trace.events.iter().map(shape))
        && (one.trace.fingerprint() != other.trace.fingerprint() || one.entries != other.entries)
}
