//! No message is answered. Every node sends its whole state to all others every 40 ms, and acts on what it hears.

use std::collections::BTreeMap;

use ch07::paxos::{Decided, Paxos, Propose, Value};
use harness::{Context, NodeId, Process};
use rand::RngExt as _;
use serde::{Deserialize, Serialize};

type Vote = Option<(Ballot, Value)>;

#[derive(Clone, Debug, Serialize, Deserialize, Default, Hash, PartialEq, Copy)]
pub struct Message {
    promised: Ballot,
    vote: Vote,
    decided: Option<Value>,
}

type Ballot = (u64, usize);

#[derive(Clone, Debug, Hash, Default)]
pub struct Node {
    state: Message,
    saved: Message,
    view: BTreeMap<NodeId, Message>,
    wish: Option<Value>,
    mine: Option<Ballot>,
    due_ms: u64,
}

impl Node {
    fn save(&mut self, context: &mut Context<'_, Self>) {
        if self.state != self.saved {
            context.disk().write("state", &self.state);
            context.disk().sync();
            self.saved = self.state;
        }
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Propose;
    type Output = Decided;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let mut node = Node::default();
        node.state = context.disk().read("state").unwrap_or_default();
        node.saved = node.state;
        if let Some(value) = node.state.decided {
            context.output(Decided(value));
        }
        context.set_timer((), 1);
        node
    }

    fn on_input(&mut self, Propose(value): Propose, context: &mut Context<'_, Self>) {
        self.wish = Some(value);
        if let Some(value) = self.state.decided {
            context.output(Decided(value));
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        if self.state.decided.is_some() {
            return;
        }
        self.view.insert(from, message);
        if message.vote.is_some_and(|vote| vote.0 >= self.state.promised) {
            self.state.vote = message.vote;
        }
        if message.promised > self.state.promised {
            self.state.promised = message.promised;
            self.due_ms = context.elapsed_ms() + context.random().random_range(300..600);
        }
        let half = context.node_count() / 2;
        if self.mine == Some(self.state.promised) {
            let votes: Vec<_> = self
                .view
                .values()
                .filter(|node| node.promised == self.state.promised)
                .map(|node| node.vote)
                .chain([self.state.vote])
                .collect();
            if votes.len() > half {
                let value = votes.iter().flatten().max().map(|vote| vote.1).or(self.wish).unwrap();
                self.state.vote = Some((self.state.promised, value));
                self.mine = None;
            }
        }
        self.state.decided = message.decided;
        if let Some(vote) = self.state.vote {
            if self.view.values().filter(|node| node.vote == Some(vote)).count() >= half {
                self.state.decided = Some(vote.1);
            }
        }
        self.save(context);
        if let Some(value) = self.state.decided {
            context.output(Decided(value));
        }
    }

    fn on_timer(&mut self, _: (), context: &mut Context<'_, Self>) {
        if self.state.decided.is_none() && self.wish.is_some() && context.elapsed_ms() >= self.due_ms {
            self.state.promised = (self.state.promised.0 + 1, context.me().index());
            self.mine = Some(self.state.promised);
            self.due_ms = context.elapsed_ms() + context.random().random_range(300..700);
            self.save(context);
        }
        if self.state != Message::default() {
            context.broadcast(self.state);
        }
        context.set_timer((), 40);
    }
}

impl Paxos for Node {}
