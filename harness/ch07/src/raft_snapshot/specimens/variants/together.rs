//! One timer ticks. A follower is sent all that it lacks in one message, a snapshot with the entries after it, until it
//! acknowledges that. On the disk each entry is a separate value, and old entries are removed one by one. In memory
//! they stay until the next crash, so most nodes that were away need no snapshot. The service is told of entries and
//! snapshots at the next tick, not when they arrive.

use std::collections::BTreeMap;

use ch07::raft_snapshot::{Ask, Bytes, Entry, Group, Index, LEASE_MS, RaftSnapshot, Role, Standing, Term, Told};
use harness::{Context, NodeId, Process};
use rand::RngExt;
use serde::{Deserialize, Serialize};

const TICK_MS: u64 = 10;

type State = (Index, Term, Bytes);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Choose { term: Term, last: (Term, Index) },
    Chosen { term: Term },
    Later { term: Term },
    /// An optional snapshot, the index and term of the entry before `entries`, and those entries.
    Lead { term: Term, state: Option<State>, before: (Index, Term), entries: Vec<Entry>, commit: Index, at_ms: u64 },
    /// The log matches the leader's up to `upto`. Or, if not `is_so`, it can match only up to there.
    Have { term: Term, is_so: bool, upto: Index, at_ms: u64 },
}

/// What the leader knows of another node.
#[derive(Clone, Default, Hash)]
struct Other {
    /// Whether the node certainly has everything up to `upto`, or only may have it.
    is_so: bool,
    upto: Index,
    answered_ms: Option<u64>,
    /// When the last message may be resent, and how far that message went.
    again_ms: u64,
    sent: Index,
}

#[derive(Clone, Hash)]
pub struct Node {
    me: NodeId,
    ballot: (Term, Option<NodeId>),
    state: State,
    /// The log. It includes the entries in the snapshot, as far back as this node remembers.
    log: BTreeMap<Index, Entry>,
    role: Role,
    chosen_by: Vec<NodeId>,
    others: BTreeMap<NodeId, Other>,
    standing: Standing,
    told: Index,
    /// Before this time, the node may neither give a vote nor ask for one.
    free_ms: u64,
    stands_ms: u64,
    beats_ms: u64,
}

type Ctx<'a, 'b> = &'a mut Context<'b, Node>;

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Group;
    type Input = Ask<Bytes, Bytes>;
    type Output = Told<Bytes, Bytes>;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let ballot = context.disk().read("ballot").unwrap_or_default();
        let state: State = context.disk().read("state").unwrap_or_default();
        let read = |index: Index, context: Ctx<'_, '_>| context.disk().read::<Entry>(&index.to_string());
        let mut log = BTreeMap::new();
        let mut index = state.0 + 1;
        while let Some(entry) = read(index, context) {
            log.insert(index, entry);
            index += 1;
        }
        let mut node = Node {
            me: context.me(),
            ballot,
            role: Role::Follower,
            chosen_by: Vec::new(),
            others: BTreeMap::new(),
            standing: Standing::default(),
            told: 0,
            free_ms: LEASE_MS + 1,
            stands_ms: 0,
            beats_ms: 0,
            state,
            log,
        };
        // A crash has left entries that were to be removed: those that the snapshot contradicts, or only those that it
        // includes.
        let (last, term, _) = node.state;
        if read(last, context).is_some_and(|entry| entry.term != term) {
            node.remove_from(last + 1, context);
        }
        for index in 1..=last {
            if read(index, context).is_some() {
                context.disk().remove(&index.to_string());
            }
        }
        context.disk().sync();
        node.be_patient(context);
        node.commit(last, context);
        context.set_timer((), TICK_MS);
        node
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        context.set_timer((), TICK_MS);
        self.tell(context);
        let now_ms = context.elapsed_ms();
        match self.role {
            Role::Leader => self.lead(now_ms >= self.beats_ms, context),
            _ if now_ms >= self.stands_ms => self.stand(context),
            _ => {}
        }
    }

    fn on_input(&mut self, ask: Ask<Bytes, Bytes>, context: &mut Context<'_, Self>) {
        match ask {
            Ask::Propose(command) if self.role == Role::Leader => {
                let index = self.append(Some(command), context);
                context.output(Told::Proposed(index));
            }
            Ask::Propose(_) => {}
            Ask::Keep(index, state) => {
                let term = self.log[&index].term;
                self.take_state((index, term, state), context);
            }
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let now_ms = context.elapsed_ms();
        let term = match &message {
            Message::Choose { .. } if now_ms < self.free_ms => return,
            Message::Choose { term, .. }
            | Message::Chosen { term }
            | Message::Later { term }
            | Message::Lead { term, .. }
            | Message::Have { term, .. } => *term,
        };
        if term > self.ballot.0 {
            self.save_ballot((term, None), context);
            self.follow(None, context);
        }
        if term < self.ballot.0 {
            return context.send(from, Message::Later { term: self.ballot.0 });
        }
        match message {
            Message::Choose { last, .. } => {
                if self.ballot.1.is_none_or(|vote| vote == from) && last >= self.last() {
                    self.save_ballot((term, Some(from)), context);
                    self.be_patient(context);
                    context.send(from, Message::Chosen { term });
                }
            }
            Message::Chosen { .. } if self.role == Role::Candidate => {
                self.chosen_by.push(from);
                self.chosen_by.sort_unstable();
                self.chosen_by.dedup();
                if self.chosen_by.len() > context.node_count() / 2 {
                    self.role = Role::Leader;
                    let (_, upto) = self.last();
                    let other = Other { upto, sent: upto, ..Other::default() };
                    self.others = context.peers().map(|peer| (peer, other.clone())).collect();
                    let since = self.append(None, context);
                    self.report(Standing { leader: Some(self.me), since, ..self.standing }, context);
                    self.lead(true, context);
                }
            }
            Message::Lead { state, before, entries, commit, at_ms, .. } => {
                self.follow(Some(from), context);
                self.free_ms = now_ms + LEASE_MS + 1;
                self.be_patient(context);
                if let Some(state) = state.filter(|state| state.0 > self.standing.committed) {
                    self.take_state(state, context);
                }
                let (is_so, upto) = self.take(before, entries, context);
                context.send(from, Message::Have { term, is_so, upto, at_ms });
                self.commit(if is_so { commit.min(upto) } else { 0 }, context);
            }
            Message::Have { is_so, upto, at_ms, .. } if self.role == Role::Leader => {
                let other = self.others.get_mut(&from).expect("it is another node");
                other.answered_ms = other.answered_ms.max(Some(at_ms));
                if is_so {
                    (other.upto, other.is_so) = (if other.is_so { other.upto.max(upto) } else { upto }, true);
                } else if !other.is_so && upto < other.upto {
                    (other.upto, other.again_ms) = (upto, 0);
                }
                self.count(context);
            }
            Message::Chosen { .. } | Message::Later { .. } | Message::Have { .. } => {}
        }
    }
}

