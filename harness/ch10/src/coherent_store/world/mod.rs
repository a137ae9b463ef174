//! The simulated environment of the sharded store: its clients, its controller, and the state that rules can observe.
//!
//! Clients run transactions and retry until they have an answer. The controller moves shards by telling each group a
//! new assignment. It retries like a client.
//!
//! The term *assignment* is defined in `ch10/src/lib.rs`.

mod layout;
mod playground;
pub mod redis;
mod short_runs;

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::fmt;

use explore::Violation;
use harness::NodeId;
use harness::processes::answer_kinds::{AnswerKinds, Id, Kind, Scope, Wanted};
use harness::processes::{Entry, History, Run, Schedule, Shrinking, Stages, Step, Workload};
use render::explain::plural;
use serde::{Deserialize, Serialize};
use shared_log::layers::{self, LogView};
use shared_log::{Config, Either, Index, Log, Node};
use sim::picture::{Colour, Part};
use sim::{Protocol, Tone};
use store::retrying::{self, Reply, RetryingWorkload};
use store::{RequestId, SHARDS, Shard};

use super::contract::{
    Answer, Assignment, CLIENT_MESSAGES, Cluster, CoherentStore, Operation, Outcome, PATIENCE_MS, Request,
    SPARE_MESSAGES, Task,
};

pub use layout::Layout;
pub use playground::playground;

/// The learner's file. If the log below it is theirs too, a failure report says which of the two is at fault.
pub const STORE_FILE: &str = "coherent_store.rs";

/// All keys. Two of them are in shard 0, two in shard 7, and one in each other shard.
pub const KEYS: [&str; 10] = ["ann", "dan", "joe", "hal", "fay", "bob", "eve", "gus", "cat", "leo"];

/// The controller's client number for the first group. It uses the next number for the next group, and so on.
pub const CONTROLLER: u16 = 101;

/// The controller's name in a failure report.
const CONTROLLER_NAME: &str = "controller";

/// The logs that replicas use by default.
pub type Given<R> = Either<<R as shared_log::Replica>::Entry, <R as shared_log::Replica>::State>;

/// The observable state of a replica. A node that only simulates a log has the default view.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct View {
    /// The index at which the replica's term as leader begins, as far as it knows.
    pub leads_since: Option<Index>,
    /// The last log index that was handed to the replica to apply.
    pub handed: Index,
    /// For each shard, whether the replica serves it.
    pub serves: [bool; SHARDS],
    /// The lists under all keys.
    pub lists: Vec<Vec<u32>>,
    /// The index of the replica's last snapshot, and its size in bytes.
    pub kept: (Index, usize),
    /// The observable state of the log, if a learner has written that too.
    pub log: Option<LogView>,
}

impl View {
    /// The view of this node.
    pub fn of<L: Log<R>, R: CoherentStore>(node: &Node<L, R>) -> Self {
        let Some(replica) = node.replica() else { return View::default() };
        View {
            leads_since: node.leads().then_some(node.standing().since),
            handed: node.handed(),
            serves: std::array::from_fn(|shard| replica.serves(Shard(shard as u8))),
            lists: KEYS.iter().map(|key| replica.list(key)).collect(),
            kept: node.kept(),
            log: None,
        }
    }
}

/// Groups with their logs, clients, and the controller.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Serving;

/// The index of a client in [`Workload::CLIENTS`].
fn client_index(id: RequestId) -> Option<usize> {
    Some(if id.client >= CONTROLLER { 0 } else { usize::from(id.client) })
}

impl Protocol for Serving {
    type Config = Config<Cluster>;
    type Input = Request;
    type Output = Answer;
    type View = View;
    type Wire = ();

    fn addressee(output: &Answer) -> Option<usize> {
        client_index(output.id)
    }

