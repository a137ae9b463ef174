//! The simulated environment of the store: the behaviour of its clients, and the state that rules can see of a replica.
//!
//! The replicas either run a real consensus log, or use a log that one extra node simulates. That node is the *keeper*.
//!
//! - `playground`: what a player may do.
//! - `raft_log`: a log that is made of a learner's `raft`.
//! - `redis`: how `cargo xtask run` translates Redis commands.

pub mod playground;
pub mod raft_log;
pub mod redis;

use std::borrow::Cow;
use std::fmt;

use check::objects::quoted_key;
use explore::Violation;
use harness::NodeId;
use harness::processes::answer_kinds::{AnswerKinds, Id, Kind, Scope};
use harness::processes::{Act, Aimed, Entry, History, Run, Schedule, Shrinking, Stages, Step, Workload};
use raft_log::Election;
use serde::{Deserialize, Serialize};
use shared_log::layers::{self, LogView};
use shared_log::{Config, Either, Group, Index, Node};
use sim::picture::{Colour, Part};
use sim::{Protocol, Tone};
use store::retrying::{self, Reply, RetryingWorkload};
use store::{Operation, Request, RequestId, Short};

use super::contract::{Answer, Outcome, PATIENCE_MS, ReplicatedKv};

/// The learner's file with the store, which a failure names if the store is to blame and not the log.
pub const STORE_FILE: &str = "replicated_kv.rs";

/// The keys whose strings the rules can see. Two are long, differ only near their end, and contain common separators,
/// so that a store which truncates or parses keys mixes them up.
pub const KEYS: [&str; 3] =
    ["x", "seats=12; row=3; of the late show on Friday", "seats=12; row=3; of the late show on Saturday"];

/// In a series, how long a client takes from an answer to its next request, in milliseconds.
const THINK_TIME_MS: u64 = 4;

/// The default log of the replicas.
pub type DefaultLog<R> = Either<<R as shared_log::Replica>::Entry, <R as shared_log::Replica>::State>;

/// The state of a replica that rules can see. The keeper has the default view.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct View {
    /// The node that the replica believes to be the leader.
    pub leader: Option<NodeId>,
    /// The index at which the replica's leadership began, if it believes that it leads.
    pub leads_since: Option<Index>,
    /// The last index that the replica has applied.
    pub applied: Index,
    /// The strings under all keys.
    pub strings: Vec<String>,
    /// The last index that the replica was handed.
    pub handed: Index,
    /// How many of the handed entries were proposed by a replica. The blank entry with which a leader begins does not
    /// count.
    pub proposed: u64,
    /// The index of the replica's last kept snapshot, and its size in bytes.
    pub kept: (Index, usize),
    /// The index of the last snapshot that the replica was handed since its boot; 0 if there was none.
    pub restored: Index,
    /// The log's notifications to the replica, if the log is a learner's too.
    pub log: Option<LogView>,
    /// The role, term and vote of the Raft below the replica, if that is the learner's `raft`.
    pub election: Option<Election>,
}

impl View {
    /// Reads the view of this node.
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
            restored: node.restored(),
            log: None,
            election: None,
        }
    }
}

/// Which nodes keep the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Log {
    /// The last node, which has no replica, simulates the log.
    Played,
    /// All nodes keep the log together.
    Real,
}

impl Log {
    /// The number of nodes in a run with this many replicas.
    pub fn nodes(self, replicas: usize) -> usize {
        replicas + usize::from(self != Log::Real)
    }

    /// The number of replicas in a run with this many nodes.
    pub fn replicas(self, nodes: usize) -> usize {
        nodes - self.nodes(0)
    }

    /// The configurations for a cluster of `nodes` nodes.
    pub fn configs(self, nodes: usize) -> Vec<Config<()>> {
        let replicas = self.replicas(nodes);
        let keeper = (replicas < nodes).then_some(NodeId::new(replicas));
        let group = Group { members: (0..replicas).map(NodeId::new).collect(), keeper, lag_ms: 0, slack_ms: 0 };
        (0..nodes).map(|node| Config { group: group.clone(), replica: (node < replicas).then_some(()) }).collect()
    }
}

