//! A *short run* is a failing run with only the steps that it needs to break an invariant or to panic, so a story can
//! show them all.
//!
//! Shrinking a schedule leaves few faults, but still hundreds of events. Here the run is taken as a list of
//! [calls](sim::calls) of handlers, and those are left out. A message that is left out is still on its way, and all
//! nodes share one clock. An exercise asks for this with
//! [`SHORT_RUNS`](crate::processes::Workload::SHORT_RUNS).
//!
//! - `stages`: the stage of a check.
//! - `script`: such a list; `shrink`: makes it shorter, with `edits`; `moves`: the same run as a play.
//! - `pauses`: the pauses that it needs, which no step shows.
//! - `processes::scripted` makes the calls, and [`render::diagram::Steps`] draws them.
//!
//! No verdict and no token depends on a short run. It is found again whenever its story is told.

mod edits;
pub(crate) mod moves;
pub(crate) mod pauses;
pub(crate) mod script;
mod shrink;
mod stages;
#[cfg(test)]
mod story_tests;
#[cfg(test)]
mod tests;

use explore::{Detail, RunProgress, Violation};
use render::diagram::{StepDiagram, Steps};
use sim::{EventId, Trace, inspect};

use self::pauses::Pause;
use self::script::{Breach, Goal, RunScript, Script};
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
pub(crate) struct ShortRun {
    pub script: Script,
    /// Its trace is inspected.
    pub breach: Breach,
    pub pauses: Vec<Pause>,
}

/// How a run has failed.
#[derive(Clone, Copy)]
pub(crate) enum Ending<'a> {
    Broken(&'a Violation),
    /// With the [description](crate::panics::Panic::describe) of the panic.
    Panicked(&'a str),
}

/// A failure that may have a short run.
pub(crate) struct Failed<'a> {
    pub ending: Ending<'a>,
    /// The inspected trace of the run.
    pub trace: &'a Trace,
    pub stages: Stages,
    /// The promises that hold in every run.
    pub invariants: Vec<&'static str>,
    /// The check that has failed, and the promise whose run it was. A test that judges all promises has neither.
    pub check: Option<&'a str>,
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
            Ending::Panicked(panic) => (EventId(trace.len().checked_sub(1)?), Goal::PanicLike(panic.to_owned())),
        };
        let whole = Script::of(trace, last, stage, goal)?;
        let mut attempt = |script: &Script, detail| {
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
        let Breach { trace, violation, panic, terms, .. } = &self.breach;
        let mut steps = Steps::of(trace, self.starts(), violation.focus);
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
