//! What a learner sees on GitHub: annotations, the log of the step, and its summary. For one submission.
//!
//! The runner reads commands from whatever a step prints (`::error …::…` and, anywhere in a line, `##[error]…`). So all
//! text that a submission can influence is printed between `::stop-commands::TOKEN` and `::TOKEN::`, with a token that
//! nobody can guess. The annotations before it are escaped as `@actions/core` does it, and nothing else is printed.
//!
//! GitHub shows ten errors and ten warnings per step, and silently drops the rest. It refuses a summary of more than a
//! mebibyte entirely. This module stays within both limits, and adds a line that says what was left out.

use std::fmt::{self, Write as _};

use report::{CheckStatus, ExerciseStatus};

use crate::formats::items::{Item, by_stage};
use crate::model::{Graded, label};
use crate::plain;

mod markdown;

pub use markdown::{SUMMARY_BYTES, summary};

/// How many errors of a step GitHub shows.
pub const MAX_ERRORS: usize = 10;

/// The maximum length of a story in an annotation, in bytes. The log and the summary have all of it.
const ANNOTATION_BYTES: usize = 4 * 1024;

/// The token that ends a stretch of output in which the runner reads no commands. Every step needs a new one.
#[derive(Clone, PartialEq, Eq)]
pub struct Token(String);

/// Why there is no token.
#[derive(Debug)]
pub struct NoRandomness(getrandom::Error);

impl fmt::Display for NoRandomness {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "The operating system provides no random numbers: {}.\n\n", self.0)?;
        write!(out, "Without them, a submission could print commands to GitHub's runner, so nothing was printed.")
    }
}

impl std::error::Error for NoRandomness {}

impl Token {
    /// A token of 128 random bits.
    ///
    /// # Errors
    /// When the operating system has no random numbers.
    pub fn random() -> Result<Token, NoRandomness> {
        let mut bytes = [0; 16];
        getrandom::fill(&mut bytes).map_err(NoRandomness)?;
        Ok(Token(bytes.iter().map(|byte| format!("{byte:02x}")).collect()))
    }
}

/// What the step prints: the annotations, then the whole report with commands stopped. `file` returns the path of an
/// exercise in the learner's repository, if it is there.
pub fn log(graded: &Graded, file: impl Fn(&str) -> Option<String>, token: &Token) -> String {
    let view = graded.for_learner();
    let mut out = annotations(&view, file);
    let report = report(&view);
    assert!(!report.contains(&token.0), "a token of 128 random bits is in no text that was there before it");
    let _ = write!(out, "::stop-commands::{0}\n{report}::{0}::\n", token.0);
    out
}

/// One error for each broken promise, up to the number that GitHub shows. An exercise that was not started is not an
/// error.
fn annotations(view: &Graded, file: impl Fn(&str) -> Option<String>) -> String {
    let items = by_stage(view);
    let broken = reportable_items(view, &items);
    let mut out = String::new();
    for item in broken.iter().take(MAX_ERRORS) {
        let _ = writeln!(out, "{}", annotation(item, file(&item.exercise.id)));
    }
    if let Some(more) = broken.len().checked_sub(MAX_ERRORS).filter(|more| *more > 0) {
        let message = format!("{more} more checks fail. The log and the summary of this step have them all.");
        let _ = writeln!(out, "::warning title=Faultlines::{}", escape_data(&message));
    }
    out
}

/// The items that don't hold, in exercises that were started. One `todo!()` can stop every check; it is reported once.
fn reportable_items<'i, 'a>(view: &Graded, items: &'i [Item<'a>]) -> Vec<&'i Item<'a>> {
    let mut reported: Vec<&Item<'_>> = Vec::new();
    let is_begun =
        |item: &Item<'_>| item.exercise.status != ExerciseStatus::NotStarted || view.is_ungraded(&item.exercise.id);
    for item in items.iter().filter(|item| !item.holds && is_begun(item)) {
        let same = |other: &&Item<'_>| other.exercise.id == item.exercise.id && other.story == item.story;
        if item.check_status != Some(CheckStatus::NotImplemented) || !reported.iter().any(same) {
            reported.push(item);
        }
    }
    reported
}

fn annotation(item: &Item<'_>, file: Option<String>) -> String {
    let mut properties = Vec::new();
    if let Some(file) = file {
        properties.push(format!("file={}", escape_property(&file)));
        let line = line_of(&item.exercise.id, &item.story).unwrap_or(1);
        properties.push(format!("line={line}"));
    }
    properties.push(format!("title={}", escape_property(&item.title())));
    let message = match item.story.trim() {
        "" => item.verdict,
        story => story,
    };
    format!(
        "::error {}::{}",
        properties.join(","),
        escape_data(&plain::cut(&item.with_heading(message), ANNOTATION_BYTES))
    )
}

/// The first line of the exercise's file that a panic or the compiler names in `text`.
fn line_of(exercise: &str, text: &str) -> Option<u32> {
    let name = format!("{exercise}.rs:");
    text.match_indices(&name).find_map(|(at, _)| {
        let rest = &text[at + name.len()..];
        let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
        rest[..digits].parse().ok().filter(|line| *line > 0)
    })
}

/// Escapes the data of a command, as `escapeData` of `@actions/core` does.
fn escape_data(text: &str) -> String {
    text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A")
}

/// Escapes the value of a property, as `escapeProperty` of `@actions/core` does.
fn escape_property(text: &str) -> String {
    escape_data(text).replace(':', "%3A").replace(',', "%2C")
}

/// The full report of the submission, as lines.
fn report(view: &Graded) -> String {
    let mut out = format!("{}\n", plain::line(&view.name));
    for note in &view.notes {
        let _ = writeln!(out, "{}", plain::lines(note));
    }
    let mut exercise = String::new();
    let mut stage = None;
    for item in by_stage(view) {
        if exercise != item.exercise.id {
            exercise.clone_from(&item.exercise.id);
            stage = None;
            let set = label(&exercise, view.up_to(&exercise));
            let _ = writeln!(out, "\n{}  {}", plain::line(&set), points_of(view, &exercise));
        }
        if stage != item.heading() {
            stage = item.heading();
            out.extend(stage.iter().flat_map(|heading| ["  ", heading, "\n"]));
        }
        let mark = if item.holds { "✓" } else { "✗" };
        let verdict = if item.holds { String::new() } else { format!("  {}", item.verdict) };
        let _ = writeln!(out, "  {} {}{verdict}", mark, item.sentence);
        for line in item.story.lines() {
            let _ = writeln!(out, "{}", format!("      {line}").trim_end());
        }
    }
    let _ = writeln!(out, "\n{} of {} points", plain::points(view.score), plain::points(view.max_score));
    out
}

fn points_of(view: &Graded, exercise: &str) -> String {
    let points = |mark: &crate::model::Mark| format!("{}/{}", plain::points(mark.score), plain::points(mark.max_score));
    view.mark(exercise).map(points).unwrap_or_default()
}

#[cfg(test)]
mod tests;
