//! A log that the replicas maintain among themselves: Viewstamped Replication, after Liskov and Cowling, *Viewstamped
//! Replication Revisited* (2012), section 4.
//!
//! The view number determines the leader. Three things differ from the paper. First, the log is on the disk, so all
//! nodes may crash at once. Second, a node moves to another view only when it has not heard from the leader for
//! [`LEASE_MS`], or when that leader gives up. So a leader that a majority has answered knows that there is no other
//! leader for that long. Third, a message carries everything that the receiver lacks, instead of single operations. So
//! it does not matter which messages are lost.
//!
//! The replica on top of the log sends it an [`Ask`], and gets its outputs as [`Told`]. The [`Standing`] is a node's
//! knowledge of the leader and of the commit index.

mod pacing;
#[cfg(test)]
mod tests;

use std::fmt;

use serde::{Deserialize, Serialize};
use sim::upkeep::LogMessage;
use sim::{Context, NodeId, Process};

use self::pacing::Pacing;
use crate::node::{Ask, Group, Told};
use crate::played::LogValue;
use crate::replica::{Index, LEASE_MS, Standing};
use crate::tail::Tail;

/// How often a leader sends heartbeats, in milliseconds.
const HEARTBEAT_MS: u64 = 50;

/// How long a node waits to hear from a leader, in milliseconds.
/// It has to be longer than a lease, because the node then leaves the view.
const LEADER_TIMEOUT_MS: u64 = LEASE_MS + 2 * HEARTBEAT_MS;

/// How long a node waits for a view to begin, in milliseconds.
const VIEW_CHANGE_TIMEOUT_MS: u64 = 2 * HEARTBEAT_MS;

const DISK: &str = "log";

/// The part of a log's state that is on the disk.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct Held<E, S> {
    /// The view that this node is in, or wants to begin.
    view: u32,
    /// The last view in which this node had a leader. The log is a prefix of that leader's log.
    led: u32,
    /// The index at which that leader's term begins.
    since: Index,
    log: Tail<E, S>,
}

/// The messages between nodes.
#[derive(Clone, Serialize, Deserialize)]
pub enum Message<E, S> {
    /// The sender waits for this view to begin, and can't go back to an earlier one.
    Later(u32),
    /// The leader of the last view gives up in favour of this view.
    Leave(u32),
    /// The sender joins a new view with its log, and the index up to which that log is certainly committed.
    Join(Held<E, S>, Index),
    /// The leader's log as a whole.
    Begin(Held<E, S>, Beat),
    /// The entries after this index in the log of this view's leader.
    Append(u32, Index, Vec<Option<E>>, Beat),
    /// In this view, the sender's log matches the leader's up to this index. The last value is the leader's clock when
    /// it asked.
    Has(u32, Index, u64),
}

/// The contents of a heartbeat.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Beat {
    committed: Index,
    /// The sending time, on the leader's own clock.
    sent_ms: u64,
}

/// The timers of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Time for the leader to send a heartbeat, or for a real node to repeat which view it waits for.
    Beat,
    /// No leader has been heard from for too long.
    Silence,
}

/// A node's part in the log.
#[derive(Clone, Hash)]
pub struct Real<E, S> {
    durable: Held<E, S>,
    committed: Index,
    /// The replica has been handed everything up to here.
    delivered: Index,
    standing: Standing,
    /// When this node last heard from the leader. A node that has just booted may have heard from it a moment before.
    heard_ms: u64,
    /// For each member, what it sent to join the view that begins at this node.
    joined: Vec<Option<(Held<E, S>, Index)>>,
    /// The progress of each member that has answered. The list is empty unless this node leads.
    progress: Vec<Option<Progress>>,
    pacing: Pacing,
}

/// The leader's record of a member.
#[derive(Clone, Copy, Default, Hash)]
struct Progress {
    /// The member has the log up to this index.
    index: Index,
    /// The sending time of the last heartbeat that it has answered.
    sent_ms: u64,
}

type Host<'a, E, S> = Context<'a, Real<E, S>>;

impl<E: LogValue, S: LogValue> Process for Real<E, S> {
    type Message = Message<E, S>;
    type Timer = Timer;
    type Config = Group;
    type Input = Ask<E, S>;
    type Output = Told<E, S>;

