//! What `watch` checks, and where it goes on: along a syllabus, or else through the whole course.

use course::route::Route;
use course::syllabus::Guide;
use course::{Staged, lookup, target};
use report::Summary;

use super::Watch;
use super::model::Scope;

impl Watch<'_> {
    /// The guide of the way that the learner is on.
    pub(super) fn guide(&self) -> &Guide {
        self.followed.as_ref().map_or(&self.course_guide, |followed| &followed.syllabus.guide)
    }

    /// Tells the model where the route leads from the current exercise.
    pub(super) fn lead(&mut self) {
        let route = Route::new(&self.context.course, self.followed.as_ref(), &self.progress, &self.recorded_sources);
        if self.followed.is_some() {
            self.model.lead_along(route.agenda().iter().map(|next| next.exercise.id.as_str()));
        } else {
            self.model.detour_to(route.after(self.model.exercise()).map(|exercise| exercise.id.as_str()));
        }
    }

    /// What a run checks.
    pub(super) fn targets(&self, scope: Scope) -> Vec<String> {
        match scope {
            Scope::One => vec![self.last_stage().map_or_else(|| self.model.exercise().to_owned(), Staged::target)],
            Scope::All => Vec::new(),
        }
    }

    /// The stage after which the syllabus stops the check of the current exercise, if that is not its last one.
    pub(super) fn last_stage(&self) -> Option<Staged<'_>> {
        let exercise = self.pair().1;
        let last = self.followed.as_ref()?.last_stage(exercise, &self.progress)?;
        let named = self.named_stage.as_deref().and_then(|target| lookup::stage(&self.context.course, target).ok()?.1);
        let goes_further = named.is_some_and(|named| named.exercise.id == exercise.id && named.number > last.number);
        (!goes_further && last.next().is_some()).then_some(last)
    }

    /// The result of the last run, as it is to be kept.
    pub(super) fn for_record(&self, summary: &Summary) -> Summary {
        let selection = target::select(&self.context.course, &self.targets(self.scope)).ok();
        match self.followed.as_ref().zip(selection) {
            Some((followed, selection)) => followed.for_record(&selection, summary, &self.progress),
            None => summary.clone(),
        }
    }
}
