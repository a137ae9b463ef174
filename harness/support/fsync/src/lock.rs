//! Locks of the operating system. Such a lock is released when its file is closed, however its holder ends.

use std::fs::File;
use std::io;

use fs4::{FileExt, TryLockError};

/// Who else may hold a lock at the same time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Access {
    /// Nobody.
    Exclusive,
    /// Others with shared access.
    Shared,
}

/// What to do if somebody else holds a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum IfBusy {
    /// Wait until it is free.
    Wait,
    /// Return [`Locking::Busy`].
    GiveUp,
}

/// The result of an attempt to lock a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Locking {
    /// The caller holds the lock.
    Held,
    /// Somebody else holds it.
    Busy,
    /// The file can't be locked, as on some network drives. A command is mostly alone, so it goes on without the lock. But
    /// it must not remove anything that another command may be using.
    Unavailable,
}

/// Locks a file for as long as it is open.
pub fn lock(file: &File, access: Access, if_busy: IfBusy) -> Locking {
    loop {
        let result = match (access, if_busy) {
            (Access::Exclusive, IfBusy::Wait) => FileExt::lock(file).map_err(TryLockError::Error),
            (Access::Shared, IfBusy::Wait) => FileExt::lock_shared(file).map_err(TryLockError::Error),
            (Access::Exclusive, IfBusy::GiveUp) => FileExt::try_lock(file),
            (Access::Shared, IfBusy::GiveUp) => FileExt::try_lock_shared(file),
        };
        match result {
            Ok(()) => return Locking::Held,
            Err(TryLockError::WouldBlock) => return Locking::Busy,
            Err(TryLockError::Error(error)) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(TryLockError::Error(_)) => return Locking::Unavailable,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_shared_locks_are_held_together() {
        let scratch = testkit::Scratch::new("fsync-lock");
        let [first, second, third] = [(); 3].map(|()| File::create(scratch.path("lock")).unwrap());
        assert_eq!(lock(&first, Access::Shared, IfBusy::Wait), Locking::Held);
        assert_eq!(lock(&second, Access::Shared, IfBusy::GiveUp), Locking::Held);
        assert_eq!(lock(&third, Access::Exclusive, IfBusy::GiveUp), Locking::Busy);
    }

    /// Linux refuses to lock a file that is opened only as a path.
    #[test]
    #[cfg(target_os = "linux")]
    fn a_file_that_cannot_be_locked_is_not_taken_for_a_busy_one() {
        use rustix::fs::{Mode, OFlags};

        let scratch = testkit::Scratch::new("fsync-no-lock");
        File::create(scratch.path("lock")).unwrap();
        let file = File::from(rustix::fs::open(scratch.path("lock"), OFlags::PATH, Mode::empty()).unwrap());
        for if_busy in [IfBusy::Wait, IfBusy::GiveUp] {
            assert_eq!(lock(&file, Access::Exclusive, if_busy), Locking::Unavailable);
        }
    }
}
