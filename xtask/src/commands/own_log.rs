//! `check --log mine`: runs an exercise that builds on a log with the log that its author has written.
//!
//! Exercises that build on a log are given one that works, so that nobody is stuck because of an earlier chapter. This
//! is for pride: it earns nothing, and is not part of any verdict.

use build::guest::LOG;
use course::source::Source;
use course::target::{self, Selection};
use course::{Context, Course, Exercise};
use report::{ExerciseStatus, Summary};
use supervise::grade::{self, Graded, Request, Work};
use system::meter::Meter;
use system::{Exit, Failure, stdout};

use crate::cli::CheckArgs;

/// Runs the one promise that can be judged on any log, if that log passes by itself.
///
/// # Errors
/// If what was asked for builds on no log, or the course does not compile.
pub fn run(context: &Context, args: &CheckArgs, selection: &Selection<'_>, source: Source) -> Result<Exit, Failure> {
    let asked: Vec<&Exercise> =
        selection.chapters.iter().flat_map(|part| &part.exercises).map(|wanted| wanted.exercise).collect();
    let [Exercise { id, on_logs: Some(promise), .. }] = asked[..] else { return Err(no_log(&context.course)) };
    let meter = Meter::new();
    // If a check has no verdict, this says so, and returns no summary.
    let grade = |target: String, own_log| -> Result<Option<Summary>, Failure> {
        let selection = target::select(&context.course, &[target])?;
        let source = source.clone();
        let deep = args.deep;
        let seed = args.seed;
        let width = (!args.json).then(|| grade::drawing_width(context));
        let request = Request {
            selection,
            source,
            deep,
            stops: false,
            seed,
            own_log,
            replay: None,
            stories: None,
            width,
            whole: false,
        };
        let Graded { summary, .. } = Work::read(context, &request).grade_and_go_on(context, &meter, None)?;
        meter.clear();
        let notice = show::no_verdict::notice(context.paint, &summary);
        notice.iter().for_each(|notice| stdout::print(notice));
        Ok(notice.is_none().then_some(summary))
    };
    let passes = |summary: &Summary| summary.exercises().all(|exercise| exercise.status == ExerciseStatus::Passed);
    let Some(of_the_log) = grade(LOG.to_owned(), false)? else { return Ok(Exit::NotPassed) };
    if !passes(&of_the_log) {
        stdout::print(&format!(
            "Your `{LOG}` does not pass yet, so nothing is run on it: `cargo xtask check {LOG}` says why.\n\n`cargo \
             xtask check {id}` gives your `{id}` a log that works.\n"
        ));
        return Ok(Exit::passed(false));
    }
    let Some(mut summary) = grade(format!("{id}/{promise}"), true)? else { return Ok(Exit::NotPassed) };
    for result in summary.chapters.iter_mut().flat_map(|chapter| &mut chapter.exercises).flat_map(|it| &mut it.checks) {
        // The token with the option that has to be typed with it.
        result.replay = result.replay.take().map(|token| format!("{token} --log mine"));
    }
    let text: String = summary.exercises().map(|exercise| show::details(context, exercise)).collect();
    let end = if passes(&summary) {
        format!("Your `{id}` runs on the log that you have written yourself.")
    } else {
        match grade(id.to_owned(), false)? {
            None => String::new(),
            Some(alone) if passes(&alone) => format!(
                "Each passes on its own, so one of them relies on something that the other does not promise. `cargo \
             xtask lesson ch07#{LOG}` explains both sides."
            ),
            Some(_) => {
                format!("Your `{id}` does not pass on the course's own log either: `cargo xtask check {id}` says why.")
            }
        }
    };
    stdout::print(&format!("{text}\n{end}\n"));
    Ok(Exit::passed(passes(&summary)))
}

fn no_log(course: &Course) -> Failure {
    let stand = course.chapters.iter().flat_map(|chapter| &chapter.exercises).filter(|it| it.on_logs.is_some());
    let names: Vec<String> = stand.map(|exercise| format!("`cargo xtask check {} --log mine`", exercise.id)).collect();
    Failure::new(format!("`--log` takes a single exercise that builds on a log: {}.", names.join(" or ")))
}
