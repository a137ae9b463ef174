//! A whole run: sources, compiler, checks, summary.
//!
//! Each exercise is graded in a process of its own, as many at a time as the machine has cores. Results are put in the
//! order of `course.toml` afterwards, so nothing in the summary depends on which process finished first.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use report::{ChapterResult, CheckResult, CheckStatus, ExerciseResult, ExerciseStatus, Points, StageResult, Summary};

use crate::compile::{self, Settled, Unit};
use crate::course::{Chapter, Check, Staged};
use crate::guest::{self, Guest};
use crate::meter::Meter;
use crate::programs::{Programs, Turn};
use crate::source::Source;
use crate::supervise::{self, Job, Outcome};
use crate::target::{Part, Selection, Wanted};
use crate::{Context, Failure, advice, crates, fresh, own_log, play, scan, stories, stubs, target, unwritten};

mod jobs;
mod stop;

pub use jobs::{cores, misbuilt, parallel, run_all};
use stop::Stop;

/// What to grade and how.
#[derive(Clone, Debug)]
pub struct Request<'c> {
    /// Which exercises and checks.
    pub selection: Selection<'c>,
    /// Whose code.
    pub source: Source,
    /// Whether to try many more schedules.
    pub deep: bool,
    /// Whether a person waits, who needs no verdicts beyond the first stage that does not pass.
    pub stops: bool,
    /// Another seed than the usual one.
    pub seed: Option<u64>,
    /// Whether an exercise that builds on a log uses the same author's log.
    pub own_log: bool,
    /// A single schedule to run instead, of the only check selected.
    pub replay: Option<String>,
    /// Where to keep the stories of failures as pages, if anywhere.
    pub stories: Option<PathBuf>,
    /// The maximum number of columns of a drawing, if the stories go to a terminal. See [`drawing_width`].
    pub width: Option<usize>,
}

/// How many columns the terminal has for a drawing in a story. `None` if standard output is not a terminal.
pub fn drawing_width(context: &Context) -> Option<usize> {
    const INDENT: usize = 2;
    context.paint.columns().map(|columns| report::DRAWING_WIDTH.min(columns - INDENT))
}

impl Request<'_> {
    /// The options that the grading program is given besides exercise and checks.
    pub fn options(&self) -> Vec<String> {
        let seed = self.seed.iter().flat_map(|seed| ["--seed".to_owned(), seed.to_string()]);
        let replay = self.replay.iter().flat_map(|token| ["--replay".to_owned(), token.clone()]);
        let stories = self.stories.iter().flat_map(|folder| ["--stories".to_owned(), folder.display().to_string()]);
        let width = self.width.iter().flat_map(|width| ["--width".to_owned(), width.to_string()]);
        let deep = self.deep.then(|| "--deep".to_owned());
        deep.into_iter().chain(seed).chain(replay).chain(stories).chain(width).collect()
    }
}

/// An exercise on its way to a result.
struct Entry<'c> {
    wanted: &'c Wanted<'c>,
    /// Where the exercise's files are.
    unit: Unit,
    /// The exercise's source, or why there is none.
    source: Result<String, String>,
    /// rustc's messages if it does not compile.
    compiler: String,
    /// What the course can say about rustc's warnings, and then a note with these warnings.
    warnings: Vec<String>,
    program: Option<PathBuf>,
    /// Whether the source is more than the stub.
    begun: bool,
    /// Whether the source is still the stub, and is therefore not compiled.
    untouched: bool,
}

impl Entry<'_> {
    /// The exercise's source; empty if there is none.
    fn text(&self) -> &str {
        self.source.as_deref().unwrap_or_default()
    }

    /// Whether there is something to compile.
    fn is_compiled(&self) -> bool {
        self.source.is_ok() && !self.untouched
    }
}

