//! Scenarios with so many writes that the store has to take snapshots, and replicas have to restart from them.
//!
//! All use `Log::Played`, in which one extra node after the replicas simulates the log.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{Act, Aimed, Entry, Who};
use harness::simulation::{at, n};
use rand::RngExt;
use rand::seq::SliceRandom;
use shared_log::LEASE_MS;
use sim::Span;
use store::{Operation, Request, RequestId};

use super::super::contract::{MAX_ENTRIES, WRITE_MS};
use super::super::world::{ClientAction, KEYS, Log};
use super::leaders::absent_from_first_election;
use super::traffic::Traffic;
use super::{Entries, LAST_CLIENT, LEADER_BY_MS, Schedule, late_copy, only_write, replica_count, schedule};

/// The time by which the faults of these runs are over.
const HEAL_MS: u64 = 3_000;
/// The client that falls silent early. When copies of its requests arrive, only snapshots remember them.
const SILENT_CLIENT: u16 = 1;

/// The variants of [`many_writes`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum Writes {
    Plain,
    /// The log is so slow that clients retry, and many requests are in it twice.
    Retried,
    /// Every eighth value of a client has hundreds of bytes.
    Long,
}

/// There are so many writes that no replica can start from the first entry, and [replicas crash](crashes). Then a copy of
/// a very old request arrives. It looks for snapshots that are too large, or that lack the clients' last request numbers.
pub fn many_writes(draw: &mut Draw) -> Schedule {
    let writes = draw.case(&[Writes::Plain, Writes::Retried, Writes::Long]);
    let replicas = replica_count(draw);
    let requests = if writes == Writes::Retried { 120 } else { 320 };
    let traffic = Traffic { requests, until_ms: HEAL_MS, read_percent: 10, ..Traffic::LIGHT };
    let mut entries = traffic.draw(replicas, &mut draw.random);
    if writes == Writes::Retried {
        let log_node = NodeId::new(replicas);
        // Just longer than the 100 ms after which a client retries.
        let slow = |to| at(0).delay_link_for(log_node, NodeId::new(to), 110, HEAL_MS);
        entries.extend((0..replicas).map(slow));
    }
    make_requests_distinct(&mut entries, writes);
    entries.extend(crashes(draw, replicas).entries);
    silence_a_client(&mut entries);
    schedule(Log::Played, replicas, entries, HEAL_MS)
}

/// Gives each read a key that nobody has written, and each write a value of its own. Hundreds of identical values would
/// give the linearizability checker too many orders to try.
fn make_requests_distinct(entries: &mut Entries, writes: Writes) {
    for entry in entries {
        let (Entry::Ask { ask, .. } | Entry::Aimed(Aimed { act: Act::Ask { ask, .. }, .. })) = entry else { continue };
        let Some(Request { id, operation }) = ask.request() else { continue };
        match operation {
            // The key is long, so a store that keeps the keys of reads exceeds the size of a snapshot.
            Operation::Get { key } => *key = format!("what {id:?} has looked for in vain, as so many others"),
            Operation::Put { value, .. } | Operation::Append { value, .. } => {
                let is_long = writes == Writes::Long && id.number.is_multiple_of(8);
                let padding = if is_long { "long".repeat(100) } else { String::new() };
                *value = format!("{padding}{id:?} ");
            }
        }
    }
}

/// Removes the later requests of [`SILENT_CLIENT`], and adds a copy of its last one just before the faults end.
fn silence_a_client(entries: &mut Entries) {
    const SILENT_FROM_MS: u64 = 900;
    let its_request = |entry: &Entry<ClientAction>| match entry {
        Entry::Ask { ask: ClientAction::Ask(request), at_ms, .. } if request.id.client == SILENT_CLIENT => {
            Some((*at_ms, request.clone()))
        }
        _ => None,
    };
    entries.retain(|entry| its_request(entry).is_none_or(|(at_ms, _)| at_ms < SILENT_FROM_MS));
    if let Some((_, request)) = entries.iter().rev().find_map(its_request) {
        entries.push(late_copy(request, HEAL_MS - 100));
    }
}

/// A [`long_run`] with few clients. It looks for snapshots that are too rare, or that grow with every request.
pub fn long_life(draw: &mut Draw) -> Schedule {
    let extra_clients = 0;
    long_run(draw, extra_clients)
}

/// A [`long_run`] with many clients. It looks for a store that forgets old clients, or that merges a snapshot into its
/// state instead of replacing the state.
pub fn long_life_with_many_clients(draw: &mut Draw) -> Schedule {
    let extra_clients = 100;
    long_run(draw, extra_clients)
}

