//! One order for all.
//!
//! Contract: `harness/ch03/src/total_order/contract.rs`. Lesson: `cargo xtask lesson total_order`.

// learner: begin
use std::collections::{BTreeMap, BTreeSet};

// learner: end
use ch03::total_order::{Delivered, Multicast, TotalOrder};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these from stage 2 on.
// learner: | #[allow(unused_imports)]
// learner: | use std::collections::{BTreeMap, BTreeSet};
// learner: end

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // learner: begin
    // learner: | // Stage 1: what does a sender tell an addressee?
    // learner: | // Stage 2: what else do they tell each other before anything is delivered?
    /// The sender announces its multicast with this sequence number.
    Offer { seq: u64, value: u64 },
    /// An addressee can deliver the multicast under this number, or under any higher one.
    Propose { seq: u64, number: u64 },
    /// The number under which all addressees deliver the multicast.
    Final { seq: u64, number: u64 },
    // learner: end
}

/// A node's state.
#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // Stage 2: what does a node keep as a sender, and what as an addressee?
    // learner: | // Stage 4: how does it recognise a duplicate?
    /// As a sender: how many multicasts this node was asked for.
    asked: u64,
    /// As a sender: the multicasts without a final number, by sequence number.
    open: BTreeMap<u64, Open>,
    /// As a sender: the last final number.
    last_final: u64,
    /// As an addressee: the highest number that this node has proposed or has seen as final.
    counter: u64,
    /// As an addressee: every proposal so far. It also tells a duplicate from a new offer.
    proposed: BTreeMap<Name, u64>,
    /// As an addressee: the multicasts that are not delivered yet, by number. The name breaks ties.
    queue: BTreeMap<(u64, Name), Queued>,
    // learner: end
}

// learner: begin
/// The name of a multicast: its sender and its sequence number there.
type Name = (NodeId, u64);

/// A multicast whose sender collects proposals.
#[derive(Clone, Debug, Hash)]
struct Open {
    to: BTreeSet<NodeId>,
    /// The addressees that have not proposed yet.
    missing: BTreeSet<NodeId>,
    highest: u64,
}

/// A multicast that waits at an addressee.
#[derive(Clone, Debug, Hash)]
struct Queued {
    value: u64,
    is_final: bool,
}

// Skeen's algorithm, as in Birman and Joseph 1987.
impl Node {
    /// Proposes a number above everything that this node may have delivered.
    fn on_offer(&mut self, name @ (sender, seq): Name, value: u64, context: &mut Context<'_, Self>) {
        if self.proposed.contains_key(&name) {
            return;
        }
        self.counter += 1;
        let number = self.counter;
        self.proposed.insert(name, number);
        self.queue.insert((number, name), Queued { value, is_final: false });
        context.send(sender, Message::Propose { seq, number });
    }

    /// Takes note of a proposal. A duplicate changes nothing.
    fn on_proposal(&mut self, from: NodeId, seq: u64, number: u64, context: &mut Context<'_, Self>) {
        let Some(open) = self.open.get_mut(&seq) else { return };
        open.missing.remove(&from);
        open.highest = open.highest.max(number);
        self.decide(context);
    }

    /// Announces final numbers, in the order of the requests and each above the one before. So every addressee has the
    /// earlier multicasts in its queue, and ahead of this one.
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

    /// Moves a multicast to its final place in the queue.
    fn on_final(&mut self, name: Name, number: u64, context: &mut Context<'_, Self>) {
        let Some(queued) = self.queue.remove(&(self.proposed[&name], name)) else { return };
        self.queue.insert((number, name), Queued { is_final: true, ..queued });
        self.counter = self.counter.max(number);
        self.deliver(context);
    }

    /// Delivers from the head of the queue. A final head can't be overtaken: the numbers behind it only grow, and new
    /// multicasts get higher proposals.
    fn deliver(&mut self, context: &mut Context<'_, Self>) {
        while let Some(head) = self.queue.first_entry().filter(|head| head.get().is_final) {
            let ((_, (sender, _)), Queued { value, .. }) = head.remove_entry();
            context.output(Delivered { sender, value });
        }
    }
}

// learner: end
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
        // learner: begin
        // learner: | let _ = (value, to, &context);
        // learner: | todo!("stage 1: send the value to these nodes")
        self.asked += 1;
        let seq = self.asked;
        for addressee in &to {
            context.send(*addressee, Message::Offer { seq, value });
        }
        self.open.insert(seq, Open { missing: to.clone(), to, highest: 0 });
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, &context);
        // learner: | match message {}
        match message {
            Message::Offer { seq, value } => self.on_offer((from, seq), value, context),
            Message::Propose { seq, number } => self.on_proposal(from, seq, number, context),
            Message::Final { seq, number } => self.on_final((from, seq), number, context),
        }
        // learner: end
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl TotalOrder for Node {}
