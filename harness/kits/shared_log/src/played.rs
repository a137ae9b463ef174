//! The simulated log that exercises are judged on.
//!
//! Here one node, the *keeper*, does all the work that the other replicas would do for a log. It never fails. Faults on
//! the way to the keeper model the faults of a log. A leader that can't reach the keeper is partitioned from the
//! majority, and another node leads before the old leader knows. So a run has a few messages where a real log has
//! hundreds, and a small cluster with this log can be searched exhaustively.
//!
//! It does what a log may do and no more. The leader knows of an entry before the others do, as in Raft. If a follower
//! was handed an entry, the leader knows that it is committed.
//!
//! The other nodes are *members*. The replica on top of the log sends it an [`Ask`], and gets its outputs as [`Told`].
//! The [`Standing`] is a node's knowledge of the leader and of the commit index.

use std::fmt;
use std::hash::Hash;

use rand::RngExt;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sim::upkeep::LogMessage;
use sim::{Context, NodeId, Process};

use crate::node::{Ask, Group, Told};
use crate::replica::{Index, LEASE_MS, Standing};
use crate::tail::Tail;

/// How often a leader asks for confirmation, and how soon a message that may be lost is resent, in milliseconds.
const HEARTBEAT_MS: u64 = 50;

/// How long after its last confirmation a leader may remain unaware that it was replaced, in milliseconds.
/// It has to be well above a lease, so that the next leader has time to commit entries.
const UNAWARE_MS: u64 = 3 * LEASE_MS;

/// The bounds on an entry or a snapshot.
pub trait LogValue: Clone + fmt::Debug + Hash + Serialize + DeserializeOwned + 'static {}

impl<T: Clone + fmt::Debug + Hash + Serialize + DeserializeOwned + 'static> LogValue for T {}

/// A leader's term: which node leads, and since when. A later term has a greater number.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Term {
    number: u32,
    leader: NodeId,
    since: Index,
}

/// The messages between a member and the keeper.
#[derive(Clone, Serialize, Deserialize)]
pub enum Message<E, S> {
    /// A member has booted, with this id for the new boot.
    Hello(BootId),
    /// The leader of this term asks whether it still leads. The second value is the sending time on its own clock.
    Beat(u32, u64),
    /// The answer to a `Beat`, with its term and its time: the leader still leads, and everything up to this index is
    /// committed.
    Confirmed(u32, u64, Index),
    /// The leader of this term proposes these entries after this index.
    Propose(u32, Index, Vec<E>),
    /// To a member with this boot id: these entries come after this index.
    Entries(BootId, Term, Index, Vec<Option<E>>),
    /// A member with this boot id has received everything up to this index.
    Has(BootId, Index),
    /// To a member with this boot id: a snapshot that replaces the entries up to this index.
    State(BootId, Term, Index, S),
    /// All entries up to this index have led to this state.
    Keep(Index, S),
}

/// A random id for one boot of a member. What the member said before a restart does not hold after it.
type BootId = u32;

/// A node's part in the log.
#[derive(Clone, Hash)]
pub enum Played<E, S> {
    /// A node on which a replica runs.
    Member(Member<E>),
    /// The node that keeps the log.
    Keeper(Keeper<E, S>),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Time to resend, because a message may have been lost.
    Again,
    /// The leader has been silent for too long.
    Silence,
    /// The replica is handed the entries that arrived since the last time.
    HandOver,
}

/// The state of a member.
#[derive(Clone, Hash)]
pub struct Member<E> {
    keeper: NodeId,
    boot_id: BootId,
    term: Option<Term>,
    standing: Standing,
    /// The member has everything up to this index.
    match_index: Index,
    /// The newest entries, which its replica has not been handed yet.
    undelivered: Vec<Option<E>>,
    /// The index after which the first of `proposed` belongs.
    proposed_after: Index,
    /// The entries that it has proposed and not yet seen in the log.
    proposed: Vec<E>,
}

