//! A *short run* is a failing run with only the steps that it needs to break an invariant or to panic, so a story can
//! show them all.
//!
//! Shrinking a schedule leaves few faults, but still hundreds of events. Here the run is taken as a list of
//! [calls](sim::calls) of handlers, and those are left out. A message that is left out is still on its way, and all
//! nodes share one clock. A panic is shortened in every exercise with nodes. For broken
//! invariants, an exercise asks for it with `worlds::processes::Workload::SHORT_RUNS`.
//!
//! - `stages`: the stage of a check.
//! - `script`: such a list; `shrink`: makes it shorter, with `edits`.
//! - `pauses`: the pauses that it needs, which no step shows.
//! - `worlds::processes::scripted` makes the calls, and [`render::diagram::Steps`] draws them.
//!
//! No verdict and no token depends on a short run. It is found again whenever its story is told.
//!
//! # For an author
//!
//! These items of `Workload` control short runs:
//!
//! - `SHORT_RUNS`: `Some(crate::stages_of::ID())` turns them on. `cargo xtask stubs` writes that function into the
//!   chapter's `lib.rs`, so run it again when you change the checks or stages in `exercise.toml`.
//!   `.with_promise_from(name, stage)` lets an invariant judge stages before that of its check; up to eight invariants
//!   can have that.
//! - `allows_short_run`: Refuses runs that a stage rules out. A short run may lose or delay any message as far as the
//!   playground allows, and leave out any request. `step` is not asked. A panic is held to the rules of the last stage.
//! - `renumber`: Gives the requests smaller numbers, most often with `short_run::lower`.
//! - `Shrinking::fewer_nodes`: The smaller clusters that are tried.
//!
//! `prove` reports a short run in which the solution, a variant or the specimen of the stage fails too. Then
//! `allows_short_run` lacks a condition. `prove --stories ID` counts the short runs and their steps.
//!
//! # The method
//!
//! The failing run is recorded as a list of *calls* (`sim::calls`): a boot, the arrival of a message, a timer, a
//! request or a crash. A scripted world makes these calls and nothing else. Calls are removed for as long as an
//! invariant of the check's stage, or of an earlier one, still breaks: first heartbeats, then halves and quarters, then
//! single calls. The run ends at the first violation. A panic has to stay at the same place in the source. Then fewer
//! nodes and smaller numbers are tried.
//!
//! The result has to be a run that the stage's contract allows:
//!
//! - All nodes share one clock. With a clock for each node, correct leases would fail.
//! - A message that is left out is still on its way. Where none may be lost, it must not be overdue at the end.
//! - Unless the playground allows early timers, a node fires its due timers before it handles anything else. They are
//!   late by at most the longest pause.
//! - `Workload::allows_short_run` refuses what the stage rules out beyond that, such as a client that does not wait for
//!   its answer.
//!
//! The steps name the crashes, delays and duplicates. A pause is no step, but a timer that is overdue. So the run is
//! made again with each node's timers on time, and a node without whose pause it passes is listed under
//! "given". `prove` checks that no other pause is needed. Where the contract lets timers fire at any time, as Raft's
//! does, a late timer is no fault and is not listed.
//!
//! The steps leave out two things. One is a write of a node that does not crash later, if the step shows a change of
//! its state and no promise weighs the disks. The other is the upkeep of the course's own log, which its sender marks
//! in the trace (`sim::upkeep`).
//!
//! `prove` makes the steps of each mutant's short run with the solution, every variant and the specimen of that stage,
//! and none may fail.

mod edits;
pub mod other_breach;
pub mod pauses;
pub mod script;
mod shrink;
mod stages;

use explore::{Detail, RunProgress, Violation};
use render::diagram::{StepDiagram, Steps};
use sim::{EventId, Trace, inspect};

use self::pauses::Pause;
use self::script::{Breach, CallList, Goal, RunScript};
pub use self::stages::Stages;

/// With more steps than this, the diagram of the whole run tells a failure better.
const MAX_STEPS: usize = 60;

