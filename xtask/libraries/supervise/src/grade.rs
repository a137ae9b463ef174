//! A whole run, in four steps with a file each: read the sources, build the programs, run the checks, sum up the
//! results.
//!
//! Each exercise is graded in a process of its own, as many at a time as the machine has cores. Results are put in the
//! order of `course.toml` afterwards, so nothing in the summary depends on which process finished first.
//!
//! After a pass, [`ungraded`] and [`deep`] can go on with the same program.

use std::path::PathBuf;

use build::programs::Programs;
use course::progress::Progress;
use course::source::Source;
use course::ungraded::Ungraded;
use course::{Context, stories, target};
use report::{CheckResult, ExerciseStatus, Summary, Text};
use system::Failure;
use system::meter::Meter;

use crate::Outcome;

pub(crate) mod blame;
mod compilation;
pub mod deep;
mod first_look;
mod found;
mod in_a_class;
mod jobs;
pub(crate) mod notes;
mod progress;
mod read;
mod request;
mod results;
mod run;
mod stop;
pub mod ungraded;

use deep::DeepCheck;
use first_look::FirstLook;
pub use jobs::{misbuilt, run_all};
use read::{Chapters, Entry};
pub use request::{PIPE_COLUMNS, Request, drawing_width};
pub use results::{result_with_checks, result_without_checks, stages};

/// Grades what was asked for.
///
/// # Errors
/// If the course itself does not compile.
pub fn grade(context: &Context, request: &Request<'_>, meter: &Meter) -> Result<Summary, Failure> {
    Work::read(context, request).grade(context, meter)
}

/// The sources that were asked for, as they were when they were read.
pub struct Work<'c> {
    request: &'c Request<'c>,
    chapters: Chapters<'c>,
    first_look: Option<FirstLook>,
}

