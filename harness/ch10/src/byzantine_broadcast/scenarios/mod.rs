//! The scenarios of Byzantine reliable broadcast. Each draws a schedule: requests, the messages of the liars, and
//! faults of the network.
//!
//! - `short`: small runs, whose failures are easy to read.
//! - `mixed`: fully random runs.
//! - `thresholds`, `attacks`, `decoys`, `loads`: runs that each aim at one kind of mistake.
//! - `ordinary`: the requests for the scenarios that all exercises share.
//! - `searches`: small clusters, of which all runs are explored.
//! - `figure`: the lesson's chart.
//! - `building_blocks`, `lies`, `variations`: the parts that schedules are made of.

pub mod attacks;
mod building_blocks;
pub mod decoys;
pub mod figure;
mod lies;
pub mod loads;
pub mod mixed;
pub mod ordinary;
pub mod searches;
pub mod short;
pub mod thresholds;
pub mod variations;

pub use building_blocks::{Origin, allowed};
