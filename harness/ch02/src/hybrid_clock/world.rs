//! Connects nodes with hybrid logical clocks to the simulator: the types of the protocol, how the entries
//! of a schedule become requests, and what the interactive playground allows.

use harness::processes::answer_kinds::{AnswerKinds, Id, Kind, Scope, Wanted};
use harness::processes::extremes::Allowed;
use harness::processes::{Allow, History, NO_PAUSES, Playground, Run, Schedule, Shrinking, Step, Workload};
use harness::simulation::{at, n};
use harness::{NodeId, Random};
use sim::inspect::Figure;
use sim::{Fault, Protocol};
use tell::short_run;

use super::SURVIVES_CRASHES;
use super::contract::{Answer, Config, Event, MAX_CRASHES, MAX_RUN_MS, Request, Stamp};
use crate::traffic::{self, Ask, EventAnswer, Stamping};

/// The types of this contract.
pub struct Hybrid;

impl Protocol for Hybrid {
    type Config = Config;
    type Input = Request;
    type Output = Answer;
    type View = ();
    type Wire = ();

    fn figures(answer: &Answer) -> Vec<Figure> {
        match answer {
            Answer::Stamped(_, stamp) => vec![Figure::new("wall_ms", stamp.wall_ms), Figure::new("count", stamp.count)],
            Answer::Refused(_) | Answer::Sorted(_) => Vec::new(),
        }
    }
}

sim::codec!(Config, Request, Answer);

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
        Answer::Stamped(Event::Received(_), _) | Answer::Refused(_) => return None,
        Answer::Stamped(..) => "`Stamped`",
        Answer::Sorted(_) => "`Sorted`",
    };
    Some((Id::Unnamed, kind.into()))
}

impl Workload for Hybrid {
    type Ask = Ask<Request>;
    type Extra = Config;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const ANSWER_KINDS: Option<AnswerKinds<Self>> = Some(AnswerKinds::new(Scope::EveryAnswer, wanted, given));
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults();
    // The harness repeats the runs of this promise with further crashes, at each kind of disk operation that it sees.
    const DURABLE: &[&str] = &[SURVIVES_CRASHES];

    fn most_crashes(_: &Run<Config>, _: NodeId) -> u64 {
        MAX_CRASHES
    }

    fn max_messages(_: &Run<Self::Extra>) -> u64 {
        traffic::MAX_MESSAGES
    }

    fn max_events(run: &Run<Self::Extra>) -> u64 {
        traffic::max_events(run)
    }

    fn configs(schedule: &Schedule<Hybrid>) -> Vec<Config> {
        vec![schedule.setup.extra; schedule.setup.nodes]
    }

    fn step(request: &Self::Ask, _: NodeId, history: &History<Hybrid>) -> Step<Hybrid> {
        traffic::step(request, history)
    }

    fn reworded(request: &Self::Ask) -> Option<String> {
        traffic::reworded(request)
    }

    fn renumber(requests: &mut [Request]) {
        short_run::lower(requests.iter_mut().filter_map(|request| match request {
            Request::Happen(number) | Request::Tell(number, _) => Some(number),
            Request::Sort(_) => None,
        }));
        let lists = requests.iter_mut().filter_map(|request| match request {
            Request::Sort(stamps) => Some(stamps),
            Request::Happen(_) | Request::Tell(..) => None,
        });
        traffic::lower_if_extreme(lists.flatten().map(|stamp| &mut stamp.wall_ms));
    }
}

impl Stamping for Hybrid {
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

    /// A wrong clock may show any time at an arrival. A right one shows at least the lowest time that was seen.
    fn may_refuse(history: &History<Hybrid>) -> bool {
        let lowest_ms = history.facts.iter().map(|observed| observed.clock_ms).min().unwrap_or(0);
        let is_ahead = |stamp: &Stamp| stamp.wall_ms.saturating_sub(lowest_ms) > history.run.extra.max_ahead_ms;
        let is_wrong_clock = |fault: &Fault| {
            matches!(fault, Fault::Offset { .. } | Fault::Jump { .. } | Fault::Freeze { .. } | Fault::Drift { .. })
        };
        history.faults.iter().any(is_wrong_clock)
            || history.answers().any(|(_, answer)| matches!(answer, Answer::Stamped(_, stamp) if is_ahead(stamp)))
    }

    fn event_answer(answer: Answer) -> Option<EventAnswer<Stamp>> {
        match answer {
            Answer::Stamped(event, stamp) => Some(EventAnswer::Stamped(event, stamp)),
            Answer::Refused(number) => Some(EventAnswer::Refused(number)),
            Answer::Sorted(_) => None,
        }
    }
}

/// The faults that the shared scenarios may use when they go to the limits of the contract.
pub fn allowed() -> Allowed<Hybrid> {
    // The contract has no pauses: a paused node could not send its message within a second.
    Allowed { pause_ms: 0, ..Allowed::within(MAX_RUN_MS) }
}

/// Three nodes whose clocks have permanent offsets: n2 accepts the messages of n3, and n1 does not.
pub fn playground() -> Playground<Hybrid> {
    Playground {
        menu: traffic::menu,
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: NO_PAUSES,
        ..Playground::new(playground_start)
    }
}

fn playground_start() -> Schedule<Hybrid> {
    let offsets = [at(0).offset_clock(n(2), 200), at(0).offset_clock(n(3), 600)];
    // The faults end later than any play, which makes the offsets permanent.
    let setup = Run::with(3, u64::from(u32::MAX), 0, Config { max_ahead_ms: 500 });
    Schedule::<Hybrid> { setup, entries: offsets.into() }
}