/// The position of a client among [`Workload::CLIENTS`]. Those are the clients' lanes in a diagram, and all clients
/// after the ninth share the last one.
fn lane(client: u16) -> Option<usize> {
    usize::from(client).checked_sub(1).map(|index| index.min(Serving::CLIENTS.len() - 1))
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
        if let Some(election) = now.election {
            return election.news(before.and_then(|before| before.election));
        }
        let role = match (before.and_then(|before| before.leads_since), now.leads_since) {
            (before, Some(since)) if before != Some(since) => Some((Tone::Good, format!("leads from index {since}"))),
            (Some(_), None) => Some((Tone::Plain, "steps down".to_owned())),
            _ => None,
        };
        // Rules judge the strings, so a change of one needs a row that the diagram of a failure can highlight.
        let previous = |key: usize| before.and_then(|before| before.strings.get(key)).map_or("", String::as_str);
        let changed = now.strings.iter().enumerate().filter(|(key, string)| previous(*key) != string.as_str());
        let holds = changed
            .map(|(key, string)| (Tone::Plain, format!("holds \"{}\" under {}", Short(string), quoted_key(KEYS[key]))));
        role.into_iter().chain(holds).collect()
    }

    fn picture(view: &View) -> Vec<Part> {
        let role = match view.leads_since {
            Some(_) => Part::role("Leader", Colour::Gold),
            None => Part::role("Follower", Colour::Blue),
        };
        let strings = KEYS.iter().zip(&view.strings).filter(|(_, string)| !string.is_empty());
        let strings = Part::table("strings", strings.map(|(key, string)| (key, format!("{string:?}"))));
        vec![role, Part::value("applied", view.applied), strings]
    }
}

sim::codec!(Answer, View);

/// An entry of a schedule that is no fault: a client's requests to a replica, or the replica's lag.
#[derive(Clone, Debug, Serialize)]
pub enum ClientAction {
    /// A client makes a request.
    Ask(Request),
    /// A client makes a series of similar requests with consecutive numbers, each after the answer to the previous one.
    /// The second field is their total number. Appended values are numbered, too.
    Series(Request, u64),
    /// A client writes an empty string under several keys, one after another. The fields are the id of its first
    /// request and the number of keys.
    Tour(RequestId, u64),
    /// A copy of an old request arrives, which has been in flight all the time.
    Late(Request),
    /// From the start, the replica may be handed entries this many milliseconds after it learns that they are
    /// committed.
    Lag(u64),
}

impl ClientAction {
    /// The client's request, if this action has one.
    pub fn request(&mut self) -> Option<&mut Request> {
        match self {
            ClientAction::Ask(request) | ClientAction::Series(request, _) | ClientAction::Late(request) => {
                Some(request)
            }
            ClientAction::Tour(..) | ClientAction::Lag(_) => None,
        }
    }
}

impl fmt::Display for ClientAction {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ClientAction::Ask(request) => request.fmt(out),
            ClientAction::Series(request, 1) => request.fmt(out),
            ClientAction::Series(request, times) => write!(out, "{request}, {times} times, one after another,"),
            ClientAction::Tour(id, 1) => write!(out, "is asked ({id:?}): put \"\" under a key"),
            ClientAction::Tour(id, keys) => {
                write!(out, "is asked ({id:?}): put \"\" under {keys} keys, one after another,")
            }
            ClientAction::Late(request) => write!(out, "{request}, once more"),
            ClientAction::Lag(ms) => {
                write!(out, "is handed entries up to {ms} ms after it knows that they are committed,")
            }
        }
    }
}

/// A client makes `times` requests, each after the answer to the previous one.
fn one_after_another(
    RequestId { client, number }: RequestId,
    times: u64,
    operation: impl Fn(u32) -> Operation,
    first: NodeId,
    history: &History<Serving>,
) -> Step<Serving> {
    let next = retrying::answered(client, history).map_or(number, |id| number.max(id.number + 1));
    if u64::from(next - number) >= times {
        return Step::Skip;
    }
    let request = Request { id: RequestId { client, number: next }, operation: operation(next - number) };
    match retrying::ask(request, first, history) {
        // The client checks often whether it is time for the next request.
        Step::Repeat { at_ms, node, request } => {
            Step::Repeat { at_ms: at_ms.min(history.now_ms + THINK_TIME_MS), node, request }
        }
        step => step,
    }
}

