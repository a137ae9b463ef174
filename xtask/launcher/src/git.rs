//! The repository of a new course.

use std::io::ErrorKind;
use std::path::Path;
use std::process::{Command, Stdio};

/// The message of the first commit. The launcher of 0.3.0 knows a course from `init` by it, so it must not change.
pub const FIRST_COMMIT: &str = "Begin the course with faultlines init";

/// Who makes the first commit where git does not know the learner. It is not written to any configuration.
const STAND_IN: [(&str, &str); 4] = [
    ("GIT_AUTHOR_NAME", "Faultlines"),
    ("GIT_AUTHOR_EMAIL", "faultlines@example.invalid"),
    ("GIT_COMMITTER_NAME", "Faultlines"),
    ("GIT_COMMITTER_EMAIL", "faultlines@example.invalid"),
];

/// In whose name the first commit was made.
#[derive(PartialEq, Eq)]
pub enum Author {
    Learner,
    StandIn,
}

/// Makes `root` a repository whose first commit has these files and folders.
pub fn begin(root: &Path, tops: &[&str]) -> Result<Author, String> {
    run(git(root).args(["init", "--quiet"]))?;
    // By force, because the learner's own settings may ignore `Cargo.lock` or `.cargo`.
    run(git(root).args(["add", "--force", "--"]).args(tops))?;
    let is_known = |who: &&str| run(git(root).args(["var", who])).is_ok();
    let author = if ["GIT_AUTHOR_IDENT", "GIT_COMMITTER_IDENT"].iter().all(is_known) {
        Author::Learner
    } else {
        Author::StandIn
    };
    let mut commit = git(root);
    if author == Author::StandIn {
        commit.envs(STAND_IN);
    }
    run(commit.args(["commit", "--quiet", "--message", FIRST_COMMIT]))?;
    Ok(author)
}

/// Whether the history in `root` has the first commit of `init`. Others may have been merged into it.
pub fn has_init(root: &Path) -> bool {
    let subjects = run(git(root).args(["log", "--max-parents=0", "--format=%s", "HEAD", "--"]));
    subjects.is_ok_and(|subjects| subjects.contains(FIRST_COMMIT))
}

/// Whether the branch in `root` follows one of a remote.
pub fn has_upstream(root: &Path) -> bool {
    run(git(root).args(["rev-parse", "--verify", "--quiet", "@{upstream}"])).is_ok()
}

fn git(root: &Path) -> Command {
    let mut git = Command::new("git");
    git.current_dir(root).stdin(Stdio::null());
    // A hook of git sets these for its own repository.
    git.env_remove("GIT_DIR").env_remove("GIT_WORK_TREE").env_remove("GIT_INDEX_FILE");
    git
}

/// What git prints, or why it failed.
fn run(git: &mut Command) -> Result<String, String> {
    match git.output() {
        Ok(output) if output.status.success() => Ok(String::from_utf8_lossy(&output.stdout).into_owned()),
        Ok(output) => Err(format!("git failed.\n{}", String::from_utf8_lossy(&output.stderr).trim())),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            Err("git is not installed, or not on the PATH.".to_owned())
        }
        Err(error) => Err(format!("git can't be started: {error}.")),
    }
}
