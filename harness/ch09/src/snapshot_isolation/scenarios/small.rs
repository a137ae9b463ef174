//! Small stores for the model checker, which explores all their runs: a shard with the key `x`, a shard with `y`, and a
//! third node for the coordinators.
//!
//! The term *sweep* is defined in `snapshot_isolation/mod.rs`.

use harness::Either;
use search::{About, At, Bounds, SmallCluster};

use crate::snapshot_isolation::world::clients::{ClientRequest, X, Y, reader, writer};
use crate::snapshot_isolation::world::coordinators::Config;
use crate::snapshot_isolation::world::{Store, configs};

const MAX_STATES: usize = 200_000;
const COORDINATORS_INDEX: usize = 2;
/// The nodes that may crash, with a bit for each.
const SHARDS: u8 = 0b011;

/// Longer than the 500 ms for which a lock is protected, so a single retry lets it expire.
const RETRY_MS: u64 = 600;

/// Allows this many disruptions in a run. One of them (`max_faults`) may be a fault of this kind, and the others are
/// timeouts.
fn disruptions(count: u8, kind: About) -> Bounds {
    Bounds::of(kind, count, MAX_STATES).with_max_faults(1).with_crashing_nodes(SHARDS)
}

fn store(requests: &[ClientRequest], bounds: Bounds) -> SmallCluster<Store> {
    let requests =
        requests.iter().map(|request| (At::Node(COORDINATORS_INDEX), Either::First(request.clone()))).collect();
    let shows_calls = false;
    let configs = configs(Config { shards: 2, epoch: 0, again_ms: RETRY_MS, copies: false }, shows_calls);
    SmallCluster { roles: &["", "", "clients"], ..SmallCluster::new(configs, requests, bounds) }
}

/// A writer that commits long after the others have stopped waiting for it.
fn paused_writer(keys: &[usize]) -> ClientRequest {
    writer(keys).pausing_ms(2 * RETRY_MS)
}

/// One transaction writes both keys, and another reads them. Finds a reader that sees half a transaction.
pub fn write_and_read(about: About) -> SmallCluster<Store> {
    store(&[writer(&[X, Y]), reader(&[X, Y])], disruptions(2, about))
}

/// Two transactions write the same key. Finds a lost update.
pub fn two_writers() -> SmallCluster<Store> {
    store(&[writer(&[X]), writer(&[X]), reader(&[X])], disruptions(1, About::Partitions))
}

/// A shard crashes while it forgets. Finds a compaction that is not safe against a crash.
pub fn crash_in_a_sweep() -> SmallCluster<Store> {
    store(&[writer(&[X]), ClientRequest::Sweep, reader(&[X])], disruptions(1, About::Crashes))
}

/// A reader meets the second lock of a writer that commits too late. Finds a commit of a transaction that the reader
/// has aborted.
pub fn slow_writer() -> SmallCluster<Store> {
    store(&[paused_writer(&[X, Y]), reader(&[Y])], disruptions(3, About::Partitions))
}

/// The first lock arrives, or arrives again, after a reader has asked for the writer's status. Finds an abort that is
/// not recorded if there is no lock yet.
pub fn late_lock() -> SmallCluster<Store> {
    store(&[writer(&[X, Y]), reader(&[Y])], disruptions(3, About::Late))
}

/// The lock of a slow writer arrives again after a reader has aborted it. Finds an abort that leaves no record.
pub fn lock_after_abort() -> SmallCluster<Store> {
    store(&[paused_writer(&[X]), reader(&[X])], disruptions(4, About::Late))
}

/// As [`lock_after_abort`], and the shard may crash in between. Finds a record of an abort that is not durable.
pub fn lock_after_crash() -> SmallCluster<Store> {
    let small = store(&[paused_writer(&[X]), reader(&[X])], disruptions(4, About::Anything));
    SmallCluster { bounds: small.bounds.with_max_faults(2), ..small }
}

/// A transaction dies while its lock is in flight, and is forgotten. Then the lock arrives again. Finds a lock that is
/// granted to a forgotten transaction.
pub fn lock_after_sweep() -> SmallCluster<Store> {
    let dying = writer(&[X]).dying_with_its_locks();
    store(&[dying, ClientRequest::Sweep, reader(&[X])], disruptions(2, About::Late))
}
