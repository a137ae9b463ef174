//! Connects nodes with Lamport clocks to the simulator: the types of the protocol, how the entries
//! of a schedule become requests, and what the interactive playground allows.

use harness::processes::answer_kinds::{AnswerKinds, Id, Kind, Scope, Wanted};
use harness::processes::extremes::Allowed;
use harness::processes::{Allow, History, NO_PAUSES, Playground, Run, Schedule, Shrinking, Stages, Step, Workload};
use harness::{NodeId, Random};
use sim::Protocol;
use tell::short_run;

use super::SURVIVES_CRASHES;
use super::contract::{Answer, Event, MAX_CRASHES, MAX_RUN_MS, Request, Stamp};
use crate::traffic::{self, Ask, EventAnswer, Stamping};

/// The types of this contract.
pub struct Lamport;

impl Protocol for Lamport {
    type Config = ();
    type Input = Request;
    type Output = Answer;
    type View = ();
    type Wire = ();
}

sim::codec!(Request, Answer);

/// The kind of answer that a request asks for.
fn wanted(request: &Request) -> Option<Wanted> {
    let (request, answer) = match request {
        Request::Happen(_) => ("a request for an event", "`Stamped`"),
        Request::Tell(..) => ("a request to send", "`Stamped`"),
        Request::Sort(..) => ("a request to sort", "`Sorted`"),
    };
    Some(Wanted::new(Id::Unnamed, request, answer))
}

/// The kind of an answer to a request. The answer to the arrival of a message is none.
fn given(answer: &Answer) -> Option<(Id, Kind)> {
    let kind = match answer {
        Answer::Stamped(Event::Received(_), _) => return None,
        Answer::Stamped(..) => "`Stamped`",
        Answer::Sorted(_) => "`Sorted`",
    };
    Some((Id::Unnamed, kind.into()))
}

impl Workload for Lamport {
    type Ask = Ask<Request>;
    type Extra = ();

    harness::workload_defaults!(ASK_DATA, SOURCE, configs);

    const ANSWER_KINDS: Option<AnswerKinds<Self>> = Some(AnswerKinds::new(Scope::EveryAnswer, wanted, given));
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults();
    // The harness repeats the runs of this promise with further crashes, at each kind of disk operation that it sees.
    const DURABLE: &[&str] = &[SURVIVES_CRASHES];

    fn most_crashes(_: &Run, _: NodeId) -> u64 {
        MAX_CRASHES
    }

    fn max_messages(_: &Run<Self::Extra>) -> u64 {
        traffic::MAX_MESSAGES
    }

    fn max_events(run: &Run<Self::Extra>) -> u64 {
        traffic::max_events(run)
    }

    fn step(request: &Self::Ask, _: NodeId, history: &History<Lamport>) -> Step<Lamport> {
        traffic::step(request, history)
    }

    fn reworded(request: &Self::Ask) -> Option<String> {
        traffic::reworded(request)
    }

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::lamport_clock());

    fn renumber(requests: &mut [Request]) {
        short_run::lower(requests.iter_mut().filter_map(|request| match request {
            Request::Happen(number) | Request::Tell(number, _) => Some(number),
            Request::Sort(_) => None,
        }));
        let lists = requests.iter_mut().filter_map(|request| match request {
            Request::Sort(stamps) => Some(stamps),
            Request::Happen(_) | Request::Tell(..) => None,
        });
        traffic::lower_if_extreme(lists.flatten().map(|stamp| &mut stamp.time));
    }
}

impl Stamping for Lamport {
    type Stamp = Stamp;

    fn happen(number: u32) -> Request {
        Request::Happen(number)
    }

    fn tell(number: u32, to: NodeId) -> Request {
        Request::Tell(number, to)
    }

    fn requested_event(request: &Request) -> Option<(Event, Option<NodeId>)> {
        match request {
            Request::Happen(number) => Some((Event::Local(*number), None)),
            Request::Tell(number, to) => Some((Event::Sent(*number), Some(*to))),
            Request::Sort(_) => None,
        }
    }

    fn question(stamps: Vec<Stamp>, _: &mut Random) -> Request {
        Request::Sort(stamps)
    }

    fn event_answer(answer: Answer) -> Option<EventAnswer<Stamp>> {
        match answer {
            Answer::Stamped(event, stamp) => Some(EventAnswer::Stamped(event, stamp)),
            Answer::Sorted(_) => None,
        }
    }
}

/// The faults that the shared scenarios may use when they go to the limits of the contract.
pub fn allowed() -> Allowed<Lamport> {
    // The contract has no pauses: a paused node could not send its message within a second.
    Allowed { pause_ms: 0, ..Allowed::within(MAX_RUN_MS) }
}

/// A playground with three nodes.
pub fn playground() -> Playground<Lamport> {
    Playground {
        menu: traffic::menu,
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: NO_PAUSES,
        ..Playground::new(playground_start)
    }
}

fn playground_start() -> Schedule<Lamport> {
    Schedule::<Lamport> { setup: Run::of(3, 0, 0), entries: Vec::new() }
}
