//! Stage 1: the node that is asked counts who accepts its value. There are no ballots.

use std::collections::BTreeSet;

use ch07::paxos::{Decided, Paxos, Propose, Value};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Accept { value: Value },
    Accepted { value: Value },
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    acceptors: BTreeSet<NodeId>,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Propose;
    type Output = Decided;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, Propose(value): Propose, context: &mut Context<'_, Self>) {
        for node in context.nodes() {
            context.send(node, Message::Accept { value });
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Accept { value } => context.send(from, Message::Accepted { value }),
            Message::Accepted { value } => {
                self.acceptors.insert(from);
                if self.acceptors.len() > context.node_count() / 2 {
                    context.output(Decided(value));
                }
            }
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 3: try again")
    }
}

impl Paxos for Node {}
