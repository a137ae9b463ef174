//! The closing questions can't be answered from the form of their choices: from wording, length or position.

use std::fs;

use serde::Deserialize;

/// How much better than blind guessing a cue may do, as a share of all questions.
const MAX_ADVANTAGE: f64 = 0.1;

const REASONS: &[&str] = &["because", "since"];
const ABSOLUTES: &[&str] = &["always", "never", "only", "all", "every", "nothing"];
const HEDGES: &[&str] = &["may", "can", "depending", "depend"];

#[derive(Deserialize)]
struct Question {
    choice: Vec<Choice>,
}

#[derive(Deserialize)]
struct Choice {
    text: String,
    #[serde(default)]
    right: bool,
}

fn questions() -> Vec<Question> {
    let files = fs::read_dir(testkit::root().join("lessons/questions")).expect("the course has questions");
    let texts = files.map(|file| fs::read_to_string(file.expect("it is listed").path()).expect("it can be read"));
    texts.map(|text| toml::from_str(&text).expect("it is a question")).collect()
}

/// The share of right answers of somebody who guesses among the choices that `rank` puts highest. It gets a choice's
/// position and text.
fn score(questions: &[Question], rank: impl Fn(usize, &str) -> i64) -> f64 {
    let chance = |question: &Question| {
        let ranked = question.choice.iter().enumerate().map(|(at, choice)| (rank(at, &choice.text), choice.right));
        let best = ranked.clone().map(|(rank, _)| rank).max();
        let guesses: Vec<bool> = ranked.filter(|(rank, _)| Some(*rank) == best).map(|(_, right)| right).collect();
        if guesses.contains(&true) { 1.0 / guesses.len() as f64 } else { 0.0 }
    };
    questions.iter().map(chance).sum::<f64>() / questions.len() as f64
}

/// Whether it pays to prefer the choices that `rank` puts highest, or those that it puts lowest.
fn is_a_cue(questions: &[Question], rank: impl Fn(usize, &str) -> i64) -> bool {
    let best = score(questions, &rank).max(score(questions, |at, text| -rank(at, text)));
    best > score(questions, |_, _| 0) + MAX_ADVANTAGE
}

fn has_one_of(words: &[&str], text: &str) -> bool {
    text.to_lowercase().split(|letter: char| !letter.is_alphabetic()).any(|word| words.contains(&word))
}

#[test]
fn wording_does_not_give_the_right_choice_away() {
    let questions = questions();
    assert!(questions.len() >= 20, "{}", questions.len());
    for words in [REASONS, ABSOLUTES, HEDGES] {
        assert!(!is_a_cue(&questions, |_, text| has_one_of(words, text).into()), "{words:?}");
    }
}

#[test]
fn neither_length_nor_position_gives_the_right_choice_away() {
    let questions = questions();
    assert!(!is_a_cue(&questions, |_, text| text.len() as i64), "length");
    for position in 0..4 {
        assert!(!is_a_cue(&questions, |at, _| (at == position).into()), "choice {}", position + 1);
    }
}

#[test]
fn a_reason_is_a_cue_unless_right_and_wrong_choices_have_one_alike() {
    for (right, wrong, expected) in [
        ("Yes.", "No, because it is late.", true),
        ("Yes, since it is early.", "No.", true),
        ("Yes, since it is early.", "No, because it is late.", false),
    ] {
        let choice = vec![Choice { text: right.into(), right: true }, Choice { text: wrong.into(), right: false }];
        assert_eq!(is_a_cue(&[Question { choice }], |_, text| has_one_of(REASONS, text).into()), expected, "{right}");
    }
}
