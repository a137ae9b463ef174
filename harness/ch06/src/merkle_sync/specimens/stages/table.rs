//! Stage 1: a replica keeps the newer entry of each key, and talks to nobody.

use ch06::merkle_sync::{Answer, Config, Entry, MerkleSync, Request, Table};
use harness::{Context, NodeId, Process};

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
    type Message = ();
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Node { table: context.config().backup.clone() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Write { number, key, entry } => {
                self.take(key, entry);
                context.output(Answer::Done { number });
            }
            Request::Read { number } => context.output(Answer::Table { number, table: self.table.clone() }),
        }
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 2: tell the others what you have")
    }
}

impl MerkleSync for Node {}
