//! The examples and puzzles of a lesson with nodes: `lessons/plays/ID.toml`.
//!
//! Both are plays with a sentence at each step. An example is read step by step. The steps of a puzzle are its
//! solution.

use std::collections::BTreeSet;
use std::path::Path;

use report::play::{Act, Answer, Move, Request};
use serde::{Deserialize, Serialize};
use system::settings::with_toml_line_ends;

use crate::lesson_picture::Picture;
use crate::lesson_view::View;
use scan::is_snake_case;

pub mod script;

use script::{Actor, Inset, Row, Value};

/// How long a run goes on after a step, in milliseconds.
const AFTER_MS: u64 = 1_000;

/// The examples and puzzles of one exercise.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct LessonPlays {
    /// How the nodes and messages look. Without it, all their fields are shown.
    pub picture: Option<Picture>,
    /// The examples. The lesson says where each stands.
    #[serde(default, rename(deserialize = "example"))]
    pub examples: Vec<Example>,
    /// The puzzles, the easiest first.
    #[serde(default, rename(deserialize = "puzzle"))]
    pub puzzles: Vec<Puzzle>,
}

/// A run that a reader steps through.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Example {
    /// Its name in the lesson's directive.
    pub name: String,
    /// A few words.
    pub title: String,
    /// The mutant that runs, if it is not the solution.
    pub mutant: Option<String>,
    /// The token of the generated schedule that it begins with, if any.
    pub start: Option<String>,
    /// The check whose promise the solution breaks, if `start` has a fault that the contract does not allow.
    #[serde(skip_serializing)]
    pub solution_breaks: Option<String>,
    /// What the reader is to find out. It stands above the picture.
    #[serde(skip_serializing)]
    pub question: Option<String>,
    /// The answer to that, which is folded.
    #[serde(skip_serializing)]
    pub answer: Option<String>,
    /// Who has a line in its [picture](super::timeline), from left to right.
    #[serde(default, skip_serializing)]
    pub actors: Vec<Actor>,
    /// The values that have a colour of their own.
    #[serde(default, skip_serializing)]
    pub values: Vec<Value>,
    /// Whether the picture leaves out the times of the steps, because the text speaks of other clocks.
    #[serde(default, skip_serializing)]
    pub hides_times: bool,
    /// How its nodes and messages differ from the lesson's picture, in insets and in the whole run.
    pub view: Option<View>,
    /// Its run as JSON text, if that is [recorded](super::recorded_runs).
    #[serde(skip_deserializing, skip_serializing_if = "Option::is_none")]
    pub run: Option<String>,
    /// The [recording](super::recordings) that stands in for its nodes.
    #[serde(skip_deserializing, skip_serializing_if = "Option::is_none")]
    pub recording: Option<Answer>,
    /// The steps, in the order of time.
    #[serde(rename(deserialize = "step"))]
    pub steps: Vec<Step>,
}

/// Nodes with a bug, and a promise to break by hand.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Puzzle {
    /// The name under which a browser remembers that it is solved.
    pub name: String,
    /// A few words.
    pub title: String,
    /// The mutant that runs.
    pub mutant: String,
    /// The token of the generated schedule that it begins with, if any.
    pub start: Option<String>,
    /// The moment at which it opens, in microseconds, if the nodes first have to settle. No step has a move before it.
    #[serde(default)]
    pub opens_at_us: u64,
    /// The bug, as the reader is told it.
    pub bug: String,
    /// The check whose promise is to be broken.
    pub breaks: String,
    /// The pattern by which a solved puzzle is told in plain words. Without it, the checker's sentence is shown.
    pub verdict: Option<Verdict>,
    /// What the reader has to make happen, as one imperative sentence.
    pub goal: Option<String>,
    /// A push, on request.
    pub hint: String,
    /// What the solution does under the moves of the way.
    pub right: String,
    /// The way, on request.
    #[serde(rename(deserialize = "step"))]
    pub steps: Vec<Step>,
}

/// What goes wrong in a puzzle. `verdict.js` in the crate `book` finds it in the reader's run, and makes a sentence of it.
/// Each variant knows the fields and messages of one exercise's solution.
#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// The server of `exactly_once` has made one deposit twice.
    RepeatedDeposit,
    /// A running node of `gossip_broadcast` lacks a value at the deadline.
    MissingValue,
    /// A read of `quorum_register` has missed a write, or the value of an earlier read.
    StaleRead,
    /// Several nodes of `leader_election` lead at the deadline.
    TwoLeaders,
    /// A node of `raft` has voted twice in one term.
    TwoVotes,
    /// A leader of `raft` lacks an entry that was applied.
    LostEntry,
    /// A get of `replicated_kv` has missed a write, or the value of an earlier get.
    StaleGet,
    /// A replica of `replicated_kv` has applied one append more than once.
    RepeatedAppend,
}

/// A moment of an example or a puzzle.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Step {
    /// The moment is after all events up to and at this time, in microseconds.
    pub at_us: u64,
    /// The moves that are made then.
    #[serde(default)]
    pub moves: Vec<Act>,
    /// A part of an event or a message since the step before. It ties the sentence to the run.
    pub shows: Option<String>,
    // Earlier releases kept a label in the diagram with this key. An instructor's plays may still have it.
    #[serde(default, rename = "stays", skip_serializing)]
    _stays: bool,
    /// The node whose state is shown, from zero.
    pub node: Option<u16>,
    /// The sentence.
    pub says: String,
    /// What an example's picture shows beside the sentence.
    #[serde(default, skip_serializing)]
    pub rows: Vec<Row>,
    /// What that picture shows below these rows.
    #[serde(skip_serializing)]
    pub inset: Option<Inset>,
}

