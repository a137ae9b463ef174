//! Whose code is debugged, how it is compiled, and which of its failures is meant.

use std::collections::BTreeSet;
use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use build::compile::{self, BuildResult};
use build::programs::{BuildLock, Programs};
use build::{fresh, handover};
use course::progress::Progress;
use course::project::Project;
use course::route::Route;
use course::source::{Source, Unit};
use course::syllabus::Followed;
use course::target::{self, Wanted};
use course::{Context, paths, stories, submission};
use report::CheckResult;
use supervise::grade::{self, Request};
use system::Failure;
use system::meter::Meter;

use crate::copy::ProbedCopy;

/// While cargo compiles the copy of a project, these name the project's `src`, and the copy of that.
const ORIGINAL_ENV: &str = "FAULTLINES_DEBUG_ORIGINAL";
const COPY_ENV: &str = "FAULTLINES_DEBUG_COPY";

/// The code of a failure.
pub enum Code {
    /// An exercise, from this source.
    Exercise(Source),
    /// A learner's project.
    Project(Project),
}

/// A failure of some code.
pub struct Subject {
    /// The code.
    pub code: Code,
    /// The name of its exercise or project.
    pub id: String,
    /// The check that the token names.
    pub check: String,
    /// The token of the failure.
    pub token: String,
    /// The fingerprint of the code when the command began.
    pub fingerprint: String,
    /// The folder of stories that gets its page; `None` if no page is wanted.
    pub pages: Option<PathBuf>,
}

impl Code {
    /// It changes when the code of this exercise or project does.
    fn fingerprint(&self, context: &Context, id: &str) -> String {
        match self {
            Code::Exercise(source) => stories::fingerprint(&source.units(&context.root, &context.course, id)),
            Code::Project(project) => fresh::fingerprint([project.folder.join("src")], ""),
        }
    }

    /// The folder in which the user expects the pages of this code.
    fn pages(&self, context: &Context, id: &str) -> PathBuf {
        let of_the_learner = match self {
            Code::Exercise(source) => stories::folder(context, source, None),
            Code::Project(_) => stories::folder(context, &Source::Exercises, None),
        };
        of_the_learner.unwrap_or_else(|| scratch(context, id).join("pages"))
    }
}

impl Subject {
    /// The failure that a token, an exercise or a check stands for. Without one, it is that of the exercise at hand. If a
    /// page is wanted, those of earlier versions of the code are removed, even if it has no failure any more.
    ///
    /// # Errors
    /// If there is no such thing, or it has no failure with a token.
    pub fn find(
        context: &Context,
        asked: Option<&str>,
        source: Source,
        wants_a_page: bool,
        meter: &Meter,
    ) -> Result<Self, Failure> {
        let asked = asked.map_or_else(|| exercise_at_hand(context), |text| Ok(text.trim().to_owned()))?;
        let is_token = asked.contains('@');
        let (name, id, code) = match Project::find(context, &asked) {
            Some(Project { name, .. }) if !is_token => {
                return Err(Failure::new(format!(
                    "`{name}` is a project, so `debug` needs the token of a failure.\n\nRun `cargo test -p {name}`. A test \
                     that fails prints its token at the end of the line `again:`."
                )));
            }
            Some(project) => (asked.clone(), project.name.clone(), Code::Project(project)),
            None => {
                let name = if is_token { target_of(&asked)?.to_owned() } else { paths::name(context, &asked)? };
                let id = only_exercise(context, &name)?;
                (name, id, Code::Exercise(source.clone()))
            }
        };
        let fingerprint = code.fingerprint(context, &id);
        let pages = wants_a_page.then(|| code.pages(context, &id));
        if let Some(folder) = &pages {
            stories::remove_outdated(context, folder, &id, &fingerprint);
        }
        let token = if is_token { asked } else { failure_of(context, &name, &source, &fingerprint, meter)? };
        let (_, check) = target_of(&token)?.split_once('/').ok_or_else(|| target::invalid_token(&token))?;
        Ok(Subject { code, id, check: check.to_owned(), token, fingerprint, pages })
    }

