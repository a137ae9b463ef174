//! Can an exercise be solved stage by stage, and is each stage paid?

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use course::contract::{self, Contract};
use course::{Chapter, Exercise, LESSONS, Staged, page};
use report::{CheckResult, CheckStatus};
use show::typeset;
use supervise::Outcome;

use super::SpecimenResult;
use super::judge::describe;
use super::specimen::{Collection, Kind, Mutant};

/// The most words of contract that a stage may have. About 100 are the aim.
const MAX_WORDS: usize = 160;

/// What is wrong with the stages of an exercise, if it has any.
pub fn problems(
    collection: &Collection<'_>,
    contract: &Contract,
    results: &BTreeMap<String, SpecimenResult>,
) -> Vec<String> {
    let exercise = collection.exercise;
    let mut problems: Vec<String> = exercise.staged().filter_map(|stage| of_words(stage, contract)).collect();
    let mut earned = BTreeMap::new();
    for specimen in &collection.specimens {
        let SpecimenResult::Graded(outcomes) = &results[&specimen.guest.name] else { continue };
        for (seed, outcome) in outcomes {
            let found = match &specimen.kind {
                Kind::Stage(name) => {
                    let stage = exercise.stage(name).expect("its file was found by the stage's name");
                    earned.entry(stage.number).or_insert_with(|| points(exercise, outcome));
                    of_specimen(stage, outcome, *seed == 1)
                }
                Kind::Mutant(mutant) => of_mutant(exercise, mutant, contract, outcome),
                _ => Vec::new(),
            };
            let when = if *seed == 1 { String::new() } else { format!(" with seed {seed}") };
            problems.extend(found.into_iter().map(|problem| format!("{}{when}: {problem}", specimen.title())));
        }
    }
    for ((_, before), (number, after)) in earned.iter().zip(earned.iter().skip(1)).filter(|(one, next)| next.1 <= one.1)
    {
        problems.push(format!("the specimen of stage {number} earns {after} points, and the one before it {before}"));
    }
    problems
}

/// Where the stages of an exercise's lesson differ from its own. A lesson that can't be read is left to `book --check`.
pub fn lesson_problems(root: &Path, chapter: &Chapter, exercise: &Exercise) -> Vec<String> {
    let file = format!("{LESSONS}/{}", page(chapter, Some(exercise)));
    let Ok(markdown) = fs::read_to_string(root.join(&file)) else { return Vec::new() };
    typeset::stages::mismatches(exercise, &markdown).iter().map(|mismatch| format!("{file} {mismatch}")).collect()
}

/// The checks that a mutant has to keep: those of the stages before the one whose check catches it.
///
/// An undecided mutant has none. It shows that a check asks for evidence, by leaving out work that an earlier stage
/// may demand, too. `grade` judges every stage, so the later check must not pay for such code either.
pub fn before<'c>(exercise: &'c Exercise, mutant: &Mutant) -> Vec<&'c str> {
    if mutant.expect == CheckStatus::Undecided {
        return Vec::new();
    }
    let number = exercise.stage_of(&mutant.caught_by).map_or(0, |stage| stage.number);
    let earlier = exercise.staged().filter(|stage| stage.number < number);
    earlier.flat_map(Staged::checks).map(|check| check.name.as_str()).collect()
}

fn of_words(stage: Staged<'_>, contract: &Contract) -> Option<String> {
    let heading = contract::heading(stage);
    let Some(sentences) = contract.sentences(stage) else {
        return Some(format!("contract.rs has no doc comment with the heading `# {heading}`"));
    };
    let words = sentences.split_whitespace().filter(|word| word.contains(char::is_alphanumeric)).count();
    (words > MAX_WORDS).then(|| {
        format!("`{heading}` has {words} words of contract, more than {MAX_WORDS}; move some to the fine print")
    })
}

/// A stage's specimen keeps the promises up to its stage. If it `has_met_all` checks, it must fail the next stage.
fn of_specimen(stage: Staged<'_>, outcome: &Outcome, has_met_all: bool) -> Vec<String> {
    let failed = stage.checks_up_to().filter_map(|check| failure(outcome, &check.name));
    let mut problems: Vec<String> =
        failed.map(|check| format!("`{}` should hold, but is {}", check.name, describe(check))).collect();
    let is_passed = |next: &Staged<'_>| next.checks().all(|check| failure(outcome, &check.name).is_none());
    let passed = stage.next().filter(|next| has_met_all && is_passed(next));
    problems.extend(
        passed.map(|next| format!("it passes the next stage too, so `{}` asks for nothing new", next.stage.name)),
    );
    problems
}

