//! Gives the same random moves to the simulator, a test with faults, a play and a run of the search, each with the nodes
//! in this process and behind the proxy of the jail. Every node must see the same in all of them.
//!
//! The search has its own clocks and random numbers, so the nodes here read neither. All messages take equally long, and
//! the nodes come to rest after each move, because only such runs can be written as a run of the search.

use std::cell::RefCell;

use exercise::Exercise;
use exercise::node_table::{promise, runs};
use explore::{SearchEngine, Verdict};
use rand::RngExt;
use report::play::{self, Act};
use search::{About, At, Bounds, SmallCluster, exhaustive};
use sim::digest::digest;
use sim::host::Host;
use sim::remote::{Connection, NodeServer, Spawner};
use sim::{Context, Local, NodeId, Process, Protocol, Remote, Seed, Setup, World};
use steering::Sim;
use worlds::processes::{Allow, Fact, History, Monitor, Nodes, Playground, Run, Schedule, Step, Workload};

const NODES: usize = 3;
const REQUESTS: u64 = 4;
const LATENCY_US: u64 = 5_000;

/// A message causes at most this many further rounds of messages.
const MAX_HOPS: u8 = 3;

/// The time between two moves, in which the nodes come to rest.
const MOVE_MS: u64 = 100;

/// Longer than a run, so that a timer fires only by a move.
const TIMER_MS: u64 = 3_600_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Cause {
    Boot,
    Message { from: NodeId, number: u64 },
    Timer,
    Request(u64),
}

/// What a handler sees.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Seen {
    cause: Cause,
    memory: u64,
    log: Vec<u64>,
    is_replaced: bool,
}

/// What each node has seen, in order.
type Views = [Vec<Seen>; NODES];

thread_local! {
    static SEEN: RefCell<Views> = RefCell::default();
}

/// A node whose actions are a hash of all that it has seen, so that any difference spreads.
#[derive(Clone, Hash)]
struct Probe(u64);

impl Probe {
    fn react(&mut self, cause: Cause, hops: u8, context: &mut Context<'_, Self>) {
        let log: Vec<u64> = context.disk().log("log").into_iter().flatten().collect();
        // The search has no messages at the first boot.
        let hops = if cause == Cause::Boot && log.is_empty() { 0 } else { hops };
        let seen = Seen { cause, memory: self.0, log, is_replaced: context.disk().is_replaced() };
        self.0 = digest(&(&seen, context.me()));
        SEEN.with_borrow_mut(|views| views[context.me().index()].push(seen));
        let mut random = Seed::new(self.0).stream("actions");
        for _ in 0..4 {
            match random.random_range(0..10) {
                0..4 if hops > 0 => {
                    let to = NodeId::new(random.random_range(0..NODES));
                    // The search hands a node its own message before those of others that are due at the same instant,
                    // and the simulator after them. Both orders are right, so no such instant may occur.
                    if to != context.me() || !matches!(cause, Cause::Message { .. }) {
                        context.send(to, (random.random(), hops - 1));
                    }
                }
                4 | 5 => context.disk().append("log", &self.0),
                6 => context.disk().sync(),
                7 => context.disk().mark_recovered(),
                8 => context.set_timer((), TIMER_MS),
                9 if random.random() => context.cancel_timer(&()),
                _ => {}
            }
        }
    }
}

impl Process for Probe {
    type Message = (u64, u8);
    type Timer = ();
    type Config = ();
    type Input = u64;
    type Output = u64;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let mut probe = Probe(0);
        probe.react(Cause::Boot, MAX_HOPS, context);
        probe
    }

    fn on_message(&mut self, from: NodeId, (number, hops): (u64, u8), context: &mut Context<'_, Self>) {
        self.react(Cause::Message { from, number }, hops, context);
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        self.react(Cause::Timer, MAX_HOPS, context);
    }

    fn on_input(&mut self, number: u64, context: &mut Context<'_, Self>) {
        self.react(Cause::Request(number), MAX_HOPS, context);
    }
}

struct Probing;

impl Protocol for Probing {
    type Config = ();
    type Input = u64;
    type Output = u64;
    type View = ();
    type Wire = ();
}

