//! The run of a failure in a terminal: a list of its steps, and the selected one with the learner's code.
//!
//! The steps are those of the failure's page. Their code comes from the debugger, as `debug --at` prints it.

use std::collections::BTreeMap;

use report::terminal::sanitize;
use report::trail::{Outcome, RecordedStep, Recording};
use serde::{Deserialize, Serialize};
use system::printed::without_ansi;
use system::wrap::{columns, cut};
use system::{Paint, fold};

/// From this width on, the list stands beside the step and not above it.
const MIN_COLUMNS_SIDE_BY_SIDE: usize = 150;

/// The width of a list that stands beside the step, and what separates the two.
const LIST_COLUMNS: usize = 60;
const DIVIDER: &str = " │ ";

/// The indentation of a line of code that goes on in another row.
const CODE_INDENT: usize = 11;

/// A list above the step gets one of this many rows.
const LIST_SHARE: usize = 4;

/// The steps of a failure with the learner's code, as the debugger hands them over.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Debugged {
    /// The steps.
    pub recording: Recording,
    /// The code of each step in which some has run, by the step's number.
    pub code: BTreeMap<usize, String>,
    /// Why code or values are missing.
    pub note: Option<String>,
}

/// A move of the learner's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Move {
    /// To the step before.
    Back,
    /// To the step after.
    Forward,
    /// To the first step.
    First,
    /// To the last step.
    Last,
    /// To the step that has sent the message which arrives in this one.
    ToSender,
    /// Up within the selected step.
    PageUp,
    /// Down within the selected step, and from its end back to its top.
    PageDown,
}

/// A run, and the step that is selected.
#[derive(Clone, Debug)]
pub struct Stepper {
    run: Debugged,
    is_code_due: bool,
    /// An index into the steps.
    selected: usize,
    /// The first row of the selected step that is in view.
    top: usize,
    /// How many rows of that step were drawn last, and whether more follow.
    window: usize,
    has_rows_below: bool,
}

/// How many columns the code of a step has in a terminal of this width.
pub fn code_columns(terminal_columns: usize) -> usize {
    match terminal_columns {
        ..MIN_COLUMNS_SIDE_BY_SIDE => terminal_columns,
        _ => terminal_columns - LIST_COLUMNS - columns(DIVIDER),
    }
}

impl Stepper {
    /// Opens at the step at which the page does. The code [follows](Stepper::add_code).
    pub fn new(recording: Recording) -> Self {
        let opening = recording.opening;
        let run = Debugged { recording, ..Debugged::default() };
        let mut stepper = Stepper { run, is_code_due: true, selected: 0, top: 0, window: 1, has_rows_below: false };
        stepper.select(opening);
        stepper
    }

    /// Takes the debugger's steps and their code, or says why there are none. The selection stays.
    pub fn add_code(&mut self, debugged: Result<Debugged, String>) {
        self.is_code_due = false;
        match debugged {
            Ok(debugged) => {
                let number = self.step().map_or(debugged.recording.opening, |step| step.number);
                self.run = debugged;
                self.select(number);
            }
            Err(why) => self.run.note = Some(why),
        }
    }

    /// Makes a move, as far as that is possible.
    pub fn make(&mut self, wanted: Move) {
        let last = self.steps().len().saturating_sub(1);
        let page = self.window.saturating_sub(1).max(1);
        self.top = match wanted {
            Move::PageUp => self.top.saturating_sub(page),
            Move::PageDown if self.has_rows_below => self.top + page,
            _ => 0,
        };
        self.selected = match wanted {
            Move::Back => self.selected.saturating_sub(1),
            Move::Forward => last.min(self.selected + 1),
            Move::First => 0,
            Move::Last => last,
            Move::ToSender => self.sender().unwrap_or(self.selected),
            Move::PageUp | Move::PageDown => self.selected,
        };
    }

    /// The index of the step that has sent the message of the selected one, if the page has that step.
    pub fn sender(&self) -> Option<usize> {
        let number = self.step()?.sender?;
        self.steps().iter().position(|step| step.number == number)
    }

    /// `step 4 of 15, at 12 ms`, with the numbers that the report has.
    pub fn place(&self) -> String {
        let Some(step) = self.step() else { return String::new() };
        let is_numbered = self.is_numbered();
        let number = |step: &RecordedStep| if is_numbered { step.label } else { Some(step.number as u64) };
        let noun = if self.run.recording.is_of_calls { "call" } else { "step" };
        let place = number(step).zip(self.steps().iter().rev().find_map(number));
        let place = place.map(|(number, last)| format!("{noun} {number} of {last}"));
        Vec::from_iter(place.into_iter().chain(step.at_ms.map(|at_ms| format!("at {at_ms} ms")))).join(", ")
    }

    /// The list and the selected step, in at most this many columns and rows.
    pub fn draw(&mut self, paint: Paint, width: usize, height: usize) -> String {
        let step = self.rows_of_the_step(paint, code_columns(width));
        if width < MIN_COLUMNS_SIDE_BY_SIDE {
            let list = self.list(paint, width, (height / LIST_SHARE).max(1));
            let rule = paint.dim(&"─".repeat(width));
            let step = self.in_view(paint, step, height.saturating_sub(list.len() + 1));
            return [list, vec![rule], step].concat().join("\n");
        }
        let mut list = self.list(paint, LIST_COLUMNS, height).into_iter();
        let mut step = self.in_view(paint, step, height).into_iter();
        let row = |_| {
            let left = list.next().unwrap_or_default();
            let gap = " ".repeat(LIST_COLUMNS.saturating_sub(columns(&without_ansi(&left))));
            format!("{left}{gap}{}{}", paint.dim(DIVIDER), step.next().unwrap_or_default())
        };
        Vec::from_iter((0..height).map(row)).join("\n")
    }

