//! Scenarios in which a client restarts. Its new requests must not be taken for retries of the old ones.
//!
//! n1 is the server, and the other nodes are its clients. An answer is due within `PROMPT_MS` without faults, and
//! otherwise `PATIENCE_MS` after the last fault. `When::Halfway` crashes a node between the writes of one step, and
//! `Keep` says which unsynced writes survive. `LATEST_MS` is the longest delay of a message that the contract allows.
//!
//! The term *window* is defined in `exactly_once/mod.rs`.

use harness::exercise::Draw;
use harness::processes::{Act, Aimed, Entry, Who};
use harness::simulation::{at, message};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Pick, Span, When};

use super::super::contract::{Account, LATEST_MS, MAX_RESTARTS, OUTAGE_MS, PROMPT_MS};
use super::super::world::{Deposits, server};
use super::parts::{FAULTS_MS, Outline, RESTART_MS, Schedule, deposit, deposits, duplicates, first_client, set_window};

/// A client is asked for a deposit, restarts when it has the answer, and is asked for another. Finds clients that use
/// the same request numbers after each boot.
pub fn one_restart(draw: &mut Draw) -> Schedule {
    let requests = &[deposit(1).at_ms(10), deposit(10).at_ms(FAULTS_MS)];
    Outline {
        clients: 1,
        faults_end_ms: FAULTS_MS,
        requests,
        faults: vec![at(400).crash_for(first_client(), RESTART_MS)],
    }
    .schedule(draw)
}

/// A client crashes once or several times, and is asked for a deposit after each boot, often for the same amount.
/// Meanwhile all clocks stand still or are set back. Duplicates of the first messages in both directions arrive around
/// its restart, or the server crashes before anything is on its disk, or both. The client may also crash while it
/// records its restart, and leave a torn record. Finds nodes that confuse two incarnations of a client.
pub fn few_incarnations(draw: &mut Draw) -> Schedule {
    #[derive(Clone, Copy, PartialEq)]
    enum Extra {
        Duplicates,
        ServerCrash,
        Both,
    }
    let freezes_clocks = draw.case(&[true, false]);
    let tears_a_record = draw.index % 3 == 2;

    let node = first_client();
    let mut boot_ms = 0;
    let mut requests = vec![deposits(100..102).at_ms(10)];
    let mut faults = Vec::new();
    let extra = draw.random.pick(&[Extra::Duplicates, Extra::ServerCrash, Extra::Both]);
    // The duplicate of the very first message comes last, so that no further crash can hide the mistake that it causes.
    for nth in (1..=draw.random.random_range(1..=5)).rev() {
        let at_ms = boot_ms + draw.random.random_range(15..=600);
        boot_ms = at_ms + RESTART_MS;
        faults.push(at(at_ms).crash_for(node, RESTART_MS));
        let amount = if draw.random.random_bool(0.5) { 100 } else { 250 };
        requests.push(deposit(amount).at_ms(boot_ms + draw.random.random_range(1..=30)));
        if extra != Extra::ServerCrash {
            // The first message is sent after about 10 ms, and it takes about as long again after a restart.
            let after_ms = boot_ms - 10 + draw.random.random_range(0..=12);
            faults.push(at(0).duplicate(message(node, server(), nth), after_ms));
            faults.push(at(0).duplicate(message(server(), node, nth), after_ms));
        }
    }
    if extra != Extra::Duplicates {
        faults.push(at(0).crash_when(server(), When::BeforeSync(1), Some(RESTART_MS)));
    }
    if tears_a_record {
        let when = When::BeforeSync(draw.random.random_range(2..=3));
        faults.push(at(0).keeping(Keep::FirstThenTorn(0)).crash_when(node, when, Some(1)));
    }
    let faults_end_ms = boot_ms + 100;
    faults.extend([node, server()].map(|node| match freezes_clocks {
        true => at(0).freeze_clock_for(node, faults_end_ms),
        false => at(8).jump_clock(node, -10_000),
    }));
    Outline { clients: 1, faults_end_ms, requests: &requests, faults }.schedule(draw)
}

