//! The programs of one run, safe from other commands.
//!
//! Two commands in one checkout have one build folder. What they compile has the same names there: the list of guests,
//! the program made of them, the program of a chapter. So they take turns at compiling, and each moves its programs
//! away before the next begins. Running needs no lock.
//!
//! The book compiles the programs of its lessons in the same build folder, so that they and the checks share the
//! harness and the chapters. Only one cargo can work there at a time. A command that waits for the build lock therefore
//! holds a second lock, and the book ends its cargo as soon as it sees that. A lesson that no reader waits for is
//! compiled with the lowest priority. The bootstrap has no file locks, so while it rebuilds the command it keeps
//! renewing the date of a file instead (`xtask/libraries/toolchain/src/rebuilding.rs`), and the book gives way to that too.

use std::cell::OnceCell;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;
use std::{fs, io, thread};

use course::Context;
use system::lock::Lock;
use system::meter::Meter;
use system::{Failure, files};
use toolchain::rebuilding;

use crate::compile::BuildResult;

/// How often a build in the background looks whether another command wants to compile.
const POLL: Duration = Duration::from_millis(25);

/// While this value lives, no other command compiles.
#[derive(Debug)]
pub struct BuildLock {
    _lock: Lock,
}

impl BuildLock {
    /// Waits for the lock, and says so.
    pub fn take(context: &Context, meter: &Meter) -> BuildLock {
        let mut waiting = None;
        let busy = || {
            meter.begin_step("waiting for another `cargo xtask` that is compiling");
            waiting = Some(Lock::take(&BuildLock::path_of_waiting(context), || {}));
        };
        BuildLock { _lock: Lock::take(&BuildLock::path(context), busy) }
    }

    /// Runs `build` with the lock, after all commands that wait for it. As soon as another one waits or is being
    /// rebuilt, the meter is [cancelled](Meter::cancel). Returns `None` if it was cancelled, by that or by the caller.
    pub fn in_background<T>(context: &Context, meter: &Meter, build: impl FnOnce(&BuildLock) -> T) -> Option<T> {
        let is_wanted =
            || Lock::is_held(&BuildLock::path_of_waiting(context)) || rebuilding::is_announced(&context.scratch());
        let try_take = || if is_wanted() { None } else { Lock::take_unless_busy(&BuildLock::path(context), || {}) };
        let build_lock = loop {
            match try_take() {
                Some(lock) => break BuildLock { _lock: lock },
                None if meter.is_cancelled() => return None,
                None => meter.begin_step("waiting for another `cargo xtask` that is compiling"),
            }
            thread::sleep(POLL);
        };
        let built = thread::scope(|scope| {
            let (_is_building, end_of_build) = mpsc::channel::<()>();
            scope.spawn(move || {
                while end_of_build.recv_timeout(POLL) == Err(RecvTimeoutError::Timeout) {
                    if is_wanted() {
                        meter.cancel();
                    }
                }
            });
            build(&build_lock)
        });
        (!meter.is_cancelled()).then_some(built)
    }

    /// Whether a command is compiling in this checkout.
    pub fn is_taken(context: &Context) -> bool {
        Lock::is_held(&BuildLock::path(context))
    }

    fn path(context: &Context) -> PathBuf {
        context.scratch().join("compiling.lock")
    }

    /// The lock that the first of the waiting commands holds.
    fn path_of_waiting(context: &Context) -> PathBuf {
        context.scratch().join("waiting.lock")
    }
}

/// Where the programs of a run are, until this value is dropped.
#[derive(Debug)]
pub struct Programs {
    above: PathBuf,
    own: OnceCell<Own>,
}

#[derive(Debug)]
struct Own {
    folder: PathBuf,
    lock: Option<Lock>,
}

/// The name of the lock in the folder of a run, by which others see that it still goes on.
const LOCK: &str = "lock";

impl Programs {
    /// An empty set of programs.
    pub fn new(context: &Context) -> Programs {
        Programs { above: context.scratch().join("runs"), own: OnceCell::new() }
    }

    /// Moves the program away from where the next build would overwrite it. The lock must be held until here.
    ///
    /// # Errors
    /// If the build folder can't be written.
    pub fn keep(&self, _build_lock: &BuildLock, build_result: BuildResult) -> Result<BuildResult, Failure> {
        let Some(built) = &build_result.program else { return Ok(build_result) };
        let own = match self.own.get() {
            Some(own) => own,
            None => {
                let own = Own::new(&self.above).map_err(|error| files::cannot_write(&self.above, &error))?;
                self.own.get_or_init(|| own)
            }
        };
        let kept = own.folder.join(built.file_name().unwrap_or_default());
        copy(built, &kept).map_err(|error| files::cannot_write(&kept, &error))?;
        Ok(BuildResult { program: Some(kept), ..build_result })
    }
}

/// Copies a program.
///
/// macOS scans every new file before it runs it, which takes longer than a check. A hard link is not a new file, and
/// linkers there never write into an old file; elsewhere some do.
///
/// # Errors
/// Any error of the file system.
pub fn copy(from: &Path, to: &Path) -> io::Result<()> {
    if cfg!(target_os = "macos") && fs::hard_link(from, to).is_ok() {
        return Ok(());
    }
    fs::copy(from, to).map(drop)
}

impl Own {
    fn new(above: &Path) -> io::Result<Own> {
        fs::create_dir_all(above)?;
        remove_old(above);
        for number in 0.. {
            let folder = above.join(format!("{}-{number}", std::process::id()));
            match fs::create_dir(&folder) {
                Ok(()) => return Ok(Own { lock: Lock::try_take(&folder.join(LOCK)), folder }),
                // Another run of this process, or of one of the same number in another container.
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
                Err(error) => return Err(error),
            }
        }
        unreachable!("no process has that many runs")
    }
}

/// Removes what runs that were killed have left.
fn remove_old(above: &Path) {
    for run in fs::read_dir(above).into_iter().flatten().flatten().map(|entry| entry.path()) {
        if let Some(lock) = Lock::try_take(&run.join(LOCK)) {
            // Some systems can't remove an open file. No other command looks here, because compiling needs the build lock.
            drop(lock);
            let _ = fs::remove_dir_all(&run);
        }
    }
}

impl Drop for Own {
    fn drop(&mut self) {
        self.lock = None;
        let _ = fs::remove_dir_all(&self.folder);
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    #[test]
    fn a_run_removes_what_a_killed_one_left_and_not_what_another_uses() {
        let scratch = Scratch::new("runs");
        scratch.write("1-0/lock", "");
        scratch.write("1-0/grade", "left");
        let first = Own::new(&scratch.0).unwrap();
        let second = Own::new(&scratch.0).unwrap();
        assert!(first.folder.exists() && second.folder.exists() && !scratch.0.join("1-0").exists());
        drop((first, second));
        assert_eq!(fs::read_dir(&scratch.0).unwrap().count(), 0);
    }
}
