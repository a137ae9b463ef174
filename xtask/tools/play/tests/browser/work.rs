//! A learner's work in a folder of its own, and the commands that are run on it.

use std::fs;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use course::source::Source;
use course::{Context, target};
use report::CheckResult;
use supervise::grade;
use system::interrupt::Guarded;
use system::lock::Lock;
use system::meter::Meter;

/// The exercise of all tests: it is quick to compile.
pub const EXERCISE: &str = "lamport_clock";

const FORGETFUL: &str = include_str!("forgetful_clock.txt");

/// A folder for `--root`, with a clock that forgets its time in a crash.
pub struct Work {
    pub folder: PathBuf,
    _alone: Lock,
}

/// A `cargo xtask play` that runs until this goes.
pub struct Server {
    pub address: String,
    _process: Guarded,
}

impl Work {
    pub fn new(name: &str) -> Work {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("play").join(name);
        // Another `cargo test` may run at the same time.
        let alone = Lock::take(&folder.with_extension("lock"), || {});
        fs::remove_dir_all(&folder).ok();
        fs::create_dir_all(&folder).expect("the target folder is writable");
        let work = Work { folder, _alone: alone };
        work.save("// The bug.");
        work
    }

    /// Saves the file with this line where the sync is missing.
    pub fn save(&self, line: &str) {
        let file = self.folder.join(format!("{EXERCISE}.rs"));
        fs::write(file, FORGETFUL.replace("// The bug.", line)).expect("the target folder is writable");
    }

    pub fn play(&self, args: &[&str]) -> Server {
        let mut command = Command::new(env!("CARGO_BIN_EXE_play"));
        command.args(args).args(["--no-open", "--root"]).arg(&self.folder).stdin(Stdio::null()).stdout(Stdio::piped());
        let process = Guarded::spawn(&mut command).expect("the server starts");
        let address = BufReader::new(process.stdout().expect("it is a pipe")).lines().next();
        Server { address: address.expect("its first line is its address").expect("it is text"), _process: process }
    }

    /// What `check --root --stories` says of one promise.
    pub fn check(&self, promise: &str) -> CheckResult {
        let context = Context::load().expect("tests run in a checkout");
        let request = grade::Request {
            whole: false,
            selection: target::select(&context.course, &[format!("{EXERCISE}/{promise}")])
                .expect("there is such a one"),
            source: Source::Folder(self.folder.clone()),
            deep: false,
            stops: false,
            seed: None,
            own_log: false,
            replay: None,
            width: None,
            stories: Some(self.folder.join("stories")),
        };
        let summary = grade::grade(&context, &request, &Meter::silent()).expect("the course compiles");
        let exercise = summary.exercises().next().expect("one was asked for");
        exercise.checks.first().unwrap_or_else(|| panic!("it does not compile: {}", exercise.compiler)).clone()
    }
}
