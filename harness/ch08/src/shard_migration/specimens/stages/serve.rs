//! Stage 1: a group serves the shards of the first assignment, and nothing ever moves.

use std::collections::BTreeMap;

use ch08::shard_migration::{Answer, Assignment, Input, Operation, Outcome, Request};
use ch08::shard_migration::{Shard, ShardMigration, shard_of};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    me: NodeId,
    news: Vec<Assignment<NodeId>>,
    strings: BTreeMap<String, String>,
    written: BTreeMap<u16, u32>,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Input;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Node { me: context.me(), news: Vec::new(), strings: BTreeMap::new(), written: BTreeMap::new() }
    }

    fn on_input(&mut self, input: Input, context: &mut Context<'_, Self>) {
        match input {
            Input::News(news) => self.news = news,
            Input::Request(Request { id, operation }) => {
                let shard = shard_of(operation.key());
                let mut outcome = Outcome::Done;
                match operation {
                    _ if !self.serves(shard) => outcome = Outcome::NotMine(self.news.last().map(|it| it.owner(shard))),
                    Operation::Get { key } => outcome = Outcome::Value(self.strings.entry(key).or_default().clone()),
                    _ if self.written.get(&id.client) >= Some(&id.number) => {}
                    Operation::Put { key, value } => {
                        self.strings.insert(key, value);
                        self.written.insert(id.client, id.number);
                    }
                    Operation::Append { key, value } => {
                        self.strings.entry(key).or_default().push_str(&value);
                        self.written.insert(id.client, id.number);
                    }
                }
                context.output(Answer { id, outcome });
            }
        }
    }

    fn on_message(&mut self, _: NodeId, _: Message, _: &mut Context<'_, Self>) {
        todo!("stage 2: take over the shard that has arrived")
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl ShardMigration for Node {
    fn serves(&self, shard: Shard) -> bool {
        self.news.first().is_some_and(|first| first.owner(shard) == self.me)
    }
}
