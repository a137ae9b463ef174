//! Reads archives in memory. Nothing is ever unpacked to the disk, so no file in them can end up anywhere.
//!
//! An archive's metadata is only a claim of its author. So sizes are counted while reading, and names are only compared
//! with the wanted names. If two programs could disagree about what is in an archive, it is refused.

use std::panic::{AssertUnwindSafe, catch_unwind};

use crate::refusal::{Refusal, shown};
use crate::submissions::gather::{Gatherer, Role};
use crate::submissions::wanted::is_passed_over;

mod tarred;
pub(crate) mod zipped;

/// Gathers files from an archive, whatever its extension is.
///
/// # Errors
///
/// When the archive is damaged, encrypted, ambiguous or of an unsupported kind, or holds more than a submission may.
pub(crate) fn gather(bytes: &[u8], gatherer: &mut Gatherer<'_>) -> Result<(), Refusal> {
    // These are third-party parsers, running on bytes that may have been crafted to break them.
    let gathered = catch_unwind(AssertUnwindSafe(|| match Format::of(bytes) {
        Format::Zip => zipped::gather(bytes, gatherer),
        Format::Gzip => tarred::gather(flate2::read::MultiGzDecoder::new(bytes), gatherer),
        Format::Tar => tarred::gather(bytes, gatherer),
        Format::Other(what) => Err(other(what)),
    }));
    gathered.unwrap_or_else(|_| Err(damaged("reading it failed in an unexpected way")))
}

/// The format of a file, going by its first bytes.
#[derive(Debug, PartialEq, Eq)]
enum Format {
    Zip,
    Gzip,
    Tar,
    Other(&'static str),
}

impl Format {
    fn of(bytes: &[u8]) -> Format {
        const OTHERS: [(&[u8], &str); 6] = [
            (b"Rar!", "a RAR archive"),
            (b"7z\xbc\xaf\x27\x1c", "a 7-Zip archive"),
            (b"\xfd7zXZ\0", "packed with xz"),
            (b"BZh", "packed with bzip2"),
            (b"\x28\xb5\x2f\xfd", "packed with zstd"),
            (b"%PDF", "a PDF"),
        ];
        // A tar begins with a name, which might look like anything. Its magic number, if it has one, comes later.
        if bytes.get(257..262) == Some(b"ustar") {
            return Format::Tar;
        }
        if bytes.starts_with(b"PK\x03\x04") || bytes.starts_with(b"PK\x05\x06") {
            return Format::Zip;
        }
        if bytes.starts_with(b"\x1f\x8b") {
            return Format::Gzip;
        }
        OTHERS.iter().find(|(start, _)| bytes.starts_with(start)).map_or(Format::Tar, |(_, what)| Format::Other(what))
    }
}

/// The refusal for an unsupported kind of archive.
pub(crate) fn other(what: &str) -> Refusal {
    Refusal::new(format!(
        "It is {what}. Only folders, .zip, .tar, .tar.gz and .tgz are read: ask for one of these, or unpack it \
         yourself."
    ))
}

/// The refusal for an archive that can't be read to its end.
fn damaged(how: &str) -> Refusal {
    // The libraries' errors quote bytes of the archive.
    let how = shown(how);
    Refusal::new(format!("The archive can't be read, and seems to be damaged or cut off: {how}. Ask for it again."))
}

/// The parts of a path in an archive, or what is wrong with it. Older versions of PowerShell separate them with
/// backslashes.
pub(crate) fn parts(name: &str) -> Result<Vec<String>, &'static str> {
    let name = name.replace('\\', "/");
    let drive = name.as_bytes().get(1) == Some(&b':') && name.as_bytes()[0].is_ascii_alphabetic();
    if name.starts_with('/') || drive {
        return Err("has an absolute path. Pack it with paths relative to a folder.");
    }
    if name.split('/').any(|part| part == "..") {
        return Err("has a path that leads out of the archive. Pack it without `..` in paths.");
    }
    if name.contains('\0') {
        return Err("has a NUL in its path. Pack it with another program.");
    }
    Ok(name.split('/').filter(|part| !part.is_empty() && *part != ".").map(str::to_owned).collect())
}

/// Counts the entry at a path of an archive. If it is to be read, returns why, and its path in the submission.
fn visit(name: &str, is_link: bool, gatherer: &mut Gatherer<'_>) -> Result<Option<(Role, Vec<String>)>, Refusal> {
    let parts = parts(name);
    if parts.as_ref().is_ok_and(|parts| is_passed_over(parts)) {
        return gatherer.count_skipped().map(|()| None);
    }
    gatherer.count()?;
    if is_link {
        gatherer.note(format!("A link is not followed: {}", shown(name)));
    }
    match parts.map(|parts| [gatherer.inside.clone(), parts].concat()) {
        Ok(path) if name.ends_with(['/', '\\']) => drop(gatherer.folder(&path)),
        Ok(path) => return Ok(gatherer.file(&path).map(|role| (role, path))),
        Err(reason) => {
            let last = name.rsplit(['/', '\\']).next().unwrap_or(name);
            match gatherer.wanted.exercise(last).map(str::to_owned) {
                Some(exercise) => gatherer.keep(Role::Source(exercise), &[name.to_owned()], Err(reason.to_owned())),
                None => gatherer.note(format!("Skipped in the archive: {} {reason}", shown(name))),
            }
        }
    }
    Ok(None)
}

#[cfg(test)]
pub(crate) mod tests;
