//! The name by which the command was typed: `cargo xtask`, or that of the launcher.
//!
//! Messages, hints and lessons are all written with `cargo xtask`. Somebody who has typed `faultlines` reads that
//! instead: text for a person passes through [`as_typed`] before it is wrapped or printed.

use std::borrow::Cow;
use std::env;
use std::sync::LazyLock;

/// The environment variable in which the launcher gives its name.
pub const VARIABLE: &str = "FAULTLINES_COMMAND";

const THROUGH_CARGO: &str = "cargo xtask";

static NAME: LazyLock<Option<String>> = LazyLock::new(|| env::var(VARIABLE).ok().filter(|name| !name.is_empty()));

/// What was typed before the subcommand.
pub fn name() -> &'static str {
    NAME.as_deref().unwrap_or(THROUGH_CARGO)
}

/// The text, with its commands as this user types them.
pub fn as_typed(text: &str) -> Cow<'_, str> {
    NAME.as_deref().map_or(Cow::Borrowed(text), |name| Cow::Owned(text.replace(THROUGH_CARGO, name)))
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
