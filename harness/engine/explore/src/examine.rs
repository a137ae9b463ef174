//! Tests one promise.
//!
//! A verdict is only as good as its weakest run, so there are three safeguards. Some schedules, and every failing one,
//! are run twice and must behave the same. A failing schedule is shrunk before it is reported. A promise that no run
//! tested is undecided, not kept.

use sim::crash_point::CrashPoint;
use sim::{Choice, Trace};

use crate::follow_up::{FollowUp, FollowUps};
use crate::least::{Part, least};
use crate::plan::Plan;
use crate::token::{RunId, Token, TokenError, digest};
use crate::trial::{Breach, Detail, Evidence, Experiment, Outcome, Resolved, RunProgress, Trial};

/// How thoroughly to test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// The seed from which all schedules are generated.
    pub seed: u64,
    /// Whether to run fifty times as many schedules.
    pub deep: bool,
    /// Whether to run only generated schedules. All other testing is the same for every seed.
    pub drawn: bool,
}

impl Default for Options {
    fn default() -> Self {
        Options { seed: report::USUAL_SEED, deep: false, drawn: false }
    }
}

const DEEP_FACTOR: u64 = 50;

impl Options {
    /// How many schedules to run, if a normal check runs `normal`.
    pub fn schedules(self, normal: u64) -> u64 {
        if self.deep { normal * DEEP_FACTOR } else { normal }
    }
}

/// The result of testing a promise.
#[derive(Clone, Debug)]
pub enum Finding {
    /// Every schedule kept the promise, and the promise was really tested.
    Holds,
    /// The promise was broken twice in the same way. The schedule is shrunk.
    Broken(Breach, Failure),
    /// The code under test panicked twice. The schedule is shrunk.
    Panicked(String, Failure),
    /// The code under test is a `todo!()`.
    NotImplemented(String),
    /// The named evidence did not occur in any schedule, so the promise was not tested.
    NoEvidence(&'static str),
    /// Two runs of this schedule differ.
    NotDeterministic(Failure),
}

impl Finding {
    /// The finding if no run has failed: the promise holds only if all that it `needs` has happened.
    pub fn given(evidence: &Evidence, needs: &[&'static str]) -> Self {
        needs.iter().find(|need| evidence.of(need) == 0).map_or(Finding::Holds, |need| Finding::NoEvidence(need))
    }

    /// The finding for one run. It uses `failure` if the run has failed.
    pub fn of(outcome: Outcome, failure: Failure) -> Self {
        match outcome {
            Outcome::Kept => Finding::Holds,
            Outcome::Broken(breach) => Finding::Broken(breach, failure),
            Outcome::Panicked(message) => Finding::Panicked(message, failure),
            Outcome::NotImplemented(message) => Finding::NotImplemented(message),
        }
    }
}

/// A schedule that fails, shrunk.
#[derive(Clone, Debug)]
pub struct Failure {
    /// The shrunk schedule, for a token.
    pub schedule: RunId,
    /// The remaining entries, as text.
    pub entries: Vec<String>,
    /// How many entries the schedule had before it was shrunk.
    pub entries_before: usize,
    /// The events of the run.
    pub trace: Trace,
}

/// Which schedule of a check is run.
pub(crate) struct Nth {
    pub seed: u64,
    pub index: u64,
    pub crashes: Vec<CrashPoint>,
    pub choice: Choice,
}

impl Nth {
    pub fn new(seed: u64, check: &str, index: u64) -> Self {
        Nth { seed, index, crashes: Vec::new(), choice: Choice::new(seed).part(check, index) }
    }

    pub fn named(&self, kept: Option<Vec<usize>>, digest: u32) -> RunId {
        RunId::Drawn {
            seed: self.seed,
            index: self.index,
            crashes: self.crashes.clone(),
            kept,
            digest,
            lowered: Vec::new(),
        }
    }

    /// Added crashes don't count: a token spells them out.
    fn digest<X: Experiment>(&self, experiment: &X) -> u32 {
        experiment.digest(&experiment.draw(self.choice, self.index))
    }