    /// The changes between two views that a failure report mentions.
    fn news(before: Option<&View>, now: &View) -> Vec<(Tone, String)> {
        let led = before.and_then(|before| before.leads_since);
        let leads = match (led, now.leads_since) {
            (before, Some(since)) if before != Some(since) => Some((Tone::Good, "leads its group".to_owned())),
            (Some(_), None) => Some((Tone::Plain, "no longer leads".to_owned())),
            _ => None,
        };
        let served = before.map_or([false; SHARDS], |before| before.serves);
        let change = |shard: Shard| match (served[usize::from(shard.0)], now.serves[usize::from(shard.0)]) {
            (false, true) if before.is_some() => Some((Tone::Plain, format!("serves {shard}"))),
            (true, false) => Some((Tone::Plain, format!("no longer serves {shard}"))),
            _ => None,
        };
        leads.into_iter().chain(Shard::all().filter_map(change)).collect()
    }

    fn picture(view: &View) -> Vec<Part> {
        let role = match view.leads_since {
            Some(_) => Part::role("Leader", Colour::Gold),
            None => Part::role("Follower", Colour::Blue),
        };
        let served = Shard::all().filter(|shard| view.serves[usize::from(shard.0)]);
        let lists = KEYS.iter().zip(&view.lists).filter(|(_, list)| !list.is_empty());
        vec![
            role,
            Part::set("serves", served),
            Part::table("lists", lists.map(|(key, list)| (key, format!("{list:?}")))),
        ]
    }
}

sim::codec!(Request, Answer, View);

/// A step of a client or the controller in a schedule.
#[derive(Clone, Debug, Serialize)]
pub enum Action {
    /// The client sends a request.
    Ask(Request),
    /// The controller sends an assignment once the previous one is answered. Assignment 2 does not wait, because every
    /// group knows assignment 1 from the start.
    InTurn(Request),
    /// A copy of an old request arrives, which was in flight all the time.
    Late(Request),
    /// A copy of a request arrives, whether or not the request is answered by now.
    Copy(Request),
    /// From the beginning, this replica is handed entries this many milliseconds after it knows that they are
    /// committed.
    Lag(u64),
    /// The controller publishes an assignment, and each group hears of it after its given delay in milliseconds.
    Publish(Assignment, [u64; 3]),
    /// In the playground, the controller tells each group of an assignment as soon as that group knows the previous
    /// one.
    Reassign(Assignment),
}

impl fmt::Display for Action {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Action::Ask(request) | Action::InTurn(request) => request.fmt(out),
            Action::Late(request) | Action::Copy(request) => write!(out, "{request}, once more"),
            Action::Lag(ms) => write!(out, "is handed entries up to {ms} ms after it knows that they are committed,"),
            Action::Reassign(assignment) => write!(out, "and all others hear of assignment {assignment:?}"),
            Action::Publish(assignment, late_ms) => {
                let max_ms = late_ms.iter().max().expect("there are groups");
                write!(
                    out,
                    "and all others hear of assignment {assignment:?}, up to {max_ms} ms later and once more after that,"
                )
            }
        }
    }
}

/// The kind of a `Done` with this many lists.
fn done_with(lists: usize) -> Kind {
    format!("a `Done` that has {}", plural(lists as u64, "list")).into()
}

/// The kind of answer that a request asks for.
fn wanted(request: &Request) -> Option<Wanted> {
    let Task::Run(operations) = &request.task else {
        return Some(Wanted::new(request.id.into(), "an assignment", done_with(0)));
    };
    let reads = operations.iter().filter(|operation| matches!(operation, Operation::Read { .. })).count();
    let transaction = format!("a transaction with {}", plural(reads as u64, "read"));
    Some(Wanted::new(request.id.into(), transaction, done_with(reads)))
}

/// The request that an answer names, and the kind of the answer.
fn given(answer: &Answer) -> Option<(Id, Kind)> {
    match &answer.outcome {
        Outcome::Done(lists) => Some((answer.id.into(), done_with(lists.len()))),
        Outcome::Elsewhere(_) => None,
    }
}

