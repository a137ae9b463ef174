//! Tests plain functions with generated values instead of schedules.
//!
//! Values come from proptest's strategies, because that library is best at shrinking values. [`sim::Seed`] still
//! chooses which value comes next, so that a token can replay it.
//!
//! A strategy can only simplify the random choices that it has made. So it can't shorten a script that is written out,
//! or the fixed part of a random one. When it has finished, shrinking goes on with [`Property::simpler`].

use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use sim::hashing::Hashing;
use sim::{Seed, Trace};

use crate::data;
use crate::examine::{Failure, Finding, RunKey, is_repeated};
use crate::narration;
use crate::token::{RunId, Token, TokenError};
use crate::trial::{Evidence, Outcome, RunProgress, Trial, Verdict};

/// A promise about plain functions.
pub trait Property {
    /// Generates values.
    type Strategy: Strategy;

    /// The strategy for the case with this number. The first cases are often scripted.
    fn strategy(&self, index: u64) -> Self::Strategy;

    /// Whether the promise is kept for this value. May count evidence.
    fn judge(&self, value: &<Self::Strategy as Strategy>::Value, evidence: &mut Evidence) -> Verdict;

    /// Describes the value for the learner.
    fn describe(&self, value: &<Self::Strategy as Strategy>::Value) -> String {
        format!("the value {value:#?}")
    }

    /// Values that are a little simpler than this one, in the order in which they are tried. Right code must pass each
    /// of them. A token refers to them by their position, so the list must not change once it is released.
    fn simpler(&self, _value: &<Self::Strategy as Strategy>::Value) -> Vec<<Self::Strategy as Strategy>::Value> {
        Vec::new()
    }

    /// The evidence that must occur at least once, over all cases.
    fn needs(&self) -> &[&'static str];
}

type Value<P> = <<P as Property>::Strategy as Strategy>::Value;

/// A property, and the function that turns a panic in the code under test into an outcome.
pub struct PropertyRun<'a, P> {
    /// The property to test.
    pub property: &'a P,
    /// Runs a trial and catches its panics.
    pub watch: &'a dyn Fn(&mut dyn FnMut() -> Trial) -> Trial,
}