    fn boot(context: &mut Host<'_, E, S>) -> Self {
        let durable: Option<Held<E, S>> = context.disk().read(DISK);
        let count = context.config().members.len();
        let mut node = Real {
            durable: durable.unwrap_or(Held { view: 0, led: 0, since: 0, log: Tail::new() }),
            committed: 0,
            delivered: 0,
            standing: Standing::default(),
            heard_ms: 0,
            joined: vec![None; count],
            progress: Vec::new(),
            pacing: Pacing::new(context.config()),
        };
        node.pacing.note_log(&node.durable);
        node.commit(0, context);
        // If there has never been a leader, there is no need to wait for one.
        context.set_timer(Timer::Silence, if node.durable.led == 0 { 1 } else { node.pacing.leader_timeout_ms() });
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message<E, S>, context: &mut Host<'_, E, S>) {
        let sender = context.config().members.iter().position(|member| *member == from);
        let sender = sender.expect("only members talk about the log");
        match message {
            // A member has moved on and can't return. The leader gives up its view, so that all meet in the later one.
            // The others need not wait for its lease, since it has given that up too.
            Message::Later(view) if self.leads() && view > self.durable.view => {
                Self::peers(context).for_each(|peer| context.send(peer, Message::Leave(view)));
                self.start_view_change(view, context);
            }
            Message::Later(view) if self.pacing.is_adaptive() => self.meet(sender, view, context),
            Message::Leave(view) if view > self.durable.view && from == self.leader(self.durable.led, context) => {
                self.start_view_change(view, context);
            }
            Message::Join(durable, committed) if durable.view >= self.durable.view => {
                if durable.view > self.durable.view && self.may_change_view(context) {
                    self.start_view_change(durable.view, context);
                }
                // This node has not followed to the later view, because a lease may still last.
                if durable.view > self.durable.view {
                    return;
                }
                if self.leads() {
                    // The view has begun already. Without a record, the sender gets the whole log with the next
                    // heartbeat.
                    self.progress[sender] = None;
                    return;
                }
                self.joined[sender] = Some((durable, committed));
                self.try_begin_view(context);
            }
            Message::Begin(Held { view, .. }, _) | Message::Append(view, ..) if view < self.durable.view => {
                context.send(from, Message::Later(self.durable.view));
            }
            Message::Begin(durable, beat) => {
                // A late copy from the same view must not shorten the log.
                if durable.view > self.durable.led || durable.log.last() > self.durable.log.last() {
                    self.durable = durable;
                    self.save(context);
                }
                self.follow(from, beat, context);
            }
            Message::Append(view, after_index, entries, beat)
                if view == self.durable.led && after_index <= self.durable.log.last() =>
            {
                let known = (self.durable.log.last() - after_index) as usize;
                if entries.len() > known {
                    self.durable.log.entries.extend(entries.into_iter().skip(known));
                    self.save(context);
                }
                self.follow(from, beat, context);
            }
            // There is a leader, but this node lacks its log, which may take long to arrive.
            Message::Append(view, ..) if self.pacing.is_adaptive() && view > self.durable.led && !self.leads() => {
                context.set_timer(Timer::Silence, self.pacing.leader_timeout_ms());
                context.send(from, Message::Later(self.durable.view));
            }
            Message::Has(view, index, sent_ms) if self.leads() && view == self.durable.view => {
                let before = self.progress[sender].unwrap_or_default();
                self.progress[sender] =
                    Some(Progress { index: index.max(before.index), sent_ms: sent_ms.max(before.sent_ms) });
                self.advance_commit(context);
            }
            _ => {}
        }
    }

    fn as_log_message(message: &Message<E, S>) -> Option<LogMessage> {
        match message {
            Message::Append(_, _, entries, _) if entries.is_empty() => Some(LogMessage::Upkeep),
            Message::Has(..) => Some(LogMessage::Upkeep),
            _ => None,
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Host<'_, E, S>) {
        match timer {
            Timer::Beat if self.leads() => self.replicate(context),
            Timer::Beat if self.pacing.is_adaptive() && self.durable.view > self.durable.led => {
                Self::peers(context).for_each(|peer| context.send(peer, Message::Later(self.durable.view)));
                context.set_timer(Timer::Beat, HEARTBEAT_MS);
            }
            Timer::Beat => {}
            Timer::Silence => {
                self.start_view_change(self.durable.view + 1, context);
            }
        }
    }

    fn on_input(&mut self, request: Ask<E, S>, context: &mut Host<'_, E, S>) {
        match request {
            Ask::Propose(entry) if self.leads() => {
                self.durable.log.entries.push(Some(entry));
                self.save(context);
                context.output(Told::Proposed(self.durable.log.last()));
                self.replicate(context);
            }
            Ask::Propose(_) => {}
            Ask::Keep(index, state) => {
                if index >= self.durable.log.first() && index <= self.committed {
                    self.durable.log.keep(index, state);
                    self.save(context);
                }
            }
        }
    }
}

/// The greatest number that a majority has reached.
fn of_a_majority<T: Ord + Copy>(mut numbers: Vec<T>) -> T {
    numbers.sort_unstable_by(|a, b| b.cmp(a));
    numbers[numbers.len() / 2]
}

/// View changes.
impl<E: LogValue, S: LogValue> Real<E, S> {
    fn leader(&self, view: u32, context: &Host<'_, E, S>) -> NodeId {
        let members = &context.config().members;
        members[view as usize % members.len()]
    }

