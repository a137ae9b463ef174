//! The [`Backend`] of the real command: the course's submissions, its grader, its reports.
//!
//! No step keeps state for the next. So merging results on another machine uses the same code as reporting a run that
//! has just ended.

use std::fs;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::thread;

use course::{Context, Course, required};
use jail::Jailer;
use report::{ChapterResult, ExerciseResult, ExerciseStatus};
use system::Failure;
use system::meter::Meter;

use crate::assignment::{AssignedExercise, Assignment, Plan};
use crate::backend::{Backend, Class, ListedSubmission, PreparedGrader, ReportData};
use crate::cli::{AutograderArgs, GradeArgs, Outputs, PrepareArgs};
use crate::compile;
use crate::digest::Digest;
use crate::exit::Exit;
use crate::formats::autograder::{self, Settings};
use crate::grader::Judges;
use crate::model::{ClassReport, Graded, Hidden, Trust};
use crate::oral_check;
use crate::packaging;
use crate::scores::{marks, totals};
use crate::submissions::{self, Limits};
use crate::toolchain::{Chapters, Toolchain};
use crate::work::{Answer, CompleteSubmission, Note, Source, Submission};

mod publish;
mod replaced;

/// The course in this checkout.
#[derive(Debug)]
pub struct ThisCourse(pub Context);

impl ThisCourse {
    /// Builds the judges for an assignment, and tries them. Also returns whether there is a jail.
    fn judges(&self, args: &GradeArgs, assignment: Assignment) -> Result<(Judges, bool), Failure> {
        // Compilers' messages go into reports, not to a terminal.
        let context = self.0.plain();
        let kit = build_toolchain(&context, &chapters_of(&assignment, &context))?;
        let jailed = match Jailer::new(kit.jailer.clone()).probe() {
            Ok(()) => true,
            Err(lack) if args.allow_unsandboxed => {
                eprintln!("note: submissions are graded without a sandbox, and can do whatever you can. {lack}");
                false
            }
            Err(lack) => return Err(no_jail_error(&lack)),
        };
        if jailed {
            check_not_exposed([Some(&context.root), Some(&args.submissions), args.assignment.as_ref()])?;
        }
        let bench = Judges::new(context, kit, jailed, args.seed, &assignment.hidden.seeds, workers(args))?;
        let bench = bench.with_time_factor(args.time_factor).with_sets(assignment.exercises);
        bench.self_test()?;
        Ok((bench, jailed))
    }
}

impl Backend for ThisCourse {
    fn list(&self, args: &GradeArgs) -> Result<Class, Failure> {
        let course = self.0.course.clone();
        let assignment = assignment(args, &course)?;
        let listing = if args.one {
            let mut one = submissions::one(&args.submissions)?;
            if let Some(rule) = &assignment.late {
                submissions::autograded::add_times(&mut one, &args.submissions, rule)?;
            }
            one
        } else {
            submissions::entries(&args.submissions, &course)?
        };
        let exercises: Vec<String> = assignment.exercises.iter().map(|set| set.id.clone()).collect();
        let seeds = assignment.fingerprint();
        let plan = Plan::of(&assignment);
        let known = Rc::new((course, assignment));
        let listed = |entry: submissions::Entry| {
            let known = Rc::clone(&known);
            ListedSubmission { name: entry.name.clone(), read: Box::new(move || read(&entry, &known.0, &known.1)) }
        };
        Ok(Class {
            name: name_of(args.assignment.as_ref().unwrap_or(&args.submissions)),
            submissions: listing.entries.into_iter().map(listed).collect(),
            exercises,
            plan,
            assignment: seeds,
            notes: listing.notes,
        })
    }

    fn prepare(&self, args: &GradeArgs, _class: &Class) -> Result<PreparedGrader, Failure> {
        let (judges, jailed) = self.judges(args, assignment(args, &self.0.course)?)?;
        Ok(PreparedGrader { grader: Box::new(judges), course: fingerprint(&self.0)?, jailed })
    }

    fn self_test(&self, args: &PrepareArgs) -> Result<(), Failure> {
        let context = self.0.plain();
        let assignment = args.assignment.as_ref().map(|file| Assignment::load(file, &context.course)).transpose()?;
        let chapters = assignment.as_ref().map_or(Chapters::All, |assignment| chapters_of(assignment, &context));
        let kit = build_toolchain(&context, &chapters)?;
        let lack = match Jailer::new(kit.jailer.clone()).probe() {
            Err(lack) if !args.allow_unsandboxed => return Err(no_jail_error(&lack)),
            probed => probed.err(),
        };
        Judges::new(context, kit, lack.is_none(), None, &[], 1)?.self_test()?;
        match lack {
            None => eprintln!(
                "Everything is built, and this machine has a sandbox for submissions: a program was compiled and run in it."
            ),
            Some(lack) => {
                eprintln!("Everything is built. A program was compiled and run, but without a sandbox. {lack}")
            }
        }
        Ok(())
    }

