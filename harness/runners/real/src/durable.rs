//! Files that survive a power failure, as far as the file system can promise that.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::Path;

/// Replaces a file as a whole: a crash leaves the old one or the new one. Returns the file, open at its end.
pub fn replace(path: &Path, bytes: &[u8]) -> io::Result<File> {
    let new = path.with_extension("new");
    let mut file = File::create(&new)?;
    file.write_all(bytes)?;
    sync_file(&file, File::sync_all)?;
    fs::rename(new, path)?;
    path.parent().map_or(Ok(()), sync_folder)?;
    Ok(file)
}

/// Creates a folder, unless it exists, and makes its name durable.
pub fn create_folder(folder: &Path) -> io::Result<()> {
    fs::create_dir_all(folder)?;
    folder.parent().map_or(Ok(()), sync_folder)
}

/// Syncs a file with one of the two methods of [`File`]. On macOS both are `F_FULLFSYNC`, which most network drives
/// refuse, although they know `fsync`. A sync that has really failed is never repeated: a second one may succeed
/// without having written anything.
pub fn sync_file(file: &File, sync: fn(&File) -> io::Result<()>) -> io::Result<()> {
    match sync(file) {
        #[cfg(unix)]
        Err(error) if is_unsupported(&error) => Ok(rustix::fs::fsync(file)?),
        result => result,
    }
}

/// Makes the names in a folder durable. Windows and some file systems can't; that matters only for a power failure, not
/// for a kill.
fn sync_folder(folder: &Path) -> io::Result<()> {
    if cfg!(unix) { unless_unsupported(sync_file(&File::open(folder)?, File::sync_all)) } else { Ok(()) }
}

fn unless_unsupported(synced: io::Result<()>) -> io::Result<()> {
    synced.or_else(|error| if is_unsupported(&error) { Ok(()) } else { Err(error) })
}

/// Whether an error says that the file system has no such sync, and not that a write has failed.
fn is_unsupported(error: &io::Error) -> bool {
    #[cfg(unix)]
    {
        use rustix::io::Errno;
        let refusals = [Errno::INVAL, Errno::BADF, Errno::NOTSUP, Errno::OPNOTSUPP, Errno::NOSYS, Errno::NOTTY];
        if Errno::from_io_error(error).is_some_and(|errno| refusals.contains(&errno)) {
            return true;
        }
    }
    error.kind() == io::ErrorKind::Unsupported
}

#[cfg(all(test, unix))]
mod tests {
    use rustix::io::Errno;

    use super::*;

    #[test]
    fn a_folder_that_cannot_be_synced_is_no_error_but_a_failed_write_is() {
        for errno in [Errno::INVAL, Errno::BADF, Errno::NOTSUP, Errno::NOSYS, Errno::NOTTY] {
            assert!(unless_unsupported(Err(errno.into())).is_ok(), "{errno}");
        }
        for errno in [Errno::IO, Errno::NOSPC, Errno::DQUOT, Errno::ROFS] {
            assert!(unless_unsupported(Err(errno.into())).is_err(), "{errno}");
        }
    }

    #[test]
    fn a_refused_sync_of_a_file_falls_back_to_fsync_and_a_failed_one_is_not_repeated() {
        let file = tempfile::tempfile().unwrap();
        assert!(sync_file(&file, |_| Err(Errno::NOTSUP.into())).is_ok());
        assert!(sync_file(&file, |_| Err(Errno::IO.into())).is_err());
    }
}