/// The request that an answer names, and the kind of the answer.
fn given(answer: &Answer) -> Option<(Id, Kind)> {
    match answer.outcome {
        Outcome::Value(_) => Some(answer.id.answered_with_value()),
        Outcome::Done => Some(answer.id.answered_with_done()),
        Outcome::NotLeader(_) => None,
    }
}

impl Workload for Serving {
    type Ask = ClientAction;
    type Extra = Log;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const ANSWER_KINDS: Option<AnswerKinds<Self>> =
        Some(AnswerKinds::new(Scope::EveryAnswer, |request: &Request| Some(request.wanted()), given));
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults();
    const CLIENTS: &[&str] = &["c1", "c2", "c3", "c4", "c5", "c6", "c7", "c8", "c9", "others"];

    const SHORT_RUNS: Option<Stages> =
        Some(crate::stages_of::replicated_kv().with_promise_from("every_history_is_linearizable", 3));

    fn replace_odd_values(asks: Vec<&mut ClientAction>) {
        tell::plain_values::count_from_one(asks.into_iter().filter_map(|ask| match ask {
            ClientAction::Ask(request) | ClientAction::Series(request, _) | ClientAction::Late(request) => {
                Some(&mut request.id.number)
            }
            ClientAction::Tour(id, _) => Some(&mut id.number),
            ClientAction::Lag(_) => None,
        }));
    }

    /// Before stage 3, code need not be linearizable if messages are lost or late.
    fn allows_short_run(history: &History<Self>, stage: usize) -> bool {
        stage >= 3 && retrying::is_one_at_a_time(history)
    }

    fn explain_stop(history: &History<Serving>, violation: Violation) -> Violation {
        layers::explain_stop(history, |view| view.log.is_some(), STORE_FILE, violation)
    }

    /// An entry that is aimed at a role ends with the last fault, but a client retries until it is answered. So at that
    /// moment a plain entry takes each such request over. It does nothing if the request has been answered.
    fn with_implied_entries(schedule: &Schedule<Serving>) -> Cow<'_, Schedule<Serving>> {
        let heal_ms = schedule.setup.heal_ms;
        let mut played = Cow::Borrowed(schedule);
        for entry in &schedule.entries {
            if let Entry::Aimed(Aimed { at_ms, act: Act::Ask { ask: ask @ ClientAction::Ask(_), .. }, .. }) = entry
                && *at_ms < heal_ms
            {
                played.to_mut().entries.push(Entry::Ask { node: NodeId::new(0), ask: ask.clone(), at_ms: heal_ms });
            }
        }
        played
    }

    fn configs(schedule: &Schedule<Serving>) -> Vec<Config<()>> {
        let mut configs = schedule.setup.extra.configs(schedule.setup.nodes);
        for entry in &schedule.entries {
            if let Entry::Ask { node, ask: ClientAction::Lag(ms), .. } = entry {
                configs[node.index()].group.lag_ms = *ms;
            }
        }
        configs
    }

    fn count(action: &mut ClientAction) -> Option<&mut u64> {
        match action {
            ClientAction::Series(_, times) | ClientAction::Tour(_, times) => Some(times),
            ClientAction::Ask(_) | ClientAction::Late(_) | ClientAction::Lag(_) => None,
        }
    }

    fn step(action: &ClientAction, first: NodeId, history: &History<Serving>) -> Step<Serving> {
        match action {
            ClientAction::Lag(_) => Step::Skip,
            ClientAction::Late(request) => retrying::late(request, history),
            ClientAction::Ask(request) => retrying::ask(request.clone(), first, history),
            ClientAction::Series(Request { id, operation }, times) => {
                let nth_operation = |index: u32| match operation.clone() {
                    Operation::Append { key, value } => Operation::Append { key, value: format!("{value}{index} ") },
                    operation => operation,
                };
                one_after_another(*id, *times, nth_operation, first, history)
            }
            ClientAction::Tour(id, keys) => {
                let put = |index: u32| Operation::Put { key: index.to_string(), value: String::new() };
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

    /// The most recent leader among the replicas that are up.
    fn leader(history: &History<Serving>) -> Option<NodeId> {
        let since = |node| Some((history.view(node, history.facts.len())?.leads_since?, node));
        history.nodes().filter_map(since).max().map(|(_, node)| node)
    }
}

impl RetryingWorkload for Serving {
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
