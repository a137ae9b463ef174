//! Scenarios in which the leader of the replicated store is replaced while clients read and write.
//!
//! With `Log::Played`, the last node simulates the log: it tells the replicas who leads and what is committed.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{Act, Aimed, Entry, Loss, Who};
use harness::simulation::{at, n};
use rand::RngExt;
use shared_log::LEASE_MS;
use sim::disk::Keep;
use sim::{Pick, Random};
use store::retrying::RETRY_MS;
use store::{Operation, Request, RequestId};

use super::super::world::{ClientAction, KEYS, Log};
use super::traffic::{Traffic, USUAL_READ_PERCENT};
use super::{Entries, HEAL_MS, LAST_CLIENT, LEADER_BY_MS, Schedule, only_read, only_write, replica_count, schedule};

/// For how long the messages of a leader are dropped, so that it is replaced without noticing.
const MUTE_MS: u64 = 600;

/// [Leaders keep crashing](crashing_leaders). It looks for new leaders that propose an entry in order to serve a read.
pub fn short_terms(draw: &mut Draw) -> Schedule {
    crashing_leaders(draw, HEAL_MS)
}

/// [Leaders keep crashing](crashing_leaders) until the blank entries with which they begin make the log long. It looks for
/// a store that counts only writes towards its next snapshot.
pub fn many_short_terms(draw: &mut Draw) -> Schedule {
    // At one crash per 80 ms that gives over 80 terms, and a snapshot is due after 64 entries.
    const UNTIL_MS: u64 = 7_000;
    crashing_leaders(draw, UNTIL_MS)
}

/// After three writes, one leader after another crashes. Each new leader gets a read as soon as it leads.
fn crashing_leaders(draw: &mut Draw, until_ms: u64) -> Schedule {
    const CRASH_INTERVAL_MS: usize = 80;
    const READERS: u16 = 6;
    let replicas = replica_count(draw);
    let writes =
        Traffic { clients: 1, requests: 3, from_ms: LEADER_BY_MS, until_ms: 2 * LEADER_BY_MS, read_percent: 0 };
    let mut entries = writes.draw(replicas, &mut draw.random);
    for (number, at_ms) in (1..).zip((3 * LEADER_BY_MS..until_ms).step_by(CRASH_INTERVAL_MS)) {
        let client = writes.clients + 1 + number as u16 % READERS;
        let read = Request { id: RequestId { client, number }, operation: Operation::Get { key: KEYS[0].to_owned() } };
        let down_ms = draw.random.random_range(5..=25);
        entries.push(at(at_ms).crash_for(Who::Leader, down_ms));
        // A request for the leader waits while there is none, so this reaches the next one.
        entries.push(at(at_ms + 1).ask(Who::Leader, ClientAction::Ask(read)));
    }
    schedule(Log::Played, replicas, entries, until_ms)
}

/// The leader is lost repeatedly, while clients read and write. It looks for stale reads, and for requests that are never
/// answered because their proposal was lost.
pub fn lost_leaders(draw: &mut Draw, log: Log, read_percent: u32) -> Schedule {
    let replicas = replica_count(draw);
    let random = &mut draw.random;
    // With few clients, a lost proposal and the entry that replaces it often come from the same client.
    let clients = if random.random_bool(0.3) { 2 } else { LAST_CLIENT - 1 };
    let mut entries = Traffic { clients, requests: 60, read_percent, ..Traffic::LIGHT }.draw(replicas, random);
    // Some replicas learn everything late, even that they lead.
    let last_node = NodeId::new(log.nodes(replicas) - 1);
    for node in (0..replicas).map(NodeId::new) {
        let by_ms = random.random_range(100..=350);
        if random.random_bool(0.3) && node != last_node {
            entries.push(at(0).delay_link_for(last_node, node, by_ms, HEAL_MS));
        }
    }
    let mut now_ms = LEADER_BY_MS;
    while now_ms < HEAL_MS - MAX_LOSS_MS {
        now_ms += random.random_range(50..=200);
        now_ms = lose_the_leader(now_ms, &mut entries, random);
        if random.random_bool(0.2) {
            now_ms = isolate_and_set_clocks_back(now_ms + 200, replicas, &mut entries, random);
        }
    }
    schedule(log, replicas, entries, HEAL_MS)
}

