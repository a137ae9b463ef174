//! Stage 1: every node counts from zero.

use ch03::unique_ids::{Generate, Ids, UniqueIds};
use harness::{Context, NodeId, Process};

#[derive(Clone, Debug, Hash)]
pub struct Node {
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
        context.output(Ids((self.next..self.next + count).collect()));
        self.next += count;
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl UniqueIds for Node {}