/// Grades what was asked for.
///
/// # Errors
/// If the course itself does not compile.
pub fn grade(context: &Context, request: &Request<'_>, meter: &Meter) -> Result<Summary, Failure> {
    // A token is checked by the program that plays it.
    let skip_stubs = request.replay.is_none();
    let parts = request.selection.chapters.iter();
    let mut chapters: Chapters<'_> = parts.map(|part| (part, read(context, request, part, skip_stubs))).collect();
    let programs = Programs::new(context);
    compile(context, request, &mut chapters, &programs, meter)?;
    let entries: Vec<&Entry<'_>> = chapters.iter().flat_map(|(_, entries)| entries).collect();
    meter.stage("running the checks");
    let mut outcomes = run(context, request, &entries, meter)?.into_iter();
    let mut results = Vec::new();
    for (part, entries) in &chapters {
        let is_own = request.source == Source::Exercises && entries.iter().any(|entry| entry.begun);
        let added = is_own.then(|| crates::note(&context.root, part.chapter)).flatten();
        let exercises = entries.iter().zip(outcomes.by_ref()).map(|(entry, outcome)| {
            let mut result = result(entry, outcome);
            result.notes.extend(added.clone().filter(|_| entry.begun));
            result.notes.extend(entry.warnings.clone());
            result
        });
        results.push(chapter_result(part, exercises.collect()));
    }
    let mut summary = Summary::new(results, context.course.chapters.len());
    stories::name_pages(context, &mut summary);
    // One schedule that is fine now does not mean that all are.
    if let Some(folder) = request.stories.as_ref().filter(|_| request.replay.is_none()) {
        stories::remove_old(folder, &summary);
    }
    Ok(summary)
}

/// Runs the checks of each entry that has a program.
fn run(
    context: &Context,
    request: &Request<'_>,
    entries: &[&Entry<'_>],
    meter: &Meter,
) -> Result<Vec<Option<Outcome>>, Failure> {
    let stop = |entry: &&Entry<'_>| Stop::new(entry.wanted.exercise, entry.text(), request.stops);
    let stops: Vec<Stop> = entries.iter().map(stop).collect();
    let shares: Vec<Vec<Job>> =
        entries.iter().map(|entry| jobs::shares(job(context, request, entry), request.deep)).collect();
    let jobs: Vec<(&Job, &Stop)> =
        shares.iter().zip(&stops).flat_map(|(shares, stop)| shares.iter().map(move |job| (job, stop))).collect();
    let parts = jobs::run_each(&jobs, |(job, stop)| Some(supervise::run_for(*stop, job, &jobs::teller(job, meter))))?;
    let mut parts = parts.into_iter().flatten();
    let whole = |((entry, shares), stop): ((&&Entry<'_>, &Vec<Job>), &Stop)| {
        together(entry, parts.by_ref().take(shares.len())).map(|outcome| stop.trimmed(outcome))
    };
    Ok(entries.iter().zip(&shares).zip(&stops).map(whole).collect())
}

/// What the text of these exercises says for sure, before anything is compiled.
pub fn known_from_the_text(context: &Context, request: &Request<'_>) -> Vec<String> {
    let entries = request.selection.chapters.iter().flat_map(|part| read(context, request, part, true));
    let notes = |entry: Entry<'_>| {
        let id = &entry.wanted.exercise.id;
        scan::notes(entry.text()).into_iter().map(|note| format!("{id}, {note}")).collect::<Vec<_>>()
    };
    entries.flat_map(notes).collect()
}

/// Compiles one exercise as a check of it does. Returns the program, or why it does not compile.
pub fn program(
    context: &Context,
    source: &Source,
    id: &str,
    programs: &Programs,
    meter: &Meter,
) -> Result<Result<PathBuf, String>, Failure> {
    let (selection, source) = (target::select(&context.course, &[id.to_owned()])?, source.clone());
    let request = Request {
        selection,
        source,
        deep: false,
        stops: false,
        seed: None,
        own_log: false,
        replay: None,
        stories: None,
        width: None,
    };
    let parts = request.selection.chapters.iter();
    let mut chapters: Chapters<'_> = parts.map(|part| (part, read(context, &request, part, false))).collect();
    compile(context, &request, &mut chapters, programs, meter)?;
    let entry = chapters.into_iter().flat_map(|(_, entries)| entries).next().expect("an exercise was selected");
    Ok(entry.program.ok_or(entry.compiler))
}

/// Reads a chapter's exercises.
///
/// With `skip_stubs`, an exercise that is still the stub is not compiled. Its verdict is known: every check of a stub meets a
/// `todo!()`, which `prove` verifies. So the first check of a fresh clone compiles nothing, and nobody waits for other exercises' worlds.
fn read<'c>(context: &Context, request: &'c Request<'c>, part: &'c Part<'c>, skip_stubs: bool) -> Vec<Entry<'c>> {
    let read = |wanted: &'c Wanted<'c>| {
        let unit = request.source.unit(&context.root, part.chapter, &wanted.exercise.id);
        let source = request.source.read(context, &unit);
        // A file that can't be read doesn't compile, and the reason replaces rustc's messages.
        let compiler = source.as_ref().err().cloned().unwrap_or_default();
        let text = source.as_deref().unwrap_or_default();
        let begun = stubs::is_begun(&context.root, part.chapter, &wanted.exercise.id, text);
        let untouched = skip_stubs && stubs::is_untouched(&context.root, part.chapter, &wanted.exercise.id, text);
        Entry { wanted, unit, source, compiler, warnings: Vec::new(), program: None, begun, untouched }
    };
    part.exercises.iter().map(read).collect()
}

type Chapters<'c> = Vec<(&'c Part<'c>, Vec<Entry<'c>>)>;

