//! The command of the course.
//!
//! It runs cargo, starts the grading programs, watches them, and shows what they report. It links no exercise and no
//! simulator: whatever a learner's code does to the process it runs in, a different process reports it.
//!
//! [`cli`] says what can be typed, and [`dispatch`] calls the command. The folders of the other modules are listed below
//! from the bottom up: a module uses only those of its own folder and of earlier ones. Each is named `crate::NAME`,
//! whatever its folder.
//!
//! Start at [`check::run`], and then at [`grade`].

// The standard macros panic when their reader has gone away, as in `cargo xtask list | head -1`.
macro_rules! print {
    ($($text:tt)*) => { $crate::stdout::print(&format!($($text)*)) };
}
macro_rules! println {
    () => { print!("\n") };
    ($($text:tt)*) => { print!("{}\n", format_args!($($text)*)) };
}
// Standard error names the command as it was typed, too.
macro_rules! eprintln {
    ($($text:tt)*) => { std::eprintln!("{}", $crate::invocation::as_typed(&format!($($text)*))) };
}

// Files, processes and the terminal. Nothing here knows of a course.
mod system {
    pub(crate) mod failure;
    pub mod files;
    pub mod git;
    pub mod interrupt;
    pub mod invocation;
    pub mod lock;
    pub mod meter;
    pub mod pager;
    pub mod paint;
    pub mod printed;
    pub mod priority;
    pub mod settings;
    pub mod stdout;
    pub mod web_address;
    pub mod wrap;
}
pub use system::*;

// What is in a checkout: the course, a learner's work, and what is kept about it.
#[path = "course"]
mod course_folder {
    pub mod checkout;
    pub(crate) mod context;
    pub mod contract;
    pub mod course;
    pub mod crates;
    pub mod kept_plays;
    pub mod library;
    pub mod lineage;
    pub mod lists;
    pub mod lookup;
    pub mod playable;
    pub mod progress;
    pub mod repository;
    pub mod scan;
    pub mod source;
    pub mod stories;
    pub mod stub;
    pub mod target;
    pub mod tours;
    pub mod unwritten;
    pub mod version;
}
pub use course_folder::*;

// Cargo, and whose mistake a compiler error is.
mod build {
    pub mod advice;
    pub mod compile;
    pub mod diagnostic;
    pub mod fresh;
    pub mod guest;
    pub mod handover;
    pub mod programs;
}
pub use build::*;

// Grading programs, watched from outside, up to a summary of their results.
#[path = "supervise"]
mod supervise_folder {
    pub mod cause;
    pub mod grade;
    pub mod own_time;
    pub mod play;
    pub mod prepare;
    pub mod supervise;
}
pub use supervise_folder::*;

// Results and lessons, as a person reads them.
#[path = "show"]
mod show_folder {
    pub mod show;
    pub mod typeset;
}
pub use show_folder::*;

// An instructor's commands. `grade` is a program of its own, in `tools/class`.
mod instructor {
    pub mod handout;
}
pub use instructor::*;

// A learner's commands.
mod learner {
    pub mod check;
    pub mod hint;
    pub mod lesson;
    pub mod list;
    pub mod own_log;
    pub mod real;
    pub mod replay;
    pub mod reset;
    pub mod solution;
    pub mod update;
    pub mod watch;
}
pub use learner::*;

// An author's commands.
mod author {
    pub mod ci;
    pub mod new;
    pub mod prove;
    pub mod stubs;
}
pub use author::*;

pub mod cli;
pub mod dispatch;
#[cfg(test)]
mod layers;

pub use context::Context;
pub use course::Course;
pub use failure::{Exit, Failure};
pub use paint::Paint;
