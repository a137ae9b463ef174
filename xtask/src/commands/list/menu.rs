//! The list in `watch`, from which the learner chooses an exercise.

use course::Context;
use course::progress::{Progress, Sources};
use course::route::Route;
use course::syllabus::Followed;
use system::Paint;

use super::{PIPE_COLUMNS, Row, rows, syllabus, table};

/// Takes the place of the indentation in the selected row.
const POINTER: &str = "> ";

/// The rows of the list, of which one with an exercise is selected.
#[derive(Default)]
pub struct Menu {
    rows: Vec<Row>,
    /// The indices of the rows with an exercise.
    choices: Vec<usize>,
    /// An index into `choices`.
    selected: usize,
}

impl Menu {
    /// The list of a syllabus, or else of the whole course. The exercise `id` is selected, if the list has it.
    pub fn new(context: &Context, followed: Option<&Followed<'_>>, progress: &Progress, id: &str) -> Self {
        let sources = Sources::now(&context.root, &context.course);
        let route = Route::new(&context.course, followed, progress, &sources);
        let rows = match followed {
            Some(followed) => syllabus::rows(context, followed, &route),
            None => rows(&context.root, &context.course, &route, None),
        };
        let choices = Vec::from_iter((0..rows.len()).filter(|index| rows[*index].exercise.is_some()));
        let selected = choices.iter().position(|index| rows[*index].exercise.as_deref() == Some(id)).unwrap_or(0);
        Menu { rows, choices, selected }
    }

    /// Moves the selection. `moved` gets its place among the exercises, and may return one beyond the last.
    pub fn select(&mut self, moved: impl FnOnce(usize) -> usize) {
        self.selected = moved(self.selected).min(self.choices.len().saturating_sub(1));
    }

    /// The id of the selected exercise.
    pub fn selected(&self) -> &str {
        self.choices.get(self.selected).and_then(|index| self.rows[*index].exercise.as_deref()).unwrap_or_default()
    }

    /// The table, and the index of the selected line in it.
    pub fn text(&self, paint: Paint) -> (String, usize) {
        let mut rows = self.rows.clone();
        if let Some(index) = self.choices.get(self.selected) {
            rows[*index].id.replace_range(..POINTER.len(), POINTER);
        }
        let drawn = |has_colours| table(&rows, has_colours, paint.columns().unwrap_or(PIPE_COLUMNS));
        let selected = drawn(false).lines().position(|line| line.starts_with(POINTER));
        (drawn(paint.is_colour()), selected.unwrap_or(0))
    }
}
