//! The coordinator decides each transfer a fixed time after its request, and so in the order of their numbers. A branch
//! refuses by silence, asks by repeating its yes, and keeps one number for all finished transfers: the highest decided.
//! Each node stores one value, and the coordinator deletes a commit once all of its branches have acknowledged it.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;

use ch09::two_phase_commit::{Answer, Branch, CommitCoordinator, CommitParticipant, Outcome, Transfer};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// How long the votes may take. Without faults they need 20 ms.
const VOTING_MS: u64 = 100;
/// How often questions and commits are repeated.
const REPEAT_MS: u64 = 500;
/// The name of the one value on each disk.
const STATE: &str = "state";

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Prepare { id: u64, account: u32, cents: i64 },
    Yes(u64),
    Decision { id: u64, commit: bool },
    Done(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Waiting {
    Votes(u64),
    Repeat,
}

#[derive(Clone, Debug, Hash)]
pub struct Coordinator {
    last: u64,
    /// The undecided transfers, each with the branches that have voted yes.
    open: BTreeMap<u64, (Transfer, BTreeSet<NodeId>)>,
    /// The commits that a branch has yet to acknowledge.
    owed: BTreeSet<(u64, NodeId)>,
}

impl Coordinator {
    fn save(&self, context: &mut Context<'_, Self>) {
        // As bytes, the number takes the same room however large it is.
        context.disk().write(STATE, &(self.last.to_le_bytes(), &self.owed));
        context.disk().sync();
    }

    fn decide_oldest(&mut self, context: &mut Context<'_, Self>) {
        let Some((id, (transfer, voters))) = self.open.pop_first() else { return };
        let mut outcome = Outcome::Aborted;
        if voters.len() == transfer.postings.len() {
            outcome = Outcome::Committed;
            self.owed.extend(voters.into_iter().map(|branch| (id, branch)));
            self.save(context);
        }
        context.output(Answer { client: transfer.client, reference: transfer.reference, outcome });
    }
}

impl CommitCoordinator for Coordinator {}

impl Process for Coordinator {
    type Message = Message;
    type Timer = Waiting;
    type Config = ();
    type Input = Transfer;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer(Waiting::Repeat, REPEAT_MS);
        let (last, owed) = context.disk().read(STATE).unwrap_or_default();
        Coordinator { last: u64::from_le_bytes(last), open: BTreeMap::new(), owed }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Yes(id) => match self.open.get_mut(&id) {
                Some((_, voters)) => _ = voters.insert(from),
                None => context.send(from, Message::Decision { id, commit: self.owed.contains(&(id, from)) }),
            },
            Message::Done(id) if self.owed.remove(&(id, from)) => self.save(context),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Waiting, context: &mut Context<'_, Self>) {
        match timer {
            Waiting::Votes(_) => self.decide_oldest(context),
            Waiting::Repeat => {
                for &(id, branch) in &self.owed {
                    context.send(branch, Message::Decision { id, commit: true });
                }
                context.set_timer(timer, REPEAT_MS);
            }
        }
    }

    fn on_input(&mut self, transfer: Transfer, context: &mut Context<'_, Self>) {
        self.last += 1;
        self.save(context);
        let id = self.last;
        for posting in &transfer.postings {
            context.send(posting.branch, Message::Prepare { id, account: posting.account, cents: posting.cents });
        }
        self.open.insert(id, (transfer, BTreeSet::new()));
        context.set_timer(Waiting::Votes(id), VOTING_MS);
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Participant {
    /// All transfers up to this number are decided, so a `Prepare` for one of them is stale.
    decided: u64,
    doubts: BTreeMap<u64, (u32, i64)>,
    balances: BTreeMap<u32, i64>,
}

impl Participant {
    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write(STATE, &(self.decided.to_le_bytes(), &self.doubts, &self.balances));
        context.disk().sync();
    }
}

impl CommitParticipant for Participant {
    fn balances(&self) -> BTreeMap<u32, i64> {
        self.balances.clone()
    }

    fn in_doubt(&self) -> usize {
        self.doubts.len()
    }
}

impl Process for Participant {
    type Message = Message;
    type Timer = ();
    type Config = Branch;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer((), REPEAT_MS);
        let (decided, doubts, balances) = context.disk().read(STATE).unwrap_or_default();
        Participant { decided: u64::from_le_bytes(decided), doubts, balances }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Prepare { id, account, cents } => {
                if id > self.decided && !context.config().frozen.contains(&account) {
                    self.doubts.insert(id, (account, cents));
                    self.save(context);
                    context.send(from, Message::Yes(id));
                }
            }
            Message::Decision { id, commit } => {
                if let Some((account, cents)) = self.doubts.remove(&id) {
                    self.decided = self.decided.max(id);
                    if commit {
                        // Commits arrive in any order, so a sum may overflow on the way to a balance that fits.
                        let balance = self.balances.entry(account).or_default();
                        *balance = balance.wrapping_add(cents);
                    }
                    self.save(context);
                }
                if commit {
                    context.send(from, Message::Done(id));
                }
            }
            Message::Yes(_) | Message::Done(_) => {}
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        let coordinator = context.config().coordinator;
        for &id in self.doubts.keys() {
            context.send(coordinator, Message::Yes(id));
        }
        context.set_timer((), REPEAT_MS);
    }

    fn on_input(&mut self, input: Infallible, _: &mut Context<'_, Self>) {
        match input {}
    }
}
