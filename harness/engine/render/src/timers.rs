//! Follows the timers of a node through the changes of an [inspected](sim::inspect) run.

use std::collections::BTreeMap;

use sim::host::TimerId;
use sim::inspect::Changed;

/// The timers that run, by their ids: when each is due in microseconds, and its `Debug` text.
pub(crate) type Timers<'a> = BTreeMap<u32, (u64, &'a str)>;

/// Applies a change. Returns whether it concerns timers.
pub(crate) fn apply_to_timers<'a>(timers: &mut Timers<'a>, change: &'a Changed) -> bool {
    match change {
        Changed::TimerSet { timer: TimerId(id), words, due_us } => drop(timers.insert(*id, (*due_us, words))),
        Changed::TimerEnded(TimerId(id)) => drop(timers.remove(id)),
        Changed::Crashed { .. } => timers.clear(),
        _ => return false,
    }
    true
}
