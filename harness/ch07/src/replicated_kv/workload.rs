//! What clients do, and what can be seen of a replica.

use std::fmt;

use harness::NodeId;
use harness::processes::{Entry, History, Run, Schedule, Step, Workload};
use serde::{Deserialize, Serialize};
use shared_log::{Config, Either, Group, Index, Node};
use sim::{Protocol, Tone};
use store::patient::{self, Patient, Reply};
use store::{Operation, Request, RequestId};

use super::contract::{Answer, Outcome, PATIENCE_MS, ReplicatedKv};

/// All keys that there are.
pub const KEYS: [&str; 3] =
    ["x", "seats=12; row=3; of the late show on Friday", "seats=12; row=3; of the late show on Saturday"];

/// How long a client needs in a series from an answer to the next request, in milliseconds.
const NEXT_MS: u64 = 4;

/// The logs that replicas stand on, unless they have another one.
pub type Given<R> = Either<<R as shared_log::Replica>::Entry, <R as shared_log::Replica>::State>;

/// What can be seen of a replica; of the keeper nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct View {
    /// Whom it takes for the leader.
    pub leader: Option<NodeId>,
    /// Where the time begins in which it leads, as far as it knows.
    pub leads_since: Option<Index>,
    /// Up to where it has applied the log.
    pub applied: Index,
    /// The strings under all keys.
    pub strings: Vec<String>,
    /// Up to where it was handed the log.
    pub handed: Index,
    /// How many of these entries were proposed by somebody: leaders begin their time with an empty one.
    pub proposed: u64,
    /// Where its last kept state stands, and how many bytes it has.
    pub kept: (Index, usize),
}

impl View {
    /// What this node shows.
    pub fn of<L: shared_log::Log<R>, R: ReplicatedKv>(node: &Node<L, R>) -> Self {
        let Some(replica) = node.replica() else { return View::default() };
        View {
            leader: node.standing().leader,
            leads_since: node.leads().then_some(node.standing().since),
            applied: replica.applied(),
            strings: KEYS.iter().map(|key| replica.value(key)).collect(),
            handed: node.handed(),
            proposed: node.proposed(),
            kept: node.kept(),
        }
    }
}

/// Who keeps the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Log {
    /// The last node, which has no replica.
    Played,
    /// All of them.
    Real,
}

impl Log {
    /// How many nodes there are if so many have a replica.
    pub fn nodes(self, replicas: usize) -> usize {
        replicas + usize::from(self != Log::Real)
    }

    /// How many of so many nodes have a replica.
    pub fn replicas(self, nodes: usize) -> usize {
        nodes - self.nodes(0)
    }

    /// What so many nodes are told.
    pub fn configs(self, nodes: usize) -> Vec<Config<()>> {
        let replicas = self.replicas(nodes);
        let keeper = (replicas < nodes).then_some(NodeId::new(replicas));
        let group = Group { members: (0..replicas).map(NodeId::new).collect(), keeper, lag_ms: 0, slack_ms: 0 };
        (0..nodes).map(|node| Config { group: group.clone(), replica: (node < replicas).then_some(()) }).collect()
    }
}

/// The place of a client among [`Workload::CLIENTS`]: who comes in a crowd has no lane of its own.
fn lane(client: u16) -> Option<usize> {
    usize::from(client).checked_sub(1).map(|place| place.min(Serving::CLIENTS.len() - 1))
}

/// Replicas with their log, and clients.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Serving;

impl Protocol for Serving {
    type Config = Config<()>;
    type Input = Request;
    type Output = Answer;
    type View = View;
    type Wire = ();

    fn addressee(output: &Answer) -> Option<usize> {
        lane(output.id.client)
    }

    fn news(before: Option<&View>, now: &View) -> Vec<(Tone, String)> {
        match (before.and_then(|before| before.leads_since), now.leads_since) {
            (before, Some(since)) if before != Some(since) => vec![(Tone::Good, format!("leads since {since}"))],
            (Some(_), None) => vec![(Tone::Plain, "leads no more".to_owned())],
            _ => Vec::new(),
        }
    }
}

sim::codec!(Answer, View);

/// What happens to a replica.
#[derive(Clone, Debug)]
pub enum Wish {
    /// A client asks it for something.
    Ask(Request),
    /// A client asks it for something, and for the like under the next number when that is answered, so many times in all. What it appends is
    /// numbered, too.
    Series(Request, u32),
    /// A client writes an empty string under so many keys, one after another. This is the name of its first request.
    Tour(RequestId, u32),
    /// A copy of an old request arrives, which was on its way all the time.
    Late(Request),
    /// From the beginning on it may be handed entries so many milliseconds later than it knows that they are committed.
    Lag(u64),
}

