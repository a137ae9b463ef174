//! The order in which a learner who follows no syllabus is led through the exercises. Screens get it from a
//! [`Route`](crate::route::Route).

use std::collections::BTreeSet;

use report::{ExerciseResult, ExerciseStatus, Summary};

use super::{Progress, Sources};
use crate::lookup::Pair;
use crate::{Chapter, Course, Exercise};

/// The exercises that have not passed, the next one first.
pub(crate) struct Order<'c> {
    /// The warm-ups that are due, the exercise that the learner is working on, and the required ones.
    pub first: Vec<Pair<'c>>,
    /// The course's [finale](Course::finale), and then the other optional exercises.
    pub rest: Vec<Pair<'c>>,
}

impl Progress {
    /// The exercise that was edited last comes first, until it passes. Among the required exercises, the
    /// [chapter at hand](Progress::chapter_at_hand) comes before the others, and one that is begun comes before a stub.
    pub(crate) fn order<'c>(&self, course: &'c Course) -> Order<'c> {
        let at_hand = self.chapter_at_hand(course).map(|chapter| &chapter.id);
        let open = || pairs(course).filter(|(_, it)| !self.passed(&it.id));
        let in_work = open().find(|(_, it)| self.last_edited.as_ref() == Some(&it.id) && self.is_begun(&it.id));
        let mut required = Vec::from_iter(open().filter(|(chapter, it)| self.needs(chapter, it)));
        let number = |chapter: &Chapter| course.chapters.iter().position(|it| it.id == chapter.id);
        // A learner who has skipped a warm-up that the chapter needs comes back to it afterwards.
        required.sort_by_key(|(chapter, it)| {
            (at_hand != Some(&chapter.id), !self.is_begun(&it.id), number(chapter), it.warm_up)
        });
        let mut listed = BTreeSet::new();
        let mut is_new = |(_, exercise): &Pair<'c>| listed.insert(&exercise.id);
        let first = in_work.into_iter().chain(self.warm_ups_due(course)).chain(required).filter(&mut is_new).collect();
        let rest = self.rest_of_the_finale(course).chain(open().filter(|(_, it)| !it.warm_up)).filter(is_new).collect();
        Order { first, rest }
    }

    /// Whether the exercise is required, or is one of the others with which this learner has passed its chapter.
    pub fn needs(&self, chapter: &Chapter, exercise: &Exercise) -> bool {
        chapter.needed(|id| self.passed(id)).iter().any(|it| it.id == exercise.id)
    }

    /// The exercises of the [finale](Course::finale) that have not passed.
    pub fn rest_of_the_finale<'a>(&self, course: &'a Course) -> impl Iterator<Item = Pair<'a>> {
        course.finale.iter().filter(|id| !self.passed(id)).filter_map(|id| course.exercise(id))
    }

    /// The chapter of the last edit, if the learner has begun what it requires and has not finished that.
    pub fn chapter_at_hand<'a>(&self, course: &'a Course) -> Option<&'a Chapter> {
        let (chapter, _) = course.exercise(self.last_edited.as_ref()?)?;
        (self.has_begun_required(chapter) && !chapter.passes(|id| self.passed(id))).then_some(chapter)
    }

    /// Whether a check has found anything but the stub in an exercise.
    pub fn is_begun(&self, id: &str) -> bool {
        self.status(id) != ExerciseStatus::NotStarted
            || self.exercises.get(id).is_some_and(|it| !it.promises.is_empty())
    }

    fn has_begun_required(&self, chapter: &Chapter) -> bool {
        chapter.required().any(|it| self.is_begun(&it.id))
    }

    fn is_newcomer(&self, course: &Course) -> bool {
        pairs(course).all(|(_, it)| it.warm_up || !self.is_begun(&it.id))
    }

    /// A newcomer takes the warm-ups in order, and is not sent back to one that they have left for a later one. Anybody
    /// else is at a warm-up only while they work on it.
    fn warm_ups_due<'c>(&self, course: &'c Course) -> Vec<Pair<'c>> {
        if !self.is_newcomer(course) {
            return Vec::new();
        }
        let warm_ups: Vec<Pair<'c>> = pairs(course).filter(|(_, it)| it.warm_up).collect();
        let reached = warm_ups.iter().rposition(|(_, it)| self.is_begun(&it.id)).unwrap_or(0);
        warm_ups[reached..].iter().copied().filter(|(_, it)| !self.passed(&it.id)).collect()
    }

    /// Remembers what was edited for a run, before its results are taken. Edits in several chapters come from a checkout
    /// or from lost progress, and don't say where the learner is.
    pub(super) fn note_edits(&mut self, course: &Course, sources: &Sources, summary: &Summary) {
        let is_edited = |result: &&ExerciseResult| {
            let entry = self.entry(&result.id);
            let mut judged = entry.last.iter().map(|it| &it.source).chain(entry.promises.values().map(|it| &it.source));
            let source = sources.get(&result.id).unwrap_or_default();
            result.status != ExerciseStatus::NotStarted && !judged.any(|judged| judged == source)
        };
        let edited = summary.exercises().filter(is_edited).filter_map(|result| course.exercise(&result.id));
        // An exercise with layers changes whenever one of them does.
        let edited: Vec<Pair<'_>> = edited.filter(|(_, exercise)| exercise.has_a_file()).collect();
        if let Some((chapter, last)) = edited.last() {
            self.last_edited = edited.iter().all(|(its, _)| its.id == chapter.id).then(|| last.id.clone());
        }
    }
}

fn pairs(course: &Course) -> impl Iterator<Item = Pair<'_>> {
    course.chapters.iter().flat_map(|chapter| chapter.exercises.iter().map(move |exercise| (chapter, exercise)))
}