/// Replaces the numbers by 1, 2, 3 and so on. Equal ones stay equal, and all keep their order.
pub fn lower<'a, N: Copy + Ord + From<u16> + 'a>(numbers: impl IntoIterator<Item = &'a mut N>) {
    let numbers: Vec<&mut N> = numbers.into_iter().collect();
    let mut sorted: Vec<N> = numbers.iter().map(|number| **number).collect();
    sorted.sort_unstable();
    sorted.dedup();
    for number in numbers {
        *number = N::from(sorted.partition_point(|other| other <= number) as u16);
    }
}

/// A run in which every step is needed to break an invariant, or to panic.
pub struct ShortRun {
    /// The nodes, and the calls that are left after shrinking.
    pub script: CallList,
    /// Its trace is inspected.
    pub breach: Breach,
    /// The pauses of nodes without which the run would not fail.
    pub pauses: Vec<Pause>,
}

/// How a run has failed.
#[derive(Clone, Copy)]
pub enum Ending<'a> {
    /// A rule has found this violation.
    Broken(&'a Violation),
    /// The code under test has panicked.
    Panicked(&'a report::Panic),
}

/// A failure that may have a short run.
pub struct Failed<'a> {
    /// The violation or the panic.
    pub ending: Ending<'a>,
    /// The inspected trace of the run.
    pub trace: &'a Trace,
    /// The stage of each check of the exercise.
    pub stages: Stages,
    /// The promises that hold in every run.
    pub invariants: Vec<&'static str>,
    /// The check that has failed, and the promise whose run it was. A test that judges all promises has neither.
    pub check: Option<&'a str>,
    /// The promise whose run has failed; see `check`.
    pub promise: Option<&'a str>,
}

impl ShortRun {
    /// The short run of a failure, if it has one. It may have fewer nodes, in one of these sizes. Only its last run
    /// prints, after [`RunProgress::Story`].
    pub fn of(
        failed: Failed<'_>,
        sizes: &[usize],
        run: RunScript<'_>,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> Option<Self> {
        let Failed { ending, trace, stages, mut invariants, check, promise } = failed;
        let stage = check.map_or(usize::MAX, |check| stages.number_of(check));
        let (last, goal) = match ending {
            Ending::Broken(violation) => {
                let is_broken = |name| [promise, violation.promise].contains(&Some(name));
                invariants.retain(|name| stages.asks_for(name, stage) || is_broken(name));
                (violation.focus.filter(|_| violation.remark.is_none())?, Goal::Breach(invariants))
            }
            Ending::Panicked(panic) => (EventId(trace.len().checked_sub(1)?), Goal::PanicLike(panic.clone())),
        };
        let whole = CallList::of(trace, last, stage, goal)?;
        let mut attempt = |script: &CallList, detail| {
            on_progress(RunProgress::Aside);
            inspect::redirected(|_| {}, || run(script, detail))
        };
        let script = shrink::shrink(whole, sizes, &mut attempt)?;
        let breach = inspect::during(|| attempt(&script, Detail::Story))?;
        let mut short =
            Some(ShortRun { script, breach, pauses: Vec::new() }).filter(|it| it.steps().count() <= MAX_STEPS)?;
        short.pauses = pauses::needed(&short.script, &short.breach, &mut attempt);
        on_progress(RunProgress::Story);
        inspect::during(|| run(&short.script, Detail::Story));
        on_progress(RunProgress::Drawing);
        Some(short)
    }

    /// Its steps, drawn in this many columns.
    pub fn diagram(&self, width: usize) -> StepDiagram {
        self.steps().diagram(width)
    }

    /// The faults that it needs and that no step shows.
    pub fn hidden_faults(&self) -> Vec<String> {
        pauses::in_words(&self.pauses, &self.breach)
    }

    fn steps(&self) -> Steps<'_> {
        let Breach { trace, violation, panic, terms, other, .. } = &self.breach;
        let mut steps = Steps::of(trace, self.starts(), violation.focus);
        steps.because = crate::mentions::earlier_events(violation, trace);
        steps.breach = other.as_ref().map(|other| other.event);
        steps.max_latency_us = terms.max_latency_us;
        steps.shows_all_writes = terms.weighs_disks;
        steps.ends_with_panic = panic.is_some();
        steps
    }

    /// The first event of each call after the first boots.
    fn starts(&self) -> &[EventId] {
        let starts = &self.breach.starts;
        &starts[self.script.first_boots().min(starts.len())..]
    }
}
