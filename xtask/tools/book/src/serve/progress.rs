//! What is inserted into a page: what passes, what to do next, and the promises of its exercise.
//!
//! All of this is read again for each request, from the results of earlier checks. Nothing is run for it.

use std::fs;
use std::path::PathBuf;

use course::progress::{Entry, Progress, Sources, Verdict};
use course::route::{Next, Route};
use course::source::Source;
use course::syllabus::Followed;
use course::{Chapter, Check, Context, Exercise, Staged, contract, playable, stories, stub};
use maud::{Markup, html};
use report::UNDECIDED;
use report::{CheckStatus, ExerciseStatus};
use show::typeset::stages::points;
use system::files;

use super::markup::{address, with_code};
use super::syllabus::SyllabusView;
use crate::frame::bar;

/// The icon of the button that shows the learner's progress.
const RISING_BARS: &str = r#"<path d="M4 17v-5M10 17V8M16 17V3" stroke-width="2.6"/>"#;

/// The learner's work, as it is known now.
pub(super) struct ProgressView<'c> {
    context: &'c Context,
    route: Route<'c>,
    /// Why the progress file or the chosen syllabus could not be used, if so.
    notes: Vec<String>,
}

/// A status: a class of the style sheet, a sign, and words. Nothing is shown by colour alone.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Badge(&'static str, &'static str, &'static str);

const PASSED: Badge = Badge("kept", "✓", "passed");
const NOT_STARTED: Badge = Badge("open", "○", "not started");
const NOT_CHECKED: Badge = Badge("open", "○", "not checked");
const CURRENT: Badge = Badge("here", "▶", "you are here");
const NOT_PASSED: Badge = Badge("open", "○", "not passed yet");
const NOT_REACHED: Badge = Badge("open", "○", "not reached yet");

fn promise_badge(verdict: Option<&Verdict>) -> Badge {
    match verdict.map(|verdict| verdict.status) {
        None => NOT_CHECKED,
        Some(CheckStatus::Holds) => Badge("kept", "✓", "kept"),
        Some(CheckStatus::Violated) => Badge("broken", "✗", "broken"),
        Some(CheckStatus::Undecided) => Badge("unsure", "?", "undecided"),
        Some(CheckStatus::Panicked) => Badge("broken", "✗", "panicked"),
        Some(CheckStatus::TimedOut) => Badge("broken", "✗", "timed out"),
        Some(CheckStatus::Aborted) => Badge("broken", "✗", "aborted"),
        Some(CheckStatus::NotImplemented) => Badge("open", "○", "not implemented"),
    }
}

impl<'c> ProgressView<'c> {
    /// `syllabus_note` says why the chosen syllabus could not be used, if so.
    pub(super) fn load(
        context: &'c Context,
        followed: Option<&'c Followed<'c>>,
        syllabus_note: Option<String>,
    ) -> Self {
        let (route, note) = Route::load(context, followed);
        ProgressView { context, route, notes: note.into_iter().chain(syllabus_note).collect() }
    }

    fn progress(&self) -> &Progress {
        self.route.progress()
    }

    fn syllabus(&self) -> Option<SyllabusView<'_, 'c>> {
        self.route.followed().map(|followed| SyllabusView { followed, route: &self.route })
    }

    /// The page at `path`, with the learner's progress in its bar and below its text.
    pub(super) fn insert_into(&self, path: &str, page: &str) -> String {
        let name = path.trim_end_matches(".html");
        let (chapter, exercise) = name.split_once('/').unwrap_or((name, ""));
        let chapter = self.context.course.chapter(chapter);
        let exercise = chapter.and_then(|chapter| chapter.exercises.iter().find(|one| one.id == exercise));
        let below =
            html! { @if let Some((chapter, exercise)) = chapter.zip(exercise) { (self.promises(chapter, exercise)) } };
        let page = page.replacen("</main>", &(below.into_string() + "</main>"), 1);
        let notes = html! { @for note in &self.notes { p.progress-problem role="note" { (note) } } };
        let page = page.replacen("<main>", &format!("<main>{}", notes.into_string()), 1);
        let page = bar::with_next_step(&page, &self.in_bar(chapter, exercise));
        match self.syllabus().zip(exercise) {
            Some((syllabus, exercise)) => syllabus.mark(exercise, page),
            None => page,
        }
    }

