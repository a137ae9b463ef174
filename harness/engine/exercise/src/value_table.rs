//! The table of an exercise about plain functions. It is written like [any other](super::table), and each scenario is a
//! [proptest](https://docs.rs/proptest) strategy.
//!
//! ```text
//! promise(FEW_MOVE, make, few_move, &[MOVED])
//!     .scripted("third_member", runs(1), |_| Just(third_member()))
//!     .random("small_fleets", runs(20), |_| small_fleets()),
//!
//! check("every_promise_holds_at_the_limits", &[MOVED])
//!     .testing(FEW_MOVE)
//!         .random("largest_fleets", runs(4), |_| largest_fleets()),
//! ```

use std::any::{Any, type_name};
use std::fmt;

use proptest::strategy::Strategy;
use worlds::promise::numbering::{Depth, Numbering, Row};
use worlds::promise::released::Released;

use super::bound_promise::BoundPromise;
use super::values::{self, Draw, Simpler, ValueRule};

pub use worlds::promise::numbering::{Runs, runs};

/// One check in a table of values. It begins with [`promise`] or [`check()`].
pub struct ValueCheck {
    name: &'static str,
    build: Box<Build>,
    /// The promise that the next scenario tests.
    testing: Option<&'static str>,
    scenarios: Vec<ValueScenario>,
    released: Released,
    /// A [`Simpler`] for each type of value in the table that has one.
    simpler: Vec<Box<dyn Any>>,
}

/// Makes the check from the scenarios that test its promise, their generators, and [`ValueCheck::simpler`].
type Build = dyn FnOnce(Numbering, Vec<Box<dyn Any>>, &[Box<dyn Any>]) -> BoundPromise;

struct ValueScenario {
    promise: &'static str,
    row: Row,
    /// A [`Draw`]. One check may test promises whose values have different types.
    draw: Box<dyn Any>,
}

/// A promise and its check, without any values yet. `rule` tests `subject` with each of them: that is the learner's
/// code, mostly as a function that makes it. Each of `needs` must have happened with a value of the check, or there is
/// no verdict.
///
/// A learner reads the `Display` of a value that breaks the promise, so that shows the whole value.
pub fn promise<S, V>(
    name: &'static str,
    subject: S,
    rule: ValueRule<S, V>,
    needs: &'static [&'static str],
) -> ValueCheck
where
    S: Send + Sync + 'static,
    V: fmt::Debug + fmt::Display + 'static,
{
    let typed = move |draw: Box<dyn Any>| -> Draw<V> {
        *draw
            .downcast()
            .unwrap_or_else(|_| panic!("each scenario that tests `{name}` must draw a {}", type_name::<V>()))
    };
    let build = move |numbering, draws: Vec<_>, simpler: &[Box<dyn Any>]| {
        let simpler = simpler.iter().find_map(|it| it.downcast_ref::<Simpler<V>>().copied()).unwrap_or(|_| Vec::new());
        values::check(name, subject, rule, needs, numbering, draws.into_iter().map(typed).collect(), simpler)
    };
    ValueCheck {
        name,
        build: Box::new(build),
        testing: Some(name),
        scenarios: Vec::new(),
        released: Released::default(),
        simpler: Vec::new(),
    }
}

/// A check that only [tests](ValueCheck::testing) other promises. Its name should be true of whatever fails in it.
pub fn check(name: &'static str, needs: &'static [&'static str]) -> ValueCheck {
    let no_rule: ValueRule<(), u8> = |(), _, _| unreachable!("a check without a rule has no values of its own");
    ValueCheck { testing: None, ..promise(name, (), no_rule, needs) }
}

/// As [`table::with_released_runs`](super::table::with_released_runs).
pub fn with_released_runs(mut table: Vec<ValueCheck>, file: &'static str) -> Vec<ValueCheck> {
    for check in &mut table {
        check.released = Released::read(file, check.name);
    }
    table
}

/// Shrinks the table's failing values of type `V` further than their strategies can. A value that is written out is not
/// shrunk at all without this.
///
/// `simpler` lists values that are a little simpler than the given one, most often with
/// [`shorter_lists`](explore::shrink::shorter_lists). Right code must pass each of them. A token refers to them by
/// their position, so the list must not change once it is released.
pub fn with_shrinking<V: 'static>(mut table: Vec<ValueCheck>, simpler: Simpler<V>) -> Vec<ValueCheck> {
    for check in &mut table {
        check.simpler.push(Box::new(simpler));
    }
    table
}

/// The checks of a table, for [`Exercise::new`](super::Exercise::new).
///
/// # Panics
///
/// If a scenario tests a promise that the table does not have, or draws values of another type than its rule takes.
pub fn checks(mut table: Vec<ValueCheck>) -> Vec<BoundPromise> {
    let mut left: Vec<_> = table.iter_mut().flat_map(|check| std::mem::take(&mut check.scenarios)).collect();
    let build = |ValueCheck { name, build, released, simpler, .. }| {
        let (rows, draws) = left.extract_if(.., |it| it.promise == name).map(|it| (it.row, it.draw)).unzip();
        build(Numbering::new(name, rows, released, &[]), draws, &simpler)
    };
    let checks = table.into_iter().map(build).collect();
    assert!(left.is_empty(), "a check is testing `{}`, which is no promise", left[0].promise);
    checks
}

impl ValueCheck {
    /// As [`Check::testing`](super::table::Check::testing).
    pub fn testing(self, promise: &'static str) -> Self {
        ValueCheck { testing: Some(promise), ..self }
    }

    /// Adds a scenario whose values differ much. A deep check shares its further runs among these. `draw` is given the
    /// number of the run.
    pub fn random<T: Strategy + 'static>(
        self,
        name: &'static str,
        runs: Runs,
        draw: impl Fn(u64) -> T + Send + Sync + 'static,
    ) -> Self {
        self.scenario::<T::Value>(name, Depth::Random, runs, Box::new(move |number| draw(number).boxed()))
    }

    /// Adds a scenario whose values are written out, or have little that is random.
    pub fn scripted<T: Strategy + 'static>(
        self,
        name: &'static str,
        runs: Runs,
        draw: impl Fn(u64) -> T + Send + Sync + 'static,
    ) -> Self {
        self.scenario::<T::Value>(name, Depth::Scripted, runs, Box::new(move |number| draw(number).boxed()))
    }

    fn scenario<V: 'static>(mut self, name: &'static str, depth: Depth, runs: Runs, draw: Draw<V>) -> Self {
        let Some(promise) = self.testing else {
            panic!("`{}` has no rule, so `testing` must name a promise before its scenarios", self.name)
        };
        let row = Row { name, depth, check: self.name, runs: runs.0 };
        self.scenarios.push(ValueScenario { promise, row, draw: Box::new(draw) });
        self
    }
}
