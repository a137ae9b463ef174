//! What earlier runs have left for later ones. It counts only for the same files, toolchain and environment.
//!
//! A run of `ci` that resumes takes over this work:
//!
//! - The first tier, and the proof in the jail: by program, if none of its tests has failed or was skipped.
//! - Slow tests: one by one, if they have passed.
//! - `prove`: by exercise, once its chapter is done; with `--push`, once the whole sample is done.
//! - The check of the stubs, the lints and the builds: never, but cargo keeps what it has compiled.
//!
//! The code has to be the same: the contents of all files that git does not ignore, the version of rustc, the
//! `FAULTLINES_` variables, and the variables that configure a build.
//!
//! The records are in `target/faultlines/ci`.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, io};

use course::{Context, version};
use system::Failure;
use system::files::cannot_write;
use system::git::Git;

use super::scope::Scope;
use crate::journal::{Journal, Passed};

/// The beginnings of the variables that may change the result of a test.
const VARIABLES: [&str; 11] = [
    "FAULTLINES_",
    "SIM_PLANS",
    "INSTA_",
    "RUSTC",
    "RUSTDOC",
    "RUSTFLAGS",
    "RUST_MIN_STACK",
    "CARGO_BUILD_",
    "CARGO_ENCODED_",
    "CARGO_PROFILE_",
    "CARGO_TARGET_",
];

/// The records for one state of the checkout.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Records {
    folder: PathBuf,
    fingerprint: u64,
}

impl Records {
    /// Those for the checkout in `root` as it is at this moment. They are kept in `scratch`.
    pub fn of(root: &Path, scratch: &Path) -> Result<Records, Failure> {
        let folder = scratch.join("ci");
        fs::create_dir_all(&folder).map_err(|error| cannot_write(&folder, &error))?;
        let mut hasher = DefaultHasher::new();
        for path in files(root)? {
            let file = version::File::read(&root.join(&path)).ok();
            (path, file.map(|file| (file.bytes, file.executable))).hash(&mut hasher);
        }
        let mut rustc = Command::new(env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
        rustc.arg("-vV").current_dir(root).output().ok().map(|output| output.stdout).hash(&mut hasher);
        let matters = |name: &str| VARIABLES.iter().any(|beginning| name.starts_with(beginning));
        BTreeMap::from_iter(env::vars_os().filter(|(name, _)| name.to_str().is_some_and(matters))).hash(&mut hasher);
        Ok(Records { folder, fingerprint: hasher.finish() })
    }

    /// Whether the checkout is still as it was when these were opened.
    pub fn is_current(&self, context: &Context) -> Result<bool, Failure> {
        Ok(*self == Records::of(&context.root, &context.scratch())?)
    }

    /// Whether `cargo xtask test` has passed the whole first tier.
    pub fn has_first_tier(&self) -> bool {
        self.first_tier_path().exists()
    }

    pub fn set_first_tier(&self, has_passed: bool) -> Result<(), Failure> {
        let path = self.first_tier_path();
        if has_passed { fs::write(&path, "").map_err(|error| cannot_write(&path, &error)) } else { remove(&path) }
    }

    pub fn journal(&self, scope: &Scope) -> Journal {
        Journal::open(self.journal_path(scope))
    }

    pub fn remove_journal(&self, scope: &Scope) -> Result<(), Failure> {
        remove(&self.journal_path(scope))
    }

    fn first_tier_path(&self) -> PathBuf {
        self.folder.join(format!("{:016x}.first-tier", self.fingerprint))
    }

    fn journal_path(&self, scope: &Scope) -> PathBuf {
        let mut hasher = DefaultHasher::new();
        scope.hash(&mut hasher);
        self.folder.join(format!("{:016x}-{:016x}.jsonl", self.fingerprint, hasher.finish()))
    }
}

/// A line that says what a run takes over; empty if that is nothing.
pub(super) fn taken_over(journal: &Journal) -> String {
    if journal.earlier.is_empty() {
        return String::new();
    }
    let count = |is_counted: fn(&&Passed) -> bool| journal.earlier.iter().filter(is_counted).count();
    format!(
        "Taken over from an earlier run of the same code: {} of the programs, {} of the slow tests, and the proof of {} of \
         the exercises. `--fresh` runs them again.\n",
        count(|it| matches!(it, Passed::Program { .. })),
        count(|it| matches!(it, Passed::Test { .. })),
        count(|it| matches!(it, Passed::Proof { .. })),
    )
}

/// The paths that git does not ignore. Without git, all but those of builds and of a learner's progress.
fn files(root: &Path) -> Result<BTreeSet<String>, Failure> {
    let list = |git: Git<'_>| git.text(&["ls-files", "--cached", "--others", "--exclude-standard", "-z"]).ok();
    match Git::repository(root).and_then(list) {
        Some(paths) => Ok(paths.split_terminator('\0').map(str::to_owned).collect()),
        None => Ok(version::of_folder(root, |_| true).map_err(Failure::new)?.into_keys().collect()),
    }
}

fn remove(path: &Path) -> Result<(), Failure> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(cannot_write(path, &error)),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::CiArgs;

    #[test]
    fn records_count_only_for_the_same_files_and_options_with_git_or_without() {
        for has_git in [false, true] {
            let scratch = testkit::Scratch::new("records");
            if has_git {
                Git::at(&scratch.0).text(&["init"]).unwrap();
            }
            scratch.write(".gitignore", "/target");
            let with_code = |code: &str| {
                scratch.write("src/lib.rs", code);
                Records::of(&scratch.0, &scratch.0.join("target")).unwrap()
            };
            let scope = Scope::of_ci(&CiArgs::default());
            let found = |records: &Records| (records.has_first_tier(), records.journal(&scope).earlier.len());
            let records = with_code("one");
            records.set_first_tier(true).unwrap();
            records.journal(&scope).record(&Passed::Proof { exercise: "raft".to_owned() });
            assert_eq!(found(&with_code("two")), (false, 0));
            assert_eq!(found(&with_code("one")), (true, 1));
            assert_eq!(records.journal(&Scope { deep: true, ..scope.clone() }).earlier, []);
            records.set_first_tier(false).unwrap();
            records.remove_journal(&scope).unwrap();
            assert_eq!(found(&records), (false, 0));
        }
    }
}
