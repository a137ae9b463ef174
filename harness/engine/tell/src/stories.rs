//! Saves the story of a failing check as files: a page for a browser, and the run in the formats of other tools.
//!
//! This happens only if a folder was named, so tests and proofs write no files. A file is written next to its
//! destination and then moved there. So a page that is open in a browser is the old one or the new one, never half of
//! one. The [stamp](render::page::stamp) is written first and the page last, so a page never looks current beside the
//! files of another run, even if the program is killed. If the folder can't be written, only the files are missing.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use render::export;
use render::page::stamp::Stamp;
use render::page::{self, Report, Story};
use report::trail;

/// The extensions of a story's files, and their descriptions.
const EXPORTS: [(&str, &str); 3] =
    [("jsonl", "JSON lines"), ("shiviz.log", "for ShiViz"), ("trace.json", "for Perfetto and chrome://tracing")];

/// The page of a run with more events lacks the states of its nodes. Recording them could use up the check's memory.
pub const MAX_EVENTS: usize = 100_000;

/// The command that replays the token of an exercise.
pub(crate) const REPLAY_COMMAND: &str = "cargo xtask replay";

/// A folder for stories.
#[derive(Clone, Debug)]
pub struct Stories {
    folder: PathBuf,
    /// The command that replays the token after it.
    pub replay_command: String,
    /// The command that shows the lesson, if it is not that of the exercise.
    lesson_command: Option<String>,
    /// The name of the stage that each check belongs to, if the exercise has stages.
    pub stages: BTreeMap<String, String>,
    /// The fingerprint of the code under test; empty if it is not known.
    pub source: String,
    /// Whether only the steps of a story are written, beside the path that its page would have. The debugger often needs
    /// no more, and the other files of a long run take most of the time of its replay.
    pub has_only_steps: bool,
}

impl Stories {
    /// Saves stories in this folder, which is created when it is needed.
    pub fn new(folder: impl Into<PathBuf>) -> Self {
        Stories {
            folder: folder.into(),
            replay_command: REPLAY_COMMAND.to_owned(),
            lesson_command: None,
            stages: BTreeMap::new(),
            source: String::new(),
            has_only_steps: false,
        }
    }

    /// Lets the stories name other commands: one that replays the token after it, and one that shows a lesson.
    #[must_use]
    pub fn with_commands(self, replay_command: String, lesson_command: String) -> Self {
        Stories { replay_command, lesson_command: Some(lesson_command), ..self }
    }

    /// The command that shows the lesson of a check: that of its stage, or else the `whole` lesson of the exercise.
    pub(crate) fn lesson_command(&self, exercise: &str, check: &str, whole: &str) -> String {
        match (&self.lesson_command, self.stages.get(check)) {
            (Some(command), _) => command.clone(),
            (None, Some(stage)) => format!("cargo xtask lesson {exercise}/{stage}"),
            (None, None) => format!("cargo xtask lesson {whole}"),
        }
    }

    /// Writes the files of a check's story, and returns the path of the page. If the report is of a short run, the
    /// exports of the whole run stay beside it.
    ///
    /// # Errors
    ///
    /// A sentence that says what could not be written and why.
    pub(crate) fn keep(&self, check: &str, story: &Story, report: &Report) -> Result<PathBuf, String> {
        let folder = self.folder.join(story.exercise);
        let path = |ending: &str| folder.join(format!("{check}.{ending}"));
        let is_exported = !story.trace.events.is_empty() && export::is_small_enough(story.trace);
        if !is_exported {
            // The files of an earlier failure would be taken for this one's.
            EXPORTS.iter().for_each(|(ending, _)| drop(fs::remove_file(path(ending))));
        }
        let files = self.files(check, story, report, is_exported);
        let written = fs::create_dir_all(&folder)
            .and_then(|()| files.iter().try_for_each(|(ending, text)| write(&path(ending), text)));
        written.map(|()| path("html")).map_err(|error| {
            // Some of them would be of this run, and some of an earlier one.
            files.iter().for_each(|(ending, _)| drop(fs::remove_file(path(ending))));
            format!("The page of this story could not be kept: {} can't be written ({error}).", folder.display())
        })
    }

    /// The extensions and the texts of a story's files, in the order in which they are written.
    fn files(&self, check: &str, story: &Story, report: &Report, is_exported: bool) -> Vec<(&'static str, String)> {
        let steps = (trail::ENDING, page::recording(story, report).to_json());
        if self.has_only_steps {
            return vec![steps];
        }
        let stamp = Stamp { written_ms: now_ms(), source: &self.source };
        let mut files = vec![(trail::STAMP_ENDING, stamp.script()), steps];
        if is_exported && report.steps.is_none() {
            files.push(("jsonl", export::json_lines(story.trace)));
            files.push(("shiviz.log", export::shiviz(story.trace)));
            files.push(("trace.json", export::chrome_trace(story.trace)));
        }
        let exports: Vec<(&str, String)> =
            EXPORTS.iter().filter(|_| is_exported).map(|(ending, what)| (*what, format!("{check}.{ending}"))).collect();
        files.push(("html", stamp.put_on(&page::page(&Story { exports: &exports, ..*story }, report))));
        files
    }
}

#[expect(clippy::disallowed_methods, reason = "a page says when it was written, and no verdict depends on that")]
fn now_ms() -> u128 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis()
}

/// Writes a file completely or not at all.
///
/// This does without `tempfile`, which needs `rustix`. The command, `run` and the judge each give that crate other
/// features, so cargo would compile the harness again for each of them.
fn write(path: &Path, text: &str) -> io::Result<()> {
    let name = path.file_name().map(|name| name.to_string_lossy()).unwrap_or_default();
    let beside = path.with_file_name(format!(".{name}.{}.new", std::process::id()));
    let written = fs::write(&beside, text).and_then(|()| fs::rename(&beside, path));
    if written.is_err() {
        let _ = fs::remove_file(&beside);
    }
    written
}

