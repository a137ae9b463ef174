//! Scripts that stand in for cargo and for what it builds, so that a test of the command alone waits for no compiler.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use serde_json::json;
use testkit::Ran;

use crate::checkout::{Checkout, temporary};

/// A grading program in which every check that is asked for holds.
pub const EVERY_CHECK_HOLDS: &str = r#"frame() { printf '\n\036%s %s\n' "$FAULTLINES_FRAMES" "$1"; }
exercise=$2
for check in $(printf '%s\n' "$@" | sed -n '/^--check$/{n;p;}'); do
    frame '{"started":{"exercise":"'"$exercise"'","check":"'"$check"'"}}'
    frame '{"finished":{"name":"'"$check"'","status":"holds","schedules":5,"millis":0,"message":""}}'
done
frame '"done"'"#;

/// Writes a shell script, and returns its path.
pub fn script(name: &str, text: &str) -> PathBuf {
    let path = temporary(name);
    fs::write(&path, format!("#!/bin/sh\n{text}\n")).expect("the folder for tests is writable");
    fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).expect("our own file");
    path
}

/// A cargo that names this grading program, whatever it is asked for.
pub fn cargo_that_builds(grader: &Path) -> PathBuf {
    let target = json!({ "name": "grade", "kind": ["test"] });
    let made = json!({
        "reason": "compiler-artifact", "package_id": "p", "target": target, "filenames": [], "executable": grader,
    });
    script("careless-cargo.sh", &format!("echo '{made}'"))
}

impl Checkout {
    /// Runs `cargo xtask …` as if every exercise that is not a stub were correct.
    pub fn run_with_correct_code(&self, args: &[&str]) -> Ran {
        let cargo = cargo_that_builds(&script("holding.sh", EVERY_CHECK_HOLDS));
        Ran::of(self.command(args).env("CARGO", cargo))
    }
}
