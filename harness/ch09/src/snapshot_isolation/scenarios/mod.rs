//! The scenarios of `snapshot_isolation`. A scenario generates schedules: lists of transactions and faults, each with
//! its time.
//!
//! - `turns`: transactions that take turns, or that all want the same keys at once.
//! - `mixed`: random transactions and random faults.
//! - `late`: late duplicates of requests, and garbage collection.
//! - `ordinary`: everyday load. `small`: the stores that are searched exhaustively.
//! - `builder`: the type that schedules are written with.

mod builder;
pub mod late;
pub mod mixed;
pub mod ordinary;
pub mod small;
pub mod turns;

use harness::processes::Schedule;
use harness::processes::extremes::Allowed;

use super::world::Store;
use super::world::values::ANY_ORDER_EPOCH;

pub use builder::without_sweeps;

/// The limits for the generators that all exercises share, which repeat, lengthen or add faults. Only shards are hit,
/// and not the last node, on which the coordinators run.
pub fn allowed() -> Allowed<Store> {
    /// The contract has no limit for a run. Coordinators retry all the time, so a longer run would be slow.
    const MAX_RUN_MS: u64 = 5_000;
    Allowed { pause_ms: 0, victims: |run| run.nodes - 1, ..Allowed::within(MAX_RUN_MS) }
}

/// The schedule with values of which a later one may be the smaller string. Finds shards that take the greatest value
/// for the newest.
pub fn with_values_in_any_order(mut schedule: Schedule<Store>) -> Schedule<Store> {
    let (epoch, _) = &mut schedule.setup.extra;
    *epoch = ANY_ORDER_EPOCH;
    schedule
}
