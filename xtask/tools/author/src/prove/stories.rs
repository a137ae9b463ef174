//! Is every story true? The five [rules](StoryRule) for stories, as a part of the proof and as `prove --stories`.
//!
//! The grading program checks the rules, because it has the typed story. Here its findings are collected.
//!
//! `prove` writes no pages. One test of the command takes a mutant that floods the network through `check`, up to its
//! page. Others end a stand-in for the grading program while it draws, and see that its verdict stands.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::Path;

use build::programs::BuildLock;
use course::{Chapter, Context, Exercise};
use report::CheckResult;
use report::probe::{Flaw, StoryRule};
use serde::Serialize;
use show::Measured;
use supervise::{Outcome, grade};
use system::Failure;
use system::meter::Meter;

use super::specimen::{self, Collection, Kind, Specimen};
use super::{Effort, Extent, SpecimenResult, compile_specimens, job, program_of_all};

/// The schema name in the JSON.
const SCHEMA: &str = "faultlines/stories/v1";

/// The stories of the mutants of some exercises.
#[derive(Debug, Serialize)]
pub struct Stories {
    schema: &'static str,
    stories: Vec<Story>,
}

/// The story that the check of a mutant tells.
#[derive(Debug, Serialize)]
struct Story {
    exercise: String,
    mutant: String,
    /// The mutant's bug.
    bug: String,
    /// The rules that the story breaks.
    flaws: Vec<Flaw>,
    /// What else is wrong, such as correct code that fails in the same run.
    notes: BTreeSet<report::Note>,
    /// The story as it is printed; empty if the check holds.
    text: String,
    /// Whether `watch` shows its headline and its `◀` without scrolling, in a terminal of 80x24.
    opens_on_the_failure: bool,
    /// How many steps its short run has, if it is told by one.
    short_run_steps: Option<usize>,
}

/// What the proof has to say about the stories of an exercise that has asked for the rules.
pub fn problems(
    context: &Context,
    collection: &Collection<'_>,
    results: &BTreeMap<String, SpecimenResult>,
) -> Vec<String> {
    if !collection.exercise.story_rules {
        return Vec::new();
    }
    let specimens = specimen::folder(&context.root, &collection.chapter.id, &collection.exercise.id);
    let mut problems = specimens.parent().map(files_with_default_titles).unwrap_or_default();
    for (mutant, _) in collection.mutants() {
        let SpecimenResult::Graded(outcomes) = &results[&mutant.guest.name] else { continue };
        let flaws = outcomes.iter().flat_map(|(_, outcome)| &outcome.flaws);
        problems.extend(flaws.map(|flaw| format!("{}, in `{}`: {}", mutant.title(), flaw.check, describe(flaw))));
    }
    problems
}

fn describe(flaw: &Flaw) -> String {
    format!("the story breaks the rule `{}`: {}", flaw.rule.as_str(), flaw.detail)
}

/// A problem for each file in this folder that makes a violation without a title. No mutant need reach that place.
fn files_with_default_titles(folder: &Path) -> Vec<String> {
    let mut paths: Vec<_> = std::fs::read_dir(folder).into_iter().flatten().flatten().map(|it| it.path()).collect();
    paths.sort();
    let problems_in = |path: &Path| match std::fs::read_to_string(path) {
        _ if path.is_dir() => files_with_default_titles(path),
        Ok(source) if source.contains("Violation::new(") => {
            vec![format!("{} has `Violation::new`; name the broken sentence with `Violation::of`", path.display())]
        }
        _ => Vec::new(),
    };
    paths.iter().flat_map(|path| problems_in(path)).collect()
}

/// Runs each mutant of these exercises against its check.
///
/// # Errors
/// If the course or a specimen does not compile, or a write fails.
pub fn audit(
    context: &Context,
    exercises: &[(&Chapter, &Exercise)],
    effort: Effort,
    meter: &Meter,
) -> Result<Stories, Failure> {
    let context = &context.plain();
    let build_lock = BuildLock::take(context, meter);
    let collections = exercises.iter().map(|(chapter, exercise)| specimen::collect(context, chapter, exercise));
    let collections: Vec<Collection<'_>> = collections.collect::<Result<_, _>>()?;
    let is_needed =
        |it: &&Specimen| matches!(it.kind, Kind::Solution | Kind::Variant(_) | Kind::Stage(_) | Kind::Mutant(_));
    let specimens: Vec<&Specimen> = collections.iter().flat_map(|it| &it.specimens).filter(is_needed).collect();
    let (build_result, _kept) = compile_specimens(context, build_lock, &specimens, effort, meter)?;
    let program = program_of_all(&build_result)?;
    let mutants: Vec<_> = collections.iter().flat_map(Collection::mutants).collect();
    let job_of = |mutant: &Specimen| Some(job(context, mutant, Extent::Least, &specimens, program, 1));
    meter.begin_step(&format!("running {} mutants", mutants.len()));
    let outcomes = grade::run_all(&mutants.iter().map(|(it, _)| job_of(it)).collect::<Vec<_>>(), meter)?;
    let story = |((specimen, mutant), outcome): (&(&Specimen, &specimen::Mutant), Option<Outcome>)| {
        let outcome = outcome.unwrap_or_default();
        let short_run_steps = outcome.checks.iter().find(|it| outcome.whole_failure(it).is_some()).and_then(steps_of);
        let Outcome { checks, flaws, notes, .. } = outcome;
        let exercise = specimen.guest.exercise.clone();
        let measured = checks.iter().find(|it| !it.holds()).map(|it| Measured::of(context, &exercise, it));
        let (text, opens_on_the_failure) = measured.map(|it| (it.text, it.opens_on_the_failure)).unwrap_or_default();
        let bug = mutant.bug.clone();
        let mutant = mutant.name.clone();
        Story { exercise, mutant, bug, flaws, notes, text, opens_on_the_failure, short_run_steps }
    };
    Ok(Stories { schema: SCHEMA, stories: mutants.iter().zip(outcomes).map(story).collect() })
}

