//! A set without tombstones, in which an addition replaces all tags of its element. The whole set is one value on the
//! disk, written after each change and each message, but synced only after the node's own changes. One steady timer
//! sends it to everybody.

use std::collections::{BTreeMap, BTreeSet};

use ch06::or_set::{Answer, GuestList, ObservedRemove, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

const TELL_MS: u64 = 500;
const SET: &str = "set";

/// An addition: the replica that made it, and that replica's number for it.
type Tag = (NodeId, u32);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Set {
    seen: BTreeMap<NodeId, u32>,
    alive: BTreeMap<String, BTreeSet<Tag>>,
}

impl Set {
    fn has_removed(&self, element: &str, tag: &Tag) -> bool {
        let has_seen = self.seen.get(&tag.0).is_some_and(|&seen| seen >= tag.1);
        has_seen && !self.alive.get(element).is_some_and(|tags| tags.contains(tag))
    }
}

impl ObservedRemove for Set {
    fn add(&mut self, replica: NodeId, element: &str) {
        let number = self.seen.entry(replica).or_default();
        *number += 1;
        self.alive.insert(element.to_owned(), BTreeSet::from([(replica, *number)]));
    }

    fn remove(&mut self, element: &str) {
        self.alive.remove(element);
    }

    fn elements(&self) -> BTreeSet<String> {
        self.alive.keys().cloned().collect()
    }

    fn join(&mut self, other: &Self) {
        let mut alive = BTreeMap::<String, BTreeSet<Tag>>::new();
        for (element, tags) in self.alive.iter().chain(&other.alive) {
            for tag in tags {
                if !self.has_removed(element, tag) && !other.has_removed(element, tag) {
                    alive.entry(element.clone()).or_default().insert(*tag);
                }
            }
        }
        self.alive = alive;
        for (&replica, &theirs) in &other.seen {
            let ours = self.seen.entry(replica).or_default();
            *ours = theirs.max(*ours);
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Tell;

#[derive(Clone, Debug, Hash)]
pub struct Node {
    set: Set,
}

impl Process for Node {
    type Message = Set;
    type Timer = Tell;
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer(Tell, TELL_MS);
        Node { set: context.disk().read(SET).unwrap_or_default() }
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
        context.disk().write(SET, &self.set);
        context.disk().sync();
        context.output(Answer::Done { number });
    }

    fn on_message(&mut self, _from: NodeId, set: Set, context: &mut Context<'_, Self>) {
        self.set.join(&set);
        context.disk().write(SET, &self.set);
    }

    fn on_timer(&mut self, _: Tell, context: &mut Context<'_, Self>) {
        context.broadcast(self.set.clone());
        context.set_timer(Tell, TELL_MS);
    }
}

impl GuestList for Node {}