    /// Makes sure that everything which was read and compiled since [`find`](Subject::find) is the same code.
    ///
    /// # Errors
    /// If the code has changed meanwhile.
    pub fn refuse_if_changed(&self, context: &Context) -> Result<(), Failure> {
        if self.code.fingerprint(context, &self.id) == self.fingerprint {
            return Ok(());
        }
        Err(Failure::new(format!("`{}` has changed while `debug` was running.\n\nRun the command again.", self.id)))
    }

    /// The learner's files and folders. A layer of the course's own is none of them.
    pub fn originals(&self, context: &Context) -> Vec<PathBuf> {
        match &self.code {
            Code::Exercise(source) => {
                let units = source.units(&context.root, &context.course, &self.id);
                let beside = |unit: &Unit| {
                    let is_beside = |path: &&Path| path.parent() == unit.file.parent();
                    let helpers = submission::helper_files(unit);
                    Vec::from_iter(helpers.iter().filter_map(|file| Some(file.ancestors().find(is_beside)?.to_owned())))
                };
                let mut paths = Vec::from_iter(units.iter().flat_map(|unit| [unit.file.clone(), unit.folder.clone()]));
                let helpers: BTreeSet<PathBuf> =
                    units.iter().flat_map(beside).filter(|it| !paths.contains(it)).collect();
                paths.extend(helpers);
                paths
            }
            Code::Project(project) => vec![project.folder.join("src")],
        }
    }

    /// Whether the code runs in processes of its own, from which no probe can report.
    pub fn is_isolated(&self, context: &Context) -> bool {
        let Code::Exercise(source) = &self.code else { return false };
        scan::has_changing_static(&submission::compiled_text(&source.units(&context.root, &context.course, &self.id)))
    }

    /// Compiles the code, or else this copy of it. Returns the grading program, or rustc's messages.
    ///
    /// # Errors
    /// If the course itself does not compile.
    pub fn build(
        &self,
        context: &Context,
        copy: Option<&ProbedCopy>,
        programs: &Programs,
        meter: &Meter,
    ) -> Result<Result<PathBuf, String>, Failure> {
        match &self.code {
            Code::Exercise(source) => {
                let source = copy.map_or_else(|| source.clone(), |copy| Source::Folder(copy.folder.clone()));
                grade::program(context, &source, &self.id, programs, meter)
            }
            Code::Project(project) => build_project(context, project, copy, programs, meter),
        }
    }
}

/// The folder for the debugger's own files about an exercise or a project.
pub fn scratch(context: &Context, id: &str) -> PathBuf {
    context.scratch().join("debug").join(id)
}

fn exercise_at_hand(context: &Context) -> Result<String, Failure> {
    let (followed, _) = Followed::or_note(context);
    let (route, _) = Route::load(context, followed.as_ref());
    route.next().map(|next| next.exercise.id.clone()).ok_or_else(|| {
        Failure::new(
            "Every exercise has passed its last check.\n\nName the exercise or the token that you want to debug.",
        )
    })
}

/// The exercise and the check that a token names.
fn target_of(token: &str) -> Result<&str, Failure> {
    target::of_token(token).ok_or_else(|| target::invalid_token(token))
}

/// The id of the exercise that a target names.
fn only_exercise(context: &Context, name: &str) -> Result<String, Failure> {
    let selection = target::select(&context.course, &[name.to_owned()])?;
    match Vec::from_iter(selection.chapters.iter().flat_map(|part| &part.exercises))[..] {
        [only] => Ok(only.exercise.id.clone()),
        _ => Err(Failure::new(format!("`{name}` is more than one exercise.\n\nName one, or the token of a failure."))),
    }
}