impl Workload for Serving {
    type Ask = Action;
    type Extra = Layout;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    /// The fine print *Answers* allows any answer to a request from before its client's last one.
    const ANSWER_KINDS: Option<AnswerKinds<Self>> = Some(AnswerKinds::new(Scope::UntilNextRequest, wanted, given));
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions();
    #[rustfmt::skip]
    const CLIENTS: &[&str] = &[
        CONTROLLER_NAME,
        "c1", "c2", "c3", "c4", "c5", "c6", "c7", "c8", "c9", "c10",
        "c11", "c12", "c13", "c14", "c15", "c16", "c17", "c18", "c19", "c20",
        "c21", "c22", "c23", "c24", "c25", "c26", "c27", "c28", "c29", "c30",
        "c31", "c32", "c33", "c34", "c35", "c36", "c37", "c38", "c39", "c40",
        "c41", "c42", "c43", "c44", "c45", "c46", "c47", "c48", "c49", "c50",
        "c51", "c52", "c53", "c54", "c55", "c56", "c57", "c58", "c59", "c60",
        "c61", "c62", "c63", "c64", "c65", "c66", "c67", "c68", "c69", "c70",
        "c71", "c72", "c73", "c74", "c75", "c76", "c77", "c78", "c79", "c80",
        "c81", "c82", "c83", "c84", "c85", "c86", "c87", "c88", "c89", "c90",
        "c91", "c92", "c93", "c94", "c95", "c96", "c97", "c98", "c99", "c100",
    ];

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::coherent_store());

    fn replace_odd_values(asks: Vec<&mut Action>) {
        tell::plain_values::count_from_one(asks.into_iter().filter_map(|ask| match ask {
            Action::Ask(request) | Action::Late(request) | Action::Copy(request) => Some(&mut request.id.number),
            _ => None,
        }));
    }

    /// Stages 1 and 3 have no faults.
    fn allows_short_run(history: &History<Self>, stage: usize) -> bool {
        !matches!(stage, 1 | 3) && short_runs::allows(history)
    }

    /// Each second that has begun counts in full: nodes may spend its messages at any time in it.
    fn max_messages(run: &Run<Layout>) -> u64 {
        let (requests, clients) = run.extra.asked;
        CLIENT_MESSAGES * requests + (CLIENT_MESSAGES * clients + SPARE_MESSAGES) * (run.end_ms / 1_000 + 1)
    }

    fn reworded(action: &Action) -> Option<String> {
        let Action::Publish(assignment, late_ms) = action else { return None };
        let late = match late_ms.iter().max() {
            None | Some(0) => String::new(),
            Some(max_ms) => format!("with delays of up to {max_ms} ms; "),
        };
        Some(format!("and all other nodes hear of assignment {assignment:?} ({late}it is repeated later)"))
    }

    fn explain_stop(history: &History<Serving>, violation: Violation) -> Violation {
        layers::explain_stop(history, |view| view.log.is_some(), STORE_FILE, violation)
    }

    fn configs(schedule: &Schedule<Serving>) -> Vec<Config<Cluster>> {
        let mut configs = schedule.setup.extra.configs();
        for entry in &schedule.entries {
            if let Entry::Ask { node, ask: Action::Lag(ms), .. } = entry {
                configs[node.index()].group.lag_ms = *ms;
            }
        }
        configs
    }

    /// Adds the controller's requests to a schedule, and counts requests and clients for the limit on messages.
    fn with_implied_entries(schedule: &Schedule<Serving>) -> Cow<'_, Schedule<Serving>> {
        let mut expanded = schedule.clone();
        expanded.entries.extend(controller_requests(schedule));
        let ids = expanded.entries.iter().filter_map(|entry| match entry {
            Entry::Ask { ask: Action::Ask(request), .. } => Some(request.id),
            _ => None,
        });
        let ids: BTreeSet<RequestId> = ids.collect();
        let clients: BTreeSet<u16> = ids.iter().map(|id| id.client).collect();
        expanded.setup.extra.asked = (ids.len() as u64, clients.len() as u64);
        Cow::Owned(expanded)
    }

    fn step(action: &Action, first: NodeId, history: &History<Serving>) -> Step<Serving> {
        match action {
            Action::InTurn(Request { id, .. })
                if retrying::answered(id.client, history).map_or(1, |last| last.number) + 1 < id.number =>
            {
                Step::Wait
            }
            Action::Ask(request) | Action::InTurn(request) => retrying::ask(request.clone(), first, history),
            Action::Late(request) => retrying::late(request, history),
            Action::Copy(request) if history.requests().any(|(_, _, asked)| asked.id == request.id) => {
                Step::Ask(request.clone())
            }
            Action::Copy(_) | Action::Lag(_) | Action::Publish(..) | Action::Reassign(_) => Step::Skip,
        }
    }

    fn client(request: &Request) -> Option<usize> {
        client_index(request.id)
    }

    fn role(schedule: &Schedule<Serving>, node: NodeId) -> &'static str {
        let layout = schedule.setup.extra;
        if node.index() < layout.servers() {
            ["(g1)", "(g2)", "(g3)"][node.index() / layout.replicas]
        } else {
            ["(log of g1)", "(log of g2)", "(log of g3)"][node.index() - layout.servers()]
        }
    }

    fn is_over(history: &History<Serving>) -> bool {
        let is_late = history.facts.last().is_some_and(|observed| observed.at_ms() > history.run.extra.read_ms);
        is_late && retrying::is_everybody_answered(history)
    }

    /// The leader with the latest term, in the first group that has a leader.
    fn leader(history: &History<Serving>) -> Option<NodeId> {
        let group = |node: NodeId| history.run.extra.group_of(node);
        let since = |node| Some((Reverse(group(node)), history.view(node, history.facts.len())?.leads_since?, node));
        history.nodes().filter_map(since).max().map(|(.., node)| node)
    }
}

