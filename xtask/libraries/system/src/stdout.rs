//! Standard output. With `#[macro_use] extern crate system`, `print!` and `println!` lead here.

use std::io::{self, Write};

use serde::Serialize;

use crate::invocation;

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

/// Like the standard macro, but it does not panic when its reader has gone away.
#[macro_export]
macro_rules! print {
    ($($text:tt)*) => { $crate::stdout::print(&format!($($text)*)) };
}

/// [`print!`] with a line break.
#[macro_export]
macro_rules! println {
    () => { $crate::print!("\n") };
    ($($text:tt)*) => { $crate::print!("{}\n", format_args!($($text)*)) };
}

/// Like the standard macro, but it names the command as it was typed.
#[macro_export]
macro_rules! eprintln {
    ($($text:tt)*) => { std::eprintln!("{}", $crate::invocation::as_typed(&format!($($text)*))) };
}
