//! Runs a check, or the run that a token stands for.
//!
//! A run is either *drawn*, which means generated from a seed and an index, or *spelled* out step by step, as those of
//! searches and of players are. The *digest* in a token is a hash of the drawn schedule. *Extreme* scenarios go to the
//! limits of the contract.

mod found_runs;
mod kept_plays;
mod retell;
mod spelling;

use explore::{Evidence, Finding, Options, RunId, RunProgress, SearchResult, Token, TokenError};
use report::coverage::Searched;
use report::probe::Probe;
use report::{CheckResult, CheckStatus, NoteKind, Reason};
use sim::{EventId, inspect};

pub use found_runs::FoundRuns;
pub use kept_plays::KeptPlays;

use runtime::{memory, remote};
use tell::{CheckReport, CheckRun, plain_values, stories};
use worlds::promise::runs::ScenarioProbe;

use crate::bound_promise::{BoundPromise, search_prefix};
use crate::{Exercise, play};

/// The maximum number of extra rounds of runs, each as large as the first, for a check that lacks evidence. With an
/// unlucky seed, the usual runs may have no fault of a kind that it needs. That is not the learner's mistake.
const MAX_SPARE_ROUNDS: usize = 3;

/// The ways to run a check.
#[derive(Clone, Debug)]
pub enum CheckTask {
    /// Grade the check.
    Examine(Options),
    /// Run one schedule again. If this version of the course does not have it, grade the check with its seed.
    Replay(Token),
    /// Run one schedule again, with code that is expected to keep the promise. The run needs no descriptions.
    Witness(Token),
    /// Run a schedule that has failed before, both shrunk and whole. The token may name another promise than the check.
    Recheck(Token),
}

/// Marks a failure with the prefix of the search that found it, so that the same search replays its token.
fn with_search_prefix(mut finding: Finding, prefix: &str) -> Finding {
    if let Finding::Broken(_, failure) | Finding::Panicked(_, failure) | Finding::NotDeterministic(failure) =
        &mut finding
        && let RunId::Spelled(steps) = &mut failure.schedule
    {
        steps.insert_str(0, prefix);
    }
    finding
}

impl Exercise {
    /// The result of a token's run as a learner sees it: with plain values, and with the states of the nodes.
    pub fn failure_of(&self, token: &Token) -> Option<Finding> {
        let check = self.check(&token.check)?;
        let mut finding = check.replay(self, token, &mut |_| {}).ok()?;
        let wants_plain_values = true;
        check.inspect(self, &mut finding, wants_plain_values, &mut |_| {});
        Some(finding)
    }
}

impl BoundPromise {
    /// The promises whose runs count for this check: its own first.
    fn sources<'a>(&'a self, exercise: &'a Exercise) -> Vec<&'a BoundPromise> {
        let others = exercise.checks.iter().filter(|it| it.name != self.name && it.counts_for().contains(&self.name));
        [self].into_iter().chain(others).collect()
    }

