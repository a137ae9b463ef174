//! Judges untrusted code. None of that code runs in this process.
//!
//! This program, the judge, has the simulations and checks of every exercise. The learner's code runs in a worker. The
//! judge is started like the test target of a chapter, reports the same frames, and takes these extra arguments:
//!
//! - `--worker PROGRAM`: the worker, with the learner's code in it.
//! - `--jailer PROGRAM`: the launcher that jails the worker. Without it there is no jail.
//! - `--no-threads`: code that starts a thread gets no verdict. It needs a jail.
//! - `--groups FILE`: the judge adds a line with the worker's process group. A process that kills the judge can then
//!   clean up.
//!
//! The glossary in `ARCHITECTURE.md` defines the terms that the crates share.

#[cfg(test)]
mod draws;
#[cfg(test)]
mod playgrounds;
#[cfg(unix)]
mod workers;

use std::process::ExitCode;

use harness::exercise::Named;

/// The exercises of the chapters that it was built with, each with the learner's code in a worker.
fn exercises() -> Vec<Named> {
    [
        #[cfg(feature = "ch01")]
        ch01::remotes(),
        #[cfg(feature = "ch02")]
        ch02::remotes(),
        #[cfg(feature = "ch03")]
        ch03::remotes(),
        #[cfg(feature = "ch04")]
        ch04::remotes(),
        #[cfg(feature = "ch05")]
        ch05::remotes(),
        #[cfg(feature = "ch06")]
        ch06::remotes(),
        #[cfg(feature = "ch07")]
        ch07::remotes(),
        #[cfg(feature = "ch08")]
        ch08::remotes(),
        #[cfg(feature = "ch09")]
        ch09::remotes(),
        #[cfg(feature = "ch10")]
        ch10::remotes(),
    ]
    .into_iter()
    .flatten()
    .collect()
}

#[cfg(unix)]
fn main() -> ExitCode {
    let Ok(nonce) = std::env::var(report::frame::NONCE_ENV) else {
        eprintln!("a judge is started by `cargo xtask grade`, which watches it");
        return ExitCode::FAILURE;
    };
    let (workers, args) = workers::Workers::from_args(std::env::args().skip(1));
    runtime::remote::set_worker_pool(Box::new(workers));
    grade::with_frames(exercises(), nonce, args.into_iter())
}

#[cfg(not(unix))]
fn main() -> ExitCode {
    eprintln!("a class can be graded on Unix only: a judge's workers are processes that fork");
    ExitCode::FAILURE
}