fn of_mutant(exercise: &Exercise, mutant: &Mutant, contract: &Contract, outcome: &Outcome) -> Vec<String> {
    let early = before(exercise, mutant).into_iter().find_map(|check| failure(outcome, check));
    let early = early.map(|check| {
        format!(
            "it should leave the stages before that of `{}` whole, but `{}` is {}",
            mutant.caught_by,
            check.name,
            describe(check)
        )
    });
    let cited = outcome.checks.iter().filter_map(|check| check.counterexample.as_ref()?.fine_print.as_deref());
    let unknown = cited.filter(|title| contract.item(title).is_none());
    early
        .into_iter()
        .chain(unknown.map(|title| format!("its story cites `{title}`, which is not in the fine print")))
        .collect()
}

fn failure<'o>(outcome: &'o Outcome, check: &str) -> Option<&'o CheckResult> {
    outcome.checks.iter().find(|result| result.name == check && !result.holds())
}

fn points(exercise: &Exercise, outcome: &Outcome) -> u32 {
    exercise.checks.iter().filter(|check| failure(outcome, &check.name).is_none()).map(|check| check.points).sum()
}

#[cfg(test)]
mod tests {
    use course::samples::{SOURCE, staged};
    use report::Counterexample;
    use testkit::Scratch;

    use super::*;

    fn failing(failed: &[&str]) -> Outcome {
        let status = |name: &str| if failed.contains(&name) { CheckStatus::Violated } else { CheckStatus::Holds };
        let checks = staged().checks.iter().map(|it| CheckResult::new(&it.name, status(&it.name), "why")).collect();
        Outcome { checks, ..Outcome::default() }
    }

    fn mutant(caught_by: &str) -> Mutant {
        toml::from_str(&format!("name = 'm'\nbug = 'b'\ncaught_by = '{caught_by}'")).unwrap()
    }

    const ONCE: &str = "## Stage 1: Ask once {#once}\n{{#stage first/once}}\n";
    const AGAIN: &str = "## Stage 2: Ask again {#again}\n{{#stage first/again}}\n";
    const STOP: &str = "## Stage 3: Stop {#stop}\n{{#stage first/stop}}\n";
    const FINE_PRINT: &str = "{{#fine_print first}}\n";

    /// The problems of a lesson that consists of these parts. Without parts there is no lesson.
    fn problems_of_lesson(exercise: &Exercise, parts: &[&str]) -> Vec<String> {
        let scratch = Scratch::new("lesson-stages");
        if !parts.is_empty() {
            scratch.write("lessons/src/ch01/first.md", parts.concat());
        }
        lesson_problems(&scratch.0, &toml::from_str("id = 'ch01'\ntitle = ''\ndir = ''").unwrap(), exercise)
    }

    #[test]
    fn every_lesson_of_the_course_has_the_stages_of_its_exercise() {
        let context = course::Context::load().unwrap();
        for (chapter, exercise) in super::super::wanted(&context, &[]).unwrap() {
            assert!(context.root.join(LESSONS).join(page(chapter, Some(exercise))).is_file(), "{}", exercise.id);
            assert_eq!(lesson_problems(&context.root, chapter, exercise), [""; 0]);
        }
    }

    #[test]
    fn a_lesson_may_be_missing_quote_a_stage_or_have_windows_line_breaks() {
        let quoted = "```markdown\n## Stage 9: Any {#any}\n{{#stage other/any}}\n```\n\\{{#stage other/any}}\n";
        for parts in [&[][..], &[quoted, ONCE, &AGAIN.replace('\n', "\r\n"), STOP, FINE_PRINT]] {
            assert_eq!(problems_of_lesson(&staged(), parts), [""; 0]);
        }
    }

