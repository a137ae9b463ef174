//! A submission's code, compiled and played in the jail for an [oral check](crate::oral).

use std::io;
use std::path::PathBuf;
use std::process::Stdio;

use course::stub;
use jail::{Cell, Conduct, Limits, Run};
use report::play::{Answer, PLAY, Request};
use tempfile::TempDir;

use super::{Allowance, Judges};
use crate::compile::{self, Compiled};
use crate::oral::{NoQuestion, Player};
use crate::work::Source;

/// What a play without a judge may use. It follows the same play with a judge, which has shown that the handlers return.
const UNJUDGED_RUN: Run = Run { wall_ms: 60_000, output_bytes: 16 << 20 };
const UNJUDGED_LIMITS: Limits = Limits { cpu_s: 10, memory_bytes: 1 << 30, file_bytes: 0, open_files: 64 };

/// The two programs of one exercise of one submission.
pub(crate) struct Programs<'j> {
    judges: &'j Judges,
    exercise: String,
    worker: PathBuf,
    alone: PathBuf,
    allowance: Allowance,
    /// Keeps the programs.
    _job: TempDir,
}

impl Judges {
    /// Compiles what a submission has for an exercise with nodes.
    pub(crate) fn player(&self, id: &str, source: &Source) -> Result<Programs<'_>, NoQuestion> {
        let (chapter, exercise) = self.context.course.exercise(id).expect("it is assigned");
        let code = match source {
            Source::Missing => return Err(NoQuestion::Missing),
            Source::Refused(why) => return Err(NoQuestion::Refused(why.clone())),
            Source::Text(code) => code,
        };
        if !stub::is_begun(&self.context.root, chapter, id, &code.text) {
            return Err(NoQuestion::Stub);
        }
        let job = self.jobs.begin().map_err(machine_error)?;
        let what = (chapter.id.as_str(), id);
        let worker =
            program(compile::compile(&self.toolchain, &self.jailer, job.path(), what, code, self.compiler_s()))?;
        let alone =
            program(compile::link_without_judge(&self.toolchain, &self.jailer, job.path(), what, self.compiler_s()))?;
        let allowance = Allowance { time: self.budget(exercise), threads: false };
        Ok(Programs { judges: self, exercise: id.to_owned(), worker, alone, allowance, _job: job })
    }
}

impl Player for Programs<'_> {
    fn play_with_judge(&mut self, request: &Request) -> Result<Answer, NoQuestion> {
        let checks = vec![PLAY.to_owned()];
        let options = vec!["--play".to_owned(), request.to_json()];
        match self.judges.supervise(&self.exercise, checks, options, &self.worker, &mut self.allowance) {
            Err(_) if self.allowance.time.is_zero() => Err(NoQuestion::OutOfTime),
            Err(error) => Err(machine_error(error)),
            Ok(mut outcome) => match outcome.played {
                Some(played) => played.map_err(NoQuestion::MachineError),
                None => {
                    // The sentences after the first are advice for the student.
                    let message = outcome.checks.remove(0).message;
                    Err(NoQuestion::Stops(message.split(". ").next().unwrap_or_default().to_owned()))
                }
            },
        }
    }

    fn play_without_judge(&mut self, request: &Request) -> Result<Vec<u8>, NoQuestion> {
        let cell = Cell {
            reads: Vec::new(),
            executes: jail::present(jail::LOADER),
            writes: Vec::new(),
            limits: UNJUDGED_LIMITS,
            conduct: Conduct::Worker,
        };
        let mut command = self.judges.jailer.command(&cell, &self.alone);
        command.arg(request.to_json()).args(self.judges.jailed.then_some("--jailed")).stdin(Stdio::null());
        let ended = jail::run(command, &UNJUDGED_RUN).map_err(machine_error)?;
        match ended.status.and_then(|status| status.code()) {
            Some(0) if !ended.cut => Ok(ended.stdout),
            Some(jail::NOT_STARTED) => Err(NoQuestion::MachineError("its program could not be started".to_owned())),
            _ if ended.timed_out => Err(NoQuestion::MachineError("its state was not read within a minute".to_owned())),
            _ => Err(NoQuestion::DiffersWithoutJudge),
        }
    }
}

fn program(compiled: io::Result<Compiled>) -> Result<PathBuf, NoQuestion> {
    match compiled.map_err(machine_error)? {
        Compiled::Program(program) => Ok(program),
        Compiled::Refused(error) => {
            let messages = error.messages();
            let first = messages.lines().find(|line| line.starts_with("error")).or(messages.lines().last());
            Err(NoQuestion::DoesNotCompile(first.unwrap_or_default().to_owned()))
        }
    }
}

fn machine_error(error: io::Error) -> NoQuestion {
    match error.kind() {
        io::ErrorKind::TimedOut => NoQuestion::OutOfTime,
        _ => NoQuestion::MachineError(error.to_string()),
    }
}
