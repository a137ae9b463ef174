//! A timestamp is one number, with the count in its low bits, so a full count carries into the time by itself.
//! The disk holds only a time that no timestamp has reached yet, and a restart goes on from there.

use ch02::hybrid_clock::{Answer, Config, Event, HybridClock, Request, Stamp};
use harness::{Context, NodeId, Process};

const COUNT_BITS: u32 = 8;

/// How far ahead the time on the disk is. 50 crashes skip 25,000 ms, and the clocks leave room for 60,000 ms.
const RESERVE_MS: u64 = 500;

#[derive(Clone, Debug, Hash)]
pub struct Node {
    last: u64,
    limit_ms: u64,
}

impl Node {
    fn stamp(&mut self, event: Event, context: &mut Context<'_, Self>) {
        self.last = (self.last + 1).max(context.clock_ms() << COUNT_BITS);
        let (wall_ms, count) = (self.last >> COUNT_BITS, self.last as u8);
        if wall_ms >= self.limit_ms {
            self.limit_ms = wall_ms + RESERVE_MS;
            context.disk().write("limit", &self.limit_ms);
            context.disk().sync();
        }
        context.output(Answer::Stamped(event, Stamp { wall_ms, count }));
    }
}

impl Process for Node {
    type Message = (u32, u64);
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let saved_ms: u64 = context.disk().read("limit").unwrap_or(0);
        Node { last: saved_ms << COUNT_BITS, limit_ms: 0 }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Happen(number) => self.stamp(Event::Local(number), context),
            Request::Tell(number, to) => {
                self.stamp(Event::Sent(number), context);
                context.send(to, (number, self.last));
            }
            Request::Sort(mut stamps) => {
                stamps.sort_by_key(|stamp| (stamp.wall_ms, stamp.count));
                context.output(Answer::Sorted(stamps));
            }
        }
    }

    fn on_message(&mut self, _from: NodeId, (number, sent): (u32, u64), context: &mut Context<'_, Self>) {
        if (sent >> COUNT_BITS) > context.clock_ms() + context.config().max_ahead_ms {
            context.output(Answer::Refused(number));
            return;
        }
        self.last = self.last.max(sent);
        self.stamp(Event::Received(number), context);
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl HybridClock for Node {}
