//! Checks that code gets the same verdict in a jail as in the checker's own process.
//!
//! ```text
//! Usage: cargo run -p jail_proof -- [--mutants N] [--deep] [--beside-syllabuses] [--json] [--allow-unsandboxed] [EXERCISE…]
//! ```
//!
//! Grades a [`Sample`] of the specimens of `cargo xtask prove` as if they had been handed in, with N mutants (default: one)
//! of each exercise. It lists the specimens that did not get the expected result. `--deep` grades all correct code in full,
//! and shows how close the slowest comes to its exercise's `grade_s`. `--json` prints the proof for all specimens, to be
//! compared with that of `cargo xtask prove --seeds 1 --json`. `--beside-syllabuses` leaves out the solutions that the
//! tests of the syllabuses grade.

use std::process::ExitCode;

use author::prove::announce;
use class::grader::Judges;
use class::toolchain::Toolchain;
use course::Context;
use sample::{Sample, Timed};
use system::Failure;
use system::meter::Meter;
use system::threads::cores;

mod sample;

fn main() -> ExitCode {
    match run() {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(failure) => {
            eprintln!("{failure}");
            ExitCode::from(2)
        }
    }
}

fn run() -> Result<bool, Failure> {
    let mut sample = Sample { mutants: 1, ..Sample::default() };
    let mut json = false;
    let mut jailed = true;
    let mut ids = Vec::new();
    let mut args = std::env::args().skip(1);
    while let Some(arg) = args.next() {
        match arg.as_str() {
            "--json" => json = true,
            "--deep" => sample.deep = true,
            "--beside-syllabuses" => sample.beside_syllabuses = true,
            "--allow-unsandboxed" => jailed = false,
            "--mutants" => {
                let number = args.next().and_then(|number| number.parse().ok());
                sample.mutants = number.ok_or_else(|| Failure::new("--mutants needs a number"))?;
            }
            _ => ids.push(arg),
        }
    }
    let context = Context::load()?.plain();
    let meter = Meter::new();
    let exercises = author::prove::wanted(&context, &ids)?;
    let kit = Toolchain::build(&context, &meter)?;
    let bench = Judges::new(context.clone(), kit, jailed, Some(1), &[], cores())?;
    if json {
        let proof = sample::prove_all(&context, &bench, &exercises, &meter)?;
        println!("{}", serde_json::to_string(&proof).expect("a proof has only string keys"));
        return Ok(proof.exercises.iter().all(|exercise| exercise.problems.is_empty()));
    }
    let proven = sample::sample(&context, &bench, &exercises, sample, &meter)?;
    meter.clear();
    for Timed { name, used, allowed } in proven.slowest.iter().filter(|_| sample.deep) {
        let percent = 100.0 * used.div_duration_f64(*allowed);
        println!("{percent:>3.0} %  {:>3} of {:>3} s  {name}", used.as_secs(), allowed.as_secs());
    }
    if !announce::is_wanted() {
        proven.problems.iter().for_each(|problem| println!("{problem}\n"));
    }
    println!("{} specimens graded from outside, {} problems", proven.specimens, proven.problems.len());
    Ok(proven.problems.is_empty())
}
