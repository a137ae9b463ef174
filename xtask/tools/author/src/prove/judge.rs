//! Whether the results are as expected.

use std::collections::{BTreeMap, BTreeSet};

use course::{Context, Exercise};
use report::{CheckResult, CheckStatus};
use serde::Serialize;
use show::Measured;
use supervise::Outcome;
use system::words::counted;

use super::specimen::{Collection, Kind, Mutant, Specimen};
use super::{Proven, SpecimenResult};

/// The least number of mutants an exercise needs.
pub(super) const MIN_MUTANTS: usize = 6;

/// The least number of variants.
const MIN_VARIANTS: usize = 2;

/// What became of a mutant.
#[derive(Clone, Debug, Serialize)]
pub struct Caught {
    /// The mutant's name.
    pub name: String,
    /// The mutant's bug.
    pub bug: String,
    /// The check that has to catch the mutant.
    pub caught_by: String,
    /// The stage of that check, if the exercise has stages. The mutant passes the stages before it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stage: Option<String>,
    /// Whether that check catches it, in the expected way.
    pub is_caught: bool,
    /// Entries of the schedule that caught it, before shrinking.
    pub entries_before: Option<usize>,
    /// Entries of that schedule after shrinking.
    pub entries: Option<usize>,
    /// What `caught_by` said, its `millis` left out (zero); none if it does not compile.
    pub result: Option<CheckResult>,
    /// The same with the story of its short run, if it has one.
    #[serde(skip)]
    pub short: Option<CheckResult>,
    /// That result as a person reads it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub story: Option<Measured>,
}

/// Judges an exercise by the results of its specimens.
pub fn exercise(collection: &Collection<'_>, results: &BTreeMap<String, SpecimenResult>) -> Proven {
    let mut problems = collection.problems.clone();
    problems.extend(collection_problems(collection));
    for specimen in &collection.specimens {
        problems.extend(specimen_problems(specimen, &results[&specimen.guest.name]));
    }
    let mutants: Vec<Caught> = collection
        .mutants()
        .map(|(specimen, mutant)| caught(collection.exercise, mutant, &results[&specimen.guest.name]))
        .collect();
    if collection.mutants().any(|(specimen, _)| MARKED_CHAPTERS.contains(&specimen.guest.chapter.as_str())) {
        let unmarked = mutants.iter().filter(|mutant| mutant.result.as_ref().is_some_and(ends_unmarked));
        problems.extend(unmarked.map(|Caught { name, .. }| {
            format!("the story of mutant `{name}` does not end with ◀; its violation needs `at` or `with_remark_at_ms`")
        }));
    }
    problems.extend(
        collection
            .mutants()
            .flat_map(|(it, _)| unknown_titles(&collection.chapter.exercises, &results[&it.guest.name]))
            .collect::<BTreeSet<_>>(),
    );
    Proven {
        id: collection.exercise.id.clone(),
        checks: collection.exercise.checks.len(),
        variants: collection.variants(),
        median_entries: median(mutants.iter().filter_map(|mutant| mutant.entries).collect()),
        mutants,
        problems,
    }
}

/// The promises that the stories of a mutant name, and that no exercise of its chapter has. Those exercises may share rules.
fn unknown_titles(exercises: &[Exercise], specimen_result: &SpecimenResult) -> Vec<String> {
    let SpecimenResult::Graded(outcomes) = specimen_result else { return Vec::new() };
    let examples = outcomes.iter().flat_map(|(_, outcome)| &outcome.checks).filter_map(|it| it.counterexample.as_ref());
    let named = examples.filter_map(|example| example.screen.promise.as_ref());
    // A sentence of the contract that has no check of its own is written out.
    let named = named.filter(|name| !name.starts_with(char::is_uppercase));
    let unknown = named.filter(|name| exercises.iter().flat_map(|it| &it.checks).all(|check| check.name != **name));
    unknown
        .map(|name| format!("a violation is said to be `of_promise(\"{name}\")`, which is no check of this chapter"))
        .collect()
}

/// The chapters in which every diagram has to end with the marked event.
const MARKED_CHAPTERS: [&str; 1] = ["ch01"];

/// Whether the story has a diagram whose last line lacks the mark of the decisive event.
fn ends_unmarked(check: &CheckResult) -> bool {
    let diagram = check.counterexample.as_ref().map(|example| example.diagram.to_plain()).unwrap_or_default();
    last_row_is_unmarked(&diagram) && check.status != CheckStatus::Undecided
}

fn last_row_is_unmarked(diagram: &str) -> bool {
    // The state of a node may follow the rows after a blank line.
    let rows = diagram.lines().take_while(|line| !line.is_empty());
    // The head of an arrow touches its line, and the mark stands alone.
    rows.last().is_some_and(|last| last.split_whitespace().all(|word| word != "◀"))
}

