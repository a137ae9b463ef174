//! Nodes that each do one thing which a search may miss or wrongly refuse. An output of `false` is a bug.

use explore::{Finding, Gap, SearchEngine, Verdict, Violation};
use serde::{Deserialize, Serialize};
use sim::host::Host;
use sim::remote::{Connection, NodeServer, Spawner};
use sim::{Context, Local, NodeId, Process, Protocol, Remote};
use worlds::processes::{Fact, Monitor, Nodes};

use crate::{About, At, Bounds, SmallCluster, exhaustive};

pub struct Toy;

impl Protocol for Toy {
    type Config = Behaviour;
    type Input = u64;
    type Output = bool;
    type View = ();
    type Wire = ();
}

/// What the nodes do. A node is *early* if its clock has not moved since its boot, which happens only with cached
/// states. So whatever only an early node does is a false alarm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Behaviour {
    /// n2 is wrong at the request [`LAST`].
    Bug,
    /// An early n1 is wrong at any request.
    FalseAlarm,
    /// Both of these.
    BugAndFalseAlarm,
    /// The same, but n1 is right at the request [`LAST`].
    BugAfterFalseAlarms,
    /// A reply replaces one timer by another, which is wrong.
    WrongTimer,
    /// A message goes back and forth as often as the request says, and the last receiver is wrong.
    WrongAfterRounds,
    /// A node sends n2 as many messages at once as the request says.
    Burst,
    /// A node sends itself as many messages as the request says, one after another, and then answers.
    TalksToItself,
    /// A node sends itself as many messages at once as the request says.
    FloodsItself,
    /// A timer ticks with the period that the request gives, and writes. Another timer is due after a second.
    Ticks,
}

sim::codec!(Behaviour);

pub const LAST: u64 = 99;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Retry(u64),
    GiveUp,
    Tick(u64),
    Rest,
}

#[derive(Clone, Hash)]
pub struct Node {
    asked: Vec<u64>,
}

impl Process for Node {
    type Message = u64;
    type Timer = Timer;
    type Config = Behaviour;
    type Input = u64;
    type Output = bool;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node { asked: Vec::new() }
    }

    fn on_input(&mut self, number: u64, context: &mut Context<'_, Self>) {
        use Behaviour::*;
        self.asked.push(number);
        let is_early = context.elapsed_ms() == 0;
        let n2 = NodeId::new(1);
        match (*context.config(), context.me().index()) {
            (Bug | BugAndFalseAlarm | BugAfterFalseAlarms, 1) if number == LAST => context.output(false),
            (FalseAlarm | BugAndFalseAlarm, 0) if is_early => context.output(false),
            (BugAfterFalseAlarms, 0) if is_early && number != LAST => context.output(false),
            (WrongTimer, _) => {
                context.set_timer(Timer::Retry(1), 100);
                context.send(n2, 1);
            }
            (WrongAfterRounds, _) => context.send(n2, number - 1),
            (Burst, _) => (0..number).for_each(|_| context.send(n2, 0)),
            (TalksToItself, _) => context.send(context.me(), number - 1),
            (FloodsItself, _) => (0..number).for_each(|_| context.send(context.me(), 0)),
            (Ticks, _) => {
                context.set_timer(Timer::Tick(number), number);
                context.set_timer(Timer::Rest, 1_000);
            }
            _ => {}
        }
    }

    fn on_message(&mut self, from: NodeId, left: u64, context: &mut Context<'_, Self>) {
        match *context.config() {
            _ if left > 0 => context.send(from, left - 1),
            Behaviour::WrongTimer => {
                context.cancel_timer(&Timer::Retry(1));
                context.set_timer(Timer::GiveUp, 100);
            }
            Behaviour::WrongAfterRounds => context.output(false),
            Behaviour::TalksToItself => context.output(true),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::GiveUp => context.output(false),
            Timer::Tick(period_ms) => {
                if period_ms > 0 {
                    context.disk().write("tick", &true);
                }
                context.set_timer(timer, period_ms);
            }
            Timer::Retry(_) | Timer::Rest => {}
        }
    }
}

/// No output is `false`, and in the end there is one that is `true`.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Rule {
    is_answered: bool,
}

impl Monitor<Toy> for Rule {
    fn see(&mut self, _: NodeId, fact: &Fact<Toy>) -> Verdict {
        self.is_answered |= matches!(fact, Fact::Output(true));
        if matches!(fact, Fact::Output(false)) {
            Err(Violation::new("a wrong output", "true", "false"))
        } else {
            Ok(())
        }
    }

    fn settled(&self) -> Verdict {
        if self.is_answered { Ok(()) } else { Err(Violation::new("no answer", "one", "none")) }
    }
}

fn local(configs: Vec<Behaviour>) -> Local<Toy, Node> {
    Local::new(configs, |_| ())
}

/// The nodes as `check` has them.
pub fn here(configs: Vec<Behaviour>) -> Box<dyn Host<Toy>> {
    Box::new(local(configs))
}

/// A connection to a server in this process.
pub struct InProcess(pub NodeServer);

impl Connection for InProcess {
    fn call(&mut self, command: &[u8]) -> Vec<u8> {
        self.0.serve(command)
    }
}

/// The nodes as `grade` has them, behind the proxy.
pub fn behind_the_proxy(configs: Vec<Behaviour>) -> Box<dyn Host<Toy>> {
    let spawner = Spawner { spawn: || Box::new(InProcess(NodeServer::new(local))), refuse: |why| panic!("{why}") };
    Box::new(Remote::new(&configs, spawner))
}

/// Three nodes with so many requests at any node, of which the last is [`LAST`].
pub fn anywhere(behaviour: Behaviour, requests: u64) -> SmallCluster<Toy> {
    let requests = (1..requests).chain([LAST]).map(|number| (At::Any, number)).collect();
    SmallCluster::new(vec![behaviour; 3], requests, Bounds::of(About::Partitions, 0, 100_000))
}

/// Two nodes with this request at n1, and one disruption.
pub fn at_n1(behaviour: Behaviour, request: u64) -> SmallCluster<Toy> {
    SmallCluster::new(vec![behaviour; 2], vec![(At::Node(0), request)], Bounds::of(About::Partitions, 1, 100_000))
}

/// What the search finds.
#[track_caller]
pub fn violation(nodes: Nodes<Toy>, small: fn() -> SmallCluster<Toy>) -> String {
    super::find(exhaustive(nodes, small, Rule::default)).expect("the search finds a violation").0
}

/// The description and the gaps of a search that has to pass.
#[track_caller]
pub fn coverage(engine: impl SearchEngine) -> (String, Vec<Gap>) {
    let (result, gaps) = engine.examine_with_gaps(false, &mut |_| {});
    assert!(matches!(result.finding, Finding::Holds), "{:?}", result.finding);
    (result.at, gaps.expect("the search keeps track of its gaps").into_iter().collect())
}

/// The description and the gaps of an exhaustive search that has to pass.
#[track_caller]
pub fn passes(small: fn() -> SmallCluster<Toy>) -> (String, Vec<Gap>) {
    coverage(exhaustive(here, small, Rule::default))
}
