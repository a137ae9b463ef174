//! Wrong: the latest time does not allow for drift.

use ch02::clock_sync::{Answer, ClockSync, Request};
use ch02::clock_sync::{Interval, MAX_DRIFT_PERCENT, server};
use harness::{Context, NodeId, Process};
use rand::RngExt;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Query { boot: u64, sent_ms: u64 },
    Reply { boot: u64, sent_ms: u64, time_ms: u64 },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Poll,
    Wait { id: u64, timestamp_ms: u64 },
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    boot: u64,
    lower: Option<Sample>,
    upper: Option<Sample>,
}

const POLL_MS: u64 = 500;

#[derive(Clone, Copy, Debug, Hash)]
struct Sample {
    sent_ms: u64,
    time_ms: u64,
    received_ms: u64,
}

impl Sample {
    fn earliest_ms(self, now_ms: u64) -> u64 {
        self.time_ms + (now_ms - self.received_ms).saturating_sub(1) * 100 / (100 + MAX_DRIFT_PERCENT)
    }

    fn latest_ms(self, now_ms: u64) -> u64 {
        self.time_ms + ((now_ms.saturating_sub(self.sent_ms) + 1) * 100).div_ceil(100)
    }
}

impl Node {
    fn interval(&self, now_ms: u64) -> Option<Interval> {
        Some(Interval { earliest_ms: self.lower?.earliest_ms(now_ms), latest_ms: self.upper?.latest_ms(now_ms) })
    }

    fn learn(&mut self, sample: Sample, now_ms: u64) {
        if self.lower.is_none_or(|lower| sample.earliest_ms(now_ms) > lower.earliest_ms(now_ms)) {
            self.lower = Some(sample);
        }
        if self.upper.is_none_or(|upper| sample.latest_ms(now_ms) < upper.latest_ms(now_ms)) {
            self.upper = Some(sample);
        }
    }

    fn commit_when_past(&self, id: u64, timestamp_ms: u64, context: &mut Context<'_, Self>) {
        let now = self.interval(context.elapsed_ms()).expect("the timestamp came from an interval");
        if now.earliest_ms > timestamp_ms {
            context.output(Answer::Committed { id, timestamp_ms });
        } else {
            context.set_timer(Timer::Wait { id, timestamp_ms }, timestamp_ms - now.earliest_ms + 1);
        }
    }
}

impl ClockSync for Node {}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        if context.me() != server() {
            context.set_timer(Timer::Poll, 0);
        }
        Node { boot: context.random().random_range(0..1_000_000_000), lower: None, upper: None }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match (request, self.interval(context.elapsed_ms())) {
            (Request::Now, now) => context.output(Answer::Time(now)),
            (Request::Commit { id }, Some(now)) => self.commit_when_past(id, now.latest_ms, context),
            (Request::Commit { id }, None) => context.output(Answer::Refused { id }),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Query { boot, sent_ms } => {
                context.send(from, Message::Reply { boot, sent_ms, time_ms: context.clock_ms() });
            }
            Message::Reply { boot, sent_ms, time_ms } if boot == self.boot => {
                let now_ms = context.elapsed_ms();
                self.learn(Sample { sent_ms, time_ms, received_ms: now_ms }, now_ms);
            }
            Message::Reply { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Poll => {
                context.send(server(), Message::Query { boot: self.boot, sent_ms: context.elapsed_ms() });
                context.set_timer(Timer::Poll, POLL_MS);
            }
            Timer::Wait { id, timestamp_ms } => self.commit_when_past(id, timestamp_ms, context),
        }
    }
}
