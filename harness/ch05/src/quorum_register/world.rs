//! Connects the register to the simulator and to the linearizability checker: its types, the configuration of its
//! nodes, and its budget of messages. It also has the playground, in which a person steers a run by hand.

use check::objects::{Register, RegisterInput, RegisterOutput};
use harness::NodeId;
use harness::play::PlayBounds;
use harness::processes::answer_kinds::{AnswerKinds, Id, Kind, Scope, Wanted};
use harness::processes::linearizable::LinearizableWorkload;
use harness::processes::{Allow, History, Menu, Playground, Run, Schedule, Shrinking, Stages, Step, Workload};
use sim::Protocol;
use tell::short_run;

use super::contract::{Answer, Config, Operation, Outcome, Request, RequestId};
use super::contract::{MAX_CRASHES, MAX_PAUSE_MS, MESSAGES_PER_REQUEST, MESSAGES_PER_S, MESSAGES_PER_WAITING_S};

/// The types of this contract.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Registering;

impl Protocol for Registering {
    type Config = Config;
    type Input = Request;
    type Output = Answer;
    type View = ();
    type Wire = ();

    fn addressee(output: &Answer) -> Option<usize> {
        usize::from(output.id.client).checked_sub(1)
    }
}

sim::codec!(Config, Request, Answer);

/// The kind of answer that a request asks for.
pub(crate) fn wanted(request: &Request) -> Option<Wanted> {
    let id = Id::OfClient(request.id.client, request.id.number);
    Some(match request.operation {
        Operation::Read => Wanted::new(id, "a read", "`Value`"),
        Operation::Write(_) => Wanted::new(id, "a write", "`Written`"),
    })
}

/// The request that an answer names, and the kind of the answer.
pub(crate) fn given(answer: &Answer) -> Option<(Id, Kind)> {
    let kind = match answer.outcome {
        Outcome::Value(_) => "`Value`",
        Outcome::Written => "`Written`",
    };
    Some((Id::OfClient(answer.id.client, answer.id.number), kind.into()))
}

impl Workload for Registering {
    type Ask = Request;
    /// If some faults never end: from when on, in milliseconds, which majority is free of faults.
    type Extra = Option<(u64, Vec<NodeId>)>;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const PLAY_BOUNDS: PlayBounds = PlayBounds::NONE.with_released_early_timers().with_max_pause_ms(MAX_PAUSE_MS);

    const ANSWER_KINDS: Option<AnswerKinds<Self>> = Some(AnswerKinds::new(Scope::EveryAnswer, wanted, given));
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions();
    const CLIENTS: &[&str] = &["c1", "c2", "c3", "c4", "c5", "c6", "c7", "c8", "c9"];
    const DURABLE: &[&str] = &["what_was_acknowledged_survives_crashes"];

    /// A failing run may be shrunk to the calls of handlers that it needs.
    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::quorum_register());

    /// No message is late in stage 1.
    fn allows_short_run(_: &History<Self>, stage: usize) -> bool {
        stage > 1
    }

    /// Gives the requests of a shrunk run small numbers and values, which are easier to read.
    fn renumber(requests: &mut [Request]) {
        short_run::lower(requests.iter_mut().map(|request| &mut request.id.number));
        short_run::lower(requests.iter_mut().filter_map(written_value));
    }

    fn replace_odd_values(requests: Vec<&mut Request>) {
        tell::plain_values::replace(requests.into_iter().filter_map(written_value));
    }

    fn most_crashes(_: &Run<Self::Extra>, _: NodeId) -> u64 {
        MAX_CRASHES
    }

    fn message_budget(history: &History<Registering>) -> Option<u64> {
        Some(budget_so_far(history))
    }

    fn configs(schedule: &Schedule<Registering>) -> Vec<Config> {
        let Run { nodes, latency_us: (_, slowest_us), ref longer_us, .. } = schedule.setup;
        let slowest_us = slowest_us + longer_us.iter().map(|&(_, _, extra_us)| extra_us).max().unwrap_or(0);
        // The contract promises a `round_trip_ms` of at least 10.
        vec![Config { round_trip_ms: (2 * slowest_us / 1_000).max(10) }; nodes]
    }

    fn step(request: &Request, _: NodeId, _: &History<Registering>) -> Step<Registering> {
        Step::Ask(*request)
    }

    fn client(request: &Request) -> Option<usize> {
        usize::from(request.id.client).checked_sub(1)
    }
}

/// The value of a write.
pub fn written_value(request: &mut Request) -> Option<&mut u32> {
    if let Operation::Write(value) = &mut request.operation { Some(value) } else { None }
}

impl LinearizableWorkload for Registering {
    type Object = Register<u32>;

    const PROMISE: Option<&str> = Some(super::ANY_HISTORY);

    fn call(request: &Request) -> RegisterInput<u32> {
        match request.operation {
            Operation::Read => RegisterInput::Read,
            Operation::Write(value) => RegisterInput::Write(value),
        }
    }

    fn returned(request: &Request, answer: &Answer) -> Option<RegisterOutput<u32>> {
        match (request.operation, answer.outcome) {
            _ if request.id != answer.id => None,
            (Operation::Read, Outcome::Value(value)) => Some(RegisterOutput::Value(value)),
            (Operation::Write(_), Outcome::Written) => Some(RegisterOutput::Written),
            _ => None,
        }
    }
}

/// How many messages the contract allows up to `until_ms`, for requests that have waited this long in all.
pub fn budget(nodes: u64, requests: u64, waited_ms: u64, until_ms: u64) -> u64 {
    let others = nodes - 1;
    others * MESSAGES_PER_REQUEST * requests
        + others * MESSAGES_PER_WAITING_S * waited_ms / 1_000
        + nodes * others * MESSAGES_PER_S * until_ms / 1_000
}

/// The budget of a run that goes on, up to the end of the current second. Open requests may wait until then.
fn budget_so_far(history: &History<Registering>) -> u64 {
    let until_ms = (history.now_ms + 1).next_multiple_of(1_000);
    let waits_us = history.requests().map(|(index, asked, request)| {
        history.end_of(index, |answer| answer.id == request.id).map_or(until_ms * 1_000, |end| end.at_us) - asked.at_us
    });
    budget(history.run.nodes as u64, history.requests().count() as u64, waits_us.sum::<u64>() / 1_000, until_ms)
}

/// Three nodes. A design may rely on leases, so no timer fires early.
pub fn playground() -> Playground<Registering> {
    let start = || Schedule::<Registering> { setup: Run::of(3, 0, 0), entries: Vec::new() };
    Playground {
        menu,
        allows: |_, _| Allow::ALL_BUT_TIMERS,
        limits: "No timer fires early: the contract says that clocks and timers drift by at most 0.1 %.",
        ..Playground::new(start)
    }
}

/// The requests that a player may send to a node, each with its label.
fn menu(menu: &Menu<'_, Registering>) -> Vec<(&'static str, Request)> {
    let clients = Registering::CLIENTS.len() as u16;
    let Some((client, number)) = menu.client(clients, |request| Some(request.id.client)) else { return Vec::new() };
    let request = |operation| Request { id: RequestId { client, number }, operation };
    vec![("read", request(Operation::Read)), ("write", request(Operation::Write(menu.fresh())))]
}
