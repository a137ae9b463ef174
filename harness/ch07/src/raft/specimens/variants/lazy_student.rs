//! Raft with one timer and one value on the disk. Entries travel only with heartbeats, once each, in limited batches.
//! A refusal says where each term ends in the follower's log, so the leader finds the common part in one step.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use ch07::raft::{Command, Config, Entry, Index, Output, Raft, Role, Term};
use harness::{Context, NodeId, Process};
use rand::RngExt as _;
use serde::{Deserialize, Serialize};

const HEARTBEAT_MS: u64 = 50;
const ELECTION_MS: RangeInclusive<u64> = 350..=650;
/// Even on a low-bandwidth link, a full batch arrives well before an election timeout.
const BATCH: usize = 100;
const STORED: &str = "stored";

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Body {
    RequestVote { last: (Term, usize) },
    Vote,
    Append { after: usize, after_term: Term, entries: Vec<Entry>, commit: usize },
    Holds(usize),
    Refused(BTreeMap<Term, usize>),
    LaterTerm,
}

/// The next heartbeat of a leader, and the election timeout of any other node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Tick;

#[derive(Clone, Debug, Hash)]
pub struct Node {
    term: Term,
    vote: Option<NodeId>,
    log: Vec<Entry>,
    role: Role,
    leader: Option<NodeId>,
    commit: usize,
    voters: BTreeSet<NodeId>,
    sent: BTreeMap<NodeId, usize>,
    held: BTreeMap<NodeId, usize>,
}

fn wait(context: &mut Context<'_, Node>) {
    let timeout = context.random().random_range(ELECTION_MS);
    context.set_timer(Tick, timeout);
}

impl Node {
    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write(STORED, &(self.term, self.vote, &self.log));
        context.disk().sync();
    }

    fn term_at(&self, index: usize) -> Term {
        self.log[..index].last().map_or(0, |entry| entry.term)
    }

    fn last(&self) -> (Term, usize) {
        (self.term_at(self.log.len()), self.log.len())
    }

    /// The index of the last entry of each term.
    fn ends(&self) -> BTreeMap<Term, usize> {
        self.log.iter().map(|entry| entry.term).zip(1..).collect()
    }

    fn append(&mut self, command: Option<Command>, context: &mut Context<'_, Self>) {
        self.log.push(Entry { term: self.term, command });
        self.save(context);
    }

    fn heartbeat(&mut self, context: &mut Context<'_, Self>) {
        for (peer, after) in self.sent.clone() {
            let end = self.log.len().min(after + BATCH);
            let (after_term, entries) = (self.term_at(after), self.log[after..end].to_vec());
            context.send(peer, (self.term, Body::Append { after, after_term, entries, commit: self.commit }));
            self.sent.insert(peer, end);
        }
        context.set_timer(Tick, HEARTBEAT_MS);
    }

    fn apply(&mut self, up_to: usize, context: &mut Context<'_, Self>) {
        while self.commit < up_to {
            self.commit += 1;
            if let Some(command) = self.log[self.commit - 1].command {
                context.output(Output::Applied { index: self.commit as Index, command });
            }
        }
    }
}

impl Process for Node {
    type Message = (Term, Body);
    type Timer = Tick;
    type Config = Config;
    type Input = Command;
    type Output = Output;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        wait(context);
        let (term, vote, log) = context.disk().read(STORED).unwrap_or_default();
        let (voters, sent, held) = Default::default();
        Node { term, vote, log, role: Role::Follower, leader: None, commit: 0, voters, sent, held }
    }

    fn on_message(&mut self, from: NodeId, (term, body): (Term, Body), context: &mut Context<'_, Self>) {
        if term < self.term {
            context.send(from, (self.term, Body::LaterTerm));
            return;
        }
        if term > self.term {
            if self.role == Role::Leader {
                wait(context);
            }
            (self.term, self.vote, self.role, self.leader) = (term, None, Role::Follower, None);
            self.save(context);
        }
        let others_needed = context.node_count() / 2;
        match body {
            Body::RequestVote { last } if self.vote.is_none() && last >= self.last() => {
                self.vote = Some(from);
                self.save(context);
                context.send(from, (term, Body::Vote));
                wait(context);
            }
            Body::Vote if self.role == Role::Candidate => {
                self.voters.insert(from);
                if self.voters.len() >= others_needed {
                    self.role = Role::Leader;
                    self.sent = context.peers().map(|peer| (peer, self.log.len())).collect();
                    self.held.clear();
                    self.append(None, context);
                    self.heartbeat(context);
                }
            }
            Body::Append { after, after_term, entries, commit } => {
                (self.role, self.leader) = (Role::Follower, Some(from));
                wait(context);
                if after > self.log.len() || self.term_at(after) != after_term {
                    context.send(from, (term, Body::Refused(self.ends())));
                    return;
                }
                let end = after + entries.len();
                if !self.log[after..].starts_with(&entries) {
                    self.log.truncate(after);
                    self.log.extend(entries);
                    self.save(context);
                }
                self.apply(commit.min(end), context);
                context.send(from, (term, Body::Holds(end)));
            }
            Body::Holds(end) if self.role == Role::Leader => {
                let held = self.held.entry(from).or_default();
                *held = end.max(*held);
                let copies = self.held.values().filter(|&&held| held >= end).count();
                if copies >= others_needed && self.term_at(end) == term {
                    self.apply(end, context);
                }
            }
            Body::Refused(theirs) if self.role == Role::Leader => {
                let common = self.ends().iter().filter_map(|(term, end)| Some(*end.min(theirs.get(term)?))).max();
                self.sent.insert(from, common.max(self.held.get(&from).copied()).unwrap_or(0));
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Tick, context: &mut Context<'_, Self>) {
        if self.role == Role::Leader {
            self.heartbeat(context);
            return;
        }
        (self.term, self.vote, self.role, self.leader) = (self.term + 1, Some(context.me()), Role::Candidate, None);
        self.voters.clear();
        self.save(context);
        context.broadcast((self.term, Body::RequestVote { last: self.last() }));
        wait(context);
    }

    fn on_input(&mut self, command: Command, context: &mut Context<'_, Self>) {
        if self.role == Role::Leader {
            self.append(Some(command), context);
        } else {
            context.output(Output::NotLeader { command, leader: self.leader });
        }
    }
}

impl Raft for Node {
    fn role(&self) -> Role {
        self.role
    }

    fn term(&self) -> Term {
        self.term
    }

    fn vote(&self) -> Option<NodeId> {
        self.vote
    }

    fn entry(&self, index: Index) -> Option<Entry> {
        self.log.get(index as usize - 1).copied()
    }
}
