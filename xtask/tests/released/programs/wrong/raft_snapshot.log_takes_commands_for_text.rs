//! Wrong: the log turns each command into text.

use std::collections::{BTreeMap, BTreeSet};

use ch07::raft_snapshot::{Ask, Bytes, Entry, Group, Index, RaftSnapshot, Role, Term, Told};
use ch07::raft_snapshot::{LEASE_MS, Standing};
use harness::{Context, NodeId, Process};
use rand::RngExt;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    RequestVote { term: Term, last_index: Index, last_term: Term },
    Vote { term: Term, granted: bool },
    Append { term: Term, prev_index: Index, prev_term: Term, entries: Vec<Entry>, commit: Index, sent_ms: u64 },
    Install { term: Term, snapshot: Snapshot, sent_ms: u64 },
    Appended { term: Term, matched: Index, sent_ms: u64 },
    Rejected { term: Term, hint: Index, sent_ms: u64 },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Election,
    Heartbeat,
}

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Snapshot {
    index: Index,
    term: Term,
    state: Bytes,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    me: NodeId,
    term: Term,
    vote: Option<NodeId>,
    snapshot: Snapshot,
    log: Vec<Entry>,
    role: Role,
    votes: BTreeSet<NodeId>,
    followers: BTreeMap<NodeId, Follower>,
    heard_ms: u64,
    standing: Standing,
    applied: Index,
}

#[derive(Clone, Debug, Hash)]
struct Follower {
    next: Index,
    matched: Index,
    probing: bool,
    snapshot_ms: u64,
    answered_ms: Option<u64>,
}

const BALLOT: &str = "ballot";
const SNAPSHOT: &str = "snapshot";
const LOG: &str = "log";

const HEARTBEAT_MS: u64 = 50;

const AGAIN_MS: u64 = 300;

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Group;
    type Input = Ask<Bytes, Bytes>;
    type Output = Told<Bytes, Bytes>;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let (term, vote) = context.disk().read(BALLOT).unwrap_or_default();
        let snapshot: Snapshot = context.disk().read(SNAPSHOT).unwrap_or_default();
        let records: Vec<(Index, Entry)> = context.disk().log(LOG).into_iter().map_while(Result::ok).collect();
        context.disk().keep(LOG, 0..records.len());
        let first = records.first().map_or(snapshot.index + 1, |(index, _)| *index);
        let mut node = Node {
            me: context.me(),
            term,
            vote,
            snapshot: snapshot.clone(),
            log: records.into_iter().map(|(_, entry)| entry).collect(),
            role: Role::Follower,
            votes: BTreeSet::new(),
            followers: BTreeMap::new(),
            heard_ms: 0,
            standing: Standing::default(),
            applied: 0,
        };
        if first <= snapshot.index {
            node.snapshot.index = first - 1;
            node.cut(snapshot, context);
        }
        node.commit(node.snapshot.index, context);
        node.wait_for_a_leader(context);
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        if matches!(message, Message::RequestVote { .. }) && context.elapsed_ms() <= self.heard_ms + LEASE_MS {
            return;
        }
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
            Message::Append { prev_index, prev_term, entries, commit, sent_ms, .. } if current => {
                self.follow(from, context);
                let answer = match self.append(prev_index, prev_term, entries, context) {
                    Ok(matched) => {
                        self.commit(commit.min(matched), context);
                        Message::Appended { term: self.term, matched, sent_ms }
                    }
                    Err(hint) => Message::Rejected { term: self.term, hint, sent_ms },
                };
                context.send(from, answer);
            }
            Message::Install { snapshot, sent_ms, .. } if current => {
                self.follow(from, context);
                let matched = snapshot.index;
                if matched > self.standing.committed {
                    self.cut(snapshot, context);
                    self.commit(matched, context);
                }
                context.send(from, Message::Appended { term: self.term, matched, sent_ms });
            }
            Message::Append { .. } | Message::Install { .. } => {
                context.send(from, Message::Vote { term: self.term, granted: false });
            }
            Message::Appended { matched, sent_ms, .. } if current && self.role == Role::Leader => {
                let last_index = self.last_index();
                let follower = self.followers.get_mut(&from).expect("a member has answered");
                follower.matched = follower.matched.max(matched);
                follower.next = follower.next.max(matched + 1);
                follower.probing = false;
                if follower.next <= last_index {
                    self.replicate(from, context);
                }
                self.confirm(from, sent_ms, context);
                self.advance_commit(context);
            }
            Message::Rejected { hint, sent_ms, .. } if current && self.role == Role::Leader => {
                let follower = self.followers.get_mut(&from).expect("a member has answered");
                let next = (hint + 1).max(follower.matched + 1);
                if next < follower.next {
                    follower.next = next;
                    follower.probing = true;
                    self.replicate(from, context);
                }
                self.confirm(from, sent_ms, context);
            }
            Message::Vote { .. } | Message::Appended { .. } | Message::Rejected { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Election => self.stand_for_election(context),
            Timer::Heartbeat => self.tell_all(context),
        }
    }

    fn on_input(&mut self, ask: Ask<Bytes, Bytes>, context: &mut Context<'_, Self>) {
        match ask {
            Ask::Propose(command) if self.role == Role::Leader => {
                self.push(Entry { term: self.term, command: Some(Bytes(String::from_utf8_lossy(&command.0).into_owned().into_bytes())) }, context);
                context.disk().sync();
                context.output(Told::Proposed(self.last_index()));
                for peer in peers(context) {
                    self.replicate(peer, context);
                }
            }
            Ask::Propose(_) => {}
            Ask::Keep(index, state) => {
                let term = self.term_at(index).expect("the service was told of the entry a moment ago");
                self.cut(Snapshot { index, term, state }, context);
            }
        }
    }
}