/// The number of the last step in the diagram of a short run.
fn steps_of(check: &CheckResult) -> Option<usize> {
    let diagram = check.counterexample.as_ref()?.diagram.to_plain();
    let steps = diagram.lines().take_while(|line| !line.is_empty());
    steps.filter_map(|line| line.split_whitespace().next()?.parse().ok()).last()
}

impl Stories {
    /// Whether nothing is wrong with any story.
    pub fn keep_the_rules(&self) -> bool {
        self.stories.iter().all(|story| story.flaws.is_empty() && story.notes.is_empty())
    }

    /// A line for each flaw, and then how many stories break each rule.
    pub fn text(&self, context: &Context) -> String {
        let mut out = String::new();
        for Story { exercise, mutant, flaws, notes, .. } in &self.stories {
            for line in flaws.iter().map(describe).chain(notes.iter().map(ToString::to_string)) {
                let _ = writeln!(out, "{} {line}", context.paint.strong(&format!("{exercise}/{mutant}:")));
            }
        }
        let count = |rule: StoryRule| {
            let broken = self.stories.iter().filter(|story| story.flaws.iter().any(|flaw| flaw.rule == rule));
            format!("{} {}", rule.as_str(), broken.count())
        };
        for stories in self.stories.chunk_by(|one, next| one.exercise == next.exercise) {
            let mut steps: Vec<usize> = stories.iter().filter_map(|story| story.short_run_steps).collect();
            steps.sort_unstable();
            if let Some(most) = steps.last() {
                let (id, all, median) = (&stories[0].exercise, stories.len(), steps[(steps.len() - 1) / 2]);
                let _ = writeln!(
                    out,
                    "{id}: {} of {all} are short runs, of {median} steps in the median and {most} at most",
                    steps.len()
                );
            }
        }
        let mut lines = Vec::from_iter(self.stories.iter().map(|story| story.text.lines().count()));
        lines.sort_unstable();
        if let Some(median) = lines.get(lines.len().saturating_sub(1) / 2) {
            let in_view = self.stories.iter().filter(|story| story.opens_on_the_failure).count();
            let _ = writeln!(
                out,
                "at 80x24, {in_view} stories open with their headline and their ◀; the median has {median} lines"
            );
        }
        let counts = StoryRule::ALL.map(count).join(", ");
        out + &format!("{} mutants; stories that break each rule: {counts}\n", self.stories.len())
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    #[test]
    fn stories_are_counted_by_the_rules_that_they_break() {
        let story = |rules: &[StoryRule]| Story {
            exercise: "raft".to_owned(),
            mutant: "m".to_owned(),
            bug: String::new(),
            flaws: rules
                .iter()
                .map(|rule| Flaw { check: "c".to_owned(), rule: *rule, detail: "why".to_owned() })
                .collect(),
            notes: BTreeSet::new(),
            text: String::new(),
            opens_on_the_failure: true,
            short_run_steps: None,
        };
        let stories = [&[][..], &[StoryRule::Rows], &[StoryRule::Title, StoryRule::Rows]].map(story).into();
        let stories = Stories { schema: SCHEMA, stories };
        let text = stories.text(&Context::load().unwrap().plain());
        assert!(text.starts_with("raft/m: the story breaks the rule `rows`: why\n"), "{text}");
        assert!(
            text.ends_with("3 mutants; stories that break each rule: title 1, blame 0, faults 0, rows 2, values 0\n")
        );
        assert!(!stories.keep_the_rules());
    }

    #[test]
    fn a_violation_without_a_title_is_found_in_any_file_of_the_exercise() {
        let scratch = Scratch::new("default-titles");
        std::fs::create_dir(scratch.0.join("rules")).unwrap();
        std::fs::write(scratch.0.join("mod.rs"), "Violation::of(SAFE, a, b, c)").unwrap();
        std::fs::write(scratch.0.join("rules/late.rs"), "Violation::new(a, b, c)").unwrap();
        let problems = files_with_default_titles(&scratch.0);
        assert!(matches!(&problems[..], [only] if only.contains("late.rs")), "{problems:?}");
    }
}
