//! Where the entry of a [verb](super::At) goes: into a schedule, or back to the caller.

use std::convert::Infallible;
use std::marker::PhantomData;

use sim::Fault;
use worlds::processes::{Entry, Schedule, Workload};

use super::planner::Planner;

/// Takes the entry that a verb has made.
pub trait Destination {
    /// The requests of the schedule.
    type Ask;
    /// What the verb returns.
    type Output;

    /// Takes the entry.
    fn take(self, entry: Entry<Self::Ask>) -> Self::Output;

    /// The length of a fault for which this one was asked.
    fn length_ms(&self, for_ms: u64) -> u64 {
        for_ms
    }
}

/// The entry is added to a schedule.
pub struct Added<'a, X: Workload> {
    pub(super) schedule: &'a mut Schedule<X>,
    pub(super) planner: Planner<'a>,
}

impl<X: Workload> Destination for Added<'_, X> {
    type Ask = X::Ask;
    type Output = ();

    #[track_caller]
    fn take(self, entry: Entry<X::Ask>) {
        self.planner.assert_possible(&entry, self.schedule.setup.nodes);
        if X::has_ordered_links(&self.schedule.setup) {
            self.planner.assert_keeps_order(&entry);
        }
        self.schedule.entries.push(entry);
    }

    fn length_ms(&self, for_ms: u64) -> u64 {
        self.planner.length_ms(for_ms)
    }
}

/// The entry is returned as a `T`.
pub struct Returned<T>(pub(super) PhantomData<T>);

impl<T: FromEntry> Destination for Returned<T> {
    type Ask = T::Ask;
    type Output = T;

    #[track_caller]
    fn take(self, entry: Entry<T::Ask>) -> T {
        T::from_entry(entry)
    }
}

/// An [`Entry`], or a [`Fault`].
pub trait FromEntry {
    /// The requests that it can be.
    type Ask;

    /// The entry as this type.
    fn from_entry(entry: Entry<Self::Ask>) -> Self;
}

impl<A> FromEntry for Entry<A> {
    type Ask = A;

    fn from_entry(entry: Entry<A>) -> Self {
        entry
    }
}

impl FromEntry for Fault {
    type Ask = Infallible;

    #[track_caller]
    fn from_entry(entry: Entry<Infallible>) -> Self {
        let Entry::Fault(fault) = entry else {
            panic!("\"{entry}\" finds its nodes during the run, so it has to be an `Entry`")
        };
        fault
    }
}
