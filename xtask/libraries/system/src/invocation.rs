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
