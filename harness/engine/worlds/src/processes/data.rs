//! Computes the [digest](explore::data) of a schedule, with which a replay makes sure that it has drawn the same run.
//! The shared types are hashed as plain tuples, so renaming them changes no digest.

use std::fmt;

use explore::data::{self, AsData};

use super::aimed::{Act, Aimed};
use super::schedule::{Entry, Run};
use super::workload::{Schedule, Workload};

/// Identifies a schedule by its data.
pub(super) fn digest<X: Workload>(schedule: &Schedule<X>) -> u32 {
    let Run { nodes, latency_us, longer_us, heal_ms, end_ms, extra } = &schedule.setup;
    let entries: Vec<_> = schedule.entries.iter().map(|it| AsData(it, entry::<X>)).collect();
    data::digest(&(nodes, latency_us, longer_us, heal_ms, end_ms, extra, entries))
}

fn entry<X: Workload>(entry: &Entry<X::Ask>, out: &mut fmt::Formatter<'_>) -> fmt::Result {
    let data: &dyn fmt::Debug = match entry {
        Entry::Ask { node, ask, at_ms } => &(at_ms, node, AsData(ask, X::ASK_DATA)),
        Entry::Aimed(Aimed { at_ms, who, act: Act::Ask { ask, times, every_ms } }) => {
            &(at_ms, who, AsData(ask, X::ASK_DATA), times, every_ms)
        }
        Entry::Aimed(Aimed { at_ms, who, act: Act::Lose { loss, for_ms } }) => &(at_ms, who, loss, for_ms),
        Entry::Fault(fault) => fault,
    };
    data.fmt(out)
}