impl RaftSnapshot for Node {
    fn role(&self) -> Role {
        self.role
    }

    fn term(&self) -> Term {
        self.term
    }

    fn vote(&self) -> Option<NodeId> {
        self.vote
    }

    fn state(&self) -> (Index, Term) {
        (self.snapshot.index, self.snapshot.term)
    }

    fn entry(&self, index: Index) -> Option<Entry> {
        self.log.get(index.checked_sub(self.snapshot.index + 1)? as usize).cloned()
    }
}

impl Message {
    fn term(&self) -> Term {
        match self {
            Message::RequestVote { term, .. }
            | Message::Vote { term, .. }
            | Message::Append { term, .. }
            | Message::Install { term, .. }
            | Message::Appended { term, .. }
            | Message::Rejected { term, .. } => *term,
        }
    }
}

fn peers(context: &Context<'_, Node>) -> impl Iterator<Item = NodeId> + use<> {
    let me = context.me();
    context.config().members.clone().into_iter().filter(move |member| *member != me)
}

fn of_a_majority<T: Ord + Copy>(mut numbers: Vec<T>) -> T {
    numbers.sort_unstable_by(|a, b| b.cmp(a));
    numbers[numbers.len() / 2]
}

impl Node {
    fn wait_for_a_leader(&self, context: &mut Context<'_, Self>) {
        let after_ms = LEASE_MS + context.random().random_range(50..=250);
        context.set_timer(Timer::Election, after_ms);
    }

    fn save_ballot(&self, context: &mut Context<'_, Self>) {
        context.disk().write(BALLOT, &(self.term, self.vote));
        context.disk().sync();
    }

    fn step_down(&mut self, term: Term, context: &mut Context<'_, Self>) {
        self.term = term;
        self.vote = None;
        self.save_ballot(context);
        if self.role == Role::Leader {
            context.cancel_timer(&Timer::Heartbeat);
            self.wait_for_a_leader(context);
        }
        self.role = Role::Follower;
        self.stand(Standing { leader: None, confirmed_ms: None, ..self.standing }, context);
    }

    fn stand_for_election(&mut self, context: &mut Context<'_, Self>) {
        self.term += 1;
        self.vote = Some(self.me);
        self.save_ballot(context);
        self.role = Role::Candidate;
        self.stand(Standing { leader: None, ..self.standing }, context);
        self.votes = BTreeSet::from([self.me]);
        self.wait_for_a_leader(context);
        let (last_index, last_term) = (self.last_index(), self.last_term());
        for peer in peers(context) {
            context.send(peer, Message::RequestVote { term: self.term, last_index, last_term });
        }
    }

    fn grants(&self, candidate: NodeId, last_index: Index, last_term: Term) -> bool {
        let free = self.vote.is_none_or(|vote| vote == candidate);
        free && (last_term, last_index) >= (self.last_term(), self.last_index())
    }

    fn count_votes(&mut self, context: &mut Context<'_, Self>) {
        if self.votes.len() <= context.config().members.len() / 2 {
            return;
        }
        self.role = Role::Leader;
        self.push(Entry { term: self.term, command: None }, context);
        context.disk().sync();
        let since = self.last_index();
        let follower = Follower { next: since, matched: 0, probing: true, snapshot_ms: 0, answered_ms: None };
        self.followers = peers(context).map(|peer| (peer, follower.clone())).collect();
        self.stand(Standing { leader: Some(self.me), since, ..self.standing }, context);
        context.cancel_timer(&Timer::Election);
        self.tell_all(context);
    }

    fn follow(&mut self, leader: NodeId, context: &mut Context<'_, Self>) {
        self.role = Role::Follower;
        self.heard_ms = context.elapsed_ms();
        self.stand(Standing { leader: Some(leader), ..self.standing }, context);
        self.wait_for_a_leader(context);
    }

    fn confirm(&mut self, from: NodeId, sent_ms: u64, context: &mut Context<'_, Self>) {
        let follower = self.followers.get_mut(&from).expect("a member has answered");
        follower.answered_ms = follower.answered_ms.max(Some(sent_ms));
        let own = Some(context.elapsed_ms());
        let answered = self.followers.values().map(|follower| follower.answered_ms).chain([own]);
        let confirmed_ms = of_a_majority(answered.collect());
        self.heard_ms = self.heard_ms.max(confirmed_ms.unwrap_or(0));
        self.stand(Standing { confirmed_ms, ..self.standing }, context);
    }