impl Workload for Probing {
    type Ask = u64;
    type Extra = ();

    fn configs(_: &Schedule<Self>) -> Vec<()> {
        vec![(); NODES]
    }

    fn step(number: &u64, _: NodeId, _: &History<Self>) -> Step<Self> {
        Step::Ask(*number)
    }
}

#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct NoRule;

impl Monitor<Probing> for NoRule {
    fn see(&mut self, _: NodeId, _: &Fact<Probing>) -> Verdict {
        Ok(())
    }
}

fn probes(configs: Vec<()>) -> Local<Probing, Probe> {
    Local::new(configs, |_| ())
}

fn here(configs: Vec<()>) -> Box<dyn Host<Probing>> {
    Box::new(probes(configs))
}

struct InProcess(NodeServer);

impl Connection for InProcess {
    fn call(&mut self, command: &[u8]) -> Vec<u8> {
        self.0.serve(command)
    }
}

fn behind_the_proxy(configs: Vec<()>) -> Box<dyn Host<Probing>> {
    let spawner = Spawner { spawn: || Box::new(InProcess(NodeServer::new(probes))), refuse: |why| panic!("{why}") };
    Box::new(Remote::new(&configs, spawner))
}

#[derive(Clone, Copy, Debug)]
enum Event {
    Request(u64),
    Timer,
    Restart,
    LoseDisk,
}

/// An event at a node, while perhaps another node is partitioned from the rest.
#[derive(Clone, Copy, Debug)]
struct Move {
    node: u16,
    event: Event,
    isolated: Option<u16>,
}

fn random_moves(seed: u64) -> Vec<Move> {
    let mut random = Seed::new(seed).stream("moves");
    let one = |_| {
        let node = random.random_range(0..NODES as u16);
        let request = Event::Request(random.random_range(0..REQUESTS));
        let event = [request, request, Event::Timer, Event::Timer, Event::Restart, Event::LoseDisk];
        let other = (node + random.random_range(1..NODES as u16)) % NODES as u16;
        Move {
            node,
            event: event[random.random_range(0..event.len())],
            isolated: random.random_bool(0.3).then_some(other),
        }
    };
    (0..12).map(one).collect()
}

/// Runs the moves in the simulator itself. Returns them as the moves of a play, which name a timer by its id.
fn simulate(nodes: Nodes<Probing>, moves: &[Move]) -> Vec<play::Move> {
    let setup = Setup { latency_us: (LATENCY_US, LATENCY_US), ..Setup::of(Seed::new(1), NODES) };
    let mut world = World::new(setup, nodes(vec![(); NODES]));
    let mut made = Vec::new();
    for (at_ms, &Move { node, event, isolated }) in (1..).map(|count| count * MOVE_MS).zip(moves) {
        let id = NodeId::new(node.into());
        while world.next_by_us(at_ms * 1_000).is_some() {}
        let own = match event {
            Event::Request(number) => vec![Act::Ask { node, item: number as u32 }],
            Event::Timer => world.next_timer(id).map(|timer| Act::Timer { node, id: timer.0 }).into_iter().collect(),
            Event::Restart => vec![Act::Crash { node }, Act::Restart { node }],
            Event::LoseDisk => vec![Act::LoseDisk { node }, Act::Restart { node }],
        };
        let heal = (!world.is_healthy()).then_some(Act::Heal);
        for act in heal.into_iter().chain(isolated.map(|node| Act::Partition { side: vec![node] })).chain(own) {
            match act {
                Act::Ask { item, .. } => world.input_at_ms(at_ms, id, item.into(), None),
                _ => world.act(&act, u64::MAX).unwrap(),
            }
            made.push(play::Move { at_us: at_ms * 1_000, act });
        }
    }
    world.run_until_ms(end_ms(moves));
    made
}

fn end_ms(moves: &[Move]) -> u64 {
    (moves.len() as u64 + 1) * MOVE_MS
}

