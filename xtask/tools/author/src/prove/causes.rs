//! Do stories show their causes? `cargo xtask prove --causes ID`.
//!
//! A mutant is an edit of correct code, so the two runs of the schedule that catches it have a first event at which they
//! differ. This counts the mutants whose diagram, as `check` prints it into a pipe, has a row for that event. Those
//! whose story is a short run are left out.
//!
//! Mutants that panic or have a file of their own are left out too. The estimate is rough, because the first difference
//! may be a harmless one, such as one heartbeat among hundreds.

use std::fmt::Write as _;
use std::path::Path;

use build::programs::BuildLock;
use course::{Chapter, Context, Exercise};
use report::probe::FIRST_DIFFERENCE;
use report::{CheckResult, CheckStatus};
use serde::Serialize;
use show::Measured;
use supervise::{Job, Outcome, grade};
use system::Failure;
use system::meter::Meter;

use super::specimen::{self, Kind, Specimen};
use super::{Effort, Extent, compile_specimens, job, program_of_all};

/// The schema name in the JSON.
const SCHEMA: &str = "faultlines/causes/v1";

/// What the stories of some exercises show.
#[derive(Debug, Serialize)]
pub struct Causes {
    schema: &'static str,
    stories: Vec<Story>,
}

/// The story of a mutant whose run differs from its origin's before the violation, or at it.
#[derive(Debug, Serialize)]
struct Story {
    exercise: String,
    mutant: String,
    /// The first event that differs, in words.
    event: String,
    /// Whether the diagram has a row for that event.
    is_shown: bool,
    /// The story as it is printed.
    text: String,
}

/// Compares the run of each mutant of these exercises with its origin's.
///
/// # Errors
/// If the course or a specimen does not compile, or a write fails.
pub fn measure(
    context: &Context,
    exercises: &[(&Chapter, &Exercise)],
    effort: Effort,
    meter: &Meter,
) -> Result<Causes, Failure> {
    let context = &context.plain();
    let mut stories = Vec::new();
    for (chapter, exercise) in exercises {
        let build_lock = BuildLock::take(context, meter);
        let collection = specimen::collect(context, chapter, exercise)?;
        let all = &collection.specimens;
        let pairs: Vec<(&Specimen, &Specimen)> = all.iter().filter_map(|it| Some((it, origin(it, all)?))).collect();
        let is_needed = |it: &&Specimen| pairs.iter().any(|(mutant, origin)| it == mutant || it == origin);
        let needed: Vec<&Specimen> = all.iter().filter(is_needed).collect();
        let (build_result, _kept) = compile_specimens(context, build_lock, &needed, effort, meter)?;
        meter.begin_step(&format!("comparing the mutants of {} with their origins", exercise.id));
        stories.extend(compare(context, &pairs, program_of_all(&build_result)?, meter)?);
    }
    Ok(Causes { schema: SCHEMA, stories })
}

/// The correct code that a mutant is an edit of. A mutant with a file of its own has none.
fn origin<'a>(specimen: &Specimen, all: &'a [Specimen]) -> Option<&'a Specimen> {
    let mutant = specimen.mutant().filter(|mutant| mutant.replace.is_some())?;
    let kind = mutant.of.clone().map_or(Kind::Solution, Kind::Variant);
    all.iter().find(|it| it.kind == kind)
}

