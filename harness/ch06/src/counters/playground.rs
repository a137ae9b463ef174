//! What a player may do, and what is judged then.

use harness::processes::{Allow, Playground, Run, Schedule};

use super::contract::{By, Counting};
use super::promises::Possible;
use crate::replicas::promises::{NO_PAUSES, answers_at_once, judged};
use crate::replicas::{Ask, Seen};

/// Three nodes.
pub fn playground() -> Playground<Counting> {
    Playground {
        start: || Schedule::<Counting> { setup: Run::of(3, 0, 0), entries: Vec::new() },
        menu: |_| vec![("1 up", Ask::Change(By(1))), ("10 down", Ask::Change(By(-10))), ("how many?", Ask::Read)],
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: NO_PAUSES,
        promises: vec![
            ("a_node_answers_alone", answers_at_once),
            ("a_value_is_possible", |seen, _| judged::<_, Possible>(&Seen::of(seen))),
        ],
    }
}
