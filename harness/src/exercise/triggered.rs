//! The runs of a promise together with those that have [triggered faults](crate::processes::triggered).
//!
//! The latter are a [`Test`] of their own, under the same name, because more rules judge them.

use std::sync::Arc;

use explore::{Evidence, Experiment, Finding, Options, RunId, RunProgress, Token, TokenError};
use sim::Pick;

use super::numbering::Generated;
use super::runs::{Generator, Probed};
use super::scenario::Sources;
use super::table::{Pending, promise};
use super::test::{Invariants, Test};
use super::world::{Judge, World};

/// The two tests of a promise.
pub(super) struct WithTriggered<W: World> {
    usual: Arc<Test<W>>,
    pub triggered: Arc<Test<W>>,
}

impl<W: World> WithTriggered<W> {
    /// Makes the pending scenarios of `usual`, which is one of `all` promises of its exercise.
    pub fn new(
        usual: &Arc<Test<W>>,
        pending: Pending<W>,
        all: &[Arc<Test<W>>],
        invariants: &[(&'static str, Judge<W::Seen>)],
    ) -> Self {
        let mut spec = promise(usual.name, usual.rule, &[]);
        spec.extremes = (pending.make)(sources(usual, all));
        spec.extremes.iter_mut().for_each(|scenario| scenario.under = pending.under);
        let mut triggered = Test::new(usual.world.clone(), spec);
        triggered.invariants = Some(Invariants { rules: invariants.to_vec(), is_exempt: pending.is_beyond_a_play });
        let is_taken = |runs: &Generated| runs.scenario.is_some() && triggered.has(runs.indices.start);
        assert!(!usual.generated().iter().any(is_taken), "a scenario of `{}` has taken indices: rename it", usual.name);
        WithTriggered { usual: usual.clone(), triggered: Arc::new(triggered) }
    }

    fn with_index(&self, index: u64) -> &Test<W> {
        if self.triggered.has(index) { &self.triggered } else { &self.usual }
    }

    fn of_token(&self, token: &Token) -> &Test<W> {
        if let RunId::Drawn { index, .. } = token.schedule { self.with_index(index) } else { &self.usual }
    }
}

/// Where promises have numbered runs, only those count. So a later promise or scenario changes no draw.
fn sources<W: World>(own: &Arc<Test<W>>, all: &[Arc<Test<W>>]) -> Sources<W::Setup, W::Entry> {
    let has_numbered = all.iter().any(|test| test.schedules() > 0);
    let counts = |test: &&Arc<Test<W>>| if has_numbered { test.schedules() > 0 } else { !test.usual().is_empty() };
    let (own, all): (_, Vec<_>) = (own.clone(), all.iter().filter(counts).cloned().collect());
    Sources {
        own: Arc::new(move |random| own.draw_usual(random)),
        any: Arc::new(move |random| random.pick(&all).draw_usual(random)),
    }
}

impl<W: World> Generator for WithTriggered<W> {
    fn examine(
        &self,
        check: &str,
        options: Options,
        evidence: &mut Evidence,
        at: &mut dyn FnMut(RunProgress),
    ) -> (Finding, u64) {
        self.usual.examine(check, options, evidence, at)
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
        [&self.usual, &self.triggered].into_iter().flat_map(|test| test.probe(check, seed, at)).collect()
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
        Generator::digest(self.with_index(index), seed, index)
    }
}
