//! Members that come and go: Raft that keeps its configuration in its log.
//!
//! Contract: `harness/ch07/src/membership_change/contract.rs`. Lesson: `cargo xtask lesson membership_change`.

// learner: begin
use std::collections::{BTreeMap, BTreeSet};
// learner: end

use ch07::membership_change::{Config, Entry, Index, Members, MembershipChange, Output, Request, Role, Term};
// learner: begin
use ch07::membership_change::Content;
// learner: end
use harness::{Context, NodeId, Process};
// learner: begin
use rand::RngExt;
// learner: end
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use ch07::membership_change::{Command, Content};
// learner: | #[allow(unused_imports)]
// learner: | use rand::RngExt as _;
// learner: end

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // learner: begin
    // learner: | // Stage 1: as in `raft`. Stage 3: does a node that is not a member yet need messages of its own?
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
    // learner: | // Stage 1: as in `raft`.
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
    // learner: | // Stage 1: as in `raft`. Stage 2: the log says who the members are, so is there anything to remember?
    me: NodeId,
    // Also on the disk.
    term: Term,
    vote: Option<NodeId>,
    log: Vec<Entry>,
    // In memory only.
    role: Role,
    leader: Option<NodeId>,
    /// The nodes that have voted for this node; or, if it leads, the nodes that have answered recently.
    votes: BTreeSet<NodeId>,
    commit: Index,
    applied: Index,
    /// The other members, and a node that is to become one.
    followers: BTreeMap<NodeId, Follower>,
    joining: Option<NodeId>,
    /// When this node last heard from a leader, or from a majority of followers. A node that has just booted may have
    /// heard from one a moment before.
    heard_ms: u64,
    /// The last index of the log when the leader last checked its followers. A newcomer needs that much; later entries
    /// may still be in flight.
    round: Index,
    config: Config,
    // learner: end
}

// learner: begin
/// What a leader knows of another node.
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
    type Input = Request;
    type Output = Output;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: boot as in `raft`")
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
            followers: BTreeMap::new(),
            joining: None,
            heard_ms: 0,
            round: 0,
            config: context.config().clone(),
        };
        node.wait_for_a_leader(context);
        node
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, message, &context);
        // learner: | todo!("stage 1: handle messages as in `raft`, and count only members")
        if matches!(message, Message::RequestVote { .. }) && self.has_a_leader(context) {
            return;
        }
        if message.term() > self.term {
            self.step_down(message.term(), context);
        }
        let current = message.term() == self.term;
        if current && self.role == Role::Leader {
            self.votes.insert(from);
        }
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
                let last_index = self.last_index();
                let Some(follower) = self.followers.get_mut(&from) else { return };
                follower.matched = follower.matched.max(matched);
                follower.next = follower.next.max(matched + 1);
                follower.probing = false;
                if follower.next <= last_index {
                    self.replicate(from, context);
                }
                self.advance_commit(context);
                self.admit(context);
            }
            Message::Rejected { hint, .. } if current && self.role == Role::Leader => {
                let Some(follower) = self.followers.get_mut(&from) else { return };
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
        // learner: | todo!("stage 1: handle timers as in `raft`; only a member starts an election")
        match timer {
            Timer::Election if self.may_stand() => self.stand_for_election(context),
            Timer::Election => self.wait_for_a_leader(context),
            Timer::Heartbeat => {
                self.look_for_followers(context);
                if context.elapsed_ms() > self.heard_ms + self.config.election_most_ms {
                    // Another node may lead by now, and nobody may be left to tell this one.
                    return self.retire(context);
                }
                self.tell_all(context);
                context.set_timer(Timer::Heartbeat, self.config.heartbeat_ms);
            }
        }
        // learner: end
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match request {
        // learner: |     Request::Command(_command) => todo!("stage 1: handle a command as in `raft`"),
        // learner: |     Request::Add(_node) | Request::Remove(_node) => todo!("stage 2: append a configuration, if you may"),
        // learner: | }
        let leads = self.role == Role::Leader;
        match request {
            Request::Command(command) if leads => self.lead(Content::Command(command), context),
            Request::Command(command) => context.output(Output::NotLeader { command, leader: self.leader }),
            Request::Add(node) if leads && !self.members().now.contains(&node) => {
                self.joining = Some(node);
                self.watch_members();
                self.tell_all(context);
            }
            Request::Remove(node) if leads && self.may_change() => {
                let mut now = self.members().now;
                if now.remove(&node) {
                    self.lead(Content::Members(Members { now, ..Members::default() }), context);
                }
            }
            Request::Add(_) | Request::Remove(_) => {}
        }
        // learner: end
    }
}

