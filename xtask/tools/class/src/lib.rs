//! Grades a class of untrusted submissions, and reports in the formats that instructors' tools read.
//!
//! - [`cli`]: the command line; [`command`]: from there to an [`exit`] status; [`backend`]: the parts that the
//!   commands use; [`course_backend`]: those parts for this course.
//!
//! What goes in:
//!
//! - [`submissions`]: the exports of platforms, and folders and archives that anybody may have filled with anything.
//! - `worksheet`: what Moodle's grading worksheet adds to its export; `times`: the times in such tables.
//! - [`assignment`]: what was assigned and what it is worth; [`scores`]: scores, from the assignment and the results.
//! - [`digest`]: fingerprints, by which a run that is resumed knows what it has graded.
//!
//! How it is graded:
//!
//! - [`work`]: one exercise of one submission; [`grader`]: grades it; [`jobs`]: the folders for that.
//! - [`toolchain`]: the course's own libraries; [`compile`]: compiles a submission's source with a jailed rustc.
//! - [`run`]: grades many at a time; [`progress`]: shows how far the run is.
//! - [`store`]: results on disk, for the next run to resume from; [`partition`] and [`merge`]: a class spread over
//!   machines.
//!
//! What comes out:
//!
//! - [`model`]: the result of a class; every report is made from it.
//! - [`overrides`]: the instructor's decisions about individual students; [`adjust`]: applies those and late penalties.
//! - [`doubt`]: what the evidence leaves open; `withhold`: takes out every score that depends on that.
//! - `replaced`: tells the instructor what a new submission changes for a student who was graded before.
//! - [`roster`]: whom an override can name: a submission, or one member of a group.
//! - [`slips`]: the lines that results point at, and the lost points that have one cause.
//! - [`stages`]: the checks of a result, stage by stage.
//! - [`plain`]: makes text from a submission safe to read.
//! - [`formats`]: that result for people and for their tools; `destinations`: the paths that they may be written to.
//! - [`pages`]: that report for a browser; `page_head`: recognises such a page.
//! - the crate [`similarity`]: which submissions are alike, and where.
//! - [`oral`]: instead of a result, a question for each student about a run of their own code; `oral_check`: the
//!   command that writes those for a class.
//!
//! Start at [`model::ClassReport`], or at [`command::grade`] to see how a report is made.

// It only sets the features of other crates. Without this line cargo warns of it as unused.
use unify as _;

pub mod adjust;
mod adjustments;
pub mod assignment;
pub mod backend;
pub mod cli;
pub mod command;
pub mod compile;
pub mod course_backend;
mod destinations;
pub mod digest;
mod disk;
pub mod doubt;
pub mod exit;
pub mod formats;
pub mod grader;
pub mod jobs;
pub mod merge;
pub mod model;
pub mod oral;
mod oral_check;
pub mod overrides;
mod packaging;
mod page_head;
pub mod pages;
pub mod partition;
pub mod plain;
pub mod progress;
mod refusal;
mod replaced;
pub mod roster;
pub mod run;
pub mod scores;
pub mod slips;
pub mod stages;
pub mod store;
pub mod submissions;
mod times;
pub mod toolchain;
mod withhold;
pub mod work;
mod worksheet;

#[cfg(test)]
mod fakes;
#[cfg(test)]
mod tests;
