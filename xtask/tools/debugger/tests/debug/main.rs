//! `cargo xtask debug` as a learner runs it, on our solutions with planted bugs.

mod marks;
mod odd_code;
mod outdated;
mod page;
mod specimens;

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use course::{Context, specimen};
use serde_json::Value;
use system::lock::Lock;
use testkit::{Ran, Scratch};

/// A clock that ignores the time in a message.
const DEAF: (&str, &str) = ("self.tick(message.time, ", "self.tick(0, ");

/// A clock that reveals its time before the sync, and prints after it.
const HASTY: [(&str, &str); 2] = [
    ("context.disk().sync();", ""),
    (
        "node: context.me() }));",
        "node: context.me() }));\ncontext.disk().sync();\nlet late = 7;\nprintln!(\"synced {late}\");",
    ),
];

/// A folder with one exercise.
struct Planted {
    id: String,
    folder: Scratch,
}

impl Planted {
    /// The solution of an exercise, with these replacements.
    fn new(name: &str, id: &str, edits: &[(&str, &str)]) -> Self {
        let solution = specimen::code(&Context::load().unwrap(), id, None).unwrap();
        let edit = |text: String, (old, new): &(&str, &str)| {
            assert!(text.contains(old), "the solution still has `{old}`");
            text.replacen(old, new, 1)
        };
        Planted::with(name, id, &edits.iter().fold(solution, edit))
    }

    fn with(name: &str, id: &str, code: &str) -> Self {
        let folder = Scratch::new(name);
        folder.write(format!("{id}.rs"), code);
        Planted { id: id.to_owned(), folder }
    }

    fn debug(&self, target: &str, more: &[&str]) -> Ran {
        let mut command = Command::new(env!("CARGO_BIN_EXE_debugger"));
        Ran::of(
            command.args([target, "--no-open", "--root"]).arg(&self.folder.0).args(more).current_dir(testkit::root()),
        )
    }

    /// Debugs the failure of this target, and returns a copy of its page.
    fn page_of(&self, target: &str) -> PathBuf {
        let _alone = lock_pages();
        let ran = self.debug(target, &[]).exits(0);
        assert!(!ran.stderr.contains("error") && !ran.stderr.contains("probe"), "{}", ran.stderr);
        fs::copy(testkit::root().join(ran.stdout.trim()), self.folder.path("page.html")).unwrap();
        self.folder.path("page.html")
    }

    /// The JSON of the code on the page of this target.
    fn code_of(&self, target: &str) -> Value {
        let page = fs::read_to_string(self.page_of(target)).unwrap();
        let (_, rest) = page.split_once("id=\"code\">").unwrap();
        serde_json::from_str(&rest[..rest.find("</script>").unwrap()]).unwrap()
    }
}

/// The pages of one exercise share a folder, from which `debug` removes those of other code.
fn lock_pages() -> Lock {
    Lock::take(&PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("pages.lock"), || {})
}

#[test]
fn the_stored_help_is_that_of_the_program() {
    testkit::help::assert_is_stored("debug", env!("CARGO_BIN_EXE_debugger"));
}

#[test]
#[ignore = "push tier: compiles an exercise twice"]
fn a_step_is_printed_with_its_lines_and_values_and_the_file_stays_as_it_is() {
    let planted = Planted::new("debug-at", "lamport_clock", &[DEAF]);
    let before = planted.folder.read("lamport_clock.rs");
    let steps =
        String::from_iter(["1", "2"].map(|step| planted.debug("lamport_clock", &["--at", step]).exits(0).stdout));
    for words in ["fn on_input(", "← sends Message to n", " gets Message { ", "self.tick(0, ", "self.time = 1"] {
        assert!(steps.contains(words), "`{words}` in:\n{steps}");
    }
    planted.debug("lamport_clock", &["--at", "99"]).exits(2).warns("no step at 99").warns("The nearest is `--at ");
    assert_eq!(planted.folder.read("lamport_clock.rs"), before);
}

#[test]
#[ignore = "push tier: compiles an exercise"]
fn what_has_no_failure_is_refused_with_advice() {
    let planted = Planted::new("debug-refusals", "lamport_clock", &[]);
    let _alone = lock_pages();
    planted.debug("lamport_clock", &[]).exits(2).warns("passes, so it has no failure");
    planted.debug("ch02", &[]).exits(2).warns("more than one exercise");
    planted.debug("lamport_clok", &[]).exits(2).warns("lamport_clock");
    planted.debug("lamport_clock@1", &[]).exits(2).warns("token");
    planted.debug("lamport_clock", &["--at", "soon"]).exits(2).warns("a step is a number");
}
