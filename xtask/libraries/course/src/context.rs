//! What every command needs.

use std::env;
use std::path::PathBuf;

use system::{Failure, Paint};

use crate::{Course, checkout};

/// What every command needs.
#[derive(Clone, Debug)]
pub struct Context {
    /// The folder that holds `course.toml`.
    pub root: PathBuf,
    /// What is taught, in which order.
    pub course: Course,
    /// Colours, or none.
    pub paint: Paint,
}

impl Context {
    /// Finds the checkout and reads `course.toml`.
    pub fn load() -> Result<Context, Failure> {
        let root = checkout::root()?;
        let course = Course::load(&root)?;
        Ok(Context { root, course, paint: Paint::detect() })
    }

    /// A context for work that must not depend on `course.toml`. Its course has no chapters.
    pub fn without_course(root: PathBuf) -> Context {
        Context { root, course: Course::default(), paint: Paint::detect() }
    }

    /// This context without colours, for output that is not for people.
    pub fn plain(&self) -> Context {
        Context { paint: Paint::plain(), ..self.clone() }
    }

    /// Where the commands keep files that cargo may throw away.
    pub fn scratch(&self) -> PathBuf {
        let named = ["CARGO_TARGET_DIR", "CARGO_BUILD_TARGET_DIR"].into_iter().filter_map(env::var_os);
        let target = named.filter(|dir| !dir.is_empty()).map(PathBuf::from).next();
        let target = target.or_else(|| checkout::build_folder(&self.root)).unwrap_or_else(|| PathBuf::from("target"));
        // Cargo is started in the root, so a relative folder is meant from there.
        self.root.join(target).join("faultlines")
    }
}
