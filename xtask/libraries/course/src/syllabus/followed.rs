//! Where a learner is in the syllabus that they follow, and how far each exercise is checked.

use report::{ExerciseResult, ExerciseStatus, Summary};
use system::Failure;

use super::choice::{self, ChosenSyllabus};
use super::{Guide, Syllabus, Task, Week};
use crate::progress::Progress;
use crate::target::{Selection, Wanted};
use crate::{Context, Exercise, Staged};

/// The syllabus that the commands lead along.
pub struct Followed<'c> {
    /// The syllabus.
    pub syllabus: Syllabus<'c>,
    /// The number of the week that comes first. The weeks before it come after the last one.
    pub first_week: Option<u32>,
    /// Whether a handout has chosen it, and not the learner.
    pub is_preset: bool,
}

/// A task in its week.
#[derive(Clone, Copy)]
pub struct Position<'s, 'c> {
    /// The week.
    pub week: &'s Week<'c>,
    /// The task.
    pub task: &'s Task<'c>,
}

impl<'c> Followed<'c> {
    /// The syllabus that is chosen, if there is one.
    ///
    /// # Errors
    /// If the choice or the syllabus can't be used.
    pub fn load(context: &'c Context) -> Result<Option<Followed<'c>>, Failure> {
        match ChosenSyllabus::read(&context.root, choice::OWN)? {
            Some(own) => Followed::of(context, &own),
            None => {
                let preset = ChosenSyllabus::read(&context.root, choice::PRESET)?.unwrap_or_default();
                Ok(Followed::of(context, &preset)?.map(|followed| Followed { is_preset: true, ..followed }))
            }
        }
    }

    /// As [`Followed::load`], for a command that must go on. It gets a message for the learner in place of an error.
    pub fn or_note(context: &'c Context) -> (Option<Followed<'c>>, Option<String>) {
        const ADVICE: &str = "So the whole course is followed. `cargo xtask syllabus NAME` chooses a syllabus, and\n\
                              `cargo xtask syllabus --drop` ends this message.";
        match Followed::load(context) {
            Ok(followed) => (followed, Guide::complaint(context)),
            Err(why) => (None, Some(format!("The chosen syllabus can't be followed. {why}\n\n{ADVICE}"))),
        }
    }

    /// The syllabus of a choice, if it names one.
    ///
    /// # Errors
    /// If there is no such syllabus or week, or a file of the syllabus can't be used.
    pub fn of(context: &'c Context, choice: &ChosenSyllabus) -> Result<Option<Followed<'c>>, Failure> {
        let Some(name) = &choice.name else { return Ok(None) };
        let syllabus = Syllabus::load(context, name)?;
        if let Some(number) = choice.week.filter(|number| syllabus.weeks.iter().all(|week| week.number != *number)) {
            let known: Vec<String> = syllabus.weeks.iter().map(|week| week.number.to_string()).collect();
            let unit = syllabus.unit();
            return Err(Failure::new(format!("`{name}` has no {unit} {number}.\n\nIt has: {}.", known.join(", "))));
        }
        Ok(Some(Followed { syllabus, first_week: choice.week, is_preset: false }))
    }

    /// All tasks, in the order in which the learner is led to them.
    pub fn positions(&self) -> Vec<Position<'_, 'c>> {
        let weeks = self.syllabus.weeks.iter();
        let mut all: Vec<_> =
            weeks.flat_map(|week| week.tasks.iter().map(move |task| Position { week, task })).collect();
        all.sort_by_key(|position| self.first_week.is_some_and(|first| position.week.number < first));
        all
    }

    /// The first task that is [open](Task::is_open).
    pub fn next(&self, progress: &Progress) -> Option<Position<'_, 'c>> {
        self.positions().into_iter().find(|position| position.task.is_open(progress))
    }

    /// The task before the next one; the last task if all are done.
    pub fn previous(&self, progress: &Progress) -> Option<Position<'_, 'c>> {
        self.positions().into_iter().take_while(|position| !position.task.is_open(progress)).last()
    }

    /// The week after the one that ends with this exercise or stage.
    pub fn week_after(&self, id: &str, stage: Option<Staged<'_>>) -> Option<&Week<'c>> {
        let has_it = |task: &Task<'_>| {
            task.exercise.id == id && stage.is_none_or(|stage| task.staged().any(|its| its.number == stage.number))
        };
        self.syllabus.weeks.iter().skip_while(|week| !week.tasks.last().is_some_and(has_it)).nth(1)
    }

    /// The tasks of one exercise, in the order of their stages.
    pub fn tasks_of(&self, id: &str) -> Vec<&Task<'c>> {
        self.syllabus.weeks.iter().flat_map(|week| &week.tasks).filter(|task| task.exercise.id == id).collect()
    }

    /// The last stage of an exercise that the syllabus has, unless that is the exercise's last one.
    pub fn stop(&self, id: &str) -> Option<Staged<'c>> {
        self.tasks_of(id).last()?.last_stage().filter(|last| last.next().is_some())
    }

