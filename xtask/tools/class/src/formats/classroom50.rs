//! `result.json` of Classroom 50, `classroom50/result/v1`, for one submission.
//!
//! Follows `schemas/result-v1.schema.json` of <https://github.com/foundation50/classroom50> and its wiki page "Advanced
//! Autograding". An autograder writes this file to the working directory, and the runner publishes it as a release of
//! the student's repository.
//!
//! This has two consequences. First, students see the whole file. It says whether each check earned its points, hidden
//! seeds included, because that is the grade. But it tells no story of a hidden seed. Second, points are whole numbers
//! there. If any check is worth a fraction, the whole assignment is written in hundredths of a point. That depends only
//! on the assignment, never on what a submission earned, so all scores of a class have the same unit.

use std::fmt;
use std::time::SystemTime;

use chrono::{DateTime, SecondsFormat, Utc};
use serde::Serialize;
use system::Failure;

use crate::formats::items::{MARK, scored};
use crate::model::{Graded, hundredths};
use crate::plain;

/// The maximum length of a story in the file, in bytes. The collector accepts files up to 10 MiB.
const OUTPUT_BYTES: usize = 4 * 1024;

/// What the runner knows about the submission and hands to an autograder in its environment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunnerEnvironment {
    /// The short name of the class.
    pub classroom: String,
    /// The assignment, by its slug.
    pub assignment: String,
    /// `individual`, `group` or `team`.
    pub assignment_type: String,
    /// The owner of the repository.
    pub owner: String,
    /// The tag that was graded, `submit/…`.
    pub submission: String,
    /// Where the commit can be seen.
    pub commit: String,
    /// Where the release will be.
    pub release: String,
    /// Where everything that changed can be seen.
    pub review: String,
}

/// What is missing from the environment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MissingVariables {
    variables: Vec<&'static str>,
}

impl fmt::Display for MissingVariables {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "--classroom50 needs environment variables that are not set: {}. ", self.variables.join(", "))?;
        write!(out, "Classroom 50's runner sets them for an autograder, so this is probably not running in one.\n\n")?;
        write!(out, "Run this from the assignment's autograder.py, or set the variables to try it by hand.")
    }
}

impl std::error::Error for MissingVariables {}

impl RunnerEnvironment {
    /// Reads it from the environment, which `variable` looks up.
    ///
    /// # Errors
    /// If variables of the runner are missing or empty. The error lists all of them.
    pub fn from_environment(variable: impl Fn(&str) -> Option<String>) -> Result<RunnerEnvironment, MissingVariables> {
        let filled = |name: &str| variable(name).filter(|value| !value.trim().is_empty());
        let mut variables = Vec::new();
        let mut must = |name: &'static str| {
            filled(name).unwrap_or_else(|| {
                variables.push(name);
                String::new()
            })
        };
        let commit = must("COMMIT_URL");
        let runner = RunnerEnvironment {
            classroom: must("CLASSROOM"),
            assignment: must("ASSIGNMENT"),
            // The runner writes these two again itself; older runners have no ASSIGNMENT_TYPE.
            assignment_type: filled("ASSIGNMENT_TYPE").unwrap_or_else(|| "individual".to_owned()),
            owner: filled("OWNER").or_else(|| filled("USERNAME")).unwrap_or_else(|| must("OWNER")),
            submission: must("SUBMISSION_TAG"),
            release: must("RELEASE_URL"),
            review: filled("REVIEW_URL").unwrap_or_else(|| commit.clone()),
            commit,
        };
        if variables.is_empty() { Ok(runner) } else { Err(MissingVariables { variables }) }
    }

    /// Reads it from the environment of this process.
    ///
    /// # Errors
    /// In the same cases as [`RunnerEnvironment::from_environment`].
    pub fn from_process_environment() -> Result<RunnerEnvironment, Failure> {
        RunnerEnvironment::from_environment(|name| std::env::var(name).ok())
            .map_err(|missing| Failure::new(missing.to_string()))
    }
}

