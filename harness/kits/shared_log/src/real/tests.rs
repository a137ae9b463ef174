//! Tests that the log, as `cargo xtask run` configures it, recovers when view changes are slow. Slow links in the
//! simulator stand in for slow processes.

use serde::{Deserialize, Serialize};
use sim::disk::Keep;
use sim::fault::{Span, When};
use sim::{Fault, Local, NodeId, Protocol, Seed, Setup, World};

use super::Real;
use crate::{Config, Context, Group, Index, Node, Replica};

const MEGABYTE: u64 = 1_000_000;

fn nodes() -> [NodeId; 3] {
    [0, 1, 2].map(NodeId::new)
}

/// An entry that takes this many bytes on a link or a disk, but none in memory.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
struct Filler(u64);

impl From<String> for Filler {
    fn from(text: String) -> Self {
        Filler(text.len() as u64)
    }
}

impl From<Filler> for String {
    fn from(Filler(bytes): Filler) -> Self {
        "x".repeat(bytes as usize)
    }
}

/// A replica that proposes an entry of the requested size.
#[derive(Clone, Hash)]
struct Proposer;

impl Replica for Proposer {
    type Entry = Filler;
    type State = ();
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = u64;
    type Output = u64;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Proposer
    }

    fn on_entry(&mut self, _: Index, _: Option<Filler>, _: &mut Context<'_, Self>) {}

    fn on_state(&mut self, _: Index, (): (), _: &mut Context<'_, Self>) {}

    fn on_input(&mut self, bytes: u64, context: &mut Context<'_, Self>) {
        context.propose(Filler(bytes));
    }
}

#[derive(Serialize, Deserialize)]
struct View {
    /// Whether the node leads, and has committed an entry of its view.
    is_established: bool,
    /// How many proposed entries the replica was handed.
    proposed: u64,
}

sim::codec!(View);

struct Proposing;

impl Protocol for Proposing {
    type Config = Config<()>;
    type Input = u64;
    type Output = u64;
    type View = View;
    type Wire = ();
}

struct Cluster(World<Proposing>);

impl Cluster {
    fn new() -> Self {
        let group = Group { members: nodes().to_vec(), keeper: None, lag_ms: 0, slack_ms: 100 };
        let configs = vec![Config { group, replica: Some(()) }; nodes().len()];
        let host = Local::<Proposing, Node<Real<Filler, ()>, Proposer>>::new(configs, |node| View {
            is_established: node.leads() && node.handed() >= node.standing().since,
            proposed: node.proposed(),
        });
        let mut world = World::new(Setup { quiet: true, ..Setup::of(Seed::new(1), nodes().len()) }, Box::new(host));
        world.measure_message_sizes();
        Cluster(world)
    }

    /// Runs until one of these nodes has a view that meets the condition, and returns that node.
    #[track_caller]
    fn wait_for(&mut self, nodes: &[NodeId], within_ms: u64, condition: impl Fn(View) -> bool) -> NodeId {
        let deadline_ms = self.0.now_ms() + within_ms;
        while self.0.next(deadline_ms).is_some() {
            if let Some(node) = nodes.iter().find(|node| self.0.view(**node).is_some_and(&condition)) {
                return *node;
            }
        }
        panic!("it has not happened within {within_ms} ms");
    }

    #[track_caller]
    fn leader_within(&mut self, within_ms: u64) -> NodeId {
        self.wait_for(&nodes(), within_ms, |view| view.is_established)
    }

    /// Has all nodes commit a first entry of this size. Returns the leader.
    fn commit_first_entry(&mut self, bytes: u64) -> NodeId {
        let leader = self.leader_within(1_000);
        self.0.input_at_ms(self.0.now_ms(), leader, bytes, None);
        self.pass(1_000);
        assert!(nodes().iter().all(|node| self.0.view(*node).unwrap().proposed == 1));
        leader
    }

    fn pass(&mut self, duration_ms: u64) {
        self.0.run_until_ms(self.0.now_ms() + duration_ms);
    }

    fn crash(&mut self, node: NodeId, back_after_ms: Option<u64>, keep: Keep) {
        self.0.inject(Fault::Crash { node, when: When::At(self.0.now_ms() + 1), back_after_ms, keep });
        self.pass(2);
    }

    fn delay_all_links(&mut self, by_ms: u64, span: Span) {
        for (from, to) in
            nodes().into_iter().flat_map(|from| nodes().map(|to| (from, to))).filter(|(from, to)| from != to)
        {
            self.0.inject(Fault::SlowLink { from, to, by_ms, span });
        }
    }
}

#[test]
fn a_view_begins_even_if_every_view_change_outlasts_the_first_timeout() {
    for delay_ms in [300, 1_000, 5_000] {
        let mut cluster = Cluster::new();
        cluster.delay_all_links(delay_ms, Span::new(0, 20 * delay_ms));
        cluster.leader_within(15 * delay_ms);
    }
}

#[test]
fn a_commit_ends_the_backoff() {
    let mut cluster = Cluster::new();
    cluster.delay_all_links(2_000, Span::new(0, 30_000));
    cluster.pass(40_000);
    let leader = cluster.leader_within(100);
    cluster.crash(leader, None, Keep::Nothing);
    cluster.leader_within(1_000);
}

#[test]
fn a_large_log_survives_a_restart_of_all_nodes_on_slow_links() {
    let mut cluster = Cluster::new();
    cluster.commit_first_entry(2 * MEGABYTE);
    for node in nodes() {
        cluster.crash(node, Some(100), Keep::Nothing);
        let span = Span::new(cluster.0.now_ms(), 100_000);
        cluster.0.inject(Fault::Narrow { node, bytes_per_s: MEGABYTE as u32, span });
    }
    for node in nodes() {
        cluster.wait_for(&[node], 30_000, |view| view.proposed == 1);
    }
}

#[test]
fn a_leader_with_a_large_log_may_be_busy_for_longer() {
    let mut cluster = Cluster::new();
    let leader = cluster.commit_first_entry(10 * MEGABYTE);
    let now_ms = cluster.0.now_ms();
    cluster.0.inject(Fault::Pause { node: leader, span: Span::new(now_ms + 1, now_ms + 700) });
    cluster.pass(2_000);
    assert_eq!(cluster.leader_within(100), leader);
}

#[test]
fn a_large_log_is_not_repeated_with_every_heartbeat() {
    let mut cluster = Cluster::new();
    let old = cluster.commit_first_entry(10 * MEGABYTE);
    cluster.crash(old, None, Keep::Nothing);
    let leader = cluster.leader_within(3_000);
    let before = cluster.0.sent_bytes(leader, old);
    cluster.pass(2_000);
    let copies = (cluster.0.sent_bytes(leader, old) - before) / (10 * MEGABYTE);
    assert!((1..=4).contains(&copies), "{copies} copies in 40 heartbeats");
}

#[test]
fn a_node_that_has_backed_off_alone_soon_agrees_with_one_that_returns() {
    for (alone, returning, lost) in [(0, 1, 2), (1, 2, 0), (2, 0, 1)] {
        let mut cluster = Cluster::new();
        cluster.pass(1_000);
        cluster.crash(nodes()[alone], Some(10), Keep::Nothing);
        cluster.crash(nodes()[lost], None, Keep::Nothing);
        cluster.crash(nodes()[returning], Some(60_000), Keep::Nothing);
        cluster.pass(60_000);
        cluster.leader_within(2_000);
    }
}

#[test]
fn a_node_with_an_empty_disk_soon_catches_up_with_a_late_view() {
    let mut cluster = Cluster::new();
    let mut leader = cluster.commit_first_entry(1);
    for _ in 0..12 {
        cluster.crash(leader, Some(1_000), Keep::Nothing);
        cluster.pass(2_000);
        leader = cluster.leader_within(100);
    }
    let follower = nodes()[(leader.index() + 1) % nodes().len()];
    cluster.crash(follower, Some(100), Keep::DiskLost);
    cluster.wait_for(&[follower], 1_000, |view| view.proposed == 1);
}
