//! The parts from which this exercise's schedules are built. A schedule lists the requests and faults of one run.
//!
//! n1 is the server, and the other nodes are its clients. An answer is due within `PROMPT_MS` without faults, and
//! otherwise `PATIENCE_MS` after the last fault.
//!
//! The term *window* is defined in `exactly_once/mod.rs`.

use std::ops::Range;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{Entry, Run};
use harness::simulation::{at, message, n};
use rand::RngExt;
use sim::swarm::Kind;
use sim::{Fault, Swarm};

use super::super::contract::{ACCOUNTS, Account, PATIENCE_MS, PROMPT_MS};
use super::super::world::{Bank, Deposits, server};

pub type Schedule = harness::processes::Schedule<Bank>;

/// The largest window that the contract allows.
pub const MAX_WINDOW: u32 = 4;

/// How long a node is down after a crash.
pub const RESTART_MS: u64 = 5;

/// Faults happen within this time, unless a schedule says otherwise.
pub const FAULTS_MS: u64 = 600;

/// An amount that needs eight bytes or more on a disk. The sum of a thousand such amounts fits into a `u64`.
pub const LARGE_AMOUNT: u64 = 10_000_000_000_000_000;

/// Deposits that each client is asked for, one after another, as soon as its window allows.
pub struct Series {
    at_ms: u64,
    amounts: Range<u64>,
}

/// One deposit of each of these amounts.
pub fn deposits(amounts: Range<u64>) -> Series {
    Series { at_ms: 0, amounts }
}

pub fn deposit(amount: u64) -> Series {
    deposits(amount..amount + 1)
}

impl Series {
    pub fn at_ms(self, at_ms: u64) -> Self {
        Series { at_ms, ..self }
    }
}

/// A run in which every client gets the same requests. The clients use the accounts in turn.
pub struct Outline<'a> {
    pub clients: usize,
    pub faults_end_ms: u64,
    pub requests: &'a [Series],
    pub faults: Vec<Fault>,
}

impl Outline<'_> {
    /// The schedule, with a random window. It lasts until requests made soon after the last fault are due.
    pub fn schedule(self, draw: &mut Draw) -> Schedule {
        let mut entries = Vec::new();
        for client in 1..=self.clients {
            let account = Account::all()[(client + 1) % ACCOUNTS];
            for Series { at_ms, amounts } in self.requests {
                entries.push(at(*at_ms).ask(NodeId::new(client), Deposits(account, amounts.clone())));
            }
        }
        entries.extend(self.faults.into_iter().map(Entry::Fault));
        let window = draw.random.random_range(1..=MAX_WINDOW);
        let end_ms = self.faults_end_ms + PATIENCE_MS + 1_000;
        Schedule { setup: Run::with(self.clients + 1, self.faults_end_ms, end_ms, window), entries }
    }
}

/// Replaces the random window of a schedule.
pub fn set_window(schedule: &mut Schedule, window: u32) {
    schedule.setup.extra = window;
}

pub fn first_client() -> NodeId {
    n(2)
}

/// Random faults of these kinds. Only the server may crash.
pub fn random_faults(draw: &mut Draw, clients: usize, kinds: &[Kind]) -> Vec<Fault> {
    Swarm { may_crash: vec![server()], ..Swarm::of(clients + 1, kinds, FAULTS_MS) }.draw(&mut draw.random)
}

/// One client is asked for some deposits, at once and later, under the given `faults` and random faults of these kinds.
/// Each deposit is ten times the one before, so the digits of a balance show how often each took effect. Sometimes the
/// amounts are too large for 32 bits, or for the precision of a float.
pub fn deposits_under_faults(draw: &mut Draw, kinds: &[Kind], mut faults: Vec<Fault>) -> Schedule {
    let has_large_amounts = draw.index % 5 == 4;
    // The unit is odd, so that a balance above 2^53 can need more precision than an `f64` has.
    let unit = if has_large_amounts { 100_000_000_000_001 } else { 1 };
    let clients = 1;
    faults.extend(random_faults(draw, clients, kinds));
    let early = [1, 10, 100].map(|factor| deposit(factor * unit).at_ms(10));
    let late = [1_000, 10_000].map(|factor| deposit(factor * unit).at_ms(400));
    let requests: Vec<Series> = early.into_iter().chain(late).collect();
    Outline { clients, faults_end_ms: FAULTS_MS, requests: &requests, faults }.schedule(draw)
}

/// Duplicates of these messages of the first client, and of these messages to it.
pub fn duplicates(message_numbers: impl Iterator<Item = u32>, after_ms: u64) -> impl Iterator<Item = Fault> {
    let links = [(first_client(), server()), (server(), first_client())];
    message_numbers.flat_map(move |nth| links.map(|(from, to)| at(0).duplicate(message(from, to, nth), after_ms)))
}

/// How long the slowest correct client needs for this many deposits, with four requests at a time and no faults.
pub fn series_ms(count: u64) -> u64 {
    // Each window of four may take `PROMPT_MS`. The 20 ms are a margin of one round trip.
    count * (PROMPT_MS + 20) / 4
}