impl<'c> Work<'c> {
    /// Reads the sources. One that can't be read is graded like one that does not compile.
    pub fn read(context: &Context, request: &'c Request<'c>) -> Work<'c> {
        // A token is checked by the program that plays it.
        let skip_stubs = request.replay.is_none();
        Work { request, chapters: read::read(context, request, skip_stubs), first_look: None }
    }

    /// Replays a failure of the one exercise as soon as that is compiled, and `tells` the result. It changes no verdict.
    #[must_use]
    pub fn replaying_first(self, failure: CheckResult, tells: impl FnOnce(CheckResult) + Send + 'static) -> Self {
        Work { first_look: Some(FirstLook { failure, tells: Box::new(tells) }), ..self }
    }

    /// Compiles them, and runs their checks.
    ///
    /// # Errors
    /// If the course itself does not compile.
    pub fn grade(self, context: &Context, meter: &Meter) -> Result<Summary, Failure> {
        self.grade_and_go_on(context, meter, None).map(|graded| graded.summary)
    }

    /// Compiles the one exercise whose token is replayed, and returns that run as the source of a test. `None` if the code
    /// does not compile, or the run does not end.
    ///
    /// # Errors
    /// If the course itself does not compile.
    pub fn into_test(self, context: &Context, meter: &Meter) -> Result<Option<String>, Failure> {
        let options = |entry: &Entry<'_>| vec!["--as-test".to_owned(), entry.wanted.exercise.types.join(", ")];
        Ok(self.replay_with(context, meter, options)?.and_then(|outcome| outcome.test))
    }

    /// As [`into_test`](Work::into_test), for the diagram of a run that passes.
    ///
    /// # Errors
    /// If the course itself does not compile.
    pub fn into_diagram(self, context: &Context, meter: &Meter) -> Result<Option<Text>, Failure> {
        Ok(self.replay_with(context, meter, |_| vec!["--draw".to_owned()])?.and_then(|outcome| outcome.passing_run))
    }

    fn replay_with(
        mut self,
        context: &Context,
        meter: &Meter,
        options: impl Fn(&Entry<'_>) -> Vec<String>,
    ) -> Result<Option<Outcome>, Failure> {
        let programs = Programs::new(context);
        compilation::compile(context, self.request, &mut self.chapters, &programs, meter)?;
        let job = |entry: &Entry<'_>| {
            let mut job = run::job(context, self.request, entry)?;
            job.options.extend(options(entry));
            Some(job)
        };
        let jobs: Vec<_> = self.chapters.iter().flat_map(|(_, entries)| entries).map(job).collect();
        Ok(run_all(&jobs, meter)?.into_iter().flatten().next())
    }

    /// As [`Work::grade`], with what follows a pass. The ungraded runs are made only for a learner, who is known by
    /// their progress before this check.
    ///
    /// # Errors
    /// If the course itself does not compile.
    pub fn grade_and_go_on(
        self,
        context: &Context,
        meter: &Meter,
        earlier: Option<&Progress>,
    ) -> Result<Graded, Failure> {
        let Work { request, mut chapters, first_look } = self;
        let programs = Programs::new(context);
        compilation::compile(context, request, &mut chapters, &programs, meter)?;
        in_a_class::refuse(context, request, &mut chapters);
        meter.begin_step("running the checks");
        let entries: Vec<&Entry<'_>> = chapters.iter().flat_map(|(_, entries)| entries).collect();
        let due = entries.iter().filter(|_| request.uses_found_runs()).map(|entry| found::Due::read(context, entry));
        let due = Vec::from_iter(due);
        let run = || run::run(context, request, &entries, meter);
        let outcomes = match (first_look, &entries[..]) {
            (Some(first_look), [only]) => first_look.before(context, request, only, run),
            _ => run(),
        }?;
        let mut summary = results::summary(context, &chapters, outcomes);
        stories::name_pages(context, &mut summary);
        let mut due = due.into_iter();
        for (entry, result) in entries.iter().zip(summary.exercises_mut()) {
            due.next().into_iter().for_each(|due| due.settle(context, request, entry, result));
            result.drop_repeated_notes();
        }
        // One schedule that is fine now does not mean that all are.
        if let Some(folder) = request.stories.as_ref().filter(|_| request.replay.is_none()) {
            stories::remove_old(folder, &summary);
        }
        let results = entries.iter().zip(summary.exercises());
        let passed =
            results.filter(|(entry, result)| entry.wanted.is_whole() && result.status == ExerciseStatus::Passed);
        let passed = &Vec::from_iter(passed.map(|(entry, _)| *entry));
        let compile = |id: &str| program(context, &request.source, id, &programs, meter).ok()?.ok();
        let check = earlier.map(|earlier| ungraded::Check { context, earlier, entries: &entries, passed });
        let ungraded = check.map(|check| check.ungraded(compile, &mut summary, request.stops)).unwrap_or_default();
        let passes = summary.exercises().all(|exercise| exercise.status == ExerciseStatus::Passed);
        let deep = match entries[..] {
            [only] if passes => DeepCheck::new(context, request, only, &summary, programs),
            _ => None,
        };
        Ok(Graded { summary, ungraded, deep })
    }
}

/// The results of a run, and what follows a pass.
#[derive(Debug)]
pub struct Graded {
    /// The verdicts.
    pub summary: Summary,
    /// What was found out for no points.
    pub ungraded: Vec<Ungraded>,
    /// The program for a deep check, if one exercise was asked for and passes.
    pub deep: Option<DeepCheck>,
}

/// Compiles one exercise as a check of it does. Returns the program, or why it does not compile.
pub fn program(
    context: &Context,
    source: &Source,
    id: &str,
    programs: &Programs,
    meter: &Meter,
) -> Result<Result<PathBuf, String>, Failure> {
    let request = Request::new(target::select(&context.course, &[id.to_owned()])?, source.clone());
    let mut chapters = read::read(context, &request, false);
    compilation::compile(context, &request, &mut chapters, programs, meter)?;
    let entry = chapters.into_iter().flat_map(|(_, entries)| entries).next().expect("an exercise was selected");
    Ok(entry.program.ok_or(entry.compiler))
}
