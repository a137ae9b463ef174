//! Decides when to kill which node during a load.
//!
//! The term *load* is defined in `real/src/lib.rs`.

use std::time::Duration;

use harness::processes::Allow;
use rand::RngExt;
use rand::seq::IndexedRandom;
use render::explain::plural;
use report::run::Load;
use sim::{NodeId, Random};
use tokio::time::Instant;

use super::TIMEOUT;
use crate::cluster::Cluster;
use crate::error::RunError;

/// How long a node stays down, in milliseconds: sometimes too short for the others to notice, sometimes longer.
const DOWN_MS: std::ops::Range<u64> = 20..500;

/// One in this many kills strikes all nodes at once. Only then do the contents of their disks matter.
const KILL_ALL_EVERY: u64 = 5;

/// Kills at equal intervals. Each waits until all nodes are back from the one before.
pub struct Kills {
    load: Load,
    /// The nodes that the contract allows to kill. A process that dies loses what it had not sent yet, so the contract
    /// must allow loss too.
    victims: Vec<NodeId>,
    begun: Instant,
    last: Instant,
    done: u64,
    /// When each kill was made.
    times: Vec<Instant>,
    random: Random,
}

impl Kills {
    pub fn new(cluster: &Cluster, load: Load) -> Self {
        let allows = |node, wanted| cluster.place(node).allows.contains(&wanted);
        let may_lose = cluster.nodes().all(|node| cluster.place(node).is_liar || allows(node, Allow::Loss));
        let may_die = |node: &NodeId| may_lose && allows(*node, Allow::Crash);
        let victims: Vec<NodeId> = cluster.nodes().filter(may_die).collect();
        let load = Load { kills: if victims.is_empty() { 0 } else { load.kills }, ..load };
        let now = Instant::now();
        Kills { load, victims, begun: now, last: now, done: 0, times: Vec::new(), random: crate::machine::random() }
    }

    /// Whether the contract allows any kills.
    pub fn are_allowed(&self) -> bool {
        !self.victims.is_empty()
    }

    /// Kills if a kill is due. Returns whether the load goes on.
    pub fn kill_if_due(&mut self, cluster: &mut Cluster) -> Result<bool, RunError> {
        if let Some(node) = cluster.nodes().find(|node| !cluster.is_up(*node)) {
            let words = || format!("{node} has not finished booting within {} s.", TIMEOUT.as_secs());
            return if self.last.elapsed() < TIMEOUT { Ok(true) } else { Err(RunError::Code(words())) };
        }
        self.last = Instant::now();
        let share = (self.done + 1) as f64 / (self.load.kills + 1) as f64;
        if self.begun.elapsed() < Duration::from_secs(self.load.seconds).mul_f64(share) {
            return Ok(true);
        }
        if self.done == self.load.kills {
            return Ok(false);
        }
        self.done += 1;
        self.times.push(self.last);
        let count = if self.done.is_multiple_of(KILL_ALL_EVERY) { self.victims.len() } else { 1 };
        for node in self.victims.sample(&mut self.random, count) {
            cluster.kill(*node, Some(Duration::from_millis(self.random.random_range(DOWN_MS))));
        }
        Ok(true)
    }

    /// The times of the kills so far, on a clock that shows `now_us` at present.
    pub fn times_us(&self, now_us: u64) -> Vec<u64> {
        self.times.iter().map(|time| now_us.saturating_sub(time.elapsed().as_micros() as u64)).collect()
    }

    /// The kills so far, in words.
    pub fn describe(&self) -> String {
        match self.done / KILL_ALL_EVERY {
            all if all == 0 || self.victims.len() == 1 => plural(self.done, "kill"),
            all => format!("{} ({all} of them of {} nodes at once)", plural(self.done, "kill"), self.victims.len()),
        }
    }
}
