//! A `lamport_clock` that never syncs its disk. It has a timer and prints markup, so that a page has both to show.

use ch02::lamport_clock::{Answer, Event, LamportClock, Request, Stamp};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    number: u32,
    time: u64,
    markup: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Alarm;

#[derive(Clone, Debug, Hash)]
pub struct Node {
    time: u64,
    has_rung: bool,
    markup: &'static str,
}

const MARKUP: &str = "<img src=x>";

impl Process for Node {
    type Message = Message;
    type Timer = Alarm;
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer(Alarm, 700);
        Node { time: context.disk().read("time").unwrap_or(0), has_rung: false, markup: MARKUP }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        println!("asked {}", self.markup);
        match request {
            Request::Happen(number) => self.tick(0, Event::Local(number), context),
            Request::Tell(number, to) => {
                self.tick(0, Event::Sent(number), context);
                context.send(to, Message { number, time: self.time, markup: MARKUP.to_owned() });
            }
            Request::Sort(mut stamps) => {
                stamps.sort_by_key(|stamp| (stamp.time, stamp.node));
                context.output(Answer::Sorted(stamps));
            }
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        self.tick(message.time, Event::Received(message.number), context);
    }

    fn on_timer(&mut self, _: Alarm, _context: &mut Context<'_, Self>) {
        self.has_rung = true;
    }
}

impl Node {
    fn tick(&mut self, seen: u64, event: Event, context: &mut Context<'_, Self>) {
        self.time = self.time.max(seen) + 1;
        context.disk().write("time", &self.time);
        // The bug.
        context.output(Answer::Stamped(event, Stamp { time: self.time, node: context.me() }));
    }
}

impl LamportClock for Node {}
