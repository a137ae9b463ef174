//! The questions that an instructor has written. Those of a release stand for them too.

use std::path::Path;

use author::prove::released;
use course::lesson_plays::LessonPlays;
use course::version;
use serde::Deserialize;
use testkit::recorded;

use crate::checkout::Checkout;

const FOLDER: &str = "lessons/questions";

/// The released format. The course's own type would change together with the code under test.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Question {
    text: String,
    run: Option<String>,
    choice: Vec<Choice>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Choice {
    text: String,
    why: String,
    #[serde(default)]
    right: bool,
}

/// Fails unless `output` has this Markdown, apart from its punctuation and line breaks.
#[track_caller]
fn assert_shows(output: &str, markdown: &str) {
    let letters = |text: &str| String::from_iter(text.chars().filter(|letter| letter.is_alphanumeric()));
    assert!(letters(output).contains(&letters(markdown)), "`{markdown}` is missing:\n{output}");
}

/// Makes `text` the question of the exercise that `file` is named after, and tries each of its choices.
fn assert_is_asked_whole(checkout: &Checkout, file: &Path, text: &str) {
    let id = file.file_stem().expect("it is a file").to_string_lossy();
    checkout.write(&format!("{FOLDER}/{id}.toml"), text);
    let question: Question = toml::from_str(text).expect("it is well-formed");
    let example = question.run.map(|run| {
        let (exercise, name) = run.split_once('/').expect("it is `ID/NAME`");
        let plays = LessonPlays::load(&checkout.root, exercise).expect("our own plays are well-formed");
        plays.examples.into_iter().find(|it| it.name == name).unwrap_or_else(|| panic!("the example `{run}` is gone"))
    });
    let asked = checkout.run(&["question", &id]).exits(0).stdout;
    assert_shows(&asked, &question.text);
    for (number, choice) in (1..).zip(&question.choice) {
        assert_shows(&asked, &format!("{number}. {}", choice.text));
        let answered = checkout.run(&["question", &id, &number.to_string()]).exits(0);
        answered.says(&format!("{number} is {}", if choice.right { "right" } else { "wrong" }));
        assert_shows(&answered.stdout, &choice.why);
        example.iter().for_each(|example| assert_shows(&answered.stdout, &example.title));
    }
}

#[test]
#[ignore = "push tier: copies the course"]
fn an_instructors_question_keeps_its_choices_its_answer_and_its_example() {
    let checkout = Checkout::fresh();
    for folder in recorded::entries(&recorded::path("questions")) {
        for file in recorded::entries(&folder) {
            assert_is_asked_whole(&checkout, &file, &recorded::text(&file));
        }
    }
}

#[test]
#[ignore = "push tier: copies the course"]
fn the_questions_of_a_release_are_asked_as_if_they_were_an_instructors() {
    let checkout = Checkout::fresh();
    for folder in recorded::entries(&recorded::path("questions")) {
        let commit = folder.file_name().expect("it is named after a commit").to_string_lossy();
        let Ok(git) = released::find(testkit::root(), &commit) else { testkit::skip_for_lack_of_history() };
        let mut files = version::of_commit(git, &commit).expect("git can read it");
        files.retain(|path, _| path.starts_with(FOLDER));
        assert!(!files.is_empty(), "{commit} has no questions");
        files.iter().for_each(|(path, file)| assert_is_asked_whole(&checkout, Path::new(path), &file.text()));
    }
}
