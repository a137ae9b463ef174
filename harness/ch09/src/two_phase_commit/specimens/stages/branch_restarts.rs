//! All of it or nothing.
//!
//! Contract: `harness/ch09/src/two_phase_commit/contract.rs`. Lesson: `cargo xtask lesson two_phase_commit`.
//!
//! Up to stage 3: a branch keeps its yes votes and the decisions in a log. The coordinator has nothing on its disk yet.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;

use ch09::two_phase_commit::{Answer, Branch, CommitCoordinator, CommitParticipant, Outcome, Posting, Transfer};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need this in stage 5.
#[allow(unused_imports)]
use ch09::two_phase_commit::MESSAGE_LIFE_MS;

/// How long the coordinator waits for votes.
const VOTES_MS: u64 = 300;

/// How long a branch in doubt waits before it asks for the decision.
const AGAIN_MS: u64 = 200;

const LOG: &str = "log";

/// The number of a transfer.
pub type Id = u64;

/// What the coordinator and the branches send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// The coordinator asks a branch for its vote.
    Prepare { id: Id, posting: Posting },
    /// A branch votes. After a yes, it is in doubt until it hears the decision.
    Vote { id: Id, yes: bool },
    /// The coordinator tells a branch the decision.
    Decided { id: Id, commit: bool },
    /// A branch in doubt asks for the decision.
    WhatOf { id: Id },
    // Stage 5: an acknowledgement.
}

/// What the coordinator waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Waiting {
    /// The votes on this transfer.
    Votes(Id),
}

/// What a branch waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Alarm {
    /// The decision on this transfer.
    InDoubt(Id),
}

/// The coordinator, which decides each transfer.
#[derive(Clone, Debug, Default, Hash)]
pub struct Coordinator {
    transfers: u64,
    /// The transfers that are being voted on, each with the branches whose votes are missing.
    ballots: BTreeMap<Id, (Transfer, BTreeSet<NodeId>)>,
    /// The committed transfers, because a branch may ask about them later.
    commits: BTreeSet<Id>,
}

impl CommitCoordinator for Coordinator {}

impl Process for Coordinator {
    type Message = Message;
    type Timer = Waiting;
    type Config = ();
    type Input = Transfer;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        // Stage 4: read what was decided before the crash.
        Coordinator::default()
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Vote { id, yes } => {
                let Some((_, missing)) = self.ballots.get_mut(&id) else { return };
                missing.remove(&from);
                // The first no aborts the transfer, and the last yes commits it.
                if !yes || missing.is_empty() {
                    self.decide(id, yes, context);
                }
            }
            // While the votes are still coming in, "not committed" does not mean "aborted".
            Message::WhatOf { id } if self.ballots.contains_key(&id) => {}
            Message::WhatOf { id } => context.send(from, Message::Decided { id, commit: self.commits.contains(&id) }),
            Message::Prepare { .. } | Message::Decided { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Waiting, context: &mut Context<'_, Self>) {
        // Nothing is decided while a vote is missing, so the coordinator may abort.
        let Waiting::Votes(id) = timer;
        self.decide(id, false, context);
    }

    fn on_input(&mut self, transfer: Transfer, context: &mut Context<'_, Self>) {
        self.transfers += 1;
        let id = self.transfers;
        for &posting in &transfer.postings {
            context.send(posting.branch, Message::Prepare { id, posting });
        }
        let missing = transfer.postings.iter().map(|posting| posting.branch).collect();
        self.ballots.insert(id, (transfer, missing));
        context.set_timer(Waiting::Votes(id), VOTES_MS);
    }
}

impl Coordinator {
    /// Ends the vote on a transfer, and tells the client and the branches.
    fn decide(&mut self, id: Id, commit: bool, context: &mut Context<'_, Self>) {
        let Some((Transfer { client, reference, postings }, _)) = self.ballots.remove(&id) else { return };
        context.cancel_timer(&Waiting::Votes(id));
        if commit {
            self.commits.insert(id);
        }
        let outcome = if commit { Outcome::Committed } else { Outcome::Aborted };
        context.output(Answer { client, reference, outcome });
        for posting in postings {
            context.send(posting.branch, Message::Decided { id, commit });
        }
    }
}

/// A record of a branch's log.
#[derive(Clone, Debug, Serialize, Deserialize)]
enum Record {
    /// A yes vote, and what to do if the transfer commits.
    Prepared(Id, Posting),
    /// Whether a transfer has committed. The balance follows from this record, so a crash cannot separate the two.
    Decided(Id, bool),
}

/// A branch, which votes, waits, and does what was decided.
#[derive(Clone, Debug, Default, Hash)]
pub struct Participant {
    balances: BTreeMap<u32, i64>,
    /// The transfers in doubt: this branch has voted yes, and has not heard the decision.
    prepared: BTreeMap<Id, Posting>,
    /// The decided transfers. Without them, a late copy of a Prepare would look like a new transfer.
    decided: BTreeSet<Id>,
}

impl CommitParticipant for Participant {
    fn balances(&self) -> BTreeMap<u32, i64> {
        self.balances.clone()
    }

    fn in_doubt(&self) -> usize {
        self.prepared.len()
    }
}

impl Process for Participant {
    type Message = Message;
    type Timer = Alarm;
    type Config = Branch;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let mut participant = Participant::default();
        // `flatten` skips torn records. Good records may follow them.
        context.disk().log(LOG).into_iter().flatten().for_each(|record| participant.replay(record));
        // Timers don't survive a crash.
        for id in participant.prepared.keys() {
            context.set_timer(Alarm::InDoubt(*id), 0);
        }
        participant
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Prepare { id, posting } if !self.decided.contains(&id) => {
                let yes = !context.config().frozen.contains(&posting.account);
                if yes && !self.prepared.contains_key(&id) {
                    self.write(Record::Prepared(id, posting), context);
                    context.set_timer(Alarm::InDoubt(id), AGAIN_MS);
                }
                context.send(from, Message::Vote { id, yes });
            }
            Message::Decided { id, commit } if self.prepared.contains_key(&id) => {
                self.write(Record::Decided(id, commit), context);
                context.cancel_timer(&Alarm::InDoubt(id));
            }
            Message::Prepare { .. } | Message::Decided { .. } | Message::Vote { .. } | Message::WhatOf { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Alarm, context: &mut Context<'_, Self>) {
        // After a yes, a branch may neither commit nor abort by itself. It can only keep asking.
        let Alarm::InDoubt(id) = timer;
        context.send(context.config().coordinator, Message::WhatOf { id });
        context.set_timer(Alarm::InDoubt(id), AGAIN_MS);
    }

    fn on_input(&mut self, input: Infallible, _: &mut Context<'_, Self>) {
        match input {}
    }
}

impl Participant {
    /// Does what was decided about a transfer in doubt.
    fn finish(&mut self, id: Id, commit: bool) {
        let Some(posting) = self.prepared.remove(&id) else { return };
        if commit {
            *self.balances.entry(posting.account).or_default() += posting.cents;
        }
        self.decided.insert(id);
    }

    /// Applies a record to the state in memory, when the record is written and again after every crash.
    fn replay(&mut self, record: Record) {
        match record {
            Record::Prepared(id, posting) => {
                self.prepared.insert(id, posting);
            }
            Record::Decided(id, commit) => self.finish(id, commit),
        }
    }

    /// Syncs a record and applies it. So a message that is sent afterwards stays true after a crash.
    fn write(&mut self, record: Record, context: &mut Context<'_, Self>) {
        context.disk().append(LOG, &record);
        context.disk().sync();
        self.replay(record);
    }
}
