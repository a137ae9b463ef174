//! What an exercise with nodes says about runs that a person steers ([`Playground`]).
//!
//! The judges of `check` are written for their own schedules: a calm run, a budget of messages, an end to all faults. A player keeps to none of
//! that. So an exercise says which faults its contract allows at all, and which of its promises right code keeps under any of them, in any
//! number, for any time. `cargo xtask prove` makes random moves against the solution and every variant, to see that this is true.

use sim::NodeId;

use super::aimed::{Act, Aimed};
use super::history::{Entry, History, Schedule, Workload};
use crate::exercise::Judge;

/// What an exercise allows a player, and what is judged then.
pub struct Playground<X: Workload> {
    /// The run in which nothing goes wrong. It goes on for as long as the player likes, whatever its `end_ms` is.
    pub start: fn() -> Schedule<X>,
    /// What a node can be asked for, each with the words for its button. Which items there are must not depend on [`Menu::earlier`].
    pub menu: fn(&Menu<'_, X>) -> Vec<(&'static str, X::Ask)>,
    /// What may go wrong at a node and on its links, in a run that begins with this schedule.
    pub allows: fn(&Schedule<X>, NodeId) -> &'static [Allow],
    /// Why the rest is not allowed, in a sentence or two for the player.
    pub limits: &'static str,
    /// The promises that hold under any such moves, by the names of their checks. Each judge says only what must never happen: what breaks
    /// it stays broken however the run goes on.
    pub promises: Vec<(&'static str, Judge<History<X>>)>,
}

/// A kind of fault that a contract may allow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Allow {
    /// Messages are lost, one by one or because links are cut.
    Loss,
    /// Messages take any time.
    Delay,
    /// Messages arrive twice.
    Duplication,
    /// A node crashes.
    Crash,
    /// A node comes back after a crash.
    Restart,
    /// A node stands still for any time.
    Pause,
    /// The clocks of a node leap ahead, so that a timer runs out early. Not where clocks are promised to keep pace with each other.
    EarlyTimer,
}

impl Allow {
    /// All there is.
    pub const ALL: &[Allow] =
        &[Allow::Loss, Allow::Delay, Allow::Duplication, Allow::Crash, Allow::Restart, Allow::Pause, Allow::EarlyTimer];

    /// All that leaves clocks alone.
    pub const ALL_BUT_TIMERS: &[Allow] =
        &[Allow::Loss, Allow::Delay, Allow::Duplication, Allow::Crash, Allow::Restart, Allow::Pause];

    /// What a network does, for a node that never fails.
    pub const NETWORK: &[Allow] = &[Allow::Loss, Allow::Delay, Allow::Duplication];
}

/// What a menu is made from.
pub struct Menu<'a, X: Workload> {
    /// What the run begins with: [`Playground::start`], or any schedule that a promise draws.
    pub start: &'a Schedule<X>,
    /// Who is to be asked.
    pub node: NodeId,
    /// What was taken from the menus of all nodes before.
    pub earlier: &'a [X::Ask],
}

impl<X: Workload> Menu<'_, X> {
    /// What that schedule asks for by itself.
    pub fn scheduled(&self) -> impl Iterator<Item = &X::Ask> {
        self.start.entries.iter().filter_map(|entry| match entry {
            Entry::Ask { ask, .. } | Entry::Aimed(Aimed { act: Act::Ask { ask, .. }, .. }) => Some(ask),
            Entry::Aimed(_) | Entry::Fault(_) => None,
        })
    }

    /// A number that no other request has: 1, 2, 3 and so on, or from 900,001 on where the schedule has requests of its own.
    pub fn fresh(&self) -> u32 {
        self.scheduled().next().map_or(0, |_| 900_000) + self.earlier.len() as u32 + 1
    }
}
