//! Decides what `check` shows of a run. Nothing here is text yet; [`page`](super::page) formats it.

use course::Context;
use course::progress::Standing;
use course::route::Route;
use course::syllabus::Followed;
use report::{ExerciseResult, ExerciseStatus, Summary};
use supervise::grade::Request;

use super::StageView;

/// A finished run.
pub(super) struct Run<'a> {
    pub context: &'a Context,
    pub request: &'a Request<'a>,
    pub summary: &'a Summary,
    /// None for code that is not the learner's own, of which no results are stored.
    pub learner: Option<Learner<'a>>,
}

/// Where the learner stood before a run, and stands after it.
pub(super) struct Learner<'a> {
    pub standing: &'a Standing,
    pub before: Route<'a>,
    pub now: Route<'a>,
}

/// What stands above the next step.
pub(super) struct Plan<'a> {
    pub overview: Overview<'a>,
    pub details: Vec<Detail<'a>>,
}

/// The list at the top.
pub(super) enum Overview<'a> {
    /// Only these exercises, which need a look but get no details.
    Exercises(Vec<&'a ExerciseResult>),
    /// Every exercise of the run, by chapter.
    Chapters,
}

/// An exercise that gets more than a line.
pub(super) struct Detail<'a> {
    pub result: &'a ExerciseResult,
    pub form: Form<'a>,
    /// Whether it ends with its lesson. That of the exercise to work on is among the next steps instead.
    pub names_its_lesson: bool,
}

/// How much of an exercise is shown.
pub(super) enum Form<'a> {
    /// The stage at hand.
    Stage(StageView<'a>),
    /// That all stages pass. They are listed, unless a table of costs needs the room.
    StagesPassed { lists_stages: bool },
    /// Each promise with its verdict, and one failure.
    AllVerdicts,
    /// Only one failure.
    OneFailure,
}

impl<'a> Learner<'a> {
    pub fn new(context: &'a Context, standing: &'a Standing, followed: Option<&'a Followed<'a>>) -> Self {
        let route = |progress| Route::new(&context.course, followed, progress, &standing.sources);
        Learner { standing, before: route(&standing.earlier), now: route(&standing.now) }
    }
}

