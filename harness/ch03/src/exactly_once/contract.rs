//! The contract of `exactly_once`.
//!
//! All times are milliseconds of virtual time. On the calm network a message takes 1 to 10 ms.

use std::convert::Infallible;
use std::fmt;
use std::iter;
use std::ops::Range;

use harness::processes::{Fact, History, Schedule, Step, Workload};
use harness::{Either, NodeId, Process};
use serde::{Deserialize, Serialize};
use sim::{Protocol, Tone};

// ANCHOR: roles
/// The node that keeps the ledger.
///
/// It is asked nothing but by messages of clients. Messages are lost, come several times, late, and in another order;
/// server and clients crash at any moment and come back with what they had synced. Wall clocks
/// ([`clock_ms`](sim::Context::clock_ms)) may be wrong by any amount, stand still and jump.
///
/// # What server and clients promise together
///
/// - A deposit that a client was asked for takes effect at most once, however often messages of it are sent, repeated or
///   delayed. That holds for a message that comes [`LATEST_MS`] and hundreds of deposits late, and whatever the server
///   forgot in a crash.
/// - Two requests are two deposits, even if they look the same: of one client, of two clients, and of one client before and
///   after it crashed.
/// - An answer is the receipt of the request's own deposit, made when it took effect: the balance that it left.
///   All receipts of an account fit into one order of its deposits.
/// - A deposit that was answered is in the ledger, also after every later crash of the server.
/// - A request is answered once: each [`Request`] has at most one [`Answer`].
/// - From the moment on when nothing fails any more, every request is answered within [`PATIENCE_MS`] of it or of its own
///   beginning, whichever is later. No outage lasts longer than [`OUTAGE_MS`]; what fails again within [`PATIENCE_MS`] belongs to the
///   same outage.
/// - In calm weather (nothing fails, and messages take no longer than 10 ms) every request is answered within [`PROMPT_MS`],
///   and at most [`MESSAGES_PER_REQUEST`] messages are sent for each request, and [`MESSAGES_PER_CLIENT`] more for each client:
///   not for each minute, however long nobody asks for anything.
/// - What a node, server or client, has synced to its disk comes to at most [`DISK_BYTES`] whenever an answer is given, however many
///   requests there were and however often a client came back. Only this is for four clients at most; all else holds for any
///   number of them.
///
/// A crash of a client takes with it whoever asked: requests that were open then are never answered, and take effect once
/// or not at all.
pub trait CommandServer: Process<Config = Config, Input = Infallible, Output = Infallible> {
    /// What is in an account, as far as the server knows now. Whatever took effect has an effect here.
    fn balance(&self, account: Account) -> u64;
}

/// A node that is asked for deposits, has them made by the server, and answers with the receipts.
///
/// It sends the same [messages](Process::Message) as the server: its implementation says
/// `type Message = <Server as Process>::Message`, or names the type.
///
/// See [`CommandServer`] for what is promised.
pub trait CommandClient: Process<Config = Config, Input = Request, Output = Answer> {}
// ANCHOR_END: roles

/// Within this time a request is answered when nothing fails any more, in milliseconds.
pub const PATIENCE_MS: u64 = 2_000;

/// No outage lasts longer than this, in milliseconds.
pub const OUTAGE_MS: u64 = 20_000;

/// A message may be late by so much, in milliseconds.
pub const LATEST_MS: u64 = 60_000;

/// Within this time a request is answered in calm weather, in milliseconds.
pub const PROMPT_MS: u64 = 300;

/// At most so many messages are sent for a request in calm weather.
pub const MESSAGES_PER_REQUEST: u64 = 4;

/// At most so many messages more are sent for each client in calm weather.
pub const MESSAGES_PER_CLIENT: u64 = 8;

/// At most so much is on a node's disk, in bytes. Values and records count, and so do the names of values and logs.
pub const DISK_BYTES: usize = 1_024;

/// How many accounts there are.
pub const ACCOUNTS: usize = 2;

// ANCHOR: types
/// What server and clients are told at boot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Config {
    /// The server. All other nodes are clients.
    pub server: NodeId,
    /// A client has at most so many requests open at once, at most four. More than that: it is asked for its request number
    /// `k + window` (counted since its boot) only when its request number `k` is answered.
    pub window: u32,
}

/// What a client is asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Request {
    /// Tells the open requests of a client apart: less than [`Config::window`]. As soon as a request is answered, another
    /// may have its tag.
    pub tag: u8,
    /// What is to be done.
    pub deposit: Deposit,
}

/// What a client answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// Of the request.
    pub tag: u8,
    /// What its deposit did.
    pub receipt: Receipt,
}

/// A command: money is added to an account.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Deposit {
    /// Where to.
    pub account: Account,
    /// How much, at least 1. All deposits together fit into a `u64`.
    pub amount: u64,
}

/// What a command did.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Receipt {
    /// What was in the account right after the deposit.
    pub balance: u64,
}

/// An account, by its number from 1 to [`ACCOUNTS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Account(pub u8);

/// All accounts, for whoever serves them: a state machine that knows nothing of networks. It does what it is told, as often
/// as it is told.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Ledger {
    balances: [u64; ACCOUNTS],
}

