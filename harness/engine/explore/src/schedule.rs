//! A schedule: the input of one simulated run, as a set-up and a list of faults and requests.

use std::fmt;

use crate::data;

/// A schedule: what is fixed, and the list that may be shrunk.
#[derive(Clone, Debug, PartialEq)]
pub struct Schedule<S, E> {
    /// The part that holds for the whole run.
    pub setup: S,
    /// Faults and steps of the workload.
    pub entries: Vec<E>,
}

impl<S: fmt::Debug, E: fmt::Debug> Schedule<S, E> {
    /// Identifies the schedule by its [data].
    pub fn digest(&self) -> u32 {
        data::digest(&(&self.setup, &self.entries))
    }
}
