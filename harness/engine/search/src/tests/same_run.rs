//! Gives the same random moves to a random probe node in the search's cache, in its replay and in the simulator, each
//! here and behind the proxy. The node has to see the same in all six.
//!
//! The probe sets and cancels timers, sends to itself, writes, syncs and crashes. It outputs each event that it gets,
//! with what it reads from its disk. It reads no clock and no random numbers, on which the cache and a replay differ.

use std::fmt;

use explore::Verdict;
use rand::RngExt;
use serde::{Deserialize, Serialize};
use sim::choice::{Pick, Random, Seed, mix};
use sim::digest::digest;
use sim::host::Host;
use sim::remote::{NodeServer, Spawner};
use sim::{Context, Fault, Local, NodeId, Process, Protocol, Remote, Setup, What, When, World};
use worlds::processes::{Fact, Monitor, Nodes};

use super::toy::InProcess;
use crate::cache::OutcomeCache;
use crate::exchange::kept_writes;
use crate::model::{Model, TypedModel};
use crate::moves::{Act, Move};
use crate::node::Node;
use crate::replay::{Replayer, RunRecord};
use crate::states::{Input, StateTable};
use crate::{About, At, Bounds, SmallCluster};

const CASES: u64 = 150;
const MOVES: usize = 14;
const REQUESTS: u8 = 3;
const BOUNDS: Bounds = Bounds::of(About::Crashes, 0, 0);

struct Probing;

/// An event, and what the node has read from its disk then.
#[derive(Serialize, Deserialize)]
struct Report(String);

sim::codec!(Report);

impl fmt::Display for Report {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0)
    }
}

impl Protocol for Probing {
    type Config = u64;
    type Input = u64;
    type Output = Report;
    type View = ();
    type Wire = ();
}

/// Its configuration and all that it has seen decide what it does next.
#[derive(Clone, Hash)]
struct Probe {
    seen: u64,
}

impl Probe {
    /// Reports an event and reacts to it. A chain of messages to itself may grow by `depth` more.
    fn react(&mut self, event: &str, depth: u8, context: &mut Context<'_, Self>) {
        let disk = context.disk();
        let text = format!("{event}, with {:?} and {:?}", disk.read::<u8>("value"), disk.log::<u8>("log"));
        self.seen = digest(&(self.seen, &text));
        context.output(Report(text));
        for nth in 0..self.seen % 6 {
            let choice = mix(self.seen.wrapping_add(nth));
            let number = (choice >> 8) as u8;
            match choice % 10 {
                // The delays vary so much that no two timers are due at once.
                0 | 1 => context.set_timer(number % 3, 1 + (choice >> 16) % 10_000_000),
                2 => context.cancel_timer(&(number % 3)),
                3 | 4 if depth > 0 => context.send(context.me(), (number, depth - 1)),
                5 => context.disk().write("value", &number),
                6 | 7 => context.disk().append("log", &number),
                8 => context.disk().sync(),
                _ => context.disk().remove("value"),
            }
        }
    }
}

impl Process for Probe {
    type Message = (u8, u8);
    type Timer = u8;
    type Config = u64;
    type Input = u64;
    type Output = Report;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let mut probe = Probe { seen: *context.config() };
        probe.react("boot", 2, context);
        probe
    }

    fn on_input(&mut self, number: u64, context: &mut Context<'_, Self>) {
        self.react(&format!("request {number}"), 3, context);
    }

    fn on_message(&mut self, _: NodeId, (number, depth): (u8, u8), context: &mut Context<'_, Self>) {
        self.react(&format!("message {number}"), depth, context);
    }

    fn on_timer(&mut self, timer: u8, context: &mut Context<'_, Self>) {
        self.react(&format!("timer {timer}"), 3, context);
    }
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct AnythingGoes;

impl Monitor<Probing> for AnythingGoes {
    fn see(&mut self, _: NodeId, _: &Fact<Probing>) -> Verdict {
        Ok(())
    }
}

fn local(configs: Vec<u64>) -> Local<Probing, Probe> {
    Local::new(configs, |_| ())
}

fn here(configs: Vec<u64>) -> Box<dyn Host<Probing>> {
    Box::new(local(configs))
}

fn behind_the_proxy(configs: Vec<u64>) -> Box<dyn Host<Probing>> {
    let spawner = Spawner { spawn: || Box::new(InProcess(NodeServer::new(local))), refuse: |why| panic!("{why}") };
    Box::new(Remote::new(&configs, spawner))
}

fn model(nodes: Nodes<Probing>, case: u64) -> TypedModel<Probing, AnythingGoes> {
    let requests = (0..REQUESTS).map(|which| (At::Node(0), which.into())).collect();
    TypedModel::new(nodes, SmallCluster::new(vec![case], requests, BOUNDS), AnythingGoes)
}

