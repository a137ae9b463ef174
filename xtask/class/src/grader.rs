//! The bench at which submissions are graded: compiled in a jail, judged from outside it.
//!
//! What a submission is worth follows from its source, the course and the seeds, and from nothing else: every job has a folder of
//! its own that nobody else sees and nobody keeps.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};

use jail::Jailer;
use report::{CheckResult, CheckStatus, ExerciseResult, ExerciseStatus};
use xtask::course::{Budget, Chapter};
use xtask::supervise::{self, Job, Outcome};
use xtask::target::Wanted;
use xtask::{Context, Failure, grade, stubs};

use crate::compile::{self, Compiled};
use crate::jobs::Jobs;
use crate::model::{NOT_GRADED, Trust};
use crate::toolchain::Toolchain;
use crate::work::{Code, Grader, Source, Trouble, Verdict};

/// A judge and its workers may take so many times as long as a check that has everything in one process: they send each
/// other all that is said between the two.
const SLOWER: u64 = 2;

/// How much of its own time a check may take, in milliseconds. With right code it takes a hundredth of it.
const CHECK_MS: u64 = 60_000;

/// Grades.
pub struct Judges {
    context: Context,
    kit: Toolchain,
    jailer: Jailer,
    jailed: bool,
    /// What every judge is started with, the usual seed first, then the hidden ones.
    seeds: Vec<Option<u64>>,
    jobs: Jobs,
    cores: Cores,
}

impl Judges {
    /// Grades with these seeds: another than the usual one, if any, and then the hidden ones. `workers` units are graded at a
    /// time.
    ///
    /// # Errors
    ///
    /// If the build folder can't be written.
    pub fn new(
        context: Context,
        kit: Toolchain,
        jailed: bool,
        seed: Option<u64>,
        hidden: &[u64],
        workers: usize,
    ) -> Result<Self, Failure> {
        let folder = context.scratch().join("jobs");
        let jobs = Jobs::open(&folder).map_err(|error| {
            Failure::new(format!(
                "{} can't be used: {error}.\n\nThe build folder must be writable; CARGO_TARGET_DIR names another.",
                folder.display()
            ))
        })?;
        let jailer = if jailed { Jailer::new(kit.jailer.clone()) } else { Jailer::unsandboxed() };
        let seeds = std::iter::once(seed).chain(hidden.iter().copied().map(Some)).collect();
        Ok(Judges { context, kit, jailer, jailed, seeds, jobs, cores: Cores::new(workers) })
    }

    /// What comes of these checks of a source, with each seed.
    pub(crate) fn run(&self, wanted: &Wanted<'_>, chapter: &Chapter, code: &Code) -> io::Result<Vec<ExerciseResult>> {
        let text = code.text.as_str();
        let job = self.jobs.begin()?;
        let what = (chapter.id.as_str(), wanted.exercise.id.as_str());
        let result = match compile::compile(&self.kit, &self.jailer, job.path(), what, code)? {
            Compiled::Refused(messages) => vec![grade::unchecked(wanted, text, 0, &messages); self.seeds.len()],
            Compiled::Program(program, warnings) => {
                let begun = stubs::is_begun(&self.context.root, chapter, &wanted.exercise.id, text);
                let judged = |seed: &Option<u64>| {
                    let outcome = self.judge(wanted, &program, *seed)?;
                    Ok(grade::checked(wanted, text, begun, warnings, outcome))
                };
                self.seeds.iter().map(judged).collect::<io::Result<_>>()?
            }
        };
        // What stays behind is only clutter; it goes with the run's folder.
        let _ = job.close();
        Ok(result)
    }