#[cfg(test)]
mod tests {
    use sim::{Lane, Tone, Trace};
    use testkit::Scratch;

    use super::*;

    fn story_of(trace: &Trace) -> Story<'_> {
        Story {
            exercise: "flaky_rpc",
            promise: "A lost request is retried",
            verdict: "broken",
            happened: "the call failed",
            expected: "",
            actual: "",
            schedule: &[],
            entries_before: 0,
            replay: "cargo xtask replay x",
            lesson: "cargo xtask lesson ch01#flaky_rpc",
            intervals: None,
            exports: &[],
            trace,
            focus: None,
            because: &[],
        }
    }

    #[test]
    fn a_story_is_a_page_and_the_run_in_three_formats() {
        let scratch = Scratch::new("kept");
        let mut trace = Trace::new(["client"]);
        trace.note(0, Lane(0), Tone::Bad, "gives up");
        let page = Stories::new(&scratch.0)
            .keep("a_check", &story_of(&trace), &Report::default())
            .expect("the folder can be written");
        assert_eq!(page, scratch.0.join("flaky_rpc/a_check.html"));
        let expected = ["a_check.html", "a_check.jsonl", "a_check.shiviz.log", "a_check.trace.json"];
        let mut names = scratch.names("flaky_rpc");
        assert_eq!(Vec::from_iter(names.drain(3..5)), ["a_check.stamp.js", "a_check.steps.json"]);
        assert_eq!(names, expected);
        let html = fs::read_to_string(page).expect("it was written");
        for name in &expected[1..] {
            assert!(html.contains(&format!("href=\"{name}\"")), "{name}");
        }
    }

    #[test]
    fn a_page_names_the_lesson_of_the_stage_that_has_its_check() {
        let stories = Stories { stages: [("one_leader".to_owned(), "elect".to_owned())].into(), ..Stories::new("") };
        assert_eq!(stories.lesson_command("raft", "one_leader", "ch07#raft"), "cargo xtask lesson raft/elect");
        assert_eq!(stories.lesson_command("raft", "another", "ch07#raft"), "cargo xtask lesson ch07#raft");
    }

    #[test]
    fn a_short_run_replaces_only_the_page() {
        let scratch = Scratch::new("short");
        let stories = Stories::new(&scratch.0);
        for (note, steps) in [("of the whole run", None), ("of the short run", Some(report::Text::plain("step 1")))] {
            let mut trace = Trace::new(["client"]);
            trace.note(0, Lane(0), Tone::Bad, note);
            let mut report = Report::default();
            report.steps = steps;
            stories.keep("a_check", &story_of(&trace), &report).expect("the folder can be written");
        }
        let read = |ending| fs::read_to_string(scratch.0.join(format!("flaky_rpc/a_check.{ending}"))).unwrap();
        assert!(read("html").contains("step 1") && read("jsonl").contains("of the whole run"));
    }

    #[test]
    fn the_debugger_can_ask_for_the_steps_alone() {
        let scratch = Scratch::new("only-steps");
        let mut trace = Trace::new(["client"]);
        trace.note(0, Lane(0), Tone::Bad, "gives up");
        let stories = Stories { has_only_steps: true, ..Stories::new(&scratch.0) };
        stories.keep("a_check", &story_of(&trace), &Report::default()).expect("the folder can be written");
        assert_eq!(scratch.names("flaky_rpc"), ["a_check.steps.json"]);
    }

    #[test]
    fn a_huge_run_is_not_exported() {
        let scratch = Scratch::new("huge");
        let mut trace = Trace::new(["client"]);
        for more in [1, MAX_EVENTS] {
            (0..more).for_each(|_| _ = trace.note(0, Lane(0), Tone::Plain, "ticks"));
            Stories::new(&scratch.0)
                .keep("a_check", &story_of(&trace), &Report::default())
                .expect("the folder can be written");
        }
        assert_eq!(scratch.names("flaky_rpc"), ["a_check.html", "a_check.stamp.js", "a_check.steps.json"]);
    }

    #[test]
    fn where_there_was_no_run_nothing_is_exported() {
        let scratch = Scratch::new("no-run");
        Stories::new(&scratch.0)
            .keep("a_law", &story_of(&Trace::default()), &Report::default())
            .expect("the folder can be written");
        assert_eq!(scratch.names("flaky_rpc"), ["a_law.html", "a_law.stamp.js", "a_law.steps.json"]);
    }

    #[test]
    fn a_story_that_cannot_be_written_in_full_leaves_no_page_beside_the_steps_of_another_run() {
        let scratch = Scratch::new("half-written");
        scratch.write("flaky_rpc/a_check.html", "of an earlier run");
        scratch.write("flaky_rpc/a_check.steps.json/in the way", "");
        assert!(Stories::new(&scratch.0).keep("a_check", &story_of(&Trace::default()), &Report::default()).is_err());
        assert_eq!(scratch.names("flaky_rpc"), ["a_check.steps.json"]);
    }

    #[test]
    fn a_folder_that_cannot_be_made_is_told_in_a_sentence() {
        let scratch = Scratch::new("refused");
        fs::write(scratch.0.join("taken"), "").expect("the temporary folder can be written");
        let refused =
            Stories::new(scratch.0.join("taken")).keep("a_check", &story_of(&Trace::default()), &Report::default());
        let message = refused.expect_err("a file is no folder");
        assert!(message.starts_with("The page of this story could not be kept: "), "{message}");
        assert_eq!(scratch.names(""), ["taken"]);
    }
}
