//! Texts longer than a screen.

use std::env;
use std::ffi::OsString;
use std::io::{self, IsTerminal, Write};
use std::process::{Command, Stdio};

use crate::{invocation, stdout};

/// Pass colours through, exit at once if the text fits on a screen, and leave the text there. The prompt says how to go
/// on: `?e…:….` has one text for the end, and one for the rest.
const LESS_OPTIONS: &str = "-RFX -Ps?eThe end\\. Press q to quit:Press space for more, or q to quit.";

/// Shows a text: through the reader's pager on a terminal, as it is otherwise.
pub fn show(text: &str) {
    let paged =
        io::stdout().is_terminal() && !crate::paint::is_dumb() && page_through(&invocation::as_typed(text)).is_ok();
    if !paged {
        stdout::print(text);
    }
}

/// Feeds a text to `$PAGER`, or to `less` where there is one.
fn page_through(text: &str) -> io::Result<()> {
    let asked = env::var_os("PAGER").filter(|pager| !pager.is_empty());
    let pager = asked.unwrap_or_else(|| OsString::from("less"));
    let pager = pager.to_string_lossy().into_owned();
    let mut words = pager.split_whitespace();
    let program = words.next().ok_or_else(|| io::Error::other("PAGER is blank"))?;
    let mut child = Command::new(program)
        .args(words)
        // The reader's own setting wins.
        .env("LESS", env::var_os("LESS").unwrap_or_else(|| OsString::from(LESS_OPTIONS)))
        .args(program.ends_with("less").then_some("-R"))
        .stdin(Stdio::piped())
        .spawn()?;
    if let Some(mut pipe) = child.stdin.take() {
        // Quitting the pager closes its end.
        let _ = pipe.write_all(text.as_bytes());
    }
    child.wait().map(|_| ())
}
