//! The command line with which the watcher starts a grading program.
//!
//! The term *watcher* is defined in `harness/src/lib.rs`.

use std::str::FromStr;

use exercise::examine::{FoundRuns, KeptPlays};
use exercise::{BoundPromise, CheckTask};
use explore::{Options, Token};
use runtime::memory;
use tell::stories::Stories;

/// The parsed command line from the watcher.
#[derive(Default)]
pub(super) struct Request {
    pub exercises: Vec<String>,
    pub checks: Vec<String>,
    pub options: Options,
    pub replay: Option<Token>,
    pub stories: Option<Stories>,
    /// How many columns a terminal has for drawings.
    pub width: Option<usize>,
    /// Correct solutions of the exercise. They must not fail in a schedule in which other code fails.
    pub witnesses: Vec<String>,
    /// The name under which the figure of the exercise is requested, as if it were a check.
    pub figure: Option<String>,
    /// For a check, the specimen of its stage. It must not fail in the short run of other code either.
    pub stage_witnesses: Vec<(String, String)>,
    /// Whether a story, a play and a printed test are those of the short run, if there is one.
    pub wants_short_runs: bool,
    /// Whether a replayed run is drawn even if it passes.
    pub draws: bool,
    /// The learner's types, if the run that is replayed is also wanted as the source of a test.
    pub as_test: Option<String>,
    /// Moves to play, in addition to the checks.
    pub play: Option<report::play::Request>,
    /// How many plays of random moves to make, in addition to the checks.
    pub random_plays: u64,
    /// A run that earns no points, in place of the checks.
    pub ungraded: Option<report::ungraded::Request>,
    /// Whether to report what each scenario finds by itself, instead of a verdict.
    pub probes: bool,
    /// Whether to check each story for flaws, such as a fault that is listed but not drawn.
    pub audits: bool,
    /// Whether to report what each search has left out.
    pub reports_coverage: bool,
    /// Whether to report a failure once before its story is drawn.
    pub reports_verdict_first: bool,
    /// The token of a failure whose run is to be compared with that of `origin`, instead of a check.
    pub compare: Option<Token>,
    /// The name of the correct solution from which the code under test, a mutant, was made by adding a bug.
    pub origin: String,
    /// How many lines of that failure's diagram were shown.
    pub diagram_lines: usize,
    /// Whether the code under test implements `Hash` by hand.
    pub has_hand_written_hash: bool,
    /// The plays that the learner has saved as regression tests.
    pub kept: KeptPlays,
    /// The runs in which earlier commands have seen the learner's code fail.
    pub found: FoundRuns,
}

impl Request {
    /// Only `cargo xtask` writes these arguments, so a mistake here is a bug of ours.
    pub fn from_args(mut args: impl Iterator<Item = String>) -> Self {
        let mut request = Request::default();
        while let Some(flag) = args.next() {
            match flag.as_str() {
                "--deep" => request.options.deep = true,
                "--probe" => request.probes = true,
                "--audit" => request.audits = true,
                "--coverage" => request.reports_coverage = true,
                "--short" => request.wants_short_runs = true,
                "--verdict-first" => request.reports_verdict_first = true,
                "--narrate" => sim::narration::enable(),
                "--trail" => sim::trail::enable(),
                "--only-steps" => request.stories_mut().has_only_steps = true,
                report::coverage::HAND_WRITTEN_HASH => request.has_hand_written_hash = true,
                "--draw" => request.draws = true,
                "--drawn" => request.options.drawn = true,
                _ => request.set_flag(&flag, args.next().unwrap_or_else(|| panic!("{flag} has a value"))),
            }
        }
        request
    }

    fn set_flag(&mut self, flag: &str, value: String) {
        match flag {
            "--exercise" => self.exercises.push(value),
            "--check" => self.checks.push(value),
            "--seed" => self.options.seed = value.parse().expect("--seed is a number"),
            "--memory-mib" => memory::limit_mib(value.parse().expect("--memory-mib is a number")),
            "--stories" => self.stories = Some(Stories::new(value)),
            "--source" => self.stories_mut().source = value,
            "--stage" => {
                let (check, stage) = value.split_once('=').expect("--stage is CHECK=STAGE");
                self.stories_mut().stages.insert(check.to_owned(), stage.to_owned());
            }
            "--width" => self.width = Some(value.parse().expect("--width is a number")),
            "--figure-as" => self.figure = Some(value),
            "--as-test" => self.as_test = Some(value),
            "--witness" => self.witnesses.push(value),
            "--stage-witness" => {
                let (check, name) = value.split_once('=').expect("--stage-witness is CHECK=NAME");
                self.stage_witnesses.push((check.to_owned(), name.to_owned()));
            }
            "--play" => self.play = Some(report::play::Request::from_json(&value)),
            "--ungraded" => self.ungraded = Some(report::ungraded::Request::from_json(&value)),
            "--random-plays" => self.random_plays = value.parse().expect("--random-plays is a number"),
            "--compare" => self.compare = Some(Token::from_str(&value).expect("a grading program made the token")),
            "--origin" => self.origin = value,
            "--diagram-lines" => self.diagram_lines = value.parse().expect("--diagram-lines is a number"),
            "--kept" => self.kept = KeptPlays::read(value),
            "--found" => {
                let (source, path) = value.split_once('=').expect("--found is FINGERPRINT=FILE");
                self.found = FoundRuns::read(path, source);
            }
            "--replay" => self.replay = Some(Token::from_str(&value).expect("xtask looked at the token")),
            _ => panic!("{flag} is not a flag of the grader"),
        }
    }

    fn stories_mut(&mut self) -> &mut Stories {
        self.stories.as_mut().expect("a flag about stories comes after --stories")
    }

    pub fn wants(&self, name: &str) -> bool {
        self.replay.as_ref().map_or(is_among(&self.exercises, name), |token| token.exercise == name)
    }

    pub fn wants_check(&self, check: &BoundPromise) -> bool {
        self.replay.as_ref().map_or(is_among(&self.checks, check.name), |token| token.check == check.name)
    }

    pub fn is_witness(&self, name: &str) -> bool {
        self.witnesses.iter().any(|witness| witness == name)
    }

    pub fn is_stage_witness(&self, check: &str, name: &str) -> bool {
        self.stage_witnesses.iter().any(|(of, witness)| of == check && witness == name)
    }

    pub fn task(&self) -> CheckTask {
        self.replay.clone().map_or(CheckTask::Examine(self.options), CheckTask::Replay)
    }
}

/// An empty list asks for all names.
pub(super) fn is_among(asked: &[String], name: &str) -> bool {
    asked.is_empty() || asked.iter().any(|asked| asked == name)
}
