//! The readings, bytes and streams that the table names. A generator gets the number of its run.

pub mod faults;
pub mod hostile;
pub mod inputs;
mod mixed;
pub mod readings;
pub mod streams;

use std::fmt::Debug;

use proptest::prelude::Just;

/// The values of a list in turn, one for each run.
pub fn listed<V: Clone + Debug>(list: fn() -> Vec<V>) -> impl Fn(u64) -> Just<V> {
    move |index| {
        let mut values = list();
        Just(values.swap_remove(index as usize % values.len()))
    }
}
