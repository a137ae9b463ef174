//! The page of the class: how the scores are distributed, what is hard, and links to every submission.

use std::collections::BTreeMap;

use maud::{Markup, html};
use report::{CheckStatus, ExerciseResult, ExerciseStatus};

use super::text::{count, name, percent, plain, shortened, shown};
use super::words;
use super::{SimilarSources, Site, frame, histogram, student};
use crate::model::{ClassReport, Graded, Mark, Trust, UpTo};
use crate::stages::Stage;
use crate::{slips, stages};

/// How many characters of a note are shown here. The submission's own page has the rest.
const MAX_NOTE: usize = 300;

pub(super) fn page(site: &Site) -> String {
    let report = site.report;
    let exercises = exercises(report);
    let content = html! {
        p.eyebrow { "The class" }
        h1 { (shown(site.title())) }
        (frame::figures(&figures(report)))
        (trust(report))
        (not_graded(report))
        @if let Some(SimilarSources { found, .. }) = site.similar_sources {
            p {
                a href="similar/index.html" { "Similar submissions" } ": "
                (count(found.pairs.len() + found.more, "pair")) " to look at."
            }
        }
        (open_slips(site))
        h2 { "How the scores are distributed" }
        (histogram::histogram(&report.submissions.iter().map(|one| (one.score, one.max_score)).collect::<Vec<_>>()))
        h2 { "The exercises" }
        @if report.submissions.iter().flat_map(|graded| &graded.marks).any(Mark::is_adjusted) {
            p.soft { "These means are what the checks gave. All other scores on this page include late penalties and overrides." }
        }
        (exercises_table(&exercises))
        @if exercises.iter().any(|exercise| !exercise.stages.is_empty()) {
            h2 { "How far the class is" }
            p.soft { "Counted over the submissions in which the exercise was started and compiles, with every seed." }
            @for exercise in &exercises { (stages_table(exercise)) }
        }
        h2 { "The checks that fail most" }
        p.soft {
            "Counted over the submissions in which the exercise was started and compiles. Checks that hold everywhere \
             are not listed."
        }
        @for exercise in &exercises { (checks_table(exercise)) }
        h2 { "The submissions" }
        (submissions(site))
        (notes(site))
    };
    frame::page(&format!("{}: the class", site.title()), &[], content)
}

fn figures(report: &ClassReport) -> Vec<(&'static str, String)> {
    let mut shares: Vec<f64> =
        report.submissions.iter().filter(|one| one.max_score > 0.0).map(|one| one.score / one.max_score).collect();
    shares.sort_by(f64::total_cmp);
    let mut figures = vec![("Submissions", report.submissions.len().to_string())];
    if let (Some(lowest), Some(highest)) = (shares.first(), shares.last()) {
        let middle = (shares[(shares.len() - 1) / 2] + shares[shares.len() / 2]) / 2.0;
        let mean = shares.iter().sum::<f64>() / shares.len() as f64;
        for (what, share) in [("Mean", mean), ("Median", middle), ("Lowest", *lowest), ("Highest", *highest)] {
            figures.push((what, format!("{} %", percent(share, 1.0))));
        }
    }
    figures
}

/// A warning about scores that can't be fully trusted.
fn trust(report: &ClassReport) -> Markup {
    let such = |trust: Trust| report.submissions.iter().filter(|one| one.trust == trust).count();
    html! {
        @for trust in [Trust::Unsandboxed, Trust::InProcess] {
            @if such(trust) > 0 {
                div.notice {
                    p {
                        strong { (count(such(trust), "submission")) " ran " (words::trust_in_short(trust)) ". " }
                        (words::trust_explained(trust))
                    }
                }
            }
        }
    }
}

/// The submissions that have no score.
fn not_graded(report: &ClassReport) -> Markup {
    html! {
        @if !report.not_graded.is_empty() {
            div.notice {
                p {
                    strong { (count(report.not_graded.len(), "submission")) " not graded. " }
                    "That says nothing about their code. Fix the cause and grade again with --resume, or decide it in overrides.toml."
                }
                ul { @for one in &report.not_graded { li { (name(&one.name)) ": " (shown(&one.describe())) } } }
            }
        }
    }
}

/// Marks that say more about one line than about the rest of the code.
fn open_slips(site: &Site) -> Markup {
    let open = slips::open(&site.report.submissions);
    html! {
        @if !open.is_empty() {
            h2 { "One slip, many checks" }
            p.soft { "Each of these pages shows the line, and the override that changes the mark." }
            ul.notes {
                @for (graded, slip) in &open {
                    li {
                        a href=[site.path_of(&graded.name)] { (name(&graded.name)) }
                        ", " (shown(&slip.mark.exercise)) ": " (shown(&slip.describe()))
                    }
                }
            }
        }
    }
}

