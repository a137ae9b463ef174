//! Stage 2: an id is a counter and the node's index. Nothing is on the disk.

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
        let me = context.me().index() as u64;
        context.output(Ids((self.next..self.next + count).map(|counter| counter * 20 + me).collect()));
        self.next += count;
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl UniqueIds for Node {}