/// The boot id of a member from which the keeper has not heard yet.
const NEVER_BOOTED: BootId = 0;

/// How much of the log a member has acknowledged since its last boot.
#[derive(Clone, Copy, Hash)]
struct Progress {
    boot_id: BootId,
    match_index: Index,
}

/// The state of the keeper.
#[derive(Clone, Hash)]
pub struct Keeper<E, S> {
    members: Vec<NodeId>,
    term: Option<Term>,
    log: Tail<E, S>,
    /// The progress of each member.
    progress: Vec<Progress>,
    /// For each member, the index up to which everything was sent to it.
    sent: Vec<Index>,
}

type Host<'a, E, S> = Context<'a, Played<E, S>>;

impl<E: LogValue, S: LogValue> Process for Played<E, S> {
    type Message = Message<E, S>;
    type Timer = Timer;
    type Config = Group;
    type Input = Ask<E, S>;
    type Output = Told<E, S>;

    fn boot(context: &mut Host<'_, E, S>) -> Self {
        let Group { members, keeper, .. } = context.config();
        let keeper = keeper.expect("a log that is played has a keeper");
        if context.me() == keeper {
            let progress = vec![Progress { boot_id: NEVER_BOOTED, match_index: 0 }; members.len()];
            let sent = vec![0; members.len()];
            let members = members.clone();
            return Played::Keeper(Keeper { members, term: None, log: Tail::new(), progress, sent });
        }
        let boot_id = context.random().random_range(1..=BootId::MAX);
        let standing = Standing::default();
        let member = Member {
            keeper,
            boot_id,
            term: None,
            standing,
            match_index: 0,
            undelivered: Vec::new(),
            proposed_after: 0,
            proposed: Vec::new(),
        };
        member.say_hello(context);
        Played::Member(member)
    }