    /// What a judge makes of a program.
    fn judge(&self, wanted: &Wanted<'_>, program: &Path, seed: Option<u64>) -> io::Result<Outcome> {
        let core = self.cores.take();
        let mut options = vec!["--worker".to_owned(), program.display().to_string()];
        options.extend(["--core".to_owned(), core.number.to_string()]);
        if self.jailed {
            options.extend(["--jailer".to_owned(), self.kit.jailer.display().to_string()]);
        }
        options.extend(seed.into_iter().flat_map(|seed| ["--seed".to_owned(), seed.to_string()]));
        let budget = self.context.course.budget;
        let budget =
            Budget { schedule_ms: budget.schedule_ms * SLOWER, exercise_ms: budget.exercise_ms * SLOWER, ..budget };
        let job = Job {
            program: self.kit.judge.clone(),
            exercise: wanted.exercise.id.clone(),
            checks: wanted.checks.iter().map(|name| (*name).to_owned()).collect(),
            unlisted: false,
            options,
            budget,
            check_ms: Some(CHECK_MS),
            apart: true,
        };
        let outcome = supervise::run(&job, &|_, _, _| {});
        if let Some(why) = &outcome.misbuilt {
            return Err(io::Error::new(io::ErrorKind::Unsupported, grade::misbuilt(why)));
        }
        match outcome.fault {
            Some(fault) => Err(io::Error::other(fault)),
            None => Ok(outcome),
        }
    }
}

impl Grader for Judges {
    fn grade(&self, _submission: &str, exercise: &str, source: &Source) -> Result<Verdict, Trouble> {
        let found = self.context.course.exercise(exercise);
        let (chapter, exercise) =
            found.ok_or_else(|| Trouble::Everywhere(format!("the course has no exercise `{exercise}`")))?;
        let wanted = Wanted { exercise, checks: exercise.checks.iter().map(|check| check.name.as_str()).collect() };
        let results = match source {
            Source::Missing => vec![
                without_code(&wanted, format!("there is no {}.rs in this submission", exercise.id));
                self.seeds.len()
            ],
            Source::Refused(why) => vec![without_code(&wanted, format!("{NOT_GRADED}{why}")); self.seeds.len()],
            Source::Text(code) => {
                self.run(&wanted, chapter, code).map_err(|error| trouble(self.jobs.folder(), &error))?
            }
        };
        let trust = if self.jailed { Trust::Isolated } else { Trust::Unsandboxed };
        Ok(Verdict { trust, results })
    }
}

fn trouble(jobs: &Path, error: &io::Error) -> Trouble {
    let told = format!("the work of grading can't be done in {}: {error}", jobs.display());
    match error.kind() {
        io::ErrorKind::Unsupported => Trouble::Everywhere(error.to_string()),
        io::ErrorKind::Other => Trouble::Here(error.to_string()),
        io::ErrorKind::WouldBlock | io::ErrorKind::OutOfMemory => {
            Trouble::Here(format!("there was no process or no memory for it: {error}"))
        }
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded | io::ErrorKind::ReadOnlyFilesystem => {
            Trouble::Everywhere(told)
        }
        _ => Trouble::Here(told),
    }
}

fn without_code(wanted: &Wanted<'_>, why: String) -> ExerciseResult {
    let check = |name: &&str| CheckResult::new(*name, CheckStatus::NotImplemented, why.clone());
    let checks = wanted.checks.iter().map(check).collect();
    let result = grade::unchecked(wanted, "", 0, "");
    ExerciseResult { status: ExerciseStatus::NotStarted, checks, notes: vec![why], ..result }
}

/// The processors that are free. A judge and its worker share one, and no other judge has it meanwhile.
struct Cores {
    free: Mutex<BTreeSet<usize>>,
}

struct Core<'a> {
    number: usize,
    cores: &'a Cores,
}

impl Cores {
    fn new(count: usize) -> Self {
        Cores { free: Mutex::new((0..count).collect()) }
    }

    fn lock(&self) -> MutexGuard<'_, BTreeSet<usize>> {
        self.free.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn take(&self) -> Core<'_> {
        // Where there are more who want one than there are, they share.
        let number = self.lock().pop_first().unwrap_or(0);
        Core { number, cores: self }
    }
}

impl Drop for Core<'_> {
    fn drop(&mut self) {
        self.cores.lock().insert(self.number);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_judges_at_a_time_have_two_cores() {
        let cores = Cores::new(2);
        let first = cores.take();
        let second = cores.take();
        assert_eq!((first.number, second.number), (0, 1));
        drop(first);
        assert_eq!(cores.take().number, 0);
    }
}
