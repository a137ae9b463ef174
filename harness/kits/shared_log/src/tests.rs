//! Tests both replicated logs under random faults. All replicas get the same entries in order, at most one holds a
//! lease, and the log commits again after the last fault.

use std::collections::BTreeSet;

use rand::{RngExt, SeedableRng};
use serde::{Deserialize, Serialize};
use sim::swarm::Kind;
use sim::{Fault, Local, NodeId, Protocol, Random, Seed, Setup, Swarm, World};

use crate::{Config, Context, Either, Group, Index, LEASE_MS, Node, Replica, Standing};

/// A replica whose state is the list of all committed entries. It proposes the number in each request.
#[derive(Clone, Hash)]
struct Recorder {
    entries: Vec<Option<u64>>,
    /// Whether every entry and snapshot has come at the right index.
    is_gapless: bool,
}

impl Replica for Recorder {
    type Entry = u64;
    type State = Vec<Option<u64>>;
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = u64;
    type Output = u64;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Recorder { entries: Vec::new(), is_gapless: true }
    }

    fn on_entry(&mut self, index: Index, entry: Option<u64>, context: &mut Context<'_, Self>) {
        self.entries.push(entry);
        self.is_gapless &= index == self.entries.len() as Index;
        // Each replica takes a snapshot every seven entries, and no two at the same index.
        if index % 7 == context.me().index() as Index {
            context.keep(index, self.entries.clone());
        }
    }

    fn on_state(&mut self, index: Index, state: Vec<Option<u64>>, _: &mut Context<'_, Self>) {
        self.is_gapless &= index == state.len() as Index && index > self.entries.len() as Index;
        self.entries = state;
    }

    fn on_input(&mut self, input: u64, context: &mut Context<'_, Self>) {
        let index = context.propose(input);
        assert_eq!(index.is_some(), context.leads(), "the leader may propose");
        context.output(index.unwrap_or_default());
    }
}

struct Recording;

#[derive(Debug, Serialize, Deserialize)]
struct View {
    entries: Vec<Option<u64>>,
    is_gapless: bool,
    leads: bool,
    standing: Standing,
}

sim::codec!(View);

impl Protocol for Recording {
    type Config = Config<()>;
    type Input = u64;
    type Output = u64;
    type View = View;
    type Wire = ();
}

fn view(node: &Node<Either<u64, Vec<Option<u64>>>, Recorder>) -> View {
    let (entries, is_gapless) =
        node.replica().map_or((Vec::new(), true), |replica| (replica.entries.clone(), replica.is_gapless));
    View { entries, is_gapless, leads: node.leads(), standing: node.standing() }
}

/// When the faults end.
const HEAL_MS: u64 = 2_000;

/// This long after the faults there is a leader. It proposes `LAST_ENTRY`, which all replicas get within `COMMIT_MS`.
const RECOVERY_MS: u64 = 1_000;
const LAST_ENTRY: u64 = 1_000;
const COMMIT_MS: u64 = 50;

/// The leaders whose lease has not expired.
fn lease_holders(world: &World<Recording>, replicas: usize) -> Vec<NodeId> {
    let holds_lease = |node: &NodeId| {
        let Some(View { leads: true, standing: Standing { confirmed_ms: Some(at_ms), .. }, .. }) = world.view(*node)
        else {
            return false;
        };
        world.elapsed_ms(*node) < at_ms + LEASE_MS
    };
    world.nodes().take(replicas).filter(holds_lease).collect()
}

/// Checks the replicas against `log`, the longest log that any has had so far, and extends it.
fn check_invariants(world: &World<Recording>, replicas: usize, log: &mut Vec<Option<u64>>, seed: u64) {
    for node in world.nodes().take(replicas) {
        let Some(View { entries, is_gapless, .. }) = world.view(node) else { continue };
        assert!(is_gapless, "seed {seed}: {node} was not handed one entry after another");
        let common = entries.len().min(log.len());
        assert_eq!(entries[..common], log[..common], "seed {seed}: {node} was handed something else");
        log.extend_from_slice(&entries[common..]);
    }
    let lease_holders = lease_holders(world, replicas);
    assert!(lease_holders.len() < 2, "seed {seed}: {lease_holders:?} lead at {} ms", world.now_ms());
    let leader = lease_holders.first().and_then(|leader| world.view(*leader)).map(|view| view.standing);
    if let Some(Standing { committed, since, .. }) = leader
        && committed >= since
    {
        assert!(log.len() as Index <= committed, "seed {seed}: somebody knows of an entry before the leader does");
    }
}

