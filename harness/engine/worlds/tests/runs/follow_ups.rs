//! Tests the follow-up runs of a promise that is declared durable. The grader runs a schedule again with crashes added
//! at its disk operations, and so finds bugs in the compaction of a log and in the handling of torn records.

use exercise::table::{promise, runs};
use exercise::{CheckTask, Exercise};
use explore::{Options, Verdict, Violation};
use report::{CheckResult, CheckStatus};
use serde::{Deserialize, Serialize};
use sim::{Context, Fault, Local, NodeId, Process, Protocol, Span, When};
use worlds::processes::*;
use worlds::promise::scenario::Draw;

/// How a node keeps the last number that it has given out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Design {
    Correct,
    /// Compacts by removing the log before it appends, so a crash in between loses everything.
    RemovesFirst,
    /// Does not count torn records, so a compaction after one keeps the wrong record.
    CountsReadableRecords,
    /// Ignores everything after the second torn record when it boots.
    StopsAtTheSecondTornRecord,
}

sim::codec!(Design);

/// The length at which the log is compacted. It is no round number, so a generator could not guess it.
const FULL: usize = 77;

/// A node that hands out increasing numbers, and appends each to a log on its disk.
#[derive(Clone, Hash)]
struct Dispenser(u64);

impl Process for Dispenser {
    type Message = ();
    type Timer = ();
    type Config = Design;
    type Input = u8;
    type Output = u64;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let pieces = if *context.config() == Design::StopsAtTheSecondTornRecord { 2 } else { usize::MAX };
        let log = context.disk().log::<u64>("log");
        Dispenser(log.split(Result::is_err).take(pieces).flatten().flatten().last().map_or(0, |last| *last))
    }

    fn on_input(&mut self, _: u8, context: &mut Context<'_, Self>) {
        self.0 += 1;
        let design = *context.config();
        let log = context.disk().log::<u64>("log");
        let records = if design == Design::CountsReadableRecords { log.iter().flatten().count() } else { log.len() };
        if records == FULL && design == Design::RemovesFirst {
            context.disk().remove("log");
        }
        context.disk().append("log", &self.0);
        if records == FULL && design != Design::RemovesFirst {
            context.disk().keep("log", FULL..FULL + 1);
        }
        context.disk().sync();
        context.output(self.0);
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

struct Dispensing;

impl Protocol for Dispensing {
    type Config = Design;
    type Input = u8;
    type Output = u64;
    type View = ();
    type Wire = ();
}

impl Workload for Dispensing {
    type Ask = &'static str;
    type Extra = ();

    const DURABLE: &[&str] = &["durable"];

    fn most_crashes(_: &Run, _: NodeId) -> u64 {
        5
    }

    fn configs(_: &Schedule<Self>) -> Vec<Design> {
        Vec::new()
    }

    fn step(_: &&'static str, _: NodeId, _: &History<Self>) -> Step<Self> {
        Step::Ask(0)
    }
}

/// A hundred requests, after this many restarts.
fn schedule(restarts: u64) -> Schedule<Dispensing> {
    let node = NodeId::new(0);
    let when = When::Every(2, Span::new(1, 1 + 2 * restarts));
    let crashes = Fault::Crash { node, when, back_after_ms: Some(1), keep: sim::disk::Keep::Nothing };
    let act = Act::Ask { ask: "is asked", times: 100, every_ms: 2 };
    let entries = vec![crashes.into(), Entry::Aimed(Aimed { at_ms: 20, who: Who::Node(node), act })];
    Schedule::<Dispensing> { setup: Run::of(1, 300, 300), entries }
}

fn numbers_grow(history: &History<Dispensing>) -> Verdict {
    let grow = history.answers().map(|(_, number)| number).is_sorted_by(|one, next| one < next);
    if grow { Ok(()) } else { Err(Violation::new("a number came again", "", "")) }
}

/// An exercise with one node of this design, and one promise of this name. Only the name "durable" gets follow-ups.
macro_rules! exercise {
    ($design:expr, $name:expr, $restarts:expr) => {{
        let draw = |_: &mut Draw| schedule($restarts);
        let check = promise::<Clients<Dispensing>>($name, |history, _| numbers_grow(history), &[]).random(
            "requests",
            runs(20),
            draw,
        );
        let nodes: Nodes<Dispensing> = |_| Box::new(Local::<Dispensing, Dispenser>::new(vec![$design], |_| ()));
        Exercise::from_table("ch02", "numbers", Clients { nodes }, vec![check])
    }};
}

fn examined(exercise: &Exercise) -> CheckResult {
    exercise.checks[0].run(exercise, &CheckTask::Examine(Options::default()), &mut |_| {})
}

#[test]
fn a_correct_log_survives_all_added_crashes() {
    assert_eq!(examined(&exercise!(Design::Correct, "durable", 0)).status, CheckStatus::Holds);
}

#[test]
fn bugs_of_a_log_are_found_by_schedules_without_a_crash() {
    let wrong = [
        exercise!(Design::RemovesFirst, "durable", 0),
        exercise!(Design::CountsReadableRecords, "durable", 0),
        exercise!(Design::StopsAtTheSecondTornRecord, "durable", 0),
    ];
    assert_eq!(wrong.map(|exercise| examined(&exercise).status), [CheckStatus::Violated; 3]);
}

#[test]
fn the_token_has_the_added_crash_for_any_code() {
    let wrong = exercise!(Design::RemovesFirst, "durable", 0);
    let found = examined(&wrong);
    let crash =
        "n1 crashes just before its 78th sync (its disk keeps the first unsynced write) and restarts 1 ms later";
    assert_eq!(found.counterexample.unwrap().schedule.last().unwrap(), crash);
    let replay = CheckTask::Replay(found.replay.unwrap().parse().unwrap());
    let replayed = |exercise: &Exercise| exercise.checks[0].run(exercise, &replay, &mut |_| {}).status;
    assert_eq!(replayed(&wrong), CheckStatus::Violated);
    assert_eq!(replayed(&exercise!(Design::Correct, "durable", 0)), CheckStatus::Holds);
}

#[test]
fn no_crash_is_added_where_the_contract_allows_none() {
    let status = |exercise| examined(&exercise).status;
    assert_eq!(status(exercise!(Design::RemovesFirst, "another_promise", 0)), CheckStatus::Holds);
    // The contract allows five crashes. Four restarts leave room for one more, and five do not.
    assert_eq!(status(exercise!(Design::RemovesFirst, "durable", 4)), CheckStatus::Violated);
    assert_eq!(status(exercise!(Design::RemovesFirst, "durable", 5)), CheckStatus::Holds);
}
