//! The keys at the bottom of the screen.

use show::guide::LESSON_KEY;
use show::steps_screen;

use super::Watch;
use super::model::View;

impl Watch<'_> {
    /// The keys that mean something in the view, each with its meaning. A narrow terminal leaves out those before `q`.
    pub(super) fn keys(&self, has_text_below: bool) -> Vec<(&'static str, &'static str)> {
        let next = self.model.has_next().then_some(("n", "next"));
        let lesson = Some((LESSON_KEY, "lesson"));
        let hint = Some(("h", "hint"));
        let open = self.model.behind().map(|view| ("enter", if view == View::Steps { "steps" } else { "details" }));
        let debug = self.model.can_open_page().then_some(("d", "browser"));
        let list = Some(("l", "list"));
        let rare = [("c", "check"), ("a", "run all"), ("r", "reset")].map(Some);
        let keys = match self.model.view() {
            View::Question => return vec![("y", "yes, put the stub back"), ("n", "no")],
            View::List => vec![Some(("↑↓", "select")), Some(("enter", "go there")), next, Some(("a", "run all"))],
            View::Steps => {
                self.debugger.stepper().into_iter().flat_map(steps_screen::keys).map(Some).chain([debug]).collect()
            }
            View::Solution | View::Answer(_) | View::Details => vec![next],
            View::FinePrint => vec![lesson],
            View::Lesson(page) => {
                let turn = match (has_text_below, self.reader.has_page_after(page)) {
                    (true, _) => Some((LESSON_KEY, "read on")),
                    (false, true) => Some((LESSON_KEY, "next page")),
                    (false, false) => None,
                };
                let fine_print = (!self.pair().1.stages.is_empty()).then_some(("f", "fine print and types"));
                vec![turn, fine_print]
            }
            _ if !self.model.passes() => [&[open, lesson, hint, debug, next, list][..], &rare].concat(),
            _ => {
                let solution = self.has_solutions.then_some(("s", "solution"));
                // The end of a chapter says what that key shows.
                let lesson = if self.ends_a_chapter() { None } else { lesson };
                [&[next, open, solution, lesson, list][..], &rare].concat()
            }
        };
        let leave = if matches!(self.model.view(), View::Result | View::Hint) { "quit" } else { "back to the check" };
        keys.into_iter().flatten().chain([("q", leave)]).collect()
    }
}
