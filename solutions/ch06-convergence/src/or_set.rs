//! Adding and removing apart.
//!
//! Contract: `harness/ch06/src/or_set/contract.rs`. Lesson: `cargo xtask lesson or_set`.

// learner: begin
use std::collections::BTreeMap;
// learner: end
use std::collections::BTreeSet;

use ch06::or_set::{Answer, GuestList, ObservedRemove, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// learner: begin
/// The additions of one element that nobody has removed: for each replica, the number of its latest one.
type Tags = BTreeMap<NodeId, u64>;

// learner: end
/// A set that remembers what it has observed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Set {
    // learner: begin
    // learner: | // Stage 1: the elements. Stage 2: what distinguishes one addition from another?
    // learner: | // Stage 5: how do you know what you have seen already?
    /// For each replica, how many of its additions this copy has seen: all additions up to that number, and no later
    /// ones.
    seen: BTreeMap<NodeId, u64>,
    /// The elements, with their additions. An addition that was seen and is not here has been removed.
    alive: BTreeMap<String, Tags>,
    // learner: end
}

// learner: begin
/// Keeps only those tags of one copy that the other copy also has, or has not seen yet.
fn keep_what_is_not_removed(mine: &mut Tags, theirs: Option<&Tags>, seen_by_them: &BTreeMap<NodeId, u64>) {
    let is_there = |replica: &NodeId, number: &u64| theirs.is_some_and(|tags| tags.get(replica) == Some(number));
    let is_news = |replica: &NodeId, number: &u64| *number > seen_by_them.get(replica).copied().unwrap_or(0);
    mine.retain(|replica, number| is_there(replica, number) || is_news(replica, number));
}

// learner: end
impl ObservedRemove for Set {
    fn add(&mut self, replica: NodeId, element: &str) {
        // learner: begin
        // learner: | let _ = (replica, element);
        // learner: | todo!("stage 1: add the element; stage 2: give the addition a tag of its own")
        let last = self.seen.entry(replica).or_insert(0);
        *last += 1;
        let number = *last;
        // The replica's earlier addition of the element, if there is one, is not needed any more.
        self.alive.entry(element.to_owned()).or_default().insert(replica, number);
        // learner: end
    }

    fn remove(&mut self, element: &str) {
        // learner: begin
        // learner: | let _ = element;
        // learner: | todo!("stage 1: remove the element; stage 2: remember which additions that covers")
        self.alive.remove(element);
        // learner: end
    }

    fn elements(&self) -> BTreeSet<String> {
        // learner: begin
        // learner: | todo!("stage 1: return the elements")
        self.alive.keys().cloned().collect()
        // learner: end
    }

    fn join(&mut self, other: &Self) {
        // learner: begin
        // learner: | let _ = other;
        // learner: | todo!("stage 1: merge in the other copy's additions; stage 2: and its removals")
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
        for (replica, theirs) in &other.seen {
            let mine = self.seen.entry(*replica).or_insert(0);
            *mine = (*mine).max(*theirs);
        }
        // learner: end
    }
}

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    // learner: begin
    // learner: | // Stage 3: everything you know, or only what is new?
    set: Set,
    // learner: end
}

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // Stage 3: the set from above?
    set: Set,
    // learner: end
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // learner: begin
    // learner: | // Stage 3: when do you tell the others?
    Tell,
    // learner: end
}

// learner: begin
/// How often a node sends its whole state to the others.
const TELL_MS: u64 = 100;

// learner: end
impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 3: start with nothing; stage 4: restart from the disk")
        context.set_timer(Timer::Tell, TELL_MS);
        let set: Set = context.disk().read("set").unwrap_or_default();
        Node { set }
        // learner: end
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match request {
        // learner: |     Request::Add { .. } | Request::Remove { .. } => todo!("stage 3: change the set, and answer"),
        // learner: |     Request::Read { .. } => todo!("stage 3: answer with the elements"),
        // learner: | }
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
        // learner: end
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (message, &context);
        // learner: | todo!("stage 3: learn what the other node knows")
        self.set.join(&message.set);
        // Not synced: the sender will send it again.
        context.disk().write("set", &self.set);
        // learner: end
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match timer {}
        let Timer::Tell = timer;
        context.broadcast(Message { set: self.set.clone() });
        context.set_timer(Timer::Tell, TELL_MS);
        // learner: end
    }
}

impl GuestList for Node {}
