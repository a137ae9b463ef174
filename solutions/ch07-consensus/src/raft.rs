//! Raft: a log in common.
//!
//! Contract: `harness/ch07/src/raft/contract.rs`. Lesson: `cargo xtask lesson raft`.

// learner: begin
use std::collections::BTreeSet;
// learner: end

use ch07::raft::{Command, Config, Entry, Index, Output, Raft, Role, Term};
use harness::{Context, NodeId, Process};
// learner: begin
use rand::RngExt;
// learner: end
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need this too.
// learner: | #[allow(unused_imports)]
// learner: | use rand::RngExt as _;
// learner: end

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // learner: begin
    // learner: | // What does a candidate ask? What does a leader send? How are they answered?
    /// A candidate asks for a vote, and says how far its log goes.
    RequestVote { term: Term, last_index: Index, last_term: Term },
    /// The answer to a request for a vote. A refusal is sent as well, because of its term.
    Vote { term: Term, granted: bool },
    /// The leader's entries after `prev_index`, if any, and how far the log is committed.
    Append { term: Term, prev_index: Index, prev_term: Term, entries: Vec<Entry>, commit: Index },
    /// The follower's log matches the leader's up to `matched`.
    Appended { term: Term, matched: Index },
    /// The follower has a different entry at `prev_index`, or none. Its log may match the leader's up to `hint`, but no
    /// further.
    Rejected { term: Term, hint: Index },
    // learner: end
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // learner: begin
    // learner: | // What does a follower wait for? And a leader?
    /// The election timeout: no leader was heard from for too long.
    Election,
    /// It is time for the leader to send a heartbeat.
    Heartbeat,
    // learner: end
}

/// A node's in-memory state. What must survive a crash is on the disk as well.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // Stage 1 needs a role, a term, a vote, and who voted for it. Stage 2 adds the log and the commit index.
    me: NodeId,
    // Also on the disk.
    term: Term,
    vote: Option<NodeId>,
    log: Vec<Entry>,
    // In memory only.
    role: Role,
    leader: Option<NodeId>,
    votes: BTreeSet<NodeId>,
    commit: Index,
    applied: Index,
    followers: Vec<Follower>,
    // learner: end
}

// learner: begin
/// What a leader knows of a node, itself included.
#[derive(Clone, Debug, Hash)]
struct Follower {
    /// The next entry to send.
    next: Index,
    /// The node's log is known to match the leader's up to this index.
    matched: Index,
    /// The leader does not know yet where the logs agree. Until it does, its messages carry no entries.
    probing: bool,
}

const BALLOT: &str = "ballot";
const LOG: &str = "log";
// learner: end

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Command;
    type Output = Output;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: begin as a follower, and wait for a leader, but not forever; stage 4: read the disk")
        let (term, vote) = context.disk().read(BALLOT).unwrap_or_default();
        let log: Vec<Entry> = context.disk().log(LOG).into_iter().map_while(Result::ok).collect();
        // A torn record was never acknowledged, so the next append replaces it.
        context.disk().keep(LOG, 0..log.len());
        let node = Node {
            me: context.me(),
            term,
            vote,
            log,
            role: Role::Follower,
            leader: None,
            votes: BTreeSet::new(),
            commit: 0,
            applied: 0,
            followers: Vec::new(),
        };
        node.wait_for_a_leader(context);
        node
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, message, &context);
        // learner: | todo!("stage 1: first of all, what does the message's term say about yours?")
        if message.term() > self.term {
            self.step_down(message.term(), context);
        }
        let current = message.term() == self.term;
        match message {
            Message::RequestVote { last_index, last_term, .. } => {
                let granted = current && self.grants(from, last_index, last_term);
                if granted {
                    self.vote = Some(from);
                    self.save_ballot(context);
                    self.wait_for_a_leader(context);
                }
                context.send(from, Message::Vote { term: self.term, granted });
            }
            Message::Vote { granted: true, .. } if current && self.role == Role::Candidate => {
                self.votes.insert(from);
                self.count_votes(context);
            }
            Message::Append { prev_index, prev_term, entries, commit, .. } if current => {
                self.follow(from, context);
                self.append(from, prev_index, prev_term, entries, commit, context);
            }
            Message::Append { .. } => context.send(from, Message::Rejected { term: self.term, hint: 0 }),
            Message::Appended { matched, .. } if current && self.role == Role::Leader => {
                let follower = &mut self.followers[from.index()];
                follower.matched = follower.matched.max(matched);
                follower.next = follower.next.max(matched + 1);
                follower.probing = false;
                if follower.next <= self.last_index() {
                    self.replicate(from, context);
                }
                self.advance_commit(context);
            }
            Message::Rejected { hint, .. } if current && self.role == Role::Leader => {
                let follower = &mut self.followers[from.index()];
                let next = (hint + 1).max(follower.matched + 1);
                // A delayed refusal says nothing new.
                if next < follower.next {
                    follower.next = next;
                    follower.probing = true;
                    self.replicate(from, context);
                }
            }
            Message::Vote { .. } | Message::Appended { .. } | Message::Rejected { .. } => {}
        }
        // learner: end
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (timer, &context);
        // learner: | todo!("stage 1: what did you wait for that did not come?")
        match timer {
            Timer::Election => self.stand_for_election(context),
            Timer::Heartbeat => self.tell_all(context),
        }
        // learner: end
    }

    fn on_input(&mut self, command: Command, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (command, &context);
        // learner: | todo!("stage 2: who may append it?")
        if self.role != Role::Leader {
            context.output(Output::NotLeader { command, leader: self.leader });
            return;
        }
        let entry = Entry { term: self.term, command: Some(command) };
        context.disk().append(LOG, &entry);
        context.disk().sync();
        self.log.push(entry);
        for peer in context.peers() {
            self.replicate(peer, context);
        }
        // learner: end
    }
}

