//! The question that ends an exercise: `lessons/questions/ID.toml`. It earns no points, and no answer is stored.

use std::ops::RangeInclusive;
use std::path::Path;

use serde::{Deserialize, Deserializer, de};
use system::settings;

use super::lesson_plays::{self, Example};
use super::markdown::{ControlCharacter, as_one_line, keeping_text};

/// Each choice has a digit as its key.
const CHOICES: RangeInclusive<usize> = 2..=9;

/// A question with one right choice. Its texts are [Markdown](super::markdown).
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Question {
    /// What is asked.
    #[serde(deserialize_with = "showable")]
    pub text: String,
    /// The choices, in the order of the file.
    #[serde(rename = "choice")]
    pub choices: Vec<AnswerOption>,
    /// The example whose run settles the question, as `ID/NAME`.
    run: Option<String>,
    /// That example, with the id of its exercise.
    #[serde(skip)]
    pub example: Option<(String, Example)>,
}

/// One choice of a [`Question`].
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AnswerOption {
    /// The choice as the learner reads it.
    #[serde(deserialize_with = "showable")]
    pub text: String,
    /// Why it is right, or wrong.
    #[serde(deserialize_with = "showable")]
    pub why: String,
    /// Whether this is the one right choice.
    #[serde(default, rename = "right")]
    pub is_right: bool,
}

/// Refuses a control character while the file is parsed, so that the error has its line. `"\beta"` begins with one.
fn showable<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let text = String::deserialize(deserializer)?;
    match ControlCharacter::first_in(&text) {
        Some(found) => Err(de::Error::custom(format!("{found}; remove it, or write `\\\\` if you meant a backslash"))),
        None => Ok(text),
    }
}

/// The file of an exercise's question, from the root.
pub fn path(id: &str) -> String {
    format!("lessons/questions/{id}.toml")
}

/// Whether an exercise has a question, even one that can't be used.
pub fn exists(root: &Path, id: &str) -> bool {
    root.join(path(id)).exists()
}

impl Question {
    /// The question of an exercise, if it has one. An error begins with the name of the file.
    pub fn load(root: &Path, id: &str) -> Result<Option<Question>, String> {
        let path = path(id);
        match settings::read::<Question>(&root.join(&path), super::LIMIT) {
            Ok(read) => read.value.completed(root).map(Some).map_err(|why| format!("{path} can't be used: {why}.")),
            Err(unusable) if unusable.is_missing() => Ok(None),
            Err(unusable) => Err(format!("{path} {unusable}")),
        }
    }

    fn completed(mut self, root: &Path) -> Result<Question, String> {
        if !CHOICES.contains(&self.choices.len()) {
            return Err(format!("a question needs {} to {} choices", CHOICES.start(), CHOICES.end()));
        }
        if self.choices.iter().filter(|choice| choice.is_right).count() != 1 {
            return Err("exactly one choice needs `right = true`".to_owned());
        }
        self.text = keeping_text(&self.text);
        for choice in &mut self.choices {
            choice.text = as_one_line(&choice.text);
            choice.why = as_one_line(&choice.why);
        }
        if let Some(run) = &self.run {
            let (id, example) = lesson_plays::example(root, run)?;
            self.example = Some((id.to_owned(), example));
        }
        Ok(self)
    }

    /// The index of the right choice.
    pub fn right(&self) -> usize {
        self.choices.iter().position(|choice| choice.is_right).expect("a question that was loaded has a right choice")
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use testkit::Scratch;

    use super::*;
    use crate::samples::QUESTION;
    use crate::{Course, LESSONS};

    #[test]
    fn a_mistake_in_a_question_is_reported_with_its_file() {
        let scratch = Scratch::new("question");
        assert!(Question::load(&scratch.0, "clock").unwrap().is_none());
        for (text, why) in [
            (QUESTION.replace(", right = true", ""), "exactly one choice"),
            (QUESTION.replace("nothing.'", "nothing.', right = true"), "exactly one choice"),
            (QUESTION.replace("  { text = 'It did.'", "#"), "2 to 9 choices"),
            (QUESTION.replace("right", "rigth"), "line 4"),
            (QUESTION.replace("'Did `a` cause b?'", r#""\u001b[1mWhy?""#), "line 1: the control character U+001B"),
            (QUESTION.replace("'It did.'", r#""\beta""#), "line 3: the control character U+0008"),
            (QUESTION.replace("Both", "\u{9b}1mBoth"), "line 4: the control character U+009B"),
            (format!("{QUESTION}run = 'clock/gone'"), "has no example `gone`"),
        ] {
            scratch.write(path("clock"), text);
            let error = Question::load(&scratch.0, "clock").unwrap_err();
            assert!(error.starts_with("lessons/questions/clock.toml can't be used") && error.contains(why), "{error}");
        }
    }

    #[test]
    fn each_of_our_required_exercises_has_a_question_that_also_stands_in_its_lesson() {
        let root = testkit::root();
        let ours = Course::without_choice(root).unwrap();
        for chapter in &ours.chapters {
            for exercise in chapter.required() {
                assert!(Question::load(root, &exercise.id).unwrap().is_some(), "{}", exercise.id);
                let page = fs::read_to_string(root.join(LESSONS).join(crate::page(chapter, Some(exercise)))).unwrap();
                assert!(page.contains(&format!("{{{{#question {}}}}}", exercise.id)), "{}", exercise.id);
            }
        }
    }
}
