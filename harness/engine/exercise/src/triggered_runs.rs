//! Adds the runs with [triggered faults](worlds::processes::triggered) to the usual runs of a promise.
//!
//! These runs need a second [`PromiseTest`] with the promise's name: their schedules have triggers among their entries,
//! and all invariants of the exercise judge them, besides the promise's own rule. It is made in three steps:
//!
//! 1. Each line of the table that asks for such runs leaves a [`TriggeredRunsBuilder`]. Its scenarios can't be made
//!    yet, because they add triggers to the usual schedules, which are known only when the table is complete.
//! 2. [`TriggeredRunsBuilder::build_all`] then turns the builders of one promise into its second test.
//! 3. [`BothTests`] presents the two tests as one, and hands each token to the test that has its run.

use std::sync::Arc;

use explore::{Evidence, Finding, Options, RunProgress, Token, TokenError};
use sim::Pick;
use worlds::promise::numbering::{Generated, Numbering};
use worlds::promise::promise_test::{ALWAYS_LOWERABLE, Invariants, PromiseDefinition, PromiseTest};
use worlds::promise::released::Released;
use worlds::promise::runs::{PromiseRuns, ScenarioProbe};
use worlds::promise::scenario::{Scenario, Sources};
use worlds::promise::trigger_world::{EntryOrTrigger, PlayWithTriggers, TriggerWorld};
use worlds::promise::world::{DynRule, World};

/// A rule that holds under any faults, with the name of its promise.
pub(super) type Invariant<W> = (&'static str, DynRule<<W as World>::History>);

/// Scenarios whose schedules may have triggers.
type Scenarios<W> = Vec<Scenario<<W as World>::Setup, EntryOrTrigger<<W as World>::Entry>>>;

/// The generators of the schedules to which triggers are added.
type UsualSchedules<W> = Sources<<W as World>::Setup, <W as World>::Entry>;

/// The tests of an exercise's promises, from which the runs with triggered faults are made.
pub(super) struct PromiseTests<'a, W: World> {
    /// The promise's usual runs.
    pub usual: &'a Arc<PromiseTest<W>>,
    /// Those of all promises.
    pub all: &'a [Arc<PromiseTest<W>>],
    pub invariants: &'a [Invariant<W>],
}

/// The runs of a promise that has triggered faults.
pub(super) struct TriggeredRuns<W: World> {
    /// Only the runs with triggered faults.
    pub triggered: Arc<PromiseTest<TriggerWorld<W>>>,
    /// Those and the usual runs.
    pub all: Arc<dyn PromiseRuns>,
}

/// One line of a table that asks for runs with triggered faults, such as `.triggered(…)` or `.restarts(…)`.
pub(crate) struct TriggeredRunsBuilder<W: World> {
    /// The check that has the line.
    pub check: &'static str,
    make_scenarios: Box<dyn FnOnce(UsualSchedules<W>) -> Scenarios<W>>,
    /// Runs a schedule that has triggers.
    play: PlayWithTriggers<W>,
    /// Whether the invariants don't apply to a schedule with this entry.
    is_exempt: fn(&EntryOrTrigger<W::Entry>) -> bool,
    /// Always [`build`]. It is called through a pointer, so that only exercises with such a line compile it.
    build: fn(Vec<Self>, PromiseTests<'_, W>) -> TriggeredRuns<W>,
}

impl<W: World> TriggeredRunsBuilder<W> {
    pub(super) fn new(
        check: &'static str,
        make_scenarios: impl FnOnce(UsualSchedules<W>) -> Scenarios<W> + 'static,
        play: PlayWithTriggers<W>,
        is_exempt: fn(&EntryOrTrigger<W::Entry>) -> bool,
    ) -> Self {
        TriggeredRunsBuilder { check, make_scenarios: Box::new(make_scenarios), play, is_exempt, build }
    }

