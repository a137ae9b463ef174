//! Stage 3: a Snowflake that keeps its last time and sequence on the disk. It trusts its wall clock never to go back.
//! (A counter on the disk would pass the next stage too.)

use ch03::unique_ids::{Generate, Ids, UniqueIds};
use harness::{Context, NodeId, Process};

#[derive(Clone, Debug, Hash)]
pub struct Node {
    time: u64,
    sequence: u64,
}

impl Process for Node {
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Generate;
    type Output = Ids;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let (time, sequence) = context.disk().read("last").unwrap_or((0, 0));
        Node { time, sequence }
    }

    fn on_input(&mut self, Generate { count }: Generate, context: &mut Context<'_, Self>) {
        let (now, me) = (context.clock_ms(), context.me().index() as u64);
        if now != self.time {
            (self.time, self.sequence) = (now, 0);
        }
        let sequences = self.sequence..self.sequence + count;
        self.sequence += count;
        context.disk().write("last", &(self.time, self.sequence));
        context.disk().sync();
        context.output(Ids(sequences.map(|sequence| (now << 22) | (me << 17) | sequence).collect()));
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl UniqueIds for Node {}
