//! `cargo xtask check`.

use build::sandbox;
use course::progress::{self, Progress, Score, Sources, Standing};
use course::project::Project;
use course::route::Route;
use course::source::Source;
use course::syllabus::Followed;
use course::target::{self, Selection};
use course::{Context, paths, stories};
use report::{ChapterResult, ExerciseStatus, Summary};
use serde::Serialize;
use show::no_verdict;
use supervise::grade::{self, Graded, Request, Work};
use system::meter::Meter;
use system::{Exit, Failure, stdout};

use crate::cli::CheckArgs;
use crate::commands::{habits, own_log};

/// What `--json` prints.
#[derive(Serialize)]
struct Json<'a> {
    #[serde(flatten)]
    summary: &'a Summary,
    /// Only the learner's own work has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    score: Option<&'a Score>,
}

/// Grades what was asked for and shows it.
pub fn run(context: &Context, args: &CheckArgs) -> Result<Exit, Failure> {
    if let Some(project) = args.targets.iter().find_map(|target| Project::find(context, target)) {
        let commands = project.commands();
        return Err(Failure::new(format!(
            "`{}` is a project, and `check` grades only exercises.\n\n{commands}",
            project.name
        )));
    }
    let (targets, source) =
        paths::resolve(context, &args.targets, Source::from_options(args.root.as_deref(), args.solutions)?)?;
    let mut selection = target::select(&context.course, &targets)?;
    sandbox::enter(context, &source, args.permission.allow_unsandboxed)?;
    if args.log.is_some() {
        return own_log::run(context, args, &selection, source);
    }
    let meter = Meter::new();
    // A script gets the same JSON whatever is chosen, and a syllabus is only about the learner's own work.
    let is_led = !args.json && source == Source::Exercises;
    let (followed, note) = if is_led { Followed::or_note(context) } else { (None, None) };
    note.iter().for_each(|note| meter.note(note));
    let earlier = if is_led { load_progress(context, &meter) } else { Progress::default() };
    if let Some(followed) = followed.as_ref().filter(|_| !args.all) {
        followed.limit(&mut selection, &targets, &earlier);
    }
    let request = request(context, args, selection, source);
    let plain = context.plain();
    let context = if args.json { &plain } else { context };

    let before = Sources::now(&context.root, &context.course);
    let work = Work::read(context, &request);
    if !args.json {
        let notes = habits::edited_solutions(context, &request);
        notes.iter().for_each(|note| meter.note(&show::note(context.paint, note)));
    }
    let Graded { summary, ungraded, .. } = work.grade_and_go_on(context, &meter, is_led.then_some(&earlier))?;
    meter.clear();
    if is_led {
        // A check of the whole course mentions the prints of an exercise only once.
        let is_news = |id: &str| request.selection.explicit || earlier.status(id) != ExerciseStatus::Passed;
        let passed = summary.exercises().filter(|it| it.status == ExerciseStatus::Passed && is_news(&it.id));
        let notes = passed.filter_map(|exercise| habits::hidden_prints(context, &exercise.id));
        notes.for_each(|note| meter.note(&show::note(context.paint, &note)));
    }

    let standing = (request.source == Source::Exercises).then(|| {
        let limited = followed.as_ref().map(|followed| followed.for_record(&request.selection, &summary, &earlier));
        let recorded = limited.unwrap_or_else(|| summary.clone()).only_judged();
        let shown = if args.json { Vec::new() } else { show::failures_to_explain(&summary) };
        let (standing, notes) = progress::record(&context.root, &context.course, &before, &recorded, &shown);
        notes.iter().for_each(|note| meter.note(note));
        Standing { ungraded, ..standing }
    });
    let on_a_syllabus = followed.as_ref().zip(standing.as_ref());
    if args.json {
        let mut summary = summary.clone();
        summary.exercises_mut().for_each(report::ExerciseResult::keep_documented_fields);
        stdout::print_json(&Json { summary: &summary, score: standing.as_ref().map(|standing| &standing.score) });
    } else {
        let show = |summary: &Summary| match on_a_syllabus {
            Some((followed, standing)) => show::summary_on_a_syllabus(context, &request, summary, standing, followed),
            None => show::summary(context, &request, summary, standing.as_ref()),
        };
        stdout::print(&no_verdict::with_results(context, &summary, standing.as_ref(), show));
    }
    if let Some((followed, standing)) = on_a_syllabus
        && targets.is_empty()
        && !args.all
    {
        let is_judged = summary.exercises().all(|result| result.why_not_judged().is_none());
        return Ok(Exit::passed(
            is_judged && Route::new(&context.course, Some(followed), &standing.now, &standing.sources).next().is_none(),
        ));
    }
    Ok(Exit::passed(all_pass(context, &targets, &request.source, &summary)))
}

fn load_progress(context: &Context, meter: &Meter) -> Progress {
    let (progress, note) = Progress::load(&context.root);
    note.iter().for_each(|note| meter.note(note));
    progress
}

fn request<'c>(context: &Context, args: &CheckArgs, selection: Selection<'c>, source: Source) -> Request<'c> {
    Request {
        whole: false,
        deep: args.deep,
        stops: !args.all && !args.json,
        seed: args.seed,
        stories: stories::folder(context, &source, args.stories.as_deref()),
        width: (!args.json).then(|| grade::drawing_width(context)),
        ..Request::new(selection, source)
    }
}

/// Whether everything that was asked for passes. A chapter that is not written yet can't, if it was asked for by name;
/// in a run of the whole course it is ignored. Some exercises count [only if they are named](course::Exercise::counts_only_if_named),
/// but each of our own solutions has to pass.
fn all_pass(context: &Context, targets: &[String], source: &Source, summary: &Summary) -> bool {
    let empty = |chapter: &ChapterResult| chapter.exercises.is_empty();
    let asked = targets.is_empty() || !summary.chapters.iter().any(empty);
    let is_named = |id: &str| targets.iter().any(|target| target.split('/').next() == Some(id));
    let counts = |id: &str| {
        *source == Source::Solutions
            || is_named(id)
            || !context.course.exercise(id).is_some_and(|(_, exercise)| exercise.counts_only_if_named())
    };
    let passed = summary.exercises().filter(|it| counts(&it.id)).all(|it| it.status == ExerciseStatus::Passed);
    asked && passed && summary.exercises().next().is_some()
}