    /// One test with the scenarios of all builders of a promise, if it has any.
    ///
    /// # Panics
    ///
    /// If two scenarios of the promise have the same indices.
    pub(super) fn build_all(builders: Vec<Self>, tests: PromiseTests<'_, W>) -> Option<TriggeredRuns<W>> {
        let build = builders.last()?.build;
        Some(build(builders, tests))
    }
}

fn build<W: World>(builders: Vec<TriggeredRunsBuilder<W>>, tests: PromiseTests<'_, W>) -> TriggeredRuns<W> {
    let PromiseTests { usual, all, invariants } = tests;
    // These two depend only on the world, so all builders have the same.
    let &TriggeredRunsBuilder { play, is_exempt, .. } = builders.last().expect("`build_all` has found a builder");
    let mut scenarios = Vec::new();
    for TriggeredRunsBuilder { check, make_scenarios, .. } in builders {
        for scenario in make_scenarios(usual_schedules(usual, all)) {
            scenarios.push(Scenario { check, ..scenario });
        }
    }
    let definition = PromiseDefinition {
        name: usual.name,
        rule: usual.rule.clone(),
        needs: &[],
        scenarios: Vec::new(),
        // As extreme scenarios, they run last and give no evidence.
        extremes: scenarios,
        released: Released::default(),
        lowerable: ALWAYS_LOWERABLE.to_vec(),
    };
    let world = Arc::new(TriggerWorld { world: usual.world.clone(), play });
    let mut triggered = PromiseTest::new(world, definition);
    triggered.invariants = Some(Invariants { rules: invariants.to_vec(), is_exempt });
    assert_distinct_indices(usual, &triggered);
    let triggered = Arc::new(triggered);
    let both = BothTests { usual: usual.clone(), triggered: triggered.clone() };
    TriggeredRuns { triggered, all: Arc::new(both) }
}

/// A token names a run by its index, so no index may belong to both tests. A scenario's indices are derived from its
/// name, and two names can collide.
fn assert_distinct_indices<W: World>(usual: &PromiseTest<W>, triggered: &PromiseTest<TriggerWorld<W>>) {
    for Generated { scenario, indices } in usual.generated() {
        // The runs without a scenario's name have their indices from `released_runs.txt`.
        if scenario.is_some() {
            assert!(!triggered.has_run(indices.start), "a scenario of `{}` has taken indices: rename it", usual.name);
        }
    }
}

/// The schedules to which triggers are added. If some promises have runs whose indices an earlier release has fixed,
/// only those are used. So adding a promise or a scenario does not change the existing runs.
fn usual_schedules<W: World>(own: &Arc<PromiseTest<W>>, all: &[Arc<PromiseTest<W>>]) -> UsualSchedules<W> {
    let mut tests: Vec<_> = all.iter().filter(|test| test.numbering().released_count() > 0).cloned().collect();
    if tests.is_empty() {
        tests = all.iter().filter(|test| !test.usual().is_empty()).cloned().collect();
    }
    let own = own.clone();
    Sources {
        own: Arc::new(move |random| own.draw_usual(random)),
        any: Arc::new(move |random| random.pick(&tests).draw_usual(random)),
    }
}

/// The two tests of a promise. All triggered scenarios are extreme ones, so the numbering, the evidence and
/// `examine` concern only the usual test.
struct BothTests<W: World> {
    usual: Arc<PromiseTest<W>>,
    triggered: Arc<PromiseTest<TriggerWorld<W>>>,
}

impl<W: World> BothTests<W> {
    fn test_of(&self, token: &Token) -> &dyn PromiseRuns {
        if self.triggered.has_run_of(token) { &*self.triggered } else { &*self.usual }
    }
}

impl<W: World> PromiseRuns for BothTests<W> {
    fn numbering(&self) -> &Numbering {
        self.usual.numbering()
    }

    fn examine(
        &self,
        seed: u64,
        indices: &[u64],
        evidence: &mut Evidence,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> (Finding, u64) {
        self.usual.examine(seed, indices, evidence, on_progress)
    }

    fn examine_one(&self, seed: u64, index: u64, on_progress: &mut dyn FnMut(RunProgress)) -> Finding {
        let test: &dyn PromiseRuns = if self.triggered.has_run(index) { &*self.triggered } else { &*self.usual };
        test.examine_one(seed, index, on_progress)
    }

    fn examine_extremes(
        &self,
        check: &str,
        options: Options,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> (Finding, u64) {
        let usual_runs = match self.usual.examine_extremes(check, options, on_progress) {
            (Finding::Holds, runs) => runs,
            found => return found,
        };
        let (finding, runs) = self.triggered.examine_extremes(check, options, on_progress);
        (finding, usual_runs + runs)
    }

    fn needs(&self) -> &[&'static str] {
        PromiseRuns::needs(&*self.usual)
    }

    fn check_of(&self, index: u64) -> Option<&'static str> {
        self.triggered.check_of(index).or_else(|| self.usual.check_of(index))
    }

    fn checks(&self) -> Vec<&'static str> {
        [self.usual.checks(), self.triggered.checks()].concat()
    }

    fn probe(&self, check: &str, seed: u64, on_progress: &mut dyn FnMut(RunProgress)) -> Vec<ScenarioProbe> {
        self.usual
            .probe(check, seed, on_progress)
            .into_iter()
            .chain(self.triggered.probe(check, seed, on_progress))
            .collect()
    }

    fn replay(&self, token: &Token, on_progress: &mut dyn FnMut(RunProgress)) -> Result<Finding, TokenError> {
        self.test_of(token).replay(token, on_progress)
    }

    fn is_surely_kept(&self, token: &Token) -> bool {
        self.test_of(token).is_surely_kept(token)
    }

    fn trace(&self, token: &Token) -> Option<sim::Trace> {
        self.test_of(token).trace(token)
    }

    fn generated(&self) -> Vec<Generated> {
        [self.usual.generated(), self.triggered.generated()].concat()
    }

    fn digest(&self, seed: u64, index: u64) -> u32 {
        let test: &dyn PromiseRuns = if self.triggered.has_run(index) { &*self.triggered } else { &*self.usual };
        test.digest(seed, index)
    }
}
