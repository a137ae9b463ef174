//! Clients that retry until they are answered. Each makes one request at a time, and tries one node after another if
//! necessary.
//!
//! The clients' state is derived from the history of the run, in which `Fact::Request` is a request and `Fact::Output` is a
//! node's output. A [`Tally`] is such a state, which is updated with each new fact.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::Range;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, History, Monitor, Seen, Step, Tally, TimedFact, Workload};
use render::explain::{plural, thousands};

use crate::RequestId;

/// How long a client waits for an answer before it asks another node, in milliseconds.
pub const RETRY_MS: u64 = 100;

/// How many requests a client queues at most while it waits for an answer.
/// Further requests are dropped, so that a long outage leaves no backlog that a correct store could not serve in time.
const MAX_QUEUED: u32 = 3;

/// How long a client needs to follow a redirect to another node, in milliseconds.
const REDIRECT_MS: u64 = 10;

/// The meaning of an output for the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reply {
    /// The answer that the client wanted.
    Answer,
    /// The client has to ask another node: this one, if one is named.
    Elsewhere(Option<NodeId>),
}

/// Clients that retry until they are answered.
pub trait RetryingWorkload: Workload + Sized {
    /// How soon after the last fault every client must have an answer, in milliseconds.
    const PATIENCE_MS: u64;

    /// The id of a request; `None` if this input does not come from a client.
    fn id(input: &Self::Input) -> Option<RequestId>;

    /// The request that this output is about, and what the output means to the client.
    fn reply(output: &Self::Output) -> (RequestId, Reply);

    /// The nodes that can be asked, if this node is asked first.
    fn servers(input: &Self::Input, first: NodeId, history: &History<Self>) -> Range<usize>;
}

/// The state of all clients. A history keeps one tally, so a workload with a tally of its own makes this a part of it.
#[derive(Default)]
pub struct ClientStates {
    clients: BTreeMap<u16, ClientState>,
    /// When each request was last sent to each node, in milliseconds.
    asked_ms: BTreeMap<(RequestId, NodeId), u64>,
    answered: BTreeSet<RequestId>,
    /// The requests that were made and are not answered.
    waiting: BTreeSet<RequestId>,
}

/// One sending of a request.
#[derive(Clone, Copy)]
struct Attempt {
    id: RequestId,
    sent_ms: u64,
    node: NodeId,
}

/// The state of one client.
#[derive(Clone, Default)]
struct ClientState {
    /// The last request that is answered.
    answered: Option<RequestId>,
    /// The last attempt of the unanswered request.
    open: Option<Attempt>,
    /// When the client can follow a redirect, and to which node.
    redirect: Option<(u64, NodeId)>,
    /// The nodes that the client has tried for the open request, least recently tried first.
    tried: Vec<NodeId>,
}

impl<W: RetryingWorkload> Tally<W> for ClientStates {
    fn see(&mut self, observed: &TimedFact<W>) {
        match &observed.fact {
            Fact::Request(input) => {
                let Some(id) = W::id(input) else { return };
                self.asked_ms.insert((id, observed.node), observed.at_ms());
                if !self.answered.contains(&id) {
                    self.waiting.insert(id);
                }
                let client = self.clients.entry(id.client).or_default();
                if client.answered < Some(id) {
                    let is_retry = client.open.is_some_and(|open| open.id == id);
                    client.tried.retain(|tried| is_retry && *tried != observed.node);
                    client.tried.push(observed.node);
                    client.open = Some(Attempt { id, sent_ms: observed.at_ms(), node: observed.node });
                    client.redirect = None;
                }
            }
            Fact::Output(output) => {
                let (id, reply) = W::reply(output);
                let client = self.clients.entry(id.client).or_default();
                if let Reply::Elsewhere(other) = reply {
                    client.redirect = other.map(|other| (observed.at_ms() + REDIRECT_MS, other));
                    return;
                }
                client.answered = client.answered.max(Some(id));
                client.open = client.open.filter(|open| client.answered < Some(open.id));
                self.answered.insert(id);
                self.waiting.remove(&id);
            }
            _ => {}
        }
    }
}

