//! Files, processes and the terminal. Nothing here knows of a course.

pub mod editors;
pub(crate) mod failure;
pub mod files;
pub mod fold;
pub mod git;
pub mod interrupt;
pub mod invocation;
pub mod lock;
pub mod meter;
pub mod pager;
pub mod paint;
pub mod printed;
pub mod priority;
pub mod processor;
pub mod settings;
pub mod shell;
pub mod stdout;
pub mod threads;
pub mod web_address;
pub mod words;
pub mod wrap;

pub use failure::{Exit, Failure, exit_code};
pub use paint::Paint;
