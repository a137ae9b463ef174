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
//! - [`fine_print`]: how a failure names the fine print that it depends on.
//! - [`found`]: the failing runs that a check repeats until they pass.
//! - [`frame`]: how a running check reports to the process that watches it ([`frame::Frame`]).
//! - [`message`]: the messages and notes that a program has to recognise.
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
//! # Text that is a format
//!
//! Data is typed until it is shown. But the JSON of `check`, stored results, traces and `Violation` have only text for
//! some things, and their Rust types can't get a field without breaking code that builds them. These are the main
//! places that read such text, so mind them when you reword it:
//!
//! - `report::fine_print` reads the item of the fine print, at the end of `expected`.
//! - `report::message` writes and reads the kind of an exercise's note, why a check is undecided, and the place of a
//!   panic. No other module has those words.
//! - `harness::tell::mentions` reads the nodes and times that the sentence of a violation mentions, so that the diagram
//!   shows them. That is only for an exercise without `with_typed_violations`: an instructor's, or one of ours whose
//!   verdicts name nodes that have no event to cite.
//! - `class::slips` reads the line of a compiler error, and of the refusal of `unsafe`, from stored results.
//! - `xtask::course::stage` recognises a promise that a bug of any stage can break by phrases in its name. Released
//!   names never change.
//! - `class::oral::step` and `scene.js` of `play` recognise the event of a timer by the prefix `timer`.
//! - `sim::Trace::record_late_copies` recognises a late copy of a request by the start of its label, which the
//!   exercise declares as `LATE_COPY_PREFIX`.
//! - `drawings.js` of `play` finds the keys of a transaction in the note of its request. The `words`, `shows` and
//!   similar settings of a lesson's examples quote notes too.
//! - `render::diagram::lane_names` recognises a node by a lane's name such as `n1`.
//! - The `world` of an async exercise recognises a service by a lane's name such as `bank`.

pub mod coverage;
pub mod debug_text;
pub mod fine_print;
pub mod found;
pub mod frame;
pub mod message;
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

pub use summary::{ChapterResult, ExerciseResult, ExerciseStatus, Points, StageResult, Summary};
pub use text::{Span, Style, Text};
pub use verdict::{CheckResult, CheckStatus, Counterexample, Screen, UNDECIDED};

/// The default seed from which schedules are generated. Everybody is judged with it.
pub const DEFAULT_SEED: u64 = 1;

/// The maximum number of columns of a diagram or another drawing in a story. Only a narrower terminal gets fewer.
pub const DRAWING_WIDTH: usize = 100;

/// The beginning of the note that a replay gets if its token does not fit the schedules of this version.
pub const OLD_TOKEN: &str = "This token was made by another version of the course";