fn exercise(nodes: Nodes<Probing>) -> Exercise {
    use Allow::{Crash, DiskLoss, EarlyTimer, Loss};
    fn start() -> Schedule<Probing> {
        let setup = Run { latency_us: (LATENCY_US, LATENCY_US), ..Run::of(NODES, 0, 0) };
        Schedule::<Probing> { setup, entries: Vec::new() }
    }
    let playground = Playground {
        menu: |_| (0..REQUESTS).map(|number| ("a request", number)).collect(),
        allows: |_, _| &[Loss, Crash, DiskLoss, EarlyTimer],
        ..Playground::new(start)
    };
    let table = vec![promise("anything", |_, _| Ok(()), &[]).invariant().scripted("idle", runs(1), |_| start())];
    Exercise::from_node_table("ch00", "probes", nodes, table, playground)
}

fn test_with_faults(nodes: Nodes<Probing>, moves: &[play::Move], end_ms: u64) {
    let mut sim = Sim::<Probing, Probe>::new(exercise(nodes), NODES);
    let id = |node: u16| NodeId::new(node.into());
    for play::Move { at_us, act } in moves {
        sim.run_for_ms(at_us / 1_000 - sim.now_ms());
        match *act {
            Act::Ask { node, item } => sim.request(id(node), item.into()),
            Act::Timer { node, .. } => sim.fire_timer(id(node)),
            Act::Crash { node } => sim.crash(id(node)),
            Act::LoseDisk { node } => sim.lose_disk(id(node)),
            Act::Restart { node } => sim.restart(id(node)),
            Act::Partition { ref side } => sim.isolate(id(side[0])),
            _ => sim.heal(),
        }
    }
    sim.run_for_ms(end_ms - sim.now_ms());
}

/// The moves as a token of the search spells them.
fn spelled(moves: &[Move]) -> String {
    let exchange = |&Move { node, event, isolated }: &Move| {
        let group = ((1 << NODES) - 1) & !isolated.map_or(0, |node| 1 << node);
        let (cause, crash) = match event {
            Event::Request(number) => (format!("q{number}"), ""),
            Event::Timer => ("t0".to_owned(), ""),
            Event::Restart => ("x".to_owned(), "c0a0k0"),
            Event::LoseDisk => ("d".to_owned(), ""),
        };
        format!("{node}{cause}g{group}r{MAX_HOPS}{crash}")
    };
    moves.iter().map(exchange).collect::<Vec<_>>().join("-")
}

fn search(nodes: Nodes<Probing>, moves: &[Move]) {
    let small = || {
        let requests = (0..REQUESTS).map(|number| (At::Any, number)).collect();
        SmallCluster::new(vec![(); NODES], requests, Bounds::of(About::LostDisksAndAnything, 1, 1))
    };
    exhaustive(nodes, small, NoRule::default).replay(&spelled(moves)).unwrap();
}

fn seen_in(run: impl FnOnce()) -> Views {
    SEEN.take();
    run();
    SEEN.take()
}

#[test]
fn nodes_see_the_same_wherever_the_same_moves_are_made() {
    let mut causes = Vec::new();
    for seed in 0..100 {
        let moves = random_moves(seed);
        let mut made = Vec::new();
        let expected = seen_in(|| made = simulate(here, &moves));
        let request = play::Request { token: None, moves: made.clone(), until_ms: end_ms(&moves) };
        for (place, nodes) in [("here", here as Nodes<Probing>), ("behind the proxy", behind_the_proxy)] {
            let play = || drop(exercise::play::answer(&exercise(nodes), &request, &mut || {}).unwrap());
            let runs = [
                ("the simulator", seen_in(|| drop(simulate(nodes, &moves)))),
                ("a test", seen_in(|| test_with_faults(nodes, &made, end_ms(&moves)))),
                ("a play", seen_in(play)),
                ("the search", seen_in(|| search(nodes, &moves))),
            ];
            for (name, seen) in runs {
                assert_eq!(seen, expected, "{name} with the nodes {place}, seed {seed}: {moves:?}");
            }
        }
        causes.extend(expected.into_iter().flatten().map(|seen| seen.cause));
    }
    let count = |is_wanted: fn(&Cause) -> bool| causes.iter().filter(|cause| is_wanted(cause)).count();
    assert!(
        count(|cause| matches!(cause, Cause::Message { .. })) > 1_000 && count(|cause| *cause == Cause::Timer) > 100
    );
}
