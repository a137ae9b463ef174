//! The functions and constants that the schedules of a bank are written with.
//!
//! A bank is a coordinator on the first node, and branches (the participants of two-phase commit) on the others. A
//! schedule is a list of entries, each of which is a client's transfer or a fault:
//!
//! ```text
//! let bank = Bank::with_branches(2);
//! let entries = vec![
//!     transfer(ACCOUNT, &bank.branches).at_ms(100),
//!     block(coordinator(), n(2), 101..1_500),
//!     crash(n(2), When::At(300)).for_ms(50),
//! ];
//! bank.schedule(entries, HEAL_MS)
//! ```

use std::ops::Range;

use harness::NodeId;
use harness::processes::{self, Run};
use harness::simulation::{at, message, n};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Pick, Random, Span};

use crate::two_phase_commit::contract::{ANSWER_MS, MESSAGE_LIFE_MS, SETTLE_MS, Transfer};
use crate::two_phase_commit::world::{Ask, Banking, coordinator, frozen, stable_from_ms};

/// A run of a bank, with its transfers and faults.
pub type Schedule = processes::Schedule<Banking>;
/// A transfer or a fault in a schedule.
pub type Entry = processes::Entry<Ask>;

/// When most schedules ask for their first transfer.
pub const START_MS: u64 = 100;
/// When the faults of most schedules end.
pub const HEAL_MS: u64 = 3_000;
/// How long a node is down in a quick restart.
pub const RESTART_MS: u64 = 10;
/// A link that is blocked this long after a transfer was asked for has carried the request to vote, but no decision.
pub const PREPARE_SENT_MS: u64 = 1;
/// A link that is blocked this long after a transfer was asked for has carried the vote: a message takes up to 10 ms.
pub const VOTE_SENT_MS: u64 = 11;
/// The longest extra delay of a message. It leaves room for the latency within the lifetime of a message.
pub const MAX_DELAY_MS: u64 = MESSAGE_LIFE_MS - 20;

/// The contract's limit on the transfers of a run.
pub const MAX_TRANSFERS: u32 = 300;
/// The contract's limit on the transfers at one instant.
pub const MAX_BURST: u32 = 70;
/// The shortest interval between transfers that stays below the contract's 150 a second.
pub const MIN_INTERVAL_MS: u64 = 7;

/// The first of many accounts that no branch has frozen. If each transfer has its own account, the balances show which
/// transfers were applied.
pub const ACCOUNT: u32 = 101;
/// The start of a second series of such accounts.
pub const OTHER_ACCOUNT: u32 = 201;
/// The amount of a transfer, unless a scenario sets another.
pub const CENTS: i64 = 100;

pub const FIRST_CLIENT: u16 = 0;
pub const SECOND_CLIENT: u16 = 1;

/// The nodes of a run, apart from the coordinator.
pub struct Bank {
    pub branches: Vec<NodeId>,
}

impl Bank {
    pub fn with_branches(count: usize) -> Self {
        Bank { branches: (2..=count + 1).map(n).collect() }
    }

    pub fn random_branch(&self, random: &mut Random) -> NodeId {
        random.pick(&self.branches)
    }

    pub fn shuffled_branches(&self, random: &mut Random) -> Vec<NodeId> {
        let mut branches = self.branches.clone();
        branches.shuffle(random);
        branches
    }

    /// The first branch that is not the given one.
    pub fn other_branch(&self, branch: NodeId) -> NodeId {
        *self.branches.iter().find(|other| **other != branch).expect("a bank has at least two branches")
    }

    /// A [`transfer`] that involves every branch.
    pub fn transfer(&self, account: u32) -> Transfer {
        transfer(account, &self.branches)
    }

    /// A schedule whose faults end at `heal_ms`. The run ends exactly when everything must be settled.
    pub fn schedule(&self, entries: impl IntoIterator<Item = Entry>, heal_ms: u64) -> Schedule {
        let entries: Vec<Entry> = entries.into_iter().collect();
        let mut last_request_ms = 0;
        let mut faults = Vec::new();
        for entry in &entries {
            match entry {
                Entry::Ask { at_ms, .. } => last_request_ms = last_request_ms.max(*at_ms),
                Entry::Fault(fault) => faults.push(fault.clone()),
                // A scenario with a series of requests sets the end of its run itself.
                Entry::Aimed(_) => {}
            }
        }
        let end_ms = stable_from_ms(&faults, heal_ms).max(last_request_ms + ANSWER_MS) + SETTLE_MS;
        Schedule { setup: Run::of(self.branches.len() + 1, heal_ms, end_ms), entries }
    }