impl Node {
    fn save_ballot(&mut self, ballot: (Term, Option<NodeId>), context: Ctx<'_, '_>) {
        self.ballot = ballot;
        context.disk().write("ballot", &ballot);
        context.disk().sync();
    }

    fn be_patient(&mut self, context: Ctx<'_, '_>) {
        self.stands_ms = context.elapsed_ms() + context.random().random_range(LEASE_MS + 10..=400);
    }

    fn follow(&mut self, leader: Option<NodeId>, context: Ctx<'_, '_>) {
        if self.role == Role::Leader {
            self.be_patient(context);
        }
        self.role = Role::Follower;
        self.report(Standing { leader, confirmed_ms: None, ..self.standing }, context);
    }

    fn report(&mut self, standing: Standing, context: Ctx<'_, '_>) {
        if standing != self.standing {
            self.standing = standing;
            context.output(Told::Standing(standing));
        }
    }

    fn stand(&mut self, context: Ctx<'_, '_>) {
        self.save_ballot((self.ballot.0 + 1, Some(self.me)), context);
        self.follow(None, context);
        (self.role, self.chosen_by) = (Role::Candidate, vec![self.me]);
        self.be_patient(context);
        context.broadcast(Message::Choose { term: self.ballot.0, last: self.last() });
    }

    fn last(&self) -> (Term, Index) {
        self.log.last_key_value().map_or((self.state.1, self.state.0), |(index, entry)| (entry.term, *index))
    }

    fn term_of(&self, index: Index) -> Option<Term> {
        if index == self.state.0 { Some(self.state.1) } else { self.log.get(&index).map(|entry| entry.term) }
    }

    fn insert(&mut self, index: Index, entry: Entry, context: Ctx<'_, '_>) {
        context.disk().write(&index.to_string(), &entry);
        self.log.insert(index, entry);
    }

    fn append(&mut self, command: Option<Bytes>, context: Ctx<'_, '_>) -> Index {
        let index = self.last().1 + 1;
        self.insert(index, Entry { term: self.ballot.0, command }, context);
        context.disk().sync();
        index
    }

    /// Removes the last entry first, so that a crash leaves no gap.
    fn remove_from(&mut self, index: Index, context: Ctx<'_, '_>) {
        for (index, _) in self.log.split_off(&index).into_iter().rev() {
            context.disk().remove(&index.to_string());
        }
    }

