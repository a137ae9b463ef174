//! A command that has ended.

use std::process::{Command, Output};

/// How a command has ended, and what it has printed. Each assertion shows both streams if it fails.
#[derive(Debug, PartialEq, Eq)]
pub struct Ran {
    /// Its exit status; `None` if a signal has ended it.
    pub status: Option<i32>,
    /// Its standard output.
    pub stdout: String,
    /// Its standard error.
    pub stderr: String,
}

impl Ran {
    /// Runs a command to its end.
    #[track_caller]
    pub fn of(command: &mut Command) -> Ran {
        match command.output() {
            Ok(output) => Ran::from(output),
            Err(error) => panic!("{:?} can't be started: {error}", command.get_program()),
        }
    }

    /// Fails unless the exit status is this.
    #[track_caller]
    pub fn exits(self, status: i32) -> Ran {
        assert_eq!(self.status, Some(status), "{}", self.streams());
        self
    }

    /// Fails unless standard output has this text.
    #[track_caller]
    pub fn says(&self, text: &str) -> &Ran {
        assert!(self.stdout.contains(text), "`{text}` is not in standard output\n{}", self.streams());
        self
    }

    /// Fails unless standard error has this text.
    #[track_caller]
    pub fn warns(&self, text: &str) -> &Ran {
        assert!(self.stderr.contains(text), "`{text}` is not in standard error\n{}", self.streams());
        self
    }

    /// Standard output as one JSON value of this type.
    #[track_caller]
    pub fn json<T: serde::de::DeserializeOwned>(&self) -> T {
        match serde_json::from_str(&self.stdout) {
            Ok(value) => value,
            Err(error) => panic!("not one JSON value: {error}\n{}", self.streams()),
        }
    }

    fn streams(&self) -> String {
        format!("stdout:\n{}\nstderr:\n{}", self.stdout, self.stderr)
    }
}

impl From<Output> for Ran {
    fn from(output: Output) -> Ran {
        Ran {
            status: output.status.code(),
            stdout: String::from_utf8(output.stdout).expect("what the command prints is UTF-8"),
            stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
        }
    }
}
