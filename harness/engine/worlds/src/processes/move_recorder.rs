//! Records a run in which somebody makes moves: a player, or a test with faults.
//!
//! *Implied* entries are those that the exercise adds to a schedule by itself.

use std::ops::Range;

use report::play::Act;
use sim::{EventId, NodeId, World};

use super::clients::Recorder;
use super::playground::{Allow, DynPlayground};
use super::schedule::Entry;
use super::workload::{History, Schedule, Workload};

/// The entry of a request that a move makes at this time.
pub fn request_entry<A>(node: NodeId, ask: A, at_us: u64) -> Entry<A> {
    // [Implied](Workload::with_implied_entries) entries are timed in milliseconds, and must not lie in the past.
    Entry::Ask { node, ask, at_ms: at_us / 1_000 + 1 }
}

/// A [`Recorder`] that also takes moves.
pub struct MoveRecorder<X: Workload> {
    recorder: Recorder<X>,
    /// The schedule with an entry for each request among the moves, and with its implied entries.
    full_schedule: Schedule<X>,
    /// The entries of the requests that are still to be made.
    requests: Range<usize>,
    has_implied_entries: bool,
    max_delay_us: u64,
}

impl<X: Workload> MoveRecorder<X> {
    /// Injects what is planned into the world. `requests` has the [entry](request_entry) of each request that the moves
    /// will make, in their order.
    pub fn begin(
        playground: &DynPlayground<X>,
        planned: &Schedule<X>,
        requests: impl IntoIterator<Item = Entry<X::Ask>>,
        world: &mut World<X>,
    ) -> Self {
        let mut schedule = planned.clone();
        schedule.entries.extend(requests);
        let requests = planned.entries.len()..schedule.entries.len();
        let full_schedule = X::with_implied_entries(&schedule).into_owned();
        MoveRecorder {
            recorder: Recorder::begin(&full_schedule, requests.clone(), world),
            has_implied_entries: full_schedule.entries.len() > schedule.entries.len(),
            full_schedule,
            requests,
            // The limit on delays is the same at all nodes, so the first stands for all.
            max_delay_us: Allow::most_delay_us((playground.allows)(planned, NodeId::new(0))),
        }
    }

    /// Runs to that time, or until `is_done` says so after a handler or a crash.
    pub fn run_until(&mut self, until_us: u64, world: &mut World<X>, is_done: impl FnMut(&World<X>) -> bool) {
        self.recorder.run_until(&self.full_schedule, until_us, false, world, is_done);
    }

    /// Makes a move that is no request. The error says why it has no effect.
    pub fn act(&self, act: &Act, world: &mut World<X>) -> Result<(), String> {
        world.act(act, self.max_delay_us)
    }

    /// Makes the next of the requests. The error says why it has no effect.
    pub fn make_next_request(&mut self, world: &mut World<X>) -> Result<(), String> {
        let entry = self.requests.next().expect("each request has an entry");
        self.recorder.request(entry, &self.full_schedule, self.has_implied_entries, world)
    }

    /// Hands an input to a node, past the exercise's clients. The error says why it has no effect.
    pub fn input(&mut self, node: NodeId, input: X::Input, world: &mut World<X>) -> Result<(), String> {
        if !world.is_up(node) {
            return Err(format!("{node} is down"));
        }
        self.recorder.input(node, input, EventId(world.events()), world);
        Ok(())
    }

    /// The history so far.
    pub fn history(&self) -> &History<X> {
        self.recorder.history()
    }

    /// The history, as the rules of a play expect it: deadlines count only from the last move and fault on.
    pub fn finish(self, last_move_us: Option<u64>, world: &World<X>) -> History<X> {
        let mut history = self.recorder.finish(world);
        let stable_from_ms = self.full_schedule.setup.heal_ms.max(last_move_us.map_or(0, |at_us| at_us / 1_000 + 1));
        history.run.end_ms = world.now_ms();
        history.is_steered = last_move_us.is_some();
        // Deadlines count from `heal_ms`. While a fault is still active, none may have begun to run.
        history.run.heal_ms = if world.is_healthy() { stable_from_ms } else { stable_from_ms.max(world.now_ms()) };
        history
    }
}
