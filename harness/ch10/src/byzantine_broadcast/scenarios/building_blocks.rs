//! Clusters, requests and limits that the scenarios of Byzantine broadcast share.
//!
//! A cluster has 3f + 1 nodes, of which up to f are liars. A variable `faults` is that f.

use std::collections::BTreeSet;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::extremes::Allowed;
use harness::processes::variety::any_network;
use harness::processes::{self, Entry};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::swarm::Kind;
use sim::{Pick, Random, Swarm};

use crate::byzantine_broadcast::contract::{Ask, PAUSE_MS, SOON_MS, Value};
use crate::byzantine_broadcast::world::{Action, Broadcasting, correct};

/// A run of a cluster, with its requests, lies and faults.
pub type Schedule = processes::Schedule<Broadcasting>;
/// The set-up of a run. Its field `extra` lists the liars.
pub type Run = processes::Run<Vec<NodeId>>;
pub type Entries = Vec<Entry<Action>>;

/// The time when all faults are over, in milliseconds.
pub const FAULTS_END_MS: u64 = 400;

/// The time by which delayed messages have arrived, in milliseconds. No delay is longer than half of [`FAULTS_END_MS`],
/// and a duplicate comes at most that much later again. The last 50 ms are a margin for the ordinary latency.
pub const STABLE_FROM_MS: u64 = 2 * FAULTS_END_MS + 50;

/// The longest time by which a message, a duplicate or a lie is late, in milliseconds.
pub const MAX_DELAY_MS: u64 = 900_000;

/// The contract's limits on the requests in a cluster of four, on the broadcasts that liars begin, and on how often
/// they send one message.
pub const MAX_REQUESTS: u32 = 110;
pub const MAX_BEGUN: u32 = 330;
pub const MAX_REPEATS: u64 = 300;

/// When the first request or lie of most runs comes.
pub const START_MS: u64 = 10;

/// Every message takes 5 ms, so messages arrive in the order in which they are sent.
pub const FIXED_LATENCY_US: (u64, u64) = (5_000, 5_000);

// How many kinds of messages an `Action::Begin` sends for each broadcast.
pub const ONLY_INIT: usize = 1;
pub const UP_TO_ECHO: usize = 2;
pub const UP_TO_READY: usize = 3;

/// A run with 3f + 1 nodes, of which the last ones lie. There is time for a first delivery, and then for all others.
pub fn cluster_of(faults: usize, liars: usize) -> Run {
    let nodes = 3 * faults + 1;
    Run::with(nodes, 0, STABLE_FROM_MS + 2 * SOON_MS, (nodes - liars..nodes).map(NodeId::new).collect())
}

/// Four nodes, of which n4 lies.
pub fn four_nodes() -> Run {
    with_liars(1)
}

/// 3f + 1 nodes, of which the last f lie.
pub fn with_liars(faults: usize) -> Run {
    cluster_of(faults, faults)
}

/// 3f + 1 correct nodes.
pub fn without_liars(faults: usize) -> Run {
    cluster_of(faults, 0)
}

/// The Byzantine nodes.
pub fn liars(run: &Run) -> &[NodeId] {
    &run.extra
}

/// The liar that begins broadcasts of its own.
pub fn first_liar(run: &Run) -> NodeId {
    liars(run)[0]
}

/// The nodes that run the learner's code, in order.
pub fn correct_nodes(run: &Run) -> Vec<NodeId> {
    correct(run).collect()
}

/// A client asks this node to broadcast.
pub fn request_at(at_ms: u64, node: NodeId, request: Ask) -> Entry<Action> {
    Entry::Ask { node, ask: Action::Ask(request), at_ms }
}

/// How many broadcasts correct nodes are asked for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Load {
    /// A few.
    Light,
    /// About as many as the contract allows, all at once.
    Heavy,
}

/// Whose broadcasts a scenario is about.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    /// A correct node is asked for them.
    Correct,
    /// A liar begins them.
    Liar,
}

