//! Scenarios in which messages are lost, duplicated or late, and no node crashes.
//!
//! n1 is the server, and the other nodes are its clients. An answer is due within `PROMPT_MS` without faults, and
//! otherwise `PATIENCE_MS` after the last fault. `LATEST_MS` is the longest delay of a message that the contract
//! allows.
//!
//! The term *window* is defined in `exactly_once/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::simulation::{at, message};
use rand::RngExt;
use sim::swarm::Kind;
use sim::{Fault, Span};

use super::super::contract::{ALL_OUTAGES_MS, Account, LATEST_MS, OUTAGE_MS, PATIENCE_MS, PROMPT_MS};
use super::super::world::{Deposits, server};
use super::parts::{
    FAULTS_MS, MAX_WINDOW, Outline, Schedule, deposit, deposits, deposits_under_faults, duplicates, first_client,
    random_faults, set_window,
};

/// The network fails in any way, and nobody crashes. Finds clients that do not retry.
pub fn bad_network(draw: &mut Draw) -> Schedule {
    deposits_under_faults(draw, &Kind::NETWORK, Vec::new())
}

/// Two to four clients are asked for the same deposits at the same moments, and the network fails in any way. Finds
/// servers that look up a request's number without its client.
pub fn few_clients(draw: &mut Draw) -> Schedule {
    let clients = draw.case(&[2, 3, 4]);
    let faults = random_faults(draw, clients, &Kind::NETWORK);
    let requests = &[deposit(1).at_ms(10), deposit(10).at_ms(10), deposit(100).at_ms(400), deposit(1_000).at_ms(400)];
    Outline { clients, faults_end_ms: FAULTS_MS, requests, faults }.schedule(draw)
}

/// Only the first messages in one direction are lost. A sender that has just lost a message has the longest wait until
/// its next retry. Finds backoffs that grow beyond the deadline.
pub fn losses(draw: &mut Draw) -> Schedule {
    let client = first_client();
    let count = draw.random.random_range(6..=16);
    let (from, to) = draw.case(&[(server(), client), (client, server())]);
    let losses = (1..=count).map(|nth| at(0).lose(message(from, to, nth))).collect();
    let requests = &[deposit(100).at_ms(10)];
    Outline { clients: 1, faults_end_ms: OUTAGE_MS, requests, faults: losses }.schedule(draw)
}

/// The server is unreachable for almost the longest allowed outage, except for a few milliseconds in between. Finds
/// clients that give up too early.
pub fn outage(draw: &mut Draw) -> Schedule {
    // The outage begins at 5 ms, before the request.
    let until_ms = 5 + OUTAGE_MS - draw.random.random_range(0..=20);
    let gap_from_ms = draw.random.random_range(100..until_ms - 100);
    let gap_ms = draw.random.random_range(1..=20);
    let spans = [Span::new(5, gap_from_ms), Span::new(gap_from_ms + gap_ms, until_ms)];
    let outage = spans.map(|span| Fault::Partition { side: vec![server()], span });
    let requests = &[deposit(100).at_ms(10)];
    Outline { clients: 1, faults_end_ms: until_ms, requests, faults: outage.into() }.schedule(draw)
}

/// No answers arrive during a few long outages or many short ones, each with a full window of requests. Nobody
/// restarts, so whatever a node counts or uses up in an outage adds up. Finds retry budgets that are never refilled.
pub fn many_outages(draw: &mut Draw) -> Schedule {
    let are_long = draw.case(&[true, false]);
    let for_ms = if are_long { OUTAGE_MS } else { draw.random.random_range(1_000..=2_000) };
    let mut requests = Vec::new();
    let mut faults = Vec::new();
    let mut faults_end_ms = 0;
    for nth in 1..=ALL_OUTAGES_MS / for_ms {
        // By the contract, a fault within `PATIENCE_MS` would belong to the previous outage, and make that too long.
        let at_ms = faults_end_ms + PATIENCE_MS + draw.random.random_range(100..=500);
        faults_end_ms = at_ms + for_ms;
        requests.push(deposits(100 * nth..100 * nth + u64::from(MAX_WINDOW)).at_ms(at_ms));
        faults.push(Fault::OneWay {
            from: vec![server()],
            to: vec![first_client()],
            span: Span::new(at_ms, faults_end_ms),
        });
    }
    let mut schedule = Outline { clients: 1, faults_end_ms, requests: &requests, faults }.schedule(draw);
    set_window(&mut schedule, MAX_WINDOW);
    schedule
}

