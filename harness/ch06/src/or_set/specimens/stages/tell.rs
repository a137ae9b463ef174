//! Adding and removing apart.
//!
//! Contract: `harness/ch06/src/or_set/contract.rs`. Lesson: `cargo xtask lesson or_set`.
//!
//! Up to stage 3: nodes send each other their whole sets, with tags and tombstones. Nothing is on the disk.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use ch06::or_set::{Answer, GuestList, ObservedRemove, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// Identifies an addition: the replica that made it, and its number among the additions of that replica.
type Tag = (NodeId, u64);

/// A set that remembers what it has observed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Set {
    /// For each replica, the number of its last addition.
    last: BTreeMap<NodeId, u64>,
    /// The additions that have not been removed, each with its element.
    alive: BTreeMap<Tag, String>,
    /// The tombstones. They tell a removed tag from one that is new to this copy.
    removed: BTreeSet<Tag>,
    // Stage 5: how do you know what you have seen already?
}

impl ObservedRemove for Set {
    fn add(&mut self, replica: NodeId, element: &str) {
        let last = self.last.entry(replica).or_insert(0);
        *last += 1;
        self.alive.insert((replica, *last), element.to_owned());
    }

    fn remove(&mut self, element: &str) {
        // Only the tags that this copy has are removed, so a concurrent addition survives.
        self.removed.extend(self.alive.iter().filter(|(_, name)| *name == element).map(|(tag, _)| *tag));
        self.alive.retain(|_, name| name != element);
    }

    fn elements(&self) -> BTreeSet<String> {
        self.alive.values().cloned().collect()
    }

    fn join(&mut self, other: &Self) {
        self.alive.extend(other.alive.clone());
        self.removed.extend(&other.removed);
        // A tombstone of either copy removes its tag, whichever copy the tag came from.
        self.alive.retain(|tag, _| !self.removed.contains(tag));
        for (replica, theirs) in &other.last {
            let mine = self.last.entry(*replica).or_insert(0);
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

/// How often a node sends its whole state to the others.
const TELL_MS: u64 = 100;

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer(Timer::Tell, TELL_MS);
        // Stage 4: restart from the disk.
        Node { set: Set::default() }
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
        context.output(Answer::Done { number });
    }

    fn on_message(&mut self, _from: NodeId, message: Message, _context: &mut Context<'_, Self>) {
        // Join every message. A set with the same elements as ours may still have other tags.
        self.set.join(&message.set);
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Timer::Tell = timer;
        context.broadcast(Message { set: self.set.clone() });
        context.set_timer(Timer::Tell, TELL_MS);
    }
}

impl GuestList for Node {}
