//! One moment for each reader.
//!
//! Contract: `harness/ch09/src/snapshot_isolation/contract.rs`. Lesson: `cargo xtask lesson snapshot_isolation`.

use ch09::snapshot_isolation::{Lock, SnapshotIsolation, Status, Time};
use harness::Disk;
use serde::{Deserialize, Serialize};

// You will probably need this too.
#[allow(unused_imports)]
use ch09::snapshot_isolation::LOCK_MS;

/// The in-memory state of a shard.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Node {
    // Stage 1: for each key its versions, and the value that waits for its commit.
}

impl SnapshotIsolation for Node {
    fn boot(disk: &mut Disk<'_>) -> Self {
        let _ = disk;
        todo!("stage 1: start with nothing; stage 5: restart from the disk")
    }

    fn read(&self, key: &str, at: Time) -> Result<String, Lock> {
        let _ = (key, at);
        todo!("stage 1: the latest version up to that time")
    }

    fn lock(&mut self, key: &str, value: String, lock: Lock, disk: &mut Disk<'_>) -> bool {
        let _ = (key, value, lock, &disk);
        todo!("stage 1: set the value aside, and return true")
    }

    fn commit(&mut self, key: &str, start: Time, at: Time, disk: &mut Disk<'_>) -> bool {
        let _ = (key, start, at, &disk);
        todo!("stage 1: turn the value that was set aside into a version")
    }

    fn abort(&mut self, key: &str, start: Time, disk: &mut Disk<'_>) {
        let _ = (key, start, &disk);
        todo!("stage 3: release this transaction's lock, and remember the abort")
    }

    fn status(&mut self, key: &str, start: Time, now: Time, disk: &mut Disk<'_>) -> Status {
        let _ = (key, start, now, &disk);
        todo!("stage 2: say whether this transaction is committed, and when")
    }

    fn forget(&mut self, before: Time, disk: &mut Disk<'_>) {
        let _ = (before, &disk);
        todo!("stage 6: drop the versions and aborts that nobody needs")
    }
}
