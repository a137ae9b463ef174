//! The result of a run, as `watch` shows it.

use report::{ExerciseResult, ExerciseStatus, Summary};

use super::model::Scope;
use super::{STAGE_LINES, Watch, request};
use crate::course::Staged;
use crate::course::lookup::Pair;
use crate::course::progress::Standing;
use crate::show::guide::{self, Pointer};
use crate::show::{self, StageView};

/// The last result, ready to show.
#[derive(Clone, Debug, Default)]
pub struct Shown {
    pub status: String,
    pub body: String,
    /// The next step in a few words, for when the end of the body is out of sight; empty if there is none.
    pub next: String,
    /// The lesson of an earlier stage, if the story is about a promise of that one.
    pub earlier_lesson: Option<String>,
}

impl Shown {
    pub fn new(status: String, body: String) -> Self {
        Shown { status, body, ..Shown::default() }
    }
}

impl Watch<'_> {
    pub(super) fn shown(&self, summary: &Summary, standing: &Standing, took: &str) -> Shown {
        let paint = self.context.paint;
        if let (Scope::One, Some(only)) = (self.scope, summary.exercises().next()) {
            if let Some(followed) = self.followed.as_ref().filter(|followed| followed.completes_a_task(only)) {
                let (status, body) = show::syllabus::in_watch(&self.context, followed, &standing.now, only);
                return Shown::new(format!("{status} {}", paint.dim(&format!("({took})"))), body);
            }
            if let Some(view) = StageView::of(&self.context, only, Some(standing)) {
                return Shown {
                    status: view.status_in_watch(took),
                    body: view.body_in_watch(STAGE_LINES) + &view.next_in_watch(),
                    next: view.next_in_short(),
                    earlier_lesson: view.earlier_stage().map(Staged::target),
                };
            }
            return Shown::new(show::status(paint, self.pair().1, only, took), self.body(only));
        }
        let request = request(&self.context, &[]).expect("no target is wrong when there is none");
        let status = format!("The whole course, checked in {took}.");
        let body = match &self.followed {
            Some(followed) => show::syllabus::summary(&self.context, &request, summary, standing, followed),
            None => show::summary(&self.context, &request, summary, Some(standing)),
        };
        Shown::new(status, body)
    }

    fn body(&self, result: &ExerciseResult) -> String {
        let paint = self.context.paint;
        let details = show::story_and_verdicts(&self.context, result);
        match result.status {
            ExerciseStatus::Passed => {
                let solution = format!("   {} the reference solution beside yours", paint.strong("s"));
                let solution = if self.has_solutions { solution.as_str() } else { "" };
                format!(
                    "{}{} next exercise{solution}\n\n{details}",
                    self.achieved(self.pair(), Pointer::Key),
                    paint.strong("n")
                )
            }
            ExerciseStatus::NotStarted => format!(
                "Open the file named above in your editor; every save is checked here.\nTo read its lesson, {}.\n\n{details}",
                guide::press(&self.context)
            ),
            _ => details,
        }
    }

    /// What there is to say when an exercise passes, and maybe its chapter with it.
    pub(super) fn achieved(&self, (chapter, exercise): Pair<'_>, pointer: Pointer) -> String {
        let mut told = guide::after_exercise(&self.context, self.guide(), exercise);
        if guide::ends_chapter(self.guide(), chapter, exercise, &self.progress) {
            told += &guide::after_chapter(&self.context, self.guide(), chapter, &self.progress, pointer);
        }
        told
    }
}
