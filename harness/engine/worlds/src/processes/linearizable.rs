//! Linearizability: nodes look to their clients like one object if some order of all operations explains their answers
//! (Herlihy and Wing 1990).
//!
//! A search checks a [`Linearizable`] after each fact. That takes too long for a recorded run, which has many requests
//! that are never answered. So a recorded run is [judged as a whole](History::is_linearizable).

use std::collections::{BTreeMap, BTreeSet};
use std::hash::Hash;

use check::linearizability::{self, Counterexample, Interval, Limits, Monitor as LinearizabilityMonitor, check};
use check::model::{Deterministic, Model};
use check::{Client, History as Operations};
use explore::{Verdict, Violation};
use render::explain::ms_of_us;
use render::intervals::{Size, intervals};
use runtime::panics;
use sim::{NodeId, Protocol};

use super::fact::{Fact, Monitor, Seen};
use super::schedule::Run;
use super::workload::{History, Workload};

/// A protocol whose nodes look to their clients like one object. Two equal requests in a run are always one request
/// that is [retried](LinearizableWorkload::IS_REPEATED).
pub trait LinearizableWorkload: Workload<Input: Ord + Hash> + Clone + Eq + Hash {
    /// Whether clients retry a request, also at other nodes, until it is answered. All attempts are then one operation,
    /// which returns with the first answer.
    const IS_REPEATED: bool = false;

    /// The promise that every history is linearizable, if it should be the title of each history that is not. Other
    /// checks may be named after a likely cause, which need not be the cause in this code.
    const PROMISE: Option<&'static str> = None;

    /// The sequential specification of the object.
    type Object: Deterministic<Input: Clone + Eq + Hash, Output: Clone + Ord + Hash, State: Ord>
        + Clone
        + Default
        + Eq
        + Hash;

    /// Whether this request is a call of the object, and not other information for a node.
    fn is_call(_request: &Self::Input) -> bool {
        true
    }

    /// The client of a request, as a history names it. By default that is the number of its lane, so a workload in
    /// which clients share a lane has to say it.
    fn caller(request: &Self::Input) -> Client {
        Client(Self::client(request).map_or(0, |client| client as u64 + 1))
    }

    /// The operation that a request invokes.
    fn call(request: &Self::Input) -> <Self::Object as Model>::Input;

    /// The operation's result, if this answer belongs to this request.
    fn returned(request: &Self::Input, answer: &Self::Output) -> Option<<Self::Object as Model>::Output>;

    /// The object of a run, if it depends on the run's settings.
    fn object(_run: &Run<Self::Extra>) -> Self::Object {
        Self::Object::default()
    }

    /// Whether an answer can belong to a request, where only the object knows that. It restricts
    /// [`returned`](LinearizableWorkload::returned).
    fn may_answer(_object: &Self::Object, _request: &Self::Input, _answer: &Self::Output) -> bool {
        true
    }
}

/// The requests that wait for an answer, and the nodes that they were sent to.
pub type Open<X> = BTreeMap<<X as Protocol>::Input, NodeId>;

/// Removes the request that a node answers, and returns the object's result. `None` if this node had no such request to
/// answer.
pub fn take<X: LinearizableWorkload>(
    open: &mut Open<X>,
    node: NodeId,
    answer: &X::Output,
) -> Option<(X::Input, <X::Object as Model>::Output)> {
    take_by::<X>(&X::Object::default(), open, node, answer)
}

fn take_by<X: LinearizableWorkload>(
    object: &X::Object,
    open: &mut Open<X>,
    node: NodeId,
    answer: &X::Output,
) -> Option<(X::Input, <X::Object as Model>::Output)> {
    let asked = open.iter().filter(|(_, asked)| X::IS_REPEATED || **asked == node);
    let asked = asked.filter(|(request, _)| X::may_answer(object, request, answer));
    let (request, output) =
        asked.filter_map(|(request, _)| Some((request.clone(), X::returned(request, answer)?))).next()?;
    open.remove(&request);
    Some((request, output))
}

