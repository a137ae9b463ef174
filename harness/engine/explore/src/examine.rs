//! Tests one promise by running generated schedules and their follow-ups. A failure gets a token.
//!
//! A verdict is only as good as its weakest run, so there are three safeguards. Some schedules, and every failing one,
//! are run twice and must behave the same. A failing schedule is shrunk before it is reported. A promise that no run
//! tested is undecided, not kept.
//!
//! A token includes a *digest*, a hash of its schedule, which shows whether this version still generates the same one.
//!
//! The term *follow-up* is defined in `explore/src/lib.rs`.

use sim::crash_point::CrashPoint;
use sim::{Seed, Trace};

use crate::follow_up::{FollowUp, FollowUps};
use crate::minimize::{Reduction, minimize};
use crate::narration;
use crate::schedule::Schedule;
use crate::token::{RunId, Token, TokenError};
use crate::trial::{Detail, Evidence, Experiment, Outcome, Resolved, RunProgress, Trial, Violation};

/// How thoroughly to test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// The seed from which all schedules are generated.
    pub seed: u64,
    /// Whether to run fifty times as many schedules.
    pub deep: bool,
    /// Whether to run only generated schedules. That suits trying many seeds, since all other testing is the same for
    /// each.
    pub drawn: bool,
}

impl Default for Options {
    fn default() -> Self {
        Options { seed: report::DEFAULT_SEED, deep: false, drawn: false }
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
    Broken(Violation, Failure),
    /// The code under test panicked twice. The schedule is shrunk.
    Panicked(report::Panic, Failure),
    /// The code under test is a `todo!()`.
    NotImplemented(report::Panic),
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
            Outcome::Broken(violation) => Finding::Broken(violation, failure),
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

/// Identifies one schedule of a check, with the crashes that a follow-up adds to it.
pub(crate) struct RunKey {
    pub seed: u64,
    pub index: u64,
    pub crashes: Vec<CrashPoint>,
    pub run_seed: Seed,
}

impl RunKey {
    pub fn new(seed: u64, check: &str, index: u64) -> Self {
        RunKey { seed, index, crashes: Vec::new(), run_seed: Seed::new(seed).part(check, index) }
    }

    pub fn run_id(&self, kept: Option<Vec<usize>>, digest: u32) -> RunId {
        RunId::Drawn {
            seed: self.seed,
            index: self.index,
            crashes: self.crashes.clone(),
            kept,
            digest,
            lowered: Vec::new(),
        }
    }

    /// The digest of the schedule as it was generated. Added crashes are left out, because a token lists them itself.
    fn digest<X: Experiment>(&self, experiment: &X) -> u32 {
        experiment.digest(&experiment.draw(self.run_seed, self.index))
    }

    /// Draws the whole schedule, and runs it for its verdict.
    fn run<X: Experiment>(&self, experiment: &X, check: &str) -> (Schedule<X::Setup, X::Entry>, Trial) {
        let _run = narration::begin(check, || (self.run_id(None, self.digest(experiment)), None));
        let plan = self.plan(experiment);
        let trial = experiment.run(self.run_seed, &plan, Detail::Verdict);
        (plan, trial)
    }

    fn plan<X: Experiment>(&self, experiment: &X) -> Schedule<X::Setup, X::Entry> {
        let mut plan = experiment.draw_for_the_code(self.run_seed, self.index);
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
    mut on_progress: impl FnMut(RunProgress),
) -> (Finding, u64) {
    let indices: Vec<u64> = (0..options.schedules(experiment.schedules())).collect();
    let mut evidence = Evidence::default();
    match examine_schedules(experiment, check, options.seed, &indices, &mut evidence, &mut on_progress) {
        (Finding::Holds, schedules) => (Finding::given(&evidence, experiment.needs()), schedules),
        found => found,
    }
}

/// Tests a promise in the schedules with these numbers and in their follow-ups, and adds to the evidence. Also returns
/// how many of these schedules were run.
pub fn examine_schedules<X: Experiment>(
    experiment: &X,
    check: &str,
    seed: u64,
    indices: &[u64],
    evidence: &mut Evidence,
    on_progress: &mut dyn FnMut(RunProgress),
) -> (Finding, u64) {
    crate::not_in_a_browser!();
    let mut schedules = 0;
    let finding = run_until_found(experiment, check, seed, indices, evidence, |key, plan, trial| {
        let is_drawn = key.crashes.is_empty();
        let is_repeated = is_drawn && is_repeated(schedules);
        schedules += u64::from(is_drawn);
        on_progress(if is_drawn { RunProgress::Schedule(schedules) } else { RunProgress::Aside });
        let later =
            &indices[if trial.outcome.is_poor_example(experiment) { schedules as usize } else { indices.len() }..];
        match good_example(experiment, check, seed, later, on_progress) {
            Some((key, plan, trial)) => confirm_and_shrink(experiment, &key, &plan, &trial, false, on_progress),
            None => confirm_and_shrink(experiment, key, plan, trial, is_repeated, on_progress),
        }
    });
    (finding.unwrap_or(Finding::Holds), schedules)
}

/// A run, with its key and its schedule.
type KeyedTrial<X> = (RunKey, Schedule<<X as Experiment>::Setup, <X as Experiment>::Entry>, Trial);

/// The first of these schedules whose violation is a [good example](Experiment::is_good_example). Only a few are tried,
/// because the verdict is known already.
fn good_example<X: Experiment>(
    experiment: &X,
    check: &str,
    seed: u64,
    indices: &[u64],
    on_progress: &mut dyn FnMut(RunProgress),
) -> Option<KeyedTrial<X>> {
    const MAX_TRIES: usize = 24;
    indices.iter().take(MAX_TRIES).find_map(|index| {
        let key = RunKey::new(seed, check, *index);
        let plan = key.plan(experiment);
        let trial = experiment.run(key.run_seed, &plan, Detail::Verdict);
        on_progress(RunProgress::Aside);
        let is_good = matches!(&trial.outcome, Outcome::Broken(violation) if experiment.is_good_example(violation));
        is_good.then_some((key, plan, trial))
    })
}

/// Whether the promise fails in one of these schedules, and their evidence. Nothing is confirmed or shrunk.
pub fn probe<X: Experiment>(
    experiment: &X,
    check: &str,
    seed: u64,
    indices: &[u64],
    has_follow_ups: bool,
    on_progress: &mut dyn FnMut(RunProgress),
) -> (bool, Evidence) {
    crate::not_in_a_browser!();
    let mut evidence = Evidence::default();
    let fails = run_until_found(experiment, check, seed, indices, &mut evidence, |key, _, trial| {
        on_progress(RunProgress::Aside);
        // Follow-ups come after all schedules. If none is wanted, the first one ends the loop without a failure.
        if key.crashes.is_empty() || has_follow_ups {
            (trial.outcome != Outcome::Kept).then_some(true)
        } else {
            Some(false)
        }
    });
    (fails == Some(true), evidence)
}

/// Runs these schedules and then their follow-ups, until `found` returns `Some` for a run.
fn run_until_found<X: Experiment, T>(
    experiment: &X,
    check: &str,
    seed: u64,
    indices: &[u64],
    evidence: &mut Evidence,
    mut found: impl FnMut(&RunKey, &Schedule<X::Setup, X::Entry>, &Trial) -> Option<T>,
) -> Option<T> {
    let mut follow_ups = FollowUps::default();
    let mut drawn = indices.iter().map(|&index| FollowUp { index, crashes: Vec::new() });
    while let Some(run) = drawn.next().or_else(|| follow_ups.next()) {
        let key = RunKey { crashes: run.crashes.clone(), ..RunKey::new(seed, check, run.index) };
        let (plan, trial) = key.run(experiment, check);
        if let Some(found) = found(&key, &plan, &trial) {
            return Some(found);
        }
        evidence.add(&trial.evidence);
        follow_ups.record_run(&run, &trial, |point| experiment.crash(&plan, point).is_some());
    }
    None
}

/// Tests a promise in the schedules with these seeds and numbers, without asking for evidence and without follow-ups. Also
/// returns how many were run.
pub fn examine_without_follow_ups<X: Experiment>(
    experiment: &X,
    check: &str,
    runs: impl Iterator<Item = (u64, u64)>,
    on_progress: &mut dyn FnMut(RunProgress),
) -> (Finding, u64) {
    crate::not_in_a_browser!();
    let mut schedules = 0;
    for key in runs.map(|(seed, index)| RunKey::new(seed, check, index)) {
        let (plan, trial) = key.run(experiment, check);
        schedules += 1;
        on_progress(RunProgress::Schedule(schedules));
        if let Some(finding) = confirm_and_shrink(experiment, &key, &plan, &trial, false, on_progress) {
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
    mut on_progress: impl FnMut(RunProgress),
) -> Result<Finding, TokenError> {
    crate::not_in_a_browser!();
    let _run = narration::begin(&token.check, || (token.schedule.clone(), None));
    Ok(resolve_token(experiment, token)?.report(&mut on_progress))
}

/// As [`replay`], but `edit` changes the entries of the schedule first.
///
/// # Errors
///
/// If this version of the course generates a different schedule than the token was made from.
pub fn replay_edited<X: Experiment>(
    experiment: &X,
    token: &Token,
    edit: impl FnOnce(&mut [X::Entry]),
    mut on_progress: impl FnMut(RunProgress),
) -> Result<Finding, TokenError> {
    crate::not_in_a_browser!();
    let mut case = resolve_token(experiment, token)?;
    edit(&mut case.plan.entries);
    Ok(case.report(&mut on_progress))
}

/// Whether the promise is kept in the schedule of a token. If it is not, or if there is no such schedule, [`replay`]
/// says why.
pub fn is_kept<X: Experiment>(experiment: &X, token: &Token) -> bool {
    crate::not_in_a_browser!();
    let _run = narration::begin(&token.check, || (token.schedule.clone(), None));
    resolve_token(experiment, token).is_ok_and(|case| case.run(Detail::Verdict).outcome == Outcome::Kept)
}

/// A schedule of an experiment, and the source of all randomness in its run.
pub type DrawnSchedule<X> = (Seed, Schedule<<X as Experiment>::Setup, <X as Experiment>::Entry>);

/// The schedule that a token stands for.
///
/// # Errors
///
/// If this version of the course generates a different schedule than the token was made from.
pub fn plan_of<X: Experiment>(experiment: &X, token: &Token) -> Result<DrawnSchedule<X>, TokenError> {
    resolve_token(experiment, token).map(|case| (case.run_seed, case.plan))
}

/// The id of the schedule with this number, and how many entries it has.
pub fn run_id_of<X: Experiment>(experiment: &X, check: &str, seed: u64, index: u64) -> (RunId, usize) {
    let key = RunKey::new(seed, check, index);
    let plan = experiment.draw(key.run_seed, index);
    (key.run_id(None, experiment.digest(&plan)), plan.entries.len())
}

/// The digest of the schedule with this number.
pub fn digest_of<X: Experiment>(experiment: &X, check: &str, seed: u64, index: u64) -> u32 {
    RunKey::new(seed, check, index).digest(experiment)
}

/// A part of a generated schedule, ready to be run and reported.
struct Case<'a, X: Experiment> {
    experiment: &'a X,
    run_seed: Seed,
    plan: Schedule<X::Setup, X::Entry>,
    run_id: RunId,
    entries_before: usize,
}

impl<'a, X: Experiment> Case<'a, X> {
    /// `None` if `whole` lacks an entry or a number of the reduction.
    fn new(
        experiment: &'a X,
        key: &RunKey,
        whole: &Schedule<X::Setup, X::Entry>,
        reduction: Reduction,
    ) -> Option<Self> {
        let plan = reduction.of(experiment, whole)?;
        let entries_before = whole.entries.len();
        let RunKey { seed, index, ref crashes, run_seed } = *key;
        let kept = Some(reduction.kept).filter(|kept| kept.len() < entries_before);
        let crashes = crashes.clone();
        let digest = key.digest(experiment);
        let run_id = RunId::Drawn { seed, index, crashes, kept, digest, lowered: reduction.lowered };
        Some(Case { experiment, run_seed, plan, run_id, entries_before })
    }

    fn run(&self, detail: Detail) -> Trial {
        self.experiment.run(self.run_seed, &self.plan, detail)
    }

    /// Runs the schedule twice, and returns the finding. If the two runs differ, the code is not deterministic.
    fn report(&self, on_progress: &mut dyn FnMut(RunProgress)) -> Finding {
        let trial = self.run(Detail::Story);
        on_progress(RunProgress::Story);
        let again = self.run(Detail::Story);
        if !again.outcome.same_kind(&trial.outcome) || again.trace.fingerprint() != trial.trace.fingerprint() {
            return Finding::NotDeterministic(self.failure(trial.trace));
        }
        Finding::of(trial.outcome, self.failure(trial.trace))
    }

    fn not_deterministic(&self) -> Finding {
        Finding::NotDeterministic(self.failure(self.run(Detail::Story).trace))
    }

    /// The report of this run. It lists the entries that took effect, in the order of time.
    fn failure(&self, mut trace: Trace) -> Failure {
        let step = |entry: &X::Entry| {
            let (start_ms, text) = match self.experiment.resolved(entry, &trace) {
                Some(Resolved::Fired { at_ms, text, .. }) if !text.is_empty() => (Some(at_ms), text),
                Some(_) => return None,
                None => (self.experiment.start_ms(entry), entry.to_string()),
            };
            Some(GivenStep { start_ms, event: self.experiment.place_of(entry, &trace), text })
        };
        let mut steps = Vec::from_iter(self.plan.entries.iter().filter_map(step));
        let implied = self.experiment.implied_faults(&self.plan.entries, &trace);
        steps.extend(implied.into_iter().map(|(at_ms, text)| GivenStep { start_ms: Some(at_ms), event: None, text }));
        steps.sort_by_key(|step| step.start_ms.unwrap_or(u64::MAX));
        trace.given = steps.iter().filter_map(GivenStep::place).collect();
        let entries = steps.into_iter().map(|step| step.text).collect();
        Failure { entries, schedule: self.run_id.clone(), entries_before: self.entries_before, trace }
    }
}

/// An entry or a fault, as the report of a run lists it.
struct GivenStep {
    start_ms: Option<u64>,
    /// The time and the lane of its event, such as a request, if a story has to draw one.
    event: Option<(u64, sim::Lane)>,
    text: String,
}

impl GivenStep {
    /// Its time, and its lane if it has one.
    fn place(&self) -> Option<(u64, Option<sim::Lane>)> {
        let (event_ms, lane) = self.event.unzip();
        Some((self.start_ms.or(event_ms)?, lane))
    }
}

/// The run that a token stands for.
fn resolve_token<'a, X: Experiment>(experiment: &'a X, token: &Token) -> Result<Case<'a, X>, TokenError> {
    let RunId::Drawn { seed, index, crashes, kept, digest: drawn, lowered } = &token.schedule else {
        return Err(TokenError::OtherVersion);
    };
    let key = RunKey { crashes: crashes.clone(), ..RunKey::new(*seed, &token.check, *index) };
    let plan = key.plan(experiment);
    if key.digest(experiment) != *drawn {
        return Err(TokenError::OtherVersion);
    }
    let kept = kept.clone().unwrap_or_else(|| (0..plan.entries.len()).collect());
    let mut case = Case::new(experiment, &key, &plan, Reduction { kept, lowered: lowered.clone() });
    // A schedule that is timed for today's code may lack an entry or a number that it had when the token was made.
    if case.is_none() && crashes.is_empty() && experiment.digest(&plan) != *drawn {
        case = Case::new(experiment, &key, &plan, Reduction::all(plan.entries.len()));
    }
    case.ok_or(TokenError::OtherVersion)
}

/// Whether a run that kept its promise is repeated to check that it is deterministic: the first, the 9th, the 65th, and
/// so on. Code that depends on real time or on the order of a `HashMap` does so in most runs, and each promise of an
/// exercise has a first run.
pub(crate) fn is_repeated(index: u64) -> bool {
    index == 0 || index > 1 && 8u64.pow(index.ilog(8)) == index
}

/// `None` if the promise is kept; otherwise the finding, confirmed and shrunk.
fn confirm_and_shrink<X: Experiment>(
    experiment: &X,
    key: &RunKey,
    plan: &Schedule<X::Setup, X::Entry>,
    trial: &Trial,
    is_repeated: bool,
    on_progress: &mut dyn FnMut(RunProgress),
) -> Option<Finding> {
    if let Outcome::NotImplemented(message) = &trial.outcome {
        return Some(Finding::NotImplemented(message.clone()));
    }
    let failed = trial.outcome != Outcome::Kept;
    if !(failed || is_repeated) {
        return None;
    }
    let case = |reduction| Case::new(experiment, key, plan, reduction).expect("it is a part of this schedule");
    let again = experiment.run(key.run_seed, plan, Detail::Verdict);
    on_progress(RunProgress::Aside);
    if !again.outcome.same_kind(&trial.outcome) || again.trace.fingerprint() != trial.trace.fingerprint() {
        return Some(case(Reduction::all(plan.entries.len())).not_deterministic());
    }
    if !failed {
        return None;
    }
    let shrunk = case(minimize(experiment, key.run_seed, plan, &again, on_progress));
    Some(match shrunk.report(on_progress) {
        // Code that fails twice and then passes is not correct: it keeps state between runs.
        Finding::Holds => shrunk.not_deterministic(),
        finding => finding,
    })
}

#[cfg(test)]
mod tests;
