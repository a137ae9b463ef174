//! Grades many exercises of many submissions, several at a time.
//!
//! Workers take units from one queue, in the order of the names. So submissions are finished one after another, and a
//! stopped run leaves few of them half graded. A unit that hangs occupies one worker for at most the budget of an
//! exercise, while the other workers go on. It delays nobody by more than that, and changes nobody's verdict. The
//! result of a unit goes to disk and is read back in order at the end, so nothing depends on which unit finished first.
//!
//! A unit that has no verdict is graded once more, alone, when all others are done. Another job may have held the
//! process or memory that it needed, or the unit may do something that would harm other jobs. If the retry doesn't
//! help, the unit is reported as not graded. It is never given zero points.
//!
//! A verdict that costs points is written to disk after a short delay. A scheduler or a shell's `kill 0` ends a whole
//! job by signalling every program in it, and this program may get its signal last. Until then, a program that was
//! killed looks exactly like one that the learner's code crashed.

use std::collections::VecDeque;
use std::io;
use std::num::NonZeroUsize;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use report::ExerciseStatus;
use system::interrupt;

use crate::work::{Answer, Grader, GradingError, Source, Submission, Ungraded, Verdict, VerdictRecord};

/// One exercise of one submission.
#[derive(Clone, Copy, Debug)]
pub struct Unit<'c> {
    /// The submission.
    pub submission: &'c Submission,
    /// What the submission has for the exercise.
    pub answer: &'c Answer,
}

/// Where verdicts go.
pub trait VerdictSink: Sync {
    /// Stores a verdict durably.
    ///
    /// # Errors
    /// If the file system reports an error.
    fn keep(&self, part: &VerdictRecord) -> io::Result<()>;
}

/// Observes the progress of a run. It is called from many threads.
pub trait ProgressObserver: Sync {
    /// A unit begins.
    fn begins(&self, unit: Unit<'_>);
    /// A unit ended, with a verdict or without.
    fn ended(&self, unit: Unit<'_>);
}

/// How a run ended.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RunOutcome {
    /// What could not be graded, not even alone, in the order of the units.
    pub errors: Vec<Ungraded>,
    /// Why the run was abandoned before the last unit, if it was.
    pub abandoned: Option<String>,
}

/// How long a verdict that costs points waits, in case a signal from outside turns out to be its cause.
const SIGNAL_GRACE_PERIOD: Duration = Duration::from_millis(300);

/// Grades `units`, as many at a time as there are `workers`.
pub fn run(
    units: &[Unit<'_>],
    workers: NonZeroUsize,
    grader: &dyn Grader,
    keep: &dyn VerdictSink,
    observer: &dyn ProgressObserver,
) -> RunOutcome {
    let next = AtomicUsize::new(0);
    let errors = Mutex::new(Vec::new());
    let abandoned = Mutex::new(None);
    let record_error = |index: usize, record_error: GradingError| match record_error {
        GradingError::Local(why) => lock(&errors).push((index, why)),
        GradingError::Fatal(why) => drop(lock(&abandoned).get_or_insert(why)),
    };
    let work = || {
        let mut delayed = DelayedVerdicts { keep, parts: VecDeque::new() };
        while lock(&abandoned).is_none() && !interrupt::is_interrupted() {
            let index = next.fetch_add(1, Ordering::Relaxed);
            let Some(unit) = units.get(index).copied() else { break };
            observer.begins(unit);
            let kept = grade(unit, |name, exercise, source| grader.grade(name, exercise, source))
                .and_then(|part| delayed.take(part));
            kept.unwrap_or_else(|why| record_error(index, why));
            observer.ended(unit);
        }
        delayed.flush(true).unwrap_or_else(|why| record_error(units.len(), why));
    };
    thread::scope(|scope| {
        for _ in 1..workers.get().min(units.len()) {
            // If not all threads can be spawned, the existing ones do all the work.
            let _ = thread::Builder::new().spawn_scoped(scope, work);
        }
        work();
    });
    let mut again = std::mem::take(&mut *lock(&errors));
    again.sort();
    for (index, why) in again {
        if lock(&abandoned).is_some() || interrupt::is_interrupted() {
            lock(&errors).push((index, why));
            continue;
        }
        let mut delayed = DelayedVerdicts { keep, parts: VecDeque::new() };
        let part = grade(units[index], |name, exercise, source| grader.grade_alone(name, exercise, source));
        let kept = part.and_then(|part| delayed.take(part)).and_then(|()| delayed.flush(true));
        kept.unwrap_or_else(|why| record_error(index, why));
    }
    let errors = errors.into_inner().unwrap_or_else(PoisonError::into_inner);
    let named = |(index, why): (usize, String)| Ungraded {
        submission: units[index].submission.name.clone(),
        exercise: units[index].answer.exercise.clone(),
        why,
    };
    RunOutcome {
        errors: errors.into_iter().map(named).collect(),
        abandoned: abandoned.into_inner().unwrap_or_else(PoisonError::into_inner),
    }
}

fn grade(
    unit: Unit<'_>,
    how: impl Fn(&str, &str, &Source) -> Result<Verdict, GradingError>,
) -> Result<VerdictRecord, GradingError> {
    let Unit { submission, answer } = unit;
    // A submission that triggers a bug in the grader must not end the run of the whole class.
    let verdict = catch_unwind(AssertUnwindSafe(|| how(&submission.name, &answer.exercise, &answer.source)))
        .unwrap_or_else(|_| Err(GradingError::Local(PANICKED.to_owned())))?;
    Ok(VerdictRecord {
        submission: submission.name.clone(),
        exercise: answer.exercise.clone(),
        source: answer.source.clone(),
        verdict,
    })
}

const PANICKED: &str = "the grader panicked, which is a bug in it; its message is above";

/// Verdicts of a worker that are not stored yet, the oldest first, each with its time of arrival.
struct DelayedVerdicts<'k> {
    keep: &'k dyn VerdictSink,
    parts: VecDeque<(Instant, VerdictRecord)>,
}

impl DelayedVerdicts<'_> {
    /// Stores a verdict, or delays it if it costs points.
    fn take(&mut self, part: VerdictRecord) -> Result<(), GradingError> {
        self.flush(false)?;
        if part.verdict.results.iter().all(|result| result.status == ExerciseStatus::Passed) {
            return self.keep(&part);
        }
        self.parts.push_back((Instant::now(), part));
        Ok(())
    }

    /// Stores the verdicts that have waited long enough. With `everything`, waits for the others and stores them too.
    fn flush(&mut self, everything: bool) -> Result<(), GradingError> {
        while let Some((came, part)) = self.parts.pop_front() {
            let left = SIGNAL_GRACE_PERIOD.saturating_sub(came.elapsed());
            if !left.is_zero() && !everything {
                self.parts.push_front((came, part));
                return Ok(());
            }
            thread::sleep(left);
            self.keep(&part)?;
        }
        Ok(())
    }

    fn keep(&self, part: &VerdictRecord) -> Result<(), GradingError> {
        if interrupt::is_interrupted() {
            return Err(GradingError::Fatal("stopped".to_owned()));
        }
        self.keep.keep(part).map_err(|error| GradingError::Fatal(format!("a result can't be written: {error}")))
    }
}

pub(crate) fn lock<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests;