    pub fn schedule_without_faults(&self, transfers: impl IntoIterator<Item = Entry>) -> Schedule {
        self.schedule(transfers, 0)
    }
}

/// The first client moves [`CENTS`] from this account at the first of the branches to the same account at each other
/// one.
pub fn transfer(account: u32, branches: &[NodeId]) -> Transfer {
    Transfer::over(FIRST_CLIENT, account, CENTS, branches)
}

impl Transfer {
    pub(super) fn by_client(self, client: u16) -> Self {
        Transfer { client, ..self }
    }

    pub(super) fn by_random_client(self, random: &mut Random) -> Self {
        self.by_client(random.random_range(FIRST_CLIENT..=SECOND_CLIENT))
    }

    /// The entry in which the client asks the coordinator for this transfer.
    pub(super) fn at_ms(self, at_ms: u64) -> Entry {
        Entry::Ask { node: coordinator(), ask: Ask(self), at_ms }
    }
}

/// An account that is frozen at this branch, so that the branch votes no. Of its three frozen accounts, this one has
/// the shortest number.
pub fn account_refused_by(branch: NodeId) -> u32 {
    frozen(branch)[1]
}

/// The vote that a scenario wants a branch to cast.
#[derive(Clone, Copy)]
pub enum Vote {
    Yes,
    No,
}

impl Vote {
    /// An account on which the branch votes this way.
    pub fn account_at(self, branch: NodeId) -> u32 {
        match self {
            Vote::Yes => ACCOUNT,
            Vote::No => account_refused_by(branch),
        }
    }
}

/// The crash tears the first unsynced log record, and loses the writes after it.
pub const TORN_RECORD: Keep = Keep::FirstThenTorn(0);

/// The nodes that restart in a scenario that is about one branch.
#[derive(Clone, Copy)]
pub enum Restarts {
    Nobody,
    Coordinator,
    Branch,
    Both,
}

impl Restarts {
    /// These nodes, with the coordinator first.
    pub fn nodes(self, branch: NodeId) -> Vec<NodeId> {
        match self {
            Restarts::Nobody => Vec::new(),
            Restarts::Coordinator => vec![coordinator()],
            Restarts::Branch => vec![branch],
            Restarts::Both => vec![coordinator(), branch],
        }
    }
}

/// Both directions between the coordinator and a branch, each as sender and receiver.
pub fn links_of(branch: NodeId) -> [(NodeId, NodeId); 2] {
    [(coordinator(), branch), (branch, coordinator())]
}

/// The coordinator's messages to a branch are lost during this time. The other direction works.
pub fn block_to_branch(branch: NodeId, during_ms: Range<u64>) -> Entry {
    let span = Span::new(during_ms.start, during_ms.end);
    Fault::OneWay { from: vec![coordinator()], to: vec![branch], span }.into()
}

/// A branch's messages to the coordinator are lost during this time. The other direction works.
pub fn block_from_branch(branch: NodeId, during_ms: Range<u64>) -> Entry {
    let span = Span::new(during_ms.start, during_ms.end);
    Fault::OneWay { from: vec![branch], to: vec![coordinator()], span }.into()
}

/// A branch is unreachable during this time, with equal chances because it is down or because it is partitioned.
pub fn crash_or_isolate(branch: NodeId, during_ms: Range<u64>, random: &mut Random) -> Entry {
    if random.random_bool(0.5) {
        at(during_ms.start).crash_for(branch, during_ms.end - during_ms.start)
    } else {
        at(during_ms.start).isolate_for(branch, during_ms.end - during_ms.start)
    }
}

/// The coordinator's first messages to a branch all arrive again, in the same order and as late as possible.
pub fn with_replay(mut schedule: Schedule, to: NodeId) -> Schedule {
    /// Enough for the request to vote and the decision of the first transfers, or for some retries.
    const REPLAYED_MESSAGES: u32 = 8;
    let duplicate = |nth| at(0).duplicate(message(coordinator(), to, nth), MAX_DELAY_MS);
    schedule.entries.extend((1..=REPLAYED_MESSAGES).map(duplicate));
    schedule.setup.end_ms = schedule.setup.heal_ms + MESSAGE_LIFE_MS + SETTLE_MS;
    schedule
}
