//! Tar, packed with gzip or not.
//!
//! A tar has no directory: it is read from its beginning to its end, and counted on the way.

use std::cell::Cell;
use std::io::{self, Read};

use tar::{Archive, Entry, EntryType};

use super::{damaged, visit};
use crate::disk::{LINK, special, too_large};
use crate::refusal::{Refusal, shown};
use crate::submissions::gather::{Gatherer, too_many_bytes};

pub(super) fn gather(stream: impl Read, gatherer: &mut Gatherer<'_>) -> Result<(), Refusal> {
    let exceeded = Cell::new(false);
    let room = gatherer.bytes_left();
    let mut archive = Archive::new(Bounded { stream, left: room, exceeded: &exceeded });
    let limits = gatherer.limits;
    let failed = |error: io::Error| if exceeded.get() { too_many_bytes(limits) } else { damaged(&error.to_string()) };
    let mut any = false;
    for found in archive.entries().map_err(failed)? {
        let found = found.map_err(failed)?;
        any = true;
        if let Some(broken) = entry(found, gatherer)? {
            return Err(failed(broken));
        }
    }
    if !any {
        return Err(damaged("there is nothing in it, or it is not an archive at all"));
    }
    // The checksum of gzip comes after the end of the tar.
    let mut rest = archive.into_inner();
    io::copy(&mut rest, &mut io::sink()).map_err(failed)?;
    gatherer.charge(room - rest.left)
}

/// Handles one entry. Returns the error if the archive is truncated in it.
fn entry(mut entry: Entry<'_, impl Read>, gatherer: &mut Gatherer<'_>) -> Result<Option<io::Error>, Refusal> {
    let kind = entry.header().entry_type();
    if kind.is_pax_global_extensions() {
        return gatherer.count().map(|()| None);
    }
    let Ok(name) = String::from_utf8(entry.path_bytes().into_owned()) else {
        let lossy = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
        gatherer.note(format!("Its name is not UTF-8, so it is skipped: {}", shown(&lossy)));
        return gatherer.count().map(|()| None);
    };
    let name = if kind.is_dir() && !name.ends_with('/') { format!("{name}/") } else { name };
    let Some((role, path)) = visit(&name, is_link(kind), gatherer)? else { return Ok(None) };
    let content = match reason_to_skip(kind, &mut entry, gatherer.limits.source_bytes) {
        Ok(Some(reason)) => Err(reason),
        Ok(None) => match read(entry) {
            Ok(content) => Ok(content),
            Err(error) => return Ok(Some(error)),
        },
        Err(error) => return Ok(Some(error)),
    };
    gatherer.keep(role, &path, content);
    Ok(None)
}

/// Why an entry is not read, going by its header.
fn reason_to_skip(kind: EntryType, entry: &mut Entry<'_, impl Read>, most: u64) -> io::Result<Option<String>> {
    if is_link(kind) {
        return Ok(Some(LINK.to_owned()));
    }
    if kind.is_gnu_sparse() || is_pax_sparse(entry)? {
        return Ok(Some(special("a sparse file")));
    }
    if !kind.is_file() {
        return Ok(Some(special("a device, a pipe or something else")));
    }
    Ok((entry.size() > most).then(|| too_large(entry.size(), most)))
}

/// A hard link in a tar is a path, which may lead anywhere.
fn is_link(kind: EntryType) -> bool {
    kind.is_symlink() || kind.is_hard_link()
}

/// GNU tar has another way to write sparse files, which lists their holes at the beginning of the content.
fn is_pax_sparse(entry: &mut Entry<'_, impl Read>) -> io::Result<bool> {
    let Some(extensions) = entry.pax_extensions()? else { return Ok(false) };
    for extension in extensions {
        if extension?.key_bytes().starts_with(b"GNU.sparse") {
            return Ok(true);
        }
    }
    Ok(false)
}

fn read(mut entry: Entry<'_, impl Read>) -> io::Result<Vec<u8>> {
    let mut content = Vec::new();
    entry.read_to_end(&mut content)?;
    if content.len() as u64 == entry.size() { Ok(content) } else { Err(io::ErrorKind::UnexpectedEof.into()) }
}

/// A stream that may yield only a limited number of bytes.
struct Bounded<'a, R> {
    stream: R,
    left: u64,
    exceeded: &'a Cell<bool>,
}

impl<R: Read> Read for Bounded<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        // Ask for one byte more than the limit, to tell the real end from a stream that is too long.
        let room = usize::try_from(self.left.saturating_add(1)).unwrap_or(usize::MAX).min(buffer.len());
        let got = self.stream.read(&mut buffer[..room])?;
        match self.left.checked_sub(got as u64) {
            Some(left) => self.left = left,
            None => {
                self.exceeded.set(true);
                return Err(io::Error::other("too much"));
            }
        }
        Ok(got)
    }
}
