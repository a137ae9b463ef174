//! A learner's projects: the crates in `projects/`, each with a system of their own.

use std::fs;
use std::path::{Path, PathBuf};

use system::Failure;

use crate::Context;

pub mod lock;

/// The folder of all projects, from the root.
pub const FOLDER: &str = "projects";

/// The package of which each project begins as a copy.
pub const TEMPLATE: &str = "project_template";

/// The command that shows the lesson on projects.
pub const LESSON_COMMAND: &str = "cargo xtask lesson own-system";

/// The folder in a project that makes it a member of the workspace. `Cargo.toml` has the pattern.
const PROGRAMS: &str = "play-and-run";

/// A crate that `cargo xtask project` has made.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Project {
    /// The name of its package.
    pub name: String,
    /// Its folder, which the learner may have renamed.
    pub folder: PathBuf,
}

impl Project {
    /// The projects of the course in `root`, by name. Other files and folders among them are left out.
    pub fn all(root: &Path) -> Vec<Project> {
        let entries = fs::read_dir(root.join(FOLDER)).into_iter().flatten().flatten();
        let mut all = Vec::from_iter(entries.filter_map(|entry| Project::load(entry.path())));
        all.sort_by(|left, right| left.name.cmp(&right.name));
        all
    }

    fn load(folder: PathBuf) -> Option<Project> {
        let manifest: toml::Table = fs::read_to_string(folder.join("Cargo.toml")).ok()?.parse().ok()?;
        let name = manifest.get("package")?.get("name")?.as_str()?.to_owned();
        folder.join(PROGRAMS).is_dir().then_some(Project { name, folder })
    }

    /// The project that a name, a token or a path means. The course's own names come first.
    pub fn find(context: &Context, text: &str) -> Option<Project> {
        let name = text.trim().split('/').next()?;
        if context.course.exercise(name).is_some() || context.course.chapter(name).is_some() {
            return None;
        }
        let path = Path::new(text).canonicalize().unwrap_or_default();
        let holds_path = |project: &Project| project.folder.canonicalize().is_ok_and(|it| path.starts_with(it));
        Project::all(&context.root).into_iter().find(|project| project.name == name || holds_path(project))
    }

    /// The commands that work for it, on a line each.
    pub fn commands(&self) -> String {
        let name = &self.name;
        format!(
            "  test it:            cargo test -p {name}\n  \
               in a browser:       cargo xtask play {name}\n  \
               as real processes:  cargo xtask run {name}"
        )
    }

    /// Refuses the options that only an exercise has. Each comes with whether it was given.
    ///
    /// # Errors
    /// If one was given.
    pub fn refuse_options(&self, options: &[(&str, bool)]) -> Result<(), Failure> {
        let Some((option, _)) = options.iter().find(|(_, is_given)| *is_given) else { return Ok(()) };
        Err(Failure::new(format!("`{}` is a project, and {option} is for exercises.\n\nLeave it out.", self.name)))
    }
}
