//! Measures how the cost of `merge` grows with the class:
//!
//! ```text
//! cargo run -p class --example merge_cost
//! cargo run -p class --example merge_cost -- --small 500 --keep /tmp/classes
//! ```
//!
//! It stores the results of two invented classes, one ten times as large as the other, and merges each with the usual
//! reports. The command is the real one, in a process of its own. Its CPU time is compared, because other programs on the
//! machine change that least.
#![cfg_attr(not(unix), allow(dead_code, unused_imports, reason = "it asks for the CPU time of a child"))]

#[path = "../../tests/a_class/mod.rs"]
mod a_class;
mod invented;

use std::error::Error;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};
use std::{env, fs};

use clap::Parser;
use class::course_backend::ThisCourse;
use course::Context;

/// In the environment of a process that is to be `cargo xtask grade`.
const AS_COMMAND: &str = "FAULTLINES_EXAMPLE_AS_COMMAND";

/// How many times as large the large class is.
const FACTOR: usize = 10;

/// What is measured. The first prints the table, as do all but `--json`.
const REPORTS: [&str; 3] = ["--csv scores.csv --gradebook grades.csv", "--json", "--html pages"];

/// Measure how the cost of merge grows with the class
#[derive(Debug, Parser)]
struct Args {
    /// How many submissions the small class has
    #[arg(long, value_name = "N", default_value_t = 200, value_parser = clap::value_parser!(u16).range(20..))]
    small: u16,
    /// How often each command runs; the median counts
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u8).range(1..))]
    rounds: u8,
    /// Keep the results and the reports in this folder, which must not exist yet
    #[arg(long, value_name = "DIR")]
    keep: Option<PathBuf>,
}

fn main() -> Result<ExitCode, Box<dyn Error>> {
    let context = Context::load()?;
    if env::var_os(AS_COMMAND).is_some() {
        return Ok(class::command::main(&ThisCourse(context)));
    }
    let args = Args::parse();
    let temporary = tempfile::tempdir()?;
    args.keep.iter().try_for_each(fs::create_dir)?;
    let sizes = [1, FACTOR].map(|factor| factor * usize::from(args.small));
    let folders = sizes.map(|size| args.keep.as_deref().unwrap_or(temporary.path()).join(size.to_string()));
    for (folder, size) in folders.iter().zip(sizes) {
        eprintln!("Storing the results of a class of {size}.");
        invented::store(folder, size, &context.course)?;
    }
    println!("{:<48}{:>8}{:>8}{:>8}", "CPU seconds for a class of", sizes[0], sizes[1], "ratio");
    for reports in REPORTS {
        let [small, large] = folders.each_ref().map(|folder| median_s(folder, reports, args.rounds));
        let small = small?;
        let large = large?;
        println!("{:<48}{small:>8.2}{large:>8.2}{:>8.1}", format!("merge {reports}"), large / small);
    }
    Ok(ExitCode::SUCCESS)
}

fn median_s(folder: &Path, reports: &str, rounds: u8) -> Result<f64, Box<dyn Error>> {
    let mut times: Vec<f64> = (0..rounds).map(|_| merge_s(folder, reports)).collect::<Result<_, _>>()?;
    times.sort_by(f64::total_cmp);
    Ok(times[times.len() / 2])
}

/// Merges the shares in a folder, and returns the CPU time that it took.
fn merge_s(folder: &Path, reports: &str) -> Result<f64, Box<dyn Error>> {
    let mut command = Command::new(env::current_exe()?);
    command.env(AS_COMMAND, "").arg("merge").args(invented::shares(folder));
    // The command finds the course from the folder that it runs in, so that stays as it is.
    for word in reports.split(' ') {
        command.arg(if word.starts_with("--") { word.into() } else { folder.join(word) });
    }
    let before = children_s()?;
    let output = command.stdout(Stdio::null()).output()?;
    if !output.status.success() {
        return Err(format!("merge failed: {}", String::from_utf8_lossy(&output.stderr)).into());
    }
    Ok(children_s()? - before)
}

/// The CPU time of all children that have ended, in user mode and in the system.
#[cfg(unix)]
fn children_s() -> Result<f64, Box<dyn Error>> {
    use nix::sys::resource::{UsageWho, getrusage};
    use nix::sys::time::TimeValLike;

    let usage = getrusage(UsageWho::RUSAGE_CHILDREN)?;
    Ok((usage.user_time() + usage.system_time()).num_microseconds() as f64 / 1e6)
}

#[cfg(not(unix))]
fn children_s() -> Result<f64, Box<dyn Error>> {
    Err("This program asks for the CPU time of a child as Unix tells it.".into())
}