/// The results of an exercise in the class.
struct Exercise<'a> {
    id: &'a str,
    title: &'a str,
    up_to: Option<&'a UpTo>,
    stages: Vec<Reached<'a>>,
    /// How many submissions have each status.
    statuses: [usize; 4],
    /// What the checks gave, and what they could have given. Penalties and overrides say nothing about the exercise.
    score: f64,
    max_score: f64,
    checks: Vec<Check<'a>>,
}

/// The results of a stage, in the submissions whose checks were run.
struct Reached<'a> {
    stage: Stage<'a>,
    seen: usize,
    passed: usize,
    /// In how many submissions it is the first stage that fails.
    first_to_fail: usize,
}

/// The results of a check, in the submissions that have a result for it.
struct Check<'a> {
    name: &'a str,
    title: String,
    stage: Option<Stage<'a>>,
    seen: usize,
    /// How many submissions fail with the usual seed, by status.
    fails: BTreeMap<CheckStatus, usize>,
    /// How many submissions hold with the usual seed but not with a hidden one.
    fails_hidden: usize,
}

impl Check<'_> {
    fn failing(&self) -> usize {
        self.fails.values().sum::<usize>() + self.fails_hidden
    }

    /// The kinds of failure in words: `12 broken, 1 timed out`.
    fn kinds(&self) -> String {
        let kinds = self.fails.iter().map(|(status, times)| format!("{times} {}", words::check_state(*status)));
        let hidden = (self.fails_hidden > 0).then(|| format!("{} with a hidden seed only", self.fails_hidden));
        kinds.chain(hidden).collect::<Vec<_>>().join(", ")
    }
}

/// The exercises in the order in which they first appear in a submission, which is the order of the course.
fn exercises(report: &ClassReport) -> Vec<Exercise<'_>> {
    let mut exercises: Vec<Exercise> = Vec::new();
    let mut places: BTreeMap<&str, usize> = BTreeMap::new();
    for graded in &report.submissions {
        let hidden = student::Hidden::of(graded);
        for result in graded.exercises() {
            let index = *places.entry(&result.id).or_insert(exercises.len());
            if index == exercises.len() {
                let id = &*result.id;
                let title = &*result.title;
                exercises.push(Exercise {
                    id,
                    title,
                    up_to: graded.up_to(id),
                    stages: Vec::new(),
                    statuses: [0; 4],
                    score: 0.0,
                    max_score: 0.0,
                    checks: Vec::new(),
                });
            }
            exercises[index].add(graded, result, &hidden);
        }
    }
    exercises
}

impl<'a> Exercise<'a> {
    fn add(&mut self, graded: &'a Graded, result: &'a ExerciseResult, hidden: &student::Hidden) {
        let fails_hidden = result.status == ExerciseStatus::Passed && hidden.kept(result) < result.checks.len();
        self.statuses[if fails_hidden { ExerciseStatus::Failed } else { result.status } as usize] += 1;
        if let Some(mark) = graded.mark(&result.id) {
            self.score += mark.points_of_checks();
            self.max_score += mark.max_score;
        }
        if !matches!(result.status, ExerciseStatus::Passed | ExerciseStatus::Failed) {
            return;
        }
        self.add_stages(graded, result);
        for (nth, check) in result.checks.iter().enumerate() {
            // Nearly always the checks are the same in the same order.
            let index = Some(nth).filter(|nth| self.checks.get(*nth).is_some_and(|one| one.name == check.name));
            let index =
                index.or_else(|| self.checks.iter().position(|one| one.name == check.name)).unwrap_or_else(|| {
                    let stage = stages::of_check(result, &check.name);
                    self.checks.push(Check {
                        name: &check.name,
                        title: check.title(),
                        stage,
                        seen: 0,
                        fails: BTreeMap::new(),
                        fails_hidden: 0,
                    });
                    self.checks.len() - 1
                });
            let one = &mut self.checks[index];
            one.seen += 1;
            if !check.holds() {
                *one.fails.entry(check.status).or_default() += 1;
            } else if hidden.of_check(&result.id, &check.name).iter().any(|(_, with)| !with.holds()) {
                one.fails_hidden += 1;
            }
        }
    }

    fn add_stages(&mut self, graded: &Graded, result: &'a ExerciseResult) {
        let mut all_held = true;
        for stage in stages::of(result) {
            if self.stages.len() < stage.number {
                self.stages.push(Reached { stage, seen: 0, passed: 0, first_to_fail: 0 });
            }
            let reached = &mut self.stages[stage.number - 1];
            let holds = stage.holds(graded, &result.id);
            reached.seen += 1;
            reached.passed += usize::from(holds);
            reached.first_to_fail += usize::from(all_held && !holds);
            all_held &= holds;
        }
    }

    fn heading(&self) -> Markup {
        html! { h3 { (student::heading(self.id, self.title, self.up_to)) } }
    }
}

