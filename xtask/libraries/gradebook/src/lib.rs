//! Writes scores in the form that a platform imports. `grade` and `sheet mark` both use it.
//!
//! - [`plain`]: names and points as text.
//! - [`table`]: CSV in which no text becomes a formula.
//! - [`names`]: a safe name for each student's file.
//! - [`Entry`]: one student's score.
//! - [`rows`]: entries in the columns of a [`Platform`].
//! - [`Worksheet`]: entries in Moodle's grading worksheet; [`Participant`]: what it says about a student.
//! - [`HandGrade`]: a grade in the worksheet that is not among those that were [`Exported`].

mod entry;
pub mod names;
pub mod plain;
mod platform;
mod roster;
pub mod table;
mod worksheet;

pub use entry::{Entry, left_out};
pub use platform::{Platform, import_instructions, rows};
pub use roster::id_in as participant_id;
pub use worksheet::{Exported, HandGrade, Participant, Worksheet};