    fn member_index(context: &Host<'_, E, S>) -> usize {
        context.config().members.iter().position(|member| *member == context.me()).expect("it is a member")
    }

    fn leads(&self) -> bool {
        !self.progress.is_empty()
    }

    /// Whether this node has not heard from a leader for so long that there may be a new one. Clocks may be off by a
    /// thousandth.
    fn may_change_view(&self, context: &Host<'_, E, S>) -> bool {
        self.durable.led == 0 || context.elapsed_ms() > self.heard_ms + LEASE_MS + 1
    }

    fn peers(context: &Host<'_, E, S>) -> impl Iterator<Item = NodeId> + use<E, S> {
        let members = context.config().members.clone();
        let me = context.me();
        members.into_iter().filter(move |member| *member != me)
    }

    /// Helps a member that waits for this view. With backoff, it would take too long for the one that is behind to
    /// reach the other's view one timeout at a time.
    fn meet(&mut self, member: usize, view: u32, context: &mut Host<'_, E, S>) {
        if self.leads() {
            // Without a record, the member gets the whole log.
            self.progress[member] = None;
        } else if view > self.durable.view && self.may_change_view(context) {
            self.start_view_change(view, context);
        }
    }

    /// There is no way back to an earlier view.
    fn start_view_change(&mut self, view: u32, context: &mut Host<'_, E, S>) {
        self.durable.view = view;
        self.pacing.note_view_change();
        self.save(context);
        self.progress.clear();
        self.joined.fill(None);
        self.set_standing(Standing { leader: None, confirmed_ms: None, ..self.standing }, context);
        context.set_timer(Timer::Silence, self.pacing.view_change_timeout_ms());
        if self.pacing.is_adaptive() {
            context.set_timer(Timer::Beat, HEARTBEAT_MS);
        }
        let leader = self.leader(self.durable.view, context);
        if leader == context.me() {
            self.joined[Self::member_index(context)] = Some((self.durable.clone(), self.committed));
            self.try_begin_view(context);
        } else {
            context.send(leader, Message::Join(self.durable.clone(), self.committed));
        }
    }

    /// Becomes the leader if a majority has joined. It takes the longest log among the members that followed the latest
    /// leader.
    fn try_begin_view(&mut self, context: &mut Host<'_, E, S>) {
        if self.joined.iter().flatten().count() <= self.joined.len() / 2 {
            return;
        }
        let joined: Vec<_> = self.joined.iter_mut().filter_map(Option::take).collect();
        let committed = joined.iter().map(|(_, committed)| *committed).max().unwrap_or_default();
        let (best, _) = joined
            .into_iter()
            .max_by_key(|(durable, _)| (durable.led, durable.log.last()))
            .expect("a majority is there");
        let view = self.durable.view;
        self.durable = Held { view, led: view, since: best.log.last() + 1, ..best };
        self.durable.log.entries.push(None);
        self.save(context);
        self.progress = vec![None; self.joined.len()];
        context.cancel_timer(&Timer::Silence);
        let leader = Some(context.me());
        self.set_standing(Standing { leader, since: self.durable.since, confirmed_ms: None, ..self.standing }, context);
        self.commit(committed, context);
        self.replicate(context);
    }
}

/// Normal operation, while there is a leader.
impl<E: LogValue, S: LogValue> Real<E, S> {
    fn save(&mut self, context: &mut Host<'_, E, S>) {
        self.pacing.note_log(&self.durable);
        context.disk().write(DISK, &self.durable);
        context.disk().sync();
    }

