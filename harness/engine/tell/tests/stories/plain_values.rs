//! Tests with a node that has to repeat the number in each request.

use std::fmt;

use exercise::node_table::{promise, runs};
use exercise::{CheckTask, Exercise};
use explore::{Evidence, Options, Token, Verdict};
use explore::{Finding, Violation};
use report::CheckResult;
use serde::{Deserialize, Serialize};
use sim::{Context, Local, NodeId, Process, Protocol};
use steering::{Timeline, n};
use tell::Medium;
use tell::plain_values::*;
use worlds::processes::{History, Playground, Run, Schedule, Step, Workload};

/// Drops the high bits of a number if it `TRUNCATES`. Otherwise it adds one.
#[derive(Clone, Debug, Hash)]
struct Echo<const TRUNCATES: bool>;

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
struct Number(u32);

sim::codec!(Number);

impl fmt::Display for Number {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "number {}", self.0)
    }
}

impl<const TRUNCATES: bool> Process for Echo<TRUNCATES> {
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Number;
    type Output = Number;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Echo
    }

    fn on_input(&mut self, Number(number): Number, context: &mut Context<'_, Self>) {
        context.output(Number(if TRUNCATES { number & 0xffff } else { number + 1 }));
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

struct Echoing;

impl Protocol for Echoing {
    type Config = ();
    type Input = Number;
    type Output = Number;
    type View = ();
    type Wire = ();
}

impl Workload for Echoing {
    type Ask = Number;
    type Extra = ();

    fn configs(schedule: &Schedule<Self>) -> Vec<()> {
        vec![(); schedule.setup.nodes]
    }

    fn step(number: &Number, _: NodeId, _: &History<Self>) -> Step<Self> {
        Step::Ask(*number)
    }

    fn replace_odd_values(asks: Vec<&mut Number>) {
        replace(asks.into_iter().map(|Number(number)| number));
    }
}

fn echoes(history: &History<Echoing>, _: &mut Evidence) -> Verdict {
    let mut pairs = history.requests().zip(history.answers());
    let Some(((.., asked), (observed, told))) = pairs.find(|((.., asked), (_, told))| asked != told) else {
        return Ok(());
    };
    Err(Violation::new(format!("{asked} became {told}"), "", "").at(observed.event))
}

fn exercise<const TRUNCATES: bool>() -> Exercise {
    let nodes = |configs| Box::new(Local::<Echoing, Echo<TRUNCATES>>::new(configs, |_| ())) as _;
    let check = promise::<Echoing>("it_echoes", echoes, &[]).partial_invariant(echoes);
    let table = vec![check.scripted("large", runs(1), |_| {
        let mut timeline = Timeline::<Echoing>::new(1, ());
        timeline.at_ms(10).ask(n(1), Number(4_000_000_000));
        timeline.end_at_ms(100)
    })];
    let start = || Schedule::<Echoing> { setup: Run::of(1, 0, 0), entries: Vec::new() };
    Exercise::from_node_table("ch07", "echo", nodes, table, Playground::new(start))
}

fn on_a_screen(exercise: &Exercise, task: &CheckTask, wants_plain_values: bool) -> CheckResult {
    let medium = Medium { stories: None, width: Some(80) };
    exercise.checks[0].run_with_interims(exercise, task, medium, wants_plain_values, &mut |_| {}, &mut drop).result
}

#[test]
fn a_bug_that_needs_no_odd_value_is_told_without_it_under_the_same_token() {
    let exercise = exercise::<false>();
    let original = on_a_screen(&exercise, &CheckTask::Examine(Options::default()), false);
    assert_eq!(original.message, "number 4000000000 became number 4000000001");

    let token: Token = original.replay.as_ref().unwrap().parse().unwrap();
    for task in [CheckTask::Examine(Options::default()), CheckTask::Replay(token.clone())] {
        let plain = on_a_screen(&exercise, &task, true);
        assert_eq!((plain.message.as_str(), &plain.replay), ("number 1 became number 2", &original.replay));
        let story = plain.counterexample.unwrap();
        let text = story.schedule.concat() + &story.diagram.to_plain();
        assert!(text.contains("number 1") && !text.contains("4000000000"), "{text}");
    }
    let Some(Finding::Broken(audited, _)) = exercise.failure_of(&token) else { panic!("the run fails") };
    assert_eq!(audited.happened, "number 1 became number 2");
    assert!(!are_wanted());
}

#[test]
fn a_bug_that_needs_an_odd_value_is_told_with_it() {
    let result = on_a_screen(&exercise::<true>(), &CheckTask::Examine(Options::default()), true);
    assert_eq!(result.message, "number 4000000000 became number 10240");
}

#[test]
fn only_odd_numbers_are_replaced_and_they_keep_their_order() {
    let mut numbers = [u32::MAX, 7, 1 << 20, 0, u32::MAX];
    replace(&mut numbers);
    assert_eq!(numbers, [9, 7, 8, 0, 9]);
}

#[test]
fn counters_near_a_limit_keep_their_order_and_their_distances() {
    let mut numbers = [u32::MAX - 5, 2, u32::MAX - 9, u32::MAX - 5];
    count_from_one(&mut numbers);
    assert_eq!(numbers, [7, 2, 3, 7]);
}
