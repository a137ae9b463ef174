//! Removes the steps from a failed test that its failure does not need.

use std::any::Any;
use std::mem::discriminant;

use explore::Outcome;
use explore::shrink::shrink;
use report::play::Act;
use runtime::panics::Panic;
use sim::World;
use worlds::processes::{Aimed, Entry, Workload};

use super::cluster::Sim;
use super::execution::{self, Execution, Judged, TestMove, TestScript, watched};

/// What a planned entry or a move is to shrinking.
#[derive(Clone, Copy, PartialEq, Eq)]
enum StepKind {
    /// A request of the exercise's clients.
    Ask,
    /// A request that the test makes by hand. Without it, the others might break what the contract says of clients.
    Request,
    /// A fault that the test has chosen.
    Fault,
    RandomFault,
    /// The end of a fault.
    Repair,
}

/// How a wait of the test ends in some run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Wait {
    Succeeds,
    InVain {
        has_lasting_fault: bool,
    },
    /// The run fails for another reason.
    Fails,
}

impl<X: Workload, N> TestScript<X, N> {
    /// The kinds of the planned entries, and then those of the moves.
    fn step_kinds(&self) -> Vec<StepKind> {
        let planned = self.schedule.entries.iter().map(|entry| match entry {
            Entry::Ask { .. } | Entry::Aimed(Aimed { act: worlds::processes::Act::Ask { .. }, .. }) => StepKind::Ask,
            Entry::Aimed(_) | Entry::Fault(_) => StepKind::Fault,
        });
        let moves = self.moves.iter().map(|(_, made)| match &**made {
            TestMove::Act(act) | TestMove::RandomAct(act) if ends_a_fault(act) => StepKind::Repair,
            TestMove::Act(_) => StepKind::Fault,
            TestMove::RandomAct(_) => StepKind::RandomFault,
            TestMove::Request(..) => StepKind::Request,
            TestMove::Ask(..) => StepKind::Ask,
        });
        planned.chain(moves).collect()
    }

    /// The script with the steps that `is_kept` accepts, given their position and their kind.
    fn with_steps(&self, is_kept: impl Fn(usize, StepKind) -> bool) -> Self {
        let mut script = self.clone();
        let mut kept = self.step_kinds().into_iter().enumerate().map(|(step, kind)| is_kept(step, kind));
        script.schedule.entries.retain(|_| kept.next() == Some(true));
        script.moves.retain(|_| kept.next() == Some(true));
        script
    }

    /// The script with as few steps of these kinds as it needs to fail.
    fn without_needless(&self, removable: &[StepKind], mut fails: impl FnMut(&Self) -> bool) -> Self {
        let part = |kept: &[usize]| self.with_steps(|step, kind| kept.contains(&step) || !removable.contains(&kind));
        part(&shrink(self.step_kinds().len(), |kept| fails(&part(kept))))
    }
}

fn ends_a_fault(act: &Act) -> bool {
    matches!(act, Act::Restart { .. } | Act::Resume { .. } | Act::Release { .. } | Act::Mend { .. } | Act::Heal)
}

impl<X: Workload, N: Any + Clone> Sim<X, N> {
    /// The script with as few steps as it needs to fail in the same way. Beside it comes the first panic of an
    /// invariant in any script that was tried.
    pub(super) fn shrunk(&self, by_promises: bool) -> (TestScript<X, N>, Option<Panic>) {
        let mut of_invariant = None;
        let mut failure = |script: &TestScript<X, N>| {
            let Judged { trial, panic, has_invariant_panicked, .. } =
                execution::judge(&self.exercise, script, by_promises);
            if has_invariant_panicked && of_invariant.is_none() {
                of_invariant = panic.clone();
            }
            let promise = if let Outcome::Broken(violation) = &trial.outcome { violation.promise } else { None };
            (discriminant(&trial.outcome), promise, panic.map(|panic| panic.place))
        };
        let wanted = failure(&self.script);
        let removable = [StepKind::Ask, StepKind::Fault, StepKind::RandomFault, StepKind::Repair];
        let script = self.script.without_needless(&removable, |script| failure(script) == wanted);
        (script, of_invariant)
    }

    /// The script with as few steps as it needs for `holds` to stay false from this time on.
    ///
    /// Correct code would wait in vain too without the restart of a node, or without the request or the crash whose
    /// effect the test waits for. So the end of a fault always stays. The test's own steps are removed only as long as
    /// the same run without any fault has what the test waits for.
    pub(super) fn shrunk_wait(&self, from_us: u64, holds: &mut dyn FnMut(&World<X>) -> bool) -> TestScript<X, N> {
        let mut wait = |script: &TestScript<X, N>| self.wait_in(script, from_us, holds);
        let wanted @ Wait::InVain { .. } = wait(&self.script) else { return self.script.clone() };
        let script = self.script.without_needless(&[StepKind::RandomFault], |script| wait(script) == wanted);
        let mut is_due_to_faults = |script: &TestScript<X, N>| {
            let fault_free = script.with_steps(|_, kind| matches!(kind, StepKind::Ask | StepKind::Request));
            wait(script) == wanted && wait(&fault_free) == Wait::Succeeds
        };
        if !is_due_to_faults(&script) {
            return script;
        }
        script.without_needless(&[StepKind::Ask, StepKind::Fault, StepKind::RandomFault], is_due_to_faults)
    }

    fn wait_in(&self, script: &TestScript<X, N>, from_us: u64, holds: &mut dyn FnMut(&World<X>) -> bool) -> Wait {
        let mut execution = Execution::new(&self.exercise, script);
        let run = || {
            execution.catch_up(&TestScript { until_us: from_us, ..script.clone() });
            execution.wait(script.until_us, &script.invariants, |world| holds(world).then_some(()))
        };
        match sim::inspect::redirected(|_| {}, || watched(run)) {
            Ok(Some(())) => Wait::Succeeds,
            Ok(None) if !execution.has_failed() => Wait::InVain { has_lasting_fault: !execution.world.is_healthy() },
            _ => Wait::Fails,
        }
    }
}
