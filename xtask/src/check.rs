//! `cargo xtask check`.

use std::io::{self, Write};

use report::{ChapterResult, ExerciseStatus, Summary};

use crate::cli::CheckArgs;
use crate::grade::{self, Request};
use crate::meter::Meter;
use crate::progress::{self, Progress, Sources};
use crate::show::Standing;
use crate::source::Source;
use crate::{Context, Exit, Failure, own_log, show, stories, target};

mod paths;

/// Grades what was asked for and shows it.
pub fn run(context: &Context, args: &CheckArgs) -> Result<Exit, Failure> {
    let (targets, source) =
        paths::resolve(context, &args.targets, Source::asked(args.root.as_deref(), args.solutions)?)?;
    let selection = target::select(&context.course, &targets)?;
    if args.log.is_some() {
        return own_log::run(context, args, &selection, source);
    }
    let stories = stories::folder(context, &source, args.stories.as_deref());
    let width = grade::drawing_width(context).filter(|_| !args.json);
    let (deep, stops, seed) = (args.deep, !args.all && !args.json, args.seed);
    let request = Request { selection, source, deep, stops, seed, own_log: false, replay: None, stories, width };
    let plain = context.plain();
    let context = if args.json { &plain } else { context };
    let meter = Meter::new();
    // The result has these notes too, but compiling and running come before it.
    let known = if args.json { Vec::new() } else { grade::known_from_the_text(context, &request) };
    known.iter().for_each(|note| meter.note(&show::note(context.paint, note)));
    let before = Sources::now(&context.root, &context.course);
    let summary = grade::grade(context, &request, &meter)?;
    meter.clear();
    let mut standing = None;
    if request.source == Source::Exercises {
        let (earlier, note) = Progress::load(&context.root);
        let (now, notes) = progress::record(&context.root, &context.course, &before, &summary);
        note.iter().chain(&notes).for_each(|note| meter.note(note));
        standing = Some(Standing { earlier, now });
    }
    let text = if args.json { json(&summary) } else { show::summary(context, &request, &summary, standing.as_ref()) };
    print(&text);
    Ok(Exit::passed(all_pass(context, &targets, &summary)))
}

/// Whether everything that was asked for passes. A chapter that is not written yet can't, if it was asked for by name;
/// in a run of the whole course it is ignored. A warm-up counts only if it is named or required.
fn all_pass(context: &Context, targets: &[String], summary: &Summary) -> bool {
    let empty = |chapter: &ChapterResult| chapter.exercises.is_empty();
    let asked = targets.is_empty() || !summary.chapters.iter().any(empty);
    let is_named = |id: &str| targets.iter().any(|target| target.split('/').next() == Some(id));
    let counts = |id: &str| {
        is_named(id) || !context.course.exercise(id).is_some_and(|(_, exercise)| exercise.is_optional_warm_up())
    };
    let passed = summary.exercises().filter(|it| counts(&it.id)).all(|it| it.status == ExerciseStatus::Passed);
    asked && passed && summary.exercises().next().is_some()
}

fn json(summary: &Summary) -> String {
    let mut text = serde_json::to_string(summary).expect("a summary has only string keys");
    text.push('\n');
    text
}

/// Writes to standard output. A reader that has gone away (`| head`) is no reason to panic.
pub fn print(text: &str) {
    let mut out = io::stdout().lock();
    let _ = out.write_all(text.as_bytes()).and_then(|()| out.flush());
}