    fn plan<X: Experiment>(&self, experiment: &X) -> Plan<X::Setup, X::Entry> {
        let mut plan = experiment.draw(self.choice, self.index);
        for point in &self.crashes {
            plan.entries.extend(experiment.crash(&plan, *point));
        }
        plan
    }
}

/// Tests a promise and reports its progress at each [`RunProgress`]. Also returns the number of schedules.
pub fn examine<X: Experiment>(
    experiment: &X,
    check: &str,
    options: Options,
    mut at: impl FnMut(RunProgress),
) -> (Finding, u64) {
    let indices: Vec<u64> = (0..options.schedules(experiment.schedules())).collect();
    let mut evidence = Evidence::default();
    match examine_these(experiment, check, options.seed, &indices, &mut evidence, &mut at) {
        (Finding::Holds, schedules) => (Finding::given(&evidence, experiment.needs()), schedules),
        found => found,
    }
}

/// Tests a promise in the schedules with these numbers and in their follow-ups, and adds to the evidence. Also returns
/// how many of these schedules were run.
pub fn examine_these<X: Experiment>(
    experiment: &X,
    check: &str,
    seed: u64,
    indices: &[u64],
    evidence: &mut Evidence,
    at: &mut dyn FnMut(RunProgress),
) -> (Finding, u64) {
    let mut schedules = 0;
    let finding = sweep(experiment, check, seed, indices, evidence, |nth, plan, trial| {
        let is_drawn = nth.crashes.is_empty();
        let is_repeated = is_drawn && is_repeated(schedules);
        schedules += u64::from(is_drawn);
        at(if is_drawn { RunProgress::Schedule(schedules) } else { RunProgress::Aside });
        judge(experiment, nth, plan, trial, is_repeated, at)
    });
    (finding.unwrap_or(Finding::Holds), schedules)
}

/// Whether the promise fails in one of these schedules, and their evidence. Nothing is confirmed or shrunk.
pub fn probe<X: Experiment>(
    experiment: &X,
    check: &str,
    seed: u64,
    indices: &[u64],
    has_follow_ups: bool,
    at: &mut dyn FnMut(RunProgress),
) -> (bool, Evidence) {
    let mut evidence = Evidence::default();
    let fails = sweep(experiment, check, seed, indices, &mut evidence, |nth, _, trial| {
        at(RunProgress::Aside);
        if nth.crashes.is_empty() || has_follow_ups {
            (trial.outcome != Outcome::Kept).then_some(true)
        } else {
            Some(false)
        }
    });
    (fails == Some(true), evidence)
}

/// Runs these schedules and then their follow-ups, until `found` makes something of a run.
fn sweep<X: Experiment, T>(
    experiment: &X,
    check: &str,
    seed: u64,
    indices: &[u64],
    evidence: &mut Evidence,
    mut found: impl FnMut(&Nth, &Plan<X::Setup, X::Entry>, &Trial) -> Option<T>,
) -> Option<T> {
    let mut follow_ups = FollowUps::default();
    let mut drawn = indices.iter().map(|&index| FollowUp { index, crashes: Vec::new() });
    while let Some(run) = drawn.next().or_else(|| follow_ups.next()) {
        let nth = Nth { crashes: run.crashes.clone(), ..Nth::new(seed, check, run.index) };
        let plan = nth.plan(experiment);
        let trial = experiment.run(nth.choice, &plan, Detail::Verdict);
        if let Some(found) = found(&nth, &plan, &trial) {
            return Some(found);
        }
        evidence.add(&trial.evidence);
        follow_ups.see(&run, &trial, |point| experiment.crash(&plan, point).is_some());
    }
    None
}

/// Tests a promise in the schedules with these numbers, without asking for evidence and without follow-ups. Also returns
/// how many were run.
pub fn examine_each<X: Experiment>(
    experiment: &X,
    check: &str,
    seed: u64,
    indices: impl Iterator<Item = u64>,
    at: &mut dyn FnMut(RunProgress),
) -> (Finding, u64) {
    let mut schedules = 0;
    for nth in indices.map(|index| Nth::new(seed, check, index)) {
        let plan = nth.plan(experiment);
        let trial = experiment.run(nth.choice, &plan, Detail::Verdict);
        schedules += 1;
        at(RunProgress::Aside);
        if let Some(finding) = judge(experiment, &nth, &plan, &trial, false, at) {
            return (finding, schedules);
        }
    }
    (Finding::Holds, schedules)
}

/// Runs the schedule of a token: the same faults again, whatever the code under test does now.
///
/// # Errors
///
/// If this version of the course generates a different schedule than the token was made from.
pub fn replay<X: Experiment>(
    experiment: &X,
    token: &Token,
    mut at: impl FnMut(RunProgress),
) -> Result<Finding, TokenError> {
    Ok(meant(experiment, token)?.told(&mut at))
}

/// Whether the promise is kept in the schedule of a token. If it is not, or if there is no such schedule, [`replay`]
/// says why.
pub fn is_kept<X: Experiment>(experiment: &X, token: &Token) -> bool {
    meant(experiment, token).is_ok_and(|case| case.run(Detail::Verdict).outcome == Outcome::Kept)
}

/// A schedule of an experiment, and the source of all randomness in its run.
pub type Drawn<X> = (Choice, Plan<<X as Experiment>::Setup, <X as Experiment>::Entry>);

/// The schedule that a token stands for.
///
/// # Errors
///
/// If this version of the course generates a different schedule than the token was made from.
pub fn plan_of<X: Experiment>(experiment: &X, token: &Token) -> Result<Drawn<X>, TokenError> {
    meant(experiment, token).map(|case| (case.choice, case.plan))
}

/// The name of the schedule with this number, and how many entries it has.
pub fn name_of<X: Experiment>(experiment: &X, check: &str, seed: u64, index: u64) -> (RunId, usize) {
    let nth = Nth::new(seed, check, index);
    let plan = experiment.draw(nth.choice, index);
    (nth.named(None, experiment.digest(&plan)), plan.entries.len())
}

/// The digest of the schedule with this number.
pub fn digest_of<X: Experiment>(experiment: &X, check: &str, seed: u64, index: u64) -> u32 {
    Nth::new(seed, check, index).digest(experiment)
}

/// A part of a generated schedule, ready to be run and reported.
struct Case<'a, X: Experiment> {
    experiment: &'a X,
    choice: Choice,
    plan: Plan<X::Setup, X::Entry>,
    name: RunId,
    entries_before: usize,
}

impl<'a, X: Experiment> Case<'a, X> {
    /// `None` if `whole` has no such part.
    fn new(experiment: &'a X, nth: &Nth, whole: &Plan<X::Setup, X::Entry>, part: Part) -> Option<Self> {
        let (plan, entries_before) = (part.of(experiment, whole)?, whole.entries.len());
        let Nth { seed, index, ref crashes, choice } = *nth;
        let kept = Some(part.kept).filter(|kept| kept.len() < entries_before);
        let (crashes, digest) = (crashes.clone(), nth.digest(experiment));
        let name = RunId::Drawn { seed, index, crashes, kept, digest, lowered: part.lowered };
        Some(Case { experiment, choice, plan, name, entries_before })
    }

