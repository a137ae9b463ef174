//! The contract of `exactly_once`.
//!
//! All times are milliseconds of virtual time. While there are no faults, a message takes 1 to 10 ms.

use std::convert::Infallible;
use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

/// The node that keeps the ledger. It gets requests only as messages from clients.
///
/// # Stage 1: Make a deposit
///
/// - For each [`Request`], the server must make the deposit, and the client must output an [`Answer`] with the
///   request's tag.
/// - The answer must carry the receipt for that request's own deposit: the balance right after it.
/// - Once a request is answered, its deposit must be in the ledger.
/// - If nothing fails, every request must be answered within [`PROMPT_MS`].
///
/// For now there is one client, and nothing fails. Up to four requests are open at once, and their messages may
/// overtake each other.
///
/// # Stage 2: Ask again
///
/// Messages may be lost, duplicated (even several times), delayed and reordered. An outage lasts at most [`OUTAGE_MS`].
///
/// - Every request must be answered within [`PATIENCE_MS`], counted from the end of the faults or from the request,
///   whichever is later.
/// - If nothing fails, the nodes must send at most [`MESSAGES_PER_REQUEST`] messages per request, plus
///   [`MESSAGES_PER_CLIENT`] per client. This budget does not grow with time.
///
/// In runs with faults, this stage does not yet check what a repeated message does to the ledger.
///
/// # Stage 3: Recognise a repeat
///
/// - A deposit must take effect at most once, however often its messages are sent, duplicated or delayed.
/// - Two requests are two deposits, even if they look the same. They may come from one client or from two.
/// - A request must still get the receipt for its own deposit, even after a retry. All of an account's receipts must be
///   consistent with a single order of its deposits.
/// - Each [`Request`] must get at most one [`Answer`].
///
/// There may be several clients. Any client may be asked to deposit into any account.
///
/// # Stage 4: The server crashes
///
/// The server may crash at any moment. It restarts with what it had synced. A node may also be paused.
///
/// - A deposit must take effect at most once, whatever the server forgot in a crash.
/// - Once a request is answered, its deposit must be in the ledger, even after any later crash.
/// - Requests must still get their own receipts, on time. A crash counts as a fault like any other.
///
/// # Stage 5: A client crashes
///
/// A client may crash at any moment too, and restarts with what it had synced. The application that made its requests
/// is gone after the crash. Wall clocks may be wrong by any amount, stand still and jump.
///
/// - Requests that were open when the client crashed must never be answered. They must take effect once or not at all.
/// - A request after the restart is a new deposit, even if it looks like one from before.
/// - All earlier promises must hold when either side crashes, or both do.
///
/// # Stage 6: Forget safely
///
/// - With up to four clients, each node must keep at most [`DISK_BYTES`] on its disk, however many requests and
///   restarts there have been.
/// - A deposit must still take effect at most once, even if a message arrives [`LATEST_MS`] late, after any number of
///   deposits and restarts.
/// - All other promises must hold at the limits: with up to [`MAX_CLIENTS`] clients, [`MAX_REQUESTS`] requests in a
///   run, and [`MAX_RESTARTS`] restarts of each node.
///
/// # Fine print
///
/// 1. **Without faults.** A run is fault-free if nothing fails and messages take 1 to 10 ms. No node can foresee a
///    fault, so the [`PROMPT_MS`] deadline also applies in other runs, if it expires before the first fault.
/// 2. **The budget of messages.** The budget applies to runs of up to [`BUDGET_MS`], even if there are no requests for
///    most or all of that time.
/// 3. **Outages.** A node may be down, paused or slow during an outage. A new fault within [`PATIENCE_MS`] belongs to
///    the same outage. All outages of a run together last at most [`ALL_OUTAGES_MS`].
/// 4. **Tags.** A request may have any free tag. [`Config`] says how many requests are open at once, and how far apart
///    they are.
/// 5. **Crashes.** `cargo xtask lesson processes` says what a crash does to writes that were not synced. A client that
///    writes to its disk may crash as early as stage 4.
/// 6. **Disks.** Whenever a client outputs an answer, the checks measure what each node has synced. Values and records
///    count, and so do the names of values and logs.
/// 7. **Clocks.** The wall clock is [`clock_ms`](sim::Context::clock_ms). Timers and the monotonic clock do not drift.
/// 8. **Runs.** A run lasts at most [`BUDGET_MS`]. The simulator allows 100,000 events in a run. For each node, it
///    allows 25,000 more, plus one for every 10 ms of the run. It allows 20,000 events at one instant, and 10,000
///    messages in flight.
/// 9. **Your design.** The messages, the timers and what is on the disks are up to you. The server may keep its
///    balances in a [`Ledger`]. Every other node is a [`CommandClient`].
pub trait CommandServer: Process<Config = Config, Input = Infallible, Output = Infallible> {
    /// The balance of an account, as far as the server knows now. It includes every deposit that took effect.
    fn balance(&self, account: Account) -> u64;
}

