//! Tests the rule that an answer is of the kind that its request asks for.

use std::fmt;

use Fact::{Output, Request};
use Word::{Read, Write};
use check::objects::{Register, RegisterInput, RegisterOutput};
use explore::{Outcome, Violation};
use serde::{Deserialize, Serialize};
use sim::host::Host;
use sim::{Context, EventId, Local, NodeId, Process, Protocol, Seed};
use steering::n;
use worlds::processes::answer_kinds::{AnswerKinds, Id, Kind, RIGHT_KIND, Scope, Wanted};
use worlds::processes::linearizable::{Linearizable, LinearizableWorkload};
use worlds::processes::{Clients, Entry, Fact, History, Monitor, Run, Schedule, Seen, Step, Workload};
use worlds::promise::world::World as _;

/// A request of client 1 with its number, or an answer to such a request. The number 0 stands for no id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Word {
    Read(u32),
    Write(u32),
}

sim::codec!(Word);

impl fmt::Display for Word {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{self:?}")
    }
}

fn given(word: &Word) -> Option<(Id, Kind)> {
    let (Read(number) | Write(number)) = *word;
    let id = if number == 0 { Id::Unnamed } else { Id::OfClient(1, number) };
    Some((id, if matches!(word, Read(_)) { "`Value`" } else { "`Done`" }.into()))
}

fn wanted(word: &Word) -> Option<Wanted> {
    let (id, answer) = given(word)?;
    Some(Wanted::new(id, if matches!(word, Read(_)) { "a read" } else { "a write" }, answer))
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct Storing;

impl Protocol for Storing {
    type Config = ();
    type Input = Word;
    type Output = Word;
    type View = ();
    type Wire = ();
}

impl Workload for Storing {
    type Ask = Word;
    type Extra = ();

    const ANSWER_KINDS: Option<AnswerKinds<Self>> = Some(AnswerKinds::new(Scope::EveryAnswer, wanted, given));

    fn configs(schedule: &Schedule<Self>) -> Vec<()> {
        vec![(); schedule.setup.nodes]
    }

    fn step(ask: &Word, _: NodeId, _: &History<Self>) -> Step<Self> {
        Step::Ask(*ask)
    }
}

impl LinearizableWorkload for Storing {
    type Object = Register<u32>;

    const IS_REPEATED: bool = true;

    fn call(request: &Word) -> RegisterInput<u32> {
        if let Write(number) = *request { RegisterInput::Write(number) } else { RegisterInput::Read }
    }

    fn returned(request: &Word, answer: &Word) -> Option<RegisterOutput<u32>> {
        let output = if matches!(request, Read(_)) { RegisterOutput::Value(None) } else { RegisterOutput::Written };
        (request == answer).then_some(output)
    }
}

/// The facts of one node. The index of each is its event, and all happen at 0 ms.
fn seen(facts: &[Fact<Storing>]) -> Vec<Seen<'_, Storing>> {
    facts.iter().zip(0..).map(|(fact, event)| Seen { at_us: 0, node: n(1), event: EventId(event), fact }).collect()
}

fn is_accepted(scope: Scope, facts: &[Fact<Storing>]) -> bool {
    AnswerKinds::<Storing>::new(scope, wanted, given).judge(&seen(facts)).is_ok()
}

#[test]
fn the_scope_says_which_wrong_answers_are_violations() {
    let scopes = [Scope::EveryAnswer, Scope::UntilNextRequest, Scope::FirstAnswer];
    let accepted = |facts: &[Fact<Storing>]| scopes.map(|scope| is_accepted(scope, facts));
    assert_eq!(accepted(&[Request(Read(1)), Output(Read(1)), Request(Read(1)), Output(Read(1))]), [true; 3]);
    assert_eq!(accepted(&[Request(Read(1)), Output(Write(1))]), [false; 3]);
    assert_eq!(accepted(&[Request(Write(1)), Request(Write(1)), Output(Read(1))]), [false; 3]);
    assert_eq!(accepted(&[Request(Read(1)), Output(Read(1)), Output(Write(1))]), [false, false, true]);
    let late_copy = [Request(Read(1)), Output(Read(1)), Request(Write(2)), Request(Read(1)), Output(Write(1))];
    assert_eq!(accepted(&late_copy), [false, true, true]);
    assert_eq!(accepted(&[Request(Read(1)), Output(Write(2))]), [true; 3], "it answers no request");
}

#[test]
fn an_answer_without_an_id_must_suit_a_request_of_its_instant_or_one_that_waits() {
    let accepted = |facts: &[Fact<Storing>]| is_accepted(Scope::EveryAnswer, facts);
    assert!(accepted(&[Request(Read(0)), Request(Write(0)), Output(Read(0)), Output(Write(0)), Output(Read(0))]));
    assert!(!accepted(&[Request(Read(0)), Output(Read(0)), Output(Write(0))]));

    let facts = [Request(Write(0)), Request(Read(0)), Output(Write(0)), Output(Write(0))];
    let mut later = seen(&facts);
    later[1..].iter_mut().for_each(|observed| observed.at_us = 1_000);
    let kinds = Storing::ANSWER_KINDS.unwrap();
    assert!(kinds.judge(&later[..3]).is_ok());
    assert!(kinds.judge(&later).is_err());
}

#[test]
fn a_search_for_linearizability_tells_of_a_wrong_answer_to_a_repeated_request() {
    let facts = [Request(Read(1)), Output(Read(1)), Request(Read(1)), Output(Write(1))];
    let mut monitor = Linearizable::<Storing>::default();
    assert_eq!(facts.iter().position(|fact| monitor.see(n(1), fact).is_err()), Some(3));
    let violation = Linearizable::explain(Violation::default(), &seen(&facts));
    assert_eq!(violation.promise, Some(RIGHT_KIND));
    assert_eq!(violation.happened, "at 0 ms, n1 responded to request c1#1, which is a read, with `Done`");
    assert_eq!(violation.expected, "`Value` for a read");
    assert_eq!(*violation.because, [EventId(2)]);
}

/// A node that answers every request as if it were a write.
#[derive(Clone, Hash)]
struct AlwaysDone;

impl Process for AlwaysDone {
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Word;
    type Output = Word;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        AlwaysDone
    }

    fn on_input(&mut self, (Read(number) | Write(number)): Word, context: &mut Context<'_, Self>) {
        context.output(Write(number));
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

#[test]
fn a_wrong_kind_breaks_a_run_that_its_own_rule_accepts() {
    let play = |ask| {
        let nodes =
            |configs| -> Box<dyn Host<Storing>> { Box::new(Local::<Storing, AlwaysDone>::new(configs, |_| ())) };
        let entries = vec![Entry::Ask { node: n(1), ask, at_ms: 5 }];
        Clients { nodes }.play(Seed::new(1), &Schedule::<Storing> { setup: Run::of(1, 0, 10), entries })
    };
    let title = |outcome| if let Outcome::Broken(violation) = outcome { violation.promise } else { None };
    assert!(matches!(play(Write(1)).judge(|_, _| Ok(())).outcome, Outcome::Kept));
    assert_eq!(title(play(Read(1)).judge(|_, _| Ok(())).outcome), Some(RIGHT_KIND));
    assert_eq!(title(play(Read(1)).judge(|_, _| Err(Violation::of("its own", "", "", ""))).outcome), Some("its own"));
    assert!(play(Read(1)).into_seen().unwrap().is_linearizable().is_err());
}
