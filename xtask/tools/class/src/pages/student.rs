//! The page of a submission: what it earned, every check, the story of each that fails, and the code.

use std::collections::BTreeMap;

use maud::{Markup, html};
use report::{CheckResult, CheckStatus, ExerciseResult, ExerciseStatus};
use show::UNFINISHED;

use super::Names;
use super::code::Listing;
use super::text::{count, name, plain, prose, shown};
use super::words::{check_state, class_and_symbol};
use super::{Audience, frame, story, words};
use crate::model::{CheckMark, Graded, Mark, UpTo, sum};
use crate::overrides;
use crate::slips::{Location, Slip, slips};
use crate::stages::{self, Stage};
use crate::work::VerdictRecord;

/// The results with hidden seeds, by exercise and check, each with the number of its seed.
pub(super) struct Hidden<'a>(BTreeMap<&'a str, BTreeMap<&'a str, Results<'a>>>);

/// The results of one check.
type Results<'a> = Vec<(usize, &'a CheckResult)>;

impl<'a> Hidden<'a> {
    pub(super) fn of(graded: &'a Graded) -> Self {
        let mut results: BTreeMap<_, BTreeMap<_, Results>> = BTreeMap::new();
        for hidden in &graded.hidden {
            for exercise in hidden.chapters.iter().flat_map(|chapter| &chapter.exercises) {
                let results = results.entry(exercise.id.as_str()).or_default();
                for check in &exercise.checks {
                    results.entry(check.name.as_str()).or_default().push((hidden.number, check));
                }
            }
        }
        Hidden(results)
    }

    /// The results of a check.
    pub(super) fn of_check(&self, exercise: &str, check: &str) -> &[(usize, &'a CheckResult)] {
        self.0.get(exercise).and_then(|checks| checks.get(check)).map_or(&[], Vec::as_slice)
    }

    /// How many checks of an exercise hold with every seed.
    pub(super) fn kept(&self, result: &ExerciseResult) -> usize {
        let holds_hidden =
            |check: &CheckResult| self.of_check(&result.id, &check.name).iter().all(|(_, with)| with.holds());
        result.checks.iter().filter(|check| check.holds() && holds_hidden(check)).count()
    }
}

/// How many exercises passed, with every seed.
pub(super) fn passed(graded: &Graded) -> usize {
    let hidden = Hidden::of(graded);
    let has_passed = |result: &&ExerciseResult| {
        result.status == ExerciseStatus::Passed && hidden.kept(result) == result.checks.len()
    };
    graded.exercises().filter(has_passed).count()
}

/// An exercise on the page, with its position.
struct Section<'a> {
    graded: &'a Graded,
    result: &'a ExerciseResult,
    mark: Option<&'a Mark>,
    anchor: String,
    hidden: &'a Hidden<'a>,
    audience: Audience,
    slips: Vec<Slip<'a>>,
    /// The anchors of the slips, by the names of the checks that they stop.
    stopped: BTreeMap<&'a str, String>,
}

impl<'a> Section<'a> {
    fn new(
        graded: &'a Graded,
        result: &'a ExerciseResult,
        anchor: String,
        hidden: &'a Hidden,
        audience: Audience,
    ) -> Self {
        let mark = graded.mark(&result.id);
        let slips = mark.map(|mark| slips(graded, mark)).unwrap_or_default();
        let mut stopped = BTreeMap::new();
        for (number, slip) in (1..).zip(&slips) {
            stopped.extend(slip.checks.iter().map(|check| (check.name.as_str(), format!("{anchor}.slip-{number}"))));
        }
        Section { graded, result, mark, anchor, hidden, audience, slips, stopped }
    }