impl<P: Property> PropertyRun<'_, P> {
    fn trial(&self, run_seed: Seed, value: &Value<P>) -> Trial {
        let mut hashing = Hashing::new(run_seed);
        let _entered = hashing.enter();
        (self.watch)(&mut || {
            let mut evidence = Evidence::default();
            let outcome = self.property.judge(value, &mut evidence).map_or_else(Outcome::Broken, |()| Outcome::Kept);
            Trial { outcome, evidence, trace: Trace::default(), cost: 0 }
        })
    }

    /// `None` if the promise is kept; otherwise the confirmed finding for the simplest failing value.
    fn examine_case(
        &self,
        check: &str,
        key: &RunKey,
        is_repeated: bool,
        evidence: &mut Evidence,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> Option<Finding> {
        let RunKey { run_seed, index, .. } = *key;
        let strategy = self.property.strategy(index);
        let first = value(&strategy, run_seed);
        let trial = {
            let describe = || (key.run_id(None, data::digest(&first)), Some(self.property.describe(&first)));
            let _run = narration::begin(check, describe);
            self.trial(run_seed, &first)
        };
        evidence.add(&trial.evidence);
        if let Outcome::NotImplemented(message) = trial.outcome {
            return Some(Finding::NotImplemented(message));
        }
        let failed = trial.outcome != Outcome::Kept;
        if (failed || is_repeated) && self.trial(run_seed, &first).outcome != trial.outcome {
            let drawn = Simplified { value: value(&strategy, run_seed), kept: Vec::new(), tried: 0 };
            return Some(Finding::NotDeterministic(self.failure(key, &first, &drawn)));
        }
        if !failed {
            return None;
        }
        let simplified = self.shrunk(&strategy, run_seed, trial.outcome, on_progress);
        on_progress(RunProgress::Story);
        let failure = self.failure(key, &first, &simplified);
        Some(match self.report(run_seed, &simplified.value, failure.clone()) {
            // Code that fails twice and then passes is not correct: it keeps state between runs.
            Finding::Holds => Finding::NotDeterministic(failure),
            finding => finding,
        })
    }

    /// The simplest value that fails like the generated one, which has had this outcome.
    fn shrunk(
        &self,
        strategy: &P::Strategy,
        run_seed: Seed,
        mut failed: Outcome,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> Simplified<Value<P>> {
        let mut outcome_of = |value: &Value<P>| {
            let outcome = self.trial(run_seed, value).outcome;
            on_progress(RunProgress::Aside);
            outcome
        };
        let simplified = simplest(strategy, run_seed, |value| {
            let outcome = outcome_of(value);
            let fails = outcome.same_kind(&failed);
            if fails {
                failed = outcome;
            }
            fails
        });
        let fails = |_, value: &Value<P>| match (outcome_of(value), &failed) {
            (Outcome::Broken(violation), Outcome::Broken(wanted)) => violation.promise == wanted.promise,
            (outcome, _) => outcome.same_kind(&failed),
        };
        simplified.further(|value| self.property.simpler(value), fails)
    }

    /// The finding for one value. It uses `failure` if the value fails.
    fn report(&self, run_seed: Seed, value: &Value<P>, failure: Failure) -> Finding {
        match self.trial(run_seed, value).outcome {
            Outcome::Kept => Finding::Holds,
            Outcome::Broken(violation) => Finding::Broken(violation, failure),
            Outcome::Panicked(message) => Finding::Panicked(message, failure),
            Outcome::NotImplemented(message) => Finding::NotImplemented(message),
        }
    }

    fn failure(&self, key: &RunKey, drawn: &Value<P>, simplified: &Simplified<Value<P>>) -> Failure {
        Failure {
            schedule: key.run_id((!simplified.kept.is_empty()).then(|| simplified.kept.clone()), data::digest(drawn)),
            entries: vec![self.property.describe(&simplified.value)],
            entries_before: 1,
            trace: Trace::default(),
        }
    }
}

/// Tests a property with the cases of these numbers, and adds to the evidence. Also returns how many of them were run.
pub fn examine_schedules<P: Property>(
    run: &PropertyRun<'_, P>,
    check: &str,
    seed: u64,
    indices: &[u64],
    evidence: &mut Evidence,
    on_progress: &mut dyn FnMut(RunProgress),
) -> (Finding, u64) {
    for (done, index) in (0..).zip(indices) {
        let finding =
            run.examine_case(check, &RunKey::new(seed, check, *index), is_repeated(done), evidence, on_progress);
        on_progress(RunProgress::Schedule(done + 1));
        if let Some(finding) = finding {
            return (finding, done + 1);
        }
    }
    (Finding::Holds, indices.len() as u64)
}

/// Judges exactly the value that a token stands for, whatever the code under test does now.
///
/// # Errors
///
/// If this version of the course generates a different value than the token was made from.
pub fn replay<P: Property>(
    run: &PropertyRun<'_, P>,
    token: &Token,
    mut on_progress: impl FnMut(RunProgress),
) -> Result<Finding, TokenError> {
    let RunId::Drawn { seed, index, kept, digest, .. } = &token.schedule else {
        return Err(TokenError::OtherVersion);
    };
    let key = RunKey::new(*seed, &token.check, *index);
    let strategy = run.property.strategy(*index);
    let drawn = value(&strategy, key.run_seed);
    if data::digest(&drawn) != *digest {
        return Err(TokenError::OtherVersion);
    }
    let kept = kept.as_deref().unwrap_or_default();
    let simpler = |value: &Value<P>| run.property.simpler(value);
    let simplified = replay_simplifications(&strategy, key.run_seed, simpler, kept).ok_or(TokenError::OtherVersion)?;
    on_progress(RunProgress::Story);
    let describe = || (token.schedule.clone(), Some(run.property.describe(&simplified.value)));
    let _run = narration::begin(&token.check, describe);
    Ok(run.report(key.run_seed, &simplified.value, run.failure(&key, &drawn, &simplified)))
}

/// The digest of the value with this number.
pub fn digest_of<P: Property>(property: &P, check: &str, seed: u64, index: u64) -> u32 {
    data::digest(&value(&property.strategy(index), RunKey::new(seed, check, index).run_seed))
}

/// How many of a strategy's simplifications are tried.
const MAX_SHRINK_STEPS: usize = 2_000;

/// How many [simpler](Property::simpler) values are tried after those.
const MAX_FURTHER_STEPS: usize = 500;

/// The value that `strategy` generates for this seed.
pub fn value<S: Strategy>(strategy: &S, run_seed: Seed) -> S::Value {
    value_tree(strategy, run_seed).current()
}

/// A simplified value.
#[derive(Clone, Debug, PartialEq)]
pub struct Simplified<V> {
    /// The value after simplification.
    pub value: V,
    /// The numbers of the simplifications that still failed, counted among all that were tried. They reproduce the
    /// value without running the failing code.
    pub kept: Vec<usize>,
    /// How many simplifications the strategy has offered. Further ones are numbered from here on.
    tried: usize,
}

impl<V> Simplified<V> {
    /// Moves on to the first of the `simpler` values that `is_kept` accepts, again and again. That function is also
    /// given the number of the simplification.
    fn further(mut self, simpler: impl Fn(&V) -> Vec<V>, mut is_kept: impl FnMut(usize, &V) -> bool) -> Self {
        let mut numbers = self.tried..self.tried + MAX_FURTHER_STEPS;
        loop {
            let mut candidates = simpler(&self.value).into_iter().zip(&mut numbers);
            let Some((value, nth)) = candidates.find(|(value, nth)| is_kept(*nth, value)) else { return self };
            self.value = value;
            self.kept.push(nth);
        }
    }
}

/// The simplest value that still fails, starting from the value that `strategy` generates for this seed.
pub fn simplest<S: Strategy>(
    strategy: &S,
    run_seed: Seed,
    mut fails: impl FnMut(&S::Value) -> bool,
) -> Simplified<S::Value> {
    let mut tree = value_tree(strategy, run_seed);
    let mut simplified = Simplified { value: tree.current(), kept: Vec::new(), tried: 0 };
    let mut moved = tree.simplify();
    for nth in 0..MAX_SHRINK_STEPS {
        if !moved {
            break;
        }
        simplified.tried += 1;
        let candidate = tree.current();
        if fails(&candidate) {
            simplified.value = candidate;
            simplified.kept.push(nth);
            moved = tree.simplify();
        } else {
            moved = tree.complicate();
        }
    }
    simplified
}

/// The value that these simplifications lead to; `None` if there are no such simplifications.
fn replay_simplifications<S: Strategy>(
    strategy: &S,
    run_seed: Seed,
    simpler: impl Fn(&S::Value) -> Vec<S::Value>,
    kept: &[usize],
) -> Option<Simplified<S::Value>> {
    if !kept.is_sorted_by(|one, next| one < next) {
        return None;
    }
    let tried = advance(&mut value_tree(strategy, run_seed), kept, MAX_SHRINK_STEPS);
    let of_strategy = &kept[..kept.partition_point(|nth| *nth < tried)];
    let mut tree = value_tree(strategy, run_seed);
    advance(&mut tree, kept, of_strategy.last().map_or(0, |last| last + 1));
    let simplified = Simplified { value: tree.current(), kept: of_strategy.to_vec(), tried };
    let simplified = simplified.further(simpler, |nth, _| kept.contains(&nth));
    (simplified.kept == kept).then_some(simplified)
}

/// Moves a tree through at most `steps` simplifications, and returns how many there were. The values on the way are not
/// built, because there may be thousands of large ones.
fn advance(tree: &mut impl ValueTree, kept: &[usize], steps: usize) -> usize {
    // These are the calls that `simplest` has made: it simplifies after a value that failed, and otherwise backs off.
    let step = |nth: usize| if nth == 0 || kept.contains(&(nth - 1)) { tree.simplify() } else { tree.complicate() };
    (0..steps).map(step).take_while(|has_moved| *has_moved).count()
}

fn value_tree<S: Strategy>(strategy: &S, run_seed: Seed) -> S::Tree {
    let mut seed = [0; 32];
    for (part, chunk) in seed.chunks_mut(8).enumerate() {
        chunk.copy_from_slice(&run_seed.part("property", part as u64).seed().to_le_bytes());
    }
    let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &seed);
    let mut runner = TestRunner::new_with_rng(Config::default(), rng);
    strategy.new_tree(&mut runner).expect("strategies of the course never reject every value")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shrink::shorter_lists;

    #[test]
    fn the_same_seed_gives_the_same_value() {
        let strategy = proptest::collection::vec(0u32..1000, 0..20);
        assert_eq!(value(&strategy, Seed::new(3)), value(&strategy, Seed::new(3)));
        assert_ne!(value(&strategy, Seed::new(3)), value(&strategy, Seed::new(4)));
    }

    #[test]
    fn a_failing_value_is_made_as_simple_as_it_can_be() {
        let strategy = proptest::collection::vec(0u32..1000, 5..20);
        let simplified = simplest(&strategy, Seed::new(3), |values| values.iter().any(|value| *value >= 10));
        assert_eq!(simplified.value.iter().filter(|value| **value == 10).count(), 1);
        assert_eq!(simplified.value.len(), 5);
        assert_eq!(replay_simplifications(&strategy, Seed::new(3), |_| Vec::new(), &simplified.kept), Some(simplified));
    }

    #[test]
    fn shrinking_goes_on_where_the_strategy_ends_and_both_values_can_be_replayed() {
        let strategy = proptest::collection::vec(0u32..1000, 5..20);
        let fails = |values: &Vec<u32>| values.iter().any(|value| *value >= 10);
        let simpler = |values: &Vec<u32>| shorter_lists(values);
        let by_strategy = simplest(&strategy, Seed::new(3), fails);
        let shortest = by_strategy.clone().further(simpler, |_, values| fails(values));
        assert_eq!(shortest.value, [10]);
        for simplified in [by_strategy, shortest] {
            assert_eq!(replay_simplifications(&strategy, Seed::new(3), simpler, &simplified.kept), Some(simplified));
        }
    }

    #[test]
    fn simplifications_that_were_never_made_lead_nowhere() {
        for kept in [&[500][..], &[1, 0], &[usize::MAX]] {
            assert_eq!(replay_simplifications(&(0u32..1000), Seed::new(3), |_| Vec::new(), kept), None);
        }
    }
}