impl MembershipChange for Node {
    fn role(&self) -> Role {
        // learner: begin
        // learner: | todo!("stage 1: return the role")
        self.role
        // learner: end
    }

    fn term(&self) -> Term {
        // learner: begin
        // learner: | todo!("stage 1: return the term")
        self.term
        // learner: end
    }

    fn vote(&self) -> Option<NodeId> {
        // learner: begin
        // learner: | todo!("stage 1: return the vote")
        self.vote
        // learner: end
    }

    fn entry(&self, index: Index) -> Option<Entry> {
        // learner: begin
        // learner: | let _ = index;
        // learner: | todo!("stage 1: return the entry; index 1 is the first")
        self.log.get((index as usize).checked_sub(1)?).cloned()
        // learner: end
    }

    fn members(&self) -> Members {
        // learner: begin
        // learner: | todo!("stage 1: return the members of the config; stage 2: those of the log")
        let last = self.last_members().map(|(_, members)| members.clone());
        last.unwrap_or_else(|| Members { now: self.config.members.clone(), ..Members::default() })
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

/// Membership. Only the log records it, so a crash or another leader's entries need no extra code.
impl Node {
    /// The last configuration in the log, and its index.
    fn last_members(&self) -> Option<(Index, &Members)> {
        let members = |index: Index| match &self.log[index as usize - 1].content {
            Content::Members(members) => Some((index, members)),
            Content::Blank | Content::Command(_) => None,
        };
        (1..=self.last_index()).rev().find_map(members)
    }

    /// Whether the last configuration is committed.
    fn is_settled(&self) -> bool {
        self.last_members().is_none_or(|(index, _)| index <= self.commit)
    }

    /// Allows one change at a time, and the first change of a term only when an entry of that term is committed.
    fn may_change(&self) -> bool {
        self.is_settled() && self.term_at(self.commit) == Some(self.term)
    }

    /// A removed node may still be needed, as long as its removal is not committed.
    fn may_stand(&self) -> bool {
        self.members().now.contains(&self.me) || !self.is_settled()
    }

    /// A leader tracks the other members, and the node that is to become one.
    fn watch_members(&mut self) {
        let mut wanted = self.members().now;
        wanted.extend(self.joining);
        wanted.remove(&self.me);
        self.followers.retain(|node, _| wanted.contains(node));
        let new = Follower { next: self.last_index(), matched: 0, probing: true };
        for node in wanted {
            self.followers.entry(node).or_insert_with(|| new.clone());
        }
    }

    /// A node becomes a member when it has all but the latest entries, and still answers. Otherwise it would only hold
    /// up the others.
    fn admit(&mut self, context: &mut Context<'_, Self>) {
        let Some(node) = self.joining else { return };
        if !self.votes.contains(&node) || self.matched(node) < self.round || !self.may_change() {
            return;
        }
        self.joining = None;
        let mut now = self.members().now;
        now.insert(node);
        self.lead(Content::Members(Members { now, ..Members::default() }), context);
    }
}

/// Election.
impl Node {
    /// Whether this node has a leader. If so, no other leader is needed, whatever a removed node says.
    fn has_a_leader(&self, context: &Context<'_, Self>) -> bool {
        context.elapsed_ms() <= self.heard_ms + self.config.election_least_ms
    }

    /// The timeout is random each time, so that two rival candidates don't collide forever.
    fn wait_for_a_leader(&self, context: &mut Context<'_, Self>) {
        let Config { election_least_ms, election_most_ms, .. } = self.config;
        // Longer than the others stay loyal to a lost leader.
        let after_ms = context.random().random_range(election_least_ms + 20..=election_most_ms);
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
        self.retire(context);
    }

    /// The leader becomes a waiting follower, and nobody leads. A newcomer has to be requested again from the next
    /// leader.
    fn retire(&mut self, context: &mut Context<'_, Self>) {
        self.leader = None;
        self.joining = None;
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
        self.count_votes(context);
    }

    /// A node votes once per term, and only for a log that is at least as up to date as its own (§5.4.1).
    fn grants(&self, candidate: NodeId, last_index: Index, last_term: Term) -> bool {
        let free = self.vote.is_none_or(|vote| vote == candidate);
        free && (last_term, last_index) >= (self.last_term(), self.last_index())
    }

    /// Whether a majority has voted for this node; or, if it leads, has answered recently.
    fn has_a_majority(&self) -> bool {
        let members = self.members().now;
        2 * members.intersection(&self.votes).count() > members.len()
    }

    /// A leader that no longer reaches a majority must not keep the others from electing a new one. It may know none of
    /// them.
    fn look_for_followers(&mut self, context: &Context<'_, Self>) {
        if self.has_a_majority() {
            self.heard_ms = context.elapsed_ms();
        }
        self.votes = BTreeSet::from([self.me]);
        self.round = self.last_index();
    }

    fn count_votes(&mut self, context: &mut Context<'_, Self>) {
        if !self.has_a_majority() {
            return;
        }
        self.role = Role::Leader;
        self.leader = Some(self.me);
        self.look_for_followers(context);
        self.followers.clear();
        context.cancel_timer(&Timer::Election);
        context.set_timer(Timer::Heartbeat, self.config.heartbeat_ms);
        self.lead(Content::Blank, context);
    }

    /// Handles a message from the leader of this term.
    fn follow(&mut self, leader: NodeId, context: &mut Context<'_, Self>) {
        self.role = Role::Follower;
        self.leader = Some(leader);
        self.heard_ms = context.elapsed_ms();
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

    /// Appends an entry as the leader, and sends it to all.
    fn lead(&mut self, content: Content, context: &mut Context<'_, Self>) {
        let entry = Entry { term: self.term, content };
        context.disk().append(LOG, &entry);
        context.disk().sync();
        self.log.push(entry);
        self.watch_members();
        self.tell_all(context);
        // A sole member waits for nobody's answer.
        self.advance_commit(context);
    }

    fn tell_all(&mut self, context: &mut Context<'_, Self>) {
        for node in self.followers.keys().copied().collect::<Vec<_>>() {
            self.replicate(node, context);
        }
    }

    /// Sends a follower what it lacks, and assumes that it arrives. If it does not, the follower will reject the next
    /// message.
    fn replicate(&mut self, to: NodeId, context: &mut Context<'_, Self>) {
        let last_index = self.last_index();
        let follower = self.followers.get_mut(&to).expect("a leader keeps an eye on it");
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
            context.disk().append(LOG, &entry);
            self.log.push(entry);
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

    /// The index up to which a node's log is known to match this one.
    fn matched(&self, node: NodeId) -> Index {
        if node == self.me { self.last_index() } else { self.followers[&node].matched }
    }

    /// Only an entry of the current term is committed by counting. Earlier entries are committed with it (§5.4.2).
    fn advance_commit(&mut self, context: &mut Context<'_, Self>) {
        let members = self.members().now;
        let mut matched: Vec<Index> = members.iter().map(|member| self.matched(*member)).collect();
        matched.sort_unstable_by(|a, b| b.cmp(a));
        let held_by_most = matched[members.len() / 2];
        if self.term_at(held_by_most) == Some(self.term) {
            self.commit_up_to(held_by_most, context);
        }
        if self.is_settled() && !members.contains(&self.me) {
            // The others hear that their configuration is committed, and go on without this node.
            self.tell_all(context);
            self.retire(context);
        }
    }

    fn commit_up_to(&mut self, index: Index, context: &mut Context<'_, Self>) {
        self.commit = self.commit.max(index);
        while self.applied < self.commit {
            self.applied += 1;
            if let Content::Command(command) = self.log[self.applied as usize - 1].content {
                context.output(Output::Applied { index: self.applied, command });
            }
        }
    }
}
// learner: end
