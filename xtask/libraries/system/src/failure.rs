//! How a command ends.

use std::fmt;
use std::process::ExitCode;

/// How a command ends, as its exit status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// Everything asked for passes, or was done.
    Ok = 0,
    /// Something does not pass.
    NotPassed = 1,
    /// The command was wrong: unknown target, broken checkout.
    BadQuestion = 2,
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        ExitCode::from(exit as u8)
    }
}

/// Why a command could not answer. Its text says what happened, the likely cause, and what to do next.
#[derive(Debug)]
pub struct Failure(String);

impl Failure {
    /// A failure with this text, which is shown as it is.
    pub fn new(message: impl Into<String>) -> Self {
        Failure(message.into())
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&crate::invocation::as_typed(&self.0))
    }
}

impl std::error::Error for Failure {}

/// The exit status of a program whose work has ended like this. A failure is printed.
pub fn exit_code(ended: Result<impl Into<ExitCode>, Failure>) -> ExitCode {
    ended.map(Into::into).unwrap_or_else(|failure| {
        eprintln!("{failure}");
        Exit::BadQuestion.into()
    })
}

impl Exit {
    /// The exit status of a run in which everything passed, or not.
    pub fn passed(passed: bool) -> Exit {
        if passed { Exit::Ok } else { Exit::NotPassed }
    }
}
