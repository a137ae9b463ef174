//! The course that one stands in, and its own command.

use std::env;
use std::ffi::OsString;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, ExitStatus};

use crate::{old_rust, shown_build};

/// The top of the course that `folder` is in. Other tools have a `course.toml` too, so that file is not enough.
pub fn around(folder: &Path) -> Option<&Path> {
    folder.ancestors().find(|top| ["course.toml", "xtask/Cargo.toml"].iter().all(|file| top.join(file).is_file()))
}

/// The top of the course that the current folder is in.
pub fn here() -> Result<PathBuf, String> {
    let current = env::current_dir()
        .map_err(|error| format!("The current folder can't be read: {error}.\n\nGo to your course, and try again."))?;
    around(&current).map(Path::to_path_buf).ok_or_else(|| {
        format!(
            "{} is not inside a course.\n\nGo to your course, and run the command again.\n\
             If you have none yet, `faultlines init my-course` makes one.",
            current.display()
        )
    })
}

/// Builds the `xtask` of the course in `root`, and runs it in the current folder, so that paths mean what they say.
pub fn hand_over(root: &Path, args: &[OsString]) -> Result<ExitCode, String> {
    let mut cargo = Command::new("cargo");
    cargo.args(["build", "--message-format=json-render-diagnostics"]);
    // As `cargo xtask` does: the bootstrap builds the command and runs a copy. Courses before 0.4.0 have none.
    let bootstrap = root.join("xtask/bootstrap");
    if bootstrap.join("Cargo.toml").is_file() {
        cargo.args(["--quiet", "--package", "bootstrap", "--profile", "bootstrap"]);
        build_and_become(cargo, root, &bootstrap, args)
    } else {
        cargo.args(["--package", "xtask", "--bin", "xtask"]);
        build_and_become(cargo, root, &root.join("xtask"), args)
    }
}

/// The same with the `update` of another version, which is in the folder `version`.
pub fn hand_over_to_version(root: &Path, version: &Path, args: &[OsString]) -> Result<ExitCode, String> {
    let mut cargo = Command::new("cargo");
    cargo.args(["build", "--message-format=json-render-diagnostics", "--package", "update"]);
    cargo.arg("--manifest-path").arg(version.join("Cargo.toml"));
    // The course has compiled most of its dependencies already, and will need the others.
    if env::var_os("CARGO_TARGET_DIR").is_none() {
        cargo.arg("--target-dir").arg(root.join("target"));
    }
    build_and_become(cargo, root, &version.join("xtask/tools/update"), args)
}

/// Runs the program that `cargo` builds from the folder `package`, as `cargo run` would.
fn build_and_become(mut cargo: Command, root: &Path, package: &Path, args: &[OsString]) -> Result<ExitCode, String> {
    // Not `cargo run`, which builds with the settings of the current folder. `benches/` has other flags, for example.
    let built = shown_build::run(cargo.current_dir(root)).map_err(|error| {
        format!(
            "cargo can't be started: {error}.\n\n\
             The course needs Rust, and `cargo` on the PATH. Install it from https://rustup.rs."
        )
    })?;
    if !built.status.success() {
        // Cargo has said why.
        if shown_build::has_error_in_code(&String::from_utf8_lossy(&built.stderr)) {
            let _ = writeln!(io::stderr(), "\n{}", old_rust::advice(root, old_rust::rustc_of_cargo()));
        }
        return Ok(exit_code(built.status));
    }
    let program = executable(&String::from_utf8_lossy(&built.stdout))
        .ok_or("cargo did not say where it has put the course's command.\n\nUse `cargo xtask` instead.")?;
    let mut command = Command::new(&program);
    command.args(args).env("CARGO_MANIFEST_DIR", package);
    // With this name, the course's messages say `faultlines check` and not `cargo xtask check`.
    become_it(command.env("FAULTLINES_COMMAND", "faultlines"))
        .map_err(|error| format!("{program} can't be started: {error}."))
}

/// The last program that cargo's JSON messages name. A configuration may have chosen any folder for it.
fn executable(messages: &str) -> Option<String> {
    let mut letters = messages.rsplit_once("\"executable\":\"")?.1.chars();
    let mut path = String::new();
    loop {
        match letters.next()? {
            '"' => return Some(path),
            '\\' => path.push(letters.next().filter(|letter| ['\\', '"'].contains(letter))?),
            letter => path.push(letter),
        }
    }
}

fn exit_code(status: ExitStatus) -> ExitCode {
    ExitCode::from(status.code().and_then(|code| u8::try_from(code).ok()).unwrap_or(crate::BAD_QUESTION))
}

/// Replaces this process, so that Ctrl-C and the exit status are those of the command.
#[cfg(unix)]
fn become_it(command: &mut Command) -> io::Result<ExitCode> {
    Err(std::os::unix::process::CommandExt::exec(command))
}

/// Where a process can't become another program, it waits for it.
#[cfg(not(unix))]
fn become_it(command: &mut Command) -> io::Result<ExitCode> {
    command.status().map(exit_code)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_program_is_read_from_cargos_messages_also_with_the_paths_of_windows() {
        let messages = r#"{"executable":null} {"executable":"C:\\my \"kurs\"\\ü.exe","fresh":true} {"success":true}"#;
        assert_eq!(executable(messages).as_deref(), Some(r#"C:\my "kurs"\ü.exe"#));
        assert_eq!(executable(r#"{"executable":null}"#), None);
    }
}