/// What is wrong whatever the specimens do.
fn collection_problems(collection: &Collection<'_>) -> Vec<String> {
    let mut problems = Vec::new();
    let mutants: Vec<&Mutant> = collection.mutants().map(|(_, mutant)| mutant).collect();
    let names: Vec<&str> = collection.exercise.checks.iter().map(|check| check.name.as_str()).collect();
    if mutants.len() < MIN_MUTANTS {
        problems.push(format!("it has {}, and needs at least {MIN_MUTANTS}", counted(mutants.len(), "mutant")));
    }
    if collection.variants() < MIN_VARIANTS {
        problems
            .push(format!("it has {}, and needs at least {MIN_VARIANTS}", counted(collection.variants(), "variant")));
    }
    let mut seen = BTreeSet::new();
    for mutant in &mutants {
        if !seen.insert(&mutant.name) {
            problems.push(format!("two mutants are called `{}`", mutant.name));
        }
        if !names.contains(&mutant.caught_by.as_str()) {
            let Mutant { name, caught_by, .. } = mutant;
            problems.push(format!("mutant `{name}` names the check `{caught_by}`, which its exercise doesn't have"));
        }
    }
    let killers: BTreeSet<&str> = mutants.iter().map(|mutant| mutant.caught_by.as_str()).collect();
    for check in names.iter().filter(|check| !killers.contains(*check)) {
        problems.push(format!("`{check}` has no mutant to catch, so nobody knows that it works"));
    }
    problems
}

/// What is wrong with a specimen's results.
pub fn specimen_problems(specimen: &Specimen, specimen_result: &SpecimenResult) -> Vec<String> {
    let title = specimen.title();
    let outcomes = match specimen_result {
        SpecimenResult::Refused(messages) => {
            return vec![format!("{title} does not compile:\n{}", messages.trim_end())];
        }
        SpecimenResult::Graded(outcomes) => outcomes,
    };
    let mut problems = Vec::new();
    for (seed, outcome) in outcomes {
        let when = if *seed == 1 { String::new() } else { format!(" with seed {seed}") };
        let found = match &specimen.kind {
            Kind::Solution | Kind::Variant(_) => unexpected_statuses(outcome, CheckStatus::Holds),
            Kind::Stub => unexpected_statuses(outcome, CheckStatus::NotImplemented),
            // Its exercise says what is expected: see `stages`.
            Kind::Stage(_) => Vec::new(),
            Kind::Null => passing(outcome),
            Kind::Mutant(mutant) => {
                mutant_problem(mutant, outcome).into_iter().chain(survives(mutant, outcome)).collect()
            }
        };
        let found = found.into_iter().chain(outcome.notes.iter().map(ToString::to_string));
        problems.extend(found.map(|problem| format!("{title}{when}: {problem}")));
    }
    if specimen.kind == Kind::Solution {
        let unlisted: BTreeSet<&String> = outcomes.iter().flat_map(|(_, outcome)| &outcome.unlisted).collect();
        problems.extend(unlisted.iter().map(|name| format!("its exercise.toml does not list the check `{name}`")));
    }
    problems
}

/// The checks that did not end in the `expected` status.
fn unexpected_statuses(outcome: &Outcome, expected: CheckStatus) -> Vec<String> {
    let others = outcome.checks.iter().filter(|check| check.status != expected);
    others
        .map(|check| format!("`{}` should be {}, but is {}", check.name, expected.as_str(), describe(check)))
        .collect()
}

fn passing(outcome: &Outcome) -> Vec<String> {
    let passing = outcome.checks.iter().filter(|check| check.holds());
    passing.map(|check| format!("passes `{}`, so that check can be passed by doing nothing", check.name)).collect()
}

/// Why a mutant isn't caught by the check that is meant to catch it. What other checks say does not matter, as long as
/// it is true.
fn mutant_problem(mutant: &Mutant, outcome: &Outcome) -> Option<String> {
    let Mutant { caught_by, expect, .. } = mutant;
    match outcome.checks.iter().find(|check| check.name == *caught_by) {
        None => Some(format!("`{caught_by}` was not run")),
        Some(check) if check.holds() => Some(format!("`{caught_by}` should catch it, but holds")),
        Some(check) if check.status != *expect => {
            Some(format!("`{caught_by}` should be {}, but is {}", expect.as_str(), describe(check)))
        }
        Some(check) => {
            let missing = mutant.says.as_ref().filter(|words| !check.message.contains(*words));
            missing.map(|words| format!("its story should say \"{words}\", but says: {}", check.message))
        }
    }
}

/// Why the moves of a mutant, if it has any, don't catch it.
fn survives(mutant: &Mutant, outcome: &Outcome) -> Option<String> {
    match &outcome.played {
        _ if mutant.moves.is_empty() => None,
        Some(Ok(answer)) if answer.promises.iter().any(|promise| promise.broken.is_some()) => None,
        Some(Ok(answer)) => Some(format!("its moves should break a promise, but break none: {}", answer.token)),
        Some(Err(why)) => Some(format!("its moves can't be played: {why}")),
        None => Some("its moves were not played to the end".to_owned()),
    }
}

/// A verdict and its reason.
pub(super) fn describe(check: &CheckResult) -> String {
    format!("{}: {}", check.status.as_str(), check.message)
}

