//! The generated runs of a promise, without the types of its exercise: schedules in a world, or values for plain
//! functions.

use explore::{Evidence, Finding, Options, RunProgress, Token, TokenError};
use sim::Trace;

use super::numbering::{Generated, Numbering};

/// The result of running one scenario by itself.
pub struct ScenarioProbe {
    /// The name of the scenario.
    pub scenario: &'static str,
    /// How many runs it has in a normal check.
    pub runs: u64,
    /// Whether one of them has failed.
    pub fails: bool,
    /// What has happened in them. It is empty for an extreme scenario.
    pub evidence: Evidence,
}

/// The operations on a promise's generated runs. `check` picks those that count for the check of this name. A number
/// beside a finding says how many runs were made.
pub trait PromiseRuns: Send + Sync {
    /// Which scenario draws which run.
    fn numbering(&self) -> &Numbering;

    /// Makes the usual runs with these indices, and adds to the evidence.
    fn examine(
        &self,
        seed: u64,
        indices: &[u64],
        evidence: &mut Evidence,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> (Finding, u64);

    /// Makes the run with this index, of whichever scenario, and shrinks it if it fails.
    fn examine_one(&self, seed: u64, index: u64, on_progress: &mut dyn FnMut(RunProgress)) -> Finding {
        self.examine(seed, &[index], &mut Evidence::default(), on_progress).0
    }

    /// Makes the runs of the extreme scenarios.
    fn examine_extremes(
        &self,
        _check: &str,
        _options: Options,
        _on_progress: &mut dyn FnMut(RunProgress),
    ) -> (Finding, u64) {
        (Finding::Holds, 0)
    }

    /// The evidence that the promise's own check has to ask for.
    fn needs(&self) -> &[&'static str];

    /// The checks that its runs count for.
    fn checks(&self) -> Vec<&'static str>;

    /// The check that has the run with this index.
    fn check_of(&self, index: u64) -> Option<&'static str> {
        self.numbering().check_of(index)
    }

    /// Makes the runs of each scenario, also after another one has failed.
    fn probe(&self, check: &str, seed: u64, on_progress: &mut dyn FnMut(RunProgress)) -> Vec<ScenarioProbe>;

    /// Makes the run that a token stands for, and judges it.
    fn replay(&self, token: &Token, on_progress: &mut dyn FnMut(RunProgress)) -> Result<Finding, TokenError>;

    /// Whether a run that is cheaper than a replay shows that the promise is kept.
    fn is_surely_kept(&self, _token: &Token) -> bool {
        false
    }

    /// The events of the run that a token stands for, whether it fails or not. Plain functions have none.
    fn trace(&self, _token: &Token) -> Option<Trace> {
        None
    }

    /// The runs of a normal check, for each generator.
    fn generated(&self) -> Vec<Generated>;

    /// A fingerprint of the schedule that this seed and index draw; 0 if there is no such run.
    fn digest(&self, seed: u64, index: u64) -> u32;
}