/// The longest fault of [`lose_the_leader`].
const MAX_LOSS_MS: u64 = 400;

/// Adds a random fault of the leader, and returns when it ends.
fn lose_the_leader(at_ms: u64, entries: &mut Entries, random: &mut Random) -> u64 {
    const HEAD_START_MS: u64 = 50;
    // `CutOff(n)` partitions the leader and n other nodes from the rest, and `Mute` drops its outgoing messages.
    let loss = random.pick(&[Loss::CutOff(0), Loss::CutOff(1), Loss::Mute, Loss::Pause, Loss::Crash(Keep::Nothing)]);
    // Longer than a lease (150 ms), after which the simulated log replaces a silent leader.
    let for_ms = random.random_range(160..=MAX_LOSS_MS);
    if random.random_bool(0.5) {
        // The leader's incoming messages are long out of date when they arrive, including those that say that it leads.
        let delay_ms = random.random_range(200..=450);
        entries.push(at(at_ms - HEAD_START_MS).delay_incoming_for(Who::Leader, delay_ms, HEAD_START_MS + for_ms));
    }
    entries.push(Entry::Aimed(Aimed { at_ms, who: Who::Leader, act: Act::Lose { loss, for_ms } }));
    at_ms + for_ms
}

/// Isolates the leader, and sets all wall clocks back before its lease is over. Returns when the isolation ends.
fn isolate_and_set_clocks_back(at_ms: u64, replicas: usize, entries: &mut Entries, random: &mut Random) -> u64 {
    let for_ms = random.random_range(400..=700);
    let by_ms = -random.random_range(500..=2_000);
    entries.push(at(at_ms).isolate_for(Who::Leader, for_ms));
    entries.extend((0..replicas).map(|node| at(at_ms + 50).jump_clock(NodeId::new(node), by_ms)));
    at_ms + for_ms
}

/// Keeps these replicas away from the log at the start, so that the remaining one leads first.
pub(super) fn absent_from_first_election(replicas: &[NodeId]) -> Entry<ClientAction> {
    at(0).partition_for(replicas, LEADER_BY_MS)
}

/// A leader's messages stop getting through, and it may not know for a while that another replica leads. Writers keep
/// asking it first, and it answers them when the new leader has accepted their requests. The new leader is handed entries
/// late. It looks for a leader that serves a read before it has applied all committed entries.
pub fn unaware_leader(draw: &mut Draw) -> Schedule {
    const WRITERS: u16 = 3;
    const READERS: u16 = 2;
    const REQUESTS_PER_CLIENT: u64 = 40;
    let replicas = 3;
    let heal_ms = 1_200;
    let leader = NodeId::new(draw.random.random_range(0..replicas));
    let others: Vec<NodeId> = (0..replicas).map(NodeId::new).filter(|node| *node != leader).collect();
    let mute_at_ms = draw.random.random_range(300..=400);
    let mut entries =
        vec![absent_from_first_election(&others), at(mute_at_ms).block_outgoing_for(Who::Node(leader), MUTE_MS)];
    for &node in &others {
        let lag_ms = draw.random.random_range(60..=100);
        entries.push(at(0).ask(node, ClientAction::Lag(lag_ms)));
    }
    for client in 1..=WRITERS + READERS {
        let key = KEYS[0].to_owned();
        let is_writer = client <= WRITERS;
        let node = if is_writer { leader } else { others[usize::from(client) % others.len()] };
        let operation =
            if is_writer { Operation::Append { key, value: format!("{client}.") } } else { Operation::Get { key } };
        let request = Request { id: RequestId { client, number: 1 }, operation };
        entries.push(at(250).ask(node, ClientAction::Series(request, REQUESTS_PER_CLIENT)));
    }
    schedule(Log::Played, replicas, entries, heal_ms)
}

