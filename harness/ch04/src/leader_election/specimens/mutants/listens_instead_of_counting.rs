//! Bug: nothing is on the disk. A node listens for one timeout after its boot, and counts on the others to have a new
//! leader by then.
//!
//! Breaks: "A node that keeps restarting does not lead."
//!
//! Run: the leader restarts just after a heartbeat, three times. Each time, its timeout ends before it hears of a
//! rival, and it wins by its id.

use std::convert::Infallible;

use ch04::leader_election::LeaderElection;
use harness::{Context, NodeId, Process};

const BEAT_MS: u64 = 200;
const TIMEOUT_MS: u64 = 1_000;

#[derive(Clone, Debug, Hash)]
pub struct Node {
    leader: Option<NodeId>,
}

impl Process for Node {
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer((), TIMEOUT_MS);
        Node { leader: None }
    }

    fn on_message(&mut self, from: NodeId, _: (), context: &mut Context<'_, Self>) {
        if self.leader.is_none_or(|leader| from <= leader) {
            self.leader = Some(from);
            context.set_timer((), TIMEOUT_MS);
        }
    }

    fn on_timer(&mut self, _: (), context: &mut Context<'_, Self>) {
        self.leader = Some(context.me());
        context.broadcast(());
        context.set_timer((), BEAT_MS);
    }

    fn on_input(&mut self, input: Infallible, _context: &mut Context<'_, Self>) {
        match input {}
    }
}

impl LeaderElection for Node {
    fn leader(&self) -> Option<NodeId> {
        self.leader
    }
}