/// Two clients build one string from hundreds of pieces, and [replicas crash](crashes). Copies of the requests of
/// [`SILENT_CLIENT`] arrive after the extra clients have been served. Another string is read, and then emptied while the
/// leader that read it is away.
fn long_run(draw: &mut Draw, extra_clients: u16) -> Schedule {
    const BUSY_CLIENTS: [u16; 2] = [2, 3];
    const APPENDS_PER_CLIENT: u64 = 350;
    let replicas = 3;
    let Crashes { mut entries, spared } = crashes(draw, replicas);
    entries.extend(leads_before_and_after_an_absence(spared, replicas));
    let append = |client, number| {
        let operation = Operation::Append { key: KEYS[0].to_owned(), value: format!("{client} ") };
        Request { id: RequestId { client, number }, operation }
    };
    for (number, at_ms) in (1..=3).zip((LEADER_BY_MS..).step_by(50)) {
        entries.push(send_to_n1(append(SILENT_CLIENT, number), at_ms));
        entries.push(late_copy(append(SILENT_CLIENT, number), HEAL_MS - 50));
    }
    for index in 1..=extra_clients {
        let id = RequestId { client: LAST_CLIENT + index, number: 1 };
        let operation = Operation::Append { key: KEYS[1].to_owned(), value: format!("{index} ") };
        entries.push(send_to_n1(Request { id, operation }, ABSENCE.from_ms + 10 * u64::from(index)));
    }
    entries.extend(write_read_and_empty());
    for client in BUSY_CLIENTS {
        let node = NodeId::new(draw.random.random_range(0..replicas));
        let series = ClientAction::Series(append(client, 1), APPENDS_PER_CLIENT);
        entries.push(at(3 * LEADER_BY_MS).ask(node, series));
    }
    let mut schedule = schedule(Log::Played, replicas, entries, HEAL_MS);
    // Each append waits for the answer to the last one, so hundreds fit into the run only on a fast network.
    schedule.setup.latency_us = (100, 500);
    schedule
}

/// One client appends more pieces than a log may hold without a snapshot. Then all replicas crash and restart.
///
/// Each append comes after the answer to the last one, so it needs an entry of its own. That is why every correct store
/// starts from a snapshot here, however many requests it can put into one entry.
pub fn restart_of_all_replicas(_: &mut Draw) -> Schedule {
    const APPENDS: u64 = MAX_ENTRIES + 8;
    // The time that the contract gives a write, and some more for the client's next request and its redirect.
    const APPEND_MS: u64 = WRITE_MS + 20;
    const CRASH_MS: u64 = LEADER_BY_MS + APPENDS * APPEND_MS;
    const DOWN_MS: u64 = 100;
    let replicas = 3;
    let operation = Operation::Append { key: KEYS[0].to_owned(), value: "a".to_owned() };
    let series = ClientAction::Series(Request { id: RequestId { client: 1, number: 1 }, operation }, APPENDS);
    let mut entries = vec![at(LEADER_BY_MS).ask(n(1), series)];
    let restart = |replica| at(CRASH_MS).crash_for(Who::Node(NodeId::new(replica)), DOWN_MS);
    entries.extend((0..replicas).map(restart));
    schedule(Log::Played, replicas, entries, CRASH_MS + DOWN_MS)
}

fn send_to_n1(request: Request, at_ms: u64) -> Entry<ClientAction> {
    at(at_ms).ask(n(1), ClientAction::Ask(request))
}

/// A replica that is isolated for this period is handed a snapshot afterwards, while it still has its old state.
const ABSENCE: Span = Span { from_ms: 1_000, until_ms: 2_600 };

/// The replica is isolated for the [`ABSENCE`]. It leads first and last, because no other replica reaches the log then.
fn leads_before_and_after_an_absence(replica: NodeId, replicas: usize) -> Entries {
    let mut entries = vec![at(ABSENCE.from_ms).isolate_for(Who::Node(replica), ABSENCE.until_ms - ABSENCE.from_ms)];
    // The log appoints the replicas in turn, and waits a lease for each. Three leases are enough to get past the two
    // others.
    for span in [Span::new(0, 3 * LEASE_MS), Span::new(ABSENCE.until_ms + 20, HEAL_MS)] {
        let side = Vec::from_iter((0..replicas).map(NodeId::new).filter(|node| *node != replica));
        entries.push(at(span.from_ms).partition_for(&side, span.until_ms - span.from_ms));
    }
    entries
}

/// One client writes and reads a string before the [`ABSENCE`], and empties it during the absence.
fn write_read_and_empty() -> Entries {
    let key = || KEYS[2].to_owned();
    let request = |number, operation| Request { id: RequestId { client: 4, number }, operation };
    vec![
        send_to_n1(request(1, Operation::Put { key: key(), value: "4 ".to_owned() }), 3 * LEADER_BY_MS),
        send_to_n1(request(2, Operation::Get { key: key() }), 4 * LEADER_BY_MS),
        send_to_n1(request(3, Operation::Put { key: key(), value: String::new() }), ABSENCE.from_ms + 600),
    ]
}

struct Crashes {
    entries: Entries,
    /// A replica that is not one of the first two to crash.
    spared: NodeId,
}

