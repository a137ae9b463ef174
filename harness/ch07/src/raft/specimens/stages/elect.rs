//! Raft: a log in common.
//!
//! Contract: `harness/ch07/src/raft/contract.rs`. Lesson: `cargo xtask lesson raft`.
//!
//! Up to stage 1: the nodes elect a leader, which sends heartbeats. There is no log and no disk yet.

use std::collections::BTreeSet;

use ch07::raft::{Command, Config, Entry, Index, Output, Raft, Role, Term};
use harness::{Context, NodeId, Process};
use rand::RngExt as _;
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// A candidate asks for a vote.
    RequestVote { term: Term },
    /// The answer to a request for a vote. A refusal is sent as well, because of its term.
    Vote { term: Term, granted: bool },
    /// The leader's heartbeat. From stage 2 on, it carries entries to append.
    Append { term: Term },
    /// The answer to a heartbeat. Its term tells an old leader that it has been replaced.
    AppendReply { term: Term },
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// The election timeout: no leader was heard from for too long.
    Election,
    /// It is time for the leader to send a heartbeat.
    Heartbeat,
}

/// A node's in-memory state. What must survive a crash is on the disk as well.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    role: Role,
    term: Term,
    /// The node that this node has voted for in this term.
    vote: Option<NodeId>,
    /// The nodes that have voted for this candidate. It is a set, so that a duplicate counts once.
    votes: BTreeSet<NodeId>,
    // Stage 2 adds the log and the commit index.
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Command;
    type Output = Output;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // Stage 4: read the disk.
        let node = Node { role: Role::Follower, term: 0, vote: None, votes: BTreeSet::new() };
        node.wait_for_a_leader(context);
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // Terms are compared before anything else, also in answers.
        if message.term() > self.term {
            self.step_down(message.term(), context);
        }
        let current = message.term() == self.term;
        match message {
            Message::RequestVote { .. } if current => self.answer_candidate(from, context),
            Message::RequestVote { .. } => context.send(from, Message::Vote { term: self.term, granted: false }),
            Message::Vote { granted: true, .. } if current && self.role == Role::Candidate => {
                self.votes.insert(from);
                self.count_votes(context);
            }
            Message::Append { .. } => {
                if current {
                    self.follow(context);
                }
                context.send(from, Message::AppendReply { term: self.term });
            }
            Message::Vote { .. } | Message::AppendReply { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Election => self.stand_for_election(context),
            Timer::Heartbeat => self.tell_all(context),
        }
    }

    fn on_input(&mut self, command: Command, context: &mut Context<'_, Self>) {
        let _ = (command, &context);
        todo!("stage 2: who may append it?")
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
        todo!("stage 2: index 1 is the first")
    }
}

impl Message {
    fn term(&self) -> Term {
        match self {
            Message::RequestVote { term, .. }
            | Message::Vote { term, .. }
            | Message::Append { term, .. }
            | Message::AppendReply { term, .. } => *term,
        }
    }
}

/// Election.
impl Node {
    /// Starts the election timeout again. It is random each time, so that two rival candidates don't collide forever.
    fn wait_for_a_leader(&self, context: &mut Context<'_, Self>) {
        let Config { election_least_ms, election_most_ms, .. } = *context.config();
        let after_ms = context.random().random_range(election_least_ms..=election_most_ms);
        context.set_timer(Timer::Election, after_ms);
    }

    /// Enters a later term, as a follower that has not voted.
    fn step_down(&mut self, term: Term, context: &mut Context<'_, Self>) {
        if self.role == Role::Leader {
            context.cancel_timer(&Timer::Heartbeat);
            // A leader has no election timer running, so it needs one again.
            self.wait_for_a_leader(context);
        }
        self.term = term;
        self.vote = None;
        self.role = Role::Follower;
    }

    fn stand_for_election(&mut self, context: &mut Context<'_, Self>) {
        self.term += 1;
        self.role = Role::Candidate;
        self.vote = Some(context.me());
        self.votes = BTreeSet::from([context.me()]);
        self.wait_for_a_leader(context);
        context.broadcast(Message::RequestVote { term: self.term });
    }

    /// Grants the vote, unless this node has voted for another node in this term.
    fn answer_candidate(&mut self, candidate: NodeId, context: &mut Context<'_, Self>) {
        let granted = self.vote.is_none_or(|vote| vote == candidate);
        if granted {
            self.vote = Some(candidate);
            self.wait_for_a_leader(context);
        }
        context.send(candidate, Message::Vote { term: self.term, granted });
    }

    fn count_votes(&mut self, context: &mut Context<'_, Self>) {
        if self.votes.len() > context.node_count() / 2 {
            self.role = Role::Leader;
            context.cancel_timer(&Timer::Election);
            self.tell_all(context);
        }
    }

    /// Follows the leader of this term. A candidate keeps its vote, or else it could vote twice in this term.
    fn follow(&mut self, context: &mut Context<'_, Self>) {
        self.role = Role::Follower;
        self.wait_for_a_leader(context);
    }

    /// Sends a heartbeat to all followers, and sets the timer for the next one.
    fn tell_all(&self, context: &mut Context<'_, Self>) {
        context.broadcast(Message::Append { term: self.term });
        context.set_timer(Timer::Heartbeat, context.config().heartbeat_ms);
    }
}
