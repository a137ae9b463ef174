//! Tests that the generated schedules stay within the limits of the contract, and that long scripts are printed briefly.

use harness::exercise::Exercise;
use harness::exercise::table::Check;
use harness::exercise::table::{check, with_released_runs};
use harness::processes::{Act, Aimed, Clients, Who};
use sim::{Fault, When};

use super::contract::{LAST_FAULT_MS, MAX_CHANGES, MAX_CRASHES};
use super::node_table;
use super::scenarios::{Entry, MAX_IDLE_MS, Schedule};
use super::world::{Change, Crowd, Listing};
use crate::joins::{Step, StepList};
use crate::remote;
use crate::replicas::Ask;

/// The number of changes that an entry of a schedule requests.
fn changes(entry: &Entry, nodes: usize) -> u64 {
    match entry {
        Entry::Ask { ask: Ask::Change(_) | Ask::Next(..), .. } => 1,
        Entry::Aimed(Aimed { who, act: Act::Ask { ask: Ask::Change(_) | Ask::Next(..), times, .. }, .. }) => {
            times * if matches!(who, Who::Everybody) { nodes as u64 } else { 1 }
        }
        _ => 0,
    }
}

/// How often an entry crashes the node with this index.
fn crashes_of(victim: usize, entry: &Entry) -> u64 {
    match entry {
        Entry::Fault(Fault::Crash { node, when, .. }) if node.index() == victim => match when {
            When::Every(ms, span) => (span.until_ms - span.from_ms).div_ceil(*ms),
            _ => 1,
        },
        _ => 0,
    }
}

fn assert_within_limits(Schedule { setup, entries }: &Schedule, index: u64) {
    assert!((2..=5).contains(&setup.nodes), "run {index}");
    assert!(setup.heal_ms <= LAST_FAULT_MS && setup.end_ms <= setup.heal_ms + MAX_IDLE_MS, "run {index}");
    assert!(entries.iter().map(|entry| changes(entry, setup.nodes)).sum::<u64>() <= MAX_CHANGES, "run {index}");
    for node in 0..setup.nodes {
        assert!(entries.iter().map(|entry| crashes_of(node, entry)).sum::<u64>() <= MAX_CRASHES, "run {index}");
    }
}

/// The table does not expose its generators, but it passes them to each `extreme` scenario, as `usual`. So this test
/// adds such a scenario to every promise, which draws one of the promise's schedules and asserts the limits on it.
#[test]
fn no_schedule_goes_beyond_the_limits_of_the_contract() {
    const NAME: &str = "within_the_limits";
    const DRAWS_PER_RUN: u64 = 50;
    let mut added = check::<Clients<Listing>>("schedules_stay_within_the_limits", &[]);
    let mut expected_draws = 0;
    for promise in exercise(node_table(remote::nodes)).checks {
        let Some(unnamed) = promise.generated().into_iter().find(|runs| runs.scenario.is_none()) else { continue };
        let draws = DRAWS_PER_RUN * unnamed.indices.end;
        expected_draws += draws;
        added = added.testing(promise.name).extreme(NAME, draws, |draw, usual| {
            let schedule = usual(&mut draw.random);
            assert_within_limits(&schedule, draw.index);
            schedule
        });
    }
    let mut table = node_table(remote::nodes);
    table.push(added);
    let mut draws = 0;
    for promise in exercise(table).checks {
        println!("{}", promise.name);
        let runs = promise.generated().into_iter().filter(|runs| runs.scenario == Some(NAME));
        for index in runs.flat_map(|runs| runs.indices) {
            // A digest draws its schedule, and plays nothing.
            promise.digest(index, index);
            draws += 1;
        }
    }
    assert!(draws > 0 && draws == expected_draws, "{draws} schedules were drawn, of {expected_draws}");
}

#[test]
fn a_script_shows_only_the_ends_of_a_crowd() {
    let changes = Crowd::Guests.members().take(6).map(Change::Add).chain([Change::remove("guest 6")]);
    let script = StepList(changes.map(|change| Step::Change { replica: 0, change, times: 1 }).collect());
    assert_eq!(
        script.to_string(),
        "three copies, and then: (1) n1: add guest 0; (2) n1: add guest 1; and so on up to (6) n1: add guest 5; \
         (7) n1: remove guest 6"
    );
}

fn exercise(table: Vec<Check<Clients<Listing>>>) -> Exercise {
    let table = with_released_runs(table, include_str!("released_runs.txt"));
    Exercise::from_table("ch06", "or_set", Clients { nodes: remote::nodes }, table)
}