/// The stories of these mutants, each of which comes with its origin.
fn compare(
    context: &Context,
    pairs: &[(&Specimen, &Specimen)],
    program: &Path,
    meter: &Meter,
) -> Result<Vec<Story>, Failure> {
    let run = |jobs: &[Option<Job>]| -> Result<Vec<Option<CheckResult>>, Failure> {
        // A short run shows all of its events.
        let folded = |outcome: Outcome| outcome.checks.last().filter(|it| outcome.whole_failure(it).is_none()).cloned();
        Ok(grade::run_all(jobs, meter)?.into_iter().map(|outcome| folded(outcome?)).collect())
    };
    let job_of = |mutant: &Specimen| job(context, mutant, Extent::Least, &[], program, 1);
    // A learner's check keeps pages, and so it knows the states of the nodes.
    let pages = ["--stories".to_owned(), context.scratch().join("causes").display().to_string()];
    let as_for_a_learner = |(mutant, _): &(&Specimen, _)| {
        let job = job_of(mutant);
        Some(Job { options: [&job.options[..], &pages].concat(), ..job })
    };
    let failures = run(&pairs.iter().map(as_for_a_learner).collect::<Vec<_>>())?;
    let comparison = |((mutant, origin), failure): (&(&Specimen, &Specimen), &Option<CheckResult>)| {
        let failure = failure.as_ref().filter(|failure| failure.status == CheckStatus::Violated)?;
        let text = Measured::of(context, &mutant.guest.exercise, failure).text;
        let mut job = job_of(mutant);
        job.checks = vec![FIRST_DIFFERENCE.to_owned()];
        job.options.extend(["--compare".to_owned(), failure.replay.clone()?]);
        job.options.extend(["--origin".to_owned(), origin.guest.name.clone()]);
        job.options.extend(["--diagram-lines".to_owned(), diagram_lines(context, failure, &text).to_string()]);
        Some((job, text))
    };
    let (jobs, texts): (Vec<_>, Vec<_>) = pairs.iter().zip(&failures).map(comparison).map(Option::unzip).unzip();
    let story = |(((mutant, _), text), answer): ((&(&Specimen, _), Option<String>), Option<CheckResult>)| {
        let answer = answer.filter(|answer| answer.status != CheckStatus::Undecided)?;
        Some(Story {
            exercise: mutant.guest.exercise.clone(),
            mutant: mutant.mutant()?.name.clone(),
            is_shown: answer.holds(),
            event: answer.message,
            text: text?,
        })
    };
    Ok(pairs.iter().zip(texts).zip(run(&jobs)?).filter_map(story).collect())
}

/// The height of the diagram that `text` has whole; zero if it has none.
fn diagram_lines(context: &Context, failure: &CheckResult, text: &str) -> usize {
    let sizes =
        failure.counterexample.iter().flat_map(|it| [&it.diagram].into_iter().chain(&it.screen.shorter_diagrams));
    sizes.filter(|it| text.contains(&context.paint.text(it, ""))).map(|it| it.lines.len()).max().unwrap_or(0)
}

impl Causes {
    /// For each exercise a count and the events that are not shown, and then the count for all.
    pub fn text(&self, context: &Context) -> String {
        let count = |stories: &[Story]| {
            format!("{} of {}", stories.iter().filter(|story| story.is_shown).count(), stories.len())
        };
        let mut out = String::new();
        for stories in self.stories.chunk_by(|one, next| one.exercise == next.exercise) {
            let _ = writeln!(out, "{}", context.paint.strong(&format!("{}: {}", stories[0].exercise, count(stories))));
            for Story { mutant, event, .. } in stories.iter().filter(|story| !story.is_shown) {
                let _ = writeln!(out, "  {mutant} does not show: {event}");
            }
            out.push('\n');
        }
        out + &format!("{} diagrams show the first event that differs\n", count(&self.stories))
    }
}

#[cfg(test)]
mod tests {
    use build::guest::Guest;

    use super::*;

    fn specimen(kind: Kind) -> Specimen {
        Specimen { kind, guest: Guest::default(), checks: Vec::new() }
    }

    #[test]
    fn the_origin_of_a_mutant_is_the_code_that_it_edits() {
        let all = [Kind::Solution, Kind::Variant("slow".into())].map(specimen);
        let origin_of = |fields: &str| {
            let mutant = toml::from_str(&format!("name = 'm'\nbug = 'b'\ncaught_by = 'c'\n{fields}")).unwrap();
            origin(&specimen(Kind::Mutant(mutant)), &all)
        };
        assert_eq!(origin_of("replace = 'a'"), Some(&all[0]));
        assert_eq!(origin_of("replace = 'a'\nof = 'slow'"), Some(&all[1]));
        assert_eq!(origin_of(""), None);
    }
}
