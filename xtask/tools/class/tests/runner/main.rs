//! The whole command with a backend of fakes, as processes that are killed, interrupted and set against each other.
//!
//! The test program is its own program under test: started with [`AS_COMMAND`] in its environment it is `cargo xtask grade`
//! with fakes. So the command itself has no switch for tests, and its standard output is its own.

mod backend;
mod command;
mod deadlines;
#[cfg(unix)]
mod destinations;
mod divided;
mod doubts;
mod exports;
mod groups;
mod latecomers;
mod mended;
mod moodle;
mod platforms;
mod refused;
mod replaced;
#[cfg(unix)]
mod schedulers;
#[cfg(unix)]
mod stopped;
mod true_or_withheld;
mod uploads;

use std::process::ExitCode;

use libtest_mimic::{Arguments, Trial};

/// In the environment of a test that is to be the command.
const AS_COMMAND: &str = "FAULTLINES_TEST_AS_COMMAND";

fn main() -> ExitCode {
    match std::env::var_os(AS_COMMAND) {
        Some(which) if which == platforms::NO_COMPILER => return class::command::main(&platforms::NoCompiler::new()),
        Some(_) => return class::command::main(&backend::Fakes),
        None => {}
    }
    let mut trials = divided::trials();
    trials.extend(refused::trials().into_iter().chain(platforms::trials()));
    trials.extend(exports::trials());
    trials.extend(doubts::trials());
    trials.extend(true_or_withheld::trials());
    trials.extend(groups::trials());
    trials.extend(latecomers::trials());
    trials.extend(mended::trials());
    trials.extend(moodle::trials());
    trials.extend(replaced::trials());
    trials.extend(uploads::trials());
    trials.extend(deadlines::trials());
    #[cfg(unix)]
    trials.extend(destinations::trials());
    #[cfg(unix)]
    trials.extend(stopped::trials().into_iter().chain(schedulers::trials()));
    libtest_mimic::run(&Arguments::from_args(), trials).exit_code()
}

/// A test that panics when it fails.
fn trial(name: &str, test: fn()) -> Trial {
    Trial::test(name, move || {
        test();
        Ok(())
    })
}
