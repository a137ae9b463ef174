//! Random moves, to verify what an exercise [declares](worlds::processes::Playground).
//!
//! Under all allowed moves, correct code must keep every judged promise, and never panic. That holds starting from the
//! fault-free schedule, from any schedule that a promise generates, and from any shrunk form of one. Also, no move may
//! change what came before it. When the player ends the faults, correct code must meet every
//! [`Deadline`](super::Deadline).

use explore::shrink::shrink;
use explore::{RunId, RunProgress, Token};
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use report::play::{Act, MAX_MS, Move, RANDOM_PLAYS};
use report::{CheckResult, CheckStatus};
use sim::{Pick, Random, Seed};
use worlds::processes::Allow;
use worlds::processes::playable::{Playable, Steered};

use super::allowed::refusal;
use super::prepared::{Play, PreparedPlay, deadlines};
use super::token;
use crate::Exercise;

/// Makes this many plays against code that should be correct. Every second play starts from a generated schedule. A
/// failure has the token with the fewest moves that are needed for it.
pub fn random_plays(
    exercise: &Exercise,
    seed: u64,
    plays: u64,
    on_progress: &mut dyn FnMut(RunProgress),
) -> CheckResult {
    let result = |status, message| CheckResult::new(RANDOM_PLAYS, status, message);
    let Some(playable) = exercise.playable.as_deref() else {
        return result(CheckStatus::Undecided, "it has no playground".to_owned());
    };
    let mut effects = 0;
    for index in 0..plays {
        let mut random = Random::seed_from_u64(Seed::new(seed).part(exercise.id, index).seed());
        let start = (index % 2 == 1).then(|| drawn(exercise, playable, &mut random));
        let prepared = PreparedPlay::new(exercise, Play { start, moves: Vec::new(), until_ms: 0 });
        let mut prepared = prepared.expect("what was just drawn can be played");
        let steered = play(&mut prepared, &mut random, &mut || on_progress(RunProgress::Drawing));
        effects += steered.effects.iter().flatten().count();
        if let Some(problem) = find_problem(playable, &steered) {
            return failure(prepared, playable, problem, on_progress);
        }
        // This costs another run, so only a third of the plays get it, with both kinds of start.
        if index % 6 < 2
            && let Some(token) = changes_the_past(&prepared, &steered, playable.judged()[0])
        {
            return result(CheckStatus::Violated, format!("a move changes what came before it ({token})"));
        }
        if prepared.play.start.is_none() && !playable.deadlines().is_empty() {
            prepared.play = with_recovery(&prepared, &steered, &mut random);
            if let Some(problem) = problem_of(&prepared, playable, on_progress) {
                return failure(prepared, playable, problem, on_progress);
            }
        }
        on_progress(RunProgress::Schedule(index + 1));
    }
    let status = if effects > 0 { CheckStatus::Holds } else { CheckStatus::Undecided };
    CheckResult { schedules: plays, ..result(status, format!("{effects} moves had an effect")) }
}

/// The result for a play in which correct code has this problem.
fn failure(
    prepared: PreparedPlay<'_>,
    playable: &dyn Playable,
    (check, problem): (&str, String),
    on_progress: &mut dyn FnMut(RunProgress),
) -> CheckResult {
    let (token, problem) = shrunk(prepared, playable, check, on_progress).unwrap_or((None, problem));
    let token = token.map(|token| token.to_string());
    let message = format!("{problem} ({})", token.as_deref().unwrap_or("but not when it is played again"));
    CheckResult { replay: token, ..CheckResult::new(RANDOM_PLAYS, CheckStatus::Violated, message) }
}

/// A play in which deadlines pass. It has the first moves of this one that had an effect, except early timers. Some
/// time later all faults end, but a node may stay down.
fn with_recovery(prepared: &PreparedPlay<'_>, steered: &Steered, random: &mut Random) -> Play {
    let made = prepared.play.moves.iter().zip(&steered.effects).filter(|(_, effect)| effect.is_ok());
    let made = made.map(|(made, _)| made.clone()).filter(|made| !matches!(made.act, Act::Timer { .. }));
    let max_moves = random.weighted(&[(2, 1), (1, 3), (1, 10), (1, 60)]);
    let mut moves: Vec<Move> = made.take(max_moves).collect();
    let max_us = random.pick(&[20_000, 1_000_000, 12_000_000]);
    let at_us = moves.last().map_or(0, |last| last.at_us) + random.random_range(0..=max_us);
    let nodes = prepared.start.nodes();
    let resumes = (0..nodes.len() as u16).map(|node| Act::Resume { node });
    let restarts = (0..nodes.len() as u16).filter(|_| random.random_bool(0.8)).map(|node| Act::Restart { node });
    let ends = resumes.chain(restarts).chain([Act::Heal]).filter(|act| refusal(act, &nodes).is_none());
    moves.extend(ends.map(|act| Move { at_us, act }).filter(|made| made.at_us < MAX_MS * 1_000));
    let due_us = deadlines(prepared.exercise).iter().map(|(_, deadline)| deadline.due_us(at_us)).max();
    Play { start: None, moves, until_ms: MAX_MS.min(due_us.unwrap_or(at_us) / 1_000) }
}

