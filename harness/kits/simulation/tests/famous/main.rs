//! Published bugs of well-known protocols, which the default runs have to find. To read the story of one:
//!
//! ```sh
//! cargo test -p simulation --test famous -- --ignored raft::figure_8
//! ```
//!
//! To add a protocol, list its module and its cases here.

mod chain_replication;
mod epaxos;
mod paxos;
mod raft;
mod read_index;
mod redlock;
mod viewstamped;
mod zookeeper;

use std::panic::catch_unwind;

use report::DEFAULT_SEED;

/// The protocols on which the runs were tuned.
const PROTOCOLS: &[&[Case]] = &[paxos::CASES, raft::CASES, redlock::CASES, viewstamped::CASES];

/// Those that were written without knowledge of the runs. They measure the runs, so nothing may be tuned on them.
const UNTUNED: &[Case] = &[chain_replication::CASE, epaxos::CASE, read_index::CASE, zookeeper::CASE];

/// A protocol with one bug that can be switched on.
struct Case {
    /// The name of the ignored test that shows its story.
    name: &'static str,
    check: fn(has_bug: bool, seed: u64),
}

impl Case {
    /// A check that is undecided has not found the bug. A node's panic counts only if the corrected version passes.
    fn is_found(&self, seed: u64) -> bool {
        let failure = |has_bug| catch_unwind(|| (self.check)(has_bug, seed)).err();
        let Some(story) = failure(true).and_then(|it| it.downcast::<String>().ok()) else { return false };
        story.contains("violated") || story.contains("panicked: ") && failure(false).is_none()
    }
}

fn cases() -> impl Iterator<Item = &'static Case> {
    PROTOCOLS.iter().copied().flatten()
}

#[test]
#[ignore = "push tier: checks each protocol with its bug"]
fn each_bug_is_found_with_the_default_seed() {
    let missed = Vec::from_iter(cases().filter(|case| !case.is_found(DEFAULT_SEED)).map(|case| case.name));
    assert!(missed.is_empty(), "these bugs are missed: {missed:?}");
}

#[test]
#[ignore = "full tier: makes all runs of each protocol"]
fn each_corrected_version_passes() {
    cases().chain(UNTUNED).for_each(|case| (case.check)(false, DEFAULT_SEED));
}

#[test]
#[ignore = "full tier: checks each bug with five seeds"]
fn each_bug_is_found_with_four_of_five_seeds() {
    let row = |case: &Case| (case.name, Vec::from_iter((1..=5).filter(|seed| case.is_found(*seed))));
    let rows = Vec::from_iter(cases().chain(UNTUNED).map(row));
    let table: String =
        rows.iter().map(|(name, seeds)| format!("{name:<36}found with the seeds {seeds:?}\n")).collect();
    println!("{table}");
    assert!(rows[..cases().count()].iter().all(|(_, seeds)| seeds.len() >= 4), "{table}");
}
