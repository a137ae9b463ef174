//! How the numbered runs of a promise take turns among the scenarios.
//!
//! A bug that breaks one promise may need the faults that another promise is about. So every promise gets every cheap
//! kind of run, and more of the kinds that matter most to it.

use harness::exercise::table::when;
use harness::exercise::{Draw, Spec};
use harness::processes::{Clients, Schedule};

use crate::causal_broadcast::world::Broadcasting;

/// A scenario that several promises share.
#[derive(Clone, Copy)]
pub struct Kind {
    name: &'static str,
    draw: fn(&mut Draw) -> Schedule<Broadcasting>,
    /// Whether its runs differ much, so that a deep check makes more of them.
    is_random: bool,
    /// The check of a later stage that its runs count for.
    under: Option<&'static str>,
}

impl Kind {
    /// A kind whose runs differ much.
    pub const fn random(name: &'static str, draw: fn(&mut Draw) -> Schedule<Broadcasting>) -> Self {
        Kind { name, draw, is_random: true, under: None }
    }

    /// A kind whose runs are much alike.
    pub const fn scripted(name: &'static str, draw: fn(&mut Draw) -> Schedule<Broadcasting>) -> Self {
        Kind { name, draw, is_random: false, under: None }
    }

    /// Lets its runs count for this check, whichever promise judges them.
    pub const fn under(self, check: &'static str) -> Self {
        Kind { under: Some(check), ..self }
    }
}

/// The kinds of runs that a promise has.
#[derive(Clone, Copy)]
pub struct Turns {
    /// The kinds that all promises have.
    pub cheap: &'static [Kind],
    /// The kinds that have most of the runs. Without any, the cheap kinds have all of them.
    pub favourites: &'static [Kind],
    /// Further kinds, with one run each.
    pub expensive: &'static [Kind],
    /// The kinds that are [under](Kind::under) this check count for the promise itself: it is about their faults.
    pub keeps: Option<&'static str>,
}

impl Turns {
    /// The kind of the run with this index, and the [`Draw::index`] that it gets.
    ///
    /// The favourites take turns. Every second run is of another kind instead, until each has had one turn.
    fn at(self, index: u64) -> (Kind, u64) {
        let (nth, others) = (index as usize, [self.cheap, self.expensive].concat());
        if self.favourites.is_empty() {
            return (others[nth % others.len()], index);
        }
        if nth < 2 * others.len() && nth % 2 == 1 {
            return (others[nth / 2], index);
        }
        let turn = nth - others.len().min(nth / 2);
        // Some kinds go through their cases in order, one in each round.
        (self.favourites[turn % self.favourites.len()], (turn / self.favourites.len()) as u64)
    }
}

/// Lets a promise of the table take [`Turns`].
pub trait InTurns {
    /// Adds this many numbered runs, with a scenario for each kind.
    fn in_turns(self, count: u64, turns: Turns) -> Self;
}

impl InTurns for Spec<Clients<Broadcasting>> {
    fn in_turns(self, count: u64, turns: Turns) -> Self {
        turns.cheap.iter().chain(turns.expensive).fold(self.numbered(count), |promise, &kind| {
            let runs = when(move |index| turns.at(index).0.name == kind.name);
            let draw = move |draw: &mut Draw| {
                draw.index = turns.at(draw.index).1;
                (kind.draw)(draw)
            };
            let promise = if kind.is_random {
                promise.random(kind.name, runs, draw)
            } else {
                promise.scripted(kind.name, runs, draw)
            };
            match kind.under {
                Some(check) if kind.under != turns.keeps => promise.under(check),
                _ => promise,
            }
        })
    }
}

#[cfg(test)]
impl Kind {
    /// Panics if a run of this kind goes beyond a limit of the contract.
    pub fn assert_within_limits(self) {
        use crate::causal_broadcast::contract::{LONGEST_RUN_MS, MOST_NODES, MOST_REQUESTS, budget};

        for (seed, index) in (0..20).flat_map(|seed| (0..40).map(move |index| (seed, index))) {
            let random = rand::SeedableRng::seed_from_u64(seed * 1_000 + index);
            let harness::processes::Run { nodes, end_ms, extra: requests, .. } =
                (self.draw)(&mut Draw { index, random }).setup;
            let (ticks, packets) = (nodes as u64 * end_ms / 5, budget(nodes, requests, end_ms / 1_000 + 1));
            assert!(nodes <= MOST_NODES && requests <= MOST_REQUESTS && end_ms <= LONGEST_RUN_MS, "{}", self.name);
            assert!(ticks + packets < 90_000, "{}", self.name);
        }
    }
}
