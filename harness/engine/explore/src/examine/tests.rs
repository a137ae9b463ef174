//! Tests that a failing schedule is found, shrunk and replayed, and that nondeterministic or untested code does not
//! pass. The schedules are lists of numbers.

use super::*;
use sim::{Lane, Tone};
use std::cell::Cell;

/// Entries that no schedule has, so that every run passes.
const NEVER_DRAWN: [u64; 2] = [999, 999];

/// An experiment with eight schedules: the numbers 0 to 9, 10 to 19, and so on. A run fails if it has both `culprits`.
struct Toy {
    culprits: [u64; 2],
    /// Whether each run has a different trace, as with nondeterministic code.
    drift: bool,
    runs: Cell<u64>,
    /// Whether a run reports the event without which the property counts as untested.
    evidence: bool,
}

impl Toy {
    fn new(culprits: [u64; 2]) -> Self {
        Toy { culprits, drift: false, runs: Cell::new(0), evidence: true }
    }
}

impl Experiment for Toy {
    type Entry = u64;
    type Setup = ();
    fn draw(&self, _: Seed, index: u64) -> Schedule<(), u64> {
        Schedule { setup: (), entries: (index * 10..index * 10 + 10).collect() }
    }
    fn run(&self, _: Seed, plan: &Schedule<(), u64>, _: Detail) -> Trial {
        self.runs.set(self.runs.get() + 1);
        let mut trace = Trace::new(["toy"]);
        let drift = if self.drift { self.runs.get() } else { 0 };
        trace.note(0, Lane(0), Tone::Plain, format!("{:?} {drift}", plan.entries));
        let broken = self.culprits.iter().all(|needle| plan.entries.contains(needle));
        let outcome = if broken { Outcome::Broken(Violation::default()) } else { Outcome::Kept };
        let mut evidence = Evidence::default();
        if self.evidence {
            evidence.count("something");
        }
        Trial { outcome, evidence, trace, cost: 0 }
    }
    fn schedules(&self) -> u64 {
        8
    }
    fn needs(&self) -> &[&'static str] {
        &["something"]
    }
}

fn find(toy: &Toy) -> (Finding, u64) {
    examine(toy, "check", Options::default(), |_| {})
}

#[test]
fn a_failing_schedule_is_shrunk_to_what_is_needed() {
    let (finding, schedules) = find(&Toy::new([32, 38]));
    let Finding::Broken(_, failure) = finding else { panic!("{finding:?}") };
    assert_eq!(schedules, 4);
    assert_eq!(failure.entries, ["32", "38"]);
    let RunId::Drawn { index, kept, .. } = failure.schedule else { panic!("it was drawn") };
    assert_eq!((index, kept), (3, Some(vec![2, 8])));
    assert_eq!(failure.entries_before, 10);
}

#[test]
fn a_token_runs_the_shrunk_schedule_again() {
    let toy = Toy::new([32, 38]);
    let (Finding::Broken(_, failure), _) = find(&toy) else { panic!("not broken") };
    let token = Token { exercise: "toy".into(), check: "check".into(), schedule: failure.schedule.clone() };
    assert!(matches!(replay(&toy, &token, |_| {}), Ok(Finding::Broken(..))));
    assert!(!is_kept(&toy, &token) && is_kept(&Toy::new([5, 99]), &token));
    assert!(matches!(replay(&Toy::new([5, 99]), &token, |_| {}), Ok(Finding::Holds)), "mended code passes its replay");
    let mut foreign = token;
    let RunId::Drawn { digest, .. } = &mut foreign.schedule else { panic!("it was drawn") };
    *digest ^= 1;
    assert!(matches!(replay(&toy, &foreign, |_| {}), Err(TokenError::OtherVersion)));
}

#[test]
fn a_promise_that_nothing_put_to_the_test_is_undecided() {
    let toy = Toy { evidence: false, ..Toy::new(NEVER_DRAWN) };
    assert!(matches!(find(&toy).0, Finding::NoEvidence("something")));
    assert!(matches!(find(&Toy::new(NEVER_DRAWN)).0, Finding::Holds));
}

/// Broken in the first two runs of all, and never again.
struct Forgetful(Toy);

impl Experiment for Forgetful {
    type Entry = u64;
    type Setup = ();
    fn draw(&self, run_seed: Seed, index: u64) -> Schedule<(), u64> {
        self.0.draw(run_seed, index)
    }
    fn run(&self, run_seed: Seed, plan: &Schedule<(), u64>, detail: Detail) -> Trial {
        let trial = self.0.run(run_seed, plan, detail);
        let broken = self.0.runs.get() <= 2;
        Trial { outcome: if broken { Outcome::Broken(Violation::default()) } else { Outcome::Kept }, ..trial }
    }
    fn schedules(&self) -> u64 {
        self.0.schedules()
    }
    fn needs(&self) -> &[&'static str] {
        self.0.needs()
    }
}

#[test]
fn a_schedule_that_has_failed_never_becomes_one_that_holds() {
    let (finding, schedules) = examine(&Forgetful(Toy::new(NEVER_DRAWN)), "check", Options::default(), |_| {});
    assert!(matches!(finding, Finding::NotDeterministic(_)), "{finding:?}");
    assert_eq!(schedules, 1);
}

#[test]
fn ever_fewer_runs_are_repeated() {
    assert_eq!((0..1_000).filter(|index| is_repeated(*index)).collect::<Vec<_>>(), [0, 8, 64, 512]);
}

#[test]
fn code_that_runs_differently_each_time_gets_no_verdict() {
    let toy = Toy { drift: true, ..Toy::new(NEVER_DRAWN) };
    assert!(matches!(find(&toy).0, Finding::NotDeterministic(_)));
}

/// Each schedule fails with a 1. From the third on, a 2 makes that visible.
struct Subtle;

impl Experiment for Subtle {
    type Entry = u64;
    type Setup = ();
    fn draw(&self, _: Seed, index: u64) -> Schedule<(), u64> {
        Schedule { setup: (), entries: if index < 2 { vec![0, 1] } else { vec![0, 1, 2, 3] } }
    }
    fn run(&self, _: Seed, plan: &Schedule<(), u64>, _: Detail) -> Trial {
        let happened = if plan.entries.contains(&2) { "harm" } else { "a habit" };
        let outcome =
            if plan.entries.contains(&1) { Outcome::Broken(Violation::new(happened, "", "")) } else { Outcome::Kept };
        Trial { outcome, evidence: Evidence::default(), cost: 1, trace: Trace::default() }
    }
    fn schedules(&self) -> u64 {
        3
    }
    fn needs(&self) -> &[&'static str] {
        &[]
    }
    fn is_good_example(&self, violation: &Violation) -> bool {
        violation.happened == "harm"
    }
}

#[test]
fn a_run_that_shows_the_harm_is_preferred_and_is_not_shrunk_to_one_that_does_not() {
    let found = |indices: &[u64]| match examine_schedules(
        &Subtle,
        "check",
        1,
        indices,
        &mut Evidence::default(),
        &mut |_| {},
    ) {
        (Finding::Broken(violation, failure), _) => (violation.happened, failure.entries.join(" ")),
        (other, _) => panic!("{other:?}"),
    };
    assert_eq!(found(&[0, 1, 2]), ("harm".to_owned(), "1 2".to_owned()));
    assert_eq!(found(&[0, 1]), ("a habit".to_owned(), "1".to_owned()));
}