/// Runs a play, and says what is wrong with it if its code is correct.
fn problem_of(
    prepared: &PreparedPlay<'_>,
    playable: &dyn Playable,
    on_progress: &mut dyn FnMut(RunProgress),
) -> Option<(&'static str, String)> {
    let mut judging = || on_progress(RunProgress::Drawing);
    let steered = prepared.run(&mut judging);
    find_problem(playable, &prepared.with_deadlines(steered, &mut judging))
}

/// A schedule of any promise, or some of its entries.
fn drawn(exercise: &Exercise, playable: &dyn Playable, random: &mut Random) -> Token {
    let (check, schedules) = *playable.promises().choose(random).expect("an exercise has promises");
    let (mut schedule, entries) =
        playable.drawn(check, random.random_range(1..1_000), random.random_range(0..schedules));
    if let RunId::Drawn { kept, .. } = &mut schedule
        && random.random_bool(0.5)
    {
        let share = random.random_range(0.1..0.9);
        *kept = Some((0..entries).filter(|_| random.random_bool(share)).collect());
    }
    Token { exercise: exercise.id.to_owned(), check: check.to_owned(), schedule }
}

/// Generates the moves of a play, and runs it. As in swarm testing, it first picks the kinds of moves and their pace.
/// It aims at 15 to 59 moves, and draws a request a quarter of the time. The limits for the gaps are a spread from
/// short to long.
fn play(prepared: &mut PreparedPlay<'_>, random: &mut Random, judging: &mut dyn FnMut()) -> Steered {
    let nodes = prepared.start.nodes();
    let mut kinds = some_kinds(random);
    if nodes.iter().any(|(allowed, _)| allowed.contains(&Allow::DiskLoss)) {
        kinds.push(MoveKind::DiskLossOrRestart);
    }
    let max_us = random.weighted(&[(1, 20_000), (2, 300_000), (1, 600_000), (1, 2_500_000)]);
    let mut at_us = random.random_range(0..=prepared.start.end_ms().clamp(400, 3_000) * 1_000);
    let mut moves = Vec::new();
    let asks =
        (0..).zip(&nodes).flat_map(|(node, (_, menu))| (0..menu.len() as u32).map(move |item| Act::Ask { node, item }));
    let asks: Vec<Act> = asks.collect();
    let count: usize = random.random_range(15..60);
    // Many of the generated moves may not be allowed.
    for _ in 0..20 * count {
        let act = match asks.choose(random).filter(|_| random.random_bool(0.25)) {
            Some(ask) => ask.clone(),
            None => act(*kinds.choose(random).unwrap_or(&MoveKind::CrashOrRestart), nodes.len() as u16, random),
        };
        if moves.len() < count && at_us < MAX_MS * 1_000 && refusal(&act, &nodes).is_none() {
            // The next move comes at the same instant, while messages are in flight, or after timers have fired.
            let round_trip_us = if matches!(act, Act::Ask { .. }) { 0 } else { 15_000 };
            moves.push(Move { at_us, act });
            let max_gap_us = random.weighted(&[(1, 0), (2, 3_000), (1, round_trip_us), (1, max_us)]);
            at_us += random.random_range(0..=max_gap_us);
        }
    }
    // Some promises are judged only after a long time without faults.
    let until_ms = (at_us / 1_000 + if random.random_bool(0.15) { 7_000 } else { 700 }).min(MAX_MS);
    let mut aim = |act: &mut Act, possible: Vec<Act>| {
        let candidates = possible.into_iter().filter_map(|possible| retarget(act, possible));
        let allowed: Vec<Act> = candidates.filter(|act| refusal(act, &nodes).is_none()).collect();
        if let Some(chosen) = allowed.choose(random) {
            act.clone_from(chosen);
        }
    };
    let steered = prepared.start.run(&mut moves, until_ms * 1_000 + 999, Some(&mut aim), judging);
    prepared.play = Play { start: prepared.play.start.take(), moves, until_ms };
    prepared.within_contract(steered, judging)
}

/// A kind of move, apart from requests.
#[derive(Clone, Copy)]
enum MoveKind {
    CrashOrRestart,
    PauseOrResume,
    CutLink,
    RepairLink,
    PartitionOrHeal,
    HoldOrRelease,
    Duplicate,
    Lose,
    EarlyTimer,
    /// Every play has these if the contract allows them, because they are then its subject.
    DiskLossOrRestart,
}

