//! Never the same id twice.
//!
//! Contract: `harness/ch03/src/unique_ids/contract.rs`. Lesson: `cargo xtask lesson unique_ids`.
//!
//! Up to stage 1: a node counts up from zero. Different nodes still hand out the same ids.

use ch03::unique_ids::{Generate, Ids, UniqueIds};
use harness::{Context, NodeId, Process};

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
        context.output(Ids(counters.collect()));
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl UniqueIds for Node {}
