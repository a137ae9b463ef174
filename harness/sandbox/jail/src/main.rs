//! The launcher: restricts itself to a cell and becomes the program in it.

use std::process::ExitCode;

fn main() -> ExitCode {
    jail::main(std::env::args_os().skip(1))
}
