//! Runs that a learner steers: the program that plays them.
//!
//! [`course::playable::parse_target`] says what is meant, [`Program::build`] compiles it, [`Program::play`]
//! plays a list of moves, and [`course::kept_plays::keep`] makes a test of it.
//!
//! The learner's code runs in a process of its own for each request, supervised as in a check, so nothing that it does
//! can stop the caller.

use std::path::{Path, PathBuf};
use std::sync::Mutex;

use build::programs::Programs;
use build::project::{self, Purpose};
use course::project::Project;
use course::source::Source;
use course::{Budget, Context};
use report::play::{Answer, PLAY, Request};
use system::Failure;
use system::meter::Meter;

use crate::{Job, grade};

/// The code of one exercise or project as it was when it was built, ready to be played. Several threads may play at once.
#[derive(Debug)]
pub struct Program {
    exercise: String,
    path: PathBuf,
    budget: Budget,
    /// Keeps the program's file for as long as this value lives.
    _files: Mutex<Programs>,
}

impl Program {
    /// Compiles the text that is on disk now. If it does not compile, returns rustc's messages, without colours if the
    /// context has none.
    ///
    /// # Errors
    /// If there is no such exercise, or the course itself does not compile.
    pub fn build(
        context: &Context,
        source: &Source,
        exercise: &str,
        meter: &Meter,
    ) -> Result<Result<Program, String>, Failure> {
        let programs = Programs::new(context);
        let built = match Project::find(context, exercise) {
            Some(project) => project::build(context, &project, Purpose::Play, &programs, meter)?,
            None => grade::program(context, source, exercise, &programs, meter)?,
        };
        let exercise = exercise.to_owned();
        let budget = context.course.budget;
        Ok(built.map(|path| Program { exercise, path, budget, _files: Mutex::new(programs) }))
    }

    /// Plays a request, and waits for it. A `todo!()` or a panic is an answer, with the run up to there.
    ///
    /// # Errors
    /// A message for the player, if there is no run to show: the request is refused, or the code hangs, floods its
    /// output, or ends its process. This does not affect the next request.
    pub fn play(&self, request: &Request) -> Result<Answer, Failure> {
        with(&self.path, &self.exercise, self.budget, request)
    }

    /// As [`play`](Program::play). A failure without moves becomes the play of its short run, if moves can express that.
    ///
    /// # Errors
    /// As [`play`](Program::play).
    pub fn play_short_run(&self, request: &Request) -> Result<Answer, Failure> {
        with_options(&self.path, &self.exercise, self.budget, request, &["--short"]).or_else(|_| self.play(request))
    }
}

/// Plays a request with the exercise or guest that a grading program knows by this name.
///
/// # Errors
/// As [`Program::play`].
pub fn with(program: &Path, name: &str, budget: Budget, request: &Request) -> Result<Answer, Failure> {
    with_options(program, name, budget, request, &[])
}

fn with_options(
    program: &Path,
    name: &str,
    budget: Budget,
    request: &Request,
    more: &[&str],
) -> Result<Answer, Failure> {
    // Check here too, because a command line can't hold any number of moves.
    report::play::validate_moves(&request.moves).map_err(Failure::new)?;
    let job = Job {
        program: program.to_owned(),
        exercise: name.to_owned(),
        checks: vec![PLAY.to_owned()],
        unlisted: false,
        options: ["--play", &request.to_json()].iter().chain(more).map(|option| (*option).to_owned()).collect(),
        budget,
        time: None,
        apart: false,
    };
    let mut outcome = crate::run(&job, &|_, _, _| {});
    if let Some(why) = &outcome.misbuilt {
        return Err(grade::misbuilt(why));
    }
    outcome.played.unwrap_or_else(|| Err(outcome.checks.remove(0).message)).map_err(Failure::new)
}