/// The last request of a client that was answered.
pub fn answered<W: RetryingWorkload>(client: u16, history: &History<W>) -> Option<RequestId> {
    history.tally(|all: &ClientStates| all.clients.get(&client)?.answered)
}

/// When this request was last sent to that node, in milliseconds.
pub fn asked_ms<W: RetryingWorkload>(id: RequestId, node: NodeId, history: &History<W>) -> Option<u64> {
    history.tally(|all: &ClientStates| all.asked_ms.get(&(id, node)).copied())
}

/// Whether the last fact is an answer, and no client waits for another answer.
pub fn is_everybody_answered<W: RetryingWorkload>(history: &History<W>) -> bool {
    let is_reply = |fact: &Fact<W>| matches!(fact, Fact::Output(output) if W::reply(output).1 == Reply::Answer);
    history.facts.last().is_some_and(|observed| is_reply(&observed.fact))
        && history.tally(|all: &ClientStates| all.waiting.is_empty())
}

/// A client sends a request, first to this node, and retries until it is answered. It makes no other request before
/// that. If it has moved on to a later request before it got to this one, it skips this one.
pub fn ask<W: RetryingWorkload>(request: W::Input, first: NodeId, history: &History<W>) -> Step<W> {
    let is_up = |node| history.view(node, history.facts.len()).is_some();
    history.tally(|all: &ClientStates| all.ask(request, first, is_up, history))
}

impl ClientStates {
    /// Whether this request has been answered.
    pub fn is_answered(&self, id: RequestId) -> bool {
        self.answered.contains(&id)
    }

    /// The next step of a client that [asks](ask), given which nodes are up.
    pub fn ask<W: RetryingWorkload>(
        &self,
        request: W::Input,
        first: NodeId,
        is_up: impl Fn(NodeId) -> bool,
        history: &History<W>,
    ) -> Step<W> {
        let id = W::id(&request).expect("a client asks");
        let state = self.clients.get(&id.client).cloned();
        let ClientState { answered, open, redirect, tried } = state.unwrap_or_default();
        let servers = W::servers(&request, first, history);
        let servers_from = |first: NodeId| {
            servers.clone().cycle().skip(first.index() - servers.start).take(servers.len()).map(NodeId::new)
        };
        let is_up = |node: &NodeId| is_up(*node);
        let next = match open {
            _ if answered >= Some(id) => return Step::Skip,
            Some(open) if open.id.number + MAX_QUEUED < id.number => return Step::Skip,
            Some(open) if open.id < id => {
                // An earlier request is still open, so this one waits. Any short interval would do for looking again.
                return Step::Repeat { at_ms: history.now_ms + 2 * REDIRECT_MS, node: first, request };
            }
            Some(open) if open.id > id => return Step::Skip,
            Some(Attempt { sent_ms, node: asked, .. }) => {
                // Pick the least recently tried node. Others may redirect the client back and forth, or to a node that
                // is down.
                let recency = |node: &NodeId| tried.iter().position(|tried| tried == node);
                let next = || servers_from(asked).skip(1).chain([asked]).filter(is_up).min_by_key(recency);
                let after_timeout = || Some((sent_ms + RETRY_MS, next()?));
                // A redirect may name any node, even one that must not be asked for this.
                redirect.filter(|(_, other)| is_up(other) && servers.contains(&other.index())).or_else(after_timeout)
            }
            None => servers_from(first).find(is_up).map(|node| (0, node)),
        };
        next.map_or(Step::Wait, |(at_ms, node)| Step::Repeat { at_ms, node, request })
    }
}

/// A duplicate of a request arrives long after the request was answered. It was in flight all that time.
pub fn late<W: RetryingWorkload>(request: &W::Input, history: &History<W>) -> Step<W> {
    let is_answered = W::id(request).is_some_and(|id| history.tally(|all: &ClientStates| all.is_answered(id)));
    if is_answered { Step::Ask(request.clone()) } else { Step::Skip }
}

