//! The simulated environment of the overload exercise: the roles of the nodes, streams of requests, and faults.
//!
//! `course_nodes` has the machine and the course's own gates and clients, and `node` mixes them with the learner's.
//!
//! The terms *gate* and *machine* are defined in `overload/mod.rs`.

mod course_nodes;
pub mod node;

use std::borrow::Cow;
use std::fmt;
use std::ops::Range;

use harness::NodeId;
use harness::processes::{self, Entry, Menu, Playground, Run, Shrinking, Step, Workload};
use rand::RngExt;
use render::explain::plural;
use serde::{Deserialize, Serialize};
use sim::{Pick, Protocol, Random, Span};

use super::contract::{Answer, Job, Message, Request, Value};

/// The types of this contract.
pub struct Service;

/// A recorded run of this exercise.
pub type History = processes::History<Service>;

/// A schedule of this exercise.
pub type Schedule = processes::Schedule<Service>;

/// The node of the gate.
pub fn gate() -> NodeId {
    NodeId::new(0)
}

/// The node of the machine.
pub fn machine() -> NodeId {
    NodeId::new(1)
}

/// The node of the client with this number, counted from zero.
pub fn client(nth: usize) -> NodeId {
    NodeId::new(2 + nth)
}

/// The code that runs on a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Role {
    /// The learner's gate.
    Gate,
    /// The learner's client.
    Client,
    /// The machine.
    Machine,
    /// A gate that queues every call, and has up to this many jobs in the machine.
    Naive {
        /// How many jobs.
        slots: usize,
    },
    /// A gate that makes values itself, this many milliseconds after a call, and fails calls when it is told to.
    Unreliable {
        /// How long a value takes.
        takes_ms: u64,
    },
    /// A client that retries at once, up to this many times.
    Rude {
        /// How often.
        retries: u8,
    },
}

/// The settings of a run: above all, which code plays the gate and which the clients.
#[derive(Clone, Debug, Serialize)]
pub struct Cast {
    /// The code of the gate.
    pub gate: Role,
    /// The code of all clients.
    pub clients: Role,
    /// The [`Stream::id_step`] with which the streams were drawn.
    pub id_step: u64,
    /// The time in which rates or prompt service are judged. All trouble has ended long enough before it.
    pub judged: Span,
}

/// How the unreliable gate fails a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Failure {
    /// It refuses the call after this many milliseconds.
    Refuse(u64),
    /// It never reacts.
    Ignore,
    /// It sends the value after this many milliseconds.
    Late(u64),
}

/// A request or a fault that a node gets from the schedule.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum Input {
    /// A client gets a request.
    Request(Request),
    /// The machine runs at this percentage of its speed for a while.
    Slow {
        /// The speed.
        percent: u64,
        /// For how long.
        for_ms: u64,
    },
    /// The unreliable gate fails this percentage of all calls for a while. Without `how`, each fails in its own way.
    Outage {
        /// How the calls fail.
        how: Option<Failure>,
        /// How many of them.
        percent: u32,
        /// For how long.
        for_ms: u64,
    },
    /// The unreliable gate fails the next call.
    Hiccup(Failure),
}

/// An event that a node reports to the rules.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum Output {
    /// A client answers its application.
    Answer(Answer),
    /// A value has been computed for a job.
    Computed(Job, Value),
    /// The unreliable gate fails a call.
    Failed(Job, Failure),
}

/// The last message that a node has received. As the node's view, it shows the rules every message. An output would do
/// that too, but would add a line to each failure report.
#[derive(Clone, Copy, Debug, Default, PartialEq, Hash, Serialize, Deserialize)]
pub struct Heard {
    /// How many messages the node has received.
    pub count: u64,
    /// The sender and the message.
    pub last: Option<(NodeId, Message)>,
}

sim::codec!(Role, Input, Output, Heard);

impl Protocol for Service {
    type Config = Role;
    type Input = Input;
    type Output = Output;
    type View = Heard;
    type Wire = ();
}

/// Evenly spaced requests, for which some clients take turns.
#[derive(Clone, Copy, Serialize)]
pub struct Stream {
    /// How many clients take turns, from the node of the entry on. After the last client comes the first.
    pub clients: usize,
    /// Requests per second, at all these clients together.
    pub per_s: u64,
    /// How many requests come at one instant.
    pub at_once: u64,
    /// How long the stream lasts, in milliseconds.
    pub for_ms: u64,
    /// Whether the requests are important.
    pub important: bool,
    /// The difference between a client's ids, which begin at zero and wrap around. All streams of a run have the same.
    pub id_step: u64,
}