/// If code packs a broadcast's origin and number into one number, a broadcast of n1 may look like the first one of n2:
/// the 257th, say, or the 10,001st.
const NUMBER_STRIDES: [u32; 8] = [1 << 8, 1 << 16, 1 << 24, 100, 1_000, 10_000, 100_000, 1_000_000];

/// Correct nodes are asked, one of them perhaps more than once, and perhaps for the same value.
pub fn requests(draw: &mut Draw, run: &Run, load: Load) -> Entries {
    const VALUES: [u32; 3] = [10, 11, 12];
    let random = &mut draw.random;
    let mut origins = correct_nodes(run);
    origins.shuffle(random);
    origins.truncate(if load == Load::Heavy { 3 } else { random.random_range(1..=2) });
    origins.sort_unstable();
    let first_broadcasts = origins.iter().map(|origin| (*origin, 1));
    let further_broadcasts = further_numbers(&origins, load, random).into_iter().map(|number| (origins[0], number));
    let until_ms = if load == Load::Heavy { 15 } else { 100 };
    // Each ordinary value is twice as likely as an extreme one.
    let values = [VALUES.repeat(2), vec![0, u32::MAX]].concat();
    let request = |(origin, number)| {
        let value = Value(random.pick(&values));
        request_at(random.random_range(START_MS..until_ms), origin, Ask { number, value })
    };
    first_broadcasts.chain(further_broadcasts).map(request).collect()
}

/// The numbers of the first origin's broadcasts, apart from number 1.
fn further_numbers(origins: &[NodeId], load: Load, random: &mut Random) -> Vec<u32> {
    #[derive(Clone, Copy)]
    enum Second {
        None,
        Number(u32),
        Colliding,
    }
    // Packed as `origin * stride + number`, these numbers of the first origin equal number 1 of the last origin.
    let distance = (origins[origins.len() - 1].index() - origins[0].index()).max(1) as u32;
    let colliding = NUMBER_STRIDES.map(|stride| 1 + distance * stride);
    let second = random.weighted(&[
        (8, Second::None),
        (2, Second::Number(2)),
        (1, Second::Number(0)),
        (1, Second::Number(u32::MAX)),
        (4, Second::Colliding),
    ]);
    if load == Load::Heavy {
        // Together with the first broadcasts, these stay a little below `MAX_REQUESTS`.
        let consecutive = 2..72;
        let one_bit_off = (7..32).map(|bit| 1 + (1 << bit));
        let numbers = consecutive.chain(colliding).chain(one_bit_off).chain([1 << 16, 1 << 24]);
        return Vec::from_iter(BTreeSet::from_iter(numbers));
    }
    match second {
        Second::None => Vec::new(),
        Second::Number(number) => vec![number],
        Second::Colliding => vec![random.pick(&colliding)],
    }
}

/// A run on any network, in which any f of the 3f + 1 nodes lie.
pub fn any_cluster(random: &mut Random, faults: usize) -> Run {
    let run = any_network(without_liars(faults), random);
    let mut nodes: Vec<NodeId> = correct(&run).collect();
    nodes.shuffle(random);
    Run { extra: nodes[..faults].to_vec(), ..run }
}

/// Four nodes on any network, of which any one lies.
pub fn any_four_nodes(random: &mut Random) -> Run {
    any_cluster(random, 1)
}

/// Links and nodes are slow, and messages are duplicated. Nothing is lost.
pub fn with_slow_network(mut schedule: Schedule, draw: &mut Draw) -> Schedule {
    let kinds = [Kind::Delay, Kind::Duplication, Kind::Pause, Kind::SlowNode];
    let faults = Swarm::of(schedule.setup.nodes, &kinds, FAULTS_END_MS).draw(&mut draw.random);
    schedule.entries.extend(faults.into_iter().map(Entry::Fault));
    schedule.setup.heal_ms = schedule.setup.heal_ms.max(STABLE_FROM_MS);
    schedule
}

/// The limits for the scenarios that all exercises share, which repeat or lengthen faults. The contract has no lost
/// messages and no crashes.
pub fn allowed() -> Allowed<Broadcasting> {
    Allowed { loss: false, crashes: 0, pause_ms: PAUSE_MS, ..Allowed::within(MAX_DELAY_MS) }
}
