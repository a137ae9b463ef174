//! The parts of a run in which the code was not judged: a file could not be read, a grading program could not be run, or
//! a check was given up.
//!
//! A [`Summary`] has only "failed" and "does not compile" for these, because its form is released. But they say nothing
//! about the code, so they are kept out of the learner's progress, and are not shown as failures.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::ErrorKind::NotFound;

use report::{CheckResult, CheckStatus, ExerciseResult, ExerciseStatus, Points, Summary};

use super::read::Entry;
use crate::course::progress::files_of;
use crate::course::source::Unit;
use crate::supervise::Outcome;

/// The exercises in which something was not judged, by their ids.
#[derive(Clone, Debug, Default)]
pub struct Unjudged(BTreeMap<String, Missing>);

#[derive(Clone, Debug)]
enum Missing {
    /// The system does not give out a file of the exercise.
    Source,
    /// The verdicts of these checks.
    Verdicts(BTreeSet<String>),
}

/// An exercise that neither passes nor fails.
pub(crate) struct NoVerdict<'s> {
    pub result: &'s ExerciseResult,
    /// What has prevented the verdict, and what to do.
    pub reason: &'s str,
}

impl Unjudged {
    pub(super) fn of(entries: &[&Entry<'_>], outcomes: &[Option<Outcome>]) -> Unjudged {
        let missing = |(entry, outcome): (&&Entry<'_>, &Option<Outcome>)| {
            let missing = match outcome {
                Some(outcome) if !outcome.unjudged.is_empty() => Missing::Verdicts(outcome.unjudged.clone()),
                None if !entry.compiler.is_empty() && has_unreadable_file(entry) => Missing::Source,
                _ => return None,
            };
            Some((entry.wanted.exercise.id.clone(), missing))
        };
        Unjudged(entries.iter().zip(outcomes).filter_map(missing).collect())
    }

    /// The summary as the progress must get it. An exercise counts as if only its judged checks had been asked for, so it
    /// keeps its status and its points.
    pub(crate) fn for_record(&self, mut summary: Summary) -> Summary {
        for chapter in &mut summary.chapters {
            chapter.exercises.retain_mut(|result| match self.0.get(&result.id) {
                None => true,
                Some(Missing::Source) => false,
                Some(Missing::Verdicts(names)) => {
                    // A check beyond the first stage that does not pass is not in the result anyway.
                    if result.checks.iter().any(|check| names.contains(&check.name)) {
                        result.checks.retain(|check| !names.contains(&check.name));
                        result.points = Points::default();
                    }
                    !result.checks.is_empty()
                }
            });
        }
        summary
    }

    /// The exercises that are not known to pass, although none of their checks has failed.
    pub(crate) fn without_verdict<'s>(&self, summary: &'s Summary) -> Vec<NoVerdict<'s>> {
        summary.exercises().filter_map(|result| Some(NoVerdict { result, reason: self.reason(result)? })).collect()
    }

    fn reason<'s>(&self, result: &'s ExerciseResult) -> Option<&'s str> {
        let names = match self.0.get(&result.id)? {
            Missing::Source => return Some(&result.compiler),
            Missing::Verdicts(names) => names,
        };
        let (unjudged, judged): (Vec<&CheckResult>, Vec<&CheckResult>) =
            result.checks.iter().partition(|check| names.contains(&check.name));
        let has_failed = judged.iter().any(|check| !check.holds() && check.status != CheckStatus::NotImplemented);
        if has_failed || result.status == ExerciseStatus::NotStarted {
            return None;
        }
        Some(&unjudged.first()?.message)
    }
}

/// A file that is missing, or has the wrong encoding, is for the learner to mend, so it does not count.
fn has_unreadable_file(entry: &Entry<'_>) -> bool {
    let files = |unit: &Unit| {
        let modules = unit.folder.parent().map(|above| files_of(above, &unit.name)).unwrap_or_default();
        [unit.file.clone()].into_iter().chain(modules)
    };
    entry.units.iter().flat_map(files).any(|file| File::open(file).is_err_and(|error| error.kind() != NotFound))
}
