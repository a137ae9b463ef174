//! The nodes and the events that a story speaks of. The diagram has to show them.

use explore::{Failure, Violation};
use sim::{EventId, Kind, Lane, Trace};

/// With more steps than this, their rows would leave no room for the cause of the violation.
pub const FEW_STEPS: usize = 6;

/// What the text of a story speaks of.
pub(super) struct Mentions {
    /// The earlier events of the verdict, and further nodes that it names.
    pub events: Vec<EventId>,
    pub nodes: Vec<Lane>,
    /// The events of the "given" list, if that is short.
    pub given: Vec<EventId>,
}

impl Mentions {
    pub fn of(violation: &Violation, Failure { entries, trace, .. }: &Failure) -> Self {
        let last = violation.focus.unwrap_or(EventId(trace.len().saturating_sub(1)));
        let steps = trace.given.iter().filter(|_| entries.len() <= FEW_STEPS);
        let given =
            steps.filter_map(|(at_ms, lane)| Some(events_at(*at_ms, lane.as_slice(), trace, last)?[0])).collect();
        // Wrong code may invent a node.
        let nodes = trace.inspection.nodes;
        let lanes = violation.nodes.iter().map(|node| Lane::from(*node));
        let nodes = lanes.filter(|lane| usize::from(lane.0) < nodes).collect();
        Mentions { events: earlier_events(violation, trace), nodes, given }
    }
}

/// The events that explain a violation. A request that waits for a paused node points at the event after it, and the
/// run may end before that.
pub(super) fn earlier_events(violation: &Violation, trace: &Trace) -> Vec<EventId> {
    violation.because.iter().copied().filter(|event| event.0 < trace.len()).collect()
}

/// The events of a millisecond that a reader would think of. What a named node has told or been asked is preferred to its
/// messages and timers.
pub fn events_at(at_ms: u64, named: &[Lane], trace: &Trace, last: EventId) -> Option<Vec<EventId>> {
    let is_a_client = |lane: Lane| usize::from(lane.0) >= trace.inspection.nodes;
    let rank = |id: &EventId| {
        let event = &trace.events[id.0 as usize];
        let (other, is_visible) = match event.kind {
            Kind::Send { to, .. } => (to, is_a_client(to) || is_a_client(event.lane)),
            Kind::Receive { .. } | Kind::Lost { .. } => (event.lane, false),
            _ => (event.lane, !trace.timer_events.contains(id)),
        };
        (is_visible, named.contains(&event.lane) || named.contains(&other))
    };
    let first = trace.events.partition_point(|event| event.at_us / 1_000 < at_ms) as u32;
    let then = (first..=last.0)
        .take_while(|index| trace.events.get(*index as usize).is_some_and(|it| it.at_us / 1_000 == at_ms));
    let mut then: Vec<EventId> = then.map(EventId).collect();
    let best = then.iter().map(rank).max()?;
    then.retain(|id| rank(id) == best);
    Some(then)
}
