//! A story in the typed form that the audit checks.

use explore::{Failure, Violation};
use render::diagram::Drawing;
use sim::{EventId, Trace};
use tell::drawings::Subject;

/// A failure as it is told.
pub(super) struct Story<'a> {
    pub violation: &'a Violation,
    /// The sentence above the story; `None` for a panic, which breaks none in particular.
    pub title: Option<String>,
    /// The list under "given".
    pub steps: &'a [String],
    pub trace: &'a Trace,
    /// The timeline of the JSON, and those for a screen unless it gets `excerpt`, a diagram of steps.
    pub drawings: Vec<Drawing>,
    pub excerpt: Option<Drawing>,
    /// The source of the test that `replay --as-test` prints.
    pub test: String,
}

impl<'a> Story<'a> {
    pub(super) fn new(violation: &'a Violation, failure: &'a Failure, width: usize) -> Self {
        let subject = Subject::of(violation, failure);
        let mut drawings = Vec::from_iter([None, Some(width)].into_iter().flat_map(|width| subject.drawings(width)));
        let excerpt = drawings.pop_if(|_| subject.has_steps());
        let steps = &failure.entries[..];
        Story { violation, title: None, steps, trace: &failure.trace, drawings, excerpt, test: String::new() }
    }

    pub(super) fn all_drawings(&self) -> impl Iterator<Item = &Drawing> {
        self.drawings.iter().chain(&self.excerpt)
    }

    /// The event at which the story ends; `None` if it has no run.
    pub(super) fn last_event(&self) -> Option<EventId> {
        self.violation.focus.or(self.trace.len().checked_sub(1).map(EventId))
    }

    /// Whether every diagram has a row for one of these events.
    pub(super) fn always_shows_one_of(&self, events: &[EventId]) -> bool {
        self.all_drawings().all(|drawing| events.iter().any(|event| drawing.events.contains(event)))
    }

    /// Whether every timeline has.
    pub(super) fn timelines_show_one_of(&self, events: &[EventId]) -> bool {
        self.drawings.iter().all(|drawing| events.iter().any(|event| drawing.events.contains(event)))
    }

    pub(super) fn describe(&self, event: EventId) -> String {
        render::explain::event_in_words(self.trace, event)
    }
}

/// Whether a rule is kept, and otherwise a clause that says what is wrong.
pub(super) type AuditResult = Result<(), String>;
