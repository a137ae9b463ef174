//! Leaders change safely, but there is no disk.

use std::collections::{BTreeMap, BTreeSet};

use ch07::raft::{Command, Config, Entry, Index, Output, Raft, Role, Term};
use harness::{Context, NodeId, Process};
use rand::RngExt as _;
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    RequestVote { term: Term, last: (Term, Index) },
    Vote { term: Term, granted: bool },
    Append { term: Term, prev: Index, prev_term: Term, entries: Vec<Entry>, commit: Index },
    AppendReply { term: Term, ok: bool, index: Index },
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Election,
    Heartbeat,
}

/// A node's state.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    role: Role,
    term: Term,
    vote: Option<NodeId>,
    votes: BTreeSet<NodeId>,
    leader: Option<NodeId>,
    log: Vec<Entry>,
    commit: Index,
    applied: Index,
    next: BTreeMap<NodeId, Index>,
    matched: BTreeMap<NodeId, Index>,
}

impl Node {
    fn reset_timer(&self, context: &mut Context<'_, Self>) {
        let config = *context.config();
        let ms = context.random().random_range(config.election_least_ms..=config.election_most_ms);
        context.set_timer(Timer::Election, ms);
    }

    fn last(&self) -> Index {
        self.log.len() as Index
    }

    fn term_at(&self, index: Index) -> Term {
        if index == 0 { 0 } else { self.log[index as usize - 1].term }
    }

    fn send_append(&self, to: NodeId, context: &mut Context<'_, Self>) {
        let prev = self.next[&to] - 1;
        let entries = self.log[prev as usize..].to_vec();
        context.send(
            to,
            Message::Append { term: self.term, prev, prev_term: self.term_at(prev), entries, commit: self.commit },
        );
    }

    fn apply(&mut self, context: &mut Context<'_, Self>) {
        while self.applied < self.commit {
            self.applied += 1;
            if let Some(command) = self.log[self.applied as usize - 1].command {
                context.output(Output::Applied { index: self.applied, command });
            }
        }
    }

    fn heartbeat(&self, context: &mut Context<'_, Self>) {
        for to in self.next.keys() {
            self.send_append(*to, context);
        }
        let ms = context.config().heartbeat_ms;
        context.set_timer(Timer::Heartbeat, ms);
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Command;
    type Output = Output;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let node = Node {
            role: Role::Follower,
            term: 0,
            vote: None,
            votes: BTreeSet::new(),
            leader: None,
            log: Vec::new(),
            commit: 0,
            applied: 0,
            next: BTreeMap::new(),
            matched: BTreeMap::new(),
        };
        node.reset_timer(context);
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let term = match &message {
            Message::RequestVote { term, .. }
            | Message::Vote { term, .. }
            | Message::Append { term, .. }
            | Message::AppendReply { term, .. } => *term,
        };
        if term > self.term {
            if self.role == Role::Leader {
                context.cancel_timer(&Timer::Heartbeat);
                self.reset_timer(context);
            }
            self.term = term;
            self.vote = None;
            self.leader = None;
            self.role = Role::Follower;
        }
        match message {
            Message::RequestVote { last, .. } => {
                let is_up_to_date = last >= (self.term_at(self.last()), self.last());
                let granted = term == self.term && is_up_to_date && (self.vote.is_none() || self.vote == Some(from));
                if granted {
                    self.vote = Some(from);
                    self.reset_timer(context);
                }
                context.send(from, Message::Vote { term: self.term, granted });
            }
            Message::Vote { granted, .. } => {
                if self.role == Role::Candidate && term == self.term && granted {
                    self.votes.insert(from);
                    if self.votes.len() > context.node_count() / 2 {
                        self.role = Role::Leader;
                        context.cancel_timer(&Timer::Election);
                        for peer in context.peers() {
                            self.next.insert(peer, self.last() + 1);
                            self.matched.insert(peer, 0);
                        }
                        self.heartbeat(context);
                    }
                }
            }
            Message::Append { prev, prev_term, entries, commit, .. } => {
                if term < self.term {
                    context.send(from, Message::AppendReply { term: self.term, ok: false, index: 0 });
                    return;
                }
                self.role = Role::Follower;
                self.leader = Some(from);
                self.reset_timer(context);
                if prev > self.last() || self.term_at(prev) != prev_term {
                    context.send(from, Message::AppendReply { term: self.term, ok: false, index: prev });
                    return;
                }
                let mut index = prev;
                for entry in entries {
                    index += 1;
                    if index <= self.last() && self.term_at(index) != entry.term {
                        self.log.truncate(index as usize - 1);
                    }
                    if index > self.last() {
                        self.log.push(entry);
                    }
                }
                self.commit = self.commit.max(commit.min(index));
                self.apply(context);
                context.send(from, Message::AppendReply { term: self.term, ok: true, index });
            }
            Message::AppendReply { ok, index, .. } => {
                if self.role != Role::Leader || term != self.term {
                    return;
                }
                if ok {
                    let matched = self.matched[&from].max(index);
                    self.matched.insert(from, matched);
                    self.next.insert(from, matched + 1);
                    for n in self.commit + 1..=self.last() {
                        let count = 1 + self.matched.values().filter(|m| **m >= n).count();
                        if count > context.node_count() / 2 && self.term_at(n) == self.term {
                            self.commit = n;
                        }
                    }
                    self.apply(context);
                } else {
                    let next = index.max(self.matched[&from] + 1);
                    if next < self.next[&from] {
                        self.next.insert(from, next);
                        self.send_append(from, context);
                    }
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Election => {
                self.term += 1;
                self.role = Role::Candidate;
                self.vote = Some(context.me());
                self.votes.clear();
                self.votes.insert(context.me());
                self.reset_timer(context);
                context.broadcast(Message::RequestVote {
                    term: self.term,
                    last: (self.term_at(self.last()), self.last()),
                });
            }
            Timer::Heartbeat => self.heartbeat(context),
        }
    }

    fn on_input(&mut self, command: Command, context: &mut Context<'_, Self>) {
        if self.role != Role::Leader {
            context.output(Output::NotLeader { command, leader: self.leader });
            return;
        }
        self.log.push(Entry { term: self.term, command: Some(command) });
        for peer in context.peers() {
            self.send_append(peer, context);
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
