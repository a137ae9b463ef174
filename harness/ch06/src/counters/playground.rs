//! What a player may do, and which promises are then checked.

use harness::processes::{Allow, NO_PAUSES, Playground, Run, Schedule};

use super::contract::{By, Counting};
use super::promises::Possible;
use crate::replicas::promises::{is_answered, judged};
use crate::replicas::{Ask, Seen};

/// A playground with three nodes.
pub fn playground() -> Playground<Counting> {
    Playground {
        start: || Schedule::<Counting> { setup: Run::of(3, 0, 0), entries: Vec::new() },
        menu: |_| vec![("1 up", Ask::Change(By(1))), ("10 down", Ask::Change(By(-10))), ("how many?", Ask::Read)],
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: NO_PAUSES,
        promises: vec![
            ("a_node_answers_alone", |seen, _| is_answered(seen)),
            ("a_value_is_possible", |seen, _| judged::<_, Possible>(&Seen::of(seen))),
        ],
    }
}
