//! A deterministic simulator for distributed systems.
//!
//! The parts that a learner uses:
//!
//! - [`process`]: a node's code, which is handlers that change a state and ask for effects; [`replayed`]: for a state
//!   that is neither `Clone` nor `Hash`.
//! - [`testing`]: a cluster that a learner's unit test steps by hand.
//!
//! The world itself, from the bottom up:
//!
//! - [`choice`]: the only source of randomness; [`hashing`]: how it reaches the hash tables of the code under test.
//! - [`digest`]: hashes that tell values apart; `describe`: the learner's values as text.
//! - [`trace`]: what happened, event by event, for diagrams and for telling two runs apart.
//! - [`inspect`]: what nodes held meanwhile: state, disk, timers, prints; [`upkeep`]: which events only keep a given
//!   log going.
//! - [`fault`]: what can go wrong; [`swarm`] generates random faults; a [`trigger`] waits for a message.
//! - [`wait`]: the timers and silences of nodes, by which a scenario can time its faults.
//! - [`fault_log`]: what each fault of a run has done; [`merged_faults`]: those that differ only in their links.
//! - [`disk`]: what survives a crash; [`crash_point`]: where a crash is worth trying.
//! - [`host`]: the interface between the world and the processes in it; [`local`] and [`pair`] are on the side of the
//!   processes.
//! - [`remote`]: a host in which each node is an operating system process; [`codec`] is what can be passed to it.
//! - [`world`]: nodes and links, and a queue of what happens next; [`heartbeat`] shows that it still makes progress.
//!
//! A *player* is a person or a test that steers a run by hand. A *quiet* run will not be shown to anybody, so its
//! events get no text.
//!
//! Start at [`process::Process`] for a node, at [`world::World`] for a world, at [`choice::Seed`] for everything else.
//!
//! The glossary in `ARCHITECTURE.md` defines the terms that the crates share.

pub mod calls;
pub mod choice;
mod clock;
pub mod codec;
pub mod crash_point;
mod describe;
pub mod digest;
pub mod disk;
mod either;
mod engine;
mod event;
pub mod fault;
mod fault_effects;
pub mod fault_log;
mod figure;
pub mod hashing;
pub mod heartbeat;
pub mod host;
pub mod inspect;
#[doc(hidden)]
pub mod invariant;
pub mod local;
pub mod merged_faults;
pub mod narration;
mod network;
mod node_id;
pub mod pair;
mod past;
pub mod process;
mod queue;
pub mod remote;
pub mod replayed;
pub mod running;
mod slab;
pub mod swarm;
pub mod testing;
#[cfg(test)]
mod tests;
pub mod trace;
pub mod trail;
pub mod trigger;
pub mod upkeep;
pub mod wait;
pub mod world;

pub use choice::{Pick, Random, Seed};
pub use clock::WALL_START_US;
pub use codec::Codec;
pub use either::Either;
pub use engine::{Counts, Limits, Stop, describe_act};
pub use fault::{Fault, Span, When};
pub use host::Protocol;
pub use local::Local;
pub use node_id::NodeId;
pub use pair::Pair;
pub use past::Past;
pub use process::{Context, Disk, Process, Torn};
pub use remote::Remote;
pub use replayed::Replayed;
pub use report::picture;
pub use swarm::Swarm;
pub use trace::{EventId, Kind, Lane, Life, MessageId, Tone, Trace};
pub use world::{Happening, NodeSetup, Setup, What, World};
