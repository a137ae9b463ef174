//! The nodes of a lesson as a program for this machine: its solution and the mutants of its plays, as guests.
//!
//! It is compiled in the learner's build folder, so a check of the same exercise finds the harness and its chapter
//! compiled. The program is kept under a fingerprint of its sources, for the next start of the book.

use std::env::consts::EXE_SUFFIX;
use std::path::{Path, PathBuf};
use std::{fs, io, iter};

use build::guest::{self, Guest};
use build::programs::{self, BuildLock};
use build::{broken, compile, fresh};
use course::lessons::Lesson;
use course::{Context, specimen};
use report::play::{Answer, Request};
use supervise::play;
use system::meter::Meter;
use system::{Failure, files};
use tempfile::TempPath;

/// The program of a lesson.
#[derive(Clone, Debug)]
pub(super) struct Program(PathBuf);

/// The fingerprint of what all programs share.
fn engine_fingerprint(context: &Context) -> String {
    fresh::fingerprint(["harness", "Cargo.toml", "Cargo.lock"].map(|name| context.root.join(name)), "")
}

impl Program {
    /// Finds or compiles the program. Returns `None` if the meter was cancelled, as it is when another command wants
    /// to compile.
    pub(super) fn of(context: &Context, lesson: &Lesson, meter: &Meter) -> Option<Result<Program, Failure>> {
        let (sources, path) = match plan(context, lesson) {
            Ok(plan) => plan,
            Err(failure) => return Some(Err(failure)),
        };
        if path.is_file() {
            return Some(Ok(Program(path)));
        }
        BuildLock::in_background(context, meter, |build_lock| {
            // Another book may have compiled it while this one waited, and may be running it.
            if !path.is_file() {
                let built = compile(context, sources, build_lock, meter)?;
                keep(&built, &path).map_err(|error| files::cannot_write(&path, &error))?;
            }
            Ok(Program(path))
        })
    }

    /// The program, if it has been compiled from the present sources.
    pub(super) fn kept(context: &Context, lesson: &Lesson) -> Option<Program> {
        plan(context, lesson).ok().map(|(_, path)| Program(path)).filter(Program::exists)
    }

    /// Whether its file is still there. `cargo clean` removes it.
    pub(super) fn exists(&self) -> bool {
        self.0.is_file()
    }

    /// Plays a request with one of the lesson's mutants, or with the solution.
    pub(super) fn play(&self, context: &Context, mutant: Option<&str>, request: &Request) -> Result<Answer, Failure> {
        play::with(&self.0, &guest_name(mutant), context.course.budget, request)
    }
}

fn guest_name(mutant: Option<&str>) -> String {
    mutant.map_or("solution".to_owned(), |name| format!("mutant_{name}"))
}

/// The sources of a lesson's program, and where the program is kept.
fn plan(context: &Context, lesson: &Lesson) -> Result<(Vec<(Guest, String)>, PathBuf), Failure> {
    let folder = context.scratch().join("nodes").join(&lesson.id);
    let sources = sources(context, lesson, &folder)?;
    let text: String = sources.iter().flat_map(|(guest, code)| [guest.name.as_str(), code]).collect();
    let fingerprint = fresh::fingerprint([], &(engine_fingerprint(context) + &text));
    Ok((sources, folder.join("program").join(fingerprint + EXE_SUFFIX)))
}

/// Each guest with its code.
fn sources(context: &Context, lesson: &Lesson, folder: &Path) -> Result<Vec<(Guest, String)>, Failure> {
    let source = |mutant| {
        let name = guest_name(mutant);
        let file = folder.join(format!("{name}.rs"));
        let guest =
            Guest { name, file, chapter: lesson.chapter.clone(), exercise: lesson.id.clone(), ..Guest::default() };
        Ok((guest, specimen::code(context, &lesson.id, mutant)?))
    };
    iter::once(None).chain(lesson.plays.mutants().into_iter().map(Some)).map(source).collect()
}

fn compile(
    context: &Context,
    sources: Vec<(Guest, String)>,
    build_lock: &BuildLock,
    meter: &Meter,
) -> Result<PathBuf, Failure> {
    meter.begin_step("starting the compiler");
    let mut guests = Vec::new();
    for (guest, code) in sources {
        files::write_if_changed(&guest.file, &code).map_err(|error| files::cannot_write(&guest.file, &error))?;
        guests.push(guest);
    }
    // With settings of their own, these crates don't replace those of a learner's incremental build.
    let options = [
        compile::for_packages(compile::GUESTS, &["incremental=false"]),
        compile::for_packages(["guest"], &["strip=true"]),
    ];
    let built = guest::build(context, meter, build_lock, "book", guests, &options.concat())?;
    match (built.refused.first_key_value(), built.program) {
        (None, Some(program)) => Ok(program),
        (refused, _) => Err(Failure::new(format!(
            "{}\n\n{}",
            refused.map_or("", |(_, errors)| errors.trim_end()),
            broken::advice_for_refused_code(&context.root)
        ))),
    }
}

/// Puts the program in the place of all earlier ones. It arrives whole, or not at all.
fn keep(built: &Path, path: &Path) -> io::Result<()> {
    let folder = path.parent().expect("a program is in a folder");
    // Windows can't remove a program that another book is running.
    let _ = fs::remove_dir_all(folder);
    fs::create_dir_all(folder)?;
    let draft = TempPath::try_from_path(folder.join("draft"))?;
    programs::copy(built, &draft)?;
    Ok(draft.persist(path)?)
}
