//! What `cargo xtask` starts: it builds the command of the course, and runs a copy of it.
//!
//! A plain `cargo run --package xtask` has two faults on Windows, where cargo waits for a program instead of becoming it:
//!
//! - After every exit status other than 0, cargo prints `error: process didn't exit successfully`, unless it is quiet.
//!   A quiet cargo shows no progress. So the quiet one builds only this small program, which starts an ordinary one.
//! - A running program can't be replaced, so `cargo test` fails while `watch` runs. A copy is in nobody's way.
//!
//! Starting a second cargo for every command would take a tenth of a second. [`record`] says when it is not needed.

use std::env;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{self, Command};
use std::time::SystemTime;

use toolchain::rebuilding;

use record::Record;

mod cargo;
mod greeting;
mod record;

/// The exit status of `cargo run` if the program can't be built or started.
const CARGO_FAILED: i32 = 101;

/// How the name of a folder with a copy begins.
const COPY_PREFIX: &str = "xtask-";

fn main() {
    let status = run().unwrap_or_else(|failure| {
        let _ = writeln!(io::stderr(), "{failure}");
        CARGO_FAILED
    });
    process::exit(status);
}

fn run() -> Result<i32, String> {
    let package = env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from).unwrap_or_default();
    let root = package.ancestors().nth(2).ok_or("Only cargo can start this program. Run `cargo xtask`.")?;
    let this = env::current_exe().map_err(|error| format!("This program can't find its own file: {error}."))?;
    let record_path = this.with_file_name("xtask.record");
    let record = Record::load(&record_path);
    if !record_path.exists() && can_write_beside(&this) {
        greeting::show();
    }
    let program = match record.as_ref().and_then(|record| record.current_program(root)) {
        Some(program) => program.to_owned(),
        // The build folder may be read-only, as in the image of an autograder.
        None if !can_write_beside(&this) => cargo::build(root)?.program,
        None => rebuilding::announce(&scratch(root, &this), || build_and_record(root, &this, &record_path, record))?,
    };
    become_it(Command::new(&program).args(env::args_os().skip(1)))
        .map_err(|error| format!("{} can't be started: {error}.", program.display()))
}

/// The folder of the command's locks. It is found as by the command's `Context::scratch`.
fn scratch(root: &Path, this: &Path) -> PathBuf {
    let mut named = ["CARGO_TARGET_DIR", "CARGO_BUILD_TARGET_DIR"].into_iter().filter_map(env::var_os);
    let around = || this.ancestors().find(|folder| folder.join("CACHEDIR.TAG").is_file()).map(Path::to_owned);
    let target = named.find(|folder| !folder.is_empty()).map(PathBuf::from).or_else(around);
    root.join(target.unwrap_or_else(|| "target".into())).join("faultlines")
}

fn can_write_beside(this: &Path) -> bool {
    let trial = this.with_file_name(format!("xtask.{}", process::id()));
    fs::write(&trial, "").and_then(|()| fs::remove_file(&trial)).is_ok()
}

/// Builds the command, and returns the program to run. `last` is the record of the last build.
fn build_and_record(root: &Path, this: &Path, record_path: &Path, mut last: Option<Record>) -> Result<PathBuf, String> {
    if let Some(last) = &mut last {
        last.renew_changed_sources(root, record_path)?;
    }
    let mut began = SystemTime::now();
    let mut built = cargo::build(root)?;
    // A program that was not built here may be that of other sources, or may have been cut short by a power failure.
    let is_doubtful = built.is_reused && !last.is_some_and(|last| last.vouches_for(root, &built.program));
    if is_doubtful && record::renew_command(root, &built.program) {
        began = SystemTime::now();
        built = cargo::build(root)?;
    }
    let Some(digest) = record::digest(&built.program) else { return Ok(built.program) };
    let Ok(copy) = copy_beside(this, &built.program, &digest) else { return Ok(built.program) };
    let build =
        record::Build { root, bootstrap: this, built: &built.program, program_digest: &digest, copy: &copy, began };
    // Without a record, the next command asks cargo again.
    let _ = build.record().map(|record| record.save(record_path));
    Ok(copy)
}

/// Copies `built` into a folder beside `this`. Each build has its own folder, because an earlier copy may be running.
fn copy_beside(this: &Path, built: &Path, digest: &str) -> io::Result<PathBuf> {
    let folder = this.with_file_name(format!("{COPY_PREFIX}{digest}"));
    let copy = folder.join(built.file_name().unwrap_or_default());
    let is_whole = || record::digest(&copy).as_deref() == Some(digest);
    if is_whole() {
        return Ok(copy);
    }
    remove_other_copies(&folder);
    fs::create_dir_all(&folder)?;
    // It arrives in one step, because another command may be doing the same.
    let draft = folder.join(process::id().to_string());
    fs::copy(built, &draft)?;
    // After a power failure, a file may have its size and not its contents. Some network drives can't sync.
    let _ = File::options().write(true).open(&draft).and_then(|draft| draft.sync_all());
    match fs::rename(&draft, &copy) {
        Err(error) if !is_whole() => Err(error),
        _ => Ok(copy),
    }
}

/// On Windows a copy that is running stays, until a later build removes it.
fn remove_other_copies(kept: &Path) {
    let entries = kept.parent().and_then(|above| fs::read_dir(above).ok()).into_iter().flatten().flatten();
    for entry in entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(COPY_PREFIX)) {
        if entry.path() != kept {
            let _ = fs::remove_dir_all(entry.path());
        }
    }
}

/// Replaces this process, so that Ctrl-C and the exit status are those of the command.
#[cfg(unix)]
fn become_it(command: &mut Command) -> io::Result<i32> {
    Err(std::os::unix::process::CommandExt::exec(command))
}

/// Waits for the command. Ctrl-C reaches every process of the console, and the command decides what it means.
#[cfg(windows)]
fn become_it(command: &mut Command) -> io::Result<i32> {
    ctrlc::set_handler(|| {}).map_err(io::Error::other)?;
    Ok(command.status()?.code().unwrap_or(CARGO_FAILED))
}
