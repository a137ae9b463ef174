//! What a player may do, and what is checked during a play.

use harness::NodeId;
use harness::processes::{Allow, Menu, Playground, Run, Schedule, as_in_check};

use super::contract::RequestId;
use super::plan::{Ask, Layout, Storing};
use super::promises;

/// The faults of the contract.
const ALLOWED: &[Allow] = &[Allow::Loss, Allow::DelayUpTo { most_ms: 1_000 }, Allow::Duplication, Allow::Crash];

/// Five nodes, and one key whose homes are the first three.
pub fn playground() -> Playground<Storing> {
    Playground {
        start: || {
            let layout = Layout { homes: vec![[0, 1, 2].map(NodeId::new)] };
            Schedule::<Storing> { setup: Run::with(5, 0, 0, layout), entries: Vec::new() }
        },
        menu,
        allows: |_, _| ALLOWED,
        limits: "No timer fires early, and no message is delayed by more than 1,000 ms: the contract says so.",
        promises: as_in_check(&promises::all(), &["answers_fit_their_requests", "replaced_values_do_not_return"]),
    }
}

fn menu(menu: &Menu<'_, Storing>) -> Vec<(&'static str, Ask)> {
    let get = Ask { id: RequestId(menu.fresh()), key: 0, value: None, after: None };
    let put = Ask { value: Some(menu.fresh().into()), ..get };
    let after = menu.earlier.iter().rfind(|ask| ask.value.is_none()).map(|get| get.id);
    vec![("get", get), ("put without a context", put), ("put after the last get", Ask { after, ..put })]
}
