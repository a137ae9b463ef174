//! Whose code is debugged, how it is compiled, and which of its failures is meant.

use std::collections::BTreeSet;
use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use report::CheckResult;
use xtask::build::compile::{self, BuildResult};
use xtask::build::handover;
use xtask::build::programs::{BuildLock, Programs};
use xtask::course::progress::{Progress, Sources};
use xtask::course::project::Project;
use xtask::course::route::Route;
use xtask::course::source::{Source, Unit};
use xtask::course::syllabus::Followed;
use xtask::course::{paths, scan, stories, submission, target};
use xtask::supervise::grade::{self, Request};
use xtask::system::meter::Meter;
use xtask::{Context, Failure, show};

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
}

impl Subject {
    /// The failure that a token, an exercise or a check stands for. Without one, it is that of the exercise at hand.
    ///
    /// # Errors
    /// If there is no such thing, or it has no failure with a token.
    pub fn find(context: &Context, asked: Option<&str>, source: Source, meter: &Meter) -> Result<Self, Failure> {
        let asked = asked.map_or_else(|| exercise_at_hand(context), |text| Ok(text.trim().to_owned()))?;
        let project = Project::find(context, &asked);
        let token = match &project {
            _ if asked.contains('@') => asked,
            None => failure_of(context, &paths::name(context, &asked)?, &source, meter)?,
            Some(Project { name, .. }) => {
                return Err(Failure::new(format!(
                    "`{name}` is a project, so `debug` needs the token of a failure.\n\nRun `cargo test -p {name}`. A test \
                     that fails prints its token at the end of the line `again:`."
                )));
            }
        };
        let named = target::of_token(&token).ok_or_else(|| target::invalid_token(&token))?;
        if project.is_none() {
            target::select(&context.course, &[named.to_owned()])?;
        }
        let (id, check) = named.split_once('/').ok_or_else(|| target::invalid_token(&token))?;
        let code = project.map_or(Code::Exercise(source), Code::Project);
        Ok(Subject { code, id: id.to_owned(), check: check.to_owned(), token })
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

    /// The folder in which the learner expects the pages of this code, if there is one.
    pub fn stories(&self, context: &Context) -> Option<PathBuf> {
        match &self.code {
            Code::Exercise(source) => stories::folder(context, source, None),
            Code::Project(_) => stories::folder(context, &Source::Exercises, None),
        }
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

fn exercise_at_hand(context: &Context) -> Result<String, Failure> {
    let (followed, _) = Followed::or_note(context);
    let (route, _) = Route::load(context, followed.as_ref());
    route.next().map(|next| next.exercise.id.clone()).ok_or_else(|| {
        Failure::new(
            "Every exercise has passed its last check.\n\nName the exercise or the token that you want to debug.",
        )
    })
}

/// The token of the failure that a check of this target shows. The check is run unless its result is on record.
fn failure_of(context: &Context, name: &str, source: &Source, meter: &Meter) -> Result<String, Failure> {
    let selection = target::select(&context.course, &[name.to_owned()])?;
    let wanted = Vec::from_iter(selection.chapters.iter().flat_map(|part| &part.exercises));
    let [wanted] = wanted[..] else {
        return Err(Failure::new(format!(
            "`{name}` is more than one exercise.\n\nName one, or the token of a failure."
        )));
    };
    let id = &wanted.exercise.id;
    if *source == Source::Exercises {
        let entry = Progress::load(&context.root).0.entry(id);
        let fingerprint = Sources::one(&context.root, &context.course, id);
        let recorded = |name: &String| {
            let verdict = entry.promises.get(name).filter(|verdict| verdict.source == fingerprint)?;
            let mut check = CheckResult::new(name, verdict.status, "");
            check.replay.clone_from(&verdict.replay);
            Some((check, verdict.promise.clone()))
        };
        // The checks after the first stage that fails are not run, so they have no current verdict.
        let current = Vec::from_iter(wanted.by_stage().iter().map_while(recorded));
        let mut failures = current.into_iter().filter(|(check, _)| !check.holds());
        if let (Some((only, _)), None) = (failures.next(), failures.next())
            && let Some(token) = only.replay
        {
            return Ok(token);
        }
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
