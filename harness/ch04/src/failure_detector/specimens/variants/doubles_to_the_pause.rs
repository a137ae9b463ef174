//! Correct: a timeout of 2,000 ms that doubles. It lands exactly on the shortest pause of a node that stutters, so its
//! last mistake may come late. A large cluster compares counts instead.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;

use ch04::failure_detector::FailureDetector;
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    counts: BTreeMap<NodeId, (u64, u64)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Tick,
}

const PERIOD: u64 = 140;
const TIMEOUT: u64 = 2000;
const MAX_LAG_TICKS: u64 = 20;

#[derive(Clone, Debug, Hash)]
pub struct Node {
    heard: BTreeMap<NodeId, u64>,
    suspects: BTreeSet<NodeId>,
    timeout: BTreeMap<NodeId, u64>,
    due: u64,
    counts: BTreeMap<NodeId, (u64, u64)>,
    k: usize,
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let boots = context.disk().read::<u64>("boots").unwrap_or(0) + 1;
        context.disk().write("boots", &boots);
        context.disk().sync();
        context.set_timer(Timer::Tick, PERIOD);
        Node {
            heard: context.peers().map(|p| (p, 0)).collect(),
            suspects: BTreeSet::new(),
            timeout: context.peers().map(|p| (p, TIMEOUT)).collect(),
            due: PERIOD,
            counts: BTreeMap::from([(context.me(), (boots, 0))]),
            k: 0,
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        for (node, count) in message.counts {
            if node == context.me() || self.counts.get(&node).is_some_and(|&c| c >= count) {
                continue;
            }
            self.counts.insert(node, count);
            self.heard.insert(node, context.elapsed_ms());
            if self.suspects.remove(&node) {
                let t = self.timeout.get_mut(&node).unwrap();
                *t = (*t * 2).min(10_000);
            }
        }
    }

    fn on_timer(&mut self, _: Timer, context: &mut Context<'_, Self>) {
        let now = context.elapsed_ms();
        if now > self.due {
            // I was paused: give everybody a fresh start.
            for at in self.heard.values_mut() {
                *at = now;
            }
        }
        self.due = now + PERIOD;
        self.counts.get_mut(&context.me()).unwrap().1 += 1;
        let n = context.node_count();
        self.k = self.k % (n - 1) + 1;
        context.send(NodeId::new((context.me().index() + self.k) % n), Message { counts: self.counts.clone() });
        let count = |node| self.counts.get(&node).map_or(0, |&(_, count)| count);
        for (&p, &at) in &self.heard {
            let is_late =
                if n > 7 { count(context.me()) > count(p) + MAX_LAG_TICKS } else { now - at > self.timeout[&p] };
            if is_late {
                self.suspects.insert(p);
            }
        }
        context.set_timer(Timer::Tick, PERIOD);
    }

    fn on_input(&mut self, input: Infallible, _context: &mut Context<'_, Self>) {
        match input {}
    }
}

impl FailureDetector for Node {
    fn suspects(&self) -> BTreeSet<NodeId> {
        self.suspects.clone()
    }
}
