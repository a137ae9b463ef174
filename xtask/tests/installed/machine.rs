//! A learner's machine: an empty folder, an installed launcher, and a git that knows nobody.

use std::ops::Deref;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::OnceLock;
use std::{env, fs};

use course::version::{self, File, Version};
use system::lock::Lock;
use testkit::Scratch;

pub const WARM_UP: &str = "exercises/ch01-what-is-a-distributed-system/src/warm_up.rs";

/// What the launcher carries besides all that a handout gives.
const ALSO_CARRIED: [&str; 5] = [".config", "benches", "exercises", "published", "solutions"];

/// A folder outside of any course, removed at the end.
pub struct Machine(Scratch);

impl Deref for Machine {
    type Target = Scratch;

    fn deref(&self) -> &Scratch {
        &self.0
    }
}

impl Machine {
    pub fn new(name: &str) -> Machine {
        let mut folder = Scratch::new(name);
        // Programs print the real path, and the temporary folder may be behind a link.
        folder.0 = folder.0.canonicalize().expect("it is there");
        folder.write("gitconfig", "[user]\nuseConfigOnly = true\n");
        Machine(folder)
    }

    pub fn lay(&self, folder: &str, files: &Version) {
        for (path, file) in files {
            let path = self.path(folder).join(path);
            fs::create_dir_all(path.parent().expect("it is in a folder")).expect("a folder");
            fs::write(&path, &file.bytes).expect("a file");
            let mode = if file.executable { 0o755 } else { 0o644 };
            fs::set_permissions(path, fs::Permissions::from_mode(mode)).expect("our own file");
        }
    }

    /// A program that is started in a folder of the machine.
    pub fn command(&self, program: impl AsRef<Path>, folder: &str) -> Command {
        let mut command = Command::new(program.as_ref());
        command.current_dir(self.path(folder)).stdin(Stdio::null());
        for (name, _) in env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("GIT_")) {
            command.env_remove(name);
        }
        command.env("GIT_CONFIG_GLOBAL", self.path("gitconfig")).env("GIT_CONFIG_NOSYSTEM", "1");
        command.env("CARGO_TARGET_DIR", self.path("target")).env_remove("CARGO_BUILD_BUILD_DIR");
        command.env("CARGO_TERM_COLOR", "never");
        command
    }

    pub fn faultlines(&self, folder: &str, line: &str) -> Command {
        let mut command = self.command(launcher(), folder);
        command.args(line.split_whitespace());
        command
    }

    pub fn git(&self, folder: &str, line: &str) -> String {
        let mut git = self.command("git", folder);
        exits(0, git.args(["-c", "user.name=Ann", "-c", "user.email=ann@example.org"]).args(line.split(' ')))
    }

    /// Makes `repository`: the course, in which an instructor has committed work and notes of their own.
    pub fn repository(&self) {
        self.lay("repository", &checkout());
        self.write(format!("repository/{WARM_UP}"), "// solved");
        self.write(format!("repository/{}", WARM_UP.replace(".rs", "/part.rs")), "// more of it");
        for path in ["homework/seeds.toml", "NOTES.md", ".ci/run", ".github/workflows/ci.yml"] {
            self.write(format!("repository/{path}"), "not for a learner");
        }
        self.commit_all("repository");
    }

    /// Makes a folder a repository that has all its files.
    pub fn commit_all(&self, folder: &str) {
        for line in ["init", "add --force .", "-c gc.auto=0 commit --quiet --message=all"] {
            self.git(folder, line);
        }
    }

    /// Runs `cargo install` with an empty cache, and removes the cache afterwards. Returns the program.
    pub fn install(&self, from: &[&str], root: &Path) -> PathBuf {
        let mut cargo = self.command(env!("CARGO"), "");
        cargo.args(["install", "--force", "--root"]).arg(root).args(from).env("CARGO_HOME", self.path("cache"));
        let told = exits(0, &mut cargo);
        let is_noise =
            |line: &str| ["error", "warning"].iter().any(|it| line.starts_with(it)) && !line.contains("PATH");
        assert!(!told.lines().any(is_noise), "{told}");
        self.remove("cache");
        self.remove("target");
        root.join("bin/faultlines")
    }

    pub fn remove(&self, folder: &str) {
        fs::remove_dir_all(self.path(folder)).unwrap_or_else(|error| panic!("{folder}: {error}"));
    }

    /// Fails unless the folder has exactly these files. Git may have changed the line ends of an uncommitted one.
    #[track_caller]
    pub fn assert_holds(&self, folder: &str, expected: &Version) {
        let found = version::of_folder(&self.path(folder), |_| true).expect("it can be read");
        let is_same = |(one, other): (&File, &File)| one.is(other) && one.executable == other.executable;
        let differs = |path: &&String| !found.get(*path).zip(expected.get(*path)).is_some_and(is_same);
        let different: Vec<_> = expected.keys().chain(found.keys()).filter(differs).take(10).collect();
        assert!(different.is_empty(), "{different:?} differ; is something missing in CARRIED of the launcher?");
    }
}

/// Runs a command, which has to exit with this status. Returns all that it printed.
#[track_caller]
pub fn exits(status: i32, command: &mut Command) -> String {
    let output = command.output().expect("the program is there");
    let told = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert_eq!(output.status.code(), Some(status), "{:?}: {told}", command.get_args());
    told
}

/// The launcher, installed from a repository that is gone.
fn launcher() -> &'static Path {
    static INSTALLED: OnceLock<(PathBuf, Lock)> = OnceLock::new();
    let install = || {
        let machine = Machine::new("git");
        let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join("installed");
        // Another `cargo test` may run at the same time.
        let alone = Lock::take(&root.with_extension("lock"), || {});
        machine.repository();
        let url = format!("file://{}", machine.path("repository").display());
        (machine.install(&["--git", &url, "faultlines"], &root), alone)
    };
    &INSTALLED.get_or_init(install).0
}

/// The course as it is on the disk, without what its owner keeps beside it. An author may edit on, so it reads once.
fn checkout() -> Version {
    static READ: OnceLock<Version> = OnceLock::new();
    let read = || {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("xtask is a folder of the course");
        let is_carried =
            |path: &str| handout::is_given(path) || ALSO_CARRIED.iter().any(|it| Path::new(path).starts_with(it));
        version::of_folder(root, is_carried).expect("the course can be read")
    };
    READ.get_or_init(read).clone()
}

/// What `init` has to make.
pub fn course() -> Version {
    let mut course = checkout();
    course.retain(|path, _| !path.starts_with("exercises/") || version::is_of_a_package(path));
    version::put_stubs(&mut course);
    course
}