/// Messages are reordered, duplicated, delayed and lost. In every other run no answer arrives for a while, so the
/// client retries. A duplicate of the very first message arrives at about that time. Finds deposits and answers that
/// are repeated along with their messages.
pub fn repeats(draw: &mut Draw) -> Schedule {
    let loses_answers = draw.case(&[false, true]);
    let client = first_client();
    let after_ms = draw.random.random_range(0..300);
    let mut faults = vec![at(0).duplicate(message(client, server(), 1), after_ms)];
    let from_ms = if loses_answers { draw.random.random_range(25..=50) } else { 0 };
    if loses_answers {
        let span = Span::new(from_ms, from_ms + draw.random.random_range(100..=300));
        faults.push(Fault::OneWay { from: vec![server()], to: vec![client], span });
    }
    faults.push(Fault::Jittery { up_to_ms: draw.random.random_range(20..200), span: Span::new(from_ms, FAULTS_MS) });
    deposits_under_faults(draw, &[Kind::Duplication, Kind::Loss, Kind::Delay], faults)
}

/// Requests of one client that look the same, at once and one after another. Finds servers that recognise a retry by
/// its content.
pub fn equals(draw: &mut Draw) -> Schedule {
    let clients = 1;
    let faults = random_faults(draw, clients, &[Kind::Duplication, Kind::Delay]);
    let requests = &[10, 10, 10, 300, 300].map(|at_ms| deposit(100).at_ms(at_ms));
    Outline { clients, faults_end_ms: FAULTS_MS, requests, faults }.schedule(draw)
}

/// An answer is delayed for most of an outage. The client's retries are lost, but the last ones are delayed as long as
/// possible. So the server hears nothing from the client for much longer than one message can take. Finds servers that
/// forget a silent client too early.
pub fn late_retries(draw: &mut Draw) -> Schedule {
    let client = first_client();
    let request_ms = 1_000;
    let by_ms = OUTAGE_MS - draw.random.random_range(500..=1_000);
    // A correct client retries at least once in `PATIENCE_MS`, so some retry is among the delayed messages.
    let last_ms = request_ms + by_ms - PATIENCE_MS;
    let until_ms = request_ms + by_ms + PROMPT_MS;
    let faults = vec![
        Fault::SlowLink { from: server(), to: client, by_ms, span: Span::new(request_ms, until_ms) },
        // The loss begins a little after the request, so that the first attempt gets through.
        Fault::OneWay { from: vec![client], to: vec![server()], span: Span::new(request_ms + 15, last_ms) },
        // The usual latency adds up to 10 ms.
        Fault::SlowLink { from: client, to: server(), by_ms: LATEST_MS - 10, span: Span::new(last_ms, until_ms) },
    ];
    let requests = &[deposit(1).at_ms(10), deposit(10).at_ms(request_ms)];
    Outline { clients: 1, faults_end_ms: until_ms + LATEST_MS, requests, faults }.schedule(draw)
}

/// A client has a full window of requests, and the server is unreachable for a long time. Finds clients that keep
/// retrying only some of their requests.
pub fn outage_with_a_full_window(draw: &mut Draw) -> Schedule {
    let span = Span::new(5, draw.random.random_range(OUTAGE_MS * 3 / 4..OUTAGE_MS));
    let faults = vec![Fault::Partition { side: vec![server()], span }];
    let requests = &[1, 10, 100, 1_000].map(|amount| deposit(amount).at_ms(10));
    let mut schedule = Outline { clients: 1, faults_end_ms: span.until_ms, requests, faults }.schedule(draw);
    set_window(&mut schedule, MAX_WINDOW);
    schedule
}

/// When copies of old messages arrive in [`retries_of_several_clients`].
pub const COPIES_MS: u64 = 600;

/// The requests or the answers of several clients are lost for a while, so all of them retry. The first client uses
/// both accounts, and its earliest messages arrive again. Finds nodes that mix up clients or open requests.
pub fn retries_of_several_clients(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    let clients = cases.next(&[2, 6]);
    let loses_answers = cases.next(&[true, false]);
    let span = Span::new(400, 1_000);
    let all = (1..=clients).map(NodeId::new).collect();
    let (from, to) = if loses_answers { (vec![server()], all) } else { (all, vec![server()]) };
    let faults = duplicates(1..=2, COPIES_MS).chain([Fault::OneWay { from, to, span }]).collect();
    let requests = &[deposit(1).at_ms(10), deposit(10).at_ms(span.from_ms), deposit(100).at_ms(COPIES_MS + 100)];
    let mut schedule = Outline { clients, faults_end_ms: span.until_ms, requests, faults }.schedule(draw);
    let ask = Deposits(Account::all()[1], 1_000..1_001);
    schedule.entries.push(at(COPIES_MS + 110).ask(first_client(), ask));
    set_window(&mut schedule, MAX_WINDOW);
    schedule
}
