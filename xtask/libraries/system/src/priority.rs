//! The scheduling priority of a child process.
//!
//! Unix changes the priority of a process that exists, and Windows sets it when the process is created. So there are two
//! calls, and on each system one of them does nothing.

use std::process::Command;

/// How much of the processor a child gets while other programs want it too.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Priority {
    /// As much as this process.
    Normal,
    /// What the others leave.
    Low,
}

impl Priority {
    /// To be called before `command` is started.
    pub fn before_start(self, command: &mut Command) {
        if self == Priority::Low {
            system::lower_before_start(command);
        }
    }

    /// To be called with the id of the child, which leads a process group. If the system refuses, the child keeps its
    /// priority.
    pub fn after_start(self, child: u32) {
        if self == Priority::Low {
            system::lower_after_start(child);
        }
    }
}

#[cfg(unix)]
mod system {
    use rustix::process::{Pid, setpriority_pgrp};

    const MAX_NICENESS: i32 = 19;

    pub(super) fn lower_before_start(_command: &mut super::Command) {}

    /// Linux has a niceness for each thread. The group covers the threads that the child has started already.
    pub(super) fn lower_after_start(child: u32) {
        if let Some(group) = i32::try_from(child).ok().and_then(Pid::from_raw) {
            let _ = setpriority_pgrp(Some(group), MAX_NICENESS);
        }
    }
}

#[cfg(windows)]
mod system {
    use std::os::windows::process::CommandExt;

    const IDLE_PRIORITY_CLASS: u32 = 0x40;

    pub(super) fn lower_before_start(command: &mut super::Command) {
        command.creation_flags(IDLE_PRIORITY_CLASS);
    }

    pub(super) fn lower_after_start(_child: u32) {}
}

#[cfg(not(any(unix, windows)))]
mod system {
    pub(super) fn lower_before_start(_command: &mut super::Command) {}

    pub(super) fn lower_after_start(_child: u32) {}
}
