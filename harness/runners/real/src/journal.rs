//! The format of a node's file, and how the torn end that a crash leaves is told from damage.
//!
//! A journal is a sequence of records, each with its length and a checksum. The first is an [`Image`] of the whole
//! disk, and gets its place by a rename. Each later one has the writes of one sync, and is begun only when the one
//! before it is synced. So a crash can tear only the last record, and never the first. Any other bad record may hold
//! something that the node has acknowledged, and the node must not go on without it.

use std::path::{Path, PathBuf};
use std::{fmt, fs, io};

use render::explain::thousands;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sim::disk::{Image, Write};
use sim::{NodeId, codec};

/// The size of the length and the checksum before a record's body.
const HEADER_BYTES: usize = 8;

/// The smallest unit in which a disk writes. After a power failure, a sector that was not written may read as zeros.
const SECTOR_BYTES: usize = 512;

/// The contents of the disk, as recovered from a journal.
#[derive(Debug, PartialEq, Eq)]
pub struct Recovered {
    pub image: Image,
    /// The size of the torn end, which is left out.
    pub torn_bytes: usize,
}

/// Why a node can't go on from its journal. It is displayed as what follows the name of the file in a sentence.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Unusable {
    Missing,
    /// With the system's reason.
    Unreadable(String),
    Empty,
    /// The record that begins at this offset is bad.
    Damaged(usize),
    /// It was written by this node of the same cluster.
    OfOtherNode(NodeId),
    OfOtherCluster,
}

impl fmt::Display for Unusable {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unusable::Missing => out.write_str("is missing"),
            Unusable::Unreadable(why) => write!(out, "can't be read: {why}"),
            Unusable::Empty => out.write_str("is damaged: it is empty"),
            Unusable::Damaged(0) => out.write_str("is damaged in its first record"),
            Unusable::Damaged(offset) => write!(out, "is damaged in the record at byte {}", thousands(*offset as u64)),
            Unusable::OfOtherNode(node) => write!(out, "is the journal of {node}"),
            Unusable::OfOtherCluster => out.write_str("is from another cluster than the journals of the other nodes"),
        }
    }
}

/// The journal in a node's folder.
pub fn path(folder: &Path) -> PathBuf {
    folder.join("disk")
}

/// Reads the journal in a node's folder, and changes nothing.
pub fn read(folder: &Path) -> Result<Recovered, Unusable> {
    match fs::read(path(folder)) {
        Ok(bytes) => recover(&bytes),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Err(Unusable::Missing),
        Err(error) => Err(Unusable::Unreadable(error.to_string())),
    }
}

/// A value as a record.
pub fn record(value: &impl Serialize) -> io::Result<Vec<u8>> {
    let body = codec::save(value);
    let length = u32::try_from(body.len()).map_err(|_| io::Error::other("a record would hold more than 4 GB"))?;
    Ok([&length.to_le_bytes()[..], &crc32fast::hash(&body).to_le_bytes(), &body].concat())
}

/// The value of the first record if that is whole, and what follows it.
pub fn first_record<T: DeserializeOwned>(bytes: &[u8]) -> Option<(T, &[u8])> {
    let (length, checksum, rest) = split_header(bytes)?;
    let (body, rest) = rest.split_at_checked(length)?;
    // Decoding comes first, because it gives up early on bytes that are no record. A search tries many of those.
    let value = codec::load(body)?;
    (crc32fast::hash(body) == checksum).then_some((value, rest))
}

/// The length and the checksum of a record, and what follows them.
fn split_header(bytes: &[u8]) -> Option<(usize, u32, &[u8])> {
    let (length, rest) = bytes.split_first_chunk()?;
    let (checksum, rest) = rest.split_first_chunk()?;
    Some((u32::from_le_bytes(*length) as usize, u32::from_le_bytes(*checksum), rest))
}

fn recover(bytes: &[u8]) -> Result<Recovered, Unusable> {
    if bytes.is_empty() {
        return Err(Unusable::Empty);
    }
    let (mut image, mut rest) = first_record::<Image>(bytes).ok_or(Unusable::Damaged(0))?;
    while let Some((writes, behind)) = first_record::<Vec<Write>>(rest) {
        writes.iter().for_each(|write| image.apply(write));
        rest = behind;
    }
    let offset = bytes.len() - rest.len();
    let written = without_unwritten_sectors(rest, offset);
    if !is_torn(rest, written.len()) {
        return Err(Unusable::Damaged(offset));
    }
    if let Some(append) = written.get(HEADER_BYTES..).and_then(torn_append) {
        image.tear(&append);
    }
    Ok(Recovered { image, torn_bytes: rest.len() })
}

/// The end of a file, which begins at this offset, without the last sectors in which it has only zeros.
fn without_unwritten_sectors(end: &[u8], offset: usize) -> &[u8] {
    let Some(last) = end.iter().rposition(|byte| *byte != 0) else { return &[] };
    &end[..end.len().min((offset + last + 1).next_multiple_of(SECTOR_BYTES) - offset)]
}

