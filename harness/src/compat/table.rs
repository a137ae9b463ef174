//! Tables as versions 0.2.0 and 0.3.0 write them. A scenario claims the indices of its runs in the code, and stands in
//! the row of its promise even if another check has its runs.

use std::fmt;
use std::marker::PhantomData;
use std::ops::{Range, RangeFrom, RangeInclusive};

use proptest::strategy::Strategy;

use crate::exercise::check::{Check, check};
use crate::exercise::claims::Added;
use crate::exercise::value_table::{self, ValueCheck};
use crate::exercise::values::ValueRule;
use crate::exercise::{BoundPromise, World};
use crate::promise::numbering::{RunSelection, Runs};

/// The numbered runs whose index is like this. A range or a list of indices converts to the same.
pub fn when(is_meant: impl Fn(u64) -> bool + Send + Sync + 'static) -> Runs {
    Runs(RunSelection::Indices(Box::new(is_meant)))
}

macro_rules! runs_from {
    ($($indices:ty),+) => {$(
        #[doc(hidden)]
        impl From<$indices> for Runs {
            fn from(indices: $indices) -> Runs {
                when(move |index| indices.contains(&index))
            }
        }
    )+};
}
runs_from!(Range<u64>, RangeFrom<u64>, RangeInclusive<u64>);

#[doc(hidden)]
impl<const N: usize> From<[u64; N]> for Runs {
    fn from(indices: [u64; N]) -> Runs {
        when(move |index| indices.contains(&index))
    }
}

/// As [`check()`].
pub fn gathered<W: World>(name: &'static str, needs: &'static [&'static str]) -> Check<W> {
    check(name, needs)
}

#[doc(hidden)]
impl<W: World> Check<W> {
    /// Says that the promise has the runs from 0 to below `count`, which its scenarios claim.
    pub fn numbered(mut self, count: u64) -> Self {
        self.claims.numbered = count;
        self
    }

    /// Gives what was added last to another check.
    ///
    /// # Panics
    ///
    /// If nothing was added yet.
    pub fn under(mut self, check: &'static str) -> Self {
        let own = &mut self.own;
        match self.claims.last {
            None => panic!("`under` follows a scenario or a search of `{}`", self.name),
            Some(Added::Scenario) => own.scenarios.last_mut().into_iter().for_each(|(row, _)| row.check = check),
            Some(Added::Search) => own.searches.last_mut().into_iter().for_each(|search| search.check = check),
            Some(Added::Extremes { first }) => own.extremes[first..].iter_mut().for_each(|it| it.check = check),
            Some(Added::Triggered) => own.triggered.iter_mut().for_each(|pending| pending.check = check),
        }
        self
    }
}

/// As a [`ValueCheck`].
pub struct ValueSpec<S, V>(ValueCheck, PhantomData<fn(S, V)>);

/// As [`value_table::promise`].
pub fn property<S, V>(
    name: &'static str,
    subject: S,
    rule: ValueRule<S, V>,
    needs: &'static [&'static str],
) -> ValueSpec<S, V>
where
    S: Send + Sync + 'static,
    V: fmt::Debug + fmt::Display + 'static,
{
    ValueSpec(value_table::promise(name, subject, rule, needs), PhantomData)
}

impl<S, V> ValueSpec<S, V> {
    /// As [`Check::numbered`].
    pub fn numbered(mut self, count: u64) -> Self {
        self.0.claims.numbered = count;
        self
    }

    /// As [`ValueCheck::random`].
    pub fn random<T: Strategy<Value = V> + 'static>(
        self,
        name: &'static str,
        runs: impl Into<Runs>,
        draw: impl Fn(u64) -> T + Send + Sync + 'static,
    ) -> Self {
        ValueSpec(self.0.random(name, runs.into(), draw), PhantomData)
    }

    /// As [`ValueCheck::scripted`].
    pub fn scripted<T: Strategy<Value = V> + 'static>(
        self,
        name: &'static str,
        runs: impl Into<Runs>,
        draw: impl Fn(u64) -> T + Send + Sync + 'static,
    ) -> Self {
        ValueSpec(self.0.scripted(name, runs.into(), draw), PhantomData)
    }

    /// As [`Check::under`].
    ///
    /// # Panics
    ///
    /// If no scenario was added yet.
    pub fn under(mut self, check: &'static str) -> Self {
        self.0.scenarios.last_mut().expect("`under` follows a scenario").row.check = check;
        self
    }

    /// Ends the promise.
    pub fn check(self) -> BoundPromise {
        value_table::checks(vec![self.0]).remove(0)
    }
}

#[doc(hidden)]
impl BoundPromise {
    /// As [`value_table::check`].
    pub fn gathered(name: &'static str, needs: &'static [&'static str]) -> Self {
        value_table::checks(vec![value_table::check(name, needs)]).remove(0)
    }
}
