//! A replica that answers a request with what it has seen of its timers.

use std::time::Duration;

use ch07::replicated_kv::{Answer, Context, Index, Outcome, Replica, ReplicatedKv, Request, RequestId};

pub const ALL_IS_WELL: &str = "in order and in time";

/// How many timers a request sets. Each of them sets one more, without a delay.
const TIMERS: u64 = 40;

#[derive(Clone, Default, Hash)]
pub struct Probe {
    asked: Option<RequestId>,
    /// The deadline of each timer that has fired, and the time at which it fired.
    fired_ms: Vec<(u64, u64)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Timer {
    number: u64,
    deadline_ms: u64,
}

fn set(number: u64, after_ms: u64, context: &mut Context<'_, Probe>) {
    context.set_timer(Timer { number, deadline_ms: context.elapsed_ms() + after_ms }, after_ms);
}

impl Replica for Probe {
    type Entry = ();
    type State = ();
    type Message = ();
    type Timer = Timer;
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Probe::default()
    }

    fn on_entry(&mut self, _: Index, _: Option<()>, _: &mut Context<'_, Self>) {}

    fn on_state(&mut self, _: Index, (): (), _: &mut Context<'_, Self>) {}

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        if self.asked.replace(request.id).is_none() {
            (0..TIMERS).for_each(|number| set(number, 1 + number * 7 % TIMERS, context));
        }
    }

    fn on_timer(&mut self, Timer { number, deadline_ms }: Timer, context: &mut Context<'_, Self>) {
        self.fired_ms.push((deadline_ms, context.elapsed_ms()));
        if number == 0 {
            // Half of the other timers become overdue.
            std::thread::sleep(Duration::from_millis(TIMERS / 2));
        }
        if number < TIMERS {
            set(TIMERS + number, 0, context);
        }
        if self.fired_ms.len() as u64 == 2 * TIMERS {
            let is_in_order = self.fired_ms.is_sorted_by_key(|(deadline_ms, _)| deadline_ms);
            let is_in_time = self.fired_ms.iter().all(|(deadline_ms, at_ms)| deadline_ms <= at_ms);
            let seen = if is_in_order && is_in_time { ALL_IS_WELL.to_owned() } else { format!("{:?}", self.fired_ms) };
            context.output(Answer { id: self.asked.expect("a request has set them"), outcome: Outcome::Value(seen) });
        }
    }
}

impl ReplicatedKv for Probe {
    fn applied(&self) -> Index {
        0
    }

    fn value(&self, _: &str) -> String {
        String::new()
    }
}
