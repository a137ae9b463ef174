//! What the command lines of the command and its tools share.
//!
//! Only programs use this crate. So a first build compiles clap while it has to wait for the other libraries.

use system::invocation::as_typed;
// It only sets the features of other crates. Without this line cargo warns of it as unused.
use unify as _;

/// The option of every command that has `--root`.
#[derive(Clone, Copy, Debug, Default, clap::Args)]
pub struct Permission {
    /// Run the code in DIR even if this machine has no sandbox. It then has all your permissions
    #[arg(long)]
    pub allow_unsandboxed: bool,
}

/// Parses the command line of a program whose help names `cargo xtask`. On an error, or for `--help`, it exits.
pub fn parse<T: clap::Parser>() -> T {
    let mut command = T::command();
    if let Some(name) = command.get_bin_name().map(|name| as_typed(name).into_owned()) {
        command = command.bin_name(name);
    }
    if let Some(text) = command.get_after_help().map(|text| as_typed(&text.to_string()).into_owned()) {
        command = command.after_help(text);
    }
    T::from_arg_matches(&command.get_matches()).unwrap_or_else(|error| error.exit())
}
