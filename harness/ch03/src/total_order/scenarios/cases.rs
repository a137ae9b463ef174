//! Lists of scenarios that several promises share, each promise with faults of its own.

use harness::exercise::table::when;
use harness::exercise::{Draw, Spec};
use harness::processes::Clients;

use super::draft::{Faults, Schedule};
use crate::total_order::world::Multicasting;

/// Draws the multicasts of a run, and places these faults around them.
pub type Shape = fn(&mut Draw, Faults) -> Schedule;

/// A scenario in such a list.
#[derive(Clone, Copy)]
pub struct Case {
    name: &'static str,
    /// Whether it draws the numbered run with this index, unless an earlier scenario does.
    is_at: fn(u64) -> bool,
    shape: Shape,
    /// Whether its runs differ much, so that a deep check makes more of them.
    is_random: bool,
    /// The check that its runs count for, whichever promise judges them.
    under: Option<&'static str>,
}

impl Case {
    /// A case whose runs differ much.
    pub const fn random(name: &'static str, is_at: fn(u64) -> bool, shape: Shape) -> Self {
        Case { name, is_at, shape, is_random: true, under: None }
    }

    /// A case whose runs are much alike.
    pub const fn scripted(name: &'static str, is_at: fn(u64) -> bool, shape: Shape) -> Self {
        Case { name, is_at, shape, is_random: false, under: None }
    }

    /// Lets its runs count for this check of a later stage.
    pub const fn under(self, check: &'static str) -> Self {
        Case { under: Some(check), ..self }
    }
}

/// Lets a promise of the table take a list of cases.
pub trait Cases {
    /// Adds a scenario for each case. `with` draws a run of its shape, and chooses the faults. The runs count
    /// for `check`, unless the case is [under](Case::under) another.
    fn cases(self, cases: &[Case], with: fn(&mut Draw, Shape) -> Schedule, check: &'static str) -> Self;
}

impl Cases for Spec<Clients<Multicasting>> {
    fn cases(self, cases: &[Case], with: fn(&mut Draw, Shape) -> Schedule, check: &'static str) -> Self {
        cases.iter().fold(self, |promise, &Case { name, is_at, shape, is_random, under }| {
            let draw = move |draw: &mut Draw| with(draw, shape);
            let promise = if is_random {
                promise.random(name, when(is_at), draw)
            } else {
                promise.scripted(name, when(is_at), draw)
            };
            promise.under(under.unwrap_or(check))
        })
    }
}
