//! Tests that the schedules of all checks stay within the limits that the contract states.

use std::collections::{BTreeMap, BTreeSet};

use explore::Options;
use harness::exercise::table::{schedules, with_released_runs};

use super::*;
use crate::moving_targets::table;
use crate::moving_targets::world::Fleet;

/// The schedules of all checks, each with its promise.
fn drawn(options: Options) -> Vec<(&'static str, Schedule)> {
    let world = Fleet { make: |_, _, _, _| unreachable!("nothing is run") };
    schedules(world, with_released_runs(table(), include_str!("../released_runs.txt")), options)
}

/// All updates in the order of time, including the first announcement of each instance.
fn all_updates(explore::Schedule { setup, entries }: &Schedule) -> Vec<(u64, Event)> {
    let first = |number| (0, Event { instance: setup.instance(number), version: 1, status: Status::Up });
    let later = entries.iter().filter_map(|entry| match *entry {
        Entry::News { at_ms, event } => Some((at_ms, event)),
        _ => None,
    });
    let mut updates: Vec<_> = (1..=setup.instances).map(first).chain(later).collect();
    updates.sort_by_key(|(at_ms, _)| *at_ms);
    updates
}

/// The largest number of instances that are up at the same time.
fn max_up(updates: &[(u64, Event)]) -> usize {
    let mut newest = BTreeMap::<InstanceId, Event>::new();
    let up_after = |(_, event): &(u64, Event)| {
        if newest.get(&event.instance).is_none_or(|known| known.version < event.version) {
            newest.insert(event.instance, *event);
        }
        newest.values().filter(|event| event.status == Status::Up).count()
    };
    updates.iter().map(up_after).max().unwrap_or(0)
}

/// When each call begins, in that order.
fn calls_ms(schedule: &Schedule) -> Vec<u64> {
    let mut calls_ms = Vec::new();
    for entry in &schedule.entries {
        if let Entry::Calls { from_ms, count, every_ms, .. } = *entry {
            calls_ms.extend((0..count).map(|nth| from_ms + nth * every_ms));
        }
    }
    calls_ms.sort_unstable();
    calls_ms
}

/// The limits of the contract that a schedule exceeds. How often an instance is ejected depends on the balancer too.
fn exceeded_limits(schedule: &Schedule) -> Vec<&'static str> {
    let Policy { eject_after, eject_ms, registry_retry_ms } = schedule.setup.policy;
    let updates = all_updates(schedule);
    let announced: BTreeSet<InstanceId> = updates.iter().map(|(_, event)| event.instance).collect();
    let calls_ms = calls_ms(schedule);
    let is_reply_time = |after_ms| (2..SEND_TIMEOUT_MS).contains(&after_ms);
    let is_allowed = |entry: &Entry| match *entry {
        Entry::Slow { answers_after_ms, .. } => is_reply_time(answers_after_ms),
        Entry::RegistryDown { from_ms, to_ms } => to_ms.saturating_sub(from_ms) <= 200_000.min(150 * registry_retry_ms),
        _ => true,
    };
    let limits = [
        ("news", updates.len() <= MAX_NEWS as usize),
        ("announced instances", announced.len() <= MAX_ANNOUNCED as usize),
        ("instances that are up", max_up(&updates) <= MAX_INSTANCES as usize),
        ("calls", calls_ms.len() <= MAX_CALLS as usize),
        ("calls together", calls_ms.chunk_by(u64::eq).all(|together| together.len() <= MAX_CALLS_TOGETHER as usize)),
        ("length", calls_ms.iter().all(|at_ms| at_ms + 2 * SEND_TIMEOUT_MS <= LIFE_MINUTES * 60_000)),
        ("time of a reply", is_reply_time(schedule.setup.answers_after_ms)),
        ("slow replies and outages", schedule.entries.iter().all(is_allowed)),
        ("eject_after", (2..=MAX_FAILURES).contains(&eject_after)),
        ("eject_ms", (SEND_TIMEOUT_MS + 1..=MAX_EJECTION_MS).contains(&eject_ms)),
        ("registry_retry_ms", (20..=60_000).contains(&registry_retry_ms) && registry_retry_ms.is_multiple_of(2)),
    ];
    limits.into_iter().filter(|(_, is_kept)| !is_kept).map(|(limit, _)| limit).collect()
}

#[test]
fn every_run_of_every_check_is_within_the_limits_of_the_contract() {
    let usual = (1..=100).map(|seed| Options { seed, ..Options::default() });
    let mut exceeded = BTreeSet::new();
    for (promise, schedule) in usual.chain([Options { deep: true, ..Options::default() }]).flat_map(drawn) {
        exceeded.extend(exceeded_limits(&schedule).into_iter().map(|limit| (promise, limit)));
    }
    assert_eq!(exceeded, BTreeSet::new());
}

#[test]
fn a_check_reaches_the_limit_of_news_with_any_seed() {
    for seed in 1..=10 {
        let schedules = drawn(Options { seed, ..Options::default() });
        assert_eq!(schedules.iter().map(|(_, schedule)| all_updates(schedule).len()).max(), Some(MAX_NEWS as usize));
    }
}
