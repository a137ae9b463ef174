//! An exercise's settings for runs that a person steers ([`Playground`]).
//!
//! The rules of `check` are written for their own schedules: a fault-free run, a message budget, an end to all faults.
//! A player follows none of that. So an exercise declares which faults its contract allows at all. It also declares
//! which of its promises correct code keeps under any of these faults, in any number, for any time. `cargo xtask prove`
//! verifies this with random moves against the solution and every variant.

use std::sync::Arc;

use explore::{Evidence, Verdict};
use runtime::serve::Service;
use sim::NodeId;

use super::aimed::{Act, Aimed};
use super::schedule::Entry;
use super::workload::{History, Schedule, Workload};
use crate::promise::world::{DynRule, Rule};

/// The [limits](Playground::limits) of an exercise whose nodes must answer at once.
pub const NO_PAUSES: &str = "No node is paused: each node has to answer at the instant at which it is asked.";

/// The requests and faults that a player may cause, and the promises that must hold under them.
pub struct Playground<X: Workload> {
    /// The run in which nothing goes wrong. It goes on for as long as the player likes, whatever its `end_ms` is.
    pub start: fn() -> Schedule<X>,
    /// The requests that a node can get, each item with its button label. The set of items must not depend on
    /// [`Menu::earlier`].
    pub menu: fn(&Menu<'_, X>) -> Items<X::Ask>,
    /// The faults that are allowed at a node and on its links, in a run that begins with this schedule.
    pub allows: fn(&Schedule<X>, NodeId) -> &'static [Allow],
    /// Why other faults are not allowed, in a sentence or two for the player.
    pub limits: &'static str,
    /// The promises that hold under all allowed moves, by the names of their checks. There is at least one.
    ///
    /// In [`History::faults`], a rule can rely only on clock faults. Moves are not listed there, and they may end the
    /// other faults early. A rule may require something to happen in time only from `run.heal_ms` on. There was no
    /// move and no fault after that time. It equals the end of the run if a fault is still active.
    pub promises: Vec<(&'static str, Rule<History<X>>)>,
}

impl<X: Workload> Playground<X> {
    /// A playground that begins with this run. It has no requests, and allows [`Allow::ALL`]. The exercise's table
    /// says which promises judge it. Set other fields as in `Playground { menu, ..Playground::new(start) }`.
    pub fn new(start: fn() -> Schedule<X>) -> Self {
        Playground { start, menu: |_| Vec::new(), allows: |_, _| Allow::ALL, limits: "", promises: Vec::new() }
    }
}

/// A [`Playground`] with closures, for an exercise that is made while its program runs. What its other functions need to
/// know, they find in the [settings](Workload::Extra) of the schedule.
#[non_exhaustive]
pub struct DynPlayground<X: Workload> {
    /// See [`Playground::start`].
    pub start: Arc<dyn Fn() -> Schedule<X> + Send + Sync>,
    /// See [`Playground::menu`].
    pub menu: fn(&Menu<'_, X>) -> Items<X::Ask>,
    /// See [`Playground::allows`].
    pub allows: fn(&Schedule<X>, NodeId) -> &'static [Allow],
    /// See [`Playground::limits`].
    pub limits: &'static str,
    /// Why a node forbids an act, and what to do instead. It follows "is refused:", in place of the words about a contract
    /// and the limits.
    pub advice: fn(&Schedule<X>, &report::play::Act, NodeId) -> Option<String>,
    /// See [`Playground::promises`].
    pub promises: Vec<(&'static str, DynRule<History<X>>)>,
    /// Makes the node of a real cluster, in place of `exercise::Exercise::with_node`.
    pub node: Option<Arc<dyn Fn() -> Box<dyn Service> + Send + Sync>>,
}

impl<X: Workload> DynPlayground<X> {
    /// As [`Playground::new`].
    pub fn new(start: impl Fn() -> Schedule<X> + Send + Sync + 'static) -> Self {
        DynPlayground {
            start: Arc::new(start),
            menu: |_| Vec::new(),
            allows: |_, _| Allow::ALL,
            limits: "",
            advice: |_, _, _| None,
            promises: Vec::new(),
            node: None,
        }
    }
}

impl<X: Workload> From<Playground<X>> for DynPlayground<X> {
    fn from(Playground { start, menu, allows, limits, promises }: Playground<X>) -> Self {
        let promises = promises.into_iter().map(|(name, rule)| (name, Arc::new(rule) as DynRule<_>)).collect();
        DynPlayground { menu, allows, limits, promises, ..DynPlayground::new(start) }
    }
}

impl<X: Workload> Clone for DynPlayground<X> {
    fn clone(&self) -> Self {
        DynPlayground { start: self.start.clone(), promises: self.promises.clone(), node: self.node.clone(), ..*self }
    }
}

/// Requests, each with its button label.
type Items<A> = Vec<(&'static str, A)>;

/// A kind of fault that a contract may allow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Allow {
    /// Messages are lost, one by one or because links are down.
    Loss,
    /// Messages may be delayed for any time.
    Delay,
    /// Messages may be delayed up to a limit, and are lost if they are held back for longer. The limit is the same at
    /// all nodes.
    DelayUpTo {
        /// The limit, counted from when a message is sent, in milliseconds.
        max_ms: u64,
    },
    /// Messages arrive twice.
    Duplication,
    /// A node crashes, and restarts after any time or never.
    Crash,
    /// A node is paused for any time.
    Pause,
    /// The clocks of a node jump ahead, so that a timer fires early. Not for contracts that promise that clocks keep
    /// pace with each other.
    EarlyTimer,
    /// A node crashes and loses its whole disk. Few contracts allow that, so none of the lists below has it.
    DiskLoss,
}

impl Allow {
    /// All kinds of faults except lost disks.
    pub const ALL: &[Allow] =
        &[Allow::Loss, Allow::Delay, Allow::Duplication, Allow::Crash, Allow::Pause, Allow::EarlyTimer];

    /// All kinds of faults that leave clocks alone.
    pub const ALL_BUT_TIMERS: &[Allow] = &[Allow::Loss, Allow::Delay, Allow::Duplication, Allow::Crash, Allow::Pause];

    /// All kinds of faults except pauses, for nodes that have to answer at the instant at which they are asked.
    pub const ALL_BUT_PAUSES: &[Allow] =
        &[Allow::Loss, Allow::Delay, Allow::Duplication, Allow::Crash, Allow::EarlyTimer];

    /// Only network faults, for a node that never fails.
    pub const NETWORK: &[Allow] = &[Allow::Loss, Allow::Delay, Allow::Duplication];

    /// How long a message may be in flight if these faults are allowed, in microseconds.
    pub fn most_delay_us(allowed: &[Allow]) -> u64 {
        let max_ms = |allow: &Allow| if let Allow::DelayUpTo { max_ms } = allow { Some(*max_ms) } else { None };
        allowed.iter().find_map(max_ms).map_or(u64::MAX, |max_ms| max_ms * 1_000)
    }
}

/// The evidence that a rule counts when it can't decide.
const NO_VERDICT: &str = "this promise can't be judged in a run";

/// A rule returns this when it can't decide. The promise is then listed among those that only `check` judges.
///
/// # Errors
///
/// Never.
pub fn no_verdict(evidence: &mut Evidence) -> Verdict {
    evidence.count(NO_VERDICT);
    Ok(())
}

/// The verdict of a rule, unless it [can't decide](no_verdict).
pub fn verdict_of<Seen>(rule: &DynRule<Seen>, history: &Seen) -> Option<Verdict> {
    let mut evidence = Evidence::default();
    let verdict = rule(history, &mut evidence);
    (evidence.of(NO_VERDICT) == 0).then_some(verdict)
}

/// The inputs for listing the requests that a player can send to a node.
pub struct Menu<'a, X: Workload> {
    /// The schedule that the run begins with: [`Playground::start`], or any schedule that a promise generates.
    pub start: &'a Schedule<X>,
    /// The node that is to be asked.
    pub node: NodeId,
    /// The items that were chosen earlier, from the menus of all nodes.
    pub earlier: &'a [X::Ask],
}

impl<X: Workload> Menu<'_, X> {
    /// The requests that the starting schedule makes by itself.
    pub fn scheduled(&self) -> impl Iterator<Item = &X::Ask> {
        self.start.entries.iter().filter_map(|entry| match entry {
            Entry::Ask { ask, .. } | Entry::Aimed(Aimed { act: Act::Ask { ask, .. }, .. }) => Some(ask),
            Entry::Aimed(_) | Entry::Fault(_) => None,
        })
    }

    /// A client, and the number of its request. The clients are the first from 1 to `last` that the schedule does not
    /// use. Up to four take turns, so that no more requests are pending than can be judged. `None` if the schedule uses
    /// all clients.
    pub fn client(&self, last: u16, client_of: fn(&X::Ask) -> Option<u16>) -> Option<(u16, u32)> {
        let taken: Vec<u16> = self.scheduled().filter_map(client_of).collect();
        let free: Vec<u16> = (1..=last).filter(|client| !taken.contains(client)).take(4).collect();
        let round = self.earlier.len().checked_div(free.len())?;
        Some((free[self.earlier.len() % free.len()], round as u32 + 1))
    }

    /// A number that no other request has: 1, 2, 3 and so on, or from 987,001 on where the schedule has requests of its
    /// own. The offset is arbitrary, and only has to keep clear of the numbers that schedules use.
    pub fn fresh(&self) -> u32 {
        self.scheduled().next().map_or(0, |_| 987_000) + self.earlier.len() as u32 + 1
    }
}
