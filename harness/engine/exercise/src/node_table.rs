//! The [table] of an exercise with nodes. Its functions know the world, so a table need not name it.

use worlds::processes::{Clients, History, Workload};

use super::table::{self, Check, Rule};

pub use super::table::{runs, with_released_runs};

/// The checks of an exercise whose nodes have the workload `X`.
pub type Table<X> = Vec<Check<Clients<X>>>;

/// A promise and its check, without any runs yet. `rule` judges the history of each run that tests the promise. Each of
/// `needs` must have happened in a run of the check, or there is no verdict.
pub fn promise<X: Workload>(
    name: &'static str,
    rule: Rule<History<X>>,
    needs: &'static [&'static str],
) -> Check<Clients<X>> {
    table::promise(name, rule, needs)
}

/// A check that only [tests](Check::testing) other promises. Its name should be true of whatever fails in it.
pub fn check<X: Workload>(name: &'static str, needs: &'static [&'static str]) -> Check<Clients<X>> {
    table::check(name, needs)
}
