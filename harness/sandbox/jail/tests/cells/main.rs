//! Tests the sandbox from inside: the actions that it forbids, and those that it allows.
//!
//! The jailed program is this test itself, started once more as the *probe* (`probe`): a helper process that attempts
//! one named action, and prints whether that worked. Whatever is forbidden is also tried without a jail, where it has
//! to work: a test that only ever sees failures would not notice if the attempt itself were wrong.
//!
//! The terms *cell* and *conduct* are defined in `jail/src/lib.rs`.
#![cfg(target_os = "linux")]

mod compiler;
mod files;
mod harmless;
mod launcher;
mod limits;
mod locked;
mod others;
mod probe;
mod runs;
mod support;
