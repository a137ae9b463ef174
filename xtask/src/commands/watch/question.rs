//! The question that ends an exercise. It stands above a result that passes, until the learner answers it.

use course::question::Question;
use show::guide::Pointer;
use show::question::{answered, asked, how_to_answer};

use super::Watch;
use super::model::View;

/// The question of the current exercise.
#[derive(Debug, Default)]
pub(super) struct Asking {
    question: Option<Question>,
    is_answered: bool,
}

impl Watch<'_> {
    pub(super) fn load_question(&mut self) {
        let question = Question::load(&self.context.root, self.model.exercise()).unwrap_or_else(|why| {
            self.warn([why]);
            None
        });
        self.asking = Asking { question, is_answered: false };
    }

    pub(super) fn note_answer(&mut self) {
        self.asking.is_answered |= matches!(self.model.view(), View::Answer(_));
    }

    /// The question, if the exercise has passed. A syllabus may be content with the first stages, but the question is
    /// about the whole exercise.
    fn due_question(&self) -> Option<&Question> {
        let has_passed = self.model.passes() && self.progress.passed(self.model.exercise());
        if has_passed { self.asking.question.as_ref() } else { None }
    }

    /// How many digits answer the question.
    pub(super) fn choices(&self) -> usize {
        self.due_question().map_or(0, |question| question.choices.len())
    }

    /// The question and an empty line, if it is due; or else nothing.
    pub(super) fn question(&self) -> String {
        match self.due_question() {
            Some(question) if self.model.running().is_none() && !self.asking.is_answered => {
                let id = self.model.exercise();
                let paint = self.context.paint;
                format!("{}{}\n", asked(paint, id, question), how_to_answer(paint, id, question, Pointer::Key))
            }
            _ => String::new(),
        }
    }

    pub(super) fn answer(&self, index: usize) -> String {
        let answer = |question| answered(self.context.paint, question, index);
        self.asking.question.as_ref().map(answer).unwrap_or_default()
    }
}