    /// Whether the learner's syllabus has a part of the exercise, and that part has passed.
    fn passes_for_syllabus(&self, exercise: &Exercise) -> bool {
        self.route.is_done(&exercise.id) && !self.progress().passed(&exercise.id)
    }

    /// The stages of an exercise, without those that the syllabus skips.
    fn stages<'e>(&self, exercise: &'e Exercise) -> impl Iterator<Item = Staged<'e>> + use<'e> {
        let stop = self.route.followed().and_then(|followed| followed.stop(&exercise.id));
        exercise
            .staged()
            .take(stop.filter(|_| !self.progress().passed(&exercise.id)).map_or(usize::MAX, |it| it.number))
    }

    /// A link to the next exercise, and a button that opens a panel with all of the learner's progress.
    fn in_bar(&self, here: Option<&Chapter>, exercise: Option<&Exercise>) -> Markup {
        html! {
            @if let Some(Next { chapter, exercise: next, .. }) = self.route.next() {
                // The opening of a page belongs to its first stage.
                @let stage = self.route.stage(next).filter(|stage| stage.number > 1);
                span.up-next {
                    "Next for you: "
                    a href={ (address(chapter, Some(next))) @if let Some(stage) = stage { "#" (stage.stage.name) } } { (next.id) }
                }
            }
            button.icon.open-progress type="button" popovertarget="standing" title="Your progress" aria-label="Your progress" {
                (bar::icon(RISING_BARS))
            }
            nav #standing .standing popover aria-label="Your progress" {
                strong { "Your progress" }
                @match self.syllabus() {
                    Some(syllabus) => (syllabus.standing(exercise)),
                    None => (self.chapters(here, exercise)),
                }
                @if let Some((chapter, exercise)) = here.zip(exercise) {
                    p {
                        a href="#your-promises" { "Your promises: " (self.headline(chapter, exercise)) }
                        @if let Some(stage) = self.route.stage(exercise) {
                            a href={ "#" (stage.stage.name) } { "You are at " (stage.heading()) }
                        }
                    }
                }
            }
        }
    }

    /// A link for each chapter, the next exercise, the score, and the exercises of this chapter.
    fn chapters(&self, here: Option<&Chapter>, exercise: Option<&Exercise>) -> Markup {
        let course = &self.context.course;
        let is_here = |chapter: &Chapter| here.is_some_and(|here| here.id == chapter.id);
        html! {
            ol.chapters {
                @for (number, chapter) in (1..).zip(&course.chapters) {
                    @let passed = self.route.chapter_passes(chapter);
                    @let label = format!("Chapter {number}, {}: {}", chapter.title, if passed { "passed" } else { "not passed yet" });
                    li {
                        a.kept[passed] href=(address(chapter, None)) title=(label) aria-label=(label) aria-current=[is_here(chapter).then_some("true")] {
                            (number) @if passed { " ✓" }
                        }
                    }
                }
            }
            p {
                span { (self.next_exercise()) }
                span { (self.route.chapters_passed()) " of " (course.chapters.len()) " chapters passed" }
            }
            @if let Some(chapter) = here { (self.exercises(chapter, exercise)) }
        }
    }

    /// The learner's position in the course.
    fn next_exercise(&self) -> Markup {
        match self.route.next() {
            Some(Next { chapter, exercise: next, .. }) => {
                html! { "Next for you: " a href=(address(chapter, Some(next))) { (next.id) } }
            }
            None => html! { "Every exercise passes." },
        }
    }

    fn exercises(&self, chapter: &Chapter, here: Option<&Exercise>) -> Markup {
        html! {
            ul.exercises {
                @for exercise in &chapter.exercises {
                    @let Badge(class, sign, words) = self.badge(chapter, exercise);
                    @let changed = if self.route.is_edited(&exercise.id) { ", changed since" } else { "" };
                    @let label = format!("{}: {words}{changed}", exercise.id);
                    @let is_here = here.is_some_and(|here| here.id == exercise.id);
                    li {
                        a class=(class) href=(address(chapter, Some(exercise))) title=(label) aria-label=(label) aria-current=[is_here.then_some("page")] {
                            (sign) " " (exercise.id) @if !changed.is_empty() { " (changed)" }
                        }
                    }
                }
            }
        }
    }

    fn badge(&self, chapter: &Chapter, exercise: &Exercise) -> Badge {
        let id = &exercise.id;
        let is_begun = |text: String| stub::is_begun(&self.context.root, chapter, id, &text);
        match self.progress().status(id) {
            _ if self.passes_for_syllabus(exercise) => Badge("kept", "✓", "passed as far as your syllabus asks"),
            ExerciseStatus::Passed => PASSED,
            ExerciseStatus::Failed => Badge("broken", "✗", "failed"),
            ExerciseStatus::DoesNotCompile => Badge("broken", "✗", "does not compile"),
            ExerciseStatus::NotStarted if fs::read_to_string(self.file(chapter, id)).is_ok_and(is_begun) => NOT_CHECKED,
            ExerciseStatus::NotStarted => NOT_STARTED,
        }
    }

    fn file(&self, chapter: &Chapter, id: &str) -> PathBuf {
        Source::Exercises.unit(&self.context.root, chapter, id).file
    }

    fn source_fingerprint(&self, id: &str) -> String {
        Sources::one(&self.context.root, &self.context.course, id)
    }

    /// `7 of 9 kept`, or else the exercise's status.
    fn headline(&self, chapter: &Chapter, exercise: &Exercise) -> String {
        let promises = self.progress().entry(&exercise.id).promises;
        let is_asked = |check: &&Check| {
            check.stage.as_ref().is_none_or(|name| self.stages(exercise).any(|it| it.stage.name == *name))
        };
        let asked: Vec<&Check> = exercise.checks.iter().filter(is_asked).collect();
        let verdicts = asked.iter().filter_map(|check| promises.get(&check.name));
        let kept = verdicts.filter(|verdict| verdict.status == CheckStatus::Holds).count();
        let changed = if self.route.is_edited(&exercise.id) { ", and the file has changed since" } else { "" };
        match promises.is_empty() {
            true => format!("{}{changed}", self.badge(chapter, exercise).2),
            false => format!("{kept} of {} kept{changed}", asked.len()),
        }
    }

    /// The line above the promises of a stage: a link to its section, how it stands, and its points.
    fn stage_heading(&self, stage: Staged<'_>, entry: &Entry) -> Markup {
        let is_kept = |check: &&Check| self.progress().holds(&stage.exercise.id, &check.name);
        let earned: u32 = stage.checks().filter(is_kept).map(|check| check.points).sum();
        let is_current = self.route.stage(stage.exercise).is_some_and(|it| it.number == stage.number);
        let Badge(class, _, words) = match stage.checks().all(|check| is_kept(&check)) {
            true => PASSED,
            false if is_current => CURRENT,
            false if stage.checks().any(|check| entry.promises.contains_key(&check.name)) => NOT_PASSED,
            false => NOT_REACHED,
        };
        html! {
            h3 aria-current=[is_current.then_some("step")] {
                a href={ "#" (stage.stage.name) } { (contract::heading(stage)) }
                " " small class=(class) { (words) ", " (earned) " of " (points(stage.points())) }
            }
        }
    }

    fn promises(&self, chapter: &Chapter, exercise: &Exercise) -> Markup {
        let id = &exercise.id;
        let entry = self.progress().entry(&exercise.id);
        let source = self.source_fingerprint(id);
        // If all verdicts are about one version of the source, one sentence says whether that is the current one.
        let is_mixed =
            entry.promises.values().any(|one| Some(&one.source) != entry.last.as_ref().map(|last| &last.source));
        let list = |checks: Vec<&Check>| {
            html! {
                ul {
                    @for check in checks {
                        @let verdict = entry.promises.get(&check.name);
                        @let is_old = is_mixed && verdict.is_some_and(|verdict| verdict.source != source);
                        (self.promise(id, check, verdict, is_old))
                    }
                }
            }
        };
        html! {
            section.promises {
                h2 #your-promises { a.header href="#your-promises" { "Your promises" } }
                (self.last_check(chapter, exercise, &entry))
                @if exercise.stages.is_empty() { (list(exercise.checks.iter().collect())) }
                @for stage in self.stages(exercise) { (self.stage_heading(stage, &entry)) (list(stage.checks().collect())) }
                p {
                    "Write " code { (Source::Exercises.file_names(self.context, id).join(" and ")) } ", run "
                    code { "cargo xtask check " (id) } ", and reload this page."
                }
                @if playable::has_nodes(self.context, id) {
                    (play_button(id, "Play with your nodes"))
                    p {
                        "When all promises are kept, run the same code as real processes: " code { "cargo xtask run " (id) } ". With "
                        code { "--load" } " nodes are killed while clients send requests, and what they saw is judged."
                    }
                }
            }
        }
    }

    fn last_check(&self, chapter: &Chapter, exercise: &Exercise, entry: &Entry) -> Markup {
        let Badge(class, _, words) = self.badge(chapter, exercise);
        let Some(last) = entry.last.as_ref().filter(|last| last.status != ExerciseStatus::NotStarted) else {
            return html! { p { "This exercise is " (words) @if !entry.promises.is_empty() { " as a whole" } "." } };
        };
        html! {
            p {
                // A check may stop at a stage.
                "The last check" @if exercise.stages.is_empty() { " of all promises" } ", " (files::ago(last.checked_at_s, files::now_s())) ": "
                strong class=(class) { (words) }
                // The stages below keep the points that they have earned before.
                @if last.status != ExerciseStatus::DoesNotCompile {
                    ", " (last.points.earned) " of " (last.points.possible) " points"
                }
                "."
                @if entry.promises.is_empty() && last.status != ExerciseStatus::DoesNotCompile {
                    " That check did not save the verdict of each promise; the next one will."
                }
            }
            @if self.route.is_edited(&exercise.id) { p.unsure { strong { "Your file has changed since that check." } } }
        }
    }

    fn promise(&self, id: &str, check: &Check, verdict: Option<&Verdict>, is_old: bool) -> Markup {
        let name = &check.name;
        let Badge(class, sign, words) = promise_badge(verdict);
        let failure =
            verdict.filter(|verdict| !matches!(verdict.status, CheckStatus::Holds | CheckStatus::NotImplemented));
        let story = format!("{id}/{name}.html");
        let has_story =
            || stories::folder(self.context, &Source::Exercises, None).is_some_and(|all| all.join(&story).is_file());
        html! {
            li {
                span class=(class) aria-hidden="true" { (sign) }
                div {
                    (check.title())
                    @if verdict.is_some() { " " small class=(class) { (words) @if is_old { ", in an earlier version of your file" } } }
                    @if let Some(failure) = failure {
                        (what_happened(failure))
                        div.actions {
                            @if has_story() { a.button href={ "/stories/" (story) } { "Read the story" } }
                            @if let Some(token) = failure.replay.as_ref().filter(|_| playable::has_nodes(self.context, id)) {
                                (play_button(token, "Play it from there"))
                            }
                        }
                        @if let Some(token) = &failure.replay { p { code { "cargo xtask replay " (token) } } }
                    }
                }
            }
        }
    }
}

/// What a check has found. An undecided one also says what that word means.
fn what_happened(failure: &Verdict) -> Markup {
    html! { p { @if failure.status == CheckStatus::Undecided { (UNDECIDED) " " } (with_code(&failure.happened)) } }
}

fn play_button(target: &str, label: &str) -> Markup {
    html! { form method="post" action={ "/play/" (target) } target="_blank" { button.button { (label) } } }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_undecided_promise_says_what_that_means_and_why() {
        let shown = |status| {
            let happened = "Nothing was lost.".to_owned();
            what_happened(&Verdict {
                status,
                happened,
                promise: None,
                replay: None,
                source: String::new(),
                is_shown: false,
            })
            .into_string()
        };
        assert_eq!(shown(CheckStatus::Undecided), format!("<p>{UNDECIDED} Nothing was lost.</p>"));
        assert_eq!(shown(CheckStatus::Violated), "<p>Nothing was lost.</p>");
    }
}
