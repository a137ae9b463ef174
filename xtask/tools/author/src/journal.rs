//! What has passed so far in a run of `ci`, so that the next run can go on from there.

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

/// The variable by which `ci` gives its journal to `prove`.
pub(super) const JOURNAL_ENV: &str = "FAULTLINES_JOURNAL";

/// Something that has passed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Passed {
    /// A whole program, which has skipped none of its tests.
    Program { command_line: String, tests: usize },
    /// One slow test.
    Test { program: String, name: String },
    /// The proof of an exercise.
    Proof { exercise: String },
}

/// A file with a line of JSON for each entry. The default has no file, and records nothing.
#[derive(Debug, Default)]
pub(super) struct Journal {
    path: Option<PathBuf>,
    /// What the file had when it was opened.
    pub earlier: Vec<Passed>,
}

impl Journal {
    /// The file need not exist. A line that an interruption has cut off is ignored.
    pub fn open(path: PathBuf) -> Journal {
        let bytes = fs::read(&path).unwrap_or_default();
        let entries = bytes.split(|byte| *byte == b'\n').filter_map(|line| serde_json::from_slice(line).ok());
        Journal { earlier: entries.collect(), path: Some(path) }
    }

    pub fn path(&self) -> Option<&Path> {
        self.path.as_deref()
    }

    /// Appends an entry. If that fails, the only harm is that its work is done again.
    pub fn record(&self, passed: &Passed) {
        let Some(path) = &self.path else { return };
        // One write, because others append at the same time. The line break ends a line that was cut off.
        let line = format!("\n{}", serde_json::to_string(passed).expect("it has only text and numbers"));
        let _ = File::options().create(true).append(true).open(path).and_then(|mut it| it.write_all(line.as_bytes()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_that_was_cut_off_spoils_no_other() {
        let scratch = testkit::Scratch::new("journal");
        scratch.write("journal", r#"{"Proof":{"exercise":"ra"#);
        let open = || Journal::open(scratch.0.join("journal"));
        let saga = Passed::Proof { exercise: "saga".to_owned() };
        open().record(&saga);
        assert_eq!(open().earlier, [saga]);
    }
}
