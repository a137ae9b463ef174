//! The command of the course.
//!
//! It runs cargo, starts the grading programs, watches them, and shows what they report. It links no exercise and no
//! simulator: whatever a learner's code does to the process it runs in, a different process reports it.
//!
//! [`cli`] says what can be typed, and [`dispatch`] calls the command. The other modules are layers. Each uses only
//! itself and those that stand above it in this table.
//!
//! | module | what it is |
//! |---|---|
//! | [`system`] | files, processes and the terminal |
//! | [`course`] | what is in a checkout: the course, a learner's work, and what is kept about it |
//! | [`build`] | cargo, and whose mistake a compiler error is |
//! | [`supervise`] | grading programs, watched from outside, up to a summary of their results |
//! | [`show`] | results and lessons, as a person reads them |
//! | [`instructor`], [`learner`], [`author`] | the commands, a file each |
//!
//! Start at [`learner::check::run`], and then at [`supervise::grade`].

// The standard macros panic when their reader has gone away, as in `cargo xtask list | head -1`.
macro_rules! print {
    ($($text:tt)*) => { $crate::system::stdout::print(&format!($($text)*)) };
}
macro_rules! println {
    () => { print!("\n") };
    ($($text:tt)*) => { print!("{}\n", format_args!($($text)*)) };
}
// Standard error names the command as it was typed, too.
macro_rules! eprintln {
    ($($text:tt)*) => { std::eprintln!("{}", $crate::system::invocation::as_typed(&format!($($text)*))) };
}

pub mod author;
pub mod build;
pub mod cli;
pub mod course;
pub mod dispatch;
pub mod instructor;
#[cfg(test)]
mod layers;
pub mod learner;
#[cfg(test)]
mod safe_advice;
pub mod show;
pub mod supervise;
pub mod system;

pub use course::Course;
pub use course::context::Context;
pub use system::failure::{Exit, Failure};
pub use system::paint::Paint;
// It only sets the features of other crates. Without this line cargo warns of it as unused.
use unify as _;
