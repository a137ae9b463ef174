//! The queue of messages and requests that have reached a node and wait to be handled. For a key-value store, it sheds
//! load.
//!
//! In the simulator a handler takes no time. Here a store can be slower than the clients that retry their requests, and
//! each retry that it works on makes it slower still. It would never recover (Bronson et al. 2021, *Metastable Failures
//! in Distributed Systems*). So a store finishes what it has begun before it takes a request, and drops duplicates and
//! anything that has waited long. Its contract lets the network do all of that.

use std::collections::VecDeque;
use std::time::Duration;

use tokio::time::Instant;

use crate::links::{Frame, Kind};

/// After this time, the sender of a message or request to a store has already retried.
const STALE: Duration = Duration::from_millis(100);

/// The maximum number of waiting messages or requests. Further ones are dropped.
const MAX_WAITING: usize = 4_096;

#[derive(Default)]
pub struct Backlog {
    is_of_store: bool,
    /// The waiting messages, each with its arrival time.
    messages: VecDeque<(Instant, Frame)>,
    requests: VecDeque<(Instant, Frame)>,
}

impl Backlog {
    pub fn new(is_of_store: bool) -> Self {
        Backlog { is_of_store, ..Backlog::default() }
    }

    pub fn is_empty(&self) -> bool {
        self.messages.is_empty() && self.requests.is_empty()
    }

    pub fn push(&mut self, frame: Frame, now: Instant) {
        let queue = if frame.kind == Kind::Request { &mut self.requests } else { &mut self.messages };
        if self.is_of_store {
            while queue.front().is_some_and(|(came, _)| now - *came > STALE) {
                queue.pop_front();
            }
            if queue.iter().any(|(_, other)| other.from == frame.from && other.body == frame.body) {
                return;
            }
        }
        if queue.len() < MAX_WAITING {
            queue.push_back((now, frame));
        }
    }

    pub fn pop(&mut self) -> Option<Frame> {
        self.messages.pop_front().or_else(|| self.requests.pop_front()).map(|(_, frame)| frame)
    }
}

#[cfg(test)]
mod tests {
    use sim::NodeId;
    use sim::codec::Blob;

    use super::*;

    #[test]
    fn only_a_store_loses_what_is_old_or_there_twice_and_messages_come_first() {
        let handled = |is_of_store| {
            let mut backlog = Backlog::new(is_of_store);
            let now = Instant::now();
            let node = NodeId::new(0);
            let request = Kind::Request;
            let message = Kind::Message;
            let later = now + 2 * STALE;
            for (kind, byte, at) in [(message, 1, now), (request, 2, later), (message, 3, later), (message, 3, later)] {
                backlog.push(
                    Frame {
                        cluster: 0,
                        from: node,
                        to: node,
                        sent_us: 0,
                        ceilings: Default::default(),
                        kind,
                        body: Blob(vec![byte]),
                    },
                    at,
                );
            }
            std::iter::from_fn(|| backlog.pop()).map(|frame| frame.body.0[0]).collect::<Vec<_>>()
        };
        assert_eq!((handled(true), handled(false)), (vec![3, 2], vec![1, 3, 3, 2]));
    }
}
