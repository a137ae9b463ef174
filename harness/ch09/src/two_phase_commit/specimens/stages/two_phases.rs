//! All of it or nothing.
//!
//! Contract: `harness/ch09/src/two_phase_commit/contract.rs`. Lesson: `cargo xtask lesson two_phase_commit`.
//!
//! Up to stage 1: the coordinator collects the votes, and tells the branches its decision. Both still rely on every
//! message arriving exactly once.

use std::collections::BTreeMap;
use std::convert::Infallible;

use ch09::two_phase_commit::{Answer, Branch, CommitCoordinator, CommitParticipant, Outcome, Posting, Transfer};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need this in stage 5.
#[allow(unused_imports)]
use ch09::two_phase_commit::MESSAGE_LIFE_MS;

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
    // Stage 2: a question. Stage 5: an acknowledgement.
}

/// What the coordinator waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Waiting {
    // Stage 2: one timer runs for each value. So which transfer's votes is it waiting for?
}

/// What a branch waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Alarm {
    // Stage 2: what does a branch do when it hears nothing?
}

/// The coordinator, which decides each transfer.
#[derive(Clone, Debug, Default, Hash)]
pub struct Coordinator {
    transfers: u64,
    /// The transfers that are being voted on, each with its votes so far.
    ballots: BTreeMap<Id, (Transfer, BTreeMap<NodeId, bool>)>,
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
                let Some((transfer, votes)) = self.ballots.get_mut(&id) else { return };
                votes.insert(from, yes);
                // An abort that was sent at the first no could overtake a Prepare, and leave that branch in doubt.
                if votes.len() == transfer.postings.len() {
                    let commit = votes.values().all(|yes| *yes);
                    self.decide(id, commit, context);
                }
            }
            Message::Prepare { .. } | Message::Decided { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Waiting, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        todo!("stage 2: a vote may never come")
    }

    fn on_input(&mut self, transfer: Transfer, context: &mut Context<'_, Self>) {
        self.transfers += 1;
        let id = self.transfers;
        for &posting in &transfer.postings {
            context.send(posting.branch, Message::Prepare { id, posting });
        }
        self.ballots.insert(id, (transfer, BTreeMap::new()));
    }
}

impl Coordinator {
    /// Ends the vote on a transfer, and tells the client and the branches.
    fn decide(&mut self, id: Id, commit: bool, context: &mut Context<'_, Self>) {
        let Some((Transfer { client, reference, postings }, _)) = self.ballots.remove(&id) else { return };
        let outcome = if commit { Outcome::Committed } else { Outcome::Aborted };
        context.output(Answer { client, reference, outcome });
        for posting in postings {
            context.send(posting.branch, Message::Decided { id, commit });
        }
    }
}

/// A branch, which votes, waits, and does what was decided.
#[derive(Clone, Debug, Default, Hash)]
pub struct Participant {
    balances: BTreeMap<u32, i64>,
    /// The transfers in doubt: this branch has voted yes, and has not heard the decision.
    prepared: BTreeMap<Id, Posting>,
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

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        // Stage 3: read what is done, and what is in doubt.
        Participant::default()
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Prepare { id, posting } => {
                let yes = !context.config().frozen.contains(&posting.account);
                if yes {
                    self.prepared.insert(id, posting);
                }
                context.send(from, Message::Vote { id, yes });
            }
            Message::Decided { id, commit } => self.finish(id, commit),
            Message::Vote { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Alarm, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        todo!("stage 2: if in doubt, ask")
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
    }
}
