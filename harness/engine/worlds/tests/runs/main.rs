//! Tests the verdicts on nodes that misbehave: they panic, flood the network, never let time pass, or are not
//! deterministic.

mod adder;
mod answer_kinds;
mod follow_ups;
mod history;
mod inspected;
mod monitors;
mod outages;
mod timers;
mod triggered;

use std::collections::HashMap;
use std::fmt;
use std::hash::{Hash, Hasher};

use exercise::table::{promise, runs};
use exercise::{CheckTask, Exercise};
use explore::{Evidence, Options, Schedule};
use report::{CheckResult, CheckStatus};
use serde::{Deserialize, Serialize};
use sim::host::Host;
use sim::{Context, Fault, Local, NodeId, Process, Protocol, Seed, What, World};
use worlds::processes::*;
use worlds::promise::scenario::Draw;

/// A node's reaction to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Behaviour {
    Answer,
    Panic,
    Todo,
    ReadAnotherType,
    PassOnTwice,
    TalkToItself,
    SetTimerWithoutDelay,
    SendInTheOrderOfAHashMap,
    RememberTheMachinesTime,
    PrintAndPanic,
    PanicWhenLookedAt,
    ChangeWhenLookedAt,
    PanicWhenDropped,
}

#[derive(Clone)]
struct TestNode {
    behaviour: Behaviour,
    memory: u128,
}

impl Hash for TestNode {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.memory.hash(state);
    }
}

impl Drop for TestNode {
    fn drop(&mut self) {
        assert_ne!(self.behaviour, Behaviour::PanicWhenDropped);
    }
}

struct TestProtocol;

sim::codec!(Behaviour);

impl Protocol for TestProtocol {
    type Config = Behaviour;
    type Input = u8;
    type Output = u8;
    type View = ();
    type Wire = ();
}

impl Process for TestNode {
    type Message = u32;
    type Timer = ();
    type Config = Behaviour;
    type Input = u8;
    type Output = u8;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        TestNode { behaviour: *context.config(), memory: 0 }
    }

    fn on_message(&mut self, _: NodeId, number: u32, context: &mut Context<'_, Self>) {
        match self.behaviour {
            Behaviour::PassOnTwice => {
                context.broadcast(number);
                context.broadcast(number);
            }
            Behaviour::TalkToItself => context.send(context.me(), number),
            _ => {}
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        context.set_timer((), 0);
    }

    #[expect(clippy::disallowed_methods, reason = "this is what must be noticed")]
    fn on_input(&mut self, input: u8, context: &mut Context<'_, Self>) {
        match self.behaviour {
            Behaviour::Answer | Behaviour::PanicWhenDropped => context.output(input),
            Behaviour::Panic => panic!("no {input}"),
            Behaviour::PrintAndPanic | Behaviour::PanicWhenLookedAt | Behaviour::ChangeWhenLookedAt => {
                inspected::misbehave(self.behaviour, input, context)
            }
            Behaviour::ReadAnotherType => {
                context.disk().write("vote", &(input, input));
                context.disk().read::<u8>("vote");
            }
            Behaviour::Todo => todo!("answer"),
            Behaviour::PassOnTwice => context.broadcast(1),
            Behaviour::TalkToItself => context.send(context.me(), 1),
            Behaviour::SetTimerWithoutDelay => context.set_timer((), 0),
            Behaviour::SendInTheOrderOfAHashMap => {
                let numbers: HashMap<u32, ()> = (0..64).map(|number| (number, ())).collect();
                for number in numbers.keys() {
                    context.set_timer((), u64::from(*number));
                    context.send(NodeId::new(*number as usize % context.node_count()), *number);
                }
            }
            Behaviour::RememberTheMachinesTime => {
                self.memory = std::time::Instant::now().elapsed().as_nanos() + 1;
                self.memory += std::time::SystemTime::now()
                    .duration_since(std::time::UNIX_EPOCH)
                    .map_or(0, |since| since.as_nanos());
                context.output(input);
            }
        }
    }
}

/// The only entry: n1 gets a request.
#[derive(Clone, Debug)]
struct Asked;