impl Ledger {
    /// Makes a deposit.
    ///
    /// # Panics
    ///
    /// If there is no such account.
    #[track_caller]
    pub fn apply(&mut self, deposit: Deposit) -> Receipt {
        let balance = &mut self.balances[deposit.account.index()];
        *balance += deposit.amount;
        Receipt { balance: *balance }
    }

    /// What is in an account; nothing at first.
    ///
    /// # Panics
    ///
    /// If there is no such account.
    #[track_caller]
    pub fn balance(&self, account: Account) -> u64 {
        self.balances[account.index()]
    }
}
// ANCHOR_END: types

/// The types of this contract.
pub struct Bank;

impl Protocol for Bank {
    type Config = Either<Config, Config>;
    type Input = Either<Infallible, Request>;
    type Output = Either<Infallible, Answer>;
    type View = Option<[u64; ACCOUNTS]>;
    type Wire = ();

    /// The accounts that have changed.
    fn news(before: Option<&Self::View>, now: &Self::View) -> Vec<(Tone, String)> {
        let (before, now) = (before.copied().flatten().unwrap_or_default(), now.unwrap_or_default());
        let changed = Account::all().into_iter().filter(|account| before[account.index()] != now[account.index()]);
        changed.map(|account| (Tone::Plain, format!("{account} holds {}", now[account.index()]))).collect()
    }
}

sim::codec!(Config, Request, Answer);

/// The node of the server. All others are clients.
pub fn server() -> NodeId {
    NodeId::new(0)
}

/// What nodes are told at boot.
pub fn configs(nodes: usize, window: u32) -> Vec<Either<Config, Config>> {
    let config = Config { server: server(), window };
    iter::once(Either::First(config)).chain(iter::repeat_n(Either::Second(config), nodes - 1)).collect()
}

/// A client is to be asked for deposits of these amounts, one after another, as soon as its window allows.
#[derive(Clone)]
pub struct Deposits(pub Account, pub Range<u64>);

impl fmt::Display for Deposits {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Deposits(account, Range { start, end }) = self;
        match end - start {
            1 => write!(out, "is asked to deposit {start} in {account}"),
            count => write!(out, "is asked for {count} deposits in {account}, of {start}, {}, …,", start + 1),
        }
    }
}

impl Workload for Bank {
    type Ask = Deposits;
    /// How many requests a client has open at once.
    type Extra = u32;

    const WEIGHS_DISKS: bool = true;

    fn configs(schedule: &Schedule<Bank>) -> Vec<Either<Config, Config>> {
        configs(schedule.setup.nodes, schedule.setup.extra)
    }

    /// Tags go round, so one is free when the request of a window ago is answered.
    fn step(Deposits(account, amounts): &Deposits, node: NodeId, history: &History<Bank>) -> Step<Bank> {
        let latest = || history.facts.iter().rev().filter(|noted| noted.node == node).map(|noted| &noted.fact);
        let life = || latest().take_while(|fact| !matches!(fact, Fact::Crashed));
        let asked =
            |fact: &Fact<Bank>| if let Fact::Asked(Either::Second(request)) = fact { Some(*request) } else { None };
        let tag = life().find_map(asked).map_or(0, |last| (last.tag + 1) % history.run.extra as u8);
        let has_tag = |fact: &&Fact<Bank>| match fact {
            Fact::Asked(Either::Second(request)) => request.tag == tag,
            Fact::Told(Either::Second(answer)) => answer.tag == tag,
            _ => false,
        };
        if let Some(Fact::Asked(_)) = life().find(has_tag) {
            return Step::Wait;
        }
        let last = latest().filter_map(asked).map(|request| request.deposit.amount).find(|last| amounts.contains(last));
        let amount = last.map(|last| last + 1).filter(|next| amounts.contains(next)).unwrap_or(amounts.start);
        let request = Either::Second(Request { tag, deposit: Deposit { account: *account, amount } });
        if amount + 1 == amounts.end { Step::Ask(request) } else { Step::Repeat { at_ms: 0, node, request } }
    }

    /// When somebody keeps several times what is allowed: that promise is broken, and each request would take longer than the one before.
    fn is_over(history: &History<Bank>) -> bool {
        history.fullest.is_some_and(|(bytes, ..)| bytes > 8 * DISK_BYTES)
    }

    fn role(_: &Schedule<Bank>, node: NodeId) -> &'static str {
        if node == server() { "server" } else { "client" }
    }
}

impl Account {
    /// All accounts, in order.
    pub fn all() -> [Account; ACCOUNTS] {
        std::array::from_fn(|index| Account(index as u8 + 1))
    }

    /// Its place among all.
    #[track_caller]
    pub(super) fn index(self) -> usize {
        let index = usize::from(self.0).wrapping_sub(1);
        assert!(index < ACCOUNTS, "there is no account {}: they are numbered from 1 to {ACCOUNTS}", self.0);
        index
    }
}

impl fmt::Display for Account {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "account {}", self.0)
    }
}

/// Short, for it is read in diagrams, inside of messages.
impl fmt::Debug for Deposit {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "+{} to {}", self.amount, self.account)
    }
}

impl fmt::Debug for Receipt {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "balance {}", self.balance)
    }
}

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "asked (tag {}): {:?}", self.tag, self.deposit)
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "answers (tag {}): balance {}", self.tag, self.receipt.balance)
    }
}
