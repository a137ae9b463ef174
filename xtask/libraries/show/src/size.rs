//! Whether a story fits a screen.

use course::Context;
use report::CheckResult;
use serde::Serialize;
use supervise::grade::PIPE_COLUMNS;
use system::wrap;

use super::failure::{failed_check, lesson_line, with_title};
use super::story::Story;
use super::{MAX_LINES, viewport};

/// The most steps that a story should need.
pub const MAX_STEPS: usize = 8;

/// A diagram that was made shorter than this has little room for causes.
const USEFUL_LINES: usize = 14;

/// A story as a person reads it in a pipe, and its size.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Measured {
    /// The story.
    pub text: String,
    /// How many lines it needs with one useful drawing.
    pub lines: usize,
    /// Its widest line. Commands and paths don't count: they have to stay in one piece.
    pub columns: usize,
    /// How many steps it takes.
    pub steps: usize,
    /// Whether `watch` shows its headline and its `◀` without scrolling, in a terminal of 80x24.
    pub opens_on_the_failure: bool,
}

impl Measured {
    /// The story of a check of the exercise `id`. `context` must be [plain](Context::plain).
    pub fn of(context: &Context, id: &str, check: &CheckResult) -> Self {
        let check = &with_title(context, id, check);
        let told = |check| Story::of(context, id, check, []).body().below(&failed_check(context.paint, id, check));
        let body = told(check);
        let text = format!("{body}{}", lesson_line(context, id, check));
        let mut least = CheckResult { printed: String::new(), ..check.clone() };
        if let Some(example) = &mut least.counterexample {
            let sizes = std::mem::take(&mut example.screen.shorter_diagrams);
            let useful = sizes.into_iter().rfind(|it| it.lines.len() >= USEFUL_LINES);
            example.diagram = useful.unwrap_or(std::mem::take(&mut example.diagram));
            example.screen.held = report::Text::default();
        }
        let lines = told(&least).to_string().lines().count();
        let is_copied = |line: &&str| line.contains(" cargo xtask ") || line.contains("--> ");
        let columns = text.lines().filter(|line| !is_copied(line)).map(wrap::columns).max().unwrap_or(0);
        let steps = check.counterexample.as_ref().map_or(0, |example| example.schedule.len());
        let opens_on_the_failure = viewport::on_a_small_screen(&body).opens_on_the_failure();
        Measured { text, lines, columns, steps, opens_on_the_failure }
    }

    /// What it has too much of, such as `12 steps`; empty if it fits.
    pub fn excess(&self) -> Vec<String> {
        let sizes = [
            (self.steps, MAX_STEPS, "steps"),
            (self.lines, MAX_LINES, "lines"),
            (self.columns, PIPE_COLUMNS, "columns"),
        ];
        sizes.into_iter().filter(|(has, most, _)| has > most).map(|(has, _, unit)| format!("{has} {unit}")).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_story_that_is_too_long_says_in_what() {
        let excess = |steps, lines, columns| {
            Measured { text: String::new(), lines, columns, steps, opens_on_the_failure: true }.excess().join(", ")
        };
        assert_eq!(excess(8, 50, 80), "");
        assert_eq!(excess(9, 51, 81), "9 steps, 51 lines, 81 columns");
    }
}
