//! Requests that the nodes have rejected. They had no effect, so linearizability is judged without them, as Jepsen does
//! with an operation that ends in `:fail`.
//!
//! A node can speak only for the attempt that it got. If a client has retried, a follower's rejection says nothing about
//! the attempt that the leader is still working on. So a request is left out only when all its attempts are rejected.

use std::collections::{BTreeMap, BTreeSet};

use check::linearizability::{Limits, shortened};
use explore::{Verdict, Violation};
use harness::processes::linearizable::{LinearizableWorkload, unexplained_within};
use harness::processes::{Fact, Seen};
use render::explain::{list_in_words, ms_of_us};
use sim::NodeId;

use crate::system::{LINEARIZABLE, Own, System};
use crate::value::{Output, Request};

/// What has become of each request of a run.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub(crate) struct Attempts(BTreeMap<Request, Status>);

#[derive(Clone, PartialEq, Eq, Hash)]
enum Status {
    /// Its only attempt is open, so any rejection is about that attempt.
    First(NodeId),
    /// These nodes have one open attempt each. A rejection counts only if the attempt's own handler has made it, because
    /// a later one may be a duplicate of the rejection of another attempt.
    Retried(BTreeSet<NodeId>),
    /// A node got it again while an attempt was open there. No rejection can be matched with that attempt any more.
    Uncertain,
    Rejected,
    Answered,
}

/// What an output means for a request, where that differs from an ordinary answer.
pub(crate) enum Turn {
    /// Its last open attempt is rejected.
    Rejected(Request),
    /// It is carried out, although all its attempts were rejected.
    AnsweredAnyway(Request),
}

impl Attempts {
    pub fn see(&mut self, system: &System, node: NodeId, fact: &Fact<Own>) -> Option<Turn> {
        match fact {
            Fact::Request(request) => {
                self.see_attempt(node, request);
                None
            }
            Fact::Output(output) if system.is_rejection(output) => self.see_rejection(system, node, output),
            Fact::Output(output) => self.see_result(system, output),
            _ => None,
        }
    }

    fn see_attempt(&mut self, node: NodeId, request: &Request) {
        let retried = |mut open: BTreeSet<_>| if open.insert(node) { Status::Retried(open) } else { Status::Uncertain };
        let status = match self.0.remove(request) {
            None => Status::First(node),
            Some(Status::First(first)) => retried(BTreeSet::from([first])),
            Some(Status::Retried(open)) => retried(open),
            Some(Status::Rejected) => retried(BTreeSet::new()),
            Some(status @ (Status::Uncertain | Status::Answered)) => status,
        };
        self.0.insert(request.clone(), status);
    }

    fn see_rejection(&mut self, system: &System, node: NodeId, output: &Output) -> Option<Turn> {
        let is_immediate = |request: &Request| output.during_request == Some(request.number);
        let candidates = self.0.iter_mut().filter(|(it, status)| status.is_open() && system.replies_to(it, output));
        let (request, status) = candidates.min_by_key(|(request, _)| !is_immediate(request))?;
        let is_rejected = match status {
            Status::First(_) => true,
            Status::Retried(open) => is_immediate(request) && open.remove(&node) && open.is_empty(),
            _ => false,
        };
        is_rejected.then(|| {
            *status = Status::Rejected;
            Turn::Rejected(request.clone())
        })
    }

    /// Two requests may be equal. Then the output answers the first that is open, or else repeats an earlier answer.
    fn see_result(&mut self, system: &System, output: &Output) -> Option<Turn> {
        let candidates = self.0.iter_mut().filter(|(request, _)| system.replies_to(request, output));
        let (request, status) = candidates.min_by_key(|(_, it)| (!it.is_open(), **it == Status::Rejected))?;
        let before = std::mem::replace(status, Status::Answered);
        (before == Status::Rejected).then(|| Turn::AnsweredAnyway(request.clone()))
    }
}

impl Status {
    fn is_open(&self) -> bool {
        !matches!(self, Status::Rejected | Status::Answered)
    }
}

type Object = <Own as LinearizableWorkload>::Object;

/// An operation that is left out of the history. The numbers are indices of facts.
struct LeftOut {
    request: Request,
    attempts: Vec<usize>,
    rejection: usize,
}

/// The facts of a run, and what was rejected in them.
struct Run<'a> {
    object: &'a Object,
    facts: &'a [Seen<'a, Own>],
    limits: Limits,
    left_out: Vec<LeftOut>,
}

