//! A copy of the checkout to break.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Mutex, MutexGuard, PoisonError};

use build::guest::WHOLE_CHAPTERS_ENV;
use course::{Course, stub};
use report::{ExerciseResult, Summary};
use system::lock::Lock;
use testkit::Ran;

mod shared;

/// The exercise that the tests write.
pub const FLAKY_RPC: &str = "exercises/ch01-what-is-a-distributed-system/src/flaky_rpc.rs";

/// Its reference solution.
pub const SOLUTION: &str = "solutions/ch01-what-is-a-distributed-system/src/flaky_rpc.rs";

/// Not part of the course. The last is the built site, which another test may be replacing.
const LEFT_OUT: [&str; 5] = [".git", "target", ".faultlines", "node_modules", "lessons/book"];

static ALONE: Mutex<()> = Mutex::new(());

/// Where the compiled harness of a copy comes from.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Build {
    /// The engine and the whole chapters are [those of the original](shared).
    Shared,
    /// The engine is that of the original, and a chapter has only the exercises that are checked.
    Learners,
    /// The copy compiles all of its own crates.
    Apart,
}

/// The copy, as it was, and nobody else's while this lives.
pub struct Checkout {
    /// Its root.
    pub root: PathBuf,
    build: Build,
    _alone: (MutexGuard<'static, ()>, Lock),
}

impl Checkout {
    /// As it is in the repository. Only the code under test is compiled for it, so a test must not change the harness.
    pub fn fresh() -> Checkout {
        Checkout::with_build(Build::Shared)
    }

    /// Like [`Checkout::fresh`], with the very build that a learner gets. Each set of exercises compiles its chapter anew.
    pub fn of_a_learner() -> Checkout {
        Checkout::with_build(Build::Learners)
    }

    /// A copy whose harness may be changed.
    pub fn apart() -> Checkout {
        Checkout::with_build(Build::Apart)
    }

    fn with_build(build: Build) -> Checkout {
        let alone = ALONE.lock().unwrap_or_else(PoisonError::into_inner);
        // Another `cargo test` may run at the same time.
        let alone = (alone, Lock::take(&temporary("checkout.lock"), || {}));
        let root = temporary(if build == Build::Apart { "checkout-apart" } else { "checkout" });
        let original = testkit::root();
        mirror(original, &root);
        if root.starts_with(original) {
            // It is in force from above. Flags that cargo finds in two places are given twice, and then all is compiled
            // again.
            fs::remove_dir_all(root.join(".cargo")).expect("our own folder");
        }
        let checkout = Checkout { root, build, _alone: alone };
        checkout.cut_stubs();
        checkout.be_another_version();
        match build {
            Build::Shared | Build::Learners => shared::share_with_original(&checkout.root),
            Build::Apart => checkout.optimise_little(),
        }
        checkout
    }

    /// The exercises as a newcomer finds them, whatever has been solved in the original.
    fn cut_stubs(&self) {
        let course = Course::load(&self.root).expect("our own course is well-formed");
        for chapter in &course.chapters {
            for exercise in chapter.exercises.iter().filter(|exercise| exercise.has_a_file()) {
                let stub = fs::read(stub::path(&self.root, &chapter.id, &exercise.id)).expect("there is a stub");
                let path = self.root.join("exercises").join(&chapter.dir).join(format!("src/{}.rs", exercise.id));
                // A new date would be a reason to compile it.
                if fs::read(&path).ok().as_ref() != Some(&stub) {
                    fs::write(path, stub).expect("the target folder is writable");
                }
            }
        }
        fs::remove_dir_all(self.root.join(".faultlines")).ok();
    }

    /// What cargo builds for a copy lies beside what it built for the original and the other copy, and must not be taken
    /// for it.
    fn be_another_version(&self) {
        let manifest = self.read("Cargo.toml");
        let (before, after) = manifest.split_once("\nversion = \"").expect("the course has a version");
        let major = if self.build == Build::Apart { 2 } else { 1 };
        self.write("Cargo.toml", format!("{before}\nversion = \"{major}{after}"));
    }

    /// The tests compile the harness again and again, and run few of its checks. Only the simulator and the
    /// search are worth optimising. Crates from elsewhere keep their level, because they are shared with the original.
    fn optimise_little(&self) {
        let manifest = self.read("Cargo.toml").replace("opt-level = 2", "opt-level = 0");
        let manifest = manifest.replace("opt-level = \"s\"", "opt-level = 0");
        self.write("Cargo.toml", manifest.replace("sim = { opt-level = 0", "sim = { opt-level = 2"));
    }

