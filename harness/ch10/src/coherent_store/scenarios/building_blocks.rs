//! The pieces that all schedules of the sharded store share: requests, crashes, and the reads at the end of a run.
//!
//! The store consists of groups of replicas. Each key holds a list of numbers and belongs to a shard. Groups and shards
//! are counted from 0 here. At first the shards are dealt out to the groups in turn.
//!
//! The term *assignment* is defined in `ch10/src/lib.rs`.

use std::collections::BTreeMap;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{self, Entry, Run};
use harness::simulation::at;
use rand::RngExt;
use sim::{Fault, Pick, Random, Span};
use store::{RequestId, Shard, shard_of};

use crate::coherent_store::contract::{Operation, PATIENCE_MS, Request, Task};
use crate::coherent_store::world::{Action, KEYS, Layout, Serving};

pub type Schedule = processes::Schedule<Serving>;
pub type Entries = Vec<Entry<Action>>;

/// When the faults of most schedules end.
pub const HEAL_MS: u64 = 1_000;

/// The end of the faults in a run that has none.
pub const NO_FAULTS_MS: u64 = 0;

/// By this time every replica knows a leader, if nothing goes wrong.
pub const ELECTED_MS: u64 = 150;

/// When the first request of most scripted runs arrives: well after the elections.
pub const START_MS: u64 = 2 * ELECTED_MS;

/// By this time, a timeout of one minute has expired.
pub const OVER_A_MINUTE_MS: u64 = 66_000;

/// How far a wall clock may be ahead or behind.
pub const MAX_CLOCK_ERROR_MS: i64 = 10_000_000;

/// The highest client number. The final reads use this client, and those before it if they need several.
pub const LAST_CLIENT: u16 = 100;

/// The contract's limit on the operations of one transaction.
pub const MAX_OPERATIONS: usize = 12;

/// A key in each of the first three shards, and so a key of each group.
pub const HOT_KEYS: [&str; 3] = ["ann", "joe", "hal"];

// The sizes that a group may have. With one replica, more of the faults hit the messages between groups.
pub const ONE_REPLICA: &[usize] = &[1];
pub const THREE_REPLICAS: &[usize] = &[3];
pub const ONE_OR_THREE_REPLICAS: &[usize] = &[1, 3];

/// Two groups of one replica each: n1 and n2.
pub const SMALLEST_STORE: Layout = Layout::new(2, 1);

/// Three groups of three replicas each.
pub const LARGEST_STORE: Layout = Layout::new(3, 3);

/// Two or three groups of one of these sizes, each with a simulated log.
pub fn random_layout(random: &mut Random, group_sizes: &[usize]) -> Layout {
    let replicas = random.pick(group_sizes);
    Layout::new(random.random_range(2..=3), replicas)
}

/// The replica of this group with the lowest number.
pub fn first_replica(layout: Layout, group: usize) -> NodeId {
    NodeId::new(group * layout.replicas)
}

/// A replica of any group.
pub fn any_replica(layout: Layout, random: &mut Random) -> NodeId {
    NodeId::new(random.random_range(0..layout.servers()))
}

/// The group that owns a shard at the start of a run.
pub fn initial_owner(layout: Layout, shard: Shard) -> usize {
    usize::from(layout.first().owner(shard).0)
}

/// The keys that a group owns at the start of a run.
pub fn initial_keys(layout: Layout, group: usize) -> Vec<&'static str> {
    KEYS.into_iter().filter(|key| initial_owner(layout, shard_of(key)) == group).collect()
}

/// A key in this shard that no other client uses.
pub fn private_key(client: u16, shard: usize) -> String {
    let mut names = (0..).map(|name| format!("{client}.{name}"));
    names.find(|name| usize::from(shard_of(name).0) == shard).expect("each shard has keys")
}

/// The id of a client's first request.
pub fn first_id(client: u16) -> RequestId {
    RequestId { client, number: 1 }
}

/// Reads the list under a key.
pub fn read_key(key: &str) -> Operation {
    Operation::Read { key: key.to_owned() }
}

/// Appends a number that is made from the request and the operation's position in it, so no other operation has it.
pub fn unique_append(key: &str, id: RequestId, position: usize) -> Operation {
    let number = id.number * 10_000 + u32::from(id.client) * 100 + position as u32;
    Operation::Append { key: key.to_owned(), number }
}

/// The request to run these operations atomically.
pub fn transaction(id: RequestId, operations: impl IntoIterator<Item = Operation>) -> Request {
    Request { id, task: Task::Run(operations.into_iter().collect()) }
}