    fn plan(&self, assignment: &Path) -> Result<(Plan, String), Failure> {
        let assignment = Assignment::load(assignment, &self.0.course)?;
        Ok((Plan::of(&assignment), assignment.fingerprint()))
    }

    fn report(&self, plan: &Plan, class: &[CompleteSubmission]) -> Result<ClassReport, Failure> {
        let course = &self.0.course;
        let assignment = plan.assignment(course)?;
        let graded = class.iter().map(|whole| graded(whole, course, &assignment)).collect();
        Ok(ClassReport::new(assignment.title, graded))
    }

    fn publish(&self, published: ReportData<'_>, outputs: &Outputs) -> Result<(), Failure> {
        publish::publish(&self.0, published, outputs)
    }

    fn oral(&self, args: &GradeArgs, class: &[Submission], folder: &Path) -> Result<Exit, Failure> {
        let assignment = assignment(args, &self.0.course)?;
        let check = oral_check::Check::new(&self.0, args, &assignment, folder)?;
        let (judges, _) = self.judges(args, assignment)?;
        check.write(&judges, class, workers(args))
    }

    fn autograder(&self, args: &AutograderArgs) -> Result<(), Failure> {
        let context = &self.0;
        let text = match &args.assignment {
            Some(path) => Some(Assignment::load_with_text(path, &context.course)?.1),
            None => None,
        };
        let rustc = std::process::Command::new("rustc").arg("--version").output();
        let rustc = rustc.map_err(|error| Failure::new(format!("rustc can't be started: {error}.")))?;
        let toolchain = autograder::toolchain(&String::from_utf8_lossy(&rustc.stdout))?;
        let settings = Settings { toolchain, assignment: text, allow_unsandboxed: args.allow_unsandboxed };
        let files = autograder::folder(&settings, autograder::course(&context.root)?)?;
        publish::folder(&args.folder, &files)?;
        eprintln!(
            "{} is what Gradescope takes as an autograder; {} is the same as a zip, to be uploaded.",
            args.folder.display(),
            args.folder.with_extension("zip").display()
        );
        Ok(())
    }
}

/// How many exercises are worked on at a time.
fn workers(args: &GradeArgs) -> usize {
    args.jobs.or_else(|| thread::available_parallelism().ok()).map_or(1, NonZeroUsize::get)
}

fn chapters_of(assignment: &Assignment, context: &Context) -> Chapters {
    Chapters::for_exercises(&context.course, assignment.exercises.iter().map(|set| set.id.as_str()))
        .or_all_if_built(context)
}

/// Builds the tools for grading.
fn build_toolchain(context: &Context, chapters: &Chapters) -> Result<Toolchain, Failure> {
    if !cfg!(unix) {
        return Err(Failure::new(
            "A class can't be graded on this system: every process of a submission is a fork of another.\n\nGrade on Linux, \
             where submissions are sandboxed too; the Windows Subsystem for Linux, a virtual machine or a container will do.",
        ));
    }
    let meter = Meter::new();
    let kit = Toolchain::build_for(context, &meter, chapters)?;
    meter.clear();
    Ok(kit)
}

/// Checks that solutions, submissions and hidden seeds are not in a place that a jailed compiler may read.
fn check_not_exposed(paths: [Option<&PathBuf>; 3]) -> Result<(), Failure> {
    match paths.into_iter().flatten().find(|path| compile::is_exposed(path)) {
        None => Ok(()),
        Some(path) => Err(Failure::new(format!(
            "{} is in a folder that every compiler may read, such as /usr, so a submission could make the compiler \
             read and show it.\n\nMove the course, the submissions and the assignment elsewhere, such as your home \
             folder.",
            path.display()
        ))),
    }
}

fn no_jail_error(lack: &jail::Lack) -> Failure {
    Failure::new(format!(
        "Submissions can't be sandboxed here, so they are not graded: {lack}\n\n--allow-unsandboxed grades them anyway. \
         They can then do whatever you can, and every result says so."
    ))
}

fn assignment(args: &GradeArgs, course: &Course) -> Result<Assignment, Failure> {
    match &args.assignment {
        Some(file) => Assignment::load(file, course),
        None => Ok(Assignment::whole_course(course)),
    }
}

fn read(entry: &submissions::Entry, course: &Course, assignment: &Assignment) -> Submission {
    let mut found = entry.read(course, assignment, &Limits::default());
    let answer = |set: &AssignedExercise| {
        let (path, source) = match found.sources.remove(&set.id) {
            None => (None, Source::Missing),
            Some(Ok(source)) => (Some(source.path), Source::Text(source.code)),
            Some(Err(refusal)) => (None, Source::Refused(refusal.reason)),
        };
        Answer { exercise: set.id.clone(), path, source }
    };
    let answers: Vec<Answer> = assignment.exercises.iter().map(answer).collect();
    let mut notes = packaging::refusal_notes(&answers);
    notes.extend(entry.doubts.iter().cloned().map(Note::Doubt).chain(found.notes.into_iter().map(Note::Other)));
    Submission { name: found.name, origin: entry.origin.clone(), answers, notes }
}

