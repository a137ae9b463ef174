//! Connects the Dynamo-style store to the simulator: the requests in a schedule, and how a client passes the context of
//! a get on to a put. It also has the playground, in which a person steers a run by hand.

use std::fmt;

use harness::NodeId;
use harness::processes::answer_kinds::{AnswerKinds, Id, Kind, Scope, Wanted};
use harness::processes::{Allow, History, Menu, Playground, Run, Schedule, Shrinking, Stages, Step, Workload};
use harness::simulation::n;
use serde::Serialize;
use sim::Protocol;
use tell::short_run;

use super::contract::{Answer, Config, DELAY_MS, Key, Operation, Outcome, Request, RequestId, Value};

/// How long a node is down if its crash has no fixed time, in milliseconds.
pub const RESTART_MS: u64 = 2;

/// The longest time that a message takes without a fault, in milliseconds.
pub const LATENCY_MS: u64 = 10;

/// The types of this contract.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Storing;

/// The placement of the keys, which is fixed for a run.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Layout {
    /// The homes of each key: the three nodes that are its replicas.
    pub homes: Vec<[NodeId; 3]>,
}

/// A request as a schedule describes it. The context of a put is known only during the run.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct Ask {
    /// The id of the request.
    pub id: RequestId,
    /// The key that it is about.
    pub key: Key,
    /// The value of a put; `None` for a get.
    pub value: Option<Value>,
    /// The get whose context a put carries. The put is not made if that get has no answer yet.
    pub after: Option<RequestId>,
}

impl Protocol for Storing {
    type Config = Config;
    type Input = Request;
    type Output = Answer;
    type View = ();
    type Wire = ();
}

sim::codec!(Config, Request, Answer);

/// The kind of answer that a request asks for.
fn wanted(request: &Request) -> Option<Wanted> {
    let id = Id::Number(request.id.0);
    Some(match request.operation {
        Operation::Get => Wanted::new(id, "a get", "`Found`"),
        Operation::Put { .. } => Wanted::new(id, "a put", "`Stored`"),
    })
}

/// The request that an answer names, and the kind of the answer.
fn given(answer: &Answer) -> Option<(Id, Kind)> {
    let kind = match answer.outcome {
        Outcome::Found { .. } => "`Found`",
        Outcome::Stored => "`Stored`",
    };
    Some((Id::Number(answer.id.0), kind.into()))
}

impl Workload for Storing {
    type Ask = Ask;
    type Extra = Layout;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const ANSWER_KINDS: Option<AnswerKinds<Self>> = Some(AnswerKinds::new(Scope::EveryAnswer, wanted, given));
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults();

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::dynamo_quorum());

    /// Stages 1 and 2 have no faults. A put carries only a context that its get has returned in this run.
    fn allows_short_run(history: &History<Storing>, stage: usize) -> bool {
        if stage < 3 {
            return false;
        }
        history.requests().all(|(_, asked, request)| {
            let Operation::Put { after: Some((get, carried)), .. } = &request.operation else { return true };
            history.answers().find(|(_, answer)| answer.id == *get).is_some_and(|(told, answer)| {
                told.event < asked.event
                    && matches!(&answer.outcome, Outcome::Found { context, .. } if context == carried)
            })
        })
    }

    fn renumber(requests: &mut [Request]) {
        let mut ids = Vec::new();
        let mut values = Vec::new();
        for Request { id, operation, .. } in requests {
            ids.push(&mut id.0);
            if let Operation::Put { value, after } = operation {
                ids.extend(after.as_mut().map(|(get, _)| &mut get.0));
                values.push(value);
            }
        }
        short_run::lower(ids);
        short_run::lower(values);
    }

    fn values(request: &mut Ask) -> Vec<&mut u64> {
        request.value.iter_mut().collect()
    }

    fn configs(schedule: &Schedule<Storing>) -> Vec<Config> {
        vec![Config { homes: schedule.setup.extra.homes.clone() }; schedule.setup.nodes]
    }

    /// Marks the homes if there is only one key.
    fn role(schedule: &Schedule<Storing>, node: NodeId) -> &'static str {
        if matches!(schedule.setup.extra.homes[..], [homes] if homes.contains(&node)) { "(home)" } else { "" }
    }

    fn step(&Ask { id, key, value, after }: &Ask, _: NodeId, history: &History<Storing>) -> Step<Storing> {
        let request = |operation| Step::Ask(Request { id, key, operation });
        let Some(value) = value else { return request(Operation::Get) };
        let Some(get) = after else { return request(Operation::Put { value, after: None }) };
        match history.answers().find(|(_, answer)| answer.id == get).map(|(_, answer)| &answer.outcome) {
            Some(Outcome::Found { context, .. }) => {
                request(Operation::Put { value, after: Some((get, context.clone())) })
            }
            _ => Step::Skip,
        }
    }
}

impl fmt::Display for Ask {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "is asked ({:?}): ", self.id)?;
        match (self.key, self.value, self.after) {
            (key, None, _) => write!(out, "get key {key}"),
            (key, Some(value), None) => write!(out, "put {value} in key {key}"),
            (key, Some(value), Some(get)) => write!(out, "put {value} in key {key} after {get:?}"),
        }
    }
}

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (value, after) = match &self.operation {
            Operation::Get => (None, None),
            Operation::Put { value, after } => (Some(*value), after.as_ref().map(|(get, _)| *get)),
        };
        Ask { id: self.id, key: self.key, value, after }.fmt(out)
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "answers ({:?}): ", self.id)?;
        match &self.outcome {
            Outcome::Found { values, .. } => out.write_str(&format_values(values)),
            Outcome::Stored => out.write_str("stored"),
        }
    }
}

/// The values of a get in brackets. A long list is shortened.
pub fn format_values(values: &[Value]) -> String {
    match values {
        [a, b, c, more @ ..] if more.len() > 3 => format!("[{a}, {b}, {c} and {} more]", more.len()),
        _ => format!("{values:?}"),
    }
}

/// The faults of the contract.
const ALLOWED: &[Allow] = &[Allow::Loss, Allow::DelayUpTo { max_ms: DELAY_MS }, Allow::Duplication, Allow::Crash];

/// Five nodes, and one key whose homes are the first three.
pub fn playground() -> Playground<Storing> {
    let start = || {
        let layout = Layout { homes: vec![[n(1), n(2), n(3)]] };
        Schedule::<Storing> { setup: Run::with(5, 0, 0, layout), entries: Vec::new() }
    };
    Playground {
        menu,
        allows: |_, _| ALLOWED,
        limits: "No timer fires early, and no message is delayed by more than 1,000 ms: the contract says so.",
        ..Playground::new(start)
    }
}

/// The requests that a player may send to a node, each with its label.
fn menu(menu: &Menu<'_, Storing>) -> Vec<(&'static str, Ask)> {
    let get = Ask { id: RequestId(menu.fresh()), key: 0, value: None, after: None };
    let put = Ask { value: Some(menu.fresh().into()), ..get };
    let after = menu.earlier.iter().rfind(|request| request.value.is_none()).map(|get| get.id);
    vec![("get", get), ("put without a context", put), ("put after the last get", Ask { after, ..put })]
}