/// A transaction that appends to each of these keys, and then reads it.
pub fn append_and_read(id: RequestId, keys: &[impl AsRef<str>]) -> Request {
    let keys = keys.iter().map(AsRef::as_ref).enumerate();
    transaction(id, keys.flat_map(|(position, key)| [unique_append(key, id, position), read_key(key)]))
}

/// A client's first transaction, on a private key in each of these shards. It conflicts with no other transaction.
pub fn private_transaction(client: u16, shards: impl IntoIterator<Item = usize>) -> Request {
    let keys: Vec<String> = shards.into_iter().map(|shard| private_key(client, shard)).collect();
    append_and_read(first_id(client), &keys)
}

/// A client sends a request to this node, and retries until it has an answer.
pub fn request_at(at_ms: u64, node: NodeId, request: Request) -> Entry<Action> {
    Entry::Ask { node, ask: Action::Ask(request), at_ms }
}

/// A node's messages to these receivers are lost for a while, and it crashes just before they would arrive again.
pub fn unheard_then_crashed(node: NodeId, to: Vec<NodeId>, span: Span, down_ms: u64) -> [Entry<Action>; 2] {
    [at(span.until_ms - 1).crash_for(node, down_ms), Fault::OneWay { from: vec![node], to, span }.into()]
}

/// How all keys are read at the end of a run.
#[derive(Clone, Copy)]
pub enum FinalReads {
    /// One transaction reads the keys of all groups.
    AllAtOnce,
    /// One transaction for each group reads its initial keys, so that these reads need no messages between groups.
    GroupByGroup,
}

/// Completes a schedule whose faults end at `heal_ms`. After them and the last request, clients read all keys.
pub fn with_final_reads(layout: Layout, mut entries: Entries, heal_ms: u64, reads: FinalReads) -> Schedule {
    let last_request_ms =
        entries.iter().map(|entry| if let Entry::Ask { at_ms, .. } = entry { *at_ms } else { 0 }).max();
    // This pause gives the other clients time to finish. It is longer without faults, where single transactions have
    // deadlines.
    let pause_ms = if heal_ms == NO_FAULTS_MS { 1_200 } else { 300 };
    let read_ms = heal_ms.max(last_request_ms.unwrap_or(0)) + pause_ms;
    let batches = match reads {
        FinalReads::AllAtOnce => vec![KEYS.to_vec()],
        FinalReads::GroupByGroup => (0..layout.groups).map(|group| initial_keys(layout, group)).collect(),
    };
    for (group, keys) in batches.into_iter().enumerate() {
        let request = transaction(first_id(LAST_CLIENT - group as u16), keys.into_iter().map(read_key));
        entries.push(request_at(read_ms, first_replica(layout, group), request));
    }
    Schedule { setup: Run::with(layout.nodes(), heal_ms, read_ms + PATIENCE_MS, Layout { read_ms, ..layout }), entries }
}

/// Just before the final reads, every replica gets another copy of each client's last two requests.
pub fn with_late_copies(mut schedule: Schedule) -> Schedule {
    let layout = schedule.setup.extra;
    let requests = schedule.entries.iter().filter_map(|entry| match entry {
        Entry::Ask { ask: Action::Ask(request), .. } if request.id.client < LAST_CLIENT => {
            Some((request.id, request.clone()))
        }
        _ => None,
    });
    let requests: BTreeMap<RequestId, Request> = requests.collect();
    let is_among_last_two = |id: &RequestId| !requests.contains_key(&RequestId { number: id.number + 2, ..*id });
    let copies = requests.values().filter(|request| is_among_last_two(&request.id)).flat_map(|request| {
        let ask = move |node| Entry::Ask { node, ask: Action::Late(request.clone()), at_ms: layout.read_ms - 50 };
        (0..layout.servers()).map(NodeId::new).map(ask)
    });
    schedule.entries.extend(copies);
    schedule
}

/// Adds wrong clocks for all replicas to a schedule.
pub fn with_wrong_clocks(draw: &mut Draw, mut schedule: Schedule) -> Schedule {
    let offset = |node| at(0).offset_clock(node, draw.random.random_range(-MAX_CLOCK_ERROR_MS..=MAX_CLOCK_ERROR_MS));
    schedule.entries.extend((0..schedule.setup.extra.servers()).map(NodeId::new).map(offset));
    schedule.setup.heal_ms = schedule.setup.heal_ms.max(HEAL_MS);
    schedule
}