/// The rule that the operations have an order in which each takes effect between its request and its answer, and
/// returns what the object would. Of an answer that nobody waits for, at most the [kind](Workload::ANSWER_KINDS) is
/// judged.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Linearizable<X: LinearizableWorkload> {
    open: Open<X>,
    /// The requests so far, if requests may be retried.
    asked: BTreeSet<X::Input>,
    monitor: LinearizabilityMonitor<X::Object, X::Input>,
}

impl<X: LinearizableWorkload> Default for Linearizable<X> {
    fn default() -> Self {
        Linearizable::of(X::Object::default())
    }
}

impl<X: LinearizableWorkload> Linearizable<X> {
    /// The rule for this object.
    pub fn of(object: X::Object) -> Self {
        Linearizable { open: Open::<X>::new(), asked: BTreeSet::new(), monitor: LinearizabilityMonitor::new(object) }
    }

    /// Takes an open request out of the history, because it had no effect. If it is made again, that is a new operation.
    /// Returns false if no order explains the answers so far without it.
    pub fn withdraw(&mut self, request: &X::Input) -> bool {
        self.open.remove(request);
        self.asked.remove(request);
        self.monitor.fail(request)
    }

    /// Whether this answer is of the wrong kind for a request that this monitor remembers.
    fn is_of_wrong_kind(&self, answer: &X::Output) -> bool {
        let Some(kinds) = X::ANSWER_KINDS else { return false };
        let earlier = self.asked.iter().filter(|_| kinds.judges_every_answer());
        self.open.keys().chain(earlier).any(|request| kinds.is_wrong(request, answer))
    }
}

impl<X: LinearizableWorkload> Monitor<X> for Linearizable<X> {
    fn see(&mut self, node: NodeId, fact: &Fact<X>) -> Verdict {
        match fact {
            Fact::Request(request) if X::is_call(request) => {
                if X::IS_REPEATED && !self.asked.insert(request.clone()) {
                    return Ok(());
                }
                self.open.insert(request.clone(), node);
                self.monitor.invoke(request.clone(), X::call(request));
            }
            // The text of a violation is left to `explain`, which is called only for a run that is reported.
            Fact::Output(answer) if self.is_of_wrong_kind(answer) => return Err(Violation::default()),
            Fact::Output(answer) => {
                let returned = take_by::<X>(self.monitor.model(), &mut self.open, node, answer);
                if returned.is_some_and(|(request, output)| !self.monitor.complete(&request, &output)) {
                    return Err(Violation::default());
                }
            }
            // A crash leaves its node's requests open: they may have been saved or passed on, and take effect later.
            _ => {}
        }
        Ok(())
    }