fn caught(exercise: &Exercise, mutant: &Mutant, specimen_result: &SpecimenResult) -> Caught {
    let outcome = match specimen_result {
        SpecimenResult::Graded(outcomes) => outcomes.first().map(|(_, outcome)| outcome),
        SpecimenResult::Refused(_) => None,
    };
    let told = outcome.and_then(|outcome| outcome.checks.iter().find(|check| check.name == mutant.caught_by));
    let whole = outcome.zip(told).and_then(|(outcome, told)| outcome.whole_failure(told));
    let result = whole.or(told);
    let example = result.and_then(|result| result.counterexample.as_ref());
    Caught {
        name: mutant.name.clone(),
        bug: mutant.bug.clone(),
        caught_by: mutant.caught_by.clone(),
        stage: exercise.stage_of(&mutant.caught_by).map(|it| it.stage.name.clone()),
        is_caught: outcome.is_some_and(|outcome| mutant_problem(mutant, outcome).is_none()),
        entries_before: example.map(|example| example.entries_before),
        entries: example.map(|example| example.schedule.len()),
        result: result.map(|result| CheckResult { millis: 0, ..result.clone() }),
        short: whole.and(told).cloned(),
        story: None,
    }
}

/// Adds the story of each mutant. Its result is left as the JSON of `check` has it.
pub(super) fn measure_stories(context: &Context, proven: &mut Proven) {
    let plain = context.plain();
    for Caught { result, short, story, .. } in &mut proven.mutants {
        let Some(result) = result.as_mut().filter(|result| !result.holds()) else { continue };
        *story = Some(Measured::of(&plain, &proven.id, short.as_ref().unwrap_or(result)));
        result.counterexample.iter_mut().for_each(|example| example.screen = report::Screen::default());
    }
}

/// The median; with two values in the middle, the lower one.
fn median(mut numbers: Vec<usize>) -> Option<usize> {
    numbers.sort_unstable();
    numbers.get(numbers.len().saturating_sub(1) / 2).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mutant(caught_by: &str) -> Mutant {
        Mutant {
            jailed: false,
            says: None,
            name: "m".to_owned(),
            bug: "b".to_owned(),
            caught_by: caught_by.to_owned(),
            expect: CheckStatus::Violated,
            of: None,
            replace: None,
            with: None,
            and: Vec::new(),
            moves: Vec::new(),
        }
    }

    fn outcome(checks: &[(&str, CheckStatus)]) -> Outcome {
        let checks = checks.iter().map(|(name, status)| CheckResult::new(*name, *status, "why")).collect();
        Outcome { checks, ..Outcome::default() }
    }

    #[test]
    fn a_mutant_has_to_be_caught_by_the_check_that_it_names_and_in_the_way_it_says() {
        let problem = |a, b| mutant_problem(&mutant("a"), &outcome(&[("a", a), ("b", b)]));
        let bad = CheckStatus::Violated;
        let good = CheckStatus::Holds;
        assert_eq!(problem(bad, good), None);
        assert_eq!(problem(bad, bad), None, "others may see it as well");
        assert_eq!(problem(good, bad).as_deref(), Some("`a` should catch it, but holds"));
        assert_eq!(
            problem(CheckStatus::Undecided, bad).as_deref(),
            Some("`a` should be violated, but is undecided: why")
        );
    }

    #[test]
    fn only_the_rows_of_a_diagram_need_the_mark() {
        let state = "state of n1: version: 0";
        assert!(!last_row_is_unmarked(""));
        assert!(!last_row_is_unmarked(&format!("5  ● your code panics ◀\n\n{state}")));
        assert!(last_row_is_unmarked(&format!("5  │◀──── answer\n\n{state}")));
    }

    #[test]
    fn a_mutant_whose_check_was_never_run_is_not_caught() {
        assert!(mutant_problem(&mutant("a"), &outcome(&[("b", CheckStatus::Violated)])).is_some());
    }

    #[test]
    fn a_null_implementation_must_not_pass_anything() {
        let outcome = outcome(&[("a", CheckStatus::Undecided), ("b", CheckStatus::Holds)]);
        assert_eq!(passing(&outcome).len(), 1);
    }

    #[test]
    fn the_median_is_a_number_that_occurs() {
        assert_eq!(median(vec![]), None);
        assert_eq!(median(vec![3, 1]), Some(1));
        assert_eq!(median(vec![5, 1, 3]), Some(3));
    }

    #[test]
    fn a_story_may_be_titled_only_by_a_promise_of_its_chapter() {
        let titled = |name: &str| {
            let screen = report::Screen { promise: Some(name.to_owned()), ..report::Screen::default() };
            let mut outcome = outcome(&[("it_ends", CheckStatus::Violated)]);
            outcome.checks[0].counterexample = Some(report::Counterexample { screen, ..Default::default() });
            unknown_titles(&[course::samples::staged()], &SpecimenResult::Graded(vec![(1, outcome)])).len()
        };
        assert_eq!(["it_is_sent", "it_is_snet", "It is sent once"].map(titled), [0, 1, 0]);
    }
}
