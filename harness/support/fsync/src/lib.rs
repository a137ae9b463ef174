//! Syncs files and folders to the disk, as far as the file system can: for the files of `run`, and the results of a class.
//! [`lock()`] locks a file, as far as the file system can, for all commands. [`rename`] waits for a file that is in use.

mod lock;
mod retry;

use std::fs::File;
use std::io;
use std::path::Path;

pub use self::lock::{Access, IfBusy, Locking, lock};
pub use self::retry::{rename, retry_while_in_use};

/// Syncs a file with one of the two methods of [`File`]. On macOS both are `F_FULLFSYNC`, which most network drives
/// refuse, although they know `fsync`. A sync that has really failed is never repeated: a second one may succeed
/// without having written anything.
pub fn file(file: &File, sync: fn(&File) -> io::Result<()>) -> io::Result<()> {
    match sync(file) {
        #[cfg(unix)]
        Err(error) if is_unsupported(&error) => Ok(rustix::fs::fsync(file)?),
        result => result,
    }
}

/// Makes the names in a folder durable. Windows and some file systems can't; that matters only for a power failure, not
/// for a kill.
pub fn folder(folder: &Path) -> io::Result<()> {
    if cfg!(unix) { unless_unsupported(file(&File::open(folder)?, File::sync_all)) } else { Ok(()) }
}

/// Some file systems can't sync a folder (fsync(2), `EINVAL`). PostgreSQL goes on without it, too.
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
        // Linux's procfs answers with EINVAL.
        #[cfg(target_os = "linux")]
        folder(Path::new("/proc")).unwrap();
    }

    #[test]
    fn a_file_in_use_is_waited_for_but_not_for_ever_and_other_errors_are_not_retried() {
        let attempts = |errno: Errno, refusals: usize| {
            let mut attempts = 0;
            let result = retry_while_in_use(|| {
                attempts += 1;
                if attempts <= refusals { Err(errno.into()) } else { Ok(()) }
            });
            (result.is_ok(), attempts)
        };
        assert_eq!(attempts(Errno::ACCESS, 3), (true, 4));
        assert_eq!(attempts(Errno::BUSY, usize::MAX), (false, 8));
        assert_eq!(attempts(Errno::NOENT, 1), (false, 1));
    }

    #[test]
    fn a_refused_sync_of_a_file_falls_back_to_fsync_and_a_failed_one_is_not_repeated() {
        let scratch = testkit::Scratch::new("fsync");
        let file = File::create(scratch.path("journal")).unwrap();
        assert!(super::file(&file, |_| Err(Errno::NOTSUP.into())).is_ok());
        assert!(super::file(&file, |_| Err(Errno::IO.into())).is_err());
    }
}
