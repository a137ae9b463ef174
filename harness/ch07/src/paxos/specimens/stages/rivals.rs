//! Stage 2: two phases, and one attempt for each request. Answers are counted, whoever gave them.

use ch07::paxos::{Decided, Paxos, Propose, Value};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

type Ballot = (u32, NodeId);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Prepare { ballot: Ballot },
    Promise { ballot: Ballot, accepted: Option<(Ballot, Value)> },
    Accept { ballot: Ballot, value: Value },
    Accepted { ballot: Ballot, value: Value },
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    promised: Option<Ballot>,
    accepted: Option<(Ballot, Value)>,
    wanted: Option<Value>,
    ballot: Option<Ballot>,
    promises: Vec<Option<(Ballot, Value)>>,
    acceptors: Vec<NodeId>,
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
        self.wanted = Some(value);
        self.attempt(context);
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let majority = context.node_count() / 2 + 1;
        match message {
            Message::Prepare { ballot } if Some(ballot) >= self.promised => {
                self.promised = Some(ballot);
                context.send(from, Message::Promise { ballot, accepted: self.accepted });
            }
            Message::Accept { ballot, value } if Some(ballot) >= self.promised => {
                self.promised = Some(ballot);
                self.accepted = Some((ballot, value));
                context.send(from, Message::Accepted { ballot, value });
            }
            Message::Promise { ballot, accepted } if Some(ballot) == self.ballot => {
                self.promises.push(accepted);
                if self.promises.len() == majority {
                    let highest = self.promises.iter().flatten().max();
                    let value = highest.map(|(_, value)| *value).or(self.wanted).unwrap();
                    for node in context.nodes() {
                        context.send(node, Message::Accept { ballot, value });
                    }
                }
            }
            Message::Accepted { ballot, value } if Some(ballot) == self.ballot => {
                self.acceptors.push(from);
                if self.acceptors.len() == majority {
                    context.output(Decided(value));
                }
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 3: try again")
    }
}

impl Node {
    fn attempt(&mut self, context: &mut Context<'_, Self>) {
        let round = self.promised.max(self.ballot).map_or(0, |(round, _)| round);
        let ballot = (round + 1, context.me());
        self.ballot = Some(ballot);
        self.promises.clear();
        self.acceptors.clear();
        for node in context.nodes() {
            context.send(node, Message::Prepare { ballot });
        }
    }
}

impl Paxos for Node {}
