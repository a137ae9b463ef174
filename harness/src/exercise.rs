//! An exercise is a world and a list of promises about what is seen in it; or plain functions and a list of laws.
//!
//! One world serves all promises of an exercise. A promise has two functions: one generates schedules that test it, and
//! one judges what was seen. Neither knows how the code under test is built, only what its contract says.
//!
//! - [`table`]: how an exercise lists its promises, with their scenarios and searches.
//! - `scenario`: runs at the limits of a contract, which come last.
//! - `numbering`: which scenario has the run with an index.
//! - `runs`: the generated runs of a promise; `test`: those in a world; `values`: those for plain functions.
//! - `check`: those runs and the searches together, and what a token stands for.

mod check;
mod numbering;
mod runs;
mod scenario;
pub mod table;
mod test;
mod values;

/// The name of an exercise, and the function that makes it. A program may know thousands of exercises, and is asked for
/// one.
pub type Named = (&'static str, fn() -> Exercise);
#[cfg(test)]
mod tests;

use std::fmt;
use std::sync::Arc;

use explore::{Evidence, Failure, Outcome, Plan, SearchEngine, Token, TokenError, Verdict};
use sim::crash_point::CrashPoint;
use sim::{Choice, Random};

use crate::play::Playable;
use crate::processes::{Clients, Nodes, Playground, Steerable, Workload};
use crate::real::{RealRunSpec, Store};
use crate::serve::Service;
use crate::stage::Played;

pub use check::{Ask, Check};
pub use numbering::Generated;
pub use scenario::{Scenario, Usual};
pub use table::Spec;
pub use values::PropertyTest;

// Its name in version 0.2.0.
#[doc(hidden)]
pub use self::PropertyTest as Law;
pub(crate) use test::Test;

/// The environment in which a schedule is played.
pub trait World: Send + Sync + 'static {
    /// What is fixed for a schedule: policies, sizes. `Debug` must show all of it, because it is used to tell schedules
    /// apart.
    type Setup: Clone + fmt::Debug + 'static;
    /// A fault or a step of the workload, with its description.
    type Entry: Clone + fmt::Display + 'static;
    /// What a play leaves behind for the promises to look at.
    type Seen: 'static;

    /// Plays a schedule. All randomness comes from `choice`.
    fn play(&self, choice: Choice, plan: &Plan<Self::Setup, Self::Entry>) -> Played<Self::Seen>;

    /// Plays a schedule without making the texts that only a story needs, if that is faster.
    fn play_quietly(&self, choice: Choice, plan: &Plan<Self::Setup, Self::Entry>) -> Played<Self::Seen> {
        self.play(choice, plan)
    }

    /// The entry for one more crash in this schedule, if the promise of this name must still hold with it.
    fn crash(&self, _promise: &str, _plan: &Plan<Self::Setup, Self::Entry>, _point: CrashPoint) -> Option<Self::Entry> {
        None
    }

    /// Identifies a schedule in a token. By default that is done by its words; [`Plan::digest`] outlives a rewording.
    fn digest(&self, plan: &Plan<Self::Setup, Self::Entry>) -> u32 {
        explore::token::digest(plan)
    }

    /// The runs that promises get beside those of their own generators.
    fn scenarios(&self) -> Vec<Scenario<Self::Setup, Self::Entry>> {
        Vec::new()
    }
}

/// The inputs for generating a schedule: its number and a random stream.
pub struct Draw {
    /// The number of the schedule, from zero. The first schedules of a promise are often scripted.
    pub index: u64,
    /// Where everything random about a schedule comes from.
    pub random: Random,
}

/// The function with which a promise judges what was seen.
pub type Judge<S> = fn(&S, &mut Evidence) -> Verdict;

/// A promise with one generator for all its runs. In a [`table`], each kind of run has a name.
pub struct Promise<W: World> {
    /// A sentence as an identifier, the same in tests, reports, lessons and mutants.
    pub name: &'static str,
    /// How many schedules are needed for a verdict.
    pub schedules: u64,
    /// What must have happened at least once, or there is no verdict.
    pub needs: &'static [&'static str],
    /// Generates a schedule that tests the promise.
    pub draw: fn(&mut Draw) -> Plan<W::Setup, W::Entry>,
    /// Judges what was seen. May count evidence of its own.
    pub judge: Judge<W::Seen>,
}

