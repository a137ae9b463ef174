//! The request numbers that a store's node may have used.
//!
//! A store takes a request with an old number for a duplicate: it answers that it is done, and stores nothing. So a node
//! reserves numbers in blocks before it uses them, and each incarnation begins after the last block. The end of that
//! block is in a file outside the node's folder, and among the [`Ceilings`](crate::marks::Ceilings) of every journal that
//! one of its requests has affected. Whichever of these files are lost or replaced by older copies, those that remember
//! a request also remember its block.
//!
//! A journal that is missing at the start can't be taken into account. If it is put back during the run and knows of
//! greater numbers, the nodes go on beyond those, and the commands that were open get no answer.

use std::path::{Path, PathBuf};
use std::{fs, io};

use sim::NodeId;

use crate::{durable, journal};

/// How many numbers are reserved at once.
const BLOCK: u32 = 10_000;

/// How many numbers are skipped if a node's file is lost. The journals that know of its last blocks may be missing too,
/// and be put back later. One client needs hours to use so many.
const SKIP_IF_UNKNOWN: u32 = 20_000_000;

pub struct Reservation {
    path: PathBuf,
    /// No earlier incarnation has used a greater number than this.
    floor: u32,
    /// The greatest number that is reserved.
    ceiling: u32,
}

impl Reservation {
    /// Notes that a node of a new cluster has used no number. `folder` holds the folders of all nodes.
    pub fn create(folder: &Path, node: NodeId) -> io::Result<()> {
        write(&path(folder, node), 0)
    }

    /// The reservation for a new incarnation of a node. `known` is the greatest of its numbers that any journal knows of.
    pub fn open(folder: &Path, node: NodeId, known: u32) -> Reservation {
        let path = path(folder, node);
        let floor = read(&path).map_or(known.saturating_add(SKIP_IF_UNKNOWN), |reserved| reserved.max(known));
        Reservation { path, floor, ceiling: known }
    }

    /// No number that this incarnation has used is greater than this.
    pub fn ceiling(&self) -> u32 {
        self.ceiling
    }

    /// Goes on after a number that an earlier incarnation may have used. Returns whether that number is beyond all that
    /// this incarnation knew of.
    pub fn skip_to(&mut self, used: u32) -> bool {
        let is_unknown = used > self.floor.max(self.ceiling);
        if is_unknown {
            self.floor = used;
        }
        is_unknown
    }

    /// The number for a client's next request. It is durably reserved when this returns.
    pub fn number_after(&mut self, last: u32) -> io::Result<u32> {
        let used = last.max(self.floor);
        if used >= self.ceiling {
            let ceiling = used.checked_add(BLOCK).ok_or_else(|| io::Error::other("no request numbers are left"))?;
            write(&self.path, ceiling)?;
            self.ceiling = ceiling;
        }
        Ok(used + 1)
    }
}

fn path(folder: &Path, node: NodeId) -> PathBuf {
    folder.join("reserved").join(node.to_string())
}

fn read(path: &Path) -> Option<u32> {
    journal::first_record(&fs::read(path).ok()?).map(|(ceiling, _)| ceiling)
}

fn write(path: &Path, ceiling: u32) -> io::Result<()> {
    path.parent().map_or(Ok(()), durable::create_folder)?;
    durable::replace(path, &journal::record(&ceiling)?).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The first and the last number of an incarnation of a node that makes so many requests.
    fn numbers_of_incarnation(folder: &Path, node: usize, in_journal: u32, requests: u32) -> (u32, u32) {
        let mut reservation = Reservation::open(folder, NodeId::new(node), in_journal);
        let first = reservation.number_after(in_journal).unwrap();
        (first, (1..requests).fold(first, |last, _| reservation.number_after(last).unwrap()))
    }

    #[test]
    fn an_incarnation_that_has_lost_its_journal_begins_after_all_numbers_of_the_one_before() {
        for requests in [1, BLOCK, BLOCK + 1, 3 * BLOCK] {
            let folder = tempfile::tempdir().unwrap();
            Reservation::create(folder.path(), NodeId::new(0)).unwrap();
            assert_eq!(numbers_of_incarnation(folder.path(), 0, 0, requests), (1, requests));
            assert!(numbers_of_incarnation(folder.path(), 0, 0, 1).0 > requests);
        }
    }

    #[test]
    fn an_older_copy_of_a_reservation_is_made_up_for_by_the_journal() {
        let folder = tempfile::tempdir().unwrap();
        Reservation::create(folder.path(), NodeId::new(0)).unwrap();
        assert_eq!(numbers_of_incarnation(folder.path(), 0, 77, 1).0, 78);
    }

    #[test]
    fn without_a_reservation_an_incarnation_begins_far_beyond_all_that_is_known() {
        let folder = tempfile::tempdir().unwrap();
        let (_, last) = numbers_of_incarnation(folder.path(), 0, 5, 1);
        assert!(last > SKIP_IF_UNKNOWN + 5);
        fs::write(path(folder.path(), NodeId::new(0)), "damaged").unwrap();
        assert!(numbers_of_incarnation(folder.path(), 0, last, 1).0 > SKIP_IF_UNKNOWN + last);
    }

    #[test]
    fn numbers_do_not_wrap_around() {
        let folder = tempfile::tempdir().unwrap();
        assert!(Reservation::open(folder.path(), NodeId::new(0), u32::MAX - 1).number_after(0).is_err());
    }
}
