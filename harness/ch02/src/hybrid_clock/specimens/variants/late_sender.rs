//! A message waits in a timer for most of the second that the contract allows. Stamps are kept in a short log.

use ch02::hybrid_clock::{Answer, Config, Event, HybridClock, Request, Stamp};
use harness::{Context, NodeId, Process};

/// The time and the count of a stamp.
type Key = (u64, u8);

#[derive(Clone, Hash)]
pub struct Node {
    last: Option<Key>,
    records: usize,
}

impl Node {
    fn tick(&mut self, event: Event, seen: Option<Key>, context: &mut Context<'_, Self>) -> Key {
        let after = |(wall_ms, count): Key| count.checked_add(1).map_or((wall_ms + 1, 0), |count| (wall_ms, count));
        let key = self.last.max(seen).map_or((0, 0), after).max((context.clock_ms(), 0));
        self.last = Some(key);
        context.disk().append("given", &key);
        context.disk().sync();
        self.records += 1;
        if self.records >= 16 {
            context.disk().keep("given", self.records - 1..self.records);
            self.records = 1;
        }
        context.output(Answer::Stamped(event, Stamp { wall_ms: key.0, count: key.1 }));
        key
    }
}

impl Process for Node {
    type Message = (u32, Key);
    type Timer = (NodeId, u32, Key);
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let given = context.disk().log::<Key>("given");
        Node { records: given.len(), last: given.into_iter().flatten().max() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Happen(number) => {
                self.tick(Event::Local(number), None, context);
            }
            Request::Tell(number, to) => {
                let key = self.tick(Event::Sent(number), None, context);
                context.set_timer((to, number, key), 900);
            }
            Request::Sort(mut stamps) => {
                stamps.sort_by_key(|stamp| (stamp.wall_ms, stamp.count));
                context.output(Answer::Sorted(stamps));
            }
        }
    }

    fn on_message(&mut self, _: NodeId, (number, key): (u32, Key), context: &mut Context<'_, Self>) {
        if key.0 > context.clock_ms() + context.config().max_ahead_ms {
            context.output(Answer::Refused(number));
        } else {
            self.tick(Event::Received(number), Some(key), context);
        }
    }

    fn on_timer(&mut self, (to, number, key): Self::Timer, context: &mut Context<'_, Self>) {
        context.send(to, (number, key));
    }
}

impl HybridClock for Node {}
