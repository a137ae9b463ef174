//! Adapts the scenarios that all exercises [share](harness::processes::ordinary) to deposits.
//!
//! The shared code draws *turns*: a request with its node, key and time, or a late copy of an earlier request. They
//! find servers that mix up accounts, or that have forgotten a request when its copy arrives.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Run;
use harness::processes::ordinary::{Load, Requests, Turn};
use harness::simulation::{at, message};
use rand::RngExt;

use super::super::contract::{Account, PATIENCE_MS, PROMPT_MS};
use super::super::world::{Bank, Deposits, server};
use super::parts::{MAX_WINDOW, Schedule};

/// The nodes that are asked are clients, and a key is an account.
pub const REQUESTS: Requests<Bank> = Requests {
    load: Load { nodes: &[1, 2], from_ms: 1, until_ms: 5_000, max_requests: 80, deadline_ms: PROMPT_MS },
    schedule: deposits,
};

/// One client gets as many further requests as it may while its first one is open.
pub const WITH_THE_WIDEST_WINDOW: Requests<Bank> = Requests {
    load: Load { nodes: &[1], from_ms: 1, until_ms: 5_000, max_requests: MAX_WINDOW as u64, deadline_ms: PATIENCE_MS },
    schedule: |draw, clients, turns| {
        let mut schedule = deposits(draw, clients, turns);
        schedule.setup.extra = MAX_WINDOW;
        schedule
    },
};

/// A request reaches the server as a message. So its copy is a duplicate of the client's message with the same number,
/// which is that request if the client sends nothing else.
fn deposits(draw: &mut Draw, clients: usize, turns: &[Turn]) -> Schedule {
    let entry = |turn: &Turn| {
        let client = NodeId::new(1 + turn.node.index());
        let original = turns.iter().find(|other| other.nth == turn.nth).expect("a turn finds itself");
        if turn.is_copy {
            let nth = turn.nth as u32 + 1;
            let after_ms = turn.at_ms - original.at_ms;
            return at(0).duplicate(message(client, server(), nth), after_ms);
        }
        let ask = Deposits(Account::all()[turn.key], turn.nth + 1..turn.nth + 2);
        at(turn.at_ms).ask(client, ask)
    };
    // A message is duplicated at most once.
    let is_first = |(index, turn): &(usize, &Turn)| {
        !turns[..*index].iter().any(|other| (other.nth, other.is_copy) == (turn.nth, turn.is_copy))
    };
    let entries = turns.iter().enumerate().filter(is_first).map(|(_, turn)| entry(turn)).collect();
    let faults_end_ms = turns[turns.len() - 1].at_ms + PROMPT_MS;
    let window = draw.random.random_range(1..=MAX_WINDOW);
    Schedule { setup: Run::with(clients + 1, faults_end_ms, faults_end_ms + PATIENCE_MS + 1_000, window), entries }
}
