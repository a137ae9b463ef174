//! The route through the whole course: which exercise comes next for a learner who follows no syllabus.

use report::{ExerciseResult, ExerciseStatus, Summary};

use super::{Progress, Sources};
use crate::course::lookup::Pair;
use crate::course::{Chapter, Course, Exercise};

impl Progress {
    /// The current exercise: a warm-up if one is due, or else the first required exercise that has not passed. The
    /// [chapter at hand](Progress::chapter_at_hand) comes before the others, and what goes further comes last.
    pub fn current_exercise<'a>(&self, course: &'a Course) -> Option<(&'a Chapter, &'a Exercise)> {
        let at_hand = self.chapter_at_hand(course).map(|chapter| &chapter.id);
        let open = pairs(course).filter(|(_, it)| !self.passed(&it.id) && !it.is_optional_warm_up());
        self.warm_up_at_hand(course)
            .or_else(|| open.min_by_key(|(chapter, it)| (it.further, at_hand != Some(&chapter.id))))
    }

    /// The chapter of the last edit, if the learner has begun what it requires and has not finished that.
    pub fn chapter_at_hand<'a>(&self, course: &'a Course) -> Option<&'a Chapter> {
        let (chapter, _) = course.exercise(self.last_edited.as_ref()?)?;
        (self.has_begun_required(chapter) && !chapter.passes(|id| self.passed(id))).then_some(chapter)
    }

    /// What follows the exercise `id`, where that is not simply the next required one: a newcomer's next warm-up, or
    /// after a chapter that was taken early, the one that was left out for it.
    pub fn detour_after<'a>(&self, course: &'a Course, id: &str) -> Option<&'a Exercise> {
        let (chapter, exercise) = course.exercise(id)?;
        if exercise.warm_up {
            let later = pairs(course).map(|(_, it)| it).skip_while(|it| it.id != id).skip(1);
            return later.filter(|_| self.is_newcomer(course)).find(|it| it.warm_up && !self.passed(&it.id));
        }
        let mut earlier = course.chapters.iter().take_while(|it| it.id != chapter.id);
        let left_out = earlier.find_map(|it| it.required().next().filter(|_| !self.has_begun_required(it)));
        left_out.filter(|_| chapter.passes(|id| self.passed(id)))
    }

    /// Whether a check has found anything but the stub in an exercise.
    pub fn is_begun(&self, id: &str) -> bool {
        self.status(id) != ExerciseStatus::NotStarted
            || self.exercises.get(id).is_some_and(|it| !it.promises.is_empty())
    }

    fn has_begun_required(&self, chapter: &Chapter) -> bool {
        chapter.required().any(|exercise| self.is_begun(&exercise.id))
    }

    fn is_newcomer(&self, course: &Course) -> bool {
        pairs(course).all(|(_, it)| it.warm_up || !self.is_begun(&it.id))
    }

    /// A newcomer takes the warm-ups in order, and is not sent back to one that they have left for a later one. Anybody
    /// else is at a warm-up only while they work on it.
    fn warm_up_at_hand<'a>(&self, course: &'a Course) -> Option<Pair<'a>> {
        let warm_ups: Vec<Pair<'a>> = pairs(course).filter(|(_, it)| it.warm_up).collect();
        let is_open = |(_, it): &Pair<'a>| !self.passed(&it.id);
        let edited = warm_ups.iter().copied().filter(is_open).find(|(_, it)| self.last_edited.as_ref() == Some(&it.id));
        let reached = warm_ups.iter().rposition(|(_, it)| self.is_begun(&it.id)).unwrap_or(0);
        edited.or_else(|| warm_ups[reached..].iter().copied().find(is_open).filter(|_| self.is_newcomer(course)))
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
