//! Repeats a run that had random faults, each time with one more crash in the middle of a handler.
//!
//! Such a crash can't be one of the random moves, because a released seed has to keep its run.

use std::any::Any;

use explore::Outcome;
use rand::seq::IndexedRandom;
use report::play::Act;
use sim::disk::Keep;
use sim::{Fault, NodeId, Pick, When};
use worlds::processes::{Fact, History, NEVER_MS, Workload};

use super::cluster::Sim;
use super::execution::{self, Execution, TestScript};
use super::moves::number;

/// How many crashes are tried just before a sync. They find a message or an output that has left too early.
const CRASHES_BEFORE_A_SYNC: usize = 3;

/// How many crashes are tried just before a message or an output. They find work that is not resumed after a restart.
const OTHER_CRASHES: usize = 1;

impl<X: Workload, N: Any + Clone> Sim<X, N> {
    /// Fails the test if a promise or an invariant is violated in one of these runs.
    #[track_caller]
    pub(super) fn assert_with_crashes_in_handlers(&self) {
        for crash in self.draw_crashes() {
            let mut copy = self.copy_with_seed(self.script.seed.seed());
            // In the playground, planned faults are over from the start.
            if !self.has_planned {
                copy.script.schedule.setup.heal_ms = NEVER_MS;
            }
            copy.script.schedule.entries.push(crash.into());
            let judged = execution::judge(&self.exercise, &copy.script, true);
            if judged.trial.outcome != Outcome::Kept && self.is_within_contract(&copy.script) {
                copy.fail(true, judged.panic);
            }
        }
    }

    fn draw_crashes(&self) -> Vec<Fault> {
        let random = &mut self.script.seed.stream("crashes in handlers");
        let may_crash = |(node, _): &&(NodeId, When)| self.refusal(&Act::Crash { node: number(*node) }).is_none();
        let (syncs, others): (Vec<(NodeId, When)>, Vec<_>) =
            self.crash_points.iter().filter(may_crash).partition(|(_, when)| matches!(when, When::BeforeSync(_)));
        let points = syncs.sample(random, CRASHES_BEFORE_A_SYNC).chain(others.sample(random, OTHER_CRASHES));
        let crash = |&(node, when)| {
            let keep = random.weighted(&[(3, Keep::Nothing), (1, Keep::First(1))]);
            Fault::Crash { node, when, back_after_ms: Some(1), keep }
        };
        points.map(crash).collect()
    }

    /// The test's code does not run again, so a request may come while its client still waits for an answer.
    fn is_within_contract(&self, script: &TestScript<X, N>) -> bool {
        let (execution, _) = Execution::to_the_end(&self.exercise, script);
        let history: History<X> = execution.recorder.finish(None, &execution.world);
        let crashes = Vec::from_iter(history.facts.iter().filter(|it| matches!(it.fact, Fact::Crashed)));
        crashes.iter().all(|crash| crashes.len() as u64 <= X::most_crashes(&history.run, crash.node))
            && X::allows_short_run(&history, usize::MAX)
    }
}
