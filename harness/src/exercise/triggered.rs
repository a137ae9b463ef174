//! The runs of a promise together with those that have [triggered faults](crate::processes::triggered).
//!
//! The latter are a [`Test`] of their own, under the same name, because they have other entries, and more rules
//! judge them.

use std::sync::Arc;

use explore::{Evidence, Experiment, Finding, Options, RunProgress, Token, TokenError};
use sim::Pick;

use super::numbering::{Generated, Numbering};
use super::runs::{Generator, Probed};
use super::scenario::{Scenario, Sources};
use super::table::promise;
use super::test::{Invariants, Test};
use super::triggering::{Item, Play, Triggering};
use super::world::{Judge, World};

/// A rule that holds whatever a player does, with the name of its promise.
pub(super) type Invariant<W> = (&'static str, Judge<<W as World>::Seen>);

/// The test with the triggered faults of a promise, and all runs of that promise.
type Made<W> = (Arc<Test<Triggering<W>>>, Arc<dyn Generator>);

/// What the runs are made of once all promises of the exercise are known.
pub(super) struct Known<'a, W: World> {
    /// The promise's usual runs.
    pub usual: &'a Arc<Test<W>>,
    /// Those of all promises.
    pub all: &'a [Arc<Test<W>>],
    pub invariants: &'a [Invariant<W>],
}

/// The runs with triggered faults of a promise, while the table is written.
pub(crate) struct Pending<W: World> {
    /// The check that lists them.
    pub check: &'static str,
    /// A closure, so that an exercise without these runs does not compile them.
    make: Box<Make<W>>,
}

type Make<W> = dyn FnOnce(&'static str, Known<'_, W>) -> Made<W>;

impl<W: World> Pending<W> {
    /// `is_exempt` says whether the invariants don't apply to a schedule with this entry.
    pub(super) fn new(
        check: &'static str,
        scenarios: impl FnOnce(Sources<W::Setup, W::Entry>) -> Vec<Scenario<W::Setup, Item<W::Entry>>> + 'static,
        play: Play<W>,
        is_exempt: fn(&Item<W::Entry>) -> bool,
    ) -> Self {
        let make = move |check, Known { usual, all, invariants }: Known<'_, W>| -> Made<W> {
            let mut spec = promise(usual.name, usual.rule, &[]);
            spec.own.extremes = scenarios(sources(usual, all));
            spec.own.extremes.iter_mut().for_each(|scenario| scenario.check = check);
            let mut triggered = Test::new(Arc::new(Triggering { world: usual.world.clone(), play }), spec);
            triggered.invariants = Some(Invariants { rules: invariants.to_vec(), is_exempt });
            let is_taken = |runs: &Generated| runs.scenario.is_some() && triggered.has(runs.indices.start);
            assert!(
                !usual.generated().iter().any(is_taken),
                "a scenario of `{}` has taken indices: rename it",
                usual.name
            );
            let triggered = Arc::new(triggered);
            (triggered.clone(), Arc::new(WithTriggered { usual: usual.clone(), triggered }))
        };
        Pending { check, make: Box::new(make) }
    }

    /// # Panics
    ///
    /// If another scenario of the promise has the same indices.
    pub(super) fn make(self, known: Known<'_, W>) -> Made<W> {
        (self.make)(self.check, known)
    }
}

/// The two tests of a promise.
struct WithTriggered<W: World> {
    usual: Arc<Test<W>>,
    triggered: Arc<Test<Triggering<W>>>,
}

impl<W: World> WithTriggered<W> {
    fn of_token(&self, token: &Token) -> &dyn Generator {
        if self.triggered.has_run_of(token) { &*self.triggered } else { &*self.usual }
    }
}

/// Where promises have released runs, only those count. So a later promise or scenario changes no draw.
fn sources<W: World>(own: &Arc<Test<W>>, all: &[Arc<Test<W>>]) -> Sources<W::Setup, W::Entry> {
    let has_released = all.iter().any(|test| test.schedules() > 0);
    let counts = |test: &&Arc<Test<W>>| if has_released { test.schedules() > 0 } else { !test.usual().is_empty() };
    let (own, all): (_, Vec<_>) = (own.clone(), all.iter().filter(counts).cloned().collect());
    Sources {
        own: Arc::new(move |random| own.draw_usual(random)),
        any: Arc::new(move |random| random.pick(&all).draw_usual(random)),
    }
}

impl<W: World> Generator for WithTriggered<W> {
    fn numbering(&self) -> &Numbering {
        self.usual.numbering()
    }

    fn examine(
        &self,
        seed: u64,
        indices: &[u64],
        evidence: &mut Evidence,
        at: &mut dyn FnMut(RunProgress),
    ) -> (Finding, u64) {
        self.usual.examine(seed, indices, evidence, at)
    }

    fn examine_extremes(&self, check: &str, options: Options, at: &mut dyn FnMut(RunProgress)) -> (Finding, u64) {
        let before = match self.usual.examine_extremes(check, options, at) {
            (Finding::Holds, runs) => runs,
            found => return found,
        };
        let (finding, runs) = self.triggered.examine_extremes(check, options, at);
        (finding, before + runs)
    }

    fn needs(&self) -> &[&'static str] {
        Generator::needs(&*self.usual)
    }

    fn checks(&self) -> Vec<&'static str> {
        [self.usual.checks(), self.triggered.checks()].concat()
    }

    fn probe(&self, check: &str, seed: u64, at: &mut dyn FnMut(RunProgress)) -> Vec<Probed> {
        self.usual.probe(check, seed, at).into_iter().chain(self.triggered.probe(check, seed, at)).collect()
    }

    fn replay(&self, token: &Token, at: &mut dyn FnMut(RunProgress)) -> Result<Finding, TokenError> {
        self.of_token(token).replay(token, at)
    }

    fn is_surely_kept(&self, token: &Token) -> bool {
        self.of_token(token).is_surely_kept(token)
    }

    fn generated(&self) -> Vec<Generated> {
        [self.usual.generated(), self.triggered.generated()].concat()
    }

    fn digest(&self, seed: u64, index: u64) -> u32 {
        let test: &dyn Generator = if self.triggered.has(index) { &*self.triggered } else { &*self.usual };
        test.digest(seed, index)
    }
}
