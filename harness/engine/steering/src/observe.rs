//! How a test lets time pass, and looks at the nodes.

use std::any::{Any, type_name};

use explore::{Outcome, Violation};
use sim::{NodeId, World};
use worlds::processes::{Fact, Workload};

use super::cluster::Sim;
use super::execution::{self, Judged, Nodes, state_of, states};
use super::ids::{MessageId, message};

/// How long a test waits for a condition, in milliseconds of virtual time.
const MAX_WAIT_MS: u64 = 10_000;

/// Each of these ends the test with a story if a node panics, an [invariant](Sim::always) is violated, or events don't
/// stop.
impl<X: Workload, N: Any + Clone> Sim<X, N> {
    /// Lets this much time pass.
    #[track_caller]
    pub fn run_for_ms(&mut self, ms: u64) {
        self.run_until_us(self.script.until_us + ms * 1_000);
    }

    /// Lets time pass until this many microseconds after the start, unless it is later already.
    #[track_caller]
    pub fn run_until_us(&mut self, until_us: u64) {
        self.execute(|execution, script| execution.run_until(until_us, &script.invariants, |_| false));
    }

    /// Lets time pass until the condition holds for the nodes that are up.
    ///
    /// # Panics
    ///
    /// With a story, if it does not hold within ten seconds. So this asserts progress.
    #[track_caller]
    pub fn run_until(&mut self, mut holds: impl FnMut(&Nodes<N>) -> bool) {
        self.wait_for("the condition holds", |world| holds(&states(world)).then_some(()));
    }

    /// Lets time pass until the condition holds for some node that is up, and returns that node.
    ///
    /// # Panics
    ///
    /// As [`run_until`](Sim::run_until) does.
    #[track_caller]
    pub fn run_until_some(&mut self, mut holds: impl FnMut(&N) -> bool) -> NodeId {
        let find = |world: &World<X>| states(world).into_iter().find(|(_, state)| holds(state)).map(|(node, _)| node);
        self.wait_for("the condition holds for some node", find)
    }

    /// Lets time pass until such a message is in flight, and returns it. `M` is the type of your nodes' messages. A
    /// message that is held does not count.
    ///
    /// # Panics
    ///
    /// As [`run_until`](Sim::run_until) does. Also if the exercise wraps your messages in its own: then name a
    /// [`message`] by its number.
    #[track_caller]
    pub fn run_until_in_flight<M: Any>(&mut self, mut is_it: impl FnMut(&M) -> bool) -> MessageId {
        let find = |world: &World<X>| {
            world.in_flight().into_iter().find_map(|(from, to, nth, value)| match value.downcast_ref() {
                Some(value) => is_it(value).then_some(Some(message(from, to, nth))),
                None => Some(None),
            })
        };
        let Some(found) = self.wait_for("such a message is in flight", find) else {
            panic!(
                "the messages of this run are no `{}`. Name one by its number: `message(n(1), n(2), 3)`",
                type_name::<M>()
            )
        };
        found
    }

    #[track_caller]
    fn wait_for<T>(&mut self, what: &str, mut find: impl FnMut(&World<X>) -> Option<T>) -> T {
        let from_us = self.script.until_us;
        let until_us = from_us + MAX_WAIT_MS * 1_000;
        match self.execute(|execution, script| execution.wait(until_us, &script.invariants, &mut find)) {
            Some(found) => found,
            None => self.fail_waiting(what, from_us, &mut |world| find(world).is_some()),
        }
    }

    /// Ends a test that has waited in vain since this time. A broken promise is the likely cause, so it is told first.
    #[track_caller]
    fn fail_waiting(&self, what: &str, from_us: u64, holds: &mut dyn FnMut(&World<X>) -> bool) -> ! {
        let whole = execution::judge(&self.exercise, &self.script, true);
        if whole.trial.outcome != Outcome::Kept {
            self.fail(true, whole.panic);
        }
        let Judged { mut trial, steps, .. } = if self.shrinks {
            execution::judge(&self.exercise, &self.shrunk_wait(from_us, holds), false)
        } else {
            whole
        };
        let happened = format!("the test has waited in vain from {} ms on", from_us / 1_000);
        let violation = Violation::new(happened, format!("{what} within {MAX_WAIT_MS} ms"), "that never happens");
        let event =
            trial.trace.insert_missed_deadline(self.script.until_us, sim::Lane::WORLD, "the test stops waiting");
        trial.outcome = Outcome::Broken(violation.at(event));
        panic!("{}", self.story("what_the_test_waits_for_happens", trial, steps))
    }

    /// All nodes of the cluster, up or not.
    pub fn node_ids(&self) -> Vec<NodeId> {
        (0..self.script.schedule.setup.nodes).map(NodeId::new).collect()
    }

    /// Whether the node is running or paused.
    #[track_caller]
    pub fn is_up(&mut self, node: NodeId) -> bool {
        self.assert_exists(node);
        self.execute(|execution, _| execution.world.is_up(node))
    }

    /// A copy of the node's state.
    ///
    /// # Panics
    ///
    /// If the node is down, or is of another kind.
    #[track_caller]
    pub fn node(&mut self, node: NodeId) -> N {
        self.node_as(node)
    }

    /// As [`node`](Sim::node), in an exercise with several kinds of node: `sim.node_as::<Client>(n(2))`.
    ///
    /// # Panics
    ///
    /// If the node is down, or is no `T`.
    #[track_caller]
    pub fn node_as<T: Any + Clone>(&mut self, node: NodeId) -> T {
        assert!(self.is_up(node), "{node} is down, so it has no state");
        let Some(state) = self.execute(|execution, _| state_of(&execution.world, node)) else {
            panic!("{node} is no `{}`", type_name::<T>())
        };
        state
    }

    /// The node's outputs so far, in order, across all its restarts.
    #[track_caller]
    pub fn outputs(&mut self, node: NodeId) -> Vec<X::Output>
    where
        X::Output: Clone,
    {
        self.assert_exists(node);
        self.execute(|execution, _| {
            let facts = execution.recorder.history().facts.iter().filter(|observed| observed.node == node);
            facts
                .filter_map(
                    |observed| if let Fact::Output(output) = &observed.fact { Some(output.clone()) } else { None },
                )
                .collect()
        })
    }
}
