//! Replays a failure as it is, and then with as many probes as its code allows.

use std::path::{Path, PathBuf};
use std::{fs, thread};

use build::programs::Programs;
use course::Context;
use report::Reason;
use report::trail::{self, Recording};
use report::{CheckResult, CheckStatus};
use supervise::{Job, Outcome};
use system::Failure;
use system::meter::Meter;

use crate::copy::{Level, ProbedCopy};
use crate::probes::Map;
use crate::subject::Subject;

/// After this many builds that fail, single probes are not dropped any more, but whole levels.
const MAX_REPAIRS: usize = 4;

/// A failure that was replayed.
pub struct Replayed {
    /// Its page, if one was wanted.
    pub page: PathBuf,
    /// Its steps.
    pub recording: Recording,
    result: CheckResult,
}

/// What a replay with probes has found.
pub struct Probed {
    /// The probes and their hits; `None` if no replay with probes has worked.
    pub found: Option<(Map, Recording)>,
    /// A sentence that says why something is missing.
    pub note: Option<&'static str>,
}

/// A copy that was compiled.
struct Built {
    map: Map,
    /// Its grading program, or rustc's messages.
    program: Result<PathBuf, String>,
}

/// What is the same in all replays of one command.
pub struct Replayer<'a> {
    /// The course.
    pub context: &'a Context,
    /// The failure.
    pub subject: &'a Subject,
    /// Whether the whole run is wanted, even if there is a short one.
    pub is_whole: bool,
    /// Shows the progress.
    pub meter: &'a Meter,
}

