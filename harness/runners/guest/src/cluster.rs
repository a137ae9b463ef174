//! Runs an exercise as a real cluster.
//!
//! The guests are divided between two crates.
//!
//! The term *guest* is defined in `src/main.rs`.

use std::process::ExitCode;

fn main() -> ExitCode {
    let guests = || guests_even::GUESTS.iter().chain(guests_odd::GUESTS);
    real::main(|name| guests().find(|(names, _)| names.contains(&name)).map(|(_, make)| make()))
}
