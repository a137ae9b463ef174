//! Results and lessons, as a person reads them.
//!
//! A run answers two questions: where do I stand, and what do I do next. Both answers come from the learner's
//! [`Route`](course::route::Route). `plan` decides what `check` shows, and `page` formats that.
//!
//! - `overview`: a line for each exercise; `exercise`: all verdicts of one; `stage`: the stage at hand; `notes`.
//! - `failure`: the one failure that is reported; `story`: its report, which ends with its `verdict`.
//! - [`steps`]: the run of a failure, one step at a time.
//! - `no_verdict`: code that was not judged; `undecided`: what that verdict means.
//! - `next`: the next step; [`syllabus`]: the same for a learner who follows one.
//! - [`guide`]: what to read before an exercise, and what is said after a chapter; [`ending`]: after the last one.
//! - [`deep`]: the deep check after a pass; [`ungraded`] and `question`: what a pass shows for no points.
//! - [`viewport`]: which rows of a result a screen shows; `size`: whether a story fits one; [`bar`]: the progress bar.
//! - `layout`: wrapped text; [`typeset`]: the lessons.
//! - [`terminal`]: raw mode; [`keys`]: what a key means; [`screen`]: a full page; [`steps_screen`]: that of a failure's steps.

pub mod bar;
pub mod deep;
pub mod ending;
mod exercise;
mod failure;
pub mod guide;
pub mod keys;
mod layout;
mod next;
pub mod no_verdict;
mod notes;
mod overview;
mod page;
mod plan;
pub mod question;
pub mod screen;
mod size;
mod stage;
pub mod steps;
pub mod steps_screen;
mod story;
pub mod syllabus;
pub mod terminal;
pub mod typeset;
mod undecided;
pub mod ungraded;
mod verdict;
pub mod viewport;

pub use exercise::{at_a_glance, details};
pub use failure::failures_to_explain;
pub use failure::{check_to_explain, story};
pub use layout::note;
pub use next::edit;
pub use notes::of_a_pass as notes_of_a_pass;
pub use overview::status;
pub use page::{summary, summary_on_a_syllabus};
pub use size::{MAX_STEPS, Measured};
pub use stage::StageView;
pub use viewport::Body;

pub use course::progress::Standing;

/// How many lines a story should have at most. What else `check` says about a stage comes on top of that.
pub const MAX_LINES: usize = 50;

/// The state of an exercise that is partly written, while every check still reaches a `todo!()`.
pub const UNFINISHED: &str = "begun, but not finished";

#[cfg(test)]
mod tests;
