//! What an exercise with nodes says about runs that a person steers ([`Playground`]).
//!
//! The judges of `check` are written for their own schedules: a calm run, a budget of messages, an end to all faults. A player keeps to none of
//! that. So an exercise says which faults its contract allows at all, and which of its promises right code keeps under any of them, in any
//! number, for any time. `cargo xtask prove` makes random moves against the solution and every variant, to see that this is true.

use explore::{Evidence, Verdict};
use sim::NodeId;

use super::aimed::{Act, Aimed};
use super::clients::Clients;
use super::history::{Entry, History, Schedule, Workload};
use crate::exercise::{Judge, Promise};

/// The [limits](Playground::limits) of an exercise whose nodes must answer at once.
pub const NO_PAUSES: &str = "No node stands still: each has to answer at the instant at which it is asked.";

/// What an exercise allows a player, and what is judged then.
pub struct Playground<X: Workload> {
    /// The run in which nothing goes wrong. It goes on for as long as the player likes, whatever its `end_ms` is.
    pub start: fn() -> Schedule<X>,
    /// What a node can be asked for, each with the words for its button. Which items there are must not depend on [`Menu::earlier`].
    pub menu: fn(&Menu<'_, X>) -> Items<X::Ask>,
    /// What may go wrong at a node and on its links, in a run that begins with this schedule.
    pub allows: fn(&Schedule<X>, NodeId) -> &'static [Allow],
    /// Why the rest is not allowed, in a sentence or two for the player.
    pub limits: &'static str,
    /// The promises that hold under any such moves, by the names of their checks. There is at least one.
    ///
    /// Of [`History::faults`] a judge can rely only on those of clocks: moves are not among them, and may end the others early. It may ask for
    /// what must come in time only from `run.heal_ms` on. Since then there was no move and no fault; it is the end of the run if something is still wrong.
    pub promises: Vec<(&'static str, Judge<History<X>>)>,
}

/// Requests, each with the words for its button.
type Items<A> = Vec<(&'static str, A)>;

/// A kind of fault that a contract may allow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Allow {
    /// Messages are lost, one by one or because links are cut.
    Loss,
    /// Messages take any time.
    Delay,
    /// Messages take up to so long, and are lost if they are held back for longer. It is the same at all nodes.
    DelayUpTo {
        /// From when they are sent, in milliseconds.
        most_ms: u64,
    },
    /// Messages arrive twice.
    Duplication,
    /// A node crashes, and comes back after any time or never.
    Crash,
    /// A node stands still for any time.
    Pause,
    /// The clocks of a node leap ahead, so that a timer runs out early. Not where clocks are promised to keep pace with each other.
    EarlyTimer,
}

impl Allow {
    /// All there is.
    pub const ALL: &[Allow] =
        &[Allow::Loss, Allow::Delay, Allow::Duplication, Allow::Crash, Allow::Pause, Allow::EarlyTimer];

    /// All that leaves clocks alone.
    pub const ALL_BUT_TIMERS: &[Allow] = &[Allow::Loss, Allow::Delay, Allow::Duplication, Allow::Crash, Allow::Pause];

    /// All but pauses, for nodes that have to answer at the instant at which they are asked.
    pub const ALL_BUT_PAUSES: &[Allow] =
        &[Allow::Loss, Allow::Delay, Allow::Duplication, Allow::Crash, Allow::EarlyTimer];

    /// What a network does, for a node that never fails.
    pub const NETWORK: &[Allow] = &[Allow::Loss, Allow::Delay, Allow::Duplication];

    /// How long a message may be under way where all this is allowed, in microseconds.
    pub fn most_delay_us(allowed: &[Allow]) -> u64 {
        let most_ms = |allow: &Allow| if let Allow::DelayUpTo { most_ms } = allow { Some(*most_ms) } else { None };
        allowed.iter().find_map(most_ms).map_or(u64::MAX, |most_ms| most_ms * 1_000)
    }
}

/// What a judge counts who can't tell.
const NO_VERDICT: &str = "a run is none that this promise can be judged by";

/// For a judge to return where it can't tell. The promise is then among those that only `check` judges.
///
/// # Errors
///
/// Never.
pub fn no_verdict(evidence: &mut Evidence) -> Verdict {
    evidence.count(NO_VERDICT);
    Ok(())
}

/// What a judge says, unless it [can't tell](no_verdict).
pub(crate) fn verdict_of<Seen>(judge: Judge<Seen>, seen: &Seen) -> Option<Verdict> {
    let mut evidence = Evidence::default();
    let verdict = judge(seen, &mut evidence);
    (evidence.of(NO_VERDICT) == 0).then_some(verdict)
}

/// These promises with the judges that `check` has for them, which ask for nothing that a player could take away.
///
/// # Panics
///
/// If one of them is not among `all`.
pub fn as_in_check<X: Workload>(all: &[Promise<Clients<X>>], names: &[&str]) -> Vec<(&'static str, Judge<History<X>>)> {
    let promise =
        |name: &&str| all.iter().find(|promise| promise.name == *name).expect("it is named as its promise is");
    names.iter().map(promise).map(|promise| (promise.name, promise.judge)).collect()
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

    /// A client, and the number of its request. Up to four take turns, so that never more requests wait than can be judged: the first ones from
    /// 1 to `last` that the schedule does not use. Nothing if it uses all of them.
    pub fn client(&self, last: u16, client_of: fn(&X::Ask) -> Option<u16>) -> Option<(u16, u32)> {
        let taken: Vec<u16> = self.scheduled().filter_map(client_of).collect();
        let free: Vec<u16> = (1..=last).filter(|client| !taken.contains(client)).take(4).collect();
        let round = self.earlier.len().checked_div(free.len())?;
        Some((free[self.earlier.len() % free.len()], round as u32 + 1))
    }

    /// A number that no other request has: 1, 2, 3 and so on, or from 987,001 on where the schedule has requests of its own.
    pub fn fresh(&self) -> u32 {
        self.scheduled().next().map_or(0, |_| 987_000) + self.earlier.len() as u32 + 1
    }
}