    /// Whether the syllabus has the exercise, and all that it asks of it has passed.
    pub fn is_done(&self, id: &str, progress: &Progress) -> bool {
        self.tasks_of(id).last().is_some_and(|task| task.is_done(progress))
    }

    /// How many stages of the syllabus have passed, and how many it has. An exercise without stages counts as one.
    pub fn stage_counts(&self, progress: &Progress) -> (usize, usize) {
        let tasks = self.positions().into_iter().map(|position| position.task);
        let counts = tasks.filter(|task| !task.is_waived(progress)).map(|task| task.stage_counts(progress));
        counts.fold((0, 0), |(passed, all), task| (passed + task.0, all + task.1))
    }

    /// The stage after which the check of an exercise stops; none if the syllabus does not have the exercise.
    ///
    /// Of an exercise that goes over several weeks, that is the end of the latest task that the learner has reached or
    /// begun. A stage that has passed is always checked, so that its points are kept.
    pub fn last_stage(&self, exercise: &'c Exercise, progress: &Progress) -> Option<Staged<'c>> {
        let positions = self.positions();
        let reached = positions.iter().position(|position| position.task.is_open(progress)).unwrap_or(positions.len());
        let counts = |(index, position): &(usize, &Position<'_, 'c>)| {
            position.task.exercise.id == exercise.id && (*index <= reached || position.task.is_begun(progress))
        };
        let tasks = positions.iter().enumerate().filter(counts).map(|(_, position)| position.task);
        let first = self.tasks_of(&exercise.id).first().copied();
        let asked = tasks.chain(first).filter_map(Task::last_stage).map(|stage| stage.number).max()?;
        let passed = progress.current_stage(exercise).map_or(exercise.stages.len(), |stage| stage.number - 1);
        exercise.staged().nth(asked.max(passed) - 1)
    }

    /// The stage to work on: the highest that was reached, but none after the [last](Followed::last_stage).
    pub fn current_stage(&self, exercise: &'c Exercise, progress: &Progress) -> Option<Staged<'c>> {
        let stages = [progress.stage_to_work_on(exercise), self.last_stage(exercise, progress)];
        stages.into_iter().flatten().min_by_key(|stage| stage.number)
    }

    /// Takes the stages after the [last](Followed::last_stage) out of a selection, for the exercises that `targets` name
    /// as a whole. No targets stand for all exercises.
    pub fn limit(&self, selection: &mut Selection<'c>, targets: &[String], progress: &Progress) {
        for wanted in selection.chapters.iter_mut().flat_map(|part| &mut part.exercises) {
            let id = wanted.exercise.id.as_str();
            let parts: Vec<_> = targets.iter().filter(|target| target.split('/').next() == Some(id)).collect();
            let is_named = !parts.is_empty() && parts.iter().all(|target| target.trim_end_matches('/') == id);
            if let Some(last) = self.last_stage(wanted.exercise, progress).filter(|_| targets.is_empty() || is_named) {
                wanted.checks = last.checks_up_to().map(|check| check.name.as_str()).collect();
            }
        }
    }

    /// Whether a result passes, and ends exactly where a task does.
    pub fn completes_a_task(&self, result: &ExerciseResult) -> bool {
        let ends_here = |task: &&Task<'_>| match task.last_stage() {
            Some(last) => last.number == result.stages.len() && result.stages.iter().all(|stage| stage.passed),
            None => result.checks.len() == task.exercise.checks.len(),
        };
        result.status == ExerciseStatus::Passed && self.tasks_of(&result.id).iter().any(ends_here)
    }

    /// The summary as [`Progress`] must get it. A check that the syllabus has stopped is recorded like one that has
    /// stopped at a stage that fails: the points are earned, and the exercise as a whole has not passed.
    pub fn for_record(&self, selection: &Selection<'c>, summary: &Summary, progress: &Progress) -> Summary {
        let is_stopped = |wanted: &&Wanted<'c>| {
            let last = self.last_stage(wanted.exercise, progress).filter(|_| !wanted.is_whole());
            last.is_some_and(|last| last.checks_up_to().map(|check| check.name.as_str()).eq(wanted.checks.clone()))
        };
        let mut summary = summary.clone();
        for wanted in selection.chapters.iter().flat_map(|part| &part.exercises).filter(is_stopped) {
            let results = summary.chapters.iter_mut().flat_map(|chapter| &mut chapter.exercises);
            for result in results.filter(|result| result.id == wanted.exercise.id) {
                result.points.possible = wanted.exercise.points();
                if result.status == ExerciseStatus::Passed {
                    result.status = ExerciseStatus::Failed;
                }
            }
        }
        summary
    }
}