/// Compiles what can be read: one package per chapter, or all of a folder as the guests of one program.
fn compile(
    context: &Context,
    request: &Request<'_>,
    chapters: &mut Chapters<'_>,
    programs: &Programs,
    meter: &Meter,
) -> Result<(), Failure> {
    let (source, mut guests) = (&request.source, Vec::new());
    // When all of somebody else's code is checked, one cargo run per chapter would take most of the time.
    let is_whole = *source != Source::Exercises && chapters.len() == context.course.chapters.len();
    let mut options = Vec::new();
    // Our own code seldom changes, and half of the time would be spent in it. The jail judges it as a learner's would be compiled.
    if is_whole && *source == Source::Solutions {
        options.extend(compile::for_packages(compile::GUESTS, &["opt-level=2", "debug-assertions=false"]));
    }
    for (part, entries) in &mut *chapters {
        let units: Vec<Unit> =
            entries.iter().filter(|entry| entry.is_compiled()).map(|entry| entry.unit.clone()).collect();
        match source.package(part.chapter).filter(|_| !request.own_log && !is_whole) {
            None => guests.extend(units.into_iter().map(|unit| Guest {
                name: unit.name.clone(),
                chapter: part.chapter.id.clone(),
                log: request.own_log.then(|| own_log::below(context, source, &unit.name)).flatten(),
                exercise: unit.name,
                file: unit.file,
                ..Guest::default()
            })),
            Some(package) if !units.is_empty() => {
                let turn = Turn::take(context, meter);
                meter.stage(&format!("compiling {}", part.chapter.id));
                let settled = package_of(context, part.chapter, &package, units, meter)?;
                settle(source, entries, &mut programs.keep(&turn, settled)?);
            }
            Some(_) => {}
        }
    }
    if !guests.is_empty() {
        let turn = Turn::take(context, meter);
        meter.stage("compiling the exercises");
        let mut settled = programs.keep(&turn, guest::build(context, meter, &turn, "folder", guests, &options)?)?;
        chapters.iter_mut().for_each(|(_, entries)| settle(source, entries, &mut settled));
    }
    Ok(())
}

