//! One moment for each reader.
//!
//! Contract: `harness/ch09/src/snapshot_isolation/contract.rs`. Lesson: `cargo xtask lesson snapshot_isolation`.

// learner: begin
use std::collections::{BTreeMap, BTreeSet};

// learner: end
use ch09::snapshot_isolation::{Lock, SnapshotIsolation, Status, Time};
// learner: begin
use ch09::snapshot_isolation::LOCK_MS;
// learner: end
use harness::Disk;
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need this too.
// learner: | #[allow(unused_imports)]
// learner: | use ch09::snapshot_isolation::LOCK_MS;

/// The state of one key.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
struct Row {
    /// The versions by commit time: the transaction that wrote each, and its value.
    versions: BTreeMap<Time, (Time, String)>,
    /// The transaction that is about to write, and its value.
    lock: Option<(Lock, String)>,
    /// The aborted transactions, which never get the lock.
    aborted: BTreeSet<Time>,
}
// learner: end

/// The in-memory state of a shard.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Node {
    // learner: begin
    // learner: | // Stage 1: for each key its versions, and the value that waits for its commit.
    rows: BTreeMap<String, Row>,
    /// All transactions that began before this time have ended.
    forgotten: Time,
    // learner: end
}
// learner: begin

impl Node {
    fn save(&self, disk: &mut Disk<'_>) {
        disk.write("shard", self);
        disk.sync();
    }
}
// learner: end

impl SnapshotIsolation for Node {
    fn boot(disk: &mut Disk<'_>) -> Self {
        // learner: begin
        // learner: | let _ = disk;
        // learner: | todo!("stage 1: start with nothing; stage 5: restart from the disk")
        disk.read("shard").unwrap_or_default()
        // learner: end
    }

    fn read(&self, key: &str, at: Time) -> Result<String, Lock> {
        // learner: begin
        // learner: | let _ = (key, at);
        // learner: | todo!("stage 1: the latest version up to that time")
        let Some(row) = self.rows.get(key) else { return Ok(String::new()) };
        match &row.lock {
            Some((lock, _)) if lock.start <= at => Err(lock.clone()),
            _ => Ok(row.versions.range(..=at).next_back().map_or_else(String::new, |(_, (_, value))| value.clone())),
        }
        // learner: end
    }

    fn lock(&mut self, key: &str, value: String, lock: Lock, disk: &mut Disk<'_>) -> bool {
        // learner: begin
        // learner: | let _ = (key, value, lock, &disk);
        // learner: | todo!("stage 1: set the value aside, and return true")
        let row = self.rows.entry(key.to_owned()).or_default();
        if let Some((holder, _)) = &row.lock {
            return holder.start == lock.start;
        }
        let is_newest = row.versions.keys().all(|at| *at < lock.start);
        if !is_newest || row.aborted.contains(&lock.start) || lock.start < self.forgotten {
            return false;
        }
        row.lock = Some((lock, value));
        self.save(disk);
        true
        // learner: end
    }

    fn commit(&mut self, key: &str, start: Time, at: Time, disk: &mut Disk<'_>) -> bool {
        // learner: begin
        // learner: | let _ = (key, start, at, &disk);
        // learner: | todo!("stage 1: turn the value that was set aside into a version")
        let row = self.rows.entry(key.to_owned()).or_default();
        match row.lock.take_if(|(lock, _)| lock.start == start) {
            Some((_, value)) => {
                row.versions.insert(at, (start, value));
                self.save(disk);
                true
            }
            // Another transaction may have committed it already.
            None => row.versions.values().any(|(writer, _)| *writer == start),
        }
        // learner: end
    }

    fn abort(&mut self, key: &str, start: Time, disk: &mut Disk<'_>) {
        // learner: begin
        // learner: | let _ = (key, start, &disk);
        // learner: | todo!("stage 3: release this transaction's lock, and remember the abort")
        let row = self.rows.entry(key.to_owned()).or_default();
        row.lock.take_if(|(lock, _)| lock.start == start);
        if start >= self.forgotten {
            row.aborted.insert(start);
        }
        self.save(disk);
        // learner: end
    }

    fn status(&mut self, key: &str, start: Time, now: Time, disk: &mut Disk<'_>) -> Status {
        // learner: begin
        // learner: | let _ = (key, start, now, &disk);
        // learner: | todo!("stage 2: say whether this transaction is committed, and when")
        let row = self.rows.entry(key.to_owned()).or_default();
        if let Some((at, _)) = row.versions.iter().find(|(_, (writer, _))| *writer == start) {
            return Status::Committed(*at);
        }
        if !row.aborted.contains(&start) {
            if now.0 < start.0 + LOCK_MS {
                return Status::Alive;
            }
            self.abort(key, start, disk);
        }
        Status::Aborted
        // learner: end
    }

    fn forget(&mut self, before: Time, disk: &mut Disk<'_>) {
        // learner: begin
        // learner: | let _ = (before, &disk);
        // learner: | todo!("stage 6: drop the versions and aborts that nobody needs")
        self.forgotten = self.forgotten.max(before);
        for row in self.rows.values_mut() {
            let latest = row.versions.range(..=before).next_back().map(|(at, _)| *at);
            row.versions = row.versions.split_off(&latest.unwrap_or(before));
            row.aborted = row.aborted.split_off(&before);
        }
        self.save(disk);
        // learner: end
    }
}
