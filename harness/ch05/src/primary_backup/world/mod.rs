//! The simulated environment of the servers: clients that retry, and the view service that names a primary and a
//! backup.
//!
//! A schedule lists [`Action`]s. When one is due, [`Workload::step`] looks at the history so far, and turns it into a
//! [`Step`]: hand an input to a server once (`Ask`), do so and keep the action (`Repeat`), `Wait`, or `Skip` it.

mod playground;
mod service;
mod short_runs;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;

use check::objects::{Map, MapInput, MapOutput};
use harness::NodeId;
use harness::processes::answer_kinds::{AnswerKinds, Id, Kind, Scope, Wanted};
use harness::processes::linearizable::LinearizableWorkload;
use harness::processes::{Entry, Fact, History, Schedule, Shrinking, Stages, Step, Tally, TimedFact, Workload};
use render::explain::thousands;
use serde::{Deserialize, Serialize};
use sim::picture::Part;
use sim::{Protocol, Tone};
use store::retrying::{ClientStates, RETRY_MS, Reply, RetryingWorkload};
use store::{Operation, Request, RequestId};

use super::contract::{ANSWER_MS, Answer, Input, Outcome, READY_MS, View};

pub use playground::playground;
pub use service::ViewService;

/// The observable state of a server: the number of the view in which it says that it is ready.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Ready(pub Option<u64>);

/// Servers, their clients and the view service.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Replicating;

impl Protocol for Replicating {
    type Config = ();
    type Input = Input;
    type Output = Answer;
    type View = Ready;
    type Wire = ();

    fn addressee(output: &Answer) -> Option<usize> {
        usize::from(output.id.client).checked_sub(1).filter(|client| *client < Self::CLIENTS.len())
    }

    fn news(before: Option<&Ready>, now: &Ready) -> Vec<(Tone, String)> {
        let new = now.0.filter(|_| before != Some(now));
        new.map(|number| (Tone::Good, format!("is ready in view {number}"))).into_iter().collect()
    }

    fn picture(Ready(view): &Ready) -> Vec<Part> {
        vec![Part::optional("ready in view", *view)]
    }
}

sim::codec!(Input, Answer, Ready);

/// The settings that are fixed for a run.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct Settings {
    /// The first view.
    pub first: View,
    /// How long the view service needs to notice a crash, in milliseconds.
    pub notice_ms: u64,
}

/// An action of a client or of the view service towards a server.
#[derive(Clone, Debug, Serialize)]
pub enum Action {
    /// A client sends the server a request.
    Ask(Request),
    /// A copy of an answered request arrives, which was in flight all the time.
    Late(Request),
    /// A new view begins, and this server is the first to hear of it. A takeover waits until the primary is ready.
    Change {
        /// Whether the backup becomes the primary.
        takeover: bool,
        /// The new backup.
        backup: Option<NodeId>,
    },
    /// The server hears of the latest view (0), or of the view that is this many views older.
    Remind(usize),
    /// For this many milliseconds the view service does not bring the server up to date.
    Behind(u64),
    /// The server hears of the latest view, except during these spans of milliseconds. This is implied by every
    /// schedule.
    Hear(Vec<Range<u64>>),
    /// The view service begins the first view, and replaces servers that crash. This is implied by every schedule.
    Watch,
}

impl fmt::Display for Action {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Action::Ask(request) => request.fmt(out),
            Action::Late(request) => write!(out, "{request}, once more"),
            Action::Change { takeover, backup } => {
                let primary = if *takeover { "the backup takes over" } else { "the primary stays" };
                let backup = backup.map_or("no backup".to_owned(), |backup| format!("new backup {backup}"));
                write!(out, "is the first to hear of a new view ({primary}, {backup})")
            }
            Action::Remind(0) | Action::Hear(_) => out.write_str("is told the latest view"),
            Action::Remind(_) => out.write_str("is told an old view"),
            Action::Behind(for_ms) => write!(out, "falls behind the view service for {} ms", thousands(*for_ms)),
            Action::Watch => out.write_str("is watched by the view service"),
        }
    }
}

/// A view that the service intends to send to a server.
struct Announcement {
    /// The earliest time for it.
    at_ms: u64,
    node: NodeId,
    view: View,
}

/// The state of the clients and of the view service, computed from the history.
#[derive(Default)]
struct ClientsAndViews {
    clients: ClientStates,
    service: ViewService,
    /// How often each request was sent.
    attempts: BTreeMap<RequestId, u16>,
    /// When the primary or the backup last crashed, in milliseconds.
    crashed_ms: u64,
}

