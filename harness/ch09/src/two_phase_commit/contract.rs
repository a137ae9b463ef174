//! The contract of `two_phase_commit`.
//!
//! All times are milliseconds of simulated time. While there are no faults, a message takes 1 to 10 ms.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

/// The maximum number of branches in a bank.
pub const MAX_BRANCHES: usize = 20;

/// The maximum number of times that one node crashes in a run.
pub const MAX_CRASHES: u64 = 25;

/// The time by which all outages have ended, in milliseconds after the start of a run.
pub const LAST_HEAL_MS: u64 = 61_000;

/// The time by which all requests have been made, in milliseconds after the start of a run.
pub const LAST_REQUEST_MS: u64 = 64_000;

/// How soon the coordinator must answer a transfer request, in milliseconds, unless the coordinator crashes. This holds
/// even if other nodes are down or partitioned.
pub const ANSWER_MS: u64 = 1_000;

/// How soon everything must be settled, in milliseconds, once every node is up, every fault is over, and the last
/// answer was due. Settled means that no branch is in doubt, every commit is applied, and every disk is [small
/// again](CommitCoordinator).
pub const SETTLE_MS: u64 = 5_000;

/// No message, and no duplicate of it, is in flight for longer than this, in milliseconds. A message that has not
/// arrived by then never will.
pub const MESSAGE_LIFE_MS: u64 = 2_000;

/// How many records all logs on a settled disk may have together.
pub const SETTLED_RECORDS: usize = 8;

/// How many bytes a settled disk may hold, in addition to [`SETTLED_BYTES_AN_ACCOUNT`] for each account.
pub const SETTLED_BYTES: usize = 512;

/// How many more bytes a settled disk may hold for every account there that was in a committed transfer.
pub const SETTLED_BYTES_AN_ACCOUNT: usize = 32;

/// How many bytes a settled disk may grow by between the 100th transfer and the 1,000th, if they use the same accounts.
pub const SETTLED_GROWTH_BYTES: usize = 100;

// ANCHOR: coordinator
/// The coordinator of a bank, on `n1`. All other nodes are branches. A transfer must happen at all the branches
/// involved, or at none of them. Each stage's promises must also hold in all later stages.
///
/// # Stage 1: Two phases
///
/// There are no faults. A message takes 1 to 10 ms. Many transfers may be open at once.
///
/// - A branch must refuse a transfer that involves one of its [frozen](Branch::frozen) accounts, and must not refuse
///   any other. After it has voted yes, it is *in doubt* until it hears the decision.
/// - **All must agree.** Without faults, a transfer must be committed if every branch involved votes yes. A single
///   refusal must abort it.
/// - **One true answer.** The coordinator must answer once, within [`ANSWER_MS`]. The answer must be `Committed` if the
///   transfer is or will be applied at all of its branches, and `Aborted` if it will never be applied at any of them.
/// - [`SETTLE_MS`] later, every commit must have been applied, and no branch may still be in doubt.
///
/// # Stage 2: A bad network
///
/// Messages may be lost, delayed, duplicated and reordered. A branch may be down when it is asked for its vote.
///
/// - **A vote that doesn't arrive aborts the transfer.** The client must still get its answer in time. A transfer may
///   be committed only if every branch involved has voted yes.
/// - **Exactly once.** A branch must add its part of a committed transfer to the account's balance exactly once.
/// - **A branch in doubt never decides alone.**
/// - **Doubt ends.** [`SETTLE_MS`] after the last fault is over and the last answer was due, no branch may still be in
///   doubt.
///
/// # Stage 3: A branch restarts
///
/// A branch may crash at any moment, even between two writes, and restart with only its disk.
///
/// - **A yes survives.** A branch that has voted yes must stay in doubt until it hears the decision, even across its
///   own crashes. Its doubt must still end in time.
/// - **A commit stays.** An amount that was added to a balance must stay there. A crash may undo the addition only if
///   the branch is then in doubt about the transfer again.
/// - If a crash tears a log record, no other record may be lost as a result.
///
/// # Stage 4: The coordinator restarts
///
/// Any node may crash at any moment, and stay down for a long time.
///
/// - **A decision survives.** An answer must stay true forever.
/// - **Nobody guesses.** As long as no running node knows the outcome, a branch in doubt must wait, however long that
///   takes.
/// - A crash of the coordinator disconnects its clients; nothing else does. Their open requests must *not* be answered
///   after the restart, but each of those transfers must still be committed everywhere or aborted everywhere.
/// - **A new transfer is a new one.** On a new connection, a client's [references](Transfer::reference) begin at 1
///   again.
///
/// # Stage 5: Clean up
///
/// - **Disks become small again.** [`SETTLE_MS`] after the last fault is over and the last answer was due, each node's
///   disk must hold at most [`SETTLED_RECORDS`] log records and [`SETTLED_BYTES`] bytes. It may hold
///   [`SETTLED_BYTES_AN_ACCOUNT`] more bytes for each account.
/// - **Finished transfers are deleted.** A settled disk must not grow with their number, however compactly it stores
///   them.
/// - No message, and no duplicate of it, is in flight for longer than [`MESSAGE_LIFE_MS`].
/// - Cleaning up must not break any promise, even if a crash interrupts it or tears a record.
/// - **Every promise holds at the limits.** A run has up to 300 transfers, or 1,000 without faults. An outage may last
///   a minute. Each node crashes up to [`MAX_CRASHES`] times.
///
/// # Fine print
///
/// 1. **Needless aborts.** A transfer must be committed if no branch refuses, no node crashes, and no message is lost,
///    delayed or duplicated meanwhile.
/// 2. **Answers.** The deadline for an answer is measured from the request. It applies even if other nodes are down or
///    partitioned, unless the coordinator crashes.
/// 3. **Settled.** The deadline for settling is measured from the moment when every node is up, every fault is over,
///    and the last answer was due. A delayed message is a fault until it arrives.
/// 4. **Small disks.** The records in all of a node's logs count together, including torn ones. Only synced data
///    counts, including the names of values and logs. An account counts if it was in a committed transfer at that
///    branch, whatever its balance.
/// 5. **No locks.** An account may be part of several transfers at once, and a branch must still vote yes on each of
///    them.
/// 6. **Amounts.** An amount may be any `i64`, including 0, and the amounts of a transfer need not add up to 0. Every
///    balance fits an `i64`. Two transfers may be identical, and each posting has its own account number.
/// 7. **Sizes.** A bank has 2 to [`MAX_BRANCHES`] branches, and a branch has up to three frozen accounts. Two clients
///    ask for up to 150 transfers a second, and up to 70 at the same instant. They don't wait for answers. A run has up
///    to 600 postings, or 2,000 without faults.
/// 8. **Time.** Clocks are correct. Outages end within the first [`LAST_HEAL_MS`] of a run, and all requests are made
///    within the first [`LAST_REQUEST_MS`].
/// 9. **Events.** A run may have up to 1,000,000 events: messages and requests that arrive, and timers that fire.
/// 10. **Growth.** Settled disks are measured several times within the first 100 transfers on an account, and again
///     after more than 900. The smallest of the later sizes may exceed the largest of the earlier ones by at most
///     [`SETTLED_GROWTH_BYTES`] bytes.
pub trait CommitCoordinator: Process<Config = (), Input = Transfer, Output = Answer> {}
// ANCHOR_END: coordinator

