//! What is left of a program whose parent was killed.
//!
//! A jailed program ends with its parent, but it counts against the limit on processes until somebody has waited for it. That is the task
//! of process 1, and in many containers process 1 does not do it.

/// This process, as the one that inherits whatever its descendants leave behind (`PR_SET_CHILD_SUBREAPER`).
#[derive(Clone, Copy, Debug)]
pub struct Reaper(());

#[cfg(target_os = "linux")]
impl Reaper {
    /// Makes this process one, for good. None where the system does not let it.
    pub fn become_one() -> Option<Reaper> {
        rustix::process::set_child_subreaper(Some(rustix::process::getpid())).ok().map(Reaper)
    }

    /// Kills a process and its group, and waits until nothing is left of them.
    ///
    /// Its parent was a child of this process, has ended, and has never waited for it. So `leader` is still its number, and no other's.
    pub fn end_group(self, leader: u32) {
        use rustix::io::retry_on_intr;
        use rustix::process::{Pid, Signal, WaitOptions, kill_process, kill_process_group, waitpgid, waitpid};
        let Some(leader) = i32::try_from(leader).ok().and_then(Pid::from_raw) else { return };
        // It may not lead a group yet. Each of these fails only where there is nobody.
        let _ = kill_process(leader, Signal::KILL);
        let _ = kill_process_group(leader, Signal::KILL);
        let _ = retry_on_intr(|| waitpid(Some(leader), WaitOptions::empty()));
        while retry_on_intr(|| waitpgid(leader, WaitOptions::empty())).is_ok() {}
    }
}

#[cfg(not(target_os = "linux"))]
impl Reaper {
    /// None: only Linux has such a thing.
    pub fn become_one() -> Option<Reaper> {
        None
    }

    /// Never called, as there is no reaper here.
    pub fn end_group(self, _leader: u32) {}
}
