//! What must be true of every kind. Each kind also tests its answers in its own module.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;
use std::sync::LazyLock;

use sim::Seed;
use sim::choice::Fnv;

use super::KINDS;
use crate::html;
use crate::kind::Kind;
use crate::notation::Notation;
use crate::problem::{Answer, Problem};

const SEEDS: usize = 300;

/// Half of the seeds, and three and a half standard deviations of a fair coin.
const ABOUT_HALF: usize = SEEDS / 2 + 30;

/// The problems of one kind, each with its naive answers.
type Sample = Vec<(Problem, Vec<Answer>)>;

static SAMPLES: LazyLock<Vec<(&Kind, Sample)>> = LazyLock::new(|| {
    let sample = |kind: &Kind| (0..SEEDS as u64).map(|seed| kind.problem_with_naive_answers(Seed::new(seed))).collect();
    KINDS.iter().map(|kind| (kind, sample(kind))).collect()
});

/// Calls `test` with the name of each question, and with its correct and its naive answer for each seed.
fn for_each_question(test: impl Fn(String, Vec<(&Answer, &Answer)>)) {
    for (kind, sample) in SAMPLES.iter() {
        for index in 0..sample[0].0.questions.len() {
            let answers = sample.iter().map(|(problem, naive)| (&problem.questions[index].answer, &naive[index]));
            test(format!("question {} of {}", index + 1, kind.id), answers.collect());
        }
    }
}

/// Where the marks of an answer stand on the sheet, whatever the options say.
fn marks(answer: &Answer) -> String {
    match answer {
        Answer::OneOf { correct, .. } => correct.to_string(),
        Answer::SomeOf(options) => options.iter().map(|(_, applies)| if *applies { 'x' } else { ' ' }).collect(),
        _ => answer.to_string(),
    }
}

#[test]
fn no_constant_answer_is_right_for_more_than_about_half_of_the_seeds() {
    for_each_question(|question, answers| {
        for guess in [marks, Answer::to_string] {
            let mut counts = BTreeMap::new();
            answers.iter().for_each(|(answer, _)| *counts.entry(guess(answer)).or_insert(0) += 1);
            assert!(counts.values().all(|count| *count <= ABOUT_HALF), "{question}: {counts:?}");
        }
    });
}

#[test]
fn the_naive_rule_is_right_only_as_often_as_keeps_yes_and_no_balanced() {
    for_each_question(|question, answers| {
        let allowed = if matches!(answers[0].0, Answer::YesNo(_)) { ABOUT_HALF } else { 0 };
        let right = answers.iter().filter(|(answer, naive)| answer.to_string() == naive.to_string()).count();
        assert!(right <= allowed, "{question}: the naive rule is right for {right} of {SEEDS} seeds");
    });
}

#[test]
fn all_problems_of_a_kind_have_questions_of_the_same_forms() {
    for (kind, sample) in SAMPLES.iter() {
        let forms = |problem: &Problem| problem.questions.iter().map(|it| discriminant(&it.answer)).collect::<Vec<_>>();
        for (problem, naive) in sample {
            assert_eq!(forms(problem), forms(&sample[0].0), "{}", kind.id);
            assert_eq!(forms(problem), naive.iter().map(discriminant).collect::<Vec<_>>(), "{}", kind.id);
        }
    }
}

#[test]
fn every_answer_has_its_working() {
    for (kind, sample) in SAMPLES.iter() {
        let mut questions = sample.iter().flat_map(|(problem, _)| &problem.questions);
        assert!(questions.all(|question| !question.working.is_empty()), "{}", kind.id);
    }
}

#[test]
fn every_written_answer_has_a_notation_that_fits_it_and_gives_no_phrase_two_meanings() {
    for (kind, seed) in KINDS.iter().flat_map(|kind| (0..10).map(move |seed| (kind, Seed::new(seed)))) {
        let (problem, notations) = kind.problem_with_notations(seed);
        for (question, notation) in problem.questions.iter().zip(&notations) {
            assert_eq!(question.answer.is_written(), *notation != Notation::default(), "{}", question.text);
            let count = if let Answer::Numbers(numbers) = &question.answer { numbers.len() } else { 0 };
            let Notation { words, names, labels, events, is_range } = notation;
            assert!([labels, events].iter().all(|lists| [0, count].contains(&lists.len())), "{}", question.text);
            assert!(!is_range || count == 2, "{}", question.text);
            let phrases = labels.iter().chain(events).flatten().chain(words).chain(names.iter().map(|(name, _)| name));
            let mut seen = BTreeSet::new();
            phrases.for_each(|phrase| assert!(seen.insert(phrase.to_lowercase()), "{}: {phrase}", question.text));
        }
    }
}

#[test]
fn a_kind_has_enough_problems_for_a_large_class() {
    for (kind, sample) in SAMPLES.iter() {
        let distinct: BTreeSet<_> = sample.iter().map(|(problem, _)| html::unsolved(problem).into_string()).collect();
        assert!(distinct.len() >= SEEDS - 5, "{}: {} of {SEEDS} problems differ", kind.id, distinct.len());
    }
}

/// A lecturer may print the answers weeks after the sheet, on another machine. The wording is free to change.
#[test]
fn a_seed_keeps_its_answers() {
    let line = |(kind, sample): &(&Kind, Sample)| {
        let mut hash = Fnv::new();
        let questions = sample.iter().flat_map(|(problem, _)| &problem.questions);
        questions.for_each(|question| hash.bytes(marks(&question.answer).as_bytes()));
        format!("{} {:016x}", kind.id, hash.finish())
    };
    let recorded = include_str!("digests.txt");
    let missing: Vec<_> = SAMPLES.iter().map(line).filter(|line| !recorded.lines().any(|it| it == line)).collect();
    assert!(
        missing.is_empty(),
        "digests.txt lacks these lines. Add the line of a new kind. A released kind must keep its draws.\n{}",
        missing.join("\n")
    );
}
