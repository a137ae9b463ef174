//! Tests of the limit of three tasks for a worker during one outage: which tasks count at the edges of the outage.

use std::sync::Arc;

use explore::Schedule;
use harness::async_run::play;
use sim::{Seed, Trace};

use super::super::contract::{Cluster, Task, WorkerId};
use super::grid::Grid;
use super::schedule::{Detail, Entry, Setup, default_policy};

/// The only worker is given a task at each of these times. Returns how many it was given, if they are too many.
fn too_many(outages: &[Entry], times_ms: &[u64]) -> Option<u64> {
    let entries = [Entry::Job { tasks: 1, workers: 1 }].iter().chain(outages).cloned().collect();
    let schedule = Schedule { setup: Setup { policy: default_policy(1), detail: Detail::Executions }, entries };
    let seed = Seed::new(1);
    let played = play(seed, 10_000, Trace::new(["coordinator".to_owned()]), |async_run| async move {
        let grid = Arc::new(Grid::new(async_run.clone(), schedule, seed));
        for &at_ms in times_ms {
            async_run.until_ms(at_ms).await;
            let grid = grid.clone();
            tokio::spawn(async move { grid.execute(WorkerId(0), Task { id: 0 }).await });
        }
        async_run.until_ms(5_000).await;
        grid.records().too_many_tasks.map(|excess| excess.given)
    });
    *played.seen().expect("it comes to its end")
}

/// An outage of each kind: the worker is broken, or dead.
fn outages(at_ms: u64, back_ms: u64) -> [Entry; 2] {
    let worker = 0;
    let back_ms = Some(back_ms);
    [Entry::Broken { worker, at_ms, back_ms, stutters: false }, Entry::Dies { worker, at_ms, back_ms, silent: false }]
}

#[test]
fn a_task_that_is_on_its_way_when_an_outage_begins_does_not_count() {
    for outage in outages(122, 422) {
        assert_eq!(too_many(&[outage], &[121, 239, 243, 365]), None);
    }
}

#[test]
fn a_task_that_is_given_in_the_first_millisecond_of_an_outage_counts() {
    for outage in outages(122, 422) {
        assert_eq!(too_many(&[outage], &[122, 239, 243, 365]), Some(4));
    }
}

#[test]
fn each_outage_has_its_own_count_even_if_no_task_is_given_between_them() {
    for (first, second) in outages(100, 400).into_iter().zip(outages(401, 700)) {
        let both = [first, second];
        assert_eq!(too_many(&both, &[110, 120, 130, 410, 420, 430]), None);
        assert_eq!(too_many(&both, &[110, 120, 130, 410, 420, 430, 440]), Some(4));
    }
}
