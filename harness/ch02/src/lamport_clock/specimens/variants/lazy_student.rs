//! The time goes to the disk only at a boot and at a receipt. In between it grows by one for each event, so a restart
//! skips more numbers than a node can have events.

use ch02::lamport_clock::{Answer, Event, LamportClock, Request, Stamp};
use harness::{Context, NodeId, Process};

/// How far a restart skips ahead: twice the 1,200 events that a node can have.
const SKIP: u64 = 2_400;

#[derive(Clone, Debug, Hash)]
pub struct Node {
    time: u64,
}

impl Node {
    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write("time", &self.time);
        context.disk().sync();
    }

    fn stamp(&mut self, event: Event, context: &mut Context<'_, Self>) {
        self.time += 1;
        let node = context.me();
        context.output(Answer::Stamped(event, Stamp { time: self.time, node }));
    }
}

impl Process for Node {
    type Message = (u32, u64);
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let saved: u64 = context.disk().read("time").unwrap_or(0);
        let node = Node { time: saved + SKIP };
        node.save(context);
        node
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Happen(number) => self.stamp(Event::Local(number), context),
            Request::Tell(number, to) => {
                self.stamp(Event::Sent(number), context);
                context.send(to, (number, self.time));
            }
            Request::Sort(mut stamps) => {
                stamps.sort_by_key(|stamp| (stamp.time, stamp.node));
                context.output(Answer::Sorted(stamps));
            }
        }
    }

    fn on_message(&mut self, _from: NodeId, (number, time): (u32, u64), context: &mut Context<'_, Self>) {
        self.time = self.time.max(time);
        self.save(context);
        self.stamp(Event::Received(number), context);
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl LamportClock for Node {}
