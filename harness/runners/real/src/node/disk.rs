//! A node's disk as one real file, which keeps what [`sim::Disk`] promises whenever the process is killed.
//!
//! The file is a [`journal`] with a record for each sync, so a value is either complete or old. When the journal has
//! outgrown its contents, a new file replaces it, by a rename.
//!
//! Writes wait in memory for their sync. `kill -9` does not lose data that the operating system already has, so
//! otherwise a missing sync would never show. This way a kill loses what a power failure would.

use std::fs::File;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use fsync::{Access, IfBusy};
use sim::disk::{Image, Write};

use crate::durable;
use crate::journal::{self, Recovered, Unusable, record};
use crate::marks::Owner;

/// A journal is replaced when it reaches twice its initial length plus this many bytes.
const SLACK_BYTES: usize = 4 << 20;

/// The maximum number of writes that wait for a sync, which may never come.
const MAX_UNSYNCED: usize = 1 << 16;

pub struct Disk {
    folder: PathBuf,
    file: File,
    /// The contents of the file, as an image.
    image: Image,
    unsynced: Vec<Write>,
    /// How long the file is, and how long it may get.
    bytes: usize,
    max_bytes: usize,
    /// Held as long as the process lives: a node of the last run may not be quite dead yet.
    _lock: File,
}

/// Why a disk can't be opened.
#[derive(Debug)]
pub enum OpenError {
    /// The journal is lost, damaged or not this node's, and is left as it is.
    Unusable(Unusable),
    Io(io::Error),
}

impl Disk {
    /// The disk in this folder, as the last incarnation of the node has left it; and the size of the torn end that was
    /// dropped, in bytes.
    pub fn open(folder: &Path, owner: Owner) -> Result<(Disk, usize), OpenError> {
        if !folder.is_dir() {
            return Err(OpenError::Unusable(Unusable::Missing));
        }
        let lock = File::create(folder.join("lock")).map_err(OpenError::Io)?;
        fsync::lock(&lock, Access::Exclusive, IfBusy::Wait);
        let Recovered { mut image, torn_bytes } = journal::read(folder).map_err(OpenError::Unusable)?;
        owner.check(&image).map_err(OpenError::Unusable)?;
        owner.mark(&mut image);
        // Nothing is written after a torn record, and what the node is about to read must be durable.
        let (file, bytes) = replace(folder, &image).map_err(OpenError::Io)?;
        let max_bytes = 2 * bytes + SLACK_BYTES;
        let disk = Disk { folder: folder.to_owned(), file, image, unsynced: Vec::new(), bytes, max_bytes, _lock: lock };
        Ok((disk, torn_bytes))
    }

    /// A disk with a new journal.
    #[cfg(test)]
    pub fn empty(folder: &Path) -> Disk {
        replace(folder, &Image::default()).unwrap();
        tests::open(folder).unwrap().0
    }

    /// The contents that survive a kill.
    pub fn durable(&self) -> &Image {
        &self.image
    }

    pub fn write(&mut self, write: Write) -> io::Result<()> {
        if let Write::Put { name, .. } = &write {
            // The writes of a sync survive together, so nobody would ever see the earlier value.
            self.unsynced.retain(|earlier| !matches!(earlier, Write::Put { name: other, .. } if other == name));
        }
        self.unsynced.push(write);
        if self.unsynced.len() > MAX_UNSYNCED { self.sync() } else { Ok(()) }
    }

    /// Returns when all writes are on the disk. After an error nobody knows what is there, and the node has to end.
    pub fn sync(&mut self) -> io::Result<()> {
        if self.unsynced.is_empty() {
            return Ok(());
        }
        let record = record(&self.unsynced)?;
        self.unsynced.drain(..).for_each(|write| self.image.apply(&write));
        self.bytes += record.len();
        if self.bytes > self.max_bytes {
            (self.file, self.bytes) = replace(&self.folder, &self.image)?;
            self.max_bytes = 2 * self.bytes + SLACK_BYTES;
            return Ok(());
        }
        self.file.write_all(&record)?;
        self.file.sync_data()
    }
}

