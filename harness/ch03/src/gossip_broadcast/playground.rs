//! What a player may do, and what is checked during a play.

use harness::processes::{Allow, Playground, Run, Schedule};

use super::contract::{Aim, Ask, Gossiping};
use super::rules::Once;

/// Five nodes.
pub fn playground() -> Playground<Gossiping> {
    Playground {
        start: || Schedule::<Gossiping> { setup: Run::with(5, 0, 0, Aim::Fast), entries: Vec::new() },
        menu: |menu| {
            // Such a schedule may already hand in the maximum number of values.
            let is_full = menu.scheduled().any(|ask| matches!(ask, Ask::Next | Ask::Plus(_)));
            let value = ("hand in a value", Ask::Broadcast(menu.fresh().into()));
            (!is_full).then_some(value).into_iter().chain([("what have you got?", Ask::Read)]).collect()
        },
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: "No node is paused: each node has to answer at the instant at which it is asked.",
        promises: vec![("a_value_is_delivered_once", |seen, _| seen.keeps(Once::default()))],
    }
}
