//! `cargo xtask play`: see [`play::run`].

use std::process::ExitCode;

fn main() -> ExitCode {
    xtask::interrupt::install();
    match play::run(&xtask::invocation::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("{failure}");
            xtask::Exit::BadQuestion.into()
        }
    }
}
