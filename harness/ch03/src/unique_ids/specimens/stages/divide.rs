//! Never the same id twice.
//!
//! Contract: `harness/ch03/src/unique_ids/contract.rs`. Lesson: `cargo xtask lesson unique_ids`.
//!
//! Up to stage 2: an id is made of a counter and the node's index. A crash still sets the counter back to zero.

use ch03::unique_ids::{Generate, Ids, UniqueIds};
use harness::{Context, NodeId, Process};

/// How many nodes there are at most.
const MAX_NODES: u64 = 20;

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// The counter of the next id.
    next: u64,
}

impl Process for Node {
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Generate;
    type Output = Ids;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        Node { next: 0 }
    }

    fn on_input(&mut self, Generate { count }: Generate, context: &mut Context<'_, Self>) {
        let counters = self.next..self.next + count;
        self.next = counters.end;
        let me = context.me().index() as u64;
        // The ids of different nodes leave different remainders when they are divided by `MAX_NODES`.
        context.output(Ids(counters.map(|counter| counter * MAX_NODES + me).collect()));
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl UniqueIds for Node {}