    #[test]
    fn each_mismatch_between_a_lesson_and_the_stages_is_one_problem() {
        for (parts, expected) in [
            ([ONCE, AGAIN, STOP, "{{#stage first/wait}}\n"], "no stage of `first` (once, again, stop)"),
            ([ONCE, AGAIN, STOP, "{{#stage other/once}}\n"], "`{{#stage other/once}}`, which matches no stage"),
            ([ONCE, AGAIN, STOP, "## Stage 4: Wait {#wait}\n"], "`## Stage 4: Wait {#wait}`, which matches no stage"),
            ([ONCE, "", STOP, ""], "begin one with `## Stage 2: Ask again {#again}`"),
            ([ONCE, AGAIN, "## Stage 3: Stop {#stop}\n", ""], "end its section with `{{#stage first/stop}}`"),
            ([ONCE, AGAIN, STOP, "{{#stage first/once}}\n"], "`{{#stage first/once}}` twice"),
            ([ONCE, AGAIN, STOP, "## Stage 3: Stop {#stop}\n"], "`## Stage 3: Stop {#stop}` twice"),
            ([ONCE, STOP, AGAIN, ""], "has stage 3 before stage 2"),
        ] {
            let problems = problems_of_lesson(&staged(), &[&parts.concat(), FINE_PRINT]);
            assert!(problems.len() == 1 && problems[0].contains(expected), "{problems:?}");
            assert!(problems[0].starts_with("lessons/src/ch01/first.md "), "{problems:?}");
        }
    }

    #[test]
    fn the_lesson_of_an_exercise_without_stages_keeps_nothing_of_its_template() {
        let exercise = Exercise { stages: Vec::new(), ..staged() };
        assert_eq!(problems_of_lesson(&exercise, &["# First\n\n## Stages of grief\n"]), [""; 0]);
        let problems = problems_of_lesson(&exercise, &[ONCE, FINE_PRINT]);
        assert!(problems.len() == 3 && problems.iter().all(|it| it.contains("`first` has no stages")), "{problems:?}");
    }

    #[test]
    fn the_specimen_of_a_stage_passes_up_to_it_and_fails_the_next() {
        let exercise = staged();
        let problems = |failed: &[&str]| of_specimen(exercise.stage("again").unwrap(), &failing(failed), true);
        assert_eq!(problems(&["it_ends"]), [""; 0]);
        assert_eq!(problems(&["it_is_sent", "it_ends"]), ["`it_is_sent` should hold, but is violated: why"]);
        assert!(problems(&[])[0].contains("`stop` asks for nothing new"));
    }

    #[test]
    fn a_mutant_leaves_the_earlier_stages_whole() {
        let problems = |failed| of_mutant(&staged(), &mutant("it_is_retried"), &Contract::default(), &failing(failed));
        assert_eq!(problems(&["it_is_retried", "it_is_paid_once", "it_ends"]), [""; 0]);
        assert!(problems(&["it_is_retried", "it_is_sent"])[0].ends_with("`it_is_sent` is violated: why"));
    }

    #[test]
    fn a_mutant_that_gives_no_evidence_may_fail_earlier_stages() {
        let lazy = Mutant { expect: CheckStatus::Undecided, ..mutant("it_is_retried") };
        assert_eq!(of_mutant(&staged(), &lazy, &Contract::default(), &failing(&["it_is_sent"])), [""; 0]);
    }

    #[test]
    fn a_story_cites_only_fine_print_that_exists() {
        let problems = |title: &str| {
            let mut outcome = failing(&["it_ends"]);
            let fine_print = Some(title.to_owned());
            outcome.checks[2].counterexample = Some(Counterexample { fine_print, ..Counterexample::default() });
            of_mutant(&staged(), &mutant("it_ends"), &Contract::of(SOURCE), &outcome).len()
        };
        assert_eq!((problems("The deadline"), problems("Deadlines")), (0, 1));
    }

    #[test]
    fn a_stage_has_few_words_under_its_own_heading() {
        let exercise = staged();
        let problem = |source: &str| of_words(exercise.stage("stop").unwrap(), &Contract::of(source));
        assert_eq!(problem(SOURCE), None);
        assert!(problem(&SOURCE.replace("3: Stop", "3: End")).unwrap().contains("`# Stage 3: Stop`"));
        assert!(problem(&SOURCE.replace("Stop.", &"Stop. ".repeat(161))).unwrap().contains("161 words"));
    }
}
