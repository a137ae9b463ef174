//! Scenarios without faults. They test that answers come quickly and cost few messages, under any load.
//!
//! n1 is the server, and the other nodes are its clients. An answer is due within `PROMPT_MS` without faults, and
//! otherwise `PATIENCE_MS` after the last fault. `BUDGET_MS` is the length of the longest run.
//!
//! The term *window* is defined in `exactly_once/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::variety::any_network;
use harness::processes::{Act, Aimed, Entry, Who};
use harness::simulation::at;
use rand::RngExt;
use sim::Pick;

use super::super::contract::{ACCOUNTS, Account, BUDGET_MS, MAX_CLIENTS, PROMPT_MS};
use super::super::world::Deposits;
use super::parts::{MAX_WINDOW, Outline, Schedule, Series, deposit, deposits, first_client, series_ms, set_window};

/// Nothing fails. One client is asked for one deposit, or for several different ones in each account. Finds answers
/// that are missing or late, or that have the receipt of another request.
pub fn one_client(draw: &mut Draw) -> Schedule {
    let count = draw.case(&[1, 2, 3, 4, 5, 6]);
    let requests = &[deposits(100..100 + count).at_ms(10)];
    let mut schedule = Outline { clients: 1, faults_end_ms: 0, requests, faults: Vec::new() }.schedule(draw);
    if count > 1 {
        let ask = Deposits(Account(2), 1_000..1_000 + count);
        let at_ms = draw.random.pick(&[10, 400]);
        schedule.entries.push(at(at_ms).ask(first_client(), ask));
    }
    schedule
}

/// Nothing fails, and the most clients get all their requests at once. Finds group commits that are too small.
pub fn crowd(draw: &mut Draw) -> Schedule {
    let every_ms = 0;
    clients_in_turn(draw, every_ms)
}

/// The densest stream of requests that lasts as long as a request may wait, if each client sends its whole window.
/// Finds commit timers that start again with each command, and so never fire under load.
pub fn stream_of_windows(draw: &mut Draw) -> Schedule {
    // One full window of each client, evenly spread, then takes at least `PROMPT_MS`.
    let every_ms = PROMPT_MS.div_ceil(u64::from(MAX_WINDOW) * MAX_CLIENTS as u64);
    clients_in_turn(draw, every_ms)
}

/// Like [`stream_of_windows`], and slow enough to find the same mistake if each client sends one request at a time.
pub fn stream_of_requests(draw: &mut Draw) -> Schedule {
    let every_ms = PROMPT_MS.div_ceil(MAX_CLIENTS as u64);
    clients_in_turn(draw, every_ms)
}

/// Nothing fails, and the most clients are each asked for four deposits, in turn, one every `every_ms`.
fn clients_in_turn(draw: &mut Draw, every_ms: u64) -> Schedule {
    let mut schedule =
        Outline { clients: MAX_CLIENTS, faults_end_ms: 0, requests: &[], faults: Vec::new() }.schedule(draw);
    for client in 1..=MAX_CLIENTS {
        // Equal amounts keep it cheap to find out which of the many open deposits are in a balance.
        let ask = Deposits(Account::all()[client % ACCOUNTS], 1..2);
        let act = Act::Ask { ask, times: 4, every_ms: every_ms * MAX_CLIENTS as u64 };
        let at_ms = 10 + every_ms * (client as u64 - 1);
        schedule.entries.push(Entry::Aimed(Aimed { at_ms, who: Who::Node(NodeId::new(client)), act }));
    }
    let message_us = draw.random.pick(&[1_000, 10_000]);
    schedule.setup.latency_us = (message_us, message_us);
    set_window(&mut schedule, MAX_WINDOW);
    schedule
}

