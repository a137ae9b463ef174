//! A class in a folder of its own, and the command to grade it with.

use std::fs;
use std::ops::Deref;
use std::path::Path;
use std::process::{Command, Stdio};

use testkit::{Ran, Scratch};

use crate::AS_COMMAND;
use crate::backend::{EXERCISES, LOG};

/// A class, removed at the end.
pub struct Classroom(Scratch);

impl Classroom {
    /// With so many submissions, of which the one or other file is missing.
    pub fn new(submissions: usize) -> Classroom {
        let classroom = Classroom(Scratch::new("runner"));
        for student in 0..submissions {
            // Names that are not in order when they are written, and not all harmless.
            let name = format!("{} Müller {student}", ["zoe", "Ada", "bob"][student % 3]);
            for (index, exercise) in EXERCISES.iter().enumerate() {
                if (student + index) % 7 != 0 {
                    classroom.write(format!("class/{name}/{exercise}.rs"), format!("fn {exercise}() {{ {student} }}"));
                }
            }
        }
        classroom
    }

    /// `cargo xtask grade LINE`, from the classroom's folder.
    pub fn command(&self, line: &str) -> Command {
        let mut command = Command::new(std::env::current_exe().expect("the test knows itself"));
        command.args(line.split_whitespace()).current_dir(self.path("")).stdin(Stdio::null());
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        command.env(AS_COMMAND, "").env(LOG, self.path("log")).env("NO_COLOR", "1");
        command
    }

    pub fn run(&self, line: &str) -> Ran {
        Ran::of(&mut self.command(line))
    }

    /// What was graded since the last call, a line each.
    pub fn graded(&self) -> Vec<String> {
        let log = fs::read_to_string(self.path("log")).unwrap_or_default();
        let _ = fs::remove_file(self.path("log"));
        log.lines().map(str::to_owned).collect()
    }

    /// How many verdicts are in a folder of results.
    pub fn verdicts(&self, out: &str) -> usize {
        fn files(folder: &Path) -> usize {
            let entries = fs::read_dir(folder).into_iter().flatten().flatten();
            entries
                .map(|entry| match entry.path() {
                    path if path.is_dir() => files(&path),
                    path => usize::from(path.extension().is_some_and(|extension| extension == "json")),
                })
                .sum()
        }
        files(&self.path(out).join("parts"))
    }
}

impl Deref for Classroom {
    type Target = Scratch;

    fn deref(&self) -> &Scratch {
        &self.0
    }
}
