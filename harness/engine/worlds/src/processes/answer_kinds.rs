//! The rule that an answer is of the kind that its request asks for: a value for a read, and none for a write.
//!
//! Other rules pair a request with its first fitting answer, and pass over the rest. So this rule judges every run of a
//! workload that has [`AnswerKinds`], whichever promise the run tests.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use explore::{Verdict, Violation};
use render::explain::ms_of_us;
use sim::{NodeId, Protocol};

use super::fact::{Fact, Seen};

/// The title of a violation of this rule.
pub const RIGHT_KIND: &str = "Each request gets the right kind of response";

/// The name of a kind of request or answer, as a story shows it. Kinds are equal if their names are.
pub type Kind = Cow<'static, str>;

/// How an answer names its request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Id {
    /// By a client, and the number of the request at that client.
    OfClient(u16, u32),
    /// By a number.
    Number(u32),
    /// It does not. It belongs to a request that its node is handling at that instant.
    Unnamed,
}

/// A request, and the answer that it asks for.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Wanted {
    id: Id,
    request: Kind,
    answer: Kind,
}

impl Wanted {
    /// The request with this id is of the kind `request`, such as "a get", and asks for the kind `answer`.
    pub fn new(id: Id, request: impl Into<Kind>, answer: impl Into<Kind>) -> Self {
        Wanted { id, request: request.into(), answer: answer.into() }
    }
}

/// The answers whose kind a contract prescribes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Scope {
    /// All, also those to a retry, to a late copy, and to a request that has an answer already.
    EveryAnswer,
    /// Only the first answer to each request.
    FirstAnswer,
    /// All, until the client makes a request with a greater number.
    UntilNextRequest,
}

/// Which kind of answer each request of a protocol asks for.
/// See [`Workload::ANSWER_KINDS`](super::Workload::ANSWER_KINDS).
#[non_exhaustive]
pub struct AnswerKinds<X: Protocol + ?Sized> {
    scope: Scope,
    wanted: fn(&X::Input) -> Option<Wanted>,
    given: fn(&X::Output) -> Option<(Id, Kind)>,
}

impl<X: Protocol> AnswerKinds<X> {
    /// `wanted` is `None` for an input that needs no answer. `given` is the id and the kind of an answer, and `None` for
    /// an output that suits any request, such as a redirect.
    pub const fn new(
        scope: Scope,
        wanted: fn(&X::Input) -> Option<Wanted>,
        given: fn(&X::Output) -> Option<(Id, Kind)>,
    ) -> Self {
        AnswerKinds { scope, wanted, given }
    }

    /// Judges these facts. An answer that names no request is left to other rules.
    pub fn judge(&self, facts: &[Seen<'_, X>]) -> Verdict {
        let mut requests = Requests::default();
        for (index, observed) in facts.iter().enumerate() {
            match observed.fact {
                Fact::Request(request) => {
                    if let Some(wanted) = (self.wanted)(request) {
                        requests.ask(Asked { wanted, index, at_us: observed.at_us }, observed.node);
                    }
                }
                Fact::Output(answer) => {
                    let Some((id, kind)) = (self.given)(answer) else { continue };
                    let misfit = match id {
                        Id::Unnamed => requests.answer_unnamed(&kind, observed.node, observed.at_us),
                        id => requests.answer(id, &kind, self.scope),
                    };
                    if let Some(Asked { wanted, index, .. }) = misfit {
                        return Err(violation(wanted, &kind, observed).because(facts[*index].event));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Whether this answer names this request, and is of a kind that the request does not ask for.
    pub(super) fn is_wrong(&self, request: &X::Input, answer: &X::Output) -> bool {
        let Some((wanted, (id, kind))) = (self.wanted)(request).zip((self.given)(answer)) else { return false };
        id != Id::Unnamed && wanted.id == id && wanted.answer != kind
    }

    /// Whether the kind still matters when a request has an answer, however old the request is.
    pub(super) fn judges_every_answer(&self) -> bool {
        self.scope == Scope::EveryAnswer
    }
}

/// A request that was made, with its index among the facts.
#[derive(Clone)]
struct Asked {
    wanted: Wanted,
    index: usize,
    at_us: u64,
}

/// The requests so far.
#[derive(Default)]
struct Requests {
    /// For each id, the last request of each kind. Most workloads never use an id for two requests.
    named: BTreeMap<Id, Vec<Asked>>,
    answered: BTreeSet<Id>,
    unnamed: BTreeMap<NodeId, Unnamed>,
}

/// A node's requests that have no id.
#[derive(Default)]
struct Unnamed {
    /// The kinds of the answers that it still owes.
    owed: Vec<Kind>,
    /// The requests of the last instant that had any.
    latest: Vec<Asked>,
}

impl Requests {
    fn ask(&mut self, asked: Asked, node: NodeId) {
        if asked.wanted.id == Id::Unnamed {
            let Unnamed { owed, latest } = self.unnamed.entry(node).or_default();
            owed.push(asked.wanted.answer.clone());
            latest.retain(|earlier| earlier.at_us == asked.at_us);
            latest.push(asked);
        } else {
            let requests = self.named.entry(asked.wanted.id).or_default();
            requests.retain(|earlier| earlier.wanted.answer != asked.wanted.answer);
            requests.push(asked);
        }
    }

    /// Takes note of an answer. Returns its request, if that asks for another kind.
    fn answer(&mut self, id: Id, kind: &Kind, scope: Scope) -> Option<&Asked> {
        let requests = self.named.get(&id)?;
        let is_judged = match (scope, id) {
            (Scope::FirstAnswer, _) => self.answered.insert(id),
            (Scope::UntilNextRequest, Id::OfClient(client, _)) => {
                self.named.range(id..=Id::OfClient(client, u32::MAX)).nth(1).is_none()
            }
            (Scope::UntilNextRequest | Scope::EveryAnswer, _) => true,
        };
        misfit(requests, kind).filter(|_| is_judged)
    }

    /// As [`answer`](Requests::answer), for one without an id. It may be a late answer to an earlier request.
    fn answer_unnamed(&mut self, kind: &Kind, node: NodeId, at_us: u64) -> Option<&Asked> {
        let Unnamed { owed, latest } = self.unnamed.get_mut(&node)?;
        if let Some(position) = owed.iter().position(|owed| owed == kind) {
            owed.swap_remove(position);
            return None;
        }
        misfit(latest, kind).filter(|asked| asked.at_us == at_us)
    }
}

/// The last of these requests, unless one of them asks for this kind of answer.
fn misfit<'a>(requests: &'a [Asked], kind: &Kind) -> Option<&'a Asked> {
    requests.last().filter(|_| requests.iter().all(|asked| asked.wanted.answer != *kind))
}

fn violation<X: Protocol>(wanted: &Wanted, given: &Kind, answer: &Seen<'_, X>) -> Violation {
    let Wanted { id, request, answer: expected } = wanted;
    let named = match id {
        Id::OfClient(client, number) => format!("request c{client}#{number}, which is {request},"),
        Id::Number(number) => format!("request #{number}, which is {request},"),
        Id::Unnamed => request.to_string(),
    };
    let happened = format!("at {} ms, {} responded to {named} with {given}", ms_of_us(answer.at_us), answer.node);
    Violation::of(RIGHT_KIND, happened, format!("{expected} for {request}"), given.to_string())
        .about([answer.node])
        .at(answer.event)
}
