//! `cargo xtask play`: see [`play::run`].

use std::process::ExitCode;

fn main() -> ExitCode {
    xtask::system::interrupt::install();
    match play::run(&xtask::system::invocation::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("{failure}");
            xtask::Exit::BadQuestion.into()
        }
    }
}
