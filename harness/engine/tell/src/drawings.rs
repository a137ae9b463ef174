//! The diagram of a failure, and the states of the nodes that its verdict names.
//!
//! On a screen, a run whose nodes were [inspected](sim::inspect) is drawn as steps with their effects. Any other run, and
//! every run in the JSON, is drawn as a timeline of its events.

use std::collections::BTreeSet;

use explore::{Failure, Violation};
use render::View;
use render::diagram::{Drawing, Focus, Needs, Outline, TimedSteps, WHOLE_ROWS, replay_diagram};
use report::{DRAWING_WIDTH, Text};
use sim::{EventId, Trace};

use super::mentions::{Mentions, earlier_events};
use super::{fault_events, is_missed_deadline};
use crate::short_run::other_breach::OtherBreach;
use crate::titles::Titles;

/// A timeline has at least this many lines, besides one for each event that the text speaks of. A
/// [brief](Violation::with_brief_diagram) one has no more than that.
const MIN_ROWS: usize = 8;

/// The replay of a run with more events than this is a timeline.
const MAX_REPLAYED_EVENTS: u32 = 6_000;

/// Whether a replay has time to compare all states of a run.
fn can_compare_all_states(trace: &Trace) -> bool {
    trace.len() <= MAX_REPLAYED_EVENTS && !render::has_large_states(trace, 0..trace.len())
}

/// The replay of a run that keeps its promise.
pub fn passing_run(trace: &Trace, width: usize) -> Text {
    if trace.is_inspected() && can_compare_all_states(trace) {
        TimedSteps::of(trace, None).whole(width)
    } else {
        render::diagram::whole_diagram(trace, width, None)
    }
}

/// A failure, and what its text speaks of.
pub struct Subject<'a> {
    /// The violation that the story explains.
    pub violation: &'a Violation,
    /// The events of the failing run.
    pub trace: &'a Trace,
    mentions: Mentions,
    faults: Vec<EventId>,
    /// Another invariant that the run breaks. It gets a note, and a mark among the steps.
    pub breach: Option<&'a OtherBreach>,
}

impl<'a> Subject<'a> {
    /// Collects what the violation mentions, and the faults up to its focus.
    pub fn of(violation: &'a Violation, failure: &'a Failure) -> Self {
        let trace = &failure.trace;
        let last = violation.focus.unwrap_or(EventId(trace.len().saturating_sub(1)));
        let faults = fault_events::beginnings_and_ends(last, trace).into_iter().collect();
        Subject { violation, trace, mentions: Mentions::of(violation, failure), faults, breach: None }
    }

    /// Whether a screen gets steps.
    pub fn has_steps(&self) -> bool {
        self.trace.is_inspected() && self.violation.focus.is_some()
    }

    /// The diagram, with what it shows. `width` is that of a screen, if there is one; then shorter timelines follow.
    pub fn drawings(&self, width: Option<usize>) -> Vec<Drawing> {
        if let Some(width) = width.filter(|_| self.has_steps()) {
            return vec![self.steps().excerpt(width)];
        }
        let Subject { violation, trace, .. } = *self;
        let events = self.needed_in_a_timeline();
        let min_rows = MIN_ROWS + events.len();
        let max_rows = if self.is_brief() { min_rows } else { WHOLE_ROWS };
        let outline = Outline {
            view: View {
                focus: violation.focus,
                because: earlier_events(violation, trace),
                max_rows,
                width: width.unwrap_or(DRAWING_WIDTH),
                ..View::default()
            },
            focus: if is_missed_deadline(violation) { Focus::Missing } else { Focus::Happened },
            min_rows: if width.is_some() { min_rows.min(max_rows) } else { max_rows },
            by_cause: false,
            needs: Some(Needs { events, lanes: self.mentions.nodes.iter().copied().collect() }),
        };
        render::diagram::drawings(trace, &outline)
    }

    /// The whole run, for a replay.
    pub fn whole(&self, width: Option<usize>) -> Text {
        match width.filter(|_| self.has_steps() && can_compare_all_states(self.trace)) {
            Some(width) => self.steps().whole(width),
            None => {
                let mut needed = Vec::from_iter(self.needed_in_a_timeline());
                needed.extend(earlier_events(self.violation, self.trace).into_iter().rev());
                replay_diagram(self.trace, width.unwrap_or(DRAWING_WIDTH), self.violation.focus, &needed)
            }
        }
    }

    /// The states of the nodes that the verdict names, and then the note on another promise that is broken.
    pub fn below_the_diagram(&self, titles: Titles, width: usize) -> Text {
        let mut text = if self.has_steps() { self.steps().states(width) } else { Text::default() };
        text.lines.extend(self.breach.into_iter().flat_map(|breach| breach.note(titles, width).lines));
        text
    }

    fn is_brief(&self) -> bool {
        self.violation.remark.as_ref().is_some_and(|remark| remark.is_brief)
    }

    fn steps(&self) -> TimedSteps<'_> {
        let mut steps = TimedSteps::of(self.trace, self.violation.focus);
        steps.is_missed_deadline = is_missed_deadline(self.violation);
        steps.because = &self.mentions.events;
        steps.needed = &self.faults;
        steps.nodes = &self.mentions.nodes;
        steps.breach = self.breach.map(|breach| breach.event);
        steps.shows_all_writes = self.is_brief();
        steps
    }

    /// The events that show the faults of a story, and those that its text mentions.
    fn needed_in_a_timeline(&self) -> BTreeSet<EventId> {
        let last = self.violation.focus.unwrap_or(EventId(self.trace.len().saturating_sub(1)));
        let mentioned = self.mentions.events.iter().filter(|event| !self.violation.because.contains(event));
        fault_events::before(last, self.trace)
            .into_iter()
            .chain(mentioned.chain(&self.mentions.given).copied())
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use sim::inspect::{Change, Changed, Memory};
    use sim::{Lane, NodeId, Tone};

    use super::*;

    #[test]
    fn a_replay_compares_all_states_only_if_they_are_small() {
        let with_states_of = |bytes: usize| {
            let mut trace = Trace::new(["n1"]);
            for at_us in 0..1_000 {
                let after = Some(trace.note(at_us, Lane(0), Tone::Plain, "steps"));
                let what = Changed::Memory(Memory::Whole("x".repeat(bytes)));
                trace.inspection.changes.push(Change { after, node: NodeId::new(0), what });
            }
            trace
        };
        assert!(can_compare_all_states(&with_states_of(1_000)));
        assert!(!can_compare_all_states(&with_states_of(10_000)));
    }
}
