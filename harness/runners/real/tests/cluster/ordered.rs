//! A project whose node sends a burst of numbers to the other node, which reports whether they arrive in order.

use serde::{Deserialize, Serialize};
use simulation::{Context, NodeId, Process, Simulation};

/// With this many messages, random delays practically never keep the order by chance.
const BURST: u32 = 100;

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    received: Vec<u32>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Output {
    ArrivedInOrder,
    ArrivedReordered,
}

impl Process for Node {
    type Message = u32;
    type Timer = ();
    type Config = ();
    type Input = ();
    type Output = Output;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, (): (), context: &mut Context<'_, Self>) {
        (0..BURST).for_each(|number| context.broadcast(number));
    }

    fn on_message(&mut self, _: NodeId, number: u32, context: &mut Context<'_, Self>) {
        self.received.push(number);
        if self.received.len() == BURST as usize {
            context.output(if self.received.is_sorted() { Output::ArrivedInOrder } else { Output::ArrivedReordered });
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

pub fn simulation() -> Simulation<Node> {
    Simulation::<Node>::with_configs([(); 2])
        .request("send", |_, _| ())
        .always("Nothing is reordered", |state| state.outputs().all(|output| *output == Output::ArrivedInOrder))
}
