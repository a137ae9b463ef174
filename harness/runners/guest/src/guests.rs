//! The modules of the guests, and the table `GUESTS` that finds them by name.
//!
//! A list says what is compiled (see `build.rs`). So a submission needs no manifest, and a hundred mutants cost one
//! build. Without a list there are no guests.
//!
//! The term *guest* is defined in `src/main.rs`.

// Nobody reads the warnings about a mutant, and it is not our job to show those of a submission.
#![allow(warnings, clippy::all)]
// But `prove` has to compile them with the oldest Rust that the course supports.
#![deny(clippy::incompatible_msrv)]

// `println!` and similar macros, so that a story knows which node printed what, and when.
#[macro_use]
extern crate prints;

include!(concat!(env!("OUT_DIR"), "/guests.rs"));
