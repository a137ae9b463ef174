//! The interface that an exercise with nodes offers for a play, without the types of its protocol.

use std::any::Any;
use std::ops::RangeInclusive;

use explore::{Detail, Token, TokenError, Trial, Verdict};
use report::play::{Act, DownLinks, Move};
use runtime::panics::Panic;
use sim::{NodeId, Trace};
use tell::short_run::Stages;
use tell::short_run::script::{Breach, CallList};

use super::deadline::Deadline;
use super::play_bounds::{Excess, PlayBounds};
use super::playground::Allow;
use super::printed::Printed;

/// An exercise with nodes, without the types of its protocol.
pub trait Playable: Any + Send + Sync {
    /// The fault-free schedule, or the schedule that a token names. The token must belong to a promise about nodes.
    ///
    /// # Errors
    ///
    /// If this version of the course generates no such schedule.
    fn start(&self, token: Option<&Token>) -> Result<Box<dyn Start + '_>, TokenError>;

    /// The promises about nodes, and how many schedules each generates.
    fn promises(&self) -> Vec<(&'static str, u64)>;

    /// The name of a schedule that such a promise generates, and how many entries it has.
    fn drawn(&self, promise: &str, seed: u64, index: u64) -> (explore::RunId, usize);

    /// The promises that are judged whatever the moves are.
    fn judged(&self) -> Vec<&'static str>;

    /// The promises that are judged at a deadline.
    fn deadlines(&self) -> Vec<(&'static str, Deadline)> {
        Vec::new()
    }

    /// If the exercise has [short runs](tell::short_run): its stages, and the smaller sizes that a cluster may have.
    fn short_runs(&self) -> Option<(Stages, &'static [usize])> {
        None
    }

    /// Why some acts are not allowed.
    fn limits(&self) -> &'static str;

    /// See [`Workload::IS_PROJECT`](crate::processes::Workload::IS_PROJECT).
    #[doc(hidden)]
    fn is_project(&self) -> bool {
        false
    }
}

/// Chooses what a move does when its time has come, from [what is possible](sim::World::possible_acts) then.
pub type Aim<'a> = &'a mut dyn FnMut(&mut Act, Vec<Act>);

/// A schedule that a play begins with.
pub trait Start {
    /// The schedule's entries, as text.
    fn entries(&self) -> Vec<String>;

    /// A digest of the data of the schedule, and of what its nodes can be asked for.
    fn digest(&self) -> u32;

    /// When the schedule ends if the player does not continue, in milliseconds.
    fn end_ms(&self) -> u64;

    /// For each node: what may go wrong there, and what it can be asked for.
    fn nodes(&self) -> Vec<(&'static [Allow], Vec<&'static str>)>;

    /// See [`DynPlayground::advice`](crate::processes::DynPlayground::advice).
    fn advice(&self, _act: &Act, _node: NodeId) -> Option<String> {
        None
    }

    /// The contract's limits on those faults.
    fn bounds(&self) -> PlayBounds {
        PlayBounds::NONE
    }

    /// How often the contract lets this node crash.
    fn max_crashes(&self, _node: NodeId) -> u64 {
        u64::MAX
    }

    /// The schedule, and the requests among these moves, for a printed test; `None` if its verbs can't say them.
    fn printed(&self, _moves: &[Move]) -> Option<Printed> {
        None
    }

    /// Makes the calls of a script with this schedule's settings, and returns the first invariant that they break.
    #[doc(hidden)]
    fn run_script(&self, _script: &CallList, _detail: Detail) -> Option<Breach> {
        None
    }

    /// The item of a node's menu that is most like this request, after the requests among these moves.
    #[doc(hidden)]
    fn item_like(&self, _earlier: &[Move], _node: NodeId, _request: &[u8]) -> Option<u32> {
        None
    }

    /// Runs the schedule as its check does. Also returns the links that were down.
    fn check(&self) -> (Trial, Vec<DownLinks>);

    /// Runs the schedule with these moves, which must be allowed, up to that time. `judging` is called when the code
    /// under test has finished.
    fn run(&self, moves: &mut [Move], until_us: u64, aim: Option<Aim<'_>>, judging: &mut dyn FnMut()) -> Steered;

    /// Runs the schedule with these moves up to the end of a period without faults, and judges it by a promise that has
    /// a [`Deadline`]. The promise is kept if a link is down or a node is paused then.
    ///
    /// # Errors
    ///
    /// If the promise is broken.
    fn judge_deadline(
        &self,
        _check: &str,
        _moves: &mut [Move],
        _quiet_period_us: RangeInclusive<u64>,
        _judging: &mut dyn FnMut(),
    ) -> Verdict {
        Ok(())
    }
}

/// The result of a run with moves.
pub struct Steered {
    /// The events of the run.
    pub trace: Trace,
    /// Which links are down, and from which event on.
    pub cuts: Vec<DownLinks>,
    /// The text of each move, without the time.
    pub words: Vec<String>,
    /// For each move whose time has come: its first event, or why it had no effect.
    pub effects: Vec<Result<u32, String>>,
    /// How far the run went, in microseconds.
    pub until_us: u64,
    /// The panic that has ended the run, if there was one.
    pub panic: Option<Panic>,
    /// Why the world was stopped, as text.
    pub stopped: Option<String>,
    /// The verdicts, for the promises that have one; empty if the run ended early.
    pub verdicts: Vec<(&'static str, Verdict)>,
    /// Where the moves go beyond the contract. The verdicts are those of the run up to there.
    pub excess: Option<Excess>,
}
