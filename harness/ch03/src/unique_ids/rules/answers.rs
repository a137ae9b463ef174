//! The rule that each request for ids is answered at once, and with the right number of ids.
//!
//! It reads the recorded history of a run, in which `Fact::Request` is a request and `Fact::Output` is an answer.

use std::collections::VecDeque;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, History};
use render::explain::plural;
use sim::{EventId, Lane};

use super::super::AT_ONCE;
use super::super::contract::{Generate, Ids};
use super::super::world::Generating;

// The titles of the sentences of the contract that have no check of their own.
const EXACT_COUNT: &str = "A response has exactly as many ids as were asked for";
const ONLY_ANSWERS: &str = "A node outputs nothing but one response to each request";

/// A request that waits for its answer.
#[derive(Clone, Copy)]
struct OpenRequest {
    node: NodeId,
    count: u64,
    at_us: u64,
    event: EventId,
}

/// Each request gets one answer of the right size at the same instant, unless its node crashes at that instant.
pub fn answered_at_once(history: &History<Generating>) -> Verdict {
    let mut open_by_node = vec![VecDeque::<OpenRequest>::new(); history.run.nodes];
    for observed in &history.facts {
        let node = observed.node;
        let open = &mut open_by_node[node.index()];
        if let Some(overdue) = open.front().filter(|request| request.at_us < observed.at_us) {
            return Err(unanswered(overdue));
        }
        match &observed.fact {
            Fact::Request(Generate { count }) => {
                open.push_back(OpenRequest { node, count: *count, at_us: observed.at_us, event: observed.event });
            }
            Fact::Crashed => open.clear(),
            Fact::Output(Ids(ids)) => {
                let count = ids.len() as u64;
                let Some(request) = open.pop_front() else { return Err(unrequested(node, count).at(observed.event)) };
                if request.count != count {
                    // The report of the failure is about the event `at`, and shows each event `because` as a cause.
                    return Err(wrong_count(&request, count).at(observed.event).because(request.event));
                }
            }
            _ => {}
        }
    }
    let oldest = open_by_node.iter().filter_map(VecDeque::front).min_by_key(|request| request.at_us);
    oldest.map_or(Ok(()), |request| Err(unanswered(request)))
}

/// A missing answer has no event to point at, so a remark marks its place in the diagram.
fn unanswered(request: &OpenRequest) -> Violation {
    let node = request.node;
    let at_ms = request.at_us / 1_000;
    let ids = plural(request.count, "id");
    let happened = format!("{node} was asked for {ids} at {at_ms} ms, but did not respond at once");
    let expected = format!("{ids} at {at_ms} ms");
    Violation::of(AT_ONCE, happened, expected, "no response at that instant")
        .with_remark_at_us(request.at_us, Lane::from(node), format!("has not answered the request for {ids}"))
        .because(request.event)
}

fn wrong_count(request: &OpenRequest, count: u64) -> Violation {
    let expected = plural(request.count, "id");
    let actual = plural(count, "id");
    let happened = format!("{} responded to a request for {expected} with {actual}", request.node);
    Violation::of(EXACT_COUNT, happened, expected, actual)
}

fn unrequested(node: NodeId, count: u64) -> Violation {
    let ids = plural(count, "id");
    let happened = format!("{node} handed out {ids} although it had no open request");
    let expected = "one response to each request, and no other output";
    Violation::of(ONLY_ANSWERS, happened, expected, format!("an extra output, with {ids}"))
}