impl Wish {
    /// What a client wants.
    pub fn request(&mut self) -> Option<&mut Request> {
        match self {
            Wish::Ask(request) | Wish::Series(request, _) | Wish::Late(request) => Some(request),
            Wish::Tour(..) | Wish::Lag(_) => None,
        }
    }
}

impl fmt::Display for Wish {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Wish::Ask(request) => request.fmt(out),
            Wish::Series(request, times) => write!(out, "{request}, {times} times, one after another,"),
            Wish::Tour(id, keys) => write!(out, "is asked ({id:?}): put \"\" under {keys} keys, one after another,"),
            Wish::Late(request) => write!(out, "{request}, once more"),
            Wish::Lag(ms) => write!(out, "is handed entries up to {ms} ms after it knows that they are committed,"),
        }
    }
}

/// A client asks for so many things, each when it has an answer to the one before.
fn one_after_another(
    RequestId { client, number }: RequestId,
    times: u32,
    operation: impl Fn(u32) -> Operation,
    first: NodeId,
    history: &History<Serving>,
) -> Step<Serving> {
    let next = patient::answered(client, history).map_or(number, |id| number.max(id.number + 1));
    if next >= number + times {
        return Step::Skip;
    }
    let request = Request { id: RequestId { client, number: next }, operation: operation(next - number) };
    match patient::ask(request, first, history) {
        // It looks often whether it is time for the next one.
        Step::Repeat { at_ms, node, request } => {
            Step::Repeat { at_ms: at_ms.min(history.now_ms + NEXT_MS), node, request }
        }
        step => step,
    }
}

impl Workload for Serving {
    type Ask = Wish;
    type Extra = Log;

    const CLIENTS: &[&str] = &["c1", "c2", "c3", "c4", "c5", "c6", "c7", "c8", "c9", "others"];

    fn configs(schedule: &Schedule<Serving>) -> Vec<Config<()>> {
        let mut configs = schedule.setup.extra.configs(schedule.setup.nodes);
        for entry in &schedule.entries {
            if let Entry::Ask { node, ask: Wish::Lag(ms), .. } = entry {
                configs[node.index()].group.lag_ms = *ms;
            }
        }
        configs
    }

    fn step(wish: &Wish, first: NodeId, history: &History<Serving>) -> Step<Serving> {
        match wish {
            Wish::Lag(_) => Step::Skip,
            Wish::Late(request) => patient::late(request, history),
            Wish::Ask(request) => patient::ask(request.clone(), first, history),
            Wish::Series(Request { id, operation }, times) => {
                let like_it = |place: u32| match operation.clone() {
                    Operation::Append { key, value } => Operation::Append { key, value: format!("{value}{place} ") },
                    operation => operation,
                };
                one_after_another(*id, *times, like_it, first, history)
            }
            Wish::Tour(id, keys) => {
                let put = |place: u32| Operation::Put { key: place.to_string(), value: String::new() };
                one_after_another(*id, *keys, put, first, history)
            }
        }
    }

    fn client(request: &Request) -> Option<usize> {
        lane(request.id.client)
    }

    fn role(schedule: &Schedule<Serving>, node: NodeId) -> &'static str {
        let Run { nodes, extra, .. } = &schedule.setup;
        if node.index() < extra.replicas(*nodes) { "" } else { "(log)" }
    }

    /// Who leads in the latest time, of those that are up.
    fn leader(history: &History<Serving>) -> Option<NodeId> {
        let since = |node| Some((history.view(node, history.facts.len())?.leads_since?, node));
        history.nodes().filter_map(since).max().map(|(_, node)| node)
    }
}

impl Patient for Serving {
    const PATIENCE_MS: u64 = PATIENCE_MS;

    fn id(request: &Request) -> Option<RequestId> {
        Some(request.id)
    }

    fn reply(answer: &Answer) -> (RequestId, Reply) {
        let reply = match answer.outcome {
            Outcome::NotLeader(leader) => Reply::Elsewhere(leader),
            Outcome::Value(_) | Outcome::Done => Reply::Answer,
        };
        (answer.id, reply)
    }

    fn servers(_: &Request, _: NodeId, history: &History<Serving>) -> std::ops::Range<usize> {
        0..history.run.extra.replicas(history.run.nodes)
    }
}
