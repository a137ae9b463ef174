//! The second step: a program for each exercise that compiles, and rustc's messages for the others.

use std::ffi::OsString;
use std::path::Path;

use build::compile::{self, BuildResult};
use build::guest::{self, Guest};
use build::programs::{BuildLock, Programs};
use build::{advice, fresh};
use course::source::{Source, Unit};
use course::syllabus::Followed;
use course::{Chapter, Context, Exercise};
use report::{Note, NoteKind};
use system::Failure;
use system::meter::Meter;

use super::in_a_class;
use super::read::{Chapters, Entry};
use super::request::Request;

/// The profile of an exercise that is `optimised`. At level 1 rustc reuses unoptimised copies of generic functions, and with
/// more codegen units it can't inline those of a collection. With fewer, an edit takes a second longer to compile.
const OPTIMISED: [&str; 2] = ["opt-level=2", "codegen-units=4"];

/// The macro `grade!` of each chapter reads this variable when it is compiled.
const ISOLATED_ENV: &str = "FAULTLINES_ISOLATED";

/// Compiles what can be read: one package per chapter, or all of a folder as the guests of one program.
pub(super) fn compile(
    context: &Context,
    request: &Request<'_>,
    chapters: &mut Chapters<'_>,
    programs: &Programs,
    meter: &Meter,
) -> Result<(), Failure> {
    let source = &request.source;
    let mut guests = Vec::new();
    // When all of somebody else's code is checked, one cargo run per chapter would take most of the time.
    let is_whole = *source != Source::Exercises && chapters.len() == context.course.chapters.len();
    let mut options = Vec::new();
    // Our own code seldom changes, and half of the time would be spent in it. The jail judges it as a learner's would be compiled.
    if is_whole && *source == Source::Solutions {
        options.extend(compile::for_packages(compile::GUESTS, &["opt-level=2", "debug-assertions=false"]));
    }
    for (part, entries) in &mut *chapters {
        let package = source.package(part.chapter).filter(|_| !request.own_log && !is_whole);
        // The layers of an exercise may be in two packages, so they are always guests.
        let is_in_package = |entry: &&Entry<'_>| package.is_some() && entry.wanted.exercise.has_a_file();
        let (in_package, others): (Vec<_>, Vec<_>) =
            entries.iter().filter(|it| it.is_compiled()).partition(is_in_package);
        guests.extend(others.iter().map(|Entry { unit, is_isolated, .. }| {
            let guest = guest::of_exercise(context, source, part.chapter, &unit.name);
            let own_log = request.own_log.then(|| guest::own_log(context, source, &unit.name)).flatten();
            Guest { log: own_log.or(guest.log), is_isolated: *is_isolated, ..guest }
        }));
        let units: Vec<Unit> = in_package.iter().map(|entry| entry.unit.clone()).collect();
        let isolated = Vec::from_iter(in_package.iter().filter(|it| it.is_isolated).map(|it| it.unit.name.as_str()));
        let isolated = isolated.join(",");
        let Some(package) = package else { continue };
        for units in in_a_class::builds(context, source, units) {
            let build_lock = BuildLock::take(context, meter);
            meter.begin_step(&format!("compiling {}", part.chapter.id));
            meter.explain("your code and its checks");
            let build_result = package_of(context, part.chapter, &package, units.clone(), &isolated, meter)?;
            let entries = entries.iter_mut().filter(|entry| units.contains(&entry.unit));
            distribute(source, entries, &mut programs.keep(&build_lock, build_result)?);
        }
    }
    let (alone, together): (Vec<Guest>, _) = guests.into_iter().partition(Guest::has_helpers);
    let builds = [together].into_iter().chain(alone.into_iter().map(|guest| vec![guest]));
    for guests in builds.filter(|guests| !guests.is_empty()) {
        let build_lock = BuildLock::take(context, meter);
        meter.begin_step("compiling the exercises");
        let names: Vec<String> = guests.iter().map(|guest| guest.name.clone()).collect();
        let mut build_result =
            programs.keep(&build_lock, guest::build(context, meter, &build_lock, "folder", guests, &options)?)?;
        if !matches!(source, Source::Folder(_)) {
            // As in a package, files are named from the root.
            let root = context.root.join("").display().to_string();
            build_result.refused.values_mut().for_each(|messages| *messages = messages.replace(&root, ""));
        }
        let entries = chapters.iter_mut().flat_map(|(_, entries)| entries);
        distribute(source, entries.filter(|entry| names.contains(&entry.unit.name)), &mut build_result);
    }
    Ok(())
}