    fn run(&self, detail: Detail) -> Trial {
        self.experiment.run(self.choice, &self.plan, detail)
    }

    /// The finding for this run, which is made twice.
    fn told(&self, at: &mut dyn FnMut(RunProgress)) -> Finding {
        let trial = self.run(Detail::Story);
        at(RunProgress::Story);
        let again = self.run(Detail::Story);
        if !again.outcome.same_kind(&trial.outcome) || again.trace.fingerprint() != trial.trace.fingerprint() {
            return Finding::NotDeterministic(self.failure(trial.trace));
        }
        Finding::of(trial.outcome, self.failure(trial.trace))
    }

    fn not_deterministic(&self) -> Finding {
        Finding::NotDeterministic(self.failure(self.run(Detail::Story).trace))
    }

    fn failure(&self, trace: Trace) -> Failure {
        let step = |entry: &X::Entry| match self.experiment.resolved(entry, &trace) {
            Some(Resolved::Fired { at_ms, text, .. }) => (at_ms, text),
            Some(Resolved::NeverFired) | None => {
                (self.experiment.start_ms(entry).unwrap_or(u64::MAX), entry.to_string())
            }
        };
        let mut steps: Vec<(u64, String)> = self.plan.entries.iter().map(step).collect();
        steps.sort_by_key(|(start_ms, _)| *start_ms);
        let entries = steps.into_iter().map(|(_, text)| text).collect();
        Failure { entries, schedule: self.name.clone(), entries_before: self.entries_before, trace }
    }
}

fn meant<'a, X: Experiment>(experiment: &'a X, token: &Token) -> Result<Case<'a, X>, TokenError> {
    let RunId::Drawn { seed, index, crashes, kept, digest: drawn, lowered } = &token.schedule else {
        return Err(TokenError::OtherVersion);
    };
    let nth = Nth { crashes: crashes.clone(), ..Nth::new(*seed, &token.check, *index) };
    let plan = nth.plan(experiment);
    if nth.digest(experiment) != *drawn && digest(&plan) != *drawn {
        return Err(TokenError::OtherVersion);
    }
    let kept = kept.clone().unwrap_or_else(|| (0..plan.entries.len()).collect());
    Case::new(experiment, &nth, &plan, Part { kept, lowered: lowered.clone() }).ok_or(TokenError::OtherVersion)
}

/// Whether a run that kept its promise is repeated to check that it is deterministic: the first, the 9th, the 65th, and
/// so on. Code that depends on real time or on the order of a `HashMap` does so in most runs, and each promise of an
/// exercise has a first run.
pub(crate) fn is_repeated(index: u64) -> bool {
    index == 0 || index > 1 && 8u64.pow(index.ilog(8)) == index
}

