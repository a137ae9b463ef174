//! Folders for jobs: one for each run, and in it one for each source that is being compiled and judged.
//!
//! A run that is killed leaves its folder behind, with a program of several megabytes for each job in progress. The
//! next run removes it. To show that it is alive, a run holds a lock in its folder. The system releases the lock
//! however the process ends. A process id would not work, because it may have been reused. On a drive without locks,
//! no run can tell that another is dead, so none removes anything.

use std::fs::{self, File};
use std::io;
use std::path::Path;

use fsync::{Access, IfBusy, Locking};
use tempfile::TempDir;

/// The file in a run's folder that it holds a lock on.
const LOCK: &str = "lock";

/// The file beside the folders that is locked while a folder is made or removed. Without it, the folder of a run that
/// has not taken its lock yet would look like that of a dead run.
const GATE: &str = "gate";

/// The folder of a run. It is removed when this value is dropped.
pub struct Jobs {
    folder: TempDir,
    _lock: File,
}

impl Jobs {
    /// Makes a folder inside `all`, which need not exist, and removes the folders of runs that have ended.
    ///
    /// # Errors
    /// When a folder can't be written.
    pub fn open(all: &Path) -> io::Result<Jobs> {
        // The jobs hold students' code.
        system::files::create_private_folder(all)?;
        let gate = File::create(all.join(GATE))?;
        if fsync::lock(&gate, Access::Exclusive, IfBusy::Wait) == Locking::Held {
            remove_dead(all)?;
        }
        let folder = tempfile::Builder::new().prefix("run-").tempdir_in(all)?;
        let lock = File::create(folder.path().join(LOCK))?;
        fsync::lock(&lock, Access::Exclusive, IfBusy::Wait);
        Ok(Jobs { folder, _lock: lock })
    }

    /// Where jobs have their folders.
    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// An empty folder for a job, which is removed when the value is dropped.
    ///
    /// # Errors
    /// When it can't be made.
    pub fn begin(&self) -> io::Result<TempDir> {
        tempfile::tempdir_in(self.folder())
    }
}

fn remove_dead(all: &Path) -> io::Result<()> {
    for entry in fs::read_dir(all)?.flatten().filter(|entry| entry.path().is_dir()) {
        let lock = File::open(entry.path().join(LOCK));
        let is_alive = lock.is_ok_and(|lock| fsync::lock(&lock, Access::Exclusive, IfBusy::GiveUp) != Locking::Held);
        if !is_alive {
            // It is only clutter.
            let _ = fs::remove_dir_all(entry.path());
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_removes_what_a_dead_one_has_left_and_nothing_of_one_that_goes_on() {
        let all = tempfile::tempdir().unwrap();
        let dead = all.path().join("run-dead");
        fs::create_dir_all(dead.join("job/made")).unwrap();
        fs::write(dead.join(LOCK), "").unwrap();
        let first = Jobs::open(all.path()).unwrap();
        let job = first.begin().unwrap();
        let second = Jobs::open(all.path()).unwrap();
        assert!(!dead.exists() && job.path().is_dir());
        assert_ne!(first.folder.path(), second.folder.path());
        drop(job);
        drop((first, second));
        let left: Vec<_> = fs::read_dir(all.path()).unwrap().map(|entry| entry.unwrap().file_name()).collect();
        assert_eq!(left, [GATE]);
    }
}
