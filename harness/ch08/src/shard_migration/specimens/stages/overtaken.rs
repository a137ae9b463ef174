//! Stage 3: a shard follows the assignments one by one. It is sent once, and forgotten at once.

use std::collections::BTreeMap;

use ch08::shard_migration::{Answer, Input, Shard, ShardMigration};
use ch08::shard_migration::{Assignment, Operation, Outcome, Request, RequestId, shard_of};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Take { shard: Shard, number: u32, data: Data },
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    me: NodeId,
    news: Vec<Assignment<NodeId>>,
    places: BTreeMap<Shard, Place>,
}

#[derive(Clone, Debug, Default, Hash)]
struct Place {
    number: u32,
    data: Option<Data>,
}

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Data {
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
        let places = Shard::all().map(|shard| (shard, Place::default())).collect();
        Node { me: context.me(), news: Vec::new(), places }
    }

    fn on_input(&mut self, input: Input, context: &mut Context<'_, Self>) {
        match input {
            Input::News(news) => {
                self.news = news;
                for shard in Shard::all() {
                    if self.news[0].owner(shard) == self.me {
                        self.take(shard, 1, Data::default());
                    }
                    self.send_on(shard, context);
                }
            }
            Input::Request(Request { id, operation }) => {
                let outcome = self.answer(id, operation);
                context.output(Answer { id, outcome });
            }
        }
    }

    fn on_message(&mut self, _: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let Message::Take { shard, number, data } = message;
        self.take(shard, number, data);
        self.send_on(shard, context);
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl ShardMigration for Node {
    fn serves(&self, shard: Shard) -> bool {
        self.places[&shard].data.is_some()
    }
}

impl Node {
    fn place(&mut self, shard: Shard) -> &mut Place {
        self.places.get_mut(&shard).expect("there is a place for every shard")
    }

    fn next(&self, shard: Shard) -> Option<&Assignment<NodeId>> {
        let since = self.places[&shard].number;
        self.news.iter().find(|assignment| assignment.number > since && assignment.owner(shard) != self.me)
    }

    fn take(&mut self, shard: Shard, number: u32, data: Data) {
        if number > self.places[&shard].number {
            *self.place(shard) = Place { number, data: Some(data) };
        }
    }

    fn send_on(&mut self, shard: Shard, context: &mut Context<'_, Self>) {
        if let Some(next) = self.next(shard).cloned()
            && let Some(data) = self.place(shard).data.take()
        {
            context.send(next.owner(shard), Message::Take { shard, number: next.number, data });
        }
    }

    fn answer(&mut self, id: RequestId, operation: Operation) -> Outcome {
        let shard = shard_of(operation.key());
        if !self.serves(shard) {
            return Outcome::NotMine(self.news.last().map(|latest| latest.owner(shard)));
        }
        let Data { strings, written } = self.place(shard).data.as_mut().expect("what is served is here");
        let is_known = written.get(&id.client).is_some_and(|last| id.number <= *last);
        match operation {
            Operation::Get { key } => return Outcome::Value(strings.get(&key).cloned().unwrap_or_default()),
            _ if is_known => return Outcome::Done,
            Operation::Put { key, value } => drop(strings.insert(key, value)),
            Operation::Append { key, value } => strings.entry(key).or_default().push_str(&value),
        }
        written.insert(id.client, id.number);
        Outcome::Done
    }
}
