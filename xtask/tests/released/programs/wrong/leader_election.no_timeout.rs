//! Wrong: a follower never notices that its leader is silent.

use std::convert::Infallible;

use ch04::leader_election::LeaderElection;
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Heartbeat {
    boots: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Beat,
    Timeout,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    own: Rank,
    followed: Option<Rank>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Rank {
    boots: u64,
    node: NodeId,
}

const BEAT_MS: u64 = 200;
const TIMEOUT_MS: u64 = 700;

impl Process for Node {
    type Message = Heartbeat;
    type Timer = Timer;
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let boots = context.disk().read::<u64>("boots").unwrap_or(0) + 1;
        context.disk().write("boots", &boots);
        context.disk().sync();
        context.set_timer(Timer::Beat, 0);
        let own = Rank { boots, node: context.me() };
        Node { own, followed: None }
    }

    fn on_message(&mut self, from: NodeId, heartbeat: Heartbeat, context: &mut Context<'_, Self>) {
        let sender = Rank { boots: heartbeat.boots, node: from };
        if sender <= self.followed.unwrap_or(self.own) {
            self.followed = Some(sender);
            context.set_timer(Timer::Timeout, TIMEOUT_MS);
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Beat => {
                if self.followed.is_none() {
                    context.broadcast(Heartbeat { boots: self.own.boots });
                }
                context.set_timer(Timer::Beat, BEAT_MS);
            }
            Timer::Timeout => {}
        }
    }

    fn on_input(&mut self, input: Infallible, _context: &mut Context<'_, Self>) {
        match input {}
    }
}

impl LeaderElection for Node {
    fn leader(&self) -> Option<NodeId> {
        Some(self.followed.unwrap_or(self.own).node)
    }
}
