//! Exercises from elsewhere: another folder, mutants, variants.
//!
//! What is compiled stands in a list (see `build.rs`), so that a submission needs no manifest and a hundred mutants cost
//! one build. Without a list there are none.

// Nobody reads the warnings about a mutant, and a submission's are not ours to show.
#![allow(warnings)]

// `println!` and its like, so that a story knows which node has printed what, and when.
#[macro_use]
extern crate prints;

include!(concat!(env!("OUT_DIR"), "/guests.rs"));