/// Nothing fails. One to three clients get all their requests at once. Finds retries that are sent before an answer can
/// have come.
pub fn bursts(draw: &mut Draw) -> Schedule {
    let clients = draw.random.random_range(1..=3);
    let count = draw.random.pick(&[1, 5, 15, 60]);
    let requests = &[deposits(100..100 + count).at_ms(1)];
    let Schedule { setup, entries } =
        Outline { clients, faults_end_ms: 0, requests, faults: Vec::new() }.schedule(draw);
    Schedule { setup: any_network(setup, &mut draw.random), entries }
}

/// Nothing fails, and one client gets a long series of requests. Finds too many messages for each request.
pub fn series(draw: &mut Draw) -> Schedule {
    let count = 300;
    let requests = &[deposits(100..100 + count).at_ms(1)];
    let mut schedule = Outline { clients: 1, faults_end_ms: 0, requests, faults: Vec::new() }.schedule(draw);
    schedule.setup.end_ms = series_ms(count);
    set_window(&mut schedule, MAX_WINDOW);
    schedule
}

/// Nothing fails. The gaps grow, so some requests come while a client collects a batch, and some just after it went
/// idle. Finds batching that is slow or wasteful at some rates of requests.
pub fn growing_gaps(draw: &mut Draw) -> Schedule {
    let gap_ms = draw.case(&[12, 21]);
    // Squares make the gaps grow evenly, from a few round trips to at most a second.
    let moments_ms: Vec<u64> = (1..=24).map(|nth| nth * nth * gap_ms).collect();
    let mut schedule = single_deposits(draw, Timing { clients: 1, moments_ms: &moments_ms, end_ms: 15_000 });
    set_window(&mut schedule, MAX_WINDOW);
    schedule
}

/// Nothing fails, and two clients are idle for a minute between their requests. Finds heartbeats, and sessions that
/// expire.
pub fn idle_minute(draw: &mut Draw) -> Schedule {
    single_deposits(draw, Timing { clients: 2, moments_ms: &[10, 10, 60_000], end_ms: 63_000 })
}

/// Nothing fails, and a request comes every 11 seconds. Finds sessions that are opened again for each request.
pub fn rare_requests(draw: &mut Draw) -> Schedule {
    // The gaps outlast an idle timeout of ten seconds.
    let moments_ms: Vec<u64> = (1..=12).map(|nth| nth * 11_000).collect();
    single_deposits(draw, Timing { clients: 1, moments_ms: &moments_ms, end_ms: 135_000 })
}

/// The longest run, without any request. Finds even rare heartbeats.
pub fn no_request(draw: &mut Draw) -> Schedule {
    longest_run(draw, &[])
}

/// The longest run, with one request at its start. Finds heartbeats that begin with the first request.
pub fn one_request(draw: &mut Draw) -> Schedule {
    let request_ms = 10;
    longest_run(draw, &[request_ms])
}

/// The longest run, with a request at each end. Finds sessions that cost too many messages to keep or to open again.
pub fn first_and_last_moment(draw: &mut Draw) -> Schedule {
    let moments_ms = [10, BUDGET_MS - 3_000];
    longest_run(draw, &moments_ms)
}

/// Nothing fails in the longest run, and one client is asked at these moments. The fewer requests it has, the less of
/// the budget is left for messages that depend on time.
fn longest_run(draw: &mut Draw, moments_ms: &[u64]) -> Schedule {
    single_deposits(draw, Timing { clients: 1, moments_ms, end_ms: BUDGET_MS })
}

struct Timing<'a> {
    clients: usize,
    moments_ms: &'a [u64],
    end_ms: u64,
}

/// A fault-free run that lasts until `end_ms`. Each client is asked for one deposit at each of these moments.
fn single_deposits(draw: &mut Draw, Timing { clients, moments_ms, end_ms }: Timing) -> Schedule {
    let requests: Vec<Series> = moments_ms.iter().map(|at_ms| deposit(100).at_ms(*at_ms)).collect();
    let mut schedule = Outline { clients, faults_end_ms: 0, requests: &requests, faults: Vec::new() }.schedule(draw);
    schedule.setup.end_ms = end_ms;
    schedule
}
