//! Everything that a page needs to show a play.

use explore::{Outcome, RunId, Token, Trial, Violation};
use report::play::{
    ACTS, Answer, End, EndKind, MAX_MS, Move, MoveResult, Node, PromiseResult, PromiseViolation, Request,
};
use sim::Trace;
use worlds::processes::playable::Steered;

use super::allowed::allows;
use super::prepared::{Play, PreparedPlay, has_deadline, token_refusal, with_time};
use super::token::{self, is_play};
use crate::Exercise;

const SEARCHED: &str = "The search found this run. It is a fixed list of steps and does not follow a clock: the list says which timer \
     fires next, and which messages arrive. You can step back and forth in it, and see it again after a save, but you \
     can't make a move.";

/// Plays a request. `judging` is called when the code under test has finished a run.
///
/// # Errors
///
/// A message for the player, if the request's token or one of its moves is refused.
pub fn answer(exercise: &Exercise, request: &Request, judging: &mut dyn FnMut()) -> Result<Answer, String> {
    let token = request
        .token
        .as_deref()
        .map(str::parse::<Token>)
        .transpose()
        .map_err(|error| token_refusal(exercise, &error))?
        .map(|token| exercise.resolve(token));
    let old_token_warning = token.as_ref().and_then(|token| old_token_warning(exercise, token));
    let mut play = match token {
        Some(token) if token.exercise != exercise.id => {
            return Err(format!(
                "That is a token of `{}`, and this is `{}`.",
                intake::excerpt(&token.exercise),
                exercise.id
            ));
        }
        Some(token) if is_play(&token) => {
            token::read(exercise, &token).map_err(|error| token_refusal(exercise, &error))?
        }
        Some(Token { schedule: RunId::Spelled(_), .. }) if !request.moves.is_empty() => {
            return Err(SEARCHED.to_owned());
        }
        Some(token @ Token { schedule: RunId::Spelled(_), .. }) => return answer_for_search(exercise, &token),
        start => Play { start, moves: Vec::new(), until_ms: 0 },
    };
    play.moves.extend_from_slice(&request.moves);
    play.until_ms = play.until_ms.max(request.until_ms);
    let prepared = PreparedPlay::new(exercise, play)?;
    let answer = match &prepared.play.start {
        Some(token) if prepared.play.moves.is_empty() => {
            let (trial, cuts) = sim::inspect::during(|| prepared.start.check());
            judging();
            let go_on = "The run of the check ends here. After a move it goes on for as long as you like.";
            Answer { cuts, ..answer_for_check(exercise, token, &trial, go_on) }
        }
        _ => {
            let steered = sim::inspect::during(|| prepared.run(judging));
            let steered = prepared.with_events_at_missed_deadlines(prepared.with_deadlines(steered, judging));
            answer_for_moves(&prepared, steered, judging)
        }
    };
    let node = |(allowed, menu): (&[_], Vec<&str>)| {
        let is_allowed =
            |act: &&str| allowed.iter().any(|allow| allows(*allow, act)) || *act == "ask" && !menu.is_empty();
        let acts = ACTS.into_iter().filter(is_allowed).map(str::to_owned).collect();
        Node { acts, menu: menu.into_iter().map(str::to_owned).collect() }
    };
    let limits = exercise.playable.as_ref().map_or("", |playable| playable.limits()).to_owned();
    let nodes = prepared.start.nodes().into_iter().map(node).collect();
    Ok(Answer {
        nodes,
        limits,
        schedule: old_token_warning.into_iter().chain(prepared.start.entries()).collect(),
        ..answer
    })
}

/// A warning, if the token names a generated run and its digest does not fit.
fn old_token_warning(exercise: &Exercise, token: &Token) -> Option<String> {
    let is_drawn = matches!(token.schedule, RunId::Drawn { .. });
    let is_old = is_drawn && exercise.playable.as_ref()?.start(Some(token)).is_err();
    is_old.then(|| format!("{}. Here its numbers name this run, which may be another one:", exercise.old_token_words()))
}

/// A run that the search has found.
fn answer_for_search(exercise: &Exercise, token: &Token) -> Result<Answer, String> {
    let (outcome, failure) =
        sim::inspect::during(|| exercise.replay_search(token)).map_err(|error| token_refusal(exercise, &error))?;
    let trial = Trial { outcome, evidence: explore::Evidence::default(), trace: failure.trace, cost: 0 };
    let answer = answer_for_check(exercise, token, &trial, "The run that the search found ends here.");
    // In a search, all lanes are nodes.
    let nodes = vec![Node::default(); trial.trace.lanes.len()];
    Ok(Answer { nodes, schedule: failure.entries, no_moves: Some(SEARCHED.to_owned()), ..answer })
}

/// A run without moves, as its own check has judged it.
fn answer_for_check(exercise: &Exercise, token: &Token, Trial { outcome, trace, .. }: &Trial, over: &str) -> Answer {
    let (broken, end) = match outcome {
        Outcome::Kept => (None, (EndKind::Bound, over.to_owned())),
        Outcome::Broken(violation) => (Some(broken(violation, trace, token)), (EndKind::Bound, over.to_owned())),
        Outcome::Panicked(panic) | Outcome::NotImplemented(panic) => (None, panic_ending(panic)),
    };
    let is_whole = end.0 == EndKind::Bound;
    let judged =
        is_whole.then(|| PromiseResult { name: token.check.clone(), words: exercise.titles.of(&token.check), broken });
    let answer = Answer {
        until_ms: trace.events.last().map_or(0, |last| last.at_us / 1_000),
        end: Some(End { kind: end.0, words: end.1 }),
        start: Some(token.to_string()),
        promises: judged.into_iter().collect(),
        token: token.to_string(),
        ..Answer::default()
    };
    finish(exercise, trace, answer)
}

