//! Ctrl-C, and the children it must not leave behind.
//!
//! A terminal sends Ctrl-C to every process of its group, but a supervisor or an editor may signal this process alone.
//! So every child is registered here and ended from here. Should even this process be killed outright, a grading
//! program still notices: its standard input closes, and it exits.
//!
//! On Unix every child leads a process group of its own, so that what it started itself (rustc below cargo, a program
//! below a learner's code) ends with it. Elsewhere only the child is ended; what it started is left to the system.

use std::io;
use std::process::{Child, ChildStderr, ChildStdin, ChildStdout, Command, ExitStatus, exit};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

/// The exit status of a program that Ctrl-C ended, as shells report it: 128 + SIGINT.
const INTERRUPTED: i32 = 130;

static CHILDREN: Mutex<Vec<Registered>> = Mutex::new(Vec::new());

/// Whether grading programs may start. Changed and read only while holding [`CHILDREN`].
static GRADERS_STOPPED: AtomicBool = AtomicBool::new(false);

static IS_INTERRUPTED: AtomicBool = AtomicBool::new(false);

static BEFORE_EXIT: Mutex<Option<fn()>> = Mutex::new(None);

/// A child, and whether it is a grading program.
struct Registered {
    child: Arc<Mutex<Child>>,
    grader: bool,
}

/// From now on Ctrl-C ends all children, then this process.
///
/// # Panics
/// If it is called twice.
pub fn install() {
    ctrlc::set_handler(|| {
        // Set this first, so that a thread that sees a child die knows why.
        IS_INTERRUPTED.store(true, Ordering::SeqCst);
        // The lock is never released: no child may be started between the last kill and the exit.
        let children = lock(&CHILDREN);
        end(children.iter());
        if let Some(last) = *lock(&BEFORE_EXIT) {
            // The hook may panic if its reader is gone. This process still has to exit.
            let _ = std::panic::catch_unwind(last);
        }
        exit(INTERRUPTED);
    })
    .expect("the handler is installed once, at the start");
}

/// Whether Ctrl-C has come, so that how a child ended says nothing about the child.
pub fn is_interrupted() -> bool {
    IS_INTERRUPTED.load(Ordering::SeqCst)
}

/// Does short work that should not be left half done. Ctrl-C takes effect after it. The work must start no child through this module.
pub fn defer_during<T>(work: impl FnOnce() -> T) -> T {
    let _children = lock(&CHILDREN);
    work()
}

/// Registers what else to do before Ctrl-C ends this process, such as restoring the terminal.
pub fn before_exit(last: fn()) {
    *lock(&BEFORE_EXIT) = Some(last);
}

/// Ends the grading programs and lets none start until [`let_graders_start`]: their results are not wanted any more.
///
/// Cargo goes on. Killed, it would leave a rustc behind that writes into the folder of the next one.
pub fn stop_graders() {
    let children = lock(&CHILDREN);
    GRADERS_STOPPED.store(true, Ordering::SeqCst);
    end(children.iter().filter(|registered| registered.grader));
}

/// Grading programs may start again.
pub fn let_graders_start() {
    let _children = lock(&CHILDREN);
    GRADERS_STOPPED.store(false, Ordering::SeqCst);
}

/// Ends all children, because this process is about to exit.
pub fn end_children() {
    end(lock(&CHILDREN).iter());
}

fn end<'k>(children: impl Iterator<Item = &'k Registered>) {
    for registered in children {
        end_one(&mut lock(&registered.child));
    }
}

/// A child process that ends with this value, or on Ctrl-C, whichever comes first.
#[derive(Debug)]
pub struct Guarded(Arc<Mutex<Child>>);

impl Guarded {
    /// Starts `command`.
    ///
    /// # Errors
    /// If the system can't start it.
    pub fn spawn(command: &mut Command) -> io::Result<Guarded> {
        Guarded::start(command, false)
    }

    /// Starts a grading program.
    ///
    /// # Errors
    /// If the system can't start it, or after [`stop_graders`].
    pub fn spawn_grader(command: &mut Command) -> io::Result<Guarded> {
        Guarded::start(command, true)
    }

    fn start(command: &mut Command, grader: bool) -> io::Result<Guarded> {
        lead_a_group(command);
        let mut children = lock(&CHILDREN);
        if grader && GRADERS_STOPPED.load(Ordering::SeqCst) {
            return Err(io::Error::new(io::ErrorKind::Interrupted, "its result is not wanted any more"));
        }
        let child = Arc::new(Mutex::new(command.spawn()?));
        children.push(Registered { child: Arc::clone(&child), grader });
        Ok(Guarded(child))
    }

    /// The child's process id, which is not reused until this value is dropped.
    pub fn id(&self) -> u32 {
        lock(&self.0).id()
    }

    /// The writing end of its standard input, once, if that is a pipe.
    pub fn stdin(&self) -> Option<ChildStdin> {
        lock(&self.0).stdin.take()
    }

    /// The reading end of its standard output, once, if that is a pipe.
    pub fn stdout(&self) -> Option<ChildStdout> {
        lock(&self.0).stdout.take()
    }

    /// The reading end of its standard error, once, if that is a pipe.
    pub fn stderr(&self) -> Option<ChildStderr> {
        lock(&self.0).stderr.take()
    }

    /// The child's exit status, if it has ended.
    pub fn ended(&self) -> io::Result<Option<ExitStatus>> {
        lock(&self.0).try_wait()
    }

    /// Waits for the child to end, at most `patience`.
    pub fn wait(&self, patience: Duration) -> io::Result<Option<ExitStatus>> {
        let until = Instant::now() + patience;
        let mut pause = Duration::from_micros(200);
        loop {
            // The lock is free between two polls, so that Ctrl-C can still kill the child.
            if let Some(status) = self.ended()? {
                return Ok(Some(status));
            }
            if Instant::now() >= until {
                return Ok(None);
            }
            thread::sleep(pause);
            pause = (pause * 2).min(Duration::from_millis(20));
        }
    }

    /// Kills the child.
    pub fn kill(&self) {
        let mut child = lock(&self.0);
        end_one(&mut child);
        // It is dead, or was before; waiting only reaps it.
        let _ = child.wait();
    }
}

impl Drop for Guarded {
    fn drop(&mut self) {
        self.kill();
        lock(&CHILDREN).retain(|registered| !Arc::ptr_eq(&registered.child, &self.0));
    }
}

#[cfg(unix)]
fn lead_a_group(command: &mut Command) {
    std::os::unix::process::CommandExt::process_group(command, 0);
}

#[cfg(not(unix))]
fn lead_a_group(_command: &mut Command) {}

/// Ends a child and, where there are process groups, what it started. Once it has been reaped, its id may belong to
/// another process, so then nothing is done.
fn end_one(child: &mut Child) {
    if let Ok(None) = child.try_wait() {
        #[cfg(unix)]
        if let Ok(group) = i32::try_from(child.id()) {
            use nix::sys::signal::{Signal, killpg};
            // The only error is that it has ended in this very moment.
            let _ = killpg(nix::unistd::Pid::from_raw(group), Signal::SIGKILL);
        }
        let _ = child.kill();
    }
}

/// A panic elsewhere must not keep a child from being killed.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
