//! Runs a check, or the run that a token stands for.

use explore::{Evidence, Finding, Options, RunId, RunProgress, SearchResult, Token, TokenError};
use report::probe::Probe;
use report::{CheckResult, CheckStatus, OLD_TOKEN};
use sim::{EventId, Trace, inspect};

use super::check::{Check, mark};
use super::runs::Probed;
use super::whole::Exercise;
use crate::tell::{self, CheckReport, Ran};
use crate::{memory, play, remote, stories};

/// How often a check makes as many runs again, while it lacks evidence. With an unlucky seed, the usual runs may have no
/// fault of a kind that it needs. That is not the learner's mistake.
const MAX_SPARE_ROUNDS: usize = 3;

/// What to do with a check.
#[derive(Clone, Debug)]
pub enum Ask {
    /// Grade the check.
    Examine(Options),
    /// Run one schedule again. If this version of the course does not have it, grade the check with its seed.
    Replay(Token),
    /// Run one schedule again, with code that is expected to keep the promise. The run needs no descriptions.
    Witness(Token),
}

/// The finding with this mark in front of its spelled-out run.
fn marked(mut finding: Finding, mark: &str) -> Finding {
    if let Finding::Broken(_, failure) | Finding::Panicked(_, failure) | Finding::NotDeterministic(failure) =
        &mut finding
        && let RunId::Spelled(steps) = &mut failure.schedule
    {
        steps.insert_str(0, mark);
    }
    finding
}

impl Check {
    /// The promises whose runs count for this check: its own first.
    fn sources<'a>(&'a self, exercise: &'a Exercise) -> Vec<&'a Check> {
        let others = exercise.checks.iter().filter(|it| it.name != self.name && it.counts_for().contains(&self.name));
        [self].into_iter().chain(others).collect()
    }

