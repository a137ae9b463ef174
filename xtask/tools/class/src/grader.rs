//! The grader: submissions are compiled in a jail, and judged from outside it.
//!
//! A submission's score depends only on its source, the course and the seeds. Every job has a temporary folder of its
//! own that nobody else sees.
//!
//! Its cost is bounded too. An exercise of a submission has one budget of [own time](supervise::own_time), for judge and
//! workers, all seeds and all attempts together. It has a few processes, and none is left afterwards. It may start
//! threads only while it is graded alone.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Mutex;
use std::time::Duration;
use std::{fs, io};

use course::target::Wanted;
use course::{Chapter, Context, Exercise, stub};
use jail::{Jailer, Reaper};
use report::coverage::HAND_WRITTEN_HASH;
use report::{CheckResult, CheckStatus, ExerciseResult, ExerciseStatus};
use supervise::{Job, Outcome, grade};
use system::{Failure, processor};

use crate::assignment::AssignedExercise;
use crate::compile::{self, Compiled};
use crate::jobs::Jobs;
use crate::model::{NOT_GRADED, Trust};
use crate::run::lock;
use crate::toolchain::Toolchain;
use crate::work::{Code, Grader, GradingError, Source, Verdict};

mod player;
mod self_test;

/// Grades submissions with judge processes.
pub struct Judges {
    context: Context,
    toolchain: Toolchain,
    jailer: Jailer,
    jailed: bool,
    /// The seeds that judges are started with: the usual seed first, then the hidden ones.
    seeds: Vec<Option<u64>>,
    /// The assigned exercises. Of any other, all checks are run.
    sets: Vec<AssignedExercise>,
    jobs: Jobs,
    cores: Cores,
    reaper: Option<Reaper>,
    time_factor: f64,
    /// By submission and exercise, the time that an attempt without a verdict has left for the retry.
    time_left: Mutex<BTreeMap<(String, String), Duration>>,
}

/// What one attempt at grading an exercise of a submission may use.
pub struct Allowance {
    /// Own time, for all seeds. It shrinks as it is used.
    pub time: Duration,
    /// Whether the code may start threads.
    pub threads: bool,
}

impl Judges {
    /// A grader with these seeds: a replacement for the usual seed, if any, and then the hidden ones. `workers` units
    /// are graded at a time.
    ///
    /// # Errors
    ///
    /// If the build folder can't be written.
    pub fn new(
        context: Context,
        toolchain: Toolchain,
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
        let jailer = if jailed { Jailer::new(toolchain.jailer.clone()) } else { Jailer::unsandboxed() };
        let seeds = std::iter::once(seed).chain(hidden.iter().copied().map(Some)).collect();
        let cores = Cores::new(workers);
        let reaper = Reaper::become_one();
        let time_factor = 1.0;
        let time_left = Mutex::default();
        Ok(Judges {
            context,
            toolchain,
            jailer,
            jailed,
            seeds,
            sets: Vec::new(),
            jobs,
            cores,
            reaper,
            time_factor,
            time_left,
        })
    }

    /// Multiplies the time that the course gives each exercise by `time_factor`, and that of the compiler if it is above 1.
    pub fn with_time_factor(self, time_factor: f64) -> Self {
        Judges { time_factor, ..self }
    }

    /// Runs only the checks of these exercises that count.
    pub fn with_sets(self, sets: Vec<AssignedExercise>) -> Self {
        Judges { sets, ..self }
    }

    /// The time that a submission has for an exercise.
    pub fn budget(&self, exercise: &Exercise) -> Duration {
        let seconds = exercise.grade_s.unwrap_or(self.context.course.budget.grade_s);
        Duration::from_secs(seconds * self.seeds.len() as u64).mul_f64(self.time_factor)
    }

    /// The seconds that one run of the compiler may take.
    fn compiler_s(&self) -> u64 {
        (compile::CPU_S as f64 * self.time_factor.max(1.0)).ceil() as u64
    }

    /// Runs these checks on a source, with each seed.
    pub fn run(
        &self,
        wanted: &Wanted<'_>,
        chapter: &Chapter,
        code: &Code,
        allowance: &mut Allowance,
    ) -> io::Result<Vec<ExerciseResult>> {
        let text = code.text.as_str();
        let job = self.jobs.begin()?;
        let what = (chapter.id.as_str(), wanted.exercise.id.as_str());
        let result = match compile::compile(&self.toolchain, &self.jailer, job.path(), what, code, self.compiler_s())? {
            Compiled::Refused(error) => {
                vec![grade::result_without_checks(wanted, text, &error.to_string()); self.seeds.len()]
            }
            Compiled::Program(program) => {
                let is_begun = |(chapter, it): &(&Chapter, &Exercise)| {
                    let layer = code.modules.get(&format!("{}.rs", it.id)).filter(|_| !wanted.exercise.has_a_file());
                    stub::is_begun(&self.context.root, chapter, &it.id, layer.map_or(text, String::as_str))
                };
                let begun = self.context.course.written_as(&wanted.exercise.id).iter().all(is_begun);
                let hash = scan::has_hand_written_hash(&code.joined()).then(|| HAND_WRITTEN_HASH.to_owned());
                let judged = |seed: &Option<u64>| {
                    let seed = seed.iter().flat_map(|seed| ["--seed".to_owned(), seed.to_string()]);
                    let outcome = self.judge(wanted, &program, seed.chain(hash.clone()).collect(), allowance)?;
                    Ok(grade::result_with_checks(wanted, text, begun, outcome))
                };
                self.seeds.iter().map(judged).collect::<io::Result<_>>()?
            }
        };
        // Anything that stays behind is only clutter; it is removed with the run's folder.
        let _ = job.close();
        Ok(result)
    }