/// `isolated` has the ids of the exercises whose nodes get processes of their own, separated by commas.
fn package_of(
    context: &Context,
    chapter: &Chapter,
    package: &str,
    units: Vec<Unit>,
    isolated: &str,
    meter: &Meter,
) -> Result<BuildResult, Failure> {
    // src, and the package above it.
    let folder = units.first().and_then(|unit| unit.file.ancestors().nth(2)).map(Path::to_path_buf);
    let text = OsString::from(fresh::fingerprint(folder, ""));
    let features = |units: &[Unit], of: &str| {
        // Other commands have compiled all of them under that name.
        let is_whole = units.len() == chapter.exercises.iter().filter(|it| it.has_a_file()).count();
        let names = if is_whole { vec!["default"] } else { units.iter().map(|unit| unit.name.as_str()).collect() };
        names.iter().map(|name| format!("{of}{name}")).collect::<Vec<_>>().join(",")
    };
    // The grading code stays the same when an exercise that does not compile is left out. Otherwise it would be
    // recompiled, which takes half a minute.
    let related =
        related_in_the_syllabus(context, chapter, &units).into_iter().map(|id| format!("{}/{id}", chapter.id));
    let further = related.chain(guest::whole_chapters(context, &[chapter.id.clone()].into()));
    let worlds = further.fold(features(&units, &format!("{}/", chapter.id)), |worlds, it| format!("{worlds},{it}"));
    let gains = |unit: &Unit| chapter.exercises.iter().any(|it| it.id == unit.name && it.optimised);
    let optimised = compile::for_packages(units.iter().all(gains).then_some(package), &OPTIMISED);
    compile::build_what_compiles(&context.root, units, |units| {
        let features = format!("{worlds},{}", features(units, ""));
        let args = ["test", "--no-run", "-p", package, "--test", "grade", "--no-default-features", "--features"];
        let args: Vec<String> =
            args.into_iter().map(str::to_owned).chain([features]).chain(optimised.clone()).collect();
        compile::cargo(
            context,
            meter,
            "grade",
            &args,
            &[(fresh::TEXT_ENV, text.clone()), (ISOLATED_ENV, isolated.into())],
        )
    })
}

/// The exercises of the learner's syllabus that share grading code with these units, as a store does with its Raft.
/// Compiled with them from the start, the chapter stays the same when the learner goes on to the next of them.
fn related_in_the_syllabus<'c>(context: &Context, chapter: &'c Chapter, units: &[Unit]) -> Vec<&'c str> {
    let Ok(Some(followed)) = Followed::load(context) else { return Vec::new() };
    let uses = |user: &Exercise, used: &Exercise| user.id == used.id || user.needs.contains(&used.id);
    let is_compiled = |exercise: &&Exercise| units.iter().any(|unit| unit.name == exercise.id);
    let all = || chapter.exercises.iter();
    let used = Vec::from_iter(all().filter(|used| all().filter(is_compiled).any(|user| uses(user, used))));
    let related = all().filter(|user| used.iter().any(|used| uses(user, used)));
    related.map(|it| it.id.as_str()).filter(|id| !followed.tasks_of(id).is_empty()).collect()
}

/// Distributes the results of compiling to the entries.
fn distribute<'a, 'c: 'a>(
    source: &Source,
    entries: impl Iterator<Item = &'a mut Entry<'c>>,
    build_result: &mut BuildResult,
) {
    for entry in entries.filter(|entry| entry.is_compiled()) {
        let id = &entry.wanted.exercise.id;
        if let Some(warnings) = build_result.warnings.get(id) {
            entry.warnings = advice::notes(&warnings.join("\n"), entry.text()).into_iter().map(Note::from).collect();
            entry.warnings.push(NoteKind::Warnings.says(source.with_relative_paths(&warnings_note(warnings))));
        }
        match build_result.refused.remove(id) {
            Some(messages) => entry.compiler = source.with_relative_paths(messages.trim_end()),
            None => entry.program = build_result.program.clone(),
        }
    }
}

/// The first warnings. Code that is half written has many, and they must not push the verdict off the screen.
fn warnings_note(warnings: &[String]) -> String {
    const SHOWN: usize = 2;
    let count = match warnings.len() {
        1 => "a warning".to_owned(),
        count @ ..=SHOWN => format!("{count} warnings"),
        count => format!("{count} warnings; these are the first"),
    };
    let shown = warnings[..warnings.len().min(SHOWN)].join("\n\n");
    let lines = shown.lines().map(|line| format!("\n{}", format!("  {line}").trim_end()));
    format!("rustc has {count}:\n{}", String::from_iter(lines))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn on_the_short_way_raft_and_the_store_are_compiled_with_the_same_worlds() {
        let course = Context::load().unwrap();
        let scratch = testkit::Scratch::new("related");
        let context = Context { root: scratch.0.clone(), ..course.clone() };
        let chapter = course.course.chapter("ch07").unwrap();
        let related =
            |id| related_in_the_syllabus(&context, chapter, &[Source::Exercises.unit(&context.root, chapter, id)]);
        assert_eq!(related("raft"), [""; 0]);
        let exercises = ["paxos", "raft", "replicated_kv"].map(|id| format!("[[exercise]]\nid = '{id}'\n")).concat();
        scratch.write("docs/syllabuses/mine/step-01.toml", format!("title = 'One'\n{exercises}"));
        scratch.write(course::syllabus::choice::OWN, "name = 'mine'");
        assert_eq!(["raft", "replicated_kv"].map(related), [["raft", "replicated_kv"]; 2]);
        assert_eq!(related("paxos"), ["paxos"]);
    }

    #[test]
    fn the_first_warnings_are_shown_as_rustc_wrote_them() {
        let warnings = ["a", "b", "c"].map(|name| format!("warning: unused `{name}`\n --> x.rs:1:1"));
        let shown = system::wrap::paragraphs(&warnings_note(&warnings), "", 80);
        let first = "rustc has 3 warnings; these are the first:\n\n  warning: unused `a`\n   --> x.rs:1:1\n";
        assert!(shown.starts_with(first) && shown.contains("`b`") && !shown.contains("`c`"), "{shown}");
    }
}