fn package_of(
    context: &Context,
    chapter: &Chapter,
    package: &str,
    units: Vec<Unit>,
    meter: &Meter,
) -> Result<Settled, Failure> {
    // src, and the package above it.
    let folder = units.first().and_then(|unit| unit.file.ancestors().nth(2)).map(Path::to_path_buf);
    let text = OsString::from(fresh::text(folder, ""));
    let features = |units: &[Unit], of: &str| {
        // Other commands have compiled all of them under that name.
        let is_whole = units.len() == chapter.exercises.len();
        let names = if is_whole { vec!["default"] } else { units.iter().map(|unit| unit.name.as_str()).collect() };
        names.iter().map(|name| format!("{of}{name}")).collect::<Vec<_>>().join(",")
    };
    // The grading code stays the same when an exercise that does not compile is left out. Otherwise it would be
    // recompiled, which takes half a minute.
    let worlds = features(&units, &format!("{}/", chapter.id));
    compile::settle(&context.root, units, |units| {
        let features = format!("{worlds},{}", features(units, ""));
        let args = ["test", "--no-run", "-p", package, "--test", "grade", "--no-default-features", "--features"];
        let args: Vec<String> = args.into_iter().map(str::to_owned).chain([features]).collect();
        compile::cargo(context, meter, "grade", &args, &[(fresh::TEXT_ENV, text.clone())])
    })
}

/// Distributes the results of compiling to the entries.
fn settle(source: &Source, entries: &mut [Entry<'_>], settled: &mut Settled) {
    for entry in entries.iter_mut().filter(|entry| entry.is_compiled()) {
        let id = &entry.wanted.exercise.id;
        if let Some(warnings) = settled.warnings.get(id) {
            entry.warnings = advice::notes(&warnings.join("\n"), entry.text());
            entry.warnings.push(source.told(&warnings_note(warnings)));
        }
        match settled.refused.remove(id) {
            Some(messages) => entry.compiler = source.told(messages.trim_end()),
            None => entry.program = settled.program.clone(),
        }
    }
}

fn job(context: &Context, request: &Request<'_>, entry: &Entry<'_>) -> Option<Job> {
    // Kept plays are the learner's own tests: our solutions are not judged by them.
    let is_own = request.source != Source::Solutions && request.replay.is_none();
    let kept = if is_own { play::kept(context, &request.source, &entry.wanted.exercise.id) } else { Vec::new() };
    Some(Job {
        program: entry.program.clone()?,
        exercise: entry.wanted.exercise.id.clone(),
        checks: entry.wanted.by_stage(),
        unlisted: false,
        options: [request.options(), kept].concat(),
        budget: context.course.budget,
        time: None,
        apart: false,
    })
}

/// The combined outcome of all shares, with the checks in their order again.
fn together(entry: &Entry<'_>, shares: impl Iterator<Item = Outcome>) -> Option<Outcome> {
    let mut outcome = shares.reduce(|mut one, other| {
        one.checks.extend(other.checks);
        one.notes.extend(other.notes);
        one.fault = one.fault.or(other.fault);
        one
    })?;
    outcome.checks.sort_by_key(|check| entry.wanted.checks.iter().position(|name| *name == check.name));
    Some(outcome)
}

fn result(entry: &Entry<'_>, outcome: Option<Outcome>) -> ExerciseResult {
    let (wanted, text) = (entry.wanted, entry.text());
    match outcome {
        Some(outcome) => checked(wanted, text, entry.begun, outcome),
        None if entry.untouched => {
            let check = |name: &&str| CheckResult::new(*name, CheckStatus::NotImplemented, UNTOUCHED);
            let checks: Vec<CheckResult> = wanted.checks.iter().map(check).collect();
            ExerciseResult { status: ExerciseStatus::NotStarted, checks, ..unchecked(wanted, "", "") }
        }
        None => unchecked(wanted, text, &entry.compiler),
    }
}

/// The result of an exercise that does not compile, with rustc's messages.
pub fn unchecked(wanted: &Wanted<'_>, text: &str, compiler: &str) -> ExerciseResult {
    ExerciseResult {
        id: wanted.exercise.id.clone(),
        title: wanted.exercise.title.clone(),
        status: ExerciseStatus::DoesNotCompile,
        points: Points { earned: 0, possible: wanted.checks.iter().map(|name| worth(wanted, name)).sum() },
        checks: Vec::new(),
        stages: stages(wanted, &[]),
        compiler: compiler.to_owned(),
        notes: [advice::notes(compiler, text), scan::notes(text)].concat(),
    }
}

/// The result of an exercise whose checks have run. `begun` says whether `text` is more than the stub.
pub fn checked(wanted: &Wanted<'_>, text: &str, begun: bool, outcome: Outcome) -> ExerciseResult {
    let mut result = unchecked(wanted, text, "");
    result.status = if begun { ExerciseStatus::of(&outcome.checks) } else { ExerciseStatus::NotStarted };
    if result.status == ExerciseStatus::Failed {
        result.notes.splice(..0, unwritten::note(text, &outcome.checks));
    }
    result.points.earned =
        outcome.checks.iter().filter(|check| check.holds()).map(|check| worth(wanted, &check.name)).sum();
    result.stages = stages(wanted, &outcome.checks);
    result.checks = outcome.checks;
    result.notes.extend(outcome.notes);
    result
}

/// The stages of which a check is wanted, given the results so far.
pub fn stages(wanted: &Wanted<'_>, results: &[CheckResult]) -> Vec<StageResult> {
    let holds = |check: &&Check| results.iter().any(|result| result.name == check.name && result.holds());
    let result = |stage: Staged<'_>| StageResult {
        name: stage.stage.name.clone(),
        title: stage.stage.title.clone(),
        passed: stage.checks().all(|check| holds(&check)),
        points: Points {
            earned: stage.checks().filter(holds).map(|check| check.points).sum(),
            possible: stage.points(),
        },
        checks: stage.checks().map(|check| check.name.clone()).collect(),
    };
    let is_wanted = |stage: &Staged<'_>| stage.checks().any(|check| wanted.checks.contains(&check.name.as_str()));
    wanted.exercise.staged().filter(is_wanted).map(result).collect()
}

