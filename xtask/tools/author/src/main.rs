//! The program behind `cargo xtask new`, `stubs`, `prove`, `test` and `ci`.

fn main() -> std::process::ExitCode {
    system::interrupt::install();
    system::exit_code(author::run(&command_line::parse()))
}
