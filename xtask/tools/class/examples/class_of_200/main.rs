//! Measures the speed and determinism of grading, and how well it survives kills, on a class of known specimens:
//!
//! ```text
//! cargo run -p class --example class_of_200
//! cargo run -p class --example class_of_200 -- --submissions 20 --kills 10
//! ```
//!
//! The first command grades the class twice and reports time and memory. It compares them with the floor of the same
//! machine at that moment: compiling and running a program that does nothing. It lists everything that differs in the
//! second run, apart from times, and every verdict that is not the expected one. The second command kills a run that
//! many times at random moments and resumes it each time. Then it compares the result with that of an undisturbed run.
//!
//! All random choices come from `--seed`, so a class that has shown a problem can be graded again. The grader is the
//! real command, run as a process; no part of it is replaced.
#![cfg_attr(not(target_os = "linux"), allow(dead_code, unused_imports, reason = "it reads /proc"))]

#[cfg(target_os = "linux")]
#[path = "../../tests/hostile/archives.rs"]
mod archives;
#[allow(dead_code, reason = "only where a submission comes from is of interest here, and what it may earn")]
#[path = "../../tests/hostile/corpus.rs"]
mod corpus;
#[cfg(target_os = "linux")]
#[path = "../../tests/hostile/place.rs"]
mod place;
#[path = "../../../../libraries/similarity/tests/specimens/mod.rs"]
mod specimens;

mod desk;
mod differences;
mod expected;
mod floor;
#[cfg(target_os = "linux")]
mod killed;
#[cfg(target_os = "linux")]
mod population;
#[cfg(target_os = "linux")]
mod processes;
mod snapshot;
#[cfg(target_os = "linux")]
mod twice;

use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use system::Failure;
use system::threads::cores;

/// Measure how a class is graded
#[derive(Debug, Parser)]
pub struct Args {
    /// How many submissions the class has
    #[arg(long, value_name = "N", default_value = "200")]
    submissions: NonZeroUsize,
    /// The seed that chooses the class, and the moments at which a run is killed
    #[arg(long, value_name = "N", default_value_t = 1)]
    seed: u64,
    /// How many exercises are graded at a time; as many as there are cores if left out
    #[arg(long, value_name = "N")]
    jobs: Option<NonZeroUsize>,
    /// Kill a run that many times and resume it, instead of measuring
    #[arg(long, value_name = "N")]
    kills: Option<NonZeroUsize>,
    /// Leave exercises out
    #[arg(long, value_name = "IDS", value_delimiter = ',')]
    without: Vec<String>,
    /// Keep the class, the reports and the results in this folder, which must not exist yet
    #[arg(long, value_name = "DIR")]
    keep: Option<PathBuf>,
}

impl Args {
    fn jobs(&self) -> usize {
        self.jobs.map_or_else(cores, usize::from)
    }
}

fn main() -> ExitCode {
    match run(&Args::parse()) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(failure) => {
            eprintln!("{failure}");
            ExitCode::from(2)
        }
    }
}

#[cfg(target_os = "linux")]
fn run(args: &Args) -> Result<bool, Failure> {
    let desk = desk::Desk::new(args)?;
    let class = population::place(args, &desk.class())?;
    println!("{class}");
    match args.kills {
        Some(kills) => killed::run(args, &desk, kills.get()),
        None => twice::run(args, &desk, &class),
    }
}

#[cfg(not(target_os = "linux"))]
fn run(_: &Args) -> Result<bool, Failure> {
    Err(Failure::new("This program counts processes in /proc, which only Linux has."))
}
