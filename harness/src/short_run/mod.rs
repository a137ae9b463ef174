//! A *short run* is a failing run with only the steps that it needs to break an invariant, so a story can show them all.
//!
//! Shrinking a schedule leaves few faults, but still hundreds of events. Here the run is taken as a list of
//! [calls](sim::calls) of handlers, and those are left out. A message that is left out is still on its way, and all
//! nodes share one clock. An exercise asks for this with
//! [`SHORT_RUNS`](crate::processes::Workload::SHORT_RUNS).
//!
//! - `stages`: the stage of a check.
//! - `script`: such a list; `shrink`: makes it shorter, with `edits`; `moves`: the same run as a play.
//! - `processes::scripted` makes the calls, and [`render::diagram::step_diagram`] draws them.
//!
//! No verdict and no token depends on a short run. It is found again whenever its story is told.

mod edits;
pub(crate) mod moves;
pub(crate) mod script;
mod shrink;
mod stages;
#[cfg(test)]
mod tests;

use explore::{Detail, RunProgress, Violation};
use render::diagram::{StepDiagram, step_count, step_diagram};
use sim::{Trace, inspect};

use self::script::{Breach, RunScript, Script};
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

/// A run in which every step is needed to break an invariant.
pub(crate) struct ShortRun {
    pub script: Script,
    /// Its trace is inspected.
    pub breach: Breach,
}

/// A failure that may have a short run.
pub(crate) struct Failed<'a> {
    pub violation: &'a Violation,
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
        let Failed { violation, trace, stages, mut invariants, check, promise } = failed;
        let last = violation.focus.filter(|_| violation.remark.is_none())?;
        let stage = check.map_or(usize::MAX, |check| stages.number_of(check));
        invariants.retain(|name| stages.asks_for(name, stage) || [promise, violation.promise].contains(&Some(name)));
        let whole = Script::of(trace, last, stage, invariants)?;
        let mut attempt = |script: &Script, detail| {
            on_progress(RunProgress::Aside);
            inspect::redirected(|_| {}, || run(script, detail))
        };
        let script = shrink::shrink(whole, sizes, &mut attempt)?;
        let breach = inspect::during(|| attempt(&script, Detail::Story))?;
        let short = Some(ShortRun { script, breach }).filter(|it| it.step_count() <= MAX_STEPS)?;
        on_progress(RunProgress::Story);
        inspect::during(|| run(&short.script, Detail::Story));
        on_progress(RunProgress::Drawing);
        Some(short)
    }

    /// Its steps, drawn in this many columns.
    pub fn diagram(&self, width: usize) -> StepDiagram {
        step_diagram(&self.breach.trace, self.starts(), self.breach.violation.focus, width)
    }

    fn step_count(&self) -> usize {
        step_count(&self.breach.trace, self.starts(), self.breach.violation.focus)
    }

    /// The first event of each call after the first boots.
    fn starts(&self) -> &[sim::EventId] {
        let starts = &self.breach.starts;
        &starts[self.script.first_boots().min(starts.len())..]
    }
}