impl fmt::Display for Asked {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("n1 is asked")
    }
}

struct TestCluster(Behaviour);

impl Cluster for TestCluster {
    type Protocol = TestProtocol;
    type Setup = ();
    type Entry = Asked;
    type History = u32;

    fn setup(&self, _: &Schedule<(), Asked>, seed: Seed) -> sim::Setup {
        sim::Setup::of(seed, 3)
    }

    fn host(&self, _: &Schedule<(), Asked>) -> Box<dyn Host<TestProtocol>> {
        Box::new(Local::<TestProtocol, TestNode>::new(vec![self.0; 3], |_| ()))
    }

    /// Sends the request 7 to n1, runs for a second, and counts the answers.
    fn script(&self, plan: &Schedule<(), Asked>, world: &mut World<TestProtocol>) -> u32 {
        plan.entries.iter().for_each(|_| world.input_at_ms(5, NodeId::new(0), 7, None));
        world.inject(Fault::Lose { from: NodeId::new(0), to: NodeId::new(1), nth: 99 });
        let mut answers = 0;
        while let Some(happening) = world.next(1_000) {
            answers += u32::from(matches!(happening.what, What::Output(7..)));
        }
        answers
    }
}

/// The result of a check of three such nodes. Its rule accepts every run, but a pass needs at least one answer.
fn verdict(behaviour: Behaviour) -> CheckResult {
    let draw = |_: &mut Draw| Schedule { setup: (), entries: vec![Asked] };
    let rule = |answers: &u32, evidence: &mut Evidence| {
        evidence.count_many("it answers", u64::from(*answers));
        Ok(())
    };
    let check = promise("it_answers", rule, &["it answers"]).scripted("one_request", runs(3), draw);
    let exercise = Exercise::from_table("ch02", "zoo", TestCluster(behaviour), vec![check]);
    exercise.checks[0].run(&exercise, &CheckTask::Examine(Options::default()), &mut |_| {})
}

#[test]
fn a_process_that_answers_passes() {
    assert_eq!(verdict(Behaviour::Answer).status, CheckStatus::Holds);
}

#[test]
fn a_panic_in_the_destructor_of_a_node_does_not_count() {
    assert_eq!(verdict(Behaviour::PanicWhenDropped).status, CheckStatus::Holds);
}

#[test]
fn a_panic_is_reported_with_its_line() {
    let verdict = verdict(Behaviour::Panic);
    assert_eq!(verdict.status, CheckStatus::Panicked);
    assert!(verdict.message.contains("no 7") && verdict.message.contains("main.rs:"), "{}", verdict.message);
    assert_eq!(self::verdict(Behaviour::Todo).status, CheckStatus::NotImplemented);
}

#[test]
fn a_value_that_is_read_as_another_type_is_reported_with_the_line_that_reads_it() {
    let message = verdict(Behaviour::ReadAnotherType).message;
    assert!(message.contains("another type") && message.contains("main.rs:"), "{message}");
}

#[test]
fn messages_that_multiply_are_a_flood() {
    let verdict = verdict(Behaviour::PassOnTwice);
    assert_eq!(verdict.status, CheckStatus::Violated);
    assert!(verdict.message.contains("messages were in flight at once"), "{}", verdict.message);
}

#[test]
fn an_instant_without_end_is_stopped() {
    for behaviour in [Behaviour::TalkToItself, Behaviour::SetTimerWithoutDelay] {
        let verdict = verdict(behaviour);
        assert_eq!(verdict.status, CheckStatus::Violated);
        assert!(verdict.message.contains("at one instant"), "{}", verdict.message);
    }
}

#[test]
fn nondeterminism_is_noticed_and_named() {
    for behaviour in [Behaviour::SendInTheOrderOfAHashMap, Behaviour::RememberTheMachinesTime] {
        let verdict = verdict(behaviour);
        assert_eq!(verdict.status, CheckStatus::Undecided, "{behaviour:?}");
        assert!(
            verdict.message.contains("hash tables") && verdict.message.contains("SystemTime"),
            "{}",
            verdict.message
        );
    }
}