// ANCHOR: participant
/// A branch: keeps accounts, and applies its part of a transfer if and only if the transfer is committed.
pub trait CommitParticipant: Process<Config = Branch, Input = Infallible, Output = Infallible> {
    /// The balance in cents of every account that a committed transfer has changed here. Accounts begin at 0, and one
    /// whose balance is 0 may be left out.
    fn balances(&self) -> BTreeMap<u32, i64>;

    /// How many transfers this branch has voted yes on without knowing the decision yet.
    fn in_doubt(&self) -> usize;
}
// ANCHOR_END: participant

// ANCHOR: types
/// What a client asks of the coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Transfer {
    /// The client that asks, counted from zero.
    pub client: u16,
    /// The client's number for the transfer: 1, 2, 3, … in the order of its requests on one connection.
    pub reference: u32,
    /// What to add where: one posting for each branch involved, at least two.
    pub postings: Vec<Posting>,
}

/// A branch's part of a transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Posting {
    /// The branch that holds the account.
    pub branch: NodeId,
    /// The account at that branch.
    pub account: u32,
    /// How many cents to add; a debit is negative. Balances may be negative, too.
    pub cents: i64,
}

/// What the coordinator tells a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// The client that gets the answer.
    pub client: u16,
    /// The reference of the client's transfer.
    pub reference: u32,
    /// How the transfer was decided.
    pub outcome: Outcome,
}

/// How a transfer was decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Outcome {
    /// The transfer happens at every branch.
    Committed,
    /// The transfer happens nowhere.
    Aborted,
}

/// What a branch is told at boot; the same at every boot.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Branch {
    /// Where the coordinator runs.
    pub coordinator: NodeId,
    /// The accounts that nothing may be added to or taken from, in no particular order.
    pub frozen: Vec<u32>,
}
// ANCHOR_END: types

impl fmt::Display for Transfer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "transfer {}: account {}", self.reference, self.postings[0].account)?;
        for (index, posting) in self.postings.iter().enumerate() {
            let sign = if index == 0 { "," } else { ";" };
            write!(out, "{sign} {} {:+}", posting.branch, posting.cents)?;
            if posting.account != self.postings[0].account {
                write!(out, " on account {}", posting.account)?;
            }
        }
        Ok(())
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "transfer {} {}", self.reference, self.outcome)
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Outcome::Committed => "committed",
            Outcome::Aborted => "aborted",
        })
    }
}