/// Replay tokens have a digest of this text, so it leaves out what only shrinking needs.
impl fmt::Debug for Stream {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut fields = out.debug_struct("Stream");
        fields.field("clients", &self.clients).field("per_s", &self.per_s).field("at_once", &self.at_once);
        fields.field("for_ms", &self.for_ms).field("important", &self.important).finish()
    }
}

/// An entry of a schedule.
#[derive(Clone, Debug, Serialize)]
pub enum Ask {
    /// The node gets this input.
    Once(Input),
    /// Clients get a stream of requests.
    Stream(Stream),
    /// A client gets ordinary requests with these ids, all at once.
    Burst(Range<u64>),
}

impl Stream {
    /// One request at a time, with small ids.
    pub fn even(clients: usize, per_s: u64, for_ms: u64, important: bool) -> Self {
        Stream { clients, per_s, at_once: 1, for_ms, important, id_step: 1 }
    }
}

impl Workload for Service {
    type Ask = Ask;
    type Extra = Cast;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions();

    /// The numbers that may be lowered when a failing run is shrunk. With a step of 1, a client's ids are 0, 1, 2 and
    /// so on.
    fn values(ask: &mut Ask) -> Vec<&mut u64> {
        if let Ask::Stream(stream) = ask { vec![&mut stream.id_step] } else { Vec::new() }
    }

    fn configs(schedule: &Schedule) -> Vec<Role> {
        let Cast { gate, clients, .. } = schedule.setup.extra;
        [gate, Role::Machine].into_iter().chain([clients].into_iter().cycle()).take(schedule.setup.nodes).collect()
    }

    /// Adds the single requests of each stream. A failure report names only the streams.
    fn with_implied_entries(schedule: &Schedule) -> Cow<'_, Schedule> {
        let mut requests = Vec::new();
        for entry in &schedule.entries {
            let Entry::Ask { node, ask: Ask::Stream(stream), at_ms } = entry else { continue };
            requests.extend((0..stream.per_s * stream.for_ms / 1_000).map(|nth| {
                let after_ms = (nth - nth % stream.at_once) * 1_000 / stream.per_s;
                // The first two nodes are the gate and the machine.
                let turn = node.index() - 2 + nth as usize % stream.clients;
                (at_ms + after_ms, client(turn % (schedule.setup.nodes - 2)), stream)
            }));
        }
        requests.sort_by_key(|(at_ms, ..)| *at_ms);
        let mut played = schedule.clone();
        let mut counts = vec![0_u64; schedule.setup.nodes];
        for (at_ms, node, &Stream { important, id_step, .. }) in requests {
            let id = counts[node.index()].wrapping_mul(id_step);
            counts[node.index()] += 1;
            played.entries.push(Entry::Ask { node, ask: Ask::Once(Input::Request(Request { id, important })), at_ms });
        }
        Cow::Owned(played)
    }

    fn step(ask: &Ask, node: NodeId, history: &History) -> Step<Service> {
        match ask {
            Ask::Once(input) => Step::Ask(*input),
            Ask::Stream(_) => Step::Skip,
            Ask::Burst(ids) => {
                let next = history.last_request(|input| match input {
                    Input::Request(Request { id, .. }) if ids.contains(id) => Some(id + 1),
                    _ => None,
                });
                let id = next.unwrap_or(ids.start);
                let request = Input::Request(Request { id, important: false });
                if id + 1 == ids.end { Step::Ask(request) } else { Step::Repeat { at_ms: 0, node, request } }
            }
        }
    }

    fn role(schedule: &Schedule, node: NodeId) -> &'static str {
        match Service::configs(schedule)[node.index()] {
            Role::Gate => "gate",
            Role::Client => "client",
            Role::Machine => "machine",
            Role::Naive { .. } => "naive gate",
            Role::Unreliable { .. } => "unreliable gate",
            Role::Rude { .. } => "rude client",
        }
    }
}

/// A run without entries, with one client for each of these latencies to the gate.
pub fn empty_schedule(gate_role: Role, clients: Role, latencies_ms: &[u64]) -> Schedule {
    let cast = Cast { gate: gate_role, clients, id_step: 1, judged: Span::new(0, 0) };
    // Gate and machine are 100 microseconds apart, and the links of clients add to that.
    let links = latencies_ms.iter().enumerate().map(|(nth, ms)| (client(nth), ms * 1_000 - 100));
    let longer_us = links.flat_map(|(node, by_us)| [(node, gate(), by_us), (gate(), node, by_us)]).collect();
    let setup = Run { latency_us: (100, 100), longer_us, ..Run::with(2 + latencies_ms.len(), 0, 0, cast) };
    Schedule { setup, entries: Vec::new() }
}

