//! Scenarios with many requests and restarts. Each disk must stay small, without forgetting what is needed.
//!
//! n1 is the server, and the other nodes are its clients. An answer is due within `PROMPT_MS` without faults, and
//! otherwise `PATIENCE_MS` after the last fault. `LATEST_MS` is the longest delay of a message that the contract
//! allows.
//!
//! The term *window* is defined in `exactly_once/mod.rs`.

use harness::exercise::Draw;
use harness::processes::Entry;
use harness::simulation::{at, n};
use rand::RngExt;
use sim::swarm::Kind;
use sim::{Fault, Span, When};

use super::super::contract::{Account, LATEST_MS, MAX_REQUESTS, MAX_RESTARTS, PATIENCE_MS, PROMPT_MS};
use super::super::world::{Deposits, server};
use super::parts::{
    LARGE_AMOUNT, MAX_WINDOW, Outline, RESTART_MS, Schedule, deposit, deposits, duplicates, first_client,
    random_faults, series_ms, set_window,
};

/// Client and server restart more often than there may be bytes on a disk, and then there is a request. After three
/// quarters of the restarts there is a request too, followed by duplicates of the very first messages. Finds logs of
/// boots that only grow.
pub fn many_boots(draw: &mut Draw) -> Schedule {
    let first_crash_ms = 50;
    let pause_ms = 1_000;
    // Just longer than the 5 ms for which a crashed node is down.
    let every_ms = draw.random.random_range(6..=8);
    let pause_from_ms = first_crash_ms + MAX_RESTARTS * 3 / 4 * every_ms;
    let faults_end_ms = first_crash_ms + pause_ms + MAX_RESTARTS * every_ms;
    let mut faults: Vec<Fault> = duplicates(1..=2, pause_from_ms + pause_ms / 2).collect();
    for span in [Span::new(first_crash_ms, pause_from_ms), Span::new(pause_from_ms + pause_ms, faults_end_ms)] {
        faults.extend(
            [first_client(), server()]
                .map(|node| at(0).crash_when(node, When::Every(every_ms, span), Some(RESTART_MS))),
        );
    }
    let requests = &[deposit(1).at_ms(10), deposit(10).at_ms(pause_from_ms + 10), deposit(1).at_ms(faults_end_ms)];
    Outline { clients: 1, faults_end_ms, requests, faults }.schedule(draw)
}

/// The server crashes after every few deposits. Finds servers that count only the log records since their boot, and so
/// never compact the log.
pub fn frequent_server_crashes(draw: &mut Draw) -> Schedule {
    let crashes = at(0).crash_when(
        server(),
        When::Every(draw.random.random_range(60..=90), Span::new(50, 15_000)),
        Some(RESTART_MS),
    );
    let requests = &[deposits(LARGE_AMOUNT..LARGE_AMOUNT + 200).at_ms(10)];
    let mut schedule = Outline { clients: 1, faults_end_ms: 15_000, requests, faults: vec![crashes] }.schedule(draw);
    set_window(&mut schedule, 1);
    schedule
}

/// Every number takes as many bytes as it can, all at once. Four clients use their whole windows on a huge balance. One
/// of them restarts and uses each tag more often than seven bits can count, and then deposits huge amounts. Finds disks
/// that stay within the limit only while the numbers are small.
pub fn largest_numbers(draw: &mut Draw) -> Schedule {
    let node = first_client();
    let faults_end_ms = 1_500;
    let huge = 1 << 56;
    // About 140 restarts, so that the boot number needs more than seven bits too.
    let restarts = at(0).crash_when(node, When::Every(8, Span::new(PROMPT_MS + 50, faults_end_ms)), Some(RESTART_MS));
    let mut schedule = Outline { clients: 4, faults_end_ms, requests: &[], faults: vec![restarts] }.schedule(draw);
    // 135 for each of the four tags. A variable-length integer needs a second byte from 128 on.
    let small_deposits = 540;
    // The balance starts at 2^63, so it has room for fewer than 128 deposits of 2^56.
    let huge_deposits = 120;
    let huge_ms = faults_end_ms + series_ms(small_deposits);
    schedule.entries.push(at(10).ask(n(3), Deposits(Account(1), 1 << 63..(1 << 63) + 1)));
    schedule.entries.push(at(10).ask(n(4), Deposits(Account(2), huge..huge + 1)));
    let request = |node, at_ms, amounts| at(at_ms).ask(node, Deposits(Account(1), amounts));
    schedule.entries.extend([n(3), n(4), n(5)].map(|client| request(client, faults_end_ms, 1..9)));
    schedule.entries.push(request(node, faults_end_ms + 10, 1_000..1_000 + small_deposits));
    schedule.entries.push(request(node, huge_ms, huge..huge + huge_deposits));
    schedule.setup.end_ms += huge_ms + series_ms(huge_deposits);
    set_window(&mut schedule, MAX_WINDOW);
    schedule
}

