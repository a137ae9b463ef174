//! Connects nodes with vector clocks to the simulator: the types of the protocol, how the entries
//! of a schedule become requests, and what the interactive playground allows.

use std::collections::BTreeSet;
use std::ops::Range;

use harness::processes::answer_kinds::{AnswerKinds, Id, Kind, Scope, Wanted};
use harness::processes::extremes::Allowed;
use harness::processes::{Allow, History, NO_PAUSES, Playground, Run, Schedule, Shrinking, Stages, Step, Workload};
use harness::{NodeId, Random};
use rand::RngExt;
use sim::Protocol;
use tell::short_run;

use super::SURVIVES_CRASHES;
use super::contract::{Answer, Event, MAX_CRASHES, MAX_RUN_MS, Request, Vector};
use crate::traffic::{self, Ask, EventAnswer, Stamping};

/// The types of this contract.
pub struct Vectors;

impl Protocol for Vectors {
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
        Request::Compare(..) => ("a request to compare", "`Compared`"),
        Request::Merge(..) => ("a request to merge", "`Merged`"),
    };
    Some(Wanted::new(Id::Unnamed, request, answer))
}

/// The kind of an answer to a request. The answer to the arrival of a message is none.
fn given(answer: &Answer) -> Option<(Id, Kind)> {
    let kind = match answer {
        Answer::Stamped(Event::Received(_), _) => return None,
        Answer::Stamped(..) => "`Stamped`",
        Answer::Compared(_) => "`Compared`",
        Answer::Merged(_) => "`Merged`",
    };
    Some((Id::Unnamed, kind.into()))
}

impl Workload for Vectors {
    type Ask = Ask<Request>;
    /// The indices of the nodes that join late, counted from zero, and when they join, in milliseconds.
    type Extra = Option<(Range<usize>, u64)>;

    harness::workload_defaults!(ASK_DATA, SOURCE, configs);

    const ANSWER_KINDS: Option<AnswerKinds<Self>> = Some(AnswerKinds::new(Scope::EveryAnswer, wanted, given));
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions();
    // The harness repeats the runs of this promise with further crashes, at each kind of disk operation that it sees.
    const DURABLE: &[&str] = &[SURVIVES_CRASHES];

    /// The counts in a question, which shrinking may lower. Zero is left alone, because it means the same as no entry.
    fn values(request: &mut Self::Ask) -> Vec<&mut u64> {
        let Ask::Question(Request::Compare(one, other) | Request::Merge(one, other)) = request else {
            return Vec::new();
        };
        one.0.values_mut().chain(other.0.values_mut()).filter(|count| **count > 0).collect()
    }

    /// Shrinks a question to the entries of this many nodes, and returns whether it had more. Those in which its
    /// vectors differ come first.
    fn shorten(request: &mut Self::Ask, nodes: usize) -> bool {
        let Ask::Question(Request::Compare(one, other) | Request::Merge(one, other)) = request else { return false };
        let named: BTreeSet<NodeId> = one.0.keys().chain(other.0.keys()).copied().collect();
        let mut named = Vec::from_iter(named);
        named.sort_by_key(|node| one.0.get(node) == other.0.get(node));
        for node in named.iter().skip(nodes) {
            one.0.remove(node);
            other.0.remove(node);
        }
        named.len() > nodes
    }

    fn most_crashes(_: &Run<Self::Extra>, _: NodeId) -> u64 {
        MAX_CRASHES
    }

    /// In a large cluster, one message from every node to every other would exceed the simulator's limit of 10,000
    /// messages in flight, so the run ends before that.
    fn max_messages(run: &Run<Self::Extra>) -> u64 {
        if run.nodes > 64 { 9_000 } else { traffic::MAX_MESSAGES }
    }

    fn max_events(run: &Run<Self::Extra>) -> u64 {
        traffic::max_events(run)
    }

    fn joins_ms(schedule: &Schedule<Vectors>, node: NodeId) -> u64 {
        let late = schedule.setup.extra.as_ref().filter(|(late, _)| late.contains(&node.index()));
        late.map_or(0, |(_, at_ms)| *at_ms)
    }

    fn step(request: &Self::Ask, _: NodeId, history: &History<Vectors>) -> Step<Vectors> {
        traffic::step(request, history)
    }

    fn reworded(request: &Self::Ask) -> Option<String> {
        traffic::reworded(request)
    }

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::vector_clock());

    /// Stage 2 promises nothing about the vectors of events, and only those are judged.
    fn allows_short_run(_: &History<Self>, stage: usize) -> bool {
        stage != 2
    }

    fn renumber(requests: &mut [Request]) {
        short_run::lower(requests.iter_mut().filter_map(|request| match request {
            Request::Happen(number) | Request::Tell(number, _) => Some(number),
            Request::Compare(..) | Request::Merge(..) => None,
        }));
        let pairs = requests.iter_mut().filter_map(|request| match request {
            Request::Compare(one, other) | Request::Merge(one, other) => Some([one, other]),
            Request::Happen(_) | Request::Tell(..) => None,
        });
        // A count of zero stays, because it means the same as a missing one.
        let counts = pairs.flatten().flat_map(|vector| vector.0.values_mut());
        traffic::lower_if_extreme(counts.filter(|count| **count > 0));
    }
}

impl Stamping for Vectors {
    type Stamp = Vector;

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
            Request::Compare(..) | Request::Merge(..) => None,
        }
    }

    fn question(stamps: Vec<Vector>, random: &mut Random) -> Request {
        let mut stamps = stamps.into_iter();
        let mut next = || stamps.next().unwrap_or_default();
        let question = if random.random_bool(0.5) { Request::Compare } else { Request::Merge };
        question(next(), next())
    }

    fn event_answer(answer: Answer) -> Option<EventAnswer<Vector>> {
        match answer {
            Answer::Stamped(event, vector) => Some(EventAnswer::Stamped(event, vector)),
            Answer::Compared(_) | Answer::Merged(_) => None,
        }
    }
}

/// The faults that the shared scenarios may use when they go to the limits of the contract.
pub fn allowed() -> Allowed<Vectors> {
    // The contract has no pauses: a paused node could not send its message within a second.
    Allowed { pause_ms: 0, ..Allowed::within(MAX_RUN_MS) }
}

/// A playground with three nodes.
pub fn playground() -> Playground<Vectors> {
    Playground {
        menu: traffic::menu,
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: NO_PAUSES,
        ..Playground::new(playground_start)
    }
}

fn playground_start() -> Schedule<Vectors> {
    Schedule::<Vectors> { setup: Run::of(3, 0, 0), entries: Vec::new() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_is_shrunk_to_the_entries_that_differ_and_keeps_its_zeros() {
        let vector = |counts: &[u64]| Vector((0..).map(NodeId::new).zip(counts.iter().copied()).collect());
        let mut request = Ask::Question(Request::Compare(vector(&[7, u64::MAX, 0]), vector(&[7, 2])));
        assert_eq!(Vectors::values(&mut request).len(), 4);
        assert!(Vectors::shorten(&mut request, 1) && !Vectors::shorten(&mut request, 1));
        assert_eq!(Vectors::values(&mut request), [&mut { u64::MAX }, &mut 2]);
    }
}