const WEIGHTED_KINDS: [(usize, MoveKind); 9] = [
    (2, MoveKind::CrashOrRestart),
    (2, MoveKind::PauseOrResume),
    (1, MoveKind::CutLink),
    (1, MoveKind::RepairLink),
    (2, MoveKind::PartitionOrHeal),
    (3, MoveKind::HoldOrRelease),
    (2, MoveKind::Duplicate),
    (1, MoveKind::Lose),
    (1, MoveKind::EarlyTimer),
];

/// The kinds of moves of one play. Each unit of a kind's weight is kept or dropped by itself, so plays differ in their
/// mix.
fn some_kinds(random: &mut Random) -> Vec<MoveKind> {
    let all = WEIGHTED_KINDS.into_iter().flat_map(|(weight, kind)| std::iter::repeat_n(kind, weight));
    all.filter(|_| random.random_bool(0.6)).collect()
}

/// An act of this kind. Its message or timer is chosen when its time has come. Nodes recover more often than they fail.
fn act(kind: MoveKind, nodes: u16, random: &mut Random) -> Act {
    let node = random.random_range(0..nodes);
    let other = random.random_range(0..nodes);
    let from = node;
    let to = other;
    let nth = 1;
    match kind {
        MoveKind::CrashOrRestart if random.random_bool(0.4) => Act::Crash { node },
        MoveKind::DiskLossOrRestart if random.random_bool(0.3) => Act::LoseDisk { node },
        MoveKind::CrashOrRestart | MoveKind::DiskLossOrRestart => Act::Restart { node },
        MoveKind::PauseOrResume if random.random_bool(0.4) => Act::Pause { node },
        MoveKind::PauseOrResume => Act::Resume { node },
        MoveKind::CutLink => Act::Cut { a: node, b: other },
        MoveKind::RepairLink => Act::Mend { a: node, b: other },
        MoveKind::PartitionOrHeal if random.random_bool(0.5) => Act::Heal,
        MoveKind::PartitionOrHeal => Act::Partition { side: (0..nodes).filter(|_| random.random_bool(0.4)).collect() },
        MoveKind::HoldOrRelease if random.random_bool(0.6) => Act::Hold { from, to, nth },
        MoveKind::HoldOrRelease => Act::Release { from, to, nth },
        MoveKind::Duplicate => Act::Duplicate { from, to, nth },
        MoveKind::Lose => Act::Lose { from, to, nth },
        MoveKind::EarlyTimer => Act::Timer { node, id: 0 },
    }
}

/// An act of the same kind as `act`, with the same target as `possible`.
fn retarget(act: &Act, possible: Act) -> Option<Act> {
    match (act, possible) {
        (Act::Duplicate { .. }, Act::Hold { from, to, nth } | Act::Release { from, to, nth }) => {
            Some(Act::Duplicate { from, to, nth })
        }
        (Act::Lose { .. }, Act::Hold { from, to, nth } | Act::Release { from, to, nth }) => {
            Some(Act::Lose { from, to, nth })
        }
        (_, possible) => (possible.name() == act.name()).then_some(possible),
    }
}

/// The violation or panic in a run of correct code, and the check that reports it.
fn find_problem(playable: &dyn Playable, steered: &Steered) -> Option<(&'static str, String)> {
    let broken = steered.verdicts.iter().find_map(|(name, verdict)| Some((*name, verdict.as_ref().err()?)));
    let broken = broken.map(|(name, violation)| (name, format!("`{name}` is broken: {}", violation.happened)));
    let panic = steered.panic.as_ref().filter(|_| steered.excess.is_none());
    let panicked = panic.map(|panic| (playable.judged()[0], format!("a panic: {panic}")));
    broken.or(panicked)
}

/// The token of the fewest moves that still lead to a problem of this check, and that problem.
fn shrunk(
    mut prepared: PreparedPlay<'_>,
    playable: &dyn Playable,
    check: &str,
    on_progress: &mut dyn FnMut(RunProgress),
) -> Option<(Option<Token>, String)> {
    let all = prepared.play.moves.clone();
    let mut problem_with = |kept: &[usize]| {
        prepared.play.moves = kept.iter().map(|index| all[*index].clone()).collect();
        problem_of(&prepared, playable, on_progress).filter(|(name, _)| *name == check)
    };
    let kept = shrink(all.len(), |kept| problem_with(kept).is_some());
    let (_, problem) = problem_with(&kept)?;
    Some((Some(token::write(prepared.exercise, &prepared.play, check)), problem))
}

/// The token of the play, if its first half goes differently when it is played alone.
fn changes_the_past(prepared: &PreparedPlay<'_>, whole: &Steered, check: &str) -> Option<Token> {
    let half = prepared.play.moves.len() / 2;
    let until_us = prepared.play.moves.get(half)?.at_us;
    let first = prepared.start.run(&mut prepared.play.moves[..half].to_vec(), until_us, None, &mut || {});
    let both = first.trace.events.len().min(whole.trace.events.len());
    (first.trace.events[..both] != whole.trace.events[..both])
        .then(|| token::write(prepared.exercise, &prepared.play, check))
}
