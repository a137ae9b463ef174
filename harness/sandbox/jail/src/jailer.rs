//! Builds the commands that start programs in the jail.
//!
//! The terms *cell* and *launcher* are defined in `jail/src/lib.rs`.

use std::fmt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::{Cell, arguments};

/// Starts programs through the launcher, or without a jail if there is no launcher.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Jailer {
    launcher: Option<PathBuf>,
}

/// Why programs can't be sandboxed here, in words, and what to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lack {
    message: String,
}

impl Lack {
    fn new(message: impl Into<String>) -> Self {
        Lack { message: message.into() }
    }
}

impl fmt::Display for Lack {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for Lack {}

impl Jailer {
    /// A jailer that uses this launcher: the program `jail` that this crate builds.
    pub fn new(launcher: impl Into<PathBuf>) -> Self {
        Jailer { launcher: Some(launcher.into()) }
    }

    /// A jailer that jails nothing: programs run unrestricted, in a process group of their own and with an empty
    /// environment.
    pub fn unsandboxed() -> Self {
        Jailer { launcher: None }
    }

    /// Starts a jail, and tests whether it holds.
    ///
    /// # Errors
    /// If this machine can't jail programs. The error says what is missing.
    pub fn probe(&self) -> Result<(), Lack> {
        let Some(launcher) = &self.launcher else {
            return Err(Lack::new("Without a launcher there is no sandbox: programs can do whatever you can."));
        };
        let output = Command::new(launcher).arg(arguments::PROBE).stdin(Stdio::null()).output().map_err(|error| {
            Lack::new(format!("The launcher {} can't be started: {error}. Build it again.", launcher.display()))
        })?;
        if output.status.success() {
            return Ok(());
        }
        let stderr = String::from_utf8_lossy(&output.stderr);
        let stderr = stderr.trim().trim_start_matches("jail: ");
        Err(if stderr.is_empty() {
            Lack::new(format!("The launcher {} ended with {}.", launcher.display(), output.status))
        } else {
            Lack::new(stderr)
        })
    }

    /// A command that starts `program` in `cell`.
    ///
    /// The caller adds arguments. It may set the environment (empty by default) and the working folder (the root by
    /// default). Standard input is empty. Standard output and error are inherited from the caller, unless
    /// [`run`](crate::run) collects them.
    ///
    /// In a jail, the program ends with the **thread** that started it, because that is what the kernel watches. So
    /// don't start it from a thread that ends before it does. Also, the launcher creates a session, so don't call
    /// `CommandExt::process_group`.
    pub fn command(&self, cell: &Cell, program: &Path) -> Command {
        let program = arguments::absolute(program);
        let mut command = match &self.launcher {
            Some(launcher) => {
                let mut command = Command::new(launcher);
                command.args(arguments::write(cell, std::process::id())).arg(program);
                command
            }
            None => alone(program),
        };
        command.env_clear().stdin(Stdio::null()).current_dir(if cfg!(windows) { "." } else { "/" });
        command
    }
}

/// Without a launcher there still has to be a process group that can be killed as a whole.
#[cfg(unix)]
fn alone(program: PathBuf) -> Command {
    use std::os::unix::process::CommandExt;
    let mut command = Command::new(program);
    command.process_group(0);
    command
}

#[cfg(not(unix))]
fn alone(program: PathBuf) -> Command {
    Command::new(program)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_jails_nothing_says_so() {
        assert!(Jailer::unsandboxed().probe().unwrap_err().to_string().contains("there is no sandbox"));
    }

    #[test]
    fn a_launcher_that_is_not_there_is_named() {
        let lack = Jailer::new("/nowhere/jail").probe().unwrap_err().to_string();
        assert!(lack.contains("/nowhere/jail") && lack.contains("Build it"), "{lack}");
    }
}
