//! Scenarios about shards that move between the groups of the store.
//!
//! A shard moves when the controller publishes a new assignment. The groups may hear of it at different times.
//!
//! The term *assignment* is defined in `ch10/src/lib.rs`.

use std::ops::Range;

use harness::exercise::Draw;
use harness::processes::Entry;
use harness::simulation::{at, message, n};
use rand::RngExt;
use sim::Span;
use store::SHARDS;

use super::assignments::{BackAndForth, MAX_DELAY_MS, SingleMove};
use super::building_blocks::{ELECTED_MS, HEAL_MS, Schedule, first_replica, unheard_then_crashed};
use super::mixed::RandomRun;
use super::traffic::{SINGLE_GROUP, Traffic};
use crate::coherent_store::contract::{Group, MOVED_MS};
use crate::coherent_store::world::Action;

const LAST_SHARD: Range<usize> = SHARDS - 1..SHARDS;

/// For two seconds only the old owner of a shard knows that it is to move, or only the new one. Finds groups that hold
/// up transactions on their other shards until the move is over.
pub fn another_shard_moves(draw: &mut Draw) -> Schedule {
    const OLD_OWNER_IS_LATE_MS: [u64; 3] = [0, MAX_DELAY_MS, 0];
    const NEW_OWNER_IS_LATE_MS: [u64; 3] = [MAX_DELAY_MS, 0, 0];
    let delays_ms = draw.case(&[OLD_OWNER_IS_LATE_MS, NEW_OWNER_IS_LATE_MS]);
    let schedule = RandomRun::of(Traffic { contention_probability: 0.0, ..SINGLE_GROUP }).schedule(draw);
    SingleMove { shard: 1, to: Group(0), delays_ms }.with_bystanders(schedule, &mut draw.random)
}

/// Extends a schedule until all shards have to be where they belong.
pub fn until_settled(mut schedule: Schedule) -> Schedule {
    let heard_ms = |entry: &Entry<Action>| match entry {
        Entry::Ask { ask: Action::Publish(_, late_ms), at_ms, .. } => at_ms + late_ms.iter().max().unwrap_or(&0),
        _ => 0,
    };
    let heard_ms = schedule.entries.iter().map(heard_ms).max().unwrap_or(0);
    // The run must not end early when all clients have their answers.
    schedule.setup.extra.read_ms = u64::MAX;
    // The contract's time for a move begins when all groups know of the last assignment. The controller gets a second
    // to tell them.
    schedule.setup.end_ms = schedule.setup.heal_ms.max(heard_ms) + 1_000 + MOVED_MS;
    schedule
}

/// A shard is soon back where it was. Messages of its last move are duplicated, and many messages of the next move are
/// lost. Finds groups that take the acknowledgement of an earlier move for that of the current one.
pub fn back_again(draw: &mut Draw) -> Schedule {
    const DUPLICATES_PER_LINK: usize = 4;
    const OUTAGES_PER_LINK: usize = 2;
    const OUTAGE_MS: u64 = 250;
    let random = &mut draw.random;
    let links = [(n(1), n(2)), (n(2), n(1))];
    let mut faults = Vec::new();
    for (from, to) in links.repeat(DUPLICATES_PER_LINK) {
        let nth = random.random_range(1..=4);
        faults.push(at(0).duplicate(message(from, to, nth), random.random_range(100..=600)));
    }
    for (from, to) in links.repeat(OUTAGES_PER_LINK) {
        let from_ms = random.random_range(ELECTED_MS..HEAL_MS);
        faults.push(at(from_ms).block_for(&[from], &[to], OUTAGE_MS));
    }
    // A simulated client that falls too far behind skips requests. With more moves, the controller might do so.
    BackAndForth { shards: LAST_SHARD, moves: 4, interval_ms: random.random_range(100..=200) }.with_faults(faults)
}

/// When the last assignment comes, no leader reaches its log, for so long that copies of the assignment are wasted,
/// too. Then the leaders crash, and only the controller still knows the assignment. Finds leaders that acknowledge an
/// assignment before it is committed.
pub fn unlogged_assignment(draw: &mut Draw) -> Schedule {
    const INTERVAL_MS: u64 = 500;
    const UNHEARD_MS: u64 = 450;
    const DOWN_MS: u64 = 20;
    let moves = draw.random.random_range(1..=2);
    let mut schedule = BackAndForth { shards: LAST_SHARD, moves, interval_ms: INTERVAL_MS }.with_faults([]);
    let layout = schedule.setup.extra;
    let last_move_ms = schedule.setup.heal_ms - INTERVAL_MS;
    let span = Span::new(last_move_ms, last_move_ms + UNHEARD_MS);
    for group in 0..layout.groups {
        let leader = first_replica(layout, group);
        schedule.entries.extend(unheard_then_crashed(leader, vec![layout.log(group)], span, DOWN_MS));
    }
    schedule
}