fn outputs(model: &dyn Model, facts: impl IntoIterator<Item = u32>) -> Vec<String> {
    let output = |fact| match model.fact(fact).downcast_ref::<Fact<Probing>>()? {
        Fact::Output(Report(text)) => Some(text.clone()),
        _ => None,
    };
    facts.into_iter().filter_map(output).collect()
}

fn any_event(random: &mut Random) -> (Act, Input) {
    let which = random.random_range(0..REQUESTS);
    let request = (Act::Request(which), Input::Request(which));
    let timer = (Act::Wait { long: false }, Input::Timer(0));
    random.weighted(&[(3, request), (3, timer), (1, (Act::Crash, Input::Crash))])
}

/// Random moves, and what the node sees of them in the cache. With `interrupts`, some handlers end in a crash.
fn in_the_cache(nodes: Nodes<Probing>, case: u64, interrupts: bool) -> (Vec<Move>, Vec<String>) {
    let random = &mut Seed::new(case).stream("moves");
    let mut model = model(nodes, case);
    let mut cache = OutcomeCache::new(StateTable::new(&mut model, BOUNDS));
    let mut path = vec![cache.boot(0)];
    let mut moves = Vec::new();
    for _ in 0..MOVES {
        // A search jumps between states, so the node first takes a step from an earlier one.
        cache.step(0, cache.at(random.pick(&path)).state_id, Input::Request(0));
        let state_id = cache.at(path[moves.len()]).state_id;
        let (act, input) = any_event(random);
        let crashes = act == Act::Crash || interrupts && random.random_ratio(1, 4);
        let crash_outcomes = if crashes { cache.crash_outcomes(0, state_id, input) } else { 0..0 };
        let crashed = (!crash_outcomes.is_empty()).then(|| random.random_range(crash_outcomes));
        moves.push(Move { node: 0, act, crash_point: crashed.map(|outcome| cache.crash_point(outcome)) });
        path.push(crashed.unwrap_or_else(|| cache.step(0, state_id, input)));
    }
    let facts = path.iter().flat_map(|outcome| cache.at(*outcome).facts.clone());
    (moves, outputs(cache.states.model, facts))
}

fn in_the_replay(nodes: Nodes<Probing>, case: u64, moves: &[Move]) -> Vec<String> {
    let mut model = model(nodes, case);
    let mut record = RunRecord::new(1, &[]);
    assert!(Replayer::new(&mut model, &mut record, vec![Node::default()], 0).play_moves(moves, u64::MAX).is_ok());
    outputs(&model, record.history.iter().map(|observed| observed.fact))
}

/// The simulator can't be told to crash after the nth effect, so the moves must not interrupt a handler.
fn in_the_simulator(nodes: Nodes<Probing>, case: u64, moves: &[Move]) -> Vec<String> {
    let node = NodeId::new(0);
    let mut world = World::new(Setup::of(Seed::new(case), 1), nodes(vec![case]));
    let mut seen = Vec::new();
    // Runs up to the first event before `until_ms`, and through all others of that millisecond.
    let mut run = |world: &mut World<Probing>, mut until_ms: u64| {
        while let Some(happening) = world.next(until_ms) {
            until_ms = happening.at_ms();
            seen.extend(if let What::Output(Report(text)) = happening.what { Some(text) } else { None });
        }
    };
    run(&mut world, 0);
    for Move { act, crash_point, .. } in moves {
        let at_ms = world.now_ms() + 1;
        match (*act, crash_point) {
            (Act::Request(which), None) => world.input_at_ms(at_ms, node, which.into(), None),
            (Act::Crash, Some(point)) => {
                let keep = kept_writes(point.keep);
                world.inject(Fault::Crash { node, when: When::At(at_ms), back_after_ms: Some(0), keep });
            }
            (Act::Wait { .. }, None) if world.next_timer(node).is_none() => continue,
            (Act::Wait { .. }, None) => {}
            _ => unreachable!("no handler is interrupted"),
        }
        run(&mut world, u64::from(u32::MAX));
    }
    seen
}

#[test]
fn a_node_sees_the_same_in_the_cache_the_replay_and_the_simulator() {
    let mut all = String::new();
    for case in 0..CASES {
        let interrupts = case % 3 == 0;
        let (moves, seen) = in_the_cache(here, case, interrupts);
        assert_eq!(in_the_cache(behind_the_proxy, case, interrupts), (moves.clone(), seen.clone()), "case {case}");
        for nodes in [here, behind_the_proxy] {
            assert_eq!(in_the_replay(nodes, case, &moves), seen, "case {case}: {moves:?}");
            if !interrupts {
                assert_eq!(in_the_simulator(nodes, case, &moves), seen, "case {case}: {moves:?}");
            }
        }
        all.extend(seen);
    }
    for wanted in ["timer", "message", "boot, with Some", "Torn"] {
        assert!(all.matches(wanted).count() >= 10, "the probes have seldom seen `{wanted}`");
    }
}
