//! Checks that code gets the same verdict in a jail as in the checker's own process. For authors:
//! `cargo run -p class --example prove`.
//!
//! The specimens of `cargo xtask prove` (solutions, stubs, mutants, variants, null implementations) are graded as if they had
//! been handed in, and judged by the same expectations.

use std::collections::BTreeMap;

use serde::Serialize;
use xtask::course::{Chapter, Exercise};
use xtask::meter::Meter;
use xtask::prove::specimen::{self, Collection, Kind, Specimen};
use xtask::prove::{Fate, Proof, SCHEMA, judge};
use xtask::supervise::Outcome;
use xtask::target::Wanted;
use xtask::{Context, Failure, grade};

use crate::grader::{Allowance, Judges};
use crate::work::Code;

/// The result of grading the specimens.
#[derive(Debug, Default, Serialize)]
pub struct Proven {
    /// How many specimens were graded.
    pub specimens: usize,
    /// What is not as it should be, each with its exercise.
    pub problems: Vec<String>,
}

/// Grades the solutions of these exercises and a limited number of mutants of each, and checks the results.
///
/// # Errors
///
/// If a specimen can't be collected or graded.
pub fn sample(
    context: &Context,
    bench: &Judges,
    exercises: &[(&Chapter, &Exercise)],
    mutants: usize,
    meter: &Meter,
) -> Result<Proven, Failure> {
    let mut collections = collect(context, exercises)?;
    collections.iter_mut().for_each(|collection| keep_mutants(collection, mutants));
    let fates = fates(bench, &collections, meter)?;
    let mut proven = Proven::default();
    for collection in &collections {
        for specimen in &collection.specimens {
            let problems = judge::specimen_problems(specimen, &fates[&specimen.guest.name]);
            let exercise = &collection.exercise.id;
            proven.problems.extend(problems.into_iter().map(|problem| format!("{exercise}: {problem}")));
            proven.specimens += 1;
        }
    }
    Ok(proven)
}

/// The results of all specimens, as a proof that can be compared with the one from the checker's own process.
///
/// # Errors
///
/// If a specimen can't be collected or graded.
pub fn whole(
    context: &Context,
    bench: &Judges,
    exercises: &[(&Chapter, &Exercise)],
    meter: &Meter,
) -> Result<Proof, Failure> {
    let collections = collect(context, exercises)?;
    let fates = fates(bench, &collections, meter)?;
    let exercises = collections.iter().map(|collection| judge::exercise(collection, &fates)).collect();
    Ok(Proof { schema: SCHEMA, exercises })
}

fn collect<'c>(
    context: &'c Context,
    exercises: &[(&'c Chapter, &'c Exercise)],
) -> Result<Vec<Collection<'c>>, Failure> {
    let collected = exercises.iter().map(|(chapter, exercise)| specimen::collect(context, chapter, exercise));
    let mut collections = collected.collect::<Result<Vec<_>, _>>()?;
    // The grader runs checks, and no plays.
    for specimen in collections.iter_mut().flat_map(|collection| &mut collection.specimens) {
        if let Kind::Mutant(mutant) = &mut specimen.kind {
            mutant.moves.clear();
        }
    }
    Ok(collections)
}

/// Keeps only the solutions and some mutants. The mutants are evenly spaced in their file, which goes from promise to
/// promise. The first is always kept: it is the classic bug, while the last ones often need very long runs.
fn keep_mutants(collection: &mut Collection<'_>, most: usize) {
    let count = collection.mutants().count();
    let mut number = 0;
    collection.specimens.retain(|specimen| {
        let Kind::Mutant(_) = specimen.kind else { return matches!(specimen.kind, Kind::Solution) };
        let kept = (number * most) % count < most;
        number += 1;
        kept
    });
}

/// The results of all specimens, by their names. They share one queue, because some take a hundred times as long as
/// others.
fn fates(bench: &Judges, collections: &[Collection<'_>], meter: &Meter) -> Result<BTreeMap<String, Fate>, Failure> {
    let specimens =
        collections.iter().flat_map(|collection| collection.specimens.iter().map(move |it| (collection, it)));
    // The specimens of the last chapters take longest, so start them first.
    let specimens: Vec<_> = specimens.rev().collect();
    meter.stage(&format!("grading {} specimens", specimens.len()));
    let named = |(collection, specimen): &(&Collection<'_>, &Specimen)| {
        Ok((specimen.guest.name.clone(), fate(bench, collection, specimen)?))
    };
    grade::parallel(grade::cores(), &specimens, named).into_iter().collect()
}

/// A mutant runs only the check that should catch it. All other specimens run every check.
fn fate(bench: &Judges, collection: &Collection<'_>, specimen: &Specimen) -> Result<Fate, Failure> {
    let text = specimen.text()?;
    let name = &specimen.guest.name;
    let checks = specimen.mutant().map_or(&specimen.checks[..], |mutant| std::slice::from_ref(&mutant.caught_by));
    let wanted = Wanted { exercise: collection.exercise, checks: checks.iter().map(String::as_str).collect() };
    let mut allowance = Allowance { time: bench.budget(collection.exercise), threads: true };
    let results = bench.run(&wanted, collection.chapter, &Code::new(text), &mut allowance);
    let results = results.map_err(|error| Failure::new(format!("{name} can't be graded: {error}")))?;
    let result = results.into_iter().next().expect("there is a result for the usual seed");
    if result.checks.is_empty() {
        return Ok(Fate::Refused(result.compiler));
    }
    Ok(Fate::Graded(vec![(1, Outcome { checks: result.checks, ..Outcome::default() })]))
}