    /// Runs a judge on a program, and returns its result.
    fn judge(
        &self,
        wanted: &Wanted<'_>,
        program: &Path,
        options: Vec<String>,
        allowance: &mut Allowance,
    ) -> io::Result<Outcome> {
        let mut outcome = self.supervise(&wanted.exercise.id, wanted.by_stage(), options, program, allowance)?;
        outcome.checks.sort_by_key(|check| wanted.checks.iter().position(|name| *name == check.name));
        Ok(outcome)
    }

    /// Runs a judge with these checks and further options on a program, and cleans up after it.
    fn supervise(
        &self,
        exercise: &str,
        checks: Vec<String>,
        mut options: Vec<String>,
        program: &Path,
        allowance: &mut Allowance,
    ) -> io::Result<Outcome> {
        let core = self.cores.take();
        options.extend(["--worker".to_owned(), program.display().to_string()]);
        if self.jailed {
            options.extend(["--jailer".to_owned(), self.toolchain.jailer.display().to_string()]);
            options.extend((!allowance.threads).then(|| "--no-threads".to_owned()));
        }
        let groups = program.with_extension("groups");
        options.extend(["--groups".to_owned(), groups.display().to_string()]);
        let job = Job {
            program: self.toolchain.judge.clone(),
            exercise: exercise.to_owned(),
            checks,
            unlisted: false,
            options,
            budget: self.context.course.budget,
            time: Some(allowance.time),
            apart: true,
        };
        let outcome = processor::on_core(core.number, || supervise::run(&job, &|_, _, _| {}));
        self.end_workers(&groups);
        allowance.time = outcome.time_left.expect("the job has a time");
        if allowance.time.is_zero() {
            return Err(io::Error::new(io::ErrorKind::TimedOut, "it has used up its time"));
        }
        if let Some(why) = &outcome.misbuilt {
            return Err(io::Error::new(io::ErrorKind::Unsupported, grade::misbuilt(why)));
        }
        match outcome.fault {
            Some(fault) => Err(io::Error::other(fault)),
            None => Ok(outcome),
        }
    }

    /// Kills and reaps the process groups that judges have listed in this file.
    fn end_workers(&self, groups: &Path) {
        // If there is no file, no judge has got that far.
        let listed = fs::read_to_string(groups).unwrap_or_default();
        // Do this only once: afterwards their ids may be reused.
        if let (Some(reaper), Ok(())) = (self.reaper, fs::remove_file(groups)) {
            listed.lines().filter_map(|line| line.parse().ok()).for_each(|group| reaper.end_group(group));
        }
    }

    fn verdict(&self, submission: &str, exercise: &str, source: &Source, alone: bool) -> Result<Verdict, GradingError> {
        let unit = (submission.to_owned(), exercise.to_owned());
        let found = self.context.course.exercise(exercise);
        let (chapter, exercise) =
            found.ok_or_else(|| GradingError::Fatal(format!("the course has no exercise `{exercise}`")))?;
        let wanted = assigned_checks(exercise, &self.sets);
        let trust = if self.jailed { Trust::Isolated } else { Trust::Unsandboxed };
        let without = |why: String| Verdict::new(trust, vec![without_checks(&wanted, why); self.seeds.len()]);
        let not_graded = |why: String| {
            let verdict = without(format!("{NOT_GRADED}{why}"));
            Verdict { why_not_graded: Some(why), ..verdict }
        };
        let code = match source {
            Source::Missing => {
                let written = self.context.course.written_as(&exercise.id);
                let files: Vec<String> = written.iter().map(|(_, it)| format!("{}.rs", it.id)).collect();
                return Ok(without(format!("there is no {} in this submission", files.join(" or no "))));
            }
            Source::Refused(why) => return Ok(not_graded(why.clone())),
            Source::Text(code) => code,
        };
        let budget = self.budget(exercise);
        let mut allowance = Allowance { time: lock(&self.time_left).remove(&unit).unwrap_or(budget), threads: alone };
        match self.run(&wanted, chapter, code, &mut allowance) {
            Ok(results) => Ok(Verdict::new(trust, results)),
            Err(_) if allowance.time.is_zero() => {
                let why = format!("the code is so slow that its checks took more than {} s", budget.as_secs());
                Ok(Verdict { out_of_time: true, ..not_graded(why) })
            }
            Err(error) if error.kind() == io::ErrorKind::TimedOut => {
                Ok(Verdict { out_of_time: true, ..not_graded(error.to_string()) })
            }
            Err(error) => {
                lock(&self.time_left).insert(unit, allowance.time);
                Err(classify_error(self.jobs.folder(), &error))
            }
        }
    }
}

