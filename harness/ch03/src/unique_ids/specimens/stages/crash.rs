//! Never the same id twice.
//!
//! Contract: `harness/ch03/src/unique_ids/contract.rs`. Lesson: `cargo xtask lesson unique_ids`.
//!
//! Up to stage 3: an id is made of the time, the node's index and a sequence number, as in Snowflake. The node keeps
//! its last time and sequence number on the disk, but it still trusts its wall clock never to go back.
//!
//! The counter of stage 2 would do as well, if you keep it on the disk. The whole solution does that. This design is here
//! because stage 4 is about its weak points.

use ch03::unique_ids::{Generate, Ids, UniqueIds};
use harness::{Context, NodeId, Process};

/// The low bits of an id hold the sequence number. Above them is the node's index, and above that the time.
const SEQUENCE_BITS: u32 = 17;
/// Five bits are enough for the indices of 20 nodes.
const NODE_BITS: u32 = 5;

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// The time in the last id.
    time_ms: u64,
    /// The sequence number of the next id in that millisecond.
    next: u64,
}

impl Process for Node {
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Generate;
    type Output = Ids;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // A restart may take no time, so the clock may still show the millisecond of the last id.
        let (time_ms, next) = context.disk().read("last").unwrap_or((0, 0));
        Node { time_ms, next }
    }

    fn on_input(&mut self, Generate { count }: Generate, context: &mut Context<'_, Self>) {
        let now_ms = context.clock_ms();
        // Stage 4: what if the clock has gone back? And what if a field of the id overflows?
        if now_ms != self.time_ms {
            self.time_ms = now_ms;
            self.next = 0;
        }
        let counters = self.next..self.next + count;
        self.next = counters.end;
        // The sync comes before the answer, because a crash may come between any two effects.
        context.disk().write("last", &(self.time_ms, self.next));
        context.disk().sync();
        let me = context.me().index() as u64;
        let prefix = ((now_ms << NODE_BITS) | me) << SEQUENCE_BITS;
        context.output(Ids(counters.map(|counter| prefix | counter).collect()));
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl UniqueIds for Node {}