    /// The usual runs, then the searches, then the extreme scenarios, until one finds something.
    fn examine(&self, exercise: &Exercise, options: Options, at: &mut dyn FnMut(RunProgress)) -> Ran {
        let (sources, mut evidence, mut schedules) = (self.sources(exercise), Evidence::default(), 0);
        let found =
            |source: &Check, finding, schedules| Ran { promise: Some(source.name), ..Ran::of((finding, schedules)) };
        for round in 0..=if options.deep { 0 } else { MAX_SPARE_ROUNDS } {
            for source in &sources {
                let numbering = source.runs.numbering();
                let indices = match round.checked_sub(1) {
                    None => numbering.runs_of(self.name, options),
                    Some(spare) => numbering.spare(self.name, spare),
                };
                let mut on = |step| match step {
                    RunProgress::Schedule(nth) => at(RunProgress::Schedule(schedules + nth)),
                    step => at(step),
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
        let mut searched = Vec::new();
        for source in sources.iter().filter(|_| !options.drawn) {
            for (place, search) in source.searches.iter().enumerate().filter(|(_, search)| search.check == self.name) {
                match search.look.examine(options.deep, at) {
                    SearchResult { finding: Finding::Holds, at } if at.is_empty() || searched.contains(&at) => {}
                    SearchResult { finding: Finding::Holds, at } => searched.push(at),
                    SearchResult { finding, .. } => return found(source, marked(finding, &mark(place)), schedules),
                }
            }
        }
        for source in &sources {
            match source.runs.examine_extremes(self.name, options, at) {
                (Finding::Holds, more) => schedules += more,
                (finding, more) => return found(source, finding, schedules + more),
            }
        }
        Ran { also: searched.join("; "), ..Ran::of((Finding::Holds, schedules)) }
    }

    /// What each scenario and search that counts for this check finds by itself.
    pub fn probe(&self, exercise: &Exercise, seed: u64, at: &mut dyn FnMut(RunProgress)) -> Vec<Probe> {
        let mut probes = Vec::new();
        for source in self.sources(exercise) {
            let probe = |name: &str, runs, fails, evidence: &Evidence| Probe {
                check: self.name.to_owned(),
                scenario: if source.name == self.name { name.to_owned() } else { format!("{}/{name}", source.name) },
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
            for Probed { scenario, runs, fails, evidence } in source.runs.probe(self.name, seed, at) {
                probes.push(probe(scenario, Some(runs), fails, &evidence));
            }
            for (place, search) in source.searches.iter().enumerate().filter(|(_, search)| search.check == self.name) {
                let fails = !matches!(search.look.examine(false, at).finding, Finding::Holds);
                probes.push(probe(&format!("{}{}", mark(place), search.name), None, fails, &Evidence::default()));
            }
        }
        probes
    }

    /// Runs what a token stands for, by the part that made it.
    fn replay(
        &self,
        exercise: &Exercise,
        token: &Token,
        at: &mut dyn FnMut(RunProgress),
    ) -> Result<Finding, TokenError> {
        match token.schedule {
            RunId::Drawn { .. } => self.runs.replay(token, at),
            RunId::Spelled(_) if play::is_play(token) => play::replay(exercise, token, at),
            RunId::Spelled(_) => {
                at(RunProgress::Story);
                self.searched(token).map(|(outcome, failure)| Finding::of(outcome, failure))
            }
        }
    }

    /// The failure in the run that has a token's numbers, whatever its digest is.
    ///
    /// A digest of words can't tell a reworded fault from another run. In another run, the kept entries would be any few,
    /// to which the rule may not apply. So, as in shrinking, a part counts only if the whole run fails.
    fn failure_by_numbers(&self, token: &Token, at: &mut dyn FnMut(RunProgress)) -> Option<Finding> {
        let part = self.by_numbers(token);
        let mut whole = part.clone();
        let RunId::Drawn { kept, lowered, .. } = &mut whole.schedule else { return None };
        (*kept, *lowered) = (None, Vec::new());
        let mut failure = |token| self.runs.replay(token, at).ok().filter(|found| !matches!(found, Finding::Holds));
        failure(&whole).and_then(|_| failure(&part))
    }

    /// What comes nearest to the run of a token that does not fit this version, with a note that says what it is.
    fn nearest(&self, exercise: &Exercise, token: &Token, at: &mut dyn FnMut(RunProgress)) -> Ran {
        if let Some(finding) = self.failure_by_numbers(token, at) {
            let note = format!("{OLD_TOKEN}. This is the run that its seed and its numbers name in this version.");
            return Ran { note: Some(note), ..Ran::of((finding, 1)) };
        }
        let seed = if let RunId::Drawn { seed, .. } = token.schedule { seed } else { report::USUAL_SEED };
        let note = format!(
            "{OLD_TOKEN}, and its run can't be found for sure. Its whole check was run instead, with seed {seed}."
        );
        Ran { note: Some(note), ..self.examine(exercise, Options { seed, ..Options::default() }, at) }
    }

    /// Does what is asked.
    fn ran(&self, exercise: &Exercise, ask: &Ask, at: &mut dyn FnMut(RunProgress)) -> Result<Ran, TokenError> {
        let finding = match ask {
            Ask::Examine(options) => return Ok(self.examine(exercise, *options, at)),
            Ask::Replay(token) => match self.replay(exercise, token, at) {
                Err(TokenError::OtherVersion) => return Ok(self.nearest(exercise, token, at)),
                replayed => replayed?,
            },
            Ask::Witness(token) if self.runs.is_surely_kept(token) => Finding::Holds,
            // Every version that can keep a token draws the same runs, so its numbers are enough.
            Ask::Witness(token) => self.replay(exercise, &self.by_numbers(token), at)?,
        };
        Ok(Ran::of((finding, 1)))
    }

    /// Runs the check. `at` is called at every step.
    pub fn run(&self, exercise: &Exercise, ask: &Ask, at: &mut dyn FnMut(RunProgress)) -> CheckResult {
        self.run_and_keep(exercise, ask, tell::Medium::default(), at).result
    }

    /// Runs the check, and presents the story of a failure as `medium` says.
    pub fn run_and_keep(
        &self,
        exercise: &Exercise,
        ask: &Ask,
        medium: tell::Medium,
        at: &mut dyn FnMut(RunProgress),
    ) -> CheckReport {
        match self.ran(exercise, ask, at) {
            Ok(mut ran) => {
                at(RunProgress::Drawing);
                let is_missed = matches!(&ran.finding, Finding::Broken(breach, _) if tell::is_missed(breach));
                if medium.stories.is_some() || is_missed && medium.width.is_some() {
                    let source = ran.promise.and_then(|name| exercise.check(name)).unwrap_or(self);
                    source.inspect(exercise, &mut ran.finding, at);
                }
                let whole = matches!(ask, Ask::Replay(_));
                let context = tell::Context { chapter: exercise.chapter, exercise: exercise.id, whole, medium };
                let (schedules, note) = (ran.schedules, ran.note.take());
                let told = memory::with_room_to_draw(|| tell::result(self.name, &context, ran));
                let note = note.into_iter().chain(told.note).reduce(|one, next| format!("{one} {next}"));
                CheckReport { result: CheckResult { schedules, ..told.result }, note }
            }
            Err(error) => {
                let result = CheckResult::new(self.name, CheckStatus::Undecided, format!("token: {error}"));
                CheckReport { result, note: None }
            }
        }
    }

    /// Plays a failure once more, and records what the nodes hold. This never changes the verdict. If the
    /// run goes differently, for example because a `Debug` changes something, the story is told without the record.
    fn inspect(&self, exercise: &Exercise, finding: &mut Finding, at: &mut dyn FnMut(RunProgress)) {
        let (focus, failure) = match finding {
            Finding::Broken(breach, failure) => (breach.focus, failure),
            Finding::Panicked(_, failure) => (None, failure),
            _ => return,
        };
        if failure.trace.events.len() > stories::MOST_EVENTS {
            return;
        }
        // Nothing more can be recorded for a node in another process.
        if failure.trace.inspection.nodes == 0 || remote::is_remote() {
            return;
        }
        let (check, schedule) = (self.name.to_owned(), failure.schedule.clone());
        let token = Token { exercise: exercise.id.to_owned(), check, schedule };
        // This time does not count against the learner.
        let mut drawing = |step| [step, RunProgress::Drawing].into_iter().for_each(&mut *at);
        let again = inspect::near(focus.unwrap_or(EventId(failure.trace.len())), || {
            self.replay(exercise, &token, &mut drawing)
        });
        let is_the_same = |trace: &Trace| trace.fingerprint() == failure.trace.fingerprint();
        if let Ok(Finding::Broken(_, again) | Finding::Panicked(_, again)) = again
            && is_the_same(&again.trace)
        {
            failure.trace = again.trace;
        }
        at(RunProgress::Drawing);
    }
}
