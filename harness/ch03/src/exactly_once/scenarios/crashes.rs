//! Scenarios in which the server crashes, or sometimes a client. No deposit may be lost or made twice.
//!
//! n1 is the server, and the other nodes are its clients. An answer is due within `PROMPT_MS` without faults, and
//! otherwise `PATIENCE_MS` after the last fault. `When::Halfway` crashes a node between the writes of one step, and
//! `Keep` says which unsynced writes survive. `LATEST_MS` is the longest delay of a message that the contract allows.
//! `BUDGET_MS` is the length of the longest run.
//!
//! The term *window* is defined in `exactly_once/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::simulation::{at, message};
use rand::RngExt;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Span, When};

use super::super::contract::{BUDGET_MS, LATEST_MS, MAX_CLIENTS, OUTAGE_MS, PATIENCE_MS, PROMPT_MS};
use super::super::world::server;
use super::network::{COPIES_MS, retries_of_several_clients};
use super::parts::{
    FAULTS_MS, LARGE_AMOUNT, MAX_WINDOW, Outline, RESTART_MS, Schedule, Series, deposit, deposits,
    deposits_under_faults, first_client, set_window,
};
use super::rounds::MayCrash;

/// The network fails in any way, nodes are paused or slow, and the server crashes. Finds requests that stay unanswered
/// after such faults.
pub fn any_faults(draw: &mut Draw) -> Schedule {
    deposits_under_faults(draw, &[&Kind::NETWORK[..], &[Kind::Crash, Kind::Pause, Kind::SlowNode]].concat(), Vec::new())
}

/// The server crashes. At least one crash comes before further requests; otherwise nobody would notice that it lost its
/// state. Finds state that is not synced before the answer.
pub fn server_crashes(draw: &mut Draw) -> Schedule {
    // `deposits_under_faults` makes its later requests at 400 ms, just after this restart.
    deposits_under_faults(draw, &[Kind::Crash, Kind::Pause, Kind::Loss], vec![at(390).crash_for(server(), RESTART_MS)])
}

/// The answers are lost, the server crashes, and then it is cut off for a long time. So every correct client has to
/// retry by itself, also if its server announces a restart. Finds servers that no longer recognise a retry after a
/// restart.
pub fn crash_in_an_outage(draw: &mut Draw) -> Schedule {
    // The first request is over by then, so a client that needs a session has one.
    let request_ms = 1_000;
    let crash_ms = request_ms + PROMPT_MS;
    let faults_end_ms = request_ms + OUTAGE_MS - 1_000;
    let faults = crash_while_unanswered(server(), request_ms, crash_ms, faults_end_ms);
    let requests = &[deposit(1).at_ms(10), deposits(10..12).at_ms(request_ms)];
    Outline { clients: 1, faults_end_ms, requests, faults }.schedule(draw)
}

/// The server's answers are lost until a node crashes. From then on, the server is cut off.
fn crash_while_unanswered(node: NodeId, from_ms: u64, crash_ms: u64, until_ms: u64) -> Vec<Fault> {
    vec![
        Fault::OneWay { from: vec![server()], to: vec![first_client()], span: Span::new(from_ms, crash_ms) },
        at(crash_ms).crash_for(node, RESTART_MS),
        Fault::Partition { side: vec![server()], span: Span::new(crash_ms, until_ms) },
    ]
}

/// Most of the longest run is idle. Then there are requests, and a node crashes, so its monotonic clock starts again
/// far behind. The last answers are lost. Retries arrive after a long outage, and duplicates arrive later still. Finds
/// entries that expire by a time from an earlier boot.
pub fn after_long_uptime(draw: &mut Draw, node: NodeId) -> Schedule {
    let client = first_client();
    // `Outline::schedule` adds these two times again, so the run lasts exactly `BUDGET_MS`.
    let faults_end_ms = BUDGET_MS - PATIENCE_MS - 1_000;
    let request_ms = faults_end_ms - LATEST_MS;
    let crash_ms = request_ms + PROMPT_MS;
    let until_ms = request_ms + OUTAGE_MS - 1_000;
    let mut faults = crash_while_unanswered(node, request_ms, crash_ms, until_ms);
    // A client may begin with a handshake, so any of its first few messages may carry a deposit.
    faults.extend((1..=5).map(|nth| at(0).duplicate(message(client, server(), nth), LATEST_MS - 1_000)));
    let requests = &[deposit(1).at_ms(10), deposits(10..12).at_ms(request_ms), deposit(100).at_ms(faults_end_ms)];
    Outline { clients: 1, faults_end_ms, requests, faults }.schedule(draw)
}

