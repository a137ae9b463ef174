//! What is inserted into a page for a learner who follows a syllabus: its weeks, its next stage, and where it stops.

use course::route::{Next, Reason, Route};
use course::syllabus::{Followed, Position, Task};
use course::{Chapter, Exercise, Staged};
use maud::{Markup, html};
use show::syllabus::how_far;

use super::markup::{address, with_code};

/// A syllabus, and the learner's results.
pub(super) struct SyllabusView<'v, 'c> {
    pub followed: &'v Followed<'c>,
    pub route: &'v Route<'c>,
}

impl<'c> SyllabusView<'_, 'c> {
    /// A link for each week, the next stage, and how far the learner is. `here` is the exercise of the page.
    pub fn standing(&self, here: Option<&Exercise>) -> Markup {
        let is_here = |task: &Task<'_>| here.is_some_and(|here| here.id == task.exercise.id);
        html! {
            ol.weeks {
                @for week in &self.followed.syllabus.weeks {
                    @let is_done = week.is_done(self.route.progress());
                    @let label = format!("{}, {}: {}", week.label(), week.subject(), if is_done { "passed" } else { "not passed yet" });
                    @let open = week.tasks.iter().find(|task| task.is_open(self.route.progress()));
                    @if let Some(task) = open.or(week.tasks.first()) {
                        li {
                            a.kept[is_done] href=(address(task.chapter, Some(task.exercise))) title=(label) aria-label=(label) aria-current=[week.tasks.iter().any(is_here).then_some("true")] {
                                (week.number) @if is_done { " ✓" }
                            }
                        }
                    }
                }
            }
            p {
                span {
                    @match self.route.next() {
                        Some(next) => { "Next for you: " (self.next_stage(next)) }
                        None => { "You have finished your syllabus. " code { "cargo xtask check" } " says how to go on." }
                    }
                }
                span { (how_far(self.followed, self.route.progress())) }
            }
        }
    }

    fn next_stage(&self, Next { chapter, exercise, reason, .. }: Next<'c>) -> Markup {
        let stage = self.route.stage(exercise);
        let is_new = matches!(reason, Reason::Task(position) if !position.task.is_begun(self.route.progress()));
        let pages = self.followed.syllabus.guide.pages_before(&exercise.id).iter();
        html! {
            @for page in pages.filter(|_| is_new) { a href={ "/" (page) ".html" } { (page) } ", then " }
            a href=(address_of_stage(chapter, exercise, stage)) {
                (exercise.id) @if let Some(stage) = stage { ", stage " (stage.number) }
            }
        }
    }

    /// The tasks before and after that of an exercise; none if the syllabus does not have it.
    fn neighbours(&self, exercise: &Exercise) -> Option<[Option<Position<'_, 'c>>; 2]> {
        let all = self.followed.positions();
        let places = || (0..all.len()).filter(|place| all[*place].task.exercise.id == exercise.id);
        let place =
            places().find(|place| all[*place].task.is_open(self.route.progress())).or_else(|| places().next_back())?;
        let is_other = |position: &&Position<'_, '_>| position.task.exercise.id != exercise.id;
        Some([all[..place].iter().rfind(is_other).copied(), all[place..].iter().find(is_other).copied()])
    }

    /// The page of an exercise with a note where the syllabus stops, and with the syllabus's order in its last links.
    pub fn mark(&self, exercise: &Exercise, page: String) -> String {
        let Some([before, after]) = self.neighbours(exercise) else { return page };
        let link = |Position { task, .. }| address_of_stage(task.chapter, task.exercise, task.staged().next());
        let why = self.followed.syllabus.guide.after.get(&exercise.id);
        let onward = html! {
            @if let Some(why) = why { " " (with_code(why)) }
            @if let Some(after) = after { " Next: " a href=(link(after)) { (after.task.exercise.id) } "." }
            @else { " Once it passes, " code { "cargo xtask check" } " says how to go on." }
        };
        let page = match self.followed.stop(&exercise.id).and_then(Staged::next) {
            Some(first_left_out) => {
                let heading = format!("<h2 id=\"{}\"", first_left_out.stage.name);
                let note =
                    html! { p.stop role="note" { strong { "Your syllabus skips the stages from here on." } (onward) } };
                page.replacen(&heading, &(note.into_string() + &heading), 1)
            }
            None if why.is_some() => {
                page.replacen("</main>", &(html! { p.stop role="note" { (onward) } }.into_string() + "</main>"), 1)
            }
            None => page,
        };
        let pager = html! {
            nav.pager aria-label="Previous and next exercise of your syllabus" {
                @for (rel, words, position) in [("prev", "Previous in your syllabus", before), ("next", "Next in your syllabus", after)] {
                    @if let Some(position) = position {
                        a rel=(rel) href=(link(position)) { small { (words) } " " (position.task.exercise.title) ": " (position.task.exercise.id) }
                    }
                }
            }
        };
        let parts = page.split_once("<nav class=\"pager\"");
        match parts.and_then(|(above, rest)| Some((above, rest.split_once("</nav>")?.1))) {
            Some((above, below)) => format!("{above}{}{below}", pager.into_string()),
            None => page,
        }
    }
}

/// The opening of a page belongs to its first stage.
fn address_of_stage(chapter: &Chapter, exercise: &Exercise, stage: Option<Staged<'_>>) -> String {
    let section = stage.filter(|stage| stage.number > 1).map(|stage| format!("#{}", stage.stage.name));
    address(chapter, Some(exercise)) + &section.unwrap_or_default()
}
