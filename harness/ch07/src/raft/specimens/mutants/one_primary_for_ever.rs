//! Replication without elections. n1 always leads; the term and the vote are constants, and are never written down.

use ch07::raft::{Command, Config, Entry, Index, Output, Raft, Role, Term};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Log(Vec<u32>, usize),
    Held(usize),
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    leads: bool,
    log: Vec<u32>,
    held: Vec<usize>,
    commit: usize,
    applied: usize,
}

impl Node {
    fn apply(&mut self, commit: usize, context: &mut Context<'_, Self>) {
        self.commit = self.commit.max(commit.min(self.log.len()));
        while self.applied < self.commit {
            self.applied += 1;
            context.output(Output::Applied { index: self.applied as u64, command: Command(self.log[self.applied - 1]) });
        }
    }

    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write("log", &self.log);
        context.disk().sync();
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Command;
    type Output = Output;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        if context.me().index() == 0 {
            context.set_timer((), 20);
        }
        let log = context.disk().read("log").unwrap_or_default();
        Node { leads: false, log, held: vec![0; context.node_count()], commit: 0, applied: 0 }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Log(log, commit) => {
                if log.len() > self.log.len() {
                    self.log = log;
                    self.save(context);
                }
                context.send(from, Message::Held(self.log.len()));
                self.apply(commit, context);
            }
            Message::Held(count) => {
                self.held[from.index()] = self.held[from.index()].max(count);
                self.held[0] = self.log.len();
                let mut held = self.held.clone();
                held.sort_unstable_by(|a, b| b.cmp(a));
                self.apply(held[context.node_count() / 2], context);
            }
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        self.leads = true;
        context.broadcast(Message::Log(self.log.clone(), self.commit));
        context.set_timer((), 50);
    }

    fn on_input(&mut self, command: Command, context: &mut Context<'_, Self>) {
        if !self.leads {
            return context.output(Output::NotLeader { command, leader: Some(NodeId::new(0)) });
        }
        self.log.push(command.0);
        self.save(context);
        context.broadcast(Message::Log(self.log.clone(), self.commit));
    }
}

impl Raft for Node {
    fn role(&self) -> Role {
        if self.leads { Role::Leader } else { Role::Follower }
    }

    fn term(&self) -> Term {
        1
    }

    fn vote(&self) -> Option<NodeId> {
        Some(NodeId::new(0))
    }

    fn entry(&self, index: Index) -> Option<Entry> {
        let command = *self.log.get((index as usize).checked_sub(1)?)?;
        Some(Entry { term: 1, command: Some(Command(command)) })
    }
}