/// A leader is replaced, and is back in touch with the log before it knows that. The new leader has applied its no-op entry
/// when it commits two writes, which it is handed late. The old leader is handed them at once, and may acknowledge them:
/// one client has asked it before the commit, and the other retries there afterwards. Meanwhile the new leader gets reads.
///
/// It looks for a read that does not wait for `committed`, with or without a lease. [`unaware_leader`] misses that in a
/// store that keeps snapshots often, because there the old leader is handed only snapshots.
pub fn acknowledged_by_the_old_leader(_: &mut Draw) -> Schedule {
    // The old leader is last confirmed as of 302 ms and replaced at 454 ms. It may be unaware of that until 752 ms.
    const MUTE_AT_MS: u64 = 310;
    // Long enough for a retry, and then for a read that waits for the next confirmation.
    const LAG_MS: u64 = 160;
    // The new leader is handed its no-op entry at 617 ms.
    const COMMIT_MS: u64 = 630;
    let replicas = 3;
    let [old, new, follower] = [n(1), n(2), n(3)];
    let ask = |client, operation| ClientAction::Ask(Request { id: RequestId { client, number: 1 }, operation });
    let key = || KEYS[0].to_owned();
    let mut entries = vec![
        absent_from_first_election(&[new, follower]),
        at(0).ask(new, ClientAction::Lag(LAG_MS)),
        at(MUTE_AT_MS).block_outgoing_for(old, LEASE_MS + 10),
        // This client gets no reply, and retries at the new leader.
        at(COMMIT_MS - RETRY_MS).ask(old, only_write()),
        // This one is redirected to the new leader, gets no reply in time, and retries at the old one.
        at(COMMIT_MS).ask(follower, ask(2, Operation::Append { key: key(), value: "b ".to_owned() })),
    ];
    // Each read has a client of its own, so a read that is dropped or has to wait does not hold up the next.
    for (client, at_ms) in (3..LAST_CLIENT).zip((COMMIT_MS + 15..).step_by(20)) {
        entries.push(at(at_ms).ask(new, ask(client, Operation::Get { key: key() })));
    }
    let mut schedule = schedule(Log::Played, replicas, entries, COMMIT_MS + 2 * LAG_MS);
    schedule.setup.latency_us = (1_000, 1_000);
    schedule
}

/// All messages to a leader are delayed by several leases, and it is replaced meanwhile. Readers keep asking it first, and
/// copies of their requests reach it with about the same delay. It looks for a read that is answered because of a
/// confirmation from before the read.
pub fn delayed_leader(draw: &mut Draw) -> Schedule {
    const COPIES_PER_READ: usize = 2;
    let replicas = 3;
    let random = &mut draw.random;
    let delay_ms = random.random_range(2 * LEASE_MS..=5 * LEASE_MS);
    let leader = NodeId::new(random.random_range(0..replicas));
    let mute_at_ms = random.random_range(350..=450);
    let others: Vec<NodeId> = (0..replicas).map(NodeId::new).filter(|node| *node != leader).collect();
    let traffic =
        Traffic { from_ms: 2 * LEADER_BY_MS, until_ms: mute_at_ms + delay_ms, read_percent: 70, ..Traffic::MODERATE };
    let mut entries = traffic.draw(replicas, random);
    let mut copies = Entries::new();
    for entry in &mut entries {
        if let Entry::Ask { node, ask: ClientAction::Ask(request), at_ms } = entry
            && matches!(request.operation, Operation::Get { .. })
        {
            *node = leader;
            for _ in 0..COPIES_PER_READ {
                // Within 30 ms of the delay, so the copy arrives around a confirmation that is as old as the read.
                let at_ms = *at_ms + delay_ms - LEASE_MS / 5 + random.random_range(0..=2 * LEASE_MS / 5);
                copies.push(at(at_ms).ask(leader, ClientAction::Late(request.clone())));
            }
        }
    }
    entries.extend([
        absent_from_first_election(&others),
        at(traffic.from_ms).delay_incoming_for(Who::Node(leader), delay_ms, MUTE_MS),
        at(mute_at_ms).block_outgoing_for(Who::Node(leader), MUTE_MS),
    ]);
    schedule(Log::Played, replicas, [entries, copies].concat(), mute_at_ms + MUTE_MS + delay_ms)
}

