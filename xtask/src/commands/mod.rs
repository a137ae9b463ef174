//! A learner's commands, a file each.

pub mod check;
pub(crate) mod habits;
pub mod hint;
pub mod lesson;
pub mod list;
pub mod own_log;
pub mod project;
pub(crate) mod question;
pub mod real;
pub mod replay;
pub mod reset;
pub mod solution;
pub mod stage_code;
pub mod syllabus;
pub mod watch;

#[cfg(test)]
mod route_tests;
#[cfg(test)]
mod syllabus_tests;
