//! The nodes as processes, as a learner writes them. They go through every run of the cluster, exchange by exchange,
//! and through random schedules in virtual time.

use std::cell::Cell;

use explore::{Finding, SearchEngine, Violation};
use harness::processes::{Fact, Monitor};
use rand::{RngExt, SeedableRng};
use search::{About, At, Bounds, SmallCluster, exhaustive};
use serde::{Deserialize, Serialize};
use sim::host::Host;
use sim::swarm::Kind;
use sim::{Context, Local, NodeId, Process, Protocol, Random, Seed, Setup, Swarm, What, World};

use crate::protocol::{Bug, Message, NODES, Node, Sent};

/// How long a node waits before it retries, in milliseconds.
const PATIENCE_MS: u64 = 50;

/// When the last fault of a random schedule ends, and when the run ends, in milliseconds.
const FAULTY_MS: u64 = 400;
const END_MS: u64 = 800;

thread_local! {
    /// The bug of the nodes under search. It is global because the search creates its own cluster.
    static BUG: Cell<Bug> = const { Cell::new(Bug::None) };
}

/// Searches for a run that breaks agreement: first without delayed messages, then with two requests and one delayed
/// message. Returns whether there is such a run, and if not, how far the search went.
pub fn search(bug: Bug) -> (bool, String) {
    BUG.set(bug);
    let mut told = Vec::new();
    for small in [in_time as fn() -> SmallCluster<Deciding>, late] {
        let looked = exhaustive(nodes, small, Agreement::default).examine(false, &mut |_| {});
        if !matches!(looked.finding, Finding::Holds) {
            return (true, String::new());
        }
        told.push(looked.at);
    }
    (false, told.join("; "))
}

fn in_time() -> SmallCluster<Deciding> {
    small(About::Partitions)
}

fn late() -> SmallCluster<Deciding> {
    let mut small = small(About::Late);
    small.requests.truncate(2);
    small.bounds = small.bounds.with_max_disruptions(3);
    small
}

fn small(about: About) -> SmallCluster<Deciding> {
    let requests = [0, 2, 1].map(|node| (At::Node(node), Try)).into();
    SmallCluster::new(vec![BUG.get(); NODES.into()], requests, Bounds::of(about, 2, 2_000_000))
}

/// The rule that all decisions are equal.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Agreement(Option<u8>);

impl Monitor<Deciding> for Agreement {
    fn see(&mut self, node: NodeId, fact: &Fact<Deciding>) -> Result<(), Violation> {
        match fact {
            Fact::Output(Decided(value)) if *self.0.get_or_insert(*value) != *value => {
                Err(Violation::new(format!("{node} decided {value}"), "one decision", "two"))
            }
            _ => Ok(()),
        }
    }
}

/// Plays a random schedule, and returns whether it breaks agreement.
pub fn by_chance(bug: Bug, seed: u64) -> bool {
    let mut random = Random::seed_from_u64(seed);
    let setup = Setup { quiet: true, ..Setup::of(Seed::new(seed), NODES.into()) };
    let mut world = World::new(setup, nodes(vec![bug; NODES.into()]));
    for node in 0..NODES.into() {
        world.input_at_ms(random.random_range(1..100), NodeId::new(node), Try, None);
    }
    let faults = Swarm::of(NODES.into(), &Kind::NETWORK, FAULTY_MS).draw(&mut random);
    faults.into_iter().for_each(|fault| world.inject(fault));
    world.heal_at_ms(FAULTY_MS);
    let mut decided = None;
    while let Some(happening) = world.next(END_MS) {
        if let What::Output(Decided(value)) = happening.what
            && *decided.get_or_insert(value) != value
        {
            return true;
        }
    }
    false
}

fn nodes(bugs: Vec<Bug>) -> Box<dyn Host<Deciding>> {
    Box::new(Local::<Deciding, Proposer>::new(bugs, |_| ()))
}

struct Deciding;

impl Protocol for Deciding {
    type Config = Bug;
    type Input = Try;
    type Output = Decided;
    type View = ();
    type Wire = ();
}

/// Asks a node to propose its value.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Try;

/// A node knows the decision.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Decided(u8);

sim::codec!(Bug, Try, Decided);

impl std::fmt::Display for Try {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.write_str("is asked")
    }
}

impl std::fmt::Display for Decided {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "has decided {}", self.0)
    }
}

#[derive(Clone, Hash)]
struct Proposer {
    node: Node,
    told: bool,
}

impl Process for Proposer {
    type Message = Message;
    type Timer = ();
    type Config = Bug;
    type Input = Try;
    type Output = Decided;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Proposer { node: Node::new(*context.config(), context.me().index() as u8), told: false }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let sent = self.node.hears(from.index() as u8, message);
        self.send(sent, context);
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        if self.node.decided.is_none() {
            self.on_input(Try, context);
        }
    }

    fn on_input(&mut self, _: Try, context: &mut Context<'_, Self>) {
        let sent = self.node.attempt();
        self.send(sent, context);
        let patience_ms = PATIENCE_MS + context.random().random_range(0..PATIENCE_MS);
        context.set_timer((), patience_ms);
    }
}

impl Proposer {
    fn send(&mut self, sent: Sent, context: &mut Context<'_, Self>) {
        for (to, message) in sent {
            context.send(NodeId::new(to.into()), message);
        }
        if let Some(value) = self.node.decided.filter(|_| !self.told) {
            self.told = true;
            context.output(Decided(value));
        }
    }
}
