//! Runs in which a minority is cut off while each of its nodes has a request in progress.
//!
//! The majority gets its requests only just before the partition ends, so that they show what it has missed. That finds
//! nodes which answer without a majority.

use rand::RngExt;
use sim::Pick;

use super::majorities::TURN_MS;
use super::rounds::IN_PROGRESS_MS;
use super::{Draft, MAX_FAULT_MS};

/// The requests of the majority in each partition. They come one after another.
const MAJORITY_REQUESTS: u64 = 2;

/// Several short partitions. In a minority of two or more nodes, one may take the other's work for that of a majority.
pub(crate) fn brief(draft: &mut Draft) {
    const ROUNDS: u64 = 8;
    const PARTITION_MS: u64 = (1 + MAJORITY_REQUESTS) * TURN_MS;
    for round in 1..=ROUNDS {
        cut_off_a_minority(draft, round * (PARTITION_MS + TURN_MS), PARTITION_MS);
    }
}

/// One partition that outlasts most timeouts.
pub(crate) fn long(draft: &mut Draft) {
    let from_ms = draft.run_length_ms() / 2;
    let for_ms = draft.random().weighted(&[(6, MAX_FAULT_MS / 10), (1, MAX_FAULT_MS / 4), (1, MAX_FAULT_MS)]);
    cut_off_a_minority(draft, from_ms, for_ms);
}

fn cut_off_a_minority(draft: &mut Draft, from_ms: u64, for_ms: u64) {
    let any = draft.cluster.any_node();
    let (majority, mut minority) = draft.cluster.majority_with(any);
    minority.sort();
    for &node in &minority {
        draft.request(node, from_ms);
    }
    let cut_ms = from_ms + draft.random().random_range(1..IN_PROGRESS_MS);
    let until_ms = from_ms + for_ms;
    draft.at_ms(cut_ms).partition_for(&minority, until_ms - cut_ms);
    for turns_left in (1..=MAJORITY_REQUESTS).rev() {
        let node = draft.random().pick(&majority);
        draft.request(node, until_ms - turns_left * TURN_MS);
    }
    draft.lasts_until_ms(until_ms);
}
