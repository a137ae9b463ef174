//! The scenarios of shard migration. Each draws a schedule: clients read and write, shards move, and things fail.
//!
//! - `fault_free`, `faults`: the runs without faults and with them.
//! - `ordinary`: the requests for the scenarios that all exercises share.
//! - `searches`: small clusters, of which all runs are explored.
//! - `building_blocks`, `traffic`, `moves`: the parts that schedules are made of.

mod building_blocks;
pub mod fault_free;
pub mod faults;
mod moves;
pub mod ordinary;
pub mod searches;
#[cfg(test)]
mod tests;
mod traffic;

pub use building_blocks::allowed;
pub use moves::Pace;
