//! The recorded runs of the examples that have nodes. The book draws its examples from these, so none waits for a compiler.

use std::collections::BTreeMap;
use std::path::Path;

use report::play::{Answer, Request};
use serde::{Deserialize, Serialize};

use crate::lesson_plays::{self, Example};

/// How long a recording goes on after the last step, in milliseconds. Messages in flight need their arrival to be drawn.
const AFTER_MS: u64 = 30;

/// What is played for an example.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub struct Played {
    /// The mutant that runs, if it is not the solution.
    pub mutant: Option<String>,
    /// All moves of the example.
    pub request: Request,
}

impl Played {
    /// That of this example.
    pub fn of(example: &Example) -> Played {
        let until_ms = example.steps.last().map_or(0, |last| last.at_us / 1_000) + AFTER_MS;
        let request = Request { until_ms, ..lesson_plays::request(example.start.as_deref(), &example.steps) };
        Played { mutant: example.mutant.clone(), request }
    }
}

/// The recordings of one lesson, by the name of their example.
#[derive(Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub struct Recordings(BTreeMap<String, (Played, Answer)>);

/// The file of a lesson's recordings, from the root.
pub fn path(id: &str) -> String {
    format!("lessons/plays/recorded/{id}.json")
}

impl Recordings {
    /// Plays each of these examples with `play`.
    pub fn make(examples: &[Example], mut play: impl FnMut(&Played) -> Answer) -> Recordings {
        let record = |example: &Example| {
            let played = Played::of(example);
            let answer = play(&played);
            (example.name.clone(), (played, answer))
        };
        Recordings(examples.iter().map(record).collect())
    }

    /// The recordings of a lesson; none if it has no such file.
    ///
    /// # Errors
    /// What is wrong with the file, beginning with its name.
    pub fn load(root: &Path, id: &str) -> Result<Recordings, String> {
        let path = path(id);
        match intake::read(&root.join(&path), intake::PLAYS) {
            Ok(text) => serde_json::from_str(&text).map_err(|error| format!("{path} can't be used: {error}")),
            Err(refused) if refused.is_missing() => Ok(Recordings::default()),
            Err(refused) => Err(format!("{path} {refused}")),
        }
    }

    /// The run of an example, unless its moves or its code have changed since it was recorded.
    pub fn answer_to(&self, example: &Example) -> Option<&Answer> {
        let (played, answer) = self.0.get(&example.name)?;
        (*played == Played::of(example)).then_some(answer)
    }

    /// The text of their file, with a line for each example.
    pub fn to_text(&self) -> String {
        let line = |(name, recording)| {
            format!("\"{name}\": {}", serde_json::to_string(recording).expect("a recording has only string keys"))
        };
        format!("{{\n{}\n}}\n", self.0.iter().map(line).collect::<Vec<_>>().join(",\n"))
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;
    use crate::lesson_plays::LessonPlays;
    use crate::lessons;

    const PLAYS: &str =
        r#"example = [{ name = "a_run", title = "", step = [{ at_us = 5_000, says = "It begins." }] }]"#;

    #[test]
    fn a_recording_is_shown_until_the_run_of_its_example_changes() {
        let scratch = Scratch::new("recordings");
        let example = |plays: &str| {
            scratch.write(lesson_plays::path("vote"), plays);
            LessonPlays::load(&scratch.0, "vote").unwrap().examples.remove(0)
        };
        assert_eq!(Recordings::load(&scratch.0, "vote"), Ok(Recordings::default()));
        let answer = Answer { token: "played".into(), ..Answer::default() };
        scratch.write(path("vote"), Recordings::make(&[example(PLAYS)], |_| answer.clone()).to_text());
        let recordings = Recordings::load(&scratch.0, "vote").unwrap();
        assert_eq!(recordings.answer_to(&example(&PLAYS.replace("begins", "starts"))), Some(&answer));
        for change in
            [("5_000", "9_000"), ("title", "mutant = 'lazy', title"), ("says", "moves = [{ act = 'heal' }], says")]
        {
            assert_eq!(recordings.answer_to(&example(&PLAYS.replace(change.0, change.1))), None, "{change:?}");
        }
        scratch.write(path("vote"), "{");
        assert!(
            Recordings::load(&scratch.0, "vote").unwrap_err().starts_with("lessons/plays/recorded/vote.json can't")
        );
    }

    #[test]
    fn every_example_of_the_course_has_a_recording() {
        let context = crate::Context::load().unwrap();
        for lesson in lessons::with_nodes(&context).unwrap() {
            for Example { name, recording, .. } in lesson.plays.examples {
                assert!(recording.is_some(), "record `{}/{name}`, as lessons/README.md says", lesson.id);
            }
        }
    }
}
