//! Stage 2: a shard goes to its latest owner in one message, which does not say by which assignment.

use std::collections::BTreeMap;

use ch08::shard_migration::{Answer, Assignment, Input, Operation, Outcome, Request, RequestId};
use ch08::shard_migration::{Shard, ShardMigration, shard_of};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Take { shard: Shard, data: Data },
}

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Data {
    strings: BTreeMap<String, String>,
    written: BTreeMap<u16, u32>,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    me: NodeId,
    news: Vec<Assignment<NodeId>>,
    shards: BTreeMap<Shard, Data>,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Input;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Node { me: context.me(), news: Vec::new(), shards: BTreeMap::new() }
    }

    fn on_input(&mut self, input: Input, context: &mut Context<'_, Self>) {
        match input {
            Input::News(news) => {
                for shard in Shard::all() {
                    if self.news.is_empty() && news[0].owner(shard) == self.me {
                        self.shards.insert(shard, Data::default());
                    }
                    let owner = news[news.len() - 1].owner(shard);
                    if owner != self.me
                        && let Some(data) = self.shards.remove(&shard)
                    {
                        context.send(owner, Message::Take { shard, data });
                    }
                }
                self.news = news;
            }
            Input::Request(Request { id, operation }) => {
                context.output(Answer { id, outcome: self.answer(id, operation) });
            }
        }
    }

    fn on_message(&mut self, _: NodeId, Message::Take { shard, data }: Message, _: &mut Context<'_, Self>) {
        self.shards.insert(shard, data);
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl ShardMigration for Node {
    fn serves(&self, shard: Shard) -> bool {
        self.shards.contains_key(&shard)
    }
}

impl Node {
    fn answer(&mut self, id: RequestId, operation: Operation) -> Outcome {
        let shard = shard_of(operation.key());
        if !self.serves(shard) {
            return Outcome::NotMine(self.news.last().map(|latest| latest.owner(shard)));
        }
        let Data { strings, written } = self.shards.entry(shard).or_default();
        match operation {
            Operation::Get { key } => return Outcome::Value(strings.get(&key).cloned().unwrap_or_default()),
            _ if written.get(&id.client) >= Some(&id.number) => return Outcome::Done,
            Operation::Put { key, value } => drop(strings.insert(key, value)),
            Operation::Append { key, value } => strings.entry(key).or_default().push_str(&value),
        }
        written.insert(id.client, id.number);
        Outcome::Done
    }
}