/// A client restarts as often as it may, and is asked for the same deposit after each boot. The network is so fast that
/// there is time for a handshake and the deposit. Two crashes tear a record, and one comes between two writes.
/// Duplicates of early messages arrive a power of two of restarts later, while a new request is open. Finds incarnation
/// numbers that wrap around, or are lost in a crash.
pub fn many_incarnations(draw: &mut Draw) -> Schedule {
    let node = first_client();
    let every_ms = OUTAGE_MS / MAX_RESTARTS;
    let first_crash_ms = 50;
    // The two torn records and the crash between writes, below, also count towards `MAX_RESTARTS`.
    let crashes_at_writes = 3;
    let restarts = MAX_RESTARTS - crashes_at_writes;
    let faults_end_ms = first_crash_ms + restarts * every_ms;
    let mut faults =
        vec![at(0).crash_when(node, When::Every(every_ms, Span::new(first_crash_ms, faults_end_ms)), Some(RESTART_MS))];
    let syncs = [2..30, 30..60].map(|range| When::BeforeSync(draw.random.random_range(range)));
    faults.extend(syncs.map(|when| at(0).keeping(Keep::FirstThenTorn(0)).crash_when(node, when, Some(RESTART_MS))));
    faults.push(at(0).keeping(Keep::First(1)).crash_when(node, When::Halfway(60 * every_ms), Some(RESTART_MS)));
    // The delays are 16 to 1,024 restarts, for incarnation numbers of 4 to 10 bits. Each hits a different message.
    faults.extend((4..=10).flat_map(|power| duplicates(power..=power, (every_ms << power) - 1)));
    let requests = &[deposit(1).at_ms(faults_end_ms)];
    let mut schedule = Outline { clients: 1, faults_end_ms, requests, faults }.schedule(draw);
    let ask = Deposits(Account(1), 1..2);
    let act = Act::Ask { ask, times: restarts, every_ms };
    schedule.entries.push(Entry::Aimed(Aimed { at_ms: first_crash_ms + RESTART_MS + 1, who: Who::Node(node), act }));
    schedule.setup.latency_us = (1_000, 1_000);
    schedule
}

/// A client that crashes after one deposit more than a round number. A client that writes to its disk for several
/// deposits at once is likely to use such a batch size. Finds request numbers that are used before they are reserved.
pub fn after_round_counts(draw: &mut Draw) -> Schedule {
    let node = first_client();
    // A little more than the longest round trip, so that a deposit is usually answered before the next one.
    let every_ms = 25;
    let mut at_ms = 10;
    let mut entries = Vec::new();
    let mut counts = [4, 8, 10, 16, 20, 32];
    counts.shuffle(&mut draw.random);
    for count in counts {
        let act = Act::Ask { ask: Deposits(Account(1), 1..2), times: count + 1, every_ms };
        entries.push(Entry::Aimed(Aimed { at_ms, who: Who::Node(node), act }));
        at_ms += every_ms * (count + 1);
        entries.push(at(at_ms).crash_for(node, RESTART_MS));
        at_ms += 10;
    }
    let requests = &[deposit(1).at_ms(at_ms)];
    let mut schedule = Outline { clients: 1, faults_end_ms: at_ms, requests, faults: Vec::new() }.schedule(draw);
    schedule.entries.extend(entries);
    schedule
}

/// A client makes as many deposits as ten bits can count. While the next one is open, duplicates of the first messages
/// arrive: their numbers have the same low bits. Then the client crashes. Finds nodes that compare only the low bits of
/// a number, and clients that reserve numbers only at boot.
pub fn after_many_deposits(draw: &mut Draw) -> Schedule {
    let client = first_client();
    let count = 1_024;
    // Nearly the longest delay, which leaves the series as much time as possible to finish first.
    let again_ms = LATEST_MS - 2_000;
    let crash_ms = LATEST_MS + OUTAGE_MS;
    let span = Span::new(again_ms, again_ms + PROMPT_MS);
    let mut faults: Vec<Fault> = duplicates(1..=3, again_ms).collect();
    // This keeps the next request open until the duplicates have arrived.
    faults.push(Fault::SlowLink { from: client, to: server(), by_ms: PROMPT_MS, span });
    faults.push(at(crash_ms).crash_for(client, RESTART_MS));
    let requests =
        [deposits(100..100 + count).at_ms(10), deposit(10).at_ms(again_ms), deposits(1..4).at_ms(crash_ms + 10)];
    let mut schedule = Outline { clients: 1, faults_end_ms: crash_ms + 10, requests: &requests, faults }.schedule(draw);
    // With one tag, it makes no difference whether a client counts all its requests or those of each tag.
    set_window(&mut schedule, 1);
    schedule
}