/// A node that is asked for deposits, sends them to the server, and answers with the receipts.
///
/// It uses the same [message type](Process::Message) as the server. [`CommandServer`] says what the two promise
/// together.
pub trait CommandClient: Process<Config = Config, Input = Request, Output = Answer> {}

/// After the last fault, a request must be answered within this time, in milliseconds.
pub const PATIENCE_MS: u64 = 2_000;

/// No outage lasts longer than this, in milliseconds.
pub const OUTAGE_MS: u64 = 20_000;

/// All outages of a run together last no longer than this, in milliseconds.
pub const ALL_OUTAGES_MS: u64 = 120_000;

/// A message may be delayed by this much, in milliseconds.
pub const LATEST_MS: u64 = 60_000;

/// In a fault-free run, a request must be answered within this time, in milliseconds.
pub const PROMPT_MS: u64 = 300;

/// The most messages that may be sent for a request in a fault-free run.
pub const MESSAGES_PER_REQUEST: u64 = 4;

/// The most extra messages that may be sent for each client in a fault-free run.
pub const MESSAGES_PER_CLIENT: u64 = 8;

/// The length of the longest run, in milliseconds. The message budget applies for that long.
pub const BUDGET_MS: u64 = 600_000;

/// The most clients that a server has.
pub const MAX_CLIENTS: usize = 40;

/// The most requests in a run, across all clients.
pub const MAX_REQUESTS: u64 = 4_100;

/// The most restarts of one node in a run.
pub const MAX_RESTARTS: u64 = 1_100;

/// The most bytes that may be on a node's disk. Values and records count, and so do the names of values and logs.
pub const DISK_BYTES: usize = 1_024;

/// How many accounts there are.
pub const ACCOUNTS: usize = 2;

/// The configuration that server and clients get at boot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Config {
    /// The server. All other nodes are clients.
    pub server: NodeId,
    /// The most requests that a client has open at once; at most four. In addition, a client gets its request number
    /// `k + window` (counted since its boot) only after its request number `k` is answered.
    pub window: u32,
}

// ANCHOR: requests
/// A request to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Request {
    /// Distinguishes the open requests of a client. It is less than [`Config::window`]. As soon as a request is
    /// answered, another request may reuse its tag.
    pub tag: u8,
    /// The deposit to make.
    pub deposit: Deposit,
}

/// A client's output: the result of one request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// The tag of the request.
    pub tag: u8,
    /// The result of the request's deposit.
    pub receipt: Receipt,
}
// ANCHOR_END: requests

/// A command: money is added to an account.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Deposit {
    /// The account that gets the money.
    pub account: Account,
    /// The amount, at least 1. The sum of all deposits fits into a `u64`.
    pub amount: u64,
}

/// The result of a command.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Receipt {
    /// The balance of the account right after the deposit.
    pub balance: u64,
}

/// An account, by its number from 1 to [`ACCOUNTS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Account(pub u8);

/// All accounts, for the server to use. It is a state machine that knows nothing about networks: it does what it is
/// told, as often as it is told.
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
        let balance = &mut self.balances[index_of(deposit.account)];
        *balance = balance.saturating_add(deposit.amount);
        Receipt { balance: *balance }
    }

    /// The balance of an account; zero at first.
    ///
    /// # Panics
    ///
    /// If there is no such account.
    #[track_caller]
    pub fn balance(&self, account: Account) -> u64 {
        self.balances[index_of(account)]
    }
}

impl Account {
    /// All accounts, in order.
    pub fn all() -> [Account; ACCOUNTS] {
        std::array::from_fn(|index| Account(index as u8 + 1))
    }
}

/// The index of an account among all accounts.
#[track_caller]
pub(super) fn index_of(Account(number): Account) -> usize {
    let index = usize::from(number).wrapping_sub(1);
    assert!(index < ACCOUNTS, "there is no account {number}: they are numbered from 1 to {ACCOUNTS}");
    index
}

impl fmt::Display for Account {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "account {}", self.0)
    }
}

/// Short, because it appears inside messages in diagrams.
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
