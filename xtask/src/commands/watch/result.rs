//! The result of a run, as `watch` shows it.

use course::Staged;
use course::lookup::Pair;
use course::progress::Standing;
use report::{ExerciseStatus, Summary};
use show::guide::{self, Pointer};
use show::{Body, StageView, no_verdict};

use super::model::Scope;
use super::{Watch, request};

/// How many lines of the compiler's messages are shown.
const COMPILER_LINES: usize = 40;

/// The last result, ready to show.
#[derive(Clone, Debug, Default)]
pub struct Shown {
    /// The exercise and its stage, if the result is about a stage.
    pub title: Option<String>,
    pub points: String,
    pub status: String,
    pub body: Body,
    /// The lines that say what to do next; empty if the body does.
    pub next: String,
    /// The lesson of an earlier stage, if the story is about a promise of that one.
    pub earlier_lesson: Option<String>,
    /// The checks and the costs of a pass, which are one key away.
    pub details: String,
}

impl Shown {
    pub fn new(status: String, body: impl Into<Body>) -> Self {
        Shown { status, body: body.into(), ..Shown::default() }
    }
}

impl Watch<'_> {
    pub(super) fn shown(&self, summary: &Summary, standing: &Standing, took: &str) -> Shown {
        let paint = self.context.paint;
        if let (Scope::One, Some(only)) = (self.scope, summary.exercises().next()) {
            if let Some(notice) = no_verdict::notice(paint, summary) {
                return Shown::new(paint.fault("The check has no verdict."), notice + no_verdict::PROGRESS_IS_KEPT);
            }
            let ungraded = show::ungraded::text(paint, &standing.ungraded);
            let checks = show::at_a_glance(&self.context, only);
            if let Some(followed) = self.followed.as_ref().filter(|followed| followed.completes_a_task(only)) {
                let (status, body) = show::syllabus::in_watch(&self.context, followed, &standing.now, only);
                let status = format!("{status} {}", paint.dim(&format!("({took})")));
                return Shown { details: checks.below(&ungraded).to_string(), ..Shown::new(status, body) };
            }
            let edit = show::edit(&self.context, self.pair().1, "");
            if let Some(view) = StageView::of(&self.context, only, Some(standing)) {
                let lesson =
                    view.has_a_task().then(|| format!("{} {}\n", paint.dim("lesson:"), guide::press(&self.context)));
                return Shown {
                    title: Some(view.title()),
                    points: format!("{} {}", view.points(), paint.dim(&format!("({took})"))),
                    status: String::new(),
                    body: view.body_for_a_screen(COMPILER_LINES),
                    next: lesson.unwrap_or_default() + &edit,
                    earlier_lesson: view.earlier_stage().map(Staged::target),
                    details: String::new(),
                };
            }
            let status = show::status(paint, self.pair().1, only, took);
            return match only.status {
                ExerciseStatus::Passed => Shown {
                    next: self.next_exercise(),
                    details: checks.below(&ungraded).to_string(),
                    ..Shown::new(status, self.achieved(self.pair(), Pointer::Key) + &show::notes_of_a_pass(paint, only))
                },
                ExerciseStatus::NotStarted => Shown { next: edit, ..Shown::new(status, checks.below(&self.welcome())) },
                _ => Shown { next: edit, ..Shown::new(status, checks.below(&ungraded)) },
            };
        }
        let request = request(&self.context, &[]).expect("no target is wrong when there is none");
        let status = format!("The whole course, checked in {took}.");
        let show = |summary: &Summary| match &self.followed {
            Some(followed) => show::summary_on_a_syllabus(&self.context, &request, summary, standing, followed),
            None => show::summary(&self.context, &request, summary, Some(standing)),
        };
        let body = no_verdict::with_results(&self.context, summary, Some(standing), show);
        // Like a terminal after `check`, the page shows the end.
        let (above, last) = body.trim_end().rsplit_once('\n').unwrap_or(("", &body));
        Shown::new(status, Body { verdict: last.to_owned(), ..Body::from(format!("{above}\n")) })
    }

    fn welcome(&self) -> String {
        let press = guide::press(&self.context);
        format!(
            "Open the file named below in your editor; every save is checked here.\nTo read its lesson, {press}.\n\n"
        )
    }

    /// The line that names the exercise after this one, if there is one.
    fn next_exercise(&self) -> String {
        match self.context.course.exercise(self.model.next_exercise()) {
            Some((_, next)) if self.model.has_next() => {
                format!("{}   {}: {}\n", self.context.paint.dim("next:"), next.id, next.title)
            }
            _ => String::new(),
        }
    }

    /// What there is to say when an exercise passes, and maybe its chapter with it.
    pub(super) fn achieved(&self, (chapter, exercise): Pair<'_>, pointer: Pointer) -> String {
        let mut told = guide::after_exercise(&self.context, self.guide(), exercise);
        let route = self.route();
        if guide::completes_chapter(self.guide(), (chapter, exercise), &route) {
            told += &guide::after_chapter(&self.context, self.guide(), chapter, route.progress(), pointer);
            if self.followed.is_none() && route.is_complete() {
                // It comes first, so that it is in view.
                let ending = show::ending::completed(&self.context, self.guide(), route.progress());
                told = ending + &show::ending::way_on(&self.context, &route) + &told;
            }
        }
        told
    }
}
