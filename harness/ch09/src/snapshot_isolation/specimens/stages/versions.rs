//! Stage 1: a commit adds a version, and a read ignores locks.

use std::collections::BTreeMap;

use ch09::snapshot_isolation::{Lock, SnapshotIsolation, Status, Time};
use harness::Disk;

#[derive(Clone, Debug, Default, Hash)]
struct Row {
    versions: BTreeMap<Time, String>,
    pending: Option<String>,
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
        let latest = self.rows.get(key).and_then(|row| row.versions.range(..=at).next_back());
        Ok(latest.map(|(_, value)| value.clone()).unwrap_or_default())
    }

    fn lock(&mut self, key: &str, value: String, _: Lock, _: &mut Disk<'_>) -> bool {
        self.rows.entry(key.to_owned()).or_default().pending = Some(value);
        true
    }

    fn commit(&mut self, key: &str, _: Time, at: Time, _: &mut Disk<'_>) -> bool {
        let row = self.rows.entry(key.to_owned()).or_default();
        row.versions.extend(row.pending.take().map(|value| (at, value)));
        true
    }

    fn abort(&mut self, _: &str, _: Time, _: &mut Disk<'_>) {
        todo!("stage 3: release this transaction's lock, and remember the abort")
    }

    fn status(&mut self, _: &str, _: Time, _: Time, _: &mut Disk<'_>) -> Status {
        todo!("stage 2: say whether this transaction is committed, and when")
    }

    fn forget(&mut self, _: Time, _: &mut Disk<'_>) {
        todo!("stage 6: drop the versions and aborts that nobody needs")
    }
}
