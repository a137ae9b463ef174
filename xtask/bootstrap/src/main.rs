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
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{self, Command, Stdio};
use std::time::SystemTime;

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
    let program = match record::current_program(&record_path, root) {
        Some(program) => program,
        None => build_and_record(root, &this, &record_path)?,
    };
    become_it(Command::new(&program).args(env::args_os().skip(1)))
        .map_err(|error| format!("{} can't be started: {error}.", program.display()))
}

/// Builds the command, and returns the program to run.
fn build_and_record(root: &Path, this: &Path, record_path: &Path) -> Result<PathBuf, String> {
    let began = SystemTime::now();
    let built = build(root)?;
    // The build folder may be read-only, as in the image of an autograder.
    let Ok(copy) = copy_beside(this, &built) else { return Ok(built) };
    // Without a record, the next command asks cargo again.
    let _ = record::Build { root, bootstrap: this, built: &built, copy: &copy, began }.write(record_path);
    Ok(copy)
}

/// Builds the command, and returns its path. Cargo shows its progress and its errors.
fn build(root: &Path) -> Result<PathBuf, String> {
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.args(["build", "--package", "xtask", "--bin", "xtask", "--message-format=json-render-diagnostics"]);
    let output = cargo.current_dir(root).stderr(Stdio::inherit()).output();
    let output = output.map_err(|error| format!("cargo can't be started: {error}."))?;
    if !output.status.success() {
        process::exit(output.status.code().unwrap_or(CARGO_FAILED));
    }
    executable(&String::from_utf8_lossy(&output.stdout)).ok_or_else(|| {
        "cargo did not say where it has put the course's command.\n\nUse `cargo run --package xtask --` instead.".into()
    })
}

/// The last program that cargo's JSON messages name. A configuration may have chosen any folder for it.
fn executable(messages: &str) -> Option<PathBuf> {
    let mut letters = messages.rsplit_once("\"executable\":\"")?.1.chars();
    let mut path = String::new();
    loop {
        match letters.next()? {
            '"' => return Some(path.into()),
            '\\' => path.push(letters.next().filter(|letter| ['\\', '"'].contains(letter))?),
            letter => path.push(letter),
        }
    }
}

/// Copies `built` into a folder beside `this`. Each build has its own folder, because an earlier copy may be running.
fn copy_beside(this: &Path, built: &Path) -> io::Result<PathBuf> {
    let mut hasher = DefaultHasher::new();
    record::stamp(built).hash(&mut hasher);
    let folder = this.with_file_name(format!("{COPY_PREFIX}{:016x}", hasher.finish()));
    let copy = folder.join(built.file_name().unwrap_or_default());
    if copy.is_file() {
        return Ok(copy);
    }
    remove_other_copies(&folder);
    fs::create_dir_all(&folder)?;
    // It arrives in one step, because another command may be doing the same.
    let draft = folder.join(process::id().to_string());
    fs::copy(built, &draft)?;
    match fs::rename(&draft, &copy) {
        Err(error) if !copy.is_file() => Err(error),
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_program_is_read_from_cargos_messages_also_with_the_paths_of_windows() {
        let messages = r#"{"executable":null} {"executable":"C:\\my \"kurs\"\\ü.exe","fresh":true} {"success":true}"#;
        assert_eq!(executable(messages), Some(r#"C:\my "kurs"\ü.exe"#.into()));
        assert_eq!(executable(r#"{"executable":null}"#), None);
    }
}
