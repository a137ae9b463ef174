//! The program behind `cargo xtask run`, which starts the nodes of an exercise as real processes.

use std::path::PathBuf;

use course::Context;
use system::Failure;
use system::meter::Meter;

use crate::compile;
use crate::guest::{self, Guest};
use crate::programs::{BuildLock, Programs};

/// Compiles the program for a guest. Returns it, or else rustc's messages about the guest's files.
///
/// # Errors
/// If the course itself does not compile.
pub fn build(
    context: &Context,
    guest: Guest,
    programs: &Programs,
    meter: &Meter,
) -> Result<Result<PathBuf, String>, Failure> {
    let id = &guest.name.clone();
    let build_lock = BuildLock::take(context, meter);
    meter.begin_step(&format!("compiling {id} for a real cluster"));
    meter.explain("for real processes; the first time, this can take a minute");
    // The log below a store is compiled with the learner's types, and so is all that turns them into bytes. Below level 2 neither
    // is inlined, and generic code is borrowed from crates that are not optimised.
    let optimised = compile::for_packages(compile::GUESTS.into_iter().chain(["real"]), &["opt-level=2"]);
    let mut build_result =
        programs.keep(&build_lock, guest::build_cluster(context, meter, &build_lock, guest, &optimised)?)?;
    meter.clear();
    Ok(build_result.program.ok_or_else(|| build_result.refused.remove(id).unwrap_or_default()))
}