fn worth(wanted: &Wanted<'_>, name: &str) -> u32 {
    wanted.exercise.checks.iter().find(|check| check.name == name).map_or(0, |check| check.points)
}

/// The beginning of the note with rustc's warnings.
pub(crate) const WARNINGS: &str = "rustc has ";

/// The first warnings. Code that is half written has many, and they must not push the verdict off the screen.
fn warnings_note(warnings: &[String]) -> String {
    const SHOWN: usize = 2;
    let count = match warnings.len() {
        1 => "a warning".to_owned(),
        count @ ..=SHOWN => format!("{count} warnings"),
        count => format!("{count} warnings; these are the first"),
    };
    let shown = warnings[..warnings.len().min(SHOWN)].join("\n\n");
    shown
        .lines()
        .fold(format!("{WARNINGS}{count}:\n"), |note, line| format!("{note}\n{}", format!("  {line}").trim_end()))
}

const UNTOUCHED: &str = "not begun: the file is still unchanged";

fn chapter_result(part: &Part<'_>, exercises: Vec<ExerciseResult>) -> ChapterResult {
    let is_whole = |id: &str| part.exercises.iter().any(|wanted| wanted.exercise.id == id && wanted.is_whole());
    let has_passed = |id: &str| exercises.iter().any(|one| one.id == id && one.status == ExerciseStatus::Passed);
    ChapterResult {
        id: part.chapter.id.clone(),
        title: part.chapter.title.clone(),
        passed: part.chapter.passes(|id| is_whole(id) && has_passed(id)),
        exercises,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_warnings_are_shown_as_rustc_wrote_them() {
        let warnings = ["a", "b", "c"].map(|name| format!("warning: unused `{name}`\n --> x.rs:1:1"));
        let shown = crate::wrap::paragraphs(&warnings_note(&warnings), "", 80);
        let first = "rustc has 3 warnings; these are the first:\n\n  warning: unused `a`\n   --> x.rs:1:1\n";
        assert!(shown.starts_with(first) && shown.contains("`b`") && !shown.contains("`c`"), "{shown}");
    }
}
