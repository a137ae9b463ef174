//! Bracha's broadcast with one table for all votes, keyed by the message itself, and one set of the steps taken.
//! A node also echoes what more than f nodes have echoed. It sends its votes to itself too, and forgets nothing.

use std::collections::{BTreeMap, BTreeSet};

use ch10::byzantine_broadcast::{Ask, Broadcast, ByzantineBroadcast, Config, Deliver, Message};
use harness::{Context, NodeId, Process};

/// What a node does at most once for each broadcast.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Step {
    Echo,
    Ready,
    Deliver,
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    senders: BTreeMap<Message, BTreeSet<NodeId>>,
    taken: BTreeSet<(Broadcast, Step)>,
}

fn tell_all(message: Message, context: &mut Context<'_, Node>) {
    context.broadcast(message);
    context.send(context.me(), message);
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Ask;
    type Output = Deliver;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Self::default()
    }

    fn on_input(&mut self, ask: Ask, context: &mut Context<'_, Self>) {
        tell_all(Message::Init(Broadcast { origin: context.me(), number: ask.number }, ask.value), context);
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let faults = context.config().faults;
        let (broadcast, value) = message.claim();
        let senders = self.senders.entry(message).or_default();
        senders.insert(from);
        let votes = senders.len();
        let (echo, ready, deliver) = match message {
            Message::Init(..) => (from == broadcast.origin, false, false),
            Message::Echo(..) => (votes > faults, votes > 2 * faults, false),
            Message::Ready(..) => (false, votes > faults, votes > 2 * faults),
        };
        if echo && self.taken.insert((broadcast, Step::Echo)) {
            tell_all(Message::Echo(broadcast, value), context);
        }
        if ready && self.taken.insert((broadcast, Step::Ready)) {
            tell_all(Message::Ready(broadcast, value), context);
        }
        if deliver && self.taken.insert((broadcast, Step::Deliver)) {
            context.output(Deliver { broadcast, value });
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl ByzantineBroadcast for Node {}
