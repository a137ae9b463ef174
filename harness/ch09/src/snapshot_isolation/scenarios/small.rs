//! Small stores, of which all runs are explored: two shards, and the coordinators as a third node.

use harness::Either;
use search::{About, At, Bounds, SmallCluster};

use crate::snapshot_isolation::world::clients::{ClientRequest, Fate};
use crate::snapshot_isolation::world::coordinators::Config;
use crate::snapshot_isolation::world::{Store, configs};

/// `x` is on the first shard, and `y` on the second.
const BOTH: &[usize] = &[0, 1];

/// Each retry advances the time by enough to make a lock old.
const AGAIN_MS: u64 = 600;

fn store(requests: &[ClientRequest], about: About, troubles: u8) -> SmallCluster<Store> {
    let requests = requests.iter().map(|asked| (At::Node(2), Either::First(asked.clone()))).collect();
    let bounds = Bounds { times: 1, mortal: 0b011, ..Bounds::of(about, troubles, 200_000) };
    let configs = configs(Config { shards: 2, epoch: 0, again_ms: AGAIN_MS, copies: false }, false);
    SmallCluster { roles: &["", "", "clients"], ..SmallCluster::new(configs, requests, bounds) }
}

fn write(keys: &[usize]) -> ClientRequest {
    ClientRequest::transaction(&[], keys, Fate::Lives)
}

fn read(keys: &[usize]) -> ClientRequest {
    ClientRequest::transaction(keys, &[], Fate::Lives)
}

/// A writer that commits long after the others have stopped waiting for it.
fn sleeper(keys: &[usize]) -> ClientRequest {
    ClientRequest::transaction(&[], keys, Fate::Sleeps(2 * AGAIN_MS))
}

/// One transaction writes both keys, and another reads them.
pub fn write_and_read(about: About) -> SmallCluster<Store> {
    store(&[write(BOTH), read(BOTH)], about, 2)
}

/// Two transactions write the same key.
pub fn two_writers() -> SmallCluster<Store> {
    store(&[write(&[0]), write(&[0]), read(&[0])], About::Partitions, 1)
}

/// A shard crashes while it forgets.
pub fn crash_in_a_sweep() -> SmallCluster<Store> {
    store(&[write(&[0]), ClientRequest::Sweep, read(&[0])], About::Crashes, 1)
}

/// A reader meets the second lock of a writer that commits too late.
pub fn slow_writer() -> SmallCluster<Store> {
    store(&[sleeper(BOTH), read(&[1])], About::Partitions, 3)
}

/// The first lock arrives, or arrives again, after a reader has asked for the writer's status.
pub fn late_lock() -> SmallCluster<Store> {
    store(&[write(BOTH), read(&[1])], About::Late, 3)
}

/// The lock of a slow writer arrives again after a reader has aborted it.
pub fn lock_after_abort() -> SmallCluster<Store> {
    store(&[sleeper(&[0]), read(&[0])], About::Late, 4)
}

/// As [`lock_after_abort`], and the shard may crash in between.
pub fn lock_after_crash() -> SmallCluster<Store> {
    let small = store(&[sleeper(&[0]), read(&[0])], About::Anything, 4);
    SmallCluster { bounds: Bounds { times: 2, ..small.bounds }, ..small }
}

/// A transaction dies while its lock is in flight, and is forgotten. Then the lock arrives again.
pub fn lock_after_sweep() -> SmallCluster<Store> {
    let dying = ClientRequest::transaction(&[], &[0], Fate::Dies(2));
    store(&[dying, ClientRequest::Sweep, read(&[0])], About::Late, 2)
}
