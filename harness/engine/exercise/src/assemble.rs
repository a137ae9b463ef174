//! Builds an [`Exercise`] from its table of checks, by binding each promise to the simulated world that runs its
//! schedules.

use std::sync::Arc;

use explore::Options;
use worlds::processes::playable::Playable;
use worlds::processes::real::RealRunSpec;
use worlds::processes::{Clients, DynPlayground, Nodes, Playground, Steerable, Workload};
use worlds::promise::promise_test::PromiseTest;
use worlds::promise::trigger_world::TriggerWorld;
use worlds::promise::world::World;

use super::bound_promise::BoundPromise;
use super::check::{Check, by_promise};
use super::definition::Exercise;
use super::triggered_runs::{PromiseTests, TriggeredRunsBuilder};

impl Exercise {
    /// An exercise whose promises are about nodes and their [`Clients`], and which a person can steer. A play is judged
    /// by the promises that the playground lists, and by those that are [invariant](Check::invariant) or have a
    /// [deadline](Check::eventually).
    ///
    /// # Panics
    ///
    /// If a play is judged by nothing, or if the playground or [`Workload::DURABLE`] names something that is not a
    /// promise. Also as [`from_table`](Exercise::from_table) does.
    pub fn from_node_table<X: Workload>(
        chapter: &'static str,
        id: &'static str,
        nodes: Nodes<X>,
        promises: Vec<Check<Clients<X>>>,
        playground: Playground<X>,
    ) -> Self {
        Exercise::from_dyn_node_table(chapter, id, nodes, promises, playground.into())
    }

    /// As [`from_node_table`](Exercise::from_node_table), with a playground of closures.
    ///
    /// # Panics
    ///
    /// As that does.
    pub fn from_dyn_node_table<X: Workload>(
        chapter: &'static str,
        id: &'static str,
        nodes: Nodes<X>,
        promises: Vec<Check<Clients<X>>>,
        mut playground: DynPlayground<X>,
    ) -> Self {
        playground.promises.extend(promises.iter().filter_map(Check::named_invariant));
        let is_promise = |name: &&str| promises.iter().any(|promise| promise.name == *name);
        assert!(X::DURABLE.iter().all(is_promise), "a durable promise must be a promise of its exercise");
        let judged = &playground.promises;
        assert!(
            !judged.is_empty() && judged.iter().all(|(name, _)| is_promise(name)),
            "a playground must judge at least one promise, and only promises of its exercise"
        );
        let deadlines: Vec<_> = promises.iter().filter_map(|promise| Some((promise.name, promise.deadline?))).collect();
        assert!(
            judged.iter().all(|(name, _)| deadlines.iter().all(|(other, _)| other != name)),
            "a promise judges a play either always or at a deadline"
        );
        let timed = promises.iter().filter(|promise| promise.needs_exact_times).map(|promise| promise.name).collect();
        let real = RealRunSpec { timed, ..RealRunSpec::of(&playground) };
        let BoundTable { tests, triggered, checks } = bind_table(Clients { nodes }, promises);
        let playable: Box<dyn Playable> =
            Box::new(Steerable { clients: Clients { nodes }, tests, triggered, playground, deadlines });
        Exercise { playable: Some(playable), real, ..Exercise::new(chapter, id, checks) }
    }

    /// An exercise whose promises are about what is seen in `world`.
    ///
    /// # Panics
    ///
    /// As [`new`](Exercise::new) does.
    pub fn from_table<W: World>(chapter: &'static str, id: &'static str, world: W, promises: Vec<Check<W>>) -> Self {
        Exercise::new(chapter, id, bind_table(world, promises).checks)
    }
}

/// The schedules that the scenarios of all checks draw, each with the name of its promise. Nothing is run. With these,
/// a test can compare an exercise's runs with the limits of its contract.
pub fn schedules<W: World>(world: W, table: Vec<Check<W>>, options: Options) -> Vec<(&'static str, Schedule<W>)> {
    let tests = bind_table(world, table).tests;
    tests.iter().flat_map(|test| test.all_schedules(options).map(|schedule| (test.name, schedule))).collect()
}

type Schedule<W> = explore::Schedule<<W as World>::Setup, <W as World>::Entry>;

/// The promises of an exercise in its world.
struct BoundTable<W: World> {
    tests: Vec<Arc<PromiseTest<W>>>,
    /// The runs with triggered faults that some of them have.
    triggered: Vec<Arc<PromiseTest<TriggerWorld<W>>>>,
    checks: Vec<BoundPromise>,
}

fn bind_table<W: World>(world: W, promises: Vec<Check<W>>) -> BoundTable<W> {
    let mut unassigned = world.scenarios();
    let world = Arc::new(world);
    let invariants: Vec<_> = promises.iter().filter_map(Check::named_invariant).collect();
    let bind = |mut promise: Check<W>| {
        promise.own.extremes.extend(unassigned.extract_if(.., |scenario| scenario.promise == promise.name));
        let builders_and_searches =
            (std::mem::take(&mut promise.own.triggered), std::mem::take(&mut promise.own.searches));
        (Arc::new(PromiseTest::new(world.clone(), promise.into_definition())), builders_and_searches)
    };
    let (tests, builders_and_searches): (Vec<_>, Vec<_>) = by_promise(promises).into_iter().map(bind).unzip();
    assert!(unassigned.is_empty(), "a scenario names `{}`, which is no promise of its exercise", unassigned[0].promise);
    let mut triggered = Vec::new();
    let mut checks = Vec::new();
    for (test, (builders, searches)) in tests.iter().zip(builders_and_searches) {
        let triggered_runs = TriggeredRunsBuilder::build_all(
            builders,
            PromiseTests { usual: test, all: &tests, invariants: &invariants },
        );
        let (with_triggers, runs) = triggered_runs.map(|runs| (runs.triggered, runs.all)).unzip();
        triggered.extend(with_triggers);
        checks.push(BoundPromise::of(test.name, runs.unwrap_or_else(|| test.clone()), searches));
    }
    BoundTable { tests, triggered, checks }
}