impl Replayer<'_> {
    /// Replays the learner's own code, and then its copy. Their files go into `folder`.
    ///
    /// # Errors
    /// If the code does not compile, the run has no page, or the copy can't be written.
    pub fn replay(&self, copy: &mut ProbedCopy, folder: &Path) -> Result<(Replayed, Probed), Failure> {
        let id = &self.subject.id;
        // With `--root`, both programs have the same name.
        let [of_original, of_copy] = [(); 2].map(|()| Programs::new(self.context));
        let program = self.subject.build(self.context, None, &of_original, self.meter)?;
        let program = program.map_err(|messages| Failure::new(format!("`{id}` does not compile.\n\n{messages}")))?;
        let original = || self.original(&program, &folder.join("original"));
        if self.subject.is_isolated(self.context) {
            let why = "Your code is not shown, because its `static` makes it run in processes of its own. Keep the value in a \
                       field of your own type instead.";
            return Ok((original()?, without_code(why)));
        }
        let (original, built) = thread::scope(|scope| {
            let original = scope.spawn(original);
            let built = self.build(copy, &of_copy);
            (original.join().expect("a replay does not panic"), built)
        });
        let original = original?;
        let probed = self.probed(copy, built?, &of_copy, &original, &folder.join("probed"))?;
        Ok((original, probed))
    }

    /// Replays the learner's own program. Its steps go into `stories`, and so does its page if one is wanted.
    fn original(&self, program: &Path, stories: &Path) -> Result<Replayed, Failure> {
        let Subject { id, token, .. } = self.subject;
        self.run(program, stories, self.subject.pages.is_none()).map_err(|outcome| {
            let result = &outcome.checks[0];
            Failure::new(match (result.status, &result.reason) {
                (_, Some(Reason::TokenRefused(reason))) => format!("`{token}` can't be replayed: {reason}"),
                (CheckStatus::Holds, _) => format!(
                    "Your code keeps the promise in this run, so there is no failure to step through.\n\n\
                     `cargo xtask debug {id}` looks for another."
                ),
                (CheckStatus::TimedOut, _) => format!(
                    "Your code hangs in this run, so the run has no steps to show.\n\n\
                     This names the call and its input:\n  cargo xtask replay {token}"
                ),
                _ => {
                    // A note says why a page could not be written.
                    let notes = String::from_iter(outcome.notes.iter().map(|note| format!("{}\n\n", note.text)));
                    format!("This run has no page, so there are no steps to show.\n\n{notes}{}", result.message)
                }
            })
        })
    }

    fn build(&self, copy: &ProbedCopy, programs: &Programs) -> Result<Built, Failure> {
        let map = copy.write()?;
        // The original has just been compiled, so whatever goes wrong here is the fault of a probe.
        let program = self.subject.build(self.context, Some(copy), programs, self.meter);
        Ok(Built { map, program: program.unwrap_or_else(|_| Err(String::new())) })
    }

    /// Replays the copy that was `built`, and builds it with fewer and fewer probes until it compiles and makes the same
    /// run as the `original`.
    fn probed(
        &self,
        copy: &mut ProbedCopy,
        mut built: Built,
        programs: &Programs,
        original: &Replayed,
        stories: &Path,
    ) -> Result<Probed, Failure> {
        let mut builds = 1;
        let mut note = None;
        loop {
            let Built { map, program } = built;
            match program {
                Ok(program) => match self.run(&program, stories, true) {
                    Ok(again) if again.is_like(original) => {
                        return Ok(Probed {
                            note: note.or_else(|| what_is_missing(copy, &map)),
                            found: Some((map, again.recording)),
                        });
                    }
                    _ if copy.level == Level::Values => {
                        note = Some(
                            "No values are shown, because the run goes differently when they are recorded: a `Debug` of \
                             yours may change something, or never end.",
                        );
                        copy.lower();
                    }
                    _ => {
                        return Ok(without_code(
                            "Your code is not shown, because the debugger's copy of it makes another run. The code may \
                             depend on its own place, as `file!()` and `Location::caller()` do, or on chance.",
                        ));
                    }
                },
                Err(messages) => {
                    let goes_on = if builds <= MAX_REPAIRS { copy.give_way_to(&messages, &map) } else { copy.lower() };
                    if !goes_on {
                        return Ok(without_code(
                            "Your code is not shown, because it uses something that the debugger can't follow, such as a \
                             file outside the exercise.",
                        ));
                    }
                }
            }
            built = self.build(copy, programs)?;
            builds += 1;
        }
    }

    /// The error has a result without a page.
    fn run(&self, program: &Path, stories: &Path, only_steps: bool) -> Result<Replayed, Box<Outcome>> {
        self.meter.begin_step("replaying the failure");
        let Subject { id, check, token, fingerprint, .. } = self.subject;
        let stage = self
            .context
            .course
            .exercise(id)
            .and_then(|(_, it)| it.checks.iter().find(|it| it.name == *check)?.stage.as_ref());
        let width = supervise::grade::drawing_width(self.context).to_string();
        let options = ["--trail", "--replay", token, "--width", &width, "--stories", &stories.display().to_string()];
        let mut options = Vec::from(options.map(str::to_owned));
        options.extend(["--source".to_owned(), fingerprint.clone()]);
        options.extend(stage.into_iter().flat_map(|stage| ["--stage".to_owned(), format!("{check}={stage}")]));
        options.extend((!self.is_whole).then(|| "--short".to_owned()));
        options.extend(only_steps.then(|| "--only-steps".to_owned()));
        let job = Job {
            program: program.to_owned(),
            exercise: id.clone(),
            checks: vec![check.clone()],
            unlisted: false,
            options,
            budget: self.context.course.budget,
            time: None,
            apart: false,
        };
        let mut outcome = supervise::run(&job, &|_, _, _| {});
        let read = |page: &String| {
            let file = Path::new(page).with_extension(trail::ENDING);
            Some((PathBuf::from(page), serde_json::from_slice(&fs::read(file).ok()?).ok()?))
        };
        match outcome.checks[0].page.as_ref().and_then(read) {
            Some((page, recording)) => Ok(Replayed { page, recording, result: outcome.checks.remove(0) }),
            None => Err(Box::new(outcome)),
        }
    }
}

impl Replayed {
    /// The line of the panic, if that is in one of these files.
    pub fn panic_line(&self, copy: &ProbedCopy) -> Option<usize> {
        let report::Place { file, line, .. } = self.result.panic()?.place.as_ref()?;
        let is_own = copy.files.iter().any(|it| Path::new(&it.name).file_name() == Path::new(file).file_name());
        (is_own && self.result.status == CheckStatus::Panicked).then_some(*line)
    }

    /// Whether it is the same run with the same verdict. The message of a panic has a column, which probes move.
    fn is_like(&self, other: &Replayed) -> bool {
        let (own, others) = (&self.result, &other.result);
        self.recording.digest == other.recording.digest
            && own.status == others.status
            && (own.status == CheckStatus::Panicked || own.message == others.message)
    }
}

fn without_code(why: &'static str) -> Probed {
    Probed { found: None, note: Some(why) }
}

fn what_is_missing(copy: &ProbedCopy, map: &Map) -> Option<&'static str> {
    match copy.level {
        _ if map.probes.is_empty() => Some("Your code is not shown, because the debugger can't read its syntax."),
        Level::Values if copy.lacks_probes() => {
            Some("A few values are missing, because Rust does not allow reading them at their lines.")
        }
        Level::Values => None,
        Level::Conditions | Level::Lines => {
            Some("No values are shown, because your code uses something that the debugger can't follow.")
        }
    }
}
