//! Writes the story of a failed check as an HTML page: the verdict on top, the timeline on the left, and the selected step
//! on the right.
//!
//! The page is one file that loads nothing from the network, so it can be opened from a disk, mailed to an instructor,
//! or attached to a bug. It holds the steps of the run as JSON, which its scripts draw with the book's timeline. A page has
//! at most [`MAX_BYTES`], so of a long run it has the steps around the violation, and before them only the faults and the
//! steps of the terminal's report. `cargo xtask debug` adds the learner's code to a page.
//!
//! - `frame`: the HTML; `story.js`: the overview of the scripts.
//! - `run`: which steps a page has; `steps`: what each says.
//! - `held`: the states of a node; `fields`: their fields; `track`: their storage as diffs.
//! - [`stamp`]: how a page learns that it is out of date.
//! - `json`: a run as events, for `play` and the book.

mod fields;
mod frame;
mod held;
mod html;
mod json;
#[cfg(test)]
mod json_tests;
mod run;
pub mod stamp;
mod steps;
#[cfg(test)]
mod tests;
mod track;

use std::collections::BTreeSet;

use report::Text;
use report::trail::Recording;
use sim::{EventId, Trace};

use self::run::Run;

pub use self::json::run_json;

/// No page is larger than this.
pub const MAX_BYTES: usize = 1_900_000;

/// The content of a page.
#[derive(Clone, Copy)]
pub struct Story<'a> {
    /// The exercise's id.
    pub exercise: &'a str,
    /// The promise, as a sentence.
    pub promise: &'a str,
    /// The verdict, in a word or two: "broken", "panicked".
    pub verdict: &'a str,
    /// A description of the violation.
    pub happened: &'a str,
    /// The behaviour that the exercise requires.
    pub expected: &'a str,
    /// The observed behaviour.
    pub actual: &'a str,
    /// The faults and steps that are left of the schedule, in words.
    pub schedule: &'a [String],
    /// How many entries the schedule had before shrinking.
    pub entries_before: usize,
    /// The command that runs the schedule again: `cargo xtask replay …`.
    pub replay: &'a str,
    /// The command that shows the section of the lesson: `cargo xtask lesson …`.
    pub lesson: &'a str,
    /// A history drawn as intervals in time, if there is one.
    pub intervals: Option<&'a Text>,
    /// The other formats of the run, beside the page: what they are, and the names of the files.
    pub exports: &'a [(&'a str, String)],
    /// The trace of the run.
    pub trace: &'a Trace,
    /// The event at which the promise broke, if there is one.
    pub focus: Option<EventId>,
    /// Earlier events that are needed to understand the focus.
    pub because: &'a [EventId],
}

/// What the terminal's report shows of a [`Story`].
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Report {
    /// The events of its diagram.
    pub events: BTreeSet<EventId>,
    /// For a short run: the [diagram](crate::diagram::Steps::diagram) of its steps.
    pub steps: Option<Text>,
    /// For a short run: the events of each row.
    pub rows: Vec<Vec<EventId>>,
    /// Whether the focus is a remark, such as a missed deadline, and so belongs to no handler.
    pub has_a_remark: bool,
    /// The command that adds the learner's code to the page.
    pub debug_command: Option<String>,
}

/// The HTML of the page, on which the steps of the report are marked. The number of events is halved until the page fits [`MAX_BYTES`].
pub fn page(story: &Story, report: &Report) -> String {
    let run = Run::of(story, report);
    let mut max_events = run.max_events();
    loop {
        let page = frame::page(story, report, !run.is_of_calls(), &run.json(max_events));
        if page.len() <= MAX_BYTES || max_events < 50 {
            return page;
        }
        max_events /= 2;
    }
}

/// The steps of the [`page`], with the hits of the probes in the learner's code.
pub fn recording(story: &Story, report: &Report) -> Recording {
    Run::of(story, report).recording(report.steps.is_some())
}