/// One exercise, ready to be graded.
pub struct Exercise {
    /// The id of the exercise's chapter.
    pub chapter: &'static str,
    /// The exercise's id.
    pub id: &'static str,
    /// The checks, one for each promise.
    pub checks: Vec<Check>,
    /// A figure of what the exercise measures, drawn from a separate run, if it has one.
    pub figure: Option<Figure>,
    /// What a person can steer, if the exercise has nodes.
    pub playable: Option<Box<dyn Playable>>,
    /// What runs as real processes, if the exercise has nodes.
    pub real: RealRunSpec,
}

/// Plays the world and draws what was measured; an error says why there is nothing to draw.
pub type Figure = Box<dyn Fn() -> Result<render::chart::Chart, String> + Send + Sync>;

impl Exercise {
    /// An exercise that consists of these checks.
    ///
    /// # Panics
    ///
    /// If a scenario counts for a check that the exercise does not have, or nothing counts for a check.
    pub fn new(chapter: &'static str, id: &'static str, checks: Vec<Check>) -> Self {
        assert_all_count(&checks);
        Exercise { chapter, id, checks, figure: None, playable: None, real: RealRunSpec::default() }
    }

    /// As [`from_node_table`](Exercise::from_node_table), for promises with one generator each.
    pub fn of_nodes<X: Workload>(
        chapter: &'static str,
        id: &'static str,
        nodes: Nodes<X>,
        promises: Vec<Promise<Clients<X>>>,
        playground: Playground<X>,
    ) -> Self {
        Exercise::from_node_table(chapter, id, nodes, promises.into_iter().map(Spec::from).collect(), playground)
    }

    /// As [`from_table`](Exercise::from_table), for promises with one generator each.
    pub fn in_world<W: World>(chapter: &'static str, id: &'static str, world: W, promises: Vec<Promise<W>>) -> Self {
        Exercise::from_table(chapter, id, world, promises.into_iter().map(Spec::from).collect())
    }

    /// An exercise whose promises are about nodes and their [`Clients`], and which a person can steer. A play is judged
    /// by the promises that the playground lists, and by those that are [played](Spec::played).
    ///
    /// # Panics
    ///
    /// If a play is judged by nothing, or if the playground or [`Workload::DURABLE`] names something that is not a
    /// promise. Also as [`from_table`](Exercise::from_table) does.
    pub fn from_node_table<X: Workload>(
        chapter: &'static str,
        id: &'static str,
        nodes: Nodes<X>,
        promises: Vec<Spec<Clients<X>>>,
        mut playground: Playground<X>,
    ) -> Self {
        playground.promises.extend(promises.iter().filter_map(|promise| Some((promise.name, promise.played?))));
        let is_promise = |name: &&str| promises.iter().any(|promise| promise.name == *name);
        assert!(X::DURABLE.iter().all(is_promise), "a durable promise must be a promise of its exercise");
        let judged = &playground.promises;
        assert!(
            !judged.is_empty() && judged.iter().all(|(name, _)| is_promise(name)),
            "a playground must judge at least one promise, and only promises of its exercise"
        );
        let timed = promises.iter().filter(|promise| promise.is_timed).map(|promise| promise.name).collect();
        let real = RealRunSpec { timed, ..RealRunSpec::of(&playground) };
        let (tests, checks) = bound(Clients { nodes }, promises);
        let playable: Box<dyn Playable> = Box::new(Steerable { clients: Clients { nodes }, tests, playground });
        Exercise { playable: Some(playable), real, ..Exercise::new(chapter, id, checks) }
    }

    /// An exercise whose promises are about what is seen in `world`.
    ///
    /// # Panics
    ///
    /// As [`new`](Exercise::new) does.
    pub fn from_table<W: World>(chapter: &'static str, id: &'static str, world: W, promises: Vec<Spec<W>>) -> Self {
        let (_, checks) = bound(world, promises);
        Exercise::new(chapter, id, checks)
    }

