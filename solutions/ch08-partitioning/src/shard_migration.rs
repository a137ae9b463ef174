//! Shards that move from group to group.
//!
//! Contract: `harness/ch08/src/shard_migration/contract.rs`. Lesson: `cargo xtask lesson shard_migration`.

// learner: begin
use std::collections::BTreeMap;
// learner: end

use ch08::shard_migration::{Answer, Input, Shard, ShardMigration};
// learner: begin
use ch08::shard_migration::{Assignment, Operation, Outcome, Request, RequestId, shard_of};
// learner: end
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use ch08::shard_migration::{Assignment, Operation, Outcome, Request, RequestId, shard_of};
// learner: end

/// What groups send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // learner: begin
    // learner: | // Stage 2: what does a new owner need? Stage 4: what must the old one know before it forgets?
    /// This shard is yours, by the assignment with this number.
    Take { shard: Shard, number: u32, data: Data },
    /// I have this shard on my disk.
    Taken { shard: Shard, number: u32 },
    // learner: end
}

/// The timers that a group can set.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // learner: begin
    // learner: | // Stage 4: what if a message gets lost?
    /// This shard may have to be sent again.
    Again(Shard),
    // learner: end
}

/// What a group remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // Stage 1: the assignments, and for each shard its strings and the last write of each client.
    me: NodeId,
    /// The assignments. Empty after a boot, until there is news.
    news: Vec<Assignment<NodeId>>,
    /// What is known of each shard. This is on the disk as well.
    places: BTreeMap<Shard, Place>,
    // learner: end
}

// learner: begin
/// What a group knows of a shard.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
struct Place {
    /// The assignment that last brought the shard here; 0 if it was never here.
    number: u32,
    /// The shard's data, or nothing if the shard is somewhere else by now.
    data: Option<Data>,
}

/// The data that moves with a shard.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Data {
    strings: BTreeMap<String, String>,
    /// The number of the last write of each client.
    written: BTreeMap<u16, u32>,
}

/// The retry interval. A message and its answer take up to 20 ms.
const AGAIN_MS: u64 = 50;
// learner: end

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Input;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: start with nothing; stage 5: restart from the disk")
        let disk = context.disk();
        let places = Shard::all().map(|shard| (shard, disk.read(&shard.to_string()).unwrap_or_default())).collect();
        Node { me: context.me(), news: Vec::new(), places }
        // learner: end
    }

    fn on_input(&mut self, input: Input, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match input {
        // learner: |     Input::News(assignments) => todo!("stage 1: remember {assignments:?}"),
        // learner: |     Input::Request(request) => todo!("stage 1: answer {request:?}, or say NotMine"),
        // learner: | }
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
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, message, &context);
        // learner: | todo!("stage 2: take over the shard that has arrived")
        match message {
            Message::Take { shard, number, data } => {
                self.take(shard, number, data, context);
                context.send(from, Message::Taken { shard, number });
                self.send_on(shard, context);
            }
            Message::Taken { shard, number } => {
                if number > self.places[&shard].number {
                    self.place(shard).data = None;
                    self.save(shard, context);
                }
            }
        }
        // learner: end
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (timer, &context);
        // learner: | // Nothing, unless you have set a timer.
        let Timer::Again(shard) = timer;
        self.send_on(shard, context);
        // learner: end
    }
}

impl ShardMigration for Node {
    fn serves(&self, shard: Shard) -> bool {
        // learner: begin
        // learner: | let _ = shard;
        // learner: | todo!("stage 1: whether the first assignment gives this shard to you")
        // Before there is news, the shard may have left already.
        !self.news.is_empty() && self.places[&shard].data.is_some() && self.next(shard).is_none()
        // learner: end
    }
}

// learner: begin
impl Node {
    fn place(&mut self, shard: Shard) -> &mut Place {
        self.places.get_mut(&shard).expect("there is a place for every shard")
    }

    fn save(&self, shard: Shard, context: &mut Context<'_, Self>) {
        context.disk().write(&shard.to_string(), &self.places[&shard]);
        context.disk().sync();
    }

    /// The first assignment since this shard arrived that gives it to another group.
    fn next(&self, shard: Shard) -> Option<&Assignment<NodeId>> {
        let since = self.places[&shard].number;
        self.news.iter().find(|assignment| assignment.number > since && assignment.owner(shard) != self.me)
    }

    /// Takes over a shard, unless the message is out of date.
    fn take(&mut self, shard: Shard, number: u32, data: Data, context: &mut Context<'_, Self>) {
        if number > self.places[&shard].number {
            *self.place(shard) = Place { number, data: Some(data) };
            self.save(shard, context);
        }
    }

    /// Sends a shard to its next owner, with retries, if it is here and has to leave.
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
// learner: end
