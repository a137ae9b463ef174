//! Measures how long three methods take to find ten classic bugs in one protocol: an exhaustive search of a small
//! cluster, exchange by exchange; a search message by message, as Stateright does it; and random schedules.
//!
//! ```text
//! cd benches
//! cargo run --release --bin bugs
//! ```
//!
//! All three run the same code (`protocol`) on one thread. Stateright is stopped after two million states, and the
//! random search after a hundred thousand schedules. The exit status is 1 if our search finds fewer bugs than
//! Stateright, or takes a fifth of its time or more. The bugs that our search misses need two delayed messages, and it
//! tries only one.
//!
//! This is a separate program because the course's harness counts all allocations, which must not slow down the other
//! benchmarks.

mod ours;
mod peer;
mod protocol;

use std::process::ExitCode;
use std::time::{Duration, Instant};

use comfy_table::{CellAlignment, Table};

use protocol::Bug;

/// How many states Stateright may generate for one bug.
const MAX_STATES: usize = 2_000_000;

/// How many random schedules are played for one bug, at most.
const MAX_SCHEDULES: u64 = 100_000;

/// How many times as fast as Stateright our search must be, over all bugs.
const BOUND: f64 = 5.0;

fn main() -> ExitCode {
    let mut table = Table::new();
    table.load_style(comfy_table::presets::NOTHING);
    table.set_header(["", "exchanges, ms", "Stateright, ms", "states", "random, ms", "schedules"]);
    table.column_iter_mut().skip(1).for_each(|column| column.set_cell_alignment(CellAlignment::Right));
    let mut ours = Duration::ZERO;
    let mut peers = Duration::ZERO;
    let mut counts = (0, 0);
    for bug in Bug::ALL {
        eprintln!("{bug:?}: exchanges …");
        let ((found, _), our_time) = timed(|| ours::search(bug));
        eprintln!("{bug:?}: {} ms; Stateright …", our_time.as_millis());
        let (peer, peer_time) = timed(|| peer::search(bug, MAX_STATES));
        eprintln!("{bug:?}: {} ms; random schedules …", peer_time.as_millis());
        let (schedules, chance_time) = timed(|| by_chance(bug));
        (ours, peers) = (ours + our_time, peers + peer_time);
        counts = (counts.0 + u32::from(found), counts.1 + u32::from(peer.found));
        table.add_row([
            format!("{bug:?}"),
            told(found, our_time),
            told(peer.found, peer_time),
            peer.states.to_string(),
            told(schedules.is_some(), chance_time),
            schedules.map_or(String::new(), |schedules| schedules.to_string()),
        ]);
    }
    println!("{table}\n");
    let ((_, looked), time) = timed(|| ours::search(Bug::None));
    println!("no bug, exchanges: {looked}, {} ms", time.as_millis());
    let (peer, time) = timed(|| peer::search(Bug::None, MAX_STATES));
    let whole = if peer.whole { "all" } else { "not all" };
    println!("no bug, Stateright: {} states, {whole} that exist, {} ms", peer.states, time.as_millis());
    let times = peers.as_secs_f64() / ours.as_secs_f64();
    let holds = counts.0 >= counts.1 && times >= BOUND;
    let verdict = if holds { "holds" } else { "MISSED" };
    println!(
        "\nours finds {}, Stateright {} in {times:.1} times the time (at least {BOUND}): {verdict}",
        counts.0, counts.1
    );
    if holds { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn timed<T>(work: impl FnOnce() -> T) -> (T, Duration) {
    let start = Instant::now();
    let result = work();
    (result, start.elapsed())
}

fn told(found: bool, time: Duration) -> String {
    if found { format!("{:.1}", time.as_secs_f64() * 1_000.0) } else { "not found".to_owned() }
}

/// How many random schedules it takes to find the bug.
fn by_chance(bug: Bug) -> Option<u64> {
    (1..=MAX_SCHEDULES).find(|seed| ours::by_chance(bug, *seed))
}
