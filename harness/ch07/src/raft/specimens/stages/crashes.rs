//! Raft: a log in common.
//!
//! Contract: `harness/ch07/src/raft/contract.rs`. Lesson: `cargo xtask lesson raft`.
//!
//! Up to stage 4: the term, the vote and the log are on the disk. Recovery is still slow: a repair goes back entry by
//! entry, and entries are sent until they are acknowledged.

use std::collections::{BTreeMap, BTreeSet};

use ch07::raft::{Command, Config, Entry, Index, Output, Raft, Role, Term};
use harness::{Context, NodeId, Process};
use rand::RngExt as _;
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// A candidate asks for a vote, and says how far its log goes.
    RequestVote { term: Term, last_term: Term, last_index: Index },
    /// The answer to a request for a vote. A refusal is sent as well, because of its term.
    Vote { term: Term, granted: bool },
    /// The leader's entries after `prev_index`, if any, and how far the log is committed. It is also the heartbeat.
    Append { term: Term, prev_index: Index, prev_term: Term, entries: Vec<Entry>, commit: Index },
    /// If the follower has accepted, the logs agree up to `index`. If it has refused, they do not agree at `index`.
    AppendReply { term: Term, accepted: bool, index: Index },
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
    /// The sender of the last heartbeat.
    leader: Option<NodeId>,
    /// The entry with index 1 is at position 0.
    log: Vec<Entry>,
    commit: Index,
    applied: Index,
    /// At a leader: the index of the next entry to send to each follower.
    next: BTreeMap<NodeId, Index>,
    /// At a leader: the index up to which each follower's log is known to agree with its own.
    matched: BTreeMap<NodeId, Index>,
}

