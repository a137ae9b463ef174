//! The rules for clocks and timers.

use proptest::prop_assert;
use sim::{Fault, NodeId, WALL_START_US};

use crate::Judged;
use crate::probe::{Action, Cause};
use crate::record::{Call, Record};

pub fn the_monotonic_clock_counts_from_the_boot_at_the_rate_of_its_drift(record: &Record) -> Judged {
    for call in &record.calls {
        let local_us = |at_us| record.plan.local_us(call.seen.node, at_us);
        prop_assert!(call.seen.elapsed_ms == (local_us(call.at_us) - local_us(call.booted_us)) / 1_000, "{call:?}");
    }
    Ok(record.calls.len())
}

pub fn the_wall_clock_has_its_offsets_jumps_and_stops(record: &Record) -> Judged {
    let plan = &record.plan;
    for call in &record.calls {
        let node = call.seen.node;
        let shift_ms = |fault: &Fault| match *fault {
            Fault::Offset { node: of, by_ms } if of == node => by_ms,
            Fault::Jump { node: of, at_ms, by_ms }
                if of == node && at_ms < plan.heal_ms && at_ms * 1_000 <= call.at_us =>
            {
                by_ms
            }
            _ => 0,
        };
        let is_freeze = |fault: &&Fault| matches!(fault, Fault::Freeze { node: of, .. } if *of == node);
        let mut stops: Vec<_> = plan.faults.iter().filter(is_freeze).flat_map(|fault| plan.active_us(fault)).collect();
        stops.sort_by_key(|stop| stop.start);
        let mut shown_us = WALL_START_US + plan.local_us(node, call.at_us);
        let mut counted_us = 0;
        for stop in stops {
            let from_us = stop.start.clamp(counted_us, call.at_us);
            counted_us = stop.end.clamp(from_us, call.at_us);
            shown_us -= plan.local_us(node, counted_us) - plan.local_us(node, from_us);
        }
        let shown_ms = (shown_us / 1_000).saturating_add_signed(plan.faults.iter().map(shift_ms).sum());
        prop_assert!(call.seen.clock_ms == shown_ms, "{shown_ms} ms at {call:?}");
    }
    Ok(record.calls.len())
}

/// One setting of a timer, and what became of it.
#[derive(Debug)]
pub struct Timer<'a> {
    pub node: NodeId,
    pub set: &'a Call,
    pub after_ms: u64,
    /// The first true time at which the node's clock has advanced by that much.
    pub due_us: u64,
    /// The index of the call in which it fires.
    pub fired: Option<usize>,
    /// When it was reset, cancelled, or stopped by a crash.
    pub stopped_us: Option<u64>,
}

pub fn timers(record: &Record) -> Vec<Timer<'_>> {
    let mut timers = Vec::new();
    for (index, set) in record.calls.iter().enumerate() {
        let node = set.seen.node;
        for (position, action) in set.actions().iter().enumerate() {
            let Action::SetTimer { timer, after_ms } = *action else { continue };
            let stops = |action: &Action| matches!(*action, Action::SetTimer { timer: it, .. } | Action::CancelTimer(it) if it == timer);
            let crash = record.crashes_of(node).find(|crash| crash.calls > index);
            let life = index + 1..crash.map_or(usize::MAX, |crash| crash.calls);
            let mut later = record.calls_at(node).filter(|(index, _)| life.contains(index));
            let ends_it = |call: &Call| call.seen.cause == Cause::Timer(timer) || call.actions().iter().any(stops);
            let (fired, stopped_us) = match later.find(|(_, call)| ends_it(call)) {
                _ if set.actions()[position + 1..].iter().any(stops) => (None, Some(set.at_us)),
                Some((index, call)) if call.seen.cause == Cause::Timer(timer) => (Some(index), None),
                Some((_, call)) => (None, Some(call.at_us)),
                None => (None, crash.map(|crash| crash.at_us)),
            };
            timers.push(Timer { node, set, after_ms, due_us: due_us(record, set, after_ms), fired, stopped_us });
        }
    }
    timers
}

/// A binary search, so that this shares no arithmetic with the engine.
fn due_us(record: &Record, set: &Call, after_ms: u64) -> u64 {
    let local_us = |at_us| record.plan.local_us(set.seen.node, at_us);
    let mut range_us = set.at_us..set.at_us + 2_000 * after_ms;
    while !range_us.is_empty() {
        let middle_us = range_us.start.midpoint(range_us.end);
        let is_due = local_us(middle_us) >= local_us(set.at_us) + after_ms * 1_000;
        range_us = if is_due { range_us.start..middle_us } else { middle_us + 1..range_us.end };
    }
    range_us.start
}

pub fn only_a_running_timer_fires_and_never_early(record: &Record) -> Judged {
    let timers = timers(record);
    let mut judged = 0;
    for (index, call) in record.calls.iter().enumerate().filter(|(_, it)| matches!(it.seen.cause, Cause::Timer(_))) {
        let timer = timers.iter().find(|timer| timer.fired == Some(index));
        let is_due = |timer: &Timer| call.seen.elapsed_ms >= timer.set.seen.elapsed_ms + timer.after_ms;
        prop_assert!(timer.is_some_and(is_due), "{call:?} of {timer:?}");
        judged += 1;
    }
    Ok(judged)
}

pub fn a_timer_that_is_not_stopped_fires_as_soon_as_it_can(record: &Record) -> Judged {
    let timers = timers(record);
    for timer in &timers {
        let ended_us = timer.fired.map(|index| record.calls[index].at_us).or(timer.stopped_us);
        prop_assert!(ended_us.is_some_and(|it| record.is_hindered(timer.node, timer.due_us, it)), "{timer:?}");
    }
    Ok(timers.len())
}
