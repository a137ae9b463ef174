//! What the choice of steps, the search for a loop and the words of a row have in common.

use std::collections::BTreeSet;

use sim::Lane;

use crate::diagram::summary::message_kind;
use crate::explain::{ms_of_us, thousands};
use crate::steps::{Cause, Step, SteppedRun};

/// A timer that was set again this often without firing is pointed out.
pub(super) const MIN_POSTPONEMENTS: u32 = 3;

/// A run, and what its verdict is about.
pub(super) struct Subject<'a> {
    pub run: &'a SteppedRun<'a>,
    /// The indices of the steps before the marked one, without the upkeep of the course's own log.
    pub earlier: &'a [usize],
    pub focus: usize,
    /// The nodes that the verdict names. The marked one comes first.
    pub nodes: Vec<Lane>,
    /// The earlier steps that it speaks of.
    pub mentioned: BTreeSet<usize>,
    /// A message that is in flight for longer than this is delayed.
    pub max_latency_us: u64,
}

/// The cause of a step without its values.
pub(super) fn kind_of(step: &Step) -> String {
    match step.cause {
        Cause::Message(arrival) => message_kind(arrival.label),
        Cause::Timer { label, .. } => label.split(['(', '{']).next().unwrap_or(label).to_owned(),
        Cause::Request { .. } => "(request)".to_owned(),
        Cause::FirstBoot | Cause::Life(..) | Cause::Note(..) => "(boot)".to_owned(),
    }
}

/// Whole milliseconds, as the verdict has them. Only a time below one has its fraction.
pub(super) fn time(time_us: u64) -> String {
    format!("{} ms", if time_us < 1_000 { ms_of_us(time_us) } else { thousands(time_us / 1_000) })
}
