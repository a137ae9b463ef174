//! `--load`: clients send requests all the time while nodes are killed, and what was seen is judged.
//!
//! - `kills`: which node is killed when.
//! - `stores`: clients that speak the protocol of Redis and record a history at their end; `workloads`: what they ask for, and the checkers.
//! - `menus`: the load of all other exercises.
//! - `charts`: throughput and latency as pictures.

mod charts;
mod kills;
mod menus;
mod stores;
mod workloads;

use std::time::Duration;

use harness::processes::real::TimedRealFact;
use report::{Style, Text};
use tokio::time::Instant;

pub use self::menus::run_menu_load;
pub use self::stores::run_store_load;
use crate::cluster::{Cluster, Event};
use crate::error::RunError;
use crate::screen;

/// How often to check whether something is due.
const TICK: Duration = Duration::from_millis(10);

/// The timeout for things that normally take a second: booting, the first answer, and answering after the last kill.
const TIMEOUT: Duration = Duration::from_secs(60);

/// The result of a load.
enum Verdict {
    /// Nothing is wrong; the text says what holds.
    Holds(String),
    /// A description of the violation, and the evidence.
    Violated(String, Text),
    /// Why there is no verdict. This is not a pass.
    Undecided(String),
}

impl Verdict {
    /// Shows the verdict. Returns whether it is a pass.
    fn show(&self) -> bool {
        match self {
            Verdict::Holds(words) => screen::verdict(Style::Good, "passed:", words),
            Verdict::Undecided(words) => {
                let meaning = "A run that can't tell whether the promises are kept does not pass.";
                screen::verdict(Style::Fault, "undecided:", &format!("{words} {meaning}"));
            }
            Verdict::Violated(words, story) => {
                screen::paragraph(" ");
                screen::show(story);
                screen::verdict(Style::Bad, "broken:", words);
            }
        }
        matches!(self, Verdict::Holds(_))
    }
}

/// Lets the cluster run for a tick, and returns what was seen. A node that fails by itself ends the load.
async fn tick(cluster: &mut Cluster) -> Result<Vec<TimedRealFact>, RunError> {
    let until = Instant::now() + TICK;
    let mut facts = Vec::new();
    while let Some(event) = cluster.next(until).await {
        match event {
            Event::Fact(fact) => facts.push(fact),
            Event::Failed(error) => return Err(error),
            Event::Refused(node, why) => return Err(RunError::Setup(cluster.files.describe(node, &why))),
        }
    }
    Ok(facts)
}

/// Prints the progress of a load every few seconds.
struct Progress {
    begun: Instant,
    lines: u64,
}

impl Progress {
    const EVERY_S: u64 = 5;

    fn new() -> Self {
        Progress { begun: Instant::now(), lines: 0 }
    }

    fn print_if_due(&mut self, words: impl FnOnce() -> String) {
        let seconds = self.begun.elapsed().as_secs();
        if seconds / Self::EVERY_S > self.lines {
            self.lines = seconds / Self::EVERY_S;
            screen::show(Text::default().push(Style::Dim, format!("{seconds:>8} s  {}", words())));
        }
    }
}
