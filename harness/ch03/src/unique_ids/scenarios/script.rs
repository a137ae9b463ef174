//! The builder with which this exercise's scenarios write their schedules.
//!
//! A [`ScheduleBuilder`] has a current time, which `wait` advances, and a main node (`script.node`), which gets most requests
//! and faults. It trims whatever would exceed a limit of the contract, so a scenario does not have to count.

use harness::{NodeId, processes};

use super::super::contract::{Generate, MAX_COUNT};
use super::super::world::Generating;

pub type Schedule = processes::Schedule<Generating>;
pub type ScheduleBuilder<'a> = processes::ScheduleBuilder<'a, Generating>;

/// The request for one id. `script.finish(ONE_ID)` makes it at every node, to reveal any damage from the last fault.
pub const ONE_ID: Generate = Generate { count: 1 };

/// A jump of a wall clock that the script trims to the largest one that the contract allows.
pub const MAX_JUMP_MS: i64 = i64::MAX;

/// The shortest time for which [`ScheduleBuilder::crash_and_restart`] keeps a node down.
pub const MIN_DOWN_MS: u64 = 1;

/// The steps that this exercise adds to the shared [`ScheduleBuilder`].
pub trait ScriptExt {
    /// Asks a node for this many ids now, or for as many as it has left, in as few requests as possible.
    fn request_ids(&mut self, node: NodeId, ids: u64);

    /// Asks each of these nodes for this many ids now.
    fn request_ids_from_each(&mut self, nodes: &[NodeId], ids: u64) {
        nodes.iter().for_each(|node| self.request_ids(*node, ids));
    }

    /// The node crashes and restarts a millisecond later. Its wall clock does not jump.
    fn restart_quickly(&mut self, node: NodeId);
}

impl ScriptExt for ScheduleBuilder<'_> {
    fn request_ids(&mut self, node: NodeId, ids: u64) {
        let mut remaining = ids.min(self.load_left(node));
        while remaining > 0 && self.ask(node, Generate { count: remaining.min(MAX_COUNT) }) {
            remaining = remaining.saturating_sub(MAX_COUNT);
        }
    }

    fn restart_quickly(&mut self, node: NodeId) {
        let jump_ms = 0;
        self.crash_and_restart(&[node], MIN_DOWN_MS, jump_ms);
    }
}
