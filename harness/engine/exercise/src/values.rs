//! The runs of a promise about plain functions.

use std::fmt;
use std::sync::Arc;

use explore::property::{self, Property, PropertyRun};
use explore::{Evidence, Finding, RunId, RunProgress, Token, TokenError, Verdict};
use proptest::strategy::BoxedStrategy;
use runtime::panics;
use worlds::promise::numbering::{Generated, Numbering};
use worlds::promise::runs::{PromiseRuns, ScenarioProbe};

use super::bound_promise::BoundPromise;

/// Tests the code `S` with one value, and may count evidence.
pub(crate) type ValueRule<S, V> = fn(&S, &V, &mut Evidence) -> Verdict;

/// See [`Property::simpler`].
pub(crate) type Simpler<V> = fn(&V) -> Vec<V>;

pub(super) type Draw<V> = Box<dyn Fn(u64) -> BoxedStrategy<V> + Send + Sync>;

/// The check of a promise whose scenarios have this numbering and these generators.
pub(super) fn check<S, V>(
    name: &'static str,
    subject: S,
    rule: ValueRule<S, V>,
    needs: &'static [&'static str],
    numbering: Numbering,
    draws: Vec<Draw<V>>,
    simpler: Simpler<V>,
) -> BoundPromise
where
    S: Send + Sync + 'static,
    V: fmt::Debug + fmt::Display + 'static,
{
    let numbering = Arc::new(numbering);
    let property = Scenarios { subject, rule, needs, numbering: numbering.clone(), draws, simpler };
    BoundPromise::of(name, Arc::new(Values { name, numbering, property }), Vec::new())
}

/// The scenarios of a promise, as one source of values.
struct Scenarios<S, V> {
    subject: S,
    rule: ValueRule<S, V>,
    needs: &'static [&'static str],
    numbering: Arc<Numbering>,
    draws: Vec<Draw<V>>,
    simpler: Simpler<V>,
}

impl<S, V: fmt::Debug + fmt::Display> Property for Scenarios<S, V> {
    type Strategy = BoxedStrategy<V>;

    fn strategy(&self, index: u64) -> BoxedStrategy<V> {
        let (position, index) =
            self.numbering.scenario_at(index).expect("only runs that the promise knows are asked for");
        self.draws[position](index)
    }

    fn judge(&self, value: &V, evidence: &mut Evidence) -> Verdict {
        (self.rule)(&self.subject, value, evidence)
    }

    fn describe(&self, value: &V) -> String {
        value.to_string()
    }

    fn simpler(&self, value: &V) -> Vec<V> {
        (self.simpler)(value)
    }

    fn needs(&self) -> &[&'static str] {
        self.needs
    }
}

/// The runs of a promise about plain functions.
struct Values<P> {
    name: &'static str,
    numbering: Arc<Numbering>,
    property: P,
}

impl<P: Property + Send + Sync + 'static> Values<P> {
    fn watched(&self) -> PropertyRun<'_, P> {
        PropertyRun { property: &self.property, watch: &panics::trial }
    }
}

impl<P: Property + Send + Sync + 'static> PromiseRuns for Values<P> {
    fn numbering(&self) -> &Numbering {
        &self.numbering
    }

    fn examine(
        &self,
        seed: u64,
        indices: &[u64],
        evidence: &mut Evidence,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> (Finding, u64) {
        property::examine_schedules(&self.watched(), self.name, seed, indices, evidence, on_progress)
    }

    fn needs(&self) -> &[&'static str] {
        self.property.needs()
    }

    fn checks(&self) -> Vec<&'static str> {
        self.numbering.checks().collect()
    }

    fn probe(&self, check: &str, seed: u64, on_progress: &mut dyn FnMut(RunProgress)) -> Vec<ScenarioProbe> {
        let probed = |(scenario, indices): (_, Vec<u64>)| {
            let mut evidence = Evidence::default();
            let (finding, _) =
                property::examine_schedules(&self.watched(), self.name, seed, &indices, &mut evidence, on_progress);
            ScenarioProbe { scenario, runs: indices.len() as u64, fails: !matches!(finding, Finding::Holds), evidence }
        };
        self.numbering.scenarios_of(check).into_iter().map(probed).collect()
    }

    fn replay(&self, token: &Token, on_progress: &mut dyn FnMut(RunProgress)) -> Result<Finding, TokenError> {
        match token.schedule {
            RunId::Drawn { index, .. } if self.numbering.scenario_at(index).is_none() => Err(TokenError::OtherVersion),
            _ => property::replay(&self.watched(), token, on_progress),
        }
    }

    fn generated(&self) -> Vec<Generated> {
        self.numbering.generated()
    }

    fn digest(&self, seed: u64, index: u64) -> u32 {
        self.numbering.scenario_at(index).map_or(0, |_| property::digest_of(&self.property, self.name, seed, index))
    }
}
