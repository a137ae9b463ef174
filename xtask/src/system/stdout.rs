//! Standard output. The macros `print!` and `println!` of this crate lead here.

use std::io::{self, Write};

use serde::Serialize;

use crate::system::invocation;

/// Writes text for a person.
pub fn print(text: &str) {
    write(&invocation::as_typed(text));
}

/// Writes one line of JSON. It is the same however the command was typed.
pub fn print_json(value: &impl Serialize) {
    write(&(serde_json::to_string(value).expect("our reports have only string keys") + "\n"));
}

/// A reader that has gone away (`| head`) is no reason to panic.
fn write(text: &str) {
    let mut out = io::stdout().lock();
    let _ = out.write_all(text.as_bytes()).and_then(|()| out.flush());
}