    fn on_message(&mut self, from: NodeId, message: Message<E, S>, context: &mut Host<'_, E, S>) {
        match self {
            Played::Member(member) => member.on_message(message, context),
            Played::Keeper(keeper) => {
                let member = keeper.members.iter().position(|member| *member == from);
                keeper.on_message(member.expect("only members talk to the keeper"), message, context);
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Host<'_, E, S>) {
        match (self, timer) {
            (Played::Member(member), Timer::HandOver) => member.hand_over(context),
            (Played::Member(member), _) if member.term.is_none() => member.say_hello(context),
            (Played::Member(member), _) => member.send_heartbeat(context),
            (Played::Keeper(keeper), Timer::Again) => keeper.resend_missing(context),
            (Played::Keeper(keeper), Timer::Silence) => keeper.appoint_next(context),
            (Played::Keeper(_), Timer::HandOver) => unreachable!("a keeper has no replica"),
        }
    }

    fn on_input(&mut self, request: Ask<E, S>, context: &mut Host<'_, E, S>) {
        let Played::Member(member) = self else { unreachable!("a keeper has no replica") };
        match request {
            Ask::Propose(entry) => member.propose(entry, context),
            Ask::Keep(index, state) => context.send(member.keeper, Message::Keep(index, state)),
        }
    }

    fn as_log_message(message: &Message<E, S>) -> Option<LogMessage> {
        match message {
            Message::Hello(_) | Message::Beat(..) | Message::Has(..) => Some(LogMessage::Upkeep),
            Message::Confirmed(..) => Some(LogMessage::Confirmation),
            Message::Entries(..) => Some(LogMessage::Entries),
            Message::Propose(..) | Message::State(..) | Message::Keep(..) => None,
        }
    }

    fn is_log_upkeep(timer: &Timer) -> bool {
        *timer == Timer::Again
    }
}

impl<E: LogValue> Member<E> {
    fn say_hello<S: LogValue>(&self, context: &mut Host<'_, E, S>) {
        context.send(self.keeper, Message::Hello(self.boot_id));
        context.set_timer(Timer::Again, HEARTBEAT_MS);
    }

    fn leads<S: LogValue>(&self, context: &Host<'_, E, S>) -> Option<Term> {
        self.term.filter(|term| term.leader == context.me())
    }

    /// Asks the keeper to confirm the leader, and resends what may have been lost.
    fn send_heartbeat<S: LogValue>(&self, context: &mut Host<'_, E, S>) {
        let Some(term) = self.leads(context) else { return };
        context.send(self.keeper, Message::Beat(term.number, context.elapsed_ms()));
        if !self.proposed.is_empty() {
            self.send_proposals(term, context);
        }
        context.set_timer(Timer::Again, HEARTBEAT_MS);
    }

    /// Sends all open proposals each time, so the order in which these messages arrive does not matter.
    fn send_proposals<S: LogValue>(&self, term: Term, context: &mut Host<'_, E, S>) {
        context.send(self.keeper, Message::Propose(term.number, self.proposed_after, self.proposed.clone()));
    }

    fn propose<S: LogValue>(&mut self, entry: E, context: &mut Host<'_, E, S>) {
        let Some(term) = self.leads(context) else { return };
        self.proposed.push(entry);
        context.output(Told::Proposed(self.proposed_after + self.proposed.len() as Index));
        self.send_proposals(term, context);
    }

    fn on_message<S: LogValue>(&mut self, message: Message<E, S>, context: &mut Host<'_, E, S>) {
        match message {
            Message::Confirmed(number, sent_ms, committed) if self.term.is_some_and(|term| term.number == number) => {
                let confirmed_ms = self.standing.confirmed_ms.max(Some(sent_ms));
                self.set_standing(Standing { confirmed_ms, ..self.standing }, committed, context);
            }
            // The keeper still has this member's id from an earlier boot.
            Message::Entries(boot_id, ..) | Message::State(boot_id, ..) if boot_id != self.boot_id => {
                self.say_hello(context)
            }
            Message::Entries(_, term, after_index, entries) => {
                let standing = self.follow(term, context);
                let last = after_index + entries.len() as Index;
                self.set_standing(standing, last, context);
                let is_waiting = !self.undelivered.is_empty();
                for (index, entry) in (after_index + 1..).zip(entries) {
                    if index == self.match_index + 1 {
                        self.advance_to(index);
                        self.undelivered.push(entry);
                    }
                }
                match context.config().lag_ms {
                    0 => self.hand_over(context),
                    lag_ms if !is_waiting && !self.undelivered.is_empty() => context.set_timer(Timer::HandOver, lag_ms),
                    _ => {}
                }
                context.send(self.keeper, Message::Has(self.boot_id, self.match_index));
            }
            Message::State(_, term, index, state) => {
                let standing = self.follow(term, context);
                self.set_standing(standing, index, context);
                if index > self.match_index {
                    self.hand_over(context);
                    self.advance_to(index);
                    context.output(Told::State(index, state));
                }
                context.send(self.keeper, Message::Has(self.boot_id, self.match_index));
            }
            _ => {}
        }
    }

    fn hand_over<S: LogValue>(&mut self, context: &mut Host<'_, E, S>) {
        let first = self.match_index + 1 - self.undelivered.len() as Index;
        for (index, entry) in (first..).zip(self.undelivered.drain(..)) {
            context.output(Told::Entry(index, entry));
        }
    }

    /// Notes that the member has everything up to this index. What it proposed up to there is in the log, or never will
    /// be.
    fn advance_to(&mut self, index: Index) {
        self.match_index = index;
        if index > self.proposed_after {
            let decided = self.proposed.len().min((index - self.proposed_after) as usize);
            self.proposed.drain(..decided);
            self.proposed_after = index;
        }
    }

    /// Whether this member led until a moment ago, and is handed new entries before it learns who leads now.
    /// [`Replica::on_entry`](crate::Replica::on_entry) allows that, so replicas have to be tested with and without it.
    /// The parity of the random boot id serves as the coin.
    fn is_unaware<S: LogValue>(&self, term: Term, context: &Host<'_, E, S>) -> bool {
        let led_ms =
            self.standing.confirmed_ms.filter(|_| self.leads(context).is_some() && term.leader != context.me());
        self.boot_id.is_multiple_of(2) && led_ms.is_some_and(|led_ms| context.elapsed_ms() < led_ms + UNAWARE_MS)
    }

    /// Follows this term if it is new, and returns the resulting standing.
    fn follow<S: LogValue>(&mut self, term: Term, context: &mut Host<'_, E, S>) -> Standing {
        if self.term.is_some_and(|known| known.number >= term.number) || self.is_unaware(term, context) {
            return self.standing;
        }
        self.term = Some(term);
        self.proposed_after = term.since;
        self.proposed = Vec::new();
        context.cancel_timer(&Timer::Again);
        self.send_heartbeat(context);
        Standing { leader: Some(term.leader), since: term.since, confirmed_ms: None, ..self.standing }
    }

    fn set_standing<S: LogValue>(&mut self, standing: Standing, committed: Index, context: &mut Host<'_, E, S>) {
        let standing = Standing { committed: committed.max(standing.committed), ..standing };
        if standing != self.standing {
            self.standing = standing;
            context.output(Told::Standing(standing));
        }
    }
}

impl<E: LogValue, S: LogValue> Keeper<E, S> {
    /// The index of the last committed entry.
    pub fn last(&self) -> Index {
        self.log.last()
    }

    /// Commits an entry that no member has proposed. This is for a world whose clients write to the log directly. It
    /// must keep all proposals from the keeper, because their indices would be wrong.
    pub fn append(&mut self, entry: E, context: &mut Host<'_, E, S>) {
        self.log.entries.push(Some(entry));
        if let Some(term) = self.term {
            self.send_missing(self.member_index(term.leader), context);
        }
    }

    fn member_index(&self, leader: NodeId) -> usize {
        self.members.iter().position(|member| *member == leader).expect("a member leads")
    }

    fn on_message(&mut self, member: usize, message: Message<E, S>, context: &mut Host<'_, E, S>) {
        let term = self.term.filter(|term| term.leader == self.members[member]);
        match message {
            Message::Hello(boot_id) => {
                let before = self.progress[member].boot_id;
                if before != boot_id {
                    self.progress[member] = Progress { boot_id, match_index: 0 };
                    self.sent[member] = 0;
                }
                if self.term.is_none() {
                    self.appoint(member, context);
                } else if term.is_some() && before != NEVER_BOOTED && before != boot_id {
                    // The member was the leader, and has lost its state.
                    self.appoint_next(context);
                }
                self.send_missing(member, context);
            }
            Message::Beat(number, sent_ms) if term.is_some_and(|term| term.number == number) => {
                // No successor is appointed until this lease is over. The extra millisecond covers clock drift.
                context.set_timer(Timer::Silence, LEASE_MS + 1);
                context.send(self.members[member], Message::Confirmed(number, sent_ms, self.log.last()));
                if self.lacks(member) {
                    self.send_missing(member, context);
                }
            }
            Message::Beat(..) => self.send_missing(member, context),
            Message::Propose(number, after_index, entries) if term.is_some_and(|term| term.number == number) => {
                let known = (self.log.last() - after_index) as usize;
                self.log.entries.extend(entries.into_iter().skip(known).map(Some));
                self.send_missing(member, context);
            }
            Message::Has(boot_id, index) if self.progress[member].boot_id == boot_id => {
                self.progress[member].match_index = index.max(self.progress[member].match_index);
                for other in 0..self.members.len() {
                    // `term` is set only if the sender leads. Its acknowledgement lets all others see more of the log.
                    if self.sent[other] < self.visible_index(other) && (other == member || term.is_some()) {
                        self.send_missing(other, context);
                    }
                }
            }
            Message::Keep(index, state) if index >= self.log.first() && index <= self.log.last() => {
                self.log.keep(index, state);
            }
            _ => {}
        }
    }

    fn appoint_next(&mut self, context: &mut Host<'_, E, S>) {
        let next = self.term.map_or(0, |term| self.member_index(term.leader) + 1);
        self.appoint(next % self.members.len(), context);
    }

    fn appoint(&mut self, next: usize, context: &mut Host<'_, E, S>) {
        let number = self.term.map_or(0, |term| term.number) + 1;
        self.log.entries.push(None);
        let term = Term { number, leader: self.members[next], since: self.log.last() };
        self.term = Some(term);
        // The member learns that it leads before it gets the entries that it has missed.
        let Progress { boot_id, match_index } = self.progress[next];
        context.send(term.leader, Message::Entries(boot_id, term, match_index, Vec::new()));
        context.set_timer(Timer::Silence, LEASE_MS + 1);
        context.set_timer(Timer::Again, HEARTBEAT_MS);
    }

    /// The index up to which this member may know the log. No member knows of an entry before the leader does.
    fn visible_index(&self, member: usize) -> Index {
        let Some(term) = self.term else { return 0 };
        let leader = self.member_index(term.leader);
        // Entries of earlier terms are exempt: a leader has to know them only once its first entry is committed.
        if member == leader { self.log.last() } else { self.progress[leader].match_index.max(term.since - 1) }
    }

    fn lacks(&self, member: usize) -> bool {
        self.progress[member].match_index < self.visible_index(member)
    }

    /// Sends a member what it lacks.
    fn send_missing(&mut self, member: usize, context: &mut Host<'_, E, S>) {
        let Some(term) = self.term else { return };
        let to = self.members[member];
        let Progress { boot_id, match_index } = self.progress[member];
        match &self.log.state {
            Some((index, state)) if match_index < *index => {
                self.sent[member] = *index;
                context.send(to, Message::State(boot_id, term, *index, state.clone()))
            }
            _ => {
                let known = self.visible_index(member).max(match_index);
                self.sent[member] = known;
                let entries = &self.log.entries_after(match_index)[..(known - match_index) as usize];
                context.send(to, Message::Entries(boot_id, term, match_index, entries.to_vec()));
            }
        }
        context.set_timer(Timer::Again, HEARTBEAT_MS);
    }

    fn resend_missing(&mut self, context: &mut Host<'_, E, S>) {
        for member in 0..self.members.len() {
            if self.lacks(member) {
                self.send_missing(member, context);
            }
        }
    }
}

impl fmt::Debug for Timer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Timer::Again => "heartbeat",
            Timer::Silence => "no heartbeat",
            Timer::HandOver => "hand over entries",
        })
    }
}

impl<E: fmt::Debug, S: fmt::Debug> fmt::Debug for Message<E, S> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Message::Hello(_) => out.write_str("hello"),
            Message::Beat(..) => out.write_str("heartbeat"),
            Message::Confirmed(.., committed) => write!(out, "confirmed; committed up to {committed}"),
            Message::Propose(_, after_index, entries) => {
                out.write_str("proposal")?;
                (after_index + 1..).zip(entries).try_for_each(|(index, entry)| write!(out, " {index}: {entry:?}"))
            }
            Message::Entries(_, Term { leader, since, .. }, after_index, entries) => {
                write!(out, "log: {leader} leads from index {since}")?;
                (after_index + 1..).zip(entries).try_for_each(|(index, entry)| match entry {
                    Some(entry) => write!(out, "; {index}: {entry:?}"),
                    None => write!(out, "; {index}: no-op"),
                })
            }
            Message::Has(_, index) => write!(out, "acknowledged up to {index}"),
            Message::State(_, Term { leader, since, .. }, index, state) => {
                write!(out, "state: {leader} leads from index {since}; up to {index} {state:?}")
            }
            Message::Keep(index, state) => write!(out, "keeps up to {index} {state:?}"),
        }
    }
}
