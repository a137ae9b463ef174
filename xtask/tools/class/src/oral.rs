//! An oral check: for each student a run of their own code that stops before a step, and for the teacher that step.
//!
//! `oral_check` asks for these questions, and [`pages`](crate::pages) makes sheets of them.
//!
//! - `moves`: the requests and the fault of a run; `rng`: where they are drawn from.
//! - `run`: a run as a play reports it; `step`: which step of it is worth a question.
//! - `changes`: what a step does to the state, and whether any other event would do the same.
//! - `question`: that step, split into what the student sees and what only the teacher sees.
//!
//! A run is played twice, both times in the jail. A judge plays it as in grading, so the code can't forge an event.
//! But a judge sees neither the memory of a node nor the values on its disk. These come from a second program, which
//! has the world and the code in one process, as `cargo xtask play` has. They count only if its events are the same.

mod changes;
mod moves;
pub(crate) mod question;
pub(crate) mod rng;
mod run;
mod step;
#[cfg(test)]
mod tests;

use std::fmt;

use report::play::{Answer, End, EndKind, Node, PromiseResult, Request};

use self::question::QuestionAndKey;
use self::rng::HashRng;
use self::run::Run;
use self::step::{Rating, Step, Suitability};
use crate::assignment::AssignedExercise;

/// How many runs are tried. The last ones have no requests, for code that does only the first stages.
const TRIES: usize = 8;
const TRIES_WITH_REQUESTS: usize = 5;

/// How many more runs are tried while the best step is [generic](Suitability::Generic). Such code does exchange messages,
/// so it is bad luck that none of them has mattered yet.
const EXTRA_TRIES: usize = 16;

/// One exercise of one submission, ready to be played.
pub(crate) trait Player {
    /// Plays with a judge.
    fn play_with_judge(&mut self, request: &Request) -> Result<Answer, NoQuestion>;

    /// Plays without a judge, and returns what the program says is the [run](Answer::run).
    fn play_without_judge(&mut self, request: &Request) -> Result<Vec<u8>, NoQuestion>;
}

/// Why there is no question about an exercise of a submission. The texts may come from the submission.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum NoQuestion {
    Missing,
    Refused(String),
    Stub,
    /// With the compiler's first error.
    DoesNotCompile(String),
    Unwritten(String),
    Panics(String),
    /// It hangs, or ends its process.
    Stops(String),
    OutOfTime,
    /// The play without a judge fails, or has other events.
    DiffersWithoutJudge,
    Idle,
    /// The machine may be the cause.
    MachineError(String),
}

impl fmt::Display for NoQuestion {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            NoQuestion::Missing => out.write_str("it was not handed in"),
            NoQuestion::Refused(why) => write!(out, "its file is refused: {why}"),
            NoQuestion::Stub => out.write_str("it is still the stub"),
            NoQuestion::DoesNotCompile(error) => write!(out, "it does not compile: {error}"),
            NoQuestion::Unwritten(words) => {
                write!(out, "it reaches a todo!() before any step to ask about (\"{words}\")")
            }
            NoQuestion::Panics(words) => write!(out, "it panics before any step to ask about (\"{words}\")"),
            NoQuestion::Stops(words) => write!(out, "it hangs or ends its process (\"{words}\")"),
            NoQuestion::OutOfTime => out.write_str("it has used up its time; --time-factor 3 gives it more"),
            NoQuestion::DiffersWithoutJudge => out.write_str(
                "it does not run the same way when its state is read. Look for a `static`, a real clock, \
                 or a Debug that hangs",
            ),
            NoQuestion::Idle => write!(out, "in {TRIES} runs, it does nothing after the fault"),
            NoQuestion::MachineError(why) => {
                write!(out, "it could not be played, perhaps because of this machine: {why}")
            }
        }
    }
}

/// Tries runs until one has a step that is as informative as can be. Failing that, it takes the best step of all runs.
/// Any run that stays within the assigned stages goes before one that does not.
pub(crate) fn find_question(
    player: &mut dyn Player,
    set: &AssignedExercise,
    rng: &mut HashRng,
) -> Result<QuestionAndKey, NoQuestion> {
    let nodes = player.play_with_judge(&Request::default())?.nodes;
    let mut best: Option<((bool, Rating), QuestionAndKey)> = None;
    let mut first_end = None;
    for attempt in 0..TRIES + EXTRA_TRIES {
        let is_generic = best.as_ref().is_some_and(|((_, rating), _)| rating.suitability == Suitability::Generic);
        if attempt >= TRIES && !is_generic {
            break;
        }
        let with_requests = !(TRIES_WITH_REQUESTS..TRIES).contains(&attempt);
        let Attempt { answer, run, step } = match try_a_run(player, &nodes, with_requests, rng) {
            Ok(tried) => tried,
            // No further try: each hang takes long.
            Err(why) => {
                let Some((_, mut asked)) = best else { return Err(why) };
                asked.key.notes.push(format!("Another run of this code gave no question: {why}."));
                return Ok(asked);
            }
        };
        match step.map(|(rating, step)| ((!needs_unassigned_stage(&answer, set), rating), step)) {
            Some(((true, Rating::BEST), step)) => return Ok(QuestionAndKey::new(&answer, &run, &step, set)),
            Some((rank, step)) if best.as_ref().is_none_or(|(so_far, _)| rank > *so_far) => {
                best = Some((rank, QuestionAndKey::new(&answer, &run, &step, set)));
            }
            _ => first_end = first_end.or_else(|| answer.end.and_then(early_end)),
        }
    }
    best.map(|(_, asked)| asked).ok_or(first_end.unwrap_or(NoQuestion::Idle))
}

/// A run with a fault, and its most informative step.
struct Attempt {
    answer: Answer,
    run: Run,
    step: Option<(Rating, Step)>,
}

fn try_a_run(
    player: &mut dyn Player,
    nodes: &[Node],
    with_requests: bool,
    rng: &mut HashRng,
) -> Result<Attempt, NoQuestion> {
    let fault_free = moves::fault_free(nodes, with_requests, rng);
    let fault_free_run = Run::of(&player.play_with_judge(&fault_free.request)?);
    let (request, fault) = fault_free.with_fault(nodes, &fault_free_run, rng);
    let answer = player.play_with_judge(&request)?;
    let run =
        Run::of(&answer).with_states(&player.play_without_judge(&request)?).ok_or(NoQuestion::DiffersWithoutJudge)?;
    let from = fault.map_or(Some(0), |index| answer.moves[index].event);
    let step = from.and_then(|from| step::choose(&run, &fault_free_run, from as usize, rng));
    Ok(Attempt { answer, run, step })
}

/// Whether a run shows that it needs a stage that is not assigned. The course does not say which faults and requests
/// belong to a stage, so a run may need one without showing it.
fn needs_unassigned_stage(answer: &Answer, set: &AssignedExercise) -> bool {
    let is_unwritten = answer.end.as_ref().is_some_and(|end| end.kind == EndKind::Todo);
    (set.up_to.is_some() && is_unwritten)
        || answer.promises.iter().any(|it| it.broken.is_some() && !is_assigned(it, set))
}

fn is_assigned(promise: &PromiseResult, set: &AssignedExercise) -> bool {
    set.up_to.is_none() || set.checks.iter().any(|check| check.name == promise.name)
}

fn early_end(End { kind, words }: End) -> Option<NoQuestion> {
    match kind {
        EndKind::Todo => Some(NoQuestion::Unwritten(words)),
        EndKind::Panic => Some(NoQuestion::Panics(words)),
        EndKind::Bound => None,
    }
}
