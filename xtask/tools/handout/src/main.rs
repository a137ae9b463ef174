//! The program behind `cargo xtask handout`.

use std::process::ExitCode;

use build::modules;
use course::Context;
use handout::cli::Cli;
use system::interrupt;

fn main() -> ExitCode {
    interrupt::install();
    let Cli::Handout(args) = command_line::parse();
    let run = |context: Context| handout::run(&context, &args, &|| modules::for_handout(&context));
    system::exit_code(Context::load().and_then(run))
}
