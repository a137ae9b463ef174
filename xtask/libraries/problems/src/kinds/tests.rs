//! What must be true of every kind. Each kind also tests its answers in its own module.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;
use std::sync::LazyLock;

use sim::Seed;
use sim::choice::Fnv;

use super::KINDS;
use crate::edition::Edition;
use crate::html;
use crate::kind::{Drawn, Kind, Shortcut};
use crate::notation::Notation;
use crate::problem::{Answer, Problem};
use crate::rules::joined;

const SEEDS: usize = 300;

/// Half of the seeds, and three and a half standard deviations of a fair coin.
const ABOUT_HALF: usize = SEEDS / 2 + 30;

/// The problems of one kind in one edition. In the second edition, the cases take turns.
struct Sample {
    kind: &'static Kind,
    edition: Edition,
    drawn: Vec<Drawn>,
}

static SAMPLES: LazyLock<Vec<Sample>> = LazyLock::new(|| {
    let sample = |kind: &'static Kind, edition| {
        let drawn = (0..SEEDS).map(|seed| kind.draw(edition, seed % kind.cases, Seed::new(seed as u64))).collect();
        Sample { kind, edition, drawn }
    };
    let of_edition =
        |edition| KINDS.iter().filter(move |kind| kind.since() <= edition).map(move |kind| sample(kind, edition));
    [Edition::First, Edition::Second].into_iter().flat_map(of_edition).collect()
});

fn samples_of(edition: Edition) -> impl Iterator<Item = &'static Sample> {
    SAMPLES.iter().filter(move |sample| sample.edition == edition)
}

impl Sample {
    fn name(&self) -> String {
        format!("{} in edition {}", self.kind.id, self.edition)
    }

    fn problems(&self) -> impl Iterator<Item = &Problem> {
        self.drawn.iter().map(|drawn| &drawn.problem)
    }

    /// The name of each question, and its answer for each seed.
    fn questions(&self) -> impl Iterator<Item = (String, Vec<&Answer>)> {
        (0..self.drawn[0].problem.questions.len()).map(|index| {
            let answers = self.problems().map(|problem| &problem.questions[index].answer);
            (format!("question {} of {}", index + 1, self.name()), answers.collect())
        })
    }
}