    /// The usual runs, then the searches, then the extreme scenarios, until one finds something.
    fn examine(&self, exercise: &Exercise, options: Options, on_progress: &mut dyn FnMut(RunProgress)) -> CheckRun {
        let sources = self.sources(exercise);
        let mut evidence = Evidence::default();
        let mut schedules = 0;
        let found = |source: &BoundPromise, finding, schedules| CheckRun {
            promise: Some(source.name),
            ..CheckRun::of((finding, schedules))
        };
        // Round 0 has the usual runs. Further rounds follow only while evidence is missing, and not in a deep check.
        for round in 0..=if options.deep { 0 } else { MAX_SPARE_ROUNDS } {
            for source in &sources {
                let numbering = source.runs.numbering();
                let indices = match round.checked_sub(1) {
                    None => numbering.runs_of(self.name, options),
                    Some(spare) => numbering.spare_runs(self.name, spare),
                };
                let mut on = |step| match step {
                    RunProgress::Schedule(nth) => on_progress(RunProgress::Schedule(schedules + nth)),
                    step => on_progress(step),
                };
                match source.runs.examine(options.seed, &indices, &mut evidence, &mut on) {
                    (Finding::Holds, more) => schedules += more,
                    (finding, more) => return found(source, finding, schedules + more),
                }
            }
            if matches!(Finding::given(&evidence, self.runs.needs()), Finding::Holds) {
                break;
            }
        }
        if let lacking @ Finding::NoEvidence(_) = Finding::given(&evidence, self.runs.needs()) {
            return found(self, lacking, schedules);
        }
        // A search is the same for every seed, so it is skipped if only drawn runs are wanted.
        let mut searched = Vec::new();
        let mut searches = Vec::new();
        for source in sources.iter().filter(|_| !options.drawn) {
            for (index, search) in source.searches.iter().enumerate().filter(|(_, search)| search.check == self.name) {
                let (result, gaps) = search.engine.examine_with_gaps(options.deep, on_progress);
                searches.extend(gaps.map(|gaps| Searched::new(self.name, self.search_name(source, index), gaps)));
                match result {
                    SearchResult { finding: Finding::Holds, at: coverage }
                        if coverage.is_empty() || searched.contains(&coverage) => {}
                    SearchResult { finding: Finding::Holds, at: coverage } => searched.push(coverage),
                    SearchResult { finding, .. } => {
                        return found(source, with_search_prefix(finding, &search_prefix(index)), schedules);
                    }
                }
            }
        }
        for source in &sources {
            match source.runs.examine_extremes(self.name, options, on_progress) {
                (Finding::Holds, more) => schedules += more,
                (finding, more) => return found(source, finding, schedules + more),
            }
        }
        CheckRun { search_summary: searched.join("; "), searches, ..CheckRun::of((Finding::Holds, schedules)) }
    }

    /// The name of a scenario of `source` within this check.
    fn scenario_name(&self, source: &BoundPromise, name: &str) -> String {
        if source.name == self.name { name.to_owned() } else { format!("{}/{name}", source.name) }
    }

    /// The name within this check of the search that has this position in `source`.
    fn search_name(&self, source: &BoundPromise, index: usize) -> String {
        self.scenario_name(source, &format!("{}{}", search_prefix(index), source.searches[index].name))
    }

    /// The separate result of each scenario and search that counts for this check.
    pub fn probe(&self, exercise: &Exercise, seed: u64, on_progress: &mut dyn FnMut(RunProgress)) -> Vec<Probe> {
        let mut probes = Vec::new();
        for source in self.sources(exercise) {
            let probe = |scenario, runs, fails, evidence: &Evidence| Probe {
                check: self.name.to_owned(),
                scenario,
                runs,
                fails,
                evidence: self
                    .runs
                    .needs()
                    .iter()
                    .filter(|need| evidence.of(need) > 0)
                    .map(ToString::to_string)
                    .collect(),
            };
            for ScenarioProbe { scenario, runs, fails, evidence } in source.runs.probe(self.name, seed, on_progress) {
                probes.push(probe(self.scenario_name(source, scenario), Some(runs), fails, &evidence));
            }
            for (index, search) in source.searches.iter().enumerate().filter(|(_, search)| search.check == self.name) {
                let fails = !matches!(search.engine.examine(false, on_progress).finding, Finding::Holds);
                probes.push(probe(self.search_name(source, index), None, fails, &Evidence::default()));
            }
        }
        probes
    }

