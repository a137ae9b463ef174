//! Exercises as version 0.2.0 writes them: a list of promises with one generator each, instead of a table.

use explore::Plan;

use crate::exercise::table::{self, Check, Rule};
use crate::exercise::{Draw, Exercise, World};
use crate::processes::{Clients, History, Nodes, Playground, Workload};
use crate::promise::numbering::Depth;

/// A promise with one generator for all its runs. In a [`table`], each kind of run has a name.
pub struct Promise<W: World> {
    /// A sentence as an identifier, the same in tests, reports, lessons and mutants.
    pub name: &'static str,
    /// How many schedules are needed for a verdict.
    pub schedules: u64,
    /// The evidence that the runs must give, or there is no verdict.
    pub needs: &'static [&'static str],
    /// Generates a schedule that tests the promise.
    pub draw: fn(&mut Draw) -> Plan<W::Setup, W::Entry>,
    /// Judges what was seen. May count evidence of its own.
    pub judge: Rule<W::Seen>,
}

impl<W: World> From<Promise<W>> for Check<W> {
    fn from(Promise { name, schedules, needs, draw, judge }: Promise<W>) -> Self {
        let promise = table::promise(name, judge, needs).numbered(schedules);
        promise.scenario("own", Depth::Whole, (0..).into(), Box::new(draw))
    }
}

#[doc(hidden)]
impl Exercise {
    /// As [`from_node_table`](Exercise::from_node_table), for promises with one generator each.
    pub fn of_nodes<X: Workload>(
        chapter: &'static str,
        id: &'static str,
        nodes: Nodes<X>,
        promises: Vec<Promise<Clients<X>>>,
        playground: Playground<X>,
    ) -> Self {
        Exercise::from_node_table(chapter, id, nodes, promises.into_iter().map(Check::from).collect(), playground)
    }

    /// As [`from_table`](Exercise::from_table), for promises with one generator each.
    pub fn in_world<W: World>(chapter: &'static str, id: &'static str, world: W, promises: Vec<Promise<W>>) -> Self {
        Exercise::from_table(chapter, id, world, promises.into_iter().map(Check::from).collect())
    }
}

/// These promises with the same judges as in `check`. The judges must not rely on anything that a player could take
/// away.
///
/// # Panics
///
/// If one of the promises is not among `all`.
pub fn as_in_check<X: Workload>(all: &[Promise<Clients<X>>], names: &[&str]) -> Vec<(&'static str, Rule<History<X>>)> {
    let promise =
        |name: &&str| all.iter().find(|promise| promise.name == *name).expect("it is named as its promise is");
    names.iter().map(promise).map(|promise| (promise.name, promise.judge)).collect()
}
