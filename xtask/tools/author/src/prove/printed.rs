//! Whether `replay --as-test` prints a test that compiles, and that fails as its token does.
//!
//! One mutant of each exercise gets the test of its own failure at the end of its file, as a learner's code would.

use std::path::Path;
use std::process::Command;

use build::guest::{self, Guest};
use build::programs::BuildLock;
use course::{Context, target};
use report::{CheckResult, CheckStatus};
use supervise::{Job, grade};
use system::Failure;
use system::files::{cannot_write, write_if_changed};
use system::meter::Meter;

use super::specimen::{Collection, Specimen};
use super::{Extent, Proven, announce, job};

/// A mutant's failure, which is to become a test.
struct Case<'a> {
    mutant: &'a Specimen,
    /// The promise that the token names. The test has that name.
    promise: String,
    /// The test has to fail with one of these.
    sentences: Vec<String>,
    /// Replays the token's whole run.
    replay: Job,
    /// Prints the test.
    job: Job,
}

/// Adds a problem to each exercise whose printed test does not work. `program` has the specimens.
///
/// # Errors
/// If the course itself does not compile, or a write fails.
pub(super) fn check(
    context: &Context,
    collections: &[Collection<'_>],
    proofs: &mut [Proven],
    program: &Path,
    meter: &Meter,
) -> Result<(), Failure> {
    let mut cases: Vec<_> =
        collections.iter().zip(&*proofs).map(|(it, proof)| case(context, it, proof, program)).collect();
    // A story may have been told with plain values, but the test has those of the token's own run.
    let replays = Vec::from_iter(cases.iter().map(|case| Some(case.as_ref()?.replay.clone())));
    for (case, outcome) in cases.iter_mut().zip(grade::run_all(&replays, meter)?) {
        if let (Some(case), Some(outcome)) = (case, outcome) {
            let failed = outcome.checks.into_iter().filter(|check| check.status == CheckStatus::Violated);
            case.sentences.extend(failed.map(|check| check.message));
        }
    }
    let jobs: Vec<Option<Job>> = cases.iter().map(|case| Some(case.as_ref()?.job.clone())).collect();
    let tests = grade::run_all(&jobs, meter)?.into_iter().map(|outcome| outcome?.test);
    meter.begin_step("compiling the tests that `replay --as-test` prints");
    let build_lock = BuildLock::take(context, meter);
    let guest = |(case, test): (&Option<Case<'_>>, Option<String>)| {
        case.as_ref().zip(test).map(|(case, test)| with_test(context, case.mutant, &test)).transpose()
    };
    let guests: Vec<Option<Guest>> = cases.iter().zip(tests).map(guest).collect::<Result<_, _>>()?;
    let built = guest::build_tests(context, meter, &build_lock, guests.iter().flatten().cloned().collect())?;
    for ((case, guest), proof) in cases.iter().zip(&guests).zip(proofs) {
        let Some(case) = case else { continue };
        let flaw = match (guest, &built.program) {
            (None, _) => Some("is not printed".to_owned()),
            (Some(guest), _) if built.refused.contains_key(&guest.name) => {
                Some(format!("does not compile:\n\n{}", built.refused[&guest.name]))
            }
            (Some(guest), program) => flaw(case, guest, program.as_deref().expect("some guest has compiled"))?,
        };
        let problem = flaw.map(|flaw| format!("the test of `replay --as-test` for {} {flaw}", case.mutant.title()));
        announce::problems(&proof.id, problem.as_slice());
        proof.problems.extend(problem);
    }
    Ok(())
}

/// The first mutant that breaks a promise in a generated run, because that is printed with verbs; or else in any run.
fn case<'a>(context: &Context, collection: &'a Collection<'_>, proof: &Proven, program: &Path) -> Option<Case<'a>> {
    // There is no file to which a learner could add the test.
    if !collection.exercise.has_a_file() {
        return None;
    }
    let failures = collection.mutants().zip(&proof.mutants).filter_map(|((mutant, _), caught)| {
        let CheckResult { status: CheckStatus::Violated, replay: Some(token), message, .. } = caught.result.as_ref()?
        else {
            return None;
        };
        // The test may have other values than the short run, but it breaks the same promise.
        let of_short_run = caught.short.iter().flat_map(|short| {
            short
                .counterexample
                .iter()
                .map(|it| it.happened.clone())
                .chain([collection.exercise.title_of(short.promise())])
        });
        Some((mutant, token, [message.clone()].into_iter().chain(of_short_run).collect()))
    });
    let (mutant, token, sentences) = failures.min_by_key(|(_, token, _)| target::is_spelled_out(token))?;
    let (_, promise) = target::of_token(token)?.split_once('/')?;
    // The program knows a specimen by its own name.
    let token = token.replacen(&proof.id, &mutant.guest.name, 1);
    let mut job = job(context, mutant, Extent::Least, &[], program, 1);
    job.checks = vec![promise.to_owned()];
    job.options = vec!["--replay".to_owned(), token];
    let replay = job.clone();
    job.options.extend(["--as-test".to_owned(), collection.exercise.types.join(", "), "--short".to_owned()]);
    Some(Case { mutant, promise: promise.to_owned(), sentences, replay, job })
}

/// Writes the mutant with the test at its end.
fn with_test(context: &Context, mutant: &Specimen, test: &str) -> Result<Guest, Failure> {
    let name = format!("printed_{}", mutant.guest.exercise);
    let file = context.scratch().join("printed").join(&name).with_extension("rs");
    write_if_changed(&file, &format!("{}\n{test}", mutant.text()?)).map_err(|error| cannot_write(&file, &error))?;
    Ok(Guest { name, file, names: Vec::new(), is_optimised: false, ..mutant.guest.clone() })
}

/// Runs the test, and says what is wrong if it does not fail with the sentence of its token.
fn flaw(case: &Case<'_>, guest: &Guest, program: &Path) -> Result<Option<String>, Failure> {
    let test = format!("{0}_at::{0}::{1}", guest.name, case.promise);
    let output = Command::new(program).args(["--exact", &test]).env("RUST_BACKTRACE", "0").output();
    let output = output.map_err(|error| Failure::new(format!("{} can't be started: {error}.", program.display())))?;
    let printed = String::from_utf8_lossy(&output.stdout);
    let is_right = !output.status.success() && case.sentences.iter().any(|sentence| printed.contains(sentence));
    Ok((!is_right)
        .then(|| format!("does not fail with \"{}\" ({}):\n{printed}", case.sentences[0], guest.file.display())))
}
