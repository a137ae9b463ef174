//! Runs that a promise gets beside those of its own generator.
//!
//! A token names a run by its check, its seed and its index, so what a released generator draws must not change. New
//! runs therefore come as a scenario, which has indices of its own.

use std::ops::Range;
use std::sync::Arc;

use explore::{Options, Schedule};
use sim::Random;
use sim::choice::Fnv;
use sim::wait::Wait;

/// How many indices the promise's own generator has, and each scenario. No `--deep` run needs as many.
const INDICES: u64 = 1_000_000;

/// Draws any one of the schedules of the promise's own generator.
pub type Usual<'a, S, E> = &'a dyn Fn(&mut Random) -> Schedule<S, E>;

/// Draws any one of the schedules of some promises.
pub(crate) type Source<S, E> = Arc<dyn Fn(&mut Random) -> Schedule<S, E> + Send + Sync>;

/// The schedules that a scenario may begin with.
pub struct Sources<S, E> {
    /// Those of its own promise.
    pub own: Source<S, E>,
    /// Those of any promise of the exercise.
    pub any: Source<S, E>,
}

/// Runs a schedule with the code under test, and says for how long the nodes have waited in it.
pub(crate) type WaitsIn<'a, S, E> = &'a dyn Fn(&Schedule<S, E>) -> Vec<Wait>;

type Generator<S, E> = dyn Fn(&mut Draw, Usual<'_, S, E>, WaitsIn<'_, S, E>) -> Schedule<S, E> + Send + Sync;

/// A named generator of more runs for one promise. They come after everything else has found nothing, because their
/// stories are longer. They give no evidence, and have no follow-ups.
pub struct Scenario<S, E> {
    /// The name of the promise whose rule judges the runs.
    pub promise: &'static str,
    /// The check that lists it.
    pub check: &'static str,
    /// The name of the scenario.
    pub name: &'static str,
    /// How many runs it has in a normal check.
    pub runs: u64,
    /// If set, the runs after the first few are made only if those have given this evidence.
    pub only_if: Option<&'static str>,
    /// Draws the schedule of one run.
    pub draw: Box<Generator<S, E>>,
}

impl<S, E> Scenario<S, E> {
    /// A scenario with this many runs in a normal check. Its indices follow from its name, so a released name stays.
    /// The [`Draw::index`] that `draw` gets counts from zero.
    pub fn new(
        promise: &'static str,
        name: &'static str,
        runs: u64,
        draw: impl Fn(&mut Draw, Usual<'_, S, E>) -> Schedule<S, E> + Send + Sync + 'static,
    ) -> Self {
        let draw: Box<Generator<S, E>> = Box::new(move |random, usual, _| draw(random, usual));
        Scenario { promise, check: promise, name, runs, only_if: None, draw }
    }

    /// A scenario whose times depend on the code under test. For the digest in a token it is told of no waits.
    pub fn timed(
        promise: &'static str,
        name: &'static str,
        runs: u64,
        draw: impl Fn(&mut Draw, WaitsIn<'_, S, E>) -> Schedule<S, E> + Send + Sync + 'static,
    ) -> Self {
        let draw: Box<Generator<S, E>> = Box::new(move |random, _, waits_in| draw(random, waits_in));
        Scenario { promise, check: promise, name, runs, only_if: None, draw }
    }

    /// The most runs that it has in a check with these options.
    pub(crate) fn max_runs(&self, options: Options) -> u64 {
        if self.only_if.is_some() { self.runs } else { options.schedules(self.runs) }
    }

    /// The seed of its runs in a check with this one.
    pub(crate) fn seed(&self, of_the_check: u64) -> u64 {
        if self.only_if.is_some() { report::DEFAULT_SEED } else { of_the_check }
    }

    /// The index of the scenario's first run, among those of its check.
    pub(crate) fn first_index(&self) -> u64 {
        let mut hash = Fnv::new();
        hash.bytes(self.name.as_bytes());
        // The hash of the name selects one of 97 blocks of indices. Block 0 belongs to the promise's own generator.
        (1 + hash.finish() % 97) * INDICES
    }

    /// The indices of its first runs.
    pub(crate) fn indices(&self, runs: u64) -> Range<u64> {
        self.first_index()..self.first_index() + runs
    }

    /// Which of the scenario's runs has this index, if any.
    pub(crate) fn run_at(&self, index: u64) -> Option<u64> {
        index.checked_sub(self.first_index()).filter(|run| *run < INDICES)
    }
}

/// The inputs for generating a schedule: its number and a random stream.
pub struct Draw {
    /// A number that differs among the runs of a scenario, so that [cases](Draw::case) can take turns. It
    /// counts from zero, unless the exercise's `released_runs.txt` has other numbers for the scenario.
    pub index: u64,
    /// Where everything random about a schedule comes from.
    pub random: Random,
}

impl Draw {
    /// The case of this run. The runs of a scenario take the cases in turn.
    pub fn case<T: Clone>(&self, cases: &[T]) -> T {
        self.cases().next(cases)
    }

    /// Selects from several lists of cases, so that the runs of a scenario go through all their combinations.
    pub fn cases(&self) -> Cases {
        Cases { index: self.index }
    }
}

/// Reads the index of a run like an odometer: the first list changes with each run, and each further list changes when
/// the one before it starts over.
pub struct Cases {
    index: u64,
}

impl Cases {
    /// The case of this run in the next list.
    pub fn next<T: Clone>(&mut self, cases: &[T]) -> T {
        let count = cases.len() as u64;
        let case = cases[(self.index % count) as usize].clone();
        self.index /= count;
        case
    }

    /// How often all lists so far have started over: the index for code that has cases of its own.
    pub fn rest(self) -> u64 {
        self.index
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_runs_of_a_scenario_go_through_all_combinations_of_cases() {
        let combination = |index| {
            let mut cases = Draw { index, random: sim::Seed::new(1).stream("cases") }.cases();
            format!("{}{}", cases.next(&['a', 'b']), cases.next(&[1, 2, 3]))
        };
        assert_eq!((0..7).map(combination).collect::<Vec<_>>(), ["a1", "b1", "a2", "b2", "a3", "b3", "a1"]);
    }
}
