//! The coordinator decides at the last moment, and tells no branch at once. It repeats its commits on a slow tick, and
//! answers branches that ask. So its first message after the requests to vote comes almost two seconds later.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;

use ch09::two_phase_commit::{
    ANSWER_MS, Answer, Branch, CommitCoordinator, CommitParticipant, MESSAGE_LIFE_MS, Outcome, Transfer,
};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// How often the coordinator sends its commits, in milliseconds.
const TICK_MS: u64 = 1_900;

/// How often a branch asks about its doubts, in milliseconds.
const ASK_MS: u64 = 900;

/// The life of the coordinator, and the transfer's number in that life.
type Id = (u32, u32);

/// What the coordinator and the branches send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Prepare(Id, u32, i64),
    Yes(Id),
    Decided(Id, bool),
    Done(Id),
    WhatOf(Vec<Id>),
}

/// What a node waits for: its next tick, or the end of its wait for messages about a transfer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Tick,
    Over(Id),
}

/// The coordinator, with the branches whose votes and acknowledgements are missing.
#[derive(Clone, Debug, Default, Hash)]
pub struct Coordinator {
    last: Id,
    ballots: BTreeMap<Id, (Transfer, BTreeSet<NodeId>)>,
    commits: BTreeMap<Id, BTreeSet<NodeId>>,
    is_ticking: bool,
}

/// The branches of a transfer.
fn branches(transfer: &Transfer) -> BTreeSet<NodeId> {
    transfer.postings.iter().map(|posting| posting.branch).collect()
}

impl Coordinator {
    /// Makes sure that there is another tick.
    fn wake(&mut self, context: &mut Context<'_, Self>) {
        if !std::mem::replace(&mut self.is_ticking, true) {
            context.set_timer(Timer::Tick, TICK_MS);
        }
    }
}

impl CommitCoordinator for Coordinator {}

impl Process for Coordinator {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Transfer;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let life = context.disk().read::<u32>("life").unwrap_or(0) + 1;
        context.disk().write("life", &life);
        context.disk().sync();
        let commits = context.disk().log::<(Id, BTreeSet<NodeId>)>("log").into_iter().flatten().collect();
        let mut coordinator = Coordinator { last: (life, 0), commits, ..Self::default() };
        coordinator.wake(context);
        coordinator
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Yes(id) => {
                let Some((_, missing)) = self.ballots.get_mut(&id) else { return };
                missing.remove(&from);
            }
            Message::Done(id) => {
                let Some(missing) = self.commits.get_mut(&id) else { return };
                missing.remove(&from);
                if missing.is_empty() {
                    self.commits.remove(&id);
                }
            }
            Message::WhatOf(ids) => {
                for id in ids.into_iter().filter(|id| !self.ballots.contains_key(id)) {
                    context.send(from, Message::Decided(id, self.commits.contains_key(&id)));
                }
            }
            Message::Prepare(..) | Message::Decided(..) => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Over(id) => {
                let Some((transfer, missing)) = self.ballots.remove(&id) else { return };
                if missing.is_empty() {
                    context.disk().append("log", &(id, branches(&transfer)));
                    context.disk().sync();
                    self.commits.insert(id, branches(&transfer));
                    self.wake(context);
                }
                let outcome = if missing.is_empty() { Outcome::Committed } else { Outcome::Aborted };
                context.output(Answer { client: transfer.client, reference: transfer.reference, outcome });
            }
            Timer::Tick if self.commits.is_empty() => {
                self.is_ticking = false;
                context.disk().remove("log");
                context.disk().sync();
            }
            Timer::Tick => {
                for (id, missing) in &self.commits {
                    missing.iter().for_each(|branch| context.send(*branch, Message::Decided(*id, true)));
                }
                context.set_timer(Timer::Tick, TICK_MS);
            }
        }
    }

    fn on_input(&mut self, transfer: Transfer, context: &mut Context<'_, Self>) {
        self.last.1 += 1;
        for posting in &transfer.postings {
            context.send(posting.branch, Message::Prepare(self.last, posting.account, posting.cents));
        }
        let missing = branches(&transfer);
        self.ballots.insert(self.last, (transfer, missing));
        context.set_timer(Timer::Over(self.last), ANSWER_MS - 1);
    }
}

/// A branch, which stores its whole state as one value. It refuses by not voting.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Participant {
    balances: BTreeMap<u32, i64>,
    doubts: BTreeMap<Id, (u32, i64)>,
    decided: BTreeSet<Id>,
}

impl Participant {
    /// Makes the state survive a crash.
    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write("state", self);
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
    type Timer = Timer;
    type Config = Branch;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let branch: Self = context.disk().read("state").unwrap_or_default();
        branch.decided.iter().for_each(|id| context.set_timer(Timer::Over(*id), MESSAGE_LIFE_MS + 1));
        if !branch.doubts.is_empty() {
            context.set_timer(Timer::Tick, ASK_MS);
        }
        branch
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Prepare(id, account, cents) => {
                if self.decided.contains(&id) || context.config().frozen.contains(&account) {
                    return;
                }
                if self.doubts.is_empty() {
                    context.set_timer(Timer::Tick, ASK_MS);
                }
                self.doubts.insert(id, (account, cents));
                self.save(context);
                context.send(from, Message::Yes(id));
            }
            Message::Decided(id, commit) => {
                if let Some((account, cents)) = self.doubts.remove(&id) {
                    if commit {
                        *self.balances.entry(account).or_default() += cents;
                    }
                    self.decided.insert(id);
                    self.save(context);
                    context.set_timer(Timer::Over(id), MESSAGE_LIFE_MS + 1);
                }
                if commit {
                    context.send(from, Message::Done(id));
                }
            }
            Message::Yes(_) | Message::Done(_) | Message::WhatOf(_) => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Over(id) => {
                self.decided.remove(&id);
                self.save(context);
            }
            Timer::Tick if self.doubts.is_empty() => {}
            Timer::Tick => {
                context.send(context.config().coordinator, Message::WhatOf(self.doubts.keys().copied().collect()));
                context.set_timer(Timer::Tick, ASK_MS);
            }
        }
    }

    fn on_input(&mut self, input: Infallible, _: &mut Context<'_, Self>) {
        match input {}
    }
}
