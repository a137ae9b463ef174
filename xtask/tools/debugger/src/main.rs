//! `cargo xtask debug`: see [`debugger::run`].

use std::process::ExitCode;

fn main() -> ExitCode {
    let status = debugger::run_as_wrapper_of_rustc().unwrap_or_else(|| {
        system::interrupt::install();
        debugger::run(&system::invocation::parse()).map(|()| ExitCode::SUCCESS)
    });
    status.unwrap_or_else(|failure| {
        eprintln!("{failure}");
        system::Exit::BadQuestion.into()
    })
}