/// Whether the facts are linearizable without the rejected requests; `None` if that takes more than these limits.
pub(crate) fn judge(object: &Object, facts: &[Seen<'_, Own>], limits: Limits) -> Option<Verdict> {
    let mut run = Run { object, facts, limits, left_out: Vec::new() };
    let mut attempts = Attempts::default();
    let mut asked: BTreeMap<&Request, Vec<usize>> = BTreeMap::new();
    for (index, seen) in facts.iter().enumerate() {
        if let Fact::Request(request) = seen.fact {
            asked.entry(request).or_default().push(index);
        }
        match attempts.see(&object.0, seen.node, seen.fact) {
            Some(Turn::Rejected(request)) => {
                let attempts = asked.remove(&request).unwrap_or_default();
                run.left_out.push(LeftOut { request, attempts, rejection: index });
            }
            Some(Turn::AnsweredAnyway(request)) => return Some(Err(run.answered_anyway(&request, index))),
            None => {}
        }
    }
    let unexplained = run.unexplained(facts.len(), &Vec::from_iter(&run.left_out)).ok()?;
    Some(unexplained.map_or(Ok(()), |(answer, violation)| Err(run.with_rejections(violation, answer))))
}

impl Run<'_> {
    /// The first answer before `end` that no order explains without these operations.
    fn unexplained(&self, end: usize, without: &[&LeftOut]) -> Result<Option<(usize, Violation)>, u64> {
        let skipped = BTreeSet::from_iter(without.iter().flat_map(|it| &it.attempts));
        let kept = Vec::from_iter((0..end).filter(|index| !skipped.contains(index)));
        let facts = Vec::from_iter(kept.iter().map(|index| Seen { ..self.facts[*index] }));
        let unexplained = unexplained_within(self.object, &facts, self.limits)?;
        Ok(unexplained.map(|(index, violation)| (kept[index], violation.at(facts[index].event))))
    }

    /// Adds the rejected requests that would explain this answer, if there are any.
    fn with_rejections(&self, violation: Violation, answer: usize) -> Violation {
        let earlier = Vec::from_iter(self.left_out.iter().filter(|it| it.attempts[0] < answer));
        let fits_without = |without: &[&LeftOut]| matches!(self.unexplained(answer + 1, without), Ok(None));
        if earlier.is_empty() {
            return violation;
        }
        let violation =
            Violation { actual: format!("without the rejected requests, {}", violation.actual), ..violation };
        if !fits_without(&[]) {
            return violation;
        }
        let mut unneeded = Vec::new();
        let mut needed = Vec::new();
        for operation in earlier.iter().copied() {
            unneeded.push(operation);
            if !fits_without(&unneeded) {
                needed.extend(unneeded.pop());
            }
        }
        let requests = Vec::from_iter(needed.iter().map(|it| label(&it.request)));
        let rejections = Vec::from_iter(needed.iter().map(|it| self.rejection_in_words(it)));
        let happened = format!(
            "{}. The answer would fit if {} had taken effect, but {}",
            violation.happened,
            list_in_words(&requests),
            list_in_words(&rejections)
        );
        let expected = "an order of the operations in which no rejected request takes effect".to_owned();
        // A rejection may come after the answer, and the promise is not broken until it does.
        let last = earlier.iter().map(|it| it.rejection).fold(answer, usize::max);
        let causes = needed.iter().map(|it| it.rejection).chain([answer]).filter(|index| *index != last);
        let rejecters = needed.iter().map(|it| self.facts[it.rejection].node);
        let violation = Violation { happened, expected, ..violation }.about(rejecters).at(self.facts[last].event);
        causes.map(|index| self.facts[index].event).fold(violation, Violation::because)
    }

    fn answered_anyway(&self, request: &Request, answer: usize) -> Violation {
        let operation = self.left_out.iter().rfind(|it| it.request == *request).expect("the request was rejected");
        let Seen { at_us, node, event, fact } = self.facts[answer];
        let Fact::Output(output) = fact else { unreachable!("only an output answers a request") };
        let happened = format!(
            "at {} ms {node} answered {}, although {}",
            ms_of_us(at_us),
            label(request),
            self.rejection_in_words(operation)
        );
        let actual = format!("it is rejected, and then answered with `{}`", output.value.shortened());
        Violation::of(LINEARIZABLE, happened, "a rejected request is never carried out", actual)
            .about([node, self.facts[operation.rejection].node])
            .at(event)
            .because(self.facts[operation.rejection].event)
    }

    fn rejection_in_words(&self, operation: &LeftOut) -> String {
        let Seen { at_us, node, .. } = self.facts[operation.rejection];
        format!("{node} rejected {}'s request at {} ms", Own::caller(&operation.request), ms_of_us(at_us))
    }
}

fn label(request: &Request) -> String {
    format!("{}'s `{}`", Own::caller(request), shortened(&format!("{:?}", request.value)))
}
