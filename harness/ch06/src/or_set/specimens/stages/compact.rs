//! Adding and removing apart.
//!
//! Contract: `harness/ch06/src/or_set/contract.rs`. Lesson: `cargo xtask lesson or_set`.
//!
//! Up to stage 5: a version vector takes the place of the tombstones, so a removed element needs no space.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use ch06::or_set::{Answer, GuestList, ObservedRemove, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// The additions of one element that nobody has removed: for each replica, the number of its latest one.
type Tags = BTreeMap<NodeId, u64>;

/// A set that remembers what it has observed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Set {
    /// For each replica, how many of its additions this copy has seen: all additions up to that number, and no later
    /// ones.
    seen: BTreeMap<NodeId, u64>,
    /// The elements, with their additions. An addition that was seen and is not here has been removed.
    alive: BTreeMap<String, Tags>,
}

/// Keeps only those tags of one copy that the other copy also has, or has not seen yet.
fn keep_what_is_not_removed(mine: &mut Tags, theirs: Option<&Tags>, seen_by_them: &BTreeMap<NodeId, u64>) {
    let is_there = |replica: &NodeId, number: &u64| theirs.is_some_and(|tags| tags.get(replica) == Some(number));
    let is_news = |replica: &NodeId, number: &u64| *number > seen_by_them.get(replica).copied().unwrap_or(0);
    mine.retain(|replica, number| is_there(replica, number) || is_news(replica, number));
}

impl ObservedRemove for Set {
    fn add(&mut self, replica: NodeId, element: &str) {
        let last = self.seen.entry(replica).or_insert(0);
        *last += 1;
        let number = *last;
        // The replica's earlier addition of the element, if there is one, is not needed any more.
        self.alive.entry(element.to_owned()).or_default().insert(replica, number);
    }

    fn remove(&mut self, element: &str) {
        self.alive.remove(element);
    }

    fn elements(&self) -> BTreeSet<String> {
        self.alive.keys().cloned().collect()
    }

    fn join(&mut self, other: &Self) {
        // Most gossip brings nothing new, and comparing is much cheaper than merging.
        if self.seen == other.seen && self.alive == other.alive {
            return;
        }
        for (element, tags) in &mut self.alive {
            keep_what_is_not_removed(tags, other.alive.get(element), &other.seen);
        }
        for (element, theirs) in &other.alive {
            let mut tags = theirs.clone();
            keep_what_is_not_removed(&mut tags, self.alive.get(element), &self.seen);
            self.alive.entry(element.clone()).or_default().extend(tags);
        }
        self.alive.retain(|_, tags| !tags.is_empty());
        // Join the vectors last. Otherwise the other copy's new tags would look as if they had been removed here.
        for (replica, theirs) in &other.seen {
            let mine = self.seen.entry(*replica).or_insert(0);
            *mine = (*mine).max(*theirs);
        }
    }
}

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    /// The sender's whole set. If a message is lost, the next one includes its contents.
    set: Set,
}

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    set: Set,
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// It is time to send the set to the others.
    Tell,
}

// Stage 6: how many messages a second is that, and how many may an idle node send?
/// How often a node sends its whole state to the others.
const TELL_MS: u64 = 45;

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer(Timer::Tell, TELL_MS);
        Node { set: context.disk().read("set").unwrap_or_default() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let number = match request {
            Request::Add { number, element } => {
                self.set.add(context.me(), &element);
                number
            }
            Request::Remove { number, element } => {
                self.set.remove(&element);
                number
            }
            Request::Read { number } => {
                return context.output(Answer::Elements { number, elements: self.set.elements() });
            }
        };
        // A tag must never be reused, and a change that is done must survive: sync before anybody hears of it.
        context.disk().write("set", &self.set);
        context.disk().sync();
        context.output(Answer::Done { number });
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // Join every message. A set with the same elements as ours may still have other tags.
        self.set.join(&message.set);
        // What other nodes remove must leave this disk too. No sync is needed, because they will send it again.
        context.disk().write("set", &self.set);
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Timer::Tell = timer;
        context.broadcast(Message { set: self.set.clone() });
        context.set_timer(Timer::Tell, TELL_MS);
    }
}

impl GuestList for Node {}
