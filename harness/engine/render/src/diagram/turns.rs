//! A loop of handlers, as [`ending`](super::ending) finds it and as the rows of a diagram show it.

use std::collections::BTreeSet;

use sim::{EventId, Lane};

use super::claims::Claim;
use super::time_span::TimeSpan;

/// A loop that lasts until a deadline. Its first turn is not part of it, so that a diagram shows how it began.
pub(super) struct Loop {
    /// How often it runs, and who begins it.
    pub heading: String,
    /// When its first and its last turn begin.
    pub during_us: TimeSpan,
    pub last_turn: Vec<TurnStep>,
    /// The events of all its turns.
    pub events: BTreeSet<EventId>,
    pub claims: Vec<Claim>,
}

/// The handlers of a turn that read the same.
#[derive(Clone)]
pub(super) struct TurnStep {
    pub at_us: TimeSpan,
    pub nodes: Vec<Lane>,
    /// The senders of their message. A timer or a request has none.
    pub senders: Vec<Lane>,
    /// The message, timer or request, and its effects.
    pub text: String,
}

impl Loop {
    /// The loop in a copy of its trace, in which the events have `moved`.
    pub fn with_events(self, moved: impl Fn(EventId) -> EventId) -> Self {
        Loop { events: self.events.into_iter().map(moved).collect(), ..self }
    }

    /// The lanes of its last turn.
    pub fn lanes(&self) -> Vec<Lane> {
        self.last_turn.iter().flat_map(|step| step.nodes.iter().chain(&step.senders)).copied().collect()
    }
}
