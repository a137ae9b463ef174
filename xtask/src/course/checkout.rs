//! Where the course is.
//!
//! The current folder decides: a second checkout grades itself, not the first one. Outside of any course, a program
//! that still lies where cargo built it belongs to the course that it was built from. An installed one belongs to none:
//! its sources may be in cargo's cache, where nobody works.

use std::env;
use std::path::{Path, PathBuf};

use crate::Failure;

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

fn own_course() -> Option<PathBuf> {
    let built = Path::new(env!("CARGO_MANIFEST_DIR")).parent()?;
    let program = env::current_exe().ok()?;
    (built.join("course.toml").is_file() && belongs_to(&program, built)).then(|| built.to_owned())
}

/// Whether a program that was built from `course` is still in it, or in a build folder elsewhere.
fn belongs_to(program: &Path, course: &Path) -> bool {
    let (Ok(program), Ok(course)) = (program.canonicalize(), course.canonicalize()) else { return false };
    // Cargo keeps this file beside the programs that it builds. Tests and examples are one folder further down.
    let is_where_cargo_builds = |folder: &Path| folder.join(".cargo-lock").is_file();
    program.starts_with(course) || program.ancestors().skip(1).take(2).any(is_where_cargo_builds)
}

/// The nearest folder from `start` upward that holds a `course.toml`.
fn upward(start: &Path) -> Option<PathBuf> {
    start.ancestors().find(|folder| folder.join("course.toml").is_file()).map(Path::to_path_buf)
}

/// Whether this program was built from the sources in `root`.
pub fn is_where_built(root: &Path) -> bool {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent() == Some(root)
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

/// The sentence that says how to restore a file or folder of the course, from the current folder.
pub fn restore_advice(path: &Path) -> String {
    format!("`git checkout {}` brings it back.", shell_path(path))
}

fn shell_path_from(here: &Path, path: &Path) -> String {
    let up = |(steps, above): (usize, &Path)| {
        Some(std::iter::repeat_n(Path::new(".."), steps).collect::<PathBuf>().join(path.strip_prefix(above).ok()?))
    };
    quoted(&here.ancestors().enumerate().find_map(up).unwrap_or_else(|| path.to_owned()))
}

/// `path` as one word of a command.
pub fn quoted(path: &Path) -> String {
    let word = path.display().to_string();
    if word.contains(' ') { format!("\"{word}\"") } else { word }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::system::files::tests::Scratch;

    #[test]
    fn a_program_belongs_to_its_course_until_it_is_installed() {
        let scratch = Scratch::new("checkout-belongs");
        scratch.write("shared/debug/.cargo-lock", "");
        let belongs = |program: &str| {
            scratch.write(program, "");
            belongs_to(&scratch.0.join(program), &scratch.0.join("course"))
        };
        assert!(belongs("course/target/debug/xtask") && belongs("course/.faultlines/update/xtask"));
        assert!(belongs("shared/debug/xtask") && belongs("shared/debug/examples/waits"));
        assert!(!belongs("home/.cargo/bin/xtask") && !belongs("shared/bin/xtask"));
    }

    #[test]
    fn the_course_is_found_from_a_folder_deep_inside() {
        let here = Path::new(env!("CARGO_MANIFEST_DIR"));
        assert_eq!(upward(&here.join("src")).as_deref(), here.parent());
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
