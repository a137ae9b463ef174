//! The play that makes a [short run](tell::short_run).
//!
//! For `play` and `--as-test`, the calls of a short run become moves within the first millisecond, in which no message
//! arrives by itself. That play is used only if it breaks the same promise, so a panic is played as its whole run.
//! Moves can't express a crash within a handler, a torn write, a duplicate, or a timer where none may fire early.

mod moves;

use explore::{RunId, Token};
use tell::short_run::ShortRun;
use worlds::processes::playable::Playable;

use super::prepared::{Play, PreparedPlay};
use super::token;
use crate::Exercise;

/// The token of a play that breaks the same promise by the same steps; `None` if moves can't express them, or for
/// a panic. `failure` is
/// the token of the whole run.
pub fn token_of_short_run(exercise: &Exercise, failure: &Token, short: &ShortRun) -> Option<Token> {
    let playable = exercise.playable.as_deref().filter(|_| short.breach.panic.is_none())?;
    let has_its_nodes = |start: &Option<Token>| {
        playable.start(start.as_ref()).is_ok_and(|start| start.nodes().len() == short.script.nodes.len())
    };
    let starts = [None].into_iter().chain(empty_schedules(exercise, playable, failure).map(Some));
    starts.filter(has_its_nodes).take(MAX_STARTS).find_map(|start| with_start(exercise, start, short))
}

/// How many beginnings are tried.
const MAX_STARTS: usize = 3;

/// Tokens of generated schedules without their entries. They supply the nodes and their settings.
fn empty_schedules(exercise: &Exercise, playable: &dyn Playable, failure: &Token) -> impl Iterator<Item = Token> {
    let first_of = |(promise, _): (&str, u64)| Token {
        exercise: exercise.id.to_owned(),
        check: promise.to_owned(),
        schedule: playable.drawn(promise, report::DEFAULT_SEED, 0).0,
    };
    let without_entries = |token: Token| match token.schedule {
        RunId::Drawn { seed, index, crashes, digest, .. } => {
            let schedule = RunId::Drawn { seed, index, crashes, digest, kept: Some(Vec::new()), lowered: Vec::new() };
            Some(Token { schedule, ..token })
        }
        RunId::Spelled(_) => None,
    };
    [failure.clone()].into_iter().chain(playable.promises().into_iter().map(first_of)).filter_map(without_entries)
}

fn with_start(exercise: &Exercise, start: Option<Token>, short: &ShortRun) -> Option<Token> {
    let empty = PreparedPlay::new(exercise, Play { start, moves: Vec::new(), until_ms: 0 }).ok()?;
    let moves = moves::of(&short.breach, short.script.first_boots(), &*empty.start)?;
    let mut prepared = PreparedPlay::new(exercise, Play { moves, ..empty.play }).ok()?;
    prepared.start.run(&mut prepared.play.moves, 999, Some(&mut moves::aim_at_next_timer), &mut || {});
    let steered = prepared.run(&mut || {});
    let promise = short.breach.violation.promise;
    let mut broken =
        steered.verdicts.into_iter().filter_map(|(name, verdict)| Some((name, verdict.err()?.of_promise(name))));
    let (check, _) = broken.find(|(_, violation)| violation.promise == promise)?;
    steered.effects.iter().all(Result::is_ok).then(|| token::write(exercise, &prepared.play, check))
}