#[derive(Serialize)]
#[serde(rename_all = "kebab-case")]
struct Outcome<'a> {
    schema: &'static str,
    classroom: &'a str,
    assignment: &'a str,
    #[serde(rename = "assignment_type")]
    assignment_type: &'a str,
    owner: &'a str,
    submission: &'a str,
    commit: &'a str,
    release: &'a str,
    review: &'a str,
    datetime: String,
    #[serde(rename = "graded_at")]
    graded_at: String,
    score: u64,
    max_score: u64,
    tests: Vec<Test>,
}

#[derive(Serialize)]
#[serde(rename_all = "kebab-case")]
struct Test {
    test_name: String,
    passed: bool,
    score: u64,
    max_score: u64,
    /// This and the output are our own extra fields: the format keeps fields that it doesn't know.
    #[serde(skip_serializing_if = "Option::is_none")]
    stage: Option<String>,
    #[serde(skip_serializing_if = "String::is_empty")]
    output: String,
}

/// The result of a submission that was handed in and graded at these times.
///
/// # Errors
/// If an override or a penalty leaves a fraction where the class has whole points. Rounding would change the mark.
pub fn write(
    graded: &Graded,
    runner: &RunnerEnvironment,
    handed_in: SystemTime,
    graded_at: SystemTime,
) -> Result<String, Failure> {
    let unit = unit(graded);
    if let Some(mark) = graded.marks.iter().find(|mark| !hundredths(mark.score).is_multiple_of(unit)) {
        return Err(Failure::new(format!(
            "Classroom 50 takes whole points, and {} has {} after its override or late penalty.\n\nWrite an override that \
             leaves whole points.",
            mark.exercise,
            plain::points(mark.score)
        )));
    }
    let view = graded.for_learner();
    let tests = scored(graded).into_iter().zip(scored(&view)).map(|(real, shown)| Test {
        test_name: match graded.up_to(&real.exercise.id) {
            // The file has no place for a remark about the whole.
            Some(stage) => plain::line(&format!("{} ({}): {}", real.exercise.id, stage.describe(), real.sentence)),
            None => real.title(),
        },
        stage: real.heading(),
        passed: real.holds,
        score: hundredths(real.score) / unit,
        // A score above its maximum, from extra credit, would make the runner refuse the file.
        max_score: hundredths(real.max_score.max(real.score)) / unit,
        output: plain::cut(if real.name == MARK { &real.story } else { &shown.story }, OUTPUT_BYTES),
    });
    let tests: Vec<Test> = tests.collect();
    let outcome = Outcome {
        schema: "classroom50/result/v1",
        classroom: &runner.classroom,
        assignment: &runner.assignment,
        assignment_type: &runner.assignment_type,
        owner: &runner.owner,
        submission: &runner.submission,
        commit: &runner.commit,
        release: &runner.release,
        review: &runner.review,
        datetime: utc(handed_in),
        graded_at: utc(graded_at),
        score: tests.iter().map(|test| test.score).sum(),
        max_score: hundredths(graded.max_score.max(graded.score)) / unit,
        tests,
    };
    let mut text = serde_json::to_string_pretty(&outcome).expect("a result has only string keys");
    text.push('\n');
    Ok(text)
}

/// How many hundredths of a point one unit of the file is.
fn unit(graded: &Graded) -> u64 {
    let mut worth = graded.marks.iter().flat_map(|mark| mark.checks.iter().map(|check| check.max_score));
    if worth.all(|points| hundredths(points).is_multiple_of(100)) { 100 } else { 1 }
}

/// A time as `2026-06-01T14:32:01Z`.
fn utc(time: SystemTime) -> String {
    DateTime::<Utc>::from(time).to_rfc3339_opts(SecondsFormat::Secs, true)
}

#[cfg(test)]
mod tests;
