//! Stage 3: a sender's final numbers rise in the order of its requests. A duplicate counts as a new offer.

use std::collections::{BTreeMap, BTreeSet};

use ch03::total_order::{Delivered, Multicast, TotalOrder};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Offer { seq: u64, value: u64 },
    Propose { seq: u64, number: u64 },
    Final { seq: u64, number: u64 },
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    asked: u64,
    open: BTreeMap<u64, Open>,
    last_final: u64,
    counter: u64,
    proposed: BTreeMap<Name, u64>,
    queue: BTreeMap<(u64, Name), Queued>,
}

type Name = (NodeId, u64);

#[derive(Clone, Debug, Hash)]
struct Open {
    to: BTreeSet<NodeId>,
    missing: BTreeSet<NodeId>,
    highest: u64,
}

#[derive(Clone, Debug, Hash)]
struct Queued {
    value: u64,
    is_final: bool,
}

impl Node {
    fn on_offer(&mut self, name @ (sender, seq): Name, value: u64, context: &mut Context<'_, Self>) {
        self.counter += 1;
        let number = self.counter;
        self.proposed.insert(name, number);
        self.queue.insert((number, name), Queued { value, is_final: false });
        context.send(sender, Message::Propose { seq, number });
    }

    fn on_proposal(&mut self, from: NodeId, seq: u64, number: u64, context: &mut Context<'_, Self>) {
        let Some(open) = self.open.get_mut(&seq) else { return };
        open.missing.remove(&from);
        open.highest = open.highest.max(number);
        self.decide(context);
    }

    fn decide(&mut self, context: &mut Context<'_, Self>) {
        while let Some(oldest) = self.open.first_entry().filter(|oldest| oldest.get().missing.is_empty()) {
            let (seq, open) = oldest.remove_entry();
            let number = open.highest.max(self.last_final + 1);
            self.last_final = number;
            for to in open.to {
                context.send(to, Message::Final { seq, number });
            }
        }
    }

    fn on_final(&mut self, name: Name, number: u64, context: &mut Context<'_, Self>) {
        let Some(queued) = self.queue.remove(&(self.proposed[&name], name)) else { return };
        self.queue.insert((number, name), Queued { is_final: true, ..queued });
        self.counter = self.counter.max(number);
        self.deliver(context);
    }

    fn deliver(&mut self, context: &mut Context<'_, Self>) {
        while let Some(head) = self.queue.first_entry().filter(|head| head.get().is_final) {
            let ((_, (sender, _)), Queued { value, .. }) = head.remove_entry();
            context.output(Delivered { sender, value });
        }
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Multicast;
    type Output = Delivered;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, Multicast { value, to }: Multicast, context: &mut Context<'_, Self>) {
        self.asked += 1;
        let seq = self.asked;
        for addressee in &to {
            context.send(*addressee, Message::Offer { seq, value });
        }
        self.open.insert(seq, Open { missing: to.clone(), to, highest: 0 });
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Offer { seq, value } => self.on_offer((from, seq), value, context),
            Message::Propose { seq, number } => self.on_proposal(from, seq, number, context),
            Message::Final { seq, number } => self.on_final((from, seq), number, context),
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl TotalOrder for Node {}
