//! Stage 3: a write is in a synced log before it is answered.

use ch06::merkle_sync::{Answer, Config, Entry, MerkleSync, Request, Table};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Table(Table),
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    table: Table,
}

impl Node {
    fn take(&mut self, key: u64, entry: Entry) {
        if self.table.get(&key) < Some(&entry) {
            self.table.insert(key, entry);
        }
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer((), 1_000);
        let mut node = Node { table: context.config().backup.clone() };
        for (key, entry) in context.disk().log("writes").into_iter().flatten() {
            node.take(key, entry);
        }
        node
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Write { number, key, entry } => {
                self.take(key, entry);
                context.disk().append("writes", &(key, entry));
                context.disk().sync();
                context.output(Answer::Done { number });
            }
            Request::Read { number } => context.output(Answer::Table { number, table: self.table.clone() }),
        }
    }

    fn on_message(&mut self, _: NodeId, message: Message, _: &mut Context<'_, Self>) {
        match message {
            Message::Table(table) => table.into_iter().for_each(|(key, entry)| self.take(key, entry)),
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        context.broadcast(Message::Table(self.table.clone()));
        context.set_timer((), 1_000);
    }
}

impl MerkleSync for Node {}