    fn explain(violation: Violation, facts: &[Seen<'_, X>]) -> Violation {
        Self::default().explained(violation, facts)
    }

    fn explained(&self, violation: Violation, facts: &[Seen<'_, X>]) -> Violation {
        if let Some((_, why)) = first_unexplained_answer(self.monitor.model(), facts) {
            return Violation { focus: violation.focus, ..why };
        }
        X::ANSWER_KINDS
            .and_then(|kinds| kinds.judge(facts).err())
            .expect("an answer has no order, or is of a wrong kind")
    }
}

impl<X: LinearizableWorkload> History<X> {
    /// Judges whether the nodes look like one object.
    ///
    /// # Errors
    ///
    /// If an answer is of the [wrong kind](Workload::ANSWER_KINDS), or no order of the operations explains it. The first
    /// such answer is shown.
    pub fn is_linearizable(&self) -> Verdict {
        self.check_answer_kinds()?;
        first_unexplained_answer(&X::object(&self.run), &self.seen(self.facts.len()))
            .map_or(Ok(()), |(index, why)| Err(why.at(self.facts[index].event)))
    }

    /// Judges whether an order of the operations explains all answers; `None` if that takes more than these limits.
    pub fn linearizable_within(&self, limits: Limits) -> Option<Verdict> {
        let unexplained = unexplained_within(&X::object(&self.run), &self.seen(self.facts.len()), limits).ok()?;
        Some(unexplained.map_or(Ok(()), |(index, why)| Err(why.at(self.facts[index].event))))
    }
}

/// The title of a history that is not linearizable, in an exercise that has no [promise](LinearizableWorkload::PROMISE)
/// for it.
const LINEARIZABLE: &str = "Every history is linearizable";

/// The first answer that no order explains, as an index into all facts.
fn first_unexplained_answer<X: LinearizableWorkload>(
    object: &X::Object,
    facts: &[Seen<'_, X>],
) -> Option<(usize, Violation)> {
    unexplained_within(object, facts, Limits::default())
        .unwrap_or_else(|steps| panics::give_up(&format!("a history of a few dozen operations took {steps} steps")))
}

/// The first answer among these facts that no order explains, as its index and its violation.
///
/// # Errors
///
/// The number of steps after which the checker has reached its limits.
pub fn unexplained_within<X: LinearizableWorkload>(
    object: &X::Object,
    facts: &[Seen<'_, X>],
    limits: Limits,
) -> Result<Option<(usize, Violation)>, u64> {
    let mut operations = Operations::new();
    let mut open = Open::<X>::new();
    let mut ids = BTreeMap::new();
    // The indices of all calls and returns.
    let mut moments = Vec::new();
    for (index, Seen { at_us, node, fact, .. }) in facts.iter().enumerate() {
        match fact {
            Fact::Request(request) if X::is_call(request) => {
                if X::IS_REPEATED && ids.contains_key(request) {
                    continue;
                }
                open.insert(request.clone(), *node);
                ids.insert(request.clone(), operations.invoke(*at_us, X::caller(request), X::call(request)));
            }
            Fact::Output(answer) => {
                let Some((request, output)) = take_by::<X>(object, &mut open, *node, answer) else { continue };
                operations.complete(*at_us, ids[&request], output);
            }
            _ => continue,
        }
        moments.push(index);
    }
    let why = match check(object, &operations, limits) {
        linearizability::Verdict::Linearizable(_) => return Ok(None),
        linearizability::Verdict::NotLinearizable(why) => why,
        linearizability::Verdict::Undecided { steps } => return Err(steps),
    };
    let culprit = why.culprit();
    let returned = culprit.returned.expect("a culprit has returned");
    let index = moments[returned.place];
    let happened = format!(
        "at {} ms, {} responded to {} with `{}`, but no valid order of the operations gives that result",
        ms_of_us(returned.at_us),
        facts[index].node,
        culprit.client,
        linearizability::shortened(&culprit.label)
    );
    let expected = "each operation appears to take effect at one instant between its request and its response";
    let mut violation = Violation::of(X::PROMISE.unwrap_or(LINEARIZABLE), happened, expected, describe_order(&why))
        .about([facts[index].node]);
    // The last answer before the offending request. The diagram would leave it out if no chain of events led from there
    // to here.
    let before = |one: &&Interval| one.returned.is_some_and(|returned| returned.place < culprit.invoked.place);
    if let Some(returned) =
        why.operations.iter().filter(before).filter_map(|one| one.returned).max_by_key(|returned| returned.place)
    {
        violation = violation.because(facts[moments[returned.place]].event);
    }
    Ok(Some((index, violation.with_intervals(move |width| intervals(&why, Size { width, ..Size::default() })))))
}

/// Describes the order that explains the other responses, and in which the offending operation has no place.
fn describe_order(why: &Counterexample) -> String {
    const MAX_LISTED: usize = 5;
    let others = why.order.iter().filter(|index| **index != why.culprit);
    let mut labels: Vec<String> =
        others.map(|index| format!("`{}`", linearizability::shortened(&why.operations[*index].label))).collect();
    if labels.is_empty() {
        return "no earlier or concurrent operation explains it".to_owned();
    }
    if labels.len() > MAX_LISTED {
        let left_out = labels.len() - MAX_LISTED;
        labels.splice(..left_out, ["…".to_owned()]);
    }
    format!("it fits nowhere in the order so far: {}", labels.join(", "))
}