impl Raft for Node {
    fn role(&self) -> Role {
        // learner: begin
        // learner: | todo!("stage 1")
        self.role
        // learner: end
    }

    fn term(&self) -> Term {
        // learner: begin
        // learner: | todo!("stage 1")
        self.term
        // learner: end
    }

    fn vote(&self) -> Option<NodeId> {
        // learner: begin
        // learner: | todo!("stage 1")
        self.vote
        // learner: end
    }

    fn entry(&self, index: Index) -> Option<Entry> {
        // learner: begin
        // learner: | let _ = index;
        // learner: | todo!("stage 2: index 1 is the first")
        self.log.get((index as usize).checked_sub(1)?).copied()
        // learner: end
    }
}

// learner: begin
impl Message {
    fn term(&self) -> Term {
        match self {
            Message::RequestVote { term, .. }
            | Message::Vote { term, .. }
            | Message::Append { term, .. }
            | Message::Appended { term, .. }
            | Message::Rejected { term, .. } => *term,
        }
    }
}

/// Election.
impl Node {
    /// The timeout is random each time, so that two rival candidates don't collide forever.
    fn wait_for_a_leader(&self, context: &mut Context<'_, Self>) {
        let Config { election_least_ms, election_most_ms, .. } = *context.config();
        let after_ms = context.random().random_range(election_least_ms..=election_most_ms);
        context.set_timer(Timer::Election, after_ms);
    }

    fn save_ballot(&self, context: &mut Context<'_, Self>) {
        context.disk().write(BALLOT, &(self.term, self.vote));
        context.disk().sync();
    }

    /// Another node is in a later term. That does not reset a follower's election timer: nobody has been elected yet.
    fn step_down(&mut self, term: Term, context: &mut Context<'_, Self>) {
        self.term = term;
        self.vote = None;
        self.save_ballot(context);
        self.leader = None;
        if self.role == Role::Leader {
            context.cancel_timer(&Timer::Heartbeat);
            self.wait_for_a_leader(context);
        }
        self.role = Role::Follower;
    }

    fn stand_for_election(&mut self, context: &mut Context<'_, Self>) {
        self.term += 1;
        self.vote = Some(self.me);
        self.save_ballot(context);
        self.role = Role::Candidate;
        self.leader = None;
        self.votes = BTreeSet::from([self.me]);
        self.wait_for_a_leader(context);
        let (last_index, last_term) = (self.last_index(), self.last_term());
        context.broadcast(Message::RequestVote { term: self.term, last_index, last_term });
    }

    /// A node votes once per term, and only for a log that is at least as up to date as its own (§5.4.1).
    fn grants(&self, candidate: NodeId, last_index: Index, last_term: Term) -> bool {
        let free = self.vote.is_none_or(|vote| vote == candidate);
        free && (last_term, last_index) >= (self.last_term(), self.last_index())
    }