/// [The leader is lost](lost_leaders) again and again, and in some runs replicas are handed entries late all the time.
///
/// It looks for reads that are served from a state that lacks committed entries.
pub fn late_entries(draw: &mut Draw) -> Schedule {
    let mut schedule = lost_leaders(draw, Log::Played, USUAL_READ_PERCENT);
    if draw.random.random_bool(0.4) {
        for node in (0..Log::Played.replicas(schedule.setup.nodes)).map(NodeId::new) {
            if draw.random.random_bool(0.5) {
                let ask = ClientAction::Lag(draw.random.random_range(20..=100));
                schedule.entries.push(at(0).ask(node, ask));
            }
        }
    }
    schedule
}

/// A leader acknowledges a write, and crashes before the others know that it is committed. The next leader gets a read,
/// and a real log confirms that leader just before it commits the leader's first entry.
///
/// It looks for a read that waits for a confirmation and for `committed`, but not for `since`. The simulated log can't
/// show that bug, because each of its confirmations also says that the whole log is committed.
pub fn unannounced_commit(_: &mut Draw) -> Schedule {
    const WRITE_AT_MS: u64 = 3 * LEADER_BY_MS;
    const CRASH_MS: u64 = WRITE_AT_MS + 220;
    let replicas = 3;
    let entries = vec![
        // The entry gets out even if the store holds it back for a while. It is committed when nothing gets out any more.
        at(WRITE_AT_MS).delay_incoming_for(Who::Leader, 100, 100),
        at(WRITE_AT_MS).ask(Who::Leader, only_write()),
        at(WRITE_AT_MS + 90).block_outgoing_for(Who::Leader, CRASH_MS - WRITE_AT_MS),
        at(CRASH_MS).crash_for(Who::Leader, HEAL_MS - CRASH_MS),
        // These wait for the next leader. Its first heartbeat gets no reply, so it is confirmed later than the read.
        at(CRASH_MS + 1).isolate_for(Who::Leader, 25),
        at(CRASH_MS + 1).ask(Who::Leader, only_read()),
    ];
    schedule(Log::Real, replicas, entries, HEAL_MS)
}

/// As in [`unannounced_commit`], but the next leader has just booted. A real log confirms it as of that boot as soon as
/// one follower replies, so it has a lease for a while before its first entry is committed.
///
/// It looks for the same bug in a store that checks its lease only when a read arrives.
pub fn lease_before_the_first_commit(_: &mut Draw) -> Schedule {
    const WRITE_AT_MS: u64 = 480;
    let replicas = 5;
    let [old, new] = [n(2), n(3)];
    let mut entries = vec![
        // The next leader enters its view alone. After its restart, its reply to the write makes the old one give up.
        at(100).isolate_for(new, 240),
        at(340).crash_for(new, WRITE_AT_MS - 341),
        at(WRITE_AT_MS).ask(old, only_write()),
        at(WRITE_AT_MS).delay_link_for(new, old, 4, 10),
        // The write is committed after 10 ms, and the old leader gives up after 14. Only the latter news gets out.
        at(WRITE_AT_MS + 8).block_outgoing_for(old, 4),
        at(WRITE_AT_MS + 12).block_for(&[old], &[new], 50),
        // The new leader is elected after 24 ms, and has the reply of n1 after 34.
        at(WRITE_AT_MS + 40).ask(new, only_read()),
    ];
    entries.extend([n(4), n(5)].map(|follower| at(WRITE_AT_MS + 25).delay_link_for(follower, new, 20, 10)));
    let mut schedule = schedule(Log::Real, replicas, entries, WRITE_AT_MS + 100);
    schedule.setup.latency_us = (5_000, 5_000);
    schedule
}
