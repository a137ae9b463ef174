//! Small clusters whose runs are all explored: a server with one or two clients.

use harness::Either;
use search::{About, At, Bounds, Calm, Small};

use super::books::*;
use super::contract::*;

/// The name of a check, the cluster that is searched for a breach, and the rule.
type Search = (&'static str, fn() -> Small<Bank>, fn() -> Books);

/// Which cluster is searched for which check.
pub const SEARCHES: [Search; 8] = [
    ("every_request_is_answered", calm, Books::about::<0>),
    ("a_repeated_message_takes_effect_once", || small(1, 4, About::Late, 0), Books::about::<TWICE>),
    ("clients_do_not_disturb_each_other", || small(2, 4, About::Partitions, 0), Books::about::<LOST>),
    ("a_request_gets_its_own_receipt", anything, Books::about::<{ RECEIPT | STRAY }>),
    ("a_crash_of_the_server_repeats_nothing", server_crashes, Books::about::<TWICE>),
    ("what_was_answered_survives_every_crash", server_crashes, Books::about::<LOST>),
    ("a_very_late_message_changes_nothing", anything, Books::about::<TWICE>),
    ("a_restarted_client_asks_for_something_new", || small(1, 4, About::Crashes, 0b10), Books::about::<SUM>),
];

/// The most situations to explore. Correct code needs a third of them.
const MOST: usize = 30_000;

/// A small cluster. Each deposit is ten times the one before, so the digits of a balance show how often each took
/// effect.
fn small(clients: usize, requests: usize, about: About, mortal: u8) -> Small<Bank> {
    let request = |nth: usize| {
        let deposit = Deposit { account: Account(1), amount: 10u64.pow(nth as u32) };
        (At::Node(1 + nth % clients), Either::Second(Request { tag: (nth % WINDOW) as u8, deposit }))
    };
    let bounds = Bounds { times: 2, life_ms: LATEST_MS, still_ms: OUTAGE_MS, mortal, ..Bounds::of(about, 3, MOST) };
    Small::new(configs(1 + clients, WINDOW as u32), (0..requests).map(request).collect(), bounds)
}

/// Messages are delayed or duplicated, and every node may also crash.
fn anything() -> Small<Bank> {
    small(1, 3, About::Anything, 0b11)
}

/// Whatever has gone wrong, all open requests are answered in the end.
fn calm() -> Small<Bank> {
    Small { calm: Some(Calm { within_ms: PATIENCE_MS, request: None }), ..anything() }
}

/// There are enough requests for the server to compact its disk occasionally.
fn server_crashes() -> Small<Bank> {
    small(1, 12, About::Crashes, 0b01)
}