/// Replaces the journal with one that holds only this image. Returns the file, open at its end, and its length.
fn replace(folder: &Path, image: &Image) -> io::Result<(File, usize)> {
    let record = record(image)?;
    Ok((durable::replace(&journal::path(folder), &record)?, record.len()))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::marks::UNMARKED_CLUSTER;

    fn owner(node: usize) -> Owner {
        Owner { cluster: UNMARKED_CLUSTER, node: sim::NodeId::new(node) }
    }

    pub fn open(folder: &Path) -> Result<(Disk, usize), OpenError> {
        Disk::open(folder, owner(0))
    }

    fn put(byte: u8, times: usize) -> Write {
        Write::Put { name: "value".to_owned(), bytes: vec![byte; times] }
    }

    fn append(byte: u8) -> Write {
        Write::Append { log: "log".to_owned(), bytes: vec![byte; 3] }
    }

    /// Syncs after each list of writes, and is killed.
    fn write_sync_and_die(mut disk: Disk, syncs: &[&[Write]]) {
        for writes in syncs {
            writes.iter().for_each(|write| disk.write(write.clone()).unwrap());
            disk.sync().unwrap();
        }
    }

    fn image(writes: &[Write]) -> Image {
        let mut image = Image::default();
        owner(0).mark(&mut image);
        writes.iter().for_each(|write| image.apply(write));
        image
    }

    #[test]
    fn what_was_synced_is_there_in_the_next_incarnation_and_the_rest_is_not() {
        let folder = tempfile::tempdir().unwrap();
        let remove = Write::Remove { name: "value".to_owned() };
        let keep = Write::Keep { log: "log".to_owned(), from: 1, to: 2 };
        let writes = [put(1, 1), append(1), remove, append(2), append(3), keep, put(2, 1), put(3, 1)];
        write_sync_and_die(Disk::empty(folder.path()), &[&writes[..2], &writes[2..]]);
        open(folder.path()).unwrap().0.write(append(4)).unwrap();
        assert_eq!(*open(folder.path()).unwrap().0.durable(), image(&writes));
    }

    #[test]
    fn a_torn_record_keeps_its_place_and_the_log_goes_on_behind_it() {
        let folder = tempfile::tempdir().unwrap();
        write_sync_and_die(Disk::empty(folder.path()), &[&[append(1)], &[append(2)]]);
        let mut bytes = fs::read(folder.path().join("disk")).unwrap();
        bytes.pop();
        fs::write(folder.path().join("disk"), bytes).unwrap();
        fs::write(folder.path().join("disk.new"), "a kill before the rename has left this").unwrap();
        let (disk, torn_bytes) = open(folder.path()).unwrap();
        assert_eq!(torn_bytes, record(&vec![append(2)]).unwrap().len() - 1);
        write_sync_and_die(disk, &[&[append(3)]]);
        let (disk, _) = open(folder.path()).unwrap();
        assert_eq!(disk.durable().records("log"), [Some(vec![1; 3]), None, Some(vec![3; 3])]);
    }

    #[test]
    fn a_file_does_not_grow_with_what_was_replaced() {
        let folder = tempfile::tempdir().unwrap();
        let writes: Vec<[Write; 1]> = (0..7).map(|byte| [put(byte, 1 << 20)]).collect();
        write_sync_and_die(Disk::empty(folder.path()), &writes.iter().map(|write| &write[..]).collect::<Vec<_>>());
        assert!(fs::metadata(folder.path().join("disk")).unwrap().len() < 5 << 20);
        assert!(*open(folder.path()).unwrap().0.durable() == image(&writes[6]));
    }

    #[test]
    fn a_journal_without_an_owner_belongs_to_the_first_node_that_opens_it() {
        let folder = tempfile::tempdir().unwrap();
        write_sync_and_die(Disk::empty(folder.path()), &[&[put(1, 5 << 20)]]);
        let refused = Disk::open(folder.path(), owner(1));
        assert!(matches!(refused, Err(OpenError::Unusable(Unusable::OfOtherNode(node))) if node == owner(0).node));
    }

    #[test]
    fn a_missing_or_damaged_file_is_refused_and_not_taken_for_an_empty_disk() {
        let folder = tempfile::tempdir().unwrap();
        let is_refused = |folder: &Path| matches!(open(folder), Err(OpenError::Unusable(_)));
        assert!(is_refused(&folder.path().join("gone")) && !folder.path().join("gone").exists());
        assert!(is_refused(folder.path()) && !folder.path().join("disk").exists());
        fs::write(folder.path().join("disk"), "something else").unwrap();
        assert!(is_refused(folder.path()));
        assert_eq!(fs::read(folder.path().join("disk")).unwrap(), b"something else");
    }
}
