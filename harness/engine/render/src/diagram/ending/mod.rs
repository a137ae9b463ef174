//! What follows the diagram of a missed deadline. A cluster that misses one has gone silent, or goes round in a loop.
//!
//! - `node_states`: the state and the timers of each node, and the `last_change` of its state.
//! - `loops`: one turn of what repeats until the deadline.
//! - `handled`: the run as the calls of handlers, which both are read from.

mod handled;
mod last_change;
mod loops;
mod node_states;
#[cfg(test)]
mod tests;

pub use loops::loops;
pub use node_states::node_states;

/// Something has to happen this often to count as repeating.
const MIN_REPETITIONS: usize = 4;

/// A pause that is more than this many times as long as all later ones ends a series. Random timeouts stay below it.
const PAUSE_FACTOR: u64 = 4;

/// How many of these times, counted from the last, are a series that lasts until `end_us`. It is 0 if there is none.
fn length_of_series(times_us: &[u64], end_us: u64) -> usize {
    let mut length = 1;
    let mut longest_us = 0;
    for gap_us in times_us.windows(2).rev().map(|pair| pair[1] - pair[0]) {
        if length >= MIN_REPETITIONS && gap_us > PAUSE_FACTOR * longest_us {
            break;
        }
        length += 1;
        longest_us = longest_us.max(gap_us);
    }
    // A deadline is a whole millisecond, and the last events of a run may lie later within it.
    let lasts = times_us.last().is_some_and(|last_us| end_us.saturating_sub(*last_us) <= PAUSE_FACTOR * longest_us);
    if lasts && length >= MIN_REPETITIONS { length } else { 0 }
}
