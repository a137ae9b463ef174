//! The scenarios that test the synchronization of a key-value table. A scenario generates the schedule of one test run.
//!
//! - `convergence`, `crashes`, `traffic`: the scenarios, by the promise that they test. Each returns a [`Shape`].
//! - `shape`: the parameters of a run. `builder` draws a schedule with these parameters.
//! - `twins`: different entries that a careless hash takes for the same.
//! - `ordinary`: the requests for a steady load. `small`: small clusters whose runs are all explored.

mod builder;
pub mod convergence;
pub mod crashes;
pub mod ordinary;
mod shape;
pub mod small;
pub mod traffic;
mod twins;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes;
use sim::Random;

use super::contract::{AGREED_MS, Entry};
use super::world::{Ask, Backups, Syncing};
use crate::luck::Race;
use shape::Shape;

type Schedule = processes::Schedule<Syncing>;

/// The scenario whose runs have this shape. The shape is told the index of its run.
pub fn of(shape: fn(u64, &mut Random) -> Shape) -> impl Fn(&mut Draw) -> Schedule {
    move |Draw { index, random }| shape(*index, random).schedule(random)
}

/// As [`of`], for the stages before replicas crash.
pub fn without_crashes(shape: fn(u64, &mut Random) -> Shape) -> impl Fn(&mut Draw) -> Schedule {
    move |Draw { index, random }| shape(*index, random).without_crashes().schedule(random)
}

/// Four replicas each write a key of their own at once. Finds replicas that agree in time only with luck.
pub fn race() -> Schedule {
    let write = |node: NodeId| Ask::Write(node.index() as u64, Entry { version: 1, value: Some(1) });
    Race { nodes: 4, agreed_ms: AGREED_MS, read: Some(Ask::Read) }.schedule(Backups::default(), write)
}