/// Whether each client makes one request at a time, with rising numbers. Copies of earlier requests may come at any time.
pub fn is_one_at_a_time<W: RetryingWorkload>(history: &History<W>) -> bool {
    let mut turns = Turns::default();
    history.facts.iter().all(|observed| match &observed.fact {
        Fact::Request(input) => W::id(input).is_none_or(|id| turns.ask(id)),
        Fact::Output(output) => {
            if let (id, Reply::Answer) = W::reply(output) {
                turns.answered.insert(id);
            }
            true
        }
        _ => true,
    })
}

/// The requests that were made, and those that were answered.
#[derive(Default)]
struct Turns {
    asked: BTreeSet<RequestId>,
    answered: BTreeSet<RequestId>,
}

impl Turns {
    /// Takes note of a request. Returns whether it is a copy, or follows an answer to its client's last request.
    fn ask(&mut self, id: RequestId) -> bool {
        let last = self.asked.iter().rfind(|other| other.client == id.client).copied();
        !self.asked.insert(id) || last.is_none_or(|last| last < id && self.answered.contains(&last))
    }
}

/// The title of a violation of [`Answered`]. It is true with and without faults.
pub const ANSWERED_IN_TIME: &str = "Every client is answered in time";

/// The rule that every request is eventually answered.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Answered {
    /// The unanswered requests, with their descriptions.
    open: BTreeMap<RequestId, String>,
    done: BTreeSet<RequestId>,
}

impl<W: RetryingWorkload<Input: fmt::Display>> Monitor<W> for Answered {
    fn see(&mut self, _: NodeId, fact: &Fact<W>) -> Verdict {
        match fact {
            Fact::Request(input) => {
                if let Some(id) = W::id(input).filter(|id| !self.done.contains(id) && !self.open.contains_key(id)) {
                    self.open.insert(id, input.to_string());
                }
            }
            Fact::Output(output) => {
                let (id, reply) = W::reply(output);
                if reply == Reply::Answer {
                    self.open.remove(&id);
                    self.done.insert(id);
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn settled(&self) -> Verdict {
        let Some(description) = self.open.values().next() else { return Ok(()) };
        Err(Violation::of(
            ANSWERED_IN_TIME,
            format!("the store {description}, but the client gets no result in time"),
            format!("a result within {} ms, as long as there are no faults", thousands(W::PATIENCE_MS)),
            "no result",
        ))
    }

    /// Says how often the client has tried, and whether it met silence or redirects.
    fn explain(violation: Violation, history: &[Seen<'_, W>]) -> Violation {
        let mut rule = Answered::default();
        history.iter().for_each(|observed| drop(rule.see(observed.node, observed.fact)));
        let Some(id) = rule.open.keys().next().copied() else { return violation };
        let attempts =
            history.iter().filter(|observed| matches!(observed.fact, Fact::Request(input) if W::id(input) == Some(id)));
        let first = attempts.clone().next().expect("an open request was made");
        let redirects =
            history.iter().filter(|observed| matches!(observed.fact, Fact::Output(output) if W::reply(output).0 == id));
        let actual = format!(
            "the client made {}, starting at {} ms, and got {} but no result",
            plural(attempts.count() as u64, "attempt"),
            thousands(first.at_us / 1_000),
            plural(redirects.count() as u64, "redirect")
        );
        Violation { actual, ..violation }.because(first.event)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether client 1 may make this request after its request 2.
    fn may_follow(is_answered: bool, client: u16, number: u32) -> bool {
        let first = RequestId { client: 1, number: 2 };
        let mut turns = Turns::default();
        assert!(turns.ask(first));
        turns.answered.extend(is_answered.then_some(first));
        turns.ask(RequestId { client, number })
    }

    #[test]
    fn a_new_request_needs_an_answer_to_the_last_one_and_a_greater_number() {
        assert!(may_follow(true, 1, 5));
        assert!(!may_follow(false, 1, 5));
        assert!(!may_follow(true, 1, 1));
    }

    #[test]
    fn copies_and_other_clients_need_not_wait() {
        assert!(may_follow(false, 1, 2));
        assert!(may_follow(true, 1, 2));
        assert!(may_follow(false, 2, 1));
    }
}