impl Tally<Replicating> for ClientsAndViews {
    fn see(&mut self, observed: &TimedFact<Replicating>) {
        match &observed.fact {
            Fact::Request(Input::Request(request)) => {
                let attempts = self.attempts.entry(request.id).or_default();
                *attempts = attempts.saturating_add(1);
            }
            Fact::Crashed if self.service.is_intact(observed.node) => self.crashed_ms = observed.at_ms(),
            _ => {}
        }
        self.clients.see(observed);
        self.service.see(observed.node, &observed.fact);
    }
}

impl ClientsAndViews {
    /// A client asks this server, and retries at the primary of the latest view. Every third client is slow to learn
    /// of views, and asks the first server three times.
    fn ask(&self, request: &Request, first: NodeId, history: &History<Replicating>) -> Step<Replicating> {
        let is_up = |node| self.service.is_up(node);
        match self.clients.ask(Input::Request(request.clone()), first, is_up, history) {
            Step::Repeat { at_ms, node, request: input } => {
                let tries = if request.id.client.is_multiple_of(3) { 3 } else { 1 };
                let stays = self.attempts.get(&request.id).is_none_or(|attempts| *attempts < tries);
                let wanted = if stays { Some(first) } else { self.service.latest().map(|view| view.primary) };
                Step::Repeat { at_ms, node: wanted.filter(|node| is_up(*node)).unwrap_or(node), request: input }
            }
            step => step,
        }
    }

    /// The view that an [`Action::Change`] leads to, as soon as the contract allows it.
    fn change(&self, node: NodeId, takeover: bool, backup: Option<NodeId>) -> Step<Replicating> {
        let Some(latest) = self.service.latest() else { return Step::Wait };
        let Some(primary) = (if takeover { latest.backup } else { Some(latest.primary) }) else { return Step::Skip };
        if takeover && !self.service.is_ready {
            return Step::Wait;
        }
        self.announce(node, Some(View { number: latest.number + 1, primary, backup }))
    }

    /// Tells the server of this view, if the contract allows that.
    fn announce(&self, node: NodeId, view: Option<View>) -> Step<Replicating> {
        view.filter(|view| self.service.may_announce(node, *view))
            .map_or(Step::Skip, |view| Step::Ask(Input::View(view)))
    }

    /// Brings a server up to date, as soon as it is in none of these spans.
    fn hear(&self, node: NodeId, behind: &[Range<u64>], now_ms: u64) -> Option<Announcement> {
        let view = self.service.latest().filter(|view| self.service.heard(node) != Some(*view))?;
        let at_ms = behind.iter().find(|span| span.contains(&now_ms)).map_or(0, |span| span.end);
        Some(Announcement { at_ms, node, view })
    }

    /// The view that the service begins by itself: the first view, or a view without a server that has crashed.
    fn watch(&self, history: &History<Replicating>) -> Option<Announcement> {
        let service = &self.service;
        let Settings { first, notice_ms } = history.run.extra;
        let Some(latest) = service.latest() else {
            return Some(Announcement { at_ms: 0, node: first.primary, view: first });
        };
        let primary = if service.is_intact(latest.primary) {
            let has_lost_backup = latest.backup.is_some_and(|backup| !service.is_intact(backup));
            has_lost_backup.then_some(latest.primary)?
        } else {
            service.successor()?
        };
        let backup = history.nodes().find(|node| *node != primary && service.is_up(*node));
        let view = View { number: latest.number + 1, primary, backup };
        Some(Announcement { at_ms: self.crashed_ms + notice_ms, node: primary, view })
    }

    /// The step of an action that lasts for the whole run: it makes its next announcement if the contract allows that.
    fn keep_announcing(&self, next: Option<Announcement>) -> Step<Replicating> {
        match next {
            Some(Announcement { at_ms, node, view }) if self.service.may_announce(node, view) => {
                Step::Repeat { at_ms, node, request: Input::View(view) }
            }
            _ => Step::Wait,
        }
    }
}

/// The kind of answer that a request asks for.
fn wanted(request: &Input) -> Option<Wanted> {
    if let Input::Request(request) = request { Some(request.wanted()) } else { None }
}

/// The request that an answer names, and the kind of the answer.
fn given(answer: &Answer) -> Option<(Id, Kind)> {
    match answer.outcome {
        Outcome::Value(_) => Some(answer.id.answered_with_value()),
        Outcome::Done => Some(answer.id.answered_with_done()),
    }
}

