//! The result model of the course.
//!
//! *Fine print* is the part of a contract that gives tolerances and limits.
//!
//! Everything that is printed, exported or graded is one of these values, so a table, the JSON and a test can't
//! disagree about what happened.
//!
//! - [`verdict`]: the result of one check ([`CheckResult`]), and the story of how it broke ([`Counterexample`]).
//! - [`summary`]: the whole run, `faultlines/check/v1` ([`Summary`]).
//! - [`coverage`]: what a search has left out.
//! - [`debug_text`]: the fields in the `Debug` text of a learner's value.
//! - [`found`]: the failing runs that a check repeats until they pass.
//! - [`frame`]: how a running check reports to the process that watches it ([`frame::Frame`]).
//! - [`note`]: a remark on an exercise that changes no verdict.
//! - [`panic`](mod@panic): a panic of the code under test, and its place.
//! - [`picture`]: how a page draws what a contract exposes of a node.
//! - [`play`]: the moves of a person who steers a run, and their results.
//! - [`probe`]: what each scenario finds by itself.
//! - [`run`]: what a real cluster is asked to do ([`run::Options`]).
//! - [`terminal`]: how text from the learner's code is made safe to print.
//! - [`text`]: text with meaning instead of colours ([`Text`]), so that one place decides about colour.
//! - [`token`]: which texts are tokens.
//! - [`trail`]: which lines of the learner's code ran in a step.
//! - [`ungraded`]: what is measured after a pass, for no points.
//!
//! Start at [`CheckResult`].
//!
//! The glossary in `ARCHITECTURE.md` defines the terms that the crates share.
//!
//! # Text is made last
//!
//! Whatever a program needs to know about a result is a field, so any sentence can be reworded. The JSON of `check` and
//! `grade` has only the [documented](ExerciseResult::keep_documented_fields) fields.

pub mod coverage;
pub mod debug_text;
pub mod found;
pub mod frame;
pub mod note;
pub mod panic;
pub mod picture;
pub mod play;
pub mod probe;
pub mod run;
pub mod summary;
pub mod terminal;
pub mod text;
pub mod token;
pub mod trail;
pub mod ungraded;
pub mod verdict;

pub use note::{Note, NoteKind};
pub use panic::{Panic, Place};
pub use summary::{ChapterResult, ExerciseResult, ExerciseStatus, Points, StageResult, Summary};
pub use text::{Span, Style, Text};
pub use verdict::{CheckResult, CheckStatus, Counterexample, Reason, Screen, UNDECIDED};

/// The default seed from which schedules are generated. Everybody is judged with it.
pub const DEFAULT_SEED: u64 = 1;

/// The maximum number of columns of a diagram or another drawing in a story. Only a narrower terminal gets fewer.
pub const DRAWING_WIDTH: usize = 100;
