//! The fleets, changes and histories that the table names.

pub mod changes;
pub mod fleets;
pub mod histories;

use std::fmt::Debug;

use proptest::prelude::Just;

/// The values of a list in turn, one for each run. The first value has the index `first`.
pub fn listed<V: Clone + Debug>(first: u64, list: fn() -> Vec<V>) -> impl Fn(u64) -> Just<V> {
    move |index| {
        let mut values = list();
        Just(values.swap_remove((index - first) as usize % values.len()))
    }
}
