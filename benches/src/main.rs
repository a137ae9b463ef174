//! Benchmarks of the simulator and the checkers. The simulator is compared with its peers in one run, each on one
//! thread.
//!
//! In `benches/`, `cargo run --release` runs everything. After `--`, name a part (`deliveries`, `simulations`,
//! `transactions` or `histories`), or ask for more rounds with `--rounds 9`.
//!
//! - [`work`]: the exact workload of every contestant, and the proof that it was done.
//! - [`ours`], [`bare`], [`turmoil_peer`], [`madsim_peer`]: the contestants.
//! - [`contest`]: rounds in which the contestants take turns, and the bounds that must hold.
//! - [`transactions`]: the isolation checker, compared with a baseline.
//! - [`histories`]: the checker's time on histories of real systems.
//!
//! Start at [`work`].
//!
//! **Why ratios.** How much one machine does in a second says little about another machine. So the contestants take
//! turns within each round, and the bounds apply to the ratio within a round. The table shows the median, the lowest
//! and the highest ratio. The absolute numbers beside them are only a guide. All times are the thread's CPU time, so
//! that other work on the machine disturbs them less. If a bound is missed, the exit status is 1.
//!
//! **Why a workspace of its own.** The peers bring some fifty crates that the course does not need. In the course's
//! workspace, they would be in everybody's Cargo.lock, editors and `cargo fetch` would download them, and
//! `cargo test --workspace` would compile them. And madsim needs a compiler flag; in the course's own configuration it
//! would make learners compile everything again. So the flag is in `benches/.cargo/config.toml`, which cargo reads only
//! when it is started in that folder. The price is that this package must be checked, tested and formatted from there
//! as well.

mod bare;
mod contest;
mod histories;
mod madsim_peer;
mod options;
mod ours;
mod samples;
mod transactions;
mod turmoil_peer;
mod work;

use std::process::ExitCode;

use clap::Parser;

use crate::contest::Contest;
use crate::options::{Options, Part};

fn main() -> ExitCode {
    match measure(&Options::parse()) {
        Ok(0) => ExitCode::SUCCESS,
        Ok(missed) => {
            println!("{missed} missed");
            ExitCode::from(1)
        }
        Err(message) => {
            eprintln!("error: {message}");
            ExitCode::from(2)
        }
    }
}

/// Runs the requested benchmarks. Returns how many bounds are missed.
fn measure(options: &Options) -> Result<usize, String> {
    let mut missed = 0;
    for part in options.parts() {
        missed += match part {
            Part::Deliveries => hold(Contest::deliveries(options), options.rounds),
            Part::Simulations => hold(Contest::simulations(options), options.rounds),
            Part::Transactions => transactions::measure(options.transactions, options.rounds),
            Part::Histories => match std::env::var_os(histories::VARIABLE) {
                Some(folder) => histories::measure(folder.as_ref(), options.rounds)?,
                None => {
                    println!("Histories: skipped, {} names no folder", histories::VARIABLE);
                    0
                }
            },
        };
    }
    Ok(missed)
}

fn hold(contests: Vec<Contest>, rounds: u32) -> usize {
    contests.iter().map(|contest| contest.hold(rounds)).sum()
}
