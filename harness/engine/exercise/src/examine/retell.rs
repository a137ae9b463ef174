//! Other forms of the run that a token stands for: its [short run](tell::short_run), and its events if it passes.

use explore::{Detail, Finding, RunId, RunProgress, Token};
use report::{CheckResult, CheckStatus};
use runtime::remote;
use sim::{EventId, Trace, inspect};
use tell::Medium;
use tell::short_run::other_breach::OtherBreach;
use tell::short_run::script::Breach;
use tell::short_run::{Ending, Failed, ShortRun, Stages, pauses};

use crate::{Exercise, play};

impl Exercise {
    /// Whether a failure with this status may be told by a short run. Nodes in other processes would make that too slow.
    pub fn has_short_runs(&self, status: CheckStatus) -> bool {
        self.playable.as_ref().filter(|_| !remote::is_remote()).is_some_and(|playable| match status {
            CheckStatus::Violated => playable.short_runs().is_some(),
            status => status == CheckStatus::Panicked,
        })
    }

    /// The short run of a failure, if it has one. A play has none: it is told as its player has made it.
    pub fn short_run(&self, token: &Token, on_progress: &mut dyn FnMut(RunProgress)) -> Option<ShortRun> {
        let playable = self.playable.as_ref().filter(|_| !remote::is_remote() && !play::is_play(token))?;
        let (stages, sizes) = playable.short_runs().unwrap_or((Stages::new(&[]), &[]));
        let promise = self.check(&token.check)?;
        // The calls of the whole run are recorded, whatever the event is.
        let replay =
            || inspect::near(EventId(0), || promise.replay(self, token, &mut |_| on_progress(RunProgress::Aside)));
        let finding = inspect::redirected(|_| {}, replay).ok()?;
        let (ending, failure) = match &finding {
            Finding::Broken(violation, failure) if playable.short_runs().is_some() => {
                (Ending::Broken(violation), failure)
            }
            Finding::Panicked(panic, failure) => (Ending::Panicked(panic), failure),
            _ => return None,
        };
        let start = play::start_of(self, token)?;
        let failed = Failed {
            ending,
            trace: &failure.trace,
            stages,
            invariants: playable.judged(),
            check: Some(promise.check_of(token)),
            promise: Some(promise.name),
        };
        ShortRun::of(failed, sizes, &mut |script, detail| start.run_script(script, detail), on_progress)
    }

    /// A failure with the story of its short run, as a `#[test]` tells it; `None` if it has none.
    pub fn with_short_story(
        &self,
        result: &CheckResult,
        medium: Medium,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> Option<CheckResult> {
        let token = result.replay.as_ref().filter(|_| self.has_short_runs(result.status))?;
        let short = self.short_run(&self.resolve(token.parse().ok()?), on_progress)?;
        Some(tell::with_short_story(result.clone(), &self.story_context(medium), &short).result)
    }

    /// The first other invariant that is broken in the run of a promise's failure.
    pub(crate) fn other_breach(&self, promise: &str, finding: &Finding) -> Option<OtherBreach> {
        let Finding::Broken(violation, failure) = finding else { return None };
        let token =
            Token { exercise: self.id.to_owned(), check: promise.to_owned(), schedule: failure.schedule.clone() };
        let is_drawn = matches!(token.schedule, RunId::Drawn { .. }) && failure.trace.is_inspected();
        let playable = self.playable.as_ref().filter(|_| is_drawn)?;
        let until_us = failure.trace.events.get(violation.focus?.0 as usize)?.at_us;
        // Only its own rule has judged the run, so it is made again.
        let again = inspect::redirected(
            |_| {},
            || Some(play::start_of(self, &token)?.run(&mut [], until_us, None, &mut || {})),
        )?;
        let broken = again.verdicts.into_iter().filter_map(|(name, verdict)| Some((name, verdict.err()?)));
        let first = OtherBreach::first(broken, violation, playable.short_runs().map(|(stages, _)| stages))?;
        // A fault that waits for a message makes another run than the schedule alone.
        let past = ..=first.event.0 as usize;
        (again.trace.events.get(past) == failure.trace.events.get(past)).then_some(first)
    }

    /// How this code fails in the steps of another's short run, if it does.
    pub fn breach_in(&self, token: &Token, short: &ShortRun) -> Option<Breach> {
        let start = play::start_of(self, token)?;
        let script = short.script.with_any_line();
        [&script, &script.with_any_timers()].into_iter().find_map(|it| start.run_script(it, Detail::Verdict))
    }

    /// Whether a short run still fails if no node is paused but those that its story names.
    pub fn names_its_pauses(&self, token: &Token, short: &ShortRun) -> bool {
        let script = pauses::only(&short.pauses, &short.script);
        let fails = || play::start_of(self, token)?.run_script(&script, Detail::Verdict);
        inspect::redirected(|_| {}, fails).is_some()
    }

    /// The token of a play that makes the short run of a failure, or else the token itself.
    pub fn shortest_play(&self, token: &Token, on_progress: &mut dyn FnMut(RunProgress)) -> Token {
        let find = || play::token_of_short_run(self, token, &self.short_run(token, on_progress)?);
        inspect::redirected(|_| {}, find).unwrap_or_else(|| token.clone())
    }

    /// The events of a token's run, whether it fails or not. Plain functions have none.
    pub fn trace_of(&self, token: &Token) -> Option<Trace> {
        let check = self.check(&token.check)?;
        match token.schedule {
            RunId::Drawn { .. } => check.runs.trace(token),
            RunId::Spelled(_) if play::is_play(token) => play::trace_of(self, token),
            RunId::Spelled(_) => Some(check.replay_search(token).ok()?.1.trace),
        }
    }
}