const BALLOT: &str = "ballot";
const LOG: &str = "log";

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Command;
    type Output = Output;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let (term, vote) = context.disk().read(BALLOT).unwrap_or((0, None));
        let log: Vec<Entry> = context.disk().log(LOG).into_iter().map_while(Result::ok).collect();
        // A torn record was never acknowledged. It is cut off, or else the next record would be written after it.
        context.disk().keep(LOG, 0..log.len());
        let node = Node {
            role: Role::Follower,
            term,
            vote,
            votes: BTreeSet::new(),
            leader: None,
            log,
            commit: 0,
            applied: 0,
            next: BTreeMap::new(),
            matched: BTreeMap::new(),
        };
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
            // A log that is less up to date than this one may lack a committed entry (§5.4.1).
            Message::RequestVote { last_term, last_index, .. }
                if current && (last_term, last_index) >= (self.last_term(), self.last_index()) =>
            {
                self.answer_candidate(from, context);
            }
            Message::RequestVote { .. } => context.send(from, Message::Vote { term: self.term, granted: false }),
            Message::Vote { granted: true, .. } if current && self.role == Role::Candidate => {
                self.votes.insert(from);
                self.count_votes(context);
            }
            Message::Append { prev_index, prev_term, entries, commit, .. } if current => {
                self.follow(from, context);
                if prev_index > self.last_index() || self.term_at(prev_index) != prev_term {
                    self.refuse(from, prev_index, context);
                } else {
                    self.append(from, prev_index, entries, commit, context);
                }
            }
            // The term in this refusal tells an old leader that it has been replaced. The index does not matter.
            Message::Append { .. } => self.refuse(from, 0, context),
            Message::AppendReply { accepted, index, .. } if current && self.role == Role::Leader => {
                if accepted {
                    self.on_accepted(from, index, context);
                } else {
                    self.on_refused(from, index, context);
                }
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
        if self.role != Role::Leader {
            context.output(Output::NotLeader { command, leader: self.leader });
            return;
        }
        let entry = Entry { term: self.term, command: Some(command) };
        // The leader counts its own log towards a majority, so it has to sync the entry too.
        context.disk().append(LOG, &entry);
        context.disk().sync();
        self.log.push(entry);
        for peer in context.peers() {
            self.replicate(peer, context);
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

    /// Syncs the term and the vote. This comes before any message that depends on them, or a node could vote twice.
    fn save_ballot(&self, context: &mut Context<'_, Self>) {
        context.disk().write(BALLOT, &(self.term, self.vote));
        context.disk().sync();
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
        self.leader = None;
        self.role = Role::Follower;
        self.save_ballot(context);
    }

    fn stand_for_election(&mut self, context: &mut Context<'_, Self>) {
        self.term += 1;
        self.role = Role::Candidate;
        self.vote = Some(context.me());
        self.votes = BTreeSet::from([context.me()]);
        self.save_ballot(context);
        self.wait_for_a_leader(context);
        let last_term = self.last_term();
        context.broadcast(Message::RequestVote { term: self.term, last_term, last_index: self.last_index() });
    }

    /// Grants the vote, unless this node has voted for another node in this term.
    fn answer_candidate(&mut self, candidate: NodeId, context: &mut Context<'_, Self>) {
        let granted = self.vote.is_none_or(|vote| vote == candidate);
        if granted {
            self.vote = Some(candidate);
            self.save_ballot(context);
            self.wait_for_a_leader(context);
        }
        context.send(candidate, Message::Vote { term: self.term, granted });
    }

    fn count_votes(&mut self, context: &mut Context<'_, Self>) {
        if self.votes.len() > context.node_count() / 2 {
            self.role = Role::Leader;
            context.cancel_timer(&Timer::Election);
            self.next = context.peers().map(|peer| (peer, self.last_index() + 1)).collect();
            self.matched = context.peers().map(|peer| (peer, 0)).collect();
            self.tell_all(context);
        }
    }

    /// Follows the leader of this term. A candidate keeps its vote, or else it could vote twice in this term.
    fn follow(&mut self, leader: NodeId, context: &mut Context<'_, Self>) {
        self.role = Role::Follower;
        self.leader = Some(leader);
        self.wait_for_a_leader(context);
    }

    /// Sends a heartbeat to all followers, and sets the timer for the next one.
    fn tell_all(&self, context: &mut Context<'_, Self>) {
        for peer in context.peers() {
            self.replicate(peer, context);
        }
        context.set_timer(Timer::Heartbeat, context.config().heartbeat_ms);
    }
}

/// Replication.
impl Node {
    fn last_index(&self) -> Index {
        self.log.len() as Index
    }

    fn last_term(&self) -> Term {
        self.term_at(self.last_index())
    }

    /// The term of an entry that is in the log. Index 0 is before the first entry, and matches in all logs.
    fn term_at(&self, index: Index) -> Term {
        if index == 0 { 0 } else { self.log[index as usize - 1].term }
    }

    /// Sends a follower the entries from its `next` on.
    fn replicate(&self, to: NodeId, context: &mut Context<'_, Self>) {
        let prev_index = self.next[&to] - 1;
        let entries = self.log[prev_index as usize..].to_vec();
        let prev_term = self.term_at(prev_index);
        context.send(to, Message::Append { term: self.term, prev_index, prev_term, entries, commit: self.commit });
    }

    fn refuse(&self, leader: NodeId, index: Index, context: &mut Context<'_, Self>) {
        context.send(leader, Message::AppendReply { term: self.term, accepted: false, index });
    }

    /// Accepts the leader's entries. The two logs agree up to `prev_index`.
    fn append(
        &mut self,
        leader: NodeId,
        prev_index: Index,
        entries: Vec<Entry>,
        commit: Index,
        context: &mut Context<'_, Self>,
    ) {
        let matched = prev_index + entries.len() as Index;
        for (index, entry) in (prev_index + 1..).zip(entries) {
            // Only a contradiction removes entries. A message that merely ends early may be an old one.
            if index <= self.last_index() && self.term_at(index) != entry.term {
                self.log.truncate(index as usize - 1);
                context.disk().keep(LOG, 0..self.log.len());
            }
            if index > self.last_index() {
                self.log.push(entry);
                context.disk().append(LOG, &entry);
            }
        }
        // The leader will count on these entries, so they are synced before the answer.
        context.disk().sync();
        // Entries after `matched` have not been compared with the leader's log, so they must not be committed.
        self.commit_up_to(commit.min(matched), context);
        context.send(leader, Message::AppendReply { term: self.term, accepted: true, index: matched });
    }

    fn on_accepted(&mut self, follower: NodeId, index: Index, context: &mut Context<'_, Self>) {
        // The answer may be delayed, so it never lowers `matched`.
        let matched = self.matched[&follower].max(index);
        self.matched.insert(follower, matched);
        self.next.insert(follower, matched + 1);
        self.advance_commit(context);
    }

    fn on_refused(&mut self, follower: NodeId, index: Index, context: &mut Context<'_, Self>) {
        let next = index.max(self.matched[&follower] + 1);
        // If the refusal does not lower `next`, the same message would be sent and refused endlessly.
        if next < self.next[&follower] {
            self.next.insert(follower, next);
            self.replicate(follower, context);
        }
    }

    /// Commits up to the highest index that a majority holds, the leader included.
    fn advance_commit(&mut self, context: &mut Context<'_, Self>) {
        for index in self.commit + 1..=self.last_index() {
            let copies = 1 + self.matched.values().filter(|matched| **matched >= index).count();
            // An entry of an earlier term can be overwritten even if a majority holds it (figure 8, §5.4.2).
            if copies > context.node_count() / 2 && self.term_at(index) == self.term {
                self.commit_up_to(index, context);
            }
        }
    }

    /// Raises the commit index, and applies the newly committed entries in order.
    fn commit_up_to(&mut self, index: Index, context: &mut Context<'_, Self>) {
        self.commit = self.commit.max(index);
        while self.applied < self.commit {
            self.applied += 1;
            if let Some(command) = self.log[self.applied as usize - 1].command {
                context.output(Output::Applied { index: self.applied, command });
            }
        }
    }
}