fn stages_table(exercise: &Exercise) -> Markup {
    if exercise.stages.is_empty() {
        return html! {};
    }
    html! {
        (exercise.heading())
        (frame::table(&format!("The stages of {}", plain(exercise.id)), html! {
            thead { tr {
                th scope="col" { "Stage" }
                th.n scope="col" { "Passes in" }
                td.bars {}
                th.n scope="col" { "First to fail in" }
            } }
            tbody {
                @for Reached { stage, seen, passed, first_to_fail } in &exercise.stages {
                    tr {
                        th.name scope="row" { (shown(&stage.heading())) }
                        td.n { (passed) " of " (seen) }
                        td.bars { (frame::bar(percent(*passed as f64, *seen as f64), "")) }
                        td.n { (first_to_fail) }
                    }
                }
            }
        }))
    }
}

fn exercises_table(exercises: &[Exercise]) -> Markup {
    frame::table(
        "The results of each exercise, in submissions",
        html! {
            thead { tr {
                th scope="col" { "Exercise" }
                th.n scope="col" { "Mean score" }
                td.bars {}
                th.n scope="col" { "Passed" }
                th.n scope="col" { "Failed" }
                th.n scope="col" { "Not started" }
                th.n scope="col" { "Does not compile" }
            } }
            tbody {
                @for exercise in exercises {
                    tr {
                        th.name scope="row" {
                            (shown(exercise.id)) (student::part(exercise.up_to)) " " span.soft { (shown(exercise.title)) }
                        }
                        td.n { (percent(exercise.score, exercise.max_score)) " %" }
                        td.bars { (frame::bar(percent(exercise.score, exercise.max_score), "")) }
                        @for status in exercise.statuses { td.n { (status) } }
                    }
                }
            }
        },
    )
}

fn checks_table(exercise: &Exercise) -> Markup {
    let mut failing: Vec<&Check> = exercise.checks.iter().filter(|check| check.failing() > 0).collect();
    failing.sort_by_key(|check| std::cmp::Reverse(check.failing()));
    if failing.is_empty() {
        return html! {};
    }
    let has_stages = !exercise.stages.is_empty();
    let has_undecided = failing.iter().any(|check| check.fails.contains_key(&CheckStatus::Undecided));
    html! {
        (exercise.heading())
        @if has_undecided {
            p.soft {
                (report::UNDECIDED) " Most often what it tests never happened, or the code behaves differently each \
                time. The page of a submission gives the reason."
            }
        }
        (frame::table(&format!("Checks of {} that fail", plain(exercise.id)), html! {
            thead { tr {
                th scope="col" { "Check" }
                @if has_stages { th scope="col" { "Stage" } }
                th.n scope="col" { "Fails in" }
                td.bars {}
                th scope="col" { "How" }
            } }
            tbody {
                @for check in failing {
                    tr {
                        th.name scope="row" { (shown(&check.title)) }
                        @if has_stages {
                            td { @if let Some(stage) = check.stage { (stage.number) ": " (shown(&stage.result.title)) } }
                        }
                        td.n { (check.failing()) " of " (check.seen) }
                        td.bars { (frame::bar(percent(check.failing() as f64, check.seen as f64), "fails")) }
                        td.soft { (check.kinds()) }
                    }
                }
            }
        }))
    }
}

fn submissions(site: &Site) -> Markup {
    frame::table(
        "Everybody's score, in the order of the names",
        html! {
            thead { tr {
                th scope="col" { "Submission" }
                th.n scope="col" { "Score" }
                th.n scope="col" { "Out of" }
                td.bars {}
                th.n scope="col" { "Exercises passed" }
                th scope="col" { "Trust" }
                th.n scope="col" { "Notes" }
            } }
            tbody {
                @for (graded, file) in site.report.submissions.iter().zip(&site.files) {
                    tr {
                        th.name scope="row" { a href={ "students/" (file) ".html" } { (name(&graded.name)) } }
                        td.n { (graded.score) }
                        td.n { (graded.max_score) }
                        td.bars { (frame::bar(percent(graded.score, graded.max_score), "")) }
                        td.n { (student::passed(graded)) " of " (graded.exercises().count()) }
                        td.state.fault[graded.trust != Trust::Isolated] { (words::trust_in_short(graded.trust)) }
                        td.n { @if !graded.notes.is_empty() { a href={ "#note-" (file) } { (graded.notes.len()) } } }
                    }
                }
            }
        },
    )
}

fn notes(site: &Site) -> Markup {
    let noted = || site.report.submissions.iter().zip(&site.files).filter(|(graded, _)| !graded.notes.is_empty());
    html! {
        @if noted().next().is_some() {
            h2 { "What was noticed" }
            @for (graded, file) in noted() {
                h3 id={ "note-" (file) } { a href={ "students/" (file) ".html" } { (name(&graded.name)) } }
                ul.notes { @for note in &graded.notes { li.words { (shortened(note, MAX_NOTE)) } } }
            }
        }
    }
}
