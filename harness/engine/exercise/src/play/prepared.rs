//! Validates and runs a play of simulated nodes.
//!
//! The callback `judging` is called when the code under test has finished a run.

use explore::{Token, TokenError};
use report::play::{MAX_MS, Move};
use worlds::processes::deadline::Deadline;
use worlds::processes::playable::{Start, Steered};

use super::allowed::refusal;
use crate::Exercise;

/// Everything that determines a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Play {
    /// The generated schedule that the play begins with.
    pub start: Option<Token>,
    pub moves: Vec<Move>,
    pub until_ms: u64,
}

/// A play that is allowed, with the schedule that it begins with.
pub(super) struct PreparedPlay<'a> {
    pub exercise: &'a Exercise,
    pub start: Box<dyn Start + 'a>,
    pub play: Play,
}

impl<'a> PreparedPlay<'a> {
    /// Finds the schedule that a play begins with, and validates its moves. An error is a message for the player.
    pub(super) fn new(exercise: &'a Exercise, play: Play) -> Result<Self, String> {
        let playable = exercise.playable.as_deref().ok_or_else(|| format!("`{}` has no nodes.", exercise.id))?;
        // A token from version 0.2.0 has a hash of the schedule's text, and not of its data. Its seed and
        // index still name the run, so the hash is replaced.
        let with_current_digest =
            |token: Token| exercise.check(&token.check).map(|it| it.with_current_digest(&token)).unwrap_or(token);
        let play = Play { start: play.start.map(with_current_digest), ..play };
        let start = playable.start(play.start.as_ref()).map_err(|error| token_refusal(exercise, &error))?;
        report::play::validate_moves(&play.moves)?;
        let nodes = start.nodes();
        for (index, Move { act, .. }) in play.moves.iter().enumerate() {
            if let Some(why) = refusal(act, &nodes).filter(|_| !start.bounds().tolerates(act, nodes.len())) {
                let why = why.in_words(playable.limits(), |node| start.advice(act, node));
                let refusal = format!("Move {} ({}) is refused: {why}", index + 1, act.name());
                return Err(refusal.trim_end().to_owned());
            }
        }
        let last_ms = play.moves.last().map_or(0, |last| last.at_us / 1_000);
        let until_ms = play.until_ms.max(last_ms).min(MAX_MS);
        Ok(PreparedPlay { exercise, start, play: Play { until_ms, ..play } })
    }

    /// Runs and judges the play. A run that ends early is judged up to the instant before.
    pub(super) fn run(&self, judging: &mut dyn FnMut()) -> Steered {
        let mut moves = self.play.moves.clone();
        let mut steered = self.start.run(&mut moves, self.play.until_ms * 1_000 + 999, None, judging);
        if (steered.panic.is_some() || steered.stopped.is_some()) && steered.until_us > 0 {
            steered.verdicts = self.start.run(&mut moves, steered.until_us - 1, None, judging).verdicts;
        }
        self.within_contract(steered, judging)
    }

    /// The run of this play, with the verdicts of the instant before its moves go beyond the contract, if they do.
    pub(super) fn within_contract(&self, mut steered: Steered, judging: &mut dyn FnMut()) -> Steered {
        let moves = self.play.moves.iter().enumerate().zip(&steered.effects);
        let made: Vec<_> = moves.filter_map(|(made, effect)| effect.is_ok().then_some(made)).collect();
        steered.excess =
            self.start.bounds().first_excess(&made, &|node| self.start.max_crashes(node), steered.until_us);
        if let Some(excess) = steered.excess {
            let mut before = self.play.moves.clone();
            before.retain(|made| made.at_us < excess.at_us);
            let run = || self.start.run(&mut before, excess.at_us.saturating_sub(1), None, judging);
            steered.verdicts = sim::inspect::redirected(|_| {}, run).verdicts;
        }
        steered
    }
}

/// The text of a move with its time.
pub(super) fn with_time(words: &str, at_us: u64) -> String {
    format!("{} at {} ms", words.trim_end_matches(','), at_us / 1_000)
}

/// Why a token is refused, as a sentence.
pub(super) fn token_refusal(exercise: &Exercise, error: &TokenError) -> String {
    if exercise.is_project() && matches!(error, TokenError::OtherVersion) {
        return format!("That can't be played. {}.", exercise.old_token_words());
    }
    format!("That can't be played: {error}.")
}

/// Whether plays are judged by this promise, whatever their moves are.
pub(crate) fn is_judged(exercise: &Exercise, check: &str) -> bool {
    exercise.playable.as_ref().is_some_and(|playable| playable.judged().contains(&check))
}

/// The promises by which plays are judged at a deadline.
pub(super) fn deadlines(exercise: &Exercise) -> Vec<(&'static str, Deadline)> {
    exercise.playable.as_ref().map_or_else(Vec::new, |playable| playable.deadlines())
}

/// Whether plays are judged by this promise at a deadline.
pub(super) fn has_deadline(exercise: &Exercise, check: &str) -> bool {
    deadlines(exercise).iter().any(|(name, _)| *name == check)
}
