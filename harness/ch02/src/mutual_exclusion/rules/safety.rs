//! The properties of the distributed lock that need no clock: mutual exclusion, freedom from deadlock, and causal
//! order.
//!
//! The term *greeting* is defined in `mutual_exclusion/mod.rs`.

use std::collections::BTreeMap;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Seen, TimedFact};

use super::super::contract::{Answer, RIVALS_MS, Request};
use super::super::world::{History, Locking, Phase, search_requests};
use super::super::{FREE_LOCK, HEARD_FIRST, ONE_AT_A_TIME};

/// The evidence that the order of two requests was decided by greetings.
pub const HEARD: &str = "a node is asked to enter when it has heard of a request that still waits, and enters";

// The titles of the sentences of the contract that have no check of their own.
const ONLY_WHILE_WAITING: &str = "A node enters only while it waits";
const NOT_INVENTED: &str = "No greeting is invented";

/// A node enters only while it waits and no node is inside.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Exclusion {
    /// The phase of each node that is not idle.
    phases: BTreeMap<NodeId, Phase>,
    /// Whether a client has broken the contract. That happens when a searched run is shrunk, and proves nothing.
    is_void: bool,
}

impl Exclusion {
    fn phase(&self, node: NodeId) -> Phase {
        self.phases.get(&node).copied().unwrap_or_default()
    }

    fn first(&self, phase: Phase) -> Option<NodeId> {
        self.phases.iter().find(|(_, its)| **its == phase).map(|(node, _)| *node)
    }
}

impl Monitor<Locking> for Exclusion {
    fn see(&mut self, node: NodeId, fact: &Fact<Locking>) -> Verdict {
        match (self.phase(node).after(fact), fact) {
            _ if self.is_void => {}
            (Some(Phase::Inside), _) if self.first(Phase::Inside).is_some() => {
                let happened = format!("{node} entered while another node was inside");
                let expected = "at most one node is inside at a time";
                return Err(Violation::of(ONE_AT_A_TIME, happened, expected, "two nodes are inside").about([node]));
            }
            (Some(Phase::Idle), _) => drop(self.phases.remove(&node)),
            (Some(phase), _) => drop(self.phases.insert(node, phase)),
            (None, Fact::Request(Request::Enter | Request::Leave)) => self.is_void = true,
            (None, Fact::Output(Answer::Entered)) => {
                let why = if self.phase(node) == Phase::Inside { "was already inside" } else { "was not waiting" };
                let happened = format!("{node} output `Entered` although it {why}");
                let expected = "one `Entered` for each `Enter`";
                let actual = "an `Entered` without a request";
                return Err(Violation::of(ONLY_WHILE_WAITING, happened, expected, actual).about([node]));
            }
            (None, _) => {}
        }
        Ok(())
    }

    /// Whether a search may make the request with this index. A client asks only an idle node to enter, and only a node
    /// that is inside to leave.
    fn may_ask(&self, index: usize) -> bool {
        search_requests()
            .get(index)
            .copied()
            .is_some_and(|(node, request)| self.phase(node).after(&Fact::Request(request)).is_some())
    }

    /// Says who was inside, and since when.
    fn explain(violation: Violation, history: &[Seen<'_, Locking>]) -> Violation {
        let Some((last, earlier)) = history.split_last() else { return violation };
        let mut before = Exclusion::default();
        earlier.iter().for_each(|observed| drop(before.see(observed.node, observed.fact)));
        let node = last.node;
        let at_ms = last.at_us / 1_000;
        match earlier.iter().rfind(|observed| matches!(observed.fact, Fact::Output(Answer::Entered))) {
            Some(entry) if before.phase(node) == Phase::Waiting => {
                let other = entry.node;
                let since_ms = entry.at_us / 1_000;
                let happened =
                    format!("{node} entered at {at_ms} ms, while {other} had been inside since {since_ms} ms");
                let asked = earlier
                    .iter()
                    .rfind(|observed| observed.node == node && matches!(observed.fact, Fact::Request(Request::Enter)));
                let asked = asked.expect("a node that waits was asked");
                let actual =
                    format!("{other} and {node} are both inside; {node} was asked at {} ms", asked.at_us / 1_000);
                Violation { happened, actual, ..violation }.about([other]).because(entry.event).because(asked.event)
            }
            _ => Violation { happened: format!("at {at_ms} ms, {}", violation.happened), ..violation },
        }
    }
}

/// In the end, some node is inside or no node waits.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Progress(Exclusion);

impl Monitor<Locking> for Progress {
    fn see(&mut self, node: NodeId, fact: &Fact<Locking>) -> Verdict {
        // A wrong entry is reported by another promise.
        if self.0.see(node, fact).is_err() {
            self.0.is_void = true;
        }
        Ok(())
    }

    fn may_ask(&self, index: usize) -> bool {
        self.0.may_ask(index)
    }