    fn steps(&self) -> &[RecordedStep] {
        &self.run.recording.steps
    }

    fn step(&self) -> Option<&RecordedStep> {
        self.steps().get(self.selected)
    }

    /// Whether the labels of the steps are numbers, as in a short run, and not times.
    fn is_numbered(&self) -> bool {
        self.steps().iter().any(|step| step.label != step.at_ms)
    }

    /// Selects the step with this number, or else the last.
    fn select(&mut self, number: usize) {
        let place = self.steps().iter().position(|step| step.number == number);
        self.selected = place.unwrap_or(self.steps().len().saturating_sub(1));
    }

    /// At most `height` rows around the selected step.
    fn list(&self, paint: Paint, width: usize, height: usize) -> Vec<String> {
        let steps = self.steps();
        let first = self.selected.saturating_sub(height / 2).min(steps.len().saturating_sub(height));
        let unit = if self.is_numbered() { "" } else { " ms" };
        let label = |step: &RecordedStep| step.label.map(|label| format!("{label}{unit}")).unwrap_or_default();
        let label_columns = steps.iter().map(|step| label(step).len()).max().unwrap_or(0);
        let row = |(index, step): (usize, &RecordedStep)| {
            let mark = if self.run.recording.focus == Some(step.number) { " ◀" } else { "" };
            let pointer = if index == self.selected { '>' } else { ' ' };
            let title = format!("{pointer} {:>label_columns$}  {}", label(step), one_line(&step.title));
            let title = cut(&title, width.saturating_sub(columns(mark)));
            let room = width.saturating_sub(columns(&title) + columns(mark));
            let gist = if room > 10 { paint.dim(&cut(&gist(step), room)) } else { String::new() };
            format!("{}{}{gist}", if index == self.selected { paint.strong(&title) } else { title }, paint.bad(mark))
        };
        steps.iter().enumerate().skip(first).take(height).map(row).collect()
    }

    /// The selected step: its event, what it changed, and its code.
    fn rows_of_the_step(&self, paint: Paint, width: usize) -> Vec<String> {
        let mut lines = Vec::new();
        if let Some(step) = self.step() {
            lines.push(paint.strong(&sanitize(&step.title)));
            lines.extend(step.outcomes.chunk_by(share_a_line).map(|outcomes| format!("  {}", joined(paint, outcomes))));
            lines.extend(
                (self.run.recording.focus == Some(step.number)).then(|| paint.bad("  ◀ The promise breaks here.")),
            );
        }
        let mut rows = Vec::from_iter(lines.iter().flat_map(|text| rows_of(text, width, 4)));
        let code = self.step().and_then(|step| self.run.code.get(&step.number));
        rows.extend(code.into_iter().flat_map(|code| rows_of(code, width, CODE_INDENT)));
        let remark = match (&self.run.note, code) {
            _ if self.is_code_due => {
                Some("Your code follows in a moment. The first time, the debugger has to be compiled.")
            }
            (Some(note), _) => Some(note.as_str()),
            (None, None) => Some("None of your code ran in this step."),
            (None, Some(_)) => None,
        };
        rows.extend(remark.into_iter().flat_map(|remark| rows_of(&paint.dim(remark), width, 0)));
        rows
    }

    /// The rows of the selected step that are in view, and a last one that counts the rest.
    fn in_view(&mut self, paint: Paint, mut rows: Vec<String>, height: usize) -> Vec<String> {
        self.top = self.top.min(rows.len().saturating_sub(height));
        self.window = height.saturating_sub(1);
        rows.drain(..self.top);
        self.has_rows_below = rows.len() > height;
        if self.has_rows_below {
            let below = rows.split_off(self.window).len();
            rows.push(paint.dim(&format!("↓ {below} more lines (space)")));
        }
        rows
    }
}

/// The rows of a text. Those that continue a line are indented.
fn rows_of(text: &str, width: usize, indent: usize) -> Vec<String> {
    text.lines().flat_map(|line| fold::hanging(line, width, indent)).collect()
}

/// Changes stand together, and so do effects. That leaves a small terminal room for the code.
fn share_a_line(one: &Outcome, next: &Outcome) -> bool {
    matches!((one, next), (Outcome::Change(_), Outcome::Change(_)) | (Outcome::Effect(_), Outcome::Effect(_)))
}

fn joined<'o>(paint: Paint, outcomes: impl IntoIterator<Item = &'o Outcome>) -> String {
    Vec::from_iter(outcomes.into_iter().map(|outcome| outcome_text(paint, outcome))).join("; ")
}

/// What the list says after the title of a step. Its faults come first, because the line may be cut.
fn gist(step: &RecordedStep) -> String {
    let (faults, others): (Vec<_>, Vec<_>) = step.outcomes.iter().partition(|it| matches!(it, Outcome::Fault(_)));
    format!("  {}", one_line(&joined(Paint::plain(), faults.into_iter().chain(others)))).trim_end().to_owned()
}

fn outcome_text(paint: Paint, outcome: &Outcome) -> String {
    match outcome {
        Outcome::Change(text) | Outcome::Effect(text) => sanitize(text),
        Outcome::Fault(text) => paint.fault(&sanitize(text)),
        Outcome::Print(text) => format!("{} {}", paint.dim("prints"), sanitize(text)),
    }
}

fn one_line(text: &str) -> String {
    sanitize(text).replace(['\n', '\t'], " ")
}

#[cfg(test)]
mod tests;
