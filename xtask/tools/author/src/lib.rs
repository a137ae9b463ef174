//! An author's commands, a module each: `new`, `stubs`, [`prove`], and `ci`, which has `test` too.
//!
//! `journal` records what has passed, so that a run can resume. `workspace` says which tests a change can reach.

#[macro_use]
extern crate system;

mod ci;
pub mod cli;
mod journal;
mod new;
pub mod prove;
mod stubs;
mod workspace;

use course::Context;
use system::{Exit, Failure};

use cli::Cli;

/// Runs a command in the course around the current folder.
///
/// # Errors
/// If the course can't be read, or the command can't answer.
pub fn run(cli: &Cli) -> Result<Exit, Failure> {
    let context = &Context::load()?;
    match cli {
        Cli::New(args) => new::run(context, args),
        Cli::Stubs(args) => stubs::run(context, args),
        Cli::Prove(args) => prove::run(context, args),
        Cli::Test(args) => ci::test(context, args),
        Cli::Ci(args) => ci::run(context, args),
    }
}
