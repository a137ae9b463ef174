//! Unpacks a `.zip`, a `.tar.gz` or a `.tar`. The contents say which it is: a download may have any name.
//!
//! Symbolic links are left out, as they are of a commit.

use std::fs;
use std::io::{Cursor, Read};
use std::path::{Component, Path};

use anyhow::{Context, Result, ensure};
use course::version::File;
use flate2::bufread::GzDecoder;
use zip::ZipArchive;

const ZIP: &[u8] = b"PK";
const GZIP: &[u8] = b"\x1f\x8b";
const TAR: &[u8] = b"ustar";
const TAR_MARK_OFFSET: usize = 257;

/// Writes the files of `archive` into `folder`, which exists. An entry whose path leaves the folder is an error.
pub(super) fn unpack(archive: &Path, folder: &Path) -> Result<()> {
    let bytes = fs::read(archive)?;
    if bytes.get(TAR_MARK_OFFSET..).is_some_and(|rest| rest.starts_with(TAR)) {
        unpack_tar(&bytes, folder)
    } else if bytes.starts_with(GZIP) {
        unpack_tar(&decompressed(&bytes)?, folder)
    } else {
        ensure!(bytes.starts_with(ZIP), "Only .tar.gz, .tar and .zip are read.");
        unpack_zip(&bytes, folder)
    }
}

/// Reads each stream to its checksum. `MultiGzDecoder` would refuse the zeros with which the tar of macOS pads its output.
fn decompressed(mut rest: &[u8]) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    while rest.starts_with(GZIP) {
        GzDecoder::new(&mut rest).read_to_end(&mut bytes).context("It is damaged or incomplete")?;
    }
    Ok(bytes)
}

fn unpack_tar(bytes: &[u8], folder: &Path) -> Result<()> {
    for entry in tar::Archive::new(bytes).entries()? {
        let mut entry = entry?;
        let path = entry.path()?.into_owned();
        let kind = entry.header().entry_type();
        if is_wanted(&path)? && !kind.is_dir() && !kind.is_symlink() {
            entry.unpack_in(folder)?;
        }
    }
    Ok(())
}

fn unpack_zip(bytes: &[u8], folder: &Path) -> Result<()> {
    let mut archive = ZipArchive::new(Cursor::new(bytes))?;
    for index in 0..archive.len() {
        let mut entry = archive.by_index(index)?;
        // Some programs on Windows write their own separator.
        let name = entry.name()?.replace('\\', "/");
        if is_wanted(Path::new(&name))? && entry.is_file() {
            let mut file = File { bytes: Vec::new(), executable: entry.unix_mode().is_some_and(|it| it & 0o100 != 0) };
            entry.read_to_end(&mut file.bytes).and_then(|_| file.write(&folder.join(&name))).context(name)?;
        }
    }
    Ok(())
}

/// Whether an entry is more than the attributes that macOS stores beside a file. It must stay in the folder.
fn is_wanted(path: &Path) -> Result<bool> {
    let stays = path.components().all(|part| matches!(part, Component::Normal(_) | Component::CurDir));
    ensure!(stays, "Its entry {} leads out of the folder.", path.display());
    Ok(path.file_name().is_some_and(|name| !name.as_encoded_bytes().starts_with(b"._")))
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use course::version::{self, Version};
    use flate2::Compression;
    use flate2::write::GzEncoder;
    use tar::{EntryType, Header};
    use testkit::Scratch;
    use zip::ZipWriter;
    use zip::write::SimpleFileOptions;

    use super::*;

    /// An archive with a link, and these files with their modes. Each file holds its name.
    fn tar(files: &[(&str, u32)]) -> Vec<u8> {
        let mut archive = tar::Builder::new(Vec::new());
        let mut link = Header::new_gnu();
        link.set_entry_type(EntryType::Symlink);
        link.set_size(0);
        archive.append_link(&mut link, "link", "..").unwrap();
        for (name, mode) in files {
            let mut header = Header::new_gnu();
            // `set_path` refuses a path that leaves the folder.
            header.as_old_mut().name[..name.len()].copy_from_slice(name.as_bytes());
            header.set_mode(*mode);
            header.set_size(name.len() as u64);
            header.set_cksum();
            archive.append(&header, name.as_bytes()).unwrap();
        }
        archive.into_inner().unwrap()
    }

    fn tar_gz(files: &[(&str, u32)]) -> Vec<u8> {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(&tar(files)).unwrap();
        encoder.finish().unwrap()
    }

    fn padded_tar_gz(files: &[(&str, u32)]) -> Vec<u8> {
        [tar_gz(files), vec![0; 512]].concat()
    }

    fn zip(files: &[(&str, u32)]) -> Vec<u8> {
        let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
        archive.add_symlink("link", "..", SimpleFileOptions::default()).unwrap();
        for (name, mode) in files {
            archive.start_file(name, SimpleFileOptions::default().unix_permissions(*mode)).unwrap();
            archive.write_all(name.as_bytes()).unwrap();
        }
        archive.finish().unwrap().into_inner()
    }

    fn unpacked(scratch: &Scratch, bytes: &[u8]) -> Result<Version> {
        let [archive, folder] = ["download", "in"].map(|name| scratch.0.join(name));
        fs::write(&archive, bytes).unwrap();
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir(&folder).unwrap();
        unpack(&archive, &folder).map(|()| version::of_folder(&folder, |_| true).unwrap())
    }

    #[test]
    fn each_format_gives_its_files_with_their_modes_and_follows_no_link() {
        let scratch = Scratch::new("archive-formats");
        let file = |name: &str, executable| (name.to_owned(), File { executable, ..File::new(name) });
        let expected = Version::from([file("a/b.md", false), file("run.sh", cfg!(unix)), file("link/c.md", false)]);
        for pack in [tar, tar_gz, padded_tar_gz, zip] {
            let bytes = pack(&[("a/b.md", 0o644), ("a/._b.md", 0o644), ("run.sh", 0o755), ("link/c.md", 0o644)]);
            assert_eq!(unpacked(&scratch, &bytes).unwrap(), expected);
        }
    }

    #[test]
    fn a_path_that_leaves_the_folder_is_refused() {
        let scratch = Scratch::new("archive-paths");
        let outside = scratch.0.join("out");
        for pack in [tar_gz, zip] {
            for name in ["../out", "a/../../out", outside.to_str().unwrap()] {
                let reason = unpacked(&scratch, &pack(&[(name, 0o644)])).unwrap_err().to_string();
                assert!(reason.ends_with("leads out of the folder.") && !outside.exists(), "{name}: {reason}");
            }
        }
    }

    #[test]
    fn an_incomplete_archive_and_another_format_are_refused() {
        let scratch = Scratch::new("archive-damaged");
        for bytes in [tar_gz, zip].map(|pack| pack(&[("a.md", 0o644)])) {
            assert!(unpacked(&scratch, &bytes[..bytes.len() - 4]).is_err());
        }
        assert_eq!(unpacked(&scratch, b"BZh9").unwrap_err().to_string(), "Only .tar.gz, .tar and .zip are read.");
    }
}
