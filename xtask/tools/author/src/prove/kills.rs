//! What is each scenario good for? `cargo xtask prove --kills ID`.
//!
//! Each scenario and search runs alone: against the mutants that its check has to catch, against correct code for the
//! evidence that it gives, and against the specimens of its own and of later stages.
//!
//! The result says for each scenario which mutants it catches, which of them nothing else catches, which evidence only
//! it gives, and which stage's specimen it refuses.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use build::programs::BuildLock;
use course::{Chapter, Context, Exercise};
use report::probe::Probe;
use serde::Serialize;
use supervise::grade;
use system::meter::Meter;
use system::{Failure, wrap};

use super::specimen::{self, Kind, Specimen};
use super::{Effort, Extent, compile_specimens, job, program_of_all};

/// The schema name in the JSON.
const SCHEMA: &str = "faultlines/kills/v1";

/// What the scenarios of some exercises find.
#[derive(Debug, Serialize)]
pub struct Kills {
    schema: &'static str,
    scenarios: Vec<Scenario>,
}

/// A scenario or a search.
#[derive(Debug, Default, PartialEq, Serialize)]
struct Scenario {
    exercise: String,
    check: String,
    stage: Option<String>,
    name: String,
    /// None for a search.
    runs: Option<u64>,
    /// The mutants of its check that fail in it.
    catches: Vec<String>,
    /// Those of them that no other scenario of the check catches.
    catches_alone: Vec<String>,
    /// Evidence that correct code gets from no other scenario, with that code.
    evidence_alone: BTreeMap<String, Vec<String>>,
    /// Code that should pass it, and does not.
    refuses: Vec<String>,
}

/// Runs every scenario of these exercises alone.
///
/// # Errors
/// If the course or a specimen does not compile, or a write fails.
pub fn find(
    context: &Context,
    exercises: &[(&Chapter, &Exercise)],
    effort: Effort,
    meter: &Meter,
) -> Result<Kills, Failure> {
    let mut scenarios = Vec::new();
    for (chapter, exercise) in exercises {
        let build_lock = BuildLock::take(context, meter);
        let collection = specimen::collect(context, chapter, exercise)?;
        let (build_result, _kept) =
            compile_specimens(context, build_lock, &collection.specimens.iter().collect::<Vec<_>>(), effort, meter)?;
        let program = program_of_all(&build_result)?;
        let specimens: Vec<&Specimen> =
            collection.specimens.iter().filter(|it| !matches!(it.kind, Kind::Stub | Kind::Null)).collect();
        let job = |specimen: &&Specimen| {
            let mut job = job(context, specimen, Extent::Least, &[], program, 1);
            job.options.push("--probe".to_owned());
            job.checks = specimen.mutant().map_or(job.checks, |mutant| vec![mutant.caught_by.clone()]);
            Some(job)
        };
        meter.begin_step(&format!("running the scenarios of {} one by one", exercise.id));
        let outcomes = grade::run_all(&specimens.iter().map(job).collect::<Vec<_>>(), meter)?;
        let probes = specimens.iter().zip(outcomes).map(|(it, outcome)| (*it, outcome.unwrap_or_default().probes));
        scenarios.extend(tally(exercise, &probes.collect::<Vec<_>>()));
    }
    Ok(Kills { schema: SCHEMA, scenarios })
}

/// The scenarios of an exercise, stage by stage, given what each has found in each specimen.
fn tally(exercise: &Exercise, probed: &[(&Specimen, Vec<Probe>)]) -> Vec<Scenario> {
    let mut scenarios: Vec<Scenario> = Vec::new();
    for (specimen, probes) in probed {
        for probe in probes {
            let is_it = |it: &Scenario| it.check == probe.check && it.name == probe.scenario;
            let index = scenarios.iter().position(is_it).unwrap_or_else(|| {
                scenarios.push(Scenario {
                    exercise: exercise.id.clone(),
                    check: probe.check.clone(),
                    stage: exercise.stage_of(&probe.check).map(|it| it.stage.name.clone()),
                    name: probe.scenario.clone(),
                    runs: probe.runs,
                    ..Scenario::default()
                });
                scenarios.len() - 1
            });
            let others: Vec<&Probe> = probes.iter().filter(|it| it.check == probe.check && *it != probe).collect();
            scenarios[index].see(specimen, probe, &others);
        }
    }
    scenarios.sort_by_key(|it| exercise.stage_of(&it.check).map(|stage| stage.number));
    scenarios
}

