//! Stage 2: a reader waits for an earlier writer. Every lock is granted.

use std::collections::BTreeMap;

use ch09::snapshot_isolation::{Lock, SnapshotIsolation, Status, Time};
use harness::Disk;

#[derive(Clone, Debug, Default, Hash)]
struct Row {
    versions: BTreeMap<Time, (Time, String)>,
    lock: Option<(Lock, String)>,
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
        self.rows.entry(key.to_owned()).or_default().lock = Some((lock, value));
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

    fn abort(&mut self, _: &str, _: Time, _: &mut Disk<'_>) {
        todo!("stage 3: release this transaction's lock, and remember the abort")
    }

    fn status(&mut self, key: &str, start: Time, _: Time, _: &mut Disk<'_>) -> Status {
        let row = self.rows.entry(key.to_owned()).or_default();
        match row.versions.iter().find(|(_, (writer, _))| *writer == start) {
            Some((at, _)) => Status::Committed(*at),
            None => Status::Alive,
        }
    }

    fn forget(&mut self, _: Time, _: &mut Disk<'_>) {
        todo!("stage 6: drop the versions and aborts that nobody needs")
    }
}
