//! Never the same id twice.
//!
//! Contract: `harness/ch03/src/unique_ids/contract.rs`. Lesson: `cargo xtask lesson unique_ids`.

use ch03::unique_ids::{Generate, Ids, UniqueIds};
use harness::{Context, NodeId, Process};

// learner: begin
/// How many of the low bits of an id hold the index of its node. The other bits hold that node's counter.
const NODE_BITS: u32 = 5;

/// How many counters are reserved ahead, so that most requests need no sync. A crash skips at most this many, and those
/// of the request that it interrupts.
const BLOCK: u64 = 1_000;

// learner: end
/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // How far has this node come?
    /// The counter of the next id.
    next: u64,
    /// The limit on the disk. Every counter that was ever handed out is below it.
    reserved: u64,
    // learner: end
}

impl Process for Node {
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Generate;
    type Output = Ids;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: the state of a node that has handed out no id")
        // Any counter below the limit may have been handed out before the crash.
        let reserved = context.disk().read("reserved").unwrap_or(0);
        Node { next: reserved, reserved }
        // learner: end
    }

    fn on_input(&mut self, Generate { count }: Generate, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (count, &context);
        // learner: | todo!("stage 1: output `count` new ids")
        let counters = self.next..self.next + count;
        self.next = counters.end;
        if self.next > self.reserved {
            // The limit is synced before the answer, because a crash may come between any two effects.
            self.reserved = self.next + BLOCK;
            context.disk().write("reserved", &self.reserved);
            context.disk().sync();
        }
        let me = context.me().index() as u64;
        context.output(Ids(counters.map(|counter| (counter << NODE_BITS) | me).collect()));
        // learner: end
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl UniqueIds for Node {}
