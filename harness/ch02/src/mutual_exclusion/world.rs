//! How the simulator runs the nodes of the distributed lock, and what the interactive playground allows.
//!
//! Each node has a client, which asks it to enter the critical section and later to leave.
//!
//! The terms *stay* and *greeting* are defined in `mutual_exclusion/mod.rs`.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;

use harness::NodeId;
use harness::processes::extremes::Allowed;
use harness::processes::{
    self, Allow, Entry, Fact, Menu, Playground, Run, Shrinking, Stages, Step, Tally, TimedFact, Workload,
};
use harness::simulation::n;
use serde::Serialize;
use sim::{Fault, Protocol};
use tell::short_run;

use super::contract::{Answer, LATEST_MS, Request};

/// For this many milliseconds after its request, a client with `gap_ms: 0` checks each millisecond whether its node has
/// entered. On the fastest network, a handover takes about one.
const EAGER_MS: u64 = 3;

/// The types of this contract.
pub struct Locking;

impl Protocol for Locking {
    type Config = ();
    type Input = Request;
    type Output = Answer;
    type View = ();
    type Wire = ();
}

sim::codec!(Request, Answer);

/// A recorded run of this exercise.
pub type History = processes::History<Locking>;

/// A schedule of this exercise.
pub type Schedule = processes::Schedule<Locking>;

/// An instruction of a schedule to the client of a node.
#[derive(Clone, Copy, Debug, Serialize)]
pub enum Ask {
    /// The client makes this request once, as soon as the contract allows it.
    Once(Request),
    /// The client asks to enter again and again.
    Often {
        /// It stops when the node has been asked this many times in the run.
        times: u64,
        /// The time from leaving to the next request, in milliseconds.
        gap_ms: u64,
    },
    /// The client asks to leave at the end of every stay. Every schedule with stays implies this for each node.
    Leaves,
}

/// The times that are fixed for a run.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Times {
    /// When each node starts, in milliseconds. A node beyond the end of the list starts at 0.
    pub starts_ms: Vec<u64>,
    /// How long the first, second, … stay of the run lasts at least, in milliseconds. If the list is empty, a player
    /// decides when a node leaves.
    pub stays_ms: Vec<u64>,
}

/// Where a node is in the cycle of asking, entering and leaving.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Phase {
    /// The node is neither waiting nor inside.
    #[default]
    Idle,
    /// The node was asked to enter, and has not entered yet.
    Waiting,
    /// The node has entered, and was not asked to leave yet.
    Inside,
}

impl Phase {
    /// The phase after a fact about the node; `None` if the fact does not end this phase.
    pub fn after(self, fact: &Fact<Locking>) -> Option<Phase> {
        match (self, fact) {
            (Phase::Idle, Fact::Request(Request::Enter)) => Some(Phase::Waiting),
            (Phase::Waiting, Fact::Output(Answer::Entered)) => Some(Phase::Inside),
            (Phase::Inside, Fact::Request(Request::Leave)) => Some(Phase::Idle),
            _ => None,
        }
    }
}

/// The state of the client of one node.
#[derive(Clone, Copy, Default)]
struct Client {
    phase: Phase,
    since_ms: u64,
    /// How often the node was asked to enter.
    asked: u64,
    /// How many entries the run had before the node's latest entry.
    stay: usize,
}

/// The states of all clients, and how often any node has entered.
#[derive(Default)]
struct Clients {
    by_node: BTreeMap<NodeId, Client>,
    entries: usize,
}

impl Tally<Locking> for Clients {
    fn see(&mut self, observed: &TimedFact<Locking>) {
        let client = self.by_node.entry(observed.node).or_default();
        let Some(phase) = client.phase.after(&observed.fact) else { return };
        client.phase = phase;
        client.since_ms = observed.at_ms();
        match phase {
            Phase::Waiting => client.asked += 1,
            Phase::Inside => {
                client.stay = self.entries;
                self.entries += 1;
            }
            Phase::Idle => {}
        }
    }
}

impl Workload for Locking {
    type Ask = Ask;
    type Extra = Times;

    harness::workload_defaults!(ASK_DATA, SOURCE, configs);

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults();

    fn count(ask: &mut Ask) -> Option<&mut u64> {
        if let Ask::Often { times, .. } = ask { Some(times) } else { None }
    }

    fn joins_ms(schedule: &Schedule, node: NodeId) -> u64 {
        schedule.setup.extra.starts_ms.get(node.index()).copied().unwrap_or(0)
    }

