//! Where the course is.
//!
//! The current folder decides: a second checkout grades itself, not the first one. Outside of any course, a program
//! that still lies where cargo built it belongs to the course that it was built from. An installed one belongs to none:
//! its sources may be in cargo's cache, where nobody works.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde::Deserialize;
use system::{Failure, shell};

/// The listing at the top of a handout. It also marks a copy as one.
pub const HANDOUT_LISTING: &str = "handout.json";

/// Whether a command that needs the solutions can run in `root`.
///
/// # Errors
/// If they are not there, with what can be done instead.
pub fn need_solutions(root: &Path) -> Result<(), Failure> {
    if root.join("solutions").is_dir() {
        return Ok(());
    }
    let why = if root.join(HANDOUT_LISTING).exists() {
        "It is a copy for students, so nothing is wrong with it."
    } else {
        "The folder solutions/ was removed."
    };
    Err(Failure::new(format!(
        "This needs the reference solutions, and your copy of the course has none.\n{why}\n\n\
         `cargo xtask check` grades your own work without them.\n\
         If you are stuck, try `cargo xtask hint`."
    )))
}

/// The folder that holds `course.toml`, seen from the current folder, or else the course that this program belongs to.
pub fn root() -> Result<PathBuf, Failure> {
    let around = env::current_dir().ok().and_then(|current| upward(&current));
    around.or_else(own_course).ok_or_else(|| {
        Failure::new(
            "This folder is not inside a course: there is no course.toml in it or above it.\n\n\
             Go to your course, and run the command again.\n\
             If you have none yet, clone it, or make one with `faultlines init my-course`.",
        )
    })
}

/// The root of the course that this program was built from.
fn where_built() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(3).expect("this crate is in xtask/libraries")
}

/// The course that this program belongs to.
pub fn own_course() -> Option<PathBuf> {
    let built = where_built();
    let program = env::current_exe().ok()?;
    let is_ours = built.join("course.toml").is_file() && belongs_to(&program, built, || build_folders(built));
    is_ours.then(|| built.to_owned())
}

/// Whether a program that was built from `course` is still in it, or in a build folder elsewhere.
fn belongs_to(program: &Path, course: &Path, build_folders: impl FnOnce() -> Vec<PathBuf>) -> bool {
    let Ok(program) = program.canonicalize() else { return false };
    let holds_it = |folder: &Path| folder.canonicalize().is_ok_and(|folder| program.starts_with(folder));
    holds_it(course) || build_folders().iter().any(|folder| holds_it(folder))
}

/// The folders in which cargo builds `course`. Only cargo knows them, because any of its configurations may name them.
fn build_folders(course: &Path) -> Vec<PathBuf> {
    #[derive(Deserialize)]
    struct Metadata {
        target_directory: PathBuf,
        /// Cargo has it from version 1.91 on.
        build_directory: Option<PathBuf>,
    }
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    let said = cargo.args(["metadata", "--no-deps", "--offline", "--format-version=1"]).current_dir(course).output();
    let metadata = said.ok().and_then(|said| serde_json::from_slice::<Metadata>(&said.stdout).ok());
    metadata.into_iter().flat_map(|it| [Some(it.target_directory), it.build_directory]).flatten().collect()
}

/// The nearest folder from `start` upward that holds a `course.toml`.
fn upward(start: &Path) -> Option<PathBuf> {
    start.ancestors().find(|folder| folder.join("course.toml").is_file()).map(Path::to_path_buf)
}

/// Whether this program was built from the sources in `root`.
pub fn is_where_built(root: &Path) -> bool {
    where_built() == root
}

/// The build folder that this program is in, if it was built from `root`: a cargo configuration may have named a folder
/// other than `target`, and several checkouts may share it.
pub fn build_folder(root: &Path) -> Option<PathBuf> {
    let program = env::current_exe().ok().filter(|_| is_where_built(root))?;
    program.ancestors().find(|folder| folder.join("CACHEDIR.TAG").is_file()).map(Path::to_path_buf)
}

/// `path` relative to `root`, with `/` between its parts on every platform.
pub fn relative(root: &Path, path: &Path) -> String {
    let inside = path.strip_prefix(root).unwrap_or(path);
    inside.components().map(|part| part.as_os_str().to_string_lossy()).collect::<Vec<_>>().join("/").replace("//", "/")
}

/// `path` as one word of a command that is typed in the current folder.
pub fn shell_path(path: &Path) -> String {
    env::current_dir().map_or_else(|_| path.display().to_string(), |here| shell_path_from(&here, path))
}

/// The sentence that says how to restore a file or folder of the course, from the current folder. Somebody may have
/// edited it on purpose, so the command keeps what is there.
pub fn restore_advice(path: &Path) -> String {
    format!("`git stash push -- {}` brings it back, and keeps any changes in git's stash.", shell_path(path))
}

fn shell_path_from(here: &Path, path: &Path) -> String {
    let up = |(steps, above): (usize, &Path)| {
        Some(std::iter::repeat_n(Path::new(".."), steps).collect::<PathBuf>().join(path.strip_prefix(above).ok()?))
    };
    quoted(&here.ancestors().enumerate().find_map(up).unwrap_or_else(|| path.to_owned()))
}

/// `path` as one word of a command.
pub fn quoted(path: &Path) -> String {
    shell::word(path)
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    #[test]
    fn a_program_belongs_to_its_course_until_it_is_installed() {
        let scratch = Scratch::new("checkout-belongs");
        let belongs = |program: &str| {
            scratch.write(program, "");
            belongs_to(&scratch.0.join(program), &scratch.0.join("course"), || vec![scratch.0.join("shared")])
        };
        assert!(belongs("course/target/debug/xtask") && belongs("course/.faultlines/update/xtask"));
        assert!(belongs("shared/debug/xtask") && belongs("shared/debug/build/xtask/1a/out/waits"));
        assert!(!belongs("home/.cargo/bin/xtask") && !belongs("shared-tools/xtask"));
    }

    #[test]
    fn cargo_names_its_build_folders() {
        let course = testkit::root();
        assert!(build_folders(course).iter().any(|folder| folder.is_absolute()));
    }

    #[test]
    fn the_course_is_found_from_a_folder_deep_inside() {
        let here = Path::new(env!("CARGO_MANIFEST_DIR"));
        assert_eq!(upward(&here.join("src")).as_deref(), Some(testkit::root()));
    }

    #[cfg(unix)]
    #[test]
    fn a_path_in_a_command_leads_from_where_one_stands() {
        let word = |here: &str| shell_path_from(Path::new(here), Path::new("/my course/exercises/a.rs"));
        assert_eq!(word("/my course"), "exercises/a.rs");
        assert_eq!(word("/my course/lessons/src"), "../../exercises/a.rs");
        assert_eq!(word("/other"), "\"../my course/exercises/a.rs\"");
    }

    #[test]
    fn paths_are_told_from_the_root() {
        let root = Path::new("course");
        assert_eq!(relative(root, &root.join("exercises").join("a.rs")), "exercises/a.rs");
        assert_eq!(relative(root, Path::new("elsewhere")), "elsewhere");
    }
}
