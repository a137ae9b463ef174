//! Whether a story fits a screen.

use report::CheckResult;
use serde::Serialize;

use super::guide::Pointer;
use super::{MAX_LINES, story};
use crate::Context;
use crate::supervise::grade::PIPE_COLUMNS;
use crate::system::wrap;

/// The most steps that a story should need.
pub const MAX_STEPS: usize = 8;

/// A diagram that was made shorter than this has little room for causes.
const USEFUL_LINES: usize = 14;

/// A story as a person reads it in a pipe, and its size.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Measured {
    /// The story, in at most [`MAX_LINES`] lines if it can be.
    pub text: String,
    /// How many lines it needs with one useful drawing.
    pub lines: usize,
    /// Its widest line. The commands at its end don't count: they have to stay in one piece.
    pub columns: usize,
    /// How many steps it takes.
    pub steps: usize,
}

impl Measured {
    /// The story of a check of the exercise `id`. `context` must be [plain](Context::plain).
    pub fn of(context: &Context, id: &str, check: &CheckResult) -> Self {
        let text = story::within(context, id, check, MAX_LINES, Pointer::Command);
        let mut least = CheckResult { printed: String::new(), ..check.clone() };
        if let Some(example) = &mut least.counterexample {
            let useful = std::mem::take(&mut example.screen.shorter_diagrams)
                .into_iter()
                .rfind(|it| it.lines.len() >= USEFUL_LINES);
            example.diagram = useful.unwrap_or(std::mem::take(&mut example.diagram));
            example.screen.held = report::Text::default();
        }
        let drawings =
            least.counterexample.iter_mut().flat_map(|it| [Some(std::mem::take(&mut it.diagram)), it.intervals.take()]);
        let drawn: usize =
            drawings.flatten().filter(|it| !it.is_empty()).map(|it| it.lines.len() + 1).max().unwrap_or(0);
        let lines =
            story::within(context, id, &least, MAX_LINES.saturating_sub(drawn), Pointer::Command).lines().count()
                + drawn;
        let columns = text.lines().filter(|line| !line.contains(" cargo xtask ")).map(wrap::columns).max().unwrap_or(0);
        let steps = check.counterexample.as_ref().map_or(0, |example| example.schedule.len());
        Measured { text, lines, columns, steps }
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
        let excess =
            |steps, lines, columns| Measured { text: String::new(), lines, columns, steps }.excess().join(", ");
        assert_eq!(excess(8, 50, 80), "");
        assert_eq!(excess(9, 51, 81), "9 steps, 51 lines, 81 columns");
    }
}
