//! The programs of a project, for `play` and `run`.

use std::path::PathBuf;

use course::Context;
use course::project::Project;
use system::Failure;
use system::meter::Meter;

use crate::compile::{self, BuildResult};
use crate::fresh;
use crate::programs::{BuildLock, Programs};

/// The command that a program is for.
#[derive(Clone, Copy)]
pub enum Purpose {
    /// `play`: the nodes in a simulation that a person steers.
    Play,
    /// `run`: the nodes as real processes.
    Run,
}

/// A fingerprint of the project's code.
pub fn fingerprint(project: &Project) -> String {
    fresh::fingerprint([project.folder.join("src")], "")
}

/// Compiles a program. Returns it, or else the messages of rustc or cargo: the manifest is the learner's too.
pub fn build(
    context: &Context,
    project: &Project,
    purpose: Purpose,
    programs: &Programs,
    meter: &Meter,
) -> Result<Result<PathBuf, String>, Failure> {
    let (feature, options) = match purpose {
        Purpose::Play => ("play", Vec::new()),
        // As for an exercise, so that both use one build of the runner.
        Purpose::Run => ("run", compile::for_packages(["real"], &["opt-level=2"])),
    };
    let name = &project.name;
    let program = format!("{name}-{feature}");
    let build_lock = BuildLock::take(context, meter);
    meter.begin_step(&format!("compiling {name}"));
    let args = ["build", "-p", name, "--bin", &program, "--features", feature].map(str::to_owned);
    let env = [(fresh::TEXT_ENV, fingerprint(project).into())];
    let output = compile::cargo(context, meter, &program, &[&args[..], &options].concat(), &env)?;
    meter.clear();
    let built = BuildResult { program: output.program.clone().filter(|_| output.success), ..BuildResult::default() };
    Ok(programs.keep(&build_lock, built)?.program.ok_or_else(|| output.error_text()))
}