    /// The first stage that fails with some seed, if the checks were run.
    fn first_failing(&self) -> Option<Stage<'a>> {
        let was_checked = matches!(self.result.status, ExerciseStatus::Passed | ExerciseStatus::Failed);
        stages::of(self.result).find(|stage| was_checked && !stage.holds(self.graded, &self.result.id))
    }

    /// The anchor of a stage in the table of checks.
    fn stage_anchor(&self, stage: Stage) -> String {
        format!("{}.stage-{}", self.anchor, stage.number)
    }

    /// The failures with hidden seeds of a check that holds with the usual seed. If the check never holds, one story is
    /// enough. One story is also enough to tell a student why the points are lost.
    fn failing_hidden(&self, check: &CheckResult) -> Results<'a> {
        let is_one_enough = self.audience == Audience::Learner || self.stopped.contains_key(&*check.name);
        let results = self.hidden.of_check(&self.result.id, &check.name).iter().copied();
        let failing = results.filter(|(_, result)| check.holds() && !result.holds());
        failing.take(if is_one_enough { 1 } else { usize::MAX }).collect()
    }

    /// The anchor of the story of the check at `nth`, with the usual seed or the hidden one of that number.
    fn story_anchor(&self, nth: usize, seed: Option<usize>) -> String {
        let seed = seed.map(|number| format!(".hidden-{number}")).unwrap_or_default();
        let slip = self.stopped.get(&*self.result.checks[nth].name).cloned();
        slip.unwrap_or_else(|| format!("{}.{}{seed}", self.anchor, nth + 1))
    }

    /// The code, marked wherever a story on the page points.
    fn listing(&self, parts: &'a [VerdictRecord]) -> Listing<'a> {
        let part = parts.iter().find(|part| part.exercise == self.result.id);
        let mut listing =
            Listing::new(&self.anchor, part.map(|part| part.source.files(&part.exercise)).unwrap_or_default());
        for (location, error) in Location::of_errors(&self.result.compiler) {
            listing.mark(location, error);
        }
        for check in &self.result.checks {
            for result in self.failing_hidden(check).into_iter().map(|(_, result)| result).chain([check]) {
                let what =
                    if result.status == CheckStatus::Panicked { "It panics here." } else { "This is not written yet." };
                Location::of_panic(result).into_iter().for_each(|location| listing.mark(location, what));
            }
        }
        listing
    }
}

pub(super) fn page(graded: &Graded, parts: &[VerdictRecord], title: &str, audience: Audience) -> String {
    let mut names = Names::default();
    let hidden = Hidden::of(graded);
    let sections: Vec<Section> = graded
        .exercises()
        .map(|result| Section::new(graded, result, format!("exercise-{}", names.give(&result.id)), &hidden, audience))
        .collect();
    let way: &[_] = match audience {
        Audience::Instructor => &[("The class", "../index.html".to_owned())],
        Audience::Learner => &[],
    };
    let content = html! {
        p.eyebrow { (shown(title)) }
        h1 { (name(&graded.name)) }
        (frame::figures(&[
            ("Score", format!("{} of {}", graded.score, graded.max_score)),
            ("Exercises passed", format!("{} of {}", passed(graded), sections.len())),
        ]))
        (where_to_begin(&sections))
        (words::trust(graded.trust, audience))
        @if !graded.notes.is_empty() {
            h2 id="notes" { "Notes" }
            ul.notes { @for note in &graded.notes { li.words { (prose(note)) } } }
        }
        h2 id="marks" { "The exercises" }
        (marks(&sections))
        @if audience == Audience::Learner { (words::how_to_read(graded)) }
        @for section in &sections { (exercise(section, &section.listing(parts), &graded.name)) }
    };
    frame::page(&format!("{}: {title}", graded.name), way, content)
}

/// The first stage that fails in each exercise. Later stages build on it, so their failures may have the same cause.
fn where_to_begin(sections: &[Section]) -> Markup {
    let failing: Vec<_> = sections.iter().filter_map(|section| Some((section, section.first_failing()?))).collect();
    html! {
        @if !failing.is_empty() {
            div.notice id="begin" {
                @for (section, stage) in failing {
                    @let id = &section.result.id;
                    p {
                        "The first stage of " (shown(id)) " that fails is "
                        a href={ "#" (section.stage_anchor(stage)) } { strong { (shown(&stage.heading())) } } "." br;
                        @if stage.result.passed { "It fails only with a hidden seed." }
                        @else { "Begin there: " code { "cargo xtask check " (shown(id)) "/" (shown(&stage.result.name)) } }
                    }
                }
            }
        }
    }
}

/// What follows the name of an exercise of which only a part was set.
pub(super) fn part(up_to: Option<&UpTo>) -> Markup {
    html! { @if let Some(stage) = up_to { ", " (shown(&stage.describe())) } }
}

/// The heading of an exercise. A part has the title of its stage in place of the exercise's.
pub(super) fn heading(id: &str, title: &str, up_to: Option<&UpTo>) -> Markup {
    html! { (shown(id)) @if up_to.is_some() { (part(up_to)) } @else { ": " (shown(title)) } }
}

