//! Stage 5: shards are on the disk, and stay there when they have left.

use std::collections::BTreeMap;

use ch08::shard_migration::{Answer, Input, Shard, ShardMigration};
use ch08::shard_migration::{Assignment, Operation, Outcome, Request, RequestId, shard_of};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Take { shard: Shard, number: u32, data: Data },
    Taken { shard: Shard, number: u32 },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Again(Shard),
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    me: NodeId,
    news: Vec<Assignment<NodeId>>,
    places: BTreeMap<Shard, Place>,
}

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
struct Place {
    number: u32,
    data: Option<Data>,
}

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Data {
    strings: BTreeMap<String, String>,
    written: BTreeMap<u16, u32>,
}

const AGAIN_MS: u64 = 50;

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Input;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let disk = context.disk();
        let places = Shard::all().map(|shard| (shard, disk.read(&shard.to_string()).unwrap_or_default())).collect();
        Node { me: context.me(), news: Vec::new(), places }
    }

    fn on_input(&mut self, input: Input, context: &mut Context<'_, Self>) {
        match input {
            Input::News(news) => {
                self.news = news;
                for shard in Shard::all() {
                    if self.news[0].owner(shard) == self.me {
                        self.take(shard, 1, Data::default(), context);
                    }
                    self.send_on(shard, context);
                }
            }
            Input::Request(Request { id, operation }) => {
                let outcome = self.answer(id, operation, context);
                context.output(Answer { id, outcome });
            }
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Take { shard, number, data } => {
                self.take(shard, number, data, context);
                context.send(from, Message::Taken { shard, number });
                self.send_on(shard, context);
            }
            Message::Taken { shard, number } => {
                if number > self.places[&shard].number {
                    self.place(shard).data = None;
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Timer::Again(shard) = timer;
        self.send_on(shard, context);
    }
}

impl ShardMigration for Node {
    fn serves(&self, shard: Shard) -> bool {
        !self.news.is_empty() && self.places[&shard].data.is_some() && self.next(shard).is_none()
    }
}

impl Node {
    fn place(&mut self, shard: Shard) -> &mut Place {
        self.places.get_mut(&shard).expect("there is a place for every shard")
    }

    fn save(&self, shard: Shard, context: &mut Context<'_, Self>) {
        context.disk().write(&shard.to_string(), &self.places[&shard]);
        context.disk().sync();
    }

    fn next(&self, shard: Shard) -> Option<&Assignment<NodeId>> {
        let since = self.places[&shard].number;
        self.news.iter().find(|assignment| assignment.number > since && assignment.owner(shard) != self.me)
    }

    fn take(&mut self, shard: Shard, number: u32, data: Data, context: &mut Context<'_, Self>) {
        if number > self.places[&shard].number {
            *self.place(shard) = Place { number, data: Some(data) };
            self.save(shard, context);
        }
    }

    fn send_on(&self, shard: Shard, context: &mut Context<'_, Self>) {
        if let (Some(data), Some(next)) = (&self.places[&shard].data, self.next(shard)) {
            context.send(next.owner(shard), Message::Take { shard, number: next.number, data: data.clone() });
            context.set_timer(Timer::Again(shard), AGAIN_MS);
        }
    }

    fn answer(&mut self, id: RequestId, operation: Operation, context: &mut Context<'_, Self>) -> Outcome {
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
        self.save(shard, context);
        Outcome::Done
    }
}