/// The requests with which the controller tells each group of the assignments in a schedule.
fn controller_requests(schedule: &Schedule<Serving>) -> Vec<Entry<Action>> {
    /// A copy of each request stays in flight while other assignments come.
    const COPY_DELAY_MS: u64 = 700;
    /// The copy of the last assignment comes sooner, or it would repair the damage done by older copies.
    const LAST_COPY_DELAY_MS: u64 = 300;
    let layout = schedule.setup.extra;
    let published_number = |entry: &Entry<Action>| match entry {
        Entry::Ask { ask: Action::Publish(assignment, _), .. } => Some(assignment.number),
        _ => None,
    };
    let last_number = schedule.entries.iter().filter_map(published_number).max();
    let request = |assignment: &Assignment, group: usize| Request {
        id: RequestId { client: CONTROLLER + group as u16, number: assignment.number },
        task: Task::Assign(assignment.clone()),
    };
    let mut entries = Vec::new();
    let mut send = |group: usize, at_ms, action| {
        entries.push(Entry::Ask { node: NodeId::new(group * layout.replicas), ask: action, at_ms })
    };
    for entry in &schedule.entries {
        match entry {
            Entry::Ask { ask: Action::Reassign(assignment), at_ms, .. } => {
                (0..layout.groups).for_each(|group| send(group, *at_ms, Action::InTurn(request(assignment, group))));
            }
            Entry::Ask { ask: Action::Publish(assignment, delays_ms), at_ms, .. } => {
                let copy_delay_ms =
                    if Some(assignment.number) == last_number { LAST_COPY_DELAY_MS } else { COPY_DELAY_MS };
                for (group, delay_ms) in (0..layout.groups).zip(delays_ms) {
                    send(group, at_ms + delay_ms, Action::Ask(request(assignment, group)));
                    send(group, at_ms + delay_ms + copy_delay_ms, Action::Late(request(assignment, group)));
                }
            }
            _ => {}
        }
    }
    entries
}

impl RetryingWorkload for Serving {
    const PATIENCE_MS: u64 = PATIENCE_MS;

    fn id(request: &Request) -> Option<RequestId> {
        Some(request.id)
    }

    fn reply(answer: &Answer) -> (RequestId, Reply) {
        let reply = match answer.outcome {
            Outcome::Elsewhere(other) => Reply::Elsewhere(other),
            Outcome::Done(_) => Reply::Answer,
        };
        (answer.id, reply)
    }

    /// The controller speaks with one group at a time.
    fn servers(request: &Request, first: NodeId, history: &History<Serving>) -> std::ops::Range<usize> {
        let Layout { replicas, .. } = history.run.extra;
        match request.task {
            Task::Assign(_) => {
                let group = first.index() / replicas * replicas;
                group..group + replicas
            }
            Task::Run(_) => 0..history.run.extra.servers(),
        }
    }
}
