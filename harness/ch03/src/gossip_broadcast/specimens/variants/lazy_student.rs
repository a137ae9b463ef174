//! One timer and one kind of message: at each tick a node sends all its values to the next of its peers in turn, so it
//! reaches each of them itself before the deadline of a repair. Nobody replies. If a client has submitted something,
//! the values go to all peers instead: at the next tick, or at every sixth if the aim is to be frugal.

use std::collections::BTreeSet;

use ch03::gossip_broadcast::{Aim, Answer, Config, Gossip, Request};
use harness::{Context, NodeId, Process};

/// Long enough for the limit on idle messages, and short enough for 24 ticks to fit into a repair.
const TICK_MS: u64 = 205;
const FRUGAL_TICKS: usize = 6;

#[derive(Clone, Debug, Hash)]
pub struct Node {
    values: BTreeSet<u64>,
    ticks: usize,
    /// Whether a value was submitted here since the last message to all peers.
    news: bool,
}

impl Process for Node {
    type Message = BTreeSet<u64>;
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer((), TICK_MS);
        let values: BTreeSet<u64> = context.disk().read("values").unwrap_or_default();
        Node { values, ticks: 0, news: false }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Broadcast(value) => {
                self.values.insert(value);
                self.news = true;
                context.disk().write("values", &self.values);
                context.disk().sync();
                context.output(Answer::Delivered(value));
            }
            Request::Read => context.output(Answer::Values(self.values.clone())),
        }
    }

    fn on_message(&mut self, _: NodeId, values: BTreeSet<u64>, context: &mut Context<'_, Self>) {
        for value in values {
            if self.values.insert(value) {
                context.output(Answer::Delivered(value));
            }
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        self.ticks += 1;
        let phase = self.ticks % FRUGAL_TICKS;
        if self.news && (context.config().aim == Aim::Fast || phase == 0) {
            self.news = false;
            context.broadcast(self.values.clone());
        } else {
            let count = context.node_count();
            let partner = (context.me().index() + 1 + self.ticks % (count - 1)) % count;
            context.send(NodeId::new(partner), self.values.clone());
        }
        context.set_timer((), TICK_MS);
    }
}

impl Gossip for Node {}
