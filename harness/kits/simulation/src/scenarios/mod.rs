//! Draws the runs of a system. They know its kinds of requests and faults, and nothing of its protocol.
//!
//! - `draft`: a schedule that is being drawn.
//! - `rounds`: faults that hit requests in progress.
//! - `majorities`: each request reaches another bare majority.
//! - `minorities`: a minority is cut off during its requests.
//! - `echoes`: old replies arrive in place of new ones.
//! - `starts`: faults hit the very first messages.
//! - `turns`: each fault outlasts a timeout; `scales`: which timeouts get runs; `probe`: which timers the nodes set.
//! - `small`: the clusters that are searched.

mod draft;
pub(crate) mod echoes;
pub(crate) mod majorities;
pub(crate) mod minorities;
pub(crate) mod probe;
pub(crate) mod rounds;
pub(crate) mod scales;
pub(crate) mod small;
pub(crate) mod starts;
pub(crate) mod turns;

use harness::processes::extremes::any_length;
use harness::processes::ordinary::Turn;
use rand::RngExt;
use sim::swarm::Kind;
use sim::{Pick, Swarm};

pub(crate) use self::draft::{Draft, Ending};
use crate::workload::Ask;

/// The longest partition, delay or pause. Few timeouts are longer.
pub(crate) const MAX_FAULT_MS: u64 = 60_000;

/// The time from one request to the next in a usual run, on average.
const REQUEST_EVERY_MS: u64 = 150;

/// A few requests, and no fault. These runs come first, because their stories are the simplest.
pub(crate) fn no_faults(draft: &mut Draft) {
    let until_ms = any_length(draft.random(), 10, 2_000).min(draft.run_length_ms());
    let count = draft.random().random_range(1..=8);
    draft.requests(count, 0..until_ms);
    draft.lasts_until_ms(until_ms);
}

/// A thousand requests, one after another and without faults. This finds counters of a byte. Faults would leave requests
/// open, and such a long history would then be too hard for the checker of linearizability.
pub(crate) fn many_requests(draft: &mut Draft) {
    const REQUESTS: u64 = 1_000;
    for turn in 1..=REQUESTS {
        let node = draft.cluster.any_node();
        draft.request(node, turn * majorities::TURN_MS);
    }
    draft.lasts_until_ms((REQUESTS + 1) * majorities::TURN_MS);
}

/// The faults in those rows of a table that the system allows.
fn allowed<T: Copy>(table: &[(bool, &[T])]) -> Vec<T> {
    table.iter().filter(|(is_allowed, _)| *is_allowed).flat_map(|(_, faults)| *faults).copied().collect()
}

/// Requests at any times, and a few faults of a few kinds.
pub(crate) fn any_faults(draft: &mut Draft) {
    let system = draft.system.clone();
    let until_ms = draft.run_length_ms();
    draft.requests((until_ms / REQUEST_EVERY_MS).max(4), 0..until_ms);
    let faults = &system.faults;
    let has_links = system.size() > 1;
    let kinds: [(bool, &[Kind]); 5] = [
        (faults.partitions && has_links, &[Kind::Loss, Kind::Partition, Kind::OneWay, Kind::Flapping]),
        (faults.late_messages && has_links, &[Kind::Delay, Kind::Duplication]),
        (faults.crashes, &[Kind::Crash]),
        (faults.pauses, &[Kind::Pause]),
        (faults.wrong_clocks, &[Kind::Clock, Kind::Drift]),
    ];
    let kinds = allowed(&kinds);
    if !kinds.is_empty() {
        let swarm = Swarm { may_crash: system.crashing_nodes(), ..Swarm::of(system.size(), &kinds, until_ms) };
        let faults = swarm.draw(draft.random());
        draft.faults.extend(faults);
    }
    // The swarm delays a message by up to half of its time.
    draft.lasts_until_ms(until_ms + until_ms / 2);
}

/// One of the other kinds of runs, in which nodes crash and stay down.
pub(crate) fn permanent_crashes(draft: &mut Draft) {
    let scenario = draft.random().pick(&[no_faults as fn(&mut Draft), any_faults, rounds::few]);
    scenario(draft);
    draft.stop_nodes();
}

/// A long partition, with requests on both sides at its beginning and at its end. This finds timeouts after which a
/// node goes on without the others, or gives up.
pub(crate) fn long_partition(draft: &mut Draft) {
    const BUSY_MS: u64 = 300;
    let from_ms = draft.run_length_ms() / 2;
    let until_ms = from_ms + draft.random().pick(&[MAX_FAULT_MS / 10, MAX_FAULT_MS / 4, MAX_FAULT_MS]);
    let side = draft.cluster.some_nodes();
    draft.at_ms(from_ms).partition_for(&side, until_ms - from_ms);
    draft.requests(2, 0..from_ms);
    draft.requests(6, from_ms..from_ms + BUSY_MS);
    draft.requests(4, until_ms - BUSY_MS..until_ms);
    draft.lasts_until_ms(until_ms);
}

/// The requests of one of the [ordinary](harness::processes::ordinary) situations. Two kinds of requests stand for its
/// two keys.
pub(crate) fn ordinary(draft: &mut Draft, turns: &[Turn]) {
    let kinds = draft.system.requests.len();
    let first_kind = draft.random().random_range(0..kinds);
    let mut originals = Vec::new();
    for turn in turns {
        if turn.is_copy {
            let (node, request) = Clone::clone(&originals[turn.nth as usize]);
            draft.at_ms(turn.at_ms).ask(node, Ask { request, is_late_copy: true });
        } else {
            originals.push(draft.request_of_kind((first_kind + turn.key) % kinds, turn.node, turn.at_ms));
        }
        draft.lasts_until_ms(turn.at_ms + 1);
    }
}
