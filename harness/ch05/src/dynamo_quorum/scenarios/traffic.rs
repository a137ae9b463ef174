//! Random gets and puts for one phase of a run of the Dynamo-style store.
//!
//! A put that is made `after` a get carries that get's context, and so replaces its values. Lists of times and counts
//! are just spreads from small to large.
//!
//! The term *writer* is defined in `scenarios/mod.rs`.

use harness::NodeId;
use rand::RngExt;
use sim::{Pick, Span};

use super::builder::DynamoRun;
use crate::dynamo_quorum::contract::{PROMPT_MS, PUTS, REQUESTS};

#[derive(Clone, Copy)]
enum Traffic {
    None,
    Reads,
    Burst,
    OnePut,
    Sessions,
}

const TRAFFIC: [(u32, Traffic); 5] =
    [(1, Traffic::None), (1, Traffic::Reads), (1, Traffic::Burst), (4, Traffic::OnePut), (5, Traffic::Sessions)];

/// The source of a put's context.
#[derive(Clone, Copy)]
enum Context {
    None,
    EarlierGet,
    OwnGet,
}

impl DynamoRun<'_> {
    /// Any requests, or none.
    pub fn traffic(&mut self, span: Span) {
        const CONTEXT_PROBABILITY: f64 = 0.7;
        let nodes = self.nodes.clone();
        let key = self.main_key;
        let at_ms = span.from_ms + 1;
        match self.random.weighted(&TRAFFIC) {
            Traffic::None => {}
            Traffic::Reads => self.read_all(at_ms),
            Traffic::Burst => self.burst(span),
            Traffic::OnePut => {
                let after = self.earlier_get(key, at_ms).filter(|_| self.random.random_bool(CONTEXT_PROBABILITY));
                self.put(self.writer(), key, after, at_ms);
            }
            Traffic::Sessions => {
                let group_size = self.random.weighted(&[(1, 1), (1, 2), (2, nodes.len())]);
                let until_ms = self.random.pick(&[at_ms + 30, at_ms + 400, span.until_ms]).min(span.until_ms);
                for _ in 0..self.random.pick(&[2, 3, 6]) {
                    let at_ms = self.random.random_range(at_ms..until_ms);
                    self.client_session(&nodes[..group_size], Span::new(at_ms, span.until_ms));
                }
            }
        }
    }

    /// A client visits these nodes. It writes with or without reading first, and then it may read.
    fn client_session(&mut self, nodes: &[NodeId], span: Span) {
        let key = self.random_key();
        let mut at_ms = span.from_ms;
        let last_ms = span.until_ms - 1;
        let first = self.random.pick(nodes);
        let writer = self.random.pick(nodes);
        let reader = self.random.pick(nodes);
        let after = match self.random.weighted(&[(2, Context::None), (1, Context::EarlierGet), (2, Context::OwnGet)]) {
            Context::None => None,
            Context::EarlierGet => self.earlier_get(key, at_ms),
            Context::OwnGet => {
                // The client waits for its get: from two round trips up to the deadline. Without an answer, the put is
                // left out.
                at_ms = last_ms.min(at_ms + self.random.pick(&[45, 150, PROMPT_MS + 1]));
                self.get(first, key, span.from_ms)
            }
        };
        self.put(writer, key, after, at_ms);
        let reads_back = self.random.random_bool(0.6);
        if reads_back {
            let after_ms = self.random.pick(&[5, 30, 150]);
            self.get(reader, key, last_ms.min(at_ms + after_ms));
        }
    }

    /// Many requests, up to all that are left. They come at once, quickly, or evenly over the whole span.
    pub fn burst(&mut self, span: Span) {
        let count = self.random.pick(&[12, PUTS, REQUESTS]) as u64;
        let for_ms = span.until_ms - span.from_ms - 1;
        let for_ms = self.random.weighted(&[(1, 0), (1, 60), (2, for_ms)]).min(for_ms);
        let put_probability = self.random.weighted(&[(1, 0.0), (1, 0.7), (3, 1.0)]);
        let group_size = self.random.weighted(&[(3, 1), (1, 2), (1, 4)]);
        let usual_key = self.random_key();
        let mixes_keys = self.random.random_bool(0.3);
        let replaces = self.random.random_bool(0.3);
        for index in 0..count {
            let node = self.random.pick(&self.nodes[..group_size]);
            let key = if mixes_keys { self.random_key() } else { usual_key };
            let at_ms = span.from_ms + 1 + index * for_ms / count;
            if index < PUTS as u64 && self.random.random_bool(put_probability) {
                let after = self.earlier_get(key, at_ms.saturating_sub(PROMPT_MS)).filter(|_| replaces);
                self.put(node, key, after, at_ms);
            } else {
                self.get(node, key, at_ms);
            }
        }
    }

    /// A phase of its own with one put, and gets while its value may still be on its way to some replica.
    /// There is one get for each delay in the lists below. A round trip takes 2 to 20 ms.
    pub fn put_and_read(&mut self) {
        const PHASE_MS: u64 = 150;
        const CONTEXT_PROBABILITY: f64 = 0.3;
        let writer = self.random_node();
        let key = self.random_key();
        let at_ms = self.advance(PHASE_MS).from_ms;
        let after = self.earlier_get(key, at_ms).filter(|_| self.random.random_bool(CONTEXT_PROBABILITY));
        let reads_before = !self.is_simple && self.random.random_bool(0.5);
        if reads_before {
            // Each reader is also asked before the put. What it learns then is too old for its second get.
            // Leaves room for the first gets, which come up to 45 ms before the put.
            let at_ms = at_ms + 50;
            self.put(writer, key, after, at_ms);
            for after_ms in [3, 3, self.random.pick(&[5, 12, 22])] {
                let reader = self.random_node();
                let before_ms = self.random.random_range(0..45);
                self.get(reader, key, at_ms - before_ms);
                self.get(reader, key, at_ms + after_ms);
            }
            return;
        }
        self.put(writer, key, after, at_ms);
        for after_ms in [3, 5, 5, 12, 22, self.random.random_range(22..PHASE_MS)] {
            let reader = self.random_node();
            self.get(reader, key, at_ms + after_ms);
        }
    }
}
