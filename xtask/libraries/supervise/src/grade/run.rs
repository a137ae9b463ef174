//! The third step: the checks of each program, in supervised processes.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use course::found_runs::FoundRuns;
use course::source::Source;
use course::{Context, kept_plays};
use report::CheckResult;
use report::coverage::HAND_WRITTEN_HASH;
use system::meter::Meter;
use system::{Failure, processor};

use super::jobs;
use super::progress::DeepProgress;
use super::read::Entry;
use super::request::Request;
use super::stop::Stop;
use crate::slow::SlowRun;
use crate::{Job, Outcome, Waiter};

/// Runs the checks of each entry that has a program.
pub(super) fn run(
    context: &Context,
    request: &Request<'_>,
    entries: &[&Entry<'_>],
    meter: &Meter,
) -> Result<Vec<Option<Outcome>>, Failure> {
    let stop = |entry: &&Entry<'_>| Stop::new(entry.wanted.exercise, entry.text(), request.stops);
    let stops: Vec<Stop> = entries.iter().map(stop).collect();
    let shares: Vec<Vec<Job>> =
        entries.iter().map(|entry| jobs::shares(job(context, request, entry), request.deep)).collect();
    let each = shares.iter().zip(&stops).zip(entries);
    let jobs: Vec<(&Job, &Stop, &Entry<'_>)> =
        each.flat_map(|((shares, stop), entry)| shares.iter().map(move |job| (job, stop, *entry))).collect();
    let checks = jobs.iter().map(|(job, ..)| job.checks.len()).sum();
    let next_core = AtomicUsize::new(0);
    let deep = request.deep.then(|| Mutex::new(DeepProgress::of_checks(checks)));
    let parts = jobs::run_each(&jobs, |(job, stop, entry)| {
        let person = Person { stop, job, exercise: entry.wanted.exercise, meter, deep: deep.as_ref() };
        let run =
            || crate::run_for(&person, job, &|check, schedules, states| person.sees_work(check, schedules, states));
        Some(if entry.is_isolated { processor::on_core(next_core.fetch_add(1, Ordering::Relaxed), run) } else { run() })
    })?;
    let mut parts = parts.into_iter().flatten();
    let whole = |((entry, shares), stop): ((&&Entry<'_>, &Vec<Job>), &Stop)| {
        merge_outcomes(entry, parts.by_ref().take(shares.len())).map(|outcome| stop.trimmed(outcome))
    };
    Ok(entries.iter().zip(&shares).zip(&stops).map(whole).collect())
}

/// Somebody who waits for a job in front of a meter.
struct Person<'a> {
    stop: &'a Stop,
    job: &'a Job,
    exercise: &'a course::Exercise,
    meter: &'a Meter,
    /// In a deep check, the meter shows the progress of all jobs together.
    deep: Option<&'a Mutex<DeepProgress>>,
}

impl Person<'_> {
    fn sees_work(&self, check: &str, schedules: u64, states: u64) {
        match self.deep {
            Some(deep) => self.show(deep, |progress| progress.advance(&self.job.exercise, check, schedules, states)),
            None => jobs::progress_reporter(self.job, self.meter)(&self.exercise.title_of(check), schedules, states),
        }
    }

    fn show(&self, deep: &Mutex<DeepProgress>, change: impl FnOnce(&mut DeepProgress)) {
        let mut progress = deep.lock().unwrap_or_else(PoisonError::into_inner);
        change(&mut progress);
        self.meter.detail(progress.to_string());
    }
}

impl Waiter for Person<'_> {
    fn sees(&self, result: &CheckResult) {
        self.stop.sees(result);
        if let Some(deep) = self.deep {
            self.show(deep, |progress| progress.finish(&self.job.exercise, &result.name));
        }
    }

    fn sees_slow_run(&self, check: &str, run: SlowRun) {
        let exercise = &self.job.exercise;
        self.meter.detail(format!("{exercise}: {} ({})", self.exercise.title_of(check), run.progress()));
    }

    fn wants(&self, check: &str) -> bool {
        self.stop.wants(check)
    }

    fn most_sleep(&self) -> Option<Duration> {
        self.stop.most_sleep()
    }

    fn max_run_time(&self) -> Option<Duration> {
        self.stop.max_run_time()
    }

    fn wants_hangs_located(&self) -> bool {
        true
    }

    fn out_of_time_message(&self) -> &'static str {
        self.stop.out_of_time_message()
    }
}

pub(super) fn job(context: &Context, request: &Request<'_>, entry: &Entry<'_>) -> Option<Job> {
    // Kept plays are the learner's own tests: our solutions are not judged by them.
    let is_own = request.source != Source::Solutions && request.replay.is_none();
    let kept =
        if is_own { kept_plays::options(context, &request.source, &entry.wanted.exercise.id) } else { Vec::new() };
    let found = if request.uses_found_runs() {
        FoundRuns::of(context, &entry.wanted.exercise.id).options()
    } else {
        Vec::new()
    };
    // The page of a failure names the lesson of its stage.
    let stages = entry.wanted.exercise.checks.iter().filter(|_| request.stories.is_some());
    let stages =
        stages.filter_map(|check| Some(["--stage".to_owned(), format!("{}={}", check.name, check.stage.as_ref()?)]));
    let source = match (&request.stories, &entry.fingerprint) {
        (Some(_), Some(fingerprint)) => vec!["--source".to_owned(), fingerprint.clone()],
        _ => Vec::new(),
    };
    let hash = entry.has_hand_written_hash.then(|| HAND_WRITTEN_HASH.to_owned());
    Some(Job {
        program: entry.program.clone()?,
        exercise: entry.wanted.exercise.id.clone(),
        checks: entry.wanted.by_stage(),
        unlisted: false,
        options: [request.options(), source, stages.flatten().collect(), kept, found, Vec::from_iter(hash)].concat(),
        budget: context.course.budget,
        time: None,
        apart: false,
    })
}

/// The combined outcome of all shares, with the checks in their order again.
fn merge_outcomes(entry: &Entry<'_>, shares: impl Iterator<Item = Outcome>) -> Option<Outcome> {
    let mut outcome = shares.reduce(|mut one, other| {
        one.checks.extend(other.checks);
        one.notes.extend(other.notes);
        one.slow_run = one.slow_run.or(other.slow_run);
        one.fault = one.fault.or(other.fault);
        one
    })?;
    outcome.checks.sort_by_key(|check| entry.wanted.checks.iter().position(|name| *name == check.name));
    Some(outcome)
}
