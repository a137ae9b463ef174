//! Mutual exclusion between commands that know nothing of each other.
//!
//! The lock is an operating system lock, not the file's existence. So it is released when its holder ends, however that
//! happens.

use std::fs::{self, File};
use std::io;
use std::path::Path;

use fsync::{Access, IfBusy, Locking};

/// A lock that is held as long as this value lives.
#[derive(Debug)]
pub struct Lock {
    /// None where there are no locks: some network drives, a folder that can't be written. A command is mostly alone, and
    /// refusing it there would help nobody.
    _file: Option<File>,
}

impl Lock {
    /// Takes the lock of this name, waiting if necessary; `busy` is called once if another process holds it.
    pub fn take(path: &Path, busy: impl FnOnce()) -> Lock {
        let Ok(file) = open(path) else { return Lock { _file: None } };
        if fsync::lock(&file, Access::Exclusive, IfBusy::GiveUp) == Locking::Busy {
            busy();
            fsync::lock(&file, Access::Exclusive, IfBusy::Wait);
        }
        Lock { _file: Some(file) }
    }

    /// Takes the lock unless another process holds it. `unavailable` is called if the drive has no locks.
    pub fn take_unless_busy(path: &Path, unavailable: impl FnOnce()) -> Option<Lock> {
        let Ok(file) = open(path) else { return Some(Lock { _file: None }) };
        match fsync::lock(&file, Access::Exclusive, IfBusy::GiveUp) {
            Locking::Busy => return None,
            Locking::Held => {}
            _ => unavailable(),
        }
        Some(Lock { _file: Some(file) })
    }

    /// Takes the lock if it is certainly free. Where there are no locks, that is never certain.
    pub fn try_take(path: &Path) -> Option<Lock> {
        let file = open(path).ok()?;
        (fsync::lock(&file, Access::Exclusive, IfBusy::GiveUp) == Locking::Held).then_some(Lock { _file: Some(file) })
    }

    /// Whether this folder is on a drive without locks.
    pub fn is_unavailable_in(folder: &Path) -> bool {
        let probe = open(&folder.join("probe.lock"));
        probe.is_ok_and(|file| fsync::lock(&file, Access::Shared, IfBusy::GiveUp) == Locking::Unavailable)
    }

    /// Whether somebody holds the lock. Where there are no locks, nobody does.
    pub fn is_held(path: &Path) -> bool {
        open(path).is_ok_and(|file| fsync::lock(&file, Access::Shared, IfBusy::GiveUp) == Locking::Busy)
    }
}

/// The note of a command that would refuse a second one in this folder, if the drive had locks.
pub fn describe_no_locks(folder: &Path) -> String {
    format!(
        "{} is on a drive without file locks, so a second run there can't be detected. Don't start another until this \
         one has finished.",
        folder.display()
    )
}

fn open(path: &Path) -> io::Result<File> {
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    // On NFS, a shared lock needs a file that is open for reading.
    File::options().read(true).write(true).create(true).truncate(false).open(path)
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};
    use std::sync::mpsc::channel;
    use std::thread;

    use testkit::Scratch;

    use super::*;

    #[test]
    fn the_second_says_that_it_waits_and_goes_on_when_the_first_is_through() {
        let scratch = Scratch::new("lock");
        let path = scratch.0.join("deep/lock");
        let first = Lock::take(&path, || panic!("nobody else is there"));
        assert!(Lock::try_take(&path).is_none());
        assert!(Lock::take_unless_busy(&path, || panic!("there are locks")).is_none());
        assert!(!Lock::is_unavailable_in(&scratch.0));
        let through = AtomicBool::new(false);
        let (sender, waits) = channel();
        thread::scope(|scope| {
            scope.spawn(|| {
                let _second = Lock::take(&path, || sender.send(()).expect("the test listens"));
                assert!(through.load(Ordering::SeqCst));
            });
            waits.recv().expect("the second waits");
            through.store(true, Ordering::SeqCst);
            drop(first);
        });
        assert!(Lock::try_take(&path).is_some());
    }

    #[test]
    fn where_no_lock_can_be_there_is_no_waiting() {
        let scratch = Scratch::new("no-lock");
        scratch.write("taken", "a file where the folder should be");
        drop(Lock::take(&scratch.0.join("taken/lock"), || panic!("nobody else is there")));
        assert!(Lock::take_unless_busy(&scratch.0.join("taken/lock"), || {}).is_some());
    }
}
