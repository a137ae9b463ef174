//! Connects the learner's counters to the test harness.
//!
//! The data types are driven by scripts of changes and joins. For the nodes, [`Counting`] tells the simulator how an entry
//! of a schedule becomes a request. The playground is the cluster that a person steers by hand.

use std::fmt;

use harness::NodeId;
use harness::processes::answer_kinds::AnswerKinds;
use harness::processes::{Allow, History, NO_PAUSES, Playground, Run, Schedule, Shrinking, Stages, Step, Workload};
use serde::{Deserialize, Serialize};
use sim::Protocol;
use tell::short_run;

use super::contract::{Answer, GrowOnly, MAX_CHANGES, MAX_CRASHES, Request, UpAndDown};
use crate::joins::{self, Abridge, Outcome};
use crate::replicas::{self, Ask, Replicated, schedules::BUSY_MS};

/// A list of changes and joins for several copies of a counter.
pub type StepList = joins::StepList<By>;
/// A function that runs a script on one of the learner's counter types.
pub type Play = joins::Play<By, i64>;

/// Plays a script with a counter that only goes up.
pub fn play_growing<G: GrowOnly>(script: &StepList) -> Outcome<i64> {
    let up = |copy: &mut G, replica, by: &By| copy.up(replica, by.0.unsigned_abs());
    joins::play(script, up, G::join, |copy| i64::try_from(copy.value()).unwrap_or(i64::MAX))
}

/// Plays a script with a counter that goes up and down.
pub fn play_both<P: UpAndDown>(script: &StepList) -> Outcome<i64> {
    let change = |copy: &mut P, replica: NodeId, by: &By| match by.0 {
        ..0 => copy.down(replica, by.0.unsigned_abs()),
        // Half of the replicas count down by zero, so that both methods are tested with it.
        0 if replica.index().is_multiple_of(2) => copy.down(replica, 0),
        _ => copy.up(replica, by.0.unsigned_abs()),
    };
    joins::play(script, change, P::join, P::value)
}

/// The marker type that stands for this exercise in the simulator.
pub struct Counting;

impl Protocol for Counting {
    type Config = ();
    type Input = Request;
    type Output = Answer;
    type View = ();
    type Wire = ();
}

sim::codec!(Request, Answer);

/// A change of a counter: up if positive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct By(pub i64);

impl fmt::Display for By {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "count {} {}", self.0.unsigned_abs(), if self.0 < 0 { "down" } else { "up" })
    }
}

impl Abridge for By {
    /// Every amount matters for the sum, so none is left out.
    fn is_followed_by(&self, _: &Self) -> bool {
        false
    }
}

impl Workload for Counting {
    type Ask = Ask<By>;
    type Extra = ();

    harness::workload_defaults!(ASK_DATA, SOURCE, configs);

    const ANSWER_KINDS: Option<AnswerKinds<Self>> = Some(replicas::kinds::answer_kinds());
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults().fewer_nodes(&[2, 3, 4]);
    const DURABLE: &[&str] = &[replicas::promises::CRASH];

    /// Shrinks the amount of a change to at most `max_amount`. Returns whether it was larger.
    fn shorten(request: &mut Self::Ask, max_amount: usize) -> bool {
        let Ask::Change(By(amount)) = request else { return false };
        let is_larger = amount.unsigned_abs() > max_amount as u64;
        if is_larger {
            *amount = amount.signum() * max_amount as i64;
        }
        is_larger
    }

    fn reworded(request: &Self::Ask) -> Option<String> {
        replicas::reworded(request)
    }

    fn most_crashes(_: &Run, _: NodeId) -> u64 {
        MAX_CRASHES
    }

    fn step(request: &Self::Ask, node: NodeId, history: &History<Counting>) -> Step<Counting> {
        if matches!(request, Ask::Change(by) if would_overflow(*by, history)) {
            return Step::Skip;
        }
        // The shortest runs, whose faults end by `BUSY_MS`, count 1, 2, 3, which is easier to read in a report.
        if history.run.heal_ms <= BUSY_MS || tell::plain_values::are_wanted() {
            return replicas::step(request, node, history);
        }
        // Longer runs number their requests with the bits reversed. That finds nodes that expect increasing numbers,
        // or that keep only the low bits of a number.
        let last = history.last_request(|request| Some(Self::request_parts(request).0));
        let number = last.map_or(u32::MAX, |last| last.reverse_bits().wrapping_add(1).reverse_bits());
        replicas::step_with_number(number, request, node, history)
    }

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::counters());

    fn renumber(requests: &mut [Request]) {
        short_run::lower(requests.iter_mut().map(|request| {
            let (Request::Up { number, .. } | Request::Down { number, .. } | Request::Read { number }) = request;
            number
        }));
    }
}

/// Whether this change takes a sum beyond the 63 bits of the contract. Some scenarios use up all of them, and a player
/// may add changes to such a run.
fn would_overflow(by: By, history: &History<Counting>) -> bool {
    // Saves adding up the history: no run of a scenario comes near the limit with fewer facts than this.
    if (history.facts.len() as u64) < MAX_CHANGES {
        return false;
    }
    let earlier = history.requests().filter_map(|(_, _, request)| Counting::request_parts(request).1);
    let mut same_direction = earlier.filter(|other| other.0.signum() == by.0.signum());
    same_direction.try_fold(by.0, |sum, other| sum.checked_add(other.0).filter(|sum| *sum != i64::MIN)).is_none()
}

impl Replicated for Counting {
    type Change = By;
    type Value = i64;

    fn change(number: u32, change: &By) -> Request {
        let by = change.0.unsigned_abs();
        // Half of the changes by zero count down.
        let is_down = change.0 < 0 || by == 0 && number.count_ones().is_multiple_of(2);
        if is_down { Request::Down { number, by } } else { Request::Up { number, by } }
    }

    fn read(number: u32) -> Request {
        Request::Read { number }
    }

    fn request_parts(request: &Request) -> (u32, Option<By>) {
        match *request {
            Request::Up { number, by } => (number, Some(By(by as i64))),
            Request::Down { number, by } => (number, Some(By(-(by as i64)))),
            Request::Read { number } => (number, None),
        }
    }

    fn answer_parts(answer: &Answer) -> (u32, Option<i64>) {
        match *answer {
            Answer::Done { number } => (number, None),
            Answer::Value { number, value } => (number, Some(value)),
        }
    }
}

/// The label of a read on the menu.
pub const HOW_MANY: &str = "how many?";

/// A playground with three nodes. The table says which promises judge a play.
pub fn playground() -> Playground<Counting> {
    let start = || Schedule::<Counting> { setup: Run::of(3, 0, 0), entries: Vec::new() };
    Playground {
        menu: |_| vec![("1 up", Ask::Change(By(1))), ("10 down", Ask::Change(By(-10))), (HOW_MANY, Ask::Read)],
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: NO_PAUSES,
        ..Playground::new(start)
    }
}
