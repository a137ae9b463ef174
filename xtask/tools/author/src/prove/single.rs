//! One specimen with one seed, to repeat a verdict: `cargo xtask prove ID --specimen NAME --seed N`.

use std::fmt::Write as _;

use build::programs::BuildLock;
use course::{Chapter, Context, Exercise, checkout};
use report::CheckResult;
use show::Measured;
use supervise::grade;
use system::meter::Meter;
use system::{Failure, stdout};

use super::specimen::{Kind, Specimen};
use super::{Effort, Extent, collect_specimens, compile_specimens, job, program_of_all, searches};

/// Runs all checks on the specimen `name`, and prints their verdicts and stories. Returns whether all hold, and
/// for the solution also whether its [searches] end as recorded.
///
/// # Errors
/// If these are several exercises, if there is no such specimen, or if it does not compile.
pub fn run(
    context: &Context,
    exercises: &[(&Chapter, &Exercise)],
    effort: Effort,
    (name, seed): (&str, u64),
    meter: &Meter,
) -> Result<bool, Failure> {
    let [(_, exercise)] = exercises else {
        return Err(Failure::new("A specimen belongs to one exercise. Name only that one."));
    };
    let build_lock = BuildLock::take(context, meter);
    let (collections, released) = collect_specimens(context, exercises, effort, meter)?;
    let specimens: Vec<&Specimen> = collections.iter().flat_map(|it| &it.specimens).chain(&released).collect();
    let Some(specimen) = specimens.iter().copied().find(|it| it.name() == name) else {
        let names: Vec<&str> = specimens.iter().map(|it| it.name()).collect();
        return Err(Failure::new(format!(
            "`{}` has no specimen `{name}`. It has:\n\n{}",
            exercise.id,
            names.join("\n")
        )));
    };
    let (build_result, _kept) = compile_specimens(context, build_lock, &[specimen], effort, meter)?;
    let mut job = job(context, specimen, Extent::All, &[], program_of_all(&build_result)?, seed);
    job.options.retain(|option| option != "--drawn");
    let outcomes = grade::run_all(&[Some(job)], meter)?;
    meter.clear();
    let outcome = outcomes.into_iter().flatten().next().unwrap_or_default();
    let is_solution = specimen.kind == Kind::Solution;
    let changes = if is_solution { searches::compare_or_record(context, &exercise.id, &outcome)? } else { Vec::new() };
    let checks = outcome.checks;
    let mut out = format!("{}, with seed {seed}\n\n", checkout::relative(&context.root, &specimen.guest.file));
    for check in &checks {
        let _ = writeln!(out, "{:<16}{}", check.status.as_str(), check.name);
    }
    for check in checks.iter().filter(|check| !check.holds()) {
        let _ = write!(out, "\n{}", Measured::of(&context.plain(), &exercise.id, check).text);
    }
    for change in &changes {
        let _ = writeln!(out, "\n{change}");
    }
    stdout::print(&out);
    Ok(checks.iter().all(CheckResult::holds) && changes.is_empty())
}
