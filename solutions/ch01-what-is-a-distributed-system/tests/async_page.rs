//! The examples that the page on async Rust shows.

#[path = "../../../lessons/src/async_examples.rs"]
mod examples;