impl<'a> Run<'a> {
    /// The view of the stage at hand, for the learner of this run.
    pub(crate) fn stage_view(&self, result: &'a ExerciseResult) -> Option<StageView<'a>> {
        StageView::of(self.context, result, self.learner.as_ref().map(|learner| learner.standing))
    }

    /// The exercise of the run that a person should look at.
    pub fn focus(&self) -> Option<&'a ExerciseResult> {
        let results = || self.summary.exercises();
        let is_explicit = self.request.selection.explicit;
        let Some(Learner { now: route, .. }) = &self.learner else { return self.focus_without_a_learner() };
        let agenda = route.agenda();
        let place = |result: &ExerciseResult| agenda.iter().position(|next| next.exercise.id == result.id);
        let is_open = |result: &&'a ExerciseResult| match (result.status, route.followed()) {
            (ExerciseStatus::Passed, Some(followed)) => {
                is_explicit && !followed.completes_a_task(result) && self.stage_view(result).is_some()
            }
            (ExerciseStatus::Passed, None) => self.is_of_one_exercise(),
            _ if !is_explicit => place(result) == Some(0),
            // A warm-up that the learner has left behind is not taken up again because its chapter is checked.
            _ => place(result).is_some() || !self.is_warm_up(result) || results().all(|it| self.is_warm_up(it)),
        };
        results().filter(is_open).min_by_key(|result| place(result).unwrap_or(usize::MAX))
    }

    /// The first exercise that is begun and does not pass, the required ones first.
    fn focus_without_a_learner(&self) -> Option<&'a ExerciseResult> {
        let results = || self.summary.exercises();
        if self.is_of_one_exercise() {
            return results().next();
        }
        let is_optional = |it: &ExerciseResult| {
            self.context.course.exercise(&it.id).is_some_and(|(chapter, it)| !chapter.requires(it))
        };
        let failing = results().filter(|it| is_begun(it) && it.status != ExerciseStatus::Passed);
        let is_due =
            |it: &&ExerciseResult| !self.is_warm_up(it) || results().all(|it| self.is_warm_up(it) || !is_begun(it));
        failing.filter(is_due).min_by_key(|it| is_optional(it))
    }

    /// What to show, if the next step is about the result in `focus`.
    pub fn plan(&self, focus: Option<&'a ExerciseResult>) -> Plan<'a> {
        let detailed: Vec<&ExerciseResult> = if self.request.selection.explicit {
            self.summary.exercises().filter(|it| self.is_of_one_exercise() || is_begun(it)).collect()
        } else {
            focus.into_iter().filter(|it| is_begun(it)).collect()
        };
        let detail = |result: &'a ExerciseResult| {
            let is_next_step = self.learner.is_some() && focus.is_some_and(|focus| focus.id == result.id);
            Detail { result, form: self.form(result), names_its_lesson: !is_next_step }
        };
        Plan { overview: self.overview(focus), details: detailed.into_iter().map(detail).collect() }
    }

    fn overview(&self, focus: Option<&'a ExerciseResult>) -> Overview<'a> {
        let speaks_for_itself = focus.is_some_and(|focus| matches!(self.form(focus), Form::Stage(_)))
            || self.summary.exercises().all(|it| self.ends_a_task(it));
        if self.is_of_one_exercise() && speaks_for_itself {
            return Overview::Exercises(Vec::new());
        }
        if self.learner.is_none() || !self.request.stops || self.request.selection.explicit {
            return Overview::Chapters;
        }
        let needs_a_look = |result: &&ExerciseResult| match result.status {
            ExerciseStatus::NotStarted => false,
            ExerciseStatus::Passed => !result.notes.is_empty(),
            _ => focus.is_none_or(|focus| focus.id != result.id),
        };
        Overview::Exercises(self.summary.exercises().filter(needs_a_look).collect())
    }

    fn form(&self, result: &'a ExerciseResult) -> Form<'a> {
        let Request { stops, selection, .. } = self.request;
        if *stops
            && self.is_of_whole_stages(result)
            && !self.ends_a_task(result)
            && let Some(view) = self.stage_view(result)
        {
            return Form::Stage(view);
        }
        if *stops && result.stages.len() > 1 && result.stages.iter().all(|stage| stage.passed) {
            let has_costs = |learner: &Learner<'_>| super::ungraded::has_costs(&learner.standing.ungraded, &result.id);
            return Form::StagesPassed { lists_stages: !self.learner.as_ref().is_some_and(has_costs) };
        }
        if selection.explicit { Form::AllVerdicts } else { Form::OneFailure }
    }

    fn is_of_one_exercise(&self) -> bool {
        self.summary.exercises().count() == 1
    }

    /// Whether whole stages of this exercise were asked for, and not just some promises.
    fn is_of_whole_stages(&self, result: &ExerciseResult) -> bool {
        let mut wanted = self.request.selection.chapters.iter().flat_map(|part| &part.exercises);
        let asked: usize = result.stages.iter().map(|stage| stage.checks.len()).sum();
        wanted.any(|wanted| wanted.exercise.id == result.id && wanted.checks.len() == asked)
    }

    /// Whether the learner's syllabus stops after this result, so that the stage after it is not shown.
    fn ends_a_task(&self, result: &ExerciseResult) -> bool {
        let followed = self.learner.as_ref().and_then(|learner| learner.now.followed());
        followed.is_some_and(|followed| followed.completes_a_task(result))
    }

    fn is_warm_up(&self, result: &ExerciseResult) -> bool {
        self.context.course.exercise(&result.id).is_some_and(|(chapter, it)| chapter.is_optional_warm_up(it))
    }
}

pub(super) fn is_begun(result: &ExerciseResult) -> bool {
    result.status != ExerciseStatus::NotStarted
}
