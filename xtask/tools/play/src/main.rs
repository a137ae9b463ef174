//! `cargo xtask play`: see [`play::run`].

use std::process::ExitCode;

fn main() -> ExitCode {
    system::interrupt::install();
    system::exit_code(play::run(&command_line::parse()).map(|()| ExitCode::SUCCESS))
}