/// The token of the failure that the learner has last seen among these checks, if their code is still the same.
fn shown_failure(context: &Context, wanted: &Wanted<'_>, fingerprint: &str) -> Option<String> {
    let verdicts = Progress::load(&context.root).0.entry(&wanted.exercise.id).promises;
    let mut of_wanted = wanted.checks.iter().filter_map(|name| verdicts.get(*name));
    of_wanted.find(|verdict| verdict.is_shown && verdict.source == fingerprint)?.replay.clone()
}

/// The token of the failure that a check of this target shows. The check is run unless that failure is on record.
fn failure_of(
    context: &Context,
    name: &str,
    source: &Source,
    fingerprint: &str,
    meter: &Meter,
) -> Result<String, Failure> {
    let selection = target::select(&context.course, &[name.to_owned()])?;
    let mut wanted = selection.chapters.iter().flat_map(|part| &part.exercises);
    if *source == Source::Exercises
        && let Some(token) = wanted.find_map(|wanted| shown_failure(context, wanted, fingerprint))
    {
        return Ok(token);
    }
    let width = Some(grade::drawing_width(context));
    let request = Request { stops: true, width, ..Request::new(selection.clone(), source.clone()) };
    let summary = grade::grade(context, &request, meter)?;
    meter.clear();
    let result = summary.exercises().next().expect("an exercise was selected");
    show::check_to_explain(result).and_then(|check| check.replay.clone()).ok_or_else(|| {
        let why = if !result.checks.is_empty() && result.checks.iter().all(CheckResult::holds) {
            format!("`{name}` passes, so it has no failure to step through.")
        } else {
            format!("`{name}` has no failing run yet: it does not compile, or has stopped at a `todo!()` or without a verdict.")
        };
        Failure::new(format!("{why}\n\n`cargo xtask check {name}` says more."))
    })
}

/// A project's manifest is the learner's, so cargo builds the project itself, and this program hands rustc the copy.
fn build_project(
    context: &Context,
    project: &Project,
    copy: Option<&ProbedCopy>,
    programs: &Programs,
    meter: &Meter,
) -> Result<Result<PathBuf, String>, Failure> {
    let name = project.name.as_str();
    let program = format!("{name}-play");
    let mut args = Vec::from(["build", "-p", name, "--bin", &program, "--features", "play"].map(str::to_owned));
    let mut variables: Vec<(&str, OsString)> = Vec::new();
    if let Some(copy) = copy {
        // With another setting, the results have files of their own, which no other build takes for the project's.
        args.extend(compile::for_packages([name], &["codegen-units=15"]));
        let wrapper =
            env::current_exe().map_err(|error| Failure::new(format!("This program can't find itself: {error}.")))?;
        variables.push(("RUSTC_WRAPPER", wrapper.into()));
        variables.push((ORIGINAL_ENV, project.folder.join("src").into()));
        variables.push((COPY_ENV, copy.folder.join("src").into()));
    }
    let build_lock = BuildLock::take(context, meter);
    meter.begin_step(&format!("compiling {name}"));
    let output = compile::cargo(context, meter, &program, &args, &variables)?;
    let built = BuildResult { program: output.program.clone().filter(|_| output.success), ..BuildResult::default() };
    Ok(programs.keep(&build_lock, built)?.program.ok_or_else(|| output.error_text()))
}

/// If cargo has started this program in place of rustc, runs rustc on the copy of the project.
pub fn run_as_wrapper_of_rustc() -> Option<Result<ExitCode, Failure>> {
    let original = Path::new(&env::var_os(ORIGINAL_ENV)?).canonicalize().ok()?;
    let copy = PathBuf::from(env::var_os(COPY_ENV)?);
    let swapped = |arg: OsString| {
        let path = Path::new(&arg).canonicalize().ok().filter(|path| path.is_file());
        path.and_then(|path| Some(copy.join(path.strip_prefix(&original).ok()?).into())).unwrap_or(arg)
    };
    let mut args = env::args_os().skip(1);
    Some(handover::exec(Command::new(args.next()?).args(args.map(swapped))))
}