    fn replicate(&mut self, context: &mut Host<'_, E, S>) {
        let last = self.durable.log.last();
        let sent_ms = context.elapsed_ms();
        self.progress[Self::member_index(context)] = Some(Progress { index: last, sent_ms });
        let beat = Beat { committed: self.committed, sent_ms };
        let members = &context.config().members;
        let me = context.me();
        for (member, node) in members.iter().enumerate().filter(|(_, node)| **node != me) {
            let message = self.message_for(member, beat);
            context.send(*node, message);
        }
        context.set_timer(Timer::Beat, HEARTBEAT_MS);
    }

    /// Everything that a member lacks, or only a heartbeat while earlier entries are on their way to it.
    fn message_for(&mut self, member: usize, beat: Beat) -> Message<E, S> {
        let Held { view, log, .. } = &self.durable;
        let progress = self.progress[member];
        let acknowledged = progress.unwrap_or_default().index;
        if self.pacing.is_in_flight(member, acknowledged, beat.sent_ms) {
            return Message::Append(*view, acknowledged, Vec::new(), beat);
        }
        self.pacing.note_sent(member, log.last(), beat.sent_ms);
        if progress.is_some() && acknowledged + 1 >= log.first() {
            Message::Append(*view, acknowledged, log.entries_after(acknowledged).to_vec(), beat)
        } else {
            Message::Begin(self.durable.clone(), beat)
        }
    }

    fn follow(&mut self, leader: NodeId, Beat { committed, sent_ms }: Beat, context: &mut Host<'_, E, S>) {
        self.heard_ms = context.elapsed_ms();
        // This node may have led an earlier view.
        self.progress.clear();
        if committed >= self.durable.since {
            self.pacing.note_commit();
        }
        context.set_timer(Timer::Silence, self.pacing.leader_timeout_ms());
        context.send(leader, Message::Has(self.durable.view, self.durable.log.last(), sent_ms));
        self.set_standing(Standing { leader: Some(leader), since: self.durable.since, ..self.standing }, context);
        self.commit(committed.min(self.durable.log.last()), context);
    }

    /// Commits the log as far as a majority has it, if that includes an entry of this view.
    fn advance_commit(&mut self, context: &mut Host<'_, E, S>) {
        let progress: Vec<Progress> = self.progress.iter().map(|progress| progress.unwrap_or_default()).collect();
        let committed = of_a_majority(progress.iter().map(|member| member.index).collect());
        let confirmed_ms = of_a_majority(progress.iter().map(|member| member.sent_ms).collect());
        // A leader has to respect its own lease before it joins another view.
        self.heard_ms = self.heard_ms.max(confirmed_ms);
        let has_advanced = committed > self.committed && committed >= self.durable.since;
        self.set_standing(Standing { confirmed_ms: Some(confirmed_ms), ..self.standing }, context);
        if has_advanced {
            self.pacing.note_commit();
            self.commit(committed, context);
            self.replicate(context);
        }
    }

    /// Hands the replica the committed entries that it has not seen yet.
    fn commit(&mut self, committed: Index, context: &mut Host<'_, E, S>) {
        // A snapshot has only committed entries.
        self.committed = self.committed.max(committed).max(self.durable.log.first() - 1);
        self.set_standing(Standing { committed: self.committed, ..self.standing }, context);
        if let Some((index, state)) = &self.durable.log.state
            && self.delivered < *index
        {
            self.delivered = *index;
            context.output(Told::State(*index, state.clone()));
        }
        while self.delivered < self.committed {
            let entry = self.durable.log.entries_after(self.delivered)[0].clone();
            self.delivered += 1;
            context.output(Told::Entry(self.delivered, entry));
        }
    }

    fn set_standing(&mut self, standing: Standing, context: &mut Host<'_, E, S>) {
        if standing != self.standing {
            self.standing = standing;
            context.output(Told::Standing(standing));
        }
    }
}

impl<E: fmt::Debug, S: fmt::Debug> fmt::Debug for Message<E, S> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Message::Later(view) => write!(out, "waits for view {view}"),
            Message::Leave(view) => write!(out, "leaves for view {view}"),
            Message::Join(Held { view, log, .. }, _) => write!(out, "joins view {view} with {:?}", log.entries),
            Message::Begin(Held { view, log, .. }, _) => write!(out, "view {view} begins with {:?}", log.entries),
            Message::Append(_, after_index, entries, _) if entries.is_empty() => {
                write!(out, "heartbeat; nothing after {after_index}")
            }
            Message::Append(_, after_index, entries, _) => write!(out, "log behind {after_index}: {entries:?}"),
            Message::Has(_, index, _) => write!(out, "acknowledged up to {index}"),
        }
    }
}