/// The gate, the machine, and two clients, for a person to steer by hand.
pub fn playground() -> Playground<Service> {
    Playground {
        menu,
        allows: |_, _| &[],
        limits: "No message gets lost, and no node crashes. The trouble here is load, and a slow machine.",
        ..Playground::new(|| empty_schedule(Role::Gate, Role::Client, &[5, 5]))
    }
}

fn menu(menu: &Menu<'_, Service>) -> Vec<(&'static str, Ask)> {
    // This leaves room for the ids of a burst.
    let id = 100 * u64::from(menu.fresh());
    let request = |important| Ask::Once(Input::Request(Request { id, important }));
    let slow = |percent| Ask::Once(Input::Slow { percent, for_ms: 300 });
    match menu.node {
        node if node == gate() => Vec::new(),
        node if node == machine() => vec![("stall for 300 ms", slow(0)), ("half speed for 300 ms", slow(50))],
        _ => vec![
            ("a request", request(false)),
            ("an important request", request(true)),
            ("16 requests at once", Ask::Burst(id..id + 16)),
        ],
    }
}

impl Failure {
    /// Any failure that the contract allows. A refusal must reach the client within 120 ms, of which the links take up
    /// to 20. A late value takes longer than that, and may come after the client's 500 ms of patience.
    pub fn any(random: &mut Random) -> Self {
        let soon = Self::Refuse(random.random_range(0..100));
        let late = Self::Late(random.random_range(120..520));
        random.weighted(&[
            (1, Self::Refuse(0)),
            (1, soon),
            (1, Self::Refuse(100)),
            (2, Self::Ignore),
            (1, late),
            (1, Self::Late(980)),
        ])
    }

    /// Describes how the gate fails these calls.
    fn describe(self, calls: impl fmt::Display) -> String {
        match self {
            Failure::Refuse(_) => format!("refuses {calls}"),
            Failure::Ignore => format!("ignores {calls}"),
            Failure::Late(after_ms) => format!("takes {after_ms} ms for {calls}"),
        }
    }
}

impl fmt::Display for Input {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Request(request) => write!(out, "gets request {request:?}"),
            Input::Slow { percent: 0, for_ms } => write!(out, "stalls for {for_ms} ms"),
            Input::Slow { percent, for_ms } => write!(out, "slows to {percent} % of its speed for {for_ms} ms"),
            Input::Outage { how, percent, for_ms } => {
                let calls = format!("{percent} % of all calls");
                let fails = how.map_or_else(|| format!("fails {calls} in various ways"), |how| how.describe(&calls));
                write!(out, "{fails} for {for_ms} ms")
            }
            Input::Hiccup(how) => out.write_str(&how.describe("the next call")),
        }
    }
}

impl fmt::Display for Output {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Output::Answer(Answer { id, value: Some(value) }) => write!(out, "answers request {id}: {value:?}"),
            Output::Answer(Answer { id, value: None }) => write!(out, "gives up request {id}"),
            Output::Computed(job, value) => write!(out, "{value:?} for {job}"),
            Output::Failed(job, how) => out.write_str(&how.describe(job)),
        }
    }
}

impl fmt::Display for Ask {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Stream { clients, per_s, at_once, for_ms, important, .. } = match self {
            Ask::Once(outage @ Input::Outage { .. }) => return write!(out, "{outage}, beginning"),
            Ask::Once(input) => return input.fmt(out),
            Ask::Burst(ids) => return write!(out, "gets {} requests at once", ids.end - ids.start),
            Ask::Stream(stream) => *stream,
        };
        let others = plural(clients as u64 - 1, "more client");
        if clients == 1 { out.write_str("gets") } else { write!(out, "and {others} share") }?;
        let kind = if important { "important request" } else { "request" };
        if per_s * for_ms / 1_000 <= at_once {
            return write!(out, " {} at once", plural(per_s * for_ms / 1_000, kind));
        }
        let clumps = if at_once > 1 { format!(", {at_once} at once,") } else { String::new() };
        write!(out, " {} a second{clumps} for {for_ms} ms, beginning", plural(per_s, kind))
    }
}
