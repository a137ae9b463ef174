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
    let mut events = Vec::from_iter(violation.because.iter().copied().filter(|event| event.0 < trace.len()));
    let last = violation.focus.unwrap_or(EventId(trace.len().saturating_sub(1)));
    let named = Vec::from_iter(violation.nodes.iter().copied().map(Lane::from));
    let then = violation.mentioned_ms.and_then(|at_ms| events_at(at_ms, &named, trace, last)).unwrap_or_default();
    if !then.iter().any(|event| *event == last || events.contains(event)) {
        events.extend(then.first());
    }
    events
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

#[cfg(test)]
mod tests {
    use sim::{NodeId, Tone};

    use super::*;

    #[test]
    fn a_mentioned_time_adds_what_a_named_node_did_then_unless_it_is_shown_anyway() {
        let mut trace = Trace::new(["n1", "n2"]).of_nodes(2);
        trace.note(7_100, Lane(0), Tone::Plain, "answers 1");
        let [first, second] = ["answers 2", "answers 3"].map(|text| trace.note(7_200, Lane(1), Tone::Plain, text));
        let focus = trace.note(9_000, Lane(1), Tone::Bad, "answers 4");
        let violation = Violation::default().at(focus).about([NodeId::new(1)]);
        assert_eq!(earlier_events(&violation.clone().mentioning_ms(7), &trace), [first]);
        assert_eq!(earlier_events(&violation.clone().mentioning_ms(7).because(second), &trace), [second]);
        assert_eq!(earlier_events(&violation.clone().mentioning_ms(8), &trace), []);
        assert_eq!(earlier_events(&violation.mentioning_ms(9), &trace), []);
    }
}
