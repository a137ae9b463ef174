//! What a player may do, and what is checked during a play.

use harness::processes::{Allow, NO_PAUSES, Playground, Run, Schedule};

use super::contract::Vectors;
use super::promises::{causes_are_smaller, names_only_known, not_forgotten, smaller_are_causes};
use crate::traffic::{self, Traffic};

/// Three nodes.
pub fn playground() -> Playground<Vectors> {
    Playground {
        start: || Schedule::<Vectors> { setup: Run::of(3, 0, 0), entries: Vec::new() },
        menu: traffic::menu,
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: NO_PAUSES,
        promises: vec![
            ("every_event_gets_its_stamp", |seen, _| traffic::requests_are_stamped(seen)),
            ("what_happened_before_is_smaller", |seen, counts| causes_are_smaller(&Traffic::of(seen), counts)),
            ("what_is_smaller_happened_before", |seen, counts| smaller_are_causes(&Traffic::complete(seen), counts)),
            ("a_vector_names_only_those_it_knows", |seen, counts| names_only_known(&Traffic::of(seen), None, counts)),
            ("a_crash_forgets_nothing", |seen, counts| not_forgotten(&Traffic::of(seen), counts)),
        ],
    }
}
