//! Compares the isolation checker with brute force, on small random histories.
//!
//! `store` makes the histories. `brute_force` finds their levels from the definitions, without any dependency graph.

mod brute_force;
mod store;

use std::collections::BTreeMap;

use check::history::Outcome;
use check::transactions::{self, Isolation, Step, Transactions};

const KEYS: usize = 3;
const SEEDS: u64 = 100_000;
/// How often each level must occur, both with and without an unknown outcome.
const MIN_HISTORIES_PER_LEVEL: usize = 20;

type History = Transactions<usize, u32>;
/// The list under each key.
type State = [Vec<u32>; KEYS];

/// The verdicts, from strong to weak.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Level {
    StrictSerializable,
    Serializable,
    Snapshot,
    ReadCommitted,
    Less,
}

const LEVELS: [Level; 5] =
    [Level::StrictSerializable, Level::Serializable, Level::Snapshot, Level::ReadCommitted, Level::Less];

fn level_by_checker(history: &History, strict: bool) -> Level {
    let found = transactions::find(history, strict).expect("elements are unique");
    let keeps = |isolation: Isolation| found.iter().all(|one| one.is_strict || !isolation.forbids(one.kind));
    match () {
        () if strict && found.is_empty() => Level::StrictSerializable,
        () if keeps(Isolation::Serializable) => Level::Serializable,
        () if keeps(Isolation::Snapshot) => Level::Snapshot,
        () if keeps(Isolation::ReadCommitted) => Level::ReadCommitted,
        () => Level::Less,
    }
}

/// Whether two committed transactions have appended to one key what nobody has read. Snapshot isolation needs one of
/// them to commit before the other begins, and only a search can tell whether either order works.
fn has_unknown_order(history: &History) -> bool {
    let operations = history.operations();
    let read: Vec<u32> = operations.iter().filter_map(|one| one.output()).flatten().flatten().copied().collect();
    let is_read = |step: &Step<usize, u32>| matches!(step, Step::Append(_, element) if read.contains(element));
    let committed = || operations.iter().filter(|one| one.output().is_some() || one.input.iter().any(is_read));
    (0..KEYS).any(|key| {
        let is_unread = |step: &Step<usize, u32>| matches!(step, Step::Append(to, _) if *to == key) && !is_read(step);
        committed().filter(|one| one.input.iter().any(is_unread)).count() > 1
    })
}

#[test]
fn the_checker_finds_the_same_level_as_brute_force() {
    let mut agreed = BTreeMap::<(Level, bool), usize>::new();
    for seed in 0..SEEDS {
        let history = store::random_history(seed);
        let right = brute_force::level(&history);
        let found = level_by_checker(&history, true);
        assert_eq!(level_by_checker(&history, false), found.max(Level::Serializable), "seed {seed}: {history:?}");
        if (found, right) == (Level::Snapshot, Level::ReadCommitted) && has_unknown_order(&history) {
            continue;
        }
        assert_eq!(found, right, "seed {seed}: {history:?}");
        let has_unknown_outcome = history.operations().iter().any(|one| one.outcome == Outcome::Unknown);
        *agreed.entry((right, has_unknown_outcome)).or_default() += 1;
    }
    assert_eq!(agreed.len(), 2 * LEVELS.len(), "{agreed:?}");
    assert!(agreed.values().all(|count| *count >= MIN_HISTORIES_PER_LEVEL), "{agreed:?}");
}
