//! Exercises whose nodes run in the simulated world of [`sim`].
//!
//! - `fact`: what can be seen of a node ([`Fact`]), and what must hold for it ([`Monitor`]).
//! - `schedule`: the set-up of a run ([`Run`]), and its requests and faults ([`Entry`]).
//! - `workload`: an exercise's clients ([`Workload`]), and the record of a run ([`History`]).
//! - `history`: the methods with which rules read that record.
//! - `data`: the digest of a schedule.
//! - `schedule_builder`: builds a schedule within the [`Limits`] of a contract ([`ScheduleBuilder`]).
//! - [`variety`]: networks and wall clocks that every random schedule should draw, and other orders of values.
//! - [`extremes`]: faults that are repeated, as long as allowed, or of any length.
//! - [`ordinary`]: a steady stream of requests, two keys, an old request, and a last survivor.
//! - [`triggered`]: faults that wait for a message, and runs that go on until the nodes must have recovered.
//! - `lowering`: the numbers of a schedule that shrinking may lower.
//! - `steps`: the faults of a run as a story lists them.
//! - `contradiction`: the earlier fact that a violation contradicts.
//! - `aimed`: entries whose target, such as the leader, is chosen during the run ([`Aimed`]).
//! - `clients`: plays a schedule ([`Clients`]). Most exercises need no other world.
//! - `cluster`: what all worlds of nodes have in common ([`Cluster`]), for exercises that need their own world.
//! - `playground`: what a player may do to such nodes, and what is judged then ([`Playground`]); `steered`: plays the
//!   moves; `move_recorder`: records a run with moves, for plays and for tests.
//! - `playable`: the same without the types of a protocol; `play_bounds`: the numbers of a contract beyond which a play
//!   is not judged; `deadline`: the promises that something happens in time after the last move.
//! - `printed`: a run as the statements of a test; `source`: a value as Rust.
//! - `scripted`: makes and judges the calls of a [short run](tell::short_run).
//! - [`answer_kinds`]: which kind of answer a request asks for, in every run.
//! - [`linearizable`]: nodes that look to their clients like one object.
//! - [`evidence`]: what may have happened in a world.
//! - [`costs`]: measures what a design costs in messages, syncs and time.
//! - [`real`]: what a cluster of real processes needs to know of an exercise.
//!
//! # Lost disks
//!
//! No shared scenario loses a disk. An exercise whose contract allows that asks for it in these places:
//!
//! - In a scenario: `lose_disk_for`, or `RandomFault::DiskLoss`. In the middle of a handler:
//!   `keeping(Keep::DiskLost).crash_when(…)`.
//! - In a search: `About::LostDisks`, or `About::LostDisksAndAnything` to add crashes and late messages. Only
//!   `exhaustive` has the fault.
//! - In a rule: `history.disk_losses()`. A monitor sees only `Fact::Crashed`.
//! - In a check: the evidence `DISK_LOST`.
//! - In the playground: `Allow::DiskLoss`, which gives the move `lose_disk`.
//!
//! The node restarts with an empty disk, on which `is_replaced()` is true until it calls `mark_recovered()`. The loss
//! is a kind of crash, so a node that is down already keeps its disk.
//!
//! # What shrinking may lower
//!
//! - Repeated requests and faults, if `Workload::SHRINKING` has `fewer_repetitions`.
//! - A count within a request, if `Workload::count` names it.
//! - Ids and values, if `Workload::values` names them.
//! - The parts of a request, if `Workload::shorten` removes them.
//! - Idle time and the lengths of faults, if the promise is `.invariant()`.
//! - The time at which all faults are over, if it has `shorter_faults`.
//! - The number of nodes, if the promise is `.invariant()` or `.holds_with_fewer_nodes()`, and its `fewer_nodes`
//!   has the smaller number.
//!
//! An exercise with a world of its own implements `World::lowered`. `prove` reports any story whose schedule also fails
//! correct code.

mod aimed;
pub mod answer_kinds;
mod clients;
mod cluster;
mod contradiction;
pub mod costs;
mod data;
pub mod deadline;
pub mod evidence;
pub mod extremes;
mod fact;
mod history;
pub mod linearizable;
mod lowering;
mod move_recorder;
pub mod ordinary;
mod outages;
pub mod play_bounds;
pub mod playable;
mod playground;
pub mod printed;
pub mod real;
mod schedule;
mod schedule_builder;
mod scripted;
mod shrinking;
pub mod source;
mod steered;
pub mod steps;
pub mod triggered;
pub mod variety;
mod workload;
mod workload_defaults;

pub use aimed::{Act, Aimed, Loss, Who};
pub use clients::Clients;
pub use cluster::play;
pub use cluster::{Cluster, Nodes, remote, serve, violation_of_stop};
pub use contradiction::contradicted_event;
pub use explore::data::Data;
pub use fact::{Fact, Monitor, Seen, TimedFact};
pub use history::Tally;
pub use move_recorder::{MoveRecorder, request_entry};
pub use playground::verdict_of;
pub use playground::{Allow, DynPlayground, Menu, NO_PAUSES, Playground, no_verdict};
pub use schedule::NEVER_MS;
pub use schedule::{Entry, Run};
pub use schedule_builder::{Limited, Limits, ScheduleBuilder, WALL_START_MS};
pub use scripted::Scripted;
pub use shrinking::Shrinking;
pub use steered::Steerable;
pub use tell::short_run::Stages;
pub use workload::{History, Rest, Scenarios, Schedule, Sends, Step, Workload};
