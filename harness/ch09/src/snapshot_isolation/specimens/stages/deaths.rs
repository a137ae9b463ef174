//! Stage 4: a request for the status aborts an old transaction. Nothing is on the disk.

use std::collections::{BTreeMap, BTreeSet};

use ch09::snapshot_isolation::LOCK_MS;
use ch09::snapshot_isolation::{Lock, SnapshotIsolation, Status, Time};
use harness::Disk;

#[derive(Clone, Debug, Default, Hash)]
struct Row {
    versions: BTreeMap<Time, (Time, String)>,
    lock: Option<(Lock, String)>,
    aborted: BTreeSet<Time>,
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    rows: BTreeMap<String, Row>,
}

impl SnapshotIsolation for Node {
    fn boot(_: &mut Disk<'_>) -> Self {
        Node::default()
    }

    fn read(&self, key: &str, at: Time) -> Result<String, Lock> {
        let Some(row) = self.rows.get(key) else { return Ok(String::new()) };
        match &row.lock {
            Some((lock, _)) if lock.start <= at => Err(lock.clone()),
            _ => Ok(row.versions.range(..=at).next_back().map_or_else(String::new, |(_, (_, value))| value.clone())),
        }
    }

    fn lock(&mut self, key: &str, value: String, lock: Lock, _: &mut Disk<'_>) -> bool {
        let row = self.rows.entry(key.to_owned()).or_default();
        if let Some((holder, _)) = &row.lock {
            return holder.start == lock.start;
        }
        let is_newest = row.versions.keys().all(|at| *at < lock.start);
        if !is_newest || row.aborted.contains(&lock.start) {
            return false;
        }
        row.lock = Some((lock, value));
        true
    }

    fn commit(&mut self, key: &str, start: Time, at: Time, _: &mut Disk<'_>) -> bool {
        let row = self.rows.entry(key.to_owned()).or_default();
        match row.lock.take_if(|(lock, _)| lock.start == start) {
            Some((_, value)) => {
                row.versions.insert(at, (start, value));
                true
            }
            None => row.versions.values().any(|(writer, _)| *writer == start),
        }
    }

    fn abort(&mut self, key: &str, start: Time, _: &mut Disk<'_>) {
        let row = self.rows.entry(key.to_owned()).or_default();
        row.lock.take_if(|(lock, _)| lock.start == start);
        row.aborted.insert(start);
    }

    fn status(&mut self, key: &str, start: Time, now: Time, disk: &mut Disk<'_>) -> Status {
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
    }

    fn forget(&mut self, _: Time, _: &mut Disk<'_>) {
        todo!("stage 6: drop the versions and aborts that nobody needs")
    }
}
