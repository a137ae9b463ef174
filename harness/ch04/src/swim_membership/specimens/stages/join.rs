//! Stage 1: a node and its contact tell each other whom they know. No node is ever removed.

use std::collections::BTreeSet;

use ch04::swim_membership::{Contact, Leave, Left, Membership};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

const PERIOD_MS: u64 = 250;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Ping(BTreeSet<NodeId>),
    Ack(BTreeSet<NodeId>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Period,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    members: BTreeSet<NodeId>,
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Contact;
    type Input = Leave;
    type Output = Left;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer(Timer::Period, 0);
        Node { members: BTreeSet::from([context.me()]) }
    }

    fn on_input(&mut self, _: Leave, _context: &mut Context<'_, Self>) {
        todo!("stage 5: say goodbye, and then output `Left`")
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let (Message::Ping(members) | Message::Ack(members)) = &message;
        self.members.extend(members);
        if let Message::Ping(_) = message {
            context.send(from, Message::Ack(self.members.clone()));
        }
    }

    fn on_timer(&mut self, _: Timer, context: &mut Context<'_, Self>) {
        let Contact(contact) = *context.config();
        context.send(contact, Message::Ping(self.members.clone()));
        context.set_timer(Timer::Period, PERIOD_MS);
    }
}

impl Membership for Node {
    fn members(&self) -> BTreeSet<NodeId> {
        self.members.clone()
    }
}