    /// Adds the entries that a schedule implies: each client asks to leave at the end of each stay.
    fn with_implied_entries(schedule: &Schedule) -> Cow<'_, Schedule> {
        if schedule.setup.extra.stays_ms.is_empty() {
            return Cow::Borrowed(schedule);
        }
        let mut played = schedule.clone();
        let leaves = |node| Entry::Ask { node: NodeId::new(node), ask: Ask::Leaves, at_ms: 0 };
        played.entries.extend((0..schedule.setup.nodes).map(leaves));
        Cow::Owned(played)
    }

    fn step(ask: &Ask, node: NodeId, history: &History) -> Step<Locking> {
        let client = history.tally(|clients: &Clients| clients.by_node.get(&node).copied().unwrap_or_default());
        let stays_ms = &history.run.extra.stays_ms;
        let repeat = |at_ms, request| Step::Repeat { at_ms: ready_ms(history, node, at_ms), node, request };
        match (*ask, client.phase) {
            (Ask::Once(request @ Request::Greet(..)), _)
            | (Ask::Once(request @ Request::Enter), Phase::Idle)
            | (Ask::Once(request @ Request::Leave), Phase::Inside) => Step::At(ready_ms(history, node, 0), request),
            (Ask::Once(Request::Leave), _) => Step::Skip,
            (Ask::Often { times, .. }, _) if client.asked >= times => Step::Skip,
            (Ask::Often { gap_ms, .. }, Phase::Idle) => repeat(client.since_ms + gap_ms, Request::Enter),
            _ if stays_ms.is_empty() => Step::Skip,
            // A client with another request to make ends the stay itself, so that it can ask again at the same instant.
            (_, Phase::Inside) => repeat(client.since_ms + stays_ms[client.stay % stays_ms.len()], Request::Leave),
            // `Step::Wait` notices some milliseconds late that the node has entered, which would slow down a rush of
            // requests. A step in the future only wakes the client, which then decides again.
            (Ask::Often { gap_ms: 0, .. }, Phase::Waiting) if history.now_ms < client.since_ms + EAGER_MS => {
                repeat(history.now_ms + 1, Request::Leave)
            }
            _ => Step::Wait,
        }
    }

    fn reworded(ask: &Ask) -> Option<String> {
        match *ask {
            Ask::Once(Request::Greet(number, to)) => Some(format!("is asked to send greeting {number} to {to}")),
            Ask::Often { times: times @ 2.., gap_ms } => {
                Some(format!("is asked to enter up to {times} times, each {gap_ms} ms after it last left, starting"))
            }
            _ => None,
        }
    }

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::mutual_exclusion());

    /// In stage 2, nodes may rely on the time that a message takes, which a short run does not keep. In every stage,
    /// all nodes have started before the first request.
    fn allows_short_run(history: &History, stage: usize) -> bool {
        stage != 2 && !history.up.contains(&false) && requests_fit_phases(history)
    }

    fn renumber(requests: &mut [Request]) {
        short_run::lower(requests.iter_mut().filter_map(|request| match request {
            Request::Greet(number, _) => Some(number),
            Request::Enter | Request::Leave => None,
        }));
    }
}

/// Whether only idle nodes are asked to enter, and only nodes that are inside to leave.
fn requests_fit_phases(history: &History) -> bool {
    let mut phases = vec![Phase::Idle; history.run.nodes];
    history.facts.iter().all(|observed| {
        let phase = &mut phases[observed.node.index()];
        let next = phase.after(&observed.fact);
        *phase = next.unwrap_or(*phase);
        next.is_some() || !matches!(observed.fact, Fact::Request(Request::Enter | Request::Leave))
    })
}

/// The first time from `at_ms` on at which all nodes have started and this node is not paused. A request that waited
/// for the end of a pause could be overtaken by a later one, and then the history would show them in the wrong order.
fn ready_ms(history: &History, node: NodeId, at_ms: u64) -> u64 {
    let started_ms = history.run.extra.starts_ms.iter().max().map_or(0, |last_ms| last_ms + 1);
    let at_ms = at_ms.max(history.now_ms).max(started_ms);
    let resumed_ms = history.faults.iter().filter_map(|fault| match fault {
        Fault::Pause { node: paused, span } if *paused == node && (span.from_ms..=span.until_ms).contains(&at_ms) => {
            Some(span.until_ms + 1)
        }
        _ => None,
    });
    resumed_ms.max().unwrap_or(at_ms)
}

impl fmt::Display for Ask {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ask::Once(request) => request.fmt(out),
            Ask::Often { times: 1, .. } => out.write_str("is asked to enter"),
            Ask::Often { times, gap_ms } => {
                write!(out, "is asked to enter {gap_ms} ms after each stay, up to {times} times in all, beginning")
            }
            Ask::Leaves => out.write_str("is asked to leave after each stay, beginning"),
        }
    }
}

/// The requests of a search in order, each with its node. Every node has to wait for another, and asks again after its
/// stay.
pub fn search_requests() -> [(NodeId, Request); 12] {
    use Request::{Enter, Leave};
    [
        (n(1), Enter),
        (n(3), Enter),
        (n(1), Leave),
        (n(1), Enter),
        (n(2), Enter),
        (n(3), Leave),
        (n(3), Enter),
        (n(1), Leave),
        (n(2), Leave),
        (n(2), Enter),
        (n(3), Leave),
        (n(2), Leave),
    ]
}

/// The faults that the shared scenarios may use when they go to the limits of the contract.
pub fn allowed() -> Allowed<Locking> {
    // The contract has no limit for a run. In a minute, a timer that ticks does not use up the 100,000 events that a
    // run may have.
    Allowed { loss: false, crashes: 0, delay_ms: LATEST_MS, ..Allowed::within(60_000) }
}

/// A playground with three nodes. The player decides how long each node stays inside.
pub fn playground() -> Playground<Locking> {
    Playground {
        menu,
        allows: |_, _| &[Allow::DelayUpTo { max_ms: LATEST_MS }, Allow::Duplication, Allow::Pause],
        limits: "The contract says that no message is lost or takes more than 500 ms, and that no node crashes.",
        ..Playground::new(playground_start)
    }
}

fn playground_start() -> Schedule {
    Schedule { setup: Run::of(3, 0, 0), entries: Vec::new() }
}

/// The requests that the playground offers for a node. A node that is alone has nobody to greet.
fn menu(menu: &Menu<'_, Locking>) -> Vec<(&'static str, Ask)> {
    let mut items = vec![("enter", Ask::Once(Request::Enter)), ("leave", Ask::Once(Request::Leave))];
    let nodes = menu.start.setup.nodes;
    let greet = |step| Ask::Once(Request::Greet(menu.fresh().into(), NodeId::new((menu.node.index() + step) % nodes)));
    if nodes > 1 {
        items.extend([("greet the next node", greet(1)), ("greet the previous node", greet(nodes - 1))]);
    }
    items
}