impl Grader for Judges {
    fn grade(&self, submission: &str, exercise: &str, source: &Source) -> Result<Verdict, GradingError> {
        self.verdict(submission, exercise, source, false)
    }

    fn grade_alone(&self, submission: &str, exercise: &str, source: &Source) -> Result<Verdict, GradingError> {
        self.verdict(submission, exercise, source, true)
    }
}

/// The checks of an exercise that count.
fn assigned_checks<'a>(exercise: &'a Exercise, sets: &'a [AssignedExercise]) -> Wanted<'a> {
    let checks = match sets.iter().find(|set| set.id == exercise.id) {
        Some(set) => set.checks.iter().map(|check| check.name.as_str()).collect(),
        None => exercise.checks.iter().map(|check| check.name.as_str()).collect(),
    };
    Wanted { exercise, checks }
}

fn classify_error(jobs: &Path, error: &io::Error) -> GradingError {
    let message = format!("the work of grading can't be done in {}: {error}", jobs.display());
    match error.kind() {
        io::ErrorKind::Unsupported => GradingError::Fatal(error.to_string()),
        io::ErrorKind::Other => GradingError::Local(error.to_string()),
        io::ErrorKind::WouldBlock | io::ErrorKind::OutOfMemory => {
            GradingError::Local(format!("there was no process or no memory for it: {error}"))
        }
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded | io::ErrorKind::ReadOnlyFilesystem => {
            GradingError::Fatal(message)
        }
        _ => GradingError::Local(message),
    }
}

fn without_checks(wanted: &Wanted<'_>, why: String) -> ExerciseResult {
    let check = |name: &&str| CheckResult::new(*name, CheckStatus::NotImplemented, why.clone());
    let checks = wanted.checks.iter().map(check).collect();
    let result = grade::result_without_checks(wanted, "", "");
    ExerciseResult { status: ExerciseStatus::NotStarted, checks, notes: vec![why.into()], ..result }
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

    fn take(&self) -> Core<'_> {
        // If there are more judges than processors, they share.
        let number = lock(&self.free).pop_first().unwrap_or(0);
        Core { number, cores: self }
    }
}

impl Drop for Core<'_> {
    fn drop(&mut self) {
        lock(&self.cores.free).insert(self.number);
    }
}

#[cfg(test)]
mod tests {
    use course::Budget;

    use super::*;

    #[test]
    fn the_guide_names_the_limits_that_there_are() {
        let root = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../.."));
        let guide = fs::read_to_string(root.join("docs/grading/trust.md")).expect("the guide is there");
        let course = course::Course::load(root).expect("the course can be read");
        let Budget { schedule_ms, memory_mib, grade_s, .. } = course.budget;
        let exercises = course.chapters.iter().flat_map(|chapter| &chapter.exercises);
        let max_s = exercises.filter_map(|exercise| exercise.grade_s).max().expect("some exercises are large");
        let handler_s = schedule_ms / 1000;
        let memory_gib = compile::MEMORY_BYTES >> 30;
        let messages_kib = compile::MESSAGE_BYTES >> 10;
        for limit in [
            format!("rustc | {} s |", compile::CPU_S),
            format!("| {memory_gib} GiB of memory, {messages_kib} KiB of"),
            format!("the next | {handler_s} s |"),
            format!("| {memory_mib} MiB of memory each |"),
            format!("| **{grade_s} s for each seed**; up to {max_s} s for"),
        ] {
            assert!(guide.contains(&limit), "the guide does not say `{limit}`");
        }
    }

    #[test]
    fn of_a_part_only_the_checks_of_its_stages_are_run_stage_by_stage() {
        let course = crate::tests::staged_course();
        let sets = crate::tests::part("up_to = \"keep\"").exercises;
        let (_, exercise) = course.exercise("log").expect("the course has it");
        assert_eq!(assigned_checks(exercise, &[]).checks.len(), 4);
        let result = without_checks(&assigned_checks(exercise, &sets), String::new());
        let names: Vec<&str> = result.checks.iter().map(|check| check.name.as_str()).collect();
        assert_eq!(names, ["entries_stay", "a_leader_is_elected", "a_term_has_one_leader"]);
        assert_eq!((result.points.possible, result.stages.len()), (6, 2));
        assert_eq!(assigned_checks(exercise, &sets).by_stage(), [names[1], names[2], names[0]]);
    }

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
