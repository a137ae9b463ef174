//! The program behind `cargo xtask handout`.

use std::process::ExitCode;

use build::modules;
use course::Context;
use handout::cli::Cli;
use system::{interrupt, invocation};

fn main() -> ExitCode {
    interrupt::install();
    let Cli::Handout(args) = invocation::parse();
    let run = |context: Context| handout::run(&context, &args, &|| modules::for_handout(&context));
    system::exit_code(Context::load().and_then(run))
}