fn marks(sections: &[Section]) -> Markup {
    frame::table(
        "What each exercise earned",
        html! {
            thead { tr {
                th scope="col" { "Exercise" }
                th scope="col" { "Status" }
                th.n scope="col" { "Promises kept" }
                th.n scope="col" { "Score" }
                th.n scope="col" { "Out of" }
            } }
            tbody {
                @for Section { graded, result, mark, anchor, hidden, .. } in sections {
                    tr {
                        th.name scope="row" {
                            a href={ "#" (anchor) } { (shown(&result.id)) (part(graded.up_to(&result.id))) }
                            " " span.soft { (shown(&result.title)) }
                        }
                        td.state { (status(graded, result, hidden)) }
                        td.n {
                        @if result.checks.is_empty() { "–" }
                        @else { (hidden.kept(result)) " of " (result.checks.len()) }
                    }
                        @if let Some(mark) = mark {
                            td.n { (mark.score) }
                            td.n { (mark.max_score) }
                        } @else {
                            td.n { "–" }
                            td.n { "–" }
                        }
                    }
                }
            }
        },
    )
}

fn status(graded: &Graded, result: &ExerciseResult, hidden: &Hidden) -> Markup {
    match result.status {
        _ if result.is_unfinished() => html! { span.fault { "· " (UNFINISHED) } },
        ExerciseStatus::Passed if hidden.kept(result) < result.checks.len() => {
            html! { span.bad { "✗ failed with a hidden seed" } }
        }
        ExerciseStatus::Passed => html! { span.good { "✓ passed" } },
        ExerciseStatus::Failed => html! { span.bad { "✗ failed" } },
        ExerciseStatus::NotStarted if graded.is_ungraded(&result.id) => html! { span.fault { "! not graded" } },
        ExerciseStatus::NotStarted => html! { span.soft { "· not started" } },
        ExerciseStatus::DoesNotCompile => html! { span.bad { "! does not compile" } },
    }
}

fn exercise(section: &Section, listing: &Listing, student: &str) -> Markup {
    let Section { result, mark, anchor, .. } = section;
    // An exercise that was not started needs no list of checks.
    let begun = result.status != ExerciseStatus::NotStarted;
    html! {
        h2 id=(anchor) {
            (heading(&result.id, &result.title, section.graded.up_to(&result.id)))
            @if let Some(mark) = mark { span.badge { (mark.score) " of " (mark.max_score) " points" } }
        }
        @if let Some(mark) = mark.filter(|mark| mark.is_adjusted()) { (adjustments(mark)) }
        @if !result.notes.is_empty() {
            ul.notes { @for note in &result.notes { li.words { (prose(&note.text)) } } }
        }
        @if !begun && !section.graded.is_ungraded(&result.id) { p.soft { "Not started." } }
        @if !result.compiler.is_empty() {
            h3 { "It does not compile" }
            pre tabindex="0" { (shown(result.compiler.trim_end())) }
        }
        @if begun && !result.checks.is_empty() { (checks(section)) (stories(section, listing, student)) }
        @if begun { (listing.whole()) }
    }
}

/// From the points of the checks to the mark, step by step.
fn adjustments(mark: &Mark) -> Markup {
    html! {
        div.notice {
            p { "The checks give " (mark.points_of_checks()) " of " (mark.max_score) " points." }
            @if let Some(given) = &mark.overridden { p.words { (prose(&given.describe(mark.max_score))) } }
            @if let Some(extra) = &mark.extra_credit { p.words { (prose(&extra.describe())) } }
            @if let Some(late) = mark.late { p { (late.describe()) " That is " (late.points) ", and " (mark.score) " are left." } }
        }
    }
}

/// The stories in the order of the stages. In each stage, those of slips come first.
fn stories(section: &Section, listing: &Listing, student: &str) -> Markup {
    let stage = |check: &CheckResult| stages::order(section.result, &check.name);
    let slips = section.slips.iter().map(|slip| {
        let is_open = section.audience == Audience::Instructor && slip.mark.overridden.is_none();
        let override_template =
            is_open.then(|| overrides::template(student, &slip.mark.exercise, slip.mark.points_of_checks()));
        let markup = story::slip(&section.stopped[&*slip.checks[0].name], slip, listing, override_template.as_deref());
        (slip.checks.iter().filter_map(|check| stage(check)).min(), markup)
    });
    let others =
        section.result.checks.iter().enumerate().filter(|(_, check)| !section.stopped.contains_key(&*check.name));
    let others = others.map(|(nth, check)| (stage(check), stories_of_check(section, nth, listing)));
    let mut stories: Vec<_> = slips.chain(others).collect();
    stories.sort_by_key(|(stage, _)| *stage);
    html! { @for (_, story) in stories { (story) } }
}

