//! Builds and installs the seccomp filters that restrict the system calls of a jailed program.
//!
//! A *way* to make a call is a list of conditions on its arguments.
//!
//! The term *first stage* is defined in `jail/src/lib.rs`.

use std::collections::BTreeMap;
use std::ffi::CStr;
use std::io;
use std::sync::OnceLock;

use rustix::process::{Signal, set_parent_process_death_signal};
use seccompiler::BpfProgram;

use super::calls::{self, Must};
use super::tree;
use crate::Conduct;

/// The placeholder for the process id in a filter that is built before the process exists. No real id has this value:
/// Linux's ids end at 2^22.
const PID: u32 = 0x7FFF_5AFE;

/// From here on, this thread and all its descendants can make only the calls of this conduct, and start `program`.
pub(super) fn confine(conduct: Conduct, program: &CStr) -> Result<(), String> {
    let filter = allow_only(conduct, std::process::id(), program);
    seccompiler::apply_filter(&filter).map_err(|error| {
        format!(
            "This kernel refuses to install a filter for system calls (seccomp): {error}. It may be built without \
             seccomp, or a container forbids it."
        )
    })
}

/// Locks the calling process in permanently. It can't start a process or program, open or look up a path, signal
/// another process, or send or receive a descriptor. It is killed when the thread that forked it ends. It may still
/// start threads: see [`no_threads`].
///
/// This is for a freshly forked process that is about to run untrusted code. It applies to the calling thread and to
/// the threads that it starts later, so it must be called while there is no other thread. It only adds to the
/// restrictions of [`Conduct::Worker`]: on its own, without the launcher, it is not a jail.
///
/// # Errors
/// If the kernel refuses. The process isn't locked in then, and should end.
pub fn no_more_processes() -> io::Result<()> {
    let mut filter = GIVEN_UP.get_or_init(Template::new).clone();
    set_parent_process_death_signal(Some(Signal::KILL))?;
    seccompiler::apply_filter(filter.of(std::process::id())).map_err(io::Error::other)
}

/// From here on, the calling thread and every process that it forks is ended by SIGSYS if it starts a thread.
///
/// Linux limits the threads of a user or of a container, not those of a program. So one program that may start threads
/// can take all of them. The process is killed instead of getting an error. That way its caller knows why, and can run
/// it again where it harms nobody. This works only together with [`Conduct::Worker`], which has no `clone3`.
///
/// # Errors
/// If the kernel refuses.
pub fn no_threads() -> io::Result<()> {
    let thread = Must::Have(0, libc::CLONE_THREAD as u32, libc::CLONE_THREAD as u32);
    let calls = Calls::from([(number(libc::SYS_clone), vec![vec![thread]])]);
    let filter = tree::filter(&calls, libc::SECCOMP_RET_KILL_PROCESS, libc::SECCOMP_RET_ALLOW);
    seccompiler::apply_filter(&filter).map_err(io::Error::other)
}

/// Builds the filter that [`no_more_processes`] installs, so that forked processes inherit it. Call this before many
/// forks.
pub fn prepare() {
    GIVEN_UP.get_or_init(Template::new);
}

/// Built once per process; forked processes inherit it.
static GIVEN_UP: OnceLock<Template> = OnceLock::new();

/// A filter with one gap, for the process id.
#[derive(Clone)]
struct Template {
    filter: BpfProgram,
    gap: usize,
}

impl Template {
    fn new() -> Self {
        let filter = tree::filter(&given_up(), MISSING, libc::SECCOMP_RET_ALLOW);
        let gaps: Vec<usize> = (0..filter.len()).filter(|&at| filter[at].k == PID).collect();
        let [gap] = gaps[..] else { panic!("a filter names the process once, not {} times", gaps.len()) };
        Template { filter, gap }
    }

    fn of(&mut self, pid: u32) -> &BpfProgram {
        self.filter[self.gap].k = pid;
        &self.filter
    }
}

/// Calls by number, each with the ways in which it may be made.
type Calls = BTreeMap<u32, Vec<Vec<Must>>>;

/// The answer to a call that doesn't exist.
const MISSING: u32 = libc::SECCOMP_RET_ERRNO | libc::ENOSYS as u32;

/// The filter of the first stage: it allows the listed calls, and nothing else.
fn allow_only(conduct: Conduct, pid: u32, program: &CStr) -> BpfProgram {
    tree::filter(&first_stage(conduct, pid, program), libc::SECCOMP_RET_ALLOW, MISSING)
}

fn first_stage(conduct: Conduct, pid: u32, program: &CStr) -> Calls {
    let allowed = calls::allowed(conduct, pid, program);
    allowed.into_iter().map(|(call, ways)| (number(call), ways)).collect()
}

fn number(call: libc::c_long) -> u32 {
    u32::try_from(call).expect("calls have small numbers")
}

/// The calls that `no_more_processes` forbids.
fn given_up() -> Calls {
    let calls = calls::GIVEN_UP.iter().chain(calls::GIVEN_UP_OLDER);
    let mut given_up: Calls = calls.map(|&call| (number(call), Vec::new())).collect();
    let one_way = [
        (libc::SYS_clone, Must::Have(0, libc::CLONE_THREAD as u32, 0)),
        (libc::SYS_tgkill, Must::NotBe(0, PID)),
        (libc::SYS_prctl, Must::Be(0, libc::PR_SET_PDEATHSIG as u32)),
        // These would leave a trace on files that other processes have open too.
        (libc::SYS_fcntl, Must::Be(1, libc::F_SETFL as u32)),
        (libc::SYS_ioctl, Must::Be(1, libc::FIONBIO as u32)),
    ];
    given_up.extend(one_way.map(|(call, must)| (number(call), vec![vec![must]])));
    given_up
}

#[cfg(test)]
mod tests;
