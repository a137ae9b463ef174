//! Commands that are programs of their own.
//!
//! Each has more to compile than a learner should wait for, so it is a crate that is built when it is first asked for. It gets the
//! command line as it was typed, and its exit status is the answer.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use course::{Context, checkout};
use system::Failure;
use system::meter::Meter;

use crate::compile;
use crate::programs::BuildLock;

/// A program that a command hands over to.
#[derive(Clone, Copy, Debug)]
pub struct Tool {
    /// The name of the program and of its package.
    name: &'static str,
    /// A description that follows the word "compiling".
    what: &'static str,
}

/// The program behind `book`.
pub const BOOK: Tool = Tool { name: "book", what: "the book server" };

/// The program behind `grade`.
pub const CLASS: Tool = Tool { name: "class", what: "the class grader" };

/// The program behind `debug`.
pub const DEBUGGER: Tool = Tool { name: "debugger", what: "the debugger" };

/// The program behind `play`.
pub const PLAY: Tool = Tool { name: "play", what: "the server of `play`" };

/// The program behind `sheet`.
pub const SHEET: Tool = Tool { name: "sheet", what: "the problem generator" };

/// The program behind `update`.
pub const UPDATE: Tool = Tool { name: "update", what: "the updater" };

/// The program behind `handout`.
pub const HANDOUT: Tool = Tool { name: "handout", what: "the program that makes handouts" };

/// The program behind `new`, `stubs`, `prove`, `test` and `ci`.
pub const AUTHOR: Tool = Tool { name: "author", what: "the authors' commands" };

/// The learner's command itself.
pub const COMMAND: Tool = Tool { name: "xtask", what: "the command" };

/// Builds the program for the course in `root`, and replaces this process with it.
///
/// # Errors
/// If it does not compile, or can't be started.
pub fn run(root: &Path, tool: Tool, args: &[OsString]) -> Result<ExitCode, Failure> {
    exec(Command::new(program(root, tool)?).args(args))
}

/// Builds the program for the course in `root`. It is of the same version as this one, and is built beside it: that may
/// be a newer version than `root`, whose `update` was asked for.
///
/// # Errors
/// If it does not compile.
pub fn program(root: &Path, tool: Tool) -> Result<PathBuf, Failure> {
    let other = if checkout::is_where_built(root) { None } else { checkout::own_course() };
    let mut build = ["build", "-p", tool.name, "--bin", tool.name].map(str::to_owned).to_vec();
    let build_folder = other.as_deref().and_then(checkout::build_folder);
    build.extend(build_folder.map(|folder| format!("--target-dir={}", folder.display())));
    let context = Context::without_course(other.unwrap_or_else(|| root.to_owned()));
    let meter = Meter::new();
    // The program takes its own turns at compiling.
    let _build_lock = BuildLock::take(&context, &meter);
    meter.begin_step(&format!("compiling {}", tool.what));
    let output = compile::cargo(&context, &meter, tool.name, &build, &[])?;
    meter.clear();
    let program = output.program.clone().filter(|_| output.success);
    program.ok_or_else(|| output.failure(&context.root, &format!("Compiling {} failed", tool.what)))
}

/// Replaces this process with the program. Ctrl-C, the scheduler's signals and the waiting parent then deal with the
/// program itself.
///
/// # Errors
/// If it can't be started.
#[cfg(unix)]
pub fn exec(command: &mut Command) -> Result<ExitCode, Failure> {
    let error = std::os::unix::process::CommandExt::exec(command);
    Err(cannot_start(command, &error))
}

/// Where a process can't become another program, it waits for it.
///
/// # Errors
/// If it can't be started.
#[cfg(not(unix))]
pub fn exec(command: &mut Command) -> Result<ExitCode, Failure> {
    let status = command.status().map_err(|error| cannot_start(command, &error))?;
    Ok(ExitCode::from(status.code().and_then(|code| u8::try_from(code).ok()).unwrap_or(1)))
}

fn cannot_start(command: &Command, error: &std::io::Error) -> Failure {
    Failure::new(format!("{} can't be started: {error}.", command.get_program().display()))
}
