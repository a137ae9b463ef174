//! The small clusters whose runs a search explores exhaustively, as a model checker does: a server with one or two
//! clients. A run has a few disruptions, which include duplicated messages.

use harness::Either;
use search::{About, At, Bounds, Recovery, SmallCluster};

use super::super::contract::{Account, Deposit, LATEST_MS, OUTAGE_MS, PATIENCE_MS, Request};
use super::super::rules::books::WINDOW;
use super::super::world::{Bank, configs};

/// The most states to explore. Correct code needs a third of them.
const MAX_STATES: usize = 30_000;

const MAX_DISRUPTIONS: u8 = 3;

/// How many of the disruptions may be something other than a timer.
const MAX_FAULTS: u8 = 2;

// Sets of nodes, with a bit for each.
const NOBODY: u8 = 0;
const SERVER: u8 = 0b01;
const CLIENT: u8 = 0b10;

struct Search {
    clients: usize,
    requests: usize,
    /// The kind of fault.
    about: About,
    may_crash: u8,
}

/// A small cluster. Each deposit is ten times the one before, so the digits of a balance show how often each took
/// effect.
fn small(Search { clients, requests, about, may_crash }: Search) -> SmallCluster<Bank> {
    let request = |nth: usize| {
        let deposit = Deposit { account: Account(1), amount: 10u64.pow(nth as u32) };
        (At::Node(1 + nth % clients), Either::Second(Request { tag: (nth % WINDOW) as u8, deposit }))
    };
    let bounds = Bounds::of(about, MAX_DISRUPTIONS, MAX_STATES)
        .with_max_faults(MAX_FAULTS)
        // The longest delay of a message, and the longest pause of a node.
        .with_max_delay_ms(LATEST_MS)
        .with_max_pause_ms(OUTAGE_MS)
        .with_crashing_nodes(may_crash);
    SmallCluster::new(configs(1 + clients, WINDOW as u32), (0..requests).map(request).collect(), bounds)
}

/// Messages are delayed or duplicated.
pub fn late() -> SmallCluster<Bank> {
    small(Search { clients: 1, requests: 4, about: About::Late, may_crash: NOBODY })
}

/// Two clients take turns, and messages are lost.
pub fn two_clients() -> SmallCluster<Bank> {
    small(Search { clients: 2, requests: 4, about: About::Partitions, may_crash: NOBODY })
}

/// Only the client crashes.
pub fn client_crashes() -> SmallCluster<Bank> {
    small(Search { clients: 1, requests: 4, about: About::Crashes, may_crash: CLIENT })
}

/// Messages are delayed or duplicated, and every node may also crash.
pub fn anything() -> SmallCluster<Bank> {
    small(Search { clients: 1, requests: 3, about: About::Anything, may_crash: SERVER | CLIENT })
}

/// Whatever has gone wrong, all open requests are answered in the end.
pub fn recovery() -> SmallCluster<Bank> {
    // `Recovery` appends a period without faults to each run, by the end of which the answers are due.
    anything().with_recovery(Recovery { within_ms: PATIENCE_MS, request: None })
}

/// There are enough requests for the server to compact its disk occasionally.
pub fn server_crashes() -> SmallCluster<Bank> {
    small(Search { clients: 1, requests: 12, about: About::Crashes, may_crash: SERVER })
}