/// The server crashes when it syncs several writes, and the first one, two or three survive. There are so many large
/// deposits that a server with a log must compact it. Finds compactions that lose or repeat deposits when they are
/// interrupted.
pub fn crashes_halfway(draw: &mut Draw) -> Schedule {
    let keep = Keep::First(draw.case(&[1, 2, 3]));
    let halfway = |at_ms| at(0).keeping(keep).crash_when(server(), When::Halfway(at_ms), Some(RESTART_MS));
    let crashes = (0..4).map(|nth| halfway(nth * draw.random.random_range(300..=500))).collect();
    // With eight bytes for each amount and at least one more in its record, a log would exceed the 1,024 bytes allowed.
    let requests = &[deposits(LARGE_AMOUNT..LARGE_AMOUNT + 120).at_ms(10)];
    let mut schedule = Outline { clients: 1, faults_end_ms: 15_000, requests, faults: crashes }.schedule(draw);
    set_window(&mut schedule, 1);
    schedule
}

/// The server crashes at a random half of its first 100 syncs, and some of the writes before the sync survive. A server
/// that compacts its disk does so occasionally, in several writes, and a crash may come between any two. Finds deposits
/// that are lost or repeated when only some of these writes survive.
pub fn crashes_at_syncs(draw: &mut Draw) -> Schedule {
    let mut crashes = Vec::new();
    for nth in (1..=100).filter(|_| draw.random.random_bool(0.5)).collect::<Vec<_>>() {
        let intact_writes = draw.random.random_range(0..=2);
        let keep =
            if draw.random.random_bool(0.5) { Keep::First(intact_writes) } else { Keep::FirstThenTorn(intact_writes) };
        crashes.push(at(0).keeping(keep).crash_when(server(), When::BeforeSync(nth), Some(RESTART_MS)));
    }
    let requests = &[deposits(100..160).at_ms(10)];
    let mut schedule = Outline { clients: 1, faults_end_ms: 15_000, requests, faults: crashes }.schedule(draw);
    // With one request at a time, there are few writes per sync.
    set_window(&mut schedule, 1);
    schedule
}

/// The most clients use their whole windows, and the answers are lost for a while. Later they use their windows again,
/// and duplicates of their first messages arrive. If the server may crash, it does so while the answers are lost, and
/// again between two writes. If the clients may, all restart at once before their last requests. Finds tables of
/// receipts that have no room for all clients.
pub fn many_clients(draw: &mut Draw, may_crash: MayCrash) -> Schedule {
    let clients: Vec<NodeId> = (1..=MAX_CLIENTS).map(NodeId::new).collect();
    // The first request is over by then, so a client that needs a session has one.
    let lost = Span::new(PROMPT_MS + 50, PROMPT_MS + FAULTS_MS);
    // The requests of the outage have had time to be answered by then, so the windows are free again.
    let again_ms = lost.until_ms + PATIENCE_MS + 100;
    let mut faults = vec![Fault::OneWay { from: vec![server()], to: clients.clone(), span: lost }];
    if may_crash != MayCrash::Nobody {
        faults.push(at(lost.from_ms + PROMPT_MS).crash_for(server(), RESTART_MS));
        faults.push(at(0).keeping(Keep::First(1)).crash_when(server(), When::Halfway(lost.from_ms), Some(RESTART_MS)));
    }
    for from in clients {
        faults.extend((may_crash == MayCrash::Both).then(|| at(again_ms - 10).crash_for(from, RESTART_MS)));
        let after_ms = again_ms + draw.random.pick(&[0, PROMPT_MS]);
        faults.extend((1..=5).map(|nth| at(0).duplicate(message(from, server(), nth), after_ms)));
    }
    let moments_ms = [&[10][..], &[lost.from_ms; 4], &[again_ms; 4]].concat();
    let requests: Vec<Series> = moments_ms.into_iter().map(|at_ms| deposit(1).at_ms(at_ms)).collect();
    let mut schedule =
        Outline { clients: MAX_CLIENTS, faults_end_ms: again_ms + lost.until_ms, requests: &requests, faults }
            .schedule(draw);
    set_window(&mut schedule, MAX_WINDOW);
    schedule
}

/// This node restarts during the [`retries_of_several_clients`], just before the copies arrive. Finds a restart after
/// which the server no longer recognises an old request, or the request of another client.
pub fn restart_among_retries(draw: &mut Draw, node: NodeId) -> Schedule {
    let mut schedule = retries_of_several_clients(draw);
    schedule.entries.push(at(COPIES_MS).crash_for(node, RESTART_MS));
    schedule
}
