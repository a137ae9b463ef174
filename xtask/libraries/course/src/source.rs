//! Whose code is graded, and where its files are.

use std::path::{Path, PathBuf};

use intake::Limit;
use system::Failure;

use crate::{Chapter, Context, Course, checkout};

/// The longest solution takes less than a hundredth of this.
pub const LIMIT: Limit = Limit { what: "the source of an exercise", size_mib: 8 };

/// Whose code is graded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Source {
    /// The learner's code.
    Exercises,
    /// The reference solutions.
    Solutions,
    /// A folder shaped like `exercises/`, whose manifests are not used.
    Folder(PathBuf),
}

impl Source {
    /// What the command line says: another folder, the solutions, or else the learner's work.
    ///
    /// # Errors
    /// If there is no such folder.
    pub fn from_options(root: Option<&Path>, solutions: bool) -> Result<Source, Failure> {
        match root {
            Some(folder) => Source::folder(folder),
            None if solutions => Ok(Source::Solutions),
            None => Ok(Source::Exercises),
        }
    }

    /// The folder of that name, which must exist.
    ///
    /// # Errors
    /// If it doesn't.
    fn folder(path: &Path) -> Result<Source, Failure> {
        let absolute = path.canonicalize().ok().filter(|path| path.is_dir());
        absolute.map(Source::Folder).ok_or_else(|| {
            Failure::new(format!(
                "{} is not a folder that can be read.\n\n--root wants a folder shaped like exercises/: one subfolder \
                 per chapter, or the .rs files themselves.",
                path.display()
            ))
        })
    }

    /// The package of a chapter; none for a folder, whose files are compiled as guests.
    pub fn package(&self, chapter: &Chapter) -> Option<String> {
        match self {
            Source::Exercises => Some(format!("{}-exercises", chapter.id)),
            Source::Solutions => Some(format!("{}-solutions", chapter.id)),
            Source::Folder(_) => None,
        }
    }

    /// The `cargo test` that builds only this exercise of a package. A chapter's other checks take minutes to compile.
    pub fn test_command(&self, course: &Course, id: &str) -> Option<String> {
        let package = self.package(course.exercise(id)?.0)?;
        Some(format!("cargo test -p {package} --no-default-features --features {id}"))
    }

    /// The file of an exercise and the folder of its submodules, whether they exist or not.
    pub fn unit(&self, root: &Path, chapter: &Chapter, id: &str) -> Unit {
        let src = match self {
            Source::Exercises => root.join("exercises").join(&chapter.dir).join("src"),
            Source::Solutions => root.join("solutions").join(&chapter.dir).join("src"),
            Source::Folder(folder) => {
                let places = [folder.join(&chapter.dir).join("src"), folder.join(&chapter.dir), folder.join("src")];
                let holds = |place: &&PathBuf| place.join(format!("{id}.rs")).exists();
                places.iter().find(holds).unwrap_or(folder).clone()
            }
        };
        Unit::in_folder(&src, id)
    }

    /// rustc's messages, with paths relative to the folder.
    pub fn with_relative_paths(&self, messages: &str) -> String {
        match self {
            Source::Folder(folder) => {
                messages.replace(&format!("{}{}", folder.display(), std::path::MAIN_SEPARATOR), "")
            }
            Source::Exercises | Source::Solutions => messages.to_owned(),
        }
    }

    /// The text of an exercise, or why there is none, in words for the learner.
    pub fn read(&self, context: &Context, unit: &Unit) -> Result<String, String> {
        let path = checkout::relative(&context.root, &unit.file);
        let back = match self {
            Source::Exercises => format!("`cargo xtask reset {}` brings the stub back.", unit.name),
            Source::Solutions => checkout::restore_advice(&unit.file),
            Source::Folder(_) => "Ask for the file again.".to_owned(),
        };
        // rustc reads this very file, and it knows only UTF-8.
        intake::read(&unit.file, LIMIT).map_err(|refused| match refused.is_missing() {
            true => format!("{path} is missing. {back}"),
            false => format!("{path} {refused}. Is it beyond repair? {back}"),
        })
    }
}

/// Something that compiles or doesn't on its own: an exercise, a guest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unit {
    /// The name of the unit's feature and module.
    pub name: String,
    /// The unit's file.
    pub file: PathBuf,
    /// The folder its submodules are in.
    pub folder: PathBuf,
}

impl Unit {
    /// Whether a file is a part of this code.
    pub fn holds(&self, path: &Path) -> bool {
        path == self.file || path.starts_with(&self.folder)
    }

    /// The unit of this name in a folder of sources.
    pub fn in_folder(folder: &Path, name: &str) -> Unit {
        Unit { name: name.to_owned(), file: folder.join(format!("{name}.rs")), folder: folder.join(name) }
    }
}
