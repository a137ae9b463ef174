//! A run that a test steers.

use std::ops::{Deref, DerefMut};

use harness::simulation::Sim;
use sim::NodeId;

use crate::system::{Handle, Own};
use crate::value::{Request, Simulated, Value};
use crate::{table, verdict};

/// A run that a test steers, with verbs such as `crash`, `partition`, `run_for_ms` and `assert_promises`. The lesson
/// "Testing with faults" teaches them.
///
/// Most verbs are listed below under "Methods from Deref". The course's exercises share them, so read "the simulation"
/// where they say "the contract". These differ in a script:
///
/// - `fire_timer` needs [`with_early_timers`](Script::with_early_timers).
/// - `lose_disk` is refused, because a simulation has no lost disks.
/// - `ask` is for the clients of an exercise. Use [`request`](Script::request).
/// - The faults that `at_ms` and `soon` plan, such as wrong clocks, happen even if the simulation does not allow them.
pub struct Script<N: Simulated> {
    system: Handle,
    sim: Sim<Own, N>,
    requests: Vec<Request>,
}

impl<N: Simulated> Script<N> {
    pub(crate) fn new(system: Handle) -> Self {
        let sim =
            Sim::new(table::exercise(&verdict::package(), &system, None), system.size()).with_seed(system.effort.seed);
        Script { system, sim, requests: Vec::new() }
    }

    /// This request reaches the node now, once. If the simulation's clients retry, a request that equals an earlier one
    /// is a retry of it.
    #[track_caller]
    pub fn request(&mut self, node: NodeId, request: N::Input) {
        let value = Value::of(request);
        let earlier = self.requests.iter().find(|earlier| self.system.retry_ms.is_some() && earlier.value == value);
        let request = earlier.cloned().unwrap_or(Request { number: self.requests.len() as u64 + 1, kind: None, value });
        self.requests.push(request.clone());
        self.sim.request(node, request);
    }

    /// The node's outputs so far, in order, across all its restarts.
    #[track_caller]
    pub fn outputs(&mut self, node: NodeId) -> Vec<N::Output> {
        self.sim.outputs(node).iter().map(|output| output.value.data()).cloned().collect()
    }

    /// Allows `fire_timer`, which moves a node's clocks ahead to its next timer. That fault suits a protocol whose safety
    /// does not depend on time, such as Paxos. It can break a correct lease, so a simulation does not have it otherwise.
    #[must_use]
    pub fn with_early_timers(self) -> Self {
        self.system.faults.early_timers.set(true);
        self
    }

    /// Another seed. It decides the latency of each message, and all random numbers.
    #[must_use]
    pub fn with_seed(self, seed: u64) -> Self {
        Script { sim: self.sim.with_seed(seed), ..self }
    }

    /// How long a message takes at least and at most. The default is 1 to 10 ms.
    #[must_use]
    pub fn with_latency_us(self, min_us: u64, max_us: u64) -> Self {
        Script { sim: self.sim.with_latency_us(min_us, max_us), ..self }
    }

    /// Every message on this link takes longer, as if the nodes were far apart.
    #[must_use]
    #[track_caller]
    pub fn with_extra_latency_us(self, from: NodeId, to: NodeId, extra_us: u64) -> Self {
        Script { sim: self.sim.with_extra_latency_us(from, to, extra_us), ..self }
    }

    /// Runs `test` with each seed from 1 to `seeds`, each time in a fresh copy of this script, and then asserts the
    /// promises. Moves are [optional](Script::with_optional_moves) here.
    ///
    /// # Panics
    ///
    /// At the first failure, with a story that has only the faults that it needs.
    #[track_caller]
    pub fn check_seeds(self, seeds: u64, mut test: impl FnMut(&mut Self)) {
        let mut copy = Script::new(self.system);
        self.sim.check_seeds(seeds, |sim| {
            copy.requests.clone_from(&self.requests);
            // The run is only lent, and a script has to own one.
            std::mem::swap(&mut copy.sim, sim);
            test(&mut copy);
            std::mem::swap(&mut copy.sim, sim);
        });
    }

    /// A move that has no effect, such as holding a message that has arrived, is skipped with a note. Without this it
    /// fails the test.
    #[must_use]
    pub fn with_optional_moves(self) -> Self {
        Script { sim: self.sim.with_optional_moves(), ..self }
    }

    /// The story of a failure shows every event.
    #[must_use]
    pub fn with_whole_story(self) -> Self {
        Script { sim: self.sim.with_whole_story(), ..self }
    }
}

impl<N: Simulated> Deref for Script<N> {
    type Target = Sim<Own, N>;

    fn deref(&self) -> &Self::Target {
        &self.sim
    }
}

impl<N: Simulated> DerefMut for Script<N> {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.sim
    }
}
