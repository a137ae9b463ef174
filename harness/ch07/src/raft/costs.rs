//! The workloads behind `costs.toml`.

use std::ops::Range;

use harness::NodeId;
use harness::costs::{Load, Meter, REQUESTS};
use harness::processes::Nodes;
use sim::disk::Keep;
use sim::{What, World};

use super::contract::{Command, Output, Role};
use super::world::{CONFIG, Consensus};

const NODES: usize = 3;
const DELAY_MS: u64 = 5;

/// A workload is given up if a command takes longer than this.
const TIMEOUT_MS: u64 = 10_000;

/// How often a leader is crashed, each time in a cluster of its own. Election timeouts are random.
const CRASHES: u64 = 5;

/// The time between those crashes. Each run has then drawn other timeouts, and is at another point between heartbeats.
const CRASH_STEP_MS: u64 = 170;

/// What a command costs.
pub(super) fn measure(nodes: Nodes<Consensus>) -> Option<Vec<(&'static str, f64)>> {
    let settled = || Meter::settled(nodes, vec![CONFIG; NODES], DELAY_MS);
    let mut meter = settled();
    let idle = meter.idle_messages_per_s();
    let leader = leader(&meter.world)?;
    // Heartbeats never stop, so a tail would only add idle traffic.
    let load = Load::<Consensus> { node: leader, request: &Command, responds_to: applied, tail_ms: 0 };
    let single = meter.one_at_a_time(&load)?;
    // Followers often learn of a commit from a heartbeat. The first of these commands ends with one, so that the next
    // has the longest wait.
    let world = &mut meter.world;
    let next = REQUESTS + 2;
    let first_ms = submit(world, leader, next..next + 1)?.last_ms;
    let single_last_ms = first_ms.max(submit(world, leader, next + 1..next + 2)?.last_ms);
    // No reply is in flight when the burst begins.
    wait(world, 2 * DELAY_MS);
    let burst = submit(world, leader, next + 2..next + 2 + REQUESTS)?;
    let outages_ms = (0..CRASHES).map(|crash| outage_ms(settled().world, crash * CRASH_STEP_MS));
    let mean_outage_ms = outages_ms.sum::<Option<u64>>()? as f64 / CRASHES as f64;
    Some(vec![
        ("single_messages", single.messages),
        ("single_ms", single.latency_ms),
        ("single_last_ms", single_last_ms as f64),
        ("burst_messages", burst.messages),
        ("burst_bytes", burst.bytes.round()),
        ("burst_syncs", burst.syncs),
        ("burst_ms", burst.leader_ms as f64),
        ("burst_last_ms", burst.last_ms as f64),
        ("idle_messages", idle.round()),
        ("outage_ms", (mean_outage_ms / 10.0).round() * 10.0),
    ])
}

/// What a command costs until every node has applied it.
struct PerCommand {
    messages: f64,
    bytes: f64,
    syncs: f64,
    /// The median time until the leader applies a command.
    leader_ms: u64,
    /// The time until the last node has applied the last command.
    last_ms: u64,
}

/// Submits these commands at once.
fn submit(world: &mut World<Consensus>, leader: NodeId, commands: Range<u32>) -> Option<PerCommand> {
    let start_ms = world.now_us().div_ceil(1_000);
    let before = counters(world);
    commands.clone().for_each(|command| world.input_at_ms(start_ms, leader, Command(command), None));
    let mut at_leader_ms = Vec::new();
    let mut missing = commands.len() * NODES;
    while missing > 0 {
        let happening = world.next(start_ms + TIMEOUT_MS)?;
        if matches!(&happening.what, What::Output(output) if applied(output).is_some_and(|it| commands.contains(&it))) {
            missing -= 1;
            at_leader_ms.extend((happening.node == leader).then(|| happening.at_ms() - start_ms));
        }
    }
    let after = counters(world);
    let [messages, bytes, syncs] = std::array::from_fn(|at| (after[at] - before[at]) as f64 / commands.len() as f64);
    let leader_ms = *at_leader_ms.get(commands.len() / 2)?;
    Some(PerCommand { messages, bytes, syncs, leader_ms, last_ms: world.now_ms() - start_ms })
}

/// The messages, their bytes and the syncs so far.
fn counters(world: &World<Consensus>) -> [u64; 3] {
    let bytes_from = |from| world.nodes().filter(move |to| *to != from).map(move |to| world.sent_bytes(from, to));
    [world.counts().sent, world.nodes().flat_map(bytes_from).sum(), world.writing_syncs()]
}

/// Crashes the leader after this wait, and returns the time until a command is applied again.
fn outage_ms(mut world: World<Consensus>, wait_ms: u64) -> Option<u64> {
    wait(&mut world, wait_ms);
    let crash_ms = world.now_ms();
    world.crash(leader(&world)?, Keep::Nothing);
    // A leader may be deposed before it commits anything, so each one gets a command.
    let mut asked_term = 0;
    loop {
        let happening = world.next(crash_ms + TIMEOUT_MS)?;
        if let What::Output(Output::Applied { .. }) = happening.what {
            return Some(happening.at_ms() - crash_ms);
        }
        if let Some(view) =
            world.view(happening.node).filter(|view| view.role == Role::Leader && view.term > asked_term)
        {
            asked_term = view.term;
            world.input_at_ms(world.now_us().div_ceil(1_000), happening.node, Command(view.term as u32), None);
        }
    }
}

fn wait(world: &mut World<Consensus>, duration_ms: u64) {
    let until_ms = world.now_ms() + duration_ms;
    // The clock moves only to an event.
    world.wake_at_ms(until_ms, 0);
    world.run_until_ms(until_ms);
}

fn leader(world: &World<Consensus>) -> Option<NodeId> {
    let views = world.nodes().filter_map(|node| Some((node, world.view(node)?)));
    views.filter(|(_, view)| view.role == Role::Leader).max_by_key(|(_, view)| view.term).map(|(node, _)| node)
}

fn applied(output: &Output) -> Option<u32> {
    if let Output::Applied { command, .. } = output { Some(command.0) } else { None }
}
