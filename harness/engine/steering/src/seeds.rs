//! The same test with many seeds, and random faults.

use std::any::Any;

use rand::RngExt;
use rand::seq::IndexedRandom;
use report::play::Act;
use worlds::processes::Workload;

use super::cluster::Sim;
use super::execution::TestMove;
use super::moves::number;

/// The longest time between two random faults, in milliseconds.
const MAX_GAP_MS: u64 = 200;

/// Says which seed was running when a test failed, whether by a promise or by an assertion of its own.
struct RunningSeed(u64);

impl Drop for RunningSeed {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!(
                "The test has failed with seed {0}. `.with_seed({0}).with_optional_moves()` makes that run alone.",
                self.0
            );
        }
    }
}

impl<X: Workload, N: Any + Clone> Sim<X, N> {
    /// Runs `test` with each seed from 1 to `seeds`, each time in a fresh copy of this cluster, and then
    /// [asserts the promises](Sim::assert_promises). Moves are [optional](Sim::with_optional_moves) here.
    ///
    /// # Panics
    ///
    /// At the first failure. If a promise or an invariant is violated, a node panics, or the test waits in vain, the
    /// story has only the faults that are needed for that.
    #[track_caller]
    pub fn check_seeds(self, seeds: u64, mut test: impl FnMut(&mut Self)) {
        for seed in 1..=seeds {
            let _running = RunningSeed(seed);
            let mut sim = self.copy_with_seed(seed).with_optional_moves();
            sim.shrinks = true;
            test(&mut sim);
            sim.assert_promises();
        }
    }

    /// Lets this much time pass, with a random move every now and then. It begins or ends a fault that the contract
    /// allows. Some faults may still last afterwards: [`recover`](Sim::recover) ends them.
    ///
    /// A move comes between two handlers. So [`assert_promises`](Sim::assert_promises) repeats the run a few times, each
    /// with a crash in the middle of one of the handlers of this time.
    #[track_caller]
    pub fn run_with_random_faults_ms(&mut self, ms: u64) {
        let end_us = self.script.until_us + ms * 1_000;
        let before = self.execute(|execution, _| execution.world.past());
        loop {
            let gap_us = self.random().random_range(1..=MAX_GAP_MS * 1_000);
            self.run_until_us(end_us.min(self.script.until_us + gap_us));
            if self.script.until_us == end_us {
                let after = self.execute(|execution, _| execution.world.past());
                return self.crash_points.extend(after.crash_points_since(&before));
            }
            if let Some(act) = self.random_act() {
                // An act without an effect is as good as a longer gap.
                let _ = self.try_to_make(TestMove::RandomAct(act));
            }
        }
    }

    /// Ends the faults of all moves: heals the network, restarts and resumes the nodes, and releases what is held.
    #[track_caller]
    pub fn recover(&mut self) {
        let possible = self.execute(|execution, _| execution.world.possible_acts());
        let ends_a_fault = |act: &Act| matches!(act, Act::Restart { .. } | Act::Resume { .. } | Act::Release { .. });
        for act in [Act::Heal].into_iter().chain(possible.into_iter().filter(ends_a_fault)) {
            let _ = self.try_to_make(TestMove::Act(act));
        }
    }

    /// First a kind of act and then one of that kind, so that the many messages don't crowd out the crashes.
    #[track_caller]
    fn random_act(&mut self) -> Option<Act> {
        let mut acts = vec![Act::Heal];
        for node in self.node_ids().into_iter().map(number) {
            acts.extend([
                Act::Crash { node },
                Act::LoseDisk { node },
                Act::Pause { node },
                Act::Partition { side: vec![node] },
            ]);
        }
        for act in self.execute(|execution, _| execution.world.possible_acts()) {
            if let Act::Hold { from, to, nth } = act {
                acts.extend([Act::Lose { from, to, nth }, Act::Duplicate { from, to, nth }]);
            }
            acts.push(act);
        }
        acts.retain(|act| self.refusal(act).is_none());
        let mut kinds: Vec<&str> = acts.iter().map(Act::name).collect();
        kinds.sort_unstable();
        kinds.dedup();
        let kind = *kinds.choose(self.random())?;
        acts.retain(|act| act.name() == kind);
        acts.choose(self.random()).cloned()
    }
}