    fn take_state(&mut self, state: State, context: Ctx<'_, '_>) {
        let (last, term, _) = state;
        let agrees = self.term_of(last) == Some(term);
        context.disk().write("state", &state);
        if !agrees {
            self.remove_from(last + 1, context);
        }
        // Remove the last entry last: at the next boot it shows whether the log agrees with the snapshot.
        for (index, _) in self.log.range(self.state.0 + 1..last + 1) {
            context.disk().remove(&index.to_string());
        }
        context.disk().sync();
        if !agrees {
            self.log.clear();
        }
        self.state = state;
    }

    fn take(&mut self, (index, term): (Index, Term), entries: Vec<Entry>, context: Ctx<'_, '_>) -> (bool, Index) {
        if index > self.state.0 && self.term_of(index) != Some(term) {
            let wrong = self.term_of(index).unwrap_or(Term::MAX);
            let before = self.log.iter().rev().find(|(_, entry)| entry.term < wrong);
            return (false, before.map_or(self.state.0, |(index, _)| self.state.0.max(*index)));
        }
        let upto = index + entries.len() as Index;
        for (index, entry) in (index + 1..).zip(entries) {
            if index > self.state.0 && self.term_of(index) != Some(entry.term) {
                self.remove_from(index, context);
                self.insert(index, entry, context);
            }
        }
        context.disk().sync();
        (true, upto)
    }

    fn lead(&mut self, beats: bool, context: Ctx<'_, '_>) {
        let (now_ms, last) = (context.elapsed_ms(), self.last().1);
        if beats {
            self.beats_ms = now_ms + 40;
        }
        for (node, other) in self.others.clone() {
            let is_due = now_ms >= other.again_ms || last > other.sent && other.sent <= other.upto;
            let lacks = (!other.is_so || other.upto < last) && is_due;
            if !lacks && !beats {
                continue;
            }
            let is_known = self.term_of(other.upto).is_some();
            let from = if is_known { other.upto } else { self.state.0 };
            let state = (lacks && !is_known).then(|| self.state.clone());
            let sends = lacks && (other.is_so || state.is_some());
            let entries = if sends { self.log.range(from + 1..).map(|(_, entry)| entry.clone()).collect() } else { Vec::new() };
            let before = (from, self.term_of(from).expect("it is in the log, or the last one in the state"));
            let (term, commit) = (self.ballot.0, self.standing.committed);
            context.send(node, Message::Lead { term, state, before, entries, commit, at_ms: now_ms });
            if lacks {
                let known = self.others.get_mut(&node).expect("it is another node");
                (known.again_ms, known.sent) = (now_ms + if sends { 200 } else { 40 }, last);
            }
        }
    }

    fn count(&mut self, context: Ctx<'_, '_>) {
        let most = self.others.len() / 2;
        let mut has: Vec<Index> = self.others.values().map(|other| if other.is_so { other.upto } else { 0 }).collect();
        has.sort_unstable();
        let mut answered: Vec<Option<u64>> = self.others.values().map(|other| other.answered_ms).collect();
        answered.sort_unstable();
        let confirmed_ms = answered[most];
        self.free_ms = self.free_ms.max(confirmed_ms.map_or(0, |at_ms| at_ms + LEASE_MS + 1));
        self.report(Standing { confirmed_ms, ..self.standing }, context);
        if has[most] > self.standing.committed && self.term_of(has[most]) == Some(self.ballot.0) {
            self.commit(has[most], context);
            self.beats_ms = 0;
        }
    }

    fn commit(&mut self, upto: Index, context: Ctx<'_, '_>) {
        let committed = self.standing.committed.max(upto).max(self.state.0);
        self.report(Standing { committed, ..self.standing }, context);
    }

    fn tell(&mut self, context: Ctx<'_, '_>) {
        if self.told < self.state.0 {
            self.told = self.state.0;
            context.output(Told::State(self.told, self.state.2.clone()));
        }
        for (index, entry) in self.log.range(self.told + 1..self.standing.committed + 1) {
            self.told = *index;
            context.output(Told::Entry(*index, entry.command.clone()));
        }
    }
}

impl RaftSnapshot for Node {
    fn role(&self) -> Role {
        self.role
    }

    fn term(&self) -> Term {
        self.ballot.0
    }

    fn vote(&self) -> Option<NodeId> {
        self.ballot.1
    }

    fn state(&self) -> (Index, Term) {
        (self.state.0, self.state.1)
    }

    fn entry(&self, index: Index) -> Option<Entry> {
        self.log.get(&index).cloned()
    }
}
