//! `cargo xtask play`: see [`play::run`].

use std::process::ExitCode;

fn main() -> ExitCode {
    system::interrupt::install();
    match play::run(&system::invocation::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("{failure}");
            system::Exit::BadQuestion.into()
        }
    }
}
