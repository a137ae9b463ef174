//! Elections, without a log and without a disk.

use std::collections::BTreeSet;

use ch07::raft::{Command, Config, Entry, Index, Output, Raft, Role, Term};
use harness::{Context, NodeId, Process};
use rand::RngExt as _;
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    RequestVote { term: Term },
    Vote { term: Term, granted: bool },
    Append { term: Term },
    AppendReply { term: Term },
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
}

impl Node {
    fn reset_timer(&self, context: &mut Context<'_, Self>) {
        let config = *context.config();
        let ms = context.random().random_range(config.election_least_ms..=config.election_most_ms);
        context.set_timer(Timer::Election, ms);
    }

    fn heartbeat(&self, context: &mut Context<'_, Self>) {
        context.broadcast(Message::Append { term: self.term });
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
        let node = Node { role: Role::Follower, term: 0, vote: None, votes: BTreeSet::new() };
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
            self.role = Role::Follower;
        }
        match message {
            Message::RequestVote { .. } => {
                let granted = term == self.term && (self.vote.is_none() || self.vote == Some(from));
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
                        self.heartbeat(context);
                    }
                }
            }
            Message::Append { .. } => {
                if term == self.term {
                    self.role = Role::Follower;
                    self.reset_timer(context);
                }
                context.send(from, Message::AppendReply { term: self.term });
            }
            Message::AppendReply { .. } => {}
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
                context.broadcast(Message::RequestVote { term: self.term });
            }
            Timer::Heartbeat => self.heartbeat(context),
        }
    }

    fn on_input(&mut self, command: Command, context: &mut Context<'_, Self>) {
        let _ = (command, &context);
        todo!("stage 2")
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
        let _ = index;
        todo!("stage 2")
    }
}