    fn settled(&self) -> Verdict {
        match (self.0.first(Phase::Waiting), self.0.first(Phase::Inside)) {
            (Some(node), None) if !self.0.is_void => Err(Violation::of(
                FREE_LOCK,
                format!("{node} is still waiting, although no node is inside and the run is stable"),
                format!("some node enters within {RIVALS_MS} ms"),
                "no node enters",
            )
            .about([node])),
            _ => Ok(()),
        }
    }

    fn blamed(&self) -> Option<NodeId> {
        self.0.first(Phase::Waiting)
    }
}

/// One request to enter, and what became of it.
#[derive(Clone, Copy)]
pub struct LockRequest<'a> {
    /// The request.
    pub asked: &'a TimedFact<Locking>,
    /// The entry, with its index among the facts.
    pub entered: Option<(usize, &'a TimedFact<Locking>)>,
}

impl LockRequest<'_> {
    /// Whether the node had not entered before the fact with this index.
    pub fn is_open_at(&self, index: usize) -> bool {
        self.entered.is_none_or(|(entered, _)| entered > index)
    }
}

/// All requests to enter, in the order in which they were made.
pub fn lock_requests(history: &History) -> Vec<LockRequest<'_>> {
    let mut requests = Vec::new();
    let mut waiting = BTreeMap::new();
    for (index, observed) in history.facts.iter().enumerate() {
        match observed.fact {
            Fact::Request(Request::Enter) => {
                waiting.insert(observed.node, requests.len());
                requests.push(LockRequest { asked: observed, entered: None });
            }
            Fact::Output(Answer::Entered) => {
                if let Some(request) = waiting.remove(&observed.node) {
                    requests[request].entered = Some((index, observed));
                }
            }
            _ => {}
        }
    }
    requests
}

/// Every `Greeted` is for a greeting that was sent to that node.
pub fn no_greeting_is_invented(history: &History) -> Verdict {
    let mut receivers = BTreeMap::new();
    for observed in &history.facts {
        match observed.fact {
            Fact::Request(Request::Greet(number, to)) => drop(receivers.insert(number, to)),
            Fact::Output(Answer::Greeted(number)) if receivers.get(&number) != Some(&observed.node) => {
                let node = observed.node;
                let at_ms = observed.at_ms();
                return Err(Violation::of(
                    NOT_INVENTED,
                    format!(
                        "{node} output greeting {number} at {at_ms} ms, but no node had been asked to send it there"
                    ),
                    "only greetings that were sent to this node",
                    format!("greeting {number}"),
                )
                .about([node])
                .at(observed.event));
            }
            _ => {}
        }
    }
    Ok(())
}

/// The requests that a node has heard of, as indices into the [`lock_requests`]. Each has the fact by which
/// the node learned of it.
type Known<'a> = BTreeMap<usize, &'a TimedFact<Locking>>;

/// No node enters before a request that it knew of when it was asked.
pub fn known_requests_go_first(history: &History, evidence: &mut Evidence) -> Verdict {
    let requests = lock_requests(history);
    let mut known = vec![Known::new(); history.run.nodes];
    // For each greeting, the requests that its sender knew of when it was asked to greet.
    let mut carried = BTreeMap::new();
    let mut next = 0;
    for (index, observed) in history.facts.iter().enumerate() {
        let known = &mut known[observed.node.index()];
        known.retain(|request, _| requests[*request].is_open_at(index));
        match observed.fact {
            Fact::Request(Request::Greet(number, _)) => drop(carried.insert(number, known.clone())),
            Fact::Output(Answer::Greeted(number)) => {
                for request in carried.get(&number).into_iter().flat_map(Known::keys) {
                    known.entry(*request).or_insert(observed);
                }
            }
            Fact::Request(Request::Enter) => {
                if let Some((entered, entry)) = requests[next].entered {
                    evidence.count_many(HEARD, known.len() as u64);
                    if let Some((first, greeting)) =
                        known.iter().find(|(request, _)| requests[**request].is_open_at(entered))
                    {
                        return Err(overtaken(requests[*first].asked, greeting, observed, entry));
                    }
                }
                known.insert(next, observed);
                next += 1;
            }
            _ => {}
        }
    }
    Ok(())
}

/// The violation of a node that heard of `first` by a `greeting`, was then `asked`, and still made its `entry` earlier.
fn overtaken(
    first: &TimedFact<Locking>,
    greeting: &TimedFact<Locking>,
    asked: &TimedFact<Locking>,
    entry: &TimedFact<Locking>,
) -> Violation {
    let node = asked.node;
    let other = first.node;
    Violation::of(
        HEARD_FIRST,
        format!(
            "{node} entered before {other}, although it learned of {other}'s request from a greeting at {} ms, before \
             its own request at {} ms",
            greeting.at_ms(),
            asked.at_ms()
        ),
        format!("{other}, which was asked to enter at {} ms, enters before {node}", first.at_ms()),
        format!("{node} entered at {} ms, while {other} was still waiting", entry.at_ms()),
    )
    .about([node, other])
    .at(entry.event)
    .because(first.event)
    .because(greeting.event)
    .because(asked.event)
}