/// Two replicas crash, and then the leader does, so that a replica that started from a snapshot leads.
fn crashes(draw: &mut Draw, replicas: usize) -> Crashes {
    const DOWN_MS: u64 = 100;
    let mut nodes: Vec<NodeId> = (0..replicas).map(NodeId::new).collect();
    nodes.shuffle(&mut draw.random);
    let victims = [(Who::Node(nodes[0]), 500..1_000), (Who::Node(nodes[1]), 1_000..1_500), (Who::Leader, 2_000..2_500)];
    let entries = victims.map(|(who, period_ms)| at(draw.random.random_range(period_ms)).crash_for(who, DOWN_MS));
    Crashes { entries: entries.into(), spared: nodes[2] }
}

/// There are no faults, and each of many clients writes under each of many keys. The strings are empty, so all bytes of
/// a snapshot are about keys and clients.
///
/// It looks for a snapshot that stores something for each pair of a key and a client.
pub fn many_keys_and_clients(draw: &mut Draw) -> Schedule {
    let replicas = replica_count(draw);
    // The contract allows 64 × (22 + 22 + 1) = 2,880 bytes besides the keys. Client and request numbers near their
    // maximum take 3 + 5 bytes in postcard's variable-length format. So one id for each of the 22 × 22 pairs takes
    // 3,872 bytes, which is too much. A `Tour` writes under each key in turn.
    let clients = 22;
    let keys = 22;
    let write_every_key = |client| {
        let ask = ClientAction::Tour(RequestId { client, number: u32::MAX - 100 }, keys);
        at(LEADER_BY_MS).ask(NodeId::new(draw.random.random_range(0..replicas)), ask)
    };
    let entries = (u16::MAX - (clients - 1)..=u16::MAX).map(write_every_key).collect();
    let all_written_ms = 500;
    schedule(Log::Played, replicas, entries, all_written_ms)
}

/// One client keeps overwriting one key, so the contract allows a snapshot very few bytes. Its request numbers have gaps,
/// like those of a client that reads between its writes.
///
/// It looks for a record of past writes that grows forever, but is too compact to show in a run with many clients: for
/// example ranges of request numbers, or a bitmap.
pub fn one_client_and_one_key(draw: &mut Draw) -> Schedule {
    const WRITES: usize = 300;
    const INTERVAL_MS: usize = 12;
    let replicas = 3;
    let mut entries = Entries::new();
    let mut number = 0;
    for at_ms in (LEADER_BY_MS..).step_by(INTERVAL_MS).take(WRITES) {
        number += draw.random.random_range(2..=100);
        let operation = Operation::Put { key: KEYS[0].to_owned(), value: "a ".to_owned() };
        let request = Request { id: RequestId { client: 1, number }, operation };
        entries.push(at(at_ms).ask(Who::Leader, ClientAction::Ask(request)));
    }
    let all_written_ms = LEADER_BY_MS + (WRITES * INTERVAL_MS) as u64;
    let mut schedule = schedule(Log::Played, replicas, entries, all_written_ms);
    schedule.setup.latency_us = (100, 500);
    schedule
}

/// A leader is isolated while the others fill the log. It proposes a write just before it returns, and is handed a
/// snapshot that reaches beyond the index of that proposal, before the client retries. By then it leads again in a later
/// term, or it is a follower. Whether it knows that it was replaced is up to the log, which flips a coin in each run.
///
/// It looks for a write that is reported as done because its index is in a snapshot.
pub fn snapshot_over_a_lost_write(draw: &mut Draw) -> Schedule {
    const ISOLATED_MS: u64 = 3 * LEADER_BY_MS;
    // The log may keep a replaced leader unaware for three leases after its last confirmation.
    const SOON_MS: u64 = ISOLATED_MS + 2 * LEASE_MS + 40;
    let leads_again = draw.case(&[true, false, false, false, false, false]);
    let replicas = 3;
    let others = [n(2), n(3)];
    // The log appoints the replicas in turn, and waits a lease for each.
    let back_ms = if leads_again { SOON_MS + 2 * LEASE_MS + 20 } else { SOON_MS };
    let heal_ms = back_ms + LEASE_MS;
    let mut entries = vec![
        absent_from_first_election(&others),
        at(ISOLATED_MS).isolate_for(n(1), back_ms - ISOLATED_MS),
        at(back_ms - 10).ask(n(1), only_write()),
    ];
    for client in [2, 3] {
        let writes = ClientAction::Tour(RequestId { client, number: 1 }, MAX_ENTRIES / 2 + 2);
        entries.push(at(ISOLATED_MS + LEASE_MS + 10).ask(n(2), writes));
    }
    if leads_again {
        entries.push(at(SOON_MS).partition_for(&others, heal_ms - SOON_MS));
    }
    let mut schedule = schedule(Log::Played, replicas, entries, heal_ms);
    schedule.setup.latency_us = (100, 500);
    schedule
}
