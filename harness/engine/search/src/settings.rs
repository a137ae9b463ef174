//! The limits and settings of an exhaustive search beside its [`Bounds`], which can't get new fields.

use crate::small::{About, Bounds};

/// The maximum number of handler calls into the learner's code. Correct code of a suitable protocol needs a quarter of
/// that.
const MAX_HANDLER_CALLS: usize = 40_000;

/// A branch is abandoned after this many rounds in one exchange. Where messages may be lost, the search goes on from
/// the global states after each of these rounds.
pub(crate) const MAX_ROUNDS: u8 = 8;

/// A branch is abandoned after this many deliveries in one exchange. Both limits bound the work for nodes that never
/// stop sending. A search that meets one says so.
pub(crate) const MAX_DELIVERIES: u8 = 60;

/// Further settings of a [search](crate::dyn_exhaustive).
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Settings {
    /// Whether the messages of a link arrive in the order in which they were sent, and never twice. A late message is then
    /// one that has not arrived, and it is lost when a later one of its link arrives. So
    /// [reliable links](Bounds::reliable_links) have no late messages. A recovery does not keep to this.
    pub has_ordered_links: bool,
    /// Whether a search about [anything](About::Anything) has late messages.
    pub has_late_messages: bool,
    /// The search stops after this many calls of handlers. It must be well below 2^26.
    pub max_handler_calls: usize,
}

/// The settings of the exercises.
impl Default for Settings {
    fn default() -> Self {
        Settings { has_ordered_links: false, has_late_messages: true, max_handler_calls: MAX_HANDLER_CALLS }
    }
}

impl Settings {
    /// Whether late messages are among the faults of a search with these bounds.
    pub(crate) fn allows_late_messages(self, bounds: Bounds) -> bool {
        bounds.about == About::Late || bounds.about.is_anything() && self.has_late_messages
    }

    /// Whether every message arrives once and in order. Other searches lose the messages of the first boots, which here
    /// would leave a gap.
    pub(crate) fn has_no_gaps(self, bounds: Bounds) -> bool {
        self.has_ordered_links && bounds.reliable_links()
    }
}