    /// With this in `flaky_rpc.rs`.
    pub fn with(source: &str) -> Checkout {
        let checkout = Checkout::fresh();
        checkout.write(FLAKY_RPC, source);
        checkout
    }

    /// Overwrites a file.
    pub fn write(&self, path: &str, text: impl AsRef<[u8]>) {
        fs::write(self.root.join(path), text).expect("the copy is writable");
    }

    /// Adds a comment to a stub. It is still not begun, but it is compiled.
    pub fn comment(&self, path: &str) {
        self.write(path, self.read(path) + "// Mine.\n");
    }

    /// The text of a file.
    pub fn read(&self, path: &str) -> String {
        fs::read_to_string(self.root.join(path)).expect("the file is in the copy")
    }

    /// `cargo xtask …`, not started yet.
    pub fn command(&self, args: &[&str]) -> Command {
        self.program(env!("CARGO_BIN_EXE_xtask"), args)
    }

    /// Any program that may compile, not started yet.
    pub fn program(&self, program: &str, args: &[&str]) -> Command {
        let mut command = Command::new(program);
        let target = temporary(if self.build == Build::Apart { "target-apart" } else { "target" });
        command.args(args).current_dir(&self.root).env("CARGO_TARGET_DIR", target);
        // What comes from elsewhere was compiled for the original already. (A cargo before 1.91 does it once more.)
        let built = Path::new(env!("CARGO_TARGET_TMPDIR")).parent().expect("it is in the build folder");
        command.env("CARGO_BUILD_BUILD_DIR", built);
        build::compile::remove_package_variables(&mut command);
        for name in ["NO_COLOR", "CLICOLOR", "CLICOLOR_FORCE", "RUSTFLAGS", "CARGO_ENCODED_RUSTFLAGS"] {
            command.env_remove(name);
        }
        match self.build {
            Build::Shared => command.env(WHOLE_CHAPTERS_ENV, "1"),
            Build::Learners | Build::Apart => command.env_remove(WHOLE_CHAPTERS_ENV),
        };
        if self.build != Build::Apart {
            shared::assert_unchanged(&self.root);
        }
        command
    }

    /// Runs `cargo xtask …` to its end.
    pub fn run(&self, args: &[&str]) -> Ran {
        Ran::from(self.command(args).output().expect("the command is there"))
    }

    /// The result of `flaky_rpc`, through `--json`.
    pub fn grade(&self) -> ExerciseResult {
        let ran = self.run(&["check", "flaky_rpc", "--json"]);
        let mut summary = ran.json::<Summary>();
        assert_eq!(ran.status == Some(0), summary.chapters[0].exercises[0].status == report::ExerciseStatus::Passed);
        summary.chapters.remove(0).exercises.remove(0)
    }
}

/// A folder for tests, in the build folder.
pub fn temporary(name: &str) -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join("command").join(name)
}

/// Makes `copy` equal to `original`. Files that are equal are left alone, because cargo goes by their dates.
pub fn mirror(original: &Path, copy: &Path) {
    if fs::metadata(copy).is_ok_and(|found| !found.is_dir()) {
        fs::remove_file(copy).expect("our own file");
    }
    fs::create_dir_all(copy).expect("the folder for tests is writable");
    let names = |folder: &Path| -> BTreeSet<_> {
        let entries = fs::read_dir(folder).expect("a folder of the checkout").flatten();
        entries
            .filter(|entry| !LEFT_OUT.iter().any(|out| entry.path().ends_with(out)))
            .map(|entry| entry.file_name())
            .collect()
    };
    let wanted = names(original);
    let found = names(copy);
    fs::remove_dir_all(copy.join(".faultlines")).or_else(|_| fs::remove_file(copy.join(".faultlines"))).ok();
    for name in found.difference(&wanted) {
        let path = copy.join(name);
        fs::remove_dir_all(&path).or_else(|_| fs::remove_file(&path)).expect("our own file");
    }
    for name in wanted {
        let from = original.join(&name);
        let to = copy.join(&name);
        if from.is_dir() {
            mirror(&from, &to);
        } else if fs::read(&from).ok() != fs::read(&to).ok() {
            fs::remove_dir_all(&to).ok();
            fs::copy(&from, &to).expect("the copy is writable");
        }
    }
}