fn stories_of_check(section: &Section, nth: usize, listing: &Listing) -> Markup {
    let check = &section.result.checks[nth];
    let stage = stages::of_check(section.result, &check.name).map(Stage::heading);
    html! {
        @if story::has_story(check) { (story::story(&section.story_anchor(nth, None), stage.as_deref(), None, check, listing)) }
        @for (number, result) in section.failing_hidden(check) {
            // A student could mistake the number of a seed for the seed itself.
            @let seed = if section.audience == Audience::Learner { "hidden seed".to_owned() } else { format!("hidden seed {number}") };
            (story::story(&section.story_anchor(nth, Some(number)), stage.as_deref(), Some(&seed), result, listing))
        }
    }
}

fn checks(section: &Section) -> Markup {
    let Section { result, mark, hidden, .. } = section;
    let marks: BTreeMap<&str, &CheckMark> =
        mark.iter().flat_map(|mark| &mark.checks).map(|mark| (mark.name.as_str(), mark)).collect();
    let rows = |stage: Option<usize>| {
        let checks = result.checks.iter().enumerate().filter(|(_, check)| stages::order(result, &check.name) == stage);
        html! { @for (nth, check) in checks { (check_row(section, nth, marks.get(check.name.as_str()).copied())) } }
    };
    frame::table(
        &format!("The {} of {}", count(result.checks.len(), "check"), plain(&result.id)),
        html! {
            thead { tr {
                th scope="col" { "Check" }
                @if hidden.0.is_empty() { th scope="col" { "Result" } }
                @else { th scope="col" { "With the usual seed" } th scope="col" { "With hidden seeds" } }
                th.n scope="col" { "Score" }
                th.n scope="col" { "Out of" }
            } }
            tbody {
                (rows(None))
                @for stage in stages::of(result) { (stage_row(section, stage, &marks)) (rows(Some(stage.number))) }
            }
        },
    )
}

/// The row above the checks of a stage, with their sum.
fn stage_row(section: &Section, stage: Stage, marks: &BTreeMap<&str, &CheckMark>) -> Markup {
    let marks = || stage.result.checks.iter().filter_map(|check| marks.get(check.as_str()));
    let verdict = |holds: bool| html! { @if holds { span.good { "✓ passed" } } @else { span.bad { "✗ failed" } } };
    html! {
        tr.stage id=(section.stage_anchor(stage)) {
            th.name scope="row" { (shown(&stage.heading())) }
            td.state { (verdict(stage.result.passed)) }
            @if !section.hidden.0.is_empty() { td.state { (verdict(stage.holds(section.graded, &section.result.id))) } }
            td.n { (sum(marks().map(|mark| mark.score))) }
            td.n { (sum(marks().map(|mark| mark.max_score))) }
        }
    }
}

fn check_row(section: &Section, nth: usize, mark: Option<&CheckMark>) -> Markup {
    let check = &section.result.checks[nth];
    let (class, sign) = class_and_symbol(check.status);
    let promise = shown(&check.title());
    html! {
        tr {
            th.name scope="row" {
                @if story::has_story(check) { a href={ "#" (section.story_anchor(nth, None)) } { (promise) } } @else { (promise) }
            }
            td.state { span class=(class) { (sign) " " (check_state(check.status)) } }
            @if !section.hidden.0.is_empty() { td { (with_hidden(section, nth, check)) } }
            @if let Some(mark) = mark {
                td.n { (mark.score) }
                td.n { (mark.max_score) }
            } @else {
                td.n { "–" }
                td.n { "–" }
            }
        }
    }
}

fn with_hidden(section: &Section, nth: usize, check: &CheckResult) -> Markup {
    let all = section.hidden.of_check(&section.result.id, &check.name);
    let held = all.iter().filter(|(_, result)| result.holds()).count();
    html! {
        @if all.is_empty() { "–" }
        @else if held == all.len() { span.good { "✓ holds" } }
        @else {
            span.bad { "✗ " (words::fails_with(all.len() - held, all.len())) }
            @for (number, _) in section.failing_hidden(check) {
                " " a href={ "#" (section.story_anchor(nth, Some(number))) } {
                    @if section.audience == Audience::Learner { "(see why)" } @else { "seed " (number) }
                }
            }
        }
    }
}