/// One client gets almost all requests that a run may have. When half of its open requests are answered, the other half
/// is in flight, so some request is always open. Duplicates arrive from a few to thousands of deposits late. The last
/// request is slow: it is retried, and duplicates of the very first answers arrive while it is open. Then the client
/// restarts, and so does the server. Both must go on from the largest numbers that they can reach. Finds request
/// numbers that wrap around, and receipts that are dropped only when no request is open.
pub fn max_requests(draw: &mut Draw) -> Schedule {
    let message_ms = draw.random.random_range(6..=10);
    // Two requests come before the long series, and three after it.
    let count = MAX_REQUESTS - 5;
    let requests = &[deposits(1..3).at_ms(10), deposits(1_000..1_000 + count).at_ms(10 + message_ms)];
    let mut schedule = Outline { clients: 1, faults_end_ms: 0, requests, faults: Vec::new() }.schedule(draw);
    schedule.setup.end_ms += series_ms(count);
    schedule.setup.latency_us = (1_000 * message_ms, 1_000 * message_ms);
    set_window(&mut schedule, MAX_WINDOW);

    let node = first_client();
    let at_ms = schedule.setup.end_ms;
    // These messages come about 3, 6, 12, …, 3,072 requests before the end of the series. A number that wraps around
    // looks newer if it is between a half and a whole cycle old. One of these is, for any width from 2 to 12 bits.
    let message_numbers = (0..=10).map(|power| MAX_REQUESTS as u32 - 3 - (3 << power));
    let late_ms = LATEST_MS - 1_000;
    schedule.entries.extend(duplicates(message_numbers.chain(1..=3), late_ms).map(Entry::Fault));

    let span = Span::new(late_ms, late_ms + PROMPT_MS);
    schedule.entries.push(Entry::Fault(Fault::SlowLink { from: node, to: server(), by_ms: PROMPT_MS, span }));
    schedule.entries.push(at(late_ms).ask(node, Deposits(Account(1), 20..21)));

    schedule.entries.extend([node, server()].map(|node| at(at_ms).crash_for(node, RESTART_MS)));
    schedule.entries.push(at(at_ms + 10).ask(node, Deposits(Account(1), 10..12)));
    schedule.setup.heal_ms = at_ms + 10;
    schedule.setup.end_ms += PATIENCE_MS + 1_000;
    schedule
}

/// Four clients make many large deposits over a bad network, and one of them restarts many times. Finds receipts that
/// are never dropped.
pub fn busy_clients(draw: &mut Draw) -> Schedule {
    let clients = 4;
    let mut faults = random_faults(draw, clients, &[Kind::Loss, Kind::Delay, Kind::Duplication]);
    faults.push(at(0).crash_when(
        first_client(),
        When::Every(draw.random.random_range(30..=40), Span::new(50, 5_000)),
        Some(RESTART_MS),
    ));
    let requests = &[deposits(LARGE_AMOUNT..LARGE_AMOUNT + 100).at_ms(10)];
    let mut schedule = Outline { clients, faults_end_ms: 5_000, requests, faults }.schedule(draw);
    set_window(&mut schedule, MAX_WINDOW);
    schedule
}
