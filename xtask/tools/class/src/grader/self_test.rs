//! One program, compiled and judged the way that submissions are, before any of them.
//!
//! A jail that holds does not show that a linker works in it, or that its programs can be started. The course's own stub
//! does. Without this self-test, a missing linker would look like a mistake in every student's code.

use std::fs;
use std::time::Duration;

use course::target::Wanted;
use course::{Chapter, Exercise, stub};
use report::CheckStatus;
use system::Failure;

use super::{Allowance, Judges};
use crate::compile::{self, Compiled};
use crate::work::Code;

const LINKER_ADVICE: &str = "rustc links with `cc`, which has to be in /usr/local/bin, /usr/bin or /bin, with all that it needs \
    below /usr. A linker in cargo's settings is not used. On Debian and Ubuntu, install `build-essential`.";

const COMPILER_ADVICE: &str = "rustc has to accept the stub with the libraries that cargo has built. `git status` shows whether the \
    course was changed. If it was not, try a stable Rust, without settings of your own for cargo or rustc.";

/// How rustc's errors begin when the linker is missing, can't be started, or fails.
const LINKER_ERRORS: [&str; 3] = ["error: linker `", "error: could not exec the linker", "error: linking with `"];

const START_ADVICE: &str = "Programs are made in the build folder, so it must not be mounted with `noexec`; CARGO_TARGET_DIR \
    names another. Their loader and libraries have to be in /lib or /usr/lib.";

impl Judges {
    /// Compiles the stub of the first assigned exercise, or of the course's first, and runs one check on it.
    ///
    /// # Errors
    ///
    /// If that does not work. Then no submission could be graded either.
    pub fn self_test(&self) -> Result<(), Failure> {
        let course = &self.context.course;
        let assigned = self.sets.first().and_then(|set| course.written_as(&set.id).pop());
        let first = || course.chapters.iter().find_map(|chapter| Some((chapter, chapter.exercises.first()?)));
        let Some((chapter, exercise)) = assigned.or_else(first) else { return Ok(()) };
        let path = stub::path(&self.context.root, &chapter.id, &exercise.id);
        let stub = fs::read_to_string(&path).map_err(|error| {
            let path = path.display();
            Failure::new(format!(
                "{path} is part of the course and can't be read: {error}.\n\n`cargo xtask stubs` writes it."
            ))
        })?;
        self.compile_and_run_stub(chapter, exercise, &Code::new(stub)).map_err(|error| {
            let jail_note = if self.jailed { " in the sandbox" } else { "" };
            let (what, why, advice) = match error {
                SelfTestError::Machine(why) => ("tried", why, "Is there room on the disk, and for more processes?"),
                SelfTestError::Compiling(why) if is_about_the_linker(&why) => ("compiled", why, LINKER_ADVICE),
                SelfTestError::Compiling(why) => ("compiled", why, COMPILER_ADVICE),
                SelfTestError::Running(why) => ("run", why, START_ADVICE),
            };
            Failure::new(format!(
                "This machine can't grade: the course's own stub of `{}` can't be {what}{jail_note}.\n\n{why}\n\n{advice}",
                exercise.id
            ))
        })
    }

    fn compile_and_run_stub(&self, chapter: &Chapter, exercise: &Exercise, stub: &Code) -> Result<(), SelfTestError> {
        let machine = |error: std::io::Error| SelfTestError::Machine(error.to_string());
        let job = self.jobs.begin().map_err(machine)?;
        let what = (chapter.id.as_str(), exercise.id.as_str());
        let compiled = compile::compile(&self.toolchain, &self.jailer, job.path(), what, stub, self.compiler_s());
        let program = match compiled.map_err(machine)? {
            Compiled::Program(program) => program,
            Compiled::Refused(error) => {
                return Err(SelfTestError::Compiling(error.messages().trim().to_owned()));
            }
        };
        let checks = exercise.checks.iter().take(1).map(|check| check.name.as_str()).collect();
        // Not the budget of a submission, which `--time-factor` may have made too short for anything.
        let time = Duration::from_secs(exercise.grade_s.unwrap_or(self.context.course.budget.grade_s));
        let outcome =
            self.judge(&Wanted { exercise, checks }, &program, Vec::new(), &mut Allowance { time, threads: false });
        let outcome = outcome.map_err(|error| SelfTestError::Running(error.to_string()))?;
        match outcome.checks.into_iter().find(|check| check.status == CheckStatus::Aborted) {
            Some(check) => Err(SelfTestError::Running(check.message)),
            None => Ok(()),
        }
    }
}

fn is_about_the_linker(messages: &str) -> bool {
    messages.lines().any(|line| LINKER_ERRORS.iter().any(|error| line.starts_with(error)))
}

/// Where the self-test has failed, and why.
enum SelfTestError {
    Machine(String),
    Compiling(String),
    Running(String),
}
