//! Turns the token of a play back into its run, to judge it or to print it as a test.

use explore::{Evidence, Failure, Finding, RunId, RunProgress, Token, TokenError, Trial};
use report::play::Move;
use runtime::async_run::Played;
use sim::Trace;
use tell::CheckRun;
use worlds::processes::playable::{Start, Steered};

use super::prepared::{Play, PreparedPlay, has_deadline, is_judged, with_time};
use super::token::{self, is_play};
use crate::Exercise;

/// Runs the play that a token stands for, twice, and judges it by the promise that the token names.
pub fn replay(
    exercise: &Exercise,
    token: &Token,
    on_progress: &mut dyn FnMut(RunProgress),
) -> Result<CheckRun, TokenError> {
    let prepared = PreparedPlay::new(exercise, token::read(exercise, token)?).map_err(|_| TokenError::OtherVersion)?;
    if !is_judged(exercise, &token.check) && !has_deadline(exercise, &token.check) {
        return Err(TokenError::OtherVersion);
    }
    let first = prepared.run(&mut || on_progress(RunProgress::Drawing));
    on_progress(RunProgress::Story);
    let again = prepared.run(&mut || on_progress(RunProgress::Drawing));
    if first.trace.fingerprint() == again.trace.fingerprint() {
        let again = prepared.with_deadlines(again, &mut || on_progress(RunProgress::Drawing));
        let note = again.excess.map(|excess| excess.note().into());
        return Ok(CheckRun { note, ..CheckRun::of((prepared.finding(&token.check, again), 1)) });
    }
    let failure =
        Failure { schedule: token.schedule.clone(), entries: Vec::new(), entries_before: 0, trace: again.trace };
    Ok(CheckRun::of((Finding::NotDeterministic(failure), 1)))
}

/// The schedule that the run of a check begins with. For a search, it is that of the playground.
pub fn start_of<'a>(exercise: &'a Exercise, token: &Token) -> Option<Box<dyn Start + 'a>> {
    let start = matches!(token.schedule, RunId::Drawn { .. }).then(|| token.clone());
    let play = Play { start, moves: Vec::new(), until_ms: 0 };
    Some(PreparedPlay::new(exercise, play).ok()?.start)
}

/// The events of the play that a token stands for.
pub fn trace_of(exercise: &Exercise, token: &Token) -> Option<Trace> {
    Some(PreparedPlay::new(exercise, token::read(exercise, token).ok()?).ok()?.run(&mut || {}).trace)
}

/// A play, for a printed test.
pub struct Printable {
    /// The generated schedule that it begins with.
    pub start: Option<Token>,
    pub moves: Vec<Move>,
    pub until_us: u64,
}

/// The play that a token stands for; `None` if it is no play of this version, or is judged by a deadline, which a test
/// does not do.
pub fn printable(exercise: &Exercise, token: &Token) -> Option<Printable> {
    let play =
        token::read(exercise, Some(token).filter(|token| is_play(token) && !has_deadline(exercise, &token.check))?)
            .ok()?;
    let Play { start, moves, until_ms } = PreparedPlay::new(exercise, play).ok()?.play;
    Some(Printable { start, moves, until_us: until_ms * 1_000 + 999 })
}

impl PreparedPlay<'_> {
    /// The play's finding for one promise, as a check would report it.
    fn finding(&self, check: &str, steered: Steered) -> Finding {
        let moves = self.play.moves.iter().zip(&steered.words).zip(&steered.effects);
        let moves = moves.filter(|(_, effect)| effect.is_ok()).map(|((made, words), _)| with_time(words, made.at_us));
        let entries: Vec<String> = self.start.entries().into_iter().chain(moves).collect();
        let verdict = steered.verdicts.into_iter().find(|(name, _)| *name == check).map(|(_, verdict)| verdict);
        let verdict = verdict.unwrap_or(Ok(()));
        let panic = steered.panic.filter(|_| verdict.is_ok() && steered.excess.is_none());
        let played = Played::ended(Some(()), panic, None, steered.trace, Evidence::default());
        let Trial { outcome, trace, .. } = played.judge(|(), _| verdict);
        let schedule = token::write(self.exercise, &self.play, check).schedule;
        Finding::of(outcome, Failure { schedule, entries_before: entries.len(), entries, trace })
    }
}