/// Calls `test` with the name of each question in each case, and with its answers for the students of that case.
fn for_each_class(test: impl Fn(String, Vec<&Answer>)) {
    for sample in samples_of(Edition::Second) {
        for (question, answers) in sample.questions() {
            for case in 0..sample.kind.cases {
                test(
                    format!("{question}, case {case}"),
                    answers[case..].iter().copied().step_by(sample.kind.cases).collect(),
                );
            }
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

fn assert_no_answer_prevails(question: String, answers: Vec<&Answer>) {
    for guess in [marks, Answer::to_string] {
        let mut counts = BTreeMap::new();
        answers.iter().for_each(|answer| *counts.entry(guess(answer)).or_insert(0) += 1);
        assert!(counts.values().all(|count| count * SEEDS <= ABOUT_HALF * answers.len()), "{question}: {counts:?}");
    }
}

#[test]
fn no_constant_answer_is_right_for_more_than_about_half_of_the_seeds() {
    SAMPLES
        .iter()
        .flat_map(Sample::questions)
        .for_each(|(question, answers)| assert_no_answer_prevails(question, answers));
}

#[test]
fn a_shared_case_gives_no_answer_away() {
    for_each_class(assert_no_answer_prevails);
}

#[test]
fn in_the_first_edition_the_naive_rule_is_right_only_as_often_as_keeps_yes_and_no_balanced() {
    for sample in samples_of(Edition::First) {
        for (index, (question, answers)) in sample.questions().enumerate() {
            let allowed = if matches!(answers[0], Answer::YesNo(_)) { ABOUT_HALF } else { 0 };
            let naive = sample.drawn.iter().map(|drawn| &drawn.shortcuts[index].given);
            let right = naive.zip(answers).filter(|(naive, answer)| answer.to_string() == naive.to_string()).count();
            assert!(right <= allowed, "{question}: the naive rule is right for {right} of {SEEDS} seeds");
        }
    }
}

#[test]
fn in_the_second_edition_leaving_out_any_rule_gives_a_wrong_answer() {
    for sample in samples_of(Edition::Second) {
        for Drawn { problem, shortcuts, .. } in &sample.drawn {
            for Shortcut { rule, questions, given, right } in shortcuts {
                let printed = joined(questions.iter().map(|at| problem.questions[*at].answer.clone()));
                assert_eq!(joined([right.clone()]), printed, "{}: {questions:?}", sample.name());
                assert_ne!(joined([given.clone()]), printed, "{}: {rule}", sample.name());
            }
            let has_rules = |at| shortcuts.iter().any(|shortcut| shortcut.questions.contains(&at));
            assert!((0..problem.questions.len()).all(has_rules), "{}", sample.name());
        }
    }
}

#[test]
fn the_students_of_a_sheet_mark_the_same_number_of_boxes() {
    // "None of them" is a box too.
    let ticks = |problem: &Problem| problem.questions.iter().map(|it| it.answer.boxes().max(1)).sum::<usize>();
    for sample in samples_of(Edition::Second) {
        for (one, other) in sample.problems().zip(sample.problems().skip(sample.kind.cases)) {
            assert_eq!(ticks(one), ticks(other), "{}", sample.name());
        }
    }
    for_each_class(|question, answers| {
        let counts: BTreeSet<_> = answers.iter().map(|answer| answer.boxes().max(1)).collect();
        assert!(counts.last().unwrap() - counts.first().unwrap() <= 1, "{question}: {counts:?}");
    });
}

#[test]
fn the_seed_of_a_sheet_chooses_among_all_cases_and_the_first_edition_ignores_it() {
    for Sample { kind, edition, drawn } in SAMPLES.iter() {
        for (case, expected) in drawn.iter().enumerate().take(kind.cases) {
            let sheet = (100..150).map(Seed::new).find(|sheet| kind.case(*sheet) == case).expect(kind.id);
            let student = Seed::new(case as u64);
            assert_eq!(kind.problem_in(*edition, sheet, student).0, expected.problem);
            assert!(*edition != Edition::First || kind.problem(student) == expected.problem, "{}", kind.id);
        }
    }
}

#[test]
fn negative_numbers_empty_choices_and_known_commit_indices_occur() {
    for (id, index, start) in [
        ("ntp", 1, "−"),
        ("crdt_merge", 0, "-"),
        ("linearizability", 0, "none"),
        ("schedules", 1, "none"),
        ("raft_commit", 0, "0, 0"),
        ("raft_commit", 0, "3, 3"),
    ] {
        let sample = samples_of(Edition::Second).find(|sample| sample.kind.id == id).unwrap();
        let count = sample.problems().filter(|it| it.questions[index].answer.to_string().starts_with(start)).count();
        assert!((1..=ABOUT_HALF).contains(&count), "{id}: {count} answers begin with {start}");
    }
}

#[test]
fn on_paper_every_question_with_boxes_has_one_for_none() {
    for problem in SAMPLES.iter().map(|sample| &sample.drawn[0].problem) {
        let with_boxes = problem.questions.iter().filter(|it| matches!(it.answer, Answer::SomeOf(_))).count();
        assert_eq!(html::unsolved(problem).0.matches("□ none of them").count(), with_boxes);
    }
}

#[test]
fn all_problems_of_a_kind_have_questions_of_the_same_forms() {
    let forms = |problem: &Problem| problem.questions.iter().map(|it| discriminant(&it.answer)).collect::<Vec<_>>();
    for sample in SAMPLES.iter() {
        for Drawn { problem, shortcuts, .. } in &sample.drawn {
            assert_eq!(forms(problem), forms(&sample.drawn[0].problem), "{}", sample.name());
            assert!(shortcuts.iter().all(|it| discriminant(&it.given) == discriminant(&it.right)), "{}", sample.name());
        }
    }
}

#[test]
fn every_answer_has_its_working() {
    for sample in SAMPLES.iter() {
        let mut questions = sample.problems().flat_map(|problem| &problem.questions);
        assert!(questions.all(|question| !question.working.is_empty()), "{}", sample.name());
    }
}

#[test]
fn every_written_answer_has_a_notation_that_fits_it_and_gives_no_phrase_two_meanings() {
    for Drawn { problem, notations, .. } in SAMPLES.iter().flat_map(|sample| &sample.drawn[..10]) {
        for (question, notation) in problem.questions.iter().zip(notations) {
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
    for sample in SAMPLES.iter() {
        let distinct: BTreeSet<_> = sample.problems().map(|problem| html::unsolved(problem).into_string()).collect();
        assert!(distinct.len() >= SEEDS - 5, "{}: {} of {SEEDS} problems differ", sample.name(), distinct.len());
    }
}

/// A lecturer may print the answers weeks after the sheet, on another machine. The wording is free to change.
#[test]
fn a_seed_keeps_its_answers() {
    let line = |sample: &Sample| {
        let kind = sample.kind;
        let mut hash = Fnv::new();
        let questions = sample.problems().flat_map(|problem| &problem.questions);
        questions.for_each(|question| hash.bytes(marks(&question.answer).as_bytes()));
        if sample.edition == Edition::First {
            return format!("{} {:016x}", kind.id, hash.finish());
        }
        (0..SEEDS as u64).for_each(|sheet| hash.bytes(&[kind.case(Seed::new(sheet)) as u8]));
        format!("{} {:016x}", sample.name(), hash.finish())
    };
    let recorded = include_str!("digests.txt");
    let missing: Vec<_> = SAMPLES.iter().map(line).filter(|line| !recorded.lines().any(|it| it == line)).collect();
    assert!(
        missing.is_empty(),
        "digests.txt lacks these lines. Add the line of a new kind. A released kind must keep its draws.\n{}",
        missing.join("\n")
    );
}