/// The name of a file or folder without its extension, usable as the name of a folder of results.
fn name_of(path: &Path) -> String {
    let real = path.canonicalize().unwrap_or_else(|_| path.to_owned());
    let stem = if real.is_dir() { real.file_name() } else { real.file_stem() };
    stem.map_or_else(|| "class".to_owned(), |stem| stem.to_string_lossy().into_owned())
}

/// A submission's results, chapter by chapter, and what they are worth.
pub(crate) fn graded(whole: &CompleteSubmission, course: &Course, assignment: &Assignment) -> Graded {
    let usual = chapters(whole, course, assignment, 0);
    let hidden = 1..=assignment.hidden.seeds.len();
    let hidden: Vec<Hidden> =
        hidden.map(|number| Hidden { number, chapters: chapters(whole, course, assignment, number) }).collect();
    let marks = marks(assignment, &usual, &hidden);
    let (score, max_score) = totals(&marks);
    let ungraded = whole.parts.iter().filter(|part| part.verdict.why_not_graded.is_some());
    Graded {
        name: whole.name.clone(),
        origin: whole.origin.clone(),
        score,
        max_score,
        trust: whole.parts.iter().map(|part| part.verdict.trust).max().unwrap_or(Trust::Isolated),
        chapters: usual,
        marks,
        hidden,
        notes: whole.notes.iter().map(Note::to_string).collect(),
        ungraded_exercises: ungraded.map(|part| part.exercise.clone()).collect(),
        doubts: Note::doubts(&whole.notes),
    }
}

/// The results with the seed of that number, 0 for the usual one, for the chapters that have an assigned exercise.
fn chapters(whole: &CompleteSubmission, course: &Course, assignment: &Assignment, seed: usize) -> Vec<ChapterResult> {
    let is_whole = |id: &str| assignment.set(id).is_some_and(|set| set.up_to.is_none());
    let mut chapters = Vec::new();
    for chapter in &course.chapters {
        let its = |id: &str| whole.parts.iter().find(|part| part.exercise == id)?.verdict.results.get(seed).cloned();
        let with_titles = |exercise: &course::Exercise| {
            let mut result = its(&exercise.id)?;
            exercise.add_titles(&mut result.checks);
            Some(result)
        };
        let exercises: Vec<ExerciseResult> = chapter.exercises.iter().filter_map(with_titles).collect();
        if exercises.is_empty() {
            continue;
        }
        let has_passed = |id: &str| exercises.iter().any(|one| one.id == id && one.status == ExerciseStatus::Passed);
        let passed = chapter.passes(|id| is_whole(id) && has_passed(id));
        chapters.push(ChapterResult { id: chapter.id.clone(), title: chapter.title.clone(), passed, exercises });
    }
    chapters
}

/// A fingerprint of everything that decides verdicts: the harness, what it is built with, the course. It is the same on
/// every machine with the same checkout and compiler. The built programs need not be.
fn fingerprint(context: &Context) -> Result<String, Failure> {
    let mut digest = Digest::new("faultlines course 1");
    let mut paths: Vec<PathBuf> = Vec::new();
    for name in ["harness", "xtask", "Cargo.toml", "Cargo.lock", "course.toml", ".cargo/config.toml"] {
        collect(&context.root.join(name), &mut paths);
    }
    // No verdict depends on what is required, so the choice may change before a run is resumed.
    paths.retain(|path| *path != context.root.join(required::FILE));
    paths.sort();
    for path in &paths {
        let text = fs::read(path).map_err(|error| {
            Failure::new(format!("{} is part of the course and can't be read: {error}.", path.display()))
        })?;
        digest.add(course::checkout::relative(&context.root, path).as_bytes());
        // A project decides no verdict, so a new one must not stop a run from being resumed.
        let is_lock = path.ends_with("Cargo.lock");
        digest.add(&if is_lock { course::project::lock::without_projects(text) } else { text });
    }
    let rustc = std::process::Command::new("rustc").arg("--version").current_dir(&context.root).output();
    digest.add(&rustc.map_err(|error| Failure::new(format!("rustc can't be started: {error}.")))?.stdout);
    Ok(digest.finish())
}

/// The kinds of files that decide verdicts: code, manifests, recorded runs and histories, and certificates.
const SOURCE_EXTENSIONS: [&str; 6] = ["rs", "toml", "lock", "txt", "json", "pem"];

/// The files in `path`, without those that an editor or a build keeps beside them.
fn collect(path: &Path, found: &mut Vec<PathBuf>) {
    if path.is_file() {
        return found.push(path.to_owned());
    }
    for entry in fs::read_dir(path).into_iter().flatten().flatten() {
        let name = entry.file_name();
        let path = entry.path();
        let name = name.to_string_lossy();
        let is_source = SOURCE_EXTENSIONS.iter().any(|end| path.extension().is_some_and(|its| its == *end));
        if !name.starts_with('.') && name != "target" && (is_source || path.is_dir()) {
            collect(&path, found);
        }
    }
}

#[cfg(test)]
mod tests;
