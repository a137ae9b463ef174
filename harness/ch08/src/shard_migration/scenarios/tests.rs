//! Tests that the runs of shard migration stay within the limits of its contract.

use std::collections::BTreeSet;

use explore::Options;
use harness::exercise::table::{schedules, with_released_runs};
use harness::processes::{self, Clients, Entry, Workload};
use store::{Operation, Request, RequestId};

use super::building_blocks::{Schedule, without_faults};
use crate::shard_migration::table;
use crate::shard_migration::world::{Event, KEYS, MAX_KEYS, Moving};

/// How many keys the requests of this schedule name before its end.
fn key_count(schedule: &Schedule) -> usize {
    let keys = schedule.entries.iter().filter_map(|entry| match entry {
        Entry::Ask { ask: Event::Ask(request), at_ms, .. } if *at_ms <= schedule.setup.end_ms => {
            Some(request.operation.key())
        }
        _ => None,
    });
    keys.collect::<BTreeSet<_>>().len()
}

#[test]
fn the_scenarios_reach_the_limit_of_keys_and_none_exceeds_it() {
    let nodes = processes::remote::<Moving>;
    let table = with_released_runs(table(nodes), include_str!("../released_runs.txt"));
    let all = schedules(Clients { nodes }, table, Options::default());
    assert_eq!(all.iter().map(|(_, schedule)| key_count(schedule)).max(), Some(MAX_KEYS));
}

#[test]
fn the_final_reads_of_a_run_stop_at_the_limit_of_keys() {
    let put = |number: u32| {
        let operation = Operation::Put { key: format!("seat {number}"), value: String::new() };
        let ask = Event::Ask(Request { id: RequestId { client: 1, number }, operation });
        Entry::Ask { node: harness::NodeId::new(0), ask, at_ms: 10 }
    };
    let schedule = without_faults((1..=96).map(put).collect());
    assert_eq!(key_count(&schedule), 96 + KEYS.len());
    assert_eq!(key_count(&Moving::with_implied_entries(&schedule)), MAX_KEYS);
}