    fn count_votes(&mut self, context: &mut Context<'_, Self>) {
        if self.votes.len() <= context.node_count() / 2 {
            return;
        }
        self.role = Role::Leader;
        self.leader = Some(self.me);
        let follower = Follower { next: self.last_index() + 1, matched: 0, probing: true };
        self.followers = vec![follower; context.node_count()];
        context.cancel_timer(&Timer::Election);
        self.tell_all(context);
    }

    /// Handles a message from the leader of this term.
    fn follow(&mut self, leader: NodeId, context: &mut Context<'_, Self>) {
        self.role = Role::Follower;
        self.leader = Some(leader);
        self.wait_for_a_leader(context);
    }
}

/// Replication.
impl Node {
    fn last_index(&self) -> Index {
        self.log.len() as Index
    }

    fn last_term(&self) -> Term {
        self.log.last().map_or(0, |entry| entry.term)
    }

    fn term_at(&self, index: Index) -> Option<Term> {
        if index == 0 { Some(0) } else { self.entry(index).map(|entry| entry.term) }
    }

    fn tell_all(&mut self, context: &mut Context<'_, Self>) {
        for peer in context.peers() {
            self.replicate(peer, context);
        }
        context.set_timer(Timer::Heartbeat, context.config().heartbeat_ms);
    }

    /// Sends a follower what it lacks, and assumes that it arrives. If it does not, the follower will reject the next
    /// message.
    fn replicate(&mut self, to: NodeId, context: &mut Context<'_, Self>) {
        let last_index = self.last_index();
        let follower = &mut self.followers[to.index()];
        let prev_index = follower.next - 1;
        let mut entries = Vec::new();
        if !follower.probing {
            entries.extend_from_slice(&self.log[prev_index as usize..]);
            follower.next = last_index + 1;
        }
        let prev_term = self.term_at(prev_index).expect("a leader's log only grows");
        let message = Message::Append { term: self.term, prev_index, prev_term, entries, commit: self.commit };
        context.send(to, message);
    }

    fn append(
        &mut self,
        leader: NodeId,
        prev_index: Index,
        prev_term: Term,
        entries: Vec<Entry>,
        commit: Index,
        context: &mut Context<'_, Self>,
    ) {
        if self.term_at(prev_index) != Some(prev_term) {
            let hint = self.hint(prev_index);
            context.send(leader, Message::Rejected { term: self.term, hint });
            return;
        }
        let matched = prev_index + entries.len() as Index;
        for (index, entry) in (prev_index + 1..).zip(entries) {
            match self.term_at(index) {
                Some(term) if term == entry.term => continue,
                Some(_) => {
                    self.log.truncate(index as usize - 1);
                    context.disk().keep(LOG, 0..self.log.len());
                }
                None => {}
            }
            self.log.push(entry);
            context.disk().append(LOG, &entry);
        }
        context.disk().sync();
        context.send(leader, Message::Appended { term: self.term, matched });
        self.commit_up_to(commit.min(matched), context);
    }

    /// The last index at which the logs may agree. It skips the whole term of the conflicting entry at `prev_index`
    /// (§5.3).
    fn hint(&self, prev_index: Index) -> Index {
        let Some(wrong) = self.term_at(prev_index) else { return self.last_index() };
        self.log.partition_point(|entry| entry.term < wrong) as Index
    }

    /// Only an entry of the current term is committed by counting. Earlier entries are committed with it (§5.4.2).
    fn advance_commit(&mut self, context: &mut Context<'_, Self>) {
        let mut matched: Vec<Index> = context.peers().map(|peer| self.followers[peer.index()].matched).collect();
        matched.push(self.last_index());
        matched.sort_unstable_by(|a, b| b.cmp(a));
        let held_by_most = matched[context.node_count() / 2];
        if self.term_at(held_by_most) == Some(self.term) {
            self.commit_up_to(held_by_most, context);
        }
    }

    fn commit_up_to(&mut self, index: Index, context: &mut Context<'_, Self>) {
        self.commit = self.commit.max(index);
        while self.applied < self.commit {
            self.applied += 1;
            let entry = self.log[self.applied as usize - 1];
            if let Some(command) = entry.command {
                context.output(Output::Applied { index: self.applied, command });
            }
        }
    }
}
// learner: end
