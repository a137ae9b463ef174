//! The jail itself, on systems that support it.

mod calls;
mod course;
mod files;
mod filter;
mod launch;
mod tree;

pub use filter::{no_more_processes, no_threads, prepare};
pub use launch::main;
