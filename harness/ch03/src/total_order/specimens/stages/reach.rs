//! Stage 1: a node delivers a multicast when it arrives.

use ch03::total_order::{Delivered, Multicast, TotalOrder};
use harness::{Context, NodeId, Process};

#[derive(Clone, Hash)]
pub struct Node;

impl Process for Node {
    type Message = u64;
    type Timer = ();
    type Config = ();
    type Input = Multicast;
    type Output = Delivered;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node
    }

    fn on_input(&mut self, Multicast { value, to }: Multicast, context: &mut Context<'_, Self>) {
        for addressee in to {
            context.send(addressee, value);
        }
    }

    fn on_message(&mut self, sender: NodeId, value: u64, context: &mut Context<'_, Self>) {
        context.output(Delivered { sender, value });
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl TotalOrder for Node {}
