//! Keeps code that is not the user's own from using the user's rights: `--root`, or the path of another file.
//!
//! A command [decides](enter) once. From then on, the compiler of that code and every program that has it linked in start
//! through the launcher of the jail. Nothing else changes, so verdicts are the same as without it.
//! `harness/sandbox/jail/src/linux/course.rs` is the other side.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::OnceLock;
use std::time::UNIX_EPOCH;
use std::{env, fs, io};

use course::Context;
use course::source::Source;
use system::Failure;
use system::files::cannot_write;
use system::meter::Meter;

use crate::compile;
use crate::programs::BuildLock;

const KIND_ENV: &str = "FAULTLINES_JAIL";
const READS_ENV: &str = "FAULTLINES_JAIL_READS";
const WRITES_ENV: &str = "FAULTLINES_JAIL_WRITES";
const SEPARATOR: &str = "\u{1f}";

/// The folders of the harness that have answers in them.
const ANSWERS: [&str; 2] = ["specimens", "tests"];

static JAIL: OnceLock<Jail> = OnceLock::new();

struct Jail {
    launcher: PathBuf,
    /// The folder of the code.
    code: PathBuf,
}

/// What a program needs besides its code.
#[derive(Clone, Copy)]
pub enum Needs<'p> {
    /// A grading program may write stories into this folder.
    Check(Option<&'p Path>),
    /// A cluster has its files in this folder, and uses TCP.
    Cluster(&'p Path),
}

/// Jails the code of this source for the rest of the process, if it is in a folder that the user has named.
///
/// # Errors
/// If this machine has no jail, and running without one is not permitted.
pub fn enter(context: &Context, source: &Source, allow_unsandboxed: bool) -> Result<(), Failure> {
    let Source::Folder(code) = source else { return Ok(()) };
    match working_launcher(context)? {
        Ok(launcher) => drop(JAIL.set(Jail { launcher, code: code.clone() })),
        Err(_) if allow_unsandboxed => {}
        Err(lack) => {
            return Err(Failure::new(format!(
                "The code in {} was not run, because it can't be kept in a sandbox here. {lack}\n\nIf you trust it, add \
                 --allow-unsandboxed. It can then do whatever you can.",
                code.display()
            )));
        }
    }
    Ok(())
}

/// The launcher, or why nothing can be jailed.
fn working_launcher(context: &Context) -> Result<Result<PathBuf, String>, Failure> {
    if !cfg!(target_os = "linux") {
        return Ok(Err("That needs Linux.".to_owned()));
    }
    let meter = Meter::new();
    let _turn = BuildLock::take(context, &meter);
    meter.begin_step("building the sandbox");
    let output = compile::cargo(context, &meter, "jail", &["build", "-p", "jail"].map(str::to_owned), &[])?;
    meter.clear();
    let built = output.program.clone().filter(|_| output.success);
    let built = built.ok_or_else(|| output.failure(&context.root, "The sandbox does not compile"))?;
    let launchers = context.scratch().join("launchers");
    let launcher = keep(&built, &launchers).map_err(|error| cannot_write(&launchers, &error))?;
    Ok(match Command::new(&launcher).arg("--probe").stdin(Stdio::null()).output() {
        Ok(said) if said.status.success() => Ok(launcher),
        Ok(said) => Err(String::from_utf8_lossy(&said.stderr).trim().trim_start_matches("jail: ").to_owned()),
        Err(error) => Err(format!("Its launcher can't be started: {error}.")),
    })
}

/// Links a program to a name of its own. Another build may replace it while `play` or `run` still needs it.
fn keep(program: &Path, folder: &Path) -> io::Result<PathBuf> {
    let built = program.metadata()?.modified()?.duration_since(UNIX_EPOCH).unwrap_or_default();
    let kept = folder.join(format!("jail-{}", built.as_nanos()));
    if !kept.exists() {
        fs::create_dir_all(folder)?;
        fs::hard_link(program, &kept).or_else(|_| fs::copy(program, &kept).map(drop))?;
    }
    Ok(kept)
}

/// A command that starts a program, in the jail if one was [entered](enter).
///
/// # Errors
/// If the folder that the program may write to can't be made.
pub fn command(program: &Path, needs: Needs<'_>) -> io::Result<Command> {
    let Some(Jail { launcher, code }) = JAIL.get() else { return Ok(Command::new(program)) };
    let (kind, folder) = match needs {
        Needs::Check(stories) => ("check", stories),
        Needs::Cluster(folder) => ("cluster", Some(folder)),
    };
    folder.map_or(Ok(()), fs::create_dir_all)?;
    let mut command = Command::new(launcher);
    command
        .arg(program)
        .env(KIND_ENV, kind)
        .env(READS_ENV, list([code.clone()]))
        .env(WRITES_ENV, list(folder.map(Path::to_owned)));
    Ok(command)
}

/// The variables with which cargo compiles guests in the jail, if one was [entered](enter). Their code is in `folders`.
pub(super) fn compiler_variables(context: &Context, folders: Vec<PathBuf>) -> Vec<(&'static str, OsString)> {
    let Some(Jail { launcher, code }) = JAIL.get() else { return Vec::new() };
    // rustc's messages quote the harness and the libraries.
    let home = env::var_os("CARGO_HOME").map(PathBuf::from).or_else(|| Some(env::home_dir()?.join(".cargo")));
    let quoted =
        without_answers(&context.root.join("harness")).into_iter().chain(home.map(|it| it.join("registry/src")));
    let reads = list(folders.into_iter().chain([code.clone()]).chain(quoted));
    vec![
        ("RUSTC_WRAPPER", launcher.into()),
        (KIND_ENV, "rustc".into()),
        (READS_ENV, reads),
        (WRITES_ENV, OsString::new()),
    ]
}

/// The fewest paths that cover a folder except for its [`ANSWERS`].
fn without_answers(folder: &Path) -> Vec<PathBuf> {
    let entries = Vec::from_iter(fs::read_dir(folder).into_iter().flatten().flatten());
    let of_entry = |entry: &fs::DirEntry| match entry.file_type() {
        _ if ANSWERS.iter().any(|name| entry.file_name() == *name) => Vec::new(),
        Ok(kind) if kind.is_dir() => without_answers(&entry.path()),
        _ => vec![entry.path()],
    };
    let paths = Vec::from_iter(entries.iter().flat_map(of_entry));
    if paths.iter().cloned().eq(entries.iter().map(fs::DirEntry::path)) { vec![folder.to_owned()] } else { paths }
}

fn list(paths: impl IntoIterator<Item = PathBuf>) -> OsString {
    paths.into_iter().flat_map(|path| [path.into_os_string(), SEPARATOR.into()]).collect()
}
