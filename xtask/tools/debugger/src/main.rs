//! `cargo xtask debug`: see [`debugger::run`].

use std::process::ExitCode;

fn main() -> ExitCode {
    let status = debugger::run_as_wrapper_of_rustc().unwrap_or_else(|| {
        system::interrupt::install();
        debugger::run(&command_line::parse()).map(|()| ExitCode::SUCCESS)
    });
    system::exit_code(status)
}
