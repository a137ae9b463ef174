//! One timer, no clock and no disk: a node counts for how many of its own ticks it has had no news of each node.
//! A small cluster sends heartbeats from all to all, and becomes patient for good after its first mistake.
//! A large cluster gossips these ages, and keeps the smaller of each pair.

use std::collections::BTreeSet;
use std::convert::Infallible;

use ch04::failure_detector::FailureDetector;
use harness::{Context, NodeId, Process};

/// The most nodes in a small cluster.
const FEW_NODES: usize = 7;
const BEAT_MS: u64 = 1_000;
const HASTY_BEATS: u32 = 3;
/// Well above a stutter's cycle of 5 s, and well below the 15 s in which all must be known.
const PATIENT_BEATS: u32 = 9;

const GOSSIP_MS: u64 = 130;
/// An age grows at least once in a tick plus a message delay, so a crash is noticed within 3,080 ms.
const GOSSIP_TICKS: u32 = 22;
/// A node may boot this many ticks after another has crashed, so its first ages must not pass for fresh news.
const BOOT_TICKS: u32 = 4;

#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// For each node, the ticks since its last sign of life. A pause of this node adds only one.
    ages: Vec<u32>,
    /// A node is suspected from this age on.
    limit: u32,
    /// How many places further on the last receiver of gossip is.
    turn: usize,
}

impl Process for Node {
    type Message = Vec<u32>;
    type Timer = ();
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let count = context.node_count();
        let (age, limit) = if count <= FEW_NODES { (0, HASTY_BEATS) } else { (BOOT_TICKS, GOSSIP_TICKS) };
        context.set_timer((), 0);
        Node { ages: vec![age; count], limit, turn: 0 }
    }

    fn on_message(&mut self, from: NodeId, ages: Vec<u32>, context: &mut Context<'_, Self>) {
        if context.node_count() <= FEW_NODES {
            if self.ages[from.index()] >= self.limit {
                self.limit = PATIENT_BEATS;
            }
            self.ages[from.index()] = 0;
        } else {
            for (mine, theirs) in self.ages.iter_mut().zip(ages) {
                *mine = theirs.min(*mine);
            }
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        let (me, count) = (context.me().index(), context.node_count());
        for age in &mut self.ages {
            *age = age.saturating_add(1);
        }
        self.ages[me] = 0;
        if count <= FEW_NODES {
            context.broadcast(Vec::new());
            context.set_timer((), BEAT_MS);
        } else {
            self.turn = self.turn % (count - 1) + 1;
            context.send(NodeId::new((me + self.turn) % count), self.ages.clone());
            context.set_timer((), GOSSIP_MS);
        }
    }

    fn on_input(&mut self, input: Infallible, _: &mut Context<'_, Self>) {
        match input {}
    }
}

impl FailureDetector for Node {
    fn suspects(&self) -> BTreeSet<NodeId> {
        (0..self.ages.len()).filter(|&index| self.ages[index] >= self.limit).map(NodeId::new).collect()
    }
}