    /// Replays a token as what it is: a generated schedule, a player's moves, or the steps of a search.
    pub(crate) fn replay(
        &self,
        exercise: &Exercise,
        token: &Token,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> Result<Finding, TokenError> {
        match token.schedule {
            RunId::Drawn { .. } => self.runs.replay(token, on_progress),
            RunId::Spelled(_) if play::is_play(token) => Ok(play::replay(exercise, token, on_progress)?.finding),
            RunId::Spelled(_) => {
                on_progress(RunProgress::Story);
                self.replay_search(token).map(|(outcome, failure)| Finding::of(outcome, failure))
            }
        }
    }

    /// The failure in the run that has a token's seed and index, whatever its digest is.
    ///
    /// The oldest tokens have a hash of the schedule's text, which never matches. So the schedule may be the same, or
    /// it may be a different one. In the second case the token selects an arbitrary subset of its entries, on
    /// which even correct code may fail. So the subset counts only if the whole schedule fails too.
    fn failure_by_numbers(&self, token: &Token, on_progress: &mut dyn FnMut(RunProgress)) -> Option<Finding> {
        let part = self.with_current_digest(token);
        let mut whole = part.clone();
        let RunId::Drawn { kept, lowered, .. } = &mut whole.schedule else { return None };
        *kept = None;
        lowered.clear();
        let mut failure =
            |token| self.runs.replay(token, on_progress).ok().filter(|found| !matches!(found, Finding::Holds));
        failure(&whole).and_then(|_| failure(&part))
    }

    /// The closest match for the run of a token that does not fit this version, with a note that says what it is.
    fn run_nearest(&self, exercise: &Exercise, token: &Token, on_progress: &mut dyn FnMut(RunProgress)) -> CheckRun {
        let old_token = exercise.old_token_words();
        if let Some(finding) = self.failure_by_numbers(token, on_progress) {
            let note = format!("{old_token}. This is the run that its seed and its numbers name in this version.");
            return CheckRun { note: Some(NoteKind::OldToken.says(note)), ..CheckRun::of((finding, 1)) };
        }
        let seed = if let RunId::Drawn { seed, .. } = token.schedule { seed } else { report::DEFAULT_SEED };
        let note = format!(
            "{old_token}, and its run can't be found for sure. Its whole check was run instead, with seed {seed}."
        );
        CheckRun {
            note: Some(NoteKind::OldToken.says(note)),
            ..self.examine(exercise, Options { seed, ..Options::default() }, on_progress)
        }
    }

    /// Carries out a task.
    fn execute(
        &self,
        exercise: &Exercise,
        task: &CheckTask,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> Result<CheckRun, TokenError> {
        let token = match task {
            CheckTask::Examine(options) => return Ok(self.examine(exercise, *options, on_progress)),
            CheckTask::Replay(token) | CheckTask::Witness(token) | CheckTask::Recheck(token) => token,
        };
        let token = &exercise.resolve(token.clone());
        let source = exercise.check(&token.check).unwrap_or(self);
        let of_source = |finding| CheckRun { promise: Some(source.name), ..CheckRun::of((finding, 1)) };
        match task {
            CheckTask::Recheck(_) => found_runs::recheck(exercise, token, on_progress),
            CheckTask::Witness(_) if source.runs.is_surely_kept(token) => Ok(of_source(Finding::Holds)),
            // All versions in which a learner can save a token generate the same runs, so the digest is ignored.
            CheckTask::Witness(_) => {
                source.replay(exercise, &source.with_current_digest(token), on_progress).map(of_source)
            }
            _ => {
                // A play may come with a note on how far it is judged.
                let replayed = match play::is_play(token) {
                    true => play::replay(exercise, token, on_progress),
                    false => source.replay(exercise, token, on_progress).map(of_source),
                };
                match replayed {
                    Err(TokenError::OtherVersion) => Ok(self.run_nearest(exercise, token, on_progress)),
                    replayed => replayed,
                }
            }
        }
    }

    /// Runs the check. `on_progress` is called at every step.
    pub fn run(&self, exercise: &Exercise, task: &CheckTask, on_progress: &mut dyn FnMut(RunProgress)) -> CheckResult {
        self.run_and_report(exercise, task, tell::Medium::default(), on_progress).result
    }

    /// Runs the check, and presents the story of a failure as `medium` says.
    pub fn run_and_report(
        &self,
        exercise: &Exercise,
        task: &CheckTask,
        medium: tell::Medium,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> CheckReport {
        let wants_plain_values = false;
        self.run_with_interims(exercise, task, medium, wants_plain_values, on_progress, &mut drop)
    }

    /// As [`run_and_report`](Self::run_and_report). `on_interim` gets what is known before the result. With
    /// `wants_plain_values`, the story may be that of the same run with [plain values](plain_values).
    pub fn run_with_interims(
        &self,
        exercise: &Exercise,
        task: &CheckTask,
        medium: tell::Medium,
        wants_plain_values: bool,
        on_progress: &mut dyn FnMut(RunProgress),
        on_interim: &mut dyn FnMut(tell::Interim),
    ) -> CheckReport {
        let mut check_run = match self.execute(exercise, task, on_progress) {
            Ok(check_run) => check_run,
            Err(error) => {
                let result = CheckResult::new(self.name, CheckStatus::Undecided, format!("token: {error}"));
                return CheckReport { result: result.because(Reason::TokenRefused(error.to_string())), note: None };
            }
        };
        check_run.searches.drain(..).map(tell::Interim::Searched).for_each(&mut *on_interim);
        on_progress(RunProgress::Drawing);
        if let Finding::Broken(_, failure) | Finding::Panicked(_, failure) | Finding::NotDeterministic(failure) =
            &check_run.finding
        {
            let check = check_run.promise.unwrap_or(self.name).to_owned();
            let token = Token { exercise: exercise.id.to_owned(), check, schedule: failure.schedule.clone() };
            check_run.token = medium.width.and_then(|_| exercise.named_after(self.name, &token));
            if exercise.is_project()
                && let Finding::NotDeterministic(failure) = &mut check_run.finding
            {
                check_run.difference = Some(tell::nondeterminism::explain(failure, &|| exercise.trace_of(&token)));
            }
        }
        // The debugger shows no diagram, and that of a long run takes longer than the rest of its replay.
        let whole = matches!(task, CheckTask::Replay(_)) && !sim::trail::is_enabled();
        let context = tell::Context { whole, ..exercise.story_context(medium) };
        let schedules = check_run.schedules;
        let note = check_run.note.take();
        let reported = memory::with_room_to_draw(|| {
            let undrawn = CheckResult { schedules, ..tell::undrawn_result(self.name, &context, &check_run) };
            if undrawn.counterexample.is_some() {
                on_interim(tell::Interim::Undrawn(Box::new(undrawn)));
            }
            if medium.stories.is_some() || medium.width.is_some() {
                let source = check_run.promise.and_then(|name| exercise.check(name)).unwrap_or(self);
                let is_plain = source.inspect(exercise, &mut check_run.finding, wants_plain_values, on_progress);
                if medium.stories.is_some() {
                    source.follow_trail(exercise, &mut check_run.finding, on_progress);
                }
                if medium.width.is_some() {
                    let find = || exercise.other_breach(source.name, &check_run.finding);
                    check_run.other_breach = plain_values::with(is_plain, find);
                }
            }
            tell::check_report(self.name, &context, check_run)
        });
        let note = note
            .into_iter()
            .chain(reported.note)
            .reduce(|one, next| report::Note { text: format!("{one} {next}"), ..one });
        CheckReport { result: CheckResult { schedules, ..reported.result }, note }
    }

    /// Replaces a failure by the same one with plain values, if there is one. Returns whether it has.
    fn try_plain_values(&self, token: &Token, finding: &mut Finding, on_progress: &mut dyn FnMut(RunProgress)) -> bool {
        if !matches!(token.schedule, RunId::Drawn { .. }) {
            return false;
        }
        let mut aside = |_| [RunProgress::Aside, RunProgress::Drawing].into_iter().for_each(&mut *on_progress);
        let replay = || plain_values::with(true, || self.runs.replay(token, &mut aside));
        match inspect::redirected(|_| {}, replay) {
            Ok(plain) if plain_values::can_stand_for(&plain, finding) => {
                *finding = plain;
                true
            }
            _ => false,
        }
    }

    /// Plays a failure of async code or of plain functions once more, and records its calls, its prints and its
    /// [probes](sim::trail).
    fn follow_trail(&self, exercise: &Exercise, finding: &mut Finding, on_progress: &mut dyn FnMut(RunProgress)) {
        let (call, failure) = match finding {
            Finding::Broken(violation, failure) => (violation.call, failure),
            Finding::Panicked(_, failure) => (None, failure),
            _ => return,
        };
        if failure.trace.inspection.nodes > 0 || failure.trace.events.len() > stories::MAX_EVENTS || remote::is_remote()
        {
            return;
        }
        let schedule = failure.schedule.clone();
        let token = Token { exercise: exercise.id.to_owned(), check: self.name.to_owned(), schedule };
        let mut drawing = |_| on_progress(RunProgress::Drawing);
        let replay = || inspect::redirected(|_| {}, || self.replay(exercise, &token, &mut drawing));
        let (again, rest) = sim::trail::during(runtime::virtual_time::record::CLOCK, call, replay);
        if let Ok(Finding::Broken(_, again) | Finding::Panicked(_, again)) = again
            && again.trace.fingerprint() == failure.trace.fingerprint()
        {
            let mut stretches = again.trace.inspection.stretches;
            if failure.trace.is_empty() {
                stretches.extend(rest.into_iter().map(|stretch| (inspect::Anchor::Before(EventId(0)), stretch)));
            }
            failure.trace.inspection.stretches = stretches;
        }
    }

    /// Plays a failure once more, and records what the nodes hold. This never changes the verdict. If the
    /// run goes differently, for example because a `Debug` changes something, the story is told without the record.
    /// Returns whether the failure has got plain values.
    fn inspect(
        &self,
        exercise: &Exercise,
        finding: &mut Finding,
        wants_plain_values: bool,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> bool {
        let (Finding::Broken(_, failure) | Finding::Panicked(_, failure)) = &*finding else { return false };
        if failure.trace.events.len() > stories::MAX_EVENTS {
            return false;
        }
        // Nothing more can be recorded for a node in another process.
        if remote::is_remote() {
            return false;
        }
        let check = self.name.to_owned();
        let schedule = failure.schedule.clone();
        let token = Token { exercise: exercise.id.to_owned(), check, schedule };
        if failure.trace.inspection.nodes == 0 {
            return false;
        }
        let is_plain = wants_plain_values && self.try_plain_values(&token, finding, on_progress);
        let (focus, is_missed_deadline, failure) = match finding {
            Finding::Broken(violation, failure) => (violation.focus, tell::is_missed_deadline(violation), failure),
            Finding::Panicked(_, failure) => (None, false, failure),
            _ => return is_plain,
        };
        // Each step is reported as drawing, so the time of this replay does not count against the learner.
        let mut drawing = |step| [step, RunProgress::Drawing].into_iter().for_each(&mut *on_progress);
        let mut replay = || match plain_values::with(is_plain, || self.replay(exercise, &token, &mut drawing)) {
            Ok(Finding::Broken(_, again) | Finding::Panicked(_, again)) => Some(again.trace),
            _ => None,
        };
        let event = focus.unwrap_or(EventId(failure.trace.len()));
        let from_far_back = is_missed_deadline.then(|| inspect::long_before(event, &mut replay)).flatten();
        let again = from_far_back.filter(|trace| !trace.has_run_out_of_room()).or_else(|| inspect::near(event, replay));
        if let Some(trace) = again.filter(|trace| trace.fingerprint() == failure.trace.fingerprint()) {
            failure.trace = trace;
        }
        on_progress(RunProgress::Drawing);
        is_plain
    }
}
