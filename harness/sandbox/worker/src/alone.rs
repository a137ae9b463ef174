//! Simulates a whole play in one sandboxed process, without a judge, to show the states of its nodes.
//!
//! A judge sees of a node only what it does, and of a disk only bytes. What a node holds can be put into words only in
//! the process that has the learner's types. That process can also lie, so nothing that it writes may decide a mark.

use std::fs::File;
use std::io::{self, Write};
use std::process::ExitCode;

use fork::Fork;
use harness::exercise::Exercise;
use report::play::Request;
use runtime::memory::STACK_BYTES;
use rustix::process::Pid;

use crate::forks::{JAILED, is_given, prepare, reap};
use crate::orders::Status;

/// The main function of a program that plays the [`Request`] in its first argument, and prints the
/// [run](report::play::Answer::run). Its standard input has to be `/dev/null`. If the code could not be started, the
/// exit status is [`jail::NOT_STARTED`].
pub fn play(exercise: fn() -> Exercise) -> ExitCode {
    let request = Request::from_json(&std::env::args().nth(1).expect("the grader passes a request"));
    let thread = std::thread::Builder::new().name("checks".to_owned()).stack_size(STACK_BYTES);
    match thread.spawn(move || in_a_fork(exercise, &request)).map(|thread| thread.join()) {
        Ok(Ok(Ok(Status::Exited(0)))) => ExitCode::SUCCESS,
        Ok(Ok(Ok(Status::Exited(jail::NOT_STARTED)) | Err(_))) | Err(_) => ExitCode::from(jail::NOT_STARTED as u8),
        _ => ExitCode::FAILURE,
    }
}

/// Only a process without other threads can lock itself in, so the code runs in a fork, as it does for a judge.
fn in_a_fork(exercise: fn() -> Exercise, request: &Request) -> io::Result<Status> {
    let jailed = is_given(JAILED);
    if jailed {
        jail::no_threads()?;
    }
    // What the code prints goes nowhere, so that it does not get into the run.
    let mut out = File::from(rustix::io::dup(rustix::stdio::stdout())?);
    let nowhere = rustix::io::dup(rustix::stdio::stdin())?;
    if let Fork::Parent(child) = fork::fork()? {
        return reap(Pid::from_raw(child).expect("it is the number of a process"));
    }
    if prepare(Some(nowhere), jailed).is_err() {
        std::process::exit(jail::NOT_STARTED);
    }
    runtime::panics::watch_all_threads();
    let answer = harness::play::answer(&exercise(), request, &mut || {});
    let is_written = answer.is_ok_and(|answer| out.write_all(answer.run.as_bytes()).is_ok());
    std::process::exit(i32::from(!is_written))
}
