//! `cargo xtask replay`: a failing run once more, with nothing folded.

use build::sandbox;
use course::project::Project;
use course::source::Source;
use course::{Context, stories, target};
use report::{CheckStatus, ExerciseResult, NoteKind, Reason};
use supervise::grade::{self, Graded, Request, Work};
use system::meter::Meter;
use system::{Exit, Failure, stdout};

use crate::cli::ReplayArgs;

/// Runs the schedule that the token stands for and shows what becomes of it.
pub fn run(context: &Context, args: &ReplayArgs) -> Result<Exit, Failure> {
    let token = args.token.trim();
    let target = target::of_token(token).ok_or_else(|| target::invalid_token(token))?;
    if let Some(Project { name, .. }) = Project::find(context, target) {
        return Err(Failure::new(format!(
            "`{name}` is a project, and `replay` is for exercises.\n\nA test that fails prints its own command, after \
             `again:`. This shows the run in a browser:\n  cargo xtask play {token}"
        )));
    }
    let selection = target::select(&context.course, &[target.to_owned()])?;
    if args.as_test {
        let mut wanted = selection.chapters.iter().flat_map(|part| &part.exercises);
        wanted.try_for_each(|wanted| wanted.exercise.need_a_file("--as-test"))?;
    }
    let source = Source::from_options(args.root.as_deref(), args.solutions)?;
    sandbox::enter(context, &source, args.permission.allow_unsandboxed)?;
    let stories = stories::folder(context, &source, None).filter(|_| !args.as_test);
    let own_log = args.log.is_some();
    let replay = Some(token.to_owned());
    // A whole run does not fit a screen anyway.
    let width = Some(context.paint.columns().map_or(report::DRAWING_WIDTH, |_| grade::drawing_width(context)));
    let request = Request { own_log, replay, stories, width, whole: args.whole, ..Request::new(selection, source) };
    let meter = Meter::new();
    let Graded { summary, .. } = Work::read(context, &request).grade_and_go_on(context, &meter, None)?;
    meter.clear();
    if let Some(notice) = show::no_verdict::notice(context.paint, &summary) {
        stdout::print(&notice);
        return Ok(Exit::NotPassed);
    }
    let exercise = summary.exercises().next().expect("a check was selected, so there is a result");
    if let Some(Reason::TokenRefused(reason)) = exercise.checks.first().and_then(|check| check.reason.as_ref()) {
        return Err(Failure::new(format!("`{}` can't be replayed: {reason}", intake::excerpt(token))));
    }
    if args.as_test && !exercise.checks.is_empty() {
        return print_test(context, &request, exercise, &meter);
    }
    let old_token = exercise.note(NoteKind::OldToken);
    if let Some(note) = old_token {
        stdout::print(&format!("{}\n\n", note.text.replace(". ", ".\n")));
    }
    let text = match exercise.checks.first() {
        Some(check) if check.status == CheckStatus::Holds => {
            let what = if old_token.is_some() { "Every run of the check" } else { "This schedule" };
            let work = old_token.is_none().then(|| Work::read(context, &request));
            let diagram = work.map(|work| work.into_diagram(context, &meter)).transpose()?.flatten();
            meter.clear();
            let diagram = diagram.map_or_else(String::new, |it| format!("\n{}", context.paint.text(&it, "  ")));
            format!("{}: {}\n{diagram}\n{what} keeps the promise now.\n", exercise.id, check.title())
        }
        Some(check) => show::story(context, exercise, check),
        None => show::details(context, exercise),
    };
    stdout::print(&text);
    Ok(Exit::passed(exercise.checks.first().is_some_and(report::CheckResult::holds)))
}

/// Prints the test, and says where it goes. Only the test is on the standard output, so that it can be appended to a file.
fn print_test(
    context: &Context,
    request: &Request<'_>,
    result: &ExerciseResult,
    meter: &Meter,
) -> Result<Exit, Failure> {
    if result.note(NoteKind::OldToken).is_some() {
        return Err(Failure::new(
            "This token is from an earlier version of the course, so its run can't be printed reliably.\n\n\
             Replay it without --as-test, and use the token that is printed then.",
        ));
    }
    let test = Work::read(context, request).into_test(context, meter)?;
    meter.clear();
    let test = test.ok_or_else(|| {
        Failure::new(
            "This run can't be printed as a test, because your code hangs in it or ends its process.\n\n\
             Replay it without --as-test to see where.",
        )
    })?;
    stdout::print(&format!("\n{test}"));
    let (chapter, _) = context.course.exercise(&result.id).expect("the result is of an exercise of the course");
    let promise = result.checks.first().map_or("", |check| &check.name);
    let test = Source::Exercises.test_command(&context.course, &result.id).expect("a chapter has a package");
    eprintln!(
        "\nPut this at the end of exercises/{}/src/{}.rs, and run it with\n  {test} --lib {promise}",
        chapter.dir, result.id
    );
    Ok(Exit::Ok)
}
