//! Where a learner stands: what is required, what has passed, the stage that they are at, and what comes next.
//!
//! Every screen reads this from a [`Route`], so that no two of them can disagree. A route is computed from the course
//! with its class's rules, the chosen syllabus, the stored [`Progress`] and the sources as they are on the disk.

use report::ExerciseStatus;

use crate::lookup::Pair;
use crate::progress::{Progress, Score, Sources};
use crate::syllabus::{Followed, Position, Task};
use crate::{Chapter, Context, Course, Exercise, Staged};

/// A learner's place in the course.
pub struct Route<'a> {
    course: &'a Course,
    followed: Option<&'a Followed<'a>>,
    /// The stored results, without the passes that a later check has refuted.
    progress: Progress,
    sources: Sources,
    score: Score,
}

/// The one next thing to do.
#[derive(Clone, Copy)]
pub struct Next<'a> {
    /// The chapter of the exercise.
    pub chapter: &'a Chapter,
    /// The exercise to work on, or to check.
    pub exercise: &'a Exercise,
    /// Why it is next.
    pub reason: Reason<'a>,
}

/// Why an exercise is the next one.
#[derive(Clone, Copy)]
pub enum Reason<'a> {
    /// It has not passed, and is next in the order of the course.
    Open,
    /// It is this task of the syllabus.
    Task(Position<'a, 'a>),
    /// Nothing else is required, but it was edited after it had passed, so it counts only once it is checked again.
    Edited,
}

impl<'a> Route<'a> {
    /// The route with these results and these sources.
    pub fn new(course: &'a Course, followed: Option<&'a Followed<'a>>, progress: &Progress, sources: &Sources) -> Self {
        let progress = progress.without_refuted_passes(course, sources);
        let score = Score::of(course, &progress, sources);
        Route { course, followed, progress, sources: sources.clone(), score }
    }

    /// The route in a checkout, and what to tell the learner if its progress could not be read.
    pub fn load(context: &'a Context, followed: Option<&'a Followed<'a>>) -> (Self, Option<String>) {
        let (progress, note) = Progress::load(&context.root);
        (Route::new(&context.course, followed, &progress, &Sources::now(&context.root, &context.course)), note)
    }

    /// The syllabus that leads the learner, if they follow one.
    pub fn followed(&self) -> Option<&'a Followed<'a>> {
        self.followed
    }

    /// The details of the last checks, such as verdicts and points. They may be about an [edited](Route::is_edited) source.
    pub fn progress(&self) -> &Progress {
        &self.progress
    }

    /// Whether the exercise passes with its current source.
    pub fn passes(&self, id: &str) -> bool {
        self.score.exercise_passes(id)
    }

    /// Whether the exercise was edited after its last complete check.
    pub fn is_edited(&self, id: &str) -> bool {
        let last = self.progress.entry(id).last;
        last.is_some_and(|last| {
            last.status != ExerciseStatus::NotStarted && self.sources.get(id).is_some_and(|now| now != last.source)
        })
    }

    /// Whether all that the learner's way asks of the exercise passed when it was last checked. A syllabus may ask for
    /// only some of its stages.
    pub fn is_done(&self, id: &str) -> bool {
        self.progress.passed(id) || self.followed.is_some_and(|followed| followed.is_done(id, &self.progress))
    }

    /// The exercises that the chapter [requires](Chapter::required), or the others with which the learner has passed it.
    pub fn required<'c>(&self, chapter: &'c Chapter) -> Vec<&'c Exercise> {
        let passes = self.chapter_passes(chapter);
        chapter.needed(|id| if passes { self.passes(id) } else { self.progress.passed(id) })
    }

    /// Whether the exercise is [required](Route::required).
    pub fn is_required(&self, (chapter, exercise): Pair<'_>) -> bool {
        self.required(chapter).iter().any(|required| required.id == exercise.id)
    }

    /// The required exercises of the chapter that don't pass.
    pub fn to_do<'c>(&self, chapter: &'c Chapter) -> Vec<&'c Exercise> {
        self.required(chapter).into_iter().filter(|exercise| !self.passes(&exercise.id)).collect()
    }

    /// Whether the chapter passes with its current sources.
    pub fn chapter_passes(&self, chapter: &Chapter) -> bool {
        self.score.chapter_passes(chapter)
    }

    /// The `N` of `N of 10 chapters passed`.
    pub fn chapters_passed(&self) -> usize {
        self.score.chapters_passed
    }

    /// Whether every chapter passes.
    pub fn is_complete(&self) -> bool {
        self.chapters_passed() == self.course.chapters.len()
    }

    /// The required exercises that have passed, but don't count because they were edited since.
    pub fn to_check_again(&self) -> Vec<Pair<'a>> {
        let to_do = |chapter: &'a Chapter| self.to_do(chapter).into_iter().map(move |exercise| (chapter, exercise));
        self.course.chapters.iter().flat_map(to_do).filter(|(_, exercise)| self.progress.passed(&exercise.id)).collect()
    }

    /// The learner's stage: the highest that they have reached, but none beyond what their syllabus asks for so far.
    /// There is none if the exercise [is done](Route::is_done), or has no stages.
    pub fn stage(&self, exercise: &'a Exercise) -> Option<Staged<'a>> {
        if self.is_done(&exercise.id) {
            return None;
        }
        match self.followed {
            Some(followed) => followed.current_stage(exercise, &self.progress),
            None => self.progress.stage_to_work_on(exercise),
        }
    }

    /// What to do next; nothing at the end of a syllabus, or if every exercise passes.
    pub fn next(&self) -> Option<Next<'a>> {
        self.agenda().into_iter().next()
    }

    /// Where a learner goes who leaves this exercise: to the [next](Route::next) one, or past it if they skip it.
    pub fn after(&self, id: &str) -> Option<&'a Exercise> {
        let agenda = self.agenda();
        let is_on_the_way = |next: &&Next<'a>| next.exercise.warm_up || self.is_required((next.chapter, next.exercise));
        let later = agenda.iter().filter(is_on_the_way).skip_while(|next| next.exercise.id != id).nth(1);
        later.or_else(|| agenda.iter().find(|next| next.exercise.id != id)).map(|next| next.exercise)
    }

    /// All that is left to do, in the order in which the learner is led to it.
    pub fn agenda(&self) -> Vec<Next<'a>> {
        let next = |(chapter, exercise): Pair<'a>, reason| Next { chapter, exercise, reason };
        if let Some(followed) = self.followed {
            let pair = |position: &Position<'a, 'a>| (position.task.chapter, position.task.exercise);
            let all = followed.positions();
            let is_edited = |task: &Task<'_>| task.is_done(&self.progress) && self.is_edited(&task.exercise.id);
            let edited = all.iter().filter(|position| is_edited(position.task));
            let open = all.iter().filter(|position| position.task.is_open(&self.progress));
            let tasks = open.map(|position| next(pair(position), Reason::Task(*position)));
            return tasks.chain(edited.map(|position| next(pair(position), Reason::Edited))).collect();
        }
        let order = self.progress.order(self.course);
        let first = order.first.into_iter().map(|pair| next(pair, Reason::Open));
        let edited = self.to_check_again().into_iter().map(|pair| next(pair, Reason::Edited));
        first.chain(edited).chain(order.rest.into_iter().map(|pair| next(pair, Reason::Open))).collect()
    }
}