/// The file of an exercise's examples and puzzles, from the root.
pub fn path(id: &str) -> String {
    format!("lessons/plays/{id}.toml")
}

/// The request that plays all these steps.
pub fn request(start: Option<&str>, steps: &[Step]) -> Request {
    let moves = steps.iter().flat_map(|step| step.moves.iter().map(|act| Move { at_us: step.at_us, act: act.clone() }));
    let until_ms = steps.last().map_or(0, |last| last.at_us / 1_000) + AFTER_MS;
    Request { token: start.map(str::to_owned), moves: moves.collect(), until_ms }
}

/// The example that `ID/NAME` names, with the id of its exercise.
pub fn example<'t>(root: &Path, target: &'t str) -> Result<(&'t str, Example), String> {
    let (id, name) = id_and_name(target)?;
    let example = LessonPlays::load(root, id)?.examples.into_iter().find(|example| example.name == name);
    Ok((id, example.ok_or_else(|| format!("{} has no example `{name}`", path(id)))?))
}

/// The puzzle that `ID/NAME` names, with the id of its exercise.
pub fn puzzle<'t>(root: &Path, target: &'t str) -> Result<(&'t str, Puzzle), String> {
    let (id, name) = id_and_name(target)?;
    let puzzle = LessonPlays::load(root, id)?.puzzles.into_iter().find(|puzzle| puzzle.name == name);
    Ok((id, puzzle.ok_or_else(|| format!("{} has no puzzle `{name}`", path(id)))?))
}

fn id_and_name(target: &str) -> Result<(&str, &str), String> {
    target.split_once('/').ok_or_else(|| format!("`{target}` is not of the form ID/NAME"))
}

impl LessonPlays {
    /// The examples and puzzles of an exercise; none if it has no file.
    ///
    /// # Errors
    /// What is wrong with the file, beginning with its name.
    pub fn load(root: &Path, id: &str) -> Result<LessonPlays, String> {
        let path = path(id);
        match intake::read(&root.join(&path), intake::PLAYS) {
            Ok(text) => LessonPlays::parse(&text).map_err(|why| format!("{path} can't be used: {why}")),
            Err(refused) if refused.is_missing() => Ok(LessonPlays::default()),
            Err(refused) => Err(format!("{path} {refused}")),
        }
    }

    fn parse(text: &str) -> Result<LessonPlays, String> {
        let plays: LessonPlays = toml::from_str(&with_toml_line_ends(text)).map_err(|error| error.to_string())?;
        let examples = plays.examples.iter().map(|it| (&it.name, &it.steps));
        let mut names = BTreeSet::new();
        for (name, steps) in examples.chain(plays.puzzles.iter().map(|it| (&it.name, &it.steps))) {
            if !is_snake_case(name) {
                return Err(format!("the name `{name}` is not in snake_case"));
            }
            if !names.insert(name) {
                return Err(format!("two plays are called `{name}`; rename one"));
            }
            if steps.is_empty() || !steps.is_sorted_by(|one, next| one.at_us < next.at_us) {
                return Err(format!("`{name}` needs steps, each with a later `at_us` than the one before"));
            }
        }
        Ok(plays)
    }

    /// The mutants that run in any of them.
    pub fn mutants(&self) -> BTreeSet<&str> {
        let of_examples = self.examples.iter().filter_map(|example| example.mutant.as_deref());
        of_examples.chain(self.puzzles.iter().map(|puzzle| puzzle.mutant.as_str())).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const EXAMPLE: &str = r#"
        [[example]]
        name = "a_crash"
        title = "A crash"
        step = [
          { at_us = 1_000, moves = [{ act = "crash", node = 1 }, { act = "heal" }], says = "Down." },
          { at_us = 5_000, shows = "leads", says = "Up." },
        ]
    "#;

    #[test]
    fn the_moves_of_a_step_are_made_at_its_time_and_the_run_goes_on_after_the_last() {
        let request = request(None, &LessonPlays::parse(EXAMPLE).unwrap().examples[0].steps);
        assert_eq!(request.moves, [Act::Crash { node: 1 }, Act::Heal].map(|act| Move { at_us: 1_000, act }));
        assert_eq!(request.until_ms, 1_005);
    }

    #[test]
    fn every_puzzle_of_the_course_has_one_sentence_as_its_goal() {
        let context = crate::Context::load().unwrap();
        for exercise in context.course.chapters.iter().flat_map(|chapter| &chapter.exercises) {
            for Puzzle { name, goal, .. } in LessonPlays::load(&context.root, &exercise.id).unwrap().puzzles {
                let is_a_sentence = goal.is_some_and(|goal| goal.ends_with('.') && !goal.contains(". "));
                assert!(is_a_sentence, "`{}/{name}` needs a goal of one sentence", exercise.id);
            }
        }
    }

    #[test]
    fn a_slip_in_the_file_is_named() {
        let told = |text: &str| LessonPlays::parse(text).unwrap_err();
        assert!(told(&EXAMPLE.replace("5_000", "1_000")).contains("a later `at_us`"));
        assert!(told(&EXAMPLE.replace("a_crash", "A crash")).contains("snake_case"));
        assert!(told(&EXAMPLE.replace("shows", "show")).contains("unknown field `show`"));
        assert!(told(&EXAMPLE.repeat(2)).contains("two plays are called `a_crash`"));
    }
}