    /// Puts checks of plain functions before those of the world.
    ///
    /// # Panics
    ///
    /// As [`new`](Exercise::new) does.
    pub fn beginning_with(mut self, checks: Vec<Check>) -> Self {
        self.checks.splice(0..0, checks);
        assert_all_count(&self.checks);
        self
    }

    /// The check of this name.
    pub fn check(&self, name: &str) -> Option<&Check> {
        self.checks.iter().find(|check| check.name == name)
    }

    /// Plays a run that a search has found, whether it still fails or not.
    pub(crate) fn searched(&self, token: &Token) -> Result<(Outcome, Failure), TokenError> {
        self.check(&token.check).ok_or(TokenError::OtherVersion)?.searched(token)
    }

    /// Adds another kind of search to a check. It runs after the schedules have found nothing.
    ///
    /// # Panics
    ///
    /// If there is no such check.
    pub fn also(mut self, check: &str, look: impl SearchEngine) -> Self {
        let check = self.checks.iter_mut().find(|one| one.name == check).expect("a check is named as its promise is");
        check.searches.push(table::Search { name: "search", under: check.name, look: Box::new(look) });
        self
    }

    /// Says how the exercise's nodes answer the Redis protocol in a real cluster.
    pub fn with_store(self, store: Store) -> Self {
        Exercise { real: RealRunSpec { store: Some(store), ..self.real }, ..self }
    }

    /// Says that these promises of the playground depend on exact times, as a lease does. A real run is judged only by
    /// the other promises.
    ///
    /// # Panics
    ///
    /// If the exercise has no such promise.
    pub fn timed(self, timed: &'static [&'static str]) -> Self {
        for name in timed {
            assert!(self.check(name).is_some(), "`{}` has no promise `{name}`", self.id);
        }
        Exercise { real: RealRunSpec { timed: timed.to_vec(), ..self.real }, ..self }
    }

    /// Says that the contract does not allow five nodes, although the playground has three.
    pub fn never_five(self) -> Self {
        Exercise { real: RealRunSpec { is_never_five: true, ..self.real }, ..self }
    }

    /// Adds the node that runs in a real cluster.
    pub fn with_node(self, node: fn() -> Box<dyn Service>) -> Self {
        Exercise { real: RealRunSpec { node: Some(node), ..self.real }, ..self }
    }

    /// Adds a figure.
    pub fn with_figure(
        self,
        figure: impl Fn() -> Result<render::chart::Chart, String> + Send + Sync + 'static,
    ) -> Self {
        Exercise { figure: Some(Box::new(figure)), ..self }
    }
}

/// Each promise in its world, and as a check.
fn bound<W: World>(world: W, promises: Vec<Spec<W>>) -> (Vec<Arc<Test<W>>>, Vec<Check>) {
    let (mut left, world) = (world.scenarios(), Arc::new(world));
    let bind = |mut promise: Spec<W>| {
        promise.extremes.extend(left.extract_if(.., |scenario| scenario.promise == promise.name));
        let searches = std::mem::take(&mut promise.searches);
        let test = Arc::new(Test::new(world.clone(), promise));
        (test.clone(), Check::of(test.name, test, searches))
    };
    let (tests, checks): (Vec<_>, Vec<Check>) = promises.into_iter().map(bind).unzip();
    assert!(left.is_empty(), "a scenario names `{}`, which is no promise of its exercise", left[0].promise);
    (tests, checks)
}

/// No scenario is lost under a wrong name, and no check is empty.
fn assert_all_count(checks: &[Check]) {
    let counted: Vec<&str> = checks.iter().flat_map(Check::counts_for).collect();
    for name in &counted {
        assert!(checks.iter().any(|check| check.name == *name), "a scenario is under `{name}`, which is no check");
    }
    for Check { name, .. } in checks {
        assert!(counted.contains(name), "no scenario counts for `{name}`");
    }
}