impl Workload for Replicating {
    type Ask = Action;
    type Extra = Settings;

    harness::workload_defaults!(ASK_DATA, SOURCE, configs);

    /// The fine print *Answers* says that clients ignore later answers.
    const ANSWER_KINDS: Option<AnswerKinds<Self>> = Some(AnswerKinds::new(Scope::FirstAnswer, wanted, given));
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults();
    const CLIENTS: &[&str] = &["c1", "c2", "c3", "c4", "c5", "c6", "c7", "c8"];

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::primary_backup());

    /// No message is lost or late before stage 5.
    fn allows_short_run(history: &History<Self>, stage: usize) -> bool {
        stage >= 5 && short_runs::allows(history)
    }

    fn renumber(inputs: &mut [Input]) {
        short_runs::renumber(inputs);
    }

    /// The schedule with the actions that every schedule implies.
    fn with_implied_entries(schedule: &Schedule<Self>) -> Cow<'_, Schedule<Self>> {
        let mut played = schedule.clone();
        played.entries.push(Entry::Ask { node: NodeId::new(0), ask: Action::Watch, at_ms: 0 });
        for server in (0..schedule.setup.nodes).map(NodeId::new) {
            let behind = schedule.entries.iter().filter_map(|entry| match entry {
                Entry::Ask { node, ask: Action::Behind(for_ms), at_ms } if *node == server => {
                    Some(*at_ms..at_ms + for_ms)
                }
                _ => None,
            });
            played.entries.push(Entry::Ask { node: server, ask: Action::Hear(behind.collect()), at_ms: 0 });
        }
        Cow::Owned(played)
    }

    fn step(action: &Action, node: NodeId, history: &History<Self>) -> Step<Self> {
        history.tally(|state: &ClientsAndViews| match action {
            Action::Ask(request) => state.ask(request, node, history),
            Action::Late(request) if state.clients.is_answered(request.id) => {
                Step::Ask(Input::Request(request.clone()))
            }
            Action::Late(_) | Action::Behind(_) => Step::Skip,
            Action::Change { takeover, backup } => state.change(node, *takeover, *backup),
            Action::Remind(older) => state.announce(node, state.service.views.iter().rev().nth(*older).copied()),
            Action::Hear(behind) => state.keep_announcing(state.hear(node, behind, history.now_ms)),
            Action::Watch => state.keep_announcing(state.watch(history)),
        })
    }

    fn client(input: &Input) -> Option<usize> {
        Self::id(input).and_then(|id| usize::from(id.client).checked_sub(1))
    }

    /// The primary, but only while its backup may take over. So a crash that is aimed at it never ends the store.
    fn leader(history: &History<Self>) -> Option<NodeId> {
        history.tally(|state: &ClientsAndViews| {
            state.service.successor().and(state.service.latest()).map(|view| view.primary)
        })
    }
}

impl RetryingWorkload for Replicating {
    /// The longest that a client waits in a stable view: until the view serves, then until its next retry, then for the
    /// answer.
    const PATIENCE_MS: u64 = READY_MS + RETRY_MS + ANSWER_MS;

    fn id(input: &Input) -> Option<RequestId> {
        if let Input::Request(request) = input { Some(request.id) } else { None }
    }

    fn reply(answer: &Answer) -> (RequestId, Reply) {
        (answer.id, Reply::Answer)
    }

    fn servers(_: &Input, _: NodeId, history: &History<Self>) -> Range<usize> {
        0..history.run.nodes
    }
}

impl LinearizableWorkload for Replicating {
    type Object = Map;

    const IS_REPEATED: bool = true;
    const PROMISE: Option<&str> = Some(super::ANY_HISTORY);

    fn is_call(input: &Input) -> bool {
        matches!(input, Input::Request(_))
    }

    fn call(input: &Input) -> MapInput {
        let Input::Request(request) = input else { unreachable!("a view is no call") };
        request.operation.call()
    }

    fn returned(input: &Input, answer: &Answer) -> Option<MapOutput> {
        let Input::Request(request) = input else { return None };
        match (&request.operation, &answer.outcome) {
            _ if request.id != answer.id => None,
            (Operation::Get { .. }, Outcome::Value(value)) => Some(MapOutput::Value(value.clone())),
            (Operation::Put { .. } | Operation::Append { .. }, Outcome::Done) => Some(MapOutput::Done),
            _ => None,
        }
    }
}
