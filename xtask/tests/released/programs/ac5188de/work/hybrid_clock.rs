use ch02::hybrid_clock::{Answer, Config, HybridClock, Request};
use ch02::hybrid_clock::{Event, Stamp};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    number: u32,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        Node {}
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Happen(number) => self.tick(Event::Local(number), context),
            Request::Tell(number, to) => {
                self.tick(Event::Sent(number), context);
                context.send(to, Message { number });
            }
            Request::Sort(mut stamps) => {
                stamps.sort_by_key(|stamp| (stamp.wall_ms, stamp.count));
                context.output(Answer::Sorted(stamps));
            }
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        self.tick(Event::Received(message.number), context);
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl Node {
    fn tick(&mut self, event: Event, context: &mut Context<'_, Self>) {
        let stamp = Stamp { wall_ms: context.clock_ms(), count: 0 };
        context.output(Answer::Stamped(event, stamp));
    }
}

impl HybridClock for Node {}