/// `None` if the promise is kept; otherwise the finding, confirmed and shrunk.
fn judge<X: Experiment>(
    experiment: &X,
    nth: &Nth,
    plan: &Plan<X::Setup, X::Entry>,
    trial: &Trial,
    is_repeated: bool,
    at: &mut dyn FnMut(RunProgress),
) -> Option<Finding> {
    if let Outcome::NotImplemented(message) = &trial.outcome {
        return Some(Finding::NotImplemented(message.clone()));
    }
    let failed = trial.outcome != Outcome::Kept;
    if !(failed || is_repeated) {
        return None;
    }
    let case = |part| Case::new(experiment, nth, plan, part).expect("it is a part of this schedule");
    let again = experiment.run(nth.choice, plan, Detail::Verdict);
    at(RunProgress::Aside);
    if !again.outcome.same_kind(&trial.outcome) || again.trace.fingerprint() != trial.trace.fingerprint() {
        return Some(case(Part::all(plan.entries.len())).not_deterministic());
    }
    if !failed {
        return None;
    }
    let least = case(least(experiment, nth.choice, plan, &again, at));
    Some(match least.told(at) {
        // Code that fails twice and then passes is not correct: it keeps state between runs.
        Finding::Holds => least.not_deterministic(),
        finding => finding,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::{Lane, Tone};
    use std::cell::Cell;

    /// Ten entries; broken when both `needles` are among them; counts its runs.
    struct Toy {
        needles: [u64; 2],
        drift: bool,
        runs: Cell<u64>,
        evidence: bool,
    }

    impl Toy {
        fn new(needles: [u64; 2]) -> Self {
            Toy { needles, drift: false, runs: Cell::new(0), evidence: true }
        }
    }

    impl Experiment for Toy {
        type Entry = u64;
        type Setup = ();
        fn draw(&self, _: Choice, index: u64) -> Plan<(), u64> {
            Plan { setup: (), entries: (index * 10..index * 10 + 10).collect() }
        }
        fn run(&self, _: Choice, plan: &Plan<(), u64>, _: Detail) -> Trial {
            self.runs.set(self.runs.get() + 1);
            let mut trace = Trace::new(["toy"]);
            let drift = if self.drift { self.runs.get() } else { 0 };
            trace.note(0, Lane(0), Tone::Plain, format!("{:?} {drift}", plan.entries));
            let broken = self.needles.iter().all(|needle| plan.entries.contains(needle));
            let outcome = if broken { Outcome::Broken(Breach::default()) } else { Outcome::Kept };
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
        assert!(
            matches!(replay(&Toy::new([5, 99]), &token, |_| {}), Ok(Finding::Holds)),
            "mended code passes its replay"
        );
        let mut foreign = token;
        let RunId::Drawn { digest, .. } = &mut foreign.schedule else { panic!("it was drawn") };
        *digest ^= 1;
        assert!(matches!(replay(&toy, &foreign, |_| {}), Err(TokenError::OtherVersion)));
    }

    #[test]
    fn a_promise_that_nothing_put_to_the_test_is_undecided() {
        let toy = Toy { evidence: false, ..Toy::new([999, 999]) };
        assert!(matches!(find(&toy).0, Finding::NoEvidence("something")));
        assert!(matches!(find(&Toy::new([999, 999])).0, Finding::Holds));
    }

    /// Broken in the first two runs of all, and never again.
    struct Forgetful(Toy);

    impl Experiment for Forgetful {
        type Entry = u64;
        type Setup = ();
        fn draw(&self, choice: Choice, index: u64) -> Plan<(), u64> {
            self.0.draw(choice, index)
        }
        fn run(&self, choice: Choice, plan: &Plan<(), u64>, detail: Detail) -> Trial {
            let trial = self.0.run(choice, plan, detail);
            let broken = self.0.runs.get() <= 2;
            Trial { outcome: if broken { Outcome::Broken(Breach::default()) } else { Outcome::Kept }, ..trial }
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
        let (finding, schedules) = examine(&Forgetful(Toy::new([999, 999])), "check", Options::default(), |_| {});
        assert!(matches!(finding, Finding::NotDeterministic(_)), "{finding:?}");
        assert_eq!(schedules, 1);
    }

    #[test]
    fn ever_fewer_runs_are_repeated() {
        assert_eq!((0..1_000).filter(|index| is_repeated(*index)).collect::<Vec<_>>(), [0, 8, 64, 512]);
    }

    #[test]
    fn code_that_runs_differently_each_time_gets_no_verdict() {
        let toy = Toy { drift: true, ..Toy::new([999, 999]) };
        assert!(matches!(find(&toy).0, Finding::NotDeterministic(_)));
    }
}