fn answer_for_moves(prepared: &PreparedPlay<'_>, steered: Steered, judging: &mut dyn FnMut()) -> Answer {
    let exercise = prepared.exercise;
    let play = &prepared.play;
    let trace = &steered.trace;
    let until_ms = steered.until_us / 1_000;
    let end = match (&steered.panic, &steered.stopped) {
        (Some(panic), _) => Some(panic_ending(panic)),
        (None, Some(why)) => Some((EndKind::Bound, format!("The run can't go on: {why}."))),
        (None, None) if until_ms >= MAX_MS => Some((EndKind::Bound, format!("A play ends at {MAX_MS} ms."))),
        (None, None) => None,
    };
    let made = |(index, (made, words)): (usize, (&Move, &String))| {
        let effect = steered.effects.get(index).cloned().unwrap_or(Err("the run ends before that".to_owned()));
        let event = effect.as_ref().ok().map(|event| (*event).min(trace.len().saturating_sub(1)));
        let words = match steered.excess.filter(|excess| excess.index == index) {
            Some(excess) => format!("{}. {}", with_time(words, made.at_us), excess.note()),
            None => with_time(words, made.at_us),
        };
        MoveResult { made: made.clone(), words, event, no_effect: effect.err() }
    };
    let mut promises = Vec::new();
    for check in &exercise.checks {
        let Some((_, verdict)) = steered.verdicts.iter().find(|(name, _)| *name == check.name) else { continue };
        let broken = verdict.as_ref().err().map(|violation| {
            let at_us = trace.events.get(event_of(violation, trace) as usize).map_or(0, |event| event.at_us);
            broken(violation, trace, &token_up_to(prepared, at_us, check.name, judging))
        });
        promises.push(PromiseResult { name: check.name.to_owned(), words: exercise.titles.of(check.name), broken });
    }
    let first =
        promises.iter().filter_map(|promise| Some((promise.broken.as_ref()?.event, promise.name.as_str()))).min();
    let judged = exercise.playable.as_ref().map_or_else(Vec::new, |playable| playable.judged());
    let answer = Answer {
        until_ms,
        end: end.map(|(kind, words)| End { kind, words }),
        start: play.start.as_ref().map(Token::to_string),
        moves: play.moves.iter().zip(&steered.words).enumerate().map(made).collect(),
        cuts: steered.cuts.clone(),
        token: token::write(exercise, play, first.map_or(judged[0], |(_, name)| name)).to_string(),
        promises,
        ..Answer::default()
    };
    finish(exercise, trace, answer)
}

/// The token of a play that breaks a promise. What comes after that time is left out if the promise is broken without
/// it.
fn token_up_to(prepared: &PreparedPlay<'_>, at_us: u64, check: &str, judging: &mut dyn FnMut()) -> Token {
    let mut moves: Vec<Move> = prepared.play.moves.iter().take_while(|made| made.at_us <= at_us).cloned().collect();
    let until_ms = at_us / 1_000;
    let is_enough = has_deadline(prepared.exercise, check) || {
        let verdicts = prepared.start.run(&mut moves, until_ms * 1_000 + 999, None, judging).verdicts;
        verdicts.iter().any(|(name, verdict)| *name == check && verdict.is_err())
    };
    let short = Play { start: prepared.play.start.clone(), moves, until_ms };
    token::write(prepared.exercise, if is_enough { &short } else { &prepared.play }, check)
}

fn panic_ending(panic: &report::Panic) -> (EndKind, String) {
    match panic.is_todo() {
        true => (EndKind::Todo, format!("Your code has reached a part that is not written yet: {panic}.")),
        false => (EndKind::Panic, format!("Your code panicked: {panic}.")),
    }
}

fn broken(violation: &Violation, trace: &Trace, token: &Token) -> PromiseViolation {
    PromiseViolation {
        happened: violation.happened.clone(),
        expected: violation.expected.clone(),
        actual: violation.actual.clone(),
        event: event_of(violation, trace),
        token: token.to_string(),
    }
}

/// Adds the run, the promises that are not judged, and the event to show first.
fn finish(exercise: &Exercise, trace: &Trace, answer: Answer) -> Answer {
    let names = exercise.checks.iter().map(|check| check.name);
    let unjudged = names.filter(|name| answer.promises.iter().all(|promise| promise.name != *name));
    let broken = answer.promises.iter().filter_map(|promise| Some(promise.broken.as_ref()?.event)).min();
    let panicked = answer.end.as_ref().filter(|end| end.kind != EndKind::Bound).map(|_| trace.len().saturating_sub(1));
    let moved = answer.moves.iter().rev().find_map(|made| made.event);
    Answer {
        run: render::page::run_json(trace),
        unjudged: unjudged.map(|name| exercise.titles.of(name)).collect(),
        open_at: broken.or(panicked).map(|event| event.saturating_sub(1)).or(moved).unwrap_or(0),
        ..answer
    }
}

/// The event that shows a violation, in a run that has no remark for it.
fn event_of(violation: &Violation, trace: &Trace) -> u32 {
    let by_us = violation.remark.as_ref().map_or(u64::MAX, |remark| remark.by_us);
    let last = trace.events.partition_point(|event| event.at_us <= by_us).saturating_sub(1) as u32;
    violation.focus.filter(|_| violation.remark.is_none()).map_or(last, |event| event.0.min(last))
}