#[derive(Clone, Copy, PartialEq)]
enum LogKind {
    /// One more node, the keeper, orders the entries. It never fails.
    Simulated,
    Real,
    /// The real log as `cargo xtask run` configures it, with timeouts that back off.
    Adaptive,
}

/// Makes 60 requests under random faults, and checks the invariants after every step. Then one more entry has to reach
/// all replicas in time.
fn run(seed: u64, kind: LogKind) {
    let replicas = if seed.is_multiple_of(3) { 5 } else { 3 };
    let has_keeper = kind == LogKind::Simulated;
    let mut random = Random::seed_from_u64(seed);
    let nodes = replicas + usize::from(has_keeper);
    let keeper = has_keeper.then_some(NodeId::new(replicas));
    let lag_ms = if has_keeper && seed.is_multiple_of(4) { random.random_range(1..=100) } else { 0 };
    let slack_ms = if kind == LogKind::Adaptive { 100 } else { 0 };
    let recovery_ms = if kind == LogKind::Adaptive { 3 * RECOVERY_MS } else { RECOVERY_MS };
    let group = Group { members: (0..replicas).map(NodeId::new).collect(), keeper, lag_ms, slack_ms };
    let config = |node| Config { group: group.clone(), replica: (node < replicas).then_some(()) };
    let host = Local::<Recording, Node<_, Recorder>>::new((0..nodes).map(config).collect(), view);
    let mut world = World::<Recording>::new(Setup::of(Seed::new(seed), nodes), Box::new(host));
    let kinds: Vec<Kind> = Kind::ANY.into_iter().filter(|kind| *kind != Kind::Clock).collect();
    let swarm = Swarm { may_crash: group.members.clone(), ..Swarm::of(nodes, &kinds, HEAL_MS) };
    let is_allowed = |fault: &Fault| match fault {
        Fault::Pause { node, .. } | Fault::SlowNode { node, .. } | Fault::Drift { node, .. } => Some(*node) != keeper,
        _ => true,
    };
    (0..3).flat_map(|_| swarm.draw(&mut random)).filter(is_allowed).for_each(|fault| world.inject(fault));
    world.heal_at_ms(HEAL_MS);
    for input in 0..60 {
        let node = NodeId::new(random.random_range(0..replicas));
        world.input_at_ms(random.random_range(0..HEAL_MS), node, input, None);
    }
    let mut log: Vec<Option<u64>> = Vec::new();
    while world.next(HEAL_MS + recovery_ms).is_some() {
        check_invariants(&world, replicas, &mut log, seed);
    }
    let leaders = lease_holders(&world, replicas);
    let [leader] = leaders[..] else { panic!("seed {seed}: {leaders:?} lead {recovery_ms} ms after the last fault") };
    world.input_at_ms(HEAL_MS + recovery_ms, leader, LAST_ENTRY, None);
    while world.next(HEAL_MS + recovery_ms + COMMIT_MS + lag_ms).is_some() {
        check_invariants(&world, replicas, &mut log, seed);
    }
    for node in world.nodes().take(replicas) {
        let entries = world.view(node).expect("everybody is up").entries;
        assert_eq!(
            entries.last(),
            Some(&Some(LAST_ENTRY)),
            "seed {seed}: {node} has no new entry 50 ms after it was proposed"
        );
        assert_eq!(entries, log, "seed {seed}: {node}");
    }
    let proposals: Vec<u64> = log.iter().flatten().copied().collect();
    let different: BTreeSet<&u64> = proposals.iter().collect();
    assert_eq!(different.len(), proposals.len(), "seed {seed}: a proposal is in the log twice");
}

#[test]
fn a_played_log_keeps_its_contract() {
    (0..300).for_each(|seed| run(seed, LogKind::Simulated));
}

#[test]
fn a_real_log_keeps_its_contract() {
    (0..300).for_each(|seed| run(seed, LogKind::Real));
}

#[test]
fn a_real_log_keeps_its_contract_with_adaptive_timeouts() {
    (0..300).for_each(|seed| run(seed, LogKind::Adaptive));
}