/// Whether a crash can have left these bytes after the last whole record: the beginning of one more record, of which
/// `written_bytes` have reached the disk.
fn is_torn(end: &[u8], written_bytes: usize) -> bool {
    let (Some((length, checksum, body)), Some(written_bytes)) =
        (split_header(end), written_bytes.checked_sub(HEADER_BYTES))
    else {
        return true;
    };
    if body.len() > length || written_bytes == length {
        return false;
    }
    // The record is shorter than its length says, but the length itself may be damaged. A body also shows where it ends.
    let has_whole_body = postcard::take_from_bytes::<Vec<Write>>(body).is_ok_and(|(_, behind)| {
        let found = &body[..body.len() - behind.len()];
        found.len() <= written_bytes || crc32fast::hash(found) == checksum
    });
    !has_whole_body && (0..written_bytes).all(|start| first_record::<Vec<Write>>(&body[start..]).is_none())
}

/// The first write of a torn record, if it is an append and enough of it is there to identify the log.
fn torn_append(body: &[u8]) -> Option<Write> {
    const APPEND: u32 = 1;
    let ((_writes, kind, log), _) = postcard::take_from_bytes::<(usize, u32, String)>(body).ok()?;
    (kind == APPEND).then_some(Write::Append { log, bytes: Vec::new() })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An append and a put. The value ends in zeros, as an encoded one often does.
    fn writes(byte: u8) -> Vec<Write> {
        let value = [vec![byte; 600], vec![0; 3]].concat();
        vec![
            Write::Append { log: "log".to_owned(), bytes: vec![byte; 3] },
            Write::Put { name: "value".to_owned(), bytes: value },
        ]
    }

    /// A journal with so many syncs.
    fn journal(syncs: u8) -> Vec<u8> {
        let later = (1..=syncs).flat_map(|byte| record(&writes(byte)).unwrap());
        record(&Image::default()).unwrap().into_iter().chain(later).collect()
    }

    fn image(syncs: u8) -> Image {
        let mut image = Image::default();
        (1..=syncs).flat_map(writes).for_each(|write| image.apply(&write));
        image
    }

    #[test]
    fn a_kill_at_any_byte_of_a_sync_leaves_the_old_value_and_at_most_a_torn_record() {
        let whole = journal(2);
        let begin = journal(1).len();
        let mut torn = image(1);
        torn.tear(&writes(2)[0]);
        let left: Vec<Recovered> = (begin..whole.len()).map(|end| recover(&whole[..end]).unwrap()).collect();
        assert!(left.iter().enumerate().all(|(bytes, left)| left.torn_bytes == bytes));
        let images: Vec<Image> = left.into_iter().map(|left| left.image).collect();
        assert!(images.iter().all(|left| *left == image(1) || *left == torn));
        assert!(images.contains(&torn) && images.contains(&image(1)));
    }

    #[test]
    fn zeros_that_a_power_failure_leaves_at_the_end_are_dropped() {
        for torn_bytes in [1, 8, 64, 5_000] {
            let bytes = [journal(2), vec![0; torn_bytes]].concat();
            assert_eq!(recover(&bytes), Ok(Recovered { image: image(2), torn_bytes }));
        }
        let mut bytes = journal(2);
        bytes[2 * SECTOR_BYTES..].fill(0);
        let left = recover(&bytes).unwrap();
        assert_eq!(left.torn_bytes, bytes.len() - journal(1).len());
        assert_eq!(left.image.value("value"), image(1).value("value"));
    }

    #[test]
    fn a_flipped_bit_is_damage_wherever_it_is() {
        let starts = [0, journal(0).len(), journal(1).len(), journal(2).len()];
        for tail in [&[][..], &[0; 700], &record(&writes(4)).unwrap()[..20]] {
            let mut bytes = [&journal(3), tail].concat();
            for bit in 0..8 * (bytes.len() - tail.len()) {
                let start = *starts.iter().rfind(|start| **start <= bit / 8).unwrap();
                bytes[bit / 8] ^= 1 << (bit % 8);
                assert_eq!(recover(&bytes), Err(Unusable::Damaged(start)), "bit {bit}");
                bytes[bit / 8] ^= 1 << (bit % 8);
            }
        }
    }

    #[test]
    fn an_overwritten_block_is_damage_if_anything_was_written_after_it() {
        let whole = journal(3);
        for (byte, length) in [(0, 8), (0, SECTOR_BYTES), (0xff, 8), (0xff, 100)] {
            for start in 0..=journal(2).len() - if byte == 0 || length == 8 { 0 } else { length } {
                let mut bytes = whole.clone();
                bytes[start..start + length].fill(byte);
                assert!(bytes == whole || recover(&bytes).is_err(), "{length} times {byte} at {start}");
            }
        }
    }

    #[test]
    fn zeros_from_within_a_record_to_beyond_its_end_are_damage() {
        let mut bytes = journal(3);
        bytes[2 * SECTOR_BYTES..].fill(0);
        assert_eq!(recover(&bytes), Err(Unusable::Damaged(journal(1).len())));
    }

    #[test]
    fn a_file_without_a_whole_first_record_is_not_taken_for_an_empty_disk() {
        let first = record(&image(1)).unwrap();
        assert_eq!(recover(&[]), Err(Unusable::Empty));
        assert_eq!(recover(&[0; 64]), Err(Unusable::Damaged(0)));
        assert!((1..first.len()).all(|end| recover(&first[..end]) == Err(Unusable::Damaged(0))));
    }
}
