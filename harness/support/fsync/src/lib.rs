//! What the standard library lacks for files: [`lock()`] locks one, and [`folder`] syncs the names in a folder to the disk.

mod lock;

use std::fs::File;
use std::io::{self, ErrorKind};
use std::path::Path;

pub use self::lock::{Access, IfBusy, Locking, lock};

/// Makes the names in a folder durable. Windows and some file systems can't; that matters only for a power failure, not
/// for a kill.
pub fn folder(folder: &Path) -> io::Result<()> {
    if cfg!(unix) { unless_unsupported(File::open(folder)?.sync_all()) } else { Ok(()) }
}

/// Some file systems can't sync a folder (fsync(2), `EINVAL`). PostgreSQL goes on without it, too.
fn unless_unsupported(synced: io::Result<()>) -> io::Result<()> {
    match synced {
        Err(error) if matches!(error.kind(), ErrorKind::InvalidInput | ErrorKind::Unsupported) => Ok(()),
        synced => synced,
    }
}

#[cfg(all(test, unix))]
mod tests {
    use rustix::io::Errno;

    use super::*;

    #[test]
    fn a_folder_that_cannot_be_synced_is_no_error_but_a_failed_write_is() {
        for errno in [Errno::INVAL, Errno::OPNOTSUPP, Errno::NOSYS] {
            assert!(unless_unsupported(Err(errno.into())).is_ok(), "{errno}");
        }
        for errno in [Errno::IO, Errno::NOSPC, Errno::DQUOT, Errno::ROFS] {
            assert!(unless_unsupported(Err(errno.into())).is_err(), "{errno}");
        }
        // Linux's procfs answers with EINVAL.
        #[cfg(target_os = "linux")]
        folder(Path::new("/proc")).unwrap();
    }
}
