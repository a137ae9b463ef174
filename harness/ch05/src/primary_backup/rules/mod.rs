//! The rules that judge a run of primary-backup replication: the answers fit their requests, are linearizable, and
//! come in time.
//!
//! A rule reads the history of the run, in which `Fact::Request` is an input to a server and `Fact::Output` an answer.

mod deadlines;

use std::collections::BTreeMap;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::linearizable::Linearizable;
use harness::processes::{self, Fact, Monitor, Seen};
use store::{Operation, Request, RequestId};

use super::contract::{Answer, Input, Outcome};
use super::world::{Replicating, ViewService};

// The kinds of evidence.
pub const READ: &str = "a read returns what was written";
pub const TAKEN_OVER: &str = "a read returns what was written, after a backup has taken over";
pub const REPLACED: &str = "a primary is asked that has not heard that it is replaced";
pub const RETRIED: &str = "a request reaches a second server";
pub const ALONE: &str = "a primary without a backup answers in time";
pub const PAIRED: &str = "a primary with a backup answers in time";

/// The title of a sentence of the fine print, which has no check of its own.
const ANSWERS_FIT: &str = "Each response matches a request";

type History = processes::History<Replicating>;

/// Answers fit their requests, and the servers look like one store.
pub fn linearizable(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.keeps(AnswersFit::default())?;
    history.is_linearizable()
}

/// The answers are right, and come in time.
pub fn serves(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.keeps(AnswersFit::default())?;
    history.is_linearizable()?;
    for view in deadlines::in_time(history)? {
        evidence.count(if view.backup.is_some() { PAIRED } else { ALONE });
    }
    Ok(())
}

/// Counts the evidence that a run provides.
fn count_evidence(history: &History, evidence: &mut Evidence) {
    let mut service = ViewService::default();
    let mut first_asked = BTreeMap::new();
    for observed in &history.facts {
        service.see(observed.node, &observed.fact);
        let Some(primary) = service.latest().map(|view| view.primary) else { continue };
        match &observed.fact {
            Fact::Request(Input::Request(request)) => {
                let believes_to_be_primary =
                    service.heard(observed.node).is_some_and(|view| view.primary == observed.node);
                evidence.count_many(REPLACED, (believes_to_be_primary && observed.node != primary).into());
                let first = *first_asked.entry(request.id).or_insert(observed.node);
                evidence.count_many(RETRIED, (first != observed.node).into());
            }
            Fact::Output(Answer { outcome: Outcome::Value(value), .. }) if !value.is_empty() => {
                evidence.count(READ);
                evidence.count_many(TAKEN_OVER, (primary != service.views[0].primary).into());
            }
            _ => {}
        }
    }
}

/// Every answer belongs to a request, and the first answer to a request is of the right kind.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct AnswersFit {
    requests: BTreeMap<RequestId, RequestState>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum RequestState {
    OpenGet,
    OpenWrite,
    Answered,
}

impl Monitor<Replicating> for AnswersFit {
    fn see(&mut self, node: NodeId, fact: &Fact<Replicating>) -> Verdict {
        match fact {
            Fact::Request(Input::Request(Request { id, operation })) => {
                let is_get = matches!(operation, Operation::Get { .. });
                self.requests.entry(*id).or_insert(if is_get {
                    RequestState::OpenGet
                } else {
                    RequestState::OpenWrite
                });
            }
            Fact::Output(answer) => {
                let before =
                    self.requests.get_mut(&answer.id).map(|state| std::mem::replace(state, RequestState::Answered));
                let (flaw, expected) = match (before, &answer.outcome) {
                    (None, _) => ("no client has made that request", "responses only to requests that were made"),
                    (Some(RequestState::OpenGet), Outcome::Done) => ("used `Done` for a get", "`Value`"),
                    (Some(RequestState::OpenWrite), Outcome::Value(_)) => ("used `Value` for a write", "`Done`"),
                    _ => return Ok(()),
                };
                let happened = format!("{node} responded to {:?}, but {flaw}", answer.id);
                let violation = Violation::of(ANSWERS_FIT, happened, expected, format!("{node} {answer}"));
                return Err(violation.by_fine_print("Answers"));
            }
            _ => {}
        }
        Ok(())
    }
}

/// Linearizability in a small cluster. Its views are a fixed list, so some runs have a view that the contract does not
/// allow at that moment, such as a takeover before the primary was ready. Such a run proves nothing, and ends there.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct LinearizableWithViews {
    service: ViewService,
    order: Linearizable<Replicating>,
    /// Whether the run has had such a view.
    is_void: bool,
}

impl Monitor<Replicating> for LinearizableWithViews {
    fn see(&mut self, node: NodeId, fact: &Fact<Replicating>) -> Verdict {
        if self.is_void || matches!(fact, Fact::Request(Input::View(view)) if !self.service.may_announce(node, *view)) {
            // All void runs get the same state, so that the search does not tell them apart by their past.
            *self = LinearizableWithViews { is_void: true, ..LinearizableWithViews::default() };
            return Ok(());
        }
        self.service.see(node, fact);
        self.order.see(node, fact)
    }

    fn may_ask(&self, _: usize) -> bool {
        !self.is_void
    }

    fn explain(violation: Violation, history: &[Seen<'_, Replicating>]) -> Violation {
        Linearizable::explain(violation, history)
    }
}