impl Scenario {
    /// Takes note of what it has found in a specimen, beside the `others` of its check.
    fn see(&mut self, specimen: &Specimen, probe: &Probe, others: &[&Probe]) {
        match specimen.mutant() {
            Some(mutant) if probe.fails => {
                self.catches.push(mutant.name.clone());
                self.catches_alone.extend(others.iter().all(|other| !other.fails).then(|| mutant.name.clone()));
            }
            Some(_) => {}
            None if probe.fails => self.refuses.push(specimen.title()),
            None => {
                for need in probe.evidence.iter().filter(|need| others.iter().all(|it| !it.evidence.contains(need))) {
                    self.evidence_alone.entry(need.clone()).or_default().push(specimen.title());
                }
            }
        }
    }
}

impl Kills {
    /// A line for each scenario under its check, and below it what would be lost without it.
    pub fn text(&self, context: &Context) -> String {
        let mut out = String::new();
        for scenarios in
            self.scenarios.chunk_by(|one, next| (&one.exercise, &one.check) == (&next.exercise, &next.check))
        {
            let Scenario { exercise, check, stage, .. } = &scenarios[0];
            let stage = stage.as_ref().map_or_else(String::new, |stage| format!(" (stage {stage})"));
            let _ = writeln!(out, "{}{stage}", context.paint.strong(&format!("{exercise}/{check}")));
            for Scenario { name, runs, catches, catches_alone, evidence_alone, refuses, .. } in scenarios {
                let runs = runs.map_or_else(|| "a search".to_owned(), |runs| format!("runs: {runs}"));
                let _ = writeln!(out, "  {name}  ({runs}; mutants caught: {})", catches.len());
                let mut line = |what: &str, names: &[String]| {
                    let text = format!("{what}: {}", names.join(", "));
                    out.extend((!names.is_empty()).then(|| wrap::hanging(&text, "      ", "        ", Some(100))));
                };
                let shared: Vec<String> = catches.iter().filter(|it| !catches_alone.contains(it)).cloned().collect();
                line("alone catches", catches_alone);
                line("also catches", &shared);
                evidence_alone.iter().for_each(|(need, code)| line(&format!("alone shows that {need}, for"), code));
                line("REFUSES", refuses);
            }
            out.push('\n');
        }
        let is_idle = |it: &&Scenario| it.catches_alone.is_empty() && it.evidence_alone.is_empty();
        let all = self.scenarios.len();
        let idle = self.scenarios.iter().filter(is_idle).count();
        out + &format!("{all} scenarios and searches; {idle} catch no mutant alone and give no evidence alone\n")
    }
}

#[cfg(test)]
mod tests {
    use build::guest::Guest;
    use course::samples::staged;

    use super::*;

    fn specimen(kind: Kind) -> Specimen {
        Specimen { kind, guest: Guest::default(), checks: Vec::new() }
    }

    fn mutant(name: &str) -> Specimen {
        specimen(Kind::Mutant(toml::from_str(&format!("name = '{name}'\nbug = 'b'\ncaught_by = 'it_ends'")).unwrap()))
    }

    fn probes(found: [(bool, &[&str]); 2]) -> Vec<Probe> {
        let probe = |(scenario, (fails, evidence)): (&str, (bool, &[&str]))| Probe {
            check: "it_ends".into(),
            scenario: scenario.into(),
            runs: Some(3),
            fails,
            evidence: evidence.iter().map(ToString::to_string).collect(),
        };
        ["short", "long"].into_iter().zip(found).map(probe).collect()
    }

    #[test]
    fn a_scenario_is_credited_with_what_no_other_one_does() {
        let [solution, slow, half] =
            [Kind::Solution, Kind::Variant("slow".into()), Kind::Stage("stop".into())].map(specimen);
        let [plain, rare] = ["plain", "rare"].map(mutant);
        let probed = [
            (&solution, probes([(false, &["it retries"]), (false, &["it retries"])])),
            (&slow, probes([(false, &[]), (false, &["it retries"])])),
            (&half, probes([(true, &[]), (false, &[])])),
            (&plain, probes([(true, &[]), (true, &[])])),
            (&rare, probes([(false, &[]), (true, &[])])),
        ];
        let [short, long] = &tally(&staged(), &probed)[..] else { panic!("there are two scenarios") };
        assert_eq!(
            (&short.catches[..], &long.catches[..]),
            (&["plain".to_owned()][..], &["plain", "rare"].map(String::from)[..])
        );
        assert!(short.catches_alone.is_empty() && short.evidence_alone.is_empty());
        assert_eq!(long.catches_alone, ["rare"]);
        assert_eq!(long.evidence_alone["it retries"], ["variant `slow`"]);
        assert_eq!(short.refuses, ["the specimen of stage `stop`"]);
        assert_eq!(long.stage.as_deref(), Some("stop"));
    }
}
