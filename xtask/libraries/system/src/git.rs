//! The program `git`, for the commands that copy the course or bring a new version of it.

use std::io::{self, IsTerminal, Write};
use std::path::Path;
use std::process::{Command, Stdio};
use std::thread;

/// Git in one folder.
#[derive(Clone, Copy, Debug)]
pub struct Git<'a> {
    folder: &'a Path,
    /// An index file to use in place of the repository's own.
    index: Option<&'a Path>,
}

impl<'a> Git<'a> {
    /// Git for commands that need no repository.
    pub fn at(folder: &'a Path) -> Self {
        Git { folder, index: None }
    }

    /// The repository whose top is `root`. One further up is somebody else's.
    pub fn repository(root: &'a Path) -> Option<Self> {
        root.join(".git").exists().then_some(Git::at(root))
    }

    /// With an index file of its own, so that what the user has staged is not touched.
    pub fn with_index(self, index: &'a Path) -> Self {
        Git { index: Some(index), ..self }
    }

    /// What git prints, as text without the last line break.
    ///
    /// # Errors
    /// Git's error message, or that it can't be started.
    pub fn text(self, args: &[&str]) -> Result<String, String> {
        self.bytes(args, &[]).map(|bytes| String::from_utf8_lossy(&bytes).trim_end().to_owned())
    }

    /// What git prints when it reads `input`.
    ///
    /// # Errors
    /// Git's error message, or that it can't be started.
    pub fn bytes(self, args: &[&str], input: &[u8]) -> Result<Vec<u8>, String> {
        let mut git = Command::new("git");
        git.args(args).current_dir(self.folder).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        // A hook of git sets these for its own repository.
        git.env_remove("GIT_DIR").env_remove("GIT_WORK_TREE").env_remove("GIT_INDEX_FILE");
        git.envs(self.index.map(|index| ("GIT_INDEX_FILE", index)));
        if !io::stdin().is_terminal() {
            git.env("GIT_TERMINAL_PROMPT", "0");
        }
        let mut child = git.spawn().map_err(|error| format!("git can't be started: {error}"))?;
        let mut stdin = child.stdin.take().expect("it is piped");
        // Git answers while it reads, and both pipes are small.
        let output = thread::scope(|scope| {
            scope.spawn(move || stdin.write_all(input));
            child.wait_with_output()
        });
        match output.map_err(|error| error.to_string())? {
            output if output.status.success() => Ok(output.stdout),
            output => Err(String::from_utf8_lossy(&output.stderr).trim().to_owned()),
        }
    }

    /// The id of the commit that `name` means, if it means one.
    pub fn commit(self, name: &str) -> Option<String> {
        self.text(&["rev-parse", "--verify", "--quiet", "--end-of-options", &format!("{name}^{{commit}}")]).ok()
    }

    /// Whether the commit `earlier` is `later`, or in its history.
    pub fn is_ancestor(self, earlier: &str, later: &str) -> bool {
        self.text(&["merge-base", "--is-ancestor", earlier, later]).is_ok()
    }
}