    fn stand(&mut self, standing: Standing, context: &mut Context<'_, Self>) {
        if standing != self.standing {
            self.standing = standing;
            context.output(Told::Standing(standing));
        }
    }
}

impl Node {
    fn last_index(&self) -> Index {
        self.snapshot.index + self.log.len() as Index
    }

    fn last_term(&self) -> Term {
        self.log.last().map_or(self.snapshot.term, |entry| entry.term)
    }

    fn term_at(&self, index: Index) -> Option<Term> {
        if index == self.snapshot.index { Some(self.snapshot.term) } else { self.entry(index).map(|entry| entry.term) }
    }

    fn behind(&self, index: Index) -> &[Entry] {
        &self.log[(index - self.snapshot.index) as usize..]
    }

    fn push(&mut self, entry: Entry, context: &mut Context<'_, Self>) {
        context.disk().append(LOG, &(self.last_index() + 1, &entry));
        self.log.push(entry);
    }

    fn cut(&mut self, snapshot: Snapshot, context: &mut Context<'_, Self>) {
        let agrees = self.term_at(snapshot.index) == Some(snapshot.term);
        let gone = if agrees { (snapshot.index - self.snapshot.index) as usize } else { self.log.len() };
        context.disk().write(SNAPSHOT, &snapshot);
        context.disk().keep(LOG, gone..self.log.len());
        context.disk().sync();
        self.log.drain(..gone);
        self.snapshot = snapshot;
    }

    fn commit(&mut self, index: Index, context: &mut Context<'_, Self>) {
        let committed = index.max(self.standing.committed);
        self.stand(Standing { committed, ..self.standing }, context);
        if self.applied < self.snapshot.index {
            self.applied = self.snapshot.index;
            context.output(Told::State(self.applied, self.snapshot.state.clone()));
        }
        while self.applied < committed {
            let command = self.behind(self.applied)[0].command.clone();
            self.applied += 1;
            context.output(Told::Entry(self.applied, command));
        }
    }
}

impl Node {
    fn tell_all(&mut self, context: &mut Context<'_, Self>) {
        for peer in peers(context) {
            self.replicate(peer, context);
        }
        context.set_timer(Timer::Heartbeat, HEARTBEAT_MS);
    }

    fn replicate(&mut self, to: NodeId, context: &mut Context<'_, Self>) {
        let (first, last_index, sent_ms) = (self.snapshot.index + 1, self.last_index(), context.elapsed_ms());
        let follower = self.followers.get_mut(&to).expect("it is a member");
        if follower.next < first && follower.snapshot_ms <= sent_ms {
            follower.snapshot_ms = sent_ms + AGAIN_MS;
            let snapshot = self.snapshot.clone();
            context.send(to, Message::Install { term: self.term, snapshot, sent_ms });
            return;
        }
        let sends_entries = !follower.probing && follower.next >= first;
        let prev_index = follower.next.max(first) - 1;
        if sends_entries {
            follower.next = last_index + 1;
        }
        let entries = if sends_entries { self.behind(prev_index).to_vec() } else { Vec::new() };
        let prev_term = self.term_at(prev_index).expect("a leader's log only grows");
        let commit = self.standing.committed;
        context.send(to, Message::Append { term: self.term, prev_index, prev_term, entries, commit, sent_ms });
    }

    fn append(
        &mut self,
        prev_index: Index,
        prev_term: Term,
        entries: Vec<Entry>,
        context: &mut Context<'_, Self>,
    ) -> Result<Index, Index> {
        let known = self.snapshot.index.saturating_sub(prev_index) as usize;
        if known == 0 && self.term_at(prev_index) != Some(prev_term) {
            return Err(self.hint(prev_index));
        }
        let matched = prev_index + entries.len() as Index;
        for (index, entry) in (prev_index + 1..).zip(entries).skip(known) {
            match self.term_at(index) {
                Some(term) if term == entry.term => continue,
                Some(_) => {
                    self.log.truncate((index - self.snapshot.index) as usize - 1);
                    context.disk().keep(LOG, 0..self.log.len());
                }
                None => {}
            }
            self.push(entry, context);
        }
        context.disk().sync();
        Ok(matched)
    }

    fn hint(&self, prev_index: Index) -> Index {
        let Some(wrong) = self.term_at(prev_index) else { return self.last_index() };
        self.snapshot.index + self.log.partition_point(|entry| entry.term < wrong) as Index
    }

    fn advance_commit(&mut self, context: &mut Context<'_, Self>) {
        let matched = self.followers.values().map(|follower| follower.matched).chain([self.last_index()]);
        let held_by_most = of_a_majority(matched.collect());
        if self.term_at(held_by_most) == Some(self.term) {
            self.commit(held_by_most, context);
        }
    }
}
